//! Fits the pod templates of CronJobs, and of a new guard or streamer, to the namespace's LimitRanges.
//!
//! An adjusted object records those rules in an annotation. A plan that does not know the LimitRanges, such as a
//! guard's or one against a recording, uses the annotation, and so does not undo the adjustment.

use serde_json::{Value, json};

use crate::{
    desired::limit_range,
    value::object::{Kind, Object},
    world::observed::Live,
};

/// Has the entries of the LimitRanges' `spec.limits`, as JSON.
const FITTED_TO: &str = "etcdctl-stack/limit-ranges";

/// Adjusts `object` if it has such a template.
pub fn fit(object: &mut Object, live: &Live) {
    let existing = live.object(&object.key);
    let recorded = existing.and_then(|existing| existing.annotation(FITTED_TO));
    let pointer = match object.key.kind {
        Kind::CronJob => "/spec/jobTemplate/spec/template/spec",
        // Any other guard or streamer keeps its template, because a new release must not restart it.
        Kind::Deployment if existing.is_none() || recorded.is_some() => "/spec/template/spec",
        _ => return,
    };
    let ranges: Vec<Value> = match live.limit_ranges.found() {
        Some(ranges) => ranges.clone(),
        None => recorded.and_then(|json| serde_json::from_str(json).ok()).unwrap_or_default(),
    };
    if object.body.pointer_mut(pointer).is_some_and(|spec| limit_range::fit(spec, &ranges)) {
        object.body["metadata"]["annotations"][FITTED_TO] = json!(json!(ranges).to_string());
    }
}
