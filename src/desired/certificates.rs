//! Which certificates a stack needs, and in which Secrets they are stored.
//!
//! There are two CAs, one for peer connections and one for client connections. Each CA's certificates are only
//! accepted on that kind of connection. No pod mounts a CA's private key.

use std::{
    collections::BTreeSet,
    net::{IpAddr, Ipv4Addr, Ipv6Addr},
};

use serde_json::json;

use super::{Names, SecretRequest, labels, names::ORDINALS};
use crate::{
    stack::{ExtraNames, Stack},
    value::{
        certificate::{Request, Usage},
        object::ObjectKey,
        repair::Repair,
    },
};

/// Returns a Secret for every certificate that the tool issues, CAs first.
pub fn secrets(stack: &Stack, names: &Names) -> Vec<SecretRequest> {
    let secret_request = |key: ObjectKey, ca: Option<ObjectKey>, request: Request| {
        // The type is `Opaque`, because the API server rejects a `kubernetes.io/tls` Secret that has no data.
        let object = labels::object(stack, names, key, json!({ "type": "Opaque" }));
        SecretRequest { object, request, ca, copy_of: None }
    };
    let client = Some(names.client_ca());
    let peer = Some(names.peer_ca());
    let existing = &stack.tls.existing;
    let mut all = Vec::new();
    if existing.client.is_none() {
        let generated = secret_request(names.client_ca(), None, ca_request(stack, "client"));
        all.push(SecretRequest { copy_of: names.imported(), ..generated });
    }
    if existing.peer.is_none() {
        all.push(secret_request(names.peer_ca(), None, ca_request(stack, "peer")));
    }
    if existing.client.is_none() {
        all.push(secret_request(names.server_secret(), client.clone(), server_request(stack, names)));
    }
    if existing.peer.is_none() {
        all.push(secret_request(names.peer_secret(), peer, peer_request(stack, names)));
    }
    if existing.client.is_none() {
        all.push(secret_request(names.operator_secret(), client.clone(), user_request(stack, "root")));
    }
    all.extend(stack.tls.users.iter().map(|user| {
        let request = user_request(stack, user.common_name().unwrap_or_default());
        let mut secret = secret_request(names.user_secret(user), client.clone(), request);
        super::bindings::annotate_user_secret(&mut secret.object, user);
        secret
    }));
    all
}

fn ca_request(stack: &Stack, side: &str) -> Request {
    Request {
        subject: format!("{} {side} authority", stack.name),
        usage: Usage::Ca,
        dns_names: BTreeSet::new(),
        ip_addresses: BTreeSet::new(),
        days: stack.tls.ca_days,
        ends_with_ca: false,
    }
}

fn server_request(stack: &Stack, names: &Names) -> Request {
    let mut dns_names: BTreeSet<String> = service_dns_names(names, &names.client_service().name).into();
    dns_names.insert("localhost".to_owned());
    dns_names.extend(wildcard_dns_names(names));
    // Clients of an adopted cluster may also connect through the headless Service.
    if !names.inherited.is_nothing() {
        let service = names.peer_service().name;
        dns_names.extend(service_dns_names(names, &service));
        dns_names.extend(service_dns_names(names, &format!("*.{service}")));
    }
    let mut addresses = BTreeSet::from([IpAddr::V4(Ipv4Addr::LOCALHOST), IpAddr::V6(Ipv6Addr::LOCALHOST)]);
    if let Some(advertised) = &stack.service.advertised {
        match advertised.ip_address() {
            Some(address) => addresses.insert(address),
            None => dns_names.insert(advertised.host.clone()),
        };
    }
    leaf_request(stack, "etcd-server", Usage::ServerAndClient, dns_names, addresses, &stack.tls.server)
}

/// Requests a peer certificate that lists every ordinal by name. When etcd checks a peer, it resolves exact names
/// directly. Wildcards need reverse DNS, which is ambiguous if another Service selects the same pods
/// (`client/pkg/transport/listener_tls.go`).
fn peer_request(stack: &Stack, names: &Names) -> Request {
    let hosts = (0..ORDINALS).map(|ordinal| names.host(ordinal));
    let mut dns_names: BTreeSet<String> =
        hosts.flat_map(|host| [format!("{host}.{}", names.domain), host]).collect();
    dns_names.extend(wildcard_dns_names(names));
    leaf_request(stack, "etcd-peer", Usage::ServerAndClient, dns_names, BTreeSet::new(), &stack.tls.peer)
}

fn user_request(stack: &Stack, name: &str) -> Request {
    leaf_request(stack, name, Usage::Client, BTreeSet::new(), BTreeSet::new(), &stack.tls.client)
}

fn service_dns_names(names: &Names, service: &str) -> [String; 4] {
    let Names { namespace, domain, .. } = names;
    [
        service.to_owned(),
        format!("{service}.{namespace}"),
        format!("{service}.{namespace}.svc"),
        format!("{service}.{namespace}.svc.{domain}"),
    ]
}

fn wildcard_dns_names(names: &Names) -> [String; 2] {
    let host = format!("*.{}.{}.svc", names.peer_service().name, names.namespace);
    [format!("{host}.{}", names.domain), host]
}

fn leaf_request(
    stack: &Stack,
    subject: &str,
    usage: Usage,
    mut dns_names: BTreeSet<String>,
    mut ip_addresses: BTreeSet<IpAddr>,
    extra: &ExtraNames,
) -> Request {
    dns_names.extend(extra.dns_names.iter().cloned());
    ip_addresses.extend(extra.ip_addresses.iter().copied());
    Request {
        subject: subject.to_owned(),
        usage,
        dns_names,
        ip_addresses,
        days: stack.tls.leaf_days,
        ends_with_ca: leaves_end_with_ca(stack),
    }
}

/// Returns true if leaf certificates last as long as their CA, so that a stack that nobody applies keeps working.
///
/// They do not if the user chose their lifetime, or if a guard renews them. Nor do they with `[tls.ca]`, because that
/// CA's owner decides how long its certificates may last.
fn leaves_end_with_ca(stack: &Stack) -> bool {
    let guard_renews = stack.guard.as_ref().is_some_and(|guard| guard.may(Repair::Certificates));
    stack.tls.has_default_leaf_days && !guard_renews && stack.tls.ca.is_none()
}
