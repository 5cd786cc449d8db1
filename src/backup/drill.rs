//! Proves a snapshot, or the database on a volume: a pod restores it and starts etcd, which reads all the data.

use std::{path::Path, time::Duration};

use super::{BackupSource, Error, Reported, RestoredState, helper_pod::PodRun, snapshot};
use crate::{
    clients::{
        etcd,
        tunnel::{self, Operator},
    },
    desired::COPY_PORT,
    value::{
        key::Key,
        member::DataHash,
        object::{Object, ObjectKey},
    },
    world::rules::restorer::{Task, termination_message_of_fetch},
};

impl RestoredState {
    /// Checks that etcd's hash matches the hash that this tool computed when it built the snapshot.
    pub(super) fn require_expected_hash(&self, built: DataHash) -> Result<(), Error> {
        let why = || {
            format!(
                "etcd reports hash {:x} for the restored data, but {:x} was expected",
                self.hash.hash, built.hash
            )
        };
        if self.hash == built { Ok(()) } else { Err(Error::Bad(why())) }
    }
}

impl BackupSource<'_> {
    /// Creates `pod`, restores the snapshot in it, and reads all the data. The pod must already request enough disk, and
    /// is deleted afterwards. `unsent` is the snapshot to send to the pod, or `None` if the pod fetches it itself.
    ///
    /// The data is hashed up to `revision`, or up to the latest revision if that is `None`. `time` is the timeout for
    /// each stage. It does not apply to sending the snapshot.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Bad`] if the snapshot is unusable.
    pub(crate) async fn run_drill_in_pod(
        &self,
        pod: &Object,
        unsent: Option<&Path>,
        revision: Option<i64>,
        time: Duration,
    ) -> Result<RestoredState, Error> {
        self.require_etcdutl()?;
        let read = async |found: &Object| {
            let Ok((_, restored)) = self.read_restored_hash(&pod.key, revision).await else {
                return Ok(None);
            };
            let built = termination_message_of_fetch(found)
                .and_then(|json| serde_json::from_str::<Reported>(json).ok()?.built);
            built.map_or(Ok(()), |built| restored.require_expected_hash(built)).map(|()| Some(restored))
        };
        self.run_pod(PodRun { task: Task::Prove, pod, unsent, time }, read).await
    }

    /// Proves the database on an unresponsive member's volume, then calls `keep` with a client for the restored
    /// cluster and its revision. Returns [`Error::Bad`] if the volume has no usable database.
    pub(crate) async fn prove_volume<T>(
        &self,
        pod: &Object,
        time: Duration,
        keep: impl AsyncFn(&etcd::Client, i64) -> Result<T, snapshot::Error>,
    ) -> Result<T, Error> {
        let read = async |_: &Object| match self.read_restored_hash(&pod.key, None).await {
            Ok((client, restored)) => Ok(Some(keep(&client, restored.revision).await?)),
            Err(_) => Ok(None),
        };
        self.run_pod(PodRun { task: Task::ReadVolume, pod, unsent: None, time }, read).await
    }

    pub(super) fn require_etcdutl(&self) -> Result<(), Error> {
        let version = self.desired.stack.version;
        if version.is_before_3_5() { Err(Error::TooOld(version)) } else { Ok(()) }
    }

    /// Connects to the restored etcd in `pod` and requests its hash, which makes it read all of its data.
    async fn read_restored_hash(
        &self,
        pod: &ObjectKey,
        revision: Option<i64>,
    ) -> Result<(etcd::Client, RestoredState), etcd::Error> {
        let names = &self.desired.names;
        let dial = tunnel::dial(&self.reader, pod.clone(), COPY_PORT);
        let refused = |error: Error| etcd::Error::Unusable(error.to_string());
        let Operator { credentials, password } = self.load_operator().await.map_err(refused)?;
        let client = match credentials {
            Some(credentials) if self.desired.uses_tls() => {
                etcd::Client::new(&names.client_host(0), dial, &credentials)?
            }
            _ => etcd::Client::plain(&names.host(0), dial, password)?,
        };
        let status = client.status().await?;
        let hash = client.hash(revision.unwrap_or(status.revision)).await?;
        // A snapshot with the CORRUPT alarm has a hash, but refuses reads.
        let keys = client.count_keys(&Key(Vec::new())).await.ok();
        Ok((client, RestoredState { revision: status.revision, hash, keys }))
    }
}
