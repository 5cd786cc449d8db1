//! A clock that follows the API server's time.
//!
//! Nodes and other runs read the timestamps in certificates, the lock and the journal, so these must be right even
//! if the local clock is wrong. Every API response carries a date, which we use to correct the local time.

use std::{
    sync::{
        Arc,
        atomic::{AtomicI64, Ordering},
    },
    time::Duration,
};

use jiff::{SignedDuration, Timestamp};

use crate::value::{certificate::BACKDATED, point::format_utc_seconds};

/// This machine's clock, corrected by one API server. Clones share the correction.
#[derive(Clone, Debug)]
pub struct Clock {
    machine: fn() -> Timestamp,
    /// The offset to add to the local time, in milliseconds.
    correction: Arc<AtomicI64>,
}

impl Clock {
    /// Creates a clock with no correction yet.
    pub fn new(machine: fn() -> Timestamp) -> Self {
        Clock { machine, correction: Arc::default() }
    }

    /// Returns the corrected time.
    pub fn now(&self) -> Timestamp {
        (self.machine)() + self.correction()
    }

    /// Returns a message with both times if the local clock is too far from the API server's. The correction cannot
    /// help then, because this tool and `etcdctl` validate the members' certificates against the local clock.
    pub fn is_wrong(&self) -> Option<String> {
        let local = (self.machine)();
        let server = self.now();
        (local.duration_since(server).abs() > BACKDATED).then(|| {
            format!(
                "this machine's clock says {}, but the API server's says {}",
                format_utc_seconds(local),
                format_utc_seconds(server)
            )
        })
    }

    /// Returns the uncorrected local clock.
    pub(crate) fn local_clock(&self) -> fn() -> Timestamp {
        self.machine
    }

    /// Updates the correction from a response's date and round-trip time.
    pub(super) fn update_correction(&self, date: Timestamp, round_trip: Duration) {
        let corrected = adjust_correction(self.correction(), (self.machine)(), date, round_trip);
        self.correction.store(i64::try_from(corrected.as_millis()).unwrap_or_default(), Ordering::Relaxed);
    }

    pub(super) fn correction(&self) -> SignedDuration {
        SignedDuration::from_millis(self.correction.load(Ordering::Relaxed))
    }
}

/// Adjusts the correction as little as needed to agree with a response.
///
/// The server wrote `date` at some point during the round trip and truncated it to whole seconds. We accept any
/// time in that range, so an accurate clock is left alone however slow the response was.
fn adjust_correction(
    before: SignedDuration,
    now: Timestamp,
    date: Timestamp,
    round_trip: Duration,
) -> SignedDuration {
    let least = date.duration_since(now);
    let round_trip = SignedDuration::try_from(round_trip).unwrap_or_default();
    before.clamp(least, least + round_trip + SignedDuration::from_secs(1))
}

#[cfg(test)]
mod tests {
    use super::*;

    const DATE: Timestamp = Timestamp::constant(1_800_000_000, 0);

    /// Returns the correction after a three-second round trip, if the local clock is `ahead` of the response's
    /// date. All values are in milliseconds.
    fn correction_after_response(before: i64, ahead: i64) -> i64 {
        let now = DATE + SignedDuration::from_millis(ahead);
        adjust_correction(SignedDuration::from_millis(before), now, DATE, Duration::from_secs(3)).as_millis()
            as i64
    }

    #[test]
    fn skew_within_the_round_trip_is_not_corrected() {
        for ahead in [0, 999, 4000] {
            assert_eq!(correction_after_response(0, ahead), 0, "{ahead}");
        }
        assert_eq!(correction_after_response(-7_200_000, 7_201_000), -7_200_000);
    }

    #[test]
    fn correcting_the_clock_for_one_api_server_does_not_affect_another() {
        let synced = Clock::new(|| DATE);
        let other = Clock::new(|| DATE);
        let later = DATE + SignedDuration::from_hours(2);
        synced.clone().update_correction(later, Duration::ZERO);
        assert_eq!([synced.now(), other.now()], [later, DATE]);
        assert!(synced.is_wrong().is_some() && other.is_wrong().is_none());
    }

    #[test]
    fn skewed_local_clock_is_corrected_to_the_api_server_time() {
        assert_eq!(correction_after_response(0, 7_200_000), -7_196_000);
        assert_eq!(correction_after_response(0, -7_200_000), 7_200_000);
        // Someone corrects the clock in the middle of a run.
        assert_eq!(correction_after_response(-7_200_000, 0), 0);
    }
}
