//! Brings a snapshot into the cluster, stops all members, and restores the snapshot into a new folder on the first
//! member's volume.
//!
//! Two helper pods do the work. The *holder* gets and verifies the snapshot while the members still serve, which is
//! called *staging*. The *restorer* writes the new folder once they have stopped.
//!
//! The snapshot is complete in its folder, and recorded in the journal, before any member looks there. Members look
//! there once the bootstrap ConfigMap names the folder, which is one write.
//!
//! For example, the members use `data`, and a run restores into `data-7`. If the run is killed before that write,
//! the ConfigMap still names `data`, and the next run finds `data-7` in the journal and need not restore again.
//! After the write, `follow_folder` makes `data-7` the journal's folder, and the cluster in `data` dormant.

use super::{Halt, Run, World, until::SOON};
use crate::{
    desired::{
        ORDINALS, SNAPSHOT_LABEL, data_folder, for_snapshot, from_holder, holder, is_job_of, restored_folder,
        restorer, saver, volume_reader,
    },
    plan::{Expects, Plan, SnapshotFile},
    value::object::{Object, ObjectKey},
    world::{
        observed::{
            Conflict, DormantCluster,
            journal::{BootstrapRecord, Snapshot, Source},
        },
        rules::{
            leftovers::abandons_restore,
            restorer::{Progress, Task, is_of_use, progress},
        },
    },
};

