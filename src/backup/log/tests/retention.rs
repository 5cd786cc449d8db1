//! Which snapshots survive weeks of scheduled backups, with gaps, failures, clock jumps, changing settings,
//! wrong keys, clones, and several clusters and installs.

use std::{cmp::Reverse, collections::BTreeMap, slice};

use jiff::{SignedDuration, Timestamp};
use proptest::{collection::vec, option, prelude::*, sample::select, test_runner::RngSeed};

use super::choosing::{at, install, snapshot};
use crate::{
    backup::{
        log::{
            catalog::{Catalog, name},
            retention::{Reason, Retention},
        },
        snapshot::{Decryption, StoredSnapshot},
    },
    value::{install::Install, member::Id, retention::Policy},
};

/// The clusters that share the bucket prefix. Installs `a` and `b` use one fixed token, which gives ID 1. The other
/// clusters were restored, so their IDs are random.
const CLUSTERS: [Cluster; 7] = [
    Cluster { install: "a", id: 1, origin: Origin::Applied },
    Cluster { install: "a", id: 2, origin: Origin::Applied },
    Cluster { install: "b", id: 1, origin: Origin::Applied },
    Cluster { install: "b", id: 3, origin: Origin::Applied },
    Cluster { install: "c", id: 1, origin: Origin::CloneOf(0) },
    Cluster { install: "d", id: 2, origin: Origin::CloneOf(1) },
    Cluster { install: "e", id: 2, origin: Origin::AdoptedCloneOf(1) },
];

#[derive(Clone, Copy)]
struct Cluster {
    /// The UID of the journal in the cluster's namespace.
    install: &'static str,
    id: u64,
    origin: Origin,
}

/// Where a namespace came from. The numbers are indexes into `CLUSTERS`.
#[derive(Clone, Copy)]
enum Origin {
    Applied,
    /// The CronJob still has the original's ID.
    CloneOf(usize),
    AdoptedCloneOf(usize),
}

impl Cluster {
    fn original(self) -> Option<usize> {
        match self.origin {
            Origin::Applied => None,
            Origin::CloneOf(original) | Origin::AdoptedCloneOf(original) => Some(original),
        }
    }

    /// Returns what the cluster's Jobs know about their install.
    fn install_in_job(self) -> Install {
        match self.origin {
            Origin::CloneOf(original) => CLUSTERS[original].install_in_job().into_unadopted_copy(),
            _ => install(self.install, if self.id == 1 { &[] } else { slice::from_ref(&self.id) }),
        }
    }
}

/// The keys of one job. Each letter is a key pair.
#[derive(Clone, Copy, Debug)]
struct Keys {
    encrypt_to: Option<char>,
    /// The private keys in the Secret. Empty if they are kept offline.
    private: &'static str,
}

impl Keys {
    /// Returns what a job finds when it tries its keys on a snapshot that is encrypted to `recipient`.
    fn try_on(self, recipient: Option<char>) -> Option<Decryption> {
        Some(match recipient? {
            _ if self.private.is_empty() => Decryption::NotTested,
            recipient if self.private.contains(recipient) => Decryption::Tested,
            _ => Decryption::Failed,
        })
    }
}

