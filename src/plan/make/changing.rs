//! Plans the usual case: creating, adopting or changing a cluster without replacing its data. Compares the objects,
//! and combines the steps for users and roles, keys, members, upgrades and the PodDisruptionBudget.

use super::request::{Parts, Request};
use crate::plan::{
    Draft, Step,
    actions::Inputs,
    approval::resolve,
    check::placement::{self, OldVolume},
    data::{keys, snapshot::Snapshot},
    members::{
        budget, hibernate,
        member_state::{self, MemberState},
        membership, peer_urls,
        procedures::State,
        upgrade,
    },
    model::context::PlanContext,
    order::StepsAround,
    ownership::adopt_cluster,
    recorded_cluster,
    trust::access::{
        self,
        watches::{self, Holders},
    },
};

/// Builds the plan. If `snapshot` is `Owed`, the first stage that needs a snapshot saves it, and the later stages reuse
/// it.
pub fn plan(mut request: Request<'_>, snapshot: Snapshot) -> Draft {
    let Request { desired, observed, intent, .. } = request;
    let live = &observed.live;
    let recorded = recorded_cluster(desired, live).map(|recorded| {
        recorded.or_else(|| adopt_cluster::cluster(desired, observed, &request.resolved_intent.adopt))
    });
    let bootstrapped = !matches!(recorded, Ok(None));
    let cluster = if bootstrapped { access::Cluster::Existing } else { access::Cluster::New };
    let mut access = access::changes(desired, observed, intent, cluster);
    if access.restarts {
        request.resolved_intent.restart = resolve::pod_uids_by_name(live);
    }
    let context = PlanContext { bootstrapped, recorded: recorded.ok().flatten(), ..request.context() };
    let mut comparison = request.compare(context);
    comparison.blocked.extend(access.blocked.iter().cloned());
    comparison.failed_reads.extend(access.failed_reads.iter().cloned());
    comparison.warnings.extend(access.warnings.iter().cloned());
    let foreign = request.foreign_fields(&mut comparison);
    let inputs = Inputs::of(context, &comparison, snapshot);
    let requested_snapshot = snapshot;
    // Only the first of these stages saves a snapshot: adoption, upgrade, key restore, destructive membership
    // change.
    let snapshot = snapshot.after(adopt_cluster::starts_adoption(context));
    // Keys are restored just before access is granted: before any member changes, and before clients can reach a
    // new cluster.
    let snapshot_for_keys = snapshot.after(upgrade::needs_snapshot_first(context));
    let keys = keys::plan(context, snapshot_for_keys.is_owed());
    let snapshot_for_moves = snapshot_for_keys.after(keys.steps.iter().any(Step::saves_snapshot));
    comparison.blocked.extend(keys.blocked);
    comparison.warnings.extend(keys.warnings);
    let mut state = member_state::state(context, &comparison, snapshot_for_moves);
    if let MemberState::Known(state) = &mut state {
        state.discard = super::correcting::objects_to_discard(context, state, &comparison.template);
        state.shrink.is_crowded = must_scale_down_before_replacing(context, state);
        comparison.blocked.extend(hibernate::block_if_changes_pending(context, state, &access));
    }
    access.gives.splice(..0, keys.steps);
    let members = membership::plan_member_changes(&state, &inputs, &mut comparison);
    let around = StepsAround {
        peer_urls: peer_urls::plan_peer_url_updates(context, &members.moves, &mut comparison),
        upgrade: upgrade::plan_version_change(context, snapshot, &members.moves, &mut comparison),
        budget: budget::schedule(context, &members.moves, &mut comparison),
    };
    let after = members.moves.last().map(|last| &last.after).or(state.known()).cloned();
    if let Some(after) = &after {
        comparison.warnings.extend(watches::warning(&access.disconnected, holders_of_watches(after)));
    }
    let mut plan = Parts { inputs, found: comparison, foreign, access, members, around }.into_plan();
    super::later_versions::add_later_versions(&mut plan, context, after, requested_snapshot);
    plan
}

/// Returns what becomes of the members that hold open watches, given their state `after` the plan.
fn holders_of_watches(after: &State) -> Holders {
    let are_all_replaced = after.members.keys().all(|ordinal| after.left.contains(ordinal));
    if after.in_pods && !are_all_replaced {
        Holders::KeptRunning { voters: after.voters() }
    } else {
        Holders::Restarted
    }
}

/// Returns true if a replacement member can only be scheduled after the scale-down has removed every surplus
/// member.
fn must_scale_down_before_replacing(
    PlanContext { desired, observed, .. }: PlanContext<'_>,
    state: &State,
) -> bool {
    let has_room = |ordinal: usize, replicas| {
        placement::find_node_for_member(desired, &observed.live, ordinal, replicas, OldVolume::Reusable)
            .is_ok()
    };
    let with_one_more = state.replicas.min(state.wanted + 1);
    state.replace.keys().any(|ordinal| !has_room(*ordinal, with_one_more) && has_room(*ordinal, state.wanted))
}
