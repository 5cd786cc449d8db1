//! Finds the backups that a stack could be restored from, without reading all of them.

use std::{
    future::pending,
    path::{Path, PathBuf},
};

use super::{Error, Location, OPTIONAL_REQUEST_TIMEOUT, Store, pod};
use crate::{
    backup::{
        bucket,
        log::{Log, catalog::Catalog, lazy::LazyCatalog},
    },
    stack::{Address, Stack},
    value::{
        command::Command,
        message::{Message, message},
    },
    world::observed::{Effort, KnownSnapshot, Snapshots},
};

/// Lists the snapshots in the stack's bucket, and the end of each change log timeline. A bucket that does not exist
/// counts as unread, because its name may be mistyped.
pub async fn in_bucket(stack: &Stack, effort: Effort) -> Snapshots {
    let found = match Store::in_bucket(stack) {
        Some(store) => store.search(effort).await,
        None => Snapshots::default(),
    };
    Snapshots { effort: Some(effort), ..found }
}

/// Adds the snapshots in `snapshot_dir` to the backups in the bucket. If there is no backup at all, falls back to the
/// newest snapshot that a move saved.
pub async fn with_local_snapshots(
    in_bucket: Snapshots,
    stack: &Stack,
    snapshot_dir: Option<&Path>,
) -> Snapshots {
    let Some(snapshot_dir) = snapshot_dir else { return in_bucket };
    let mut all = Store::in_dir(stack, snapshot_dir.to_owned()).search(Effort::Quick).await;
    all.add(in_bucket);
    if all.found.is_empty() {
        let moved = Store::in_dir(stack, snapshot_dir.join(KnownSnapshot::MOVED)).search(Effort::Quick).await;
        let newest = moved.found.into_iter().max_by_key(|snapshot| snapshot.saved_at);
        all.add(Snapshots {
            found: Vec::from_iter(newest),
            ancestry: moved.ancestry,
            ..Snapshots::default()
        });
    }
    all
}

impl Store<'_> {
    async fn search(&self, effort: Effort) -> Snapshots {
        let listed = match effort {
            Effort::Quick => self.try_quickly().await,
            Effort::Thorough => Ok(self.catalog_for_restore(Catalog::restore_candidates).await),
        };
        let is_bucket_missing = matches!(&listed, Ok(Err(error)) if error.is_missing_bucket());
        let why = match listed {
            Ok(Ok(catalog)) => return self.describe_search(catalog.known),
            Ok(Err(error)) if effort == Effort::Quick => error.message(),
            Ok(Err(error)) => match pod::start_failure().await {
                Some(why) => {
                    format!("no pod can read it, because {why}. Neither can this machine: {error}").into()
                }
                None => error.with_help(),
            },
            Err(why) => why,
        };
        Snapshots {
            unread: Some(message!(
                "`{place}` was not searched for snapshots: {why}",
                place = self.place,
                why
            )),
            is_bucket_missing,
            ..Snapshots::default()
        }
    }

    /// Adds this store to the places that were searched for `found`.
    pub fn describe_search(&self, found: Snapshots) -> Snapshots {
        Snapshots { places: vec![self.place.to_string()], ..found }
    }

    /// Like [`Store::catalog`], but in a bucket, only reads the proofs of the snapshots that `needed` picks.
    pub async fn catalog_for_restore(
        &self,
        needed: impl Fn(&Catalog) -> Vec<PathBuf>,
    ) -> Result<Catalog, Error> {
        let (Location::Bucket(below) | Location::Point(below, _)) = &self.place else {
            return self.catalog().await;
        };
        let read = self.with_bucket(below, async |bucket| {
            let log = Log::of(bucket, below, self.namespace, self.stack);
            Ok(LazyCatalog::list(&log).await?.read(needed).await)
        });
        Box::pin(read).await
    }

    /// A best-effort [`Store::catalog_for_restore`], for commands that can do without it.
    pub async fn best_effort_catalog(&self) -> Result<Catalog, Message> {
        self.try_quickly().await?.map_err(|error| error.message())
    }

    /// Reads the catalog, or says why the store was not asked or did not answer. Starts no relay pod unless the command
    /// has already used one, and never asks this machine's metadata service for credentials.
    async fn try_quickly(&self) -> Result<Result<Catalog, Error>, Message> {
        let below = match &self.place {
            Location::Bucket(below) if !pod::has_used_relay().await => below,
            _ => return Ok(self.catalog_for_restore(Catalog::restore_candidates).await),
        };
        // Say this first, because credentials would not help.
        bucket::require_access_allowed().map_err(|error| error.to_string())?;
        if !self.has_credentials() {
            let has_pods = self.settings.is_some_and(|backup| backup.pods().is_some());
            let is_pvc = below.pvc_name().is_some();
            let why = if is_pvc { "it is a PVC" } else { "no bucket credentials are set in the environment" };
            let how = if has_pods { "reads it through a pod" } else { "also tries this machine's identity" };
            return Err(message!("{why}; {backups} {how}", why, backups = Command::tool("backups"), how));
        }
        let store = Store { is_optional: true, ..self.clone() };
        tokio::select! {
            biased;
            catalog = store.catalog_for_restore(Catalog::restore_candidates) => Ok(catalog),
            () = store.until_silent(below) => Err("it does not answer".into()),
        }
    }

    /// Completes only if the server does not answer a single request in time. A long listing can take any time.
    async fn until_silent(&self, below: &Address) {
        let request = self.with_bucket(below, async |bucket| bucket.size(&below.below("hello")).await);
        if tokio::time::timeout(2 * OPTIONAL_REQUEST_TIMEOUT, request).await.is_ok() {
            pending::<()>().await;
        }
    }
}
