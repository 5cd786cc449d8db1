//! Deletes backups from a store: after a scheduled backup, when a PVC is full, and at the user's request.

use std::path::Path;

use jiff::Timestamp;

use super::{Error, Location, Store, file_error};
use crate::{
    backup::{
        log::{
            catalog::Catalog,
            retention::{Reason, Retention},
        },
        snapshot::{self, StoredSnapshot, marks},
    },
    stack::{Address, Cloud},
    value::{
        backup_problem::{BackupProblem, KeptForever},
        install::Install,
        message::Message,
        quantity::count,
    },
};

const UNKNOWN_INSTALL: &str = "an earlier release created the CronJob, so the Job cannot tell which backups are \
     its own. Apply the stack file with this release";

impl Store<'_> {
    /// Deletes a snapshot that the catalog lists, and the files that belong to it.
    pub async fn delete(&self, snapshot: &StoredSnapshot) -> Result<(), Error> {
        match Location::named(&snapshot.path.to_string_lossy())? {
            Location::Bucket(address) | Location::Point(address, _) => {
                self.with_bucket(&address, async |bucket| {
                    bucket.delete_snapshot(&address, &snapshot.marks).await
                })
                .await
            }
            Location::Local(path) => {
                snapshot::directory::delete(&path).map_err(|reason| file_error(path, reason))
            }
        }
    }

    /// Deletes the install's snapshots and change log segments that `retention` does not keep, now that `newest` is
    /// stored. Continues after a failure, because a bucket may lock only some objects. Returns the first failure, or
    /// else what `status` should know about the remaining snapshots.
    pub async fn prune(
        &self,
        newest: &Location,
        retention: &Retention,
        install: &Install,
        mut say: impl FnMut(&str),
    ) -> Result<Option<BackupProblem>, Message> {
        let Location::Bucket(newest) = newest else { return Ok(None) };
        if retention.keep.is_none() && retention.since.is_none() {
            return Ok(None);
        }
        if install.id.is_none() {
            return Err(UNKNOWN_INSTALL.into());
        }
        let catalog = self.catalog_for_retention().await.map_err(|error| error.message())?;
        let reasons = retention.reasons(&catalog, newest.name(), install);
        let is_untested = reasons.iter().any(|reasons| reasons.contains(&Reason::KnownToOpen));
        let deleted = self.delete_all(&retention.outdated(&catalog, newest.name(), install), &mut say).await;
        let snapshots = deleted.map(|()| is_untested.then_some(BackupProblem::DecryptionUntested));
        let Some(since) = retention.since else { return snapshots };
        let segments = self.with_log(async |log| Ok(log.prune(since, install).await?)).await;
        if let Ok(segments @ 1..) = segments {
            say(&format!("Deleted {} of the change log", count(segments, "segment")));
        }
        let problem = snapshots?;
        segments.map(|_| problem).map_err(|error| error.message())
    }

    /// Deletes snapshots from a full PVC, although the new snapshot is not stored yet. Returns true if that made any room.
    pub async fn make_room(
        &self,
        retention: &Retention,
        install: &Install,
        now: Timestamp,
        say: impl FnMut(&str),
    ) -> bool {
        let Ok(catalog) = self.catalog_for_retention().await else { return false };
        let expendable = retention.to_make_room(&catalog, install, now);
        // A failure has been logged.
        !expendable.is_empty() && self.delete_all(&expendable, say).await.is_ok()
    }

    /// Returns the catalog, after trying the private keys on its snapshots.
    async fn catalog_for_retention(&self) -> Result<Catalog, Error> {
        let mut catalog = self.catalog().await?;
        if let Location::Bucket(below) = &self.place {
            self.open(below).await?.test_decryption(&mut catalog.snapshots).await;
        }
        Ok(catalog)
    }

    /// Returns the snapshots that retention would not delete even if the local snapshot `new` were stored, oldest first.
    pub async fn kept_forever(&self, new: &Path, install: &Install) -> Option<KeptForever> {
        let file_name = new.file_name()?.to_str()?;
        let marks = Vec::from_iter(marks::for_new_snapshot(file_name, install));
        let new = StoredSnapshot { marks, ..snapshot::named(self.namespace, self.stack, file_name)? };
        let stored = self.catalog().await.ok()?.snapshots;
        let catalog = Catalog::new([vec![new], stored].concat(), Vec::new(), None);
        let reasons = Retention::default().reasons(&catalog, file_name, install);
        let forever = catalog.snapshots.iter().zip(reasons).skip(1).rev().filter(|(_, reasons)| {
            reasons.contains(&Reason::OtherHistory) || reasons.contains(&Reason::Unreadable)
        });
        let names = forever.filter_map(|(snapshot, _)| Some(snapshot.path.file_name()?.to_str()?.to_owned()));
        Some(KeptForever::new(names.collect()))
    }

    /// Deletes snapshots from the store's bucket or PVC. They share one client, which fetches its credentials once.
    async fn delete_all(
        &self,
        snapshots: &[StoredSnapshot],
        mut say: impl FnMut(&str),
    ) -> Result<(), Message> {
        let Location::Bucket(below) = &self.place else { return Ok(()) };
        let bucket = self.open(below).await.map_err(|error| error.message())?;
        let mut first_failure = None;
        for snapshot in snapshots {
            let Ok(address) = snapshot.path.to_string_lossy().parse::<Address>() else { continue };
            match bucket.delete_snapshot(&address, &snapshot.marks).await {
                Ok(()) => say(&format!("Deleted {address}")),
                Err(error) => {
                    say(&error.to_string());
                    first_failure.get_or_insert(Error::Bucket(below.cloud, error));
                }
            }
        }
        match first_failure {
            None => Ok(()),
            // The advice for a PVC is about reading it, which has worked.
            Some(error) if below.cloud == Cloud::Pvc => Err(error.message()),
            Some(error) => Err(error.with_help()),
        }
    }
}
