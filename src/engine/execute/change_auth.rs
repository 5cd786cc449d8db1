//! Changes etcd's users and roles, and records in the journal which of them this tool created or deleted.

use super::{Halt, Run, World, until::SECOND};
use crate::{
    value::{
        access::{Change, SecretVersion},
        object::{Kind, ObjectKey},
    },
    world::observed::{
        Journal,
        journal::{Account, AccountRecord, AuthRecord},
    },
};

impl<W: World> Run<'_, W> {
    /// Changes a user or role, or enables or disables auth, retrying after transient errors.
    ///
    /// A change that creates a user or role, or enables auth, is recorded in the journal before it is made. Other
    /// changes are recorded afterwards. A deletion is also announced beforehand. Even if the run is killed, the journal
    /// then lists everything that a later run may need to delete, now or after a restore.
    pub(super) async fn change_auth(
        &mut self,
        change: &Change,
        password: Option<&SecretVersion>,
    ) -> Result<(), Halt> {
        // Look up the Secret's version now, because a generated password might not have existed at planning time.
        let mut generated = None;
        if let (None, Some(name)) = (password, change.password_secret()) {
            let secret =
                self.read_live_object(&ObjectKey::new(Kind::Secret, &self.names.namespace, name)).await?;
            generated = secret.and_then(|secret| {
                Some(SecretVersion {
                    uid: secret.uid()?.to_owned(),
                    version: secret.resource_version()?.to_owned(),
                })
            });
        }
        let password = password.or(generated.as_ref());
        let is_creation = matches!(change, Change::AddRole { .. } | Change::AddUser { .. } | Change::Enable);
        self.update_journal(|journal| {
            update_accounts(&mut journal.accounts, change);
            if is_creation {
                update_auth_record(&mut journal.auth, change, password);
            }
        })
        .await?;
        self.retry_transient_failures(SECOND, async |run| {
            let via = run.find_responsive_voter().await?;
            Ok(run.world.change_auth(via, change, password).await)
        })
        .await?;
        self.update_journal(|journal| update_auth_record(&mut journal.auth, change, password)).await
    }

    /// Edits the journal, and writes it unless it is unchanged.
    async fn update_journal(&mut self, edit: impl FnOnce(&mut Journal)) -> Result<(), Halt> {
        let before = self.journal.clone();
        edit(&mut self.journal);
        if self.journal == before { Ok(()) } else { self.write_journal().await }
    }
}

/// Records an auth change, along with the version of the password's Secret. Permissions and role assignments are not
/// recorded.
fn update_auth_record(recorded: &mut AuthRecord, change: &Change, password: Option<&SecretVersion>) {
    let AuthRecord { enabled, roles, users, had_password } = recorded;
    match change {
        Change::AddRole { role } => drop(roles.insert(role.clone())),
        Change::DeleteRole { role } => drop(roles.remove(role)),
        Change::AddUser { user, .. } | Change::ChangePassword { user, .. } => {
            users.insert(user.clone(), password.cloned());
        }
        Change::DeleteUser { user } => {
            if users.remove(user).flatten().is_some() {
                had_password.insert(user.clone());
            }
        }
        Change::Enable => *enabled = true,
        Change::Disable => *enabled = false,
        Change::Grant { .. } | Change::Revoke { .. } | Change::GiveRole { .. } | Change::TakeRole { .. } => {}
    }
}

/// Records that a user or role is about to be created or deleted.
fn update_accounts(accounts: &mut AccountRecord, change: &Change) {
    match change {
        Change::AddRole { role } => drop(accounts.deleted.remove(&Account::Role(role.clone()))),
        Change::AddUser { user, .. } => drop(accounts.deleted.remove(&Account::User(user.clone()))),
        Change::DeleteRole { role } => accounts.record_deletion(Account::Role(role.clone())),
        Change::DeleteUser { user } => accounts.record_deletion(Account::User(user.clone())),
        _ => {}
    }
}
