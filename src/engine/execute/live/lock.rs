//! Keeps the run's lock, which must be renewed during long calls.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};

use super::LiveWorld;
use crate::{
    clients::kubernetes::{self, Lock},
    engine::execute::{Failure, World as _},
    world::observed::Lookup,
};

/// How long the lock stays valid without being renewed, in seconds. The next run waits
/// this long if a run has died.
pub const LOCK_SECONDS: u32 = 30;
/// How many seconds a run keeps writing without a successful lock renewal. This is less than `LOCK_SECONDS`, so that
/// the run's last call can finish before the lock expires.
pub const UNRENEWED_SECONDS: u32 = 20;
/// How often the lock is renewed.
const RENEW_INTERVAL: SignedDuration = SignedDuration::from_secs(8);

pub(super) struct HeldLock {
    lock: Lock,
    /// The identity under which this run holds the lock.
    identity: String,
    acquired_at: Timestamp,
    /// When the lock was acquired or last renewed.
    renewed_at: Timestamp,
}

impl HeldLock {
    pub(super) fn new(lock: Lock, identity: &str, now: Timestamp) -> Self {
        HeldLock { lock, identity: identity.to_owned(), acquired_at: now, renewed_at: now }
    }
}

impl LiveWorld {
    /// Releases the lock. If the release fails, the lock expires by itself.
    pub async fn unlock(self) {
        let HeldLock { mut lock, .. } = self.lock.into_inner();
        if self.journal.into_inner().is_some_and(|version| version.is_migrated) {
            lock.drop_migrated_record();
        }
        drop(self.writer.unlock(lock).await);
    }

    /// Runs `work`, which may take long, and calls `hold` every two seconds meanwhile. If `hold` fails, the work is
    /// dropped and that failure is returned.
    pub(super) async fn with_keepalive<T>(
        &self,
        hold: impl AsyncFn() -> Result<(), Failure>,
        work: impl Future<Output = Result<T, Failure>>,
    ) -> Result<T, Failure> {
        let hold = async {
            loop {
                tokio::time::sleep(Duration::from_secs(2)).await;
                if let Err(failure) = hold().await {
                    return failure;
                }
            }
        };
        tokio::select! {
            done = work => done,
            failure = hold => Err(failure),
        }
    }

    /// Runs long work that changes nothing in the cluster, such as the transfer of a snapshot, and renews the lock
    /// meanwhile.
    ///
    /// Such work is harmless without the lock. So it continues while the lock cannot be renewed, and only ends early
    /// if another run has taken the lock. The next write needs the lock again.
    pub(super) async fn while_renewing_lock<T>(
        &self,
        work: impl Future<Output = Result<T, Failure>>,
    ) -> Result<T, Failure> {
        self.with_keepalive(async || self.renew_lock().await.map(drop), work).await
    }

    /// Fails unless this run may write.
    pub(super) async fn require_lock(&self) -> Result<(), Failure> {
        self.hold_lock().await.map_err(Failure::into_lock_loss)
    }

    /// Says who has taken the lock. If that run has already released the lock, the journal names the run.
    async fn describe_takeover(&self, held: &HeldLock) -> String {
        let other = match self.reader.lease(&self.names).await {
            Lookup::Found(holder) => Some(holder.identity),
            Lookup::Absent | Lookup::Failed(_) => {
                let journal = self.reader.journal(&self.names).await.ok();
                let last = journal.as_ref().and_then(|journal| journal.found()?.0.run.as_ref());
                last.filter(|run| run.who != held.identity && run.started_at > held.acquired_at)
                    .map(|run| run.who.clone())
            }
        };
        match other {
            Some(other) => format!("another run has taken over: {other}"),
            None => "someone else has taken or deleted it".to_owned(),
        }
    }

    /// Renews the lock if that is due, and fails if another run has taken the lock.
    ///
    /// Returns `None` if the run can keep writing. If the renewal fails and the last successful renewal is at least
    /// `UNRENEWED_SECONDS` old, returns the error in `Some`.
    pub(super) async fn renew_lock(&self) -> Result<Option<kubernetes::Error>, Failure> {
        let mut held = self.lock.lock().await;
        let now = self.now();
        if now.duration_since(held.renewed_at) < RENEW_INTERVAL {
            return Ok(None);
        }
        match self.writer.renew(&mut held.lock, now).await {
            Ok(()) => {
                held.renewed_at = now;
                Ok(None)
            }
            Err(error) if error.is_stale() => Err(Failure::LockLost(self.describe_takeover(&held).await)),
            // Tolerate a busy API server while the lock is still valid. Read the clock again, because the failed
            // request may have been slow.
            Err(error) => {
                let valid = SignedDuration::from_secs(i64::from(UNRENEWED_SECONDS));
                Ok((self.now().duration_since(held.renewed_at) >= valid).then_some(error))
            }
        }
    }
}
