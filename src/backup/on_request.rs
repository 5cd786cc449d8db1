//! Implements `backup` and `drill`. A pod transfers the snapshot if it can; otherwise this machine does.

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use jiff::Timestamp;

use super::{
    Backup, BackupFailure, BackupSource, Error, RestoredState,
    bucket::{Described, require_safe_for_snapshots},
    detour::Detour,
    failure,
    log::build,
    record,
    rehearsal::{Certificates, with_own_certificate},
    snapshot::{self, encrypted, scratch},
    store::{self, Location, Store, Stored},
};
use crate::{
    clients::{kubernetes::Clock, progress::report},
    desired::{drill_pod, fetching, with_disk},
    value::{
        certificate::Credentials,
        object::{Object, ObjectKey},
        route::Route,
        transfer::Update,
    },
    world::observed::Observed,
};

/// One backup or drill. If you cancel one of its async methods, call [`Work::abandon`] to clean up.
pub struct Work<'a> {
    source: BackupSource<'a>,
    clock: Clock,
    /// How long a pod may go without making progress.
    time: Duration,
    /// The last pod that was created.
    pod: Option<ObjectKey>,
    /// The file that is being proven, unless it is a temporary copy.
    unproven: Option<PathBuf>,
    /// The server certificate of a rehearsal's pod. `None` for every other drill.
    rehearsal_certificate: Option<Credentials>,
}

/// A snapshot that a member has sent.
pub enum Taken {
    /// A pod took the snapshot from the named member and stored it, after proving it if requested.
    ByPod(String, Stored),
    /// The snapshot is in the local directory.
    Here(Backup),
}

/// Whether a local snapshot file still exists after the command exits.
enum FileLifetime {
    Kept,
    Temporary,
}

impl<'a> Work<'a> {
    pub fn new(source: BackupSource<'a>, clock: Clock, time: Duration) -> Self {
        Work { source, clock, time, pod: None, unproven: None, rehearsal_certificate: None }
    }

    /// Makes the drill a rehearsal, which uses none of the stack's Secrets and stores no proof.
    pub fn rehearse_with(&mut self, Certificates { server, root }: Certificates) {
        self.source.credentials = Some(root);
        self.rehearsal_certificate = Some(server);
    }

    /// Takes a snapshot. Pass the result to [`Work::keep`] to finish the backup.
    pub async fn take(
        &mut self,
        observed: &Observed,
        route: Route,
        snapshot_dir: Option<&Path>,
        is_proven: bool,
    ) -> Result<Taken, BackupFailure> {
        if route != Route::Local
            && let Some(backup) = &self.source.desired.stack.backup
        {
            require_safe_for_snapshots(backup)?;
        }
        if let Route::ByPod(fallback) = route {
            let names = &self.source.desired.names;
            let saving = self.source.snapshot_pod_parameters(observed, is_proven)?;
            let key = ObjectKey { name: format!("{}-backup-{}", names.stack, self.run_id()), ..names.pod(0) };
            self.pod = Some(key.clone());
            let mut detour = Detour::new(&self.source.desired.stack, fallback);
            let stored = self.source.save_by_pod_or_detour(key, saving, self.time, &mut detour).await;
            if let Some(stored) = stored.map_err(BackupFailure::InPod)? {
                return Ok(Taken::ByPod(names.member(saving.ordinal), stored));
            }
        }
        let mut snapshot_dir = snapshot_dir.ok_or(store::Error::NoSnapshotDir)?.to_owned();
        if !self.source.desired.stack.may_keep_plain_snapshot(route) {
            snapshot_dir = scratch::directory_in(&snapshot_dir).map_err(Error::Snapshot)?;
        }
        Ok(Taken::Here(self.source.save(observed, &snapshot_dir, self.clock.now()).await?))
    }

    /// Finishes a backup: proves a local snapshot if `is_proven` is set, and uploads it if the route says so. If
    /// the drill or the upload fails, the snapshot stays in `snapshot_dir`, encrypted if it may not stay plain.
    pub async fn keep(
        &mut self,
        taken: Taken,
        route: Route,
        snapshot_dir: Option<&Path>,
        is_proven: bool,
        mut say: impl FnMut(&str),
    ) -> Result<Stored, BackupFailure> {
        let backup = match taken {
            Taken::ByPod(_, stored) => return Ok(stored),
            Taken::Here(backup) => backup,
        };
        let stack = &self.source.desired.stack;
        let stored = self.prove_and_upload(&backup, route, is_proven, &mut say).await;
        if let Ok(stored) = &stored
            && let Err(why) =
                record::store_beside(&stored.location, &self.source.reader, self.source.desired).await
        {
            say(&format!("The stack's record was not stored beside the snapshot: {}", why.text()));
        }
        let Some(snapshot_dir) = snapshot_dir.filter(|_| !stack.may_keep_plain_snapshot(route)) else {
            return stored;
        };
        let encrypt =
            async || encrypted::save(&backup.saved.path, snapshot_dir, stack.backup_public_keys()).await.ok();
        match stored {
            Err(BackupFailure::NotProven(error, _)) => Err(BackupFailure::NotProven(error, encrypt().await)),
            Err(BackupFailure::Store(store::Error::NotStored { error, .. })) => Err(match encrypt().await {
                Some(file) => store::Error::NotStored { file, error }.into(),
                None => error.into(),
            }),
            other => other,
        }
    }

