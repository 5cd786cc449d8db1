//! Removes a foreign field: one that other field managers have set, and that the stack does not set.
//!
//! The plan names the managers that lose the field. If a further manager has set the field since, the run halts,
//! because nobody has approved taking it from that manager.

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
    /// This manager, which the plan does not name, sets the field or a part of it too.
    OfOthers(String),
}

impl<W: World> Run<'_, W> {
    /// Removes a field that these managers set. Does nothing if none of them sets it any more. Fails if the object
    /// is gone or was recreated, or if a further manager sets the field.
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

/// Looks for `field`, as a plan shows it, among the fields that `managers` own in the live object.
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
        // It was already removed, or another manager sets it now.
        assert_eq!(found(noted_by(&["helm"], json!({})), &["helm"]), Err(None));
        assert_eq!(found(noted_by(&["painter"], note.clone()), &["helm"]), Err(None));
        // Another manager sets it too.
        let other = Err(Some("painter".to_owned()));
        assert_eq!(found(noted_by(&["helm", "painter"], note), &["helm"]), other);
    }
}
