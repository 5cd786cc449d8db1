//! The mapping for the `etcd-cluster` chart.

use serde_json::Value;

use super::{
    Chart, image,
    pods::{no_limit, shared_nodes, volume},
    transfer::Transfer,
    typed::{same, text},
};
use crate::value::shell::quoted;

pub const CHART: Chart = Chart {
    name: "etcd-cluster",
    keys: &[
        // The Service name takes precedence, because clients connect to it.
        ("service.name", "stack.name", same),
        ("fullnameOverride", "stack.name", same),
        ("nameOverride", "stack.name", same),
        ("replicaCount", "cluster.members", same),
        ("clusterDomain", "cluster.domain", same),
        ("image.imagePullPolicy", "image.pull_policy", same),
        ("service.clientPort", "ports.client", same),
        ("service.serverPort", "ports.peer", same),
        ("service.type", "service.type", same),
        ("tls.client.extraDnsNames", "tls.client.extra_dns_names", same),
        ("tls.client.extraIpAddresses", "tls.client.extra_ip_addresses", same),
        ("tls.certValidityDuration", "tls.validity.leaf_days", same),
        ("nodeSelector", "placement.node_selector", same),
        ("tolerations", "placement.tolerations", same),
    ],
    others: &[image, no_limit, authority, names, shared_nodes, fixed],
    no_place: &[],
    renamed: &[],
    retired: &[],
    marks: &["service.serverPort", "tls.certValidityDuration"],
    default_label: "the chart's default",
    defaults: "
        replicaCount: 3
        baseDomain: '*.io'
        image: { registry: '', repo: '', image: etcd, tag: 3.5.10-0, imagePullPolicy: IfNotPresent }
        service: { name: etcd-cluster, type: ClusterIP, clientPort: 32379, serverPort: 32380 }
        tls:
          ca: { cert: '', key: '' }
          server: { extraDnsNames: [], extraIpAddresses: [] }
          certValidityDuration: 3650
    ",
};

fn image(values: &mut Transfer) {
    let mut take = |name: &str| values.take(&format!("image.{name}")).map(|value| text(&value));
    let parts = [take("registry"), take("repo"), take("image")];
    let tag = take("tag").unwrap_or_default();
    // The chart's image name is only usable together with a registry.
    let repository = parts[0].is_some().then(|| parts.into_iter().flatten().collect::<Vec<_>>().join("/"));
    let from = ["image.registry, image.repo, image.image", "image.tag"];
    image::choose(values, &repository.unwrap_or_default(), &tag, from);
}

/// Carries over a custom CA as a reference to a Secret, so that its private key stays out of the stack file.
fn authority(values: &mut Transfer) {
    let (certificate, key) = (values.take("tls.ca.cert"), values.take("tls.ca.key"));
    match (certificate, key) {
        (Some(_), Some(_)) => {
            let secret = format!("{}-ca", values.name());
            let create = format!(
                "`kubectl --namespace {} create secret tls {} --cert=ca.crt --key=ca.key`",
                quoted(&values.namespace()),
                quoted(&secret)
            );
            values.set("tls.ca.secret", secret, "tls.ca.cert, tls.ca.key", "create this Secret first");
            values.leave("tls.ca.cert, tls.ca.key", &format!("put them into a Secret with {create}"));
        }
        (None, None) => {}
        _ => values.leave("tls.ca", "has no effect unless both `cert` and `key` are set"),
    }
}

/// Adds the extra SANs to both the server and the peer certificate, because the chart uses one certificate
/// for both.
fn names(values: &mut Transfer) {
    let mut dns_names = values.take("tls.server.extraDnsNames");
    // The default, `*.io`, is not the name of any member.
    let domain = values.take_changed("baseDomain");
    if let Some(domain) = domain {
        let names = dns_names.get_or_insert_with(|| Value::Array(Vec::new()));
        names.as_array_mut().into_iter().for_each(|names| names.push(domain.clone()));
    }
    let addresses = values.take("tls.server.extraIpAddresses");
    for side in ["server", "peer"] {
        let mut set = |key: &str, given: &Option<Value>, from: &str| {
            if let Some(given) = given {
                values.set(&format!("tls.{side}.{key}"), given.clone(), from, "");
            }
        };
        set("extra_dns_names", &dns_names, "tls.server.extraDnsNames, baseDomain");
        set("extra_ip_addresses", &addresses, "tls.server.extraIpAddresses");
    }
}

/// Carries over the settings that the chart hard-codes.
fn fixed(values: &mut Transfer) {
    values.set("ports.metrics", 9963, "", "as in the chart");
    volume(values, "");
}
