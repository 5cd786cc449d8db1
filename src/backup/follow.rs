//! Runs a backup or drill pod, and reports its progress.

use std::{mem::discriminant, path::Path, time::Duration};

use tokio::time::Instant;

use super::{Error, Source, snapshot};
use crate::{
    clients::{etcd, input, kubernetes::Reader, progress::report, tunnel},
    desired::{PROGRESS_PORT, RECEIVER, clear_disk_request},
    value::{
        limit,
        object::{Object, ObjectKey},
        pod_start::START_TIMEOUT,
        policy_delay::POLICY_DELAY,
        transfer::{Transfer, Update},
    },
    world::{
        observed::Lookup,
        rules::{
            memory::REPORTED_WITHIN,
            restorer::{Next, Progress, Task, ToSend, finished_transfers, progress},
        },
    },
};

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

impl Source<'_> {
    /// Creates the pod and polls it until `finish` returns a result. The pod is deleted afterwards.
    pub(super) async fn run_pod<T>(
        &self,
        run: PodRun<'_>,
        finish: impl AsyncFn(&Object) -> Result<Option<T>, Error>,
    ) -> Result<T, Error> {
        let key = &run.pod.key;
        let mut has_begun = false;
        let stores_snapshot = matches!(run.task, Task::Save { .. } | Task::Store);
        let done = match self.poll_pod(run, &mut has_begun, finish).await {
            // If the pod was evicted, the connection breaks before the kubelet reports the eviction.
            Err(error @ Error::NotSent(_)) => Err(self.wait_for_removal(key).await.unwrap_or(error)),
            Err(Error::Bad(why)) if stores_snapshot => {
                Err(Error::NotStored(format!("{} failed: {why}", key.name)))
            }
            // If the pod is rejected or never starts, this machine can still transfer the snapshot.
            Err(Error::NoSecret(why)) if stores_snapshot && !has_begun => Err(Error::NeedsHelp(why)),
            Err(error @ (Error::Cluster(_) | Error::Late { .. })) if stores_snapshot && !has_begun => {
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

    async fn poll_pod<T>(
        &self,
        PodRun { task, pod, mut unsent, time }: PodRun<'_>,
        has_begun: &mut bool,
        finish: impl AsyncFn(&Object) -> Result<Option<T>, Error>,
    ) -> Result<T, Error> {
        super::store::pod::end().await;
        self.writer.create(&with_schedulable_disk_request(&self.reader, pod).await).await?;
        let key = &pod.key;
        let name = &pod.key.name;
        let mut last = String::new();
        let mut last_progress_at = Instant::now();
        let mut bytes_moved = 0;
        let mut reported_transfers = 0;
        let mut stage = None;
        loop {
            let waits_for = match self.reader.object(key).await {
                Lookup::Absent => return Err(Error::Deleted(key.clone())),
                Lookup::Failed(reason) => Some(format!("the API server to answer: {reason}")),
                Lookup::Found(found) => {
                    for transfer in finished_transfers(&found).skip(reported_transfers) {
                        report(Update::Moved(transfer));
                        reported_transfers += 1;
                    }
                    let current = progress(&found);
                    let is_new_stage = stage.replace(discriminant(&current)) != Some(discriminant(&current));
                    let to_send = if unsent.is_some() { ToSend::Snapshot } else { ToSend::Nothing };
                    let waits_for = match task.next(name, current, to_send) {
                        Next::Evicted(how) => return Err(Error::Evicted(key.clone(), how)),
                        Next::DoWithout(why) => return Err(Error::NeedsHelp(why)),
                        Next::Failed(why) => return Err(Error::Bad(why)),
                        Next::AwaitStart(why) => Some(self.describe_pending(&found, why).await?),
                        Next::Watch => {
                            if let Some(transfer) = transfer_in(&self.reader, key).await {
                                if std::mem::replace(&mut bytes_moved, transfer.bytes) != transfer.bytes {
                                    last_progress_at = Instant::now();
                                }
                                report(Update::Moved(transfer));
                            }
                            tokio::time::sleep(POLL_INTERVAL).await;
                            None
                        }
                        Next::Finish if let Some(done) = finish(&found).await? => return Ok(done),
                        Next::Send => {
                            if let Some(file) = unsent
                                && self.try_send_snapshot(key, file).await?
                            {
                                unsent = None;
                                *has_begun = true;
                            }
                            let is_starting = task == Task::Prove && unsent.is_some();
                            Some(if is_starting { format!("{name} to start") } else { task.awaited(name) })
                        }
                        Next::Finish | Next::Wait | Next::MarkStopped => {
                            *has_begun |= unsent.is_none();
                            Some(task.awaited(name))
                        }
                    };
                    if is_new_stage {
                        last_progress_at = Instant::now();
                    }
                    waits_for
                }
            };
            if let Some(what) = waits_for.filter(|what| *what != last) {
                last.clone_from(&what);
                report(Update::Waits(what));
            }
            let is_moving = stage == Some(discriminant(&Progress::Moves));
            // A pod that has transferred nothing might be waiting for a NetworkPolicy to admit it. Extend the timeout,
            // so that the pod can report a blocked connection itself.
            let time = if is_moving && bytes_moved == 0 { time + POLICY_DELAY } else { time };
            let is_starting = stage == Some(discriminant(&Progress::Waits(String::new())));
            if is_starting && task == Task::Ask {
                if last_progress_at.elapsed() >= START_TIMEOUT {
                    return Err(Error::NotStarted {
                        time: START_TIMEOUT,
                        last: format!("waiting for {last}"),
                    });
                }
            } else if last_progress_at.elapsed() >= time {
                let last = if is_moving && task != Task::Ask {
                    format!("{name} to move the snapshot")
                } else {
                    last
                };
                return Err(Error::Late { time, last: format!("waiting for {last}") });
            }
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

    /// Describes why a pod has not started, and fails if a Secret is missing. Mount failures only appear in Events.
    async fn describe_pending(&self, pod: &Object, why: String) -> Result<String, Error> {
        let events = self.reader.events(&pod.key, pod.uid().unwrap_or_default()).await;
        let mount_failure = events.into_iter().find(|event| event.reason == "FailedMount");
        let why = match mount_failure.map(|event| event.message) {
            Some(why) if why.contains("secret \"") && why.ends_with("not found") => {
                return Err(Error::NoSecret(why));
            }
            Some(why) => format!(" ({why})"),
            None => why,
        };
        Ok(format!("{} to start{why}", pod.key.name))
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
