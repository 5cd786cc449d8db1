//! Terminal and JSON output of plans that create a stack, change it or leave it unchanged.

use std::{collections::BTreeSet, sync::LazyLock};

use etcdctl_stack::{
    output::render::{About, Detail, Hint, Style, View},
    plan::{Allowances, Draft},
    value::{command::Target, object::Kind},
};

use crate::{NARROW, WIDE, fits, rendered, shows, worlds};

static TARGET: LazyLock<Target> = LazyLock::new(|| Target::file("orders.toml"));
pub static NOTHING: Allowances = Allowances { flags: BTreeSet::new(), is_prompted: false };
pub const ABOUT: About<'_> = About { file: "orders.toml", permissions: &NOTHING, unfinished: None };

/// The options of `plan` for a stack file.
pub fn usual_view() -> View<'static> {
    let hint = Some(Hint::File { whole_digest: false, target: &TARGET, flags: &[] });
    View { about: ABOUT, detail: Detail::Counted, made_namespace: false, hint, shared_warnings: &[] }
}

pub fn plan(plan: &Draft, style: Style) -> String {
    crate::json(plan, ABOUT);
    rendered(plan, usual_view(), style)
}

#[test]
fn a_first_plan_shows_what_is_created_and_in_which_order() {
    shows(
        &plan(&worlds::create(), WIDE),
        r#"orders  ·  context prod-eu  ·  namespace etcd-orders (new)  ·  plan 7f3a-91c2

Objects
  + Namespace/etcd-orders                   predicted
  + Secret/etcd-orders/orders-server        predicted
      issue certificate `orders server`, 29 names, for 365 days
  + Service/etcd-orders/orders-peer         predicted
      headless, client 2379, peer 2380
  + Service/etcd-orders/orders              predicted
      ClusterIP, client 2379, peer 2380
  + PodDisruptionBudget/etcd-orders/orders  predicted
      at least 2 members stay up
  + StatefulSet/etcd-orders/orders          predicted
      replicas   3, scaled up one by one as members join
      image      registry.k8s.io/etcd:v3.6.18
      resources  cpu 250m, memory 512Mi (limit memory 2Gi)
      storage    8Gi each, class fast-ssd, kept on deletion
      args       --quota-backend-bytes=3865470566 and 2 more, -v lists them
    6 new objects summarized: -vv shows them in full

Steps                                                                     voters  quorum  can lose
  1 > create Namespace/etcd-orders, then check the predicted objects
      again
  2 > create StatefulSet/etcd-orders/orders with 1 replica and wait
      until orders-0 is the leader                                             1       1         0
  3 > promote orders-1 once it is connected and has caught up                  2       2         0
  4 > promote orders-2 once it is connected and has caught up                  3       2         1

Checked      31 permissions ok · StorageClass fast-ssd (expandable, WaitForFirstConsumer) ok
Not checked  nodes: not allowed to list nodes
Not checked  pod, PVC: the namespace does not exist yet; this is checked again once it has been
             created

Plan: 6 to create, 0 to change, 0 to delete, 4 steps, voters 0 -> 3
No restart. No data is deleted.

Apply it:  etcdctl-stack apply orders.toml --expect 7f3a-91c2
"#,
    );
}

#[test]
fn first_plan_keeps_all_details_at_forty_columns() {
    let narrow = plan(&worlds::create(), NARROW);
    fits(&narrow, 40);
    shows(
        &narrow,
        r#"orders  ·  context prod-eu
  namespace etcd-orders (new)
  plan 7f3a-91c2

Objects
  + Namespace/etcd-orders
      predicted
  + Secret/etcd-orders/orders-server
      predicted
      issue certificate `orders server`,
        29 names, for 365 days
  + Service/etcd-orders/orders-peer
      predicted
      headless, client 2379, peer 2380
  + Service/etcd-orders/orders
      predicted
      ClusterIP, client 2379, peer 2380
  + PodDisruptionBudget/etcd-orders/orders
      predicted
      at least 2 members stay up
  + StatefulSet/etcd-orders/orders
      predicted
      replicas   3, scaled up one by one
        as members join
      image
        registry.k8s.io/etcd:v3.6.18
      resources  cpu 250m, memory 512Mi
        (limit memory 2Gi)
      storage    8Gi each, class
        fast-ssd, kept on deletion
      args
        --quota-backend-bytes=3865470566
        and 2 more, -v lists them
    6 new objects summarized: -vv shows
      them in full

Steps
  1 > create Namespace/etcd-orders, then
      check the predicted objects again
  2 > create
      StatefulSet/etcd-orders/orders
      with 1 replica and wait until
      orders-0 is the leader
      (1 member voting, quorum 1, can
       lose 0)
  3 > promote orders-1 once it is
      connected and has caught up
      (2 members voting, quorum 2, can
       lose 0)
  4 > promote orders-2 once it is
      connected and has caught up
      (3 members voting, quorum 2, can
       lose 1)

Checked      31 permissions ok ·
             StorageClass fast-ssd
             (expandable,
             WaitForFirstConsumer) ok
Not checked  nodes: not allowed to list
             nodes
Not checked  pod, PVC: the namespace
             does not exist yet; this is
             checked again once it has
             been created

Plan: 6 to create, 0 to change, 0 to
delete, 4 steps, voters 0 -> 3
No restart. No data is deleted.

Apply it:  etcdctl-stack apply orders.toml --expect 7f3a-91c2
"#,
    );
}

