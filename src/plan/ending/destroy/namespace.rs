//! Decides whether `destroy` deletes the namespace. It must be named with `--delete`, have been created for
//! the stack, and contain nothing that the plan keeps.

use super::{
    Blocked, Deletions, Desired, Draft, Kind, Live, Lookup, Named, Target, is_ca_secret,
    kept_pvc_and_ca_names, recorded_inventory,
};
use crate::{
    desired::{FIELD_MANAGER, MANAGED_BY},
    plan::Code,
};

/// Returns the namespace if it was named with `--delete` and this tool created it. Blocks the plan if it was
/// named but is not safe to delete.
pub fn namespace_to_delete(
    plan: &mut Draft,
    desired: &Desired,
    live: &Live,
    deletions: &Deletions,
) -> Option<Target> {
    let key = &desired.namespace.key;
    let found = live.object(key)?;
    if plan.resolved_intent.delete.uid(key) != found.uid() {
        return None;
    }
    let uid_matches = recorded_inventory(desired, live).uid(key).is_none_or(|uid| found.uid() == Some(uid));
    let mut block =
        |code: Code, reason: String, help: &str| plan.blocked.push(Blocked::because(code, reason, help));
    if !uid_matches || found.label(MANAGED_BY) != Some(FIELD_MANAGER) {
        let reason = format!("`{key}` existed before this stack, so it will not be deleted");
        block(Code::NamespaceNotMade, reason, "delete it with kubectl, or leave it out of `--delete`");
        return None;
    }
    let mut kept = kept_pvc_and_ca_names(desired, live, deletions);
    kept.extend(objects_of_uncertain_origin(desired, live, deletions));
    if !kept.is_empty() {
        let reason = format!("deleting `{key}` would also delete {}", kept.join(", "));
        block(
            Code::NamespaceNotEmpty,
            reason,
            "leave the namespace out of `--delete`, or also name these objects with `--delete` (it accepts \
             PVCs and CA Secrets)",
        );
    }
    let neighbours = live.known_neighbours();
    if let Some(others) = neighbours.describe() {
        let reason = format!("`{key}` contains objects that do not belong to this stack: {others}");
        block(
            Code::NamespaceNotEmpty,
            reason,
            "leave the namespace out of `--delete`, or delete those objects first",
        );
    }
    if let Some(unread) = neighbours.describe_unread() {
        let reason = format!("cannot tell what else is in `{key}`: {unread} cannot be listed");
        block(
            Code::NamespaceNotRead,
            reason,
            "ask for permission to list these resources, or leave the namespace out of `--delete`",
        );
    }
    Some(Target::of(found))
}

/// Lists the objects that are kept because this stack may not have created them.
fn objects_of_uncertain_origin(desired: &Desired, live: &Live, deletions: &Deletions) -> Vec<String> {
    let found = live.objects.values().filter_map(Lookup::found).map(|object| &object.key);
    let stays =
        found.filter(|key| !deletions.has(key) && key.kind != Kind::Namespace && !is_ca_secret(desired, key));
    stays.map(|key| Named::from(key).to_string()).collect()
}
