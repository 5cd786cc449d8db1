//! Fields that the API server never changes once an object exists, and what to do
//! instead.
//!
//! The server does not say which field it refuses: it names all of `spec`, and a Service
//! that was made headless silently stays so. So each field is compared here, before the
//! server is asked.
//!
//! ```text
//! StatefulSet  spec.volumeClaimTemplates, spec.podManagementPolicy   recreated around its pods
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
        model::change::{self, Difference, Part},
    },
    value::{
        claim_metadata::ClaimMetadata,
        field::{Path, is_in, owners_where},
        object::{Kind, Object, ObjectKey, words},
        quantity::Quantity,
    },
};

/// What to do instead of a change in place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WayOut {
    /// Delete the StatefulSet but not its pods; the new one adopts them.
    AroundPods,
    /// Delete the object and create it again.
    Recreate,
    /// Nothing can be done; this is why.
    Refuse(&'static str),
}

/// An immutable field that differs.
#[derive(Clone, Debug, PartialEq)]
pub struct Unchangeable {
    /// Where it is.
    pub path: String,
    /// The value now.
    pub before: Option<Value>,
    /// The wanted one.
    pub after: Option<Value>,
    /// What to do instead.
    pub way: WayOut,
}

/// The immutable fields of a StatefulSet.
const OF_A_STATEFUL_SET: [(&str, WayOut); 4] = [
    ("volumeClaimTemplates", WayOut::AroundPods),
    ("podManagementPolicy", WayOut::AroundPods),
    (
        "serviceName",
        WayOut::Refuse(
            "its pods keep the addresses that etcd knows them by, and new pods would get \
                        different ones",
        ),
    ),
    ("selector", WayOut::Refuse("its pods do not match the new one, and would be orphaned")),
];

/// Every immutable field that differs from the wanted object.
pub fn unchangeable(wanted: &Object, live: &Object) -> Vec<Unchangeable> {
    match wanted.key.kind {
        Kind::StatefulSet => {
            OF_A_STATEFUL_SET.iter().flat_map(|row| stateful_set_fields(wanted, live, *row)).collect()
        }
        Kind::Service => headless(wanted, live).into_iter().collect(),
        Kind::Secret => other_type(wanted, live).into_iter().collect(),
        _ => Vec::new(),
    }
}

/// Whether a field can never change, so that the object must be recreated.
pub fn never_changes(kind: Kind, path: &str) -> bool {
    match kind {
        Kind::StatefulSet => OF_A_STATEFUL_SET.iter().any(|(field, _)| is_in(path, &format!("spec.{field}"))),
        Kind::Service => is_in(path, "spec.clusterIP"),
        Kind::Secret => is_in(path, "type"),
        _ => false,
    }
}

/// Whether another object takes this one's place without its pods restarting, so that the
/// API server cannot be asked about a change: another tool made it.
pub fn is_replaced(wanted: &Object, live: &Object) -> bool {
    let is_theirs = wanted.key.kind == Kind::StatefulSet && live.label(STACK_LABEL).is_none();
    is_theirs && !unchangeable(wanted, live).is_empty()
}

