//! etcd's users, roles and permissions, and the changes that can be made to them.
//!
//! These types never contain a password, only the name of the Secret that stores it.

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
    fmt,
    str::FromStr,
};

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};

/// The name of etcd's superuser and of its role. Both must exist before auth can be enabled. This tool's admin
/// certificate is issued for this user.
pub const ROOT: &str = "root";

/// Starts our error for a request that failed TLS or authentication. A failed read only stores the error's text, so the
/// planner recognizes the error by this prefix.
pub(crate) const REFUSED: &str = "refused: ";

/// An etcd auth configuration, either requested by a stack file or read from etcd.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Auth {
    /// Whether etcd checks permissions.
    pub enabled: bool,
    /// The permissions of each role, by role name. No permissions are listed for [`ROOT`].
    pub roles: BTreeMap<String, BTreeMap<Keys, Access>>,
    /// The users, by name.
    pub users: BTreeMap<String, User>,
}

impl Auth {
    /// Returns the keys that `user` may read while auth is enabled. An unknown user may read nothing.
    pub(crate) fn readable_keys(&self, user: &str) -> Vec<Keys> {
        let Some(user) = self.users.get(user) else { return Vec::new() };
        if user.roles.contains(ROOT) {
            return vec![Keys::prefix("")];
        }
        let permissions = user.roles.iter().filter_map(|role| self.roles.get(role)).flatten();
        permissions.filter(|(_, access)| **access != Access::Write).map(|(keys, _)| keys.clone()).collect()
    }
}

/// An etcd user.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct User {
    /// The roles granted to the user.
    pub roles: BTreeSet<String>,
    /// The Secret that stores the user's password, if any. etcd does not report whether a user has a password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password_secret: Option<String>,
}

/// The access that a role has to a range of keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Access {
    /// Read keys.
    Read,
    /// Write and delete keys.
    Write,
    /// Read, write and delete keys.
    Readwrite,
}

impl Access {
    /// Returns the union of two access levels.
    pub fn with(self, other: Access) -> Access {
        if self == other { self } else { Access::Readwrite }
    }
}

impl fmt::Display for Access {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Access::Read => "read",
            Access::Write => "write",
            Access::Readwrite => "readwrite",
        })
    }
}

/// An etcd key range. Printed as `key a`, `prefix a/`, `keys from a to b`, `keys from a` or `all keys`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Keys {
    /// The first key.
    pub start: Vec<u8>,
    /// The first key after the range. Empty if the range is a single key, and a zero byte
    /// if it has no end.
    pub end: Vec<u8>,
}

/// The range end that etcd interprets as "no upper bound".
const NO_END: &[u8] = b"\0";

impl Keys {
    /// Returns the range that contains only `key`.
    pub fn one(key: &str) -> Self {
        Keys { start: key.into(), end: Vec::new() }
    }

    /// Returns the range of keys that start with `prefix`. An empty prefix matches all keys.
    pub fn prefix(prefix: &str) -> Self {
        let start = if prefix.is_empty() { NO_END.to_vec() } else { prefix.into() };
        Keys { end: end_of_prefix(prefix.as_bytes()), start }
    }

    /// Returns the half-open range `from..to`.
    pub fn between(from: &str, to: &str) -> Self {
        Keys { end: to.into(), ..Keys::prefix(from) }
    }

    /// Returns true if each of these keys is in at least one of `ranges`.
    pub fn is_within(&self, ranges: &[Keys]) -> bool {
        let (mut next, end) = self.bounds();
        let mut ranges: Vec<_> = ranges.iter().map(Keys::bounds).collect();
        ranges.sort();
        for (start, range_end) in ranges {
            if start > next {
                break;
            }
            let Some(range_end) = range_end else { return true };
            next = next.max(range_end);
        }
        end.is_some_and(|end| end <= next)
    }

    /// Returns the first key, and the first key after the range if there is one. etcd has no empty key.
    fn bounds(&self) -> (Vec<u8>, Option<Vec<u8>>) {
        let end = match self.end.as_slice() {
            [] => Some([self.start.as_slice(), &[0]].concat()),
            NO_END => None,
            end => Some(end.to_vec()),
        };
        (self.start.clone().max(vec![0]), end)
    }
}

