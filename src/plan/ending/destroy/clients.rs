//! Disconnects clients before the final snapshot, so that the snapshot contains every acknowledged write.

use std::collections::BTreeSet;

use super::{Deletions, Desired, Live, Members, Observed};
use crate::{
    desired::{ORDINALS, without_clients},
    plan::{
        check::placement::{OldVolume, find_node_for_member},
        ending::manifest::no_op_manifest,
        members::member_state::current_revision,
        order::end_of_stack::Disconnect,
    },
    value::object::Object,
};

/// Returns true if there is a StatefulSet whose listen address can be changed to shut clients out.
pub fn can_be_disconnected(desired: &Desired, live: &Live) -> bool {
    stateful_set(desired, live).and_then(|set| without_clients(&no_op_manifest(set))).is_some()
}

/// Returns true if no client can reach a member. Pods without a StatefulSet count as reachable, because we
/// cannot tell which address they listen on.
pub fn is_disconnected(desired: &Desired, live: &Live) -> bool {
    let Some(pods) = live.pods.found() else { return false };
    let Some(set) = stateful_set(desired, live) else { return pods.is_empty() };
    let Some(current) = current_revision(live, set) else { return false };
    blocks_clients(set) && pods.iter().all(|pod| pod.revision.as_deref() == Some(current))
}

/// Returns true if no responding member runs the current pod template, because a rollout failed or has not begun. A
/// restart would switch the members to that untested template.
pub fn has_untested_template(desired: &Desired, observed: &Observed) -> bool {
    let live = &observed.live;
    let (Members::Read(etcd_state), Some(set)) = (&observed.members, stateful_set(desired, live)) else {
        return false;
    };
    let Some(current) = current_revision(live, set) else { return false };
    let responding = etcd_state.statuses.iter().filter(|(_, status)| status.is_ok());
    let mut revisions = responding.filter_map(|(name, _)| live.pod(name)?.revision.as_deref());
    !blocks_clients(set) && !revisions.any(|revision| revision == current)
}

/// Whether members that start from this StatefulSet cannot be reached by clients.
fn blocks_clients(stateful_set: &Object) -> bool {
    let current = no_op_manifest(stateful_set);
    without_clients(&current).as_ref() == Some(&current)
}

/// Plans the restart that disconnects clients. Returns `None` if they are already disconnected, or cannot be.
pub fn plan_disconnect(desired: &Desired, observed: &Observed, deletions: &Deletions) -> Option<Disconnect> {
    let live = &observed.live;
    if is_disconnected(desired, live) {
        return None;
    }
    let set = stateful_set(desired, live)?;
    let stateful_set = without_clients(&no_op_manifest(set))?;
    let back = deletions
        .pods
        .iter()
        .copied()
        .filter(|ordinal| survives_restart(desired, observed, *ordinal))
        .collect();
    // Include members that have no pod. The StatefulSet could create their pods from the old template before the step
    // runs.
    let all = (0..set.replicas().unwrap_or_default()).chain(deletions.pods.iter().copied());
    let all: BTreeSet<usize> = all.collect();
    let uid = set.uid().unwrap_or_default().to_owned();
    Some(Disconnect { stateful_set, uid, all: all.into_iter().collect(), back })
}

/// Returns true if a member responds now and its pod can be scheduled again. Scheduling is not checked if the
/// nodes could not be read.
pub fn survives_restart(desired: &Desired, observed: &Observed, ordinal: usize) -> bool {
    let Members::Read(etcd_state) = &observed.members else { return false };
    let responds = etcd_state.statuses.get(&desired.names.member(ordinal)).is_some_and(Result::is_ok);
    let nodes_are_known = observed.live.nodes.found().is_some();
    responds
        && (!nodes_are_known
            || find_node_for_member(desired, &observed.live, ordinal, ORDINALS, OldVolume::Reusable).is_ok())
}

fn stateful_set<'a>(desired: &Desired, live: &'a Live) -> Option<&'a Object> {
    live.object(&desired.names.stateful_set())
}
