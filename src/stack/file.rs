//! The stack file as the user wrote it, before defaults are filled in and values are validated.
//!
//! The JSON Schema is generated from these types. Their doc comments become the schema's descriptions and the
//! reference page, so each must make sense on its own and state the key's default. `stack::walk` validates
//! types, choices and ranges against the schema. All other rules are in `stack::check`.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;

use super::{Budget, OnScaleDown, StorageKind, kubernetes::Source};

mod auth;
mod guard;
mod once;
mod pod;
mod tls;

pub(super) use auth::*;
pub(super) use guard::*;
pub(super) use once::*;
pub(super) use pod::*;
pub(super) use tls::*;

type Texts = BTreeMap<String, String>;

/// One etcd cluster on Kubernetes.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(title = "etcdctl-stack stack file")]
pub(super) struct RawStackFile {
    /// Shared files with defaults, as paths relative to this file, such as
    /// `["../_company.toml"]`. Their names start with `_`. Later files override earlier
    /// ones, and this file overrides all: tables are merged key by key, and lists and other
    /// values are replaced whole. Must come before the first table.
    #[expect(dead_code, reason = "it is read before files are merged")]
    pub extends: Option<Vec<String>>,
    /// Name and namespace of the stack, and metadata for all of its objects.
    #[schemars(required)]
    pub stack: Option<StackSection>,
    /// Size and version of the etcd cluster.
    pub cluster: Option<ClusterSection>,
    /// The etcd image, which the members and some helper pods run. `pull_policy` and `pull_secrets` also apply
    /// to the pods that run this tool's image.
    pub image: Option<ImageSection>,
    /// Where the members keep their data.
    pub storage: Option<StorageSection>,
    /// Resource requests and limits of the etcd container.
    pub resources: Option<ResourcesSection>,
    /// Ports that etcd listens on. All three must be different.
    pub ports: Option<PortsSection>,
    /// The Service that clients connect to.
    pub service: Option<ServiceSection>,
    /// How clients and members connect, and their certificates.
    pub tls: Option<TlsSection>,
    /// etcd's own users and roles: which client can read and write which keys.
    /// Without this section, every client with a certificate can do everything.
    pub auth: Option<AuthSection>,
    /// Where the members' pods can run.
    pub placement: Option<PlacementSection>,
    /// Other settings of the members' pods.
    pub pod: Option<PodSection>,
    /// Health checks by the kubelet, on etcd's `/livez` and `/readyz`.
    pub probes: Option<ProbesSection>,
    /// Settings of etcd itself.
    pub etcd: Option<EtcdSection>,
    /// How many members can be evicted at once, for example when nodes are
    /// drained.
    pub disruption: Option<DisruptionSection>,
    /// Who can connect to the members. Needs a network plugin that enforces
    /// NetworkPolicies.
    pub network: Option<NetworkSection>,
    /// Objects for the Prometheus operator. If it is not installed, the plan says so and
    /// leaves them out. For a dashboard of all stacks, import `deploy/grafana-dashboard.json`
    /// into Grafana. The kube-prometheus-stack chart loads it from any ConfigMap with the
    /// label `grafana_dashboard: "1"`.
    pub monitoring: Option<MonitoringSection>,
    /// Scheduled maintenance of the members.
    pub maintenance: Option<MaintenanceSection>,
    /// Where the snapshots of this stack are kept, and how often one is saved. `backup`,
    /// `backups`, `drill` and `--restore latest` use the bucket by default.
    pub backup: Option<BackupSection>,
    /// The guard is a pod that repairs the cluster between runs of `apply`. It only makes the repairs listed
    /// here, and only after it has confirmed the fault. It can read all of the stack's data.
    pub guard: Option<GuardSection>,
    /// What happens to fields that another tool or user sets.
    pub ownership: Option<OwnershipSection>,
    /// Names that the cluster had before this tool adopted it. `init --from`
    /// writes them. Except for `root_password`, they can never change.
    pub inherited: Option<InheritedSection>,
    /// One change that needs an allowance, or that the rest of the file cannot express, such as replacing a member.
    /// Its token makes it happen once, so the table can stay in the file afterwards.
    pub once: Option<OnceSection>,
}

