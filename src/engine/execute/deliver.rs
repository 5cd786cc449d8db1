//! Gets a snapshot into a pod, and follows that pod until it has verified or restored the snapshot.
//!
//! The pod *fetches* the snapshot from its bucket if it can. Otherwise it *receives* the snapshot from the machine
//! that runs this tool. A snapshot is transferred only once: a pod that already has it is used. `rules::restorer`
//! decides from the pod's status what to do next, and this module does it.

use super::{
    Failure, Halt, Run, World,
    until::{Deadline, HALF_A_SECOND, Probe, SOON, or_later},
};
use crate::{
    desired::SNAPSHOT_LABEL,
    plan::SnapshotFile,
    report::Event,
    value::object::{Object, ObjectKey},
    world::rules::{
        memory::REPORTED_WITHIN,
        restorer::{Next, Progress, Task, finished_transfers, is_of_use, progress},
    },
};

/// A pod that this run has started ahead of its snapshot.
pub(super) struct WaitingPod {
    uid: String,
    /// Whether the pod has received the snapshot already, while the snapshot was being saved.
    pub has_snapshot: bool,
}

/// One snapshot on its way.
struct Shipment<'a> {
    /// The pod that this tool sends the snapshot to.
    pod: Object,
    /// The variant of `pod` that reads the snapshot from its bucket. `None` if no pod can, or once that has failed.
    fetching: Option<Object>,
    file: &'a SnapshotFile,
    task: Task,
    /// The uid of the pod that is followed. `None` until the run has seen that pod.
    uid: Option<String>,
    /// Whether the followed pod needs nothing more to be sent, even if its status does not show that yet.
    has_all: bool,
    /// How many bytes the followed pod has fetched.
    fetched: u64,
}

