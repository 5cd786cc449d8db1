//! Finds members that use far more of a resource than the others. All members hold the same data, so measurements
//! such as database size should be similar.
//!
//! For example, if the smallest database of a healthy voter is 100 MiB, then 160 MiB is an outlier and 140 MiB is
//! not.

use std::collections::BTreeMap;

use super::{MemberFacts, Roster};
use crate::value::metrics::MemberMetrics;

impl Roster<'_> {
    /// Returns the member's metrics, if they were read.
    pub(crate) fn metrics(&self, member: &MemberFacts<'_>) -> Option<&MemberMetrics> {
        self.etcd_state?.metrics.get(&member.name)?.as_ref().ok()
    }

    /// Whether the member is sending a snapshot to a client right now.
    pub(crate) fn is_sending_snapshot(&self, member: &MemberFacts<'_>) -> bool {
        self.metrics(member).is_some_and(|metrics| metrics.snapshots > 0)
    }

    /// Returns the members whose measurement exceeds the baseline by more than 50% and by more than `margin`. The
    /// baseline is the lowest value among healthy voters. Each name maps to `(value, baseline)`.
    pub(crate) fn outliers(
        &self,
        margin: u64,
        measure: impl Fn(&MemberFacts<'_>) -> Option<u64>,
    ) -> BTreeMap<&str, (u64, u64)> {
        let healthy =
            self.members().filter(|member| member.is_voter() && self.member_problem(member).is_none());
        let baseline = healthy.filter_map(&measure).min();
        let measurements =
            self.members().filter_map(|member| Some((member.name.as_str(), (measure(member)?, baseline?))));
        measurements.filter(|(_, (value, baseline))| *value > baseline + margin.max(baseline / 2)).collect()
    }

    /// Returns the members whose database is over 50% and over 16 MiB larger than the smallest among healthy
    /// voters. Each name maps to `(size, smallest size)` in bytes.
    pub(crate) fn oversized_databases(&self) -> BTreeMap<&str, (u64, u64)> {
        self.outliers(16 << 20, |member| Some(member.response()?.db_size.unsigned_abs()))
    }
}
