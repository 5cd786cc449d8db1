//! Makes a stack manage its users and roles again when it is adopted after a `release`.
//!
//! `release` deletes the journal, which is the only record of the users and roles that runs have created. The stack
//! file replaces that record. Users and roles that the file does not list stay those of others.

use super::{Subject, with_root_user_and_role};
use crate::{
    desired::Desired,
    plan::{Intent, Warning, WarningCode, model::object_owner::released_stateful_set},
    value::access::ROOT,
    world::observed::{Live, journal::AuthRecord},
};

/// Returns the users, roles and auth setting that the run records as its own, or `None` unless it adopts a released
/// stack.
///
/// A user with a password is left out. Its password is unknown, so the plan recreates the user, which records it. A
/// cluster that came from another tool is left out too, because the file may list users that the cluster came with.
pub(super) fn accounts_to_adopt(desired: &Desired, live: &Live, intent: &Intent) -> Option<AuthRecord> {
    let set = released_stateful_set(desired, live)?;
    let is_requested = intent.adopt.iter().any(|named| named.is(&set.key));
    let has_record = live.journal.found().is_some_and(|journal| journal.run.is_some());
    if !is_requested || has_record || !desired.names.inherited.is_nothing() {
        return None;
    }
    let wanted = with_root_user_and_role(desired.stack.auth.clone()?);
    let users = wanted.users.into_iter().filter(|(_, user)| user.password_secret.is_none());
    Some(AuthRecord {
        enabled: wanted.enabled,
        roles: wanted.roles.into_keys().collect(),
        users: users.map(|(name, _)| (name, None)).collect(),
        ..AuthRecord::default()
    })
}

/// Names the users and roles in the stack file, which the stack will manage. Returns `None` if there are none.
pub(super) fn warning(desired: &Desired) -> Option<Warning> {
    let auth = desired.stack.auth.as_ref()?;
    let roles = auth.roles.keys().filter(|name| *name != ROOT).cloned().map(Subject::Role);
    let users = auth.users.keys().filter(|name| *name != ROOT).cloned().map(Subject::User);
    let names = Vec::from_iter(roles.chain(users).map(|subject| subject.to_string()));
    (!names.is_empty()).then(|| {
        WarningCode::AccountsAdopted.warning(format!(
            "the stack manages these again: {}. If you later remove one of them from the stack file, `apply` \
             deletes it from etcd",
            names.join(", ")
        ))
    })
}
