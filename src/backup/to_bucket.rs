//! Gets a new snapshot into the bucket, for `backup`, for runs and for the guard.
//!
//! If possible, a pod takes the snapshot straight from a member. Otherwise the snapshot takes a [`Detour`]: the caller
//! saves it on this machine, and a *carrier* then uploads the file. The carrier is either a pod or this machine.

use std::time::Duration;

use super::{
    BackupSource, Error,
    detour::{Carrier, Detour},
    snapshot::SavedSnapshot,
    store::{self, Location, Store, Stored},
};
use crate::{
    clients::progress::report,
    desired::Saving,
    value::{object::ObjectKey, transfer::Update},
};

impl BackupSource<'_> {
    /// Lets the pod `key` save a snapshot. Returns `None` if the pod has failed, and the snapshot should take the detour.
    pub(crate) async fn save_by_pod_or_detour(
        &self,
        key: ObjectKey,
        saving: Saving,
        time: Duration,
        detour: &mut Detour,
    ) -> Result<Option<Stored>, Error> {
        let error = match self.save_by_pod(key, saving, time).await {
            Ok(stored) => return Ok(Some(stored)),
            Err(error) => error,
        };
        match &error {
            Error::NeedsHelp(why) => {
                let has_credentials =
                    Store::in_bucket(&self.desired.stack).is_some_and(|store| store.has_credentials());
                detour.record_download_failure(
                    why,
                    if has_credentials { Carrier::Machine } else { Carrier::Pod },
                );
            }
            Error::NotStored(why) if detour.is_for_run() => detour.record_failure(Carrier::Pod, why.clone()),
            // For `backup`, the pod's drill may be what has failed. Another route would not make the snapshot any better.
            _ => return Err(error),
        }
        if detour.is_dead_end() {
            return Err(error);
        }
        // Only a pod has failed so far, and its error is foreign text anyway.
        let why = detour.describe_failures().text();
        report(Update::Note(format!("the snapshot goes through this machine, because {why}")));
        Ok(None)
    }

    /// Tries the detour's carriers in turn, and returns where one of them has stored the snapshot. If all of them fail,
    /// the detour says why.
    pub(crate) async fn upload(
        &self,
        saved: &SavedSnapshot,
        time: Duration,
        detour: &mut Detour,
    ) -> Option<Location> {
        while let Some(carrier) = detour.next_carrier() {
            let stored = match carrier {
                Carrier::Pod => {
                    self.upload_through_pod(saved, time).await.map_err(|error| error.to_string().into())
                }
                Carrier::Machine => Box::pin(store::upload(&saved.path, &self.desired.stack))
                    .await
                    .map_err(|error| error.with_help()),
            };
            match stored {
                Ok(location) => return Some(location),
                Err(why) => detour.record_failure(carrier, why),
            }
        }
        None
    }
}