/// Name and namespace of the stack, and metadata for all of its objects.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct StackSection {
    /// Name of the stack, which all of its objects are named after. A DNS label
    /// of at most 40 characters that starts with a letter, or of at most 52 with
    /// `[inherited]`.
    #[schemars(required, length(min = 1, max = 52), regex(pattern = r"^[a-z]([-a-z0-9]*[a-z0-9])?$"))]
    pub name: Option<String>,
    /// Namespace of the stack's objects.
    #[schemars(required, length(min = 1, max = 63), regex(pattern = r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"))]
    pub namespace: Option<String>,
    /// Whether to create the namespace if it does not exist. With `false`, the
    /// plan is blocked until it exists. Defaults to `true`.
    #[schemars(extend("default" = true))]
    pub create_namespace: Option<bool>,
    /// The kubeconfig context of this stack. By default, it is the one that `--context`
    /// names, or the current one.
    #[schemars(length(min = 1))]
    pub context: Option<String>,
    /// Rollout order when several stacks are applied together. The lowest wave goes first, and later waves only
    /// proceed while the stacks of earlier waves are healthy. Stacks without a wave go last.
    #[schemars(range(min = 0, max = 1000))]
    pub wave: Option<u16>,
    /// Labels for the objects of the stack, except pods, PVCs, the journal and the
    /// lock. Changing them does not restart any member.
    pub labels: Option<Texts>,
    /// Annotations for the same objects as `labels`. Changing them does not restart
    /// any member.
    pub annotations: Option<Texts>,
}

/// Size and version of the etcd cluster.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ClusterSection {
    /// Number of members, all of them voters: 3 tolerate 1 failure, 5 tolerate 2.
    /// Defaults to `3`, or to one of `guard.sizes`.
    #[schemars(range(min = 1, max = 7), extend("default" = 3))]
    pub members: Option<u8>,
    /// etcd version, without a leading `v`. It determines the image tag and which flags are accepted. Defaults
    /// to `3.6.18` for a new cluster; a running cluster keeps its version. 3.5 must be 3.5.11 or newer. 3.3 and
    /// 3.4 are accepted only with `[inherited]`, so that you can upgrade an adopted cluster to 3.5.
    #[schemars(regex(pattern = r"^3\.[34567]\.[0-9]+$"), extend("examples" = ["3.6.18"]))]
    pub version: Option<String>,
    /// Whether the cluster hibernates: all members are stopped, and their volumes are
    /// kept. Once this is removed, they start again with their data. Defaults to
    /// `false`.
    #[schemars(extend("default" = false))]
    pub hibernate: Option<bool>,
    /// DNS domain of the Kubernetes cluster, used for the names in certificates.
    /// Defaults to `cluster.local`.
    #[schemars(extend("default" = "cluster.local"))]
    pub domain: Option<String>,
    /// Initial cluster token of etcd, 1 to 128 characters. By default, one is
    /// generated when the cluster is bootstrapped.
    #[schemars(length(min = 1, max = 128))]
    pub token: Option<String>,
    /// A directory name for this stack's data. Each member keeps its data under `NAME/POD` on its volume, so it
    /// never starts with the data of another member, or of a stack with a different value. `init` sets this key
    /// to the namespace's name. If stacks could get each other's volumes, even across Kubernetes clusters, give
    /// each its own value before the first apply, because it cannot change later. By default, a new cluster keeps
    /// its data in `data.NAMESPACE.STACK`, which protects it from the volumes of other stacks, but not from those
    /// of its other members.
    #[schemars(extend("examples" = ["etcd-orders"]))]
    pub data_folder: Option<String>,
}

/// The container image that the members run.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ImageSection {
    /// Registry and path of the image, without a tag. Defaults to
    /// `registry.k8s.io/etcd`.
    #[schemars(extend("default" = super::DEFAULT_REPOSITORY))]
    pub repository: Option<String>,
    /// Tag of the image. Defaults to `v` followed by `cluster.version`.
    pub tag: Option<String>,
    /// Digest that pins the image: `sha256:` followed by 64 hexadecimal digits.
    #[schemars(regex(pattern = r"^sha256:[0-9a-f]{64}$"))]
    pub digest: Option<String>,
    /// When the kubelet pulls the image. Defaults to `IfNotPresent`.
    #[schemars(extend("enum" = ["Always", "IfNotPresent", "Never"], "default" = "IfNotPresent"))]
    pub pull_policy: Option<String>,
    /// Names of image pull Secrets in the stack's namespace.
    pub pull_secrets: Option<Vec<String>>,
}

