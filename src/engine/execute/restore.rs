//! Brings a snapshot into the cluster, stops all members, and restores the snapshot into a new data directory on the
//! first member's volume.
//!
//! Two helper pods do the work. The *holder* receives and verifies the snapshot while the members are still serving,
//! which is called *staging*. The *restorer* writes the new data directory after the members have stopped.
//!
//! The new directory is fully written and recorded in the journal before any member uses it. A single write to the
//! bootstrap ConfigMap then switches the members over.
//!
//! For example, the members use `data`, and a run restores into `data-7`. If the run is killed before the switch, the
//! ConfigMap still names `data`, and the next run finds `data-7` in the journal and skips the restore. After the
//! switch, the journal records `data-7` as the active directory, and the old cluster in `data` as *dormant*.

use super::{Halt, Run, World, until::SOON};
use crate::{
    desired::{
        ORDINALS, SNAPSHOT_LABEL, bootstrap_data_dir, for_snapshot, holder_pod_key, is_job_of,
        restored_data_dir, restorer, snapshot_pod_key, volume_reader_key, with_snapshot_from_holder,
    },
    plan::{Expects, Plan, SnapshotFile},
    value::{
        message::message,
        object::{Object, ObjectKey},
    },
    world::{
        observed::{
            Conflict, DormantCluster,
            journal::{BootstrapRecord, RestoreSource, Snapshot},
        },
        rules::{
            leftovers::abandons_restore,
            restorer::{Progress, Task, is_of_use, progress},
        },
    },
};

