//! The one wait for the lock. A person always wins: a guard that holds the lock is asked to yield.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use tokio::time::{Instant, sleep};

use crate::{
    clients::kubernetes::{Cluster, Error},
    desired::Names,
    report::short_name,
    world::observed::guard::{Pause, is_guard},
};

/// How long a guard stays away after a person has asked for the lock.
const GUARD_STAYS_AWAY: SignedDuration = SignedDuration::from_mins(5);

/// Who waits for the lock of which stack, and how long.
pub struct LockWait<'a> {
    pub cluster: &'a Cluster,
    pub clock: fn() -> Timestamp,
    pub names: &'a Names,
    pub who: &'a str,
    /// How long to wait while a guard holds the lock.
    pub for_guard: Duration,
    /// How long to wait while another person's run holds it.
    pub for_person: Duration,
    /// The time between two attempts.
    pub pause: Duration,
}

impl LockWait<'_> {
    /// Repeats an attempt while it finds the lock held, and always long enough to see that the holder has
    /// died. `announce` hears why, before the first pause.
    pub async fn until<T>(
        &self,
        mut attempt: impl AsyncFnMut() -> Result<T, Error>,
        announce: impl FnOnce(&Error),
    ) -> Result<T, Error> {
        let (began, mut announce) = (Instant::now(), Some(announce));
        loop {
            let error = match attempt().await {
                Ok(done) => return Ok(done),
                Err(error) => error,
            };
            let patience = match &error {
                Error::Locked { holder, .. } if is_guard(holder) => {
                    self.ask_guard_to_yield().await?;
                    self.for_guard
                }
                Error::Locked { .. } => self.for_person,
                Error::Unrenewed { .. } => Duration::MAX,
                _ => Duration::ZERO,
            };
            if began.elapsed() >= patience {
                return Err(error);
            }
            if let Some(announce) = announce.take() {
                announce(&error);
            }
            sleep(self.pause).await;
        }
    }

    /// Pauses the guard, unless it is paused for long enough. The guard then stops after its step.
    async fn ask_guard_to_yield(&self) -> Result<(), Error> {
        let now = self.cluster.reader().corrected((self.clock)());
        let until = now.saturating_add(GUARD_STAYS_AWAY).unwrap_or(Timestamp::MAX);
        let lasts = |pause: &Pause| pause.until.duration_since(now) > GUARD_STAYS_AWAY / 2;
        let longer = |old: Option<Pause>| {
            old.filter(lasts).or_else(|| Some(Pause { until, by: short_name(self.who).to_owned() }))
        };
        self.cluster.writer().change_pause(self.names, longer).await.map(drop)
    }
}
