//! Detects changes to immutable fields, and decides how to handle them.
//!
//! We compare these fields ourselves before the dry run, because the API server's response is not enough. For a
//! StatefulSet, the error names all of `spec` instead of the field. A Service that was made headless stays headless
//! without any error.
//!
//! ```text
//! StatefulSet  spec.volumeClaimTemplates, spec.podManagementPolicy   recreated, keeping its pods
//!              spec.serviceName, spec.selector                       refused
//! Service      spec.clusterIP, between `None` and an address         deleted and created
//! Secret       type                                                  deleted and issued again
//! ```
//!
//! <https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#limitations>

use serde_json::{Value, json};

use crate::{
    desired::STACK_LABEL,
    plan::{
        Blocked, Code, Fact,
        model::{
            change::{self, Difference, Part},
            facts::other_owners,
        },
    },
    value::{
        field::{Path, is_in},
        object::{Kind, Object, ObjectKey, items, words},
        pvc_metadata::PvcMetadata,
        quantity::Quantity,
    },
};

/// How to handle a field that cannot be updated in place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UpdateFallback {
    /// Delete the StatefulSet but not its pods; the new one adopts them.
    AroundPods,
    /// Delete the object and create it again.
    Recreate,
    /// Block the plan, for the given reason.
    Refuse(&'static str),
}

/// An immutable field whose live value differs from the desired value.
#[derive(Clone, Debug, PartialEq)]
pub struct Unchangeable {
    /// The field's path, such as `spec.clusterIP`.
    pub path: String,
    /// The live value.
    pub before: Option<Value>,
    /// The desired value.
    pub after: Option<Value>,
    /// How to handle the difference.
    pub fallback: UpdateFallback,
}

impl Unchangeable {
    fn needing_recreation(path: &str, before: Option<&Value>, after: Option<&Value>) -> Self {
        let fallback = UpdateFallback::Recreate;
        Unchangeable { path: path.to_owned(), before: before.cloned(), after: after.cloned(), fallback }
    }
}

const IMMUTABLE_STATEFUL_SET_FIELDS: [(&str, UpdateFallback); 4] = [
    ("volumeClaimTemplates", UpdateFallback::AroundPods),
    ("podManagementPolicy", UpdateFallback::AroundPods),
    (
        "serviceName",
        UpdateFallback::Refuse(
            "new pods would get DNS names that differ from the peer URLs registered in etcd",
        ),
    ),
    ("selector", UpdateFallback::Refuse("its pods do not match the new selector, and would be orphaned")),
];

/// Returns every immutable field that differs between `wanted` and `live`.
pub fn immutable_differences(wanted: &Object, live: &Object) -> Vec<Unchangeable> {
    match wanted.key.kind {
        Kind::StatefulSet => IMMUTABLE_STATEFUL_SET_FIELDS
            .iter()
            .flat_map(|row| stateful_set_field_changes(wanted, live, *row))
            .collect(),
        Kind::Service => headless_service_change(wanted, live).into_iter().collect(),
        Kind::Secret => secret_type_change(wanted, live).into_iter().collect(),
        _ => Vec::new(),
    }
}

/// Returns true if `path` is an immutable field or lies inside one.
pub fn never_changes(kind: Kind, path: &str) -> bool {
    match kind {
        Kind::StatefulSet => {
            IMMUTABLE_STATEFUL_SET_FIELDS.iter().any(|(field, _)| is_in(path, &format!("spec.{field}")))
        }
        Kind::Service => is_in(path, "spec.clusterIP"),
        Kind::Secret => is_in(path, "type"),
        _ => false,
    }
}

/// Returns true if `live` is another tool's StatefulSet and differs in an immutable field. Adopting it means
/// recreating it while its pods keep running, so the change cannot be dry-run.
pub fn is_recreated_on_adoption(wanted: &Object, live: &Object) -> bool {
    let is_theirs = wanted.key.kind == Kind::StatefulSet && live.label(STACK_LABEL).is_none();
    is_theirs && !immutable_differences(wanted, live).is_empty()
}

