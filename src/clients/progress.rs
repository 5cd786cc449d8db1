//! Reports the progress of slow operations through a task-local, so that callers need not pass a callback
//! down.
//!
//! [`watched`] runs a future and receives the updates reported within it. Updates reported elsewhere are
//! dropped.

use std::{
    collections::VecDeque,
    future::poll_fn,
    mem,
    pin::pin,
    sync::{
        Arc, Mutex, MutexGuard, PoisonError, Weak,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use tokio::time::{Instant, Interval, MissedTickBehavior};

use crate::value::transfer::{Transfer, Update};

/// How often a running transfer is reported, even if it has stalled.
const TICK: Duration = Duration::from_secs(1);
/// The number of samples over which the transfer rate is averaged.
const RATE_SAMPLES: usize = 10;

tokio::task_local! {
    static WATCHER: Arc<Mutex<Watcher>>;
}

/// The pending updates and current transfer of one [`watched`] call.
#[derive(Default)]
struct Watcher {
    unread: Vec<Update>,
    running: Weak<Meter>,
}

/// Runs `work` and calls `show` for each progress update.
pub async fn watched<T>(work: impl Future<Output = T>, mut show: impl FnMut(Update)) -> T {
    let watcher: Arc<Mutex<Watcher>> = Arc::default();
    let mut work = pin!(WATCHER.scope(watcher.clone(), work));
    // Create the timer lazily, so that work without a transfer does not need a Tokio runtime.
    let mut ticks: Option<Interval> = None;
    poll_fn(|context| {
        let done = work.as_mut().poll(context);
        let unread = mem::take(&mut lock_ignoring_poison(&watcher).unread);
        unread.into_iter().for_each(&mut show);
        let running = lock_ignoring_poison(&watcher).running.upgrade();
        if let Some(meter) = running
            && done.is_pending()
        {
            while ticks.get_or_insert_with(report_timer).poll_tick(context).is_ready() {
                // Do not show a transfer as complete before the other side has confirmed it. `finish` reports
                // completion.
                let transfer = meter.sample_progress();
                if !transfer.is_done() {
                    show(Update::Moved(transfer));
                }
            }
        }
        done
    })
    .await
}

fn report_timer() -> Interval {
    let mut ticks = tokio::time::interval_at(Instant::now() + TICK, TICK);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    ticks
}

/// Sends an update to the innermost enclosing [`watched`] call, if there is one.
pub fn report(update: Update) {
    let _unwatched = WATCHER.try_with(|watcher| lock_ignoring_poison(watcher).unread.push(update));
}

/// Counts the bytes of one transfer. Progress is reported until the meter is dropped or another transfer
/// begins.
#[derive(Debug)]
pub struct Meter {
    what: String,
    bytes: AtomicU64,
    total: AtomicU64,
    began: Instant,
    /// Recent samples of the byte count, oldest first.
    samples: Mutex<VecDeque<(Instant, u64)>>,
}

impl Meter {
    /// Starts tracking a transfer of `total` bytes. `what` describes it to the user.
    pub fn begin(what: impl Into<String>, total: u64) -> Arc<Meter> {
        let began = Instant::now();
        let samples = Mutex::new([(began, 0)].into());
        let meter =
            Arc::new(Meter { what: what.into(), bytes: 0.into(), total: total.into(), began, samples });
        let _unwatched =
            WATCHER.try_with(|watcher| lock_ignoring_poison(watcher).running = Arc::downgrade(&meter));
        meter
    }

    /// Adds to the number of bytes transferred.
    pub fn add(&self, bytes: usize) {
        self.bytes.fetch_add(bytes as u64, Ordering::Relaxed);
    }

    /// Returns the number of bytes transferred so far.
    pub fn bytes(&self) -> u64 {
        self.bytes.load(Ordering::Relaxed)
    }

    /// Updates the expected total size.
    pub fn expect(&self, total: u64) {
        self.total.store(total, Ordering::Relaxed);
    }

    /// Reports the final byte count and the average rate of the whole transfer.
    pub fn finish(&self) {
        report(Update::Moved(self.progress_since(self.began, 0)));
    }

    fn sample_progress(&self) -> Transfer {
        let mut samples = lock_ignoring_poison(&self.samples);
        samples.push_back((Instant::now(), self.bytes()));
        if samples.len() > RATE_SAMPLES {
            samples.pop_front();
        }
        let (start, previous_bytes) = samples.front().copied().unwrap_or((self.began, 0));
        self.progress_since(start, previous_bytes)
    }

    fn progress_since(&self, start: Instant, previous_bytes: u64) -> Transfer {
        let bytes = self.bytes();
        let rate =
            u128::from(bytes.saturating_sub(previous_bytes)) * 1000 / start.elapsed().as_millis().max(1);
        Transfer {
            what: self.what.clone(),
            bytes,
            total: self.total.load(Ordering::Relaxed),
            bytes_per_second: u64::try_from(rate).unwrap_or(u64::MAX),
        }
    }

    /// Waits until the transfer has made no progress for `time`.
    pub async fn silence(&self, time: Duration) {
        let mut previous_bytes = self.bytes();
        let mut last_progress = Instant::now();
        while last_progress.elapsed() < time {
            tokio::time::sleep(TICK.min(time)).await;
            if self.bytes() != previous_bytes {
                previous_bytes = self.bytes();
                last_progress = Instant::now();
            }
        }
    }
}

fn lock_ignoring_poison<T>(shared: &Mutex<T>) -> MutexGuard<'_, T> {
    shared.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_transfer_is_reported_while_it_stalls_and_once_when_it_is_done() {
        let mut updates = Vec::new();
        let work = async {
            let meter = Meter::begin("sending", 100);
            meter.add(40);
            meter.silence(TICK + TICK / 2).await;
            meter.add(60);
            meter.finish();
        };
        watched(work, |update| updates.push(update)).await;
        let percent = |update: &Update| match update {
            Update::Moved(transfer) => transfer.percent(),
            other => panic!("{other:?}"),
        };
        let mut percents: Vec<u64> = updates.iter().map(percent).collect();
        assert_eq!(percents.pop(), Some(100));
        assert!(!percents.is_empty() && percents.iter().all(|percent| *percent == 40), "{percents:?}");
    }

    #[tokio::test]
    async fn two_watchers_in_one_task_receive_only_their_own_updates() {
        let updates = async |name: &str| {
            let mut updates = Vec::new();
            let work = async {
                tokio::task::yield_now().await;
                report(Update::Note(name.to_owned()));
            };
            watched(work, |update| updates.push(update)).await;
            updates
        };
        let note = |name: &str| vec![Update::Note(name.to_owned())];
        assert_eq!(tokio::join!(updates("a"), updates("b")), (note("a"), note("b")));
    }
}
