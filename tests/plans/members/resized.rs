//! Membership steps also change Kubernetes objects. The plan must show and count those changes like any
//! others.

use etcdctl_stack::{
    output::render::{self, About, Hint},
    plan::{Allowances, Change, Confidence, Digest, Draft, Plan, Verb},
    report::in_numbers,
    value::{command::Target, metrics::MemberMetrics},
    world::observed::Permission,
};
use jiff::Timestamp;
use serde_json::{Value, json};

use crate::{
    drafts::finished,
    harness::{rendering, worlds::World},
};

/// The changes to each object that differs, field by field.
fn changes(plan: &Plan) -> Vec<(String, Verb, Vec<Value>)> {
    let fields = |change: &Change| {
        change.fields.iter().map(|field| json!([field.path, field.before, field.after])).collect()
    };
    plan.changes.iter().map(|change| (change.key.to_string(), change.verb, fields(change))).collect()
}

#[test]
fn scale_up_lists_changes_to_the_pdb_config_map_and_stateful_set() {
    let world = World::wanting("[cluster]\nmembers = 5\n");
    let plan = world.plan();
    let changed = |object: &str, fields: &[Value]| (object.to_owned(), Verb::Update, fields.to_vec());
    assert_eq!(
        changes(&plan),
        [
            changed("PodDisruptionBudget/etcd-orders/orders", &[json!(["spec.minAvailable", 2, 3])]),
            changed("ConfigMap/etcd-orders/orders-bootstrap", &[]),
            changed("StatefulSet/etcd-orders/orders", &[json!(["spec.replicas", 3, 5])]),
        ]
    );
    assert_eq!(
        plan.changes[1].notes,
        ["changes temporarily to let one member join at a time, and is sealed again after each join"]
    );
    assert_eq!(plan.changes[2].after["spec"]["replicas"], 5);
    assert_eq!(plan.unchanged.len() + plan.changes.len(), world.desired.objects().len());
    assert_eq!(in_numbers(&plan), "0 to create, 3 to change, 0 to delete, 9 steps, voters 3 -> 5");
}

#[test]
fn replica_and_label_changes_are_shown_as_one_predicted_change() {
    let world = World::of(5, "labels = { team = \"db\" }\n[cluster]\nmembers = 3\n");
    let plan = world.plan();
    let set = plan.changes.iter().find(|change| change.key == world.desired.names.stateful_set());
    let set = set.expect("a change of the StatefulSet");
    let paths: Vec<&str> = set.fields.iter().map(|field| field.path.as_str()).collect();
    assert_eq!(paths, ["metadata.labels.team", "spec.replicas"]);
    // There was no dry-run with three replicas.
    assert_eq!(set.confidence, Confidence::Predicted);
}

#[test]
fn closing_the_bootstrap_config_map_to_new_members_is_shown_as_a_field_change() {
    let mut world = World::wanting("");
    let bootstrap = world.desired.names.bootstrap();
    let open = etcdctl_stack::desired::Window::Joining { ordinal: 2, members: vec![0, 1, 2] };
    let open = etcdctl_stack::desired::window(&world.desired.stack, &world.desired.names, &open);
    world.body(&bootstrap)["data"]["initial-cluster"] = open.body["data"]["initial-cluster"].clone();
    let plan = world.unblocked_plan();
    let sealed = "sealed=https://sealed.invalid:2380";
    let field = json!(["data.initial-cluster", open.body["data"]["initial-cluster"], sealed]);
    assert_eq!(changes(&plan), [(bootstrap.to_string(), Verb::Update, vec![field])]);
}

#[test]
fn json_output_counts_the_object_changes_of_a_scale_up() {
    let plan = World::wanting("[cluster]\nmembers = 5\n").plan();
    let permissions = Allowances::default();
    let about = About { file: "orders.toml", permissions: &permissions, unfinished: None };
    let json = render::json(&plan, about);
    assert_eq!((&json["summary"]["update"], &json["summary"]["predicted"]), (&json!(3), &json!(2)));
    assert_eq!(
        (&json["steps"][0]["kind"], &json["steps"][1]["kind"]),
        (&json!("apply"), &json!("add_learner"))
    );
    let lines = render::planned_json(&plan, about, Timestamp::UNIX_EPOCH);
    assert_eq!(lines.last().map(|line| &line["changes"]["change"]), Some(&json!(3)));
}

#[test]
fn scale_down_plan_text_matches_the_golden_file() {
    let mut world = World::of(5, "[cluster]\nmembers = 3\n[storage]\non_scale_down = \"delete\"\n");
    world.live.target.context = "prod-eu".into();
    let connected = Some(world.listed().iter().map(|member| member.id).collect());
    let metrics = MemberMetrics { connected, ..MemberMetrics::default() };
    world.etcd_state().metrics =
        (0..5).map(|ordinal| (format!("orders-{ordinal}"), Ok(metrics.clone()))).collect();
    world.etcd_state().statuses.values_mut().flatten().for_each(|status| status.db_size = 1_288_490_189);
    let first = world.live.rights[0].clone();
    world.live.rights =
        (0..30).map(|n| Permission { resource: format!("kind{n}"), ..first.clone() }).collect();
    let permissions = Allowances::default();
    let about = About { file: "orders.toml", permissions: &permissions, unfinished: None };
    let plan = finished(&Draft { digest: Some(Digest("7f3a91c2".repeat(8))), ..world.plan().into_draft() });
    let hint = Hint::File { whole_digest: false, target: &Target::file("orders.toml"), flags: &[] };
    let text = rendering::text(&plan, about, Some(hint), 100);
    assert!(include_str!("smaller.txt").contains(text.trim_end()), "not in smaller.txt:\n{text}");
}

#[test]
fn scaling_to_one_member_reports_a_minimum_of_one_voter() {
    let plan = World::wanting("[cluster]\nmembers = 1\n").plan();
    assert_eq!(plan.lowest().map(|(_, tally)| tally.voters), Some(1));
}
