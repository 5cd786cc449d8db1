//! What runs remember about the etcd users and roles that the stack file does not list.
//!
//! Unlike [`AuthRecord`](super::AuthRecord), this record belongs to the stack rather than to one cluster, because it is
//! compared with the data that a restore brings in.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::Journal;
use crate::value::access::ROOT;

/// An etcd role or user.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Account {
    /// The role with this name.
    Role(String),
    /// The user with this name.
    User(String),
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
        // Earlier releases drop `accounts`, but they record the deleted users that had a password.
        let with_password = self.auth.had_password.iter().filter(|name| !self.auth.users.contains_key(*name));
        with_password.cloned().map(Account::User).chain(self.accounts.deleted.iter().cloned()).collect()
    }

    /// Whether runs have enabled auth, or have users or roles to look after.
    pub(crate) fn manages_auth(&self) -> bool {
        !self.auth.is_nothing() || !self.deleted_accounts().is_empty()
    }
}
