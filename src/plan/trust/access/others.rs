//! Keeps track of the users and roles that this tool did not create.
//!
//! Each apply records them, so that one that appears later counts as drift until an apply has named it. A restore
//! also brings back the users and roles that runs have deleted, and those are deleted again.
//!
//! For example, a run deletes `billing`, and someone deletes `audit` by hand. After the restore of an older snapshot,
//! `billing` is deleted again. `audit` is named and kept, because the restore may be meant to recover it.

use std::collections::BTreeSet;

use super::{AccessChange, Changes, ROLE_LABEL, Subject};
use crate::{
    plan::WarningCode,
    value::access::Auth,
    world::observed::{
        Journal,
        journal::{Account, AuthRecord},
    },
};

/// Returns the users and roles that runs have deleted, if an unfinished restore may have brought them back. Leaves out
/// those that someone had created again before the restore.
pub(super) fn revived(journal: &Journal) -> BTreeSet<Account> {
    if journal.unfinished_restore().is_none() {
        return BTreeSet::new();
    }
    &journal.deleted_accounts() - &journal.accounts.kept.clone().unwrap_or_default()
}

impl Changes {
    /// Sets the users and roles of others that the journal will list, and warns about those that it does not list yet.
    ///
    /// If `is_recovery` is true, the plan finishes the recovery of a lost stack. An unknown account may then be one that
    /// a run had deleted, so it is not listed until the user has decided about it.
    pub(super) fn track_others(
        &mut self,
        current: &Auth,
        wanted: &Auth,
        recorded: &AuthRecord,
        journal: Option<&Journal>,
        is_recovery: bool,
    ) {
        let nothing = Journal::default();
        let journal = journal.unwrap_or(&nothing);
        let others = &created_by_others(current, recorded) - &revived(journal);
        let is_restoring = journal.unfinished_restore().is_some();
        let is_new = |account: &&Account| match &journal.accounts.kept {
            Some(kept) => !kept.contains(*account),
            None => is_restoring,
        };
        let is_left_alone = |account: &&Account| {
            let subject = Subject::from(*account);
            !account.is_in(wanted)
                && !self.shown.iter().any(|change| change.of == subject && change.verb.is_some())
        };
        let appeared: Vec<&Account> = others.iter().filter(is_new).filter(is_left_alone).collect();
        let is_undecided = |account: &&Account| is_recovery || journal.undecided_accounts.contains(account);
        let undecided = BTreeSet::from_iter(appeared.iter().copied().filter(is_undecided).cloned());
        let names = appeared.iter().map(|account| describe(account, current));
        if let Some(names) = names.reduce(|list, name| format!("{list}, {name}")) {
            let when = if is_restoring || undecided.len() == appeared.len() {
                "came with the restored data"
            } else {
                "appeared since the last apply"
            };
            let (it, is) = if appeared.len() == 1 { ("It", "is") } else { ("They", "are") };
            self.warnings.push(WarningCode::AccountsAppeared.warning(format!(
                "{names} {when}. {it} {is} not in the stack file, and {is} kept. To delete a user or role, apply \
                 with `--allow-delete User/NAME` or `--allow-delete Role/NAME`"
            )));
        }
        self.appeared = appeared.into_iter().map(|account| to_access_change(account, current)).collect();
        self.kept = Some(&others - &undecided);
        self.undecided = Some(undecided);
    }
}

fn created_by_others(current: &Auth, recorded: &AuthRecord) -> BTreeSet<Account> {
    let roles = current.roles.keys().filter(|name| !recorded.roles.contains(*name));
    let users = current.users.keys().filter(|name| !recorded.users.contains_key(*name));
    roles.cloned().map(Account::Role).chain(users.cloned().map(Account::User)).collect()
}

/// Names a role, or a user and its roles.
fn describe(account: &Account, current: &Auth) -> String {
    match account {
        Account::Role(name) => format!("the role `{name}`"),
        Account::User(name) => {
            let roles = current.users[name].roles.iter().map(|role| format!("{ROLE_LABEL}`{role}`"));
            let roles = roles.reduce(|list, role| format!("{list}, {role}"));
            format!("the user `{name}` ({})", roles.as_deref().unwrap_or("no role"))
        }
    }
}

fn to_access_change(account: &Account, current: &Auth) -> AccessChange {
    let detail = match account {
        Account::Role(name) => {
            current.roles[name].iter().map(|(keys, access)| format!("{access} {keys}")).collect()
        }
        Account::User(name) => {
            current.users[name].roles.iter().map(|role| format!("{ROLE_LABEL}{role}")).collect()
        }
    };
    AccessChange { of: account.into(), verb: None, detail }
}

impl From<&Account> for Subject {
    fn from(account: &Account) -> Self {
        match account {
            Account::Role(name) => Subject::Role(name.clone()),
            Account::User(name) => Subject::User(name.clone()),
        }
    }
}
