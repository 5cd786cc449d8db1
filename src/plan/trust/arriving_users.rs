//! Predicts how the stack file will affect the users that a restore or move brings in.
//!
//! Users are updated only after the members serve the new data, and by then a move cannot be undone. The first
//! plan therefore compares the stack file with the users in the source cluster or snapshot.

use super::access;
use crate::{
    desired::Desired,
    plan::{Blocked, Warning, WarningCode, model::context::PlanContext},
    value::{
        access::{Auth, ROOT},
        message::message,
    },
    world::observed::journal::RestoreSource,
};

/// Reports problems with the incoming users. They can block a move, but only cause warnings for a restore,
/// because the cluster may be down.
pub fn check(context: PlanContext<'_>, warnings: &mut Vec<Warning>, blocked: &mut Vec<Blocked>) {
    let desired = context.desired;
    let live = &context.observed.live;
    match (context.restore.map(|restored| &restored.source), &live.source, &live.snapshot_auth) {
        (Some(RestoreSource::Cluster(_)), Some(Ok(source)), _) => {
            warnings.extend(lost_access_warnings(desired, &source.auth, "source"));
            warnings.extend(replaced_password_warnings(desired, &source.auth));
            blocked.extend(access::blockers_after_restore(desired, live, &source.auth));
        }
        (Some(RestoreSource::Snapshot { .. }), _, Some(incoming)) => {
            warnings.extend(lost_access_warnings(desired, incoming, "snapshot"));
            warnings.extend(access::blockers_after_restore(desired, live, incoming).into_iter().map(
                |blocker| {
                    let help = blocker.help_message();
                    WarningCode::UserSetupWillFail.warning(message!(
                        "the run will stop before it configures the etcd users, because {reason}: {help}",
                        reason = blocker.reason,
                        help
                    ))
                },
            ));
        }
        (Some(RestoreSource::Snapshot { contents, .. }), _, None) if contents.has_auth => {
            let without_users = Auth { enabled: true, ..Auth::default() };
            warnings.extend(unknown(desired, &without_users).map(|name| {
                WarningCode::SnapshotUsersUnchecked.warning(format!(
                    "the snapshot has auth enabled, but this tool has not read its list of users. If the \
                     user `{name}` is missing from that list, etcd will refuse that user's certificate: \
                     {LIST_IT}"
                ))
            }));
        }
        _ => {}
    }
}

pub const LIST_IT: &str = "give it a role under `auth.users`";

/// Returns the names in `tls.users` that etcd will reject because neither etcd nor the stack file has such a user.
pub fn unknown<'a>(desired: &'a Desired, incoming: &'a Auth) -> impl Iterator<Item = &'a str> {
    let wanted = desired.stack.auth.as_ref();
    let is_checked = incoming.enabled && desired.checks_certificates();
    let is_known = move |name: &str| {
        incoming.users.contains_key(name) || wanted.is_some_and(|auth| auth.users.contains_key(name))
    };
    let names = desired.stack.tls.users.iter().filter_map(|user| user.common_name());
    names.filter(move |name| is_checked && !is_known(name))
}

/// Warns about each loss of access that applying the stack file will cause. `origin` is "source" or "snapshot".
fn lost_access_warnings(desired: &Desired, incoming: &Auth, origin: &str) -> Vec<Warning> {
    let mut all: Vec<Warning> = unknown(desired, incoming)
        .map(|name| {
            WarningCode::CertificateUserMissing.warning(format!(
                "the {origin} has auth enabled, but no user `{name}`, so etcd will refuse that user's \
                 certificate: {LIST_IT}"
            ))
        })
        .collect();
    let Some(wanted) = &desired.stack.auth else { return all };
    for (name, user) in &wanted.users {
        let Some(existing) = incoming.users.get(name) else { continue };
        if name == ROOT {
            continue;
        }
        all.extend(existing.roles.difference(&user.roles).map(|role| {
            WarningCode::UserLosesRole.warning(format!(
                "the user `{name}` loses its role `{role}`: to keep the role, add it to the user in \
                 `auth.users`"
            ))
        }));
    }
    for (name, permissions) in &wanted.roles {
        let had = incoming.roles.get(name).into_iter().flatten();
        let lost = had
            .filter(|(keys, access)| permissions.get(keys).is_none_or(|kept| kept.with(**access) != *kept));
        all.extend(lost.map(|(keys, access)| {
            WarningCode::RoleLosesPermission.warning(format!(
                "the role `{name}` loses its permission `{access} {keys}`: to keep the permission, add it to \
                 the role in `auth.roles`"
            ))
        }));
    }
    all
}

/// Warns about each user whose password a move will replace. Restores skip this warning, because they are
/// expected to reset passwords.
fn replaced_password_warnings<'a>(desired: &'a Desired, incoming: &'a Auth) -> impl Iterator<Item = Warning> {
    let wanted = desired.stack.auth.iter().flat_map(|auth| &auth.users);
    wanted.filter(|(name, _)| incoming.users.contains_key(*name)).filter_map(|(name, user)| {
        let secret = user.password_secret.as_ref()?;
        Some(WarningCode::PasswordReplaced.warning(format!(
            "the user `{name}` gets the password in `Secret/{secret}` instead of its current password"
        )))
    })
}
