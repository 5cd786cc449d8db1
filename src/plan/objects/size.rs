//! Chooses the member count of a stack that sets `guard.sizes`. Like an unpinned version, the count comes from the live
//! cluster.

use crate::{
    desired::{self, Desired},
    plan::model::facts::{foreign_replica_owners, replicas},
    value::member::quorum,
    world::observed::Live,
};

/// Returns the desired state with a member count from `guard.sizes`.
///
/// If someone has scaled the StatefulSet to a listed size that is safe, we use that size. Otherwise we round the
/// current size up to a listed size, or fall back to the largest.
pub fn with_live_size(desired: &Desired, live: &Live) -> Desired {
    let Some(sizes) = desired.stack.sizes() else { return desired.clone() };
    let journal = live.journal.found();
    let set = live.object(&desired.names.stateful_set());
    let members = journal.map_or(0, |journal| journal.members.len());
    let chosen = journal.and_then(|journal| journal.guard.size);
    let scaled_by_others = set.filter(|set| !foreign_replica_owners(set).is_empty());
    // Scaling down stops pods before their members can be removed, so the remaining pods must form a quorum.
    let requested = chosen.and(scaled_by_others).map(replicas);
    let is_ready = |ordinal: &usize| live.pod(&desired.names.member(*ordinal)).is_some_and(|pod| pod.ready);
    let requested = requested.filter(|requested| {
        *requested >= members || (0..*requested).filter(is_ready).count() >= quorum(members)
    });
    let current_size = match chosen {
        // Someone has scaled again, perhaps during a scale-down. Keep the members that have not been removed yet,
        // because they could still be running.
        Some(size) if scaled_by_others.is_some() => members.max(size.into()),
        Some(size) => size.into(),
        None if members == 0 => set.map_or(0, replicas),
        None => members,
    };
    let listed = || sizes.iter().copied();
    let size = listed().find(|size| Some(usize::from(*size)) == requested);
    let size =
        size.or_else(|| listed().find(|size| usize::from(*size) >= current_size)).or(listed().next_back());
    match size.filter(|size| *size != desired.stack.members) {
        Some(members) => {
            let mut stack = desired.stack.clone();
            stack.members = members;
            desired::desired(&stack)
        }
        None => desired.clone(),
    }
}
