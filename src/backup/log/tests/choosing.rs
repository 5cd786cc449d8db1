//! Tests the decisions made from object names in a bucket: which timeline contains a restore point,
//! which segments are needed to reach that point, and what can be deleted.

use jiff::Timestamp;

use crate::{
    backup::{
        log::{
            Error,
            catalog::Catalog,
            names::{SegmentName, TimelineName, hour_dir_name},
            notes::Note,
            retention::Retention,
            suggest_points,
            timeline::{Listed, Timeline, select_segment_chain},
            upkeep::outdated_hours,
        },
        snapshot::StoredSnapshot,
    },
    value::{
        install::{Install, InstallMark},
        member::Id,
        point::Point,
    },
    world::{
        observed::{
            Journal,
            ancestry::{Choice, Origin},
        },
        rules::backup_choice::{BackupAssessment, JUMP, OwnClusters},
    },
};

pub fn at(hours: i64) -> Timestamp {
    Timestamp::from_second(1_798_761_600 + hours * 3600).expect("a time")
}

pub fn segment(first: i64, last: i64, closed: i64) -> Listed {
    let name = SegmentName::new(first, last, at(closed));
    let address = "s3://b/x".parse().expect("an address");
    Listed { name, address, cluster_id: Id(1), bytes: 1 }
}

/// Returns a proven snapshot that was saved at hour `hours`, with revision `100 * hours`.
pub fn snapshot(cluster: u64, hours: i64) -> StoredSnapshot {
    StoredSnapshot {
        path: format!("{cluster}-{hours}").into(),
        saved_at: at(hours),
        revision: 100 * hours,
        cluster_id: Id(cluster).to_string(),
        bytes: 1,
        proven_at: Some(at(hours)),
        ..StoredSnapshot::default()
    }
}

pub fn unproven(cluster: u64, hours: i64) -> StoredSnapshot {
    StoredSnapshot { proven_at: None, ..snapshot(cluster, hours) }
}

/// Returns a snapshot of cluster 1 that the install has saved.
pub fn saved_by(install: &Install, hours: i64) -> StoredSnapshot {
    StoredSnapshot { marks: Vec::from_iter(install.mark(Id(1))), ..snapshot(1, hours) }
}

/// Returns an install that knows these cluster IDs to be random, and so owns their unmarked backups.
pub fn install(id: &str, random_clusters: &[u64]) -> Install {
    Install { id: Some(id.to_owned()), random_cluster_ids: random_clusters.iter().copied().map(Id).collect() }
}

/// Returns a format 1 timeline that spans the hours `from..=to`, with 100 revisions per hour.
pub fn timeline(cluster: u64, from: i64, to: i64) -> Timeline {
    let name = TimelineName::new(Id(cluster), 100 * from, at(from));
    let hours = (from..=to).map(|hours| hour_dir_name(at(hours))).collect();
    let newest = segment(100 * to, 100 * to, to);
    Timeline { name, hours, first: 100 * from + 1, newest, notes: Vec::new(), bases: Vec::new() }
}

/// Takes the snapshots newest first.
pub fn catalog(snapshots: &[StoredSnapshot], timelines: &[Timeline]) -> Catalog {
    Catalog::new(snapshots.to_vec(), timelines.to_vec(), None)
}

fn chosen_cluster_id(all: &Catalog, point: Point) -> Result<u64, String> {
    let chosen = all.choose_timeline(&Vec::from_iter(&all.timelines), point, at(100));
    chosen.map(|timeline| timeline.name.cluster_id.0).map_err(|error| match &error {
        Error::NoSuchPoint { nearest, .. } => {
            format!("{error}: {}", suggest_points(nearest))
        }
        _ => format!("{error:?}"),
    })
}

fn choices(all: &Catalog) -> Vec<(String, i64)> {
    BackupAssessment::of(&all.known)
        .choices
        .into_iter()
        .map(|choice| (choice.path, choice.revision))
        .collect()
}

