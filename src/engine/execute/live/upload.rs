//! Decides from a run's route when a snapshot goes to the bucket, and what happens if it cannot. `backup::to_bucket`
//! does the transfers.

use super::{LiveWorld, snapshots::refused};
use crate::{
    backup::{
        Stored,
        detour::Detour,
        snapshot::{Confirmed, SavedSnapshot},
        store::{self, Location},
    },
    clients::progress::report,
    desired::{Saving, snapshot_pod_key},
    engine::execute::{Failure, World as _, update_journal},
    value::{
        message::{Message, message},
        route::{Fallback, Route},
        transfer::Update,
    },
};

impl LiveWorld {
    /// Runs a pod that saves a snapshot of the member `via` to the bucket. Returns `None` if the pod failed,
    /// in which case this and all later snapshots go through this machine. Fails if a detour would not help.
    pub(super) async fn save_by_pod(
        &self,
        via: usize,
        confirmed: Confirmed,
        fallback: Fallback,
    ) -> Result<Option<Stored>, Failure> {
        let pods = self.helper_pod_runner();
        let stack = &self.desired.stack;
        let bytes = u64::try_from(self.status(via).await?.db_size).unwrap_or(stack.etcd.quota);
        let has_quorum = confirmed == Confirmed::ByQuorum;
        let saving = Saving { ordinal: via, bytes, has_quorum, is_proven: false };
        let pod = snapshot_pod_key(&self.names);
        let mut detour = Detour::new(stack, fallback);
        let saved = pods.save_by_pod_or_detour(pod.clone(), saving, self.snapshots.idle_timeout, &mut detour);
        let stored = self.delete_pod_then_run(&pod, saved).await?.map_err(|error| {
            let advice = || {
                message!(
                    "{error}; `--snapshot-dir` saves the snapshot on this machine instead",
                    error = error.to_string()
                )
            };
            refused(detour.fatal_error().unwrap_or_else(advice))
        })?;
        if stored.is_none() {
            self.set_snapshot_route(Route::ThroughHere(fallback)).await;
            *self.snapshots.detour.lock().await = Some(detour);
        }
        Ok(stored)
    }

    /// Uploads a local snapshot if its route requires that, and returns its final location.
    pub(super) async fn upload_if_required(&self, saved: &SavedSnapshot) -> Result<Location, Failure> {
        let route = *self.snapshots.route.lock().await;
        match route {
            Route::Local => Ok(Location::Local(saved.path.clone())),
            Route::AfterOutage | Route::InsteadOfBucket => {
                if route == Route::AfterOutage {
                    self.snapshots.postponed.lock().await.push(saved.clone());
                }
                Ok(Location::Local(
                    self.while_renewing_lock(self.keep_locally(saved, self.snapshot_dir()?)).await?,
                ))
            }
            Route::Uploaded => self.while_renewing_lock(self.upload_for_guard(saved)).await,
            Route::ByPod(fallback) | Route::ThroughHere(fallback) => {
                let mut detour = self.snapshots.detour.lock().await;
                self.upload_by_detour(
                    detour.get_or_insert_with(|| Detour::new(&self.desired.stack, fallback)),
                    saved,
                )
                .await
            }
        }
    }

    /// Uploads the snapshots that were saved while the cluster was down. They stay on this machine if the bucket has
    /// already failed this run, or if `is_cluster_back` is false.
    pub(crate) async fn upload_postponed(&self, is_cluster_back: bool) -> Result<(), Failure> {
        let stack = &self.desired.stack;
        let mut detour = self.snapshots.detour.lock().await;
        for saved in self.snapshots.postponed.lock().await.drain(..) {
            let detour = detour.get_or_insert_with(|| Detour::new(stack, Fallback::KeepLocal));
            match &*self.snapshots.failed_note.lock().await {
                Some(why) => detour.give_up(why.clone()),
                None if !is_cluster_back => detour.give_up("the run has not finished".into()),
                None => {}
            }
            if let Location::Bucket(address) = self.upload_by_detour(detour, &saved).await? {
                update_journal(self, |journal| {
                    let recorded = journal.run.as_mut().and_then(|run| run.snapshot.as_mut());
                    if let Some(recorded) = recorded.filter(|recorded| recorded.sha256 == saved.sha256) {
                        recorded.path = address.to_string();
                    }
                })
                .await?;
            }
        }
        Ok(())
    }

    /// Returns a warning if any snapshot was meant for the bucket but could not be uploaded.
    pub(crate) async fn describe_failed_uploads(&self) -> Option<Message> {
        self.snapshots.detour.lock().await.as_ref()?.warning()
    }

    /// Uploads a local snapshot. If every carrier fails, the route's fallback decides whether the run fails or continues
    /// with only the local file.
    async fn upload_by_detour(
        &self,
        detour: &mut Detour,
        saved: &SavedSnapshot,
    ) -> Result<Location, Failure> {
        let pods = self.helper_pod_runner();
        let is_encrypted = self.keys_for_local_snapshots().await.is_some();
        let uploaded = pods.upload(saved, self.snapshots.idle_timeout, detour);
        if let Some(location) = self.delete_pod_then_run(&snapshot_pod_key(&self.names), uploaded).await? {
            let copy = if is_encrypted {
                "no local copy will remain".to_owned()
            } else {
                format!("a local copy remains: {}", saved.path.display())
            };
            report(Update::Note(format!("the snapshot was uploaded from this machine, and {copy}")));
            return Ok(location);
        }
        if let Some(why) = detour.fatal_error() {
            return Err(refused(why));
        }
        let kept = self.while_renewing_lock(self.keep_locally(saved, self.snapshot_dir()?)).await?;
        detour.record_local_only(&kept.to_string_lossy());
        let how = if is_encrypted { ", encrypted to `backup.encrypt_to`" } else { "" };
        report(Update::Note(format!(
            "the snapshot cannot be uploaded to the bucket, so it stays on this machine{how}"
        )));
        Ok(Location::Local(kept))
    }

    /// Uploads a guard's snapshot to the bucket. The guard's local storage is ephemeral, so a failed upload
    /// is an error.
    async fn upload_for_guard(&self, saved: &SavedSnapshot) -> Result<Location, Failure> {
        // Delete the file even if the upload fails, because there is only room for one snapshot.
        let file = tempfile::TempPath::try_from_path(&saved.path).map_err(refused)?;
        let stored = Box::pin(store::upload(&file, &self.desired.stack)).await;
        stored.map_err(|error| {
            refused(message!("the snapshot was not stored: {error}", error = error.message()))
        })
    }
}
