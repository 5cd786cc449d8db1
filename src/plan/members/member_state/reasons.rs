//! Detects the problems that block member changes, and explains each one to the user.

use std::collections::BTreeSet;

use super::{Listed, Replacing, State};
use crate::{
    desired::{CLUSTER_ID, Desired, Window},
    plan::{
        Blocked, Code, Ending, Help, Intent, Restore, Warning, WarningCode,
        members::{cluster_health, procedures::due_for_restart},
        model::context::PlanContext,
        ownership::adopt_cluster,
    },
    value::{
        command::Command,
        member::{Id, Role, quorum},
        message::{Message, message},
    },
    world::{
        observed::{EtcdState, Journal, Lookup, Pvc},
        roster::{MemberFacts, Roster},
        rules::{peer_connections, pvcs::PvcProblem},
    },
};

pub fn block_if_cluster_id_differs(roster: &Roster<'_>, id: Id) -> Option<Blocked> {
    let serves = roster.etcd_state?.membership.cluster_id;
    (serves != id).then(|| {
        Blocked::because(
            Code::OtherCluster,
            format!("the pods belong to cluster {serves}, but the journal records cluster {id}"),
            message!(
                "a new cluster was bootstrapped in place of the recorded cluster. Do not write to the new \
                 cluster until you have located the recorded cluster's data. Save the new cluster's \
                 data with {backup}. You can then restore a snapshot of either \
                 cluster by running {restore} with `--skip-snapshot`",
                backup = Command::tool("backup"),
                restore = Command::restore_with_placeholder()
            ),
        )
    })
}

/// Blocks the plan if the StatefulSet was deleted and we cannot tell how many members it had.
pub fn block_if_member_count_unknown(context: PlanContext<'_>, id: Id, state: &State) -> Option<Blocked> {
    let PlanContext { desired, observed, .. } = context;
    state.recreate.gone.as_ref().filter(|gone| gone.replicas == 0)?;
    let pvcs = observed.live.pvcs.found().into_iter().flatten();
    let (annotated, others): (Vec<_>, Vec<_>) = pvcs.partition(|pvc| pvc.cluster_id == Some(id));
    let names: Vec<&str> = annotated.iter().map(|pvc| pvc.name.as_str()).collect();
    let journal = desired.names.journal();
    let help = match others.iter().map(|pvc| pvc.name.as_str()).collect::<Vec<_>>().as_slice() {
        [] if names.is_empty() => {
            message!(
                "there is no PVC to start from: restore a snapshot with {restore}",
                restore = Command::restore_with_placeholder()
            )
        }
        [] => message!(
            "keep the PVCs, and restore `{journal}` from a backup to recover the member list",
            journal
        ),
        // Offer an alternative to restoring the journal, because the journal might never have existed or might have no
        // backup.
        others => message!(
            "keep the PVCs, and restore `{journal}` from a backup to recover the member list. If you have \
             no backup, annotate the PVCs that hold this cluster's data. Edit this command so that it \
             lists only those PVCs, then run it: {annotate}",
            journal,
            annotate = Command::kubectl(["annotate", "pvc", "-n", &desired.names.namespace])
                .args(others)
                .arg(format!("{CLUSTER_ID}={id}"))
        ),
    };
    Some(Blocked::because(
        Code::StatefulSetGone,
        format!(
            "`{}` and its pods are gone, and the journal records no members of cluster {id}. {} of {} PVCs \
             are annotated with that cluster ID: {}",
            desired.names.stateful_set(),
            annotated.len(),
            annotated.len() + others.len(),
            if names.is_empty() { "none".to_owned() } else { names.join(", ") },
        ),
        help,
    ))
}

pub fn no_pods_reason(desired: &Desired, state: &State, id: Id) -> Blocked {
    let help = if !state.members.is_empty() {
        "check the events of the StatefulSet: it has replicas but creates no pods"
    } else {
        "the journal does not say how many members there were: scale the StatefulSet to the number of PVCs \
         with data"
    };
    let name = &desired.names.stateful_set().name;
    Blocked::because(
        Code::NotRunning,
        format!("cluster {id} is recorded, but none of the pods of `{name}` exist"),
        help,
    )
}