/// Where the members keep their data.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct StorageSection {
    /// What holds the members' data: `volume` is a PersistentVolumeClaim for each
    /// member. With `memory` and `node`, the data is in the pod, in memory or on the
    /// node's disk, and a member that loses its pod needs the guard or the next `apply` to copy
    /// the data from the others. Cannot change later. Defaults to `volume`.
    #[schemars(extend("default" = "volume"))]
    pub kind: Option<StorageKind>,
    /// How much each member can store. Defaults to `8Gi`, and to `1Gi` with kind
    /// `memory`. With kind `node`, it is reserved on the node, but is not a limit.
    #[schemars(extend("examples" = ["20Gi"]))]
    pub size: Option<String>,
    /// StorageClass of the volumes. Defaults to the default class of the
    /// Kubernetes cluster; an empty string means no class.
    pub class: Option<String>,
    /// Access mode of new volumes; existing ones keep theirs. Defaults to
    /// `ReadWriteOnce`.
    #[schemars(extend("enum" = ["ReadWriteOnce", "ReadWriteOncePod"], "default" = "ReadWriteOnce"))]
    pub access_mode: Option<String>,
    /// What happens to the PVCs of members that are removed when
    /// `cluster.members` is lowered: `retain` keeps them, `delete` deletes them
    /// and their data. Deleting must also be allowed when the plan is applied.
    /// Defaults to `retain`.
    #[schemars(extend("default" = "retain"))]
    pub on_scale_down: Option<OnScaleDown>,
    /// What happens to the PVCs of all members when the stack is destroyed:
    /// `retain` keeps them, `delete` deletes them and their data. Deleting must
    /// also be allowed when the plan is applied. Defaults to `retain`.
    #[schemars(extend("default" = "retain"))]
    pub on_destroy: Option<OnScaleDown>,
    /// Labels for every PVC, such as those that a backup tool selects by. Existing PVCs get
    /// them too, and no member restarts.
    pub labels: Option<Texts>,
    /// Annotations for every PVC, such as those that a volume autoscaler reads. Existing
    /// PVCs get them too, and no member restarts.
    pub annotations: Option<Texts>,
}

/// Resource requests and limits of the etcd container.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ResourcesSection {
    /// Resources reserved for each member. Defaults to 250m `cpu` and 512Mi
    /// `memory`, or to the limit if that is lower. With `storage.kind = "node"`,
    /// `ephemeral-storage` defaults to `storage.size`; `none` requests no disk.
    pub requests: Option<Texts>,
    /// The most that each member can use. By default, `memory` is enough for
    /// `etcd.quota`, and at least 2Gi and the request: 16Gi with the default quota.
    /// There is no default limit for `cpu`. `none` sets no limit.
    pub limits: Option<Texts>,
}

/// Ports that etcd listens on. All three must be different.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct PortsSection {
    /// Port for clients (gRPC). Defaults to `2379`.
    #[schemars(range(min = 1), extend("default" = 2379))]
    pub client: Option<u16>,
    /// Port for traffic between members. Defaults to `2380`.
    #[schemars(range(min = 1), extend("default" = 2380))]
    pub peer: Option<u16>,
    /// Port for metrics and health checks, over plain HTTP. Defaults to `2381`.
    #[schemars(range(min = 1), extend("default" = 2381))]
    pub metrics: Option<u16>,
}

/// The Service that clients connect to.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ServiceSection {
    /// Type of the Service. Defaults to `ClusterIP`.
    #[serde(rename = "type")]
    #[schemars(extend("enum" = ["ClusterIP", "NodePort", "LoadBalancer"], "default" = "ClusterIP"))]
    pub kind: Option<String>,
    /// Node port for clients, with type `NodePort` or `LoadBalancer`. By default,
    /// Kubernetes chooses one.
    #[schemars(range(min = 30000, max = 32767))]
    pub node_port: Option<u16>,
    /// Annotations for this Service only.
    pub annotations: Option<Texts>,
    /// Class of the load balancer, with type `LoadBalancer`. To change it, first
    /// apply with type `ClusterIP`.
    pub load_balancer_class: Option<String>,
    /// CIDR blocks that the load balancer accepts clients from, with type
    /// `LoadBalancer`. By default, it accepts all.
    pub source_ranges: Option<Vec<String>>,
    /// Whether the Service gets both an IPv4 and an IPv6 address. Kubernetes keeps the last
    /// value if you remove the key, so set `SingleStack` to go back. By default, a new Service
    /// gets one address.
    #[schemars(extend("enum" = ["SingleStack", "PreferDualStack", "RequireDualStack"]))]
    pub ip_family_policy: Option<String>,
    /// Where clients outside Kubernetes reach the Service, as `HOST` or `HOST:PORT`. Members
    /// advertise it instead of their own names, for clients that take their endpoints from the
    /// member list, and the server certificate includes it. The port defaults to `node_port` with
    /// type `NodePort`, and otherwise to `ports.client`. Changing it restarts the members.
    #[schemars(extend("examples" = ["etcd.example.com"]))]
    pub advertised_address: Option<String>,
}

