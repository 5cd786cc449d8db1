//! Decides what becomes of the users and roles that a restore or a move brings in.

use std::collections::BTreeSet;

use super::{compare::auth_action, with_root_user_and_role};
use crate::{
    desired::Desired,
    plan::{Step, trust::recovery},
    value::{
        access::{Change, ROOT, SecretVersion},
        snapshot_name::stack_of_snapshot,
    },
    world::observed::{
        EtcdState, Fetched, Journal, Live, Members,
        journal::{Account, AuthRecord},
    },
};

/// During a restore or a move, returns the journal's accounts together with those in the stack file, so that later edits
/// of the file take effect. Returns `None` if that adds nothing.
///
/// A user with a password is left out. Its password is unknown, so the plan recreates the user, which records it.
pub(super) fn accounts_to_adopt(
    desired: &Desired,
    journal: &Journal,
    members: &Members,
) -> Option<AuthRecord> {
    journal.unfinished_restore()?;
    let wanted = with_root_user_and_role(desired.stack.auth.clone()?);
    let mut adopted = journal.auth.clone();
    let Members::Read(EtcdState { auth: Fetched::Found(current), .. }) = members else { return None };
    adopted.enabled |= current.enabled && (wanted.enabled || desired.stack.disables_auth);
    adopted.roles.extend(wanted.roles.into_keys());
    for (name, _) in wanted.users.into_iter().filter(|(_, user)| user.password_secret.is_none()) {
        let password = adopted.had_password.contains(&name).then_some(SecretVersion::UNKNOWN);
        adopted.users.entry(name).or_insert(password);
    }
    (adopted != journal.auth).then_some(adopted)
}

/// Returns the step that deletes the unwanted users of a snapshot before the client Service is created. Returns `None`
/// if that Service exists, because clients then reach the first member as soon as it starts.
pub(super) fn deletion_step(desired: &Desired, live: &Live) -> Option<Step> {
    let wanted = desired.stack.auth.as_ref()?;
    if live.object(&desired.names.client_service()).is_some() {
        return None;
    }
    let mut unwanted = recovery::recovered_accounts(desired, live).deleted;
    if let Some(journal) = live.journal.found() {
        let kept = journal.accounts.kept.clone().unwrap_or_default();
        unwanted.extend(journal.auth.accounts().chain(&journal.deleted_accounts() - &kept));
    }
    let user = |account: Account| match account {
        Account::User(name) if name != ROOT && !wanted.users.contains_key(&name) => Some(name),
        _ => None,
    };
    let users = BTreeSet::from_iter(unwanted.into_iter().filter_map(user));
    let names =
        users.iter().map(|name| format!("user {name}")).reduce(|list, name| format!("{list}, {name}"))?;
    let actions = users.into_iter().map(|user| auth_action(Change::DeleteUser { user })).collect();
    Some(Step::new(format!("revoke access that the snapshot may bring back: {names}"), actions))
}

/// Whether the unfinished run restores a lost stack from one of its own backups.
pub(super) fn is_recovery_of_own_backup(desired: &Desired, journal: &Journal) -> bool {
    let is_own = |path: &str| {
        let name = path.rsplit('/').next().unwrap_or_default();
        stack_of_snapshot(name) == Some((&desired.names.namespace, &desired.names.stack))
    };
    journal.unfinished_restore().is_some_and(|restored| restored.instead_of.is_none())
        && journal.unfinished().and_then(|run| run.resolved_intent.restored_backup()).is_some_and(is_own)
}
