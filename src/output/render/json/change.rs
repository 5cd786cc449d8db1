//! Builds `resource_changes`, which describes the change to each object in the format of Terraform's JSON plan.

use std::{cell::OnceCell, collections::BTreeMap};

use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Map, Value, json};

use crate::{
    output::render::cost::{Deleted, restarts},
    plan::{
        self, Action, Change, ChangeSource, Confidence, FieldChange, FieldIndex, Plan, Verb, never_changes,
    },
    value::{
        field::{self, takeover::Predecessor},
        object::{Kind, Object, ObjectKey},
    },
};

/// A position in a stack file. Both numbers start at 1; columns count characters.
#[derive(Clone, Serialize, JsonSchema)]
pub struct Span {
    /// The file, as it was named on the command line.
    pub file: String,
    /// The line number.
    pub line: usize,
    /// The column number.
    pub column: usize,
}

/// The planned change to one Kubernetes object.
#[derive(Serialize, JsonSchema)]
pub struct ResourceChange {
    /// The object's kind, namespace and name, such as `StatefulSet/etcd-orders/orders`.
    pub address: String,
    /// Always `managed`, for compatibility with Terraform policies.
    #[schemars(extend("const" = "managed"))]
    pub mode: &'static str,
    /// A copy of `kind`, for compatibility with Terraform policies.
    #[serde(rename = "type")]
    pub resource_type: Kind,
    /// The object's `apiVersion`.
    pub api_version: String,
    /// The object's kind.
    pub kind: Kind,
    /// The object's namespace; null for a cluster-scoped object.
    pub namespace: Option<String>,
    /// The object's name.
    pub name: String,
    /// The object's UID; null if the object does not exist yet.
    pub uid: Option<String>,
    /// Whether `change.after` was verified by a dry run or is only predicted.
    pub confidence: Confidence,
    /// Whether this change restarts members.
    pub restart: Restart,
    /// The reason for the action, if Terraform has a name for it. Consumers must accept unknown values.
    pub action_reason: Option<&'static str>,
    /// The actions, and the object's state before and after them.
    pub change: Diff,
    /// The fields that the plan takes from other field managers.
    pub forces: Vec<Taken>,
    /// The object's previous field managers; null unless the plan adopts the object.
    pub adopting: Option<Vec<From>>,
    /// Human-readable notes about the change.
    pub notes: Vec<String>,
    /// The SHA-256 of the object before and after the change, which is an input to the plan's digest.
    pub digest: Option<String>,
}

/// Whether members restart.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Restart {
    /// Members restart one at a time.
    Rolling,
    /// No member restarts.
    None,
}

/// The actions on an object, and its state before and after them.
#[derive(Serialize, JsonSchema)]
pub struct Diff {
    /// Exactly as in Terraform: `["create"]`, `["update"]`, `["delete"]`,
    /// `["delete","create"]`, `["forget"]`, `["no-op"]`.
    #[schemars(extend("enum" = [["create"], ["update"], ["delete"], ["delete", "create"], ["forget"], ["no-op"]]))]
    pub actions: &'static [&'static str],
    /// The current object, without its status and server-maintained metadata; null if the object does not exist yet
    /// or none of its `fields` differ.
    pub before: Value,
    /// The object after the change; null if it is deleted or unchanged.
    pub after: Value,
    /// Marks with `true` the values in `after` that are only known once the plan is applied.
    pub after_unknown: Value,
    /// Marks with `true` the values in `before` that are secret. Plans never contain those values.
    pub before_sensitive: Value,
    /// Marks with `true` the values in `after` that are secret.
    pub after_sensitive: Value,
    /// The fields that force the object to be recreated.
    pub replace_paths: Vec<Vec<Value>>,
    /// The changed fields. For a new object, only the fields that admission control adds are listed.
    pub fields: Vec<Field>,
}

/// A changed field.
#[derive(Serialize, JsonSchema)]
pub struct Field {
    /// The human-readable field path, such as `spec.ports[client].port`.
    pub field: String,
    /// The field path as a list of keys. A list item appears as an object with its identifying values, and a
    /// command-line argument as an object with its flag.
    pub path: Vec<Value>,
    /// The current value; null if there is none.
    pub before: Option<Value>,
    /// The new value; null if the field is removed.
    pub after: Option<Value>,
    /// Where the change comes from.
    pub source: ChangeSource,
    /// The stack file key that causes the change, if known.
    pub key: Option<String>,
    /// The position of `key` in the stack file.
    pub span: Option<Span>,
}

/// A field that is taken from another manager.
#[derive(Serialize, JsonSchema)]
pub struct Taken {
    /// The field, as the API server shows it in a conflict.
    pub field: String,
    /// The field manager that loses ownership of the field.
    pub manager: String,
}

/// A previous field manager of an adopted object.
#[derive(Serialize, JsonSchema)]
pub struct From {
    /// The field manager.
    pub from_manager: String,
    /// `Apply` or `Update`.
    pub operation: String,
    /// The fields that this manager set.
    pub fields: Vec<String>,
}

