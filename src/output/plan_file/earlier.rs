//! Converts plans saved by the first release to the current format.
//!
//! In that release, `issue` actions had no `writes` field, because there were only two cases: issuing a Secret's
//! first certificate, and replacing an existing certificate.

use serde_json::{Value, json};

use crate::value::certificate::Writes;

/// Adds the `writes` field to each `issue` action that lacks it.
pub fn upgrade_format(saved: &mut Value) {
    let steps = saved.pointer_mut("/content/plan/plan/steps").and_then(Value::as_array_mut);
    let actions = steps.into_iter().flatten().filter_map(|step| step.get_mut("actions")?.as_array_mut());
    for action in actions.flatten().filter(|action| action["do"] == "issue" && action.get("writes").is_none())
    {
        let is_first = action["reason"] == "missing";
        action["writes"] = json!(if is_first { Writes::First } else { Writes::Another });
    }
}
