//! The mapping for the `etcd-cluster` chart.

use serde_json::Value;

use super::{
    Chart, image,
    pods::{allow_shared_nodes, keep_memory_unlimited, use_volume_storage},
    transfer::Transfer,
    typed::{text, unchanged},
};
use crate::value::{command::Command, message::message};

pub const CHART: Chart = Chart {
    name: "etcd-cluster",
    keys: &[
        // The Service name takes precedence, because clients connect to it.
        ("service.name", "stack.name", unchanged),
        ("fullnameOverride", "stack.name", unchanged),
        ("nameOverride", "stack.name", unchanged),
        ("replicaCount", "cluster.members", unchanged),
        ("clusterDomain", "cluster.domain", unchanged),
        ("image.imagePullPolicy", "image.pull_policy", unchanged),
        ("service.clientPort", "ports.client", unchanged),
        ("service.serverPort", "ports.peer", unchanged),
        ("service.type", "service.type", unchanged),
        ("tls.client.extraDnsNames", "tls.client.extra_dns_names", unchanged),
        ("tls.client.extraIpAddresses", "tls.client.extra_ip_addresses", unchanged),
        ("tls.certValidityDuration", "tls.validity.leaf_days", unchanged),
        ("nodeSelector", "placement.node_selector", unchanged),
        ("tolerations", "placement.tolerations", unchanged),
    ],
    converters: &[
        convert_image,
        keep_memory_unlimited,
        convert_custom_ca,
        convert_extra_sans,
        allow_shared_nodes,
        convert_hard_coded_settings,
    ],
    unsupported: &[],
    renamed: &[],
    retired: &[],
    etcd_specific: &["service.serverPort", "tls.certValidityDuration"],
    default_label: "the chart's default",
    defaults_version: None,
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

fn convert_image(values: &mut Transfer) {
    if !values.is_given("image.registry") {
        for path in ["image.repo", "image.image"] {
            if values.take_non_default(path).is_some() {
                values.report_not_carried_over(path, "it names no image without `image.registry`");
            }
        }
    }
    let mut take = |name: &str| values.take(&format!("image.{name}")).map(|value| text(&value));
    let parts = [take("registry"), take("repo"), take("image")];
    let tag = take("tag").unwrap_or_default();
    // The chart's image name is only usable together with a registry.
    let repository = parts[0].is_some().then(|| parts.into_iter().flatten().collect::<Vec<_>>().join("/"));
    let from = ["image.registry, image.repo, image.image", "image.tag"];
    image::choose(values, &repository.unwrap_or_default(), &tag, from);
}

/// Carries over a custom CA as a reference to a Secret, so that its private key stays out of the stack file.
fn convert_custom_ca(values: &mut Transfer) {
    let certificate = values.take("tls.ca.cert");
    let key = values.take("tls.ca.key");
    match (certificate, key) {
        (Some(_), Some(_)) => {
            let secret = format!("{}-ca", values.name());
            let create =
                Command::kubectl(["--namespace", &values.namespace(), "create", "secret", "tls", &secret])
                    .syntax("--cert=ca.crt --key=ca.key");
            values.set("tls.ca.secret", secret, "tls.ca.cert, tls.ca.key", "create this Secret first");
            values.report_not_carried_over(
                "tls.ca.cert, tls.ca.key",
                &message!("put them into a Secret with {create}", create).text(),
            );
        }
        (None, None) => {}
        _ => values.report_not_carried_over("tls.ca", "has no effect unless both `cert` and `key` are set"),
    }
}

/// Adds the extra SANs to both the server and the peer certificate, because the chart uses one certificate
/// for both.
fn convert_extra_sans(values: &mut Transfer) {
    let mut dns_names = values.take("tls.server.extraDnsNames");
    // The default, `*.io`, is not the name of any member.
    let domain = values.take_non_default("baseDomain");
    if let Some(domain) = domain {
        let names = dns_names.get_or_insert_with(|| Value::Array(Vec::new()));
        if let Some(names) = names.as_array_mut() {
            names.push(domain);
        }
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
fn convert_hard_coded_settings(values: &mut Transfer) {
    values.set("ports.metrics", 9963, "", "as in the chart");
    use_volume_storage(values, "");
}