/// Lists the changed objects, then the PVCs whose data is deleted, then the unchanged objects.
pub fn list_resource_changes(plan: &Plan, deleted: &[Deleted]) -> Vec<ResourceChange> {
    let changed = plan.changes.iter().map(|change| changed_resource(plan, change));
    let deleted_pvcs = deleted.iter().map(|pvc| deleted_pvc_resource(plan, pvc));
    let unchanged = plan.unchanged.iter().map(|key| match super::stepwise::last_applied(plan, key) {
        Some(object) if plan.basis.semantics <= FIRST_RELEASE_SEMANTICS => {
            legacy_update_resource(plan, object)
        }
        _ => base_resource(plan, key, diff_without_content(key, NO_OP)),
    });
    changed.chain(deleted_pvcs).chain(unchanged).collect()
}

/// The value of `basis.semantics` in plans saved by the first release.
const FIRST_RELEASE_SEMANTICS: u32 = 4;

/// Builds an `update` entry for an object that a step applies but that the plan lists as unchanged. Plans saved by
/// the first release contain such objects.
fn legacy_update_resource(plan: &Plan, object: &Object) -> ResourceChange {
    let key = &object.key;
    let diff = Diff {
        after: sanitized_body(key.kind, &object.body),
        ..diff_without_content(key, terraform_actions(Verb::Update))
    };
    ResourceChange {
        confidence: Confidence::Predicted,
        notes: vec!["changed step by step, as members come and go".to_owned()],
        ..base_resource(plan, key, diff)
    }
}

pub(super) const NO_OP: &[&str] = &["no-op"];
const RECREATE: &[&str] = &["delete", "create"];

/// Translates a verb to Terraform's `actions` list.
pub(super) fn terraform_actions(verb: Verb) -> &'static [&'static str] {
    match verb {
        Verb::Create => &["create"],
        Verb::Update | Verb::Adopt => &["update"],
        Verb::Recreate => RECREATE,
        Verb::Delete => &["delete"],
        Verb::Release => &["forget"],
    }
}

/// Builds an entry from an object's key and diff, with defaults that the caller can override.
fn base_resource(plan: &Plan, key: &ObjectKey, change: Diff) -> ResourceChange {
    ResourceChange {
        address: key.to_string(),
        mode: "managed",
        resource_type: key.kind,
        api_version: key.kind.api_version(),
        kind: key.kind,
        namespace: key.namespace.clone(),
        name: key.name.clone(),
        uid: plan.inventory.uid(key).map(str::to_owned),
        confidence: Confidence::Verified,
        restart: Restart::None,
        action_reason: None,
        change,
        forces: Vec::new(),
        adopting: None,
        notes: Vec::new(),
        digest: plan.basis.objects.get(key).cloned(),
    }
}

/// Builds a diff that lists the actions but omits the object's content.
fn diff_without_content(key: &ObjectKey, actions: &'static [&'static str]) -> Diff {
    Diff {
        actions,
        before: Value::Null,
        after: Value::Null,
        after_unknown: json!({}),
        before_sensitive: sensitivity_marker(key),
        after_sensitive: sensitivity_marker(key),
        replace_paths: Vec::new(),
        fields: Vec::new(),
    }
}

fn changed_resource(plan: &Plan, change: &Change) -> ResourceChange {
    let key = &change.key;
    let uid = change.before.as_ref().and_then(|body| body.pointer("/metadata/uid")).and_then(Value::as_str);
    let base = base_resource(plan, key, diff(plan, change));
    ResourceChange {
        uid: uid.map(str::to_owned).or(base.uid.clone()),
        confidence: change.confidence,
        restart: if restarts(plan, change) { Restart::Rolling } else { Restart::None },
        action_reason: match change.verb {
            Verb::Recreate => Some("replace_because_cannot_update"),
            Verb::Delete if plan.resolved_intent.end.is_none() => Some("delete_because_no_resource_config"),
            _ => None,
        },
        forces: taken_fields(plan, key),
        adopting: previous_managers(change),
        notes: change.notes.clone(),
        ..base
    }
}

fn diff(plan: &Plan, change: &Change) -> Diff {
    let Change { key, verb, before, after, fields, .. } = change;
    let paths = PathSplitter::of(change);
    let field = |changed: &FieldChange| field_entry(key.kind, changed, &paths);
    let immutable =
        fields.iter().filter(|changed| *verb == Verb::Recreate && never_changes(key.kind, &changed.path));
    Diff {
        actions: terraform_actions(*verb),
        before: before.as_ref().map_or(Value::Null, |body| sanitized_body(key.kind, body)),
        after: if after.is_null() { Value::Null } else { sanitized_body(key.kind, after) },
        after_unknown: plan::unknown(plan, key),
        before_sensitive: if before.is_some() { sensitivity_marker(key) } else { json!(false) },
        after_sensitive: if after.is_null() { json!(false) } else { sensitivity_marker(key) },
        replace_paths: immutable.map(|changed| paths.split(&changed.path)).collect(),
        fields: fields.iter().map(field).collect(),
    }
}