/// Settings of etcd itself.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct EtcdSection {
    /// Maximum size of the database, at most 45% of `storage.size`. Defaults to
    /// that limit or 8Gi, whichever is less.
    pub quota: Option<String>,
    /// How much history etcd keeps: a duration such as `1h`, a number such as
    /// `1000 revisions`, or `off` to keep all of it. Defaults to `1h`.
    #[schemars(
        regex(pattern = r"^(off|[0-9]+ revisions|([0-9]+(ms|s|m|h))+)$"),
        extend("default" = "1h")
    )]
    pub auto_compaction: Option<String>,
    /// Time between two heartbeats of the leader. Defaults to `100ms`.
    #[schemars(extend("default" = "100ms"))]
    pub heartbeat: Option<String>,
    /// Time without a heartbeat before members elect a new leader. At least 5
    /// times `heartbeat` and at most `50s`. Defaults to `1000ms`.
    #[schemars(extend("default" = "1000ms"))]
    pub election_timeout: Option<String>,
    /// Number of log entries between two snapshots that etcd writes to disk.
    /// etcd keeps all of them in its write-ahead log, which `quota` does not count.
    /// Defaults to as many of the largest requests as fit into half of `quota`, and to
    /// at most `10000`: `1228` with the default sizes.
    #[schemars(range(min = 1, max = 4294967295u32))]
    pub snapshot_count: Option<u64>,
    /// Size of the largest request that a client can send. Defaults to `1.5Mi`.
    #[schemars(extend("default" = "1.5Mi"))]
    pub max_request: Option<String>,
    /// Log level of etcd. Defaults to `info`.
    #[schemars(extend("enum" = ["debug", "info", "warn", "error", "panic", "fatal"], "default" = "info"))]
    pub log_level: Option<String>,
    /// Whether a member compares its data with its peers before it serves
    /// clients. Each start then takes 7 seconds longer for each peer. Defaults to
    /// `false`.
    #[schemars(extend("default" = false))]
    pub initial_corrupt_check: Option<bool>,
    /// Additional etcd flags, by name without the leading dashes.
    /// `*-cert-allowed-*` needs certificates from `[tls.existing]`.
    pub extra_args: Option<Texts>,
    /// Additional environment variables of the etcd container.
    pub extra_env: Option<Texts>,
}

/// How many members can be evicted at once, for example when nodes are drained.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct DisruptionSection {
    /// `quorum` creates a PodDisruptionBudget that keeps a quorum of members
    /// running, or all but one if they have no volumes; `off` creates none. Defaults to `quorum`.
    #[schemars(extend("default" = "quorum"))]
    pub budget: Option<Budget>,
}

/// Who can connect to the members. Needs a network plugin that enforces NetworkPolicies.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NetworkSection {
    /// Whether to create a NetworkPolicy, which lets only members connect to the
    /// peer port. Defaults to `false`.
    #[schemars(extend("default" = false))]
    pub policy: Option<bool>,
    /// Who can connect to the client port, as in the `from` of a NetworkPolicy; an
    /// empty list means nobody. By default, everyone can.
    pub allow_clients: Option<Vec<Source>>,
    /// Who can connect to the metrics port, as in the `from` of a NetworkPolicy; an empty list means nobody. By
    /// default, everyone can.
    pub allow_metrics: Option<Vec<Source>>,
}

/// Scheduled maintenance of the members.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct MaintenanceSection {
    /// When to defragment the members, as a cron expression in UTC. This gives the space of
    /// deleted keys back to the disk. A CronJob does it one member at a time, and only while
    /// all of them are healthy. With fewer than 3 members, the cluster is unavailable while one
    /// is being defragmented. By default, nothing is defragmented.
    #[schemars(extend("examples" = ["0 4 * * 0"]))]
    pub defragment: Option<String>,
    /// How long defragmenting one member may take. Defaults to `10m`.
    #[schemars(extend("default" = "10m"))]
    pub timeout: Option<String>,
}

