//! Removes a foreign field, meaning a field that is set by other field managers and not by the stack.
//!
//! The plan lists the managers that will lose the field. If another manager has set it since, the run fails, because
//! the user has not approved taking it from that manager.

use std::collections::BTreeSet;

use super::{Halt, Run, World, until::SOON};
use crate::value::{
    field::{self, OURS, Owner},
    object::{Object, ObjectKey},
    shell::{backquoted, inert},
};

/// What has happened to a field since the plan was made.
enum Found {
    /// The field is gone, or none of the planned managers sets it any more.
    Gone,
    /// The field still exists, at this JSON pointer.
    At(String),
    /// The named manager also owns all or part of the field, but is not listed in the plan.
    OfOthers(String),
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
        self.repeated(SOON, async |run| {
            let Some(live) = run.look(key).await? else {
                return Err(Halt::because(format!("`{key}` is gone")));
            };
            if live.uid() != Some(uid) {
                return Err(Halt::because(format!("`{key}` was recreated after the plan was made")));
            }
            let pointer = match find(&live, field, managers) {
                Found::Gone => return Ok(Ok(())),
                Found::At(pointer) => pointer,
                Found::OfOthers(manager) => {
                    return Err(Halt::because(format!(
                        "{} of `{key}` is now also set by {}",
                        backquoted(field),
                        inert(&manager)
                    )));
                }
            };
            let version = live.resource_version().unwrap_or_default();
            Ok(run.world.remove_at(key, uid, version, &pointer).await)
        })
        .await
    }
}

/// Looks up `field` among the fields that `managers` own in the live object. `field` is a path as printed in plans.
fn find(live: &Object, field: &str, managers: &BTreeSet<String>) -> Found {
    let owners = field::owners(&live.body);
    let named = |owner: &&Owner| managers.contains(&owner.manager);
    let paths = owners.iter().filter(named).flat_map(|owner| &owner.fields);
    let Some(path) = paths.into_iter().find(|path| path.is_shown_as(field)) else { return Found::Gone };
    let Some(pointer) = path.pointer(&live.body) else { return Found::Gone };
    let sets = |owner: &&Owner| owner.fields.iter().any(|owned| owned.is_within(path));
    let other_owner = owners.iter().filter(sets).find(|owner| owner.manager != OURS && !named(owner));
    other_owner.map_or(Found::At(pointer), |other_owner| Found::OfOthers(other_owner.manager.clone()))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::value::object::Kind;

    const FIELD: &str = "metadata.annotations.note";

    fn found(body: Value, managers: &[&str]) -> Result<String, Option<String>> {
        let object = Object { key: ObjectKey::new(Kind::Service, "ns", "orders"), body };
        match find(&object, FIELD, &managers.iter().map(|name| (*name).to_owned()).collect()) {
            Found::At(pointer) => Ok(pointer),
            Found::OfOthers(manager) => Err(Some(manager)),
            Found::Gone => Err(None),
        }
    }

    fn noted_by(managers: &[&str], annotations: Value) -> Value {
        let fields = json!({ "f:metadata": { "f:annotations": { "f:note": {} } } });
        let entry =
            |name: &&str| json!({ "manager": name, "operation": "Update", "fieldsV1": fields.clone() });
        let entries: Vec<Value> = managers.iter().map(entry).collect();
        json!({ "metadata": { "annotations": annotations, "managedFields": entries } })
    }

    #[test]
    fn a_field_is_removed_only_from_those_who_were_named_and_only_while_it_is_there() {
        let note = json!({ "note": "x" });
        let pointer = Ok("/metadata/annotations/note".to_owned());
        assert_eq!(found(noted_by(&["helm"], note.clone()), &["helm"]), pointer);
        assert_eq!(found(noted_by(&["helm", "painter"], note.clone()), &["helm", "painter"]), pointer);
        // The field was already removed, or now belongs to a different manager.
        assert_eq!(found(noted_by(&["helm"], json!({})), &["helm"]), Err(None));
        assert_eq!(found(noted_by(&["painter"], note.clone()), &["helm"]), Err(None));
        // A manager that is not in the plan shares the field.
        let other = Err(Some("painter".to_owned()));
        assert_eq!(found(noted_by(&["helm", "painter"], note), &["helm"]), other);
    }
}
