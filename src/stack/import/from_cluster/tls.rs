//! Derives the TLS settings of a cluster that is being adopted.

use serde_json::{Value, json};

use crate::{
    stack::draft::{Row, inline, quoted, row},
    value::{
        object::items,
        options::{has_self_signed_peers, option},
    },
};

/// Builds the `[tls.*]` tables. The existing certificates are kept, because a new CA would lock out every
/// client.
pub fn tables(
    etcd: &Value,
    pod: &Value,
    has_volumes: bool,
    asks_for_certificates: bool,
    has_long_names: bool,
) -> Vec<(&'static str, Vec<Row>)> {
    let plain =
        |name: &str| option(etcd, name).map(|urls| urls.contains("http://") && !urls.contains("https://"));
    let [clients_plain, peers_plain] = ["listen-client-urls", "listen-peer-urls"].map(plain);
    let client = Certificate::of(etcd, pod, "").filter(|_| clients_plain != Some(true));
    let peer = Certificate::of(etcd, pod, "peer-").filter(|_| peers_plain != Some(true));
    let is_self_signed = has_self_signed_peers(etcd) && peers_plain != Some(true);
    // Setting a trusted CA is enough to make etcd require client certificates.
    let needs_certificate = asks_for_certificates
        || ["client-cert-auth", "trusted-ca-file"]
            .iter()
            .any(|name| option(etcd, name).is_some_and(|value| value != "false"));
    let mut of_clients = Vec::new();
    if clients_plain == Some(true) {
        of_clients.push(row(
            "accept_plain",
            "true",
            "clients connect without TLS; remove it once none are left",
        ));
    } else if clients_plain.is_some() && !needs_certificate {
        of_clients.push(row("mode", quoted("server"), "clients need no certificate"));
    }
    let mode = match () {
        () if is_self_signed => {
            Some("members used self-signed certificates; remove it after the first apply")
        }
        () if peers_plain == Some(true) && !has_volumes => {
            Some("until every member has a volume; remove it then")
        }
        () => None,
    };
    let of_peers = mode.map(|from| row("mode", quoted("off"), from)).into_iter().collect();
    vec![
        ("tls.client", of_clients),
        ("tls.peer", of_peers),
        ("tls.existing", existing(client, peer.filter(|_| !is_self_signed))),
        (
            "tls.existing",
            Vec::from_iter(has_long_names.then(|| row("names_with_domain", "true", "as in its certificate"))),
        ),
    ]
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
    fn of(etcd: &Value, pod: &Value, side: &str) -> Option<Self> {
        let file = |name: &str| file(etcd, pod, &format!("{side}{name}"));
        let (secret, cert) =
            file("cert-file").or_else(|| Some((only_secret(etcd, pod)?, "tls.crt".to_owned())))?;
        let in_it = |name: &str| file(name).filter(|(its, _)| *its == secret).map(|(_, key)| key);
        let (ca, key) = (in_it("trusted-ca-file"), in_it("key-file"));
        let keys = json!({ "ca": ca.as_deref().unwrap_or("ca.crt"), "cert": cert, "key": key.as_deref().unwrap_or("tls.key") });
        let trust = file("trusted-ca-file")
            .filter(|(its, key)| *its != secret && key == "ca.crt")
            .map(|(its, _)| its);
        Some(Certificate { secret, keys, trust })
    }
}

fn existing(client: Option<Certificate>, peer: Option<Certificate>) -> Vec<Row> {
    let (mut rows, mut known) = (Vec::new(), json!({ "ca": "ca.crt", "cert": "tls.crt", "key": "tls.key" }));
    let of_peers = if client.is_some() { "peer_keys" } else { "keys" };
    for (side, table, certificate) in [("client", "keys", client), ("peer", of_peers, peer)] {
        let Some(Certificate { secret, keys, trust }) = certificate else { continue };
        rows.push(row(format!("{side}_secret"), quoted(&secret), "as before"));
        rows.extend(
            trust.map(|it| row(format!("{side}_trust"), quoted(&format!("Secret/{it}")), "as before")),
        );
        rows.extend((keys != known).then(|| row(table, inline(&keys), "as the options name them")));
        known = keys;
    }
    rows
}

/// Returns a row naming the Secret and key that hold the password of etcd's `root` user. The container may
/// receive the password as an environment variable or as a file.
pub fn root_password(etcd: &Value, pod: &Value) -> Option<Row> {
    let variables = etcd["env"].as_array().into_iter().flatten();
    let mut named = variables.filter(|variable| variable["name"] == "ETCD_ROOT_PASSWORD");
    let place = match named.find_map(|variable| variable.pointer("/valueFrom/secretKeyRef")) {
        Some(place) => format!("{}/{}", place["name"].as_str()?, place["key"].as_str()?),
        None => {
            let (secret, key) = file(etcd, pod, "root-password-file")?;
            format!("{secret}/{key}")
        }
    };
    Some(row("root_password", quoted(&place), "remove it once the cluster is adopted"))
}

/// Resolves the file path in option `name` to a Secret's name and a key in that Secret.
fn file(etcd: &Value, pod: &Value, name: &str) -> Option<(String, String)> {
    let path = option(etcd, name)?;
    let below = |mount| {
        Some((mount, path.strip_prefix(Value::get(mount, "mountPath")?.as_str()?)?.trim_start_matches('/')))
    };
    let (mount, rest) = items(&etcd["volumeMounts"]).filter_map(below).min_by_key(|(_, rest)| rest.len())?;
    let (secret, source) = secret(pod, mount)?;
    let place = mount["subPath"].as_str().filter(|_| rest.is_empty()).unwrap_or(rest);
    let renamed =
        items(&source["items"]).find(|item| item["path"] == place).and_then(|item| item["key"].as_str());
    Some((secret, renamed.or(place.rsplit('/').next())?.to_owned()))
}

/// Guesses the certificate's Secret when etcd's options are not visible, as when a script in the image sets
/// them. Returns `None` unless the container mounts exactly one Secret.
fn only_secret(etcd: &Value, pod: &Value) -> Option<String> {
    let mut all = items(&etcd["volumeMounts"]).filter_map(|mount| secret(pod, mount));
    let (only, _) = all.next().filter(|_| option(etcd, "listen-client-urls").is_none())?;
    all.next().is_none().then_some(only)
}

/// Returns the name of the Secret behind a volume mount, and the volume source that refers to it.
fn secret<'a>(pod: &'a Value, mount: &Value) -> Option<(String, &'a Value)> {
    let volume = items(&pod["spec"]["volumes"]).find(|volume| volume["name"] == mount["name"])?;
    let sources = &volume["projected"]["sources"];
    let source = if sources[0].is_object() && sources[1].is_null() {
        &sources[0]["secret"]
    } else {
        &volume["secret"]
    };
    Some((source["secretName"].as_str().or(source["name"].as_str())?.to_owned(), source))
}
