//! `[tls.existing]` and `[tls.ca]`: certificates that are not generated.

use std::collections::BTreeMap;

use crate::{
    stack::{
        Existing, Provided,
        file::{AuthoritySection, ExistingSection, KeysSection},
        finding::Finder,
        syntax,
    },
    value::object::{Kind, Named},
};

pub(super) fn authority(f: &mut Finder, stack: &str, section: AuthoritySection) -> Option<String> {
    let secret = section.secret?;
    name(f, stack, "tls.ca.secret", &secret);
    Some(secret)
}

pub(super) fn existing(f: &mut Finder, stack: &str, section: ExistingSection) -> Existing {
    let ExistingSection { client_secret, peer_secret, operator_secret, keys, client_trust, peer_trust } =
        section;
    let KeysSection { ca, cert, key } = keys.unwrap_or_default();
    let keys = [(ca, "ca.crt"), (cert, "tls.crt"), (key, "tls.key")];
    let keys = keys.map(|(key, default)| key.unwrap_or_else(|| default.to_owned()));
    needs(f, "client_secret", &["operator_secret", "client_trust"]);
    needs(f, "peer_secret", &["peer_trust"]);
    if client_secret.is_some() {
        useless(f, "client_secret", &["tls.ca", "tls.users", "tls.server"]);
        useless(f, "client_secret", &["tls.client.extra_dns_names", "tls.client.extra_ip_addresses"]);
    }
    if peer_secret.is_some() {
        useless(f, "peer_secret", &["tls.peer.extra_dns_names", "tls.peer.extra_ip_addresses"]);
    }
    let client_trust = client_trust.and_then(|typed| trust(f, "client_trust", typed));
    let peer_trust = peer_trust.and_then(|typed| trust(f, "peer_trust", typed));
    let mut provided = |key: &str, secret: Option<String>, trust: Option<Named>| {
        let secret = secret?;
        name(f, stack, &format!("tls.existing.{key}"), &secret);
        Some(Provided { secret, keys: keys.clone(), trust })
    };
    let operator = provided("operator_secret", operator_secret, client_trust.clone());
    let client = provided("client_secret", client_secret, client_trust);
    let peer = provided("peer_secret", peer_secret, peer_trust);
    Existing { operator: operator.or(client.clone()), client, peer }
}

/// Keys that say more about a Secret need that Secret.
fn needs(f: &mut Finder, secret: &str, others: &[&str]) {
    for other in others.iter().map(|other| format!("tls.existing.{other}")) {
        if f.given(&other) && !f.given(&format!("tls.existing.{secret}")) {
            f.misplaced(&other, format!("`{other}` has no effect without `{secret}`"))
                .label(format!("needs `{secret}`"))
                .help(format!("set `{secret}` as well, or remove this"));
        }
    }
}

/// Whoever issues the certificates decides about their names.
fn useless(f: &mut Finder, secret: &str, others: &[&str]) {
    for other in others.iter().filter(|other| f.given(other)).copied().collect::<Vec<_>>() {
        f.misplaced(other, format!("`{other}` has no effect, because `tls.existing.{secret}` is set"))
            .label("issued by another program")
            .help("remove it, and let that program issue what you need");
    }
}

fn name(f: &mut Finder, stack: &str, key: &str, secret: &str) {
    if let Err(reason) = syntax::dns_subdomain(secret) {
        f.error("stack::bad_text", key, format!("{secret:?} is not a valid Secret name")).label(reason);
    } else if our_secrets(f, stack).contains_key(secret) {
        f.error("stack::duplicate", key, format!("this tool writes the Secret `{secret}` itself"))
            .label("already used")
            .help("let the other program use another name");
    }
}

fn trust(f: &mut Finder, key: &str, typed: String) -> Option<Named> {
    let named = typed.parse::<Named>().ok();
    let named = named.filter(|named| [Kind::ConfigMap, Kind::Secret].contains(&named.kind));
    if named.is_none() {
        let key = format!("tls.existing.{key}");
        f.error("stack::bad_text", &key, format!("`{key}` names no ConfigMap or Secret"))
            .label("must be `ConfigMap/NAME` or `Secret/NAME`");
    }
    named
}

/// Names of Secrets, and who uses them.
pub(super) fn our_secrets(f: &Finder, stack: &str) -> BTreeMap<String, String> {
    let server = if f.given("inherited") { "server-tls" } else { "server" };
    ["client-ca", "peer-ca", server, "peer-tls", "operator"]
        .into_iter()
        .map(|part| (format!("{stack}-{part}"), "the tool".to_owned()))
        .collect()
}
