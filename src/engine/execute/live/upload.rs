//! Gets a snapshot into the bucket when the plan says that it will be stored there.
//!
//! If possible, a pod takes the snapshot straight from a member. Otherwise the snapshot takes a *detour*: this machine
//! saves it locally, and a *carrier* then uploads the file. The carrier is either a pod or this machine.

use super::{LiveWorld, snapshots::refused};
use crate::{
    backup::{
        self, Stored,
        detour::{Carrier, Detour},
        snapshot::{Confirmed, SavedSnapshot},
        store::{self, Location, Store},
    },
    clients::progress::report,
    desired::{Saving, snapshot_pod_key},
    engine::execute::{Failure, World as _},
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
        let pods = self.helper_pod_runner()?;
        let stack = &pods.desired.stack;
        let bytes = u64::try_from(self.status(via).await?.db_size).unwrap_or(stack.etcd.quota);
        let has_quorum = confirmed == Confirmed::ByQuorum;
        let saving = Saving { ordinal: via, bytes, has_quorum, is_proven: false };
        let pod = snapshot_pod_key(&self.names);
        let mut detour = Detour::new(stack, fallback);
        let detour = match self
            .delete_pod_then_run(&pod, pods.save_by_pod(pod.clone(), saving, self.snapshots.idle_timeout))
            .await?
        {
            Ok(stored) => return Ok(Some(stored)),
            Err(backup::Error::NeedsHelp(why)) => {
                let has_credentials = Store::in_bucket(stack).is_some_and(|store| store.has_credentials());
                let first = if has_credentials { Carrier::Machine } else { Carrier::Pod };
                detour.after_download_failure(&why, first)
            }
            Err(backup::Error::NotStored(why)) => {
                detour.record_pod_upload_failure(&why);
                detour
            }
            Err(error) => {
                return Err(refused(format!(
                    "{error}; `--snapshot-dir` saves the snapshot on this machine instead"
                )));
            }
        };
        if let Some(why) = detour.fatal_error() {
            return Err(refused(why));
        }
        // Only a pod has failed so far, and its error is foreign text anyway.
        report(Update::Note(format!(
            "the snapshot goes through this machine, because {}",
            detour.describe_failures().text()
        )));
        self.set_snapshot_route(Route::ThroughHere(fallback)).await;
        *self.snapshots.detour.lock().await = Some(detour);
        Ok(None)
    }

    /// Uploads a local snapshot if its route requires that, and returns its final location.
    pub(super) async fn upload_if_required(&self, saved: &SavedSnapshot) -> Result<Location, Failure> {
        let route = *self.snapshots.route.lock().await;
        match route {
            Route::Local => Ok(Location::Local(saved.path.clone())),
            Route::Uploaded => self.while_renewing_lock(self.upload_for_guard(saved)).await,
            Route::ByPod(fallback) | Route::ThroughHere(fallback) => {
                let pods = self.helper_pod_runner()?;
                let mut detour = self.snapshots.detour.lock().await;
                self.upload_by_detour(
                    detour.get_or_insert_with(|| Detour::new(&pods.desired.stack, fallback)),
                    saved,
                )
                .await
            }
        }
    }

    /// Returns a warning if any snapshot was meant for the bucket but could not be uploaded.
    pub(crate) async fn describe_failed_uploads(&self) -> Option<Message> {
        self.snapshots.detour.lock().await.as_ref()?.warning()
    }

    /// Tries the detour's carriers in turn until one has stored the snapshot in the bucket. If every carrier fails,
    /// the route's fallback decides whether the run fails or continues with only the local file.
    async fn upload_by_detour(
        &self,
        detour: &mut Detour,
        saved: &SavedSnapshot,
    ) -> Result<Location, Failure> {
        let pods = self.helper_pod_runner()?;
        let is_encrypted = self.keys_for_local_snapshots().await.is_some();
        while let Some(carrier) = detour.next_carrier() {
            let stored = match carrier {
                Carrier::Pod => {
                    let stored = pods.upload_through_pod(saved, self.snapshots.idle_timeout);
                    match self.delete_pod_then_run(&snapshot_pod_key(&self.names), stored).await? {
                        Ok(location) => Ok(location),
                        Err(backup::Error::NeedsHelp(why)) => Err(why.into()),
                        Err(error) => {
                            detour.record_pod_upload_failure(&error.to_string());
                            continue;
                        }
                    }
                }
                Carrier::Machine => {
                    let stored = Box::pin(store::upload(&saved.path, &pods.desired.stack));
                    self.while_renewing_lock(async { Ok(stored.await) })
                        .await?
                        .map_err(|error| error.with_help())
                }
            };
            match stored {
                Ok(location) => {
                    let copy = if is_encrypted {
                        "no local copy will remain".to_owned()
                    } else {
                        format!("a local copy remains: {}", saved.path.display())
                    };
                    report(Update::Note(format!("the snapshot was uploaded from this machine, and {copy}")));
                    return Ok(location);
                }
                Err(why) => detour.record_failure(carrier, why),
            }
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
        let stored = Box::pin(store::upload(&file, &self.helper_pod_runner()?.desired.stack)).await;
        stored.map_err(|error| {
            refused(message!("the snapshot was not stored: {error}", error = error.message()))
        })
    }
}
