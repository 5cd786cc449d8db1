//! Decides which snapshots a scheduled backup keeps, and why. Does no I/O.
//!
//! For example, take a backup every six hours with `keep = 4` and `keep_daily = 3`. After Wednesday's last backup, six
//! snapshots remain: all four from Wednesday, the last from Tuesday and the last from Monday.
//!
//! An install only deletes its own backups, and only counts those towards `keep`.
//!
//! A snapshot that fails to decrypt never takes the place of another. It is still kept for as long as any other
//! snapshot would be, because its private key may have been moved offline. The newest snapshot that is known to open
//! is never deleted.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::RangeInclusive,
    time::Duration,
};

use jiff::{SignedDuration, Timestamp, civil::Date, tz::TimeZone};
use serde::Serialize;

use super::catalog::{Catalog, name};
use crate::{
    backup::snapshot::{self, StoredSnapshot},
    value::{
        install::Install,
        member::Id,
        retention::{Hold, Policy},
    },
    world::rules::backup_choice::{Lineage, snapshot_base_name},
};

/// The clock skew that we allow for between nodes.
pub(super) const MAX_CLOCK_SKEW: SignedDuration = SignedDuration::from_mins(10);

/// What the stack file asks to keep.
#[derive(Clone, Debug, Default)]
pub struct Retention {
    /// `backup.keep`. If it is `None`, no snapshot is deleted.
    pub keep: Option<usize>,
    /// `backup.keep_daily`.
    pub keep_daily: Option<usize>,
    /// The earliest time that the change log must be able to restore, because of `backup.continuous` or a hold.
    pub since: Option<Timestamp>,
    /// The periods whose snapshots are on hold.
    pub held: Vec<RangeInclusive<Timestamp>>,
}

/// Why a snapshot is kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// Fewer than `keep` dependable snapshots are known to be newer.
    Keep,
    /// The snapshot is the last proven snapshot of its day.
    KeepDaily,
    /// The snapshot can be the base for a restore within the `backup.continuous` window.
    Continuous,
    /// The snapshot was saved under a longer retention, which still applies to it.
    Held,
    /// The snapshot has expired, but no newer one is known to open.
    KnownToOpen,
    /// The snapshot is not a known ancestor of the newest snapshot, so it could have writes that exist nowhere else.
    OtherHistory,
    /// Another install saved the snapshot. Always accompanies `OtherHistory`.
    OtherInstall,
    /// The snapshot has no mark, and another install may have had its cluster ID. Always accompanies `OtherHistory`.
    Unmarked,
    /// The snapshot or its proof cannot be read.
    Unreadable,
}

impl Retention {
    /// Returns what `policy` and `holds` keep at the time `now`.
    pub fn of(Policy { keep, keep_daily, continuous }: Policy, holds: &[Hold], now: Timestamp) -> Self {
        let held_logs = holds.iter().filter_map(|hold| hold.change_log_since(now));
        Retention {
            keep: keep.map(|keep| keep as usize),
            keep_daily: keep_daily.map(|days| days as usize),
            since: continuous
                .map(|seconds| held_logs.fold(now - Duration::from_secs(seconds), Timestamp::min)),
            held: holds.iter().map(|hold| hold.snapshots_since(now)..=hold.saved_before).collect(),
        }
    }

    /// Returns the snapshots that can be deleted now that the snapshot named `newest` exists.
    pub fn outdated(&self, catalog: &Catalog, newest: &str, install: &Install) -> Vec<StoredSnapshot> {
        let judged = catalog.snapshots.iter().zip(self.reasons(catalog, newest, install));
        judged.filter(|(_, reasons)| reasons.is_empty()).map(|(snapshot, _)| snapshot.clone()).collect()
    }

    /// Returns the snapshots that can be deleted although no new snapshot exists, counting from the install's newest
    /// proven snapshot.
    ///
    /// Just after a restore, that snapshot is from the replaced cluster. The restored snapshot is then the only backup of
    /// the current data, so it stays however old it is.
    pub fn outdated_before_upload(
        &self,
        catalog: &Catalog,
        install: &Install,
        now: Timestamp,
    ) -> Vec<StoredSnapshot> {
        let Some(newest) = newest_proven(catalog, install, now) else { return Vec::new() };
        let mut outdated = self.outdated(catalog, name(newest), install);
        outdated.retain(|snapshot| !catalog.is_last_restored(snapshot));
        outdated
    }