/// One run of a CronJob.
#[derive(Clone, Debug)]
struct Job {
    /// An index into `CLUSTERS`.
    cluster: usize,
    /// The settings that were applied since the install's last job.
    applied: Option<Policy>,
    /// The time since the last job. Negative if the clock was set back.
    hours_later: i64,
    writes: i64,
    keys: Keys,
    outcome: JobOutcome,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum JobOutcome {
    /// The job proves its snapshot and applies retention, even with a wrong key. A real job stops earlier, but retention
    /// must not rely on that: earlier releases proved such snapshots, and the Secret can change afterwards.
    Prunes,
    /// The job fails after its upload. It leaves an unproven snapshot, and deletes nothing.
    Fails,
    /// An earlier release saves the snapshot, without a mark.
    Unmarked,
}

pub fn policy() -> impl Strategy<Value = Policy> {
    let continuous = option::of((1..72_u64).prop_map(|hours| hours * 3600));
    (option::weighted(0.9, 1..4_u32), option::weighted(0.8, 1..6_u32), continuous)
        .prop_map(|(keep, days, continuous)| Policy { keep, keep_daily: keep.and(days), continuous })
}

fn keys() -> impl Strategy<Value = Keys> {
    let encrypt_to = option::weighted(0.8, select(&['x', 'y'][..]));
    (encrypt_to, select(&["", "x", "x", "y", "xy"][..]))
        .prop_map(|(encrypt_to, private)| Keys { encrypt_to, private })
}

fn job() -> impl Strategy<Value = Job> {
    let cluster = prop_oneof![3 => Just(0), 1 => Just(1), 3 => 1..CLUSTERS.len()];
    let applied = option::weighted(0.2, policy());
    let hours_later = prop_oneof![20 => 1..24_i64, 2 => 24..200_i64, 1 => -100..0_i64, 1 => -9000..9000_i64];
    let outcome = prop_oneof![4 => Just(JobOutcome::Prunes), 1 => Just(JobOutcome::Fails), 1 => Just(JobOutcome::Unmarked)];
    (cluster, applied, hours_later, 0..3_i64, keys(), outcome).prop_map(
        |(cluster, applied, hours_later, writes, keys, outcome)| Job {
            cluster,
            applied,
            hours_later,
            writes,
            keys,
            outcome,
        },
    )
}

pub fn day(time: Timestamp) -> i64 {
    time.as_second().div_euclid(86_400)
}

pub fn catalog(bucket: &[StoredSnapshot]) -> Catalog {
    let mut snapshots = bucket.to_vec();
    snapshots.sort_by_key(|snapshot| Reverse(snapshot.saved_at));
    Catalog::new(snapshots, Vec::new(), None)
}

/// Stores a snapshot, and deletes what a scheduled backup would.
fn back_up(bucket: &mut Vec<StoredSnapshot>, newest: &StoredSnapshot, retention: &Retention) {
    bucket.push(newest.clone());
    let deleted = retention.outdated(&catalog(bucket), name(newest), &install("a", &[1, 2]));
    bucket.retain(|snapshot| !deleted.contains(snapshot));
}

/// Fails if the manual promises to keep `deleted`. `left` is the bucket after the deletion.
fn assert_expendable(
    deleted: &StoredSnapshot,
    left: &[StoredSnapshot],
    newest: &StoredSnapshot,
    retention: &Retention,
) {
    assert!(deleted != newest, "the newest snapshot was deleted");
    assert_eq!(deleted.cluster_id, newest.cluster_id);
    let later = Vec::from_iter(left.iter().filter(|snapshot| {
        snapshot.cluster_id == deleted.cluster_id
            && snapshot.proven_at.is_some()
            && snapshot.saved_at > deleted.saved_at
    }));
    let can_open = |snapshot: &StoredSnapshot| snapshot.decryption != Some(Decryption::Failed);
    let openable = Vec::from_iter(later.iter().copied().filter(|snapshot| can_open(snapshot)));
    assert!(!openable.is_empty(), "the last snapshot that can be opened was deleted");
    assert!(retention.keep.is_some_and(|keep| openable.len() >= keep), "too few snapshots can be opened");
    if let Some(since) = retention.since {
        assert!(
            openable.iter().any(|snapshot| snapshot.saved_at <= since),
            "the change log has lost its base"
        );
    }
    let age = day(newest.saved_at) - day(deleted.saved_at);
    if deleted.proven_at.is_some() && retention.keep_daily.is_some_and(|days| age < days as i64) {
        let successors = if can_open(deleted) { &openable } else { &later };
        assert!(
            successors.iter().any(|snapshot| day(snapshot.saved_at) == day(deleted.saved_at)),
            "a day has lost its last snapshot"
        );
    }
}

/// Runs the jobs against one bucket, and checks every deletion.
fn run(first: Policy, jobs: Vec<Job>) {
    let mut bucket: Vec<StoredSnapshot> = Vec::new();
    let mut savers = BTreeMap::new();
    let mut recipients = BTreeMap::new();
    let mut revisions = [None; CLUSTERS.len()];
    let mut has_marked = [false; CLUSTERS.len()];
    let mut policies = BTreeMap::new();
    let mut now = at(0);
    for (number, job) in (0..).zip(jobs) {
        let Cluster { install: id, id: cluster, .. } = CLUSTERS[job.cluster];
        let own = CLUSTERS[job.cluster].install_in_job();
        let original = CLUSTERS[job.cluster].original();
        // Releases that write no marks cannot tell a clone from its original.
        if original.is_some_and(|original| !has_marked[original] || job.outcome == JobOutcome::Unmarked) {
            continue;
        }
        has_marked[job.cluster] |= job.outcome != JobOutcome::Unmarked;
        let policy = policies.entry(id).or_insert(first);
        *policy = job.applied.unwrap_or(*policy);
        // The extra second keeps two snapshots from having the same time.
        now += SignedDuration::from_secs(job.hours_later * 3600 + 1);
        let first_revision = original.and_then(|original| revisions[original]).unwrap_or(2);
        let revision = revisions[job.cluster].unwrap_or(first_revision) + job.writes;
        revisions[job.cluster] = Some(revision);
        let newest = StoredSnapshot {
            saved_at: now,
            revision,
            decryption: job.keys.try_on(job.keys.encrypt_to),
            proven_at: (job.outcome != JobOutcome::Fails).then_some(now),
            marks: Vec::from_iter(own.mark(Id(cluster)).filter(|_| job.outcome != JobOutcome::Unmarked)),
            ..snapshot(cluster, number)
        };
        savers.insert(newest.path.clone(), id);
        recipients.insert(newest.path.clone(), job.keys.encrypt_to);
        bucket.push(newest.clone());
        for snapshot in &mut bucket {
            snapshot.decryption = job.keys.try_on(recipients[&snapshot.path]);
        }
        if job.outcome != JobOutcome::Prunes {
            continue;
        }
        let retention = Retention::of(*policy, &[], now);
        let deleted = retention.outdated(&catalog(&bucket), name(&newest), &own);
        let is_unadopted = matches!(CLUSTERS[job.cluster].origin, Origin::CloneOf(_));
        bucket.retain(|snapshot| !deleted.contains(snapshot));
        let own_left = Vec::from_iter(bucket.iter().filter(|snapshot| savers[&snapshot.path] == id).cloned());
        for snapshot in &deleted {
            assert_eq!(savers[&snapshot.path], id, "another install's snapshot was deleted");
            assert!(!is_unadopted, "a clone deleted a snapshot before it was adopted");
            assert_expendable(snapshot, &own_left, &newest, &retention);
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(7), ..ProptestConfig::with_cases(200) })]

