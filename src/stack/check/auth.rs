//! Validates `[auth]`, which defines etcd's users and roles.

use std::collections::{BTreeMap, BTreeSet};

use super::{check_object_name, check_syntax};
use crate::{
    stack::{
        self, ClientTls, Etcd, Tls,
        file::{AuthSection, AuthUserSection, PermissionSection, RoleSection},
        finding::Finder,
        syntax,
    },
    value::access::{Access, Auth, Keys, ROOT, User},
};

pub(super) fn validate_auth_section(
    stack: &str,
    section: AuthSection,
    tls: &mut Tls,
    etcd: &Etcd,
    f: &mut Finder,
) -> Auth {
    let AuthSection { enabled, roles, users } = section;
    let roles = parse_roles(f, roles.unwrap_or_default());
    let users = parse_users(f, stack, users.unwrap_or_default(), &roles, tls);
    let enabled = enabled.unwrap_or(false);
    if enabled {
        check_client_certificates_required(f, tls);
        warn_about_missing_etcd_users(f, tls, &users);
    }
    if users.values().any(|user| user.password_secret.is_some()) {
        check_token_type(f, etcd);
    }
    Auth { enabled, roles, users }
}

fn parse_roles(f: &mut Finder, sections: Vec<RoleSection>) -> BTreeMap<String, BTreeMap<Keys, Access>> {
    let mut roles = BTreeMap::new();
    for (index, RoleSection { name, permissions }) in sections.into_iter().enumerate() {
        let table = format!("auth.roles[{index}]");
        let grants = parse_permissions(f, &table, permissions.unwrap_or_default());
        let Some(name) = name else { continue };
        let reserved_message = "the role `root` is built into etcd and already has all permissions";
        check_user_or_role_name(
            f,
            &format!("{table}.name"),
            "role",
            &name,
            reserved_message,
            roles.contains_key(&name),
        );
        roles.insert(name, grants);
    }
    roles
}

/// Reports a user or role name that is reserved, duplicated or invalid.
fn check_user_or_role_name(
    f: &mut Finder,
    key: &str,
    what: &str,
    name: &str,
    reserved_message: &str,
    is_duplicate: bool,
) {
    if name == ROOT {
        f.error("stack::reserved", key, reserved_message)
            .label("reserved")
            .help("remove it, or choose another name");
    } else if is_duplicate {
        f.error("stack::duplicate", key, format!("the {what} `{name}` is defined twice"))
            .label("defined again here")
            .help("keep one of them");
    } else {
        check_syntax(f, key, name, &format!("a valid {what} name"), syntax::validate_user_name);
    }
}

fn parse_permissions(f: &mut Finder, role: &str, sections: Vec<PermissionSection>) -> BTreeMap<Keys, Access> {
    let mut grants = BTreeMap::new();
    for (index, section) in sections.into_iter().enumerate() {
        let table = format!("{role}.permissions[{index}]");
        let access = section.access;
        let (Some(keys), Some(access)) = (parse_key_range(f, &table, section), access) else { continue };
        if grants.contains_key(&keys) {
            f.error("stack::duplicate", &table, format!("the role already has access to: {keys}"))
                .label("the same keys again")
                .help("keep one of them; `access = \"readwrite\"` allows both");
        }
        grants.insert(keys, access);
    }
    grants
}

fn parse_key_range(f: &mut Finder, table: &str, section: PermissionSection) -> Option<Keys> {
    match (section.key, section.prefix, section.from, section.to) {
        (Some(key), None, None, None) => {
            if key.is_empty() {
                f.report_conflicting_value(&format!("{table}.key"), "etcd does not allow an empty key")
                    .label("this is empty")
                    .help("for all keys, write `prefix = \"\"`");
            }
            Some(Keys::one(&key))
        }
        (None, Some(prefix), None, None) => Some(Keys::prefix(&prefix)),
        (None, None, Some(from), Some(to)) => {
            if from >= to {
                f.report_conflicting_value(
                    &format!("{table}.to"),
                    format!("the key range from {from:?} to {to:?} is empty"),
                )
                .label(format!("must be after {from:?}"));
            }
            Some(Keys::between(&from, &to))
        }
        _ => {
            if f.has_no_errors_at(&[table]) {
                f.report_conflicting_value(table, "a permission needs exactly one range of keys")
                    .label("this is not one range")
                    .help("set `key`, `prefix`, or both `from` and `to`");
            }
            None
        }
    }
}

