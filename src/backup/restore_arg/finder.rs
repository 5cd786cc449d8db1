//! Resolves the argument of `--restore` or `drill` against a stack's backups.

use std::{
    fs, io,
    path::{self, Path, PathBuf},
};

use jiff::Timestamp;
use thiserror::Error;

use super::{Data, RestoreArg, Snapshot};
use crate::{
    backup::{
        bucket::Described,
        log::{
            build,
            catalog::Catalog,
            recipe::{self, On, PointNote},
        },
        snapshot::{self, encrypted, foreign, is_encrypted, scratch},
        store::{self, Location, Store},
    },
    desired::Names,
    plan::{Restore, Warning, WarningCode, is_key_restore},
    stack::Stack,
    value::{
        command::Command,
        key::Key,
        message::{Message, message},
        point::Point,
        route::{Route, Saver, SnapshotDirOrigin},
        shell::quoted,
        snapshot_name::is_compressed,
    },
    world::{
        observed::{KnownSnapshot, Snapshots},
        rules::backup_choice::{BackupAssessment, OwnClusters},
    },
};

/// Locates a stack's snapshots and restore points.
pub struct Finder<'a> {
    pub stack: &'a Stack,
    /// The local snapshot directory. The `from` field says how the directory was configured.
    pub snapshot_dir: Option<PathBuf>,
    pub from: SnapshotDirOrigin,
    pub now: Timestamp,
    /// Whether to accept a database without a checksum (`--skip-hash-check`).
    pub allows_bare: bool,
    /// The time at which an unfinished restore started saving snapshots of the members. Those snapshots can lag behind
    /// the change log.
    pub rescued: Option<Timestamp>,
    /// The stack's clusters, whose snapshots are the only ones that `latest` chooses. `None` if it has no cluster.
    pub own: Option<OwnClusters>,
    /// The backups in the bucket, if `latest` has listed them.
    pub listed: Option<Snapshots>,
    /// Collects notes for the user who reviews the plan.
    pub notes: Vec<Warning>,
    /// The compressed local snapshot that was located, if the location is an unpacked copy of it.
    pub unpacked_from: Option<PathBuf>,
    /// The snapshot that was asked for, if it was downloaded or converted.
    pub copied_from: Option<String>,
}

/// Why the data was not found.
#[derive(Debug, Error)]
pub enum Error {
    #[error(transparent)]
    Store(#[from] store::Error),
    #[error(transparent)]
    Snapshot(#[from] snapshot::Error),
    #[error("cannot read `{}`: {error}", path.display())]
    File { path: PathBuf, error: io::Error },
    #[error("{0}")]
    NoLatest(String),
    #[error("{0}")]
    Invalid(String),
    /// Each of `others` is a path and its description. `is_full_restore` says whether all data was to be replaced.
    #[error(
        "the proven snapshots in `{place}` are not of this stack's cluster, but of another with the same name"
    )]
    OtherCluster { place: String, others: Vec<(String, String)>, is_full_restore: bool },
    #[error("a local snapshot has no timestamps or change log, so only a revision can follow `@`")]
    NoLogInFile,
    #[error("{0}")]
    NotInFile(String),
    #[error("`{0}` {1}")]
    Unfit(String, foreign::Unfit),
}

impl Error {
    /// Returns advice for the user.
    pub fn help(&self) -> Option<Message> {
        let backups = Command::tool("backups");
        Some(match self {
            Error::Store(error) => return error.help(),
            Error::OtherCluster { others, is_full_restore, .. } => {
                help_for_other_cluster(others, *is_full_restore)
            }
            Error::Snapshot(_) | Error::File { .. } => {
                message!("{backups} lists the stack's snapshots", backups)
            }
            Error::Unfit(_, why) => why.help().into(),
            Error::NoLatest(_) | Error::Invalid(_) => {
                message!("{backups} lists all snapshots; specify which snapshot to restore", backups)
            }
            Error::NoLogInFile | Error::NotInFile(_) => message!(
                "restoring to a later revision or to a time needs the change log, so specify the snapshot \
                 by its bucket URL"
            ),
        })
    }
}

fn help_for_other_cluster(others: &[(String, String)], is_full_restore: bool) -> Message {
    let purpose = if is_full_restore {
        "to discard this cluster's writes and restore another cluster's data, run"
    } else {
        "to use another cluster's data, replace `latest` with"
    };
    let choices = others.iter().map(|(path, what)| {
        if is_full_restore {
            let restore =
                Command::tool("apply").args(["--restore", path, "--allow-downtime", "--allow-rollback"]);
            message!("{restore} for {what}", restore, what)
        } else {
            message!("`{path}` for {what}", path = quoted(path), what)
        }
    });
    message!("{purpose} {choices}", purpose, choices = Message::join(choices, ". Or "))
}

