//! Which snapshots the user may delete, and which are deleted to make room on a full PVC.

use super::choosing::{at, catalog, install, saved_by, snapshot, timeline, unproven};
use crate::{
    backup::{
        log::{
            catalog::{Catalog, name},
            needed::{Deleter, Needed},
            retention::Retention,
        },
        snapshot::StoredSnapshot,
    },
    value::member::Id,
    world::{observed::ancestry::Choice, rules::backup_choice::JUMP},
};

fn needs(catalog: &Catalog, deleter: Deleter<'_>) -> Vec<Option<Needed>> {
    catalog.snapshots.iter().map(|snapshot| deleter.why_needed(catalog, snapshot)).collect()
}

/// Returns three snapshots of cluster 1, of which the oldest has just been restored.
fn just_restored() -> Catalog {
    let left = [1, 2, 3].map(|hours| (format!("1-{hours}"), 100 * hours)).into();
    let choice =
        Choice { at: at(4), cluster_id: Id(2), revision: JUMP + 100, source: Some("1-1".into()), left };
    Catalog::new([3, 2, 1].map(|hours| snapshot(1, hours)).into(), Vec::new(), Some(choice))
}

#[test]
fn newest_proven_snapshot_of_the_location_and_of_the_install_cannot_be_deleted() {
    let saved = |id, hours| saved_by(&install(id, &[]), hours);
    let unproven = StoredSnapshot { proven_at: None, ..saved("a", 5) };
    let all = catalog(&[unproven, saved("b", 4), saved("a", 3), saved("a", 2), saved("c", 1)], &[]);
    let newest = Some(Needed::NewestProven);
    let deleter = Deleter { install: Some(&install("a", &[])), since: None, now: at(6) };
    assert_eq!(needs(&all, deleter), [None, newest, newest, None, None]);
    assert_eq!(needs(&all, Deleter { install: None, ..deleter }), [None, newest, newest, None, newest]);
}

#[test]
fn snapshots_that_the_change_log_needs_cannot_be_deleted() {
    let all =
        catalog(&[unproven(1, 8), snapshot(1, 6), snapshot(1, 4), snapshot(1, 2)], &[timeline(1, 1, 9)]);
    let by_log = Some(Needed::ByChangeLog);
    let deleter = Deleter { install: None, since: Some(at(5)), now: at(9) };
    assert_eq!(needs(&all, deleter), [by_log, Some(Needed::NewestProven), by_log, None]);

    // Even without `continuous`, a log with the newest writes keeps its last base.
    let two_bases = catalog(&[unproven(1, 4), unproven(1, 2)], &[timeline(1, 1, 9)]);
    let deleter = Deleter { since: None, ..deleter };
    assert_eq!(needs(&two_bases, deleter), [None, None]);
    assert_eq!(needs(&two_bases.without(&["1-2"]), deleter), [Some(Needed::OnlyBase)]);
}

#[test]
fn restored_snapshot_stays_until_the_restored_cluster_has_a_backup() {
    let own = install("a", &[1]);
    let deleter = Deleter { install: Some(&own), since: None, now: at(5) };
    assert_eq!(
        needs(&just_restored(), deleter),
        [Some(Needed::NewestProven), None, Some(Needed::LastRestored)]
    );
    let retention = Retention { keep: Some(1), ..Retention::default() };
    assert_eq!(
        Vec::from_iter(retention.outdated_before_upload(&just_restored(), &own, at(5)).iter().map(name)),
        ["1-2"]
    );
}

#[test]
fn full_pvc_is_never_pruned_below_keep() {
    let all = catalog(&[unproven(1, 4), snapshot(1, 3), snapshot(1, 2), snapshot(1, 1)], &[]);
    let deleted = |keep, random: &[u64]| {
        let retention = Retention { keep, ..Retention::default() };
        retention.outdated_before_upload(&all, &install("a", random), at(5)).len()
    };
    assert_eq!([None, Some(3), Some(2), Some(1)].map(|keep| deleted(keep, &[1])), [0, 0, 1, 2]);
    assert_eq!(deleted(Some(1), &[]), 0);
}
