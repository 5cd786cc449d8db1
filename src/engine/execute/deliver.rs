//! Transfers a snapshot to a pod, and waits until the pod has verified or restored it.
//!
//! If possible, the pod *fetches* the snapshot directly from the bucket. Otherwise it *receives* the snapshot from the
//! machine that runs this tool. A pod that already has the snapshot is reused. `rules::restorer` chooses each next
//! action from the pod's status, and this module performs it.

use super::{
    Failure, Halt, Run, World,
    until::{Deadline, HALF_A_SECOND, PollOutcome, Probe, Retryable, SOON, halt_unless_retryable},
};
use crate::{
    desired::SNAPSHOT_LABEL,
    plan::SnapshotFile,
    report::Event,
    value::{
        message::{Message, message},
        object::{Object, ObjectKey},
    },
    world::rules::{
        memory::REPORTED_WITHIN,
        pvcs::disk_waits::describe_start_wait,
        restorer::{Next, Progress, Task, ToSend, finished_transfers, is_of_use, progress},
    },
};

/// A pod that this run started in advance, to receive a snapshot that had not been taken yet.
pub(super) struct WaitingPod {
    uid: String,
    /// Whether the snapshot was already streamed to the pod while it was being saved.
    pub has_snapshot: bool,
}

/// The state of a snapshot's transfer to a pod.
struct Delivery<'a> {
    /// The pod that this tool sends the snapshot to.
    pod: Object,
    /// A variant of `pod` that fetches the snapshot from the bucket. `None` if that is impossible or has failed.
    fetching: Option<Object>,
    file: &'a SnapshotFile,
    task: Task,
    /// The UID of the live pod, or `None` until the run has seen it.
    uid: Option<String>,
    /// Whether there is nothing left to send to the pod. The pod's status may not show this yet.
    nothing_to_send: bool,
    /// The number of bytes that the pod has fetched.
    fetched_bytes: u64,
}

