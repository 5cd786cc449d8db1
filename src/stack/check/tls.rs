//! Validates `[tls]`: modes, certificate names, validity periods and users.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use crate::stack::{
    ClientTls, ExtraNames, PeerTls, Tls, User,
    file::{ClientSection, NamesSection, PeerSection, TlsSection, UserSection, ValiditySection},
    finding::Finder,
    syntax,
};

use crate::value::object::{Kind, ObjectKey};

use super::{
    check_syntax,
    existing::{self, reserved_secrets},
};

pub(super) fn check_tls_section(stack: &str, namespace: &str, section: TlsSection, f: &mut Finder) -> Tls {
    let TlsSection { server, peer, client, validity, users, ca, existing } = section;
    let ValiditySection { ca_days, leaf_days, renew_before_days } = validity.unwrap_or_default();
    let PeerSection { mode: peers, check_addresses, extra_dns_names, extra_ip_addresses } =
        peer.unwrap_or_default();
    let peer = NamesSection { extra_dns_names, extra_ip_addresses };
    let ClientSection { mode: clients, accept_plain, extra_dns_names, extra_ip_addresses } =
        client.unwrap_or_default();
    let client = NamesSection { extra_dns_names, extra_ip_addresses };
    let tls = Tls {
        clients: clients.unwrap_or(ClientTls::Mutual),
        accept_plain: accept_plain.unwrap_or(false),
        peers: peers.unwrap_or(PeerTls::Mutual),
        check_peer_addresses: check_addresses,
        server: parse_extra_names(f, "tls.server", server.unwrap_or_default()),
        peer: parse_extra_names(f, "tls.peer", peer),
        client: parse_extra_names(f, "tls.client", client),
        ca_days: ca_days.unwrap_or(3650),
        leaf_days: leaf_days.unwrap_or(365),
        has_default_leaf_days: leaf_days.is_none(),
        renew_before_days: renew_before_days.unwrap_or(120),
        users: parse_users(f, stack, namespace, users.unwrap_or_default()),
        ca: existing::validate_ca_section(f, stack, ca.unwrap_or_default()),
        existing: existing::validate_existing_section(f, stack, existing.unwrap_or_default()),
    };
    let leaf_days = ("tls.validity.leaf_days", tls.leaf_days);
    check_days_below_limit(f, ("tls.validity.renew_before_days", tls.renew_before_days), leaf_days);
    check_days_below_limit(f, leaf_days, ("tls.validity.ca_days", tls.ca_days));
    if tls.clients == ClientTls::Off && tls.accept_plain {
        let key = "tls.client.accept_plain";
        f.report_conflicting_value(key, format!("`{key}` has no effect, because `tls.client.mode` is `off`"))
            .label("no client can use TLS")
            .help("remove it, or set `mode` to `mutual` or `server`");
    }
    tls
}

fn check_days_below_limit(f: &mut Finder, (key, days): (&str, u32), (limit_key, limit): (&str, u32)) {
    if days < limit || !f.has_no_errors_at(&[key, limit_key]) {
        return;
    }
    let blamed = if f.is_key_set(key) { key } else { limit_key };
    f.report_conflicting_value(
        blamed,
        format!("`{key}` is {days}, but must be less than `{limit_key}`, which is {limit}"),
    )
    .label(if blamed == key {
        format!("must be less than {limit}")
    } else {
        format!("must be more than {days}")
    })
    .help(format!("set both, so that `{key}` is less than `{limit_key}`"));
}

fn parse_extra_names(f: &mut Finder, table: &str, section: NamesSection) -> ExtraNames {
    let NamesSection { extra_dns_names, extra_ip_addresses } = section;
    let mut names = ExtraNames::default();
    for (index, name) in extra_dns_names.into_iter().flatten().enumerate() {
        let key = format!("{table}.extra_dns_names[{index}]");
        check_syntax(f, &key, &name, "a valid DNS name", syntax::validate_certificate_dns_name);
        names.dns_names.insert(name);
    }
    for (index, address) in extra_ip_addresses.into_iter().flatten().enumerate() {
        let key = format!("{table}.extra_ip_addresses[{index}]");
        match address.parse::<IpAddr>() {
            Ok(address) => {
                names.ip_addresses.insert(address);
            }
            Err(_) => {
                f.error("stack::bad_text", &key, format!("`{key}` is not an IP address"))
                    .label("neither IPv4 nor IPv6")
                    .help("DNS names belong in `extra_dns_names`");
            }
        }
    }
    names
}

