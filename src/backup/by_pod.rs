//! Runs pods that save a snapshot directly to the stack's bucket, bypassing the API server and this machine. A pod
//! can also upload a snapshot that is already on this machine.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::{
    BackupSource, Error, Sender,
    helper_pod::PodRun,
    snapshot::SavedSnapshot,
    store::{Location, Stored},
};
use crate::{
    desired::{Desired, Saving, install, snapshot_save_pod, snapshot_upload_pod},
    value::{
        member::DataHash,
        object::{Object, ObjectKey},
        transfer::Transfer,
    },
    world::{
        observed::Observed,
        rules::restorer::{Task, result},
    },
};

/// The result of a container that runs this tool. The container reports it in the pod's status.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Reported {
    /// The transfer that the container performed.
    pub transfer: Option<Transfer>,
    /// The snapshot that the container stored.
    pub stored: Option<Stored>,
    /// The data hash of the snapshot that the container built from the change log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub built: Option<DataHash>,
}

impl BackupSource<'_> {
    /// Returns the parameters for a pod that saves a snapshot of a healthy follower, or else of the leader.
    pub(super) fn snapshot_pod_parameters(
        &self,
        observed: &Observed,
        is_proven: bool,
    ) -> Result<Saving, Error> {
        let Sender { ordinal, bytes, .. } = self.choose_snapshot_member(observed)?;
        Ok(Saving { ordinal, bytes, has_quorum: true, is_proven })
    }

    /// Saves a snapshot using a pod named `key`. Returns [`Error::NeedsHelp`] if the pod did not get the snapshot.
    pub(super) async fn save_by_pod(
        &self,
        key: ObjectKey,
        saving: Saving,
        time: Duration,
    ) -> Result<Stored, Error> {
        if saving.is_proven {
            self.require_etcdutl().map_err(|error| Error::NeedsHelp(error.to_string()))?;
        }
        let pod = snapshot_save_pod(&self.desired.stack, &self.desired.names, key, saving);
        let pod = &self.with_install_id(pod.ok_or_else(missing_image_error)?).await;
        let reported = async |found: &Object| {
            let reported = result(found).and_then(|json| serde_json::from_str::<Reported>(json).ok());
            let missing_report =
                || Error::NotStored(format!("{} did not report which snapshot it stored", pod.key.name));
            reported.and_then(|reported| reported.stored).map(Some).ok_or_else(missing_report)
        };
        let task = Task::Save { is_proven: saving.is_proven };
        self.run_pod(PodRun { task, pod, unsent: None, time }, reported).await
    }

    /// Runs a pod that transfers no snapshot, and returns it once it has finished `task`.
    pub(crate) async fn run_pod_to_completion(
        &self,
        pod: &Object,
        task: Task,
        time: Duration,
    ) -> Result<Object, Error> {
        self.run_pod(PodRun { task, pod, unsent: None, time }, async |finished| Ok(Some(finished.clone())))
            .await
    }

    /// Uploads a local snapshot through a pod, since this machine may have no access to the bucket.
    pub(super) async fn upload_through_pod(
        &self,
        saved: &SavedSnapshot,
        time: Duration,
    ) -> Result<Location, Error> {
        let Desired { stack, names, .. } = self.desired;
        let file = saved.path.file_name().unwrap_or_default().to_string_lossy();
        let pod = snapshot_upload_pod(stack, names, &file, saved.bytes).zip(stack.backup.as_ref());
        let (pod, backup) = pod.ok_or_else(missing_image_error)?;
        let pod = self.with_install_id(pod).await;
        let run = PodRun { task: Task::Store, pod: &pod, unsent: Some(&saved.path), time };
        self.run_pod(run, async |_| Ok(Some(Location::Bucket(backup.new_snapshot_address(&file))))).await
    }

    async fn with_install_id(&self, mut pod: Object) -> Object {
        let journal = self.reader.object(&self.desired.names.journal()).await;
        install::set_id(&mut pod.body, journal.found().and_then(Object::uid));
        pod
    }
}

fn missing_image_error() -> Error {
    Error::NeedsHelp("the stack file has no `backup.image`".to_owned())
}