fn stateful_set_fields(wanted: &Object, live: &Object, (field, way): (&str, WayOut)) -> Vec<Unchangeable> {
    // The pods of another tool are read by the new selector.
    let way = if field == "selector" && live.label(STACK_LABEL).is_none() { WayOut::AroundPods } else { way };
    let part =
        |object: &Object| plain(object.body.pointer(&format!("/spec/{field}")).cloned().unwrap_or_default());
    let (mut before, mut after) = (part(live), part(wanted));
    // Unlike what admission adds, these also differ if the stack file no longer has them.
    let [had, has] = [&mut before, &mut after].map(|claims| {
        let claim = claims.get_mut(0)?;
        let metadata = ClaimMetadata::of(claim);
        ClaimMetadata::default().put_on(claim);
        Some((claim["metadata"]["name"].as_str()?.to_owned(), metadata))
    });
    let relabelled =
        had.zip(has).filter(|(had, has)| had.1 != has.1).map(|((name, had), (_, has))| Unchangeable {
            path: format!("spec.{field}[{name}].metadata"),
            before: Some(json!(had)),
            after: Some(json!(has)),
            way,
        });
    let had_none = live.label(STACK_LABEL).is_none() && before.is_null();
    let way = match () {
        () if had_none || same_names(field, &before, &after) => way,
        () if before.is_null() || after.is_null() => OTHER_STORAGE,
        () => OTHER_CLAIMS,
    };
    let place = |value: Value| json!({ "spec": { field: value } });
    let same_claims = way == WayOut::AroundPods;
    change::differences(&place(before), &place(after))
        .into_iter()
        .filter(|one| one.after.is_some() || !same_claims || one.path.ends_with(CLASS))
        // Earlier releases set no annotations there. That is no reason to recreate the StatefulSet:
        // each of its claims is annotated instead.
        .filter(|one| !same_claims || !one.path.contains("].metadata.annotations"))
        .map(|Difference { path, before, after }| {
            let value = |part: Option<Part>| part.map(|part| part.value);
            Unchangeable { path, before: value(before), after: value(after), way }
        })
        .chain(relabelled)
        .collect()
}

/// The one field of a claim template that a stack file may leave out. Anything else next
/// to the wanted fields was added by admission, which would add it again.
const CLASS: &str = ".spec.storageClassName";

/// Pods find their claims by the name of the template.
const OTHER_CLAIMS: WayOut =
    WayOut::Refuse("its pods use the PVCs with these names, and could not be adopted with other names");

/// Volumes on one side, and pods that hold their data themselves on the other.
const OTHER_STORAGE: WayOut = WayOut::Refuse("the members would start without their data");

fn same_names(field: &str, before: &Value, after: &Value) -> bool {
    let names = |value: &Value| -> Vec<Value> {
        value.as_array().into_iter().flatten().map(|claim| claim["metadata"]["name"].clone()).collect()
    };
    field != "volumeClaimTemplates" || names(before) == names(after)
}

/// Claim templates without what the server fills in, and with each size in its canonical
/// spelling.
fn plain(value: Value) -> Value {
    let mut value = bare(value);
    for claim in value.as_array_mut().into_iter().flatten() {
        if let Some(size) = claim.pointer_mut("/spec/resources/requests/storage")
            && let Some(parsed) = size.as_str().and_then(|text| text.parse::<Quantity>().ok())
        {
            *size = json!(parsed.to_string());
        }
    }
    value
}

/// Claim templates without what the server fills in.
fn bare(mut value: Value) -> Value {
    for claim in value.as_array_mut().into_iter().flatten() {
        if let Some(fields) = claim.as_object_mut() {
            fields.remove("status");
        }
        if let Some(metadata) = claim.get_mut("metadata").and_then(Value::as_object_mut) {
            metadata.remove("creationTimestamp");
        }
    }
    value
}

/// Leaving `clusterIP` out of an apply changes nothing, so to the server a Service that
/// was made headless by hand looks as wanted.
fn headless(wanted: &Object, live: &Object) -> Option<Unchangeable> {
    let address = |object: &Object| object.body.pointer("/spec/clusterIP").cloned();
    let is_headless = |object: &Object| address(object) == Some(json!("None"));
    let is_elsewhere = live.body.pointer("/spec/type") == Some(&json!("ExternalName"));
    (is_headless(wanted) != is_headless(live) && !is_elsewhere).then(|| Unchangeable {
        path: "spec.clusterIP".to_owned(),
        before: address(live),
        after: address(wanted),
        way: WayOut::Recreate,
    })
}

fn other_type(wanted: &Object, live: &Object) -> Option<Unchangeable> {
    let (before, after) = (Some(live.body.get("type")?.clone()), Some(wanted.body.get("type")?.clone()));
    (before != after).then(|| Unchangeable { path: "type".to_owned(), before, after, way: WayOut::Recreate })
}

/// A Secret whose values can never change, nor can `immutable` itself.
/// <https://kubernetes.io/docs/concepts/configuration/secret/#secret-immutable>
pub fn frozen(live: &Object) -> Option<Unchangeable> {
    let frozen = live.body.get("immutable").filter(|frozen| **frozen == json!(true))?;
    let before = Some(frozen.clone());
    Some(Unchangeable { path: "immutable".to_owned(), before, after: None, way: WayOut::Recreate })
}

