//! How foreign fields appear in a plan's text and JSON output.

use etcdctl_stack::{
    output::render::{Detail, Style, View},
    plan::{Draft, Foreign},
    value::object::{Kind, ObjectKey},
};
use serde_json::json;

use crate::{
    NARROW, WIDE, fits,
    plans::{ABOUT, usual_view},
    rendered, shows, worlds,
};

fn foreign(key: ObjectKey, field: &str, manager: &str) -> Foreign {
    Foreign {
        key,
        uid: "u".into(),
        field: field.into(),
        path: vec![json!(field)],
        manager: manager.into(),
        operation: "Update".into(),
        time: Some("2026-11-17T09:12:44Z".into()),
        value: Some(json!("x")),
        fingerprint: "f".into(),
        removable: true,
        tolerated: false,
        lost: false,
        danger: None,
    }
}

fn restarted() -> Foreign {
    let field = "spec.template.metadata.annotations.kubectl.kubernetes.io/restartedAt";
    foreign(worlds::key(Kind::StatefulSet, "orders"), field, "kubectl-rollout")
}

/// An agent beside etcd: tolerated, or blocking the plan.
fn agent(tolerated: bool) -> Foreign {
    let key = worlds::key(Kind::StatefulSet, "orders");
    let field = "spec.template.spec.containers[name=\"agent\"]";
    Foreign { tolerated, danger: Some("it runs beside each member".into()), ..foreign(key, field, "helm") }
}

fn section(plan: &Draft, detail: Detail, style: Style) -> String {
    let text = rendered(plan, View { detail, ..usual_view() }, style);
    let lines = text.lines().skip_while(|line| *line != "Not managed by this stack");
    lines.take_while(|line| !line.is_empty()).map(|line| format!("{line}\n")).collect()
}

#[test]
fn foreign_fields_that_are_kept_are_listed_with_the_changes() {
    let plan = Draft { foreign: vec![restarted(), agent(true), agent(false)], ..worlds::grow() };
    shows(
        &section(&plan, Detail::Counted, WIDE),
        r#"Not managed by this stack
  ! StatefulSet/etcd-orders/orders
      spec.template.metadata.annotations.kubectl.kubernetes.io/restartedAt
      set by kubectl-rollout, 2026-11-17T09:12:44Z; kept
  ! StatefulSet/etcd-orders/orders  spec.template.spec.containers[name="agent"]
      set by helm, 2026-11-17T09:12:44Z; kept: the stack file tolerates it
"#,
    );
    fits(&section(&plan, Detail::Counted, NARROW), 40);
}

#[test]
fn foreign_fields_of_a_recreated_object_are_shown_as_lost() {
    let plan = Draft { foreign: vec![Foreign { lost: true, ..restarted() }], ..worlds::larger() };
    let text = section(&plan, Detail::Counted, WIDE);
    assert!(
        text.contains(
            "set by kubectl-rollout, 2026-11-17T09:12:44Z; lost: the object is recreated without it"
        ),
        "{text}"
    );
    assert!(!text.contains("kept"), "{text}");
}

#[test]
fn foreign_field_list_matches_the_example_in_the_docs() {
    let plan = Draft { foreign: vec![restarted()], ..worlds::grow() };
    let page = include_str!("../../docs/other-tools.md");
    assert!(page.contains(&section(&plan, Detail::Counted, WIDE)));
}

#[test]
fn empty_plan_counts_foreign_fields_and_lists_them_when_verbose() {
    let mut plan = Draft { foreign: vec![restarted()], ..worlds::unchanged() };
    let text = rendered(&plan, usual_view(), WIDE);
    let line = "No changes. 3 objects and 3 voters match orders.toml. 1 foreign field is kept (-v lists it).";
    assert!(text.contains(line), "{text}");
    assert_eq!(section(&plan, Detail::Counted, WIDE), "");
    assert!(section(&plan, Detail::Listed, WIDE).contains("set by kubectl-rollout"));
    plan.foreign.push(agent(true));
    let text = rendered(&plan, usual_view(), WIDE).replace('\n', " ");
    assert!(text.contains("2 foreign fields are kept (-v lists them)."), "{text}");
}

#[test]
fn plan_json_lists_each_foreign_field_with_its_severity() {
    let plan = Draft { foreign: vec![restarted(), agent(true), agent(false)], ..worlds::grow() };
    let json = crate::json(&plan, ABOUT);
    let fields = json["foreign_fields"].as_array().expect("a list");
    let severities: Vec<&str> = fields.iter().filter_map(|field| field["severity"].as_str()).collect();
    assert_eq!(severities, ["info", "warning", "error"]);
    assert_eq!(
        fields[0],
        json!({
            "address": "StatefulSet/etcd-orders/orders",
            "field": "spec.template.metadata.annotations.kubectl.kubernetes.io/restartedAt",
            "path": ["spec.template.metadata.annotations.kubectl.kubernetes.io/restartedAt"],
            "manager": "kubectl-rollout",
            "operation": "Update",
            "time": "2026-11-17T09:12:44Z",
            "value": "x",
            "tolerated": false,
            "lost": false,
            "severity": "info",
            "meaning": null,
            "take": "StatefulSet/orders:spec.template.metadata.annotations.kubectl.kubernetes.io/restartedAt@kubectl-rollout",
        })
    );
}
