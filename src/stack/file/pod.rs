//! The `[placement]`, `[pod]` and `[probes]` sections before validation.

use schemars::JsonSchema;
use serde::Deserialize;

use super::Texts;
use crate::stack::{
    Spread,
    kubernetes::{Affinity, Toleration, TopologySpread, Volume, VolumeMount},
};

/// Where the members' pods can run.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PlacementSection {
    /// Whether each member gets its own node. With `required`, a pod waits rather
    /// than share a node; with `preferred`, it shares if it must; `off` sets no
    /// rule. Defaults to `required`, or to `off` if `affinity` is set.
    #[schemars(extend("default" = "required"))]
    pub nodes: Option<Spread>,
    /// Whether members are spread evenly over zones. With `required`, a pod waits
    /// rather than break the balance; with `preferred`, it runs anyway; `off`
    /// sets no rule. Defaults to `preferred`.
    #[schemars(extend("default" = "preferred"))]
    pub zones: Option<Spread>,
    /// Whether an autoscaler adds nodes for unschedulable pods. If so, members are replaced and restarted even
    /// if no node can run them yet, and stay down until a node is added. Defaults to `false`, which blocks such
    /// a plan. With `true`, a plan that stops all members also checks whether removing the empty nodes would
    /// delete their volumes.
    #[schemars(extend("default" = false))]
    pub autoscaler: Option<bool>,
    /// Labels that a node must have to run members.
    pub node_selector: Option<Texts>,
    /// Tolerations of the pods, as in a pod's `spec.tolerations`.
    pub tolerations: Option<Vec<Toleration>>,
    /// Affinity rules of the pods, as in a pod's `spec.affinity`. They replace
    /// the rule that `nodes` creates.
    pub affinity: Option<Affinity>,
    /// PriorityClass of the pods.
    pub priority_class: Option<String>,
    /// Spread constraints of the pods, as in a pod's
    /// `spec.topologySpreadConstraints`, in addition to the one that `zones`
    /// creates.
    pub topology_spread: Option<Vec<TopologySpread>>,
}

/// Other settings of the members' pods.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PodSection {
    /// Labels for the pods only, including those of backups, restores and
    /// defragmentation. Changing them restarts the members.
    pub labels: Option<Texts>,
    /// Annotations for the same pods. Changing them restarts the members.
    /// `prometheus.io/*`, `container.*` and sidecar injection are set on members only.
    pub annotations: Option<Texts>,
    /// Whether a service mesh may add its sidecar to backup, restore and defragmentation pods. Only native
    /// sidecars work, because other sidecars keep these pods from finishing. Defaults to `false`, which opts
    /// these pods out of injection.
    #[schemars(extend("default" = false))]
    pub sidecars_in_jobs: Option<bool>,
    /// ServiceAccount of the pods. Defaults to the namespace's default account.
    pub service_account: Option<String>,
    /// User and group ID that etcd runs as. `0` is root: use it for volumes that belong
    /// to root and ignore `fs_group`, as `hostPath` and most NFS volumes do. Defaults to
    /// `65532`.
    #[schemars(range(min = 0, max = 2147483647), extend("default" = 65532))]
    pub run_as_user: Option<i64>,
    /// Group ID that owns the volumes. Defaults to `65532`, or to `0` if `run_as_user`
    /// is `0`.
    #[schemars(range(min = 0, max = 2147483647), extend("default" = 65532))]
    pub fs_group: Option<i64>,
    /// Whether to leave the pods' user and group IDs unset, so that a platform such as OpenShift assigns them.
    /// Cannot be used with `run_as_user` or `fs_group`. Defaults to `false`.
    #[schemars(extend("default" = false))]
    pub platform_ids: Option<bool>,
    /// How long a member can take to shut down before it is killed, in whole
    /// seconds up to `3600s`. Defaults to `60s`.
    #[schemars(extend("default" = "60s"))]
    pub termination_grace: Option<String>,
    /// Additional volumes, as in a pod's `spec.volumes`.
    pub extra_volumes: Option<Vec<Volume>>,
    /// Additional mounts in the etcd container, as in a container's
    /// `volumeMounts`.
    pub extra_volume_mounts: Option<Vec<VolumeMount>>,
}

/// Health checks by the kubelet, on etcd's `/livez` and `/readyz`.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ProbesSection {
    /// Whether to restart a member that stops responding. Defaults to `true`.
    #[schemars(extend("default" = true))]
    pub liveness: Option<bool>,
    /// How many checks in a row, 10 seconds apart, must fail before a member is
    /// restarted. Checks fail during a defragmentation, so raise this if one takes
    /// more than a minute. Defaults to `8`.
    #[schemars(range(min = 1, max = 1000), extend("default" = 8))]
    pub liveness_threshold: Option<u32>,
    /// How many checks in a row, 5 seconds apart, must fail before the Service
    /// stops sending clients to a member. Defaults to `3`.
    #[schemars(range(min = 1, max = 1000), extend("default" = 3))]
    pub readiness_threshold: Option<u32>,
    /// How many checks in a row, 1 second apart, can fail while a member starts.
    /// Defaults to `1200`.
    #[schemars(range(min = 1, max = 10000), extend("default" = 1200))]
    pub startup_threshold: Option<u32>,
}