/// The object with its immutable fields as they are live: what the API server can be
/// asked about. To the server, even another spelling is a change.
pub fn with_kept(object: &Object, live: &Object) -> Object {
    let mut asked = object.clone();
    if object.key.kind != Kind::StatefulSet {
        return asked;
    }
    for (field, _) in OF_A_STATEFUL_SET {
        let part = |object: &Object| object.body.pointer(&format!("/spec/{field}")).cloned();
        // The list is atomic, so even what the server adds to it would conflict with another owner.
        let path = Path::of(&["spec", field]);
        let is_shared = || {
            owners_where(&live.body, |owner| !owner.is_us()).iter().any(|owner| owner.fields.contains(&path))
        };
        let differs = |value: &Value| Some(bare(value.clone())) != part(object).map(bare);
        if let Some(value) = part(live).filter(|value| differs(value) || is_shared()) {
            asked.body["spec"][field] = value;
        }
    }
    asked
}

/// The object that would be stored, with the immutable fields as wanted, plus what
/// admission adds to them.
pub fn without_kept(stored: &Value, wanted: &Object) -> Value {
    let mut after = stored.clone();
    for (field, _) in OF_A_STATEFUL_SET {
        let Some(value) = wanted.body.pointer(&format!("/spec/{field}")) else { continue };
        match (after["spec"][field].as_array_mut(), value.as_array()) {
            (Some(stored), Some(wanted)) if stored.len() == wanted.len() => {
                stored.iter_mut().zip(wanted).for_each(|(stored, wanted)| claim_as_wanted(stored, wanted));
            }
            _ => after["spec"][field] = value.clone(),
        }
    }
    after
}

fn claim_as_wanted(stored: &mut Value, wanted: &Value) {
    if wanted.pointer("/spec/storageClassName").is_none()
        && let Some(spec) = stored.get_mut("spec").and_then(Value::as_object_mut)
    {
        spec.remove("storageClassName");
    }
    ClaimMetadata::default().put_on(stored);
    overlay(stored, wanted);
}

fn overlay(stored: &mut Value, wanted: &Value) {
    match (stored, wanted) {
        (Value::Object(stored), Value::Object(wanted)) => {
            for (field, wanted) in wanted {
                overlay(stored.entry(field.clone()).or_insert(Value::Null), wanted);
            }
        }
        (stored, wanted) => *stored = wanted.clone(),
    }
}

/// Why an object cannot be as wanted, for the first field that forbids it.
pub fn refused(key: &ObjectKey, unchangeable: &[Unchangeable]) -> Option<Blocked> {
    let (one, why) = unchangeable.iter().find_map(|one| match one.way {
        WayOut::Refuse(why) => Some((one, why)),
        WayOut::AroundPods | WayOut::Recreate => None,
    })?;
    let Unchangeable { path, before, after, way: _ } = one;
    let reason = format!("`{path}` of `{key}` can never change: {why}");
    let help = "restore the old value, or create another stack and move the data";
    let facts = [Fact::new("you want", text(after)), Fact::new("now", text(before))];
    Some(Blocked::because(Code::Immutable, reason, help).with_facts(facts))
}

/// What changes, for the title of a step: `storage size 8Gi -> 16Gi`.
pub fn summary(unchangeable: &[Unchangeable]) -> String {
    let one = |one: &Unchangeable| {
        let name = named(&one.path);
        let simple = |value: &Option<Value>| {
            value.as_ref().is_none_or(|value| !value.is_object() && !value.is_array())
        };
        if simple(&one.before) && simple(&one.after) {
            format!("{name} {} -> {}", text(&one.before), text(&one.after))
        } else {
            name
        }
    };
    unchangeable.iter().map(one).collect::<Vec<_>>().join(", ")
}

fn text(value: &Option<Value>) -> String {
    value.as_ref().map_or_else(|| "none".to_owned(), words)
}

