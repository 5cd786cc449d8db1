//! Which dry-runs to ask the API server for, and with what.
//!
//! An object is asked about as it would be between membership moves: with the live
//! replicas, window, token and cluster ID, so that only the stack file's changes differ.

use std::ops::Range;

use super::{between_moves::settled, immutable, same_value::is_still_wanted};
use crate::{
    desired::{Desired, disk_of, scheduled_pod},
    plan::model::{change, facts::replicas},
    value::{
        field::{self, Owner, Path},
        object::{Object, ObjectKey},
    },
    world::observed::{Live, Lookup, Observed, Proposal},
};

/// What to ask about, each as it would be applied: nothing if the namespace does not exist
/// yet, and no object that could not be read.
pub fn questions(desired: &Desired, live: &Live) -> Vec<Object> {
    if live.object(&desired.namespace.key).is_none() {
        return Vec::new();
    }
    let readable = |object: &&Object| !matches!(live.objects.get(&object.key), Some(Lookup::Failed(_)));
    let mut all: Vec<Object> = desired
        .objects()
        .into_iter()
        .filter(|object| object.key != desired.namespace.key)
        .filter(readable)
        // The live object says nothing about the one that replaces it.
        .filter(|object| !is_recreated(live, object))
        .map(|object| settled(desired, live, object))
        .collect();
    all.extend(next_pod(desired, live));
    all.extend(next_claim(desired, live));
    all
}

fn is_recreated(live: &Live, object: &Object) -> bool {
    let found = live.object(&object.key);
    let unchangeable = found.map(|found| immutable::unchangeable(object, found)).unwrap_or_default();
    unchangeable.iter().any(|one| one.way == immutable::WayOut::Recreate)
        || found.is_some_and(|found| immutable::is_replaced(object, found))
}

/// The next pod that the StatefulSet would create, if it creates more pods or different
/// ones: its own dry-run checks nothing about its pods. What admission says about one
/// more pod also holds for the existing ones.
pub fn next_pod(desired: &Desired, live: &Live) -> Option<Object> {
    match live.objects.get(&desired.names.stateful_set())? {
        Lookup::Absent => {
            let missing = |ordinal: &usize| live.pod(&desired.names.member(*ordinal)).is_none();
            members(desired).find(missing).map(|ordinal| desired.pod_of(ordinal))
        }
        Lookup::Found(set) if grows(desired, set) || has_another_template(desired, set) => {
            Some(desired.pod_of(replicas(set)))
        }
        Lookup::Found(_) | Lookup::Failed(_) => None,
    }
}

/// That pod as admission would let it in, if the API server has accepted it.
pub fn admitted_pod<'a>(desired: &Desired, observed: &'a Observed) -> Option<&'a Object> {
    admitted(observed, &next_pod(desired, &observed.live)?.key)
}

/// An object as admission would let it in, if the API server has accepted it.
pub fn admitted<'a>(observed: &'a Observed, key: &ObjectKey) -> Option<&'a Object> {
    match observed.proposals.get(key)? {
        Proposal::Accepted { object, .. } => Some(object),
        _ => None,
    }
}

/// The next claim, if more are needed than exist.
pub fn next_claim(desired: &Desired, live: &Live) -> Option<Object> {
    match live.objects.get(&desired.names.stateful_set())? {
        Lookup::Absent => {
            let missing = |ordinal: &usize| live.claim(&desired.names.claim(*ordinal).name).is_none();
            members(desired).find(missing).and_then(|ordinal| desired.claim_of(ordinal))
        }
        Lookup::Found(set) if grows(desired, set) => desired.claim_of(replicas(set)),
        Lookup::Found(_) | Lookup::Failed(_) => None,
    }
}

/// A pod of the CronJob for backups, if the disk that those request is new.
pub fn next_backup_pod(desired: &Desired, live: &Live) -> Option<Object> {
    live.object(&desired.namespace.key)?;
    let key = desired.names.backup();
    let wanted = desired.objects().into_iter().find(|object| object.key == key)?;
    let disk = |job: &Object| disk_of(&job.body["spec"]["jobTemplate"]["spec"]["template"]["spec"]);
    (live.object(&key).map(disk) != Some(disk(wanted))).then(|| scheduled_pod(wanted, &desired.names))
}

fn members(desired: &Desired) -> Range<usize> {
    0..usize::from(desired.stack.members)
}

fn grows(desired: &Desired, set: &Object) -> bool {
    usize::from(desired.stack.members) > replicas(set)
}

fn has_another_template(desired: &Desired, set: &Object) -> bool {
    let (wanted, within) = (&desired.stateful_set, Path::of(&["spec", "template"]));
    let owners = field::owners(&set.body);
    let mut ours = owners.iter().filter(|owner| owner.is_us()).flat_map(Owner::leaves);
    // Something is added or changed, or something is removed.
    !change::is_kept(&wanted.body["spec"]["template"], &set.body["spec"]["template"])
        || ours.any(|path| path.is_within(&within) && !is_still_wanted(path, wanted, set))
}