/// Blocks the plan for each member whose peer URL does not belong to this stack, unless that member is being removed.
pub fn unknown_member_blockers(context: PlanContext<'_>) -> Vec<Blocked> {
    let PlanContext { desired, roster, resolved_intent, .. } = context;
    roster
        .unknown()
        .filter(|member| !resolved_intent.remove.contains(&member.id))
        .map(|member| {
            let urls = member.peer_urls.join(", ");
            if let Some(facts) =
                roster.members().find(|facts| roster.entry_with_changed_peer_url(facts) == Some(member))
            {
                let url = desired.names.peer_url(facts.ordinal);
                let update = Command::tool("connect")
                    .syntax("-- etcdctl member update")
                    .arg(member.id)
                    .arg(format!("--peer-urls={url}"));
                let help = message!("{update} restores the URL", update);
                return Blocked::because(
                    Code::ForeignMember,
                    format!("the peer URL of {} was changed to {urls}", facts.name),
                    help,
                );
            }
            Blocked::because(
                Code::ForeignMember,
                format!(
                    "etcd lists member {} `{}` at {urls}, which does not belong to this stack",
                    member.id, member.name
                ),
                if member.peer_urls.iter().any(|url| desired.names.ordinal_of(url).is_some()) {
                    message!(
                        "run {update} with that member's own peer URL",
                        update =
                            Command::fixed("etcdctl member update").arg(member.id).arg("--peer-urls=URL")
                    )
                } else if roster.has_quorum() {
                    message!(
                        "{remove} removes it",
                        remove = Command::apply(Intent { remove: [member.id].into(), ..Intent::default() })
                    )
                } else {
                    message!(
                        "this member cannot be removed without a quorum: start its etcd process at {urls}",
                        urls
                    )
                },
            )
        })
        .collect()
}

/// Returns the voters that have lost their data, provided that this plan can restore quorum without them. Their
/// pods will wait on empty volumes, because members of a sealed cluster cannot start without data.
pub fn dispensable_lost_voters(context: PlanContext<'_>, state: &State) -> BTreeSet<usize> {
    let listed = super::listed_members(context);
    let is_returning = context.resolved_intent.restore.is_some()
        && context.observed.live.journal.found().is_some_and(Journal::is_restoring_previous);
    let lost = context.ordinals_where(|member| match listed.get(&member.ordinal) {
        None => false,
        Some(_) if member.pod.is_some() => member.cannot_start_again(),
        Some((super::UNKNOWN_ID, _)) => member.pvc.is_none(),
        // A resumed `--restore previous` accepts replaced volumes, because its original plan already named those
        // members.
        Some(_) if is_returning && member.recorded_pvc_problem() == Some(PvcProblem::Another) => true,
        // Only a missing PVC proves the loss. A recreated PVC may hold older data of this member.
        Some(_) => member.recorded_pvc_problem() == Some(PvcProblem::Absent),
    });
    let is_enough = state.voters().saturating_sub(lost.len()) >= quorum(state.voters());
    // A missing bootstrap ConfigMap is recreated as sealed before any pod starts.
    let is_sealed =
        state.window.as_ref().map_or(!state.recreate.is_theirs, |window| *window == Window::Sealed);
    let highest = state.members.keys().next_back();
    let restarts =
        !state.refusing.is_empty() || !due_for_restart(state, &state.unresponsive).is_subset(&lost);
    let starts_pods = restarts
        || state.recreate.gone.is_some()
        || highest.is_some_and(|highest| state.replicas <= *highest);
    let can_regain_quorum = !state.quorum && !state.in_pods && is_sealed && is_enough && starts_pods;
    if can_regain_quorum { lost } else { BTreeSet::new() }
}

/// Advises replacing each voter that has lost its data, once the others are running again.
pub fn lost_data_warnings(context: PlanContext<'_>, state: &State) -> Vec<Warning> {
    let warning = |ordinal: &usize| {
        let member = context.desired.names.member(*ordinal);
        WarningCode::MemberDataLost.warning(message!(
            "{member} cannot restart with its data: once the other members are running, {replace} \
             rebuilds it from their data",
            member,
            replace = Command::replace(&member)
        ))
    };
    state.lost.iter().map(warning).collect()
}

