//! Validates `[tls.existing]` and `[tls.ca]`, which refer to certificates that the tool does not generate.

use std::collections::BTreeMap;

use crate::{
    stack::{
        Existing, Provided,
        file::{CaSection, ExistingSection, KeysSection},
        finding::Finder,
        syntax,
    },
    value::object::{Kind, Named},
};

pub(super) fn validate_ca_section(f: &mut Finder, stack: &str, section: CaSection) -> Option<String> {
    let secret = section.secret?;
    check_secret_name(f, stack, "tls.ca.secret", &secret);
    Some(secret)
}

pub(super) fn validate_existing_section(f: &mut Finder, stack: &str, section: ExistingSection) -> Existing {
    let ExistingSection {
        client_secret,
        peer_secret,
        operator_secret,
        keys,
        peer_keys,
        operator_keys,
        names_with_domain,
        client_trust,
        peer_trust,
    } = section;
    let keys = key_names_or_defaults(keys.unwrap_or_default());
    check_dependent_keys(f, "client_secret", &["operator_secret", "client_trust", "names_with_domain"]);
    check_dependent_keys(f, "operator_secret", &["operator_keys"]);
    check_dependent_keys(f, "peer_secret", &["peer_trust", "peer_keys"]);
    if client_secret.is_some() {
        report_ignored_keys(f, "client_secret", &["tls.ca", "tls.users", "tls.server"]);
        report_ignored_keys(
            f,
            "client_secret",
            &["tls.client.extra_dns_names", "tls.client.extra_ip_addresses"],
        );
    }
    if peer_secret.is_some() {
        report_ignored_keys(f, "peer_secret", &["tls.peer.extra_dns_names", "tls.peer.extra_ip_addresses"]);
    }
    let client_trust = client_trust.and_then(|reference| parse_trust_source(f, "client_trust", reference));
    let peer_trust = peer_trust.and_then(|reference| parse_trust_source(f, "peer_trust", reference));
    let mut provided = |key: &str,
                        secret: Option<String>,
                        own_keys: Option<KeysSection>,
                        trust: Option<Named>| {
        let secret = secret?;
        check_secret_name(f, stack, &format!("tls.existing.{key}"), &secret);
        Some(Provided { secret, keys: own_keys.map_or_else(|| keys.clone(), key_names_or_defaults), trust })
    };
    // A Secret of type kubernetes.io/tls may lack a CA bundle. If `operator_keys` omits `ca`, we use `ca.crt`
    // from `client_secret`.
    let uses_server_ca =
        operator_keys.as_ref().is_some_and(|own_keys| own_keys.ca.is_none()) && keys[0] == "ca.crt";
    let server_trust = if uses_server_ca {
        client_secret.clone().map(|name| Named { kind: Kind::Secret, name })
    } else {
        None
    };
    let operator =
        provided("operator_secret", operator_secret, operator_keys, client_trust.clone().or(server_trust));
    let client = provided("client_secret", client_secret, None, client_trust);
    let peer = provided("peer_secret", peer_secret, peer_keys, peer_trust);
    let names_with_domain = names_with_domain.unwrap_or_default();
    Existing { operator: operator.or(client.clone()), client, peer, names_with_domain }
}

fn key_names_or_defaults(KeysSection { ca, cert, key }: KeysSection) -> [String; 3] {
    [(ca, "ca.crt"), (cert, "tls.crt"), (key, "tls.key")]
        .map(|(key, default)| key.unwrap_or_else(|| default.to_owned()))
}

/// Reports each key in `others` that is set even though the key `secret`, which it depends on, is not.
fn check_dependent_keys(f: &mut Finder, secret: &str, others: &[&str]) {
    for other in others.iter().map(|other| format!("tls.existing.{other}")) {
        if f.is_key_set(&other) && !f.is_key_set(&format!("tls.existing.{secret}")) {
            f.report_disallowed_key(&other, format!("`{other}` has no effect without `{secret}`"))
                .label(format!("needs `{secret}`"))
                .help(format!("set `{secret}` as well, or remove this"));
        }
    }
}

/// Reports certificate settings that have no effect because an external issuer provides the Secret.
fn report_ignored_keys(f: &mut Finder, secret: &str, others: &[&str]) {
    for other in others.iter().filter(|other| f.is_key_set(other)).copied().collect::<Vec<_>>() {
        f.report_disallowed_key(
            other,
            format!("`{other}` has no effect, because `tls.existing.{secret}` is set"),
        )
        .label("issued by another program")
        .help("remove this setting, and configure the certificate in the program that issues it");
    }
}

fn check_secret_name(f: &mut Finder, stack: &str, key: &str, secret: &str) {
    if let Err(reason) = syntax::validate_dns_subdomain(secret) {
        f.error("stack::bad_text", key, format!("{secret:?} is not a valid Secret name")).label(reason);
    } else if reserved_secrets(f, stack).contains_key(secret) {
        f.error("stack::duplicate", key, format!("this tool writes the Secret `{secret}` itself"))
            .label("already used")
            .help("configure your certificate issuer to write to a different Secret");
    }
}

fn parse_trust_source(f: &mut Finder, key: &str, reference: String) -> Option<Named> {
    let named = reference.parse::<Named>().ok();
    let named = named.filter(|named| [Kind::ConfigMap, Kind::Secret].contains(&named.kind));
    if named.is_none() {
        let key = format!("tls.existing.{key}");
        f.error("stack::bad_text", &key, format!("`{key}` names no ConfigMap or Secret"))
            .label("must be `ConfigMap/NAME` or `Secret/NAME`");
    }
    named
}

/// Maps the name of each certificate Secret that this tool creates to a description of its owner, for error messages.
pub(super) fn reserved_secrets(f: &Finder, stack: &str) -> BTreeMap<String, String> {
    let server = if f.is_key_set("inherited") { "server-tls" } else { "server" };
    ["client-ca", "peer-ca", server, "peer-tls", "operator"]
        .into_iter()
        .map(|part| (format!("{stack}-{part}"), "the tool".to_owned()))
        .collect()
}
