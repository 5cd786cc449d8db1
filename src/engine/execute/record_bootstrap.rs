//! Records a bootstrap in the journal, so that an interrupted run never bootstraps a second cluster over the first.
//!
//! Three facts are recorded, in this order: that the bootstrap has begun, the uid of the first member's claim, and
//! the cluster ID. Until the ID is recorded, the claim may or may not hold data, so it must stay the same claim.
//!
//! For example, a run records the uid of `data-orders-0` and is killed. Someone deletes that claim, and the
//! StatefulSet creates an empty one. The new claim has another uid, so the bootstrap does not continue on it.

use super::{Failure, Halt, Run, World};
use crate::{
    clients::etcd::Change,
    plan::Wait,
    value::member::Alarm,
    world::observed::journal::{BootstrapRecord, Made},
};

impl<W: World> Run<'_, W> {
    /// Records that the bootstrap begins, unless an earlier run has done so. From now on, the first member's volume
    /// may hold the cluster's data.
    pub(super) async fn begin_bootstrap(&mut self) -> Result<(), Halt> {
        let started_at = self.world.now();
        self.journal.founding.get_or_insert(BootstrapRecord { started_at, claim_uid: None, snapshot: None });
        // A new cluster has no users.
        self.journal.auth = Made::default();
        self.write_journal().await
    }

    /// Records the uid of the first member's claim as soon as the claim exists. From then on, fails if the claim
    /// was deleted or recreated: a recreated claim has an empty volume.
    pub(super) async fn record_bootstrap_claim(&mut self) -> Result<(), Halt> {
        // Without a claim, there is no volume whose data a later pod could miss.
        if self.names.data_in_pods {
            return Ok(());
        }
        let recorded_uid = self.journal.founding.as_ref().and_then(|founding| founding.claim_uid.clone());
        let name = self.names.claim(0).name;
        let danger = "the original volume may have held the cluster's data";
        match (self.claim(0).await?, recorded_uid) {
            (Some(claim), Some(uid)) if claim.uid == uid => Ok(()),
            (Some(_), Some(_)) => {
                Err(Halt::because(format!("PVC `{name}` was recreated during the bootstrap: {danger}")))
            }
            (None, Some(_)) => {
                Err(Halt::because(format!("PVC `{name}` was deleted during the bootstrap: {danger}")))
            }
            (None, None) => Ok(()),
            (Some(claim), None) => {
                if let Some(founding) = &mut self.journal.founding {
                    founding.claim_uid = Some(claim.uid);
                    self.write_journal().await?;
                }
                Ok(())
            }
        }
    }

    /// Clears the NOSPACE alarm that came with a snapshot, and writes an entry. If the database is still full, that
    /// write raises the alarm again now, before a member is added that could not be promoted.
    async fn clear_inherited_alarm(&mut self) -> Result<(), Halt> {
        let via = self.via().await?;
        self.lower_alarms("NOSPACE", Alarm::is_of_space).await?;
        match self.world.change(via, &Change::WriteEntry).await {
            Err(lost @ Failure::LockLost(_)) => Err(lost.into()),
            // etcd refuses the write if the database is full, which is no reason to halt here.
            _ => Ok(()),
        }
    }

    /// Records the cluster ID, which ends the bootstrap for good, and a move with it. Fails if the journal already
    /// has another ID. Waits first until the first member leads, because a resumed run may find that member in its
    /// first election.
    pub(super) async fn record_cluster(&mut self) -> Result<(), Halt> {
        self.wait(&Wait::Founded { ordinal: 0 }).await?;
        self.record_bootstrap_claim().await?;
        let status = self.answer(0).await?;
        if status.repeats_alarms() {
            self.clear_inherited_alarm().await?;
        }
        match self.journal.cluster_id {
            Some(id) if id != status.cluster_id => Err(Halt::because(format!(
                "{} belongs to cluster {}, but the journal records cluster {id}",
                self.names.member(0),
                status.cluster_id
            ))),
            Some(_) => Ok(()),
            None => {
                self.journal.cluster_id = Some(status.cluster_id);
                self.journal.moving = None;
                self.write_journal().await
            }
        }
    }
}