/// Blocks the plan for each member that has lost its PVC and is not being replaced or removed.
pub fn lost_pvc_blockers(context: PlanContext<'_>, state: &State) -> Vec<Blocked> {
    let names = &context.desired.names;
    let is_leaving = |ordinal: &usize| {
        state.replace.contains_key(ordinal)
            || state.lost.contains(ordinal)
            || (state.quorum && *ordinal >= state.wanted)
    };
    let listed = || state.members.keys().filter_map(|ordinal| context.roster.at(*ordinal));
    // Skip members whose logs show the data loss, because the check of the crash logs reports them.
    let has_logged_loss = |member: &MemberFacts<'_>| {
        state.unresponsive.contains(&member.ordinal) && member.describe_logged_data_loss().is_some()
    };
    // A PVC that has never had a volume holds no data, and the plan recreates it.
    let has_no_data_yet = |member: &MemberFacts<'_>| {
        state.members.get(&member.ordinal) == Some(&Listed::Invited)
            && state.rollout.unbound.contains(&member.ordinal)
    };
    // All PVCs are recreated when, for example, a backup tool restores the namespace.
    let are_all_recreated = state.quorum
        && !state.in_pods
        && listed().all(|member| member.recorded_pvc_problem() == Some(PvcProblem::Recreated));
    let effect =
        if are_all_recreated { "may not have its latest data" } else { "cannot restart with its data" };
    let lost = listed()
        .filter(|facts| !is_leaving(&facts.ordinal) && !has_logged_loss(facts) && !has_no_data_yet(facts))
        .filter_map(|facts| {
            let what = facts.recorded_pvc_problem()?;
            let member = &facts.name;
            Some(Blocked::because(
                Code::PvcLost,
                format!("{} {what}, so {member} {effect}", names.describe_storage(facts.ordinal)),
                match what {
                    PvcProblem::Recreated if are_all_recreated => {
                        let adopt = Command::apply(Intent { adopt_restored: true, ..Intent::default() });
                        message!("if a backup tool has restored the PVCs, run {adopt} to use them", adopt)
                    }
                    PvcProblem::Recreated if !state.has_pods => message!(
                        "if every PVC holds its member's latest data, delete `{journal}` and apply. Deleting \
                         the journal also deletes the history of past runs, and `--restore previous` will no \
                         longer work",
                        journal = names.journal()
                    ),
                    PvcProblem::Another if !state.has_pods => {
                        "if the PVC is empty, delete it so that the cluster can start without this member"
                            .into()
                    }
                    _ => lost_data_advice(context.roster, state, member),
                },
            ))
        });
    lost.collect()
}

/// Returns the advice for a member that has lost its data.
fn lost_data_advice(roster: &Roster<'_>, state: &State, member: &str) -> Message {
    let has_data =
        |ordinal: &usize| roster.at(*ordinal).and_then(MemberFacts::describe_logged_data_loss).is_none();
    let may_revive = due_for_restart(state, &state.unresponsive).iter().any(has_data);
    let is_mostly_lost =
        state.members.keys().filter(|ordinal| has_data(ordinal)).count() < quorum(state.voters());
    // A member on a NotReady node may have newer data.
    let are_all_seen = roster.members().all(|member| member.not_ready_node_if_unresponsive().is_none());
    let survivor = roster.most_up_to_date_voter().filter(|member| member.identity_mismatch().is_none());
    if let Some(survivor) = survivor
        && !state.quorum
        && is_mostly_lost
        && are_all_seen
    {
        return message!(
            "the cluster cannot regain its quorum, because too many members have lost their data: save the \
             data of {survivor} with {save}, then restore that snapshot with {restore}",
            survivor = survivor.name,
            save = Command::save_member_snapshot(&survivor.name),
            restore = Command::restore_with_placeholder()
        );
    }
    match state.voters() {
        1 => message!(
            "no other member has a copy of the data. If this member is still running, save a snapshot with \
             {save}. Otherwise, restore an earlier snapshot with {restore}",
            save = Command::save_member_snapshot(member),
            restore = Command::restore_with_placeholder()
        ),
        _ if !state.quorum && may_revive => message!(
            "this member cannot be replaced without a quorum. If your changes to the stack file fix the \
             other members, run {replace}. That run only restarts those members, so apply again afterwards \
             to replace {member}",
            replace = Command::replace(member),
            member
        ),
        _ if !state.quorum => {
            "bring the other members back first; this member cannot be replaced without a quorum".into()
        }
        _ => message!(
            "{replace} removes the member and lets it rejoin with a copy of the other members' data",
            replace = Command::replace(member)
        ),
    }
}

