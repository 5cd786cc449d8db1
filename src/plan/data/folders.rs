//! What is known about the folders on the members' volumes, from the journal and from the first member's PVC.

use crate::{
    desired::{self, Desired},
    plan::model::facts::{data_folder, is_scaled_to_zero, recorded_cluster},
    world::observed::{Claim, Journal, Live, Lookup, VolumeRecord},
};

/// The same with a journal that is about the cluster in the folder which the members use. If the journal was
/// deleted, what the first member's PVC records takes its place.
pub fn in_its_folder(desired: &Desired, mut live: Live) -> Live {
    let recorded = first_claim(desired, &live).and_then(|claim| VolumeRecord::on(claim).ok()?);
    let last_served = recorded.as_ref().and_then(|record| record.served.last.clone());
    if let (Lookup::Absent, Some(record), Some(claims)) = (&live.journal, recorded, live.claims.found()) {
        live.journal = Lookup::Found(record.into_journal(claims));
    }
    let folder = live.object(&desired.names.bootstrap()).and_then(desired::data_folder).map(str::to_owned);
    if let (Lookup::Found(journal), Some(folder)) = (&mut live.journal, folder) {
        journal.use_folder_after(&folder, last_served.as_deref());
    }
    live
}

fn first_claim<'a>(desired: &Desired, live: &'a Live) -> Option<&'a Claim> {
    live.claim(&desired.names.claim(0).name).filter(|_| !desired.names.data_in_pods)
}

/// What the first member's PVC would record now, or why its record cannot be read.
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

/// Whether the first member's volume has the data of a cluster whose ID was never recorded.
pub fn has_unrecorded_cluster(desired: &Desired, live: &Live) -> bool {
    let founding = live.journal.found().and_then(|journal| journal.founding.as_ref());
    founding
        .zip(first_claim(desired, live))
        .is_some_and(|(founding, claim)| founding.claim_uid.as_ref().is_none_or(|uid| *uid == claim.uid))
}

/// Whether a restore takes the place of data that clients may have been served.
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
