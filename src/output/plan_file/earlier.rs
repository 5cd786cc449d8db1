//! Saved plans in the layout of the first release, translated into today's.
//!
//! That release did not say what an `issue` action writes, because it knew only two cases: the
//! first certificate of a Secret, and another one.

use serde_json::{Value, json};

use crate::value::certificate::Writes;

/// Adds what the actions of a saved plan lack. Those in today's layout stay as they are.
pub fn translate(saved: &mut Value) {
    let steps = saved.pointer_mut("/content/plan/plan/steps").and_then(Value::as_array_mut);
    let actions = steps.into_iter().flatten().filter_map(|step| step.get_mut("actions")?.as_array_mut());
    for action in actions.flatten().filter(|action| action["do"] == "issue" && action.get("writes").is_none())
    {
        let is_first = action["reason"] == "missing";
        action["writes"] = json!(if is_first { Writes::First } else { Writes::Another });
    }
}