impl<W: World> Run<'_, W> {
    /// Stops all members by scaling the StatefulSet to zero, without removing them from etcd. First disables the
    /// pods' preStop hooks, which could remove members from the cluster.
    pub(super) async fn stop_members(
        &mut self,
        object: &Object,
        expects: &Expects,
        take: &[Conflict],
    ) -> Result<(), Halt> {
        for ordinal in 0..ORDINALS {
            self.disarm_pre_stop_hook(ordinal).await?;
        }
        // The leader would spend seven seconds trying to transfer leadership to a member that is also stopping, so a
        // restore deletes the pods with a short grace period. This must happen before scaling down, because the
        // kubelet uses the first grace period that it is given. A rebuild reads the members' databases, so it needs a
        // clean stop instead.
        let restore = self.journal.run.as_ref().and_then(|run| run.resolved_intent.restore.as_ref());
        let before_clean_stop = match restore {
            Some(restore) if restore.is_rebuild() => Some(self.prepare_clean_stop().await?),
            Some(_) => {
                self.read_expected_object(object, expects).await?;
                drop(self.world.hurry_members().await);
                None
            }
            None => None,
        };
        self.retry_transient_failures(SOON, async |run| {
            let live = run.read_expected_object(object, expects).await?;
            let uid = live.as_ref().and_then(Object::uid);
            let version = live.as_ref().and_then(Object::resource_version);
            Ok(run.world.apply(object, uid, version, take).await)
        })
        .await?;
        match before_clean_stop {
            Some(before) => self.require_clean_stop(&before).await,
            None => Ok(()),
        }
    }

    /// Deletes the helper pods that an interrupted run has left and that this run does not need, and waits until
    /// they are gone. The pods of an abandoned restore would keep the first member's volume in use.
    pub(super) async fn delete_leftover_helper_pods(&mut self, plan: &Plan) -> Result<(), Halt> {
        let mut leftovers = Vec::new();
        if self.journal.unfinished().is_some() {
            leftovers.extend([snapshot_pod_key(self.names), volume_reader_key(self.names)]);
        }
        if abandons_restore(&self.journal, &plan.steps) {
            leftovers.extend([restorer(self.names), holder_pod_key(self.names)]);
        }
        for key in leftovers {
            if let Some(uid) = self.delete_helper_pod(&key).await? {
                self.wait_until_deleted(&key, &uid).await?;
            }
        }
        Ok(())
    }

    /// Deletes a helper pod, and returns its UID; `None` if the pod does not exist, or lacks this stack's labels.
    async fn delete_helper_pod(&mut self, key: &ObjectKey) -> Result<Option<String>, Halt> {
        let pod = self.read_live_object(key).await?.filter(|pod| is_job_of(self.names, pod));
        let Some(uid) = pod.as_ref().and_then(Object::uid) else { return Ok(None) };
        self.delete(key, uid).await?;
        Ok(Some(uid.to_owned()))
    }

    /// Sends the snapshot to the holder pod while the members are still running, so that an unreadable snapshot
    /// causes no downtime. Does nothing if an earlier run has already restored the snapshot.
    pub(super) async fn stage_snapshot(&mut self, file: &SnapshotFile, pod: &Object) -> Result<(), Halt> {
        if self.has_restored_data_dir(&file.sha256).await? {
            return Ok(());
        }
        match self.deliver_snapshot(for_snapshot(pod.clone(), &file.sha256), file, Task::Hold).await {
            Err(Halt::Stopped { reason, mut details }) => {
                let hint = if self.is_waiting_to_start(&pod.key).await {
                    "; if that pod cannot start while the members are running, add `--stop-first`"
                } else {
                    ""
                };
                details.push(message!("no member was stopped{hint}", hint));
                Err(Halt::Stopped { reason, details })
            }
            staged => staged.map(drop),
        }
    }

    /// Whether this helper pod exists but still waits to start, for example for a node or an image.
    async fn is_waiting_to_start(&self, pod: &ObjectKey) -> bool {
        matches!(self.world.object(pod).await.found().map(progress), Some(Progress::Waits(_)))
    }

    /// Fails if the holder pod no longer has the staged snapshot, so that the members are not stopped for nothing.
    /// The check is skipped if the journal already has a restored, unused data directory.
    pub(super) async fn require_snapshot_staged(&mut self, key: &ObjectKey) -> Result<(), Halt> {
        if self.journal.dormant_clusters.values().any(|dormant| dormant.is_new) {
            return Ok(());
        }
        let pod = self
            .read_live_object(key)
            .await?
            .filter(|pod| pod.body.pointer("/metadata/deletionTimestamp").is_none());
        let what = match pod.as_ref().map(progress) {
            Some(Progress::Holds | Progress::Done) => return Ok(()),
            Some(Progress::Evicted(how)) => how,
            Some(_) => "no longer has the snapshot".to_owned(),
            None => "was deleted or evicted".to_owned(),
        };
        Err(Halt::with_details(
            format!("{} {what}", key.name),
            ["no member was stopped; run `apply` to transfer the snapshot again"],
        ))
    }

    /// Returns the snapshot that the user asked to restore or, as in a recovery, the snapshot that this run saved.
    /// Fails if there is neither.
    pub(super) fn snapshot_to_restore(&self) -> Result<SnapshotFile, Halt> {
        let run = self.journal.run.as_ref();
        match (
            run.and_then(|run| Some(run.resolved_intent.restore.clone()?.source)),
            run.and_then(|run| run.snapshot.clone()),
        ) {
            (Some(RestoreSource::Snapshot { sha256, path, .. }), _)
            | (_, Some(Snapshot { sha256, path, .. })) => Ok(SnapshotFile { sha256, path }),
            _ => Err(Halt::because("there is no saved snapshot to restore")),
        }
    }

    /// Restores a snapshot into a new data directory and records it, unless an earlier run has already done so.
    ///
    /// If `snapshot` is `None`, the snapshot is looked up in the journal. The restorer pod reads the snapshot from the
    /// holder pod, if the holder still has it.
    pub(super) async fn restore(
        &mut self,
        snapshot: Option<&SnapshotFile>,
        pvc: &Object,
        pod: &Object,
    ) -> Result<(), Halt> {
        let file = snapshot.cloned().map_or_else(|| self.snapshot_to_restore(), Ok)?;
        if !self.has_restored_data_dir(&file.sha256).await? {
            let pvc_uid = self.prepare_restore_pvc(pvc).await?;
            let mut pod = for_snapshot(pod.clone(), &file.sha256);
            if let Some(held) = self.read_live_object(&holder_pod_key(self.names)).await?
                && is_of_use(&held, &pod, SNAPSHOT_LABEL)
                && progress(&held) == Progress::Holds
            {
                pod = with_snapshot_from_holder(pod, &held);
            }
            let restored = self.deliver_snapshot(pod, &file, Task::Restore).await;
            // The holder's volume and the first member's volume might not be usable from the same node. Delete the
            // holder, so that the next run sends the snapshot again.
            if matches!(restored, Err(Halt::Stopped { .. }))
                && self.is_waiting_to_start(&restorer(self.names)).await
            {
                self.delete_helper_pod(&holder_pod_key(self.names)).await?;
            }
            let uid = restored?;
            self.record_restored_data_dir(restored_data_dir(&uid), &file.sha256, pvc_uid).await?;
        }
        // Neither pod writes to the restored data directory any more, so the first member need not wait until they
        // are gone.
        for key in [restorer(self.names), holder_pod_key(self.names)] {
            self.delete_helper_pod(&key).await?;
        }
        // The restore took a while, and someone may have started members meanwhile.
        for precondition in self.preconditions.clone() {
            self.require_precondition(&precondition).await?;
        }
        Ok(())
    }

    /// Whether this snapshot was restored into a data directory that is still unused. Returns false if the first
    /// member's PVC has been deleted or recreated since.
    pub(super) async fn has_restored_data_dir(&mut self, sha256: &str) -> Result<bool, Halt> {
        let Some(pvc) = self.read_member_pvc(0).await? else { return Ok(false) };
        let has_snapshot = |dormant: &DormantCluster| {
            dormant.bootstrap.as_ref().is_some_and(|bootstrap| {
                dormant.is_new
                    && bootstrap.snapshot.as_deref() == Some(sha256)
                    && bootstrap.pvc_uid.as_ref() == Some(&pvc.uid)
            })
        };
        Ok(self.journal.dormant_clusters.values().any(has_snapshot))
    }

    /// Returns the UID of the first member's PVC, creating the PVC if it is missing. Before creating the PVC, deletes
    /// any leftover restorer pod, because that pod's work was lost with the old PVC.
    async fn prepare_restore_pvc(&mut self, pvc: &Object) -> Result<Option<String>, Halt> {
        if let Some(existing) = self.read_member_pvc(0).await? {
            return Ok(Some(existing.uid));
        }
        let restorer = restorer(self.names);
        if let Some(uid) = self.delete_helper_pod(&restorer).await? {
            self.wait_until_deleted(&restorer, &uid).await?;
        }
        self.ensure_first_pvc(pvc).await?;
        Ok(self.read_member_pvc(0).await?.map(|created| created.uid))
    }

    /// Creates the first member's PVC, unless it exists.
    pub(super) async fn ensure_first_pvc(&mut self, pvc: &Object) -> Result<(), Halt> {
        self.retry_transient_failures(SOON, async |run| {
            if run.read_member_pvc(0).await?.is_some() {
                return Ok(Ok(()));
            }
            Ok(run.world.create(pvc).await)
        })
        .await
    }

    /// Records a restored data directory in the journal as a new, unused cluster. Any earlier unused cluster is
    /// dropped from the journal. Fails if the first member's PVC no longer has `pvc_uid`.
    async fn record_restored_data_dir(
        &mut self,
        data_dir: String,
        sha256: &str,
        pvc_uid: Option<String>,
    ) -> Result<(), Halt> {
        let pvc = self.read_member_pvc(0).await?;
        if pvc.as_ref().is_none_or(|pvc| Some(&pvc.uid) != pvc_uid.as_ref()) {
            let name = self.names.pvc(0).name;
            self.delete_helper_pod(&restorer(self.names)).await?;
            return Err(Halt::because(format!(
                "PVC `{name}` was deleted while the snapshot was restored to it"
            )));
        }
        let bootstrap =
            BootstrapRecord { started_at: self.world.now(), pvc_uid, snapshot: Some(sha256.to_owned()) };
        let restored =
            DormantCluster { is_new: true, bootstrap: Some(bootstrap), ..DormantCluster::default() };
        // Also record the current data directory, or no run could roll back to it. A destroyed stack has no bootstrap
        // ConfigMap, but its PVC annotations may still name the directory.
        let live = self.read_live_object(&self.names.bootstrap()).await?;
        let in_use = live.as_ref().and_then(bootstrap_data_dir).or_else(|| pvc.as_ref()?.data_dir.as_deref());
        let was_used = self.journal.cluster_id.is_some() || self.journal.bootstrap.is_some();
        let in_use = in_use.or(was_used.then(|| self.names.default_data_dir()));
        self.journal.data_dir = self.journal.data_dir.take().or(in_use.map(str::to_owned));
        self.journal.dormant_clusters.retain(|_, dormant| !dormant.is_new);
        self.journal.dormant_clusters.insert(data_dir, restored);
        self.write_journal().await
    }

    /// Returns the data directory that members should use. A newly restored directory takes priority over the
    /// directory named in `live`, the bootstrap ConfigMap.
    pub(super) fn data_dir_to_use(&self, live: Option<&Object>) -> Option<String> {
        let new = self
            .journal
            .dormant_clusters
            .iter()
            .find(|(_, dormant)| dormant.is_new)
            .map(|(data_dir, _)| data_dir.clone());
        new.or_else(|| live.and_then(bootstrap_data_dir).map(str::to_owned))
    }

    /// Switches the journal to the data directory named in the bootstrap ConfigMap. If that directory holds a dormant
    /// cluster, that cluster becomes active and the previously active cluster becomes dormant. The caller writes the
    /// journal.
    pub(super) fn switch_journal_data_dir(&mut self, bootstrap_data_dir: Option<String>) {
        let Some(data_dir) = bootstrap_data_dir else { return };
        self.journal.follow_bootstrap(&data_dir);
        self.journal.use_data_dir(&data_dir);
        self.journal.set_previous_to_last_served_directory(&self.volumes.record.served);
        // A recreated journal has no record of the directory.
        if self.journal.data_dir.is_none() && data_dir != self.names.default_data_dir() {
            self.journal.data_dir = Some(data_dir);
        }
    }

    pub(super) async fn read_bootstrap_data_dir(&mut self) -> Result<Option<String>, Halt> {
        let bootstrap = self.read_live_object(&self.names.bootstrap()).await?;
        Ok(bootstrap.and_then(|live| bootstrap_data_dir(&live).map(str::to_owned)))
    }
}
