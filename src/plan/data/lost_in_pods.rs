//! Handles lost pods in clusters without volumes, where a member's data is deleted with its pod.
//!
//! While the cluster has a quorum, the other members still have the data, so a plan replaces the lost member without
//! being asked. Once too few voters have data to form a quorum, the cluster can only be rebuilt from a surviving
//! member's snapshot or from a backup.
//!
//! For example, if one of three members loses its pod, the next plan replaces that member. If two lose their pods at
//! once, the plan is blocked, and advises `--recover`, which saves the third member's data and starts a new cluster
//! from that data.

use crate::{
    plan::{
        Blocked, Code, Command, Ending, Help, Intent, Warning, WarningCode,
        data::backup_choice,
        model::{context::PlanContext, facts::recorded_cluster},
    },
    value::{
        member::{Role, quorum},
        message::message,
        repair::Repair,
    },
    world::{
        observed::journal::Replaced,
        roster::{MemberFacts, Roster},
    },
};

/// Returns the members that have lost their data and should be replaced. `wanted` is the cluster size in the stack
/// file. Members beyond that size are skipped, because they are being removed anyway.
pub fn members_to_replace<'a>(
    roster: &'a Roster<'a>,
    wanted: usize,
) -> impl Iterator<Item = (&'a MemberFacts<'a>, Replaced)> {
    let highest = roster.highest_listed_ordinal();
    roster.members().take(wanted).filter(move |member| Some(member.ordinal) <= highest).filter_map(|member| {
        // The current pod has to be deleted too if it may hold data under the old ID: it has joined with that ID, or
        // the journal no longer says which pod the removed member had.
        let may_hold_old_data =
            member.has_lost_entries() || member.listed.is_none() && member.record.is_none();
        let current_pod = member.pod.filter(|_| may_hold_old_data).map(|pod| &pod.uid);
        let pvc_uid = current_pod.or(member.record.map(|record| &record.pvc_uid)).cloned();
        // A member below the highest ordinal is missing if its replacement was interrupted, or if someone removed it.
        let is_gone = member.listed.is_none()
            || member.has_lost_entries()
            || member.has_started() && !member.has_data_in_pod();
        is_gone.then(|| (member, Replaced { id: member.id(), started: true, pvc_uid }))
    })
}

/// If the plan creates a cluster without volumes, returns a warning that says how many pods must be lost for all data
/// to be lost.
pub fn warning(context: PlanContext<'_>) -> Option<Warning> {
    let members = usize::from(context.desired.stack.members);
    let fatal_losses = members - quorum(members) + 1;
    let is_guarded = context.desired.stack.guard.as_ref().is_some_and(|guard| guard.may(Repair::LostPod));
    let when = if is_guarded { "when the guard repairs it" } else { "with the next `apply`" };
    (context.desired.names.data_in_pods && !context.bootstrapped).then(|| {
        WarningCode::DataInPods.warning(format!(
            "members keep their data in their pods. Deleting a pod deletes that member's data. The \
             member resyncs from its peers {when}. If {fatal_losses} of {members} pods are lost before \
             any of them has resynced, all data is lost"
        ))
    })
}

/// Blocks the deletion of the pods if an unresponsive member might have the newest data. Returns `None` if a quorum
/// of voters responds, because one of them has every acknowledged write.
pub fn check_unsaved_data(PlanContext { desired, roster, .. }: PlanContext<'_>) -> Option<Blocked> {
    let responding_voters = roster
        .members()
        .filter_map(MemberFacts::response)
        .filter(|status| status.role == Role::Voter)
        .count();
    let may_have_unsaved_data = |member: &&MemberFacts<'_>| {
        member.has_data_in_pod()
            && member.response().is_none()
            && member.pod.is_some_and(|pod| !pod.terminating)
    };
    // Any quorum includes a member that has every acknowledged write.
    if responding_voters >= quorum(roster.voters()) {
        return None;
    }
    let name = &roster.members().find(may_have_unsaved_data)?.name;
    Some(Blocked::because(
        Code::CannotRecover,
        format!("{name} does not answer, and its pod may have newer data than any other member or backup"),
        Help::with_last_resort(
            format!("keep the pod of {name}, and bring the member back"),
            "it cannot be brought back",
            message!(
                "discard the member's data with {delete}",
                delete = Command::kubectl(["-n", &desired.names.namespace, "delete", "pod", name]),
            ),
        ),
    ))
}

/// Returns advice for a cluster without volumes in which no member responds. In order of preference: repair a member
/// whose pod may still have data, restore a backup, or start an empty cluster.
pub fn total_outage_advice(context @ PlanContext { desired, observed, .. }: PlanContext<'_>) -> Help {
    if let Some(help) = check_unsaved_data(context).and_then(|reason| reason.help) {
        return help;
    }
    let advice = backup_choice::help(desired, &observed.live).unwrap_or_else(|| {
        let destroy = Intent { end: Some(Ending::Destroy), skip_snapshot: true, ..Intent::default() };
        message!(
            "{no_snapshot}. If you have a snapshot elsewhere, use {restore}. For an empty cluster, start \
             over with {destroy}",
            no_snapshot = observed.live.snapshots.describe_none(),
            restore = Command::restore_with_placeholder(),
            destroy = Command::apply(destroy),
        )
    });
    advice.into()
}

/// Blocks the plan if a cluster without volumes has too few voters with data to ever regain quorum. The help points
/// to the newest remaining data, which is on a surviving member or in a backup.
pub fn check_quorum_recoverable(context: PlanContext<'_>) -> Option<Blocked> {
    let roster = context.roster;
    // If the journal was deleted, only the pods show who the members are.
    let are_unrecorded = roster.members().all(|member| member.record.is_none())
        && matches!(recorded_cluster(context.desired, &context.observed.live), Ok(Some(_)));
    // Learners and removed members may have all the data, but they cannot vote.
    let votes = |member: &&MemberFacts<'_>| match roster.etcd_state {
        Some(_) => member.is_voter(),
        None if are_unrecorded => member.pod.is_some(),
        None => member.record.is_some(),
    };
    let (with_data, lost): (Vec<_>, Vec<_>) =
        roster.members().filter(votes).partition(|member| member.has_data_in_pod());
    let voters = with_data.len() + lost.len();
    let needed = quorum(voters);
    if !context.desired.names.data_in_pods || roster.has_quorum() || voters == 0 || with_data.len() >= needed
    {
        return None;
    }
    let names: Vec<&str> = lost.iter().map(|member| member.name.as_str()).collect();
    let help = match roster.most_up_to_date_voter() {
        Some(member)
            if let Some(newer_backup) =
                backup_choice::block_if_backup_is_newer(context, member.response()?.revision) =>
        {
            newer_backup.help?
        }
        Some(member) => Help::from(message!(
            "keep the pod of {name}, and run {recover} to save that member's data and restore the keys into \
             a new cluster",
            name = member.name,
            recover = Command::recover(),
        )),
        None => total_outage_advice(context),
    };
    Some(Blocked::because(
        Code::DataGone,
        format!(
            "{} of {voters} members lost their data with their pods ({}). A quorum needs {needed} of the \
             members to be intact, so the cluster cannot recover by itself",
            lost.len(),
            names.join(", ")
        ),
        help,
    ))
}
