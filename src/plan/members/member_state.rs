//! Builds the `State` from which member changes are planned, using the live objects, the journal and etcd's
//! responses.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::{
    cluster_health, peer_urls,
    procedures::{self, Gone, Listed, Maintenance, Recreation, Replacing, Rollout, Shrinking, State, Volume},
    unreachable, upgrade, volumes,
};
use crate::{
    desired::Window,
    plan::{
        Blocked, Warning, WarningCode,
        compare::{
            Comparison,
            template::{self, Template},
        },
        data::{lost_in_pods, nothing_to_start, restore, snapshot::Snapshot},
        model::{
            context::PlanContext,
            facts::{current_data_dir, recorded_cluster, replicas},
        },
        trust::{
            loaded_cas::{self, Outlived},
            lost_ca, rotation,
        },
    },
    value::{
        member::{Id, Member, Role, quorum},
        object::Object,
    },
    world::{
        observed::{Journal, Live, Lookup, Members, Observed, Pod, Pvc, journal::Replaced},
        roster::MemberFacts,
    },
};

mod bootstrap;
mod cluster;
mod lost_data;
mod member_list;

pub use lost_data::lost_data_warnings;

/// The result of determining the members' state.
pub enum MemberState {
    /// Member changes can be planned from this state.
    Known(Box<State>),
    /// Member changes are blocked for these reasons.
    Blocked(Vec<Blocked>),
    /// The state cannot be determined: the members could not be queried, need new certificates first, or would change
    /// their peer port. Other checks report each of these cases.
    Unknown,
}

impl MemberState {
    fn known_unless_blocked(reasons: Vec<Blocked>, state: State) -> Self {
        if reasons.is_empty() { MemberState::Known(Box::new(state)) } else { MemberState::Blocked(reasons) }
    }

    pub fn known(&self) -> Option<&State> {
        if let MemberState::Known(state) = self { Some(state) } else { None }
    }

    pub fn reasons(&self) -> &[Blocked] {
        if let MemberState::Blocked(reasons) = self { reasons } else { &[] }
    }
}

/// Determines the members' state for any plan other than a restore.
pub fn state(context: PlanContext<'_>, comparison: &Comparison, snapshot: Snapshot) -> MemberState {
    let PlanContext { desired, observed, roster, resolved_intent, now, .. } = context;
    let live = &observed.live;
    let recorded = match recorded_cluster(desired, live) {
        Ok(recorded) => recorded.or(context.recorded),
        Err(reason) => return MemberState::Blocked(vec![reason]),
    };
    if let Some(reason) = nothing_to_start::check_startable_data(context) {
        return MemberState::Blocked(vec![reason]);
    }
    let mut outlived = loaded_cas::outlived(desired, observed, &resolved_intent.rotate, now);
    outlived.refusing.extend(members_with_lost_ca(context));
    let mut base = State { snapshot, ..objects(context) };
    base.recreate.is_due = comparison.recreated.contains_key(&desired.names.stateful_set());
    base.rollout.rotations = rotation::rotations(context, &comparison.issues);
    let Some(id) = recorded else {
        // If the first member rejects all connections, it must restart before we can see it become the leader.
        let state = State { refusing: outlived.refusing, ..base };
        return MemberState::known_unless_blocked(bootstrap::bootstrap_blockers(context), state);
    };
    let cut_off = comparison.cut_off && outlived.refusing.is_empty() && !roster.has_quorum();
    if cut_off || context.mismatched_peer_port().is_some() {
        return MemberState::Unknown;
    }
    let state = bootstrapped_state(context, &comparison.template, outlived, base);
    let mut blocked = Vec::new();
    blocked.extend(cluster::block_if_cluster_id_differs(roster, id));
    blocked.extend(lost_in_pods::check_quorum_recoverable(context));
    blocked.extend(restore::recovery_advice(context));
    blocked.extend(cluster::block_if_member_count_unknown(context, id, &state));
    blocked.extend(lost_data::block_if_restart_loses_data(context, &state));
    if !blocked.is_empty() {
        return MemberState::Blocked(blocked);
    }
    blocked.extend(member_list::unknown_member_blockers(context));
    blocked.extend(lost_data::lost_pvc_blockers(context, &state));
    blocked.extend(lost_data::logged_data_loss_blockers(roster, &state));
    blocked.extend(member_list::invalid_membership_blockers(context, &state));
    blocked.extend(volumes::size_change_blockers(context, &state));
    // Report a lost quorum only if no move could help, or if the plan is blocked anyway.
    let sleeps = state.hibernates && !state.has_pods;
    if !sleeps && !state.quorum && (!blocked.is_empty() || procedures::next(&state).is_none()) {
        match &observed.members {
            Members::Read(etcd_state) => blocked.push(cluster::no_quorum_reason(context, etcd_state)),
            Members::NotRunning
                if state.recreate.gone.is_some() || (state.replicas == 0 && !blocked.is_empty()) => {}
            Members::NotRunning => blocked.push(cluster::no_pods_reason(desired, &state, id)),
            // The failed read is reported elsewhere.
            Members::Failed(_) if blocked.is_empty() => return MemberState::Unknown,
            Members::Failed(_) => {}
        }
    }
    MemberState::known_unless_blocked(blocked, state)
}