/// Returns the exclusive end of the range of keys that start with `prefix`.
fn end_of_prefix(prefix: &[u8]) -> Vec<u8> {
    let last = prefix.iter().rposition(|byte| *byte < u8::MAX);
    last.map_or_else(|| NO_END.to_vec(), |last| [&prefix[..last], &[prefix[last] + 1]].concat())
}

impl fmt::Display for Keys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let start = escape_key(&self.start);
        let end = escape_key(&self.end);
        match (self.start.as_slice(), self.end.as_slice()) {
            (_, []) => write!(f, "key {start}"),
            (NO_END, NO_END) => f.write_str("all keys"),
            (first, end) if end == end_of_prefix(first) => write!(f, "prefix {start}"),
            (_, NO_END) => write!(f, "keys from {start}"),
            _ => write!(f, "keys from {start} to {end}"),
        }
    }
}

impl FromStr for Keys {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let words: Vec<&str> = text.split(' ').collect();
        let (start, end) = match words.as_slice() {
            ["all", "keys"] => (NO_END.to_vec(), NO_END.to_vec()),
            ["key", key] => (unescape_key(key)?, Vec::new()),
            ["prefix", prefix] => {
                let start = unescape_key(prefix)?;
                let end = end_of_prefix(&start);
                (start, end)
            }
            ["keys", "from", start] => (unescape_key(start)?, NO_END.to_vec()),
            ["keys", "from", start, "to", end] => (unescape_key(start)?, unescape_key(end)?),
            _ => return Err(format!("{text:?} is not a range of keys")),
        };
        Ok(Keys { start, end })
    }
}

/// Formats a key as a single word. Whitespace, control characters, backslashes and invalid UTF-8 become `\xNN`.
fn escape_key(bytes: &[u8]) -> String {
    let escaped = |bytes: &[u8]| bytes.iter().map(|byte| format!("\\x{byte:02x}")).collect::<String>();
    let is_plain = |c: char| !(c == '\\' || c.is_whitespace() || c.is_control());
    let mut text = String::new();
    for chunk in bytes.utf8_chunks() {
        for c in chunk.valid().chars() {
            if is_plain(c) {
                text.push(c);
            } else {
                text.push_str(&escaped(c.encode_utf8(&mut [0; 4]).as_bytes()));
            }
        }
        text.push_str(&escaped(chunk.invalid()));
    }
    text
}

/// Decodes the `\xNN` escapes in a printed key.
fn unescape_key(word: &str) -> Result<Vec<u8>, String> {
    let mut parts = word.split("\\x");
    let mut bytes = parts.next().unwrap_or_default().as_bytes().to_vec();
    for part in parts {
        let (digits, rest) = part.split_at_checked(2).ok_or("a key ends in the middle of `\\x..`")?;
        bytes.push(u8::from_str_radix(digits, 16).map_err(|_| format!("`\\x{digits}` is not a byte"))?);
        bytes.extend(rest.as_bytes());
    }
    Ok(bytes)
}

impl Serialize for Keys {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Keys {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = Cow::<'de, str>::deserialize(deserializer)?;
        text.parse().map_err(serde::de::Error::custom)
    }
}

impl JsonSchema for Keys {
    fn schema_name() -> Cow<'static, str> {
        "Keys".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({
            "description": "A range of keys: `key a`, `prefix a/`, `keys from a to b`, `keys from a` or `all keys`. White space and bytes that are not text are written as `\\x20`.",
            "type": "string",
        })
    }
}

/// A change to etcd's users, roles or auth setting. Every change is idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "AuthChange")]
pub enum Change {
    /// Adds a role without any permissions.
    AddRole {
        /// The role.
        role: String,
    },
    /// Sets a role's access to a range of keys.
    Grant {
        /// The role.
        role: String,
        /// The keys.
        keys: Keys,
        /// The access to grant.
        access: Access,
    },
    /// Revokes all access of a role to exactly this range of keys.
    Revoke {
        /// The role.
        role: String,
        /// The keys.
        keys: Keys,
    },
    /// Deletes a role, and revokes it from all users.
    DeleteRole {
        /// The role.
        role: String,
    },
    /// Adds a user without any role.
    AddUser {
        /// The user.
        user: String,
        /// The Secret that stores the user's password, if the user has one.
        password_secret: Option<String>,
    },
    /// Grants a role to a user.
    GiveRole {
        /// The user.
        user: String,
        /// The role.
        role: String,
    },
    /// Revokes a role from a user.
    TakeRole {
        /// The user.
        user: String,
        /// The role.
        role: String,
    },
    /// Changes the password of a user that has one.
    ChangePassword {
        /// The user.
        user: String,
        /// The Secret with the new password.
        password_secret: String,
    },
    /// Deletes a user.
    DeleteUser {
        /// The user.
        user: String,
    },
    /// Enables auth, so that etcd checks permissions.
    Enable,
    /// Disables auth, which gives full access to every client that can connect.
    Disable,
}