fn describe_inherited_fence() -> Message {
    message!(
        "this snapshot contains the CORRUPT alarm, which was raised on purpose to block writes during a \
         cluster move. The alarm will stop this run after the first member starts. When that happens, make \
         sure that the move's source cluster is permanently stopped, run {disarm}, and apply again",
        disarm = Command::tool("connect").syntax("-- etcdctl alarm disarm")
    )
}

impl<'a> Finder<'a> {
    /// Resolves `restore_arg` to specific data. A snapshot in a bucket is downloaded to the snapshot directory, where
    /// later runs reuse it. The download is skipped if a pod can read the bucket and the user has not chosen a
    /// directory.
    ///
    /// With encryption, the download only lasts as long as this command, so the result names the snapshot's source.
    pub async fn resolve(
        &mut self,
        restore_arg: &RestoreArg,
        prefix: Option<&Key>,
    ) -> Result<Restore, Error> {
        let stack = self.stack;
        let location = match restore_arg {
            RestoreArg::Previous => return Ok(Restore::Previous),
            // A later query checks whether etcd still has this revision.
            RestoreArg::Data(Data::Point(None, Point::Revision(revision)))
                if is_key_restore(&Names::of(stack), prefix) =>
            {
                return Ok(Restore::Revision(*revision));
            }
            RestoreArg::Data(data) => self.locate(data).await.map_err(|mut error| {
                if let Error::OtherCluster { is_full_restore, .. } = &mut error {
                    *is_full_restore = prefix.is_none() && matches!(data, Data::Snapshot(_));
                }
                error
            })?,
        };
        // Ignore the choice of directory for a restore point. Building it locally would change the digest that the user
        // approved.
        let can_stay_in_bucket =
            matches!(location, Location::Point(..)) || self.from == SnapshotDirOrigin::Default;
        match &location {
            Location::Local(file) => {
                let plain = self.plain_copy(file).await?;
                if !is_key_restore(&Names::of(stack), prefix) && snapshot::has_fence(&plain) {
                    self.notes.push(WarningCode::SnapshotHasMoveAlarm.warning(describe_inherited_fence()));
                }
                verify_file(&plain, file)
            }
            _ if can_stay_in_bucket && location.address_for_pods(stack).is_some() => {
                describe_in_bucket(&location, stack).await
            }
            _ => {
                let copy = location.fetch(stack, self.require_snapshot_dir()?).await?;
                self.copied_from = Some(location.to_string());
                if location.needs_scratch_copy(stack) {
                    describe_in_bucket(&location, stack).await
                } else {
                    verify_file(&copy, &copy)
                }
            }
        }
    }

    /// Returns a local snapshot's own path, or that of a decrypted copy.
    async fn plain_copy(&self, file: &Path) -> Result<PathBuf, Error> {
        Ok(Location::Local(file.to_owned()).fetch(self.stack, &self.dir_for_copies()).await?)
    }

    fn dir_for_copies(&self) -> PathBuf {
        self.snapshot_dir.clone().unwrap_or_else(std::env::temp_dir)
    }

    /// Returns the directory in which to convert or build a snapshot. Pass the new file to [`Self::keep`].
    fn work_dir(&self) -> Result<PathBuf, Error> {
        let dir = self.dir_for_copies();
        Ok(if self.stack.encrypts_backups() { scratch::directory_in(&dir)? } else { dir })
    }

    /// Returns a path for a converted or built snapshot that a saved plan or a resumed run can still use. With
    /// `backup.encrypt_to`, that is the path of an encrypted copy.
    async fn keep(&self, made: PathBuf) -> Result<PathBuf, Error> {
        if !self.stack.encrypts_backups() {
            return Ok(made);
        }
        let scratch = self.work_dir()?;
        let subdir = made.parent().and_then(|parent| parent.strip_prefix(&scratch).ok());
        let dir = self.dir_for_copies().join(subdir.unwrap_or(Path::new("")));
        // `scratch::copy_of` does not search subdirectories.
        let plain = scratch.join(made.file_name().unwrap_or_default());
        fs::rename(&made, &plain).map_err(|error| Error::File { path: made, error })?;
        Ok(encrypted::save(&plain, &dir, self.stack.backup_public_keys()).await?)
    }

