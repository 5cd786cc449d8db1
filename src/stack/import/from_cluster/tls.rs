//! How clients and members of another tool's cluster connect.

use serde_json::{Value, json};

use crate::{
    stack::draft::{Row, inline, quoted, row},
    value::options::{has_self_signed_peers, option},
};

/// The tables for it. Certificates stay what they are: another authority would cut off every
/// client.
pub fn tables(
    etcd: &Value,
    pod: &Value,
    has_volumes: bool,
    asks_for_certificates: bool,
) -> Vec<(&'static str, Vec<Row>)> {
    let plain =
        |name: &str| option(etcd, name).map(|urls| urls.contains("http://") && !urls.contains("https://"));
    let [clients_plain, peers_plain] = ["listen-client-urls", "listen-peer-urls"].map(plain);
    let client = certificate(etcd, pod, "cert-file").filter(|_| clients_plain != Some(true));
    let peer = certificate(etcd, pod, "peer-cert-file").filter(|_| peers_plain != Some(true));
    let is_self_signed = has_self_signed_peers(etcd) && peers_plain != Some(true);
    // An authority alone already makes etcd require a certificate.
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
    ]
}

/// A Secret with a certificate, and the names of its keys.
#[derive(Clone)]
struct Certificate {
    secret: String,
    file: String,
}

fn existing(client: Option<Certificate>, peer: Option<Certificate>) -> Vec<Row> {
    let secret = |key: &str, one: &Option<Certificate>| {
        one.as_ref().map(|one| row(key, quoted(&one.secret), "as before"))
    };
    let secrets = secret("client_secret", &client).into_iter().chain(secret("peer_secret", &peer));
    let file = client.or(peer).map(|one| one.file).unwrap_or_default();
    let keys = file.strip_suffix(".pem").map(|name| {
        let key = if name == "cert" { "key.pem".to_owned() } else { format!("{name}-key.pem") };
        row("keys", inline(&json!({ "ca": "ca.crt", "cert": file, "key": key })), "in these Secrets")
    });
    secrets.chain(keys).collect()
}

/// The Secret and its key with the password of etcd's user `root`: as a variable, or as a file.
pub fn root_password(etcd: &Value, pod: &Value) -> Option<Row> {
    let variables = etcd["env"].as_array().into_iter().flatten();
    let mut named = variables.filter(|variable| variable["name"] == "ETCD_ROOT_PASSWORD");
    let place = match named.find_map(|variable| variable.pointer("/valueFrom/secretKeyRef")) {
        Some(place) => format!("{}/{}", place["name"].as_str()?, place["key"].as_str()?),
        None => {
            option(etcd, "root-password-file")?;
            let Certificate { secret, file } = certificate(etcd, pod, "root-password-file")?;
            format!("{secret}/{file}")
        }
    };
    Some(row("root_password", quoted(&place), "remove it once the cluster is adopted"))
}

/// The Secret that an option points into. A script that cannot be seen here may set the
/// option: then it is the only Secret that the container mounts.
fn certificate(etcd: &Value, pod: &Value, name: &str) -> Option<Certificate> {
    let volumes = pod["spec"]["volumes"].as_array()?;
    let secret = |mount: &Value| {
        let volume = volumes.iter().find(|volume| volume["name"] == mount["name"])?;
        let sources = &volume["projected"]["sources"];
        let only = sources[0]["secret"]["name"].as_str().filter(|_| sources[1].is_null());
        volume["secret"]["secretName"].as_str().or(only).map(str::to_owned)
    };
    let mounts = || etcd["volumeMounts"].as_array().into_iter().flatten();
    if let Some(path) = option(etcd, name) {
        let is_in =
            |mount: &&Value| mount["mountPath"].as_str().is_some_and(|folder| path.starts_with(folder));
        let file = path.rsplit('/').next()?.to_owned();
        return Some(Certificate { secret: mounts().find(is_in).and_then(secret)?, file });
    }
    let is_seen = option(etcd, "listen-client-urls").is_some();
    let all: Vec<String> = mounts().filter_map(secret).collect();
    match all.as_slice() {
        [only] if !is_seen => Some(Certificate { secret: only.clone(), file: "tls.crt".to_owned() }),
        _ => None,
    }
}
