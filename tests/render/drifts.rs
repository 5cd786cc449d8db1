//! Text and JSON output of `plan --drift`, which lists changes made outside this tool since the
//! last apply.

use etcdctl_stack::{
    output::render::{self, Style},
    plan::{Drift, Drifted, SetBy},
    report::LastApply,
    value::{
        member::{Id, Member, Role},
        object::Kind,
    },
};
use jiff::Timestamp;
use serde_json::json;

use crate::{NARROW, WIDE, fits, shows, worlds::key};

fn since() -> LastApply {
    LastApply {
        digest: "c04d5e77".repeat(8),
        who: "ci@runner/4711".into(),
        finished_at: Timestamp::constant(1_800_000_000, 0),
        destroyed: false,
        stack: String::new(),
    }
}

fn drifted() -> Drift {
    let set_by = SetBy {
        manager: "kubectl-edit".into(),
        subresource: None,
        time: Some("2026-11-20T18:25:21Z".into()),
    };
    let scaled = SetBy { manager: "kubectl".into(), subresource: Some("scale".into()), time: None };
    let field = |kind, name: &str, path: &str, applied, now, by| Drifted {
        object: key(kind, name),
        path: path.into(),
        applied,
        now,
        by,
    };
    Drift {
        fields: vec![
            field(Kind::Service, "orders", "metadata.labels.team", Some(json!("db")), None, None),
            field(
                Kind::PodDisruptionBudget,
                "orders",
                "spec.minAvailable",
                Some(json!(2)),
                Some(json!(1)),
                Some(set_by),
            ),
            field(Kind::StatefulSet, "orders", "spec.replicas", Some(json!(3)), Some(json!(5)), Some(scaled)),
        ],
        gone: vec![key(Kind::Service, "orders-peer")],
        added: vec![Member {
            id: Id(0xbad),
            name: String::new(),
            peer_urls: vec!["https://10.0.0.9:2380".into()],
            client_urls: Vec::new(),
            role: Role::Learner,
        }],
        removed: vec!["orders-1".into()],
        access: Vec::new(),
        failed_reads: Vec::new(),
        renewals: Default::default(),
    }
}

fn shown(drift: &Drift, style: Style) -> String {
    render::drift("orders", &since(), drift, style)
}

#[test]
fn drift_output_shows_each_field_with_its_manager() {
    shows(
        &shown(&drifted(), WIDE),
        r#"orders  ·  applied 2027-01-15 08:00 UTC  ·  by ci@runner/4711  ·  plan c04d-5e77

  ~ Service/etcd-orders/orders
      - metadata.labels.team: "db"
          by an unknown tool or user
  ~ PodDisruptionBudget/etcd-orders/orders
      ~ spec.minAvailable: 2 -> 1
          by kubectl-edit, 2026-11-20T18:25:21Z
  ~ StatefulSet/etcd-orders/orders
      ~ spec.replicas: 3 -> 5
          by kubectl (subresource scale)
  - Service/etcd-orders/orders-peer  DELETED
  + member bad at https://10.0.0.9:2380: added by another tool or user
  - member orders-1: no longer in etcd's member list

Drift: 3 fields changed, 1 object deleted, 2 members added or removed. `plan` shows what `apply`
would do about it.
"#,
    );
    fits(&shown(&drifted(), NARROW), 40);
}

#[test]
fn drift_output_lists_changed_etcd_roles_and_users() {
    let drift = Drift { access: crate::access::access().access, ..Drift::default() };
    let text = shown(&drift, WIDE);
    let listed = "
  - role orders: deleted
  ~ user app: changed; an apply would correct this: + role orders
";
    assert!(text.contains(listed) && text.contains("Drift: 5 access settings changed."), "{text}");
    let json = render::drift_json("orders.toml", "orders", &since(), &drift);
    assert_eq!(json["access_changes"][0]["name"], "orders");
}

#[test]
fn drift_output_is_one_line_below_the_header_when_nothing_changed() {
    let text = "orders  ·  applied 2027-01-15 08:00 UTC  ·  by ci@runner/4711  ·  plan c04d-5e77\n\
                No drift: no objects or members have changed since the last apply.\n";
    shows(&shown(&Drift::default(), WIDE), text);
}

#[test]
fn drift_output_lists_certificates_that_are_due_for_renewal() {
    let renewal = "issue certificate `root`, client, for 365 days, because it expires in 5 days";
    let renewals = [(key(Kind::Secret, "orders-operator"), renewal.to_owned())].into();
    let drift = Drift { renewals, ..Drift::default() };
    shows(
        &shown(&drift, WIDE),
        "orders  ·  applied 2027-01-15 08:00 UTC  ·  by ci@runner/4711  ·  plan c04d-5e77

  ~ Secret/etcd-orders/orders-operator  DUE FOR RENEWAL
      `apply` would issue certificate `root`, client, for 365 days, because it expires in 5 days

Renewal due: nobody has changed the stack, but it has 1 certificate due for renewal. Run `apply`.
",
    );
    let json = render::drift_json("orders.toml", "orders", &since(), &drift);
    let due = json!([{ "address": "Secret/etcd-orders/orders-operator", "detail": renewal }]);
    assert_eq!((&json["drifted"], &json["certificates_due"]), (&json!(true), &due));
}

#[test]
fn drift_json_includes_both_values_and_the_manager() {
    let json = render::drift_json("orders.toml", "orders", &since(), &drifted());
    assert_eq!(json["drifted"], true);
    assert_eq!(
        json["resource_drift"][1],
        json!({
            "address": "PodDisruptionBudget/etcd-orders/orders", "kind": "PodDisruptionBudget",
            "namespace": "etcd-orders", "name": "orders", "path": "spec.minAvailable", "before": 2, "after": 1,
            "by": { "manager": "kubectl-edit", "subresource": null, "time": "2026-11-20T18:25:21Z" },
        })
    );
    assert_eq!(json["gone"], json!(["Service/etcd-orders/orders-peer"]));
}
