//! A foreign field, for a program.

use super::document::{ForeignField, Severity};
use crate::plan::Foreign;

/// One for a program, which also gets those that block the plan.
pub fn foreign(one: &Foreign) -> ForeignField {
    let Foreign { key, field, path, manager, operation, time, value, tolerated, lost, danger, .. } =
        one.clone();
    let severity = match (&danger, tolerated) {
        (Some(_), false) => Severity::Error,
        (Some(_), true) => Severity::Warning,
        (None, _) => Severity::Info,
    };
    let (address, take) = (key.to_string(), one.owned().to_string());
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
