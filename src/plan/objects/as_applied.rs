//! Skips the dry runs when every object is exactly as the last apply left it.
//!
//! The API server records in `managedFields` which fields an apply set. If we would send the same fields with the same
//! values, the API server would store the same object. Only a policy or webhook added since the last apply could change
//! the result. Such a policy matters only when there is something to apply, and then every object is dry-run.
//! `--verify` always performs the dry runs.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde_json::Value;

use super::{dry_runs::objects_to_dry_run, same_value::is_still_wanted};
use crate::{
    desired::Desired,
    value::{
        field::{self, Owner, Path, pointer_and_ancestors, token},
        object::{Kind, Object, ObjectKey},
    },
    world::observed::{DryRun, Live},
};

/// Predicts the dry-run result for every object. Returns `None` if any object needs a real dry run.
pub fn as_applied(desired: &Desired, live: &Live) -> Option<BTreeMap<ObjectKey, DryRun>> {
    let predict = |sent: Object| Some((sent.key.clone(), predict_dry_run(&sent, live)?));
    // A hibernating cluster has fewer pods than members, but no pod or PVC is about to be created.
    let is_pod_or_pvc = |sent: &Object| matches!(sent.key.kind, Kind::Pod | Kind::PersistentVolumeClaim);
    let to_dry_run = objects_to_dry_run(desired, live)
        .into_iter()
        .filter(|sent| !(desired.stack.hibernate && is_pod_or_pvc(sent)));
    to_dry_run.map(predict).collect()
}

/// Returns true if the peer Secret was last written before any member pod was created. The members have then loaded the
/// Secret's current CAs, so we need not probe the members.
pub fn peers_are_as_mounted(desired: &Desired, live: &Live) -> bool {
    let (Some(secret), Some(pods)) = (live.object(&desired.names.peer_secret()), live.pods.found()) else {
        return false;
    };
    pods.iter().all(|pod| pod.created.is_some_and(|created| secret_predates_pod(&secret.body, created)))
}

/// Returns true if every write to the Secret happened before the pod was created.
///
/// Timestamps have a resolution of one second. In a tie, only the write that created the Secret counts as earlier,
/// because the pod cannot start without the Secret.
fn secret_predates_pod(secret: &Value, pod_created: Timestamp) -> bool {
    let time = |text: Option<&str>| text?.parse::<Timestamp>().ok();
    let created = time(secret["metadata"]["creationTimestamp"].as_str());
    let is_before =
        |written: Timestamp| written < pod_created || (written == pod_created && Some(written) == created);
    created.is_some_and(is_before)
        && field::owners(secret).iter().all(|owner| time(owner.time.as_deref()).is_some_and(is_before))
}

fn predict_dry_run(wanted: &Object, live: &Live) -> Option<DryRun> {
    let found = live.object(&wanted.key)?;
    let owners = field::owners(&found.body);
    let mut ours = owners.iter().filter(|owner| owner.is_us());
    let (Some(applied), None) = (ours.next(), ours.next()) else { return None };
    is_unchanged_since_apply(wanted, found, applied)
        .then(|| DryRun::Accepted { object: found.clone(), warnings: Vec::new() })
}

/// Returns true if we own exactly the fields that we would send, and their live values match.
fn is_unchanged_since_apply(wanted: &Object, live: &Object, applied: &Owner) -> bool {
    // A Secret's data is always sent back unchanged, so it needs no comparison.
    let data = Path::of(&["data"]);
    let is_compared = |path: &&Path| wanted.key.kind != Kind::Secret || !path.is_within(&data);
    let mut owned: BTreeSet<String> = BTreeSet::new();
    for path in applied.leaves().filter(is_compared) {
        let Some(pointer) = path.pointer(&wanted.body) else { return false };
        if !is_still_wanted(path, wanted, live) {
            return false;
        }
        owned.insert(pointer);
    }
    let mut leaves = Vec::new();
    collect_leaf_pointers(&wanted.body, String::new(), &mut leaves);
    leaves.iter().all(|leaf| {
        IDENTITY_FIELDS.contains(&leaf.as_str())
            || pointer_and_ancestors(leaf).any(|part| owned.contains(part))
    })
}