fn parse_users(f: &mut Finder, stack: &str, stack_namespace: &str, sections: Vec<UserSection>) -> Vec<User> {
    let mut names = BTreeSet::new();
    let mut secrets = reserved_secrets(f, stack);
    let mut users: Vec<User> = Vec::new();
    for (index, UserSection { name, secret, login, namespace, labels, annotations }) in
        sections.into_iter().enumerate()
    {
        let Some(name) = name else { continue };
        let table = format!("tls.users[{index}]");
        check_user_name(f, &format!("{table}.name"), &name, &mut names);
        super::check_optional_syntax(
            f,
            &format!("{table}.namespace"),
            &namespace,
            "a valid namespace",
            |name| syntax::validate_dns_label(name, 63),
        );
        let labels = labels.unwrap_or_default();
        let annotations = annotations.unwrap_or_default();
        super::check_labels(f, &format!("{table}.labels"), &labels, syntax::validate_label_value);
        super::check_annotations(f, &format!("{table}.annotations"), &annotations);
        let mut secret = secret.unwrap_or_else(|| format!("{stack}-user-{name}"));
        let mounted = namespace.map(|namespace| ObjectKey::new(Kind::Secret, &namespace, &secret));
        if let Some(copy) = mounted.as_ref().filter(|key| key.namespace.as_deref() != Some(stack_namespace)) {
            check_mounted_secret(f, &table, copy, &users);
            secret = derived_secret_name(stack, &name);
        }
        let user = User {
            secret,
            name,
            login: login.unwrap_or_default(),
            mounted,
            generated: None,
            labels,
            annotations,
        };
        check_user_secret(f, &table, &user, &mut secrets);
        users.push(user);
    }
    users
}

/// Returns the default name of a user's Secret in the stack's namespace: `STACK-user-USER`.
pub(super) fn derived_secret_name(stack: &str, user: &str) -> String {
    format!(
        "{stack}-user-{}",
        user.to_lowercase().replace(|c: char| !c.is_ascii_alphanumeric() && c != '.', "-")
    )
}

fn check_mounted_secret(f: &mut Finder, table: &str, copy: &ObjectKey, others: &[User]) {
    let key = format!("{table}.secret");
    check_syntax(f, &key, &copy.name, "a valid Secret name", syntax::validate_dns_subdomain);
    if let Some(other) = others.iter().find(|other| other.mounted.as_ref() == Some(copy)) {
        f.error("stack::duplicate", &key, format!("`{copy}` is already used by the user `{}`", other.name))
            .label("already used")
            .help("choose another name");
    }
}

fn check_user_name(f: &mut Finder, key: &str, name: &str, names: &mut BTreeSet<String>) {
    if name == "root" {
        f.error("stack::reserved", key, "the user `root` is reserved for the operator")
            .label("always issued")
            .help("remove it, or choose another name");
    } else if let Err(reason) = syntax::validate_user_name(name) {
        f.error("stack::bad_text", key, format!("`{key}` is not a valid common name for a certificate"))
            .label(reason);
    } else if !names.insert(name.to_owned()) {
        f.error("stack::duplicate", key, format!("the user `{name}` is defined twice"))
            .label("defined again here")
            .help("keep one of them");
    }
}

fn check_user_secret(f: &mut Finder, table: &str, user: &User, secrets: &mut BTreeMap<String, String>) {
    let key = format!("{table}.secret");
    let name_key = format!("{table}.name");
    if !f.has_no_errors_at(&["stack.name", &name_key]) {
        return;
    }
    let User { name, secret, .. } = user;
    if let Err(reason) = syntax::validate_dns_subdomain(secret) {
        let given = f.is_key_set(&key);
        let finding =
            f.error("stack::bad_text", &key, format!("{secret:?} is not a valid Secret name")).label(reason);
        if !given {
            finding.help(format!(
                "set `secret` for the user `{name}` to a valid Secret name. The default \
                    Secret name is invalid because it includes this user name"
            ));
        }
    } else if let Some(owner) = secrets.insert(secret.clone(), format!("the user `{name}`")) {
        f.error("stack::duplicate", &key, format!("the Secret `{secret}` is already used by {owner}"))
            .label("already used")
            .help("choose another name");
    }
}
