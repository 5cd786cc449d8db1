//! The settings that decide how long backups are kept, and the holds that protect backups from a change to them.
//!
//! A shorter retention only applies to later backups. For example, a stack saves a snapshot every night, and `keep`
//! falls from 14 to 2. The run records a [`Hold`], so each existing snapshot still stays until it is 14 days old.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::cron::longest_span;

const SECONDS_PER_DAY: u64 = 86_400;

/// The retention settings of a stack. The default keeps everything.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Policy {
    /// `backup.keep`. Without it, no snapshot is deleted.
    pub keep: Option<u32>,
    /// `backup.keep_daily`.
    pub keep_daily: Option<u32>,
    /// `backup.continuous`, in seconds. Without it, the change log is not pruned.
    pub continuous: Option<u64>,
}

/// A store of backups, and the settings that prune it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StoreRetention {
    /// The URL of the bucket or PVC.
    pub location: String,
    /// The values of the variables that name the bucket's server and account.
    pub server: Vec<String>,
    /// `backup.schedule`. Without it, the policy keeps everything.
    pub schedule: Option<String>,
    /// The settings that the scheduled backups apply.
    pub policy: Policy,
}

/// How long a retention keeps a backup, in seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Window {
    /// The age up to which a snapshot may be kept. `None` if snapshots are kept forever.
    pub snapshots: Option<u64>,
    /// `backup.continuous`.
    pub change_log: Option<u64>,
}

/// Keeps the backups from before a change of the retention for as long as the earlier retention would have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Hold {
    /// When the retention changed.
    pub saved_before: Timestamp,
    /// The window of the earlier retention.
    pub window: Window,
}

impl StoreRetention {
    /// Returns the window to hold the existing backups for, or `None` if `next` keeps each of them at least as long.
    ///
    /// Any other schedule needs a hold, because its next run may come sooner.
    pub fn window_to_hold(&self, next: &StoreRetention) -> Option<Window> {
        let keeps_fewer = self.policy.keep.is_none()
            || next.policy.keep < self.policy.keep
            || next.policy.keep_daily < self.policy.keep_daily
            || next.schedule != self.schedule;
        let is_shorter = next.policy.keep.is_some() && keeps_fewer
            || next.policy.continuous < self.policy.continuous
            || next.policy != Policy::default() && !self.has_same_store(next);
        is_shorter.then(|| Window { snapshots: self.longest_lifetime(), change_log: self.policy.continuous })
    }

    pub(crate) fn has_same_store(&self, other: &Self) -> bool {
        self.location == other.location && self.server == other.server
    }

    /// Returns the age up to which a snapshot may be kept if every scheduled backup succeeds. `None` means forever.
    fn longest_lifetime(&self) -> Option<u64> {
        let Policy { keep, keep_daily, continuous } = self.policy;
        let schedule = self.schedule.as_deref()?;
        let days = keep_daily.unwrap_or(0);
        // The change log also needs the last snapshot from before its window.
        let as_base = continuous.map_or(Some(0), |seconds| Some(seconds + longest_span(schedule, 1)?))?;
        // `keep_daily` only counts the days that have a snapshot.
        let daily = longest_span(schedule, days)?.max(u64::from(days) * SECONDS_PER_DAY);
        Some(longest_span(schedule, keep?)?.max(daily).max(as_base))
    }
}

impl Hold {
    /// Returns the time from which snapshots are still held at `now`. It is after `saved_before` once none is left.
    pub fn snapshots_since(self, now: Timestamp) -> Timestamp {
        self.window.snapshots.map_or(Timestamp::MIN, |seconds| earlier_by(now, seconds))
    }

    /// Returns the time from which the change log is still held at `now`, or `None` if no part of it is.
    pub fn change_log_since(self, now: Timestamp) -> Option<Timestamp> {
        Some(earlier_by(now, self.window.change_log?)).filter(|since| *since <= self.saved_before)
    }

    /// Whether the hold no longer keeps anything.
    pub fn has_expired(self, now: Timestamp) -> bool {
        self.snapshots_since(now) > self.saved_before && self.change_log_since(now).is_none()
    }
}

fn earlier_by(time: Timestamp, seconds: u64) -> Timestamp {
    time.checked_sub(std::time::Duration::from_secs(seconds)).unwrap_or(Timestamp::MIN)
}

impl Policy {
    /// Returns the arguments of the backup CronJob's container.
    pub fn arguments(self) -> Vec<String> {
        let arguments = [
            self.keep.map(|keep| format!("--keep={keep}")),
            self.keep_daily.map(|days| format!("--keep-daily={days}")),
            self.continuous.map(|seconds| format!("--continuous={seconds}")),
        ];
        arguments.into_iter().flatten().collect()
    }

    /// Reads the settings from the arguments of the backup CronJob's container.
    pub fn from_arguments(arguments: &[&str]) -> Self {
        let value =
            |flag: &str| arguments.iter().find_map(|argument| argument.strip_prefix(flag)?.parse().ok());
        Policy {
            keep: value("--keep="),
            keep_daily: value("--keep-daily="),
            continuous: value("--continuous=").map(u64::from),
        }
    }
}
