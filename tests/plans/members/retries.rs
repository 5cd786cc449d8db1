//! Tests the plans that follow a run that was killed during a restart.

use etcdctl_stack::{
    plan::is_promised_rollback,
    value::reason::Phase,
    world::observed::{
        Event, Fetched, ResolvedIntent, Revision,
        audit::{Audit, ChangedNames},
        journal::RunRecord,
    },
};
use serde_json::json;

use crate::harness::{
    edits::edits_etcd,
    records::run,
    worlds::{NOW, TEMPLATE, World, stack, uid},
};

const EDIT: &str = "[etcd]\nlog_level = 'warn'\n";

#[test]
fn retry_is_told_to_wait_for_the_member_that_the_killed_run_has_restarted() {
    let mut world = World::applied(EDIT);
    world.keeps_template("orders-7d");
    world.journal().run = Some(run(ResolvedIntent::default(), None));
    world.etcd_state().statuses.insert("orders-2".into(), Err("connection refused".into()));
    let pod = &mut world.pods()[2];
    pod.ready = false;
    pod.created = Some(NOW);
    pod.revision = Some("orders-7d".into());
    let help = world.plan().blocked[0].help_message().text();
    assert!(help.contains("wait until the pod of orders-2 is Ready"), "{help}");
}

#[test]
fn event_about_a_secret_that_exists_by_now_does_not_count_as_a_failed_start() {
    for (secret, is_told_to_wait) in [("orders-peer-tls", true), ("missing", false)] {
        let mut world = World::applied(EDIT);
        world.keeps_template("orders-7d");
        world.journal().run = Some(run(ResolvedIntent::default(), None));
        world.etcd_state().statuses.insert("orders-2".into(), Err("connection refused".into()));
        let pod = &mut world.pods()[2];
        pod.ready = false;
        pod.phase = Phase::Pending;
        pod.created = Some(NOW);
        pod.revision = Some("orders-7d".into());
        let message = format!("secret \"{secret}\" not found");
        let event = Event { pvc: None, reason: "FailedMount".into(), message, at: Some(NOW) };
        world.live.evidence.entry("orders-2".into()).or_default().events = vec![event];
        let help = world.plan().blocked[0].help_message().text();
        assert_eq!(help.contains("wait until the pod of orders-2 is Ready"), is_told_to_wait, "{help}");
    }
}

/// Someone added a hook on 2026-11-17. An edit has since reached orders-2, and the stack file is reverted.
fn reverted_with_a_hook(tolerate: &str) -> World {
    let add_hook = |world: &mut World| {
        let hook = json!({ "preStop": { "exec": { "command": ["etcd", "(not shown)"] } } });
        let fields = json!({ "f:lifecycle": { ".": {}, "f:preStop": { ".": {}, "f:exec": { ".": {}, "f:command": {} } } } });
        edits_etcd(world, fields, |etcd| etcd["lifecycle"] = hook.clone());
    };
    let mut before = World::bootstrapped();
    add_hook(&mut before);
    let key = before.desired.names.stateful_set();
    let template = before.body(&key)["spec"]["template"].clone();
    let mut world = World::applied(EDIT);
    add_hook(&mut world);
    world.keeps_template("orders-7d");
    world.live.revisions =
        Fetched::Found(vec![Revision { name: TEMPLATE.into(), number: 1, owner: Some(uid(&key)), template }]);
    world.pods()[2].revision = Some("orders-7d".into());
    world.desired = stack(tolerate);
    world
}

#[test]
fn revert_restarts_only_the_changed_member_if_the_others_are_newer_than_a_hidden_hook() {
    let tolerate = "[[ownership.tolerate]]\nobject = 'StatefulSet/orders'\n\
                    field = 'spec.template.spec.containers[name=\"etcd\"].lifecycle'\nmanager = 'kubectl-edit'\n";
    let mut world = reverted_with_a_hook(tolerate);
    // These pods may have been created with other arguments in the hook.
    assert_eq!(world.plan().restarts().len(), 3);
    world.pods().iter_mut().for_each(|pod| pod.created = Some(NOW));
    assert_eq!(world.plan().restarts(), ["orders-2"]);
}

#[test]
fn refusal_of_a_hidden_hook_names_the_command_that_shows_it() {
    let help = reverted_with_a_hook("").plan().blocked[0].help.clone().expect("a help text");
    assert!(
        help.text().ends_with("`kubectl --namespace etcd-orders get statefulset orders --output yaml`"),
        "{help:?}"
    );
}

#[test]
fn only_the_undoing_of_an_interrupted_run_counts_as_its_promised_rollback() {
    let interrupted = || {
        let mut world = World::applied(EDIT);
        world.desired = stack("");
        let objects = ["StatefulSet/orders".to_owned()].into_iter().collect();
        let changed = ChangedNames { objects, ..ChangedNames::default() };
        let audit = Some(Audit { kubernetes_user: None, commit: None, changed });
        let trial = json!({
            "previous_revision": "orders-1a",
            "previous_stack": world.desired.stack_hash(),
            "changes_version": false,
            "changes_trust": false,
        });
        world.journal().run = Some(RunRecord { audit, ..run(ResolvedIntent::default(), None) });
        world.journal().template_change.trial = serde_json::from_value(trial).unwrap();
        world
    };
    let is_rollback =
        |world: &World| is_promised_rollback(&world.applicable_plan(), &world.desired, &world.live);
    assert!(is_rollback(&interrupted()));

    let mut edited_again = interrupted();
    edited_again.desired = stack("[etcd]\nlog_level = 'error'\n");
    assert!(!is_rollback(&edited_again));

    let mut with_drift = interrupted();
    with_drift.delete(&with_drift.desired.names.client_service());
    assert!(!is_rollback(&with_drift));

    let mut finished = interrupted();
    finished.journal().run.as_mut().unwrap().finished_at = Some(NOW);
    assert!(!is_rollback(&finished));
}
