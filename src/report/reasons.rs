//! Lists the reasons why a plan cannot be applied.

use super::failed_reads::grouped;
use crate::{
    plan::{Code, Plan},
    value::message::Message,
};

/// Describes the failed reads, grouped by cause. Forbidden reads are omitted if the plan already lists the missing
/// permissions.
pub fn format_failed_reads(plan: &Plan) -> Vec<String> {
    let lists_permissions = plan.blocked.iter().any(|blocked| blocked.is(Code::MissingPermissions));
    grouped(plan.failed_reads.iter().filter(|read| !(lists_permissions && read.is_forbidden())))
}

/// Returns the failed reads, followed by the reasons that block the plan.
pub fn reasons(plan: &Plan) -> Vec<Message> {
    format_failed_reads(plan)
        .into_iter()
        .map(Message::from)
        .chain(plan.blocked.iter().map(|blocked| blocked.reason.clone()))
        .collect()
}
