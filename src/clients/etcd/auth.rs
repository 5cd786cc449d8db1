//! Reads and changes etcd's users and roles. These requests need a quorum and, once auth is enabled, the
//! credentials of `root`.

use std::collections::BTreeMap;

use futures::future::try_join_all;

use super::{
    CHANGE_DEADLINE, Client, Error, READ_DEADLINE,
    proto::{self, auth_client::AuthClient, permission::Type},
};
use crate::value::access::{Access, Auth, Change, Keys, ROOT, User};

impl Client {
    /// Returns the users and roles, and whether auth is enabled.
    ///
    /// Every member must run 3.5 or later. `AuthStatus` goes through the Raft log, so an older member would crash
    /// on it, and crash again on every restart.
    pub async fn auth(&self) -> Result<Auth, Error> {
        let call = async |channel, request| AuthClient::new(channel).auth_status(request).await;
        self.users_and_roles(self.send_unary(READ_DEADLINE, proto::AuthStatusRequest {}, call).await?.enabled)
            .await
    }

    /// Like `auth`, but safe for clusters with members older than 3.5.
    pub async fn auth_before_3_5(&self) -> Result<Auth, Error> {
        self.users_and_roles(self.probe_auth_enabled().await?).await
    }

    /// Detects whether auth is enabled by attempting a login. If auth is disabled, etcd says so instead of checking
    /// the password. The user name is empty, because a client that uses a certificate has no password to try.
    async fn probe_auth_enabled(&self) -> Result<bool, Error> {
        let call = async |channel, request| AuthClient::new(channel).authenticate(request).await;
        match self.send_unary(READ_DEADLINE, proto::AuthenticateRequest::default(), call).await {
            Err(error) if error.to_string().contains("authentication is not enabled") => Ok(false),
            Ok(_) | Err(Error::Refused(_)) => Ok(true),
            Err(error) => Err(error),
        }
    }

    async fn users_and_roles(&self, enabled: bool) -> Result<Auth, Error> {
        let call = async |channel, request| AuthClient::new(channel).role_list(request).await;
        let response = self.send_unary(READ_DEADLINE, proto::AuthRoleListRequest {}, call).await;
        let roles = response.map_err(Error::with_unknown_user_as_refusal)?.roles;
        let call = async |channel, request| AuthClient::new(channel).user_list(request).await;
        let users = self.send_unary(READ_DEADLINE, proto::AuthUserListRequest {}, call).await?.users;
        let roles = try_join_all(roles.into_iter().map(|role| self.read_role(role))).await?;
        let users = try_join_all(users.into_iter().map(|user| self.read_user(user))).await?;
        Ok(Auth { enabled, roles: roles.into_iter().collect(), users: users.into_iter().collect() })
    }

    /// Returns a role's name and its effective access to each key range.
    async fn read_role(&self, role: String) -> Result<(String, BTreeMap<Keys, Access>), Error> {
        let permissions = if role == ROOT { Vec::new() } else { self.role_permissions(&role).await? };
        Ok((role, merge_permissions(permissions)))
    }

    async fn role_permissions(&self, role: &str) -> Result<Vec<proto::Permission>, Error> {
        let call = async |channel, request| AuthClient::new(channel).role_get(request).await;
        let message = proto::AuthRoleGetRequest { role: role.to_owned() };
        Ok(self.send_unary(READ_DEADLINE, message, call).await?.perm)
    }

    async fn read_user(&self, user: String) -> Result<(String, User), Error> {
        let call = async |channel, request| AuthClient::new(channel).user_get(request).await;
        let message = proto::AuthUserGetRequest { name: user.clone() };
        let roles = self.send_unary(READ_DEADLINE, message, call).await?.roles.into_iter().collect();
        Ok((user, User { roles, password_secret: None }))
    }

