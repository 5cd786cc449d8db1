//! Which snapshots survive weeks of scheduled backups, with gaps, failures, clock jumps and several clusters.

use std::{cmp::Reverse, collections::BTreeMap};

use jiff::{SignedDuration, Timestamp};
use proptest::{collection::vec, option, prelude::*, test_runner::RngSeed};

use super::choosing::{at, install, snapshot};
use crate::backup::{
    log::{
        catalog::{Catalog, name},
        retention::{Reason, Retention},
    },
    snapshot::Kept,
};

/// One run of the CronJob.
#[derive(Clone, Debug)]
struct Job {
    cluster: u64,
    /// How far the clock has moved since the last job.
    hours: i64,
    writes: i64,
    /// A job that fails after its upload leaves an unproven snapshot, and deletes nothing.
    succeeds: bool,
}

fn job() -> impl Strategy<Value = Job> {
    let cluster = prop_oneof![6 => Just(1), 1 => 2..4_u64];
    let hours = prop_oneof![20 => 1..12_i64, 2 => 24..200_i64, 1 => -100..0_i64, 1 => -9000..9000_i64];
    (cluster, hours, 0..3_i64, prop::bool::weighted(0.8)).prop_map(|(cluster, hours, writes, succeeds)| Job {
        cluster,
        hours,
        writes,
        succeeds,
    })
}

fn day(time: Timestamp) -> i64 {
    time.as_second().div_euclid(86_400)
}

fn catalog(bucket: &[Kept]) -> Catalog {
    let mut snapshots = bucket.to_vec();
    snapshots.sort_by_key(|snapshot| Reverse(snapshot.saved_at));
    Catalog::new(snapshots, Vec::new(), None)
}

/// Stores a snapshot, and deletes what a scheduled backup would. Returns the deleted snapshots.
fn back_up(bucket: &mut Vec<Kept>, newest: &Kept, retention: Retention) -> Vec<Kept> {
    bucket.push(newest.clone());
    let deleted = retention.outdated(&catalog(bucket), name(newest), &install("a", &[1, 2, 3]));
    bucket.retain(|snapshot| !deleted.contains(snapshot));
    deleted
}

/// Fails if the manual promises to keep `deleted`. `left` is the bucket after the deletion.
fn assert_expendable(deleted: &Kept, left: &[Kept], newest: &Kept, retention: Retention) {
    assert!(deleted != newest, "the newest snapshot was deleted");
    assert_eq!(deleted.cluster_id, newest.cluster_id);
    let later = Vec::from_iter(left.iter().filter(|snapshot| {
        snapshot.cluster_id == deleted.cluster_id
            && snapshot.proven_at.is_some()
            && snapshot.saved_at > deleted.saved_at
    }));
    assert!(retention.keep.is_some_and(|keep| later.len() >= keep));
    if let Some(since) = retention.since {
        assert!(later.iter().any(|snapshot| snapshot.saved_at <= since), "the change log has lost its base");
    }
    let age = day(newest.saved_at) - day(deleted.saved_at);
    if deleted.proven_at.is_some() && retention.keep_daily.is_some_and(|days| age < days as i64) {
        assert!(
            later.iter().any(|snapshot| day(snapshot.saved_at) == day(deleted.saved_at)),
            "a day has lost its last snapshot"
        );
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(7), ..ProptestConfig::with_cases(200) })]

    #[test]
    fn retention_never_deletes_a_needed_snapshot_in_random_histories(
        jobs in vec(job(), 1..50),
        keep in 1..4_usize,
        keep_daily in option::weighted(0.8, 1..6_usize),
        window in option::of(1..72_i64),
    ) {
        let mut bucket = Vec::new();
        let mut revisions = BTreeMap::new();
        let mut now = at(0);
        for (number, job) in (0..).zip(jobs) {
            // The extra second keeps two snapshots from having the same time.
            now += SignedDuration::from_secs(job.hours * 3600 + 1);
            let revision = revisions.entry(job.cluster).or_insert(2);
            *revision += job.writes;
            let newest = Kept { saved_at: now, revision: *revision, ..snapshot(job.cluster, number) };
            if !job.succeeds {
                bucket.push(Kept { proven_at: None, ..newest });
                continue;
            }
            let since = window.map(|hours| now - SignedDuration::from_hours(hours));
            let retention = Retention { keep: Some(keep), keep_daily, since };
            for deleted in back_up(&mut bucket, &newest, retention) {
                assert_expendable(&deleted, &bucket, &newest, retention);
            }
        }
    }
}

#[test]
fn keep_daily_keeps_one_snapshot_per_day_and_ignores_days_without_backups() {
    use Reason::{Keep, KeepDaily, OtherHistory};
    let retention = Retention { keep: Some(2), keep_daily: Some(3), since: None };
    let mut bucket = vec![snapshot(2, 1)];
    for hours in (6..120).step_by(6) {
        back_up(&mut bucket, &snapshot(1, hours), retention);
    }
    assert_eq!(Vec::from_iter(bucket.iter().map(name)), ["2-1", "1-66", "1-90", "1-108", "1-114"]);
    assert_eq!(
        retention.reasons(&catalog(&bucket), "1-114", &install("a", &[1, 2])),
        [vec![Keep, KeepDaily], vec![Keep], vec![KeepDaily], vec![KeepDaily], vec![OtherHistory]]
    );
    back_up(&mut bucket, &snapshot(1, 9000), retention);
    assert_eq!(Vec::from_iter(bucket.iter().map(name)), ["2-1", "1-90", "1-114", "1-9000"]);
}