    /// Returns the snapshots to delete from a full PVC: those that have expired, or else the oldest one that only a hold
    /// keeps. Having no new backup at all would be worse than losing that one early.
    pub fn to_make_room(&self, catalog: &Catalog, install: &Install, now: Timestamp) -> Vec<StoredSnapshot> {
        let expired = self.outdated_before_upload(catalog, install, now);
        if !expired.is_empty() {
            return expired;
        }
        let without_holds = Retention { held: Vec::new(), ..self.clone() };
        Vec::from_iter(without_holds.outdated_before_upload(catalog, install, now).pop())
    }

    /// Returns the reasons to keep each snapshot, in the order of the catalog.
    pub fn reasons(&self, catalog: &Catalog, newest: &str, install: &Install) -> Vec<Vec<Reason>> {
        let install = &with_recorded_random_ids(install, catalog);
        let mut history = snapshot_and_ancestors(catalog, newest);
        history.retain(|snapshot| is_owned(snapshot, install));
        let Some(newest) = history.iter().find(|snapshot| name(snapshot) == snapshot_base_name(newest))
        else {
            return catalog
                .snapshots
                .iter()
                .map(|snapshot| reasons_outside_history(snapshot, install))
                .collect();
        };
        let mut beyond_keep = snapshot::outdated(&history, &newest.cluster_id, self.keep.unwrap_or(0));
        // If the clock was set back, the newest snapshot looks older than others, but must still be kept.
        beyond_keep.retain(|snapshot| *snapshot != newest);
        let daily = self.keep_daily.map(|days| {
            let proven = history.iter().filter(|snapshot| snapshot.proven_at.is_some());
            let dependable = history.iter().filter(|snapshot| snapshot.is_dependable());
            let today = day_of(newest);
            [last_of_each_day(proven, today, days), last_of_each_day(dependable, today, days)].concat()
        });
        let log_needs_from = self.since.map(|since| {
            oldest_needed_snapshot(&history, since).map_or(Timestamp::MIN, |snapshot| snapshot.saved_at)
        });
        let known_to_open = history.iter().filter(|snapshot| snapshot.is_known_to_open());
        let last_known_to_open = known_to_open.max_by_key(|snapshot| snapshot.saved_at);
        let reasons = |snapshot: &StoredSnapshot| {
            if !history.contains(snapshot) {
                return reasons_outside_history(snapshot, install);
            }
            let rules = [
                (Reason::Keep, !beyond_keep.contains(&snapshot)),
                (Reason::KeepDaily, daily.as_ref().is_some_and(|daily| daily.contains(&snapshot))),
                (Reason::Continuous, log_needs_from.is_some_and(|from| snapshot.saved_at >= from)),
                (Reason::Held, self.held.iter().any(|period| period.contains(&snapshot.saved_at))),
            ];
            let mut reasons =
                Vec::from_iter(rules.into_iter().filter_map(|(reason, applies)| applies.then_some(reason)));
            if reasons.is_empty() && last_known_to_open == Some(snapshot) {
                reasons.push(Reason::KnownToOpen);
            }
            reasons
        };
        catalog.snapshots.iter().map(reasons).collect()
    }
}

fn reasons_outside_history(snapshot: &StoredSnapshot, install: &Install) -> Vec<Reason> {
    if snapshot.unreadable.is_some() {
        vec![Reason::Unreadable]
    } else if is_owned(snapshot, install) {
        vec![Reason::OtherHistory]
    } else if snapshot.marks.is_empty() {
        vec![Reason::OtherHistory, Reason::Unmarked]
    } else {
        vec![Reason::OtherHistory, Reason::OtherInstall]
    }
}

fn is_owned(snapshot: &StoredSnapshot, install: &Install) -> bool {
    snapshot.cluster_id.parse().is_ok_and(|cluster| install.owns_snapshot(cluster, &snapshot.marks))
}

