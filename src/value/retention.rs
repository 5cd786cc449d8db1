//! The settings that decide how long backups are kept, and which changes to them delete existing backups.

use serde::{Deserialize, Serialize};

use super::cron::Span;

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

/// A policy, and the schedule of the backups that apply it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Scheduled<'a> {
    pub policy: Policy,
    /// `backup.schedule`.
    pub schedule: &'a str,
}

/// A store of backups, and the settings that prune it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StoreRetention {
    /// The URL of the bucket or PVC.
    pub location: String,
    /// The values of the variables that name the bucket's server and account.
    pub server: Vec<String>,
    /// `backup.schedule`. Without it, the policy keeps everything.
    pub schedule: Option<String>,
    pub policy: Policy,
}

/// A change of one setting, after which the next scheduled backup deletes backups that it would have kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reduction {
    /// `from` is `None` if all snapshots were kept.
    Keep { from: Option<u32>, to: u32 },
    /// `to` is `None` if the setting is removed.
    KeepDaily { from: u32, to: Option<u32> },
    /// `from` is `None` if the setting is new, and `to` is `None` if it is removed.
    Continuous { from: Option<u64>, to: Option<u64> },
    /// The schedule runs more often, so the newest `keep` snapshots cover less time.
    Schedule { keep: u32 },
}

impl StoreRetention {
    /// Returns true if both settings are known to apply to the same backups.
    pub fn is_same_store(&self, other: &StoreRetention) -> bool {
        self.location == other.location && self.server == other.server
    }

    /// Returns the settings that keep less than `before` did, regardless of the store.
    pub fn reductions_from(&self, before: &StoreRetention) -> Vec<Reduction> {
        match self.scheduled().zip(before.scheduled()) {
            Some((after, before)) => after.reductions_from(before),
            None => self.policy.reductions_from(before.policy),
        }
    }

    fn scheduled(&self) -> Option<Scheduled<'_>> {
        Some(Scheduled { policy: self.policy, schedule: self.schedule.as_deref()? })
    }
}

impl Scheduled<'_> {
    /// Returns the settings that make these backups keep less than `before` did.
    pub fn reductions_from(self, before: Scheduled<'_>) -> Vec<Reduction> {
        let mut reductions = self.policy.reductions_from(before.policy);
        reductions.extend(self.schedule_reduction_from(before));
        reductions
    }

    /// A snapshot expires after `keep` further runs. A more frequent schedule brings that forward, unless `keep` rises
    /// enough to make up for it.
    fn schedule_reduction_from(self, before: Scheduled<'_>) -> Option<Reduction> {
        if self.schedule == before.schedule {
            return None;
        }
        let keep = self.policy.keep?;
        let lifetime = Span::of(self.schedule, keep)?;
        let earlier_lifetime = Span::of(before.schedule, before.policy.keep?)?;
        let runs_more_often = lifetime.is_shorter_than(Span::of(before.schedule, keep)?);
        (runs_more_often && lifetime.is_shorter_than(earlier_lifetime))
            .then_some(Reduction::Schedule { keep })
    }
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

    /// Returns the settings in which this policy keeps less than `before`.
    pub fn reductions_from(self, before: Policy) -> Vec<Reduction> {
        let mut reductions = Vec::new();
        if let Some(to) = self.keep {
            if before.keep.is_none_or(|from| to < from) {
                reductions.push(Reduction::Keep { from: before.keep, to });
            }
            if let Some(from) = before.keep_daily.filter(|from| self.keep_daily < Some(*from)) {
                reductions.push(Reduction::KeepDaily { from, to: self.keep_daily });
            }
        }
        let shortens_log = match (before.continuous, self.continuous) {
            (Some(from), Some(to)) => to < from,
            // The change log stays, but `keep` now deletes the snapshots that the log needs.
            (Some(_), None) => self.keep.is_some(),
            // A change log from an earlier time has not been pruned since.
            (None, to) => to.is_some(),
        };
        if shortens_log {
            reductions.push(Reduction::Continuous { from: before.continuous, to: self.continuous });
        }
        reductions
    }
}