fn stateful_set_field_changes(
    wanted: &Object,
    live: &Object,
    (field, fallback): (&str, UpdateFallback),
) -> Vec<Unchangeable> {
    // When we adopt another tool's StatefulSet, we find its pods with the new selector, so the selector may change.
    let fallback = if field == "selector" && live.label(STACK_LABEL).is_none() {
        UpdateFallback::AroundPods
    } else {
        fallback
    };
    let part = |object: &Object| {
        normalize_pvc_templates(object.body.pointer(&format!("/spec/{field}")).cloned().unwrap_or_default())
    };
    let mut before = part(live);
    let mut after = part(wanted);
    // Compare the PVC template's labels and annotations separately, to detect those that were removed from the stack
    // file. The comparison below would miss them, because it assumes that extra live fields come from admission.
    let [live_metadata, wanted_metadata] = [&mut before, &mut after].map(|pvcs| {
        let pvc = pvcs.get_mut(0)?;
        let metadata = PvcMetadata::from_pvc(pvc);
        PvcMetadata::default().apply_to_pvc(pvc);
        Some((pvc["metadata"]["name"].as_str()?.to_owned(), metadata))
    });
    let relabelled = live_metadata
        .zip(wanted_metadata)
        .filter(|(live_metadata, wanted_metadata)| live_metadata.1 != wanted_metadata.1)
        .map(|((name, live_metadata), (_, wanted_metadata))| Unchangeable {
            path: format!("spec.{field}[{name}].metadata"),
            before: Some(json!(live_metadata)),
            after: Some(json!(wanted_metadata)),
            fallback,
        });
    let is_unset_by_other_tool = live.label(STACK_LABEL).is_none() && before.is_null();
    let fallback = if is_unset_by_other_tool || has_same_pvc_names(field, &before, &after) {
        fallback
    } else if before.is_null() || after.is_null() {
        REFUSE_STORAGE_SWITCH
    } else {
        REFUSE_PVC_RENAME
    };
    let wrap_in_spec = |value: Value| json!({ "spec": { field: value } });
    let keeps_pvcs = fallback == UpdateFallback::AroundPods;
    change::differences(&wrap_in_spec(before), &wrap_in_spec(after))
        .into_iter()
        .filter(|difference| {
            difference.after.is_some() || !keeps_pvcs || difference.path.ends_with(STORAGE_CLASS_PATH)
        })
        // Earlier releases did not annotate the PVC template. The missing annotations do not justify recreating the
        // StatefulSet, so we annotate each PVC instead.
        .filter(|difference| !keeps_pvcs || !difference.path.contains("].metadata.annotations"))
        .map(|Difference { path, before, after }| {
            let value = |part: Option<Part>| part.map(|part| part.value);
            Unchangeable { path, before: value(before), after: value(after), fallback }
        })
        .chain(relabelled)
        .collect()
}

/// The only field in a PVC template's spec that the stack file may omit. If the live template has any other extra
/// field, admission added that field and would add it again.
const STORAGE_CLASS_PATH: &str = ".spec.storageClassName";

/// A PVC template cannot be renamed, because its name determines the names of the PVCs.
const REFUSE_PVC_RENAME: UpdateFallback = UpdateFallback::Refuse(
    "the template names determine the PVC names, so the existing pods and their PVCs would no longer match \
     the StatefulSet",
);

/// A cluster cannot switch between storing its data on PVCs and storing it in the pods.
const REFUSE_STORAGE_SWITCH: UpdateFallback =
    UpdateFallback::Refuse("the members would start without their data");

fn has_same_pvc_names(field: &str, before: &Value, after: &Value) -> bool {
    let names =
        |value: &Value| -> Vec<Value> { items(value).map(|pvc| pvc["metadata"]["name"].clone()).collect() };
    field != "volumeClaimTemplates" || names(before) == names(after)
}

/// Strips server-populated fields from PVC templates, and puts their storage sizes in canonical form.
fn normalize_pvc_templates(value: Value) -> Value {
    let mut value = without_server_fields(value);
    for pvc in value.as_array_mut().into_iter().flatten() {
        if let Some(size) = pvc.pointer_mut("/spec/resources/requests/storage")
            && let Some(parsed) = size.as_str().and_then(|text| text.parse::<Quantity>().ok())
        {
            *size = json!(parsed.to_string());
        }
    }
    value
}

/// Strips server-populated fields from PVC templates.
fn without_server_fields(mut value: Value) -> Value {
    for pvc in value.as_array_mut().into_iter().flatten() {
        if let Some(fields) = pvc.as_object_mut() {
            fields.remove("status");
        }
        if let Some(metadata) = pvc.get_mut("metadata").and_then(Value::as_object_mut) {
            metadata.remove("creationTimestamp");
        }
    }
    value
}

pub fn is_headless(service: &Object) -> bool {
    service.body["spec"]["clusterIP"] == "None"
}

/// Detects a Service that is headless but should not be, or the reverse. A dry run misses the first case,
/// because omitting `clusterIP` from an apply leaves it unchanged.
fn headless_service_change(wanted: &Object, live: &Object) -> Option<Unchangeable> {
    let before = live.body.pointer("/spec/clusterIP");
    let after = wanted.body.pointer("/spec/clusterIP");
    let is_external_name = live.body.pointer("/spec/type") == Some(&json!("ExternalName"));
    (is_headless(wanted) != is_headless(live) && !is_external_name)
        .then(|| Unchangeable::needing_recreation("spec.clusterIP", before, after))
}