    /// Returns the location of a snapshot. A restore point in a bucket is located by its base snapshot and revision.
    pub async fn locate(&mut self, data: &Data) -> Result<Location, Error> {
        let (base, point) = match data {
            Data::Snapshot(snapshot) => return self.locate_snapshot(snapshot, None).await,
            Data::Point(None, Point::End)
                if let Some(end) = self.resolve_end_for_unfinished_restore().await =>
            {
                return Box::pin(self.locate(&end)).await;
            }
            Data::Point(None, point) => (None, *point),
            Data::Point(Some(snapshot), point) => match self.locate_snapshot(snapshot, Some(*point)).await? {
                Location::Bucket(base) | Location::Point(base, _) => (Some(base), *point),
                Location::Local(file) => return self.build_snapshot_at_revision(&file, *point).await,
            },
        };
        let found = store::find_restore_point(
            base.as_ref().map_or(On::Any, On::Snapshot),
            point,
            self.stack,
            self.now,
        )
        .await?;
        self.notes.extend(found.notes.into_iter().map(point_warning));
        Ok(Location::Point(found.base, found.revision))
    }

    /// Resolves an `@end` that an unfinished restore has made ambiguous. That restore saved snapshots of the members,
    /// which can lag behind the change log. They then look like snapshots of a rolled-back volume.
    async fn resolve_end_for_unfinished_restore(&self) -> Option<Data> {
        let rescued = self.rescued?;
        let catalog =
            Store::in_bucket(self.stack)?.catalog_for_restore(Catalog::restore_candidates).await.ok()?;
        let assessment = BackupAssessment::with_journal_facts(&catalog.known, None, Some(rescued));
        let chosen = assessment.chosen()?;
        if catalog.end().is_err() { chosen.path.parse().ok() } else { None }
    }

    /// Returns the store that `backup` saves to.
    pub fn store(&self) -> Result<Store<'a>, store::Error> {
        match Store::in_bucket(self.stack) {
            Some(store) if self.stack.snapshot_route(Saver::Backup(self.from)) != Route::Local => Ok(store),
            _ => Ok(Store::in_dir(self.stack, self.require_snapshot_dir()?.to_owned())),
        }
    }

    fn require_snapshot_dir(&self) -> Result<&Path, store::Error> {
        self.snapshot_dir.as_deref().ok_or(store::Error::NoSnapshotDir)
    }

    async fn locate_snapshot(
        &mut self,
        snapshot: &Snapshot,
        point: Option<Point>,
    ) -> Result<Location, Error> {
        match snapshot {
            Snapshot::Latest => self.locate_latest(point).await,
            Snapshot::File(file) => self.unpack_if_needed(snapshot, file).await,
            Snapshot::Address(address)
                if self.allows_bare || store::is_foreign_archive(address, self.stack).await? =>
            {
                let failed = |error| Error::File { path: address.name().into(), error };
                let mut dir = self.require_snapshot_dir()?.to_owned();
                if Location::Bucket(address.clone()).needs_scratch_copy(self.stack) {
                    dir = scratch::directory_in(&dir)?;
                }
                let name = std::path::absolute(dir.join("packed.db"));
                let copy =
                    name.and_then(|name| crate::backup::snapshot::partial::open(&name)).map_err(failed)?;
                store::download(address, self.stack, copy.path()).await?;
                Ok(match self.unpack_if_needed(snapshot, copy.path()).await? {
                    Location::Local(same) if same == copy.path() => Location::Bucket(address.clone()),
                    unpacked => unpacked,
                })
            }
            Snapshot::Address(address) => Ok(Location::Bucket(address.clone())),
        }
    }

    async fn unpack_if_needed(&mut self, named: &Snapshot, file: &Path) -> Result<Location, Error> {
        if is_encrypted(file) {
            return Ok(Location::Local(file.to_owned()));
        }
        let checksum =
            if self.allows_bare { foreign::Checksum::Optional } else { foreign::Checksum::Required };
        let dir = || self.work_dir().map_err(io::Error::other);
        let plain = foreign::convert_to_snapshot(file, dir, checksum)
            .map_err(|why| Error::Unfit(named.to_string(), why))?;
        if plain == file {
            return Ok(Location::Local(plain));
        }
        let kept = self.keep(plain).await?;
        self.copied_from = Some(named.to_string());
        self.unpacked_from = is_compressed(&file.to_string_lossy()).then(|| file.to_owned());
        self.notes.push(WarningCode::SnapshotConverted.warning(format!(
            "`{named}` was converted to the snapshot `{}`, which will be kept",
            kept.display()
        )));
        Ok(Location::Local(kept))
    }

    /// Locates the newest proven snapshot of the stack's own clusters.
    async fn locate_latest(&mut self, point: Option<Point>) -> Result<Location, Error> {
        // If the stack has a bucket, search only there. The local directory is just the download target.
        let store = Store::in_bucket(self.stack).map_or_else(|| self.store(), Ok)?;
        let own_part = |all: &Catalog| self.own.as_ref().map(|own| all.restricted_to(own));
        let needed = |all: &Catalog| {
            [Some(all), own_part(all).as_ref()]
                .into_iter()
                .flatten()
                .flat_map(Catalog::restore_candidates)
                .collect()
        };
        let all = store.catalog_for_restore(needed).await?;
        let own = own_part(&all);
        let catalog = own.as_ref().unwrap_or(&all);
        let Some(latest) = catalog.resolve_latest().map_err(store::Error::Log)? else {
            return Err(no_latest_error(&all, store.place()));
        };
        if matches!(store.place(), Location::Bucket(_)) {
            self.listed = Some(store.describe_search(all.known.clone()));
        }
        for skipped in catalog.describe_skipped_backups(Some(&latest)) {
            self.notes.push(WarningCode::BackupSkipped.warning(skipped));
        }
        if let Some(other) = catalog.describe_other_install(&latest) {
            self.notes.push(WarningCode::SnapshotsOfOtherInstall.warning(other));
        }
        let assessment = BackupAssessment::of(&catalog.known);
        let newer_logs = assessment
            .candidates_not_contained_in(&latest.path)
            .into_iter()
            .filter(|backup| point.is_none() && backup.is_change_log_end());
        for KnownSnapshot { revision, path, .. } in newer_logs {
            self.notes.push(WarningCode::ChangeLogHasNewerWrites.warning(format!(
                "the change log has newer writes, up to revision {revision}; use `--restore {path}` to \
                 include them"
            )));
        }
        self.locate_listed(&latest.path).await
    }

    /// Locates a snapshot by its path in a catalog. A local snapshot is unpacked if it is compressed.
    pub async fn locate_listed(&mut self, path: &str) -> Result<Location, Error> {
        match Location::named(path)? {
            Location::Local(file) => self.unpack_if_needed(&Snapshot::File(file.clone()), &file).await,
            in_bucket => Ok(in_bucket),
        }
    }

    /// Builds a snapshot of an earlier revision from the history in a local snapshot file.
    async fn build_snapshot_at_revision(&self, file: &Path, point: Point) -> Result<Location, Error> {
        let Point::Revision(revision) = point else { return Err(Error::NoLogInFile) };
        let base = self.plain_copy(file).await?;
        let sha256 = snapshot::sha256(&base)?;
        let built = recipe::file_in(&self.work_dir()?, &sha256[..16], revision);
        let built = path::absolute(&built).map_err(|error| Error::File { path: built, error })?;
        if snapshot::sha256(&built).is_err() {
            build::snapshot(&base, &mut || None, revision, &built)
                .map_err(|error| Error::NotInFile(error.with_base(&file.display()).to_string()))?;
        }
        Ok(Location::Local(self.keep(built).await?))
    }
}