/// Blocks the plan if members must restart to reload their CAs, but would lose their data by restarting.
pub fn block_if_restart_loses_data(
    PlanContext { desired, roster, .. }: PlanContext<'_>,
    state: &State,
) -> Option<Blocked> {
    let loses_data =
        |ordinal: &&usize| state.in_pods || roster.at(**ordinal).is_some_and(MemberFacts::is_pvc_terminating);
    let names = state.refusing.iter().filter(loses_data).map(|ordinal| desired.names.member(*ordinal));
    let names: Vec<String> = names.collect();
    let first = names.first()?;
    if !state.in_pods {
        return Some(Blocked::because(
            Code::PvcLost,
            format!(
                "{} must restart to load the current CAs, but a restart would lose the data on a PVC that \
                 is being deleted",
                names.join(", ")
            ),
            message!(
                "do not delete the pods yet. Stop the clients, and save a snapshot with {save}. If that \
                 fails, follow \"Copying a member's database\" in docs/runbooks.md. Then delete the pods, \
                 and restore the saved file",
                save = Command::save_member_snapshot(first)
            ),
        ));
    }
    Some(Blocked::because(
        Code::Refusing,
        format!(
            "{} must restart to load the current CAs, but the members have no PVCs, so recreating their \
             pods would delete their data",
            names.join(", ")
        ),
        "kill the etcd processes on their nodes. Kubernetes then restarts the containers in the same pods, \
         so the data is kept",
    ))
}

/// Blocks the plan for each member whose crash log shows that its data is gone. Learners that have never started are
/// skipped. They might simply have read the bootstrap ConfigMap too early, before it allowed them to join.
pub fn logged_data_loss_blockers(roster: &Roster<'_>, state: &State) -> Vec<Blocked> {
    let learners = state.members.iter().filter(|(_, listed)| **listed == Listed::Learner);
    let should_run = |ordinal: &&usize| {
        let is_leaving = state.replace.contains_key(ordinal) || (state.quorum && **ordinal >= state.wanted);
        !is_leaving && !state.lost.contains(ordinal) && state.replicas > **ordinal
    };
    let all = state.unresponsive.iter().chain(learners.map(|(ordinal, _)| ordinal));
    let lost = all.filter(should_run).filter_map(|ordinal| {
        // The status of a pod can still show a crash when its member already answers again.
        let member = roster.at(*ordinal).filter(|member| member.response().is_none())?;
        let why = format!("{} is lost: {}", member.name, member.describe_logged_data_loss()?);
        Some(Blocked::because(Code::MemberLost, why, lost_data_advice(roster, state, &member.name)))
    });
    lost.collect()
}

/// Blocks the plan if someone added or removed a member by hand, or if a `--replace` is impossible or pointless.
pub fn invalid_membership_blockers(
    PlanContext { desired, roster, .. }: PlanContext<'_>,
    state: &State,
) -> Vec<Blocked> {
    let mut all = ordinal_gap_blockers(desired, roster, state);
    all.extend(unstarted_voter_blockers(desired, state));
    all.extend(block_replacing_only_member(desired, state));
    all.extend(block_replacing_departing_members(desired, state));
    all
}

/// Blocks the plan for each desired member that is missing from etcd although a higher ordinal is listed.
fn ordinal_gap_blockers(desired: &Desired, roster: &Roster<'_>, state: &State) -> Vec<Blocked> {
    let Some(highest) = state.members.keys().next_back() else { return Vec::new() };
    let missing =
        |ordinal: &usize| !state.members.contains_key(ordinal) && !state.replace.contains_key(ordinal);
    let gap = |ordinal: usize| {
        let member = desired.names.member(ordinal);
        Blocked::because(
            Code::Gap,
            format!(
                "someone removed {member} from etcd's member list, and it cannot rejoin with its old data"
            ),
            message!("{replace} lets it rejoin on an empty volume", replace = Command::replace(&member)),
        )
    };
    let is_removed = |ordinal: &usize| {
        roster.at(*ordinal).is_none_or(|member| roster.entry_with_changed_peer_url(member).is_none())
    };
    (0..state.wanted.min(*highest)).filter(missing).filter(is_removed).map(gap).collect()
}

