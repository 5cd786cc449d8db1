//! The mapping for the `incubator/etcd` chart, versions 0.1 to 0.7.

use super::{
    Chart, image,
    pods::{
        allow_shared_nodes, convert_affinity, keep_memory_unlimited, report_added_probes_and_budget,
        use_memory_storage, use_volume_storage, variables,
    },
    tls::{clients, convert_peer_tls},
    transfer::Transfer,
    typed::{convert_limits, convert_storage_class, text, unchanged},
};

pub const CHART: Chart = Chart {
    name: "incubator/etcd",
    keys: &[
        ("fullnameOverride", "stack.name", unchanged),
        ("nameOverride", "stack.name", unchanged),
        ("replicas", "cluster.members", unchanged),
        ("image.pullPolicy", "image.pull_policy", unchanged),
        ("persistentVolume.storage", "storage.size", unchanged),
        ("persistentVolume.storageClass", "storage.class", convert_storage_class),
        // The next three paths come from the chart's README. Its templates use different names.
        ("storage", "storage.size", unchanged),
        ("storageClass", "storage.class", convert_storage_class),
        ("peerPorts", "ports.peer", unchanged),
        ("resources.requests", "resources.requests", unchanged),
        ("resources.limits", "resources.limits", convert_limits),
        ("clientPort", "ports.client", unchanged),
        ("peerPort", "ports.peer", unchanged),
        ("nodeSelector", "placement.node_selector", unchanged),
        ("tolerations", "placement.tolerations", unchanged),
    ],
    converters: &[
        convert_image,
        keep_memory_unlimited,
        convert_storage,
        clients,
        convert_peer_tls,
        convert_affinity,
        allow_shared_nodes,
        convert_extra_env,
        report_added_probes_and_budget,
    ],
    unsupported: &[
        (&["component"], "the chart also ignores this value"),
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
    etcd_specific: &["peerPort", "PeerPort", "memoryMode", "auth.peer", "auth.client.secureTransport"],
    default_label: "the chart's default",
    defaults_version: Some("0.7"),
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

fn convert_extra_env(values: &mut Transfer) {
    variables(values, "extraEnv");
}

fn convert_image(values: &mut Transfer) {
    let from = ["image.repository", "image.tag"];
    let [repository, tag] = from.map(|path| values.take(path).map_or_default(|value| text(&value)));
    image::choose(values, &repository, &tag, from);
}

/// Chooses the storage kind. By default, the chart loses a member's data when its pod is deleted. We therefore give
/// members a volume, unless `memoryMode` explicitly asks for memory.
fn convert_storage(values: &mut Transfer) {
    let has_volume = values.take_bool("persistentVolume.enabled");
    let in_memory = values.take_bool("memoryMode");
    match (has_volume, in_memory) {
        (true, false) => {}
        (true, true) => values
            .report_not_carried_over("memoryMode", "has no effect while `persistentVolume.enabled` is true"),
        (false, true) => use_memory_storage(values, "memoryMode"),
        // Before chart version 0.4, members always had a volume.
        (false, false) if values.uses_old_value_names() => {}
        (false, false) => use_volume_storage(values, "persistentVolume.enabled"),
    }
}
