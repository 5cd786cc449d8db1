//! What the backups of a stack that no longer exists say about it.

use std::assert_matches;

use super::choosing::{at, snapshot, unproven};
use crate::{
    backup::{
        log::{Error, catalog::Catalog},
        snapshot::{StoredSnapshot, destroyed::DestroyMark, listing::Listing},
    },
    plan::vanished::newest_backup_of_lost_data,
    value::{kubernetes_cluster::KubernetesCluster, member::Id},
    world::observed::{Live, ancestry::Choice},
};

/// Takes the snapshots newest first.
fn catalog(snapshots: &[StoredSnapshot], destroyed_at: Option<i64>, choice: Option<Choice>) -> Catalog {
    let destroy_marks = Vec::from_iter(destroyed_at.map(|hours| DestroyMark::for_all_installs(at(hours))));
    let listing = Listing { snapshots: snapshots.to_vec(), skipped: Vec::new(), destroy_marks };
    Catalog::from_listing(listing, Vec::new(), choice)
}

fn latest(catalog: &Catalog) -> String {
    catalog.resolve_latest().unwrap().unwrap().path
}

/// The restore of the snapshot `1-2` into cluster 2.
fn restored_at(hours: i64) -> Option<Choice> {
    let left = [("1-2".to_owned(), 200)].into();
    Some(Choice { at: at(hours), cluster_id: Id(2), revision: 200, source: Some("1-2".to_owned()), left })
}

#[test]
fn latest_takes_an_unproven_snapshot_only_if_it_is_the_final_one_of_a_destroy() {
    let all = [unproven(1, 2), snapshot(1, 1)];
    assert_eq!(latest(&catalog(&all, None, None)), "1-1");
    assert_eq!(latest(&catalog(&all, Some(3), None)), "1-2");

    let recreated = [&[snapshot(2, 4)], &all[..1]].concat();
    assert_eq!(latest(&catalog(&recreated, Some(3), None)), "2-4");
}

#[test]
fn restore_after_a_destroy_makes_its_backup_count_again() {
    let is_lost = |choice| {
        let live = Live { snapshots: catalog(&[snapshot(1, 2)], Some(5), choice).known, ..Live::default() };
        newest_backup_of_lost_data(&live).is_some()
    };
    assert_eq!([None, restored_at(3), restored_at(6)].map(is_lost), [false, false, true]);
}

#[test]
fn latest_lists_a_snapshot_of_each_kubernetes_cluster_even_if_one_has_restored_the_other() {
    let saved_in = |name: &str, snapshot| StoredSnapshot {
        kubernetes_cluster: Some(KubernetesCluster::new(name, name)),
        ..snapshot
    };
    let both = |second: &str| {
        catalog(
            &[saved_in(second, snapshot(2, 4)), saved_in("production", snapshot(1, 2))],
            None,
            restored_at(3),
        )
    };
    assert_eq!(latest(&both("production")), "2-4");
    assert_matches!(both("staging").resolve_latest(), Err(Error::Undecided { choices, .. }) if choices.len() == 2);
}
