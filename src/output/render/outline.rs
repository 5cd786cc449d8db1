//! Strips a plan down to the data that Markdown, HTML and summaries use, so that hundreds of plans fit in memory.

use serde_json::Value;

use crate::{
    plan::{Plan, Verb},
    value::object::Kind,
};

/// Drops an updated object's full manifests if the renderers only show its changed fields. Afterwards the plan cannot
/// be saved, applied, or printed as JSON or with `-vv`.
pub(crate) fn drop_unused_manifests(plan: &mut Plan) {
    // The renderers need these manifests to show where a CronJob sends backups, which traffic a NetworkPolicy
    // allows, and which Service fields the API server allocated.
    let shown_whole = [Kind::CronJob, Kind::NetworkPolicy, Kind::Service];
    for change in &mut plan.changes {
        if change.verb == Verb::Update && !shown_whole.contains(&change.key.kind) {
            change.before = None;
            change.after = Value::Null;
            change.wanted = Value::Null;
        }
    }
}