fn unstarted_voter_blockers(desired: &Desired, state: &State) -> Vec<Blocked> {
    let is_blocking = |(ordinal, listed): &(&usize, &Listed)| {
        let leaves = state.quorum && **ordinal >= state.wanted;
        **listed == Listed::Unstarted && !state.replace.contains_key(ordinal) && !leaves
    };
    let voter = |(ordinal, _): (&usize, &Listed)| {
        let member = desired.names.member(*ordinal);
        let url = desired.names.peer_url(*ordinal);
        let help = if state.quorum {
            message!(
                "{replace} removes the voter from etcd and adds it back as a learner",
                replace = Command::replace(&member)
            )
        } else {
            message!(
                "the cluster lost its quorum when this voter was added, and cannot regain it until the \
                 voter starts. Run {replace} to start the voter's pod",
                replace = Command::replace(&member)
            )
        };
        let reason =
            format!("someone added {member} to etcd as a voter at {url}, but that member has never started");
        Blocked::because(Code::UnstartedVoter, reason, help)
    };
    state.members.iter().filter(is_blocking).map(voter).collect()
}

fn block_replacing_only_member(desired: &Desired, state: &State) -> Option<Blocked> {
    let ordinal =
        state.replace.keys().find(|ordinal| state.quorum && state.listed_ordinals() == [**ordinal])?;
    Some(Blocked::because(
        Code::OnlyMember,
        format!("{} is the only member: there is no copy of its data", desired.names.member(*ordinal)),
        message!(
            "first raise `cluster.members` to 3 and apply, without `--replace` and with a `[placement]` that \
             still allows this member's node. If its volume is lost, restore a snapshot with {restore}",
            restore = Command::restore_with_placeholder()
        ),
    ))
}

fn block_replacing_departing_members(desired: &Desired, state: &State) -> Vec<Blocked> {
    let leaves = |(ordinal, replacing): &(&usize, &Replacing)| {
        state.quorum && **ordinal >= state.wanted && **replacing == Replacing::Listed
    };
    let blocked = |(ordinal, _): (&usize, &Replacing)| {
        Blocked::because(
            Code::LeavesAnyway,
            format!(
                "{} will be removed anyway: `members` is {}",
                desired.names.member(*ordinal),
                state.wanted
            ),
            "leave out `--replace`. If an interrupted apply requested the replacement, cancel it with \
             `--abandon`",
        )
    };
    state.replace.iter().filter(leaves).map(blocked).collect()
}

/// Blocks bootstrap if data may already exist. A PVC is only allowed if the bootstrap in progress created it, or if it
/// holds nothing but data from before a restore.
pub fn bootstrap_blockers(context: PlanContext<'_>, is_dormant: impl Fn(&Pvc) -> bool) -> Vec<Blocked> {
    let PlanContext { desired, observed, roster, .. } = context;
    let names = &desired.names;
    let bootstrap = observed.live.journal.found().and_then(|journal| journal.bootstrap.as_ref());
    let Lookup::Found(pvcs) = &observed.live.pvcs else { return Vec::new() };
    let mut blocked = Vec::new();
    let first = names.pvc(0).name;
    let seen = bootstrap.and_then(|bootstrap| bootstrap.pvc_uid.as_ref());
    if seen.is_some_and(|uid| !pvcs.iter().any(|pvc| pvc.name == first && pvc.uid == *uid)) {
        blocked.push(Blocked::because(
            Code::BootstrapPvc,
            format!(
                "PVC `{first}` was deleted or recreated after the bootstrap began, and the original volume \
                 may have held the cluster's data"
            ),
            Help::with_last_resort(
                message!("look for the original volume with {list}", list = Command::kubectl(["get", "pv"])),
                "you do not need that data",
                format!("delete the StatefulSet, the PVC and `{}`, then plan again", names.journal()),
            ),
        ));
    }
    let adoption = adopt_cluster::adoption_of_deleted_set(desired, &observed.live);
    let help = match adoption.and_then(|run| run.snapshot.as_ref()) {
        Some(saved) => message!(
            "keep this data: the cluster was deleted during its adoption. Recreate the cluster with the \
             tool that used to manage it, or restore the snapshot that the adoption saved: {restore}",
            restore = Command::restore(&saved.path)
        ),
        None if observed.live.journal.found().is_some_and(|journal| journal.moving.is_some()) => message!(
            "the PVC is left over from an abandoned move. To start the move again, run {move_in}. To create \
             an empty cluster instead, delete the PVC first",
            move_in = Command::apply(Intent { restore: Some(Restore::Moved), ..Intent::default() })
        ),
        None if names.data_in_pods => message!(
            "if you do not need the pod's data, run {destroy} to delete the pod, then start over",
            destroy = Command::apply(Intent {
                end: Some(Ending::Destroy),
                skip_snapshot: true,
                ..Intent::default()
            })
        ),
        None => "delete the PVC if its data is not needed, or choose another stack name".into(),
    };
    let storage_kind = if names.data_in_pods { "pod" } else { "PVC" };
    let is_expected = |pvc: &Pvc| bootstrap.is_some() && pvc.name == first || is_dormant(pvc);
    blocked.extend(pvcs.iter().filter(|pvc| !is_expected(pvc)).map(|pvc| {
        let name = &pvc.name;
        if pvc.is_unbound() {
            return Blocked::because(
                Code::PvcExists,
                format!("PVC `{name}` exists without a volume, but no cluster is recorded"),
                message!(
                    "delete it with {delete}, then plan again",
                    delete = Command::kubectl(["-n", &names.namespace, "delete", "pvc", name])
                ),
            );
        }
        let reason = format!(
            "{storage_kind} `{name}` exists, but no cluster is recorded, so it is unclear whose data it holds"
        );
        Blocked::because(Code::PvcExists, reason, &help)
    }));
    let listed = roster.etcd_state.map_or(0, |etcd_state| etcd_state.membership.members.len());
    if listed > 1 {
        blocked.push(Blocked::because(
            Code::UnrecordedMembers,
            format!("etcd lists {listed} members, but no cluster is recorded"),
            format!("restore `{}` from a backup, or choose another stack name", names.journal()),
        ));
    }
    blocked
}