    /// Applies an auth change, and succeeds if it was already applied. `password` is the content of the Secret that
    /// the change refers to.
    pub async fn change_auth(&self, change: &Change, password: Option<&str>) -> Result<(), Error> {
        match self.send_auth_change(change, password.unwrap_or_default()).await {
            Err(error) if is_already_applied(change, &error) => Ok(()),
            response => response,
        }
    }

    async fn send_auth_change(&self, change: &Change, password: &str) -> Result<(), Error> {
        let password = password.to_owned();
        match change {
            Change::AddRole { role } => {
                let call = async |channel, request| AuthClient::new(channel).role_add(request).await;
                let message = proto::AuthRoleAddRequest { name: role.clone() };
                self.send_unary(CHANGE_DEADLINE, message, call).await.map(drop)
            }
            Change::Grant { role, keys, access } => self.grant(role, keys, *access).await,
            Change::Revoke { role, keys } => self.revoke(role, keys).await,
            Change::DeleteRole { role } => {
                let call = async |channel, request| AuthClient::new(channel).role_delete(request).await;
                let message = proto::AuthRoleDeleteRequest { role: role.clone() };
                self.send_unary(CHANGE_DEADLINE, message, call).await.map(drop)
            }
            Change::AddUser { user, password_secret } => {
                let call = async |channel, request| AuthClient::new(channel).user_add(request).await;
                let options = Some(proto::UserAddOptions { no_password: password_secret.is_none() });
                let message = proto::AuthUserAddRequest { name: user.clone(), password, options };
                self.send_unary(CHANGE_DEADLINE, message, call).await.map(drop)
            }
            Change::GiveRole { user, role } => {
                let call = async |channel, request| AuthClient::new(channel).user_grant_role(request).await;
                let message = proto::AuthUserGrantRoleRequest { user: user.clone(), role: role.clone() };
                self.send_unary(CHANGE_DEADLINE, message, call).await.map(drop)
            }
            Change::TakeRole { user, role } => {
                let call = async |channel, request| AuthClient::new(channel).user_revoke_role(request).await;
                let message = proto::AuthUserRevokeRoleRequest { name: user.clone(), role: role.clone() };
                self.send_unary(CHANGE_DEADLINE, message, call).await.map(drop)
            }
            Change::ChangePassword { user, .. } => {
                let call =
                    async |channel, request| AuthClient::new(channel).user_change_password(request).await;
                let message = proto::AuthUserChangePasswordRequest { name: user.clone(), password };
                self.send_unary(CHANGE_DEADLINE, message, call).await.map(drop)
            }
            Change::DeleteUser { user } => {
                let call = async |channel, request| AuthClient::new(channel).user_delete(request).await;
                let message = proto::AuthUserDeleteRequest { name: user.clone() };
                self.send_unary(CHANGE_DEADLINE, message, call).await.map(drop)
            }
            Change::Enable => {
                let call = async |channel, request| AuthClient::new(channel).auth_enable(request).await;
                self.send_unary(CHANGE_DEADLINE, proto::AuthEnableRequest {}, call).await.map(drop)
            }
            Change::Disable => {
                let call = async |channel, request| AuthClient::new(channel).auth_disable(request).await;
                self.send_unary(CHANGE_DEADLINE, proto::AuthDisableRequest {}, call).await.map(drop)
            }
        }
    }
}

impl Client {
    /// Sets a role's access to `keys` to exactly `wanted`.
    ///
    /// etcd only looks at the first permission with the same start key. It overwrites that permission if the range
    /// matches, and otherwise adds a new one. If an old permission would survive and grant more than `wanted`, we
    /// revoke the range first.
    async fn grant(&self, role: &str, keys: &Keys, wanted: Access) -> Result<(), Error> {
        let permissions = self.role_permissions(role).await?;
        let is_same_range = |permission: &&proto::Permission| {
            permission.key == keys.start && permission.range_end == keys.end
        };
        let first = permissions.iter().find(|permission| permission.key == keys.start);
        let replaced = usize::from(first.as_ref().is_some_and(is_same_range));
        let kept = || permissions.iter().filter(is_same_range).skip(replaced).map(access);
        if kept().any(|kept| kept.with(wanted) != wanted) {
            self.revoke(role, keys).await?;
        }
        let perm_type = match wanted {
            Access::Read => Type::Read,
            Access::Write => Type::Write,
            Access::Readwrite => Type::Readwrite,
        };
        let key = keys.start.clone();
        let range_end = keys.end.clone();
        let perm = Some(proto::Permission { perm_type: perm_type.into(), key, range_end });
        let message = proto::AuthRoleGrantPermissionRequest { name: role.to_owned(), perm };
        let call = async |channel, request| AuthClient::new(channel).role_grant_permission(request).await;
        self.send_unary(CHANGE_DEADLINE, message, call).await.map(drop)
    }

