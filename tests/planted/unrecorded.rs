//! Plants text where the tool reads it from the cluster, but leaves it out of recordings.

use etcdctl_stack::{
    engine::stack_file::StackFile,
    value::member_log::{self, Line},
    world::observed::{
        Event, Eviction, Evidence, Fetched, Live, Lookup, Members, Observed, Pod, PodProblem, Rejection,
    },
};
use jiff::Timestamp;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::{
    leaks::Leaks,
    plant,
    scene::{self, FILE, NOW, Scene},
};

/// A time after `NOW`.
const FUTURE: &str = "2027-01-04T01:00:00Z";

/// Puts a text where the tool would have read it from the cluster.
type Plant = fn(&mut Live, &str);

const UNRECORDED: [(&str, Plant); 14] = [
    ("the Lease's holder", |live, text| {
        live.lease = Lookup::Found(parsed(json!({ "identity": text, "until": FUTURE })));
    }),
    ("the Lease's pause", |live, text| live.pause = parsed(json!({ "by": text, "until": FUTURE }))),
    ("the failed backup test", |live, text| {
        let Lookup::Found(journal) = &mut live.journal else { return };
        journal.failed_backup_test = parsed(json!({ "why": text, "at": FUTURE }));
    }),
    ("a backup's termination message", |live, text| {
        live.backup_problem = parsed(json!({ "not_pruned": text }));
    }),
    ("the guard's obstacle", |live, text| {
        live.guard_obstacles = Fetched::Found(parsed(json!([{ "text": text, "is_of_access": true }])));
    }),
    ("the error of the guard's connection", |live, text| {
        let Some(pod) = first_pod(live) else { return };
        pod.ip = "10.0.0.1".parse().ok();
        pod.readiness_changed = Some(Timestamp::UNIX_EPOCH);
        let unreached = json!({ "member": pod.name, "address": "10.0.0.1:2379", "error": text });
        let obstacle = json!({ "text": text, "is_of_access": false, "unreached": [unreached] });
        live.guard_obstacles = Fetched::Found(parsed(json!([obstacle])));
    }),
    ("an Event's message", |live, text| add_event(live, "FailedMount", text)),
    ("an Event's reason", |live, text| add_event(live, text, "no disk")),
    ("an eviction's message", |live, text| {
        let Some(pod) = first_pod(live) else { return };
        pod.evicted = Some(Eviction { at: NOW.parse().expect("a time"), message: text.to_owned() });
    }),
    ("a pod's conditions", |live, text| {
        add_evidence(live, Evidence { pod: vec![text.to_owned()], ..Evidence::default() });
    }),
    ("a member's log", |live, text| {
        add_evidence(live, Evidence { log: Some(logged(text)), ..Evidence::default() });
    }),
    ("a peer's log", |live, text| {
        let reports = logged(text).into_iter().map(|line| ("orders-1".to_owned(), line)).collect();
        add_evidence(live, Evidence { reports, ..Evidence::default() });
    }),
    ("the log of a member that has crashed", |live, text| {
        let Some(pod) = first_pod(live) else { return };
        pod.ready = false;
        pod.problem = Some(PodProblem {
            reason: "CrashLoopBackOff".into(),
            message: "back-off 20s".into(),
            log_tail: Some(json!({ "level": "fatal", "msg": text }).to_string()),
            exit_code: Some(1),
        });
    }),
    ("the log of a rejected connection", |live, text| {
        let entry = json!({
            "msg": "rejected connection on client endpoint",
            "remote-addr": "10.0.1.1:1",
            "server-name": text,
            "error": format!("remote error: tls: {text}"),
        });
        let log = format!("{NOW} {entry}");
        live.network.rejections = Fetched::Found(Rejection::in_log("orders-0", &log, str::to_owned));
    }),
];

fn parsed<T: DeserializeOwned>(value: Value) -> T {
    serde_json::from_value(value).expect("the form in which the cluster stores it")
}

fn first_pod(live: &mut Live) -> Option<&mut Pod> {
    let Lookup::Found(pods) = &mut live.pods else { return None };
    pods.first_mut()
}

/// Makes the first pod unready, with this evidence.
fn add_evidence(live: &mut Live, evidence: Evidence) {
    let Some(pod) = first_pod(live) else { return };
    pod.ready = false;
    let name = pod.name.clone();
    live.evidence.insert(name, evidence);
}

fn add_event(live: &mut Live, reason: &str, message: &str) {
    let event = Event { pvc: None, reason: reason.into(), message: message.to_owned(), at: None };
    add_evidence(live, Evidence { events: vec![event], ..Evidence::default() });
}

/// Makes the first member unresponsive if its pod is not Ready. A member that responds needs no diagnosis.
fn make_unready_member_unresponsive(observed: &mut Observed) {
    if let Some(pod) = first_pod(&mut observed.live).filter(|pod| !pod.ready)
        && let Members::Read(etcd_state) = &mut observed.members
    {
        etcd_state.statuses.insert(pod.name.clone(), Err("connection refused".into()));
    }
}

fn logged(message: &str) -> Vec<Line> {
    member_log::lines(&format!("{NOW} {}", json!({ "level": "warn", "msg": message })), str::to_owned)
}

#[test]
fn text_that_recordings_leave_out_stays_text() {
    let dirs = scene::dirs_with_recordings("tests/releases/530aeec");
    let mut scenes = Vec::from_iter(dirs.iter().map(Scene::load));
    let mut guarded = Scene::load("tests/releases/530aeec/healthy");
    let text =
        include_str!("../releases/530aeec/healthy/stack.toml").to_owned() + "[guard]\nimage = \"tool:1\"\n";
    guarded.file = StackFile::of(FILE, &text).expect("a valid stack file");
    scenes.push(guarded);
    for (place, plant) in UNRECORDED {
        let mut leaks = Leaks::default();
        for scene in &scenes {
            for text in plant::texts("run") {
                let mut observed = scene::observed(&scene.recording).expect("a recording");
                plant(&mut observed.live, &text);
                make_unready_member_unresponsive(&mut observed);
                scene.check(observed, place, &mut leaks);
            }
        }
        leaks.assert_none(place);
    }
}
