//! Creates a backup or drill pod, collects its result, and deletes the pod.

use super::{
    BackupSource, Error,
    helper_pod::{HelperPod, PodRun, wait_for_removal},
    store::shared_pvc::beside_backup_pvc_user,
};
use crate::{
    clients::kubernetes::Reader,
    desired::clear_disk_request,
    value::object::{Object, ObjectKey},
    world::{observed::Lookup, rules::restorer::Task},
};

/// Returns a copy of the pod. If the nodes report no ephemeral storage capacity, removes the pod's request for that
/// storage, because the pod could never be scheduled with it.
pub async fn with_schedulable_disk_request(reader: &Reader, pod: &Object) -> Object {
    let mut pod = pod.clone();
    if !reader.nodes_count_disk().await {
        clear_disk_request(&mut pod.body["spec"]);
    }
    pod
}

impl BackupSource<'_> {
    /// Creates the pod and polls it until `finish` returns a result. The pod is deleted afterwards.
    pub(super) async fn run_pod<T>(
        &self,
        run: PodRun<'_>,
        finish: impl AsyncFn(&Object) -> Result<Option<T>, Error>,
    ) -> Result<T, Error> {
        let key = &run.pod.key;
        let stores_snapshot = matches!(run.task, Task::Save { .. } | Task::Store);
        let created = self.create_pod(run.pod).await;
        let mut pod = HelperPod::new(&self.reader, run);
        let polled = async {
            created?;
            loop {
                if let Some(result) = finish(&pod.wait_for_result().await?).await? {
                    return Ok(result);
                }
                pod.pause().await?;
            }
        };
        let polled = polled.await;
        let done = match polled {
            // If the pod was evicted, the connection breaks before the kubelet reports the eviction.
            Err(error @ Error::NotSent(_)) => Err(wait_for_removal(&self.reader, key).await.unwrap_or(error)),
            Err(Error::Bad(why)) if stores_snapshot => {
                Err(Error::NotStored(format!("{} failed: {why}", key.name)))
            }
            // If the pod is rejected or never starts, this machine can still transfer the snapshot.
            Err(Error::NoSecret(why)) if stores_snapshot && !pod.has_begun() => Err(Error::NeedsHelp(why)),
            Err(error @ (Error::Cluster(_) | Error::Late { .. })) if stores_snapshot && !pod.has_begun() => {
                Err(Error::NeedsHelp(error.to_string()))
            }
            done => done,
        };
        self.end(key).await;
        done
    }

    /// Deletes a backup or drill pod. Errors are ignored, because the pod eventually exits on its own.
    pub async fn end(&self, pod: &ObjectKey) {
        if let Lookup::Found(found) = self.reader.object(pod).await
            && let Some(uid) = found.uid()
        {
            drop(self.writer.delete(pod, uid).await);
        }
    }

    async fn create_pod(&self, pod: &Object) -> Result<(), Error> {
        super::store::pod::end().await;
        let pod = with_schedulable_disk_request(&self.reader, pod).await;
        self.writer.create(&beside_backup_pvc_user(&self.reader, pod).await).await?;
        Ok(())
    }
}
