//! What a person can do about a stack's guard. A person always wins.

use std::time::Duration;

use jiff::SignedDuration;

use super::Handle;
use crate::{
    clients::kubernetes::Error,
    desired::Names,
    engine::{apply::ask_guard_to_yield, execute::LOCK_SECONDS, identity},
    report::short_name,
    value::repair::Repair,
    world::observed::{
        LeaseHolder, Live, Lookup,
        guard::{Pause, is_guard},
    },
};

/// How long a guard may take to give the lock back: it stops waiting for its step well before that.
const YIELDS_WITHIN: Duration = Duration::from_secs(60);

impl Handle {
    /// Keeps the guard from repairing for this long. One that is at work stops after its step.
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

    /// Closes the guard's breakers and ends its pause. Returns those of both that there were.
    ///
    /// # Errors
    ///
    /// [`Error::Locked`] if a breaker is open, and a person's run holds the lock, or a guard that does
    /// not give it back.
    pub async fn resume_guard(&self, names: &Names) -> Result<(Vec<Repair>, Option<Pause>), Error> {
        let reader = self.reader();
        let journal = reader.journal(names).await?;
        let paused = reader.lease_and_pause(names).await.1.filter(|pause| pause.until > self.now());
        let closed = match journal.found() {
            Some((journal, _)) if !journal.guard.breakers.is_empty() => self.close_breakers(names).await?,
            _ => Vec::new(),
        };
        self.writer().change_pause(names, |_| None).await?;
        Ok((closed, paused))
    }

    async fn close_breakers(&self, names: &Names) -> Result<Vec<Repair>, Error> {
        let writer = self.writer();
        let began = tokio::time::Instant::now();
        let lock = loop {
            match writer.lock(names, &self.who, self.now(), LOCK_SECONDS, identity::is_dead).await {
                Err(Error::Unrenewed { .. }) => {}
                Err(Error::Locked { holder, .. }) if is_guard(&holder) && began.elapsed() < YIELDS_WITHIN => {
                    ask_guard_to_yield(&writer, names, &self.who, self.now()).await?;
                }
                lock => break lock?,
            }
            tokio::time::sleep(Duration::from_secs(1)).await;
        };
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

    /// If the guard is at work, asks it to stop and waits for that. Returns whether it was: a plan that was
    /// made meanwhile is out of date.
    pub(super) async fn take_over_from_guard(&self, names: &Names, live: &Live) -> Result<bool, Error> {
        let is_at_work = |lease: &Lookup<LeaseHolder>| {
            lease.found().is_some_and(|holder| is_guard(&holder.identity) && holder.until > self.now())
        };
        if !is_at_work(&live.lease) {
            return Ok(false);
        }
        ask_guard_to_yield(&self.writer(), names, &self.who, self.now()).await?;
        let began = tokio::time::Instant::now();
        while began.elapsed() < YIELDS_WITHIN && is_at_work(&self.reader().lease(names).await) {
            tokio::time::sleep(Duration::from_millis(500)).await;
        }
        Ok(true)
    }
}