/// Where the snapshots of this stack are kept, and how often one is saved. `backup`,
/// `backups`, `drill` and `--restore latest` use the bucket by default.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct BackupSection {
    /// Bucket and prefix for the snapshots: `s3://` for Amazon S3 or a compatible server, `gs://` for
    /// Google Cloud Storage, or `az://` and a container for Azure Blob Storage.
    #[schemars(extend("examples" = ["s3://backups/etcd"]))]
    pub bucket: Option<String>,
    /// A PVC in the stack's namespace to use instead of `bucket`. You create the PVC, and the tool never
    /// deletes it. Needs `image`.
    #[schemars(extend("examples" = ["etcd-backups"]))]
    pub claim: Option<String>,
    /// Region of an S3 bucket. Defaults to AWS_REGION, or else to `us-east-1`. Pods read
    /// that variable from `secret`, not from your shell.
    #[schemars(length(min = 1), extend("examples" = ["eu-central-1"]))]
    pub region: Option<String>,
    /// Storage account of an Azure container. Defaults to AZURE_STORAGE_ACCOUNT_NAME, which pods read
    /// from `secret`.
    #[schemars(length(min = 1), extend("examples" = ["etcdbackups"]))]
    pub account: Option<String>,
    /// URL of the server, if it is not the cloud's own. Defaults to AWS_ENDPOINT_URL, GOOGLE_BASE_URL or
    /// AZURE_STORAGE_ENDPOINT, which pods read from `secret`.
    #[schemars(extend("examples" = ["https://minio.example.com"]))]
    pub endpoint: Option<String>,
    /// When to save a snapshot, as a cron expression in UTC. A CronJob saves each snapshot and proves it with a
    /// test restore. By default, there are no scheduled backups.
    #[schemars(extend("examples" = ["0 3 * * *"]))]
    pub schedule: Option<String>,
    /// A container image that contains this tool, which you can build with `etcdctl-stack image`. Required for
    /// `schedule`. If it is set, pods also transfer all other snapshots to and from the bucket, so they do not
    /// pass through your machine.
    #[schemars(length(min = 1), extend("examples" = ["registry.example.com/etcdctl-stack:0.1.0"]))]
    pub image: Option<String>,
    /// How many proven snapshots to keep. Older ones are deleted once a new one is proven. By
    /// default, all are kept.
    #[schemars(range(min = 1, max = 1000))]
    pub keep: Option<u32>,
    /// Also keep the last proven snapshot of each of this many days, in UTC. Days without a proven
    /// snapshot are not counted. Needs `keep`.
    #[schemars(range(min = 1, max = 1000))]
    pub keep_daily: Option<u32>,
    /// Compress new snapshots in the bucket or on the PVC with zstd, before any encryption. Defaults
    /// to `false`.
    #[schemars(extend("default" = false))]
    pub compress: Option<bool>,
    /// Disk request and limit of the CronJob's pod, which needs twice the size of the database plus 150Mi. By
    /// default, it requests no disk, and its limit fits a database that has reached `etcd.quota`.
    #[schemars(extend("examples" = ["2Gi"]))]
    pub disk: Option<String>,
    /// How far back a point-in-time restore can go, at most 336h. If this is set, a Deployment copies every
    /// change to the bucket within seconds. Needs `schedule`, and etcd 3.5.18 or newer.
    #[schemars(extend("examples" = ["72h"]))]
    pub continuous: Option<String>,
    /// Encrypt everything in the bucket to these [age](https://age-encryption.org) public keys. To decrypt, put
    /// one of the private keys into `secret` as ESTACK_AGE_KEY. Without `image`, set that variable on your machine.
    #[schemars(length(min = 1), extend("examples" = [["age1..."]]))]
    pub encrypt_to: Option<Vec<String>>,
    /// Keep the stack's CAs beside the backups, encrypted, so that clients keep their certificates through a recovery.
    /// Needs `encrypt_to`, whose private keys then give full access to etcd. Defaults to `false`.
    #[schemars(extend("default" = false))]
    pub include_cas: Option<bool>,
    /// Secret with the variables that give pods access to the bucket, such as AWS_ACCESS_KEY_ID and
    /// AWS_SECRET_ACCESS_KEY. If it also has a `ca.crt`, that CA is trusted too.
    pub secret: Option<String>,
    /// ServiceAccount of the pods that use the bucket, if the cloud gives it access (workload identity).
    pub service_account: Option<String>,
}