/// Returns the members that will reject the new certificates when this plan replaces a lost CA. Members that keep
/// their data in their pods are handled by the next plan.
fn members_with_lost_ca(context: PlanContext<'_>) -> BTreeSet<usize> {
    if context.desired.names.data_in_pods || !lost_ca::is_pending(context) {
        return BTreeSet::new();
    }
    let may_run = |member: &MemberFacts<'_>| {
        member.pod.is_some_and(|pod| pod.node.is_some() && !pod.terminating)
            && (member.pod.is_some_and(|pod| pod.ready) || !member.cannot_start_again())
    };
    context.ordinals_where(may_run)
}

/// Builds the part of the state that depends only on the stack file and Kubernetes objects, not on etcd.
pub fn objects(context: PlanContext<'_>) -> State {
    let PlanContext { desired, observed, .. } = context;
    let names = &desired.names;
    let found = |key| observed.live.object(&key);
    State {
        wanted: desired.stack.members.into(),
        replicas: found(names.stateful_set()).map_or(0, replicas),
        window: found(names.bootstrap()).and_then(|object| Window::read(names, object)),
        in_pods: names.data_in_pods,
        has_data: observed.live.is_restored(),
        pvcs: pvcs_with_only_pre_restore_data(context).collect(),
        has_pods: context.roster.members().any(|member| member.pod.is_some()),
        hibernates: desired.stack.hibernate,
        shrink: Shrinking {
            delete_pvcs: desired.deletes_pvcs(),
            follows_replicas: desired.stack.sizes().is_some(),
            ..Shrinking::default()
        },
        ..State::default()
    }
}

fn bootstrapped_state(
    context: PlanContext<'_>,
    template: &Template,
    outlived: Outlived,
    base: State,
) -> State {
    let PlanContext { desired, observed, roster, resolved_intent, .. } = context;
    let quorum = roster.has_quorum();
    let ids = listed_members(context);
    let members: BTreeMap<usize, Listed> =
        ids.iter().map(|(ordinal, (_, listed))| (*ordinal, *listed)).collect();
    let replace = pending_replacements(context, &ids);
    let (sick, unresponsive) = cluster_health::unhealthy_voters(roster, &members);
    let has_lost_pvc = |member: &MemberFacts<'_>| {
        members.contains_key(&member.ordinal) && member.recorded_pvc_problem().is_some()
    };
    // Without a quorum, the member list may be incomplete, so it does not prove that a member has left.
    let has_left = |member: &MemberFacts<'_>| {
        let ordinal = member.ordinal;
        let recorded = member.record.is_some();
        quorum && recorded && !members.contains_key(&ordinal) && !replace.contains_key(&ordinal)
    };
    let is_theirs = context.stateful_set_to_adopt().is_some();
    let mut state = skip_restarts_that_lose_data(State {
        recorded: true,
        quorum,
        unknown_members: unknown_member_roles(context),
        unreachable: unreachable::unresponsive_since_restart(context),
        behind: cluster_health::lagging_voters(roster),
        corrupt: context.ordinals_where(|member| member.is_corrupt()),
        leader: roster.leader().map(|member| member.ordinal),
        unrecorded: unrecorded_voters(context, &ids),
        pvcs: classify_pvcs(context, &members),
        without_pvc: context.ordinals_where(has_lost_pvc),
        refusing: outlived.refusing,
        space: cluster_health::database_space(context),
        has_alarm: roster.has_space_alarm(),
        joins_postponed: !base.in_pods
            && (upgrade::is_downgrade(context) || peer_urls::is_switch_in_progress(context)),
        recreate: Recreation { gone: deleted_stateful_set(context, &members), is_theirs, ..base.recreate },
        shrink: Shrinking { recorded_only: context.ordinals_where(has_left), ..base.shrink },
        maintain: resolved_intent.maintain.then(|| remaining_maintenance(context, &members)),
        members,
        replace,
        sick,
        unresponsive,
        ..base
    });
    state.rollout = pending_rollout(context, template, &outlived.soon, &state);
    if *template != Template::Stays {
        let live_revision = (observed.live.object(&desired.names.stateful_set()))
            .and_then(|set| current_revision(&observed.live, set));
        state.rollout.grows_first = volumes::members_to_expand_first(context, &state, live_revision);
    }
    State { lost: lost_data::dispensable_lost_voters(context, &state), ..state }
}

