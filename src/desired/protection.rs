//! Annotations that keep Argo CD from deleting the stack's objects.
//!
//! Argo CD 2 assigns an ownerless object in any namespace to the Application named in the object's
//! `app.kubernetes.io/instance` label. We set that label to the stack's name, which is often also the name of an
//! Application. We cannot drop the label because it is part of immutable selectors. Pods and PVCs are also at risk
//! while their StatefulSet is deleted.
//! <https://argo-cd.readthedocs.io/en/stable/user-guide/resource_tracking/>

use std::collections::BTreeMap;

use serde_json::Value;

/// The names and values of the annotations that protect an object from Argo CD.
pub const PROTECTION: [(&str, &str); 2] = [
    // Neither a sync nor the deletion of the application deletes the object.
    ("argocd.argoproj.io/sync-options", "Prune=false,Delete=false"),
    // The object does not make the application appear out of sync.
    ("argocd.argoproj.io/compare-options", "IgnoreExtraneous"),
];

/// Merges [`PROTECTION`] into `annotations`. Options that are already set keep their values.
pub fn protected(mut annotations: BTreeMap<String, String>) -> BTreeMap<String, String> {
    for (name, ours) in PROTECTION {
        let options = merge_options(annotations.get(name).map(String::as_str), ours);
        annotations.insert(name.to_owned(), options);
    }
    annotations
}

/// Returns the annotations that must be set to protect an object. Empty if it is already protected.
pub fn missing_protection(body: &Value) -> BTreeMap<String, String> {
    let missing = |(name, ours): (&str, &str)| {
        let present = body["metadata"]["annotations"][name].as_str();
        let wanted = merge_options(present, ours);
        (present != Some(wanted.as_str())).then(|| (name.to_owned(), wanted))
    };
    PROTECTION.into_iter().filter_map(missing).collect()
}

/// Returns true if a field in a plan's diff contains only the annotations that protect against Argo CD and Helm.
pub fn is_protection(field: &str, value: Option<&Value>) -> bool {
    let is_ours =
        |text: &str| PROTECTION.iter().chain([&super::KEPT_FROM_HELM]).any(|(name, _)| text.contains(name));
    match (field.strip_prefix("metadata.annotations"), value) {
        (Some(""), Some(Value::Object(all))) => all.keys().all(|name| is_ours(name)),
        (Some(name), _) => is_ours(name),
        (None, _) => false,
    }
}

fn merge_options(present: Option<&str>, ours: &str) -> String {
    let present = present.filter(|options| !options.trim().is_empty());
    let is_set = |option: &&str| {
        present.is_some_and(|options| {
            options.split(',').any(|existing| option_name(existing) == option_name(option))
        })
    };
    present.into_iter().chain(ours.split(',').filter(|option| !is_set(option))).collect::<Vec<_>>().join(",")
}

fn option_name(option: &str) -> &str {
    option.split_once('=').map_or(option, |(name, _)| name).trim()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn prune_protection_keeps_existing_sync_options() {
        let [(sync, _), (compare, ignore)] = PROTECTION;
        for (present, wanted) in [
            ("", "Prune=false,Delete=false"),
            ("ServerSideApply=true", "ServerSideApply=true,Prune=false,Delete=false"),
            ("Validate=false, Prune=confirm", "Validate=false, Prune=confirm,Delete=false"),
        ] {
            let all = protected([(sync.to_owned(), present.to_owned())].into());
            assert_eq!(json!(all), json!({ compare: ignore, sync: wanted }));
            assert_eq!(missing_protection(&json!({ "metadata": { "annotations": all } })), [].into());
        }
        assert_eq!(missing_protection(&json!({})), protected(BTreeMap::new()));
    }
}