/// Says that the stack has no proven snapshot, and offers those of other clusters.
fn no_latest_error(all: &Catalog, place: &Location) -> Error {
    let others = all.describe_latest_candidates();
    if others.is_empty() {
        let none = format!("there is no proven snapshot of this stack in `{place}`");
        return Error::NoLatest([vec![none], all.describe_skipped_backups(None)].concat().join("; "));
    }
    Error::OtherCluster { place: place.to_string(), others, is_full_restore: false }
}

async fn describe_in_bucket(location: &Location, stack: &Stack) -> Result<Restore, Error> {
    let Described { sha256, bytes, contents } = location.describe(stack).await?;
    Ok(Restore::Snapshot { path: location.to_string(), sha256, bytes, contents })
}

/// Verifies the checksum of `plain`, so that a restore never starts from a corrupt snapshot. `file` is the path for the
/// plan to name, which differs from `plain` if the snapshot is encrypted.
fn verify_file(plain: &Path, file: &Path) -> Result<Restore, Error> {
    let failed = |error: io::Error| Error::File { path: file.to_owned(), error };
    let path = path::absolute(file).map_err(failed)?;
    let sha256 = snapshot::sha256(plain)?;
    let bytes = fs::metadata(plain).map_err(failed)?.len();
    Ok(Restore::Snapshot {
        path: path.display().to_string(),
        sha256,
        bytes,
        contents: snapshot::contents(plain),
    })
}

fn point_warning(note: PointNote) -> Warning {
    match note {
        PointNote::Resolved(message) => WarningCode::RestorePoint.warning(message),
        PointNote::UnrestorableTimeline(message) => WarningCode::TimelineUnrestorable.warning(message),
        PointNote::FailedVerification(message) => WarningCode::ChangeLogFailedVerification.warning(message),
        PointNote::StreamerLagged(message) => WarningCode::StreamerLagged.warning(message),
    }
}