fn secret_type_change(wanted: &Object, live: &Object) -> Option<Unchangeable> {
    let before = live.body.get("type")?;
    let after = wanted.body.get("type")?;
    (before != after).then(|| Unchangeable::needing_recreation("type", Some(before), Some(after)))
}

/// Reports a Secret with `immutable: true`. Changing its data or that flag requires recreating the Secret.
/// <https://kubernetes.io/docs/concepts/configuration/secret/#secret-immutable>
pub fn immutable_secret_change(live: &Object) -> Option<Unchangeable> {
    let frozen = live.body.get("immutable").filter(|frozen| **frozen == json!(true))?;
    Some(Unchangeable::needing_recreation("immutable", Some(frozen), None))
}

/// Copies the live values of a StatefulSet's immutable fields into `object`, so that the API server accepts it.
/// Even an equivalent value, such as `8Gi` for `8192Mi`, is replaced.
pub fn with_live_immutable_fields(object: &Object, live: &Object) -> Object {
    let mut adjusted = object.clone();
    for (field, _) in IMMUTABLE_STATEFUL_SET_FIELDS {
        let part = |object: &Object| object.body.pointer(&format!("/spec/{field}")).cloned();
        // `volumeClaimTemplates` is an atomic list. If another manager owns it, even omitting a server-populated
        // field would cause a conflict.
        let path = Path::of(&["spec", field]);
        let is_shared = || !other_owners(live, &path).is_empty();
        let differs = |value: &Value| {
            Some(without_server_fields(value.clone())) != part(object).map(without_server_fields)
        };
        if let Some(value) = part(live).filter(|value| differs(value) || is_shared()) {
            adjusted.body["spec"][field] = value;
        }
    }
    adjusted
}

/// Puts the desired values of the immutable fields back into the dry-run result `stored`, which has their live values.
/// The PVC templates keep whatever admission added.
pub fn with_desired_immutable_fields(stored: &Value, wanted: &Object) -> Value {
    let mut after = stored.clone();
    for (field, _) in IMMUTABLE_STATEFUL_SET_FIELDS {
        let Some(value) = wanted.body.pointer(&format!("/spec/{field}")) else { continue };
        match (after["spec"][field].as_array_mut(), value.as_array()) {
            (Some(stored), Some(wanted)) if stored.len() == wanted.len() => {
                for (stored, wanted) in stored.iter_mut().zip(wanted) {
                    overlay_pvc_template(stored, wanted);
                }
            }
            _ => after["spec"][field] = value.clone(),
        }
    }
    after
}

fn overlay_pvc_template(stored: &mut Value, wanted: &Value) {
    if wanted.pointer("/spec/storageClassName").is_none()
        && let Some(spec) = stored.get_mut("spec").and_then(Value::as_object_mut)
    {
        spec.remove("storageClassName");
    }
    PvcMetadata::default().apply_to_pvc(stored);
    deep_merge(stored, wanted);
}

fn deep_merge(stored: &mut Value, wanted: &Value) {
    match (stored, wanted) {
        (Value::Object(stored), Value::Object(wanted)) => {
            for (field, wanted) in wanted {
                deep_merge(stored.entry(field.clone()).or_insert(Value::Null), wanted);
            }
        }
        (stored, wanted) => *stored = wanted.clone(),
    }
}

/// Blocks the plan if an immutable field cannot be changed even by recreating the object. Reports the first such field.
pub fn block_refused_change(key: &ObjectKey, unchangeable: &[Unchangeable]) -> Option<Blocked> {
    let (field, why) = unchangeable.iter().find_map(|field| match field.fallback {
        UpdateFallback::Refuse(why) => Some((field, why)),
        UpdateFallback::AroundPods | UpdateFallback::Recreate => None,
    })?;
    let Unchangeable { path, before, after, fallback: _ } = field;
    let reason = format!("`{path}` of `{key}` can never change: {why}");
    let help = "restore the old value, or create another stack and move the data";
    let facts = [Fact::new("you want", display_value(after)), Fact::new("now", display_value(before))];
    Some(Blocked::because(Code::Immutable, reason, help).with_facts(facts))
}

/// Summarizes the changes for a step title, as in `storage size 8Gi -> 16Gi`.
pub fn summary(unchangeable: &[Unchangeable]) -> String {
    let describe = |field: &Unchangeable| {
        let name = display_field_name(&field.path);
        let is_scalar = |value: &Option<Value>| {
            value.as_ref().is_none_or(|value| !value.is_object() && !value.is_array())
        };
        if is_scalar(&field.before) && is_scalar(&field.after) {
            format!("{name} {} -> {}", display_value(&field.before), display_value(&field.after))
        } else {
            name
        }
    };
    unchangeable.iter().map(describe).collect::<Vec<_>>().join(", ")
}

fn display_value(value: &Option<Value>) -> String {
    value.as_ref().map_or_else(|| "none".to_owned(), words)
}

