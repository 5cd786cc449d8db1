//! Output of plans that adopt an object from another tool, or that are blocked by such an object.

use etcdctl_stack::{
    output::render::Style,
    plan::{Blocked, Change, Code, Confidence, Draft, Fact, Verb},
    value::{field::takeover::Predecessor, object::Kind},
};
use serde_json::json;

use crate::{
    NARROW, WIDE, fits,
    plans::{ABOUT, usual_view},
    rendered, shows,
    worlds::{self, field, key, step},
};

fn adoption() -> Draft {
    let helm = Predecessor {
        manager: "helm".into(),
        operation: "Update".into(),
        fields: vec!["metadata.labels.chart".into(), "spec.ports".into()],
    };
    let change = Change {
        verb: Verb::Adopt,
        confidence: Confidence::Verified,
        before: Some(json!({})),
        fields: vec![
            field("metadata.labels.chart", Some("etcd-1.2.3".into()), None),
            field("metadata.labels[\"etcdctl-stack/stack\"]", None, Some("orders".into())),
        ],
        adopting: vec![helm],
        ..worlds::made(key(Kind::Service, "orders"), json!({}))
    };
    Draft {
        changes: vec![change],
        steps: vec![
            step("adopt Service/etcd-orders/orders from helm", None),
            step("apply Service/etcd-orders/orders", None),
        ],
        ..worlds::unchanged()
    }
}

#[test]
fn adoption_output_shows_the_previous_manager_and_removed_fields() {
    let text = |style: Style| {
        let text = rendered(&adoption(), usual_view(), style);
        let (from, to) = (text.find("Objects").expect("objects"), text.find("Plan: ").expect("numbers"));
        text[from..to].to_owned()
    };
    shows(
        &text(WIDE),
        r#"Objects
  ^ Service/etcd-orders/orders  adopted from helm, verified
      - metadata.labels.chart: "etcd-1.2.3"
      + metadata.labels["etcdctl-stack/stack"]: "orders"
    3 objects unchanged: -v lists them

Steps
  1 > adopt Service/etcd-orders/orders from helm
  2 > apply Service/etcd-orders/orders

"#,
    );
    fits(&text(NARROW), 40);
}

#[test]
fn plan_json_shows_adoption_as_an_update_with_the_previous_manager() {
    let value = crate::json(&adoption(), ABOUT);
    let change = &value["resource_changes"][0];
    assert_eq!(change["change"]["actions"], json!(["update"]));
    let adopting = json!([{ "from_manager": "helm", "operation": "Update", "fields": ["metadata.labels.chart", "spec.ports"] }]);
    assert_eq!(change["adopting"], adopting);
    assert_eq!((&value["summary"]["update"], &value["summary"]["adopt"]), (&json!(1), &json!(1)));
}

#[test]
fn foreign_object_error_matches_the_example_in_the_docs() {
    let fact = |label: &str, text: &str| Fact { label: label.into(), text: text.into() };
    let facts = vec![
        fact("made by", "helm (Update, 2026-11-20T18:25:21Z)"),
        fact("part of", "Helm release `etcd-orders/orders`, which may apply it again"),
        fact("adopt it", "--adopt Service/orders"),
    ];
    let reason = "`Service/etcd-orders/orders` exists and does not belong to this stack: it is managed by \
                  `Helm`";
    let help = "adopt it, or choose another stack name or namespace";
    let blocked = Blocked { facts: facts.into(), ..Blocked::because(Code::ForeignObject, reason, help) };
    let text = rendered(&Draft { blocked: vec![blocked], ..worlds::unchanged() }, usual_view(), WIDE);
    let (from, to) = (text.find('✗').expect("a reason"), text.find("  plan::foreign").expect("its code"));
    assert!(include_str!("../../docs/other-tools.md").contains(&text[from..to]), "not in the docs:\n{text}");
}
