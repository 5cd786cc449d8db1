//! Where a run saves its snapshots, and how it reads and sends the snapshot that it restores.
//!
//! In these modules, the *folder* is the local snapshot directory. A snapshot's *route* determines whether it
//! stays there or goes to the bucket, and whether a pod or this machine uploads it.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    time::Duration,
};

use jiff::Timestamp;
use tokio::sync::Mutex;

use super::LiveWorld;
use crate::{
    backup::{
        self, BackupSource, Stored,
        detour::Detour,
        record,
        snapshot::{self, Confirmed, Place, SavedSnapshot, encrypted, scratch},
        store::{self, Location, Store},
    },
    clients::{etcd, tunnel},
    desired::{
        RECEIVER, clear_disk_request, drill_pod, is_without_clients, listed_data_dirs, volume_lister_pod,
        with_disk,
    },
    engine::execute::{Failure, OnVolume, World as _},
    plan::SnapshotFile,
    value::{
        member::Id,
        message::{Argument, Message},
        object::{Object, ObjectKey},
        route::Route,
    },
    world::{
        observed::{Effort, Lookup, journal::Snapshot},
        rules::restorer::Task,
    },
};

/// A run's snapshot destinations, and details of the snapshots that it has saved.
pub(crate) struct SnapshotState {
    snapshot_dir: Option<PathBuf>,
    /// The route of the next snapshot.
    pub(super) route: Mutex<Route>,
    /// Whether the stack only reads its bucket, which holds another stack's backups.
    only_reads_bucket: Mutex<bool>,
    /// The remaining ways to upload a local snapshot to the bucket. `None` until a snapshot needs a detour.
    pub(super) detour: Mutex<Option<Detour>>,
    /// The local snapshots that are to be uploaded once the members are back.
    pub(super) postponed: Mutex<Vec<SavedSnapshot>>,
    /// Why this run could not leave a note in the bucket, if it has tried.
    pub(super) failed_note: Mutex<Option<Message>>,
    /// How long a pod that saves a snapshot may go without making progress.
    pub(super) idle_timeout: Duration,
    /// The sizes of the snapshots that this run has saved, by address. We keep them because this machine may
    /// have no access to the bucket.
    sizes: Mutex<BTreeMap<String, u64>>,
    /// The snapshot that this run has just saved from the `--move-in` source and verified. Client writes are blocked
    /// meanwhile, so the first transfer of this file skips the SHA-256 check to save time.
    pub(super) fresh: Mutex<Option<SnapshotFile>>,
}

impl SnapshotState {
    /// `snapshot_dir` is the local directory for snapshots. The run's `step_timeout` is the idle timeout of its pods.
    pub(crate) fn new(snapshot_dir: Option<PathBuf>, step_timeout: Duration) -> Self {
        SnapshotState {
            snapshot_dir,
            route: Route::Local.into(),
            only_reads_bucket: Mutex::default(),
            detour: Mutex::default(),
            postponed: Mutex::default(),
            failed_note: Mutex::default(),
            idle_timeout: step_timeout,
            sizes: Mutex::default(),
            fresh: Mutex::default(),
        }
    }
}

/// How the database on a volume compares with a given revision.
enum VolumeData {
    /// The database has a higher revision, and was saved as this snapshot.
    Newer(SavedSnapshot),
    NotNewer {
        revision: i64,
    },
}

pub(super) fn refused(reason: impl Argument) -> Failure {
    Failure::Refused(reason.to_message())
}

impl LiveWorld {
    /// Sets the route for all later snapshots.
    pub(crate) async fn set_snapshot_route(&self, route: Route) {
        *self.snapshots.route.lock().await = route;
    }

    /// Keeps the run from leaving notes in the stack's bucket.
    pub(crate) async fn only_read_bucket(&self) {
        *self.snapshots.only_reads_bucket.lock().await = true;
    }

