//! The `[auth]` section before validation.

use schemars::JsonSchema;
use serde::Deserialize;

use crate::value::access::Access;

/// etcd's own users and roles: which client can read and write which keys.
/// Without this section, every client with a certificate can do everything.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AuthSection {
    /// Whether etcd checks permissions. If so, a client authenticates as the user named in its certificate, and
    /// is refused if there is no such user. Defaults to `false`, which creates users and roles without any
    /// effect on clients. To disable auth again, write `false`: leaving the key out needs `--allow-delete`.
    #[schemars(extend("default" = false))]
    pub enabled: Option<bool>,
    /// Roles, and what each of them can do.
    pub roles: Option<Vec<RoleSection>>,
    /// Lists etcd's users and their roles. While `auth.enabled` is `true`, there is also
    /// a user named `root` with full access, which this tool uses.
    pub users: Option<Vec<AuthUserSection>>,
}

/// An etcd role.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RoleSection {
    /// Name of the role.
    #[schemars(required, length(min = 1, max = 64))]
    pub name: Option<String>,
    /// What the role can do. By default, nothing.
    pub permissions: Option<Vec<PermissionSection>>,
}

/// Access to some keys. Set `key`, `prefix`, or `from` and `to`.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PermissionSection {
    /// What the role can do with the keys: `read`, `write` or `readwrite`.
    #[schemars(required)]
    pub access: Option<Access>,
    /// A single key.
    #[schemars(length(min = 1))]
    pub key: Option<String>,
    /// All keys that start with this text; an empty string means all keys.
    pub prefix: Option<String>,
    /// First key of a range.
    #[schemars(length(min = 1))]
    pub from: Option<String>,
    /// End of a range. This key is not included.
    #[schemars(length(min = 1))]
    pub to: Option<String>,
}

/// An etcd user.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AuthUserSection {
    /// Name of the user: the common name of its certificate, which `[[tls.users]]`
    /// can issue. `root` is reserved.
    #[schemars(required, length(min = 1, max = 64))]
    pub name: Option<String>,
    /// Names of the user's roles. The role `root` can do everything.
    pub roles: Option<Vec<String>>,
    /// Name of a Secret in the stack's namespace whose key `password` holds the
    /// user's password. A client that logs in with a password still needs a
    /// certificate to connect: see `login` under `[[tls.users]]`. By default, the user has no password.
    #[schemars(length(min = 1))]
    pub password_secret: Option<String>,
}
