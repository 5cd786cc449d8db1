//! The state of a running guard, from which its metrics and readiness are derived.

use std::collections::{BTreeMap, BTreeSet};

use jiff::{SignedDuration, Timestamp};

use super::metrics::{self, Metric, Sample};
use crate::{
    desired::Desired,
    plan::guard::{Decision, Inactive, Reason},
    value::repair::Repair,
    world::observed::{Members, Observed, guard::Obstacle},
};

/// How long the stack's metrics are served after the members were last polled. Polling pauses during a repair.
const MAX_METRICS_AGE: SignedDuration = SignedDuration::from_secs(60);

/// The values of the repair counter's `result` label.
const REPAIR_RESULTS: [&str; 4] = ["completed", "failed", "yielded", "disturbed"];

/// The current state of a guard.
#[derive(Clone, Debug)]
pub struct GuardStatus {
    /// The stack's namespace.
    pub namespace: String,
    /// The stack's name.
    pub stack: String,
    mode: Option<&'static str>,
    /// Why the guard is not making repairs. `None` if it is active or has not observed the stack yet.
    inactive: Option<Inactive>,
    observed_at: Option<Timestamp>,
    seen: Option<LastObservation>,
    repairs: BTreeMap<(Repair, &'static str), u32>,
}

/// The guard's latest observation and conclusions. See `stand_down` for when they are discarded.
#[derive(Clone, Debug)]
struct LastObservation {
    desired: Desired,
    observed: Observed,
    needed: BTreeSet<Repair>,
    /// The blocked repairs. A `None` entry stands for a fault whose evidence does not justify any particular repair.
    blocked: BTreeSet<Option<Repair>>,
    obstacles: BTreeSet<Obstacle>,
    /// When a poll of the members last confirmed this observation.
    confirmed_at: Timestamp,
}

impl GuardStatus {
    /// Creates the status of a guard that has not observed its stack yet.
    pub fn new(namespace: &str, stack: &str) -> Self {
        GuardStatus {
            namespace: namespace.to_owned(),
            stack: stack.to_owned(),
            mode: None,
            inactive: None,
            observed_at: None,
            seen: None,
            repairs: BTreeMap::new(),
        }
    }

    /// Stores an observation and the decision made from it.
    pub fn observe(&mut self, desired: Desired, observed: Observed, decision: &Decision, now: Timestamp) {
        self.mode = desired.stack.guard.as_ref().map(|guard| guard.mode_name());
        self.inactive = decision.inactive;
        self.observed_at = Some(now);
        let blocked = decision.notices.iter().filter(|notice| notice.reason == Reason::RepairBlocked);
        let needed = decision.needed.clone();
        let blocked = blocked.map(|notice| notice.repair).collect();
        let obstacles = decision.notices.iter().filter_map(|notice| notice.obstacle.clone()).collect();
        self.seen =
            Some(LastObservation { desired, observed, needed, blocked, obstacles, confirmed_at: now });
    }

    /// Returns the obstacles that blocked the guard at its last observation.
    pub(crate) fn obstacles(&self) -> Vec<Obstacle> {
        self.seen.iter().flat_map(|seen| &seen.obstacles).cloned().collect()
    }

    /// Marks the guard as inactive and discards its last observation. If the reason is `Forbidden`, the observation is
    /// still fresh and is kept.
    pub fn stand_down(&mut self, why: Inactive) {
        self.inactive = Some(why);
        if why != Inactive::Forbidden {
            self.seen = None;
        }
    }

    /// Increments the `result` counter for each repair of a finished run.
    pub fn count(&mut self, repairs: impl IntoIterator<Item = Repair>, result: &'static str) {
        for repair in repairs {
            *self.repairs.entry((repair, result)).or_default() += 1;
        }
    }

    /// Returns the members' last observed state.
    pub(crate) fn members(&self) -> Option<&Members> {
        self.seen.as_ref().map(|seen| &seen.observed.members)
    }

    /// Stores the members' latest status after a poll that found no significant change.
    pub(crate) fn refresh_members(&mut self, members: Members, now: Timestamp) {
        if let Some(seen) = &mut self.seen {
            seen.observed.members = members;
            seen.confirmed_at = now;
        }
    }

    /// Returns true if the guard has a usable mandate and can read the stack. Otherwise the guard's pod is not Ready,
    /// and `plan` reports that.
    pub fn is_ready(&self) -> bool {
        !matches!(self.inactive, Some(Inactive::Mandate | Inactive::Unreadable | Inactive::Forbidden))
    }

    /// Returns the guard's own metrics, plus the stack's metrics if they are recent.
    pub fn samples(&self, now: Timestamp) -> Vec<Sample> {
        let sample = |metric: Metric, value: f64| Sample::new(metric, &self.namespace, &self.stack, value);
        let flag = |metric: Metric, is_set: bool| sample(metric, f64::from(is_set));
        let info = sample(metrics::GUARD_INFO, 1.0).with_label("version", env!("CARGO_PKG_VERSION"));
        let mut samples = vec![info.with_label("mode", self.mode.unwrap_or("unknown"))];
        if self.inactive.is_some() || self.observed_at.is_some() {
            let active = flag(metrics::GUARD_ACTIVE, self.inactive.is_none());
            samples.push(active.with_label("reason", self.inactive.map_or("", Inactive::label)));
        }
        samples.extend(
            self.observed_at.map(|time| sample(metrics::GUARD_OBSERVED, metrics::to_unix_seconds(time))),
        );
        // Export every counter from the start, even at zero. Otherwise the first repair would not show as an increase.
        for (repair, result) in
            Repair::ALL.iter().flat_map(|repair| REPAIR_RESULTS.map(|result| (*repair, result)))
        {
            let count = self.repairs.get(&(repair, result)).copied().unwrap_or(0);
            samples.push(
                sample(metrics::GUARD_REPAIRS, count.into())
                    .with_label("repair", repair)
                    .with_label("result", result),
            );
        }
        let Some(LastObservation { desired, observed, needed, blocked, confirmed_at, .. }) = &self.seen
        else {
            return samples;
        };
        let breakers = observed.live.journal.found().map(|journal| &journal.guard.breakers);
        for repair in Repair::ALL {
            let is_open =
                breakers.map(|breakers| flag(metrics::GUARD_BREAKER, breakers.contains_key(repair)));
            let states = [
                flag(metrics::GUARD_NEEDED, needed.contains(repair)),
                flag(metrics::GUARD_BLOCKED, blocked.contains(&Some(*repair))),
            ];
            samples
                .extend(states.into_iter().chain(is_open).map(|sample| sample.with_label("repair", repair)));
        }
        samples.push(flag(metrics::GUARD_BLOCKED, blocked.contains(&None)).with_label("repair", "unproven"));
        if now.duration_since(*confirmed_at) < MAX_METRICS_AGE {
            samples.extend(metrics::of_stack(desired, observed, now));
        }
        samples
    }
}