fn parse_users(
    f: &mut Finder,
    stack: &str,
    sections: Vec<AuthUserSection>,
    roles: &BTreeMap<String, BTreeMap<Keys, Access>>,
    tls: &mut Tls,
) -> BTreeMap<String, User> {
    let mut users = BTreeMap::new();
    let are_roles_valid = f.has_no_errors_at(&["auth.roles"]);
    for (index, section) in sections.into_iter().enumerate() {
        let AuthUserSection { name, roles: role_names, password_secret } = section;
        let table = format!("auth.users[{index}]");
        let role_names = role_names.unwrap_or_default();
        for (index, role) in role_names.iter().enumerate() {
            if role != ROOT && !roles.contains_key(role) && are_roles_valid {
                f.report_conflicting_value(
                    &format!("{table}.roles[{index}]"),
                    format!("there is no role `{role}`"),
                )
                .label("not defined")
                .help(format!("add it to `[[auth.roles]]`{}", suggest_roles(roles.keys())));
            }
        }
        let key = format!("{table}.password_secret");
        check_object_name(f, &key, &password_secret, "a valid Secret name");
        let Some(name) = name else { continue };
        let key = format!("{table}.name");
        let reserved_message = "the user `root` is reserved for the operator";
        check_user_or_role_name(f, &key, "user", &name, reserved_message, users.contains_key(&name));
        let password_secret = password_secret.or_else(|| assign_password_secret(stack, tls, &name));
        // We cannot know which client certificates an external issuer has signed.
        let may_have_certificate =
            tls.existing.client.is_some() || tls.users.iter().any(|user| user.common_name() == Some(&name));
        if !may_have_certificate && password_secret.is_none() && f.has_no_errors_at(&["tls.users", &key]) {
            f.warning(
                "stack::no_certificate",
                &key,
                format!(
                    "the user `{name}` has no password, and `[[tls.users]]` has no certificate for \
                    that user name"
                ),
            )
            .label("if this user is new, it has no way to log in")
            .help(match tls.users.iter().any(|user| user.name == name) {
                true => {
                    "set `password_secret`, because this user's entry in `[[tls.users]]` has `login = \
                     \"password\"`"
                }
                false => "add it to `[[tls.users]]`, or issue a certificate with this common name yourself",
            });
        }
        let roles: BTreeSet<String> = role_names.into_iter().collect();
        users.insert(name, User { roles, password_secret });
    }
    users
}

/// Chooses the name of the Secret for a user's generated password, stores the name in `tls`, and returns it. Returns
/// `None` unless the user logs in with a password and has a `namespace` in `[[tls.users]]`.
fn assign_password_secret(stack: &str, tls: &mut Tls, name: &str) -> Option<String> {
    let user = tls
        .users
        .iter_mut()
        .find(|user| user.name == name && user.mounted.is_some() && user.common_name().is_none())?;
    user.generated = Some(format!("{}-generated", super::tls::derived_secret_name(stack, name)));
    user.generated.clone()
}

/// Reports TLS settings that admit clients without a certificate. With auth enabled, the tool relies on its
/// client certificate to authenticate as `root`.
fn check_client_certificates_required(f: &mut Finder, tls: &Tls) {
    if tls.clients != ClientTls::Mutual {
        let key = "tls.client.mode";
        f.report_conflicting_value(key, format!("`auth.enabled` needs `{key}` to be `mutual`"))
            .label("members don't ask for certificates")
            .help(
                "remove this setting: the tool needs a client certificate to log in as `root`. For clients \
                 that log in with a password (including HTTP clients), add `[[tls.users]]` with a `name` and \
                 `login = \"password\"`",
            );
    }
    if tls.accept_plain {
        let key = "tls.client.accept_plain";
        f.report_conflicting_value(key, format!("`auth.enabled` cannot be used with `{key}`"))
            .label("accepts clients without a certificate")
            .help("move all clients to TLS, remove this setting, then enable `[auth]`");
    }
}

/// Warns about `[[tls.users]]` entries that have no matching etcd user.
fn warn_about_missing_etcd_users(f: &mut Finder, tls: &Tls, users: &BTreeMap<String, User>) {
    let unknown = tls.users.iter().enumerate().filter(|(_, user)| {
        (user.common_name().is_some() || user.mounted.is_some()) && !users.contains_key(&user.name)
    });
    for (index, stack::User { name, .. }) in unknown {
        if f.has_no_errors_at(&["tls.users", "auth.users"]) {
            f.warning(
                "stack::no_user",
                &format!("tls.users[{index}].name"),
                format!("etcd refuses `{name}`, because `[[auth.users]]` has no such user"),
            )
            .label("has a certificate, but no access")
            .help("add it to `[[auth.users]]` with the roles that it needs");
        }
    }
}

/// The most roles that a help text names. A file can have an error for each of its roles.
const MAX_SUGGESTED_ROLES: usize = 10;

/// Returns a suffix for a help text that lists the roles, such as `, or use one of: a, b`.
fn suggest_roles<'a>(roles: impl ExactSizeIterator<Item = &'a String>) -> String {
    match roles.len() {
        0 => String::new(),
        1..=MAX_SUGGESTED_ROLES => {
            format!(", or use one of: {}", Vec::from_iter(roles.map(String::as_str)).join(", "))
        }
        count => format!(", or use one of the {count} roles there"),
    }
}

/// Reports token types other than `simple`. The other types embed the auth state at login in the token, so every role
/// change invalidates the existing tokens.
fn check_token_type(f: &mut Finder, etcd: &Etcd) {
    let settings = [
        ("etcd.extra_args.auth-token", etcd.extra_args.get("auth-token")),
        ("etcd.extra_env.ETCD_AUTH_TOKEN", etcd.extra_env.get("ETCD_AUTH_TOKEN")),
    ];
    for (key, value) in settings {
        if value.is_some_and(|value| value != "simple") {
            f.report_conflicting_value(key, "password login requires etcd's `simple` auth token type")
                .label("etcd rejects tokens of this type for a few seconds after a role changes")
                .help("remove this setting, or give every user a certificate instead of a password");
        }
    }
}