    async fn revoke(&self, role: &str, keys: &Keys) -> Result<(), Error> {
        let Keys { start: key, end: range_end } = keys.clone();
        let message = proto::AuthRoleRevokePermissionRequest { role: role.to_owned(), key, range_end };
        let call = async |channel, request| AuthClient::new(channel).role_revoke_permission(request).await;
        self.send_unary(CHANGE_DEADLINE, message, call).await.map(drop)
    }
}

/// Combines permissions by key range, because etcd can store several for the same range.
fn merge_permissions(permissions: Vec<proto::Permission>) -> BTreeMap<Keys, Access> {
    let mut allows = BTreeMap::new();
    for permission in permissions {
        let access = access(&permission);
        let keys = Keys { start: permission.key, end: permission.range_end };
        allows
            .entry(keys)
            .and_modify(|existing: &mut Access| *existing = existing.with(access))
            .or_insert(access);
    }
    allows
}

/// `authpb.User`, without its password.
#[derive(Clone, PartialEq, prost::Message)]
struct StoredUser {
    #[prost(string, tag = "1")]
    name: String,
    #[prost(string, repeated, tag = "3")]
    roles: Vec<String>,
}

/// `authpb.Role`.
#[derive(Clone, PartialEq, prost::Message)]
struct StoredRole {
    #[prost(string, tag = "1")]
    name: String,
    #[prost(message, repeated, tag = "2")]
    permissions: Vec<proto::Permission>,
}

/// Decodes a user record from etcd's database file.
pub(crate) fn decode_stored_user(bytes: &[u8]) -> Option<(String, User)> {
    let StoredUser { name, roles } = prost::Message::decode(bytes).ok()?;
    Some((name, User { roles: roles.into_iter().collect(), password_secret: None }))
}

/// Decodes a role record from etcd's database file.
pub(crate) fn decode_stored_role(bytes: &[u8]) -> Option<(String, BTreeMap<Keys, Access>)> {
    let StoredRole { name, permissions } = prost::Message::decode(bytes).ok()?;
    Some((name, merge_permissions(permissions)))
}

fn access(permission: &proto::Permission) -> Access {
    match permission.perm_type() {
        Type::Read => Access::Read,
        Type::Write => Access::Write,
        Type::Readwrite => Access::Readwrite,
    }
}

/// Returns true if `error` means that the change was already applied. This depends on the change: "role name not
/// found" is a success when deleting a role, but a failure when granting it to a user.
fn is_already_applied(change: &Change, error: &Error) -> bool {
    let Error::Other { message, .. } = error else { return false };
    let done: &[&str] = match change {
        Change::AddRole { .. } => &["role name already exists"],
        Change::Revoke { .. } => &["permission is not granted to the role", "role name not found"],
        Change::DeleteRole { .. } => &["role name not found"],
        Change::AddUser { .. } => &["user name already exists"],
        Change::TakeRole { .. } => &["role is not granted to the user", "user name not found"],
        Change::DeleteUser { .. } => &["user name not found"],
        Change::Grant { .. }
        | Change::GiveRole { .. }
        | Change::ChangePassword { .. }
        | Change::Enable
        | Change::Disable => &[],
    };
    done.contains(&message.as_str())
}