    /// Returns the stack's bucket, unless it has none or only reads it.
    pub(super) async fn writable_bucket(&self) -> Option<Store<'_>> {
        let only_reads = *self.snapshots.only_reads_bucket.lock().await;
        Store::in_bucket(&self.desired.stack).filter(|_| !only_reads)
    }

    pub(super) fn snapshot_dir(&self) -> Result<&Path, Failure> {
        let snapshot_dir = self.snapshots.snapshot_dir.as_deref();
        snapshot_dir.ok_or_else(|| refused("no snapshot folder is set: choose one with --snapshot-dir"))
    }

    /// Returns the directory, namespace and stack name that determine a local snapshot's path.
    pub(super) fn place_in<'a>(&'a self, dir: &'a Path) -> Place<'a> {
        Place { dir, namespace: &self.names.namespace, stack: &self.names.stack }
    }

    /// Returns the keys to which a snapshot that stays on this machine is encrypted, or `None` if it may stay plain.
    pub(super) async fn keys_for_local_snapshots(&self) -> Option<&[String]> {
        let stack = &self.desired.stack;
        let route = *self.snapshots.route.lock().await;
        (!stack.may_keep_plain_snapshot(route)).then(|| stack.backup_public_keys())
    }

    /// Returns where to save a new snapshot that belongs in `dir`. That is the scratch directory if the snapshot may
    /// not stay plain. The run can then restore it without a private key, even after it is uploaded or encrypted.
    pub(super) async fn dir_for_plain_file(&self, dir: &Path) -> Result<PathBuf, Failure> {
        match self.keys_for_local_snapshots().await {
            Some(_) => Ok(scratch::directory_in(self.snapshot_dir()?)?),
            None => Ok(dir.to_owned()),
        }
    }

    /// Makes a new snapshot outlast this process, and returns its path in `dir`.
    pub(super) async fn keep_locally(&self, saved: &SavedSnapshot, dir: &Path) -> Result<PathBuf, Failure> {
        match self.keys_for_local_snapshots().await {
            Some(public_keys) => Ok(encrypted::save(&saved.path, dir, public_keys).await?),
            None => Ok(saved.path.clone()),
        }
    }

    /// Returns the runner for pods that save, read and verify snapshots.
    pub(super) fn helper_pod_runner(&self) -> BackupSource<'_> {
        BackupSource {
            reader: self.reader.clone(),
            writer: self.writer.clone(),
            desired: &self.desired,
            credentials: None,
        }
    }

    /// Saves a snapshot of the member `via`, following the run's route.
    ///
    /// If the route uses a pod, the pod tries first. The pod is skipped if the member is closed to clients, because
    /// the pod could not connect. If no pod saves the snapshot, this machine downloads it, and it is then uploaded if
    /// the route requires that.
    pub(super) async fn save_snapshot(&self, via: usize, confirmed: Confirmed) -> Result<Snapshot, Failure> {
        // The pod that looked for an earlier snapshot may still have the backup PVC mounted on another node.
        store::pod::end().await;
        let saved_at = self.now();
        let mut route = *self.snapshots.route.lock().await;
        if self.reader.object(&self.names.pod(via)).await.found().is_some_and(is_without_clients) {
            route = route.by_port_forward();
        }
        if let Route::ByPod(fallback) = route
            && let Some(stored) = self.save_by_pod(via, confirmed, fallback).await?
        {
            return Ok(self.journal_entry(stored, saved_at).await);
        }
        let dir = self.dir_for_plain_file(self.snapshot_dir()?).await?;
        let place = self.place_in(&dir);
        let saved = self
            .download_database(via, async |client| snapshot::save(&client, confirmed, place, saved_at).await)
            .await?;
        self.upload_and_build_journal_entry(saved, saved_at).await
    }

    /// Marks a new local snapshot, uploads it if its route requires that, and returns its journal entry.
    async fn upload_and_build_journal_entry(
        &self,
        saved: SavedSnapshot,
        saved_at: Timestamp,
    ) -> Result<Snapshot, Failure> {
        self.helper_pod_runner().mark_local_snapshot(&saved.path).await?;
        let location = self.upload_if_required(&saved).await?;
        if let Location::Local(_) = &location {
            // The run goes on without it, as it does when it cannot store the record in the bucket.
            drop(Box::pin(record::store_beside(&location, &self.reader, &self.desired)).await);
        }
        Ok(self.journal_entry(Stored { location, ..saved.into() }, saved_at).await)
    }

    /// Returns the journal entry for a stored snapshot, and remembers its size for `with_disk_for_snapshot`.
    async fn journal_entry(&self, stored: Stored, saved_at: Timestamp) -> Snapshot {
        self.snapshots.sizes.lock().await.insert(stored.location.to_string(), stored.bytes);
        stored.into_journal_record(saved_at)
    }

    /// Runs `pod`, which serves a copy of the database on a volume, and saves a snapshot of that copy if its
    /// revision is higher than `above`.
    ///
    /// Returns `OnVolume::Nothing` only if the database cannot be restored or read. Any other pod failure is
    /// an error, because it does not prove that the volume's data is lost.
    pub(super) async fn save_from_volume(
        &self,
        pod: &Object,
        cluster: Id,
        above: i64,
    ) -> Result<OnVolume, Failure> {
        let pods = self.helper_pod_runner();
        let dir = self.dir_for_plain_file(self.snapshot_dir()?).await?;
        let place = self.place_in(&dir);
        let saved_at = self.now();
        let keep = async |restored: &etcd::Client, revision: i64| {
            if revision <= above {
                return Ok(VolumeData::NotNewer { revision });
            }
            Ok(VolumeData::Newer(snapshot::save_as(restored, cluster, revision, place, saved_at).await?))
        };
        match self
            .delete_pod_then_run(&pod.key, pods.prove_volume(pod, self.snapshots.idle_timeout, keep))
            .await?
        {
            Ok(VolumeData::Newer(newer)) => {
                Ok(OnVolume::Saved(self.upload_and_build_journal_entry(newer, saved_at).await?))
            }
            Ok(VolumeData::NotNewer { revision }) => Ok(OnVolume::Older(revision)),
            Err(backup::Error::Bad(why)) => Ok(OnVolume::Nothing(why)),
            Err(backup::Error::Snapshot(error)) => Err(error.into()),
            Err(error) => Err(refused(error)),
        }
    }

    /// Lists the data directories on the first member's volume. That member is running, so there is at least one.
    pub(super) async fn list_first_volume(&self) -> Result<Vec<String>, Failure> {
        let pods = self.helper_pod_runner();
        let pod = volume_lister_pod(&self.desired.stack, &self.names);
        let finished = pods.run_pod_to_completion(&pod, Task::List, self.snapshots.idle_timeout);
        let listed = listed_data_dirs(&self.delete_pod_then_run(&pod.key, finished).await?.map_err(refused)?);
        if listed.is_empty() {
            Err(refused(format!("{} did not list the volume", pod.key.name)))
        } else {
            Ok(listed)
        }
    }

    /// Runs `work`, which creates the pod `key`, while renewing the lock. First deletes any existing pod of that name,
    /// but starts the work anyway if the deletion takes more than a minute.
    pub(super) async fn delete_pod_then_run<T>(
        &self,
        key: &ObjectKey,
        work: impl Future<Output = T>,
    ) -> Result<T, Failure> {
        let pods = self.helper_pod_runner();
        let gone = async {
            while matches!(self.reader.object(key).await, Lookup::Found(_)) {
                pods.end(key).await;
                tokio::time::sleep(Duration::from_millis(500)).await;
            }
        };
        self.while_renewing_lock(async {
            let _late = tokio::time::timeout(Duration::from_secs(60), gone).await;
            Ok(Box::pin(work).await)
        })
        .await
    }

    /// Gives the pod the disk space that it needs for this snapshot. If the snapshot's size is not known, the pod's
    /// disk limit allows for a full database, and its disk request is zero.
    pub(super) async fn with_disk_for_snapshot(&self, pod: Object, file: &SnapshotFile) -> Object {
        let stack = &self.desired.stack;
        let saved = self.snapshots.sizes.lock().await.get(&file.path).copied();
        let bytes = match (saved, Location::named(&file.path)) {
            (None, Ok(location)) => self
                .while_renewing_lock(async { Ok(Box::pin(location.size(stack)).await) })
                .await
                .ok()
                .flatten(),
            (saved, _) => saved,
        };
        store::pod::end().await;
        let mut pod = with_disk(pod, bytes.unwrap_or(stack.etcd.quota));
        if bytes.is_none() {
            clear_disk_request(&mut pod.body["spec"]);
        }
        backup::with_schedulable_disk_request(&self.reader, &pod).await
    }

    /// Checks that a restore could read the whole snapshot. Like the restore, the check runs locally or in a pod.
    ///
    /// For a stack without volumes, this machine writes the keys back, so we read them locally. Volumes are
    /// restored by a pod, so we run a drill in a pod. If no pod can fetch the snapshot or the drill fails, we
    /// fetch the file locally and check its SHA-256.
    pub(super) async fn verify_snapshot_readable(&self, file: &SnapshotFile) -> Result<(), Failure> {
        let pods = self.helper_pod_runner();
        let stack = &self.desired.stack;
        if self.names.data_in_pods {
            return self.while_renewing_lock(self.require_readable_keys(file)).await;
        }
        if let Some(pod) = self
            .fetching(&self.with_disk_for_snapshot(drill_pod(stack, &self.names, "run"), file).await, file)
            && self
                .delete_pod_then_run(
                    &pod.key,
                    pods.run_drill_in_pod(&pod, None, None, self.snapshots.idle_timeout),
                )
                .await?
                .is_ok()
        {
            return Ok(());
        }
        self.while_renewing_lock(async {
            let location = Location::named(&file.path).map_err(refused)?;
            let fetched = location.fetch_as_planned(stack, self.snapshot_dir()?, &file.sha256).await;
            let (path, sha256) = fetched.map_err(|error| refused(error.with_help()))?;
            let found = store::look_for(&path.to_string_lossy(), &sha256, stack, Effort::Quick).await;
            found
                .found()
                .copied()
                .ok_or_else(|| refused(format!("`{}` is missing or has changed", path.display())))
        })
        .await
    }

    /// Sends a snapshot from this machine to the waiting pod. A snapshot or point-in-time backup in a bucket
    /// is downloaded first, and an encrypted file is decrypted.
    pub(super) async fn send_snapshot_to_pod(
        &self,
        pod: &ObjectKey,
        file: &SnapshotFile,
    ) -> Result<(), Failure> {
        let (path, sha256) = match Location::named(&file.path) {
            Ok(Location::Local(path)) if !snapshot::is_encrypted(&path) => (path, file.sha256.clone()),
            Ok(location) => {
                let copy = location.fetch_as_planned(&self.desired.stack, self.snapshot_dir()?, &file.sha256);
                Box::pin(copy).await.map_err(|error| refused(error.with_help()))?
            }
            Err(_) => (PathBuf::from(&file.path), file.sha256.clone()),
        };
        let dial = tunnel::dial(&self.reader, pod.clone(), RECEIVER);
        let is_fresh = self.snapshots.fresh.lock().await.take().as_ref() == Some(file);
        let expected = (!is_fresh).then_some(sha256.as_str());
        snapshot::send(&dial, &path, expected).await.map_err(|error| match error {
            snapshot::Error::Member(etcd::Error::Unreachable(reason)) => Failure::NotNow(reason.to_string()),
            snapshot::Error::Member(error) => refused(error),
            error => error.into(),
        })
    }
}