impl<W: World> Run<'_, W> {
    /// Gets the snapshot into the pod, and returns the pod's uid once it has done its task.
    ///
    /// A pod with the same name may exist already. It is used if this run has started it ahead and it has the
    /// snapshot or is ready to receive it, or if an earlier run has left it and it needs nothing to be sent. Any
    /// other such pod is deleted first.
    pub(super) async fn deliver(
        &mut self,
        pod: Object,
        file: &SnapshotFile,
        task: Task,
    ) -> Result<String, Halt> {
        let waiting = self.waiting_pod.take();
        let (mut leftover, mut has_all) = (self.look(&pod.key).await?, false);
        if let Some(live_pod) = &leftover {
            match waiting.as_ref().filter(|waiting| live_pod.uid() == Some(&waiting.uid)) {
                Some(WaitingPod { has_snapshot: true, .. }) => has_all = true,
                Some(_) if progress(live_pod) == Progress::Receives => leftover = None,
                _ => has_all = is_of_use(live_pod, &pod, SNAPSHOT_LABEL),
            }
        }
        if !has_all && let Some(leftover) = leftover {
            self.end_pod(&pod.key, leftover.uid().unwrap_or_default()).await?;
        }
        let receives = pod.body["spec"].get("initContainers").is_some();
        let pod = if receives { self.world.with_room(pod, file).await } else { pod };
        let fetching = if receives { self.world.fetching(&pod, file) } else { None };
        let mut shipment = Shipment { pod, fetching, file, task, uid: None, has_all, fetched: 0 };
        // A pod is only started ahead in a move, where writes pause until it is done, so it is checked more often.
        let pause = if waiting.is_some() { SOON / 3 } else { HALF_A_SECOND };
        self.until_nothing_lacks_every(pause, async |run| Box::pin(run.advance(&mut shipment)).await).await
    }

    /// Starts the pod ahead of its snapshot, so that scheduling it, pulling its image and attaching its volume do
    /// not lengthen the pause of writes in a move.
    pub(super) async fn start_receiver(&mut self, pod: &Object) -> Result<(), Halt> {
        if let Some(leftover) = self.look(&pod.key).await? {
            self.end_pod(&pod.key, leftover.uid().unwrap_or_default()).await?;
        }
        let started = self.until_nothing_lacks_every(HALF_A_SECOND, async |run| {
            let Some(live_pod) = run.look(&pod.key).await? else {
                drop(or_later(run.world.create(pod).await)?);
                return Ok(Probe::NotYet(format!("{} to start", pod.key.name)));
            };
            match Task::Restore.next(&pod.key.name, progress(&live_pod), true) {
                Next::AwaitStart(why) => Ok(Probe::NotYet(format!("{} to start{why}", pod.key.name))),
                Next::Evicted(why) | Next::Failed(why) => {
                    Err(Halt::because(format!("{}: {why}", pod.key.name)))
                }
                _ => Ok(Probe::Done(live_pod.uid().map(str::to_owned))),
            }
        });
        self.waiting_pod = started.await?.map(|uid| WaitingPod { uid, has_snapshot: false });
        Ok(())
    }

    /// Looks at the shipment's pod once, and does the next thing that it needs. `Probe::Done` has the pod's uid.
    async fn advance(&mut self, shipment: &mut Shipment<'_>) -> Result<Probe<String, String>, Halt> {
        let (key, name) = (shipment.pod.key.clone(), shipment.pod.key.name.clone());
        let Some(live_pod) = self.look(&key).await? else { return self.create_for(shipment).await };
        let uid = shipment.uid.insert(live_pod.uid().unwrap_or_default().to_owned()).clone();
        let number = self.number;
        if let Some(transfer) =
            finished_transfers(&live_pod).next().filter(|done| done.bytes != shipment.fetched)
        {
            (shipment.fetched, shipment.has_all) = (transfer.bytes, true);
            (self.events)(Event::StepTransfer { number, transfer });
        }
        let working = shipment.task.awaited(&name);
        Ok(match shipment.task.next(&name, progress(&live_pod), !shipment.has_all) {
            Next::Finish => Probe::Done(uid),
            Next::MarkStopped => match or_later(self.world.mark_stopped(&key).await)? {
                Ok(()) => Probe::NotYet(working),
                Err(reason) => Probe::NotYet(format!("{name} to answer ({reason})")),
            },
            Next::Failed(why) => {
                return self.give_up(&key, &uid, format!("the snapshot could not be restored: {why}")).await;
            }
            Next::Evicted(how) => return self.give_up(&key, &uid, format!("{name} {how}")).await,
            Next::DoWithout(why) => {
                self.end_pod(&key, &uid).await?;
                self.go_through_this_machine(shipment, &why);
                Probe::Again
            }
            Next::AwaitStart(why) => Probe::NotYet(format!("{name} to start{why}")),
            Next::Watch => {
                let fetching = format!("{name} to read the snapshot");
                let Some(transfer) = self.world.transfer_in(&key).await else {
                    return Ok(Probe::NotYet(fetching));
                };
                let has_moved = std::mem::replace(&mut shipment.fetched, transfer.bytes) != transfer.bytes;
                self.say(fetching.clone());
                (self.events)(Event::StepTransfer { number, transfer });
                self.pause(HALF_A_SECOND).await?;
                if has_moved { Probe::Progress(fetching) } else { Probe::NotYet(fetching) }
            }
            Next::Send => {
                self.say(format!("{name} to receive the snapshot"));
                match self.moving(async |world| world.send_snapshot(&key, shipment.file).await).await? {
                    Ok(()) => {
                        shipment.has_all = true;
                        Probe::Progress(working)
                    }
                    Err(Failure::Refused(why)) => {
                        let evicted = self.eviction(&key).await?;
                        let reason =
                            evicted.unwrap_or_else(|| format!("the snapshot could not be sent: {why}"));
                        return Err(Halt::because(reason));
                    }
                    Err(Failure::NotNow(why) | Failure::Unknown(why)) => {
                        Probe::NotYet(format!("{name} to answer ({why})"))
                    }
                    Err(failure) => return Err(failure.into()),
                }
            }
            Next::Wait => Probe::NotYet(working),
        })
    }

    /// Creates the shipment's pod, as the fetching variant if there is one. Fails if the run has already seen the
    /// pod, because then someone has deleted or evicted it.
    async fn create_for(&mut self, shipment: &mut Shipment<'_>) -> Result<Probe<String, String>, Halt> {
        let name = shipment.pod.key.name.clone();
        if shipment.uid.is_some() {
            return Err(Halt::because(format!("{name} was deleted or evicted before it was done")));
        }
        match self.world.create(shipment.fetching.as_ref().unwrap_or(&shipment.pod)).await {
            Ok(()) | Err(Failure::Unknown(_) | Failure::Stale(_)) => {}
            Err(Failure::Refused(why)) if shipment.fetching.is_some() => {
                self.go_through_this_machine(shipment, &why)
            }
            Err(failure) => return Err(failure.into()),
        }
        self.pause(SOON).await?;
        Ok(Probe::NotYet(format!("{name} to start")))
    }

    /// Gives up fetching from the bucket, and tells the user why. The next pod receives the snapshot from this
    /// tool.
    fn go_through_this_machine(&mut self, shipment: &mut Shipment<'_>, why: &str) {
        (shipment.fetching, shipment.uid, shipment.has_all) = (None, None, false);
        self.note(format!(
            "no pod can read the snapshot from the bucket, so it goes through this machine: {why}"
        ));
    }

    /// Checks whether an eviction explains a broken transfer, and returns a sentence that says so. The connection
    /// breaks before the kubelet reports the eviction, so this waits a few seconds. `None` if none is reported.
    async fn eviction(&mut self, key: &ObjectKey) -> Result<Option<String>, Halt> {
        let reported = self.until(Deadline::After(REPORTED_WITHIN), HALF_A_SECOND, async |run| {
            Ok(match run.world.object(key).await.found().map(progress) {
                Some(Progress::Evicted(how)) => Probe::Done(format!("{} {how}", key.name)),
                _ => Probe::NotYet(()),
            })
        });
        match reported.await {
            Err(Halt::LockLost(_)) => Ok(None),
            reported => Ok(reported?.ok()),
        }
    }

    /// Deletes the pod, and ends the run with this reason.
    async fn give_up<T>(&mut self, key: &ObjectKey, uid: &str, reason: String) -> Result<T, Halt> {
        self.end_pod(key, uid).await?;
        Err(Halt::because(reason))
    }

    /// Deletes the pod and waits until it is gone, because until then the pod may still use the volume.
    async fn end_pod(&mut self, key: &ObjectKey, uid: &str) -> Result<(), Halt> {
        self.delete(key, uid).await?;
        self.gone(key, uid).await
    }
}
