//! Tells the planner which data directory the members use, and what the other directories on their volumes contain.
//!
//! `reconcile` works this out from the journal, the bootstrap ConfigMap and the PVCs. This module applies the result
//! to the state that the plan has read.
//!
//! For example, a restore points the ConfigMap at `data-7` and is killed, while the journal still describes the
//! cluster in `data`. The next plan sees a corrected journal, in which `data-7` is active and `data` is dormant.

use super::reconcile::{Reconciled, Sources, reconcile};
use crate::{
    desired::{self, Desired},
    plan::model::facts::{current_data_dir, recorded_cluster},
    world::observed::{Journal, Live, Lookup, Pvc, VolumeRecord},
};

/// Returns `live` with a corrected journal and volume record (an annotation on the PVCs). The next run would store
/// the same corrections.
///
/// The updated journal describes the cluster in the data directory that the bootstrap ConfigMap names. A deleted
/// journal is rebuilt from the volume record.
pub fn with_reconciled_journal(desired: &Desired, mut live: Live) -> Live {
    if matches!(live.journal, Lookup::Failed(_)) {
        return live;
    }
    let Reconciled { journal, record, unreadable } = reconcile_live_records(desired, &live);
    if let Lookup::Found(pvcs) = &mut live.pvcs
        && unreadable.is_none()
        && record.should_be_written(
            &journal,
            journal.data_dir.as_deref().unwrap_or(desired.names.default_data_dir()),
            pvcs,
        )
        && let Some(first) = pvcs.first_mut()
    {
        first.record = Some(record.text());
    }
    if journal != Journal::default() {
        live.journal = Lookup::Found(journal);
    }
    live
}

fn reconcile_live_records(desired: &Desired, live: &Live) -> Reconciled {
    let sources = Sources {
        journal: live.journal.found().cloned().unwrap_or_default(),
        bootstrap_data_dir: live.object(&desired.names.bootstrap()).and_then(desired::bootstrap_data_dir),
        pvcs: live.pvcs.found().map_or(&[], Vec::as_slice),
    };
    reconcile(&desired.names, sources)
}

/// The first member's PVC. `None` if it was not found, or if members have no volumes.
fn first_member_pvc<'a>(desired: &Desired, live: &'a Live) -> Option<&'a Pvc> {
    if desired.names.data_in_pods { None } else { live.pvc(&desired.names.pvc(0).name) }
}

/// Returns the reconciled volume record, or an error if the record stored on the PVCs cannot be parsed.
pub(super) fn reconciled_volume_record(desired: &Desired, live: &Live) -> Result<VolumeRecord, String> {
    let Reconciled { journal, mut record, unreadable } = reconcile_live_records(desired, live);
    // Someone may have started the members by hand.
    if live.object(&desired.names.stateful_set()).is_some_and(|set| journal.may_have_started_members(set)) {
        record.served.mark_possibly_served(&current_data_dir(desired, live));
    }
    unreadable.map_or(Ok(record), Err)
}

/// Returns true if something other than a run switched the members away from the data directory that last served
/// clients.
pub(super) fn has_unapproved_directory_switch(desired: &Desired, live: &Live) -> bool {
    let can_switch_back = live
        .journal
        .found()
        .is_some_and(|journal| journal.previous().is_some() && journal.unfinished_restore().is_none());
    can_switch_back
        && reconcile_live_records(desired, live)
            .record
            .served
            .has_last_served_elsewhere(&current_data_dir(desired, live))
}

/// Returns true if another data directory may have newer writes than the active one.
pub(super) fn may_have_newer_directory(desired: &Desired, live: &Live) -> bool {
    reconciled_volume_record(desired, live).is_ok_and(|record| {
        record.served.directories_other_than(&current_data_dir(desired, live)).next().is_some()
    })
}

/// Returns true if a bootstrap has started on the first member's PVC. That PVC might hold data even if no cluster ID
/// was recorded. If the bootstrap has not recorded a PVC's UID yet, the current PVC is assumed to match.
pub fn has_unrecorded_cluster(desired: &Desired, live: &Live) -> bool {
    let bootstrap = live.journal.found().and_then(|journal| journal.bootstrap.as_ref());
    bootstrap
        .zip(first_member_pvc(desired, live))
        .is_some_and(|(bootstrap, pvc)| bootstrap.pvc_uid.as_ref().is_none_or(|uid| *uid == pvc.uid))
}

/// Returns true if a restore would replace data that clients may have used.
///
/// To be safe, this also returns true if the volume record is unreadable, or if the first PVC has no volume record
/// and was not created by a restore or a move.
pub fn would_replace_used_data(desired: &Desired, live: &Live) -> bool {
    let has_served = !reconciled_volume_record(desired, live).is_ok_and(|record| record.served.is_nothing());
    // Moves and restores into a new stack create the first PVC themselves.
    let has_created_pvc = |journal: &Journal| {
        journal.moving.is_some()
            || journal.run.as_ref().is_some_and(|run| run.resolved_intent.restore.is_some())
    };
    let is_explained = |pvc: &Pvc| pvc.record.is_some() || live.journal.found().is_some_and(has_created_pvc);
    has_served
        || !matches!(recorded_cluster(desired, live), Ok(None))
        || first_member_pvc(desired, live).is_some_and(|pvc| !is_explained(pvc))
}
