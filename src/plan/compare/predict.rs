//! Predicts dry-run results without contacting the API server.
//!
//! The prediction follows the rules of server-side apply. The applied object is merged into the live object. A
//! field that only we own is removed when we stop sending it. Changing a field that another manager owns is a
//! conflict. Validation and admission are not predicted.
//! <https://kubernetes.io/docs/reference/using-api/server-side-apply/>
//!
//! ```text
//! live   replicas: 3   image: etcd:1   hostNetwork: true (kubectl-edit)
//! sent   replicas: 3   image: etcd:2
//! after  replicas: 3   image: etcd:2   hostNetwork: true
//! ```

use std::collections::BTreeMap;

use serde_json::Value;

use crate::{
    desired::Desired,
    plan::{Intent, adoptions, model::defaults::Defaults, objects_to_dry_run},
    value::{
        field::{self, Owner, Path, takeover},
        object::{Object, ObjectKey},
    },
    world::observed::{Conflict, DryRun, Live},
};

mod merge;

use merge::Merge;

/// Predicts the dry-run result for each desired object that already exists.
pub fn predict(desired: &Desired, live: &Live, intent: &Intent) -> BTreeMap<ObjectKey, DryRun> {
    if intent.end.is_some() {
        // Deleting or releasing a stack needs no dry-runs.
        return BTreeMap::new();
    }
    let defaults = Defaults::of(live.kubernetes.as_deref());
    let found = |object: &Object| live.object(&object.key);
    let applied = objects_to_dry_run(desired, live)
        .into_iter()
        .filter_map(|sent| Some((sent.key.clone(), simulate_apply(&sent, found(&sent)?, defaults))));
    let adopted = adoptions(desired, live, intent).into_iter().filter_map(|sent| {
        let adopted = after_adoption(&sent, found(&sent)?);
        Some((sent.key.clone(), simulate_apply(&sent, &adopted, defaults)))
    });
    applied.chain(adopted).collect()
}

/// Simulates a server-side apply of `sent` to `live`.
fn simulate_apply(sent: &Object, live: &Object, defaults: Defaults) -> DryRun {
    let owners = field::owners(&live.body);
    let (ours, others): (Vec<&Owner>, Vec<&Owner>) = owners.iter().partition(|owner| owner.is_us());
    let merge = Merge { kind: sent.key.kind, defaults };
    let mut body = merge.merge_into(&sent.body, &live.body);
    let mut gone: Vec<&Path> = ours.iter().flat_map(|owner| &owner.fields).collect();
    // A list item's path comes before the paths of its fields, so the whole item is removed first.
    gone.retain(|path| path.get(&sent.body).is_none() && !is_owned_by_others(&others, path));
    gone.iter().for_each(|path| merge.remove_unset_field(path, &mut body));
    let conflicts = conflicts(&others, &live.body, &body);
    // We do not predict `managedFields`. Without them, every difference is attributed to the stack.
    if let Some(metadata) = body.get_mut("metadata").and_then(Value::as_object_mut) {
        metadata.remove("managedFields");
    }
    let object = Object { key: sent.key.clone(), body };
    let accepted = DryRun::Accepted { object, warnings: Vec::new() };
    if conflicts.is_empty() { accepted } else { DryRun::Conflict { conflicts, forced: Box::new(accepted) } }
}

/// Returns true if another field manager owns the field or anything inside it.
fn is_owned_by_others(others: &[&Owner], field: &Path) -> bool {
    others.iter().flat_map(|owner| &owner.fields).any(|path| path.is_within(field))
}

/// Returns the fields owned by other managers whose values would change.
fn conflicts(others: &[&Owner], live: &Value, after: &Value) -> Vec<Conflict> {
    let changes = |path: &&Path| path.get(after).is_some_and(|value| path.get(live) != Some(value));
    // Conflicts apply to the fields of a list item, never to the item itself.
    let is_field = |path: &&Path| path.words().last().is_some_and(|word| !word.starts_with('['));
    let conflicts_with = |owner: &&Owner| {
        let fields: Vec<String> =
            owner.leaves().filter(is_field).filter(changes).map(Path::to_string).collect();
        let manager = owner.manager.clone();
        fields.into_iter().map(move |field| Conflict { field, manager: manager.clone() })
    };
    let mut all: Vec<Conflict> = others.iter().flat_map(conflicts_with).collect();
    all.sort();
    all.dedup();
    all
}

