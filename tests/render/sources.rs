//! How a plan shows the source of each changed field (the stack, admission or a server default),
//! and what `-v` and `-vv` add.

use etcdctl_stack::{
    output::render::{Detail, Style, View},
    plan::{ChangeSource, Draft, FieldChange},
};
use serde_json::{Value, json};

use crate::{
    NARROW, WIDE, fits,
    plans::{ABOUT, usual_view},
    rendered, shows, worlds,
};

/// A growing stack to which the cluster adds a label, a container and defaults.
fn added() -> Draft {
    let mut plan = worlds::grow();
    let field = |path: &str, after: Value, source: ChangeSource| FieldChange {
        source,
        ..worlds::field(path, None, Some(after))
    };
    let sidecar = json!({ "name": "proxy", "image": "registry.example.com/mesh/proxy:1.0",
        "resources": { "limits": { "memory": "64Mi" } } });
    plan.changes[0].fields.extend([
        field("metadata.labels.costs", json!("42"), ChangeSource::Admission),
        field("spec.revisionHistoryLimit", json!(10), ChangeSource::Default),
        field("spec.template.spec.containers[proxy]", sidecar, ChangeSource::Admission),
        field("spec.template.spec.dnsPolicy", json!("ClusterFirst"), ChangeSource::Default),
    ]);
    plan.unchanged.clear();
    plan
}

fn object(detail: Detail, style: Style) -> String {
    let text = rendered(&added(), View { detail, ..usual_view() }, style);
    let lines = text.lines().skip_while(|line| !line.starts_with("Objects")).skip(1);
    lines.take_while(|line| line.starts_with("  ")).map(|line| format!("{line}\n")).collect()
}

#[test]
fn plan_marks_changes_made_by_admission_and_counts_server_defaults() {
    shows(
        &object(Detail::Counted, WIDE),
        r#"  ~ StatefulSet/etcd-orders/orders  verified
      - metadata.annotations["example.com/runbook"]: "old"
      + metadata.labels.team: "payments"
      ~ spec.replicas: 3 -> 5
      admission: + metadata.labels.costs: "42"  (set by the cluster, not by this stack)
      admission: + spec.template.spec.containers[proxy]:  (set by the cluster, not by this stack)
          name: "proxy"
          image: "registry.example.com/mesh/proxy:1.0"
          resources:
            limits:
              memory: "64Mi"
      2 server defaults hidden, -v lists them
"#,
    );
    fits(&object(Detail::Counted, NARROW), 40);
}

#[test]
fn verbose_plan_lists_server_defaults() {
    let text = object(Detail::Listed, WIDE);
    let listed = r#"      default: + spec.revisionHistoryLimit: 10
      default: + spec.template.spec.dnsPolicy: "ClusterFirst"
"#;
    assert!(text.ends_with(listed), "{text}");
}

#[test]
fn plan_json_includes_the_source_of_each_field() {
    let json = crate::json(&added(), ABOUT);
    let fields = json["resource_changes"][0]["change"]["fields"].as_array().expect("a list");
    let sources: Vec<&str> = fields.iter().filter_map(|field| field["source"].as_str()).collect();
    assert_eq!(sources, ["stack", "stack", "stack", "admission", "default", "admission", "default"]);
}

#[test]
fn double_verbose_plan_shows_objects_in_full() {
    let text = rendered(&worlds::create(), View { detail: Detail::Whole, ..usual_view() }, WIDE);
    let budget = r#"  + PodDisruptionBudget/etcd-orders/orders  predicted
      at least 2 members stay up
      full object:
        spec:
          minAvailable: 2
"#;
    assert!(text.contains(budget), "{text}");
    // Nothing is left to be asked for.
    assert!(!text.contains("-v"), "{text}");
    assert_eq!(
        [0, 1, 2, 9].map(Detail::from_verbosity),
        [Detail::Counted, Detail::Listed, Detail::Whole, Detail::Whole]
    );
}
