//! Lets users pause and resume a stack's guard, or take over from it. Users always have priority over the
//! guard.

use std::time::Duration;

use jiff::SignedDuration;

use super::{Handle, LockWait};
use crate::{
    clients::kubernetes::Error,
    desired::Names,
    engine::{execute::LOCK_SECONDS, identity},
    report::short_name,
    value::repair::Repair,
    world::observed::{
        LeaseHolder, Live, Lookup,
        guard::{Pause, is_guard},
    },
};

/// How long to wait for a guard to release the lock. The guard abandons its step well before this.
const YIELD_TIMEOUT: Duration = Duration::from_secs(60);

impl Handle {
    /// Pauses repairs for the given time. A repair in progress stops after its current step.
    ///
    /// # Errors
    ///
    /// [`Error::NotFound`] if the stack was never applied.
    pub async fn pause_guard(&self, names: &Names, time: SignedDuration) -> Result<Pause, Error> {
        self.reader().journal(names).await?;
        let until = self.now().saturating_add(time).unwrap_or(jiff::Timestamp::MAX);
        let pause = Pause { until, by: short_name(&self.who).to_owned() };
        self.writer().change_pause(names, |_| Some(pause.clone())).await.map(|_| pause)
    }

    /// Closes the guard's circuit breakers and lifts its pause. Returns the repairs whose breakers were open,
    /// and the pause if one was active.
    ///
    /// # Errors
    ///
    /// [`Error::Locked`] if a breaker is open and the lock is held by a user's run, or by a guard that does
    /// not release it in time.
    pub async fn resume_guard(&self, names: &Names) -> Result<(Vec<Repair>, Option<Pause>), Error> {
        let reader = self.reader();
        let journal = reader.journal(names).await?;
        let paused = reader.read_pause(names).await.filter(|pause| pause.until > self.now());
        let closed = match journal.found() {
            Some((journal, _)) if !journal.guard.breakers.is_empty() => {
                self.reset_repair_circuit_breakers(names).await?
            }
            _ => Vec::new(),
        };
        self.writer().change_pause(names, |_| None).await?;
        Ok((closed, paused))
    }

    async fn reset_repair_circuit_breakers(&self, names: &Names) -> Result<Vec<Repair>, Error> {
        let writer = self.writer();
        let lock = async || writer.lock(names, &self.who, self.now(), LOCK_SECONDS, identity::is_dead).await;
        let lock =
            self.guard_lock_wait(names, Duration::from_secs(1)).retry_while_locked(lock, |_| {}).await?;
        let closed = async {
            let Lookup::Found((mut journal, version)) = self.reader().journal(names).await? else {
                return Ok(Vec::new());
            };
            let closed = journal.guard.close_breakers();
            writer.write_journal(names, &journal, Some(&version)).await.map(|_| closed)
        };
        let closed = closed.await;
        drop(writer.unlock(lock).await);
        closed
    }

    /// Asks the guard to release the lock, and waits for it to do so. Returns true if the guard held the
    /// lock, in which case any plan based on `live` is out of date.
    pub(super) async fn take_over_from_guard(&self, names: &Names, live: &Live) -> Result<bool, Error> {
        let require_guard_idle = |lease: &Lookup<LeaseHolder>| match lease.found() {
            Some(holder @ LeaseHolder { identity, .. })
                if is_guard(identity) && holder.holds_lock_at(self.now()) =>
            {
                Err(Error::Locked { holder: identity.clone(), until: holder.until })
            }
            _ => Ok(()),
        };
        let Err(locked_error) = require_guard_idle(&live.lease) else { return Ok(false) };
        // The first attempt reuses the Lease that was read for the plan.
        let mut first_error = Some(locked_error);
        let check_lease = async || match first_error.take() {
            Some(locked_error) => Err(locked_error),
            None => require_guard_idle(&self.reader().lease(names).await),
        };
        let mut was_asked = false;
        match self
            .guard_lock_wait(names, Duration::from_millis(500))
            .retry_while_locked(check_lease, |_| was_asked = true)
            .await
        {
            Err(error) if !was_asked => Err(error),
            // If the guard has not yielded yet, the run waits for it again when acquiring the lock.
            _ => Ok(true),
        }
    }

    /// Returns a `LockWait` that waits for the guard, but not for another user.
    pub(crate) fn guard_lock_wait<'a>(&'a self, names: &'a Names, pause: Duration) -> LockWait<'a> {
        LockWait { handle: self, names, guard_timeout: YIELD_TIMEOUT, user_timeout: Duration::ZERO, pause }
    }
}
