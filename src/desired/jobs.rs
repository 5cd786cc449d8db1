//! Helper pods for backups, drills, restores, probes and defragmentation.

pub mod backup;
pub mod disk;
pub mod drill;
pub mod install;
pub mod maintenance;
pub mod probe;
pub mod read;
pub mod receive;
pub mod record;
pub mod restore;
pub mod schedule;
pub mod stage;
pub mod tool;

use serde_json::Value;

use super::Names;
use crate::{stack::Stack, value::object::Object};

/// The directory that a job's containers share.
pub const SHARED: &str = "/incoming";

/// Every CronJob of a stack.
pub fn cron_jobs(stack: &Stack, names: &Names) -> Vec<Object> {
    let defragment =
        stack.maintenance.as_ref().map(|settings| maintenance::defragment(stack, names, settings));
    let backup = stack.backup.as_ref().and_then(|settings| backup::save(stack, names, settings));
    defragment.into_iter().chain(backup).collect()
}

/// Returns true if the stack has defragmentation or backup pods, which connect to the members.
pub fn has_client_jobs(stack: &Stack) -> bool {
    stack.maintenance.is_some() || stack.bucket_for_pods().is_some()
}

/// Appends to a JSON array, creating it if necessary.
pub(super) fn append(list: &mut Value, more: impl IntoIterator<Item = Value>) {
    *list = list.as_array().into_iter().flatten().cloned().chain(more).collect();
}
