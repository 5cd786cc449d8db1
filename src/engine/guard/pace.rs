//! Schedules the guard's next round.
//!
//! Most changes wake the guard early. These intervals cover those that trigger no notification, such as a
//! certificate becoming due for renewal, a node being deleted or a pause expiring.

use std::{
    collections::VecDeque,
    hash::{BuildHasher as _, RandomState},
    time::Duration,
};

use jiff::{SignedDuration, Timestamp};

/// The interval for a healthy stack. A round makes about 30 requests, and there may be hundreds of guards.
const IDLE: Duration = Duration::from_secs(20 * 60);

/// The interval while the guard is inactive. Also the maximum backoff after failed tasks.
const ASIDE: Duration = Duration::from_secs(2 * 60);

/// The initial and maximum intervals while the stack is unhealthy.
const WORRIED: [Duration; 2] = [Duration::from_secs(5), Duration::from_secs(30)];

/// How many rounds may run in one minute before they are throttled. One eviction causes about six.
const BURST: usize = 15;

/// The result of a round, which determines when the next round starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    /// The round ran a task or found that the stack had changed, so observe again immediately.
    AtOnce,
    /// The task failed, so back off. The journal also limits retries, but writing the journal may be what
    /// failed.
    Failed,
    /// The stack is unhealthy. Holds the time at which a repair may become due, if known.
    Soon(Option<Timestamp>),
    /// The guard is inactive, or is waiting for a permission.
    Aside,
    /// Nothing is wrong.
    Idle,
}

#[derive(Debug, Default)]
pub struct Pace {
    /// The times of the rounds in the last minute.
    recent: VecDeque<Timestamp>,
    /// The previous interval, if the previous round found the stack unhealthy.
    worried: Option<Duration>,
    /// The previous backoff, if the previous round's task failed.
    rested: Option<Duration>,
}

impl Pace {
    /// Returns the minimum and maximum delay before the next round.
    pub fn after(&mut self, next: Next, now: Timestamp) -> (Duration, Duration) {
        self.recent.retain(|round| now.duration_since(*round) < SignedDuration::from_mins(1));
        self.recent.push_back(now);
        let [first, longest] = WORRIED;
        let is_busy = self.recent.len() > BURST || next == Next::Aside;
        let rested = self.rested.map_or(first, |last| (last * 2).min(ASIDE));
        self.rested = (next == Next::Failed).then_some(rested);
        let least = self.rested.unwrap_or(if is_busy { first } else { Duration::from_millis(200) });
        let worried = self.worried.take().map_or(first, |last| (last * 3 / 2).min(longest));
        let most = match next {
            Next::AtOnce | Next::Failed => least,
            Next::Soon(due) => {
                self.worried = Some(worried);
                let due = due.map(|due| Duration::try_from(due.duration_since(now)).unwrap_or_default());
                due.map_or(worried, |due| due.min(worried))
            }
            Next::Aside => ASIDE,
            // Add jitter, so that guards that started together drift apart.
            Next::Idle => IDLE + Duration::from_secs(RandomState::new().hash_one(()) % 240),
        };
        (least, most.max(least))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(second: i64) -> Timestamp {
        Timestamp::from_second(1_800_000_000 + second).expect("in range")
    }

    #[test]
    fn a_fault_that_lasts_is_looked_at_less_often_but_on_time() {
        let mut pace = Pace::default();
        let waits: Vec<u64> =
            (0..7).map(|round| pace.after(Next::Soon(None), at(60 * round)).1.as_secs()).collect();
        assert_eq!(waits, [5, 7, 11, 16, 25, 30, 30]);
        assert_eq!(pace.after(Next::Soon(Some(at(508))), at(500)).1.as_secs(), 8);
        assert!(pace.after(Next::Idle, at(600)).1 >= IDLE);
        assert_eq!(pace.after(Next::Soon(None), at(700)).1.as_secs(), 5);
    }

    #[test]
    fn a_pod_that_keeps_changing_cannot_make_it_flood_the_api_server() {
        let mut pace = Pace::default();
        let least: Vec<u64> = (0..20).map(|round| pace.after(Next::AtOnce, at(round)).0.as_secs()).collect();
        assert_eq!((least[BURST - 1], least[BURST]), (0, 5));
    }

    #[test]
    fn no_change_wakes_a_guard_that_keeps_failing() {
        let mut pace = Pace::default();
        let mut least = |next| pace.after(next, Timestamp::UNIX_EPOCH).0.as_secs();
        assert_eq!([Next::Failed; 7].map(&mut least), [5, 10, 20, 40, 80, 120, 120]);
        assert_eq!([Next::AtOnce, Next::Failed].map(least), [0, 5]);
    }
}
