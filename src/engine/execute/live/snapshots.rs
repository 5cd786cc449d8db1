//! Where a run saves its snapshots, and where it finds the one to restore.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    sync::atomic::{AtomicBool, Ordering},
    time::Duration,
};

use tokio::sync::Mutex;

use super::LiveWorld;
use crate::{
    backup::{
        self, Source, Stored,
        snapshot::{self, Confirmed, Place},
        store::{Location, Store},
    },
    clients::{etcd, progress::report, tunnel},
    desired::{
        BUCKET_SECRET, Desired, RECEIVER, Saving, is_without_clients, reserve_nothing, saver, with_disk,
    },
    engine::execute::{Failure, OnVolume, World as _},
    plan::Plan,
    plan::SnapshotFile,
    value::{
        member::Id,
        object::{Object, ObjectKey},
        transfer::Update,
    },
    world::observed::{Lookup, journal::Snapshot},
};

/// The folder and the bucket.
pub(super) struct Places {
    folder: Option<PathBuf>,
    /// The stack, whose file says how pods reach the bucket.
    pub(super) desired: Option<Desired>,
    prefers_bucket: AtomicBool,
    /// Whether the folder is no substitute if no pod can reach the bucket.
    needs_bucket: AtomicBool,
    /// Whether this program runs in a pod that can reach the bucket, and whose folder does not last.
    uploads: bool,
    /// How long a pod that saves a snapshot may do nothing.
    idle: Duration,
    /// The sizes of what pods have saved, by address: this machine may not be able to ask.
    sizes: Mutex<BTreeMap<String, u64>>,
}

impl Places {
    pub(super) fn new(folder: Option<PathBuf>) -> Self {
        Places {
            prefers_bucket: folder.is_none().into(),
            needs_bucket: false.into(),
            folder,
            uploads: false,
            desired: None,
            idle: Duration::ZERO,
            sizes: Mutex::default(),
        }
    }
}

impl LiveWorld {
    /// Lets pods move snapshots to and from this stack's bucket, and waits for each as long as for a step.
    #[must_use]
    pub fn with_stack(mut self, desired: &Desired, step_timeout: Duration) -> Self {
        (self.snapshots.desired, self.snapshots.idle) = (Some(desired.clone()), step_timeout);
        self
    }

    /// Moves every snapshot on to the bucket by itself. One that does not arrive there does not count.
    #[must_use]
    pub(crate) fn uploading(mut self) -> Self {
        self.snapshots.uploads = true;
        self
    }

    /// Saves snapshots in the bucket, although there is a folder.
    pub(crate) fn prefer_bucket(&self) {
        self.snapshots.prefers_bucket.store(true, Ordering::Relaxed);
    }

    /// Fails instead of keeping a snapshot in the folder, if this plan was allowed because of the bucket.
    pub(crate) fn hold_to_bucket_of(&self, plan: &Plan) {
        self.snapshots.needs_bucket.store(plan.relies_on_bucket(), Ordering::Relaxed);
    }

    pub(super) fn snapshot_folder(&self) -> Result<&Path, Failure> {
        self.snapshots.folder.as_deref().ok_or_else(|| {
            Failure::Refused("no snapshot folder is set: choose one with --snapshot-dir".to_owned())
        })
    }

