//! Runs a backup or drill pod, and reports its progress.

use std::{path::Path, time::Duration};

use super::{BackupSource, Error, snapshot, store::shared_pvc::beside_backup_pvc_user};
use crate::{
    clients::{etcd, input, kubernetes::Reader, tunnel},
    desired::{PROGRESS_PORT, RECEIVER, clear_disk_request},
    value::{
        limit,
        object::{Object, ObjectKey},
        transfer::Transfer,
    },
    world::{
        observed::Lookup,
        rules::{
            memory::REPORTED_WITHIN,
            pvcs::disk_waits::describe_start_wait,
            restorer::{Next, Progress, Task, ToSend, progress},
        },
    },
};

mod watch;

use watch::Watch;

const POLL_INTERVAL: Duration = Duration::from_millis(500);
const PROGRESS_TIMEOUT: Duration = Duration::from_secs(5);

/// Asks a pod for the progress of its transfer. Returns `None` if it does not respond or the transfer is done.
pub async fn transfer_in(reader: &Reader, pod: &ObjectKey) -> Option<Transfer> {
    let ask = async {
        let response =
            input::output(reader.forward(pod, PROGRESS_PORT).await.ok()?, limit::PROOF).await.ok()?;
        serde_json::from_slice::<Transfer>(&response).ok().filter(|transfer| !transfer.is_done())
    };
    tokio::time::timeout(PROGRESS_TIMEOUT, ask).await.ok()?
}

/// Returns a copy of the pod. If the nodes report no ephemeral storage capacity, removes the pod's request for that
/// storage, because the pod could never be scheduled with it.
pub async fn with_schedulable_disk_request(reader: &Reader, pod: &Object) -> Object {
    let mut pod = pod.clone();
    if !reader.nodes_count_disk().await {
        clear_disk_request(&mut pod.body["spec"]);
    }
    pod
}

/// A pod to run.
pub(super) struct PodRun<'a> {
    pub task: Task,
    pub pod: &'a Object,
    /// The snapshot that is still to be sent to the pod.
    pub unsent: Option<&'a Path>,
    /// How long the pod may go without making progress. This is the step timeout, except for `Task::Ask`. A pod with
    /// that task has a short timeout, which only applies once the pod has started.
    pub time: Duration,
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
        let mut watch = Watch::start();
        let polled = match created {
            Ok(()) => self.poll_pod(run, &mut watch, finish).await,
            Err(error) => Err(error),
        };
        let done = match polled {
            // If the pod was evicted, the connection breaks before the kubelet reports the eviction.
            Err(error @ Error::NotSent(_)) => Err(self.wait_for_removal(key).await.unwrap_or(error)),
            Err(Error::Bad(why)) if stores_snapshot => {
                Err(Error::NotStored(format!("{} failed: {why}", key.name)))
            }
            // If the pod is rejected or never starts, this machine can still transfer the snapshot.
            Err(Error::NoSecret(why)) if stores_snapshot && !watch.has_begun => Err(Error::NeedsHelp(why)),
            Err(error @ (Error::Cluster(_) | Error::Late { .. })) if stores_snapshot && !watch.has_begun => {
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

    async fn poll_pod<T>(
        &self,
        PodRun { task, pod, mut unsent, time }: PodRun<'_>,
        watch: &mut Watch,
        finish: impl AsyncFn(&Object) -> Result<Option<T>, Error>,
    ) -> Result<T, Error> {
        let key = &pod.key;
        let name = &pod.key.name;
        loop {
            match self.reader.object(key).await {
                Lookup::Absent => return Err(Error::Deleted(key.clone())),
                Lookup::Failed(reason) => watch.report_wait(format!("the API server to answer: {reason}")),
                Lookup::Found(found) => {
                    watch.report_finished_transfers(&found);
                    let stage = progress(&found);
                    let to_send = if unsent.is_some() { ToSend::Snapshot } else { ToSend::Nothing };
                    match task.next(name, stage.clone(), to_send) {
                        Next::Evicted(how) => return Err(Error::Evicted(key.clone(), how)),
                        Next::DoWithout(why) => return Err(Error::NeedsHelp(why)),
                        Next::Failed(why) => return Err(Error::Bad(why)),
                        Next::AwaitStart(why) => watch.report_wait(self.describe_pending(&found, why).await?),
                        Next::Watch => {
                            if let Some(transfer) = transfer_in(&self.reader, key).await {
                                watch.report_transfer(transfer);
                            }
                            tokio::time::sleep(POLL_INTERVAL).await;
                        }
                        Next::Finish if let Some(done) = finish(&found).await? => return Ok(done),
                        Next::Send => {
                            if let Some(file) = unsent
                                && self.try_send_snapshot(key, file).await?
                            {
                                unsent = None;
                                watch.has_begun = true;
                            }
                            let is_starting = task == Task::Prove && unsent.is_some();
                            let awaited =
                                if is_starting { format!("{name} to start") } else { task.awaited(name) };
                            watch.report_wait(awaited);
                        }
                        Next::Finish | Next::Wait | Next::MarkStopped => {
                            watch.has_begun |= unsent.is_none();
                            watch.report_wait(task.awaited(name));
                        }
                    }
                    watch.record_stage(stage);
                }
            }
            watch.require_progress(task, name, time)?;
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Sends a snapshot to the pod's receiver. Returns `false` if the receiver is not listening yet.
    async fn try_send_snapshot(&self, pod: &ObjectKey, file: &Path) -> Result<bool, Error> {
        match snapshot::send(&tunnel::dial(&self.reader, pod.clone(), RECEIVER), file, None).await {
            Ok(()) => Ok(true),
            Err(snapshot::Error::Member(etcd::Error::Unreachable(_))) => Ok(false),
            Err(snapshot::Error::Member(error)) => Err(Error::NotSent(error.to_string())),
            Err(error) => Err(error.into()),
        }
    }

    /// Describes why a pod has not started, and fails if a Secret is missing.
    async fn describe_pending(&self, pod: &Object, why: String) -> Result<String, Error> {
        let events = self.reader.pod_and_pvc_events(pod).await;
        if let Some(failure) = events.iter().find(|event| event.reason == "FailedMount")
            && failure.message.contains("secret \"")
            && failure.message.ends_with("not found")
        {
            return Err(Error::NoSecret(failure.message.clone()));
        }
        Ok(format!("{} to start{}", pod.key.name, describe_start_wait(why, &events)))
    }

    /// Waits briefly to see whether the pod was deleted or evicted.
    async fn wait_for_removal(&self, pod: &ObjectKey) -> Option<Error> {
        let reported = async {
            loop {
                match self.reader.object(pod).await.map(|found| progress(&found)) {
                    Lookup::Absent => return Error::Deleted(pod.clone()),
                    Lookup::Found(Progress::Evicted(how)) => return Error::Evicted(pod.clone(), how),
                    _ => tokio::time::sleep(POLL_INTERVAL).await,
                }
            }
        };
        tokio::time::timeout(REPORTED_WITHIN, reported).await.ok()
    }
}