#[test]
fn restore_point_selects_its_timeline_or_fails_with_the_nearest_points() {
    let all = catalog(&[snapshot(2, 8), snapshot(1, 2)], &[timeline(2, 8, 9), timeline(1, 1, 5)]);
    assert_eq!(chosen_cluster_id(&all, Point::Revision(500)), Ok(1));
    assert_eq!(chosen_cluster_id(&all, Point::Time(at(8))), Ok(2));
    let refused = |point, words: &[&str]| {
        let why = chosen_cluster_id(&all, point).expect_err("no timeline has it");
        assert!(words.iter().all(|word| why.contains(word)), "{why}");
    };
    refused(Point::Revision(501), &["`@500`", "`@800`"]);
    refused(Point::Time(at(7)), &["does not cover", "`@500`", "`@800`"]);
    // The log has this revision, but no snapshot is old enough to be its base.
    refused(Point::Revision(150), &["the nearest point is `@200`"]);
    refused(Point::Time(at(101)), &["is in the future", "the nearest point is `@900`"]);
}

#[test]
fn overlapping_timelines_are_ambiguous_unless_their_segments_match() {
    let snapshots = [snapshot(1, 3), snapshot(1, 1)];
    let mut both = [timeline(1, 3, 6), timeline(1, 1, 5)];
    let all = catalog(&snapshots, &both);
    assert_eq!(choices(&all), [("1-3@end".into(), 600), ("1-1@end".into(), 500)]);
    assert!(all.end().is_err() && chosen_cluster_id(&all, Point::Revision(400)).is_err());
    both[1].notes.push(Note::Same(both[0].name.to_string(), 500));
    let all = catalog(&snapshots, &both);
    assert_eq!(
        (choices(&all), chosen_cluster_id(&all, Point::Revision(400))),
        (vec![("@end".into(), 600)], Ok(1))
    );
}

#[test]
fn format_1_log_prefers_the_later_timeline_unless_its_cluster_started_empty() {
    let after = |cluster, jump| {
        let mut later = Timeline { newest: segment(jump + 900, jump + 900, 9), ..timeline(cluster, 8, 9) };
        later.name.start += jump;
        let snapshots = [StoredSnapshot { revision: jump + 800, ..snapshot(cluster, 8) }, snapshot(1, 2)];
        catalog(&snapshots, &[later, timeline(1, 1, 5)]).end().ok().map(|(_, end)| end.revision)
    };
    assert_eq!([after(1, 0), after(2, JUMP), after(2, 0)], [Some(900), Some(JUMP + 900), None]);
}

#[test]
fn writes_after_a_log_gap_without_a_snapshot_are_reported() {
    let notes = vec![Note::Began(Origin::Gap(timeline(1, 1, 5).name.to_string()))];
    let all = catalog(&[snapshot(1, 2)], &[Timeline { notes, ..timeline(1, 6, 7) }, timeline(1, 1, 5)]);
    assert_eq!(choices(&all), [("@end".into(), 500)]);
    let gaps = BackupAssessment::of(&all.known).describe_unrestorable_timelines().concat();
    assert!(gaps.contains("a gap at revision 600") && gaps.contains("up to revision 700"), "{gaps}");
}

#[test]
fn change_log_is_proven_only_up_to_the_first_failed_or_missing_proof() {
    let proven = |notes: &[Note]| {
        let all = catalog(
            &[4, 3, 2, 1].map(|hours| snapshot(1, hours)),
            &[Timeline { notes: notes.to_vec(), ..timeline(1, 1, 5) }],
        );
        (all.timelines[0].proven_up_to().map(|(revision, _)| revision), all.timelines[0].failed_ranges())
    };
    assert_eq!(proven(&[Note::Proven(200, 400), Note::Proven(100, 200)]), (Some(400), vec![]));
    assert_eq!(
        proven(&[Note::Proven(100, 200), Note::Broken(200, 300), Note::Proven(300, 400)]),
        (Some(200), vec![(200, 300)])
    );
    assert_eq!(proven(&[Note::Proven(300, 400)]), (None, vec![]));
}

#[test]
fn latest_selects_the_proven_snapshot_whose_history_includes_all_others() {
    let latest = |all: &[StoredSnapshot]| {
        catalog(all, &[]).resolve_latest().map(|latest| latest.map(|backup| backup.path)).map_err(drop)
    };
    assert_eq!(latest(&[unproven(1, 3), snapshot(1, 2), snapshot(1, 1)]), Ok(Some("1-2".into())));
    assert_eq!(
        latest(&[StoredSnapshot { revision: 1, ..snapshot(2, 3) }, snapshot(1, 2)]),
        Ok(Some("1-2".into()))
    );
    assert_eq!(latest(&[unproven(1, 3)]), Ok(None));
    let unreadable = StoredSnapshot { unreadable: Some("AccessDenied".into()), ..unproven(1, 3) };
    assert!(catalog(&[unreadable.clone(), snapshot(1, 2)], &[]).known.unread.is_some());
    for newer in [snapshot(2, 3), StoredSnapshot { revision: 50, ..snapshot(1, 3) }, unreadable] {
        assert_eq!(latest(&[newer, snapshot(1, 2)]), Err(()));
    }
}

