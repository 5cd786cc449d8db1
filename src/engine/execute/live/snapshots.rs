//! Where a run saves its snapshots, and where it finds the one to restore.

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
        self, Source, Stored,
        route::{Detour, FolderFrom, Risk, Route, Saver},
        snapshot::{self, Confirmed, Place, Saved},
        store::{self, Location},
    },
    clients::{etcd, tunnel},
    desired::{Desired, RECEIVER, drill_pod, is_without_clients, reserve_nothing, with_disk},
    engine::execute::{Failure, OnVolume, World as _},
    plan::SnapshotFile,
    value::{
        member::Id,
        object::{Object, ObjectKey},
    },
    world::observed::{Lookup, journal::Snapshot},
};

/// The folder and the bucket.
pub(super) struct Places {
    folder: Option<PathBuf>,
    /// The stack, whose file says how pods reach the bucket.
    pub(super) desired: Option<Desired>,
    pub(super) route: Mutex<Route>,
    /// What is left of the way through this machine, once a snapshot has taken it.
    pub(super) detour: Mutex<Option<Detour>>,
    /// How long a pod that saves a snapshot may do nothing.
    pub(super) idle: Duration,
    /// The sizes of what this run has saved, by address: this machine may not be able to ask.
    sizes: Mutex<BTreeMap<String, u64>>,
    /// A file that this run has just saved and verified, and that clients wait for. It is sent once unchecked.
    pub(super) fresh: Mutex<Option<SnapshotFile>>,
}

impl Places {
    pub(super) fn new(folder: Option<PathBuf>) -> Self {
        Places {
            folder,
            desired: None,
            route: Route::Folder.into(),
            detour: Mutex::default(),
            idle: Duration::ZERO,
            sizes: Mutex::default(),
            fresh: Mutex::default(),
        }
    }
}

pub(super) fn refused(reason: impl ToString) -> Failure {
    Failure::Refused(reason.to_string())
}

impl LiveWorld {
    /// Lets pods move snapshots to and from this stack's bucket, and waits for each as long as for a step.
    #[must_use]
    pub fn with_stack(mut self, desired: &Desired, step_timeout: Duration) -> Self {
        let saver = Saver::Run(FolderFrom::setting(self.snapshots.folder.as_deref()), Risk::None);
        self.snapshots.route = Route::of(&desired.stack, saver).into();
        (self.snapshots.desired, self.snapshots.idle) = (Some(desired.clone()), step_timeout);
        self
    }

    /// Sends snapshots this way from now on.
    pub(crate) async fn follow(&self, route: Route) {
        *self.snapshots.route.lock().await = route;
    }

    pub(super) fn snapshot_folder(&self) -> Result<&Path, Failure> {
        let folder = self.snapshots.folder.as_deref();
        folder.ok_or_else(|| refused("no snapshot folder is set: choose one with --snapshot-dir"))
    }