#[test]
fn plan_output_fits_eighty_columns() {
    for world in [worlds::create(), worlds::grow(), worlds::blocked()] {
        fits(&plan(&world, Style { color: false, width: 80 }), 80);
    }
}

#[test]
fn plan_shows_each_added_or_changed_or_removed_field() {
    shows(
        &plan(&worlds::grow(), WIDE),
        r#"orders  ·  context prod-eu  ·  namespace etcd-orders  ·  plan 7f3a-91c2
cluster 9f1e  ·  3 of 3 voters healthy  ·  leader orders-2  ·  database 1.2 GiB of 6 GiB

Objects
  ~ StatefulSet/etcd-orders/orders  verified
      - metadata.annotations["example.com/runbook"]: "old"
      + metadata.labels.team: "payments"
      ~ spec.replicas: 3 -> 5
    2 objects unchanged: -v lists them

Steps                                                                     voters  quorum  can lose
  1 > add orders-3 as a learner (only orders-3 may join)                       3       2         1
  2 > promote orders-3 once it is connected and has caught up                  4       3         1
  3 > promote orders-4 once it is connected and has caught up                  5       3         2

! 4 members survive 1 failure, as 3 do

Plan: 0 to create, 1 to change, 0 to delete, 3 steps, voters 3 -> 5
No restart. No data is deleted.

Apply it:  etcdctl-stack apply orders.toml --expect 7f3a-91c2
"#,
    );
}

/// The lines of the first object.
fn object(world: &Draft) -> String {
    let text = plan(world, WIDE);
    let lines = text.lines().skip_while(|line| !line.starts_with("Objects")).skip(1);
    lines.take_while(|line| line.starts_with("  ")).map(|line| format!("{line}\n")).collect()
}

#[test]
fn server_assigned_values_are_shown_as_placeholders() {
    let mut world = worlds::grow();
    world.unchanged.clear();
    world.changes[0].fields = vec![
        worlds::field("spec.clusterIP", None, Some("10.0.0.7".into())),
        worlds::field("spec.ports[client].nodePort", None, Some(32769.into())),
    ];
    shows(
        &object(&world),
        r#"  ~ StatefulSet/etcd-orders/orders  verified
      + spec.clusterIP: (chosen by the API server)
      + spec.ports[client].nodePort: (chosen by the API server)
"#,
    );
    // The stack file names the port, so that it is no guess.
    let fields = serde_json::json!({ "f:spec": { "f:ports": { "k:{}": { "f:nodePort": {} } } } });
    world.changes[0].after["metadata"] =
        serde_json::json!({ "managedFields": [{ "manager": "etcdctl-stack", "fieldsV1": fields }] });
    assert!(object(&world).contains("+ spec.ports[client].nodePort: 32769\n"));
}

#[test]
fn pdb_summary_uses_the_singular_for_one_member() {
    let mut world = worlds::create();
    world.changes.retain(|change| change.key.kind == Kind::PodDisruptionBudget);
    world.changes[0].after["spec"]["minAvailable"] = 1.into();
    assert!(object(&world).contains("      at least 1 member stays up\n"), "{}", object(&world));
}

