//! Rewrites a stored stack file after a rollback that has left the edit's volumes or volume claim template in place.

use serde_json::json;

use super::{Stack, helm::Release, merged, walk};
use crate::value::quantity::Quantity;

const HEADER: &str =
    "# Rewritten by a rollback, because the change to `[storage]` had already been applied.\n";

/// The keys of `[storage]` that do not describe the volumes.
const POLICIES: [&str; 2] = ["on_destroy", "on_scale_down"];

/// Returns the stack file `text`, which describes `stack`, with the volumes of the stack file `edited`. It also pins
/// `etcd.quota`, whose default would rise with the size, and with it the memory limit.
pub(crate) fn with_volumes_of(edited: &str, text: &str, stack: &Stack) -> String {
    let mut tree = walk::parse_against_schema("", text).0;
    let storage_of = |tree: &serde_json::Value| tree["storage"].as_object().cloned().unwrap_or_default();
    let mut storage = storage_of(&walk::parse_against_schema("", edited).0);
    storage.retain(|key, _| !POLICIES.contains(&key.as_str()));
    storage.extend(storage_of(&tree).into_iter().filter(|(key, _)| POLICIES.contains(&key.as_str())));
    tree["storage"] = storage.into();
    merged::merge_into(&mut tree, json!({ "etcd": { "quota": Quantity::from_bytes(stack.etcd.quota) } }));
    let body = merged::render_below(HEADER, &tree);
    match Release::of(text) {
        Some(mut release) => {
            // That revision has the old volumes, so `helm rollback` cannot return to it any more.
            if let Some(settings) = &mut release.settings {
                settings.revision = None;
            }
            Release { body, ..release }.text()
        }
        None => body,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stack::parse_stored;

    #[test]
    fn larger_size_leaves_the_quota_the_memory_limit_and_the_policies_unchanged() {
        let text = "[stack]\nname = 'orders'\nnamespace = 'ns'\n[storage]\nsize = '1Gi'\n";
        let edited = text.replace("'1Gi'", "'4Gi'\non_destroy = 'delete'");
        let before = parse_stored("before", text).unwrap().stack;
        let after = parse_stored("after", &with_volumes_of(&edited, text, &before)).unwrap().stack;
        assert_eq!(after.storage.size, Quantity::mebi(4096));
        assert_eq!(after.storage.on_destroy, before.storage.on_destroy);
        assert_eq!(after.etcd.quota, before.etcd.quota);
        assert_eq!(after.resources, before.resources);
    }

    #[test]
    fn file_with_new_volumes_names_no_helm_revision_to_return_to() {
        let body = "[stack]\nname = 'orders'\nnamespace = 'ns'\n[storage]\nsize = '1Gi'\n";
        let text = format!("# Applied by the Helm release shop.\n# {{\"revision\":3}}\n{body}");
        let revision = |text: &str| Release::of(text).unwrap().settings.unwrap().revision;
        let before = parse_stored("before", body).unwrap().stack;
        assert_eq!(revision(&text), Some(3));
        assert_eq!(revision(&with_volumes_of(&text.replace("'1Gi'", "'4Gi'"), &text, &before)), None);
    }
}
