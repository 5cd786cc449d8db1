//! What Markdown, HTML and summaries need of a plan, so that hundreds of plans fit into memory.

use serde_json::Value;

use crate::{
    plan::{Plan, Verb},
    value::object::Kind,
};

/// Drops the whole objects of changes that are shown by their fields alone. The result cannot be
/// saved, applied, or printed as JSON or with `-vv`.
pub(crate) fn outline(plan: &mut Plan) {
    // Pages say where the first two send data, and which fields of a Service the server chose.
    let shown_whole = [Kind::CronJob, Kind::NetworkPolicy, Kind::Service];
    for change in &mut plan.changes {
        if change.verb == Verb::Update && !shown_whole.contains(&change.key.kind) {
            (change.before, change.after, change.wanted) = (None, Value::Null, Value::Null);
        }
    }
}
