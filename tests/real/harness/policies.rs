//! Creates admission policies and other cluster-scoped objects for the duration of one test.

use serde_json::{Value, json};

use crate::harness::kubernetes::{Place, kubectl};

/// Objects outside of the namespace, removed at the end of the test.
pub struct ClusterWide(String);

impl ClusterWide {
    pub fn new(place: &Place, file: &str, objects: &Value) -> Self {
        let path = place.write_file(file, objects.to_string());
        let path = path.to_string_lossy().into_owned();
        kubectl(&["create", "-f", &path]).expect(0);
        ClusterWide(path)
    }
}

impl Drop for ClusterWide {
    fn drop(&mut self) {
        kubectl(&["delete", "-f", &self.0, "--ignore-not-found", "--wait=false"]);
    }
}

/// What a rule is limited to: this kind of object in the test's namespace.
pub fn here(place: &Place) -> Value {
    json!({ "matchLabels": { "kubernetes.io/metadata.name": place.namespace } })
}

pub fn rules(group: &str, resource: &str) -> Value {
    let operations = ["CREATE", "UPDATE"];
    json!([{ "apiGroups": [group], "apiVersions": ["v1"], "operations": operations, "resources": [resource] }])
}

/// A policy that writes into objects of this kind.
pub fn writing(place: &Place, namespaces: &Value, rules: &Value, writes: &str) -> ClusterWide {
    let name = format!("{}.example.test", place.namespace);
    // A beta before Kubernetes 1.36.
    let served = kubectl(&["get", "--raw", "/apis/admissionregistration.k8s.io/v1"]).expect(0).stdout;
    let version = if served.contains("MutatingAdmissionPolicy") { "v1" } else { "v1beta1" };
    let group = format!("admissionregistration.k8s.io/{version}");
    let policy = json!({
        "apiVersion": group, "kind": "MutatingAdmissionPolicy", "metadata": { "name": name },
        "spec": {
            "failurePolicy": "Fail", "reinvocationPolicy": "Never",
            "matchConstraints": { "namespaceSelector": namespaces, "resourceRules": rules },
            "mutations": [{ "patchType": "ApplyConfiguration", "applyConfiguration": { "expression": writes } }],
        },
    });
    let binding = json!({
        "apiVersion": group, "kind": "MutatingAdmissionPolicyBinding", "metadata": { "name": name },
        "spec": { "policyName": name },
    });
    let both = json!({ "apiVersion": "v1", "kind": "List", "items": [policy, binding] });
    ClusterWide::new(place, "policy.json", &both)
}
