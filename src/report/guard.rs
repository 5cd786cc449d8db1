//! What a guard knows about itself and its stack.

use std::collections::{BTreeMap, BTreeSet};

use jiff::{SignedDuration, Timestamp};

use super::metrics::{self, Metric, Sample};
use crate::{
    desired::Desired,
    plan::guard::{Decision, Inactive, Reason},
    value::repair::Repair,
    world::observed::{Members, Observed, guard::Obstacle},
};

/// How long an answer of the members is shown. They are not asked during a repair.
const FRESH: SignedDuration = SignedDuration::from_secs(60);

/// The results that a repair can have.
const RESULTS: [&str; 4] = ["completed", "failed", "yielded", "disturbed"];

/// One guard, at one moment.
#[derive(Clone, Debug)]
pub struct GuardStatus {
    /// The stack's namespace.
    pub namespace: String,
    /// The stack's name.
    pub stack: String,
    mode: Option<&'static str>,
    /// Why it does not repair; `None` if it does, or has not looked yet.
    inactive: Option<Inactive>,
    observed_at: Option<Timestamp>,
    seen: Option<Seen>,
    repairs: BTreeMap<(Repair, &'static str), u32>,
}

/// The last observation, as long as nothing has failed since.
#[derive(Clone, Debug)]
struct Seen {
    desired: Desired,
    observed: Observed,
    needed: BTreeSet<Repair>,
    /// `None` stands for what is wrong without a proof.
    blocked: BTreeSet<Option<Repair>>,
    obstacles: BTreeSet<Obstacle>,
    /// When the members last confirmed it.
    confirmed_at: Timestamp,
}

impl GuardStatus {
    /// A guard that has not looked yet.
    pub fn new(namespace: &str, stack: &str) -> Self {
        let (namespace, stack) = (namespace.to_owned(), stack.to_owned());
        GuardStatus {
            namespace,
            stack,
            mode: None,
            inactive: None,
            observed_at: None,
            seen: None,
            repairs: BTreeMap::new(),
        }
    }

    /// Notes an observation, and what was decided.
    pub fn observe(&mut self, desired: Desired, observed: Observed, decision: &Decision, now: Timestamp) {
        self.mode = desired.stack.guard.as_ref().map(|guard| guard.mode_name());
        (self.inactive, self.observed_at) = (decision.inactive, Some(now));
        let blocked = decision.notices.iter().filter(|notice| notice.reason == Reason::RepairBlocked);
        let (needed, blocked) = (decision.needed.clone(), blocked.map(|notice| notice.repair).collect());
        let obstacles = decision.notices.iter().filter_map(|notice| notice.obstacle.clone()).collect();
        self.seen = Some(Seen { desired, observed, needed, blocked, obstacles, confirmed_at: now });
    }

    /// What kept it from its work when it last looked.
    pub(crate) fn obstacles(&self) -> Vec<Obstacle> {
        self.seen.iter().flat_map(|seen| &seen.obstacles).cloned().collect()
    }

    /// Notes why it does nothing. Unless it has just observed, nothing is known about the stack.
    pub fn stand_down(&mut self, why: Inactive) {
        self.inactive = Some(why);
        self.seen.take_if(|_| why != Inactive::Forbidden);
    }

    /// Counts the end of a run.
    pub fn count(&mut self, repairs: impl IntoIterator<Item = Repair>, result: &'static str) {
        repairs.into_iter().for_each(|repair| *self.repairs.entry((repair, result)).or_default() += 1);
    }

    /// What the members last said.
    pub(crate) fn members(&self) -> Option<&Members> {
        self.seen.as_ref().map(|seen| &seen.observed.members)
    }

    /// Notes that they still say so, with other numbers.
    pub(crate) fn confirm(&mut self, members: Members, now: Timestamp) {
        if let Some(seen) = &mut self.seen {
            (seen.observed.members, seen.confirmed_at) = (members, now);
        }
    }

    /// Whether it can use its mandate. If not, its pod is not Ready, which `plan` reports.
    pub fn is_ready(&self) -> bool {
        !matches!(self.inactive, Some(Inactive::Mandate | Inactive::Unreadable | Inactive::Forbidden))
    }

    /// Its metrics, and those of the stack.
    pub fn samples(&self, now: Timestamp) -> Vec<Sample> {
        let sample = |metric: Metric, value: f64| Sample::new(metric, &self.namespace, &self.stack, value);
        let flag = |metric: Metric, is: bool| sample(metric, f64::from(u8::from(is)));
        let info = sample(metrics::GUARD_INFO, 1.0).with("version", env!("CARGO_PKG_VERSION"));
        let mut all = vec![info.with("mode", self.mode.unwrap_or("unknown"))];
        if self.inactive.is_some() || self.observed_at.is_some() {
            let active = flag(metrics::GUARD_ACTIVE, self.inactive.is_none());
            all.push(active.with("reason", self.inactive.map_or("", Inactive::label)));
        }
        all.extend(self.observed_at.map(|time| sample(metrics::GUARD_OBSERVED, metrics::seconds(time))));
        // Counters exist from the start, or the first repair would not show as an increase.
        for (repair, result) in Repair::ALL.iter().flat_map(|repair| RESULTS.map(|result| (*repair, result)))
        {
            let count = self.repairs.get(&(repair, result)).copied().unwrap_or(0);
            all.push(
                sample(metrics::GUARD_REPAIRS, count.into()).with("repair", repair).with("result", result),
            );
        }
        let Some(Seen { desired, observed, needed, blocked, confirmed_at, .. }) = &self.seen else {
            return all;
        };
        let breakers = observed.live.journal.found().map(|journal| &journal.guard.breakers);
        for repair in Repair::ALL {
            let is_open =
                breakers.map(|breakers| flag(metrics::GUARD_BREAKER, breakers.contains_key(repair)));
            let states = [
                flag(metrics::GUARD_NEEDED, needed.contains(repair)),
                flag(metrics::GUARD_BLOCKED, blocked.contains(&Some(*repair))),
            ];
            all.extend(states.into_iter().chain(is_open).map(|sample| sample.with("repair", repair)));
        }
        all.push(flag(metrics::GUARD_BLOCKED, blocked.contains(&None)).with("repair", "unproven"));
        if now.duration_since(*confirmed_at) < FRESH {
            all.extend(metrics::of_stack_at(desired, observed, Some(now)));
        }
        all
    }
}
