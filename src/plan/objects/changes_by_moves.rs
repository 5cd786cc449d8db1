//! Adds the effects of membership steps ("moves") to the plan's list of object changes.
//!
//! Objects are dry-run with the live membership, so the results lack the changes that membership steps make later. This
//! module adds those changes to the results:
//!
//! ```text
//! live 3 replicas   dry run 3 replicas   last applied 5   ~ spec.replicas: 3 -> 5
//! ```

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::{
    between_moves::with_live_membership,
    immutable::{self, never_changes},
};
use crate::{
    desired::Desired,
    plan::{
        Action, Change, Confidence, IssueReason, Step, Verb,
        model::{
            change,
            defaults::Defaults,
            source::{self, ChangeSource, FieldChange, Sides},
        },
        trust::certificates,
    },
    value::object::{Kind, Object, ObjectKey},
    world::observed::Live,
};

/// Adds the changes that `steps` make to `changes`, and removes the affected objects from `unchanged`.
pub fn add_to_plan(
    desired: &Desired,
    live: &Live,
    steps: &[Step],
    changes: &mut Vec<Change>,
    unchanged: &mut Vec<ObjectKey>,
) {
    let defaults = Defaults::of(live.kubernetes.as_deref());
    for wanted in desired.objects() {
        let key = &wanted.key;
        let Some(found) =
            live.object(key).filter(|found| !immutable::is_recreated_on_adoption(wanted, found))
        else {
            continue;
        };
        if unchanged.contains(key)
            && let Some(note) = certificate_note(desired, steps, key)
        {
            let notes = vec![note];
            changes.push(Change { notes, ..empty_update(found) });
            unchanged.retain(|other_key| other_key != key);
            continue;
        }
        let dry_run_object = with_live_membership(desired, live, wanted);
        let Some(sent) = StepChanges::of(steps, &dry_run_object) else { continue };
        let planned = changes.iter().position(|change| change.key == *key);
        let base = planned.map_or_else(|| empty_update(found), |index| changes.remove(index));
        changes.push(sent.merge_into(base, found, defaults));
        unchanged.retain(|other_key| other_key != key);
    }
    let order: Vec<&ObjectKey> = desired.objects().into_iter().map(|object| &object.key).collect();
    changes.sort_by_key(|change| order.iter().position(|key| **key == change.key).unwrap_or(order.len()));
}

/// If a step issues a certificate into the Secret `key`, returns a note that describes it.
fn certificate_note(desired: &Desired, steps: &[Step], key: &ObjectKey) -> Option<String> {
    let secret = desired.secret(key)?;
    steps.iter().flat_map(|step| &step.actions).find_map(|action| match action {
        Action::Issue { object, .. } if object.key != *key => None,
        Action::Issue { reason: IssueReason::Rotation(name), .. } if secret.ca.is_none() => {
            Some(format!("trust only `{name}`"))
        }
        Action::Issue { reason, .. } => Some(certificates::describe_issuance(secret, reason)),
        _ => None,
    })
}

fn empty_update(found: &Object) -> Change {
    let before = Some(found.body.clone());
    let after = found.body.clone();
    Change { confidence: Confidence::Verified, before, after, ..Change::new(&found.key, Verb::Update) }
}

/// The differences between an object's dry-run body and the bodies that the steps apply.
struct StepChanges<'a> {
    /// The paths of the fields that differ in at least one step.
    paths: BTreeSet<String>,
    /// The values that still differ in the last apply, keyed by JSON pointer.
    last: BTreeMap<String, Value>,
    /// The full body of the last apply.
    body: &'a Value,
}

impl<'a> StepChanges<'a> {
    fn of(steps: &'a [Step], dry_run_object: &Object) -> Option<Self> {
        let actions = steps.iter().flat_map(|step| &step.actions);
        let bodies = actions.filter_map(|action| match action {
            Action::Apply { object, .. } if object.key == dry_run_object.key => Some(&object.body),
            _ => None,
        });
        let bodies: Vec<&Value> = bodies.collect();
        let kind = dry_run_object.key.kind;
        let differing = |body: &Value| {
            let all = change::differences(&dry_run_object.body, body).into_iter();
            // Skip immutable fields. The change that recreates the object reports them.
            all.filter(|difference| !never_changes(kind, &difference.path)).collect::<Vec<_>>()
        };
        let paths: BTreeSet<String> =
            bodies.iter().flat_map(|body| differing(body)).map(|difference| difference.path).collect();
        let body = *bodies.last()?;
        let last = differing(body).into_iter().filter_map(|difference| difference.after);
        let last = last.map(|part| (part.pointer, part.value)).collect();
        (!paths.is_empty()).then_some(StepChanges { paths, last, body })
    }

    /// Merges these differences into the change that the dry run predicted.
    fn merge_into(self, base: Change, found: &Object, defaults: Defaults) -> Change {
        let StepChanges { paths, last, body } = self;
        // If the PodDisruptionBudget is only raised temporarily, the dry run still describes its final state.
        let is_budget = base.key.kind == Kind::PodDisruptionBudget;
        let confidence = if is_budget && last.is_empty() { base.confidence } else { Confidence::Predicted };
        let mut after = base.after;
        for (pointer, value) in last {
            if let Some(field) = after.pointer_mut(&pointer) {
                *field = value;
            }
        }
        let sides = Sides { kind: base.key.kind, before: &found.body, after: &after, sent: body, defaults };
        let is_changed_by_steps = |path: &String| paths.contains(path);
        let mut fields = base.fields;
        fields.retain(|field| !is_changed_by_steps(&field.path));
        let moved = source::differences(&sides).into_iter().filter(|field| is_changed_by_steps(&field.path));
        fields.extend(moved.map(|field| FieldChange { source: ChangeSource::Stack, ..field }));
        fields.sort_by(|a, b| a.path.cmp(&b.path));
        let mut notes = base.notes;
        if fields.is_empty() || is_budget {
            notes.push(temporary_change_note(base.key.kind).to_owned());
        }
        Change { after, wanted: body.clone(), fields, notes, confidence, ..base }
    }
}

/// Describes a temporary change that the field diff does not show.
fn temporary_change_note(kind: Kind) -> &'static str {
    match kind {
        Kind::ConfigMap => {
            "changes temporarily to let one member join at a time, and is sealed again after each join"
        }
        Kind::PodDisruptionBudget => "allows fewer evictions while members are being removed",
        _ => "changes during the run, but ends up as it is now",
    }
}
