//! Tests each rule for choosing a backup on a minimal example. `src/backup/log/tests/histories.rs` tests complete
//! histories.

use super::*;
use crate::world::observed::ancestry::{Ancestry, KnownTimeline};

fn at(minutes: i64) -> Timestamp {
    Timestamp::from_second(1_800_000_000 + minutes * 60).expect("a time")
}

/// A snapshot of cluster 1.
fn snapshot(path: &str, revision: i64, minutes: i64) -> KnownSnapshot {
    KnownSnapshot { path: path.to_owned(), cluster_id: Id(1), revision, saved_at: at(minutes), bytes: 1 }
}

/// Builds a restorable timeline of cluster 1. `start` and `end` are `(revision, minute)` pairs.
fn timeline(name: &str, origin: Origin, start: (i64, i64), end: (i64, i64)) -> KnownTimeline {
    KnownTimeline {
        name: name.to_owned(),
        cluster_id: Id(1),
        start: (start.0, at(start.1)),
        end: (end.0, at(end.1)),
        first: start.0 + 1,
        origin: Some(origin),
        same: Vec::new(),
        saved: Vec::new(),
        typed: Some(format!("{name}@end")),
    }
}

fn backups(snapshots: &[KnownSnapshot], timelines: &[KnownTimeline]) -> Snapshots {
    let end = |log: &KnownTimeline| {
        Some(KnownSnapshot { saved_at: log.end.1, ..snapshot(log.typed.as_ref()?, log.end.0, 0) })
    };
    Snapshots {
        found: snapshots.iter().cloned().chain(timelines.iter().filter_map(end)).collect(),
        ancestry: Ancestry { timelines: timelines.to_vec(), ..Ancestry::default() },
        ..Snapshots::default()
    }
}

fn heads(backups: &Snapshots, rescued: Option<Timestamp>) -> Vec<&str> {
    let lineage = Lineage::of(backups, rescued);
    lineage.heads(|_, _| true).into_iter().map(|index| lineage.copies[index].name).collect()
}

fn choice(cluster: u64, revision: i64, source: Option<&str>, left: &[(&str, i64)]) -> Choice {
    let left = left.iter().map(|(name, revision)| ((*name).to_owned(), *revision)).collect();
    Choice { at: at(20), cluster_id: Id(cluster), revision, source: source.map(str::to_owned), left }
}

#[test]
fn snapshot_matches_a_timeline_only_if_saved_while_it_was_running() {
    let log = [timeline("log", Origin::First, (100, 0), (200, 10))];
    let second = jiff::SignedDuration::from_secs(1);
    let last = at(10) + lineage::TIMELINE_GRACE_PERIOD;
    for (saved_at, continues) in
        [(at(0) - second, false), (at(0), true), (last, true), (last + second, false)]
    {
        let all = backups(&[KnownSnapshot { saved_at, ..snapshot("a.db", 100, 0) }], &log);
        assert_eq!(Lineage::of(&all, None).copies[1].continued_by == [0], continues, "{saved_at}");
    }
}

#[test]
fn ambiguous_snapshot_is_redundant_only_if_both_branches_are_restorable() {
    let mut logs = [
        timeline("old", Origin::First, (100, 0), (310, 30)),
        timeline("new", Origin::Branch, (100, 1), (300, 30)),
    ];
    let saved = [snapshot("a.db", 200, 20)];
    assert_eq!(heads(&backups(&saved, &logs), None), ["old", "new"]);
    logs[1].typed = None;
    assert_eq!(heads(&backups(&saved, &logs), None), ["old", "new", "a"]);
}

#[test]
fn a_branch_without_writes_stays_open_until_a_later_timeline_continues_it() {
    for (began, open) in [(-1, vec![0, 1]), (0, vec![0, 1]), (1, vec![0])] {
        let mut branch = timeline("branch", Origin::Branch, (400, 0), (400, 0));
        branch.same.push(("log".to_owned(), 400));
        let all = backups(&[], &[timeline("log", Origin::First, (1, began), (500, 10)), branch]);
        assert_eq!(Lineage::of(&all, None).open_timelines(Id(1)), open, "{began}");
    }
}

#[test]
fn lower_revision_starts_a_new_history_unless_saved_during_a_restore() {
    let all = backups(&[snapshot("a.db", 200, 0), snapshot("b.db", 190, 10)], &[]);
    assert_eq!(heads(&all, None), ["a", "b"]);
    assert_eq!(heads(&all, Some(at(11))), ["a", "b"]);
    assert_eq!(heads(&all, Some(at(10))), ["a"]);
}

#[test]
fn snapshots_after_a_rollback_share_one_new_history() {
    let saved = [snapshot("a.db", 200, 0), snapshot("b.db", 100, 10), snapshot("c.db", 150, 20)];
    assert_eq!(heads(&backups(&saved, &[]), None), ["a", "c"]);
}

#[test]
fn timelines_are_linked_chronologically_unless_the_cluster_has_branches() {
    let logs = [
        timeline("first", Origin::First, (1, 0), (100, 10)),
        timeline("second", Origin::Gap("pruned".to_owned()), (150, 20), (200, 30)),
        timeline("branch", Origin::Branch, (50, 40), (60, 50)),
    ];
    assert_eq!(heads(&backups(&[], &logs[..2]), None), ["second"]);
    assert_eq!(heads(&backups(&[], &logs), None), ["second", "first", "branch"]);
}

