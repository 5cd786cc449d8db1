//! Decides which version of a password Secret a user gets.

use std::collections::BTreeMap;

use super::Changes;
use crate::{
    desired::Desired,
    plan::{Blocked, Code, WarningCode, trust::bindings},
    value::access::{Auth, SecretVersion},
    world::observed::{FailedRead, Live, Lookup, Password, journal::AuthRecord},
};

/// A placeholder UID for a password Secret that the plan has not created yet.
pub(super) const PLACEHOLDER_UID: &str = "generated";

/// Returns the existing password Secrets, plus placeholders for those that the plan will create.
///
/// A newly generated password could lock out a user that already has a password. So that user's missing Secret is only
/// recreated if the password can be recovered from the Secret that the application mounts.
pub(super) fn passwords_with_placeholders(
    desired: &Desired,
    live: &Live,
    current: &Auth,
    recorded: &AuthRecord,
) -> BTreeMap<String, Lookup<Password>> {
    let mut all = live.passwords.clone();
    for user in &desired.stack.tls.users {
        let has_no_password =
            !current.users.contains_key(&user.name) || recorded.users.get(&user.name) == Some(&None);
        if let Some(name) = &user.generated
            && bindings::can_recover_password(desired, live, name)
                .is_some_and(|is_recoverable| is_recoverable || has_no_password)
        {
            let secret = SecretVersion { uid: PLACEHOLDER_UID.to_owned(), version: String::new() };
            all.insert(name.clone(), Lookup::Found(Password { secret, is_set: true, is_too_long: false }));
        }
    }
    all
}

impl Changes {
    /// Returns the version of the Secret that holds a user's password.
    ///
    /// Returns `None` if the Secret has no usable password. That blocks the plan, unless the user may keep the password
    /// that it has.
    pub(super) fn password_secret_version(
        &mut self,
        user: &str,
        name: &str,
        secret: &Lookup<Password>,
        may_keep_password: bool,
    ) -> Option<SecretVersion> {
        let lacks = match secret {
            Lookup::Found(Password { is_too_long: true, .. }) => {
                &format!("has a password of more than {} bytes, which etcd refuses", Password::LONGEST)
            }
            Lookup::Found(Password { is_set: true, secret, .. }) => return Some(secret.clone()),
            Lookup::Failed(reason) => {
                self.failed_reads.push(FailedRead::read(format!("`Secret/{name}`"), reason));
                return None;
            }
            Lookup::Found(_) => "has no key `password`",
            Lookup::Absent => "does not exist",
        };
        if may_keep_password {
            self.warnings
                .push(WarningCode::OldPasswordKept.warning(format!(
                    "`Secret/{name}` {lacks}, so the user `{user}` keeps its old password"
                )));
            return None;
        }
        self.blocked.push(
            Blocked::because(
                Code::NoPassword,
                format!("`Secret/{name}` {lacks}, but the user `{user}` needs a password from it"),
                "store the password under `password` in that Secret, then plan again",
            )
            .with_stack_key("auth.users"),
        );
        None
    }
}
