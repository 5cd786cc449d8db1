//! Waits for a helper pod, such as that of a backup, a drill or a relay, reports its progress, and explains its failure.

use std::{path::Path, time::Duration};

use super::{error::Error, snapshot};
use crate::{
    clients::{etcd, input, kubernetes::Reader, tunnel},
    desired::{PROGRESS_PORT, RECEIVER},
    value::{
        limit,
        object::{Object, ObjectKey},
        reason::Reason,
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

const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// The extra pause after asking a pod for its progress, which takes a port-forward.
const TRANSFER_POLL_INTERVAL: Duration = Duration::from_millis(750);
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

/// A pod to run.
pub(super) struct PodRun<'a> {
    pub task: Task,
    pub pod: &'a Object,
    /// The snapshot that is still to be sent to the pod.
    pub unsent: Option<&'a Path>,
    /// How long the pod may go without making progress. This is the step timeout, except for `Task::Ask` and
    /// `Task::Note`. Such a pod has a short timeout, which only applies once the pod has started.
    pub time: Duration,
}

/// A pod that has been created, and what has been seen of it.
pub(super) struct HelperPod<'a> {
    reader: &'a Reader,
    run: PodRun<'a>,
    watch: Watch,
}

impl<'a> HelperPod<'a> {
    pub fn new(reader: &'a Reader, run: PodRun<'a>) -> Self {
        HelperPod { reader, run, watch: Watch::start() }
    }

    /// Whether the pod has started, and no snapshot remains to be sent to it.
    pub fn has_begun(&self) -> bool {
        self.watch.has_begun
    }

    /// Polls the pod until its result can be collected, and returns the pod. If a server in the pod does not respond
    /// yet, call [`HelperPod::pause`] and then this again.
    pub async fn wait_for_result(&mut self) -> Result<Object, Error> {
        let key = &self.run.pod.key;
        loop {
            match self.reader.object(key).await {
                Lookup::Absent => return Err(Error::Deleted(key.clone())),
                Lookup::Failed(reason) => {
                    self.watch.report_wait(format!("the API server to answer: {reason}"))
                }
                Lookup::Found(found) if self.advance(&found).await? => return Ok(found),
                Lookup::Found(_) => {}
            }
            self.pause().await?;
        }
    }

    /// Sleeps until the next poll. Fails if the pod has made no progress for too long.
    pub async fn pause(&self) -> Result<(), Error> {
        self.watch.require_progress(self.run.task, &self.run.pod.key.name, self.run.time)?;
        tokio::time::sleep(POLL_INTERVAL).await;
        Ok(())
    }

    /// Does what the pod's status calls for. Returns true if the result can be collected.
    async fn advance(&mut self, found: &Object) -> Result<bool, Error> {
        let HelperPod { reader, run: PodRun { task, unsent, .. }, watch } = self;
        let key = &found.key;
        let name = &key.name;
        watch.report_finished_transfers(found);
        let stage = progress(found);
        watch.record_stage(stage.clone());
        let to_send = if unsent.is_some() { ToSend::Snapshot } else { ToSend::Nothing };
        match task.next(name, stage, to_send) {
            Next::Evicted(how) => return Err(Error::Evicted(key.clone(), how)),
            Next::DoWithout(why) => return Err(Error::NeedsHelp(why)),
            Next::Failed(why) => return Err(Error::Bad(why)),
            Next::AwaitStart(why) => watch.report_wait(describe_pending(reader, found, why).await?),
            Next::Watch => {
                if let Some(transfer) = transfer_in(reader, key).await {
                    watch.report_transfer(transfer);
                }
                tokio::time::sleep(TRANSFER_POLL_INTERVAL).await;
            }
            Next::Send => {
                if let Some(file) = unsent
                    && try_send_snapshot(reader, key, file).await?
                {
                    *unsent = None;
                    watch.has_begun = true;
                }
                let is_starting = *task == Task::Prove && unsent.is_some();
                watch.report_wait(if is_starting { format!("{name} to start") } else { task.awaited(name) });
            }
            next @ (Next::Finish | Next::Wait | Next::MarkStopped) => {
                watch.has_begun |= unsent.is_none();
                watch.report_wait(task.awaited(name));
                return Ok(next == Next::Finish);
            }
        }
        Ok(false)
    }
}

/// Sends a snapshot to the pod's receiver. Returns `false` if the receiver is not listening yet.
async fn try_send_snapshot(reader: &Reader, pod: &ObjectKey, file: &Path) -> Result<bool, Error> {
    match snapshot::send(&tunnel::dial(reader, pod.clone(), RECEIVER), file, None).await {
        Ok(()) => Ok(true),
        Err(snapshot::Error::Member(etcd::Error::Unreachable(_))) => Ok(false),
        Err(snapshot::Error::Member(error)) => Err(Error::NotSent(error.to_string())),
        Err(error) => Err(error.into()),
    }
}

/// Describes why a pod has not started, and fails if a Secret is missing.
async fn describe_pending(reader: &Reader, pod: &Object, why: String) -> Result<String, Error> {
    let events = reader.pod_and_pvc_events(pod).await;
    if let Some(failure) = events.iter().find(|event| event.reason == Reason::FailedMount)
        && failure.message.contains("secret \"")
        && failure.message.ends_with("not found")
    {
        return Err(Error::NoSecret(failure.message.clone()));
    }
    Ok(format!("{} to start{}", pod.key.name, describe_start_wait(why, &events)))
}

/// Waits briefly to see whether the pod was deleted or evicted.
pub(super) async fn wait_for_removal(reader: &Reader, pod: &ObjectKey) -> Option<Error> {
    let reported = async {
        loop {
            match reader.object(pod).await.map(|found| progress(&found)) {
                Lookup::Absent => return Error::Deleted(pod.clone()),
                Lookup::Found(Progress::Evicted(how)) => return Error::Evicted(pod.clone(), how),
                _ => tokio::time::sleep(POLL_INTERVAL).await,
            }
        }
    };
    tokio::time::timeout(REPORTED_WITHIN, reported).await.ok()
}
