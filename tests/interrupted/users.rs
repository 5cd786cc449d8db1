//! Simulates etcd's users, roles and permission checks, and verifies that no run locks out the test client.

use std::collections::BTreeMap;

use etcdctl_stack::{
    engine::execute::Failure,
    value::access::{Access, Auth, Change, Keys, ROOT, SecretVersion, User},
    world::observed::{Lookup, Password},
};

use crate::simulator::{Simulator, State};

/// The client that writes keys all the time.
const CLIENT: &str = "app";
/// One of its keys, and one that it reads.
const KEYS: [(&[u8], Access); 2] = [(b"keys/1", Access::Write), (b"b", Access::Read)];

/// A version of a password's Secret.
pub fn password(version: &str) -> Password {
    Password {
        secret: SecretVersion { uid: "s".into(), version: version.into() },
        is_set: true,
        is_too_long: false,
    }
}

fn refused(reason: &str) -> Failure {
    Failure::Refused(reason.into())
}

/// Whether a range contains a key.
fn contains(keys: &Keys, key: &[u8]) -> bool {
    match keys.end.as_slice() {
        [] => keys.start == key,
        b"\0" => keys.start.as_slice() <= key,
        end => (keys.start.as_slice()..end).contains(&key),
    }
}

/// Whether a client with a certificate for this user has access to a key.
fn may(auth: &Auth, user: &str, key: &[u8], wanted: Access) -> bool {
    let allows = |role: &String| {
        role == ROOT
            || auth.roles.get(role).is_some_and(|allows| {
                allows.iter().any(|(keys, access)| access.with(wanted) == *access && contains(keys, key))
            })
    };
    !auth.enabled || auth.users.get(user).is_some_and(|user| user.roles.iter().any(allows))
}

/// Whether a watch that could be opened before the change could no longer be opened after it. A user that is recreated
/// only to get its first password keeps its watches, so deletions of users without a password do not count.
fn ends_a_watch(before: &Auth, after: &Auth, change: &Change) -> bool {
    let loses = |user: &String, key: &[u8]| {
        may(before, user, key, Access::Read) && !may(after, user, key, Access::Read)
    };
    match change {
        Change::ChangePassword { .. } => true,
        Change::DeleteUser { user }
            if before.users.get(user).is_none_or(|user| user.password_secret.is_none()) =>
        {
            false
        }
        _ => before
            .users
            .keys()
            .any(|user| [b"a".as_slice(), b"c", b"keys/1"].iter().any(|key| loses(user, key))),
    }
}

/// Makes a change as etcd does; what is already done is no error.
fn make(auth: &mut Auth, change: &Change, password: Option<&SecretVersion>) -> Result<(), Failure> {
    let Auth { enabled, roles, users } = auth;
    match change {
        Change::AddRole { role } => drop(roles.entry(role.clone()).or_default()),
        Change::Grant { role, keys, access } => {
            let allows = roles.get_mut(role).ok_or_else(|| refused("role name not found"))?;
            allows.insert(keys.clone(), *access);
        }
        Change::Revoke { role, keys } => drop(roles.get_mut(role).and_then(|allows| allows.remove(keys))),
        Change::DeleteRole { role } if *enabled && role == ROOT => {
            return Err(refused("invalid auth management"));
        }
        Change::DeleteRole { role } => {
            roles.remove(role);
            users.values_mut().for_each(|user| {
                user.roles.remove(role);
            });
        }
        Change::AddUser { user, password_secret } => {
            let password_secret = password_secret.as_ref().and(password).map(|secret| secret.version.clone());
            users.entry(user.clone()).or_insert(User { password_secret, ..User::default() });
        }
        Change::GiveRole { user, role } => {
            if !roles.contains_key(role) {
                return Err(refused("role name not found"));
            }
            let user = users.get_mut(user).ok_or_else(|| refused("user name not found"))?;
            user.roles.insert(role.clone());
        }
        Change::TakeRole { user, role } => {
            if let Some(user) = users.get_mut(user) {
                user.roles.remove(role);
            }
        }
        Change::ChangePassword { user, .. } => match users.get_mut(user) {
            Some(User { password_secret: Some(old), .. }) => {
                *old = password.expect("a password").version.clone();
            }
            _ => return Err(refused("user has no password")),
        },
        Change::DeleteUser { user } if *enabled && user == ROOT => {
            return Err(refused("invalid auth management"));
        }
        Change::DeleteUser { user } => drop(users.remove(user)),
        Change::Enable => match users.get(ROOT).is_some_and(|root| root.roles.contains(ROOT)) {
            true => *enabled = true,
            false => return Err(refused("root user does not have root role")),
        },
        Change::Disable => *enabled = false,
    }
    Ok(())
}

impl State {
    /// Changes users and roles through one member.
    pub fn change_auth(
        &mut self,
        via: usize,
        change: &Change,
        password: Option<&SecretVersion>,
    ) -> Result<(), Failure> {
        let log = self.served_by(via)?;
        if let Some(secret) = change.password_secret()
            && self.passwords.get(secret).map(|now| &now.secret) != password
        {
            return Err(refused("the Secret has changed"));
        }
        let mut auth = log.auth.clone();
        make(&mut auth, change, password)?;
        if auth.enabled && !log.auth.enabled && self.found_by_clients {
            self.enabled_at = Some(self.now);
        }
        if auth.enabled && log.auth.enabled && ends_a_watch(&log.auth, &auth, change) {
            self.revoked_at = Some(self.now);
        }
        self.propose(|log| log.auth = auth);
        Ok(())
    }

    /// No run may lock out the client, whose permissions never change.
    pub fn judge_access(&mut self) {
        let auth = self.furthest().unwrap_or_default().auth.clone();
        if !KEYS.iter().all(|(key, access)| may(&auth, CLIENT, key, *access)) {
            self.against(format!("the client was refused after {}", self.last_call()));
        }
    }

    /// What etcd returns: it does not tell who has a password.
    pub fn auth(&self) -> Auth {
        let mut auth = self.furthest().unwrap_or_default().auth.clone();
        auth.users.values_mut().for_each(|user| user.password_secret = None);
        auth
    }
}

impl Simulator {
    /// The Secrets that the stack file names.
    pub fn passwords(&self) -> BTreeMap<String, Lookup<Password>> {
        let users = self.desired.stack.auth.iter().flat_map(|auth| auth.users.values());
        let found = |name: &String| {
            let found = self.read().passwords.get(name).cloned();
            (name.clone(), found.map_or(Lookup::Absent, Lookup::Found))
        };
        users.filter_map(|user| user.password_secret.as_ref()).map(found).collect()
    }

    /// Whether etcd has what the stack file says, with the current passwords, and checks
    /// every watch.
    pub fn is_access_as_wanted(&self) -> Result<(), String> {
        let state = self.read();
        let mut wanted = self.desired.stack.auth.clone().unwrap_or_default();
        for user in wanted.users.values_mut() {
            let version = |name: &String| state.passwords[name].secret.version.clone();
            user.password_secret = user.password_secret.as_ref().map(version);
        }
        let mut has = state.furthest().unwrap_or_default().auth.clone();
        if has.enabled {
            has.roles.remove(ROOT);
            has.users.remove(ROOT);
        }
        if has != wanted {
            return Err(format!("access is {has:?} instead of {wanted:?}"));
        }
        let unchecked =
            state.pods.values().any(|pod| Some(pod.created) < state.enabled_at.max(state.revoked_at));
        if has.enabled && unchecked { Err("a watch was never checked".to_owned()) } else { Ok(()) }
    }
}
