//! etcd's command line.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::{
    desired::{Names, client_scheme},
    stack::{ClientTls, Compaction, PeerTls, Stack},
    value::version::{self, Feature, Version},
};

/// Where the server certificate is mounted. We avoid `subPath`, because such mounts do not receive Secret updates.
pub const SERVER_TLS: &str = "/etc/etcd/tls/server";
/// Where the peer certificate is mounted.
pub const PEER_TLS: &str = "/etc/etcd/tls/peer";

/// The end of the argument that [`skip_address_check_argument`] returns.
const SKIP_ADDRESSES: &str = "peer-skip-client-san-verification=true";

/// The prefix of the etcd options that restrict which peer certificates are accepted.
pub const ALLOWED_PEERS: &str = "peer-cert-allowed-";

/// Returns etcd's arguments in a fixed order, with `extra_args` last. The kubelet expands variables such as
/// `$(POD_NAME)`.
pub fn arguments(stack: &Stack, names: &Names) -> Vec<String> {
    let mut all = listen_arguments(stack, names);
    all.extend(tls_arguments(stack));
    all.extend(allowed_peers_argument(stack, names));
    all.extend(tuning_arguments(stack));
    all.extend(feature_arguments(stack));
    all.extend(
        stack
            .etcd
            .extra_args
            .iter()
            .filter(|(name, _)| *name != "feature-gates")
            .map(|(name, value)| format!("--{name}={value}")),
    );
    all
}

fn listen_arguments(stack: &Stack, names: &Names) -> Vec<String> {
    let ports = names.ports;
    let peers = if stack.tls.peers == PeerTls::Off { "http" } else { "https" };
    let clients = client_scheme(stack);
    // etcd can serve HTTP and HTTPS on the same port.
    let urls = |scheme: &str| format!("{scheme}://0.0.0.0:{}", ports.client);
    let listen_urls = match stack.tls.accept_plain {
        // On a shared port, etcd 3.4 sometimes routes plaintext connections to its TLS server.
        true if stack.version.is_intermediate() => urls("http"),
        true => format!("{},{}", urls("http"), urls(clients)),
        false => urls(clients),
    };
    // An adopted cluster's plaintext clients may follow the advertised URLs, so keep advertising HTTP.
    let advertised = if stack.tls.accept_plain && !names.inherited.is_nothing() { "http" } else { clients };
    let host = format!("$(POD_NAME).{}.$(POD_NAMESPACE).svc", names.peer_service().name);
    let own = format!("{host}{}:{}", names.client_domain_suffix(), ports.client);
    let for_clients = stack.service.advertised.as_ref().map_or(own, ToString::to_string);
    vec![
        "--name=$(POD_NAME)".to_owned(),
        format!("--data-dir={}", names.data_path("$(POD_NAME)", "$(DATA_FOLDER)")),
        format!("--listen-peer-urls={peers}://0.0.0.0:{}", ports.peer),
        format!("--listen-client-urls={listen_urls}"),
        format!("--listen-metrics-urls=http://0.0.0.0:{}", ports.metrics),
        format!("--initial-advertise-peer-urls={peers}://{host}:{}", ports.peer),
        format!("--advertise-client-urls={advertised}://{for_clients}"),
    ]
}

/// Returns the certificate arguments. We pass them even with TLS off, so that a member can connect to peers that
/// have already switched to TLS.
fn tls_arguments(stack: &Stack) -> Vec<String> {
    let mut all =
        vec![format!("--cert-file={SERVER_TLS}/tls.crt"), format!("--key-file={SERVER_TLS}/tls.key")];
    // Setting a trusted CA is enough to make etcd require client certificates.
    if stack.tls.clients != ClientTls::Server {
        all.push(format!("--trusted-ca-file={SERVER_TLS}/ca.crt"));
        all.push("--client-cert-auth=true".to_owned());
    }
    all.extend([
        format!("--peer-cert-file={PEER_TLS}/tls.crt"),
        format!("--peer-key-file={PEER_TLS}/tls.key"),
        format!("--peer-trusted-ca-file={PEER_TLS}/ca.crt"),
        "--peer-client-cert-auth=true".to_owned(),
    ]);
    all.extend(skip_address_check_argument(stack));
    all
}