#[test]
fn plan_marks_the_step_with_the_lowest_fault_tolerance() {
    let mut world = worlds::grow();
    world.can_lose = 2;
    let text = plan(&world, WIDE);
    shows(
        &text[text.find("Steps").expect("steps")..text.find('!').expect("a warning")],
        r#"Steps                                                            voters  quorum  can lose
  1 > add orders-3 as a learner (only orders-3 may join)              3       2         1 ← lowest
  2 > promote orders-3 once it is connected and has caught up         4       3         1
  3 > promote orders-4 once it is connected and has caught up         5       3         2

"#,
    );
    let text = plan(&world, NARROW);
    assert!(text.contains("lose 1, the lowest)"), "{text}");
}

#[test]
fn empty_plan_shows_object_and_voter_counts() {
    shows(
        &plan(&worlds::unchanged(), WIDE),
        r#"orders  ·  context prod-eu  ·  namespace etcd-orders  ·  plan 7f3a-91c2
cluster 9f1e  ·  3 of 3 voters healthy  ·  leader orders-2  ·  database 1.2 GiB of 6 GiB

No changes. 3 objects and 3 voters match orders.toml.
"#,
    );
}

#[test]
fn verbose_plan_lists_container_args_and_unchanged_objects() {
    let text = rendered(&worlds::create(), View { detail: Detail::Listed, ..usual_view() }, WIDE);
    assert!(
        text.contains(
            "args       --name=$(NAME) --data-dir=/var/lib/etcd --quota-backend-bytes=3865470566\n"
        )
    );
    let text = rendered(&worlds::grow(), View { detail: Detail::Listed, ..usual_view() }, WIDE);
    assert!(
        text.contains("2 objects unchanged: Service/etcd-orders/orders, Service/etcd-orders/orders-peer\n")
    );
}

#[test]
fn suggested_apply_command_includes_all_flags_with_shell_quoting() {
    let connection = ["--context", "prod-eu", "--kubeconfig", "my configs/eu"].map(str::to_owned).into();
    let flags = &["--replace orders-1".to_owned()];
    let target = Target { connection, ..Target::file("orders.toml") };
    let hint = Some(Hint::File { whole_digest: true, target: &target, flags });
    let text = rendered(&worlds::grow(), View { hint, ..usual_view() }, WIDE);
    let digest = "7f3a91c2".repeat(8);
    let command = "etcdctl-stack apply orders.toml --context prod-eu --kubeconfig 'my configs/eu' --replace orders-1 --expect";
    assert!(text.ends_with(&format!("\nApply it:  {command} {digest}\n")), "{text}");
}

#[test]
fn plan_suggests_no_next_command_in_automation() {
    let text = rendered(&worlds::grow(), View { hint: None, ..usual_view() }, WIDE);
    assert!(text.ends_with("No restart. No data is deleted.\n"), "{text}");
}

#[test]
fn plan_text_is_identical_with_and_without_colour() {
    for world in [worlds::create(), worlds::grow(), worlds::blocked(), worlds::unchanged()] {
        for width in [40, 80, 100] {
            let colored = plan(&world, Style { color: true, width });
            assert!(colored.contains('\u{1b}'));
            shows(
                &anstream::adapter::strip_str(&colored).to_string(),
                &plan(&world, Style { color: false, width }),
            );
        }
    }
}

#[test]
fn plan_json_uses_terraform_field_names() {
    let json = crate::json(&worlds::blocked(), ABOUT);
    assert_eq!(json["format_version"], "1.0");
    assert_eq!(json["resource_changes"][0]["change"]["actions"], serde_json::json!(["update"]));
    assert_eq!(json["resource_changes"][0]["address"], "StatefulSet/etcd-orders/orders");
    assert_eq!(
        (&json["applyable"], &json["complete"], &json["errored"]),
        (&false.into(), &true.into(), &false.into())
    );
    assert_eq!(json["diagnostics"][0]["code"], "plan::unhealthy");
    let lowest = serde_json::json!({ "step": 1, "members": 3, "quorum": 2, "can_lose": 1 });
    let members = serde_json::json!({ "before": 3, "after": 5, "lowest": lowest });
    assert_eq!(json["summary"]["members"], members);
}

#[test]
fn identical_change_to_several_objects_is_shown_once() {
    let mut world = worlds::grow();
    let mut other = world.changes[0].clone();
    other.key.name = "orders-peer".to_owned();
    world.changes.push(other);
    let text = plan(&world, WIDE);
    assert_eq!(text.matches("metadata.labels.team").count(), 1, "{text}");
    assert!(text.contains("in each of these 2 objects:"), "{text}");
}
