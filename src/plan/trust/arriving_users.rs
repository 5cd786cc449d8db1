//! Predicts how the stack file will affect the users that a restore or move brings in.
//!
//! Users are updated only after the members serve the new data, and by then a move cannot be undone. The first
//! plan therefore compares the stack file with the users in the source cluster or snapshot.

use super::access;
use crate::{
    desired::Desired,
    plan::{Blocked, model::given::Given},
    value::{
        access::{Auth, ROOT},
        shell::{backquoted, inert},
    },
    world::observed::journal::Source,
};

/// Reports problems with the incoming users. They can block a move, but only cause warnings for a restore,
/// because the cluster may be down.
pub fn check(given: Given<'_>, warnings: &mut Vec<String>, blocked: &mut Vec<Blocked>) {
    let (desired, live) = (given.desired, &given.observed.live);
    match (given.restore.map(|restored| &restored.source), &live.source, &live.snapshot_auth) {
        (Some(Source::Cluster(_)), Some(Ok(source)), _) => {
            warnings.extend(differences(desired, &source.auth, "source"));
            warnings.extend(new_passwords(desired, &source.auth));
            blocked.extend(access::blocked_after(desired, live, &source.auth));
        }
        (Some(Source::Snapshot { .. }), _, Some(there)) => {
            warnings.extend(differences(desired, there, "snapshot"));
            warnings.extend(access::blocked_after(desired, live, there).into_iter().map(|later| {
                let help = later.help.unwrap_or_default();
                format!("the run will stop before it sets the users, because {}: {help}", later.reason)
            }));
        }
        (Some(Source::Snapshot { contents, .. }), _, None) if contents.has_auth => {
            let nobody = Auth { enabled: true, ..Auth::default() };
            warnings.extend(unknown(desired, &nobody).map(|name| {
                format!(
                    "the snapshot has auth enabled, and its users were not read. Unless it has the user {}, etcd \
                     will refuse that certificate: {LIST_IT}", backquoted(name))
            }));
        }
        _ => {}
    }
}

pub const LIST_IT: &str = "give it a role under `auth.users`";

/// Returns the names in `tls.users` that etcd will reject because neither etcd nor the stack file has such a user.
pub fn unknown<'a>(desired: &'a Desired, there: &'a Auth) -> impl Iterator<Item = &'a str> {
    let wanted = desired.stack.auth.as_ref();
    let is_checked = there.enabled && desired.checks_certificates();
    let is_known = move |name: &str| {
        there.users.contains_key(name) || wanted.is_some_and(|auth| auth.users.contains_key(name))
    };
    let names = desired.stack.tls.users.iter().filter_map(|user| user.common_name());
    names.filter(move |name| is_checked && !is_known(name))
}

/// Warns about each loss of access that applying the stack file will cause. `origin` is "source" or "snapshot".
fn differences(desired: &Desired, there: &Auth, origin: &str) -> Vec<String> {
    let mut all: Vec<String> = unknown(desired, there)
        .map(|name| {
            format!("the {origin} has auth enabled, but no user {}, so etcd will refuse that certificate: {LIST_IT}", backquoted(name))
        })
        .collect();
    let Some(wanted) = &desired.stack.auth else { return all };
    for (name, user) in &wanted.users {
        let Some(has) = there.users.get(name) else { continue };
        all.extend(has.roles.difference(&user.roles).filter(|_| name != ROOT).map(|role| {
            format!(
                "the user {} loses its role {}: to keep that, add it to the user in `auth.users`",
                backquoted(name),
                backquoted(role)
            )
        }));
    }
    for (name, allows) in &wanted.roles {
        let had = there.roles.get(name).into_iter().flatten();
        let lost =
            had.filter(|(keys, access)| allows.get(keys).is_none_or(|kept| kept.with(**access) != *kept));
        all.extend(lost.map(|(keys, access)| {
            format!("the role {} loses its permission `{access} {}`: to keep that, add it to the role in `auth.roles`", backquoted(name), inert(&keys.to_string()))
        }));
    }
    all
}

/// Warns about each user whose password a move will replace. Restores skip this warning, because they are
/// expected to reset passwords.
fn new_passwords<'a>(desired: &'a Desired, there: &'a Auth) -> impl Iterator<Item = String> {
    let wanted = desired.stack.auth.iter().flat_map(|auth| &auth.users);
    wanted.filter(|(name, _)| there.users.contains_key(*name)).filter_map(|(name, user)| {
        let secret = user.password_secret.as_ref()?;
        Some(format!("the user `{name}` gets the password in `Secret/{secret}` in place of its own"))
    })
}
