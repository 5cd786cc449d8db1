//! Uses backups to detect that a stack which looks new has existed before.
//!
//! For example, someone deletes the namespace, with the journal and all PVCs. The next plan looks like a first one,
//! and would create an empty cluster. But the bucket has a snapshot at revision 5000, so the plan warns, and says
//! how to restore it.

use crate::{
    desired::Desired,
    plan::{
        Warning, WarningCode,
        data::way_back,
        model::{facts::recorded_cluster, given::Given},
    },
    world::observed::{EMPTY_REVISION, KnownSnapshot, Live, Lookup},
};

/// Returns the backup with the newest writes, if the stack is known not to exist. Ignores backups of an empty
/// cluster.
pub fn snapshot(desired: &Desired, live: &Live) -> Option<KnownSnapshot> {
    if !is_stack_absent(desired, live) {
        return None;
    }
    let choices = way_back::judge(desired, live).choices;
    choices.into_iter().find(|backup| backup.revision > EMPTY_REVISION)
}

/// Returns true if the stack has no StatefulSet, no bootstrap in progress and no recorded cluster. Returns false if
/// any of these could not be read.
fn is_stack_absent(desired: &Desired, live: &Live) -> bool {
    let has_begun = live.journal.found().and_then(|journal| journal.founding.as_ref()).is_some();
    live.objects.get(&desired.names.stateful_set()).is_some_and(Lookup::is_absent)
        && live.has_read_pvcs_pods_and_journal()
        && !has_begun
        && matches!(recorded_cluster(desired, live), Ok(None))
}

/// Warns if a plan creates an empty cluster although an earlier cluster has backups, or the backups could not be
/// listed. Clients would find a healthy cluster without their keys. Returns `None` if the plan restores data.
pub fn existing_backups_warning(given: Given<'_>) -> Option<Warning> {
    let desired = given.desired;
    let live = &given.observed.live;
    if given.restore.is_some() || given.intended.put_back.is_some() || !is_stack_absent(desired, live) {
        return None;
    }
    Some(match snapshot(desired, live).and_then(|_| way_back::help(desired, live)) {
        Some(help) => WarningCode::EmptyClusterDespiteBackups.warning(format!(
            "this plan creates an EMPTY cluster, but there are snapshots of an earlier cluster. To get \
             that data back, {help}"
        )),
        None => WarningCode::EmptyClusterBackupsUnchecked.warning(format!(
            "this plan creates an empty cluster. If this stack existed before, it may have snapshots, \
             but this tool could not check for them: {}",
            live.snapshots.unread.as_ref()?
        )),
    })
}