/// The fields that identify an object. Every apply sends them, but no field manager owns them.
const IDENTITY_FIELDS: [&str; 4] = ["/apiVersion", "/kind", "/metadata/name", "/metadata/namespace"];

fn collect_leaf_pointers(value: &Value, at: String, leaves: &mut Vec<String>) {
    match value {
        Value::Object(fields) if !fields.is_empty() => {
            for (name, value) in fields {
                collect_leaf_pointers(value, format!("{at}/{}", token(name)), leaves);
            }
        }
        Value::Array(items) if !items.is_empty() => {
            for (index, value) in items.iter().enumerate() {
                collect_leaf_pointers(value, format!("{at}/{index}"), leaves);
            }
        }
        _ => leaves.push(at),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn object(body: Value) -> Object {
        Object { key: ObjectKey::new(Kind::Service, "ns", "orders"), body }
    }

    fn wanted() -> Value {
        json!({
            "apiVersion": "v1", "kind": "Service",
            "metadata": { "name": "orders", "namespace": "ns", "labels": { "a": "b" } },
            "spec": { "ports": [{ "name": "client", "port": 2379 }] },
        })
    }

    /// Returns `wanted()` as the API server stores it, with defaults and `managedFields`.
    fn applied() -> Value {
        let mut body = wanted();
        body["spec"]["type"] = json!("ClusterIP");
        body["spec"]["ports"][0]["protocol"] = json!("TCP");
        let port = json!({ ".": {}, "f:name": {}, "f:port": {} });
        body["metadata"]["managedFields"] = json!([{
            "manager": field::OURS, "operation": "Apply", "fieldsV1": {
                "f:metadata": { "f:labels": { "f:a": {} } },
                "f:spec": { "f:ports": { "k:{\"port\":2379,\"protocol\":\"TCP\"}": port } },
            },
        }]);
        body
    }

    fn is_unchanged(wanted: Value, live: Value) -> bool {
        let live = object(live);
        let owners = field::owners(&live.body);
        is_unchanged_since_apply(&object(wanted), &live, &owners[0])
    }

    #[test]
    fn unchanged_object_needs_no_dry_run() {
        assert!(is_unchanged(wanted(), applied()));
    }

    #[test]
    fn secret_counts_as_older_than_a_pod_only_if_every_write_preceded_the_pod() {
        let at = |second: u8| format!("2026-01-01T00:00:0{second}Z");
        let secret_predates_pod = |created: u8, writes: &[u8]| {
            let writes: Vec<Value> = writes.iter().map(|second| json!({ "time": at(*second) })).collect();
            let secret = json!({ "metadata": { "creationTimestamp": at(created), "managedFields": writes } });
            secret_predates_pod(&secret, at(5).parse().unwrap())
        };
        assert!(secret_predates_pod(1, &[1, 4]) && secret_predates_pod(5, &[5]));
        assert!(!secret_predates_pod(1, &[1, 5]) && !secret_predates_pod(1, &[6, 1]));
        // A Secret restored from a backup keeps the write times of the original.
        assert!(!secret_predates_pod(6, &[1]));
    }

    #[test]
    fn added_removed_or_changed_field_needs_a_dry_run() {
        let with = |mut body: Value, pointer: &str, value: Value| {
            *body.pointer_mut(pointer).expect("a place") = value;
            body
        };
        // The stack file adds or removes a label.
        assert!(!is_unchanged(with(wanted(), "/metadata/labels", json!({ "a": "b", "c": "d" })), applied()));
        assert!(!is_unchanged(with(wanted(), "/metadata/labels", json!({})), applied()));
        // The value differs in the file, or in the cluster.
        assert!(!is_unchanged(with(wanted(), "/metadata/labels/a", json!("c")), applied()));
        assert!(!is_unchanged(wanted(), with(applied(), "/metadata/labels/a", json!("c"))));
        assert!(!is_unchanged(wanted(), with(applied(), "/spec/ports", json!([]))));
    }
}
