//! What runs remember about etcd's users and roles.
//!
//! An [`AuthRecord`] belongs to one cluster. The [`AccountRecord`] belongs to the stack, because it is compared with
//! the data that a restore brings in.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::Journal;
use crate::value::access::{Auth, ROOT, SecretVersion};

/// The etcd users and roles that runs have created, and whether they enabled auth.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AuthRecord {
    /// Whether a run set out to enable auth, and no run has disabled it since.
    pub enabled: bool,
    /// The role names.
    pub roles: BTreeSet<String>,
    /// The users, each with the version of the Secret that its password was read from. A different version is
    /// treated as a changed password.
    pub users: BTreeMap<String, Option<SecretVersion>>,
    /// The users that had a password when they were deleted or recreated. A snapshot may still contain that
    /// password.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub had_password: BTreeSet<String>,
}

impl AuthRecord {
    /// Whether there is nothing to record.
    pub fn is_empty(&self) -> bool {
        *self == AuthRecord::default()
    }

    /// Returns the roles and users.
    pub fn accounts(&self) -> impl Iterator<Item = Account> {
        self.roles.iter().cloned().map(Account::Role).chain(self.users.keys().cloned().map(Account::User))
    }

    /// Whether runs currently manage no users, roles or auth setting. Unlike `is_empty`, this ignores
    /// `had_password`.
    pub fn is_nothing(&self) -> bool {
        !self.enabled && self.roles.is_empty() && self.users.is_empty()
    }
}

/// An etcd role or user.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Account {
    /// The role with this name.
    Role(String),
    /// The user with this name.
    User(String),
}

impl Account {
    /// Whether `auth` has this role or user.
    pub(crate) fn is_in(&self, auth: &Auth) -> bool {
        match self {
            Account::Role(name) => auth.roles.contains_key(name),
            Account::User(name) => auth.users.contains_key(name),
        }
    }
}

/// The users and roles that runs have deleted or kept.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AccountRecord {
    /// The users and roles that a run has deleted, and no run has created since.
    pub deleted: BTreeSet<Account>,
    /// The users and roles of others that etcd had at the last apply. `None` if they are unknown.
    pub kept: Option<BTreeSet<Account>>,
}

impl AccountRecord {
    /// Whether there is nothing to record.
    pub fn is_empty(&self) -> bool {
        *self == AccountRecord::default()
    }

    /// Records that a run deletes this user or role.
    pub(crate) fn record_deletion(&mut self, account: Account) {
        if let Some(kept) = &mut self.kept {
            kept.remove(&account);
        }
        self.deleted.insert(account);
    }
}

impl Journal {
    /// Returns the users and roles that a restore must not bring back.
    ///
    /// There are none once a run has deleted `root`. That run disabled auth, which took no access away, and a snapshot
    /// with auth enabled would lock out its clients without their users.
    pub(crate) fn deleted_accounts(&self) -> BTreeSet<Account> {
        if self.accounts.deleted.contains(&Account::User(ROOT.to_owned())) {
            return BTreeSet::new();
        }
        self.accounts.deleted.clone()
    }

    /// Whether runs have enabled auth, or have users or roles to look after.
    pub(crate) fn manages_auth(&self) -> bool {
        !self.auth.is_nothing() || !self.deleted_accounts().is_empty()
    }
}