fn field_entry(kind: Kind, changed: &FieldChange, paths: &PathSplitter<'_>) -> Field {
    let FieldChange { path: field, before, after, source } = changed;
    let is_masked = is_secret_value_field(kind, field);
    let value = |value: &Option<Value>| {
        value.as_ref().map(|value| if is_masked { secret_placeholder() } else { value.clone() })
    };
    Field {
        field: field.clone(),
        path: paths.split(field),
        before: value(before),
        after: value(after),
        source: *source,
        key: None,
        span: None,
    }
}

/// Splits the paths of one object's changed fields into keys.
struct PathSplitter<'a> {
    /// The object after the change, and before it.
    bodies: Vec<(&'a Value, OnceCell<FieldIndex<'a>>)>,
    /// The fields in `managedFields`, by the API server's notation for conflicts.
    owned: OnceCell<BTreeMap<String, field::Path>>,
}

impl<'a> PathSplitter<'a> {
    fn of(change: &'a Change) -> Self {
        let bodies = [Some(&change.after), change.before.as_ref()].into_iter().flatten();
        PathSplitter { bodies: bodies.map(|body| (body, OnceCell::new())).collect(), owned: OnceCell::new() }
    }

    /// `field` may identify list items by name, or use the API server's notation for conflicts. A path that cannot be
    /// resolved is returned as a single key.
    fn split(&self, field: &str) -> Vec<Value> {
        let mut indexes = self.bodies.iter().map(|(body, index)| index.get_or_init(|| FieldIndex::of(body)));
        if let Some(keys) = indexes.find_map(|index| index.keys(field)) {
            return keys.to_vec();
        }
        let owned = self.owned.get_or_init(|| {
            let owners = self.bodies.iter().flat_map(|(body, _)| field::owners(body));
            owners.flat_map(|owner| owner.fields).map(|path| (path.to_string(), path)).collect()
        });
        let path = owned.get(field.strip_prefix('.').unwrap_or(field));
        path.map_or_else(|| vec![json!(field)], field::Path::keys)
    }
}

/// Returns an object's body without its status and server-maintained metadata.
///
/// A Secret's values should already have been removed. As a precaution, any remaining values are masked.
fn sanitized_body(kind: Kind, body: &Value) -> Value {
    let mut body = plan::stable(body);
    if kind != Kind::Secret {
        return body;
    }
    for field in SECRET_VALUE_FIELDS {
        let values = body.get_mut(field).and_then(Value::as_object_mut);
        values.into_iter().flat_map(Map::values_mut).for_each(|value| *value = secret_placeholder());
    }
    body
}

/// The fields that hold a Secret's values.
const SECRET_VALUE_FIELDS: [&str; 2] = ["data", "stringData"];

fn is_secret_value_field(kind: Kind, field: &str) -> bool {
    kind == Kind::Secret && SECRET_VALUE_FIELDS.iter().any(|secret| field.starts_with(secret))
}

/// Returns the placeholder for a secret value.
fn secret_placeholder() -> Value {
    json!({ "$sensitive": true })
}

/// Returns the value for `before_sensitive` or `after_sensitive`, which marks a Secret's data as sensitive.
fn sensitivity_marker(key: &ObjectKey) -> Value {
    if key.kind == Kind::Secret { json!({ "data": true }) } else { json!(false) }
}

/// Lists the object's fields that the plan takes from other field managers.
fn taken_fields(plan: &Plan, key: &ObjectKey) -> Vec<Taken> {
    let taken = plan::forces(plan, key).into_iter();
    taken.map(|taken| Taken { field: taken.field, manager: taken.manager }).collect()
}

/// Returns the previous field managers of an adopted object, or `None` if the change is not an adoption.
fn previous_managers(change: &Change) -> Option<Vec<From>> {
    let convert = |previous: &Predecessor| From {
        from_manager: previous.manager.clone(),
        operation: previous.operation.clone(),
        fields: previous.fields.clone(),
    };
    (change.verb == Verb::Adopt).then(|| change.adopting.iter().map(convert).collect())
}

/// Builds the entry for a PVC whose data is deleted.
fn deleted_pvc_resource(plan: &Plan, pvc: &Deleted) -> ResourceChange {
    let Deleted { key, recreated } = pvc;
    let actions: &[&str] = if *recreated { RECREATE } else { &["delete"] };
    let uid = plan.steps.iter().flat_map(|step| &step.actions).find_map(|action| match action {
        Action::DeletePvc { pvc, uid, .. } | Action::DiscardBootstrapPvc { pvc, uid, .. }
            if *pvc == key.name =>
        {
            Some(uid.clone())
        }
        _ => None,
    });
    ResourceChange {
        uid,
        confidence: Confidence::Predicted,
        notes: vec!["its data will be deleted".to_owned()],
        ..base_resource(plan, key, diff_without_content(key, actions))
    }
}