fn display_field_name(path: &str) -> String {
    let template_field =
        path.strip_prefix("spec.volumeClaimTemplates[").and_then(|rest| rest.split_once("]."));
    match template_field.map(|(_, rest)| rest) {
        Some("spec.resources.requests.storage") => "storage size".to_owned(),
        Some("spec.storageClassName") => "storage class".to_owned(),
        Some(rest) => format!("{rest} of PVCs"),
        None => path.trim_start_matches("spec.").to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn object(kind: Kind, body: Value) -> Object {
        Object { key: ObjectKey::new(kind, "ns", "orders"), body }
    }

    fn stateful_set(size: &str, more: Value) -> Object {
        let mut pvc = json!({ "metadata": { "name": "data" }, "spec": { "resources": { "requests": { "storage": size } } } });
        pvc["status"] = more["status"].clone();
        let mut spec = json!({ "serviceName": "orders-peer", "podManagementPolicy": "Parallel", "volumeClaimTemplates": [pvc] });
        if let (Some(spec), Some(more)) = (spec.as_object_mut(), more["spec"].as_object()) {
            spec.extend(more.clone());
        }
        object(Kind::StatefulSet, json!({ "spec": spec }))
    }

    #[test]
    fn pvc_template_comparison_ignores_notation_and_server_fields() {
        let live = stateful_set("8192Mi", json!({ "status": { "phase": "Pending" } }));
        let same = stateful_set("8Gi", json!({}));
        assert_eq!(immutable_differences(&same, &live), Vec::new());
        // The API server would treat `8Gi` instead of `8192Mi` as a change.
        let sent = &with_live_immutable_fields(&same, &live).body["spec"]["volumeClaimTemplates"];
        assert_eq!(*sent, live.body["spec"]["volumeClaimTemplates"]);
        assert_eq!(
            with_live_immutable_fields(
                &same,
                &stateful_set("8Gi", json!({ "status": { "phase": "Pending" } }))
            ),
            same
        );
        let grown = stateful_set("16Gi", json!({}));
        let found = immutable_differences(&grown, &live);
        assert_eq!(summary(&found), "storage size 8Gi -> 16Gi");
        assert_eq!(found[0].fallback, UpdateFallback::AroundPods);
        assert_eq!(
            with_live_immutable_fields(&grown, &live).body["spec"]["volumeClaimTemplates"],
            live.body["spec"]["volumeClaimTemplates"]
        );
    }

    #[test]
    fn removing_the_storage_class_is_a_change() {
        let wanted = stateful_set("8Gi", json!({}));
        let mut live = wanted.clone();
        live.body["spec"]["volumeClaimTemplates"][0]["spec"]["storageClassName"] = json!("fast");
        assert_eq!(summary(&immutable_differences(&wanted, &live)), "storage class fast -> none");
    }

    #[test]
    fn changing_the_service_name_or_pvc_name_is_blocked() {
        let wanted = stateful_set("8Gi", json!({}));
        let live = stateful_set("8Gi", json!({ "spec": { "serviceName": "other" } }));
        let blocked = block_refused_change(&wanted.key, &immutable_differences(&wanted, &live)).unwrap();
        assert!(
            blocked
                .reason
                .text()
                .starts_with("`spec.serviceName` of `StatefulSet/ns/orders` can never change"),
            "{blocked:?}"
        );
        assert_eq!(blocked.facts[1].text.text(), "other");
        let mut renamed = wanted.clone();
        renamed.body["spec"]["volumeClaimTemplates"][0]["metadata"]["name"] = json!("wal");
        assert!(block_refused_change(&wanted.key, &immutable_differences(&wanted, &renamed)).is_some());
    }

    #[test]
    fn switching_a_service_to_or_from_headless_is_detected() {
        let service = |spec: Value| object(Kind::Service, json!({ "spec": spec }));
        let headless = service(json!({ "clusterIP": "None" }));
        let plain = service(json!({ "clusterIP": "10.0.0.1" }));
        let wanted = service(json!({ "type": "ClusterIP" }));
        assert_eq!(immutable_differences(&wanted, &plain), Vec::new());
        assert_eq!(summary(&immutable_differences(&wanted, &headless)), "clusterIP None -> none");
        assert_eq!(summary(&immutable_differences(&headless, &plain)), "clusterIP 10.0.0.1 -> None");
    }

    #[test]
    fn changing_a_secret_type_is_detected() {
        let secret = |kind: &str| object(Kind::Secret, json!({ "type": kind }));
        assert_eq!(
            summary(&immutable_differences(&secret("Opaque"), &secret("kubernetes.io/tls"))),
            "type kubernetes.io/tls -> Opaque"
        );
        assert_eq!(immutable_differences(&secret("Opaque"), &secret("Opaque")), Vec::new());
    }
}
