//! Finds the data that `--recover` can save from a cluster that has permanently lost quorum.
//!
//! Members that respond can send a snapshot. Any other member's volume may still hold a database, even if the member
//! cannot start. So data only counts as lost once its PVC is gone, or reading its volume has found nothing. A volume
//! is *stranded* if no node can reach it.
//!
//! For example, of three members, the first responds at revision 900, the second cannot start but still has its PVC,
//! and the third has lost its PVC. A recovery saves the first member's snapshot and the second member's database, and
//! restores the one with the higher revision.

use std::collections::BTreeSet;

use super::{
    FOREIGN_DATA_REVISION,
    lost::{is_mostly_lost, may_revive, voters},
    pending_run, stalled,
};
use crate::{
    plan::{
        Blocked, Code, Command, Help,
        data::backup_choice,
        model::{context::PlanContext, facts::is_scaled_to_zero},
        trust::lost_ca,
    },
    value::{
        member::quorum,
        message::{Message, message},
    },
    world::{
        observed::{Journal, Observed},
        roster::{MemberFacts, Roster, pvc_names_of},
    },
};

/// The ordinals of the members whose data a recovery can still save.
#[derive(Clone, Debug, Default)]
pub struct Remains {
    /// Members that respond, and so can send a snapshot.
    pub answering: BTreeSet<usize>,
    /// Members whose volumes have to be read.
    pub volumes: BTreeSet<usize>,
    /// Whether to stop the members before reading their volumes, because they might regain quorum and accept writes.
    pub stops_first: bool,
}

/// Returns the recoverable data of a cluster that has permanently lost quorum. The error explains why a recovery is
/// impossible or unnecessary.
pub fn recoverable_data(context: PlanContext<'_>) -> Result<Remains, Blocked> {
    find_recoverable_data(context, RecoverWhen::PermanentlyLost)
}

/// Returns the recoverable data when the user passes `--recover`. The loss of quorum need not be permanent: it is
/// enough that the cluster has been down for two minutes.
pub fn recoverable_data_on_request(context: PlanContext<'_>) -> Result<Remains, Blocked> {
    let has_waited = stalled::recoverable_from(context.roster).is_some_and(|from| from <= context.now);
    let when = if has_waited { RecoverWhen::Down } else { RecoverWhen::PermanentlyLost };
    find_recoverable_data(context, when)
}

/// The state that a cluster must be in for a recovery to be allowed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum RecoverWhen {
    /// The cluster can never regain quorum.
    PermanentlyLost,
    /// The cluster has no quorum now, although it might regain it.
    Down,
}

/// Finds the members to snapshot and the volumes to read.
///
/// Fails if a recovery would be premature, a required volume is unreachable, stopping the members would delete
/// unsaved data, a backup is newer, or no data is left. Backups are only compared after every volume has been read,
/// because an unread volume may be newer than all of them.
fn find_recoverable_data(context: PlanContext<'_>, when: RecoverWhen) -> Result<Remains, Blocked> {
    let PlanContext { desired, observed: Observed { live, .. }, roster, resolved_intent, .. } = context;
    let all_voters = voters(desired, live, roster);
    if let Some(reason) = check_recovery_is_needed(context, &all_voters, when) {
        return Err(reason);
    }
    let stops_first = may_revive(desired, live, roster);
    let responds =
        |member: &MemberFacts<'_>| member.response().is_some() && !lost_ca::locks_us_out(resolved_intent);
    let answering: Vec<&MemberFacts<'_>> =
        all_voters.iter().copied().filter(|member| responds(member)).collect();
    let to_read = all_voters.iter().copied().filter(|member| stops_first || !responds(member));
    let may_have_data = |member: &&MemberFacts<'_>| {
        // A new pod cannot mount a PVC that is being deleted.
        member.may_hold_data()
            && !member.is_pvc_terminating()
            && resolved_intent.read.get(&member.name).is_none_or(|revision| *revision > FOREIGN_DATA_REVISION)
    };
    let (stranded, volumes): (Vec<&MemberFacts<'_>>, Vec<&MemberFacts<'_>>) =
        to_read.filter(may_have_data).partition(|member| member.is_volume_unreachable());
    // The first member's volume is always needed, because the recovered data is restored onto it.
    let is_needed =
        stranded.iter().any(|member| member.ordinal == 0) || answering.is_empty() && volumes.is_empty();
    if is_needed && let Some(help) = unreachable_volume_help(&stranded) {
        let reason = format!("the volume of {} cannot be mounted on any node", join_names(&stranded));
        return Err(Blocked::because(Code::CannotRecover, reason, help));
    }
    // Stopping a member whose PVC is terminating would delete its data before anything has been saved.
    if stops_first
        && answering.is_empty()
        && !volumes.is_empty()
        && let Some(reason) = check_terminating_pvcs(context, &all_voters, &volumes)
    {
        return Err(reason);
    }
    let ordinals = |members: &[&MemberFacts<'_>]| members.iter().map(|member| member.ordinal).collect();
    let remains = Remains { answering: ordinals(&answering), volumes: ordinals(&volumes), stops_first };
    if volumes.iter().any(|member| !resolved_intent.read.contains_key(&member.name)) {
        return Ok(remains);
    }
    let answered_revisions = answering.iter().filter_map(|member| Some(member.response()?.revision));
    let best = answered_revisions
        .chain(resolved_intent.read.values().flatten().copied())
        .chain(saved_snapshot_revision(context))
        .max();
    match best.and_then(|best| backup_choice::block_if_backup_is_newer(context, best)) {
        Some(reason) => Err(reason),
        _ if answering.is_empty() && volumes.is_empty() => Err(data_gone_error(context, &all_voters)),
        _ => Ok(remains),
    }
}