    pub(super) async fn save_snapshot(&self, via: usize, confirmed: Confirmed) -> Result<Snapshot, Failure> {
        let saved_at = self.now();
        // Before a stack is destroyed, nothing but a port-forward can reach its members.
        let is_cut_off =
            self.reader.object(&self.names.pod(via)).await.found().is_some_and(is_without_clients);
        if !is_cut_off && let Some(source) = self.bucket() {
            let bytes =
                u64::try_from(self.status(via).await?.db_size).unwrap_or(source.desired.stack.etcd.quota);
            let saving = Saving {
                ordinal: via,
                bytes,
                has_quorum: confirmed == Confirmed::ByQuorum,
                is_proven: false,
            };
            let save = source.save_by_pod(saver(&self.names), saving, self.snapshots.idle);
            if let Some(Stored { path, revision, sha256, bytes, .. }) = self.by_pod(&source, save).await? {
                self.snapshots.sizes.lock().await.insert(path.clone(), bytes);
                return Ok(Snapshot { path, revision, sha256, saved_at });
            }
        }
        let folder = self.snapshot_folder()?;
        let place = Place { folder, namespace: &self.names.namespace, stack: &self.names.stack };
        let save = async |client| snapshot::save(&client, confirmed, place, saved_at).await;
        let saved = self.download(via, save).await?;
        if self.snapshots.uploads {
            // Deleted however this ends: the folder only has room for one.
            let file = tempfile::TempPath::try_from_path(&saved.path)
                .map_err(|error| Failure::Refused(error.to_string()))?;
            let path = self.while_moving(self.upload(&file)).await?;
            return Ok(Snapshot { path, revision: saved.revision, sha256: saved.sha256, saved_at });
        }
        let stored = match self.bucket() {
            Some(source) => self.by_pod(&source, source.store_by_pod(&saved, self.snapshots.idle)).await?,
            None => None,
        };
        let here = saved.path.display().to_string();
        if stored.is_some() {
            report(Update::Note(format!(
                "the snapshot had to go through this machine, which keeps a copy: {here}"
            )));
        }
        Ok(Snapshot {
            path: stored.unwrap_or(here),
            revision: saved.revision,
            sha256: saved.sha256,
            saved_at,
        })
    }

    /// Returns its address.
    async fn upload(&self, file: &Path) -> Result<String, Failure> {
        let backup = self.snapshots.desired.as_ref().and_then(|desired| desired.stack.backup.as_ref());
        let backup =
            backup.ok_or_else(|| Failure::Refused("the stack file has no `backup.bucket`".to_owned()))?;
        let authority = Path::new(BUCKET_SECRET).join("ca.crt");
        let store =
            Store::of_job(&self.names.namespace, &self.names.stack, backup.bucket.clone(), &authority);
        let stored = Box::pin(store.keep(file, |_| {})).await;
        stored
            .map(|place| place.to_string())
            .map_err(|error| Failure::Refused(format!("the snapshot was not stored: {error}")))
    }

    pub(super) async fn save_from_volume(
        &self,
        pod: &Object,
        cluster: Id,
        above: i64,
    ) -> Result<OnVolume, Failure> {
        let desired = self.snapshots.desired.as_ref();
        let desired =
            desired.ok_or_else(|| Failure::Refused("this run was not given its stack".to_owned()))?;
        let source = Source { reader: self.reader.clone(), writer: self.writer.clone(), desired };
        let (folder, saved_at) = (self.snapshot_folder()?, self.now());
        let place = Place { folder, namespace: &self.names.namespace, stack: &self.names.stack };
        let keep = async |copy: &etcd::Client, revision: i64| {
            if revision <= above {
                return Ok(OnVolume::Older(revision));
            }
            let saved = snapshot::save_as(copy, cluster, revision, place, saved_at).await?;
            let path = saved.path.display().to_string();
            Ok(OnVolume::Saved(Snapshot { path, revision, sha256: saved.sha256, saved_at }))
        };
        let read = async {
            self.make_way(&source, &pod.key).await;
            Ok(Box::pin(source.read_volume(pod, self.snapshots.idle, keep)).await)
        };
        match self.while_moving(read).await? {
            Err(backup::Error::Bad(why)) => Ok(OnVolume::Nothing(why)),
            Err(backup::Error::Snapshot(error)) => Err(error.into()),
            found => found.map_err(|error| Failure::Refused(error.to_string())),
        }
    }

