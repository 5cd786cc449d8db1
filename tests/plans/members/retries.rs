//! Tests the plans that follow a run that was killed during a restart.

use etcdctl_stack::world::observed::{Fetched, ResolvedIntent, Revision};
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