/// Works out the pending restarts and volume expansions. `reloading` are the members that must load new CAs.
fn pending_rollout(
    context: PlanContext<'_>,
    template: &Template,
    reloading: &BTreeSet<usize>,
    state: &State,
) -> Rollout {
    let outdated = outdated_members(context, template);
    let small = volumes::members_to_expand(context, state);
    Rollout {
        // A member that has lost its PVC would not survive a restart.
        outdated: &(&outdated | reloading) - &state.without_pvc,
        reloading: reloading - &outdated,
        rotations: state.rollout.rotations.clone(),
        may_retire_client_ca: rotation::is_retiring_client_ca(
            context.desired,
            &context.observed.live,
            context.resolved_intent,
        ),
        resizing: volumes::awaiting_resize_restart(context, &small),
        remounting: volumes::expecting_resize_restart(context, &small),
        small,
        grows_first: BTreeSet::new(),
        unbound: volumes::unbound_pvcs_to_recreate(context, state),
        crashing: context
            .ordinals_where(|member| member.pod_problem().is_some_and(|problem| problem.exit_code.is_some())),
    }
}

/// Members restart together to reload their CAs. This skips the members that have lost their PVCs, because restarting
/// would delete their data. The skipped members count as dead, since the restarted members will reject them. Nothing is
/// skipped unless the remaining members form a quorum.
fn skip_restarts_that_lose_data(mut state: State) -> State {
    let left: BTreeSet<usize> = state.refusing.intersection(&state.without_pvc).copied().collect();
    if !state.in_pods && state.voters().saturating_sub(left.len()) >= quorum(state.voters()) {
        state.refusing.retain(|ordinal| !left.contains(ordinal));
        state.sick.extend(&left);
        state.unresponsive.extend(left);
    }
    state
}

/// Returns the work that remains for `--maintain`, skipping what an interrupted run has already done.
fn remaining_maintenance(context: PlanContext<'_>, members: &BTreeMap<usize, Listed>) -> Maintenance {
    // A learner refuses to defragment.
    let is_due = |member: &MemberFacts<'_>| {
        members.get(&member.ordinal) == Some(&Listed::Voter)
            && !context.resolved_intent.has_defragmented(&member.name)
    };
    Maintenance {
        is_compacted: context.resolved_intent.is_past_compaction(),
        members: context.ordinals_where(is_due),
    }
}

/// If the StatefulSet was deleted, works out how to recreate it.
///
/// The new StatefulSet needs a replica for every member pod that exists or must return. With fewer replicas, it would
/// delete running members. Without a quorum, the member list may be incomplete, so pods and journal records count too.
fn deleted_stateful_set(context: PlanContext<'_>, members: &BTreeMap<usize, Listed>) -> Option<Gone> {
    let PlanContext { desired, observed, roster, .. } = context;
    if !observed.live.objects.get(&desired.names.stateful_set()).is_some_and(Lookup::is_absent) {
        return None;
    }
    let has_pod = |member: &MemberFacts<'_>| member.pod.is_some_and(|pod| !pod.terminating);
    let is_needed = |member: &&MemberFacts<'_>| match members.get(&member.ordinal) {
        Some(listed) if listed.has_started() || has_pod(member) => true,
        _ => !roster.has_quorum() && (has_pod(member) || member.record.is_some()),
    };
    let highest = roster.members().filter(is_needed).map(|member| member.ordinal).max();
    Some(Gone { replicas: highest.map_or(0, |highest| highest + 1), pods: context.ordinals_where(has_pod) })
}

