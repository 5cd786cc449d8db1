//! Stops all members, and restores a snapshot into a new folder on the first one's volume.
//!
//! The snapshot is complete in its folder, and recorded in the journal, before any member looks
//! there. Members look there once the bootstrap ConfigMap names the folder, which is one write.

use super::{
    Failure, Halt, Run, World,
    until::{Probe, SOON, or_later},
};
use crate::{
    desired::{ORDINALS, SNAPSHOT_LABEL, data_folder, for_snapshot, restored_folder, restorer},
    plan::{Expects, Plan, SnapshotFile},
    value::object::{Object, ObjectKey},
    world::{
        observed::{Conflict, DormantCluster, journal::BootstrapRecord},
        rules::{
            leftovers::abandons_restore,
            restorer::{Progress, progress},
        },
    },
};

impl<W: World> Run<'_, W> {
    /// Lowers the replicas to zero, although etcd lists the members.
    pub(super) async fn stop_members(
        &mut self,
        object: &Object,
        expects: &Expects,
        take: &[Conflict],
    ) -> Result<(), Halt> {
        for ordinal in 0..ORDINALS {
            self.disarm_stop_hook(ordinal).await?;
        }
        self.repeated(SOON, async |run| {
            let live = run.expected(object, expects).await?;
            let uid = live.as_ref().and_then(Object::uid);
            let version = live.as_ref().and_then(Object::resource_version);
            Ok(run.world.apply(object, uid, version, take).await)
        })
        .await
    }

    /// Deletes the pod of a restore that was given up, which would keep the first member's volume.
    pub(super) async fn end_former_restore(&mut self, plan: &Plan) -> Result<(), Halt> {
        if abandons_restore(&self.journal, &plan.steps) { self.end_restorer().await } else { Ok(()) }
    }

    async fn end_restorer(&mut self) -> Result<(), Halt> {
        let key = restorer(self.names);
        match self.look(&key).await?.and_then(|found| found.uid().map(str::to_owned)) {
            Some(uid) => self.end_pod(&key, &uid).await,
            None => Ok(()),
        }
    }

    /// Restores the snapshot, unless that is done.
    pub(super) async fn restore(
        &mut self,
        snapshot: Option<&SnapshotFile>,
        claim: &Object,
        pod: &Object,
    ) -> Result<(), Halt> {
        let saved = self.journal.run.as_ref().and_then(|run| run.snapshot.clone());
        let saved = saved.map(|saved| SnapshotFile { sha256: saved.sha256, path: saved.path });
        let Some(file) = snapshot.cloned().or(saved) else {
            return Err(Halt::because("no snapshot was saved to restore"));
        };
        if self.restored(&file.sha256).await?.is_none() {
            self.claim_exists(claim).await?;
            let folder = self.restore_with(&for_snapshot(pod.clone(), &file.sha256), &file).await?;
            self.record_restored(folder, &file.sha256).await?;
        }
        self.end_restorer().await?;
        // That took a while, and members may have been started since.
        for guard in self.guards.clone() {
            self.guard(&guard).await?;
        }
        Ok(())
    }

    /// The folder with this snapshot that no member has used yet, on the volume that is there.
    async fn restored(&mut self, sha256: &str) -> Result<Option<String>, Halt> {
        let Some(claim) = self.claim(0).await? else { return Ok(None) };
        let is_it = |(_, one): &(&String, &DormantCluster)| {
            let founding = one.founding.as_ref().filter(|_| one.is_new);
            founding.is_some_and(|founding| {
                founding.snapshot.as_deref() == Some(sha256)
                    && founding.claim_uid.as_ref() == Some(&claim.uid)
            })
        };
        Ok(self.journal.set_aside.iter().find(is_it).map(|(folder, _)| folder.clone()))
    }

    async fn claim_exists(&mut self, claim: &Object) -> Result<(), Halt> {
        self.repeated(SOON, async |run| {
            if run.claim(0).await?.is_some() {
                return Ok(Ok(()));
            }
            Ok(run.world.create(claim).await)
        })
        .await
    }

    /// Runs the pod to its end, and returns the folder that it restored into.
    async fn restore_with(&mut self, pod: &Object, file: &SnapshotFile) -> Result<String, Halt> {
        // The stack file may have been corrected since an earlier run created it.
        if let Some(found) = self.look(&pod.key).await?
            && matches!(progress(&found), Progress::Waits(_))
        {
            self.end_pod(&pod.key, found.uid().unwrap_or_default()).await?;
        }
        let (name, mut is_sent) = (&pod.key.name, false);
        self.until_nothing_lacks(async |run| {
            let Some(found) = run.restoring_pod(pod).await? else { return Ok(Probe::Again) };
            let uid = found.uid().unwrap_or_default();
            Ok(match progress(&found) {
                Progress::Done => Probe::Done(restored_folder(uid)),
                Progress::Failed(why) => {
                    run.end_pod(&pod.key, uid).await?;
                    return Err(Halt::because(format!("the snapshot could not be restored: {why}")));
                }
                Progress::Restores => Probe::NotYet(format!("{name} to restore the snapshot")),
                Progress::Waits(why) => Probe::NotYet(format!("{name} to start{why}")),
                Progress::Receives => {
                    let missing = format!("{name} to receive the snapshot");
                    run.say(missing.clone());
                    let is_first =
                        or_later(run.world.send_snapshot(&pod.key, file).await)?.is_ok() && !is_sent;
                    is_sent |= is_first;
                    // Sending a large one may take all of the time.
                    if is_first { Probe::Progress(missing) } else { Probe::NotYet(missing) }
                }
            })
        })
        .await
    }

    /// The live pod that restores this snapshot. If there is none yet, does the next thing for it.
    async fn restoring_pod(&mut self, pod: &Object) -> Result<Option<Object>, Halt> {
        let Some(found) = self.look(&pod.key).await? else {
            return match self.world.create(pod).await {
                Ok(()) | Err(Failure::Unknown(_) | Failure::Stale(_)) => {
                    self.pause(SOON).await.map(|()| None)
                }
                Err(failure) => Err(failure.into()),
            };
        };
        let is_leaving = found.body.pointer("/metadata/deletionTimestamp").is_some();
        if is_leaving || found.label(SNAPSHOT_LABEL) != pod.label(SNAPSHOT_LABEL) {
            self.end_pod(&pod.key, found.uid().unwrap_or_default()).await?;
            return Ok(None);
        }
        Ok(Some(found))
    }

    /// Deletes the pod, and waits until it is gone: until then it may use the volume.
    async fn end_pod(&mut self, key: &ObjectKey, uid: &str) -> Result<(), Halt> {
        self.delete(key, uid).await?;
        self.gone(key, uid).await
    }

    async fn record_restored(&mut self, folder: String, sha256: &str) -> Result<(), Halt> {
        let claim = self.claim(0).await?;
        let claim_uid = claim.as_ref().map(|claim| claim.uid.clone());
        let founding =
            BootstrapRecord { started_at: self.world.now(), claim_uid, snapshot: Some(sha256.to_owned()) };
        let restored = DormantCluster { is_new: true, founding: Some(founding), ..DormantCluster::default() };
        // The folder that it replaces must be known to return to it. A stack that was destroyed has
        // no bootstrap list, but may have its claims.
        let live = self.look(&self.names.bootstrap()).await?;
        let in_use = live.as_ref().and_then(data_folder).or_else(|| claim.as_ref()?.folder.as_deref());
        let in_use = in_use.or(self.journal.cluster_id.map(|_| self.names.data_folder()));
        self.journal.folder = self.journal.folder.take().or(in_use.map(str::to_owned));
        self.journal.set_aside.retain(|_, one| !one.is_new);
        self.journal.set_aside.insert(folder, restored);
        self.write_journal().await
    }

    /// The folder that members are to use: a new one with a snapshot, or the one that they use.
    pub(super) fn folder(&self, live: Option<&Object>) -> Option<String> {
        let new = self.journal.set_aside.iter().find(|(_, one)| one.is_new).map(|(folder, _)| folder.clone());
        new.or_else(|| live.and_then(data_folder).map(str::to_owned))
    }

    /// Makes the journal be about the cluster whose data members use.
    pub(super) async fn follow_folder(&mut self) -> Result<(), Halt> {
        let key = self.names.bootstrap();
        let Some(folder) = self.look(&key).await?.and_then(|live| data_folder(&live).map(str::to_owned))
        else {
            return Ok(());
        };
        self.journal.use_folder(&folder);
        // A new journal does not know of an earlier restore.
        if self.journal.folder.is_none() && folder != self.names.data_folder() {
            self.journal.folder = Some(folder);
        }
        Ok(())
    }
}
