//! The parts of a stack file that use Kubernetes' own structures and `camelCase` keys.
//!
//! We define Rust types for these structures so that we can report a misspelt key. The API server would reject such a
//! key later, or silently ignore it. The schema requires the same keys as Kubernetes does.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Declares a struct that mirrors a Kubernetes type. Every field is an `Option`, because the schema check has
/// already reported missing keys.
macro_rules! shape {
    ($(#[$meta:meta])* $name:ident { $($(#[$field_meta:meta])* $field:ident: $type:ty,)* }) => {
        $(#[$meta])*
        #[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize, JsonSchema)]
        #[serde(deny_unknown_fields, rename_all = "camelCase")]
        pub(super) struct $name {
            $(
                $(#[$field_meta])*
                #[serde(skip_serializing_if = "Option::is_none")]
                pub $field: Option<$type>,
            )*
        }
    };
}

shape! {
    /// A taint that the pods tolerate.
    Toleration {
        /// Key of the taint. If omitted, `operator` must be `Exists`, and every
        /// taint is tolerated.
        key: String,
        /// How `value` is compared with the taint's value. Defaults to `Equal`.
        #[schemars(extend("enum" = ["Equal", "Exists"], "default" = "Equal"))]
        operator: String,
        /// Value of the taint, for `Equal`.
        value: String,
        /// Effect of the taint. If omitted, every effect is tolerated.
        #[schemars(extend("enum" = ["NoSchedule", "PreferNoSchedule", "NoExecute"]))]
        effect: String,
        /// Seconds that a pod stays on its node after the taint appears. Only
        /// valid with the effect `NoExecute`.
        toleration_seconds: i64,
    }
}

shape! {
    /// How pods are spread over nodes, zones or other topology domains.
    TopologySpread {
        /// Largest allowed difference in the number of pods between two domains.
        #[schemars(required, range(min = 1))]
        max_skew: i32,
        /// Node label whose values are the domains.
        #[schemars(required)]
        topology_key: String,
        /// What happens to a pod that cannot be placed within `maxSkew`.
        #[schemars(required, extend("enum" = ["DoNotSchedule", "ScheduleAnyway"]))]
        when_unsatisfiable: String,
        /// Which pods are counted. Defaults to the members of this stack.
        label_selector: LabelSelector,
        /// Pod labels whose values must also be the same for a pod to be counted.
        match_label_keys: Vec<String>,
        /// Minimum number of domains. If there are fewer, the missing ones count
        /// as empty. Defaults to `1`.
        #[schemars(range(min = 1))]
        min_domains: i32,
        /// `Honor` counts only nodes that match the pod's node affinity and
        /// selector, `Ignore` counts all nodes. Defaults to `Honor`.
        #[schemars(extend("enum" = ["Honor", "Ignore"]))]
        node_affinity_policy: String,
        /// `Honor` counts only nodes whose taints the pod tolerates, `Ignore`
        /// counts all nodes. Defaults to `Ignore`.
        #[schemars(extend("enum" = ["Honor", "Ignore"]))]
        node_taints_policy: String,
    }
}

shape! {
    /// Selects objects by their labels.
    LabelSelector {
        /// Labels that an object must have, with these values.
        match_labels: BTreeMap<String, String>,
        /// Rules that an object's labels must match.
        match_expressions: Vec<LabelRule>,
    }
}

shape! {
    /// A rule for a label.
    LabelRule {
        /// Name of the label.
        #[schemars(required)]
        key: String,
        /// How the label is compared with `values`.
        #[schemars(required, extend("enum" = ["In", "NotIn", "Exists", "DoesNotExist"]))]
        operator: String,
        /// Values for `In` and `NotIn`.
        values: Vec<String>,
    }
}

shape! {
    /// Pods or IP addresses that are allowed to connect.
    Source {
        /// Selects pods by label. Without `namespaceSelector`, only pods in the
        /// stack's namespace match.
        pod_selector: LabelSelector,
        /// Selects namespaces by label. Without `podSelector`, all of their pods match.
        namespace_selector: LabelSelector,
        /// A range of IP addresses, for example for clients outside the Kubernetes cluster.
        ip_block: IpBlock,
    }
}

shape! {
    /// A range of IP addresses.
    IpBlock {
        /// The range as a CIDR block, such as `10.0.0.0/8`.
        #[schemars(required)]
        cidr: String,
        /// CIDR blocks to exclude from the range.
        except: Vec<String>,
    }
}

shape! {
    /// Rules for the nodes that a pod can run on, and for the pods near it.
    Affinity {
        /// Rules for the nodes that a pod can run on.
        node_affinity: NodeAffinity,
        /// Pods to run near.
        pod_affinity: PodAffinity,
        /// Pods to keep away from.
        pod_anti_affinity: PodAffinity,
    }
}

shape! {
    /// Rules for the nodes that a pod can run on.
    NodeAffinity {
        /// Rules that a node must match when the pod is scheduled.
        #[serde(rename = "requiredDuringSchedulingIgnoredDuringExecution")]
        required: NodeSelector,
        /// Rules that a node should match if possible.
        #[serde(rename = "preferredDuringSchedulingIgnoredDuringExecution")]
        preferred: Vec<WeightedNodeTerm>,
    }
}

shape! {
    /// Selects nodes that match any of the terms.
    NodeSelector {
        /// Terms, one of which must match.
        #[schemars(required)]
        node_selector_terms: Vec<NodeTerm>,
    }
}

shape! {
    /// A preferred term and its weight.
    WeightedNodeTerm {
        /// Weight of the term, from 1 to 100.
        #[schemars(required, range(min = 1, max = 100))]
        weight: i32,
        /// The preferred term.
        #[schemars(required)]
        preference: NodeTerm,
    }
}

shape! {
    /// Rules that must all match.
    NodeTerm {
        /// Rules for the node's labels.
        match_expressions: Vec<NodeRule>,
        /// Rules for the node's fields.
        match_fields: Vec<NodeRule>,
    }
}

shape! {
    /// A rule for a label or field of a node.
    NodeRule {
        /// Name of the label or field.
        #[schemars(required)]
        key: String,
        /// How the label or field is compared with `values`.
        #[schemars(required, extend("enum" = ["In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"]))]
        operator: String,
        /// Values for every operator except `Exists` and `DoesNotExist`.
        values: Vec<String>,
    }
}

shape! {
    /// Rules for the pods near a pod.
    PodAffinity {
        /// Rules that must match when the pod is scheduled.
        #[serde(rename = "requiredDuringSchedulingIgnoredDuringExecution")]
        required: Vec<PodTerm>,
        /// Rules that should match if possible.
        #[serde(rename = "preferredDuringSchedulingIgnoredDuringExecution")]
        preferred: Vec<WeightedPodTerm>,
    }
}

shape! {
    /// A preferred term and its weight.
    WeightedPodTerm {
        /// Weight of the term, from 1 to 100.
        #[schemars(required, range(min = 1, max = 100))]
        weight: i32,
        /// The preferred term.
        #[schemars(required)]
        pod_affinity_term: PodTerm,
    }
}

shape! {
    /// Selects pods, and the topology domain in which pods count as co-located.
    PodTerm {
        /// Node label that defines the topology domain, such as a host or a zone.
        #[schemars(required)]
        topology_key: String,
        /// Selects pods by label.
        label_selector: LabelSelector,
        /// Namespaces to look for pods in. Defaults to the pod's own.
        namespaces: Vec<String>,
        /// More namespaces to look for pods in, by their labels.
        namespace_selector: LabelSelector,
        /// Pod labels whose values must be the same.
        match_label_keys: Vec<String>,
        /// Pod labels whose values must be different.
        mismatch_label_keys: Vec<String>,
    }
}

shape! {
    /// A mount of one of `pod.extra_volumes`.
    VolumeMount {
        /// Name of the volume.
        #[schemars(required)]
        name: String,
        /// Absolute path in the container.
        #[schemars(required)]
        mount_path: String,
        /// Path inside the volume. Defaults to its root.
        sub_path: String,
        /// Whether the volume is mounted read-only. Defaults to `false`.
        read_only: bool,
        /// Whether mounts are propagated between the node and the container.
        /// Defaults to `None`.
        #[schemars(extend("enum" = ["None", "HostToContainer", "Bidirectional"]))]
        mount_propagation: String,
    }
}

shape! {
    /// A volume, with exactly one source.
    Volume {
        /// Name of the volume.
        #[schemars(required)]
        name: String,
        /// Keys of a ConfigMap as files.
        config_map: ConfigMapSource,
        /// Keys of a Secret as files.
        secret: SecretSource,
        /// An empty directory that is deleted with the pod.
        empty_dir: EmptyDirSource,
        /// A path on the node.
        host_path: HostPathSource,
        /// An existing PersistentVolumeClaim.
        persistent_volume_claim: ClaimSource,
        /// Several sources in one directory.
        projected: ProjectedSource,
        /// A volume from a CSI driver.
        csi: CsiSource,
        /// A directory on an NFS server.
        nfs: NfsSource,
    }
}

shape! {
    /// A key, mounted as a file.
    KeyToPath {
        /// Name of the key.
        #[schemars(required)]
        key: String,
        /// Relative path of the file.
        #[schemars(required)]
        path: String,
        /// Mode of the file. Defaults to `defaultMode`.
        #[schemars(range(min = 0, max = 511))]
        mode: i32,
    }
}

shape! {
    /// Keys of a ConfigMap as files.
    ConfigMapSource {
        /// Name of the ConfigMap.
        #[schemars(required)]
        name: String,
        /// Keys to mount. Defaults to all of them.
        items: Vec<KeyToPath>,
        /// Mode of the files. Defaults to `0o644`.
        #[schemars(range(min = 0, max = 511))]
        default_mode: i32,
        /// Whether the pod starts without the ConfigMap if it does not exist.
        /// Defaults to `false`.
        optional: bool,
    }
}

shape! {
    /// Keys of a Secret as files.
    SecretSource {
        /// Name of the Secret.
        #[schemars(required)]
        secret_name: String,
        /// Keys to mount. Defaults to all of them.
        items: Vec<KeyToPath>,
        /// Mode of the files. Defaults to `0o644`.
        #[schemars(range(min = 0, max = 511))]
        default_mode: i32,
        /// Whether the pod starts without the Secret if it does not exist.
        /// Defaults to `false`.
        optional: bool,
    }
}

shape! {
    /// An empty directory that is deleted with the pod.
    EmptyDirSource {
        /// Where the data is stored: `Memory`, or the node's disk if empty.
        #[schemars(extend("enum" = ["", "Memory"]))]
        medium: String,
        /// Maximum size of the directory. By default, there is no limit.
        size_limit: String,
    }
}

shape! {
    /// A path on the node.
    HostPathSource {
        /// Path on the node.
        #[schemars(required)]
        path: String,
        /// What must exist at the path. By default, nothing is checked.
        #[schemars(extend("enum" = ["", "DirectoryOrCreate", "Directory", "FileOrCreate", "File", "Socket", "CharDevice", "BlockDevice"]))]
        r#type: String,
    }
}

shape! {
    /// An existing PersistentVolumeClaim.
    ClaimSource {
        /// Name of the PVC.
        #[schemars(required)]
        claim_name: String,
        /// Whether the volume is mounted read-only. Defaults to `false`.
        read_only: bool,
    }
}

shape! {
    /// Several sources in one directory.
    ProjectedSource {
        /// The sources.
        #[schemars(required)]
        sources: Vec<Projection>,
        /// Mode of the files. Defaults to `0o644`.
        #[schemars(range(min = 0, max = 511))]
        default_mode: i32,
    }
}

shape! {
    /// One source of a projected volume.
    Projection {
        /// Keys of a ConfigMap as files.
        config_map: NamedProjection,
        /// Keys of a Secret as files.
        secret: NamedProjection,
        /// A token for the pod's ServiceAccount.
        service_account_token: TokenProjection,
    }
}

shape! {
    /// A ConfigMap or Secret in a projected volume.
    NamedProjection {
        /// Name of the ConfigMap or Secret.
        #[schemars(required)]
        name: String,
        /// Keys to mount. Defaults to all of them.
        items: Vec<KeyToPath>,
        /// Whether the pod can start if the ConfigMap or Secret does not exist.
        /// Defaults to `false`.
        optional: bool,
    }
}

shape! {
    /// A token for the pod's ServiceAccount.
    TokenProjection {
        /// Relative path of the file.
        #[schemars(required)]
        path: String,
        /// Intended audience of the token. Defaults to the API server.
        audience: String,
        /// Seconds that the token is valid. Defaults to `3600`.
        #[schemars(range(min = 600))]
        expiration_seconds: i64,
    }
}

shape! {
    /// A volume from a CSI driver.
    CsiSource {
        /// Name of the driver.
        #[schemars(required)]
        driver: String,
        /// File system of the volume, such as `ext4`. By default, the driver
        /// decides.
        fs_type: String,
        /// Whether the volume is mounted read-only. Defaults to `false`.
        read_only: bool,
        /// Settings for the driver.
        volume_attributes: BTreeMap<String, String>,
    }
}

shape! {
    /// A directory on an NFS server.
    NfsSource {
        /// Host name or IP address of the server.
        #[schemars(required)]
        server: String,
        /// Exported directory.
        #[schemars(required)]
        path: String,
        /// Whether the volume is mounted read-only. Defaults to `false`.
        read_only: bool,
    }
}

/// Converts one of these structs to JSON, omitting unset fields.
pub(super) fn to_canonical_json<T: Serialize>(shape: &T) -> Value {
    serde_json::to_value(shape).expect("a shape holds only strings, numbers, lists and maps")
}
