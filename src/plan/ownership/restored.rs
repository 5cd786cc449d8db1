//! Recognizes a stack that a backup tool such as Velero has restored.
//!
//! The restored objects have our labels, but the backup tool's field managers. The restored PVCs have the
//! data, but their UIDs differ from those in the journal.

use std::{borrow::Cow, collections::BTreeSet};

use crate::{
    desired::{Desired, ORDINALS, STACK_LABEL},
    value::{field, object::Object},
    world::{
        observed::{Live, Lookup, Members, Observed, journal::Adopted},
        rules::pvcs::{PvcProblem, pvc_problem},
    },
};

/// Returns true if a backup tool restored the StatefulSet.
pub fn is_stateful_set_restored(desired: &Desired, live: &Live) -> bool {
    live.object(&desired.names.stateful_set()).is_some_and(|set| is_restored_object(desired, set))
}

/// Returns true if the journal records members, and all of their PVCs were restored.
pub fn are_all_pvcs_restored(desired: &Desired, live: &Live) -> bool {
    let recorded = live.journal.found().map_or(0, |journal| journal.members.len());
    recorded > 0 && pvcs(desired, live).len() == recorded
}

/// Returns the desired objects whose live counterparts a backup tool restored.
pub fn objects<'a>(desired: &'a Desired, live: &'a Live) -> impl Iterator<Item = &'a Object> {
    desired
        .objects()
        .into_iter()
        .filter(|object| live.object(&object.key).is_some_and(|found| is_restored_object(desired, found)))
}

fn is_restored_object(desired: &Desired, found: &Object) -> bool {
    let owners = field::owners_without_fields(&found.body);
    found.label(STACK_LABEL) == Some(&desired.stack.name)
        && !owners.is_empty()
        && owners.iter().all(|owner| owner.manager != field::OURS)
}

/// Returns the PVCs that are annotated with this cluster's ID, but whose UIDs differ from the recorded ones.
pub fn pvcs(desired: &Desired, live: &Live) -> BTreeSet<Adopted> {
    let restored_pvc = |ordinal: usize| {
        let object = desired.names.pvc(ordinal);
        let journal = live.journal.found()?;
        let pvc = live.pvc(&object.name)?;
        let record = journal.members.get(&desired.names.member(ordinal));
        let is_recreated = pvc_problem(Some(pvc), record, journal.cluster_id) == Some(PvcProblem::Recreated);
        is_recreated.then(|| Adopted { object, uid: pvc.uid.clone() })
    };
    (0..ORDINALS).filter_map(restored_pvc).collect()
}

/// Returns `observed` without the journal's entry for each member whose PVC is being adopted. The plan then records
/// those members again.
///
/// An entry is only dropped if the member responds and the cluster has a quorum. That shows that the PVC has the data.
pub fn forget_members_with_adopted_pvcs<'a>(
    desired: &Desired,
    observed: &'a Observed,
    adopted: &BTreeSet<Adopted>,
) -> Cow<'a, Observed> {
    let mut accepted = Cow::Borrowed(observed);
    let Members::Read(etcd_state) = &observed.members else { return accepted };
    for ordinal in (0..ORDINALS)
        .filter(|ordinal| adopted.iter().any(|entry| entry.object == desired.names.pvc(*ordinal)))
    {
        let name = desired.names.member(ordinal);
        if etcd_state.linearizable
            && etcd_state.statuses.get(&name).is_some_and(Result::is_ok)
            && let Lookup::Found(journal) = &mut accepted.to_mut().live.journal
        {
            journal.members.remove(&name);
        }
    }
    accepted
}
