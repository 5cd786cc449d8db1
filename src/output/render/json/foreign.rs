//! Converts foreign fields to the plan's JSON format.

use super::document::{ForeignField, Severity};
use crate::plan::Foreign;

/// Converts one foreign field. A dangerous field is an error, or a warning if the stack file tolerates it.
pub fn convert_foreign_field(foreign: &Foreign) -> ForeignField {
    let Foreign { key, field, path, manager, operation, time, value, tolerated, lost, danger, .. } =
        foreign.clone();
    let severity = match (&danger, tolerated) {
        (Some(_), false) => Severity::Error,
        (Some(_), true) => Severity::Warning,
        (None, _) => Severity::Info,
    };
    let address = key.to_string();
    let take = foreign.owned().to_string();
    ForeignField {
        address,
        field,
        path,
        manager,
        operation,
        time,
        value,
        tolerated,
        lost,
        severity,
        meaning: danger,
        take,
    }
}
