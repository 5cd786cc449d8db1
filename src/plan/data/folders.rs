//! Which folder on the members' volumes is in use, and what is in the others?
//!
//! The bootstrap ConfigMap names the folder that members use. The journal says which cluster is in each folder. The
//! *record*, an annotation on the first member's PVC, repeats that, and adds which folders clients were served
//! from. It outlives the journal.
//!
//! For example, a restore points the ConfigMap at `data-7` and is killed, while the journal still describes the
//! cluster in `data`. The next plan sees a journal in which `data-7` is in use, and the cluster in `data` is
//! dormant.

use crate::{
    desired::{self, Desired},
    plan::model::facts::{data_folder, is_scaled_to_zero, recorded_cluster},
    world::observed::{Claim, Journal, Live, Lookup, VolumeRecord},
};

/// Returns `live` with a journal that describes the cluster in the folder which the bootstrap ConfigMap names,
/// because a run may have ended after changing the ConfigMap and before updating the journal. If the journal was
/// deleted, it is rebuilt from the record on the first member's PVC.
pub fn in_its_folder(desired: &Desired, mut live: Live) -> Live {
    let recorded = first_claim(desired, &live).and_then(|claim| VolumeRecord::on(claim).ok()?);
    let last_served = recorded.as_ref().and_then(|record| record.served.last.clone());
    let folder = live.object(&desired.names.bootstrap()).and_then(desired::data_folder).map(str::to_owned);
    if let (Lookup::Absent, Some(record), Some(claims)) = (&live.journal, recorded, live.claims.found()) {
        live.journal = Lookup::Found(record.into_journal(claims, folder.as_deref()));
    }
    if let (Lookup::Found(journal), Some(folder)) = (&mut live.journal, folder) {
        journal.use_folder_after(&folder, last_served.as_deref());
    }
    live
}

/// The first member's PVC, which carries the record. `None` if it was not found, or if members have no volumes.
fn first_claim<'a>(desired: &Desired, live: &'a Live) -> Option<&'a Claim> {
    live.claim(&desired.names.claim(0).name).filter(|_| !desired.names.data_in_pods)
}

/// The record of the first member's PVC, brought up to date with the journal and the StatefulSet. The error says
/// why the stored record cannot be read.
pub(super) fn record(desired: &Desired, live: &Live) -> Result<VolumeRecord, String> {
    let stored = first_claim(desired, live).map_or(Ok(None), VolumeRecord::on)?;
    let (empty_journal, folder) = (Journal::default(), data_folder(desired, live));
    let journal = live.journal.found().unwrap_or(&empty_journal);
    let mut record = VolumeRecord::updated(stored.as_ref(), journal, &folder);
    // Someone may have started the members by hand.
    if !is_scaled_to_zero(desired, live) && !journal.has_copy_to_start() {
        record.served = record.served.with_start(&folder);
    }
    Ok(record)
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
