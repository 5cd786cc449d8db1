//! Reports missing permissions and the files in `deploy/` that grant them.

use super::{Checked, passed, unchecked};
use crate::{
    plan::{Blocked, Check, CheckKind, CheckOutcome, Code, model::blocked::NOBODY_ASKED},
    value::quantity::join_with_and,
    world::observed::Permission,
};

/// Checks the required permissions. A permission that several objects need is counted once.
pub fn check_permissions(required: &[Permission]) -> Checked {
    if required.is_empty() {
        return unchecked(CheckKind::Permissions, NOBODY_ASKED);
    }
    let all = distinct(required);
    let missing: Vec<&Permission> = all.iter().copied().filter(|permission| !permission.allowed).collect();
    if missing.is_empty() {
        return passed(CheckKind::Permissions, format!("{} permissions", all.len()));
    }
    let share = format!("{} of {} permissions", missing.len(), all.len());
    let are = if missing.len() == 1 { "is" } else { "are" };
    let reason = format!("{share} {are} missing: {}", format_permissions(&missing));
    let has_guard = all.iter().any(|permission| permission.resource == "roles");
    let blocked =
        Blocked::because(Code::MissingPermissions, reason, missing_permissions_help(&missing, has_guard));
    (Check::new(CheckKind::Permissions, CheckOutcome::Fail, format!("{share} missing")), Some(blocked))
}

/// Formats permissions as in `get and patch secrets and statefulsets.apps in etcd-orders; create namespaces`.
fn format_permissions(missing: &[&Permission]) -> String {
    let kinds =
        group_by_key(missing.iter().map(|Permission { verb, group, resource, namespace, allowed: _ }| {
            let kind = if group.is_empty() { resource.clone() } else { format!("{resource}.{group}") };
            ((kind, namespace), verb.as_str())
        }));
    let alike =
        group_by_key(kinds.iter().map(|((kind, namespace), verbs)| ((verbs, namespace), kind.as_str())));
    let phrases = alike.iter().map(|((verbs, namespace), kinds)| {
        let place = namespace.as_ref().map_or_default(|namespace| format!(" in {namespace}"));
        format!("{} {}{place}", join_with_and(verbs), join_with_and(kinds))
    });
    phrases.collect::<Vec<_>>().join("; ")
}

/// The file of `deploy/` that grants a permission.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Grant {
    /// Granted by `apply.yaml`. A user who only plans gets the permission from the given file instead.
    Basic(&'static str),
    /// Granted by the given additional file, both for planning and for applying.
    Addition(&'static str),
    NoFile,
}

fn rbac_file_for(permission: &Permission, has_guard: bool) -> Grant {
    match (permission.verb.as_str(), permission.resource.as_str()) {
        ("create" | "delete", "namespaces") => Grant::NoFile,
        (_, "pods/exec") | ("list", "secrets") => Grant::Addition("`deploy/adopt.yaml`"),
        (_, "podmonitors" | "prometheusrules") => Grant::Addition("`deploy/monitoring.yaml`"),
        (_, "deployments") if !has_guard => Grant::Addition("`deploy/streamer.yaml`"),
        (_, "deployments" | "serviceaccounts" | "roles" | "rolebindings") => {
            Grant::Addition("`deploy/apply-guard.yaml`")
        }
        (_, "secrets" | "pods/portforward") => Grant::Basic("`deploy/plan-only-members.yaml`"),
        _ => Grant::Basic("`deploy/plan-only.yaml`"),
    }
}

fn missing_permissions_help(missing: &[&Permission], has_guard: bool) -> String {
    let mut files = Vec::new();
    let mut plan_only_files = Vec::new();
    let mut rest = "";
    for grant in distinct(missing.iter().map(|permission| rbac_file_for(permission, has_guard))) {
        match grant {
            Grant::Basic(file) => {
                files.push("`deploy/apply.yaml`");
                plan_only_files.push(file);
            }
            Grant::Addition(file) => files.push(file),
            Grant::NoFile => rest = ". No file in `deploy/` allows creating or deleting namespaces",
        }
    }
    let mut help = "ask an administrator to grant them".to_owned();
    if !files.is_empty() {
        help += &format!(", with {}", join_with_and(&distinct(files)));
    }
    if !plan_only_files.is_empty() {
        help += &format!(
            ". If this account runs `plan` but never `apply`, use {} instead of `deploy/apply.yaml`",
            join_with_and(&plan_only_files)
        );
    }
    help + rest
}

/// Removes duplicates, preserving order.
fn distinct<T: PartialEq>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    group_by_key(items.into_iter().map(|item| (item, ()))).into_iter().map(|(item, _)| item).collect()
}

/// Groups values by key, in the order in which the keys first appear.
fn group_by_key<K: PartialEq, V>(pairs: impl Iterator<Item = (K, V)>) -> Vec<(K, Vec<V>)> {
    let mut groups: Vec<(K, Vec<V>)> = Vec::new();
    for (key, value) in pairs {
        match groups.iter_mut().find(|(known, _)| *known == key) {
            Some((_, values)) => values.push(value),
            None => groups.push((key, vec![value])),
        }
    }
    groups
}
