//! The mapping for the `incubator/etcd` chart, versions 0.1 to 0.7.

use super::{
    Chart, image,
    pods::{affinity, memory, no_limit, safeguards, shared_nodes, variables, volume},
    tls::{clients, peers},
    transfer::Transfer,
    typed::{class, limits, same, text},
};

pub const CHART: Chart = Chart {
    name: "incubator/etcd",
    keys: &[
        ("fullnameOverride", "stack.name", same),
        ("nameOverride", "stack.name", same),
        ("replicas", "cluster.members", same),
        ("image.pullPolicy", "image.pull_policy", same),
        ("persistentVolume.storage", "storage.size", same),
        ("persistentVolume.storageClass", "storage.class", class),
        // The next three paths come from the chart's README. Its templates use different names.
        ("storage", "storage.size", same),
        ("storageClass", "storage.class", class),
        ("peerPorts", "ports.peer", same),
        ("resources.requests", "resources.requests", same),
        ("resources.limits", "resources.limits", limits),
        ("clientPort", "ports.client", same),
        ("peerPort", "ports.peer", same),
        ("nodeSelector", "placement.node_selector", same),
        ("tolerations", "placement.tolerations", same),
    ],
    others: &[image, no_limit, storage, clients, peers, affinity, shared_nodes, options, safeguards],
    no_place: &[
        (&["component"], "the chart does not use it either"),
        (&["Name"], "choose the name with --name"),
    ],
    // These names were used before chart version 0.4.
    renamed: &[
        ("Affinity", "affinity"),
        ("ClientPort", "clientPort"),
        ("Component", "component"),
        ("Cpu", "resources.requests.cpu"),
        ("Image", "image.repository"),
        ("ImagePullPolicy", "image.pullPolicy"),
        ("ImageTag", "image.tag"),
        ("Memory", "resources.requests.memory"),
        ("NodeSelector", "nodeSelector"),
        ("PeerPort", "peerPort"),
        ("Replicas", "replicas"),
        ("Storage", "persistentVolume.storage"),
        ("StorageClass", "persistentVolume.storageClass"),
        ("Tolerations", "tolerations"),
    ],
    retired: &[],
    marks: &["peerPort", "PeerPort", "memoryMode", "auth.peer", "auth.client.secureTransport"],
    default_label: "the chart's default",
    defaults: "
        replicas: 3
        clientPort: 2379
        peerPort: 2380
        image: { repository: k8s.gcr.io/etcd-amd64, tag: 3.2.26, pullPolicy: IfNotPresent }
        persistentVolume: { enabled: false }
        memoryMode: false
        auth:
          client: { secureTransport: false, enableAuthentication: false, existingSecret: '' }
          peer: { secureTransport: false, enableAuthentication: false, useAutoTLS: false }
        affinity: {}
        extraEnv: []
    ",
};

fn options(values: &mut Transfer) {
    variables(values, "extraEnv");
}

fn image(values: &mut Transfer) {
    let from = ["image.repository", "image.tag"];
    let [repository, tag] = from.map(|path| values.take(path).map(|value| text(&value)).unwrap_or_default());
    image::choose(values, &repository, &tag, from);
}

/// Chooses the storage kind. Members get a volume unless `memoryMode` explicitly asks for memory, because the
/// chart's default of keeping data in the pod loses it when the pod is deleted.
fn storage(values: &mut Transfer) {
    let (has_volume, in_memory) =
        (values.take_switch("persistentVolume.enabled"), values.take_switch("memoryMode"));
    match (has_volume, in_memory) {
        (true, false) => {}
        (true, true) => values.leave("memoryMode", "has no effect while `persistentVolume.enabled` is true"),
        (false, true) => memory(values, "memoryMode"),
        // Before chart version 0.4, members always had a volume.
        (false, false) if values.has_older_paths() => {}
        (false, false) => volume(values, "persistentVolume.enabled"),
    }
}