#[test]
fn log_replay_prefers_a_proven_base_snapshot_to_a_newer_unproven_one() {
    let snapshots = [snapshot(1, 4), unproven(1, 3), snapshot(1, 2), snapshot(2, 3)];
    let all = catalog(&snapshots, &[timeline(1, 1, 5)]);
    assert_eq!(
        [350, 400].map(|revision| all.base_for(&all.timelines[0], Point::Revision(revision))),
        [Some(&snapshots[2]), Some(&snapshots[0])]
    );
}

#[test]
fn overlapping_segments_form_one_chain_and_a_missing_revision_is_an_error() {
    let all = [(1, 4), (5, 9), (3, 7), (8, 12), (10, 11), (13, 12), (15, 20)];
    let ranges = |from, to| {
        let chain =
            select_segment_chain(all.map(|(first, last)| segment(first, last, last)).to_vec(), from, to);
        chain
            .map(|chain| chain.iter().map(|segment| segment.name.last).collect::<Vec<_>>())
            .map_err(|it| it.to_string())
    };
    assert_eq!(ranges(2, 12), Ok(vec![4, 9, 12]));
    let why = ranges(2, 16).expect_err("a hole");
    assert!(why.contains("revision 13 is missing") && why.contains("`@12`"), "{why}");
}

#[test]
fn retention_keeps_the_last_proven_snapshot_before_the_window_and_the_log_since() {
    let mut all: Vec<StoredSnapshot> = [9, 7, 5, 3, 1].map(|hours| snapshot(1, hours)).into();
    all[2].proven_at = None;
    all.push(snapshot(2, 0));
    let gone = |keep, since: Option<i64>| -> Vec<i64> {
        let retention = Retention { keep: Some(keep), since: since.map(at), ..Retention::default() };
        retention
            .outdated(&catalog(&all, &[]), "1-9", &install("a", &[1]))
            .iter()
            .map(|snapshot| snapshot.revision)
            .collect()
    };
    assert_eq!((gone(1, Some(6)), gone(1, Some(0)), gone(9, Some(6))), (vec![100], vec![], vec![]));
    assert!(gone(1, None).contains(&700));
    let hours = |cluster, to, since| {
        let all = catalog(&all, &[timeline(cluster, 0, to)]);
        outdated_hours(&all, &all.timelines[0], at(since)).to_vec()
    };
    // The base was saved exactly on the hour. The preceding hour is kept too, to allow for clock skew.
    assert_eq!(hours(1, 9, 6), [hour_dir_name(at(0)), hour_dir_name(at(1))]);
    assert_eq!(hours(2, 2, 6), [""; 0]);
    assert_eq!([2, 6].map(|since| hours(3, 2, since).len()), [0, 3]);
}

/// Returns the `Choice` recorded by restoring snapshot `1-2` as cluster 2 at hour 6.
fn choice_after_restore(snapshots: &[StoredSnapshot], timelines: &[Timeline]) -> Option<Choice> {
    let choice =
        Choice { at: at(6), cluster_id: Id(2), revision: 600, source: Some("1-2".into()), left: [].into() };
    Some(BackupAssessment::of(&catalog(snapshots, timelines).known).fill_in_abandoned_backups(choice))
}

#[test]
fn restore_choice_applies_even_if_a_local_only_snapshot_is_missing() {
    let choice = choice_after_restore(&[5, 3, 2].map(|hours| snapshot(1, hours)), &[]);
    let before_a_backup = Catalog::new(vec![snapshot(1, 3), snapshot(1, 2)], Vec::new(), choice.clone());
    assert_eq!(choices(&before_a_backup), [("1-2".into(), 200)]);
    assert!(before_a_backup.resolve_latest().is_err());
    assert_eq!(
        choices(&Catalog::new(vec![snapshot(2, 7), snapshot(1, 3)], Vec::new(), choice)),
        [("2-7".into(), 700)]
    );
}

