//! Decides which snapshots a scheduled backup keeps, and why. Does no I/O.
//!
//! For example, with a backup every six hours, `keep = 4` and `keep_daily = 3`, the last backup on Wednesday leaves
//! Wednesday's four snapshots, and the last of Tuesday and of Monday.

use std::collections::{BTreeMap, BTreeSet};

use jiff::{Timestamp, civil::Date, tz::TimeZone};
use serde::Serialize;

use super::catalog::{Catalog, name};
use crate::{
    backup::snapshot::{self, Kept},
    world::rules::way_back::{Lineage, name_of},
};

/// What the stack file asks to keep.
#[derive(Clone, Copy, Debug, Default)]
pub struct Retention {
    /// `backup.keep`. If it is `None`, no snapshot is deleted.
    pub keep: Option<usize>,
    /// `backup.keep_daily`.
    pub keep_daily: Option<usize>,
    /// The start of the window of `backup.continuous`.
    pub since: Option<Timestamp>,
}

/// Why a snapshot is kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// Fewer than `keep` proven snapshots are known to be newer.
    Keep,
    /// It is the last proven snapshot of its day.
    KeepDaily,
    /// A restore to a point in the window may start from it.
    Continuous,
    /// The newest snapshot is not known to descend from it, so it may have writes that exist nowhere else.
    OtherHistory,
    /// It or its proof cannot be read.
    Unreadable,
}

impl Retention {
    /// Returns the snapshots that can be deleted now that the snapshot named `newest` exists.
    pub fn outdated(self, catalog: &Catalog, newest: &str) -> Vec<Kept> {
        let judged = catalog.snapshots.iter().zip(self.reasons(catalog, newest));
        judged.filter(|(_, reasons)| reasons.is_empty()).map(|(snapshot, _)| snapshot.clone()).collect()
    }

    /// Returns the reasons to keep each snapshot, in the order of the catalog.
    pub fn reasons(self, catalog: &Catalog, newest: &str) -> Vec<Vec<Reason>> {
        let history = history_of(catalog, newest);
        let Some(newest) = history.iter().find(|snapshot| name(snapshot) == name_of(newest)) else {
            return catalog.snapshots.iter().map(|snapshot| vec![outside_history(snapshot)]).collect();
        };
        let mut beyond_keep = snapshot::outdated(&history, &newest.cluster_id, self.keep.unwrap_or(0));
        // After the clock was set back, the newest snapshot does not have the latest time.
        beyond_keep.retain(|snapshot| *snapshot != newest);
        let daily = self.keep_daily.map(|days| last_of_each_day(&history, day_of(newest), days));
        let log_needs_from = self.since.map(|since| {
            oldest_needed_snapshot(&history, since).map_or(Timestamp::MIN, |snapshot| snapshot.saved_at)
        });
        let reasons = |snapshot: &Kept| {
            if !history.contains(snapshot) {
                return vec![outside_history(snapshot)];
            }
            let rules = [
                (Reason::Keep, !beyond_keep.contains(&snapshot)),
                (Reason::KeepDaily, daily.as_ref().is_some_and(|daily| daily.contains(&snapshot))),
                (Reason::Continuous, log_needs_from.is_some_and(|from| snapshot.saved_at >= from)),
            ];
            rules.into_iter().filter_map(|(reason, applies)| applies.then_some(reason)).collect()
        };
        catalog.snapshots.iter().map(reasons).collect()
    }
}

fn outside_history(snapshot: &Kept) -> Reason {
    if snapshot.unreadable.is_some() { Reason::Unreadable } else { Reason::OtherHistory }
}

/// Returns `newest` and the snapshots that it descends from. No others are ever deleted.
fn history_of(catalog: &Catalog, newest: &str) -> Vec<Kept> {
    let lineage = Lineage::of(&catalog.known, None);
    let Some(newest) = lineage.named(name_of(newest)) else { return Vec::new() };
    let within = lineage.within(newest, i64::MAX);
    let newest = &lineage.copies[newest];
    // Keep the bases of other branches' timelines, even those saved before the branches diverged.
    let is_own = |timeline: &usize| within[*timeline] || newest.continued_by.contains(timeline);
    let own = lineage.copies.iter().zip(&within).filter(|(copy, is_within)| {
        **is_within && copy.cluster_id == newest.cluster_id && copy.continued_by.iter().all(is_own)
    });
    let own: BTreeSet<&str> = own.map(|(copy, _)| copy.name).collect();
    catalog.snapshots.iter().filter(|snapshot| own.contains(name(snapshot))).cloned().collect()
}

/// Returns the last proven snapshot of each of the last `days` days that have one, up to `today`.
///
/// Days without a proven snapshot are not counted, so neither an outage nor a clock that jumps ahead expires the
/// older days at once. Days after `today` are kept without being counted, because either clock may be the wrong one.
fn last_of_each_day(history: &[Kept], today: Date, days: usize) -> Vec<&Kept> {
    let mut proven = Vec::from_iter(history.iter().filter(|snapshot| snapshot.proven_at.is_some()));
    proven.sort_by_key(|snapshot| (snapshot.saved_at, snapshot.revision));
    let mut last_by_day = BTreeMap::new();
    for snapshot in proven {
        last_by_day.insert(day_of(snapshot), snapshot);
    }
    let expired = last_by_day.range(..=today).count().saturating_sub(days);
    last_by_day.into_values().skip(expired).collect()
}

fn day_of(snapshot: &Kept) -> Date {
    TimeZone::UTC.to_datetime(snapshot.saved_at).date()
}

/// Returns the newest verified snapshot at or before `since`. Points from `since` on need no older snapshot.
pub(super) fn oldest_needed_snapshot(snapshots: &[Kept], since: Timestamp) -> Option<&Kept> {
    let before =
        snapshots.iter().filter(|snapshot| snapshot.proven_at.is_some() && snapshot.saved_at <= since);
    before.max_by_key(|snapshot| snapshot.saved_at)
}
