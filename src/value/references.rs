//! Finds the objects that a pod needs in order to start.

use std::collections::BTreeSet;

use serde_json::Value;

use super::object::items;

/// The ways a pod spec can refer to an object, as (field, kind of object, subfield that holds the name).
const REFERENCES: [(&str, &str, &str); 8] = [
    ("configMap", "ConfigMap", "name"),
    ("configMapKeyRef", "ConfigMap", "name"),
    ("configMapRef", "ConfigMap", "name"),
    ("persistentVolumeClaim", "PersistentVolumeClaim", "claimName"),
    ("secret", "Secret", "name"),
    ("secret", "Secret", "secretName"),
    ("secretKeyRef", "Secret", "name"),
    ("secretRef", "Secret", "name"),
];

/// Returns the objects that a pod spec requires, each as `Kind/name`. Optional references are skipped.
pub fn of_pod(spec: &Value) -> BTreeSet<String> {
    let account = spec["serviceAccountName"].as_str().filter(|name| !["", "default"].contains(name));
    let pulls = items(&spec["imagePullSecrets"]).filter_map(|secret| secret["name"].as_str());
    let mut all: BTreeSet<String> = pulls.map(|name| format!("Secret/{name}")).collect();
    all.extend(account.map(|name| format!("ServiceAccount/{name}")));
    collect_references(spec, &mut all);
    all
}

fn collect_references(value: &Value, all: &mut BTreeSet<String>) {
    for (field, kind, name_field) in REFERENCES {
        if let Some(name) = value[field][name_field].as_str()
            && value[field]["optional"] != true
        {
            all.insert(format!("{kind}/{name}"));
        }
    }
    let fields = value.as_object().into_iter().flat_map(|fields| fields.values());
    fields.chain(items(value)).for_each(|child| collect_references(child, all));
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn every_kind_of_reference_is_found_unless_it_is_optional() {
        let spec = json!({
            "serviceAccountName": "etcd",
            "volumes": [
                { "secret": { "secretName": "jwt" } },
                { "projected": { "sources": [{ "secret": { "name": "tls" } }] } },
                { "configMap": { "name": "extra", "optional": true } },
            ],
            "containers": [{
                "env": [{ "valueFrom": { "secretKeyRef": { "name": "root" } } }],
                "envFrom": [{ "configMapRef": { "name": "tuning" } }],
            }],
        });
        let all = ["ConfigMap/tuning", "Secret/jwt", "Secret/root", "Secret/tls", "ServiceAccount/etcd"];
        assert_eq!(Vec::from_iter(of_pod(&spec)), all);
    }
}