/// Returns the live object as it will be after adoption has transferred field ownership to this tool.
fn after_adoption(sent: &Object, live: &Object) -> Object {
    let predecessors = takeover::predecessors(&live.body, &sent.body);
    let mut adopted = live.clone();
    adopted.body["metadata"]["managedFields"] = takeover::handed_over(&live.body, &predecessors);
    for name in takeover::release_annotations(&live.body) {
        Path::of(&["metadata", "annotations", &name]).remove(&mut adopted.body);
    }
    adopted
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use serde_json::json;

    use super::*;
    use crate::value::{field::OURS, object::Kind};

    fn entry(manager: &str, operation: &str, fields: Value) -> Value {
        json!({ "manager": manager, "operation": operation, "fieldsV1": fields })
    }

    fn object(metadata: Value, spec: Value) -> Object {
        let key = ObjectKey::new(Kind::StatefulSet, "etcd", "orders");
        Object { key, body: json!({ "metadata": metadata, "spec": spec }) }
    }

    /// Builds a StatefulSet in which other managers share the label `b` and `args`, and own the variable `THEIRS`.
    fn live() -> Object {
        let theirs = json!({ "f:containers": { "k:{\"name\":\"etcd\"}": { "f:env": {
            "k:{\"name\":\"THEIRS\"}": { ".": {}, "f:name": {}, "f:value": {} },
        } } } });
        let ours = json!({ "f:revisionHistoryLimit": {}, "f:containers": { "k:{\"name\":\"etcd\"}": {
            ".": {}, "f:name": {}, "f:args": {}, "f:env": { "k:{\"name\":\"OURS\"}": { ".": {}, "f:name": {}, "f:value": {} } },
        } } });
        let labels = |names: Value| json!({ "f:labels": names });
        let entries = json!([
            entry(
                OURS,
                "Apply",
                json!({ "f:metadata": labels(json!({ "f:a": {}, "f:b": {} })), "f:spec": ours })
            ),
            entry(
                "kubectl-edit",
                "Update",
                json!({ "f:metadata": labels(json!({ "f:b": {} })), "f:spec": theirs })
            ),
            entry(
                "kubectl",
                "Update",
                json!({ "f:spec": { "f:containers": { "k:{\"name\":\"etcd\"}": { "f:args": {} } } } })
            ),
        ]);
        let variables = json!([{ "name": "OURS", "value": "1" }, { "name": "THEIRS", "value": "2" }]);
        object(
            json!({ "labels": { "a": "1", "b": "2" }, "managedFields": entries }),
            json!({ "revisionHistoryLimit": 3, "containers": [{ "name": "etcd", "args": ["--x=1"], "env": variables }] }),
        )
    }

    fn predicted(metadata: Value, spec: Value) -> DryRun {
        simulate_apply(&object(metadata, spec), &live(), Defaults::of(None))
    }

    #[test]
    fn omitted_fields_are_removed_unless_another_manager_owns_them() {
        let etcd = json!({ "name": "etcd", "args": ["--x=1"] });
        let stored = predicted(json!({ "labels": {} }), json!({ "containers": [etcd] }));
        let theirs =
            json!({ "name": "etcd", "args": ["--x=1"], "env": [{ "name": "THEIRS", "value": "2" }] });
        // `revisionHistoryLimit` reverts to the API server's default.
        let spec = json!({ "revisionHistoryLimit": 10, "containers": [theirs] });
        let object = object(json!({ "labels": { "b": "2" } }), spec);
        assert_eq!(stored, DryRun::Accepted { object, warnings: Vec::new() });
    }

    #[test]
    fn a_foreign_field_conflicts_only_if_its_value_changes() {
        let send = |label: &str, argument: &str| {
            let variables = json!([{ "name": "OURS", "value": "9" }]);
            let etcd = json!({ "name": "etcd", "args": [argument], "env": variables });
            let metadata = json!({ "labels": { "a": "8", "b": label } });
            predicted(metadata, json!({ "revisionHistoryLimit": 3, "containers": [etcd] }))
        };
        assert_matches!(send("2", "--x=1"), DryRun::Accepted { .. });
        let DryRun::Conflict { conflicts, forced } = send("7", "--x=2") else { panic!("no conflict") };
        let conflict =
            |field: &str, manager: &str| Conflict { field: field.to_owned(), manager: manager.to_owned() };
        let arguments = conflict("spec.containers[name=\"etcd\"].args", "kubectl");
        assert_eq!(conflicts, [conflict("metadata.labels.b", "kubectl-edit"), arguments]);
        let stored = forced.stored().expect("what force would leave");
        assert_eq!(stored.body["metadata"]["labels"], json!({ "a": "8", "b": "7" }));
        assert_eq!(stored.body["spec"]["containers"][0]["env"][1], json!({ "name": "THEIRS", "value": "2" }));
    }
}
