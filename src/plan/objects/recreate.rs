//! Builds the plan's `Change` for an object that must be recreated.
//!
//! The dry run keeps the immutable fields at their live values, so that the API server can check all other fields. The
//! replacement object is never dry-run, and does not inherit the old object's foreign fields.

use serde_json::Value;

use super::{
    adjust,
    immutable::{self, Unchangeable},
};
use crate::{
    desired::{Desired, SecretRequest},
    plan::{
        Blocked, Change, ChangeSource, Code, FieldChange, IssueReason, Verb,
        model::{
            change,
            defaults::Defaults,
            source::{self, Sides},
        },
        trust::certificates::{self, Verdict},
    },
    value::{
        field::{self, Owned},
        object::{Kind, Object},
    },
    world::observed::Live,
};

/// Why and how an object is recreated.
#[derive(Clone, Debug, PartialEq)]
pub struct Recreated {
    /// A summary of the immutable fields that differ.
    pub what: String,
    /// Whether the object is updated in place before it is recreated, because mutable fields differ too.
    pub in_place: bool,
}

/// Returns the change to show in the plan, and how to recreate the object. `stored` is the dry-run result, in which the
/// immutable fields still have their live values.
pub fn change(
    wanted: &Object,
    live: &Object,
    stored: &Value,
    unchangeable: &[Unchangeable],
    defaults: Defaults,
) -> (Change, Recreated) {
    let around_pods = wanted.key.kind == Kind::StatefulSet;
    let is_replaced = immutable::is_recreated_on_adoption(wanted, live);
    let (after, fields) = if !around_pods {
        (wanted.body.clone(), unchangeable.iter().map(to_field_change).collect())
    } else if is_replaced {
        // Show no field diff for another tool's StatefulSet, because nearly every field would differ.
        (wanted.body.clone(), Vec::new())
    } else {
        // Predict the new StatefulSet, and compare it with the live StatefulSet.
        let mut after = immutable::with_desired_immutable_fields(stored, wanted);
        drop_foreign_fields(&mut after, live);
        let kind = wanted.key.kind;
        let before = &live.body;
        let sent = &wanted.body;
        let fields = source::differences(&Sides { kind, before, after: &after, sent, defaults });
        (after, fields)
    };
    let one = Change {
        before: Some(live.body.clone()),
        after,
        wanted: wanted.body.clone(),
        fields,
        notes: (!is_replaced).then(|| describe_impact(wanted)).into_iter().collect(),
        ..Change::new(&wanted.key, Verb::Recreate)
    };
    let in_place = around_pods && !is_replaced && !change::differences(&live.body, stored).is_empty();
    (one, Recreated { what: immutable::summary(unchangeable), in_place })
}

fn to_field_change(one: &Unchangeable) -> FieldChange {
    let Unchangeable { path, before, after, fallback: _ } = one.clone();
    FieldChange { path, before, after, source: ChangeSource::Stack }
}

/// Decides how to handle a certificate whose Secret must be recreated. A leaf certificate is issued again. A CA blocks
/// the plan, because its private key exists nowhere else.
pub fn certificate(secret: &SecretRequest, unchangeable: &[Unchangeable]) -> Verdict {
    let what = immutable::summary(unchangeable);
    if secret.ca.is_some() {
        return Verdict::Issue(IssueReason::Broken(format!("its Secret cannot be changed in place: {what}")));
    }
    Verdict::Stop(Blocked::because(
        Code::Immutable,
        format!(
            "`{}` would have to be recreated, but it holds the private key of a CA: {what}",
            secret.object.key
        ),
        "save the Secret's data, delete the Secret, and create it again with type `Opaque` and the same \
         labels and data",
    ))
}

/// Blocks the plan if recreating the object would lose something that others have set: extra entries in a Secret, or
/// fields that the stack file leaves to other managers.
pub fn recreation_blockers(
    desired: &Desired,
    live: &Live,
    found: &Object,
    unchangeable: &[Unchangeable],
) -> Vec<Blocked> {
    let key = &found.key;
    let what = immutable::summary(unchangeable);
    let held = certificates::describe_unrelated_keys(key, live).map(|others| {
        Blocked::because(
            Code::Immutable,
            format!("`{key}` would have to be recreated, but it also holds {others}"),
            "move everything that is not part of the certificate into another Secret, then plan again",
        )
    });
    let left =
        adjust::fields_left_to_others(desired, found).into_iter().map(|Owned { field, manager, .. }| {
            Blocked::because(
                Code::ToleratedField,
                format!(
                    "`{key}` would be recreated ({what}) and lose `{field}`. That field is listed under \
                 `[[ownership.tolerate]]` and is managed by {manager}"
                ),
                "put the field's current value into the stack file, remove the field from \
             `[[ownership.tolerate]]`, and apply. You can undo both edits afterwards",
            )
        });
    held.into_iter().chain(left).collect()
}

/// Describes how recreating the object affects members and clients.
fn describe_impact(wanted: &Object) -> String {
    match wanted.key.kind {
        Kind::Service if immutable::is_headless(wanted) => {
            "recreated: in the meantime members cannot find each other by name, but existing connections \
             stay open"
        }
        Kind::Service => "recreated: clients cannot connect in the meantime, and its IP address changes",
        Kind::Secret => {
            "deleted and issued again: a pod that starts in the meantime waits for the new Secret"
        }
        _ => "changes to immutable fields cannot be checked with a dry run",
    }
    .to_owned()
}

/// Removes the fields that only other managers own in `live` from the new object `after`. Keeps `spec.replicas`.
fn drop_foreign_fields(after: &mut Value, live: &Object) {
    let owners = field::owners(&live.body);
    let (ours, others): (Vec<_>, Vec<_>) = owners.iter().partition(|owner| owner.is_us());
    let is_ours = |path: &field::Path| ours.iter().any(|owner| owner.fields.contains(path));
    let of_the_spec = others.iter().filter(|owner| owner.subresource.as_deref() != Some("status"));
    let lost = of_the_spec.flat_map(|owner| &owner.fields).filter(|path| !is_ours(path));
    let replicas = field::Path::of(&["spec", "replicas"]);
    lost.filter(|path| !path.is_within(&replicas)).for_each(|path| path.remove(after));
}