#[test]
fn cluster_that_keeps_running_after_a_drill_remains_a_restore_candidate() {
    let offered = |until| {
        let idle = Timeline { newest: segment(501, 500, until), ..timeline(1, 1, 5) };
        let choice = choice_after_restore(&[snapshot(1, 2)], &[timeline(1, 1, 5)]);
        choices(&Catalog::new(vec![snapshot(2, 7), snapshot(1, 2)], vec![idle], choice)).len()
    };
    assert_eq!([5, 8].map(offered), [1, 2]);
}

#[test]
fn old_drill_makes_a_restore_ambiguous_only_if_it_has_its_own_writes() {
    let offered = |drill: Option<i64>, stack: Option<u64>| {
        let choice = choice_after_restore(&[snapshot(1, 2)], &[timeline(1, 1, 5)]);
        let drill = drill.map(|writes| StoredSnapshot { revision: 200 + JUMP + writes, ..snapshot(2, 7) });
        let snapshots = drill.into_iter().chain([snapshot(1, 2)]).collect();
        let all = Catalog::new(snapshots, vec![timeline(1, 1, 9)], choice);
        let assessment = BackupAssessment::with_journal_facts(&all.known, stack.map(Id), None);
        assessment.chosen().map(|backup| backup.revision)
    };
    assert_eq!([offered(None, None), offered(Some(0), None), offered(Some(3), Some(1))], [Some(900); 3]);
    assert_eq!([offered(Some(3), None), offered(Some(3), Some(2))], [None; 2]);
}

#[test]
fn revision_is_rejected_as_ambiguous_if_another_cluster_also_has_it() {
    let replacement = Timeline { name: TimelineName::new(Id(2), 100, at(7)), ..timeline(2, 1, 9) };
    let snapshots = vec![StoredSnapshot { revision: 100, ..snapshot(2, 7) }, snapshot(1, 2)];
    let timelines = vec![replacement, timeline(1, 1, 5)];
    let only_of = |all: &Catalog, revision| {
        all.require_unambiguous_revision(Id(2), revision).map_err(|error| format!("{error:?}"))
    };
    let all = catalog(&snapshots, &timelines);
    assert_eq!(only_of(&all, 600), Ok(None));
    let why = only_of(&all, 400).expect_err("both have it");
    assert!(why.contains("1-2@400") && why.contains("2-7@400"), "{why}");
    // The replacement cluster's streamer has stored nothing yet.
    let why = only_of(&catalog(&snapshots[1..], &timelines[1..]), 400).expect_err("etcd has it too");
    assert!(why.contains("1-2@400") && why.contains("SNAPSHOT@400"), "{why}");
    let settled =
        Catalog::new(snapshots, timelines, choice_after_restore(&[snapshot(1, 2)], &[timeline(1, 1, 5)]));
    let remark = only_of(&settled, 400).expect("the other one was given up").expect("a remark");
    assert!(remark.contains("1-2@400"), "{remark}");
}

#[test]
fn latest_of_a_running_stack_ignores_the_snapshots_and_choices_of_other_clusters() {
    let marked = |snapshot: StoredSnapshot, install: &str| {
        let mark = InstallMark { install: install.to_owned(), has_random_cluster_id: false };
        StoredSnapshot { marks: vec![mark], ..snapshot }
    };
    let own = OwnClusters::of(&Journal { cluster_id: Some(Id(1)), ..Journal::default() }, "ours").unwrap();
    let latest = |snapshots: &[StoredSnapshot]| {
        let left = [("1-1".to_owned(), 100)].into();
        let their_choice = Choice { at: at(2), cluster_id: Id(2), revision: 200, source: None, left };
        let catalog = Catalog::new(snapshots.to_vec(), Vec::new(), Some(their_choice));
        catalog.restricted_to(&own).resolve_latest().unwrap().map(|latest| latest.path)
    };
    assert_eq!(latest(&[snapshot(2, 2)]), None);
    assert_eq!(latest(&[snapshot(2, 2), snapshot(1, 1)]).unwrap(), "1-1");
    // A fixed token gives another install the same cluster ID.
    assert_eq!(latest(&[marked(snapshot(1, 3), "theirs"), snapshot(1, 1)]).unwrap(), "1-1");
    // The journal does not list every cluster that the install has had.
    assert_eq!(latest(&[marked(snapshot(3, 3), "ours")]).unwrap(), "3-3");
    assert_eq!(OwnClusters::of(&Journal::default(), "ours"), None);
}
