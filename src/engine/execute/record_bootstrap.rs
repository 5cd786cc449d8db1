//! Records a bootstrap in the journal, so that an interrupted run never bootstraps a second cluster over the first.
//!
//! Three facts are recorded, in this order: that the bootstrap has begun, the UID of the first member's PVC, and the
//! cluster ID. The PVC may hold data before the ID is recorded, so it must not be recreated in between.
//!
//! For example, a run records the UID of `data-orders-0` and is killed. Someone deletes that PVC, and the StatefulSet
//! creates an empty one. The new PVC has another UID, so the bootstrap does not continue on it.

use serde_json::json;

use super::{Failure, Halt, Run, World, until::SECOND};
use crate::{
    clients::etcd::Change,
    plan::Wait,
    value::{member::Alarm, object::Object},
    world::{
        observed::journal::{AuthRecord, BootstrapRecord},
        rules::pvcs::was_never_bound,
    },
};

impl<W: World> Run<'_, W> {
    /// Records that the bootstrap begins, unless an earlier run has done so. From now on, the first member's volume
    /// may hold the cluster's data.
    pub(super) async fn begin_bootstrap(&mut self) -> Result<(), Halt> {
        let started_at = self.world.now();
        self.journal.bootstrap.get_or_insert(BootstrapRecord { started_at, pvc_uid: None, snapshot: None });
        // A new cluster has no users.
        self.journal.auth = AuthRecord::default();
        self.write_journal().await
    }

    /// Records the UID of the first member's PVC as soon as the PVC exists. From then on, fails if the PVC was
    /// deleted or recreated: a recreated PVC has an empty volume.
    pub(super) async fn record_bootstrap_pvc(&mut self) -> Result<(), Halt> {
        // Members that store their data in their pods have no PVC to track.
        if self.names.data_in_pods {
            return Ok(());
        }
        let recorded_uid = self.journal.bootstrap.as_ref().and_then(|bootstrap| bootstrap.pvc_uid.clone());
        let name = self.names.pvc(0).name;
        let danger = "the original volume may have held the cluster's data";
        match (self.read_member_pvc(0).await?, recorded_uid) {
            (Some(pvc), Some(uid)) if pvc.uid == uid => Ok(()),
            (Some(_), Some(_)) => {
                Err(Halt::because(format!("PVC `{name}` was recreated during the bootstrap: {danger}")))
            }
            (None, Some(_)) => {
                Err(Halt::because(format!("PVC `{name}` was deleted during the bootstrap: {danger}")))
            }
            (None, None) => Ok(()),
            (Some(pvc), None) => {
                if let Some(bootstrap) = &mut self.journal.bootstrap {
                    bootstrap.pvc_uid = Some(pvc.uid);
                    self.write_journal().await?;
                }
                Ok(())
            }
        }
    }

    /// Deletes the first member's PVC, and removes its UID from the journal so that a new PVC is accepted. Unless
    /// `may_hold_data` is set, fails if the PVC has been bound.
    ///
    /// A PVC that was already terminating disappears with its pod, before this step. Its UID is then only removed if
    /// `may_hold_data` is set, because nothing shows any more whether the PVC was bound.
    ///
    /// The journal is written first. Otherwise a run that is killed in between would leave the UID of a deleted PVC in
    /// the journal, which blocks the bootstrap. The deletion is conditional on the `resourceVersion`, so a PVC that is
    /// bound after the check is checked again.
    pub(super) async fn discard_bootstrap_pvc(&mut self, uid: &str, may_hold_data: bool) -> Result<(), Halt> {
        let key = self.names.pvc(0);
        self.retry_transient_failures(SECOND, async |run| {
            let pvc = run.read_member_pvc(0).await?.filter(|pvc| pvc.uid == uid);
            let Some(bootstrap) = &mut run.journal.bootstrap else { return Ok(Ok(())) };
            if !may_hold_data {
                let Some(pvc) = &pvc else { return Ok(Ok(())) };
                if !was_never_bound(pvc, bootstrap) {
                    return Err(Halt::because(format!(
                        "PVC `{}` was bound to a volume after the plan was made, so it was not deleted",
                        pvc.name
                    )));
                }
            }
            if bootstrap.pvc_uid.take_if(|recorded| recorded == uid).is_some() {
                run.write_journal().await?;
            }
            let Some(pvc) = pvc else { return Ok(Ok(())) };
            let body = json!({ "metadata": { "uid": uid, "resourceVersion": pvc.version } });
            Ok(run.world.delete_as_read(&Object { key: key.clone(), body }).await)
        })
        .await?;
        self.wait_until_deleted(&key, uid).await
    }

    /// Clears a NOSPACE alarm inherited from a snapshot, then writes a Raft entry. If the database is still full, the
    /// write raises the alarm again right away, before we add a learner that could not be promoted.
    async fn clear_inherited_alarm(&mut self) -> Result<(), Halt> {
        let via = self.find_responsive_voter().await?;
        self.clear_alarms("NOSPACE", Alarm::is_of_space).await?;
        match self.world.change(via, &Change::WriteEntry).await {
            Err(lost @ Failure::LockLost(_)) => Err(lost.into()),
            // etcd rejects the write if the database is full. That should not fail this step.
            _ => Ok(()),
        }
    }

    /// Records the cluster ID, which completes the bootstrap and any `--move-in`. Fails if the journal already has a
    /// different ID.
    ///
    /// Waits for the first member to become leader, because a resumed run may get here during the initial election.
    pub(super) async fn record_cluster_id(&mut self) -> Result<(), Halt> {
        self.wait(&Wait::Bootstrapped { ordinal: 0 }).await?;
        self.record_bootstrap_pvc().await?;
        let status = self.wait_for_status(0).await?;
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
                self.require_data_not_replaced(&status).await?;
                self.journal.cluster_id = Some(status.cluster_id);
                self.journal.moving = None;
                self.write_journal().await
            }
        }
    }
}