impl<W: World> Run<'_, W> {
    /// Stops all members: applies the StatefulSet with zero replicas, although etcd lists the members. Disarms the
    /// pods' stop hooks first, which could take members out of the cluster.
    pub(super) async fn stop_members(
        &mut self,
        object: &Object,
        expects: &Expects,
        take: &[Conflict],
    ) -> Result<(), Halt> {
        for ordinal in 0..ORDINALS {
            self.disarm_stop_hook(ordinal).await?;
        }
        // The leader would wait seven seconds to hand over to a member that is stopping too, so a restore deletes
        // the pods with a short grace period. The kubelet goes by the first grace period that it is given, so this
        // comes before the scaling.
        if self.journal.run.as_ref().is_some_and(|run| run.intended.restore.is_some()) {
            self.expected(object, expects).await?;
            drop(self.world.hurry_members().await);
        }
        self.repeated(SOON, async |run| {
            let live = run.expected(object, expects).await?;
            let uid = live.as_ref().and_then(Object::uid);
            let version = live.as_ref().and_then(Object::resource_version);
            Ok(run.world.apply(object, uid, version, take).await)
        })
        .await
    }

    /// Deletes the helper pods that an interrupted run has left and that this run does not need, and waits until
    /// they are gone. The pods of an abandoned restore would keep the first member's volume in use.
    pub(super) async fn end_former_pods(&mut self, plan: &Plan) -> Result<(), Halt> {
        let mut leftovers = Vec::new();
        if self.journal.unfinished().is_some() {
            leftovers.extend([saver(self.names), volume_reader(self.names)]);
        }
        if abandons_restore(&self.journal, &plan.steps) {
            leftovers.extend([restorer(self.names), holder(self.names)]);
        }
        for key in leftovers {
            if let Some(uid) = self.delete_job(&key).await? {
                self.gone(&key, &uid).await?;
            }
        }
        Ok(())
    }

    /// Deletes a helper pod, and returns its uid; `None` if the pod does not exist, or lacks this stack's labels.
    async fn delete_job(&mut self, key: &ObjectKey) -> Result<Option<String>, Halt> {
        let pod = self.look(key).await?.filter(|pod| is_job_of(self.names, pod));
        let Some(uid) = pod.as_ref().and_then(Object::uid) else { return Ok(None) };
        self.delete(key, uid).await?;
        Ok(Some(uid.to_owned()))
    }

    /// Brings the snapshot into the holder while the members still run, so that a snapshot that cannot be read
    /// costs no downtime. Does nothing if an earlier run has already restored the snapshot.
    pub(super) async fn stage_snapshot(&mut self, file: &SnapshotFile, pod: &Object) -> Result<(), Halt> {
        if self.restored(&file.sha256).await?.is_some() {
            return Ok(());
        }
        match self.deliver(for_snapshot(pod.clone(), &file.sha256), file, Task::Hold).await {
            Err(Halt::Stopped { reason, mut details }) => {
                let way_out = if self.cannot_start(&pod.key).await {
                    "; if that pod cannot run beside the members, add `--stop-first`"
                } else {
                    ""
                };
                details.push(format!("no member was stopped{way_out}"));
                Err(Halt::Stopped { reason, details })
            }
            staged => staged.map(drop),
        }
    }

    /// Whether this helper pod exists but still waits to start, for example for a node or an image.
    async fn cannot_start(&self, pod: &ObjectKey) -> bool {
        matches!(self.world.object(pod).await.found().map(progress), Some(Progress::Waits(_)))
    }

    /// Fails if the holder has lost the snapshot since it was staged, so that no member is stopped in vain. The
    /// holder is not checked if the journal has a restored folder that no member has used yet.
    pub(super) async fn still_staged(&mut self, key: &ObjectKey) -> Result<(), Halt> {
        if self.journal.set_aside.values().any(|dormant| dormant.is_new) {
            return Ok(());
        }
        let pod =
            self.look(key).await?.filter(|pod| pod.body.pointer("/metadata/deletionTimestamp").is_none());
        let what = match pod.as_ref().map(progress) {
            Some(Progress::Holds | Progress::Done) => return Ok(()),
            Some(Progress::Evicted(how)) => how,
            Some(_) => "no longer has the snapshot".to_owned(),
            None => "was deleted or evicted".to_owned(),
        };
        Err(Halt::Stopped {
            reason: format!("{} {what}", key.name),
            details: vec!["no member was stopped; `apply` brings the snapshot in again".to_owned()],
        })
    }

    /// The snapshot to restore: the one that the run was asked for, or else the one that the run has saved, as in a
    /// recovery. Fails if there is neither.
    pub(super) fn to_restore(&self) -> Result<SnapshotFile, Halt> {
        let run = self.journal.run.as_ref();
        match (
            run.and_then(|run| Some(run.intended.restore.clone()?.source)),
            run.and_then(|run| run.snapshot.clone()),
        ) {
            (Some(Source::Snapshot { sha256, path, .. }), _) | (_, Some(Snapshot { sha256, path, .. })) => {
                Ok(SnapshotFile { sha256, path })
            }
            _ => Err(Halt::because("no snapshot was saved to restore")),
        }
    }

    /// Restores a snapshot into a new folder and records that folder, unless an earlier run has done so. With
    /// `None`, `to_restore` says which snapshot. The restorer reads from the holder, if the holder still has the
    /// snapshot.
    pub(super) async fn restore(
        &mut self,
        snapshot: Option<&SnapshotFile>,
        claim: &Object,
        pod: &Object,
    ) -> Result<(), Halt> {
        let file = snapshot.cloned().map_or_else(|| self.to_restore(), Ok)?;
        if self.restored(&file.sha256).await?.is_none() {
            let claim_uid = self.claim_to_restore_to(claim).await?;
            let mut pod = for_snapshot(pod.clone(), &file.sha256);
            if let Some(held) = self.look(&holder(self.names)).await?
                && is_of_use(&held, &pod, SNAPSHOT_LABEL)
                && progress(&held) == Progress::Holds
            {
                pod = from_holder(pod, &held);
            }
            let restored = self.deliver(pod, &file, Task::Restore).await;
            // The holder's volume and the first member's may not fit on one node. Without the holder, the next run
            // sends the snapshot again.
            if matches!(restored, Err(Halt::Stopped { .. })) && self.cannot_start(&restorer(self.names)).await
            {
                self.delete_job(&holder(self.names)).await?;
            }
            let uid = restored?;
            self.record_restored(restored_folder(&uid), &file.sha256, claim_uid).await?;
        }
        // Neither pod writes to the restored folder any more, so the first member need not wait until they are
        // gone.
        for key in [restorer(self.names), holder(self.names)] {
            self.delete_job(&key).await?;
        }
        // The restore took a while, and someone may have started members meanwhile.
        for precondition in self.preconditions.clone() {
            self.precondition(&precondition).await?;
        }
        Ok(())
    }

    /// The folder into which this snapshot was restored, if no member has used that folder yet. `None` if there is
    /// no such folder, or if the first member's claim is no longer the claim that it was restored to.
    pub(super) async fn restored(&mut self, sha256: &str) -> Result<Option<String>, Halt> {
        let Some(claim) = self.claim(0).await? else { return Ok(None) };
        let has_snapshot = |(_, dormant): &(&String, &DormantCluster)| {
            dormant.founding.as_ref().is_some_and(|founding| {
                dormant.is_new
                    && founding.snapshot.as_deref() == Some(sha256)
                    && founding.claim_uid.as_ref() == Some(&claim.uid)
            })
        };
        Ok(self.journal.set_aside.iter().find(has_snapshot).map(|(folder, _)| folder.clone()))
    }

    /// Creates the first member's claim if it is missing, and returns its uid. A restorer that an earlier run has left
    /// is deleted first in that case, because what it has written was lost with the old claim.
    async fn claim_to_restore_to(&mut self, claim: &Object) -> Result<Option<String>, Halt> {
        if let Some(existing) = self.claim(0).await? {
            return Ok(Some(existing.uid));
        }
        let restorer = restorer(self.names);
        if let Some(uid) = self.delete_job(&restorer).await? {
            self.gone(&restorer, &uid).await?;
        }
        self.claim_exists(claim).await?;
        Ok(self.claim(0).await?.map(|created| created.uid))
    }

    /// Creates the first member's claim, unless it exists.
    pub(super) async fn claim_exists(&mut self, claim: &Object) -> Result<(), Halt> {
        self.repeated(SOON, async |run| {
            if run.claim(0).await?.is_some() {
                return Ok(Ok(()));
            }
            Ok(run.world.create(claim).await)
        })
        .await
    }

    /// Records a restored folder as a dormant cluster that no member has used yet, in place of any earlier such
    /// folder. Fails if the first member's claim is no longer the one with `claim_uid`.
    async fn record_restored(
        &mut self,
        folder: String,
        sha256: &str,
        claim_uid: Option<String>,
    ) -> Result<(), Halt> {
        let claim = self.claim(0).await?;
        if claim.as_ref().is_none_or(|claim| Some(&claim.uid) != claim_uid.as_ref()) {
            let name = self.names.claim(0).name;
            self.delete_job(&restorer(self.names)).await?;
            return Err(Halt::because(format!(
                "PVC `{name}` was deleted while the snapshot was restored to it"
            )));
        }
        let founding =
            BootstrapRecord { started_at: self.world.now(), claim_uid, snapshot: Some(sha256.to_owned()) };
        let restored = DormantCluster { is_new: true, founding: Some(founding), ..DormantCluster::default() };
        // The journal must also have the folder that is replaced, or no run could return to it. A stack that was
        // destroyed has no bootstrap list, but its claims may still name that folder.
        let live = self.look(&self.names.bootstrap()).await?;
        let in_use = live.as_ref().and_then(data_folder).or_else(|| claim.as_ref()?.folder.as_deref());
        let was_used = self.journal.cluster_id.is_some() || self.journal.founding.is_some();
        let in_use = in_use.or(was_used.then(|| self.names.data_folder()));
        self.journal.folder = self.journal.folder.take().or(in_use.map(str::to_owned));
        self.journal.set_aside.retain(|_, dormant| !dormant.is_new);
        self.journal.set_aside.insert(folder, restored);
        self.write_journal().await
    }

    /// The folder that members are to use: a restored folder that no member has used yet, or else the folder that
    /// the `live` bootstrap ConfigMap names. `None` if there is neither.
    pub(super) fn folder(&self, live: Option<&Object>) -> Option<String> {
        let new = self
            .journal
            .set_aside
            .iter()
            .find(|(_, dormant)| dormant.is_new)
            .map(|(folder, _)| folder.clone());
        new.or_else(|| live.and_then(data_folder).map(str::to_owned))
    }

    /// Makes the journal describe the cluster in the folder that the bootstrap ConfigMap names. If that cluster was
    /// dormant, it swaps places with the current cluster. The caller writes the journal.
    pub(super) fn follow_folder(&mut self, bootstrap_folder: Option<String>) {
        let Some(folder) = bootstrap_folder else { return };
        self.journal.use_folder(&folder);
        self.journal.return_to_served(&self.volumes.record.served);
        // A new journal does not know of an earlier restore.
        if self.journal.folder.is_none() && folder != self.names.data_folder() {
            self.journal.folder = Some(folder);
        }
    }

    pub(super) async fn folder_of_bootstrap(&mut self) -> Result<Option<String>, Halt> {
        let bootstrap = self.look(&self.names.bootstrap()).await?;
        Ok(bootstrap.and_then(|live| data_folder(&live).map(str::to_owned)))
    }
}
