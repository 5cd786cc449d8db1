//! Waits for a stack's lock. Users have priority, so a guard that holds the lock is asked to yield.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use tokio::time::{Instant, sleep};

use super::Handle;
use crate::{
    clients::kubernetes::Error,
    desired::Names,
    report::short_name,
    world::observed::guard::{Pause, is_guard},
};

/// How long the guard is paused when a user asks for the lock.
const GUARD_PAUSE: SignedDuration = SignedDuration::from_mins(5);

/// The parameters for waiting on one stack's lock.
pub struct LockWait<'a> {
    pub handle: &'a Handle,
    pub names: &'a Names,
    /// How long to wait while a guard holds the lock.
    pub guard_timeout: Duration,
    /// How long to wait while another user's run holds the lock.
    pub user_timeout: Duration,
    /// The time between two attempts.
    pub pause: Duration,
}

impl LockWait<'_> {
    /// Retries `attempt` while the lock is held. No timeout applies if the holder has stopped renewing the lock, so
    /// that we can find out whether the holder has died. `announce` is called once, before the first retry.
    pub async fn retry_while_locked<T>(
        &self,
        mut attempt: impl AsyncFnMut() -> Result<T, Error>,
        announce: impl FnOnce(&Error),
    ) -> Result<T, Error> {
        let began = Instant::now();
        let mut announce = Some(announce);
        loop {
            let error = match attempt().await {
                Ok(done) => return Ok(done),
                Err(error) => error,
            };
            let timeout = match &error {
                Error::Locked { holder, .. } if is_guard(holder) => {
                    self.ask_guard_to_yield().await?;
                    self.guard_timeout
                }
                Error::Locked { .. } => self.user_timeout,
                Error::Unrenewed { .. } => Duration::MAX,
                _ => Duration::ZERO,
            };
            if began.elapsed() >= timeout {
                return Err(error);
            }
            if let Some(announce) = announce.take() {
                announce(&error);
            }
            sleep(self.pause).await;
        }
    }

    /// Pauses the guard, unless it is already paused for long enough. The guard stops after its current step.
    async fn ask_guard_to_yield(&self) -> Result<(), Error> {
        let now = self.handle.now();
        let until = now.saturating_add(GUARD_PAUSE).unwrap_or(Timestamp::MAX);
        let is_long_enough = |pause: &Pause| pause.until.duration_since(now) > GUARD_PAUSE / 2;
        let extend = |old: Option<Pause>| {
            old.filter(is_long_enough)
                .or_else(|| Some(Pause { until, by: short_name(self.handle.who()).to_owned() }))
        };
        self.handle.writer().change_pause(self.names, extend).await.map(drop)
    }
}
