//! The pods that work beside the members: backups, drills, restores and defragmentation.

pub mod backup;
pub mod drill;
pub mod maintenance;
pub mod restore;
pub mod schedule;

use super::Names;
use crate::{stack::Stack, value::object::Object};

/// The folder that the containers of a job share.
pub const SHARED: &str = "/incoming";

/// Every CronJob of a stack.
pub fn cron_jobs(stack: &Stack, names: &Names) -> Vec<Object> {
    let defragment = stack.maintenance.as_ref().map(|it| maintenance::defragment(stack, names, it));
    let backup = stack.backup.as_ref().and_then(|it| backup::save(stack, names, it));
    defragment.into_iter().chain(backup).collect()
}
