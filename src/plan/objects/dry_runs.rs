//! Chooses which objects to dry-run, and builds their bodies.
//!
//! Each body keeps the live replica count, bootstrap settings and cluster ID, so that the result shows only the
//! changes from the stack file.

use std::ops::Range;

use super::{between_moves::with_live_membership, immutable, same_value::is_still_wanted};
use crate::{
    desired::Desired,
    plan::model::{change, facts::replicas},
    value::{
        field::{self, Owner, Path},
        object::{Kind, Object, ObjectKey},
    },
    world::observed::{DryRun, Live, Lookup, Observed},
};

/// Returns the objects to dry-run, skipping any that could not be read. The list is empty if the namespace does
/// not exist yet.
pub fn objects_to_dry_run(desired: &Desired, live: &Live) -> Vec<Object> {
    if live.object(&desired.namespace.key).is_none() {
        return Vec::new();
    }
    let readable = |object: &&Object| !matches!(live.objects.get(&object.key), Some(Lookup::Failed(_)));
    let mut all: Vec<Object> = desired
        .objects()
        .into_iter()
        .filter(|object| object.key != desired.namespace.key)
        .filter(readable)
        // A dry run against the live object says nothing about the object that will replace it.
        .filter(|object| !is_recreated(live, object))
        .map(|object| with_live_membership(desired, live, object))
        .collect();
    all.extend(next_pod(desired, live));
    all.extend(next_pvc(desired, live));
    all
}

fn is_recreated(live: &Live, object: &Object) -> bool {
    let found = live.object(&object.key);
    let unchangeable = found.map_or_default(|found| immutable::immutable_differences(object, found));
    unchangeable.iter().any(|field| field.fallback == immutable::UpdateFallback::Recreate)
        || found.is_some_and(|found| immutable::is_recreated_on_adoption(object, found))
}

/// Returns the next pod that the StatefulSet would create, if the plan adds pods or changes the pod template.
///
/// A dry run of the StatefulSet does not run admission for its pods. All members share a template, so this pod
/// stands in for all of them.
pub fn next_pod(desired: &Desired, live: &Live) -> Option<Object> {
    match live.objects.get(&desired.names.stateful_set())? {
        Lookup::Absent => {
            let missing = |ordinal: &usize| live.pod(&desired.names.member(*ordinal)).is_none();
            member_ordinals(desired).find(missing).map(|ordinal| desired.pod_of(ordinal))
        }
        Lookup::Found(set) if is_scaling_up(desired, set) || has_template_changes(desired, set) => {
            Some(desired.pod_of(replicas(set)))
        }
        Lookup::Found(_) | Lookup::Failed(_) => None,
    }
}

/// Returns the result of dry-running `next_pod`, if the API server accepted the pod.
pub fn admitted_pod<'a>(desired: &Desired, observed: &'a Observed) -> Option<&'a Object> {
    admitted_object(observed, &dry_run_of_next_pod(desired, observed)?.0)
}

/// Returns the key of `next_pod` and the API server's response, if the pod has had a dry run.
pub fn dry_run_of_next_pod<'a>(desired: &Desired, observed: &'a Observed) -> Option<(ObjectKey, &'a DryRun)> {
    // Comparing the templates is slow, and a plan without changes has no dry run of a pod.
    observed.dry_runs.keys().find(|key| key.kind == Kind::Pod)?;
    let key = next_pod(desired, &observed.live)?.key;
    let response = observed.dry_runs.get(&key)?;
    Some((key, response))
}

/// Returns an object with any changes made by admission, if the API server accepted its dry run.
pub fn admitted_object<'a>(observed: &'a Observed, key: &ObjectKey) -> Option<&'a Object> {
    match observed.dry_runs.get(key)? {
        DryRun::Accepted { object, .. } => Some(object),
        _ => None,
    }
}

/// Returns the next PVC that the StatefulSet would create, if more PVCs are needed.
pub fn next_pvc(desired: &Desired, live: &Live) -> Option<Object> {
    match live.objects.get(&desired.names.stateful_set())? {
        Lookup::Absent => {
            let missing = |ordinal: &usize| live.pvc(&desired.names.pvc(*ordinal).name).is_none();
            member_ordinals(desired).find(missing).and_then(|ordinal| desired.pvc_of(ordinal))
        }
        Lookup::Found(set) if is_scaling_up(desired, set) => desired.pvc_of(replicas(set)),
        Lookup::Found(_) | Lookup::Failed(_) => None,
    }
}

/// Returns the CronJobs whose pods need a dry run: those that are new, or whose pod template changes.
pub fn changed_cron_jobs<'a>(desired: &'a Desired, live: &Live) -> Vec<&'a Object> {
    if live.object(&desired.namespace.key).is_none() {
        return Vec::new();
    }
    let template = ["spec", "jobTemplate", "spec", "template"];
    let has_changed =
        |job: &&Object| live.object(&job.key).is_none_or(|found| has_changes_at(&template, job, found));
    desired.schedules.iter().filter(has_changed).collect()
}

fn member_ordinals(desired: &Desired) -> Range<usize> {
    0..usize::from(desired.stack.members)
}

fn is_scaling_up(desired: &Desired, set: &Object) -> bool {
    usize::from(desired.stack.members) > replicas(set)
}

fn has_template_changes(desired: &Desired, set: &Object) -> bool {
    has_changes_at(&["spec", "template"], &desired.stateful_set, set)
}

fn has_changes_at(fields: &[&str], wanted: &Object, live: &Object) -> bool {
    let root = Path::of(fields);
    let [wanted_part, live_part] =
        [wanted, live].map(|object| fields.iter().fold(&object.body, |value, field| &value[field]));
    let owners = field::owners_where(&live.body, Owner::is_us);
    let mut ours = owners.iter().flat_map(Owner::leaves);
    // The first condition finds added and changed fields. The second also finds removed fields.
    !change::contains_sent_fields(wanted_part, live_part)
        || ours.any(|path| path.is_within(&root) && !is_still_wanted(path, wanted, live))
}