#[test]
fn restored_snapshot_counts_as_included_only_in_the_cluster_restored_from_it() {
    let saved = snapshot("a.db", 100, 0);
    let mut all = backups(std::slice::from_ref(&saved), &[]);
    all.ancestry.choice = Some(choice(2, JUMP + 100, Some("a.db"), &[("a", 100)]));
    let assessment = BackupAssessment::of(&all);
    assert!(assessment.candidates_ahead_of(Id(2), JUMP + 100).is_empty());
    assert_eq!(assessment.candidates_ahead_of(Id(3), JUMP + 100), [&saved]);
}

#[test]
fn duplicate_backup_name_resolves_to_the_higher_revision() {
    let all = backups(&[snapshot("here/a.db", 200, 10), snapshot("there/a.db", 100, 0)], &[]);
    assert_eq!(BackupAssessment::of(&all).locate("a.db").map(|(_, backup)| backup.revision), Some(200));
}

#[test]
fn restoring_a_snapshot_abandons_other_snapshots_but_keeping_volumes_does_not() {
    let all = backups(&[snapshot("a.db", 100, 0)], &[]);
    let left = |source| {
        Vec::from_iter(
            BackupAssessment::of(&all)
                .fill_in_abandoned_backups(choice(1, 150, source, &[]))
                .left
                .into_keys(),
        )
    };
    assert_eq!(left(Some("old.db")), ["a"]);
    assert!(left(None).is_empty());
}

#[test]
fn rollback_abandons_the_old_timeline_but_keeps_the_new_branch() {
    let mut branch = timeline("branch", Origin::Branch, (400, 20), (400, 20));
    branch.same.push(("log".to_owned(), 400));
    let all =
        backups(&[snapshot("a.db", 400, 5)], &[timeline("log", Origin::First, (1, 0), (500, 10)), branch]);
    let given_up = abandoned_flag_per_copy(&Lineage::of(&all, None), &choice(1, 400, None, &[("log", 500)]));
    assert_eq!(given_up, [true, false, true]);
}

#[test]
fn timeline_after_a_gap_does_not_contain_a_snapshot_that_is_ahead_of_its_start() {
    let logs = [
        timeline("first", Origin::First, (1, 0), (100, 10)),
        timeline("second", Origin::Gap("first".to_owned()), (150, 120), (200, 130)),
    ];
    assert_eq!(heads(&backups(&[snapshot("a.db", 140, 100)], &logs), None), ["second"]);
    assert!(heads(&backups(&[snapshot("a.db", 160, 100)], &logs), None).contains(&"a"));
}

#[test]
fn abandoned_backup_is_recognized_up_to_its_last_revision_and_an_unknown_one_is_not_abandoned() {
    let mut all = backups(&[snapshot("a.db", 100, 0)], &[]);
    all.ancestry.choice = Some(choice(2, JUMP + 100, None, &[("a", 100)]));
    let assessment = BackupAssessment::of(&all);
    let is_abandoned = |path: &str| assessment.is_backup_abandoned(&snapshot(path, 100, 0));
    assert_eq!(["a.db", "a.db@100", "a.db@101", "b.db"].map(is_abandoned), [true, true, false, false]);
}

#[test]
fn choice_keeps_the_backup_closest_below_its_revision_and_abandons_later_ones() {
    let saved = [snapshot("a.db", 100, 0), snapshot("b.db", 200, 5), snapshot("c.db", 300, 10)];
    let all = backups(&saved, &[]);
    let filled = BackupAssessment::of(&all).fill_in_abandoned_backups(choice(1, 250, None, &[]));
    assert_eq!(filled, choice(1, 250, None, &[("c", 300)]));
}

#[test]
fn of_two_backups_with_the_same_data_the_restorable_one_and_then_the_timeline_is_preferred() {
    let saved = [snapshot("a.db", 100, 10)];
    let mut logs = [timeline("log", Origin::First, (1, 0), (100, 10))];
    assert_eq!(heads(&backups(&saved, &logs), None), ["log"]);
    logs[0].typed = None;
    assert_eq!(heads(&backups(&saved, &logs), None)[0], "a");
}

#[test]
fn timelines_that_share_a_revision_are_not_linked_by_their_times() {
    let logs = [
        timeline("first", Origin::First, (1, 0), (100, 10)),
        timeline("second", Origin::Gap("pruned".to_owned()), (100, 20), (200, 30)),
    ];
    assert_eq!(heads(&backups(&[], &logs), None), ["second", "first"]);
}

#[test]
fn restore_was_a_rehearsal_only_if_the_old_cluster_has_a_backup_after_the_grace_period() {
    let restore = choice(2, JUMP + 100, Some("a.db"), &[("a", 100)]);
    for (seconds_after, was_rehearsal) in [(0, false), (1, true)] {
        let saved_at =
            restore.at + lineage::TIMELINE_GRACE_PERIOD + jiff::SignedDuration::from_secs(seconds_after);
        let later = KnownSnapshot { saved_at, ..snapshot("b.db", 200, 0) };
        let all = backups(&[snapshot("a.db", 100, 0), later], &[]);
        assert_eq!(rehearsal::was_rehearsal(&Lineage::of(&all, None), &restore), was_rehearsal);
    }
}

#[test]
fn backup_is_ahead_of_the_members_only_with_a_higher_revision() {
    let saved = snapshot("a.db", 100, 0);
    let all = backups(std::slice::from_ref(&saved), &[]);
    let assessment = BackupAssessment::of(&all);
    assert!(assessment.candidates_ahead_of(Id(1), 100).is_empty());
    assert_eq!(assessment.candidates_ahead_of(Id(1), 99), [&saved]);
}

#[test]
fn backup_that_is_not_listed_conflicts_with_no_install() {
    let all = backups(&[], &[]);
    assert_eq!(BackupAssessment::of(&all).conflicting_installs_reason(&[snapshot("a.db", 100, 0)]), None);
}