    async fn prove_and_upload(
        &mut self,
        backup: &Backup,
        route: Route,
        is_proven: bool,
        say: impl FnMut(&str),
    ) -> Result<Stored, BackupFailure> {
        let file = &backup.saved.path;
        let mut stored = Stored::from(backup.saved.clone());
        if is_proven {
            let stays = self.source.desired.stack.may_keep_plain_snapshot(route);
            let lifetime = if stays { FileLifetime::Kept } else { FileLifetime::Temporary };
            backup.require_same_hash(&self.prove_file(file, lifetime, Some(stored.revision)).await?)?;
            stored.proven_at = Some(self.record_proof(file, &stored.sha256)?);
        }
        if route != Route::Local
            && let Some(bucket) = Store::in_bucket(&self.source.desired.stack)
        {
            stored.location = bucket.move_to_bucket(file, say).await?;
            if is_proven && bucket.has_wrong_key().await? {
                return Err(BackupFailure::WrongKey(stored.location));
            }
        }
        Ok(stored)
    }

    /// Proves an existing snapshot, and stores the proof next to it. Pass `sha256` if the file is already verified.
    pub async fn drill(
        &mut self,
        location: Location,
        sha256: Option<String>,
    ) -> Result<(Stored, RestoredState), BackupFailure> {
        let stack = &self.source.desired.stack;
        // For a snapshot in a bucket, this directory holds any downloaded copy, and the proof until it is uploaded.
        let dir = tempfile::tempdir().map_err(BackupFailure::NoTempDir)?;
        let (file, (mut stored, restored)) = if let Some(address) = location.address_for_pods(stack)
            && let Some(proven) = self.prove_in_bucket(&location).await?
        {
            (dir.path().join(address.name()), proven)
        } else {
            let file = location.fetch(stack, dir.path()).await?;
            let sha256 =
                sha256.map_or_else(|| snapshot::sha256(&file), Ok).map_err(BackupFailure::Damaged)?;
            let is_original = matches!(&location, Location::Local(original) if *original == file);
            let lifetime = if is_original { FileLifetime::Kept } else { FileLifetime::Temporary };
            let restored @ RestoredState { revision, .. } = self.prove_file(&file, lifetime, None).await?;
            if let Location::Point(_, built) = location {
                restored.require_expected_hash(
                    build::hash(&file, &mut || None, built, built).map_err(store::Error::Log)?,
                )?;
            }
            let bytes = file.metadata().map_or(0, |found| found.len());
            (file, (Stored { location, revision, sha256, bytes, proven_at: None }, restored))
        };
        if self.rehearsal_certificate.is_some() {
            return Ok((stored, restored));
        }
        let proven = if let Location::Local(original) = &stored.location { original } else { &file };
        stored.proven_at = Some(self.record_proof(proven, &stored.sha256)?);
        stored.location.upload_proof(stack, &file).await?;
        Ok((stored, restored))
    }

    /// Deletes the current pod. If a file was being proven, returns a message that says where it was left.
    pub async fn abandon(&self) -> Option<String> {
        if let Some(pod) = &self.pod {
            self.source.end(pod).await;
        }
        self.unproven.as_deref().map(failure::file_kept_message)
    }

    async fn prove_file(
        &mut self,
        path: &Path,
        lifetime: FileLifetime,
        revision: Option<i64>,
    ) -> Result<RestoredState, BackupFailure> {
        self.unproven = match lifetime {
            FileLifetime::Kept => Some(path.to_owned()),
            FileLifetime::Temporary => None,
        };
        let pod = self.drill_pod();
        let restored = match path.metadata() {
            Ok(file) => {
                let pod = with_disk(pod, file.len());
                self.source.run_drill_in_pod(&pod, Some(path), revision, self.time).await
            }
            Err(reason) => Err(Error::Snapshot(snapshot::Error::File { path: path.to_owned(), reason })),
        };
        let kept = self.unproven.take();
        restored.map_err(|error| BackupFailure::NotProven(error, kept))
    }

    /// Proves a snapshot in a pod that downloads it directly. Returns `None` if no pod can read the snapshot.
    async fn prove_in_bucket(
        &mut self,
        location: &Location,
    ) -> Result<Option<(Stored, RestoredState)>, BackupFailure> {
        let stack = &self.source.desired.stack;
        let location = location.clone();
        let Described { sha256, bytes, .. } = location.describe(stack).await?;
        let pod = with_disk(self.drill_pod(), location.size(stack).await.unwrap_or(bytes));
        let Some(pod) = fetching(&pod, stack, &location.to_string(), &sha256) else {
            return Ok(None);
        };
        let why = match self.source.run_drill_in_pod(&pod, None, None, self.time).await {
            Ok(restored @ RestoredState { revision, .. }) => {
                return Ok(Some((Stored { location, revision, sha256, bytes, proven_at: None }, restored)));
            }
            Err(Error::NeedsHelp(why)) => why,
            // The pod's ServiceAccount may not exist.
            Err(error @ Error::Cluster(_)) if !error.is_disk_request_rejected() => error.to_string(),
            Err(error) => return Err(error.into()),
        };
        report(Update::Note(format!(
            "the snapshot goes through this machine, because no pod can read it: {why}"
        )));
        Ok(None)
    }

    fn drill_pod(&mut self) -> Object {
        let pod = drill_pod(&self.source.desired.stack, &self.source.desired.names, &self.run_id());
        self.pod = Some(pod.key.clone());
        match &self.rehearsal_certificate {
            Some(server) => with_own_certificate(pod, server),
            None => pod,
        }
    }

    fn run_id(&self) -> String {
        format!("{:x}", self.clock.now().as_millisecond())
    }

    fn record_proof(&self, file: &Path, sha256: &str) -> Result<Timestamp, BackupFailure> {
        let now = self.clock.now();
        let written = snapshot::record_proof(file, sha256, now);
        written
            .map(|()| now)
            .map_err(|reason| BackupFailure::ProofNotWritten { file: file.to_owned(), reason })
    }
}
