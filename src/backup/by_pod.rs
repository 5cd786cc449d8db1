//! Lets a pod save a snapshot in the stack's bucket, so that it crosses neither the API server nor
//! this machine; or store one that had to.

use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::{Error, Sender, Source, snapshot::Saved};
use crate::{
    desired::{Desired, Saving, saving_pod, storing_pod},
    value::{
        object::{Object, ObjectKey},
        transfer::Transfer,
    },
    world::{
        observed::Observed,
        rules::restorer::{Progress, result},
    },
};

/// A snapshot that is in its place.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Stored {
    /// The file, or its address.
    pub path: String,
    /// The revision that it includes at least.
    pub revision: i64,
    /// The SHA-256 of its database.
    pub sha256: String,
    /// Its size.
    pub bytes: u64,
    /// When a copy was restored and read.
    pub proven_at: Option<Timestamp>,
}

/// What a container of this tool leaves in its pod's status.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Reported {
    /// What it has moved.
    pub transfer: Option<Transfer>,
    /// What it has stored.
    pub stored: Option<Stored>,
}

impl Source<'_> {
    /// What to ask a pod for: a snapshot of a healthy follower, or of the leader if there is none.
    pub(crate) fn saving(&self, observed: &Observed, is_proven: bool) -> Result<Saving, Error> {
        let Sender { ordinal, bytes, .. } = self.sender(observed)?;
        Ok(Saving { ordinal, bytes, has_quorum: true, is_proven })
    }

    /// Saves it in a pod of this name. [`Error::NeedsHelp`] if the pod did not get the snapshot.
    pub(crate) async fn save_by_pod(
        &self,
        key: ObjectKey,
        saving: Saving,
        time: Duration,
    ) -> Result<Stored, Error> {
        if saving.is_proven {
            self.can_restore().map_err(before_it_began)?;
        }
        let pod = saving_pod(&self.desired.stack, &self.desired.names, key, saving);
        let pod = pod.ok_or_else(no_image)?;
        let (name, mut has_begun) = (&pod.key.name, false);
        let act = async |found: &Object, progress: Progress| {
            has_begun = true;
            match progress {
                Progress::Failed(why) => Err(Error::NotStored(format!("{name} failed: {why}"))),
                Progress::Done => {
                    let reported = result(found).and_then(|json| serde_json::from_str::<Reported>(json).ok());
                    let unknown = || Error::NotStored(format!("{name} did not say what it has stored"));
                    reported.and_then(|reported| reported.stored).map(Ok).ok_or_else(unknown)
                }
                _ if saving.is_proven => Ok(Err(format!("{name} to restore a copy and read all of it"))),
                _ => Ok(Err(format!("{name} to store the snapshot"))),
            }
        };
        let saved = self.follow(&pod, time, act).await;
        saved.map_err(|error| if has_begun { error } else { before_it_began(error) })
    }

    /// Lets a pod store a snapshot that is on this machine, which may have no access to the bucket.
    /// Returns its address.
    pub(crate) async fn store_by_pod(&self, saved: &Saved, time: Duration) -> Result<String, Error> {
        let Desired { stack, names, .. } = self.desired;
        let file = saved.path.file_name().unwrap_or_default().to_string_lossy();
        let pod = storing_pod(stack, names, &file, saved.bytes).zip(stack.bucket_for_pods());
        let (pod, bucket) = pod.ok_or_else(no_image)?;
        let (name, mut is_sent) = (&pod.key.name, false);
        let act = async |_: &Object, progress: Progress| {
            match progress {
                Progress::Failed(why) => return Err(Error::NotStored(format!("{name} failed: {why}"))),
                Progress::Done => return Ok(Ok(bucket.below(&file).to_string())),
                Progress::Receives if !is_sent => is_sent = self.send(&pod.key, &saved.path).await?,
                _ => {}
            }
            Ok(Err(format!("{name} to store the snapshot")))
        };
        let stored = self.follow(&pod, time, act).await;
        stored.map_err(|error| if is_sent { error } else { before_it_began(error) })
    }
}

fn no_image() -> Error {
    Error::NeedsHelp("the stack file has no `backup.image`".to_owned())
}

/// A pod that is refused or never starts is no reason to go without a snapshot.
fn before_it_began(error: Error) -> Error {
    match error {
        Error::NoSecret(why) => Error::NeedsHelp(why),
        Error::Cluster(_) | Error::Late { .. } | Error::TooOld(_) => Error::NeedsHelp(error.to_string()),
        other => other,
    }
}
