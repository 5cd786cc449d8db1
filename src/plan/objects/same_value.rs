//! Checks whether applying an object again would change a field that we own.

use serde_json::{Value, json};

use crate::value::{field::Path, object::Object};

/// Returns true if `wanted` still sets the field at `path` to its live value.
pub fn is_still_wanted(path: &Path, wanted: &Object, live: &Object) -> bool {
    let name = path.last_word().unwrap_or_default();
    path.get(&wanted.body)
        .zip(path.get(&live.body))
        .is_some_and(|(sent, stored)| would_be_stored_as(&name, sent, stored))
}

/// Returns true if setting the field `name` to `sent` would make the API server store `stored`.
///
/// Many lists and maps are atomic, so an extra entry in `stored` is either a default or left over from an
/// earlier apply.
fn would_be_stored_as(name: &str, sent: &Value, stored: &Value) -> bool {
    match (sent, stored) {
        (Value::Object(sent), Value::Object(stored)) => {
            sent.iter()
                .all(|(key, value)| would_be_stored_as(key, value, stored.get(key).unwrap_or(&Value::Null)))
                && stored
                    .iter()
                    .all(|(key, value)| sent.contains_key(key) || is_server_default(name, key, value))
        }
        (Value::Array(sent), Value::Array(stored)) => {
            sent.len() == stored.len()
                && sent.iter().zip(stored).all(|(sent, stored)| would_be_stored_as(name, sent, stored))
        }
        // The server omits an empty list. It keeps an empty selector, which selects everything.
        (_, Value::Null) => sent.is_null() || *sent == json!([]),
        _ => sent == stored,
    }
}

/// Recognizes the defaults that the API server adds inside atomic lists and maps. A default that is missing from
/// this list only causes unnecessary dry runs.
fn is_server_default(parent: &str, key: &str, value: &Value) -> bool {
    match (parent, key) {
        ("volumeClaimTemplates", "apiVersion" | "kind" | "status") | ("fieldRef", "apiVersion") => true,
        ("metadata", "creationTimestamp") => value.is_null(),
        ("spec", "volumeMode") => value == "Filesystem",
        ("ports", "protocol") => value == "TCP",
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn adding_or_removing_an_entry_is_a_change() {
        let from = |peer: Value| json!([{ "from": [peer] }]);
        for (name, less, more) in [
            ("args", json!(["--name=a"]), json!(["--name=a", "--enable-pprof=true"])),
            ("nodeSelector", json!({ "a": "b" }), json!({ "a": "b", "c": "d" })),
            ("tolerations", json!([{ "key": "a" }]), json!([{ "key": "a", "effect": "NoSchedule" }])),
            ("podSelector", json!({}), json!({ "matchLabels": { "a": "b" } })),
            ("ingress", json!([{}]), from(json!({ "podSelector": {} }))),
            (
                "ingress",
                from(json!({ "podSelector": {} })),
                from(json!({ "podSelector": {}, "namespaceSelector": {} })),
            ),
        ] {
            assert!(
                would_be_stored_as(name, &less, &less) && would_be_stored_as(name, &more, &more),
                "{more}"
            );
            assert!(
                !would_be_stored_as(name, &less, &more) && !would_be_stored_as(name, &more, &less),
                "{more}"
            );
        }
    }

    #[test]
    fn a_server_default_is_not_a_change() {
        let port = |protocol: &str| json!([{ "port": 2379, "protocol": protocol }]);
        assert!(would_be_stored_as("ports", &json!([{ "port": 2379 }]), &port("TCP")));
        assert!(!would_be_stored_as("ports", &json!([{ "port": 2379 }]), &port("UDP")));
    }
}
