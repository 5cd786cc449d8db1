//! Checks whether a fresh plan still matches the approved plan.

use std::collections::BTreeSet;

use jiff::Timestamp;

use crate::{
    engine::observe::Planned,
    plan::{action_hashes, broken_at, fields_set_by_others, removed, resumes},
    report::unfinished,
    value::member::Id,
    world::observed::DryRun,
};

/// Returns true if the fresh plan equals the approved plan without its first `steps_before` steps.
pub fn matches_approved(approved: &Planned, fresh: &Planned, steps_before: usize) -> bool {
    // The digest identifies the members and PVCs to delete. Creating the namespace changes the digest, but a
    // new namespace has nothing to delete.
    let has_same_digest = steps_before > 0 || fresh.plan.digest == approved.plan.digest;
    has_same_digest && action_hashes(&fresh.plan.steps) == action_hashes(&approved.plan.steps[steps_before..])
}

/// Returns true if the approved plan resumes an interrupted run and the fresh plan is a subset of it. Steps can
/// disappear after approval, when the interrupted run's last changes take effect.
pub fn is_remainder_of_approved(approved: &Planned, fresh: &Planned, time: Timestamp) -> bool {
    let is_interrupted = unfinished(&approved.plan, &approved.observed.live, time).is_some();
    let approved_removals: BTreeSet<Id> = removed(&approved.plan.steps).collect();
    let approved_fields = fields_set_by_others(&approved.plan);
    is_interrupted
        && resumes(&action_hashes(&approved.plan.steps), &action_hashes(&fresh.plan.steps))
        && removed(&fresh.plan.steps).all(|id| approved_removals.contains(&id))
        && fields_set_by_others(&fresh.plan).keys().all(|field| approved_fields.contains_key(field))
}

/// Describes the first owned field that the API server would store differently than predicted. This only
/// applies to plans made before the namespace existed, when no dry run was possible.
pub fn describe_misprediction(approved: &Planned, fresh: &Planned) -> Option<String> {
    if approved.plan.namespace_exists {
        return None;
    }
    fresh.observed.dry_runs.iter().find_map(|(key, dry_run)| {
        let DryRun::Accepted { object, .. } = dry_run else { return None };
        let predicted = approved.plan.changes.iter().find(|change| change.key == *key)?;
        let path = broken_at(&predicted.after, &object.body)?;
        Some(format!("the API server would not store `{key}` as predicted: {path} differs"))
    })
}
