//! Tests the PodMonitor and PrometheusRule on an API server that has their CRDs.

use std::{collections::BTreeSet, fs};

use serde_json::{Value, json};

use crate::harness::{
    identities::Identity,
    kubernetes::{Place, kubectl},
};

/// The kinds, without the operator's own checks.
pub fn kinds(place: &Place) {
    let definition = |kind: &str| {
        let (singular, group) = (kind.to_lowercase(), "monitoring.coreos.com");
        let names = json!({ "kind": kind, "singular": singular, "plural": format!("{singular}s") });
        let schema = json!({ "type": "object", "x-kubernetes-preserve-unknown-fields": true });
        let version =
            json!({ "name": "v1", "served": true, "storage": true, "schema": { "openAPIV3Schema": schema } });
        json!({
            "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
            "metadata": { "name": format!("{singular}s.{group}") },
            "spec": { "group": group, "scope": "Namespaced", "names": names, "versions": [version] },
        })
    };
    let file = place.file.with_file_name("kinds.json");
    let both = ["PodMonitor", "PrometheusRule"].map(definition);
    fs::write(&file, json!({ "apiVersion": "v1", "kind": "List", "items": both }).to_string())
        .expect("a writable folder");
    kubectl(&["apply", "-f", &file.to_string_lossy()]).expect(0);
    let wait = ["wait", "--for=condition=Established", "--timeout=30s"];
    kubectl(&[&wait[..], &["-f", &file.to_string_lossy()]].concat()).expect(0);
}

/// The names of etcd's metrics in a text.
fn metrics(text: &str) -> BTreeSet<&str> {
    let words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
    words.filter(|word| word.starts_with("etcd_") || word.starts_with("go_")).collect()
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn alert_rules_use_only_metrics_that_members_export() {
    if crate::harness::own_cluster::own("CLUSTER_NODES", "adding the kinds of Prometheus").is_none() {
        return;
    }
    let on = "[monitoring]\npod_monitor = true\nrules = true\nlabels = { release = \"prometheus\" }\n";
    let place = Place::new("watched", &format!("[cluster]\nmembers = 1\n{on}"));
    kinds(&place);
    let deployer = Identity::new(&place, "deployer", &["apply.yaml", "monitoring.yaml"]);
    deployer.tool("apply", &["--auto-approve"]).expect(0);
    deployer.tool("plan", &["--detailed-exitcode"]).expect(0);
    let rules = place.kubectl(&["get", "prometheusrule", "watched", "-o", "json"]).expect(0).json();
    assert_eq!(rules["metadata"]["labels"]["release"], "prometheus");
    let alerts = rules["spec"]["groups"][0]["rules"].as_array().expect("alerts").iter();
    let used: String = alerts.filter_map(|alert: &Value| alert["expr"].as_str()).collect();
    let pod = format!("/api/v1/namespaces/{}/pods/watched-0:2381/proxy/metrics", place.namespace);
    let served = place.kubectl(&["get", "--raw", &pod]).expect(0).stdout;
    let missing: Vec<_> = metrics(&used).difference(&metrics(&served)).copied().collect();
    assert!(metrics(&used).len() > 5 && missing.is_empty(), "members have no {missing:?}");

    place.write("[cluster]\nmembers = 1\n");
    deployer.tool("apply", &["--auto-approve"]).expect(0);
    place.kubectl(&["get", "podmonitor", "watched"]).expect(1);
}
