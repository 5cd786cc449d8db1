//! The notes that `status` prints when no Prometheus selects the stack's PrometheusRule or
//! PodMonitor.

use etcdctl_stack::world::observed::{Lookup, Prometheus, Selection};
use serde_json::{Value, json};

use crate::{harness::worlds::World, texts::Texts as _};

fn prometheus(objects: Value, namespaces: Value) -> Prometheus {
    let both = Selection { objects, namespaces };
    Prometheus {
        kind: "Prometheus",
        namespace: "monitoring".into(),
        name: "main".into(),
        rules: both.clone(),
        monitors: both,
    }
}

fn notes(labels: &str, listed: Lookup<Vec<Prometheus>>) -> Vec<String> {
    let mut world = World::applied(&format!("[monitoring]\npod_monitor = true\nrules = true\n{labels}\n"));
    world.live.prometheuses = listed.into();
    let status = world.report();
    assert!(!status.needs_attention());
    status.notes.texts().into_iter().filter(|note| note.contains("Prometheus")).collect()
}

#[test]
fn status_suggests_a_label_that_satisfies_the_prometheus_selector() {
    let exact = json!({ "matchLabels": { "release": "kps" } });
    let one_of =
        json!({ "matchExpressions": [{ "key": "release", "operator": "In", "values": ["kps", "old"] }] });
    for selector in [exact, one_of] {
        let listed = || Lookup::Found(vec![prometheus(selector.clone(), json!({}))]);
        let said = notes("", listed());
        assert!(
            said.len() == 2 && said[0].contains("none loads the alerts: for Prometheus monitoring/main"),
            "{said:?}"
        );
        let advice = said[0].split('`').nth(3).expect("a line for the stack file");
        assert_eq!(notes(advice, listed()), [""; 0], "{advice}");
    }
}

#[test]
fn empty_prometheus_selector_matches_the_stack_but_a_null_selector_does_not() {
    let elsewhere = json!({ "matchLabels": { "kubernetes.io/metadata.name": "other" } });
    for (objects, namespaces, expected) in [
        (json!({}), json!({}), 0),
        (Value::Null, json!({}), 2),
        (json!({}), Value::Null, 2),
        (json!({}), elsewhere, 2),
    ] {
        let one = prometheus(objects, namespaces);
        assert_eq!(notes("", Lookup::Found(vec![one.clone()])).len(), expected, "{one:?}");
    }
}

#[test]
fn status_reports_a_missing_prometheus_only_if_listing_succeeds() {
    assert_eq!(notes("", Lookup::Failed("not allowed".into())), [""; 0]);
    assert!(notes("", Lookup::Found(Vec::new()))[0].ends_with("this Kubernetes cluster has none"));
}

#[test]
fn status_accepts_the_openshift_thanos_ruler_and_never_suggests_a_leaf_prometheus_label() {
    let scope = |operator: &str| {
        let key = "openshift.io/prometheus-rule-evaluation-scope";
        let expression = json!({ "key": key, "operator": operator, "values": ["leaf-prometheus"] });
        Selection { objects: json!({ "matchExpressions": [expression] }), namespaces: json!({}) }
    };
    let leaf = Prometheus { rules: scope("In"), ..prometheus(json!({}), json!({})) };
    let ruler =
        Prometheus { kind: "ThanosRuler", rules: scope("NotIn"), ..prometheus(Value::Null, Value::Null) };
    assert_eq!(notes("", Lookup::Found(vec![leaf.clone(), ruler])), [""; 0]);
    let without_ruler = notes("", Lookup::Found(vec![leaf]));
    assert!(without_ruler.len() == 1 && !without_ruler[0].contains("leaf"), "{without_ruler:?}");
}
