//! The size of a stack with `guard.sizes`, which is live state like an unset version.

use crate::{
    desired::{self, Desired},
    plan::model::facts::{replicas, scalers},
    value::member::quorum,
    world::observed::Live,
};

/// The desired state with the size that someone has scaled it to, or else with the one that it has.
pub fn with_live_size(desired: &Desired, live: &Live) -> Desired {
    let Some(sizes) = desired.stack.sizes() else { return desired.clone() };
    let (journal, set) = (live.journal.found(), live.object(&desired.names.stateful_set()));
    let members = journal.map_or(0, |journal| journal.members.len());
    let chosen = journal.and_then(|journal| journal.guard.size);
    // The pods of a decrease stop before their members can be removed, so the rest must be a quorum.
    let asked = set.filter(|set| chosen.is_some() && !scalers(set).is_empty()).map(replicas);
    let is_ready = |ordinal: &usize| {
        let name = desired.names.member(*ordinal);
        live.pods.found().into_iter().flatten().any(|pod| pod.name == name && pod.ready)
    };
    let asked =
        asked.filter(|asked| *asked >= members || (0..*asked).filter(is_ready).count() >= quorum(members));
    let has = match chosen {
        // Someone has scaled again during a shrink. Members that are left may run, and so they stay.
        Some(size) if set.is_some_and(|set| !scalers(set).is_empty()) => members.max(size.into()),
        Some(size) => size.into(),
        None if members == 0 => set.map_or(0, replicas),
        None => members,
    };
    let listed = || sizes.iter().copied();
    let size = listed().find(|size| Some(usize::from(*size)) == asked);
    let size = size.or_else(|| listed().find(|size| usize::from(*size) >= has)).or(listed().next_back());
    match size.filter(|size| *size != desired.stack.members) {
        Some(members) => {
            let mut stack = desired.stack.clone();
            stack.members = members;
            desired::desired(&stack)
        }
        None => desired.clone(),
    }
}