    #[test]
    fn retention_never_deletes_a_needed_snapshot_in_random_histories(
        policy in policy(),
        jobs in vec(job(), 1..50),
    ) {
        run(policy, jobs);
    }
}

#[test]
fn snapshots_that_fail_to_decrypt_displace_none_and_expire_no_earlier_than_others() {
    let retention = Retention { keep: Some(2), keep_daily: Some(2), ..Retention::default() };
    let failed = |hours| StoredSnapshot { decryption: Some(Decryption::Failed), ..snapshot(1, hours) };
    let mut bucket = vec![snapshot(1, 1), snapshot(1, 2), failed(3), failed(25), failed(26)];
    back_up(&mut bucket, &snapshot(1, 49), &retention);
    assert_eq!(Vec::from_iter(bucket.iter().map(name)), ["1-2", "1-3", "1-25", "1-26", "1-49"]);
    back_up(&mut bucket, &snapshot(1, 50), &retention);
    assert_eq!(Vec::from_iter(bucket.iter().map(name)), ["1-2", "1-26", "1-49", "1-50"]);
}

#[test]
fn keep_daily_keeps_one_snapshot_per_day_and_ignores_days_without_backups() {
    use Reason::{Keep, KeepDaily, OtherHistory};
    let retention = Retention { keep: Some(2), keep_daily: Some(3), ..Retention::default() };
    let mut bucket = vec![snapshot(2, 1)];
    for hours in (6..120).step_by(6) {
        back_up(&mut bucket, &snapshot(1, hours), &retention);
    }
    assert_eq!(Vec::from_iter(bucket.iter().map(name)), ["2-1", "1-66", "1-90", "1-108", "1-114"]);
    assert_eq!(
        retention.reasons(&catalog(&bucket), "1-114", &install("a", &[1, 2])),
        [vec![Keep, KeepDaily], vec![Keep], vec![KeepDaily], vec![KeepDaily], vec![OtherHistory]]
    );
    back_up(&mut bucket, &snapshot(1, 9000), &retention);
    assert_eq!(Vec::from_iter(bucket.iter().map(name)), ["2-1", "1-90", "1-114", "1-9000"]);
}

#[test]
fn last_snapshot_that_is_known_to_open_stays_until_a_newer_one_is_decrypted() {
    let retention = Retention { keep: Some(1), ..Retention::default() };
    let encrypted = |hours, decryption| StoredSnapshot { decryption: Some(decryption), ..snapshot(1, hours) };
    let mut bucket = vec![snapshot(1, 1), snapshot(1, 2), encrypted(3, Decryption::NotTested)];
    back_up(&mut bucket, &encrypted(4, Decryption::NotTested), &retention);
    assert_eq!(
        retention.reasons(&catalog(&bucket), "1-4", &install("a", &[1])),
        [[Reason::Keep], [Reason::KnownToOpen]]
    );
    back_up(&mut bucket, &encrypted(5, Decryption::Tested), &retention);
    assert_eq!(Vec::from_iter(bucket.iter().map(name)), ["1-5"]);
}

#[test]
fn full_pvc_loses_its_oldest_held_snapshot_only_if_none_has_expired() {
    let catalog = catalog(&[1, 2, 3, 4].map(|hours| snapshot(1, hours)));
    let deleted = |held_from| {
        let retention =
            Retention { keep: Some(1), held: vec![at(held_from)..=at(4)], ..Retention::default() };
        let snapshots = retention.to_make_room(&catalog, &install("a", &[1]), at(5));
        Vec::from_iter(snapshots.iter().map(|snapshot| name(snapshot).to_owned()))
    };
    assert_eq!(deleted(3), ["1-2", "1-1"]);
    assert_eq!(deleted(0), ["1-1"]);
}
