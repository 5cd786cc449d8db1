//! Polling and retry loops for a run. Each loop repeats a check, called a *probe*, renews the lock in between, and
//! exits promptly if the run is aborted.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};

use super::{Failure, Halt, Run, World};

mod lost_pods;

/// The polling interval for state that changes slowly.
pub(super) const SECOND: Duration = Duration::from_secs(1);
/// The polling interval for a step's waits.
pub(super) const HALF_A_SECOND: Duration = Duration::from_millis(500);
/// How long to wait before a retry.
pub(super) const SOON: Duration = Duration::from_millis(300);

/// How long to tolerate "unhealthy cluster" errors. After each start, etcd returns them until it has been connected
/// to every peer for five seconds. See `isConnectedFullySince` in etcd's `server/etcdserver/server.go`.
const UNHEALTHY_TIMEOUT: Duration = Duration::from_secs(60);
/// How many times `retry_transient_failures` retries a call, for example after a write conflict.
const RETRIES: u32 = 8;

/// How many probes to run between checks for lost pods, whose deletion can cost the quorum. Each check makes one
/// request per member, so it does not run on every probe.
const PROBES_PER_LOSS_CHECK: u32 = 10;

/// When a polling loop gives up.
#[derive(Clone, Copy, Debug)]
pub(super) enum Deadline {
    /// Give up after the user's step timeout.
    Step,
    /// Give up once a rejection by etcd can no longer be considered temporary.
    Refusals,
    /// Give up after this duration.
    After(Duration),
    /// Give up after this many retries.
    Retries(u32),
}

/// The result of one iteration of a polling loop. `Why` describes what the loop is still waiting for.
pub(super) enum Probe<T, Why> {
    /// The wait is over.
    Done(T),
    /// Probe again after a pause.
    NotYet(Why),
    /// Progress was made: reset the timeout, and probe again after a pause.
    Progress(Why),
    /// The probe has changed something: probe again at once, without checking the deadline.
    Again,
}

/// How a polling loop ended.
#[must_use]
pub(super) enum PollOutcome<T, Why> {
    /// A probe returned this value.
    Done(T),
    /// The deadline passed. Holds what the last probe was waiting for.
    TimedOut(Why),
}

impl<T, Why> PollOutcome<T, Why> {
    /// Returns the probe's value. After a timeout, fails with the error that `halt` builds.
    pub(super) fn or_halt(self, halt: impl FnOnce(Why) -> Halt) -> Result<T, Halt> {
        match self {
            PollOutcome::Done(value) => Ok(value),
            PollOutcome::TimedOut(why) => Err(halt(why)),
        }
    }
}

/// The outcome of a call to the `World`. The caller decides whether a failure is retried, ignored or halts the run.
pub(super) type CallOutcome<T> = Result<T, Failure>;

/// The outcome of a request that can be tried again, possibly on another member.
#[must_use]
pub(super) enum Retryable<T> {
    Succeeded(T),
    /// The request failed, or its outcome is unknown. Holds the error message.
    TryAgain(String),
}

impl<T> Retryable<T> {
    /// Returns the response, or `None` if the request should be tried again.
    pub(super) fn response(self) -> Option<T> {
        match self {
            Retryable::Succeeded(response) => Some(response),
            Retryable::TryAgain(_) => None,
        }
    }

    /// Returns the error message, or `None` if the request succeeded.
    pub(super) fn reason_to_retry(self) -> Option<String> {
        match self {
            Retryable::Succeeded(_) => None,
            Retryable::TryAgain(reason) => Some(reason),
        }
    }

    pub(super) fn has_succeeded(&self) -> bool {
        matches!(self, Retryable::Succeeded(_))
    }
}

