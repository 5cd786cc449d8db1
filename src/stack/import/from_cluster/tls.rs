//! Derives the TLS settings of a cluster that is being adopted.

use serde_json::{Value, json};

use super::{HostNames, Theirs};
use crate::{
    stack::draft::{Draft, Row, quoted, row, to_inline_toml},
    value::{
        object::items,
        options::{deepest_mount, has_self_signed_peers, option},
    },
};

/// Adds the `[tls.*]` tables. The existing certificates are kept, because a new CA would lock out every
/// client.
pub fn add_tls_tables(draft: &mut Draft, theirs: &Theirs, etcd: &Value, host_names: HostNames) {
    let pod = &theirs.stateful_set.body["spec"]["template"];
    let is_plaintext =
        |name: &str| option(etcd, name).map(|urls| urls.contains("http://") && !urls.contains("https://"));
    let [clients_plain, peers_plain] = ["listen-client-urls", "listen-peer-urls"].map(is_plaintext);
    let client = if clients_plain == Some(true) { None } else { Certificate::from_options(etcd, pod, "") };
    let peer = if peers_plain == Some(true) { None } else { Certificate::from_options(etcd, pod, "peer-") };
    let is_self_signed = has_self_signed_peers(etcd) && peers_plain != Some(true);
    // Setting a trusted CA is enough to make etcd require client certificates.
    let needs_certificate = theirs.asks_for_certificates
        || ["client-cert-auth", "trusted-ca-file"]
            .iter()
            .any(|name| option(etcd, name).is_some_and(|value| value != "false"));
    if clients_plain == Some(true) {
        let note = "clients connect without TLS; remove this line once they all use TLS";
        draft.add("tls.client", [row("accept_plain", "true", note)]);
    } else if clients_plain.is_some() && !needs_certificate {
        draft.add("tls.client", [row("mode", quoted("server"), "clients need no certificate")]);
    }
    if is_self_signed {
        let note = "replaces the self-signed certificates, which takes two applies";
        draft.add("tls.peer", [row("mode", quoted("mutual"), note)]);
    } else if peers_plain == Some(true) && theirs.stateful_set.pvc_template().is_none() {
        let note = "remove this line once every member has a volume";
        draft.add("tls.peer", [row("mode", quoted("off"), note)]);
    }
    draft.add("tls.existing", existing_certificate_rows(client, if is_self_signed { None } else { peer }));
    if host_names == HostNames::Qualified {
        let note = "the certificate's host names include the cluster domain";
        draft.add("tls.existing", [row("names_with_domain", "true", note)]);
    }
}

/// A Secret with a certificate, and the names of its keys.
struct Certificate {
    secret: String,
    keys: Value,
    /// The name of a separate Secret whose `ca.crt` holds the trusted CAs.
    trust: Option<String>,
}

impl Certificate {
    /// Finds the certificate that etcd's options refer to. The option prefix is `peer-`, or empty for the
    /// client port.
    fn from_options(etcd: &Value, pod: &Value, option_prefix: &str) -> Option<Self> {
        let secret_file = |name: &str| resolve_secret_file(etcd, pod, &format!("{option_prefix}{name}"));
        let (secret, cert) = secret_file("cert-file")
            .or_else(|| Some((only_mounted_secret(etcd, pod)?, "tls.crt".to_owned())))?;
        let key_in_secret =
            |name: &str| secret_file(name).filter(|(source, _)| *source == secret).map(|(_, key)| key);
        let ca = key_in_secret("trusted-ca-file");
        let key = key_in_secret("key-file");
        let keys = json!({ "ca": ca.as_deref().unwrap_or("ca.crt"), "cert": cert, "key": key.as_deref().unwrap_or("tls.key") });
        let trust = secret_file("trusted-ca-file")
            .filter(|(source, key)| *source != secret && key == "ca.crt")
            .map(|(source, _)| source);
        Some(Certificate { secret, keys, trust })
    }
}

fn existing_certificate_rows(client: Option<Certificate>, peer: Option<Certificate>) -> Vec<Row> {
    let mut rows = Vec::new();
    let mut implied_keys = json!({ "ca": "ca.crt", "cert": "tls.crt", "key": "tls.key" });
    let peer_table = if client.is_some() { "peer_keys" } else { "keys" };
    for (side, table, certificate) in [("client", "keys", client), ("peer", peer_table, peer)] {
        let Some(Certificate { secret, keys, trust }) = certificate else { continue };
        rows.push(row(format!("{side}_secret"), quoted(&secret), "as before"));
        rows.extend(
            trust.map(|name| row(format!("{side}_trust"), quoted(&format!("Secret/{name}")), "as before")),
        );
        rows.extend(
            (keys != implied_keys).then(|| row(table, to_inline_toml(&keys), "taken from etcd's options")),
        );
        implied_keys = keys;
    }
    rows
}

/// Returns a row naming the Secret and key that hold the password of etcd's `root` user. The container may
/// receive the password as an environment variable or as a file.
pub fn root_password(etcd: &Value, pod: &Value) -> Option<Row> {
    let variables = etcd["env"].as_array().into_iter().flatten();
    let mut named = variables.filter(|variable| variable["name"] == "ETCD_ROOT_PASSWORD");
    let reference = match named.find_map(|variable| variable.pointer("/valueFrom/secretKeyRef")) {
        Some(reference) => format!("{}/{}", reference["name"].as_str()?, reference["key"].as_str()?),
        None => {
            let (secret, key) = resolve_secret_file(etcd, pod, "root-password-file")?;
            format!("{secret}/{key}")
        }
    };
    Some(row("root_password", quoted(&reference), "remove this line once the cluster is adopted"))
}

/// Resolves the file path in option `name` to a Secret's name and a key in that Secret.
fn resolve_secret_file(etcd: &Value, pod: &Value, name: &str) -> Option<(String, String)> {
    let path = option(etcd, name)?;
    let (mount, rest) = deepest_mount(etcd, &path)?;
    let rest = rest.trim_start_matches('/');
    let (secret, source) = mounted_secret(pod, mount)?;
    let path_in_volume = if rest.is_empty() { mount["subPath"].as_str().unwrap_or(rest) } else { rest };
    let renamed = items(&source["items"])
        .find(|item| item["path"] == path_in_volume)
        .and_then(|item| item["key"].as_str());
    Some((secret, renamed.or(path_in_volume.rsplit('/').next())?.to_owned()))
}

/// Returns the container's only mounted Secret, or `None` unless there is exactly one. We assume that this Secret holds
/// the certificate if we cannot see etcd's options, for example because a script in the image sets them.
fn only_mounted_secret(etcd: &Value, pod: &Value) -> Option<String> {
    let mut secrets = items(&etcd["volumeMounts"]).filter_map(|mount| mounted_secret(pod, mount));
    let (only, _) = secrets.next()?;
    if option(etcd, "listen-client-urls").is_some() {
        return None;
    }
    secrets.next().is_none().then_some(only)
}

/// Returns the name of the Secret behind a volume mount, and the volume source that refers to it.
fn mounted_secret<'a>(pod: &'a Value, mount: &Value) -> Option<(String, &'a Value)> {
    let volume = items(&pod["spec"]["volumes"]).find(|volume| volume["name"] == mount["name"])?;
    let sources = &volume["projected"]["sources"];
    let source = if sources[0].is_object() && sources[1].is_null() {
        &sources[0]["secret"]
    } else {
        &volume["secret"]
    };
    Some((source["secretName"].as_str().or(source["name"].as_str())?.to_owned(), source))
}
