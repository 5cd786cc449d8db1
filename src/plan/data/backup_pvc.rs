//! Checks `backup.claim`, a PVC that stores backups as an alternative to a bucket. The PVC belongs to the user, so a
//! plan never creates or changes it.

use super::{backup_test::is_due, released_volumes};
use crate::{
    desired::{Desired, ORDINALS},
    plan::{Blocked, Code, Command, Draft, WarningCode},
    value::message::{Message, message},
    world::observed::{Fetched, Live},
};

/// Blocks the plan if `backup.claim` names a member's PVC, and reports a backup PVC that does not exist.
///
/// A missing PVC only blocks a plan that adds or changes `[backup]` and does not resume a run. Other plans get a
/// warning, so that repairs and restores can continue. If the PVC exists, a plan that adds or changes `[backup]`
/// warns that deleting the namespace also deletes the backups. A restore warns that the PVC will need more room.
pub fn check(plan: &mut Draft, desired: &Desired, live: &Live) {
    let Some(name) = desired.stack.backup_pvc_name() else { return };
    let namespace = &desired.names.namespace;
    let is_resumed = live.journal.found().is_some_and(|journal| journal.unfinished().is_some());
    let configures_backup = is_due(desired, live, plan)
        && live.failed_backup_test().is_none()
        && !is_resumed
        && plan.resolved_intent.restore.is_none();
    let refuse = |reason: String, help: Message| {
        Blocked::because(Code::BackupPvc, reason, help).with_stack_key("backup.claim")
    };
    let prunes = desired
        .stack
        .backup
        .iter()
        .flat_map(|backup| &backup.schedule)
        .any(|schedule| schedule.keep.is_some());
    if prunes && plan.resolved_intent.restore.is_some() && !is_resumed {
        plan.warnings.push(WarningCode::OldSnapshotsNeverPruned.warning(message!(
            "once the restored cluster has a backup, retention keeps the earlier snapshots on PVC \
             `{name}` forever. If the PVC has no room for them, delete them with {delete}",
            name,
            delete = Command::tool("backups").args(["--delete", "NAME"]),
        )));
    }
    if (0..ORDINALS).any(|ordinal| desired.names.pvc(ordinal).name == name) {
        plan.blocked.push(refuse(
            format!("PVC `{name}` is for a member's data"),
            "name another one in `backup.claim`".into(),
        ));
    } else if live.backup_pvc == Fetched::Absent {
        let create = message!("create it in namespace {namespace}", namespace);
        let missing = refuse(
            format!("PVC `{name}` in `backup.claim` does not exist"),
            match released_volumes::describe_volume_of(name, desired, live) {
                Some(volume) => message!("{volume}. Then {create}", volume, create),
                None => create,
            },
        );
        if configures_backup {
            plan.blocked.push(missing)
        } else {
            plan.warnings.push(missing.into_warning(WarningCode::BackupPvcMissing))
        }
    } else if configures_backup {
        let guard = if desired.stack.guard_saves_snapshots() {
            ". The guard keeps this PVC mounted, so its access mode must be ReadWriteMany"
        } else {
            ""
        };
        plan.warnings.push(WarningCode::BackupsInNamespace.warning(format!(
            "the backups on PVC `{name}` will be lost if namespace {namespace} is deleted, unless the \
             volume has the reclaim policy Retain{guard}"
        )));
    }
}