/// Returns the argument that makes members reject unrelated certificates from an external peer CA.
///
/// We match on the first member's host name. All members share one certificate, and every renewal must include
/// that name, whereas the common name may change or be missing.
///
/// Adopted clusters are exempt, because their members may have individual certificates until they restart, and would
/// be cut off. We also omit the argument if the user sets a `--peer-cert-allowed-*` option, because etcd refuses to
/// start with two of them.
pub fn allowed_peers_argument(stack: &Stack, names: &Names) -> Option<String> {
    let is_shared = stack.tls.existing.peer.is_some() && stack.tls.peers != PeerTls::Off;
    let is_safe = stack.inherited.is_nothing() && !stack.version.is_before_3_5();
    (is_shared && is_safe && !stack.etcd.has_extra_option_with_prefix(ALLOWED_PEERS))
        .then(|| format!("--{ALLOWED_PEERS}hostname={}", names.host(0)))
}

/// Returns true for any `--peer-cert-allowed-*` argument.
pub fn is_allowed_peers_argument(argument: &Value) -> bool {
    argument.as_str().is_some_and(|argument| argument.starts_with(&format!("--{ALLOWED_PEERS}")))
}

/// Returns the argument that disables the peer address check, or `None` if the stack does not disable it.
///
/// The check resolves the names in a peer's certificate. A pod only appears in DNS once it is running, so a new
/// member would be rejected at first, and exit. The check only protects against a stolen key, because it compares
/// the caller's address with the caller's own certificate and not with the member list (`checkCertSAN` in
/// `client/pkg/transport/listener_tls.go`).
pub fn skip_address_check_argument(stack: &Stack) -> Option<String> {
    let checks = stack.tls.check_peer_addresses.unwrap_or(stack.tls.existing.peer.is_some());
    let prefix = if stack.version < Version::new(3, 6, 0) { "experimental-" } else { "" };
    let skips = !checks && stack.tls.peers != PeerTls::Off && !stack.version.is_before_3_5();
    skips.then(|| format!("--{prefix}{SKIP_ADDRESSES}"))
}

/// Returns true if the argument disables the peer address check.
pub fn is_skip_address_check_argument(argument: &Value) -> bool {
    argument.as_str().is_some_and(|argument| argument.ends_with(SKIP_ADDRESSES))
}

fn tuning_arguments(stack: &Stack) -> Vec<String> {
    let etcd = &stack.etcd;
    let mut all = vec![
        format!("--quota-backend-bytes={}", etcd.quota),
        // Always set: its default changed from 100000 to 10000 in etcd 3.6.
        format!("--snapshot-count={}", etcd.snapshot_count),
        format!("--heartbeat-interval={}", etcd.heartbeat),
        format!("--election-timeout={}", etcd.election_timeout),
        format!("--max-request-bytes={}", etcd.max_request),
    ];
    all.extend(etcd.log_files.map(|files| format!("--max-wals={files}")));
    if stack.version >= Version::new(3, 4, 0) {
        all.push(format!("--log-level={}", etcd.log_level));
    }
    match etcd.auto_compaction {
        Compaction::Periodic(seconds) => {
            all.push("--auto-compaction-mode=periodic".to_owned());
            all.push(format!("--auto-compaction-retention={seconds}s"));
        }
        Compaction::Revisions(revisions) => {
            all.push("--auto-compaction-mode=revision".to_owned());
            all.push(format!("--auto-compaction-retention={revisions}"));
        }
        Compaction::Off => all.push("--auto-compaction-retention=0".to_owned()),
    }
    all
}

fn feature_arguments(stack: &Stack) -> Vec<String> {
    let mut enabled = BTreeSet::from([Feature::CompactHashCheck]);
    if stack.etcd.initial_corrupt_check {
        enabled.insert(Feature::InitialCorruptCheck);
    }
    let gates = stack.etcd.extra_args.get("feature-gates").map(String::as_str);
    version::features(stack.version, &enabled, gates)
}