/// Objects for the Prometheus operator. If it is not installed, the plan says so and
/// leaves them out. For a dashboard of all stacks, import `deploy/grafana-dashboard.json`
/// into Grafana. The kube-prometheus-stack chart loads it from any ConfigMap with the
/// label `grafana_dashboard: "1"`.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct MonitoringSection {
    /// Whether to create a PodMonitor, which lets Prometheus find the members' metrics.
    /// Defaults to `false`.
    #[schemars(extend("default" = false))]
    pub pod_monitor: Option<bool>,
    /// Whether to create a PrometheusRule with alerts, for example if there is no quorum,
    /// a member is missing or the database is nearly full. Defaults to `false`.
    #[schemars(extend("default" = false))]
    pub rules: Option<bool>,
    /// Labels for the PodMonitor and the PrometheusRule, in addition to `stack.labels`. By default,
    /// kube-prometheus-stack ignores both unless their `release` label is the name of its Helm release.
    pub labels: Option<Texts>,
    /// Whether the series of the guard and the streamer get the `job` labels `stack-guard` and
    /// `stack-streamer`. Otherwise their job is `NAMESPACE/NAME-guard` or `NAMESPACE/NAME-streamer`, and if
    /// that contains `etcd`, the etcd alerts of kube-prometheus-stack take them for members.
    /// Defaults to `false`.
    #[schemars(extend("default" = false))]
    pub separate_job_labels: Option<bool>,
    /// Labels to add to every alert, such as `team`, so that Alertmanager can route it to the right people.
    pub alert_labels: Option<Texts>,
    /// The page that alerts link to, with the alert's name in lower case after `#`. Defaults to
    /// `docs/alerts.md` in the repository that released the tool. In a build from source, the default is only
    /// that relative path.
    pub runbook_url: Option<String>,
}

/// What happens to fields that another tool or user sets.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct OwnershipSection {
    /// Fields to take back each time another tool or user sets them.
    pub take: Option<Vec<FieldSection>>,
    /// Fields to leave to another tool or user, whatever their value.
    pub tolerate: Option<Vec<FieldSection>>,
    /// Finalizers that their controllers remove automatically. Any other finalizer on a member's pod or PVC
    /// blocks a plan that would delete that pod or PVC.
    pub finalizers: Option<Vec<String>>,
}

/// Names that the cluster had before this tool adopted it.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct InheritedSection {
    /// Headless Service that the members' addresses contain. Defaults to `NAME-peer`.
    pub peer_service: Option<String>,
    /// Service for clients. Defaults to the stack's name.
    pub client_service: Option<String>,
    /// Name of the claim template, which the name of every PVC begins with.
    /// Defaults to `data`.
    #[schemars(extend("default" = "data"))]
    pub claim: Option<String>,
    /// Data directory on each volume; `.` is the root of the volume. Defaults to `data`.
    #[schemars(extend("default" = "data"))]
    pub data_dir: Option<String>,
    /// Directory on each volume that holds the write-ahead log, if the cluster ran with `--wal-dir`. After a
    /// restore, the log is in the data directory.
    #[schemars(extend("examples" = ["wal"]))]
    pub wal_dir: Option<String>,
    /// Labels that the members' pods have, and no other pods. Services and the
    /// StatefulSet select by them.
    #[schemars(required)]
    pub labels: Option<Texts>,
    /// Where the password of etcd's user `root` is, as `SECRET/KEY`. Needed while you adopt
    /// a cluster that has auth enabled, and afterwards for as long as `tls.client.mode` is `off`.
    #[schemars(extend("examples" = ["cache-etcd/etcd-root-password"]))]
    pub root_password: Option<String>,
}

/// A field of an object and the manager that owns it, as shown in the plan.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct FieldSection {
    /// Kind and name of the object.
    #[schemars(required, extend("examples" = ["StatefulSet/orders"]))]
    pub object: Option<String>,
    /// Path of the field, including list keys.
    #[schemars(required, length(min = 1), extend("examples" = ["spec.replicas"]))]
    pub field: Option<String>,
    /// Name of the field manager.
    #[schemars(required, length(min = 1), extend("examples" = ["kubectl"]))]
    pub manager: Option<String>,
}