/// Blocks a recovery that could lose writes unnecessarily: the cluster's state is unknown, it has a quorum, a member
/// may still be running on a NotReady node, or enough members have their volumes to regain quorum.
fn check_recovery_is_needed(
    context: PlanContext<'_>,
    all_voters: &[&MemberFacts<'_>],
    when: RecoverWhen,
) -> Option<Blocked> {
    let PlanContext { desired, observed: Observed { live, .. }, roster, .. } = context;
    if !live.has_read_pvcs_pods_and_journal() {
        let reason = "the stack's PVCs, pods or journal could not be read, so this tool cannot tell whether any data is lost";
        return not_yet(reason, "plan again once they can be read");
    }
    if roster.has_quorum() {
        let help = if live.journal.found().and_then(Journal::unfinished_restore).is_some() {
            "`--abandon` drops the unfinished recovery"
        } else {
            "run `status` to check each member"
        };
        return not_yet("the cluster has a quorum, so there is nothing to recover", help);
    }
    if let Some((pod, node)) =
        all_voters.iter().find_map(|member| Some((&member.name, member.not_ready_node_if_unresponsive()?)))
    {
        return not_yet(
            format!("{pod} is on {node}, which does not answer, so the member may still be running there"),
            Help::with_last_resort(
                format!("bring {node} back"),
                "it is gone for good",
                message!("run {delete}, and plan again", delete = Command::kubectl(["delete", "node", node])),
            ),
        );
    }
    if let Some(reason) = check_enough_voters_are_recorded(context) {
        return Some(reason);
    }
    // Stopped members have no logs to show that they cannot start.
    let begun = pending_run(desired, live);
    if when == RecoverWhen::Down
        || is_mostly_lost(desired, live, roster)
        || begun.is_some_and(|(_, begun)| begun.is_recovery()) && is_scaled_to_zero(desired, live)
    {
        return None;
    }
    let left: Vec<&MemberFacts<'_>> =
        all_voters.iter().copied().filter(|member| !member.cannot_start_again()).collect();
    if unreachable_volume_help(&left).is_none()
        && let Some(reason) = stalled::explain_premature_recovery(context)
    {
        return Some(reason);
    }
    let (reason, first) = match all_voters.len() {
        1 => (
            format!("{}, the only member, still has its volume", join_names(&left)),
            "bring its pod back: once it runs".to_owned(),
        ),
        count => (
            format!("{} of {count} members still have their volumes: {}", left.len(), join_names(&left)),
            format!("bring their pods back: once {} of them run", quorum(count)),
        ),
    };
    let stranded = unreachable_volume_help(&left).map_or_default(|how| format!(". {how}"));
    not_yet(reason, format!("{first}, the cluster recovers by itself, and nothing is lost{stranded}"))
}

/// Blocks a recovery if the journal records fewer members than a quorum of the voters that etcd lists. That happens
/// during an adoption, and between the promotion of the second member and its record.
pub fn check_enough_voters_are_recorded(
    PlanContext { desired, observed, roster, .. }: PlanContext<'_>,
) -> Option<Blocked> {
    if voters(desired, &observed.live, roster).len() >= quorum(roster.voters()) {
        return None;
    }
    let member =
        roster.members().find(|member| member.response().is_some()).map_or("NAME", |member| &member.name);
    let help = message!(
        "save a snapshot from a member that still answers: run {save}, then use {restore}",
        save = Command::save_member_snapshot(member),
        restore = Command::restore_with_placeholder(),
    );
    not_yet("the journal does not record enough members to form a quorum", help)
}

fn not_yet(reason: impl Into<Message>, help: impl Into<Help>) -> Option<Blocked> {
    Some(Blocked::because(Code::CannotRecover, reason, help))
}

/// Blocks the recovery if a member's PVC is being deleted. No other pod can mount that PVC, and its data is deleted
/// as soon as the member's pod stops. If there are `other_volumes`, the help offers to recover from those instead.
fn check_terminating_pvcs(
    context: PlanContext<'_>,
    all_voters: &[&MemberFacts<'_>],
    other_volumes: &[&MemberFacts<'_>],
) -> Option<Blocked> {
    let is_kept_by_its_pod = |member: &&MemberFacts<'_>| {
        member.pod.is_some_and(|pod| !pod.terminating)
            && member.may_hold_data()
            && member.is_pvc_terminating()
    };
    let kept: Vec<&MemberFacts<'_>> = all_voters.iter().copied().filter(is_kept_by_its_pod).collect();
    if kept.is_empty() {
        return None;
    }
    let keep = "keep the member's pod, because deleting the pod also deletes the data. Follow \"Copying a \
        member's database\" in docs/runbooks.md";
    let help = if other_volumes.is_empty() {
        Help::from(keep)
    } else {
        let pods = kept.iter().map(|member| &member.name);
        let delete = Command::kubectl(["-n", &context.desired.names.namespace, "delete", "pod"]).args(pods);
        let give_up = message!("discard that data with {delete}, and recover from the other volumes", delete);
        Help::with_last_resort(keep, "the database cannot be copied", give_up)
    };
    let reason = format!(
        "no member answers, and the PVC of {} is being deleted, so the data cannot be read: Kubernetes \
         does not let a new pod mount a terminating PVC",
        join_names(&kept)
    );
    Some(Blocked::because(Code::PvcLost, reason, help))
}

/// Builds the error for a cluster that has no data left to recover. The help points to the best alternative: a pod
/// that still mounts its volume, an interrupted run's snapshot, or a backup.
fn data_gone_error(context: PlanContext<'_>, all_voters: &[&MemberFacts<'_>]) -> Blocked {
    let PlanContext { desired, observed: Observed { live, .. }, .. } = context;
    if let Some(reason) = check_terminating_pvcs(context, all_voters, &[]) {
        return reason;
    }
    let reason = match all_voters {
        [only] => format!("{}, the only member, has lost its data", only.name),
        _ => format!("all {} members have lost their data ({})", all_voters.len(), join_names(all_voters)),
    };
    let saved = saved_snapshot_help(context).map(Message::from);
    let help = saved.or_else(|| backup_choice::help(desired, live)).unwrap_or_else(|| {
        message!(
            "{no_snapshot}. If you have a snapshot elsewhere, restore it with {restore}",
            no_snapshot = live.snapshots.describe_none(),
            restore = Command::restore_with_placeholder(),
        )
    });
    Blocked::because(Code::DataGone, reason, help)
}

/// The revision of the snapshot that an interrupted recovery has saved; `None` if there is none.
fn saved_snapshot_revision(context: PlanContext<'_>) -> Option<i64> {
    let (run, begun) = pending_run(context.desired, &context.observed.live)?;
    if begun.is_recovery() { Some(run.snapshot.as_ref()?.revision) } else { None }
}

fn join_names(members: &[&MemberFacts<'_>]) -> String {
    members.iter().map(|member| member.name.as_str()).collect::<Vec<_>>().join(", ")
}

/// Returns advice about any of these members' volumes that no node can reach, or `None` if all are reachable.
fn unreachable_volume_help(members: &[&MemberFacts<'_>]) -> Option<String> {
    let pvcs = pvc_names_of(members.iter().copied().filter(|member| member.is_volume_unreachable()));
    (!pvcs.is_empty()).then(|| {
        format!(
            "No node can use the volume of {}. Delete the PVC only if the volume is gone for \
             good, then plan again",
            pvcs.join(", ")
        )
    })
}

/// Explains how to use the snapshot that an interrupted restore saved of the members' data. The text includes the
/// snapshot's path and who saved it. Returns `None` if there is no such snapshot.
fn saved_snapshot_help(
    PlanContext { desired, observed: Observed { live, .. }, .. }: PlanContext<'_>,
) -> Option<String> {
    let (run, restored) = pending_run(desired, live)?;
    let path = &run.snapshot.as_ref()?.path;
    let who = run.who.split('/').next().unwrap_or_default();
    let resume = if restored.is_recovery() { "resume the recovery on that machine, or " } else { "" };
    Some(format!(
        "{who} saved the members' data to `{path}`. To continue with that data, {resume}pass that file \
         or a copy of it to `--restore`"
    ))
}

/// Describes the data that a recovery chooses from: the revisions of the members, the volumes and the backup. Also
/// names the data that the recovery leaves out. Each part begins with punctuation, so that the text can be appended to
/// a sentence.
pub(super) fn describe_recoverable_data(context: PlanContext<'_>) -> String {
    let PlanContext { desired, observed: Observed { live, .. }, roster, resolved_intent, .. } = context;
    let revision = |member: &MemberFacts<'_>| {
        let revision = member
            .response()
            .map(|status| status.revision)
            .or(*resolved_intent.read.get(&member.name).unwrap_or(&None))?;
        (Some(revision) != FOREIGN_DATA_REVISION)
            .then(|| format!("; {} is at revision {revision}", member.name))
    };
    let snapshot = backup_choice::newest_backup_of_cluster(desired, live)
        .map(|backup| format!("; {} has {backup}", backup.describe_as_newest()));
    let stranded: Vec<&MemberFacts<'_>> =
        roster.members().filter(|member| member.is_volume_unreachable()).collect();
    let skipped = (!stranded.is_empty()).then(|| {
        format!("; no node can reach the volume of {}, which may have newer data", join_names(&stranded))
    });
    roster
        .members()
        .filter_map(revision)
        .chain(snapshot)
        .chain(skipped)
        .chain(describe_writes_only_in_wal(roster).map(|lost| format!(". {lost}")))
        .collect()
}

/// Reports how many Raft entries exist only in the write-ahead logs. A recovery loses these entries, because it does
/// not replay the logs. Returns `None` if a member responds, or if no member has logged that its database is behind.
pub fn describe_writes_only_in_wal(roster: &Roster<'_>) -> Option<String> {
    let behind = |member: &MemberFacts<'_>| member.evidence()?.database_behind;
    let (databases, logs): (Vec<u64>, Vec<u64>) = roster.members().filter_map(behind).unzip();
    let database = databases.into_iter().max()?;
    let log = logs.into_iter().max()?;
    let has_others = roster.members().any(|member| member.may_hold_data() && behind(member).is_none());
    (!roster.has_responses()).then(|| {
        format!(
            "{} newest database ends at Raft entry {database}, and the write-ahead logs reach entry {log} \
             or more. The recovery does not replay these logs, so the writes in at least {} entries are \
             lost. The logs stay in the old folders on the volumes",
            if has_others { "Unless another volume has more recent data, the" } else { "The" },
            log - database
        )
    })
}

/// Blocks an ordinary plan if a cluster with volumes has permanently lost quorum. The help says which pods and PVCs
/// to keep and suggests `--recover`, or explains why that would not work. Returns `None` if the cluster may regain
/// quorum.
pub fn recovery_advice(context: PlanContext<'_>) -> Option<Blocked> {
    let PlanContext { desired, observed: Observed { live, .. }, roster, .. } = context;
    if desired.names.data_in_pods || roster.has_quorum() {
        return None;
    }
    let Remains { answering, volumes, .. } = match recoverable_data(context) {
        Err(reason) => return Some(reason).filter(|reason| !reason.is(Code::CannotRecover)),
        Ok(remains) => remains,
    };
    let lost: Vec<&MemberFacts<'_>> =
        voters(desired, live, roster).into_iter().filter(|member| member.cannot_start_again()).collect();
    let what = match lost.len() {
        // No member is lost: a recovery has only stopped the members, and is now being abandoned.
        0 => return None,
        _ if lost.iter().any(|member| member.may_hold_data()) => "cannot start again",
        1 => "has lost its data for good",
        _ => "have lost their data for good",
    };
    let list = |ordinals: &BTreeSet<usize>, separator: &str| {
        let names: Vec<String> = ordinals.iter().map(|ordinal| desired.names.member(*ordinal)).collect();
        Some(names.join(separator)).filter(|names| !names.is_empty())
    };
    let stay = list(&answering, " or ").map(|names| {
        format!("do not restart {names}, because a member that restarts without a quorum stops responding")
    });
    let keep = list(&volumes, ", ").map(|names| {
        format!("keep the PVC of {names}: the database there may be intact, and newer than any snapshot")
    });
    let first: Vec<String> = stay.into_iter().chain(keep).collect();
    Some(Blocked::because(
        Code::NoQuorum,
        format!("the cluster has no quorum, because {} {what}", join_names(&lost)),
        message!(
            "{first}. {recover} saves the remaining data and restores the cluster from it",
            first = first.join("; "),
            recover = Command::recover(),
        ),
    ))
}
