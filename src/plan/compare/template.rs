//! Predicts the new pod template, and finds out whether existing pods already use it.
//!
//! The StatefulSet controller keeps earlier templates as named revisions, and labels each pod with its
//! revision. Reverting to an identical template reuses the old revision, so pods that still have it need no
//! restart. See `getStatefulSetRevisions` in Kubernetes' `pkg/controller/statefulset`.
//!
//! ```text
//! orders-6c   the template before an edit, and after it is undone   orders-0, orders-1
//! orders-7d   the template in between                               orders-2 restarts
//! ```

use jiff::Timestamp;
use serde_json::{Value, json};

use crate::{
    plan::{Change, Confidence, FieldChange, Verb, model::removal::Removal, ownership::foreign::MAPS},
    value::{
        field::{self, Owner, Path},
        object::{NOT_SHOWN, Object},
    },
    world::observed::Live,
};

/// How a plan changes the pod template.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum Template {
    /// The template is unchanged.
    #[default]
    Stays,
    /// The template changes to this value, as the API server would store it.
    Becomes(Value),
    /// The template changes, but the exact result is unknown.
    Changes,
}

impl Template {
    /// Predicts the pod template after a change to the StatefulSet. `stored` is the dry-run result, which
    /// includes foreign fields.
    pub fn after(change: &Change, live: &Object, stored: Value, removals: &[Removal]) -> Template {
        let in_template = |field: &FieldChange| field.path.starts_with("spec.template");
        if !change.fields.iter().any(in_template) {
            return Template::Stays;
        }
        match (change.verb, change.confidence) {
            (Verb::Update, Confidence::Verified) => {
                template_after_removals(removals, live, stored).map_or(Template::Changes, Template::Becomes)
            }
            _ => Template::Changes,
        }
    }

    /// Returns the existing revision that the changed template will reuse, if any.
    pub fn revision<'a>(&self, live: &'a Live, stateful_set: &Object) -> Option<&'a str> {
        match self {
            Template::Becomes(template) => revision(live, stateful_set, template),
            Template::Stays | Template::Changes => None,
        }
    }
}

/// Returns the newest revision that equals `template`, which is the revision that the controller would reuse.
/// Returns `None` if there is no match, or if the template has redacted values that may differ from the revision's.
pub fn revision<'a>(live: &'a Live, stateful_set: &Object, template: &Value) -> Option<&'a str> {
    let uid = stateful_set.uid()?;
    let is_owned = |owner: &Option<String>| owner.as_deref() == Some(uid);
    let all = live.revisions.found()?.iter();
    let equal = all.filter(|revision| is_owned(&revision.owner) && revision.template == *template);
    let name = equal.max_by_key(|revision| revision.number)?.name.as_str();
    let is_redacted = template.to_string().contains(&json!(NOT_SHOWN).to_string());
    (!is_redacted || has_current_foreign_values(live, stateful_set, name)).then_some(name)
}

/// Whether a revision is known to have the current values of the template's foreign fields, which may be redacted. That
/// is the case if a pod was created from the revision after the other managers last wrote to the template.
fn has_current_foreign_values(live: &Live, stateful_set: &Object, revision: &str) -> bool {
    let pods =
        live.pods.found().into_iter().flatten().filter(|pod| pod.revision.as_deref() == Some(revision));
    let Some(created) = pods.filter_map(|pod| pod.created).max() else { return false };
    let template = Path::of(&["spec", "template"]);
    let owners = field::owners(&stateful_set.body);
    let is_foreign =
        |owner: &&Owner| !owner.is_us() && owner.fields.iter().any(|path| path.is_within(&template));
    let written = |owner: &Owner| owner.time.as_deref()?.parse::<Timestamp>().ok();
    let times: Option<Vec<Timestamp>> = owners.iter().filter(is_foreign).map(written).collect();
    times.and_then(|times| times.into_iter().max()).is_some_and(|last| last < created)
}

/// Returns the pod template in `stored` after deleting the foreign fields in `removals`.
fn template_after_removals(removals: &[Removal], live: &Object, mut stored: Value) -> Option<Value> {
    let owners = field::owners(&live.body);
    for removal in removals.iter().filter(|removal| removal.key == live.key) {
        let mut paths = owners.iter().flat_map(|owner| &owner.fields);
        let path = paths.find(|path| path.is_shown_as(&removal.field))?;
        let pointer = path.pointer(&stored)?;
        simulate_json_patch_remove(&mut stored, &pointer)?;
    }
    stored.pointer_mut("/spec/template").map(Value::take)
}

/// Simulates a JSON Patch `remove`. Like the API server, it also drops a list or map that becomes empty, but
/// keeps an empty struct such as `securityContext`.
fn simulate_json_patch_remove(body: &mut Value, pointer: &str) -> Option<()> {
    let (parent, name) = pointer.rsplit_once('/')?;
    let is_map = parent.rsplit('/').next().is_some_and(|table| MAPS.contains(&table));
    let is_left_out = match body.pointer_mut(parent)? {
        Value::Object(fields) => {
            fields.remove(&name.replace("~1", "/").replace("~0", "~"))?;
            is_map && fields.is_empty()
        }
        Value::Array(items) => {
            let index: usize = name.parse().ok()?;
            items.get(index)?;
            items.remove(index);
            items.is_empty()
        }
        _ => return None,
    };
    if is_left_out { simulate_json_patch_remove(body, parent) } else { Some(()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn after_removing(mut body: Value, pointer: &str) -> Value {
        simulate_json_patch_remove(&mut body, pointer).unwrap();
        body
    }

    #[test]
    fn removal_drops_empty_maps_and_lists_but_keeps_empty_structs() {
        let annotated = json!({ "metadata": { "annotations": { "a.b/c": "x" }, "labels": { "l": "1" } } });
        let bare = json!({ "metadata": { "labels": { "l": "1" } } });
        assert_eq!(after_removing(annotated, "/metadata/annotations/a.b~1c"), bare);
        let listed = json!({ "spec": { "tolerations": [{ "key": "k" }] } });
        assert_eq!(after_removing(listed, "/spec/tolerations/0"), json!({ "spec": {} }));
        let context = json!({ "spec": { "securityContext": { "fsGroup": 1 } } });
        let empty = json!({ "spec": { "securityContext": {} } });
        assert_eq!(after_removing(context, "/spec/securityContext/fsGroup"), empty);
        assert_eq!(simulate_json_patch_remove(&mut json!({ "env": [] }), "/env/0"), None);
    }
}