/// Explains a lost quorum, naming the unresponsive members. Warns against restarting the remaining members, because
/// without a quorum they would not respond after a restart.
pub fn no_quorum_reason(
    PlanContext { desired, roster, .. }: PlanContext<'_>,
    etcd_state: &EtcdState,
) -> Blocked {
    let voters = etcd_state.membership.members.iter().filter(|member| member.role == Role::Voter);
    let mut responsive = Vec::new();
    let mut unresponsive = Vec::new();
    for member in voters {
        match roster.with_id(member.id) {
            Some(member) if member.response().is_some() => responsive.push(member.name.as_str()),
            Some(member) => {
                let why =
                    member.describe_why_down().or_else(|| member.pod.is_none().then(|| "no pod".to_owned()));
                unresponsive.push(why.map_or(member.name.clone(), |why| format!("{} ({why})", member.name)));
            }
            None => unresponsive.push(format!("{} (no pod)", member.peer_urls.join(", "))),
        }
    }
    let voters = responsive.len() + unresponsive.len();
    if roster.seems_healthy_but_unreachable() {
        return Blocked::because(
            Code::NoQuorum,
            format!(
                "the quorum is unknown, because this tool got no answer from {}",
                unresponsive.join(", ")
            ),
            cluster_health::TRY_AGAIN,
        );
    }
    let (with, storage_kind) =
        if desired.names.data_in_pods { ("in their pods", "pod") } else { ("with their volumes", "PVC") };
    let meanwhile = message!(
        "Until then, do not delete any {storage_kind} whose data may still be usable, and do not restart \
         {members}: a member that restarts without a quorum stops answering. Save a snapshot with {save}",
        storage_kind,
        members = responsive.join(" or "),
        save = responsive
            .first()
            .map(|name| Message::from(Command::save_member_snapshot(name)))
            .unwrap_or_default()
    );
    if responsive.len() >= quorum(voters) {
        let peer_failures: Vec<String> =
            peer_connections::confirmed_failures(etcd_state).iter().map(ToString::to_string).collect();
        let unproven = "they cannot reach each other, or their disks are too slow for an election".to_owned();
        let why = if peer_failures.is_empty() { unproven } else { peer_failures.join("; ") };
        return Blocked::because(
            Code::NoQuorum,
            format!(
                "the cluster has no quorum, although {} of {voters} members answer: {why}",
                responsive.len()
            ),
            message!(
                "the cluster recovers by itself once the members can reach each other. {meanwhile}",
                meanwhile
            ),
        );
    }
    let help = message!(
        "bring members back {with}: once at least {quorum} members are responding, the cluster recovers by \
         itself. {meanwhile}",
        with,
        quorum = quorum(voters),
        meanwhile
    );
    Blocked::because(
        Code::NoQuorum,
        format!(
            "the cluster has no quorum: {} of {voters} members {}, {} are needed; not answering: {}",
            responsive.len(),
            if responsive.len() == 1 { "answers" } else { "answer" },
            quorum(voters),
            unresponsive.join(", ")
        ),
        help,
    )
}