/// Returns each member's ID and status by ordinal. Uses etcd's member list, or else the journal and the PVCs.
fn listed_members(context: PlanContext<'_>) -> BTreeMap<usize, (Id, Listed)> {
    let PlanContext { observed, roster, .. } = context;
    let by_pvcs = members_inferred_from_pvcs(context);
    // The journal can omit members. If it was deleted, an interrupted run may have recreated it with only the joining
    // member.
    let highest_recorded =
        roster.members().filter(|member| member.record.is_some()).map(|member| member.ordinal).max();
    let is_left_out = |member: &MemberFacts<'_>| {
        member.record.is_none()
            && Some(member.ordinal) < highest_recorded
            && member.may_hold_data()
            && !context.resolved_intent.replace.contains_key(&member.name)
    };
    let listed = |member: &MemberFacts<'_>| match &observed.members {
        Members::Read(_) => member.listed.map(|entry| (entry.id, listed_state(entry))),
        Members::NotRunning if !by_pvcs.is_empty() => {
            by_pvcs.contains(&member.ordinal).then_some((UNKNOWN_ID, Listed::Voter))
        }
        Members::Failed(_) if !by_pvcs.is_empty() => {
            (by_pvcs.contains(&member.ordinal) && member.pod.is_some()).then_some((UNKNOWN_ID, Listed::Voter))
        }
        Members::NotRunning if is_left_out(member) => Some((UNKNOWN_ID, Listed::Voter)),
        Members::NotRunning | Members::Failed(_) => member.record.map(|record| (record.id, Listed::Voter)),
    };
    roster.members().filter_map(|member| Some((member.ordinal, listed(member)?))).collect()
}

/// A placeholder ID for a member that is inferred from its PVC. etcd never assigns this ID.
const UNKNOWN_ID: Id = Id(0);

/// Infers the members from their PVCs if the journal lists none, for example after a `destroy` that kept the PVCs.
///
/// Returns nothing unless every PVC is annotated with a cluster ID. The result includes a former member if its PVC was
/// kept. That is safe, because etcd will not let a removed member rejoin.
fn members_inferred_from_pvcs(context: PlanContext<'_>) -> BTreeSet<usize> {
    let PlanContext { observed: Observed { live, .. }, roster, .. } = context;
    let none = Journal::default();
    let journal = match &live.journal {
        Lookup::Found(journal) => journal,
        Lookup::Absent => &none,
        // The unreadable journal may still list the members, so do not guess.
        Lookup::Failed(_) => return BTreeSet::new(),
    };
    if !journal.members.is_empty() || journal.bootstrap.is_some() && journal.cluster_id.is_none() {
        return BTreeSet::new();
    }
    let is_current = |pvc: &&Pvc| !pvc.cluster_id.is_some_and(|id| journal.is_dormant(id));
    let mut pvcs = live.pvcs.found().into_iter().flatten();
    // Bootstrap records the cluster ID before it records the first member. In between, only ordinal 0 exists.
    if let Some(first) = journal.bootstrap.as_ref().and_then(|bootstrap| bootstrap.pvc_uid.as_ref()) {
        let is_there = pvcs.clone().any(|pvc| pvc.uid == *first && !pvc.terminating);
        let is_alone = pvcs.filter(is_current).all(|pvc| pvc.uid == *first);
        return if is_there && is_alone { [0].into() } else { BTreeSet::new() };
    }
    if pvcs.any(|pvc| is_current(&pvc) && (pvc.cluster_id.is_none() || pvc.terminating)) {
        return BTreeSet::new();
    }
    // Ordinals are contiguous, so a lower ordinal without a PVC is a member that has lost its PVC.
    let highest = roster
        .members()
        .filter(|member| member.pvc.iter().any(is_current))
        .map(|member| member.ordinal)
        .max();
    highest.into_iter().flat_map(|highest| 0..=highest).collect()
}