impl Change {
    /// If the change sets a password, returns the name of the Secret to read it from.
    pub fn password_secret(&self) -> Option<&str> {
        match self {
            Change::AddUser { password_secret, .. } => password_secret.as_deref(),
            Change::ChangePassword { password_secret, .. } => Some(password_secret),
            _ => None,
        }
    }
}

/// Describes the change in the imperative, such as `add role reader`.
impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Change::AddRole { role } => write!(f, "add role {role}"),
            Change::Grant { role, keys, access } => write!(f, "grant {access} on {keys} to role {role}"),
            Change::Revoke { role, keys } => write!(f, "revoke {keys} from role {role}"),
            Change::DeleteRole { role } => write!(f, "delete role {role}"),
            Change::AddUser { user, .. } => write!(f, "add user {user}"),
            Change::GiveRole { user, role } => write!(f, "give role {role} to user {user}"),
            Change::TakeRole { user, role } => write!(f, "take role {role} from user {user}"),
            Change::ChangePassword { user, .. } => write!(f, "change the password of user {user}"),
            Change::DeleteUser { user } => write!(f, "delete user {user}"),
            Change::Enable => f.write_str("enable auth"),
            Change::Disable => f.write_str("disable auth"),
        }
    }
}

/// The version of the Secret that a password was read from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SecretVersion {
    /// The Secret's UID.
    pub uid: String,
    /// The Secret's `resourceVersion`.
    pub version: String,
}

impl SecretVersion {
    /// The placeholder version for a user that was restored from a snapshot. Such a user's password is unknown.
    pub const UNKNOWN: Self = SecretVersion { uid: String::new(), version: String::new() };
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn range_is_within_others_only_if_they_leave_no_gap() {
        let range = |text: &str| text.parse::<Keys>().unwrap();
        for (keys, others, expected) in [
            ("prefix a/b/", vec!["prefix a/"], true),
            ("prefix a/", vec!["prefix a/b/"], false),
            ("key a", vec!["key a"], true),
            ("key a", vec!["keys from 0 to a", "prefix a/"], false),
            ("prefix a", vec!["key a"], false),
            ("keys from a to d", vec!["keys from b to e", "keys from a to b"], true),
            ("keys from a to d", vec!["keys from a to b", "keys from c to d"], false),
            ("keys from a to d", vec!["keys from a to d", "key b"], true),
            ("keys from b", vec!["keys from a to z"], false),
            ("all keys", vec!["keys from a"], false),
            ("all keys", vec!["all keys"], true),
            ("key a", vec![], false),
        ] {
            let ranges: Vec<Keys> = others.iter().map(|text| range(text)).collect();
            assert_eq!(range(keys).is_within(&ranges), expected, "{keys} in {others:?}");
        }
    }

    #[test]
    fn key_ranges_round_trip_through_their_text_form() {
        let range = |start: &[u8], end: &[u8]| Keys { start: start.into(), end: end.into() };
        let table = [
            (Keys::one("a b"), "key a\\x20b"),
            (Keys::prefix("orders/"), "prefix orders/"),
            (Keys::between("orders/", "orders0"), "prefix orders/"),
            (Keys::prefix(""), "all keys"),
            (Keys::between("a", "ö"), "keys from a to ö"),
            (range(b"a", b"\0"), "keys from a"),
            (range(b"a\xff", b"b"), "prefix a\\xff"),
            (range(b"\xff\xff", b"\0"), "prefix \\xff\\xff"),
            (range(b"\\x", b""), "key \\x5cx"),
        ];
        for (keys, text) in table {
            assert_eq!((keys.to_string().as_str(), text.parse()), (text, Ok(keys)));
        }
        for text in ["", "key", "key a b", "key \\x2", "key \\xzz", "key \\xä", "everything"] {
            assert!(text.parse::<Keys>().is_err(), "{text}");
        }
    }
}