fn named(path: &str) -> String {
    let claim = path.strip_prefix("spec.volumeClaimTemplates[").and_then(|rest| rest.split_once("]."));
    match claim.map(|(_, rest)| rest) {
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
        let mut claim = json!({ "metadata": { "name": "data" }, "spec": { "resources": { "requests": { "storage": size } } } });
        claim["status"] = more["status"].clone();
        let mut spec = json!({ "serviceName": "orders-peer", "podManagementPolicy": "Parallel", "volumeClaimTemplates": [claim] });
        if let (Some(spec), Some(more)) = (spec.as_object_mut(), more["spec"].as_object()) {
            spec.extend(more.clone());
        }
        object(Kind::StatefulSet, json!({ "spec": spec }))
    }

    #[test]
    fn a_claim_template_differs_by_value_and_not_by_what_the_server_adds() {
        let live = stateful_set("8192Mi", json!({ "status": { "phase": "Pending" } }));
        let same = stateful_set("8Gi", json!({}));
        assert_eq!(unchangeable(&same, &live), Vec::new());
        // To the server, another spelling is a change.
        let sent = &with_kept(&same, &live).body["spec"]["volumeClaimTemplates"];
        assert_eq!(*sent, live.body["spec"]["volumeClaimTemplates"]);
        assert_eq!(with_kept(&same, &stateful_set("8Gi", json!({ "status": { "phase": "Pending" } }))), same);
        let grown = stateful_set("16Gi", json!({}));
        let found = unchangeable(&grown, &live);
        assert_eq!(summary(&found), "storage size 8Gi -> 16Gi");
        assert_eq!(found[0].way, WayOut::AroundPods);
        assert_eq!(
            with_kept(&grown, &live).body["spec"]["volumeClaimTemplates"],
            live.body["spec"]["volumeClaimTemplates"]
        );
    }

    #[test]
    fn a_class_that_the_file_no_longer_names_differs_too() {
        let wanted = stateful_set("8Gi", json!({}));
        let mut live = wanted.clone();
        live.body["spec"]["volumeClaimTemplates"][0]["spec"]["storageClassName"] = json!("fast");
        assert_eq!(summary(&unchangeable(&wanted, &live)), "storage class fast -> none");
    }

    #[test]
    fn what_pods_are_found_by_is_refused_with_the_reason() {
        let wanted = stateful_set("8Gi", json!({}));
        let live = stateful_set("8Gi", json!({ "spec": { "serviceName": "other" } }));
        let blocked = refused(&wanted.key, &unchangeable(&wanted, &live)).unwrap();
        assert!(
            blocked.reason.starts_with("`spec.serviceName` of `StatefulSet/ns/orders` can never change"),
            "{blocked:?}"
        );
        assert_eq!(blocked.facts[1].text, "other");
        let mut named = wanted.clone();
        named.body["spec"]["volumeClaimTemplates"][0]["metadata"]["name"] = json!("wal");
        assert!(refused(&wanted.key, &unchangeable(&wanted, &named)).is_some());
    }

    #[test]
    fn a_service_is_headless_or_not_for_ever() {
        let service = |spec: Value| object(Kind::Service, json!({ "spec": spec }));
        let (headless, plain) =
            (service(json!({ "clusterIP": "None" })), service(json!({ "clusterIP": "10.0.0.1" })));
        let wanted = service(json!({ "type": "ClusterIP" }));
        assert_eq!(unchangeable(&wanted, &plain), Vec::new());
        assert_eq!(summary(&unchangeable(&wanted, &headless)), "clusterIP None -> none");
        assert_eq!(summary(&unchangeable(&headless, &plain)), "clusterIP 10.0.0.1 -> None");
    }

    #[test]
    fn a_secret_keeps_its_type() {
        let secret = |kind: &str| object(Kind::Secret, json!({ "type": kind }));
        assert_eq!(
            summary(&unchangeable(&secret("Opaque"), &secret("kubernetes.io/tls"))),
            "type kubernetes.io/tls -> Opaque"
        );
        assert_eq!(unchangeable(&secret("Opaque"), &secret("Opaque")), Vec::new());
    }
}
