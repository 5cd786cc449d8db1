//! What `status` says about a stopped streamer and about gaps in its change log.

use serde_json::json;

use super::*;
use crate::{
    quickstart,
    world::observed::{
        Lookup,
        ancestry::{KnownTimeline, Origin},
    },
};

fn at(time: &str) -> Timestamp {
    format!("2027-01-04T{time}Z").parse().unwrap()
}

/// Returns a running stack with a window of one hour.
fn streamed_stack() -> (Desired, Live) {
    let backup = "[backup]\nbucket = 's3://a'\nimage = 'tool:1'\nschedule = '@daily'\ncontinuous = '1h'";
    (quickstart::desired(backup), quickstart::observed().live)
}

fn add_timeline(live: &mut Live, origin: Origin, start: (i64, &str), end: (i64, &str)) {
    live.snapshots.ancestry.timelines.push(KnownTimeline {
        name: start.1.to_owned(),
        cluster_id: live.journal.found().unwrap().cluster_id.unwrap(),
        start: (start.0, at(start.1)),
        end: (end.0, at(end.1)),
        first: start.0,
        origin: Some(origin),
        same: Vec::new(),
        saved: Vec::new(),
        typed: None,
    });
}

#[test]
fn stopped_streamer_only_gets_a_date_that_is_known_to_be_when_it_stopped() {
    let (desired, mut live) = streamed_stack();
    let problem = |live: &mut Live, replicas: u8, generation: u8, available: &str| {
        let condition =
            json!({ "type": "Available", "status": available, "lastTransitionTime": at("11:02:00") });
        let body = json!({
            "metadata": { "generation": generation },
            "spec": { "replicas": replicas },
            "status": { "conditions": [condition] },
        });
        let key = desired.streamer.as_ref().unwrap().key.clone();
        live.objects.insert(key.clone(), Lookup::Found(Object { key, body }));
        state(&desired, live, at("11:30:00")).problem.unwrap().text()
    };
    assert!(problem(&mut live, 1, 1, "False").contains("11:02:00"));
    for (replicas, generation, available) in [(0, 2, "True"), (1, 1, "True"), (1, 3, "False")] {
        let problem = problem(&mut live, replicas, generation, available);
        assert!(problem.contains("has stopped") && !problem.contains("2027"), "{problem}");
        assert_eq!(problem.ends_with("scale deployment/quickstart-streamer --replicas=1`"), replicas == 0);
    }
    add_timeline(&mut live, Origin::First, (1, "11:02:00"), (23, "11:15:52"));
    assert!(problem(&mut live, 0, 2, "True").contains("11:15:52"));
}

#[test]
fn gap_is_noted_while_it_is_inside_the_window() {
    let (desired, mut live) = streamed_stack();
    let note = |live: &Live, now: &str| gap_note(&desired, live, at(now)).as_ref().map(Message::text);
    add_timeline(&mut live, Origin::First, (1, "11:02:00"), (23, "11:15:52"));
    assert_eq!(note(&live, "11:16:00"), None);
    add_timeline(&mut live, Origin::Gap("11:02:00".to_owned()), (78, "11:16:44"), (90, "12:00:00"));
    let [from, to] = ["11:15:52", "11:16:44"].map(|time| format_utc_seconds(at(time)));
    assert!(
        note(&live, "12:16:00")
            .unwrap()
            .starts_with(&format!("the change log has a gap from {from} to {to}. "))
    );
    assert_eq!(note(&live, "12:17:00"), None);
    live.snapshots.ancestry.timelines.remove(0);
    assert!(note(&live, "12:16:00").unwrap().starts_with(&format!("the change log has a gap up to {to}. ")));
}

#[test]
fn streamer_rollout_is_stuck_if_the_old_pod_remains_for_a_minute() {
    let is_stuck = |replicas: u8, seconds| {
        let conditions = [json!({ "type": "Progressing", "lastUpdateTime": Timestamp::UNIX_EPOCH })];
        let status = json!({ "replicas": replicas, "updatedReplicas": 1, "conditions": conditions });
        is_update_stuck(&status, Timestamp::constant(seconds, 0))
    };
    assert_eq!([is_stuck(2, 60), is_stuck(2, 59), is_stuck(1, 60)], [true, false, false]);
}
