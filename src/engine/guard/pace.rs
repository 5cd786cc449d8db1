//! When a guard observes again. A change wakes it earlier, so these times are for what nothing reports:
//! a certificate that becomes due, a node that is deleted, a pause that ends.

use std::{
    collections::VecDeque,
    hash::{BuildHasher as _, RandomState},
    time::Duration,
};

use jiff::{SignedDuration, Timestamp};

/// While all is well. An observation takes about 30 requests, and there may be hundreds of guards.
const IDLE: Duration = Duration::from_secs(20 * 60);

/// While it has stood down, and at most after failures.
const ASIDE: Duration = Duration::from_secs(2 * 60);

/// While something is wrong: at first, and at most.
const WORRIED: [Duration; 2] = [Duration::from_secs(5), Duration::from_secs(30)];

/// How many observations in a minute may follow each other at once. One eviction takes about six.
const BURST: usize = 15;

/// What a round has found, as far as the next one depends on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    /// It has changed something.
    AtOnce,
    /// Its task has failed. The journal limits that too, but it may be what cannot be written.
    Failed,
    /// Something is wrong, and may be due for a repair at this time.
    Soon(Option<Timestamp>),
    /// It has stood down.
    Aside,
    /// Nothing is wrong.
    Idle,
}

#[derive(Debug, Default)]
pub struct Pace {
    /// The rounds of the last minute.
    recent: VecDeque<Timestamp>,
    /// The last wait while something was wrong.
    worried: Option<Duration>,
    /// The last wait after a failure, if the round before has failed.
    rested: Option<Duration>,
}

impl Pace {
    /// The least and the most time until the next round.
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
            // Guards that started together drift apart.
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
