//! Builds the body of a server-side apply that undoes an earlier apply.
//!
//! The body has the old value of each field that the earlier apply sets or has changed. It omits all other fields, so
//! that they keep their owners. For example:
//!
//! ```text
//!                 old    applied   live    result
//! requests.cpu    1      640       640     1
//! volumes[x]      -      x         x       -        the apply added it
//! env[A]          a      -         -       a        the apply removed it
//! env[B]          b      -         b       -        someone else has set it
//! ```

use serde_json::{Map, Value, json};

use super::{OURS, Path, managed_fields_entries, owners, takeover::merge_field_sets};
use crate::value::object::{NOT_SHOWN, Object, items};

/// Three states of one field. `None` means that the field is absent.
#[derive(Clone, Copy)]
struct States<'a> {
    /// The value before the apply.
    old: &'a Value,
    /// The value in the body of the apply.
    applied: Option<&'a Value>,
    /// The current value.
    live: Option<&'a Value>,
}

/// Returns `applied`, a StatefulSet, with its pod template reverted to `old`. Neither `live` nor `old` may be redacted.
pub fn with_old_template(applied: &Object, live: &Value, old: &Value) -> Object {
    let pointer = "/spec/template";
    let states = States { old, applied: applied.body.pointer(pointer), live: live.pointer(pointer) };
    let mut reverted = applied.clone();
    reverted.body["spec"]["template"] = states.revert("template").unwrap_or_default();
    reverted
}

/// Returns the object to apply in order to get from `live` back to `old`. Returns `None` if an old value is redacted.
pub fn with_old_values(applied: &Object, live: &Value, old: &Value) -> Option<Object> {
    let metadata = &old["metadata"];
    let mut old = old.clone();
    old.as_object_mut()?.remove("status");
    old["metadata"] = ["name", "namespace", "labels", "annotations"]
        .into_iter()
        .filter_map(|name| Some((name, metadata.get(name)?.clone())))
        .collect();
    let body = States { old: &old, applied: Some(&applied.body), live: Some(live) }.revert("")?;
    (!is_redacted(&body)).then(|| Object { key: applied.key.clone(), body })
}

/// Returns the `managedFields` of `live`, in which other managers again own the fields of the pod template that they
/// owned in `old`. Returns `None` if they have lost no such field.
pub fn with_old_template_owners(live: &Value, old: &Value) -> Option<Value> {
    let entries_of = |body: &Value| Vec::from_iter(managed_fields_entries(body).cloned());
    let template = Path::of(&["spec", "template"]);
    let current = owners(live);
    let mut entries = entries_of(live);
    let mut has_changed = false;
    for (owner, mut entry) in owners(old).into_iter().zip(entries_of(old)) {
        let index =
            current.iter().position(|now| now.manager == owner.manager && now.operation == owner.operation);
        let is_lost = |path: &Path| {
            path.is_within(&template) && index.is_none_or(|index| !current[index].fields.contains(path))
        };
        if owner.manager == OURS || !owner.fields.iter().any(is_lost) {
            continue;
        }
        has_changed = true;
        let lost = json!({ "f:spec": { "f:template": entry["fieldsV1"]["f:spec"]["f:template"] } });
        let as_map = |fields: &Value| fields.as_object().cloned().unwrap_or_default();
        match index {
            Some(index) => {
                let fields = &mut entries[index]["fieldsV1"];
                *fields = merge_field_sets(as_map(fields), as_map(&lost)).into();
            }
            None => {
                entry["fieldsV1"] = lost;
                entries.push(entry);
            }
        }
    }
    has_changed.then(|| entries.into())
}

impl States<'_> {
    /// Returns the value to apply for the field `name`, or `None` if the body omits the field.
    fn revert(self, name: &str) -> Option<Value> {
        let States { old, applied, live } = self;
        if live.is_none() {
            return Some(old.clone());
        }
        match (old, list_keys(name)) {
            (Value::Object(fields), _) => self.revert_fields(fields),
            (Value::Array(items), Some(keys)) => self.revert_items(items, keys),
            _ if live != Some(old) => Some(old.clone()),
            _ if is_redacted(old) => applied.cloned(),
            _ => applied.map(|_| old.clone()),
        }
    }

    fn revert_fields(self, old_fields: &Map<String, Value>) -> Option<Value> {
        let mut fields = Map::new();
        for (name, old) in old_fields {
            let applied = self.applied.and_then(|applied| applied.get(name));
            let live = self.live.and_then(|live| live.get(name));
            fields.extend(States { old, applied, live }.revert(name).map(|value| (name.clone(), value)));
        }
        (self.applied.is_some() || !fields.is_empty()).then(|| fields.into())
    }

    fn revert_items(self, old_items: &[Value], keys: &[&str]) -> Option<Value> {
        let mut reverted = Vec::new();
        for old in old_items {
            let is_same = |item: &&Value| keys.iter().all(|key| key_value(item, key) == key_value(old, key));
            let applied = self.applied.and_then(|list| items(list).find(is_same));
            let live = self.live.and_then(|list| items(list).find(is_same));
            let Some(mut item) = (States { old, applied, live }).revert("") else { continue };
            for key in keys.iter().filter(|key| old.get(**key).is_some()) {
                item[*key] = old[*key].clone();
            }
            reverted.push(item);
        }
        (!reverted.is_empty()).then(|| reverted.into())
    }
}

