//! Which folder on the members' volumes is in use, and what is in the others?
//!
//! `reconcile` answers that from the journal, the bootstrap ConfigMap and the PVCs. This module applies its answer
//! to what a plan has read.
//!
//! For example, a restore points the ConfigMap at `data-7` and is killed, while the journal still describes the
//! cluster in `data`. The next plan sees a journal in which `data-7` is in use, and the cluster in `data` is
//! dormant.

use super::reconcile::{Reconciled, Sources, reconcile};
use crate::{
    desired::{self, Desired},
    plan::model::facts::{data_folder, recorded_cluster},
    world::observed::{Claim, Journal, Live, Lookup, VolumeRecord},
};

/// Returns `live` with the journal and the PVCs' record as the next run would store them. The journal then describes
/// the cluster in the folder that the bootstrap ConfigMap names. A deleted journal is rebuilt from the record.
pub fn in_its_folder(desired: &Desired, mut live: Live) -> Live {
    if matches!(live.journal, Lookup::Failed(_)) {
        return live;
    }
    let Reconciled { journal, record, unreadable } = reconciled(desired, &live);
    if let Lookup::Found(claims) = &mut live.claims
        && unreadable.is_none()
        && record.is_due(&journal, journal.folder.as_deref().unwrap_or(desired.names.data_folder()), claims)
        && let Some(first) = claims.first_mut()
    {
        first.record = Some(record.text());
    }
    if journal != Journal::default() {
        live.journal = Lookup::Found(journal);
    }
    live
}

fn reconciled(desired: &Desired, live: &Live) -> Reconciled {
    let sources = Sources {
        journal: live.journal.found().cloned().unwrap_or_default(),
        bootstrap_folder: live.object(&desired.names.bootstrap()).and_then(desired::data_folder),
        claims: live.claims.found().map_or(&[], Vec::as_slice),
    };
    reconcile(&desired.names, sources)
}

/// The first member's PVC. `None` if it was not found, or if members have no volumes.
fn first_claim<'a>(desired: &Desired, live: &'a Live) -> Option<&'a Claim> {
    if desired.names.data_in_pods { None } else { live.claim(&desired.names.claim(0).name) }
}

/// The record of the PVCs, brought up to date. The error says why the stored record cannot be read.
pub(super) fn record(desired: &Desired, live: &Live) -> Result<VolumeRecord, String> {
    let Reconciled { journal, mut record, unreadable } = reconciled(desired, live);
    // Someone may have started the members by hand.
    if live.object(&desired.names.stateful_set()).is_some_and(|set| journal.may_have_started(set)) {
        record.served.may_include(&data_folder(desired, live));
    }
    unreadable.map_or(Ok(record), Err)
}

/// Whether the folder in use is not the one that served last, although no run has chosen it.
pub(super) fn is_unapproved(desired: &Desired, live: &Live) -> bool {
    let has_choice = live
        .journal
        .found()
        .is_some_and(|journal| journal.previous().is_some() && journal.unfinished_restore().is_none());
    has_choice && reconciled(desired, live).record.served.excludes(&data_folder(desired, live))
}

/// Whether another folder than the one in use may have newer writes.
pub(super) fn may_be_outdated(desired: &Desired, live: &Live) -> bool {
    record(desired, live)
        .is_ok_and(|record| record.served.other_than(&data_folder(desired, live)).next().is_some())
}

/// Whether the first member's PVC is the one on which a founding has begun, so that it may have the data of a
/// cluster even if no cluster ID was ever recorded. If the founding has recorded no PVC yet, any PVC counts.
pub fn has_unrecorded_cluster(desired: &Desired, live: &Live) -> bool {
    let founding = live.journal.found().and_then(|journal| journal.founding.as_ref());
    founding
        .zip(first_claim(desired, live))
        .is_some_and(|(founding, claim)| founding.claim_uid.as_ref().is_none_or(|uid| *uid == claim.uid))
}

/// Whether a restore takes the place of data that clients may have been served. In doubt it does: a record that
/// cannot be read counts, and so does a first PVC that neither a record nor a restore or move explains.
pub fn is_replaced(desired: &Desired, live: &Live) -> bool {
    let has_served = !record(desired, live).is_ok_and(|record| record.served.is_nothing());
    // A move, or a restore into a new stack, has created its PVC itself.
    let has_created = |journal: &Journal| {
        journal.moving.is_some() || journal.run.as_ref().is_some_and(|run| run.intended.restore.is_some())
    };
    let is_explained =
        |claim: &Claim| claim.record.is_some() || live.journal.found().is_some_and(has_created);
    has_served
        || !matches!(recorded_cluster(desired, live), Ok(None))
        || first_claim(desired, live).is_some_and(|claim| !is_explained(claim))
}