    /// What runs pods, if snapshots go to the bucket.
    fn bucket(&self) -> Option<Source<'_>> {
        let Places { desired, prefers_bucket, .. } = &self.snapshots;
        let desired = desired.as_ref().filter(|desired| desired.stack.bucket_for_pods().is_some())?;
        let source = || Source { reader: self.reader.clone(), writer: self.writer.clone(), desired };
        prefers_bucket.load(Ordering::Relaxed).then(source)
    }

    /// What the pod for a snapshot has done; `None` if it cannot run, so that the folder has to do.
    async fn by_pod<T>(
        &self,
        source: &Source<'_>,
        work: impl Future<Output = Result<T, backup::Error>>,
    ) -> Result<Option<T>, Failure> {
        let work = async {
            self.make_way(source, &saver(&self.names)).await;
            Ok(Box::pin(work).await)
        };
        match self.while_moving(work).await? {
            Ok(done) => Ok(Some(done)),
            Err(backup::Error::NeedsHelp(why)) if self.snapshots.needs_bucket.load(Ordering::Relaxed) => {
                Err(Failure::Refused(format!(
                    "no pod can save the snapshot in the bucket: {why}; `--snapshot-dir` saves it on this machine \
                     instead, which needs `--allow-data-loss` because of the autoscaler"
                )))
            }
            Err(backup::Error::NeedsHelp(why)) => {
                report(Update::Note(format!(
                    "no pod can save the snapshot in the bucket, so it stays on this machine: {why}"
                )));
                self.snapshots.prefers_bucket.store(false, Ordering::Relaxed);
                Ok(None)
            }
            Err(error) => Err(Failure::Refused(format!(
                "{error}; `--snapshot-dir` saves the snapshot on this machine instead"
            ))),
        }
    }

    /// Waits for the pod of the last snapshot to be gone, which has the same name.
    async fn make_way(&self, source: &Source<'_>, key: &ObjectKey) {
        let gone = async {
            while matches!(self.reader.object(key).await, Lookup::Found(_)) {
                source.end(key).await;
                tokio::time::sleep(Duration::from_millis(500)).await;
            }
        };
        let _late = tokio::time::timeout(Duration::from_secs(60), gone).await;
    }

    /// The pod with the disk for this snapshot. If its size is not known, the pod may use enough for a full
    /// database, but reserves nothing.
    pub(super) async fn sized(&self, pod: Object, file: &SnapshotFile) -> Object {
        let Some(Desired { stack, .. }) = &self.snapshots.desired else { return pod };
        let saved = self.snapshots.sizes.lock().await.get(&file.path).copied();
        let bytes = match (saved, Location::named(&file.path)) {
            (None, Ok(location)) => location.size(stack).await,
            (saved, _) => saved,
        };
        let mut pod = with_disk(pod, bytes.unwrap_or(stack.etcd.quota));
        if bytes.is_none() {
            reserve_nothing(&mut pod.body["spec"]);
        }
        backup::as_nodes_allow(&self.reader, &pod).await
    }

    /// Sends a snapshot from this machine. One in a bucket is copied to the folder first.
    pub(super) async fn send(&self, pod: &ObjectKey, file: &SnapshotFile) -> Result<(), Failure> {
        let path = match (Location::named(&file.path), &self.snapshots.desired) {
            (Ok(location @ Location::Bucket(_)), Some(desired)) => {
                let copy = location.fetch(&desired.stack, self.snapshot_folder()?).await;
                copy.map_err(|error| Failure::Refused(error.to_string()))?
            }
            _ => PathBuf::from(&file.path),
        };
        let dial = tunnel::dial(&self.reader, pod.clone(), RECEIVER);
        snapshot::send(&dial, &path, Some(&file.sha256)).await.map_err(|error| match error {
            snapshot::Error::Member(etcd::Error::Unreachable(reason)) => Failure::NotNow(reason),
            snapshot::Error::Member(error) => Failure::Refused(error.to_string()),
            other => other.into(),
        })
    }
}