/// Adds the cluster IDs that the install's own marks record as random. The cluster no longer shows that after a restore,
/// or after `destroy` has deleted its token.
///
/// Removes the cluster IDs that another install has saved snapshots of. A clone has the random ID of its original, so an
/// unmarked snapshot could be from either.
pub(super) fn with_recorded_random_ids(install: &Install, catalog: &Catalog) -> Install {
    let cluster_of = |snapshot: &StoredSnapshot| snapshot.cluster_id.parse::<Id>().ok();
    let recorded = catalog.snapshots.iter().filter(|snapshot| {
        snapshot.marks.iter().any(|mark| mark.has_random_cluster_id && install.made(mark))
    });
    let mut install = install.clone();
    install.random_cluster_ids.extend(recorded.filter_map(cluster_of));
    let foreign =
        catalog.snapshots.iter().filter(|snapshot| snapshot.marks.iter().any(|mark| !install.made(mark)));
    let shared: BTreeSet<Id> = foreign.filter_map(cluster_of).collect();
    install.random_cluster_ids.retain(|cluster| !shared.contains(cluster));
    install
}

/// Returns the install's newest proven snapshot. Snapshots that are dated in the future are ignored, because the clock
/// must have been wrong.
pub fn newest_proven<'a>(
    catalog: &'a Catalog,
    install: &Install,
    now: Timestamp,
) -> Option<&'a StoredSnapshot> {
    let install = with_recorded_random_ids(install, catalog);
    catalog.snapshots.iter().find(|snapshot| {
        snapshot.proven_at.is_some()
            && snapshot.saved_at.duration_since(now) <= MAX_CLOCK_SKEW
            && is_owned(snapshot, &install)
    })
}

/// Returns `newest` and its ancestors. Retention only ever deletes snapshots from this list.
fn snapshot_and_ancestors(catalog: &Catalog, newest: &str) -> Vec<StoredSnapshot> {
    let lineage = Lineage::of(&catalog.known, None);
    let Some(newest) = lineage.named(snapshot_base_name(newest)) else { return Vec::new() };
    let within = lineage.copies_contained_in(newest);
    let newest = &lineage.copies[newest];
    // Keep any snapshot that another branch uses as a base, even if it was saved before the branches diverged.
    let is_own = |timeline: &usize| within[*timeline] || newest.continued_by.contains(timeline);
    let own = lineage.copies.iter().zip(&within).filter(|(copy, is_within)| {
        **is_within && copy.cluster_id == newest.cluster_id && copy.continued_by.iter().all(is_own)
    });
    let own: BTreeSet<&str> = own.map(|(copy, _)| copy.name).collect();
    catalog.snapshots.iter().filter(|snapshot| own.contains(name(snapshot))).cloned().collect()
}

/// Returns each day's last snapshot, for the most recent `days` days up to `today`.
///
/// Days without a snapshot are not counted. Otherwise an outage or a forward clock jump would expire all older
/// days at once. Days after `today` are kept but not counted, because we cannot tell whether the clock was wrong then
/// or is wrong now.
fn last_of_each_day<'a>(
    snapshots: impl Iterator<Item = &'a StoredSnapshot>,
    today: Date,
    days: usize,
) -> Vec<&'a StoredSnapshot> {
    let mut snapshots = Vec::from_iter(snapshots);
    snapshots.sort_by_key(|snapshot| (snapshot.saved_at, snapshot.revision));
    let mut last_by_day = BTreeMap::new();
    for snapshot in snapshots {
        last_by_day.insert(day_of(snapshot), snapshot);
    }
    let expired = last_by_day.range(..=today).count().saturating_sub(days);
    last_by_day.into_values().skip(expired).collect()
}

fn day_of(snapshot: &StoredSnapshot) -> Date {
    TimeZone::UTC.to_datetime(snapshot.saved_at).date()
}

/// Returns the newest dependable snapshot at or before `since`. Points from `since` on need no older snapshot.
pub(super) fn oldest_needed_snapshot(
    snapshots: &[StoredSnapshot],
    since: Timestamp,
) -> Option<&StoredSnapshot> {
    let before = snapshots.iter().filter(|snapshot| snapshot.is_dependable() && snapshot.saved_at <= since);
    before.max_by_key(|snapshot| snapshot.saved_at)
}
