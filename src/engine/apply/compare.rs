//! Whether a new plan is still the one that was approved.

use std::collections::BTreeSet;

use jiff::Timestamp;

use crate::{
    engine::observe::Planned,
    plan::{action_hashes, broken_at, not_ours, removed, resumes},
    report::unfinished,
    value::member::Id,
    world::observed::Proposal,
};

/// Whether a plan is the approved one, except for the steps that are done.
pub fn is_same(approved: &Planned, now: &Planned, steps_before: usize) -> bool {
    // The digest names the members and claims to delete. Creating the namespace
    // changes it, but then there is nothing to delete.
    let digest = steps_before > 0 || now.plan.digest == approved.plan.digest;
    digest && action_hashes(&now.plan.steps) == action_hashes(&approved.plan.steps[steps_before..])
}

/// Whether a plan is part of the approved one, which resumes an interrupted run:
/// what that run began may have taken effect in the meantime.
pub fn is_less(approved: &Planned, now: &Planned, time: Timestamp) -> bool {
    let is_interrupted = unfinished(&approved.plan, &approved.observed.live, time).is_some();
    let known: BTreeSet<Id> = removed(&approved.plan.steps).collect();
    let shown = not_ours(&approved.plan);
    is_interrupted
        && resumes(&action_hashes(&approved.plan.steps), &action_hashes(&now.plan.steps))
        && removed(&now.plan.steps).all(|id| known.contains(&id))
        && not_ours(&now.plan).keys().all(|field| shown.contains_key(field))
}

/// An owned field that the API server would store differently than predicted.
pub fn broken_prediction(approved: &Planned, now: &Planned) -> Option<String> {
    if approved.plan.namespace_exists {
        return None;
    }
    now.observed.proposals.iter().find_map(|(key, proposal)| {
        let Proposal::Accepted { object, .. } = proposal else { return None };
        let predicted = approved.plan.changes.iter().find(|change| change.key == *key)?;
        let path = broken_at(&predicted.after, &object.body)?;
        Some(format!("the API server would not store `{key}` as predicted: {path} differs"))
    })
}