/// Warns that the journal was deleted and that the members were inferred from their PVCs.
pub fn inferred_members_warning(context: PlanContext<'_>) -> Option<Warning> {
    let PlanContext { observed, roster, .. } = context;
    let ordinals = members_inferred_from_pvcs(context);
    let members =
        roster.members().filter(|members| ordinals.contains(&members.ordinal) && members.pvc.is_some());
    let names: Vec<&str> = members.map(|member| member.name.as_str()).collect();
    let bootstrap = observed.live.journal.found().and_then(|journal| journal.bootstrap.as_ref());
    let is_deleted = bootstrap.is_none_or(|bootstrap| bootstrap.pvc_uid.is_none());
    (observed.members == Members::NotRunning && !names.is_empty() && is_deleted).then(|| {
        WarningCode::MembersInferredFromPvcs.warning(format!(
            "the journal, which records the members, was deleted. The members whose PVCs are annotated \
             with this cluster's ID will be started ({})",
            names.join(", ")
        ))
    })
}

fn listed_state(member: &Member) -> Listed {
    match (member.role, member.name.is_empty()) {
        (Role::Voter, true) => Listed::Unstarted,
        (Role::Voter, false) => Listed::Voter,
        (Role::Learner, true) => Listed::Invited,
        (Role::Learner, false) => Listed::Learner,
    }
}

fn unknown_member_roles(context: PlanContext<'_>) -> BTreeMap<Id, Role> {
    let asked = context.roster.unknown().filter(|member| context.resolved_intent.remove.contains(&member.id));
    asked.map(|member| (member.id, member.role)).collect()
}

/// Returns the requested replacements whose new member has not been added to etcd yet.
fn pending_replacements(
    context: PlanContext<'_>,
    ids: &BTreeMap<usize, (Id, Listed)>,
) -> BTreeMap<usize, Replacing> {
    let progress = |(name, old): (&String, &Replaced)| {
        let ordinal = context.desired.names.ordinal_named(name)?;
        match ids.get(&ordinal) {
            Some((id, listed)) if old.is_still(*id, listed.has_started()) => {
                Some((ordinal, Replacing::Listed))
            }
            Some(_) => None,
            // A member that is no longer wanted does not come back.
            None => (ordinal < context.desired.stack.members.into()).then_some((ordinal, Replacing::Removed)),
        }
    };
    context.resolved_intent.replace.iter().filter_map(progress).collect()
}

/// Returns the voters that must be recorded. A voter qualifies if its journal entry is missing or has a different ID or
/// peer URL. It also qualifies if its PVC is not annotated with the current cluster ID and data directory.
fn unrecorded_voters(context: PlanContext<'_>, ids: &BTreeMap<usize, (Id, Listed)>) -> BTreeSet<usize> {
    let data_dir = current_data_dir(context.desired, &context.observed.live);
    let has_wrong_annotations = |pvc: &Pvc| {
        let names_cluster = context.desired.names.data_in_pods || pvc.cluster_id == context.recorded;
        !names_cluster || pvc.data_dir.as_ref().is_some_and(|named| *named != data_dir)
    };
    let is_known = |member: &MemberFacts<'_>, id: Id| {
        let url = context.desired.names.peer_url(member.ordinal);
        // Someone may have finished a change of `tls.peer.mode` by hand.
        let is_there = member.listed.is_some_and(|entry| entry.peer_urls == [url.as_str()]);
        member.record.is_some_and(|recorded| recorded.id == id && (recorded.peer_url == url || !is_there))
    };
    // Skip members without a PVC. They are recorded when they rejoin.
    context.ordinals_where(|member| match (ids.get(&member.ordinal), member.pvc) {
        (Some((id, Listed::Voter)), Some(pvc)) => has_wrong_annotations(pvc) || !is_known(member, *id),
        _ => false,
    })
}

/// Returns the PVCs that only hold data from before a restore, in inactive data directories.
fn pvcs_with_only_pre_restore_data(context: PlanContext<'_>) -> impl Iterator<Item = (usize, Volume)> {
    let PlanContext { observed: Observed { live, .. }, roster, .. } = context;
    let is_elsewhere =
        |member: &&MemberFacts<'_>| member.pvc.is_some_and(|pvc| restore::lacks_active_data(live, pvc));
    roster.members().filter(is_elsewhere).map(classify_unused_pvc)
}

/// Classifies a PVC that the current cluster has not used. A new member can reuse it unless its volume was deleted.
pub fn classify_unused_pvc(member: &MemberFacts<'_>) -> (usize, Volume) {
    (member.ordinal, if member.volume_is_gone() { Volume::Old } else { Volume::Elsewhere })
}

