//! Text and JSON output of a stack's run history.

use etcdctl_stack::{
    output::render,
    report::{Ended, History, history},
    world::observed::{
        Journal, LeaseHolder,
        audit::{Audit, ChangedNames, Commit, NameList},
        journal::{PastRun, RunRecord, Snapshot, StepCount},
    },
};
use jiff::Timestamp;

use crate::{NARROW, WIDE, fits, shows};

const NOW: Timestamp = Timestamp::constant(1_800_000_000, 0);
const RUNNER: &str = "ci@runner/4711.81523.3f2a-pid4026531836";

pub fn run() -> RunRecord {
    RunRecord {
        digest: "c04d5e77".repeat(8),
        who: RUNNER.into(),
        tool_version: "0.2.0".into(),
        summary: "0 to create, 1 to change, 2 to delete, 7 steps, voters 5 -> 3".into(),
        steps: StepCount { all: 7, done: 3 },
        snapshot: Some(Snapshot {
            path: "/home/ann/.local/state/etcdctl-stack/snapshots/orders.db".into(),
            revision: 8841,
            sha256: "5a".into(),
            saved_at: NOW,
        }),
        ..RunRecord::started(NOW)
    }
}

fn past(finished_at: Option<Timestamp>) -> PastRun {
    PastRun {
        effects: Default::default(),
        pipeline: Default::default(),
        repairs: Default::default(),
        unknown: Default::default(),
        audit: None,
        digest: "7f3a91c2".repeat(8),
        who: format!("ann@laptop/{}", if finished_at.is_some() { 12 } else { 11 }),
        tool_version: "0.1.0".into(),
        started_at: Timestamp::constant(1_799_000_000, 0),
        finished_at,
        summary: String::new(),
        steps: StepCount { all: 16, done: if finished_at.is_some() { 16 } else { 2 } },
        snapshot: None,
    }
}

fn history_with(run: Option<RunRecord>, holder: Option<&str>) -> History {
    let journal = Journal { run, history: vec![past(Some(NOW)), past(None)], ..Journal::default() };
    let holder = holder.map(|identity| LeaseHolder { identity: identity.to_owned(), until: NOW });
    history("orders", "etcd-orders", &journal, holder.as_ref())
}

#[test]
fn history_lists_the_newest_run_first() {
    let history = history_with(Some(run()), Some(RUNNER));
    shows(
        &render::history(&history, WIDE),
        r#"orders  ·  namespace etcd-orders  ·  3 applies

2027-01-15 08:00 UTC  ·  in progress, holds the lock  ·  3 of 7 steps  ·  plan c04d-5e77
  by ci@runner/4711, etcdctl-stack 0.2.0
  0 to create, 1 to change, 2 to delete, 7 steps, voters 5 -> 3
  snapshot /home/ann/.local/state/etcdctl-stack/snapshots/orders.db, revision 8841

2027-01-03 18:13 UTC  ·  finished  ·  16 steps  ·  plan 7f3a-91c2
  by ann@laptop/12, etcdctl-stack 0.1.0

2027-01-03 18:13 UTC  ·  stopped  ·  2 of 16 steps  ·  plan 7f3a-91c2
  by ann@laptop/11, etcdctl-stack 0.1.0
"#,
    );
    fits(&render::history(&history, NARROW), 40);
}

#[test]
fn history_shows_an_unfinished_run_as_stopped_unless_it_holds_the_lock() {
    let ended = |run: RunRecord, holder| history_with(Some(run), holder).runs[0].ended;
    assert_eq!(ended(run(), Some("ann@laptop/12")), Ended::Stopped);
    assert_eq!(ended(run(), None), Ended::Stopped);
    assert_eq!(ended(RunRecord { finished_at: Some(NOW), ..run() }, Some(RUNNER)), Ended::Finished);
}

#[test]
fn history_is_empty_for_a_stack_that_was_never_applied() {
    let history = history("orders", "etcd-orders", &Journal::default(), None);
    let expected = "orders  ·  namespace etcd-orders  ·  no applies recorded\n";
    shows(&render::history(&history, WIDE), expected);
}

#[test]
fn history_json_includes_the_outcome_of_each_run() {
    let json = serde_json::to_value(history_with(Some(run()), Some(RUNNER))).expect("JSON");
    let runs = json["runs"].as_array().expect("a list");
    let ended: Vec<&str> = runs.iter().filter_map(|run| run["ended"].as_str()).collect();
    assert_eq!(ended, ["goes_on", "finished", "stopped"]);
    assert_eq!(runs[0]["steps"], serde_json::json!({ "all": 7, "done": 3 }));
}

fn audited(audit: Audit) -> History {
    let run = RunRecord { audit: Some(audit), snapshot: None, ..run() };
    history("orders", "etcd-orders", &Journal { run: Some(run), ..Journal::default() }, None)
}

#[test]
fn history_says_who_changed_what() {
    let list = |names: &[&str]| NameList::from_iter(names.iter().map(ToString::to_string));
    let history = audited(Audit {
        kubernetes_user: Some("ann@example.com".into()),
        commit: Some(Commit { id: "5a0c1f7e".repeat(5), has_uncommitted_changes: true }),
        changed: ChangedNames {
            settings: list(&["cluster.members", "auth.users"]),
            objects: list(&["StatefulSet/orders"]),
            users: NameList { omitted: 2, ..list(&["app"]) },
            roles: list(&[]),
        },
    });
    shows(
        &render::history(&history, WIDE),
        r#"orders  ·  namespace etcd-orders  ·  1 apply

2027-01-15 08:00 UTC  ·  stopped  ·  3 of 7 steps  ·  plan c04d-5e77
  by ci@runner/4711, etcdctl-stack 0.2.0
  Kubernetes user: ann@example.com
  Git commit: 5a0c1f7e5a0c, with uncommitted changes
  0 to create, 1 to change, 2 to delete, 7 steps, voters 5 -> 3
  settings: auth.users, cluster.members
  objects: StatefulSet/orders
  etcd users: app, 2 more
"#,
    );
    let json = serde_json::to_value(history).expect("JSON");
    assert_eq!(
        json["runs"][0]["audit"]["changed"]["users"],
        serde_json::json!({ "names": ["app"], "omitted": 2 })
    );
}

#[test]
fn history_says_that_the_kubernetes_user_is_unknown_and_escapes_a_hostile_one() {
    assert!(render::history(&audited(Audit::default()), WIDE).contains("Kubernetes user unknown"));
    let hostile = Audit { kubernetes_user: Some("a\u{1b}[2J\n  Git commit: 5a".into()), ..Audit::default() };
    let text = render::history(&audited(hostile), WIDE);
    assert!(!text.contains('\u{1b}') && !text.contains("\n  Git commit"), "{text}");
}

#[test]
fn run_that_went_on_with_a_second_plan_is_one_finished_entry() {
    let first_part = PastRun::from(RunRecord { summary: "requested: restore".into(), ..run() });
    let last_part = RunRecord { finished_at: Some(NOW), summary: "2 access changes".into(), ..run() };
    let journal =
        Journal { run: Some(last_part), history: vec![first_part, past(None)], ..Journal::default() };
    let runs = history("orders", "etcd-orders", &journal, None).runs;
    let entries = Vec::from_iter(runs.iter().map(|run| (run.ended, run.summary.as_str())));
    assert_eq!(entries, [(Ended::Finished, "requested: restore"), (Ended::Stopped, "")]);
}