/// Returns the fields that identify the items of a list in a pod template or a Service. Returns `None` for a list that
/// server-side apply replaces as a whole. <https://kubernetes.io/docs/reference/using-api/server-side-apply/#merge-strategy>
fn list_keys(list: &str) -> Option<&'static [&'static str]> {
    match list {
        "containers" | "env" | "imagePullSecrets" | "initContainers" | "resourceClaims"
        | "schedulingGates" | "volumes" => Some(&["name"]),
        "hostAliases" => Some(&["ip"]),
        "ports" => Some(&["containerPort", "port", "protocol"]),
        "topologySpreadConstraints" => Some(&["topologyKey", "whenUnsatisfiable"]),
        "volumeDevices" => Some(&["devicePath"]),
        "volumeMounts" => Some(&["mountPath"]),
        _ => None,
    }
}

/// Returns an item's key. The protocol `TCP` counts as absent, because it is the default.
fn key_value<'a>(item: &'a Value, key: &str) -> Option<&'a Value> {
    item.get(key).filter(|value| key != "protocol" || *value != "TCP")
}

fn is_redacted(value: &Value) -> bool {
    value.to_string().contains(NOT_SHOWN)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::value::object::{Kind, ObjectKey};

    fn object(body: Value) -> Object {
        Object { key: ObjectKey::new(Kind::StatefulSet, "ns", "orders"), body }
    }

    fn reverted_pod_spec(old: Value, applied: Value, live: Value) -> Value {
        let set = |spec: Value| json!({ "spec": { "template": { "spec": spec } } });
        let mut reverted = with_old_template(&object(set(applied)), &set(live), &json!({ "spec": old }));
        reverted.body["spec"]["template"]["spec"].take()
    }

    #[test]
    fn added_changed_and_removed_fields_are_reverted_and_foreign_fields_are_omitted() {
        let ours = json!({ "name": "A", "value": "a" });
        let foreign = json!({ "name": "B", "value": "b" });
        let spec = reverted_pod_spec(
            json!({ "containers": [{ "name": "etcd", "args": ["-a"], "env": [ours, foreign] }] }),
            json!({ "containers": [{ "name": "etcd", "args": ["-b"] }], "volumes": [{ "name": "x" }] }),
            json!({
                "containers": [{ "name": "etcd", "args": ["-b"], "env": [foreign] }],
                "volumes": [{ "name": "x" }],
            }),
        );
        assert_eq!(spec, json!({ "containers": [{ "name": "etcd", "args": ["-a"], "env": [ours] }] }));
    }

    #[test]
    fn field_that_fell_back_to_its_default_gets_its_old_value() {
        let spec = reverted_pod_spec(
            json!({ "dnsPolicy": "None", "schedulerName": "default-scheduler" }),
            json!({}),
            json!({ "dnsPolicy": "ClusterFirst", "schedulerName": "default-scheduler" }),
        );
        assert_eq!(spec, json!({ "dnsPolicy": "None" }));
    }

    #[test]
    fn redacted_value_is_never_applied() {
        let with = |args: Value| json!({ "metadata": {}, "spec": { "args": args } });
        let applied = object(with(json!(["--password=x", "new"])));
        let live = with(json!([NOT_SHOWN, "new"]));
        assert_eq!(with_old_values(&applied, &live, &live), Some(applied.clone()));
        assert_eq!(with_old_values(&applied, &live, &with(json!([NOT_SHOWN, "old"]))), None);
    }

    #[test]
    fn manager_gets_back_only_the_fields_of_the_pod_template() {
        let entry = |manager: &str, spec: Value| json!({ "manager": manager, "operation": "Update", "fieldsV1": { "f:spec": spec } });
        let with = |entries: Value| json!({ "metadata": { "managedFields": entries } });
        let template = json!({ "f:spec": { "f:dnsPolicy": {} } });
        let ours = entry(OURS, json!({ "f:template": template }));
        let old = with(json!([entry("kubectl-edit", json!({ "f:replicas": {}, "f:template": template }))]));
        let expected = json!([ours, entry("kubectl-edit", json!({ "f:template": template }))]);
        assert_eq!(with_old_template_owners(&with(json!([ours])), &old), Some(expected.clone()));
        assert_eq!(with_old_template_owners(&with(expected), &old), None);
    }
}