impl<W: World> Run<'_, W> {
    /// Transfers the snapshot to the pod, waits until the pod has finished `task`, and returns the pod's UID.
    ///
    /// An existing pod with the same name is deleted first, except in two cases where it can be reused:
    ///
    /// - This run started the pod in advance, and it has the snapshot or is ready to receive it.
    /// - An earlier run left the pod behind, and nothing needs to be sent to it.
    pub(super) async fn deliver_snapshot(
        &mut self,
        pod: Object,
        file: &SnapshotFile,
        task: Task,
    ) -> Result<String, Halt> {
        let waiting = self.waiting_pod.take();
        let mut leftover = self.read_live_object(&pod.key).await?;
        let mut nothing_to_send = false;
        if let Some(live_pod) = &leftover {
            match waiting.as_ref().filter(|waiting| live_pod.uid() == Some(&waiting.uid)) {
                Some(WaitingPod { has_snapshot: true, .. }) => nothing_to_send = true,
                Some(_) if progress(live_pod) == Progress::Receives => leftover = None,
                _ => nothing_to_send = is_of_use(live_pod, &pod, SNAPSHOT_LABEL),
            }
        }
        if !nothing_to_send && let Some(leftover) = leftover {
            self.delete_pod_and_wait(&pod.key, leftover.uid().unwrap_or_default()).await?;
        }
        let receives = pod.body["spec"].get("initContainers").is_some();
        let pod = if receives { self.world.with_room(pod, file).await } else { pod };
        let fetching = if receives { self.world.fetching(&pod, file) } else { None };
        let mut delivery =
            Delivery { pod, fetching, file, task, uid: None, nothing_to_send, fetched_bytes: 0 };
        // Only `--move-in` starts a pod in advance. Client writes are blocked meanwhile, so poll more often.
        let pause = if waiting.is_some() { SOON / 3 } else { HALF_A_SECOND };
        self.poll_and_report_every(pause, async |run| Box::pin(run.advance_delivery(&mut delivery)).await)
            .await
    }

    /// Starts the receiving pod before the snapshot is taken. Scheduling, the image pull and the volume attachment
    /// then happen before `--move-in` blocks writes.
    pub(super) async fn start_receiver(&mut self, pod: &Object) -> Result<(), Halt> {
        if let Some(leftover) = self.read_live_object(&pod.key).await? {
            self.delete_pod_and_wait(&pod.key, leftover.uid().unwrap_or_default()).await?;
        }
        let started = self.poll_and_report_every(HALF_A_SECOND, async |run| {
            let Some(live_pod) = run.read_live_object(&pod.key).await? else {
                drop(halt_unless_retryable(run.world.create(pod).await)?);
                return Ok(Probe::NotYet(format!("{} to start", pod.key.name)));
            };
            match Task::Restore.next(&pod.key.name, progress(&live_pod), ToSend::Snapshot) {
                Next::AwaitStart(why) => Ok(Probe::NotYet(run.describe_start(&live_pod, why).await)),
                Next::Evicted(why) | Next::Failed(why) => {
                    Err(Halt::because(format!("{}: {why}", pod.key.name)))
                }
                _ => Ok(Probe::Done(live_pod.uid().map(str::to_owned))),
            }
        });
        self.waiting_pod = started.await?.map(|uid| WaitingPod { uid, has_snapshot: false });
        Ok(())
    }

    /// Reads the pod's status and performs the next action of the transfer. `Probe::Done` holds the pod's UID.
    async fn advance_delivery(&mut self, delivery: &mut Delivery<'_>) -> Result<Probe<String, String>, Halt> {
        let key = delivery.pod.key.clone();
        let name = key.name.clone();
        let Some(live_pod) = self.read_live_object(&key).await? else {
            return self.create_delivery_pod(delivery).await;
        };
        let uid = live_pod.uid().unwrap_or_default().to_owned();
        delivery.uid = Some(uid.clone());
        let number = self.number;
        if let Some(transfer) =
            finished_transfers(&live_pod).next().filter(|done| done.bytes != delivery.fetched_bytes)
        {
            delivery.fetched_bytes = transfer.bytes;
            delivery.nothing_to_send = true;
            (self.events)(Event::StepTransfer { number, transfer });
        }
        let waiting_for_task = delivery.task.awaited(&name);
        let to_send = if delivery.nothing_to_send { ToSend::Nothing } else { ToSend::Snapshot };
        Ok(match delivery.task.next(&name, progress(&live_pod), to_send) {
            Next::Finish => Probe::Done(uid),
            Next::MarkStopped => match halt_unless_retryable(self.world.mark_stopped(&key).await)? {
                Retryable::Succeeded(()) => Probe::NotYet(waiting_for_task),
                Retryable::TryAgain(reason) => Probe::NotYet(format!("{name} to answer ({reason})")),
            },
            Next::Failed(why) => {
                return self
                    .delete_pod_and_fail(&key, &uid, format!("the snapshot could not be restored: {why}"))
                    .await;
            }
            Next::Evicted(how) => return self.delete_pod_and_fail(&key, &uid, format!("{name} {how}")).await,
            Next::DoWithout(why) => {
                self.delete_pod_and_wait(&key, &uid).await?;
                self.fall_back_to_sending(delivery, &why);
                Probe::Again
            }
            Next::AwaitStart(why) => Probe::NotYet(self.describe_start(&live_pod, why).await),
            Next::Watch => {
                let fetching = format!("{name} to read the snapshot");
                let Some(transfer) = self.world.transfer_in(&key).await else {
                    return Ok(Probe::NotYet(fetching));
                };
                let has_advanced = delivery.fetched_bytes != transfer.bytes;
                delivery.fetched_bytes = transfer.bytes;
                self.report_waiting_for(fetching.clone());
                (self.events)(Event::StepTransfer { number, transfer });
                self.pause(HALF_A_SECOND).await?;
                if has_advanced { Probe::Progress(fetching) } else { Probe::NotYet(fetching) }
            }
            Next::Send => {
                self.report_waiting_for(format!("{name} to receive the snapshot"));
                match self
                    .run_with_progress(async |world| world.send_snapshot(&key, delivery.file).await)
                    .await?
                {
                    Ok(()) => {
                        delivery.nothing_to_send = true;
                        Probe::Progress(waiting_for_task)
                    }
                    Err(Failure::Refused(why)) => {
                        let evicted = self.detect_eviction(&key).await?;
                        let reason = evicted.map_or_else(
                            || message!("the snapshot could not be sent: {why}", why),
                            Message::from,
                        );
                        return Err(Halt::because(reason));
                    }
                    Err(why) if why.is_retryable() => Probe::NotYet(format!("{name} to answer ({why})")),
                    Err(failure) => return Err(failure.into()),
                }
            }
            Next::Wait => Probe::NotYet(waiting_for_task),
        })
    }

    /// Creates the pod, preferring the variant that fetches from the bucket. Fails if the pod already existed earlier
    /// in this transfer, because it must then have been deleted or evicted.
    async fn create_delivery_pod(
        &mut self,
        delivery: &mut Delivery<'_>,
    ) -> Result<Probe<String, String>, Halt> {
        let name = delivery.pod.key.name.clone();
        if delivery.uid.is_some() {
            return Err(Halt::because(format!("{name} was deleted or evicted before it was done")));
        }
        if let Some(fetching) = &delivery.fetching
            && let Some(why) = self.why_backup_pvc_is_out_of_reach(fetching).await?
        {
            self.fall_back_to_sending(delivery, &why);
        }
        match self.world.create(delivery.fetching.as_ref().unwrap_or(&delivery.pod)).await {
            Ok(()) | Err(Failure::Unknown(_) | Failure::Stale(_)) => {}
            Err(Failure::Refused(why)) if delivery.fetching.is_some() => {
                self.fall_back_to_sending(delivery, why)
            }
            Err(failure) => return Err(failure.into()),
        }
        self.pause(SOON).await?;
        Ok(Probe::NotYet(format!("{name} to start")))
    }

    /// Returns why a restore pod could not attach the backup PVC: another pod keeps that PVC on another node than the
    /// first member's. This machine can still read the snapshot, through a pod on that other node.
    async fn why_backup_pvc_is_out_of_reach(&mut self, pod: &Object) -> Result<Option<String>, Halt> {
        let Some(user) = self.world.backup_pvc_user(pod).await else { return Ok(None) };
        let member_node = self.pod(0).await?.and_then(|member| member.node);
        let is_elsewhere = member_node.as_ref() != Some(&user.node);
        Ok(is_elsewhere.then(|| format!("pod {} is using the backup PVC on {}", user.pod, user.node)))
    }

    /// Returns a phrase to print after "waiting for", for a pod that has not started. `why` is from the pod's status.
    async fn describe_start(&self, pod: &Object, why: String) -> String {
        let events = self.world.helper_pod_events(pod).await;
        format!("{} to start{}", pod.key.name, describe_start_wait(why, &events))
    }

    /// Falls back to sending the snapshot from this machine, and tells the user why the pod cannot fetch it.
    fn fall_back_to_sending(&mut self, delivery: &mut Delivery<'_>, why: impl Into<Message>) {
        delivery.fetching = None;
        delivery.uid = None;
        delivery.nothing_to_send = false;
        self.note(message!(
            "no pod can read the snapshot from the bucket, so it goes through this machine: {why}",
            why = why.into()
        ));
    }

    /// Checks whether a transfer failed because the pod was evicted, and if so returns an error message. Waits a few
    /// seconds, because the connection breaks before the kubelet reports the eviction.
    async fn detect_eviction(&mut self, key: &ObjectKey) -> Result<Option<String>, Halt> {
        let reported = self.poll_until_done(Deadline::After(REPORTED_WITHIN), HALF_A_SECOND, async |run| {
            Ok(match run.world.object(key).await.found().map(progress) {
                Some(Progress::Evicted(how)) => Probe::Done(format!("{} {how}", key.name)),
                _ => Probe::NotYet(()),
            })
        });
        match reported.await {
            Ok(PollOutcome::Done(message)) => Ok(Some(message)),
            Ok(PollOutcome::TimedOut(())) | Err(Halt::LockLost(_)) => Ok(None),
            Err(halt) => Err(halt),
        }
    }

    async fn delete_pod_and_fail<T>(
        &mut self,
        key: &ObjectKey,
        uid: &str,
        reason: String,
    ) -> Result<T, Halt> {
        self.delete_pod_and_wait(key, uid).await?;
        Err(Halt::because(reason))
    }

    /// Deletes the pod and waits until it is gone, because until then the pod may still use the volume.
    async fn delete_pod_and_wait(&mut self, key: &ObjectKey, uid: &str) -> Result<(), Halt> {
        self.delete(key, uid).await?;
        self.wait_until_deleted(key, uid).await
    }
}
