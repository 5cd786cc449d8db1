//! Turns a draft that a test has built or edited into a plan.

use etcdctl_stack::plan::{Draft, Plan};
use serde_json::json;

/// Saves the draft and reads it back, which is the only way to get a plan without planning. The digest stays as it is,
/// and the warnings lose their codes.
pub fn finished(draft: &Draft) -> Plan {
    let stored = Draft { checks: draft.listed_checks(), ..draft.clone() };
    serde_json::from_value(json!(stored)).expect("a draft is stored as a plan")
}
