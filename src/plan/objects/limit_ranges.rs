//! Adjusts pod templates to satisfy the namespace's LimitRanges. This applies to CronJobs, and to a new guard or
//! streamer.
//!
//! An annotation on each adjusted object records the LimitRanges' rules. A guard's plan or an offline plan does not
//! know the LimitRanges. Such a plan uses the annotation instead, so that it does not undo the adjustment.

use serde_json::{Value, json};

use crate::{
    desired::limit_range,
    value::object::{Kind, Object},
    world::observed::Live,
};

/// The annotation that stores the LimitRanges' `spec.limits` entries, as JSON.
const FITTED_TO: &str = "etcdctl-stack/limit-ranges";

/// Adjusts the pod template of a CronJob, or of a Deployment that is new or was adjusted before.
pub fn fit_to_limit_ranges(object: &mut Object, live: &Live) {
    let existing = live.object(&object.key);
    let recorded = existing.and_then(|existing| existing.annotation(FITTED_TO));
    let pointer = match object.key.kind {
        Kind::CronJob => "/spec/jobTemplate/spec/template/spec",
        // An existing guard or streamer that was never adjusted keeps its template, because upgrading this tool must
        // not restart its pod.
        Kind::Deployment if existing.is_none() || recorded.is_some() => "/spec/template/spec",
        _ => return,
    };
    let ranges: Vec<Value> = match live.limit_ranges.found() {
        Some(ranges) => ranges.clone(),
        None => recorded.and_then(|json| serde_json::from_str(json).ok()).unwrap_or_default(),
    };
    if object.body.pointer_mut(pointer).is_some_and(|spec| limit_range::fit_to_limit_ranges(spec, &ranges)) {
        object.body["metadata"]["annotations"][FITTED_TO] = json!(json!(ranges).to_string());
    }
}

/// Returns true if the field at `path` may differ only because the LimitRanges have changed since `live` was applied.
pub fn may_follow_changed_ranges(wanted: &Object, live: &Object, path: &str) -> bool {
    wanted.annotation(FITTED_TO) != live.annotation(FITTED_TO)
        && (path.contains(FITTED_TO) || path.contains("].resources"))
}
