//! The one way in which a run waits: it *probes* the live state again and again, holds the lock meanwhile, and
//! stops at once if it is asked to.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};

use super::{Failure, Halt, Run, World};

mod in_vain;

/// How long to wait before checking again what changes slowly.
pub(super) const SECOND: Duration = Duration::from_secs(1);
/// How long to wait before checking again what a step is waiting for.
pub(super) const HALF_A_SECOND: Duration = Duration::from_millis(500);
/// How long to wait before a retry.
pub(super) const SOON: Duration = Duration::from_millis(300);

/// How long etcd may report a healthy cluster as unhealthy: it requires five seconds of
/// connection to every peer after each start. (`server/etcdserver/server.go`,
/// `isConnectedFullySince`)
const HEALTH_INTERVAL: Duration = Duration::from_secs(60);
/// How often `repeated` retries a call, for example after the object has changed.
const RETRIES: u32 = 8;

/// After every so many probes, a wait checks whether the quorum was lost with the pods. That check takes a request
/// for each member, so it is not made each time.
const PROBES_PER_LOSS_CHECK: u32 = 10;

/// When a wait ends without success.
#[derive(Clone, Copy, Debug)]
pub(super) enum Deadline {
    /// After the time that the user allows a step.
    Step,
    /// After the time for which etcd may refuse a request that it will accept later.
    Refusals,
    /// After this long.
    After(Duration),
    /// After this many further probes.
    Retries(u32),
}

/// What one probe has found. `Why` explains a wait that has not ended.
pub(super) enum Probe<T, Why> {
    /// The wait is over.
    Done(T),
    /// Probe again after a pause.
    NotYet(Why),
    /// Probe again after a pause. The wait has made progress, so the time until the deadline counts from now.
    Progress(Why),
    /// The probe has changed something: probe again at once, without checking the deadline.
    Again,
}

impl<W: World> Run<'_, W> {
    /// Probes until the answer is `Probe::Done`, and returns its value. Past the deadline, the inner `Err` has the
    /// reason of the last probe, for the caller to report. The outer `Err` halts the run.
    pub(super) async fn until<T, Why>(
        &mut self,
        deadline: Deadline,
        pause: Duration,
        mut probe: impl AsyncFnMut(&mut Self) -> Result<Probe<T, Why>, Halt>,
    ) -> Result<Result<T, Why>, Halt> {
        let (mut began, mut retries) = (self.world.now(), 0);
        loop {
            let why = match probe(self).await? {
                Probe::Done(value) => return Ok(Ok(value)),
                Probe::Again => continue,
                Probe::NotYet(why) => why,
                Probe::Progress(why) => {
                    began = self.world.now();
                    why
                }
            };
            let is_late = match deadline {
                Deadline::Step => self.passed(began, self.options.step_timeout),
                Deadline::Refusals => self.passed(began, self.patience()),
                Deadline::After(time) => self.passed(began, time),
                Deadline::Retries(most) => retries >= most,
            };
            if is_late {
                return Ok(Err(why));
            }
            retries += 1;
            if retries % PROBES_PER_LOSS_CHECK == 0 {
                Box::pin(self.fail_if_pods_are_lost()).await?;
            }
            self.pause(pause).await?;
        }
    }

    /// Probes every second and reports what is missing, until nothing is. Halts the run after the time that a step
    /// may take.
    pub(super) async fn until_nothing_lacks<T>(
        &mut self,
        probe: impl AsyncFnMut(&mut Self) -> Result<Probe<T, String>, Halt>,
    ) -> Result<T, Halt> {
        self.until_nothing_lacks_every(SECOND, probe).await
    }

    /// Like `until_nothing_lacks`, with this pause between probes.
    pub(super) async fn until_nothing_lacks_every<T>(
        &mut self,
        pause: Duration,
        mut probe: impl AsyncFnMut(&mut Self) -> Result<Probe<T, String>, Halt>,
    ) -> Result<T, Halt> {
        let outcome = self.until(Deadline::Step, pause, async |run| {
            let probed = probe(run).await?;
            if let Probe::NotYet(missing) | Probe::Progress(missing) = &probed {
                run.say(missing.clone());
            }
            Ok(probed)
        });
        outcome.await?.map_err(|missing| waited(self.options.step_timeout, &missing))
    }

    /// Repeats a call while its failure may pass: the object has changed, the outcome is unknown, or it is refused
    /// for now. Halts the run on any other failure, and after `RETRIES` retries.
    ///
    /// An attempt may have succeeded unseen, so `call` must be safe to repeat, usually by reading the live state
    /// first.
    pub(super) async fn repeated<T>(
        &mut self,
        pause: Duration,
        call: impl AsyncFn(&mut Self) -> Result<Result<T, Failure>, Halt>,
    ) -> Result<T, Halt> {
        let known = self.until(Deadline::Retries(RETRIES), pause, async |run| match call(run).await? {
            Err(failure @ (Failure::Stale(_) | Failure::Unknown(_) | Failure::NotNow(_))) => {
                Ok(Probe::NotYet(failure))
            }
            known => Ok(Probe::Done(known?)),
        });
        Ok(known.await??)
    }

    /// Renews the lock and sleeps between two probes. Ends the run if it was asked to stop immediately, and ends a
    /// repair if someone has scaled meanwhile.
    pub(super) async fn pause(&mut self, time: Duration) -> Result<(), Halt> {
        self.fail_if_aborted()?;
        self.world.hold_lock().await?;
        self.world.sleep(time).await;
        Box::pin(self.fail_if_scaled()).await?;
        self.fail_if_aborted()
    }

    /// How long to repeat a request that etcd refuses for now.
    pub(super) fn patience(&self) -> Duration {
        HEALTH_INTERVAL.min(self.options.step_timeout)
    }

    /// Whether at least `time` has passed since `began`.
    pub(super) fn passed(&self, began: Timestamp, time: Duration) -> bool {
        self.world.now().duration_since(began)
            >= SignedDuration::try_from(time).unwrap_or(SignedDuration::MAX)
    }
}

/// Ends a run that has waited this long in vain.
pub(super) fn waited(time: Duration, missing: &str) -> Halt {
    Halt::because(format!("waited {} s for {missing}", time.as_secs()))
}

/// Sorts an answer: the inner `Err` has the reason if asking again may help, because the call was refused for now
/// or its outcome is unknown. Any other failure ends the run.
pub(super) fn or_later<T>(answer: Result<T, Failure>) -> Result<Result<T, String>, Halt> {
    match answer {
        Err(Failure::Unknown(reason) | Failure::NotNow(reason)) => Ok(Err(reason)),
        known => Ok(Ok(known?)),
    }
}