fn classify_pvcs(context: PlanContext<'_>, members: &BTreeMap<usize, Listed>) -> BTreeMap<usize, Volume> {
    let PlanContext { roster, resolved_intent, .. } = context;
    let classify = |member: &MemberFacts<'_>| {
        let pvc = member.pvc?;
        let is_recorded = member.record.is_some_and(|record| record.pvc_uid == pvc.uid);
        let replaced = resolved_intent.replace.get(&member.name);
        if context.desired.names.data_in_pods {
            let is_new = |old: &Replaced| old.pvc_uid.as_deref() != Some(pvc.uid.as_str());
            return Some(match members.contains_key(&member.ordinal) {
                true if replaced.is_some_and(|old| old.id == member.id() && is_new(old)) => Volume::Fresh,
                true => Volume::Held,
                // Only a pod that the journal or the replacement names holds old data. Any other pod is empty and
                // waiting to join.
                false if is_recorded || replaced.is_some_and(|old| !is_new(old)) => Volume::Old,
                false => Volume::Fresh,
            });
        }
        Some(match replaced {
            Some(old) if old.pvc_uid.is_none() && old.id == member.id() => Volume::Fresh,
            _ if members.contains_key(&member.ordinal) => Volume::Held,
            Some(old) if old.pvc_uid.as_deref() != Some(pvc.uid.as_str()) => Volume::Fresh,
            _ if pvc.cluster_id.is_some() => Volume::Old,
            _ if is_recorded => Volume::Old,
            _ => Volume::Unknown,
        })
    };
    let started = |ordinal: &usize| members.get(ordinal).is_some_and(|listed| listed.has_started());
    let is_replaced = |ordinal: usize| {
        let uid = roster.at(ordinal).and_then(|member| member.pvc).map(|pvc| &pvc.uid);
        resolved_intent.replace.values().any(|old| old.pvc_uid.as_ref() == uid)
    };
    let elsewhere = pvcs_with_only_pre_restore_data(context)
        .filter(|(ordinal, _)| !started(ordinal) && !is_replaced(*ordinal));
    let all = roster.members().filter_map(|member| Some((member.ordinal, classify(member)?)));
    all.chain(elsewhere).collect()
}

/// Returns the members whose pods do not match the desired template, or that the user asked to restart. If the template
/// changes, members without pods are included too, because the old template could be the reason that their pods are
/// missing.
pub fn outdated_members(context: PlanContext<'_>, template: &Template) -> BTreeSet<usize> {
    let PlanContext { desired, observed: Observed { live, .. }, roster, resolved_intent, .. } = context;
    let stateful_set = live.object(&desired.names.stateful_set());
    let is_restart_requested = |pod: &Pod| resolved_intent.restart.get(&pod.name) == Some(&pod.uid);
    if *template != Template::Stays {
        let reused_revision = stateful_set.and_then(|set| template.revision(live, set));
        let has_reused_revision =
            |pod: &Pod| reused_revision.is_some() && pod.revision.as_deref() == reused_revision;
        let stays = |pod: &Pod| has_reused_revision(pod) && !pod.terminating && !is_restart_requested(pod);
        let all = 0..stateful_set.map_or(0, replicas);
        let pod = |ordinal: usize| roster.at(ordinal)?.pod;
        return all.filter(|ordinal| !pod(*ordinal).is_some_and(stays)).collect();
    }
    let current = stateful_set.and_then(|set| current_revision(live, set));
    let older = |pod: &Pod| current.is_some_and(|current| pod.revision.as_deref() != Some(current));
    context.ordinals_where(|member| member.pod.is_some_and(|pod| older(pod) || is_restart_requested(pod)))
}

/// Returns the controller revision of the StatefulSet's current pod template, or `None` if it has no status yet.
///
/// If the controller has not observed the template yet, returns an earlier revision with the same template. If there is
/// no such revision, returns `Some("")`, which matches no pod.
pub fn current_revision<'a>(live: &'a Live, stateful_set: &'a Object) -> Option<&'a str> {
    let body = &stateful_set.body;
    let observed_generation = body.pointer("/status/observedGeneration").and_then(Value::as_i64)?;
    let generation = body.pointer("/metadata/generation").and_then(Value::as_i64)?;
    if observed_generation < generation {
        let template = body.pointer("/spec/template")?;
        return Some(template::revision(live, stateful_set, template).unwrap_or_default());
    }
    stateful_set.update_revision()
}
