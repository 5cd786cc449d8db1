//! Schedules the guard's next round.
//!
//! Most changes wake the guard early. These intervals cover the changes that trigger no notification, such as a
//! certificate becoming due for renewal, a node being deleted or a pause expiring.

use std::{
    collections::VecDeque,
    hash::{BuildHasher as _, RandomState},
    time::Duration,
};

use jiff::{SignedDuration, Timestamp};

/// The interval for a healthy stack. A round makes about 30 requests, and there may be hundreds of guards.
const IDLE_INTERVAL: Duration = Duration::from_secs(20 * 60);

/// The interval while the guard is inactive. Also the maximum backoff after failed tasks.
const INACTIVE_INTERVAL: Duration = Duration::from_secs(2 * 60);

/// The initial and maximum intervals while the stack is unhealthy.
const UNHEALTHY_INTERVALS: [Duration; 2] = [Duration::from_secs(5), Duration::from_secs(30)];

/// How many rounds may run in one minute before they are throttled. One eviction causes about six.
const BURST: usize = 15;

/// The result of a round, which determines when the next round starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    /// The round ran a task or found that the stack had changed, so observe again immediately.
    Immediately,
    /// The task failed, so back off. The retry limit in the journal is not enough, because the guard might be unable
    /// to write the journal.
    Failed,
    /// The stack is unhealthy. Holds the time at which a repair may become due, if known.
    Soon(Option<Timestamp>),
    /// The guard is inactive, or is waiting for a permission.
    Inactive,
    /// Nothing is wrong.
    Idle,
}

#[derive(Debug, Default)]
pub struct Pace {
    /// The times of the rounds in the last minute.
    recent: VecDeque<Timestamp>,
    /// The previous interval, if the previous round found the stack unhealthy.
    unhealthy_interval: Option<Duration>,
    /// The previous backoff, if the previous round's task failed.
    backoff: Option<Duration>,
}

impl Pace {
    /// Returns the minimum and maximum delay before the next round.
    pub fn after(&mut self, next: Next, now: Timestamp) -> (Duration, Duration) {
        self.recent.retain(|round| now.duration_since(*round) < SignedDuration::from_mins(1));
        self.recent.push_back(now);
        let [first, longest] = UNHEALTHY_INTERVALS;
        let is_throttled = self.recent.len() > BURST || next == Next::Inactive;
        let backoff = self.backoff.map_or(first, |last| (last * 2).min(INACTIVE_INTERVAL));
        self.backoff = (next == Next::Failed).then_some(backoff);
        let min_delay = self.backoff.unwrap_or(if is_throttled { first } else { Duration::from_millis(200) });
        let unhealthy_interval =
            self.unhealthy_interval.take().map_or(first, |last| (last * 3 / 2).min(longest));
        let max_delay = match next {
            Next::Immediately | Next::Failed => min_delay,
            Next::Soon(due) => {
                self.unhealthy_interval = Some(unhealthy_interval);
                let due = due.map(|due| Duration::try_from(due.duration_since(now)).unwrap_or_default());
                due.map_or(unhealthy_interval, |due| due.min(unhealthy_interval))
            }
            Next::Inactive => INACTIVE_INTERVAL,
            // Add jitter, so that guards that started together drift apart.
            Next::Idle => IDLE_INTERVAL + Duration::from_secs(RandomState::new().hash_one(()) % 240),
        };
        (min_delay, max_delay.max(min_delay))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(second: i64) -> Timestamp {
        Timestamp::from_second(1_800_000_000 + second).expect("in range")
    }

    #[test]
    fn persistent_fault_backs_off_without_missing_a_due_repair() {
        let mut pace = Pace::default();
        let waits: Vec<u64> =
            (0..7).map(|round| pace.after(Next::Soon(None), at(60 * round)).1.as_secs()).collect();
        assert_eq!(waits, [5, 7, 11, 16, 25, 30, 30]);
        assert_eq!(pace.after(Next::Soon(Some(at(508))), at(500)).1.as_secs(), 8);
        assert!(pace.after(Next::Idle, at(600)).1 >= IDLE_INTERVAL);
        assert_eq!(pace.after(Next::Soon(None), at(700)).1.as_secs(), 5);
    }

    #[test]
    fn rounds_are_throttled_after_a_burst() {
        let mut pace = Pace::default();
        let min_delay: Vec<u64> =
            (0..20).map(|round| pace.after(Next::Immediately, at(round)).0.as_secs()).collect();
        assert_eq!((min_delay[BURST - 1], min_delay[BURST]), (0, 5));
    }

    #[test]
    fn repeated_failures_double_the_minimum_delay() {
        let mut pace = Pace::default();
        let mut min_delay = |next| pace.after(next, Timestamp::UNIX_EPOCH).0.as_secs();
        assert_eq!([Next::Failed; 7].map(&mut min_delay), [5, 10, 20, 40, 80, 120, 120]);
        assert_eq!([Next::Immediately, Next::Failed].map(min_delay), [0, 5]);
    }
}