impl<W: World> Run<'_, W> {
    /// Calls `probe` until it returns `Probe::Done`, and returns that value.
    ///
    /// A timeout does not halt the run. It is returned in the `PollOutcome`, for the caller to report.
    pub(super) async fn poll_until_done<T, Why>(
        &mut self,
        deadline: Deadline,
        pause: Duration,
        mut probe: impl AsyncFnMut(&mut Self) -> Result<Probe<T, Why>, Halt>,
    ) -> Result<PollOutcome<T, Why>, Halt> {
        let mut began = self.world.now();
        let mut retries = 0;
        loop {
            // Boxing keeps the futures of all actions small. In a debug build, each one takes up stack space.
            let why = match Box::pin(probe(self)).await? {
                Probe::Done(value) => return Ok(PollOutcome::Done(value)),
                Probe::Again => continue,
                Probe::NotYet(why) => why,
                Probe::Progress(why) => {
                    began = self.world.now();
                    why
                }
            };
            let has_timed_out = match deadline {
                Deadline::Step => self.has_elapsed(began, self.options.step_timeout),
                Deadline::Refusals => self.has_elapsed(began, self.rejection_timeout()),
                Deadline::After(time) => self.has_elapsed(began, time),
                Deadline::Retries(max_retries) => retries >= max_retries,
            };
            if has_timed_out {
                return Ok(PollOutcome::TimedOut(why));
            }
            retries += 1;
            if retries % PROBES_PER_LOSS_CHECK == 0 {
                Box::pin(self.fail_if_pods_are_lost()).await?;
            }
            self.pause(pause).await?;
        }
    }

    /// Calls `probe` every second until it is done, reporting what it is waiting for. Fails after the step timeout.
    pub(super) async fn poll_and_report<T>(
        &mut self,
        probe: impl AsyncFnMut(&mut Self) -> Result<Probe<T, String>, Halt>,
    ) -> Result<T, Halt> {
        self.poll_and_report_every(SECOND, probe).await
    }

    /// Like `poll_and_report`, but with a custom polling interval.
    pub(super) async fn poll_and_report_every<T>(
        &mut self,
        pause: Duration,
        mut probe: impl AsyncFnMut(&mut Self) -> Result<Probe<T, String>, Halt>,
    ) -> Result<T, Halt> {
        let outcome = self.poll_until_done(Deadline::Step, pause, async |run| {
            let probed = probe(run).await?;
            if let Probe::NotYet(missing) | Probe::Progress(missing) = &probed {
                run.report_waiting_for(missing.clone());
            }
            Ok(probed)
        });
        outcome.await?.or_halt(|missing| wait_timeout_error(self.options.step_timeout, &missing))
    }

    /// Retries a call after a write conflict, an unknown outcome or a temporary rejection. Fails on any other error,
    /// or after `RETRIES` retries.
    ///
    /// An attempt may have succeeded even though its response was lost, so `call` must be idempotent. Most callers
    /// achieve that by reading the live state first.
    pub(super) async fn retry_transient_failures<T>(
        &mut self,
        pause: Duration,
        call: impl AsyncFn(&mut Self) -> Result<CallOutcome<T>, Halt>,
    ) -> Result<T, Halt> {
        let known =
            self.poll_until_done(Deadline::Retries(RETRIES), pause, async |run| match call(run).await? {
                Err(failure) if failure.is_retryable() || matches!(failure, Failure::Stale(_)) => {
                    Ok(Probe::NotYet(failure))
                }
                known => Ok(Probe::Done(known?)),
            });
        known.await?.or_halt(Halt::from)
    }

    /// Renews the lock and sleeps. Fails if the run was aborted, or if someone else scaled the StatefulSet during a
    /// guard repair.
    pub(super) async fn pause(&mut self, time: Duration) -> Result<(), Halt> {
        self.fail_if_aborted()?;
        self.world.hold_lock().await?;
        self.world.sleep(time).await;
        Box::pin(self.fail_if_scaled()).await?;
        self.fail_if_aborted()
    }

    /// Returns how long to retry a request that etcd temporarily rejects.
    pub(super) fn rejection_timeout(&self) -> Duration {
        UNHEALTHY_TIMEOUT.min(self.options.step_timeout)
    }

    /// Whether at least `time` has passed since `began`.
    pub(super) fn has_elapsed(&self, began: Timestamp, time: Duration) -> bool {
        self.world.now().duration_since(began)
            >= SignedDuration::try_from(time).unwrap_or(SignedDuration::MAX)
    }
}

/// Builds the error for a wait that timed out.
pub(super) fn wait_timeout_error(time: Duration, missing: &str) -> Halt {
    Halt::because(format!("waited {} s for {missing}", time.as_secs()))
}

/// Separates retryable failures from fatal ones. A temporary rejection or an unknown outcome is returned in the
/// `Retryable`. Any other failure halts the run.
pub(super) fn halt_unless_retryable<T>(response: Result<T, Failure>) -> Result<Retryable<T>, Halt> {
    match response {
        Err(failure) if failure.is_retryable() => Ok(Retryable::TryAgain(failure.to_string())),
        known => Ok(Retryable::Succeeded(known?)),
    }
}