    pub(super) fn place(&self) -> Result<Place<'_>, Failure> {
        let (namespace, stack) = (&self.names.namespace, &self.names.stack);
        Ok(Place { folder: self.snapshot_folder()?, namespace, stack })
    }

    /// What runs pods.
    pub(super) fn pods(&self) -> Result<Source<'_>, Failure> {
        let desired = self.snapshots.desired.as_ref();
        let desired = desired.ok_or_else(|| refused("this run was not given its stack"))?;
        Ok(Source { reader: self.reader.clone(), writer: self.writer.clone(), desired })
    }

    pub(super) async fn save_snapshot(&self, via: usize, confirmed: Confirmed) -> Result<Snapshot, Failure> {
        let (saved_at, mut route) = (self.now(), *self.snapshots.route.lock().await);
        if self.reader.object(&self.names.pod(via)).await.found().is_some_and(is_without_clients) {
            route = route.by_port_forward();
        }
        if let Route::ByPod(fallback) = route
            && let Some(stored) = self.save_by_pod(via, confirmed, fallback).await?
        {
            return Ok(self.journal_entry(stored, saved_at).await);
        }
        let place = self.place()?;
        let saved = self
            .download(via, async |client| snapshot::save(&client, confirmed, place, saved_at).await)
            .await?;
        self.carry_and_record(saved, saved_at).await
    }

    /// What the journal keeps of a snapshot in the folder, once that is at the end of its route.
    async fn carry_and_record(&self, saved: Saved, saved_at: Timestamp) -> Result<Snapshot, Failure> {
        let location = self.carry(&saved).await?;
        Ok(self.journal_entry(Stored { location, ..saved.into() }, saved_at).await)
    }

    async fn journal_entry(&self, stored: Stored, saved_at: Timestamp) -> Snapshot {
        self.snapshots.sizes.lock().await.insert(stored.location.to_string(), stored.bytes);
        stored.recorded(saved_at)
    }

    pub(super) async fn save_from_volume(
        &self,
        pod: &Object,
        cluster: Id,
        above: i64,
    ) -> Result<OnVolume, Failure> {
        let (pods, place, saved_at) = (self.pods()?, self.place()?, self.now());
        let keep = async |copy: &etcd::Client, revision: i64| {
            if revision <= above {
                return Ok(Err(revision));
            }
            Ok(Ok(snapshot::save_as(copy, cluster, revision, place, saved_at).await?))
        };
        match self.in_pod(&pod.key, pods.read_volume(pod, self.snapshots.idle, keep)).await? {
            Ok(Ok(newer)) => Ok(OnVolume::Saved(self.carry_and_record(newer, saved_at).await?)),
            Ok(Err(older)) => Ok(OnVolume::Older(older)),
            Err(backup::Error::Bad(why)) => Ok(OnVolume::Nothing(why)),
            Err(backup::Error::Snapshot(error)) => Err(error.into()),
            Err(error) => Err(refused(error)),
        }
    }

    /// Lets a pod do this work, once the last pod of that name is gone.
    pub(super) async fn in_pod<T>(
        &self,
        key: &ObjectKey,
        work: impl Future<Output = T>,
    ) -> Result<T, Failure> {
        let pods = self.pods()?;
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

    /// The pod with the disk for this snapshot. If its size is not known, the pod may use enough for a full
    /// database, but reserves nothing.
    pub(super) async fn sized(&self, pod: Object, file: &SnapshotFile) -> Object {
        let Some(Desired { stack, .. }) = &self.snapshots.desired else { return pod };
        let saved = self.snapshots.sizes.lock().await.get(&file.path).copied();
        let bytes = match (saved, Location::named(&file.path)) {
            (None, Ok(location)) => {
                self.while_renewing_lock(async { Ok(Box::pin(location.size(stack)).await) }).await.ok().flatten()
            }
            (saved, _) => saved,
        };
        store::pod::end().await;
        let mut pod = with_disk(pod, bytes.unwrap_or(stack.etcd.quota));
        if bytes.is_none() {
            reserve_nothing(&mut pod.body["spec"]);
        }
        backup::as_nodes_allow(&self.reader, &pod).await
    }

    /// Keys are put back by this machine. A volume gets its data from a pod, or else from here.
    pub(super) async fn read_snapshot(&self, file: &SnapshotFile) -> Result<(), Failure> {
        let pods = self.pods()?;
        let stack = &pods.desired.stack;
        if self.names.data_in_pods {
            return self.while_renewing_lock(self.read_keys(file)).await;
        }
        if let Some(pod) = self.fetching(&self.sized(drill_pod(stack, &self.names, "run"), file).await, file)
            && self.in_pod(&pod.key, pods.prove(&pod, None, None, self.snapshots.idle)).await?.is_ok()
        {
            return Ok(());
        }
        self.while_renewing_lock(async {
            let location = Location::named(&file.path).map_err(refused)?;
            let fetched = location.fetch_as_planned(stack, self.snapshot_folder()?, &file.sha256).await;
            let (path, sha256) = fetched.map_err(|error| refused(error.with_help()))?;
            let is_whole = store::is_there(&path.to_string_lossy(), &sha256, stack).await;
            is_whole
                .then_some(())
                .ok_or_else(|| refused(format!("`{}` is missing or has changed", path.display())))
        })
        .await
    }

    /// Sends a snapshot from this machine. One in a bucket is copied to the folder first.
    pub(super) async fn send(&self, pod: &ObjectKey, file: &SnapshotFile) -> Result<(), Failure> {
        let (path, sha256) = match (Location::named(&file.path), &self.snapshots.desired) {
            (Ok(location @ (Location::Bucket(_) | Location::Point(..))), Some(desired)) => {
                let copy = location.fetch_as_planned(&desired.stack, self.snapshot_folder()?, &file.sha256);
                Box::pin(copy).await.map_err(refused)?
            }
            _ => (PathBuf::from(&file.path), file.sha256.clone()),
        };
        let dial = tunnel::dial(&self.reader, pod.clone(), RECEIVER);
        let is_fresh = self.snapshots.fresh.lock().await.take().as_ref() == Some(file);
        let expected = (!is_fresh).then_some(sha256.as_str());
        snapshot::send(&dial, &path, expected).await.map_err(|error| match error {
            snapshot::Error::Member(etcd::Error::Unreachable(reason)) => Failure::NotNow(reason),
            snapshot::Error::Member(error) => refused(error),
            error => error.into(),
        })
    }
}
