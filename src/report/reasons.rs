//! Why a plan is not applied, a line each.

use super::unread::grouped;
use crate::plan::{Code, Plan};

/// What could not be read, grouped by cause. Missing permissions are listed
/// already, and not repeated for each object.
pub fn unread(plan: &Plan) -> Vec<String> {
    let listed = plan.blocked.iter().any(|blocked| blocked.is(Code::MissingPermissions));
    grouped(plan.unread.iter().filter(|one| !(listed && one.is_forbidden())))
}

/// The reasons that block the plan, and what could not be read.
pub fn reasons(plan: &Plan) -> Vec<String> {
    unread(plan).into_iter().chain(plan.blocked.iter().map(|blocked| blocked.reason.clone())).collect()
}
