//! What the names say: which timeline has a point, which segments lead there, and what can be deleted.

use jiff::Timestamp;

use crate::{
    backup::{
        log::{
            names::{SegmentName, TimelineName, hour},
            timeline::{Listed, Timeline, chain, choose},
            upkeep::{outdated, outdated_hours},
        },
        snapshot::Kept,
    },
    value::{member::Id, point::Point},
};

fn at(hours: i64) -> Timestamp {
    Timestamp::from_second(1_798_761_600 + hours * 3600).expect("a time")
}

fn segment(first: i64, last: i64, closed: i64) -> Listed {
    let (name, address) =
        (SegmentName::new(first, last, at(closed)), "s3://b/x".parse().expect("an address"));
    Listed { name, address, cluster_id: Id(1), bytes: 1 }
}

/// A proven one, at the revision that is a hundred times its hour.
fn snapshot(cluster: u64, hours: i64) -> Kept {
    Kept {
        path: format!("{cluster}-{hours}").into(),
        saved_at: at(hours),
        revision: 100 * hours,
        cluster_id: Id(cluster).to_string(),
        bytes: 1,
        proven_at: Some(at(hours)),
        unreadable: None,
        proves_log: false,
    }
}

/// One that gets a hundred revisions an hour.
fn timeline(cluster: u64, from: i64, to: i64, snapshots: &[Kept]) -> Timeline {
    let name = TimelineName::new(Id(cluster), 100 * from, at(from));
    let hours = (from..=to).map(|hours| hour(at(hours))).collect();
    Timeline { name, hours, newest: segment(100 * to, 100 * to, to), bases: Vec::new() }
        .with_bases(snapshots, 100 * from + 1)
}

fn chosen(all: &[Timeline], point: Point) -> Result<u64, String> {
    choose(all, point, at(100)).map(|one| one.name.cluster_id.0).map_err(|error| format!("{error:?}"))
}

#[test]
fn a_point_is_on_one_timeline_or_the_nearest_ones_are_named() {
    let snapshots = [snapshot(2, 8), snapshot(1, 2)];
    let all = [timeline(2, 8, 9, &snapshots), timeline(1, 1, 5, &snapshots)];
    assert_eq!(chosen(&all, Point::End), Ok(2));
    assert_eq!(chosen(&all, Point::Revision(500)), Ok(1));
    assert_eq!(chosen(&all, Point::Time(at(8))), Ok(2));
    let refused = |point, words: &[&str]| {
        let why = chosen(&all, point).expect_err("no timeline has it");
        assert!(words.iter().all(|word| why.contains(word)), "{why}");
    };
    refused(Point::Revision(501), &["`@500`", "`@800`"]);
    refused(Point::Time(at(7)), &["does not cover", "`@500`", "`@800`"]);
    // The log has it, but no snapshot is that old.
    refused(Point::Revision(150), &["the nearest point is `@200`"]);
    refused(Point::Time(at(101)), &["is in the future", "the nearest point is `@900`"]);
}

#[test]
fn timelines_that_share_revisions_must_be_named_unless_two_streamers_wrote_them() {
    let snapshots = [snapshot(2, 3), snapshot(1, 3), snapshot(1, 1)];
    let why =
        chosen(&[timeline(2, 3, 6, &snapshots), timeline(1, 1, 5, &snapshots)], Point::End).expect_err("two");
    assert!(why.contains("`2-3@end`") && why.contains("`1-3@end`"), "{why}");
    assert_eq!(chosen(&[timeline(1, 3, 6, &snapshots), timeline(1, 1, 5, &snapshots)], Point::End), Ok(1));
}

#[test]
fn a_proven_base_comes_before_a_newer_one() {
    let snapshots =
        [snapshot(1, 4), Kept { proven_at: None, ..snapshot(1, 3) }, snapshot(1, 2), snapshot(2, 3)];
    let timeline = timeline(1, 1, 5, &snapshots);
    assert_eq!(
        [350, 400].map(|revision| timeline.base_for(revision)),
        [Some(&snapshots[2]), Some(&snapshots[0])]
    );
}

#[test]
fn the_segments_of_two_streamers_make_one_chain_and_a_hole_ends_it() {
    let all = [(1, 4), (5, 9), (3, 7), (8, 12), (10, 11), (13, 12), (15, 20)];
    let ranges = |from, to| {
        let chain = chain(all.map(|(first, last)| segment(first, last, last)).to_vec(), from, to);
        chain
            .map(|chain| chain.iter().map(|one| one.name.last).collect::<Vec<_>>())
            .map_err(|it| it.to_string())
    };
    assert_eq!(ranges(2, 12), Ok(vec![4, 9, 12]));
    let why = ranges(2, 16).expect_err("a hole");
    assert!(why.contains("revision 13 is missing") && why.contains("`@12`"), "{why}");
}

#[test]
fn the_window_keeps_the_proven_snapshot_before_it_and_the_log_since() {
    let mut all: Vec<Kept> = [9, 7, 5, 3, 1].map(|hours| snapshot(1, hours)).into();
    all[2].proven_at = None;
    all.push(snapshot(2, 0));
    let gone = |keep, since: Option<i64>| -> Vec<i64> {
        outdated(&all, &Id(1).to_string(), keep, since.map(at)).iter().map(|one| one.revision).collect()
    };
    assert_eq!((gone(1, Some(6)), gone(1, Some(0)), gone(9, Some(6))), (vec![100], vec![], vec![]));
    assert!(gone(1, None).contains(&700));
    // The clocks may differ, so the hour before a snapshot on the hour stays.
    assert_eq!(outdated_hours(&timeline(1, 0, 9, &all), at(6)), [hour(at(0)), hour(at(1))]);
    assert_eq!(outdated_hours(&timeline(2, 0, 2, &all), at(6)), [""; 0]);
    assert_eq!([2, 6].map(|since| outdated_hours(&timeline(3, 0, 2, &all), at(since)).len()), [0, 3]);
}
