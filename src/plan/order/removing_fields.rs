//! Builds the steps that remove foreign fields.

use super::Inputs;
use crate::plan::{Action, Step, model::removal::Removal};

/// Returns one step per field, so that an interrupted run shows which fields it removed.
pub fn remove_fields(inputs: &Inputs<'_>) -> impl Iterator<Item = Step> {
    inputs.context.removals.iter().map(|removal| {
        let Removal { key, uid, field, managers, .. } = removal.clone();
        let who: Vec<&str> = managers.iter().map(String::as_str).collect();
        let title = format!("remove {field} (set by {}) from {key}", who.join(" and "));
        Step::new(title, vec![Action::RemoveField { key, uid, field, managers }])
    })
}
