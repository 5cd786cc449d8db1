//! Removes a foreign field, meaning a field that is set by other field managers and not by the stack.
//!
//! The plan lists the managers that will lose the field. If another manager has set it since, the run fails, because
//! the user has not approved taking it from that manager.

use std::collections::BTreeSet;

use super::{Halt, Run, World, until::SOON};
use crate::value::{
    field::{self, OURS, Owner},
    object::{Object, ObjectKey},
};

/// What has happened to a field since the plan was made.
enum FieldState {
    /// The field is gone, or none of the planned managers sets it any more.
    Gone,
    /// The field still exists, at this JSON pointer.
    At(String),
    /// The named manager also owns all or part of the field, but is not listed in the plan.
    AlsoOwnedBy(String),
}

impl<W: World> Run<'_, W> {
    /// Removes a field owned by `managers`. Does nothing if none of them still owns it. Fails if the object was
    /// deleted or recreated, or if another manager also owns the field.
    pub(super) async fn remove_field(
        &mut self,
        key: &ObjectKey,
        uid: &str,
        field: &str,
        managers: &BTreeSet<String>,
    ) -> Result<(), Halt> {
        self.retry_transient_failures(SOON, async |run| {
            let live = run.read_planned_object(key, uid).await?;
            let pointer = match find_field_state(&live, field, managers) {
                FieldState::Gone => return Ok(Ok(())),
                FieldState::At(pointer) => pointer,
                FieldState::AlsoOwnedBy(manager) => {
                    return Err(Halt::because(format!("`{field}` of `{key}` is now also set by {manager}")));
                }
            };
            let version = live.resource_version().unwrap_or_default();
            Ok(run.world.remove_at(key, uid, version, &pointer).await)
        })
        .await
    }
}

/// Looks up `field` among the fields that `managers` own in the live object. `field` is a path as printed in plans.
fn find_field_state(live: &Object, field: &str, managers: &BTreeSet<String>) -> FieldState {
    let owners = field::owners(&live.body);
    let is_planned = |owner: &&Owner| managers.contains(&owner.manager);
    let paths = owners.iter().filter(is_planned).flat_map(|owner| &owner.fields);
    let Some(path) = paths.into_iter().find(|path| path.is_shown_as(field)) else { return FieldState::Gone };
    let Some(pointer) = path.pointer(&live.body) else { return FieldState::Gone };
    let owns_field = |owner: &&Owner| owner.fields.iter().any(|owned| owned.is_within(path));
    let other_owner =
        owners.iter().filter(owns_field).find(|owner| owner.manager != OURS && !is_planned(owner));
    other_owner
        .map_or(FieldState::At(pointer), |other_owner| FieldState::AlsoOwnedBy(other_owner.manager.clone()))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::value::object::Kind;

    const FIELD: &str = "metadata.annotations.note";

    fn find_field_pointer(body: Value, managers: &[&str]) -> Result<String, Option<String>> {
        let object = Object { key: ObjectKey::new(Kind::Service, "ns", "orders"), body };
        match find_field_state(&object, FIELD, &managers.iter().map(|name| (*name).to_owned()).collect()) {
            FieldState::At(pointer) => Ok(pointer),
            FieldState::AlsoOwnedBy(manager) => Err(Some(manager)),
            FieldState::Gone => Err(None),
        }
    }

    fn annotated_by(managers: &[&str], annotations: Value) -> Value {
        let fields = json!({ "f:metadata": { "f:annotations": { "f:note": {} } } });
        let entry =
            |name: &&str| json!({ "manager": name, "operation": "Update", "fieldsV1": fields.clone() });
        let entries: Vec<Value> = managers.iter().map(entry).collect();
        json!({ "metadata": { "annotations": annotations, "managedFields": entries } })
    }

    #[test]
    fn field_is_removed_only_if_all_its_managers_are_in_the_plan() {
        let note = json!({ "note": "x" });
        let pointer = Ok("/metadata/annotations/note".to_owned());
        assert_eq!(find_field_pointer(annotated_by(&["helm"], note.clone()), &["helm"]), pointer);
        assert_eq!(
            find_field_pointer(annotated_by(&["helm", "painter"], note.clone()), &["helm", "painter"]),
            pointer
        );
        // The field was already removed, or now belongs to a different manager.
        assert_eq!(find_field_pointer(annotated_by(&["helm"], json!({})), &["helm"]), Err(None));
        assert_eq!(find_field_pointer(annotated_by(&["painter"], note.clone()), &["helm"]), Err(None));
        // A manager that is not in the plan shares the field.
        let other = Err(Some("painter".to_owned()));
        assert_eq!(find_field_pointer(annotated_by(&["helm", "painter"], note), &["helm"]), other);
    }
}
