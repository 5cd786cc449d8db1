//! The validated form of a stack file, with defaults filled in.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Advertised, Backup, Guard};
use crate::value::{
    access::Auth,
    field::Owned,
    object::Named,
    pvc_metadata::PvcMetadata,
    quantity::Quantity,
    version::{Version, flag_of_variable},
};

/// One etcd cluster, as its stack file describes it.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Stack {
    /// The stack's name, which all objects are named after.
    pub name: String,
    /// The namespace of all objects.
    pub namespace: String,
    /// Whether the namespace may be created.
    pub create_namespace: bool,
    /// The kubeconfig context that must be used; any if `None`.
    pub context: Option<String>,
    /// The rollout order when several stacks are applied together; last if `None`. Does not affect the plan.
    #[serde(skip)]
    pub wave: Option<u16>,
    /// Labels for the stack's objects, except pods, PVCs, the journal and the lock.
    pub labels: BTreeMap<String, String>,
    /// Annotations for the same objects as `labels`.
    pub annotations: BTreeMap<String, String>,
    /// The number of voting members, 1 to 7. If [`Stack::sizes`] allows several sizes, this starts as the smallest size
    /// and is later adjusted to the running cluster.
    pub members: u8,
    /// Whether all members should be stopped. Their volumes are kept.
    pub hibernate: bool,
    /// The etcd version.
    pub version: Version,
    /// Whether the file sets the version. If not, a running cluster keeps its current version.
    pub version_pinned: bool,
    /// The cluster's DNS domain, for certificate names.
    pub domain: String,
    /// The value of `cluster.token`. If `None`, a token is generated at bootstrap.
    pub token: Option<String>,
    /// The members' container image.
    pub image: Image,
    /// The members' volumes.
    pub storage: Storage,
    /// Requests and limits of the etcd container.
    pub resources: Resources,
    /// The ports that etcd listens on.
    pub ports: Ports,
    /// The client Service.
    pub service: Service,
    /// TLS modes and certificates.
    pub tls: Tls,
    /// etcd's users and roles. `None` means that the tool does not manage them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub auth: Option<Auth>,
    /// Whether the file says `auth.enabled = false`, as opposed to leaving the key out. That counts as consent to
    /// disabling auth. Like an allowance, it is not part of the digest.
    #[serde(skip)]
    pub disables_auth: bool,
    /// Where the members' pods can run.
    pub placement: Placement,
    /// Other settings of the pod.
    pub pod: Pod,
    /// Kubelet probes.
    pub probes: Probes,
    /// etcd's own options.
    pub etcd: Etcd,
    /// How many members can be evicted at once.
    pub budget: Budget,
    /// Who can connect to the members; everyone if `None`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub network: Option<Network>,
    /// Scheduled defragmentation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub maintenance: Option<Maintenance>,
    /// Where snapshots are kept, and how often one is saved.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backup: Option<Backup>,
    /// The guard, a pod that repairs the cluster between runs of `apply`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub guard: Option<Guard>,
    /// The objects to create for the Prometheus operator.
    #[serde(skip_serializing_if = "Monitoring::is_nothing")]
    pub monitoring: Monitoring,
    /// What happens to fields that another tool or user sets.
    pub ownership: Ownership,
    /// Names that the cluster had before this tool adopted it.
    #[serde(skip_serializing_if = "Inherited::is_nothing")]
    pub inherited: Inherited,
}

/// The NetworkPolicy settings. Each list has the format of an ingress rule's `from`, except that `None` allows
/// everyone and an empty list allows nobody.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Network {
    /// Who can connect to the client port.
    pub clients: Option<Vec<Value>>,
    /// Who can connect to the metrics port.
    pub metrics: Option<Vec<Value>>,
}

impl Network {
    /// Returns the TOML for an `allow_clients` entry that admits every pod in a namespace.
    pub(crate) fn allow_namespace_entry(namespace: &str) -> String {
        format!("{{ namespaceSelector.matchLabels.\"kubernetes.io/metadata.name\" = \"{namespace}\" }}")
    }
}

/// Settings for scheduled defragmentation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Maintenance {
    /// When to defragment the members, as a cron expression in UTC.
    pub defragment: String,
    /// The time limit for defragmenting one member, in seconds.
    pub timeout: u32,
}

/// The objects to create for the Prometheus operator.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Monitoring {
    /// Whether to create a PodMonitor that scrapes the members.
    pub pod_monitor: bool,
    /// Whether to create a PrometheusRule with alerts.
    pub rules: bool,
    /// Additional labels for every alert.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub alert_labels: BTreeMap<String, String>,
    /// The runbook that alerts link to. `None` links to the tool's manual.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub runbook_url: Option<String>,
    /// The labels that Prometheus uses to select the monitoring objects.
    pub labels: BTreeMap<String, String>,
    /// Whether the `job` labels of the guard and the streamer leave out the namespace and the stack's name.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub separate_job_labels: bool,
}

impl Monitoring {
    /// Returns true if all settings have their defaults, so no monitoring objects are created.
    pub fn is_nothing(&self) -> bool {
        *self == Monitoring::default()
    }
}

/// Names that a cluster had before this tool adopted it. They cannot change, because they are part of member
/// URLs, PVC names and paths on the volumes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Inherited {
    /// The headless Service; `NAME-peer` if `None`.
    pub peer_service: Option<String>,
    /// The Service for clients; the stack's name if `None`.
    pub client_service: Option<String>,
    /// The name of the StatefulSet's volume claim template.
    pub claim: String,
    /// The data directory on each volume; `data` if `None`.
    pub data_dir: Option<String>,
    /// The write-ahead log directory on each volume, if it differs from etcd's default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wal_dir: Option<String>,
    /// The labels that select the members' pods. If empty, the tool's own labels are used.
    pub labels: BTreeMap<String, String>,
    /// The location of the `root` password, as `SECRET/KEY`. Needed until the members accept the admin
    /// certificate.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub root_password: Option<String>,
}

impl Default for Inherited {
    fn default() -> Self {
        Inherited {
            peer_service: None,
            client_service: None,
            claim: "data".to_owned(),
            data_dir: None,
            wal_dir: None,
            labels: BTreeMap::new(),
            root_password: None,
        }
    }
}

impl Inherited {
    /// Returns true if no names are inherited, as for a cluster that this tool bootstrapped.
    pub fn is_nothing(&self) -> bool {
        *self == Inherited::default()
    }
}

/// What happens to fields that another tool or user sets.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Ownership {
    /// Fields that are taken back.
    pub take: BTreeSet<Owned>,
    /// Fields that are left alone.
    pub tolerate: BTreeSet<Owned>,
    /// Finalizers that do not block a plan, because their controllers remove them automatically.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub finalizers: BTreeSet<String>,
}

/// The container image.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Image {
    /// Registry and path, without tag.
    pub repository: String,
    /// The tag; `v<version>` unless pinned.
    pub tag: String,
    /// Whether the file sets `image.tag`. The tag then does not follow `cluster.version`.
    #[serde(skip)]
    pub has_own_tag: bool,
    /// `sha256:...`, when pinned.
    pub digest: Option<String>,
    /// `Always`, `IfNotPresent` or `Never`.
    pub pull_policy: String,
    /// Names of image pull Secrets in the namespace.
    pub pull_secrets: Vec<String>,
}

impl Image {
    /// Describes the edit of the stack file that makes the members run `version`.
    pub fn describe_edit_to(&self, version: Version) -> String {
        let image_keys = match (self.has_own_tag, self.digest.is_some()) {
            (false, false) => return format!("set `cluster.version` to \"{version}\""),
            (true, false) => "`image.tag`",
            (false, true) => "`image.digest`",
            (true, true) => "`image.tag` and `image.digest`",
        };
        format!("set `cluster.version` to \"{version}\", and point {image_keys} to that release")
    }
}

/// Where each member keeps its data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Storage {
    /// Whether the data is on a PVC, in memory or on the node's disk.
    pub kind: StorageKind,
    /// The storage capacity of each member.
    pub size: Quantity,
    /// The StorageClass: the cluster's default if `None`, no class if empty.
    pub class: Option<String>,
    /// `ReadWriteOnce` or `ReadWriteOncePod`.
    pub access_mode: String,
    /// The value of `cluster.data_folder`. Each member keeps its data under `FOLDER/POD` on its volume.
    #[serde(rename = "folder", skip_serializing_if = "Option::is_none")]
    pub data_dir_prefix: Option<String>,
    /// What happens to a member's PVC when `members` is lowered. This only affects the plan, not any object.
    pub on_scale_down: OnScaleDown,
    /// What happens to the PVCs when the stack is destroyed.
    pub on_destroy: OnScaleDown,
    /// The labels and annotations of every PVC.
    #[serde(skip_serializing_if = "PvcMetadata::is_empty")]
    pub metadata: PvcMetadata,
}

/// What holds a member's data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum StorageKind {
    /// A PersistentVolumeClaim, which outlives the pod.
    #[default]
    Volume,
    /// The pod's memory.
    Memory,
    /// The disk of the pod's node.
    Node,
}

/// What happens to the PVCs of removed members, or of a destroyed stack.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum OnScaleDown {
    /// The PVCs are kept with their data, and never reused automatically.
    Retain,
    /// The PVCs and their data are deleted, if the run is allowed to delete them.
    Delete,
}

/// Requests and limits by resource name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Resources {
    /// What the scheduler reserves.
    pub requests: BTreeMap<String, Quantity>,
    /// The most that a member can use.
    pub limits: BTreeMap<String, Quantity>,
    /// The default memory limit of earlier releases. `None` if the file sets or disables the limit.
    #[serde(skip)]
    pub former_memory_limit: Option<Quantity>,
    /// The default `ephemeral-storage` request of a member that keeps its data on the node's disk. Not used if the file
    /// sets that request. It is separate from `requests` because the tool's own pods do not need the space.
    #[serde(skip)]
    pub disk_for_data: Option<Quantity>,
}

/// Container ports, all different.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Ports {
    /// gRPC for clients.
    pub client: u16,
    /// Raft traffic between members.
    pub peer: u16,
    /// Metrics and health, plain HTTP.
    pub metrics: u16,
}

/// The client Service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Service {
    /// `ClusterIP`, `NodePort` or `LoadBalancer`.
    pub kind: String,
    /// The node port for clients; Kubernetes chooses one if `None`.
    pub node_port: Option<u16>,
    /// Annotations for this Service only.
    pub annotations: BTreeMap<String, String>,
    /// `spec.loadBalancerClass`.
    pub load_balancer_class: Option<String>,
    /// CIDR blocks that a load balancer accepts clients from; all if empty.
    pub source_ranges: Vec<String>,
    /// `spec.ipFamilyPolicy`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ip_family_policy: Option<String>,
    /// The client address that all members advertise. If `None`, each member advertises its own DNS name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub advertised: Option<Advertised>,
}

/// TLS modes and certificate settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Tls {
    /// What clients need to connect.
    pub clients: ClientTls,
    /// Whether clients can also connect without TLS, on the same port.
    pub accept_plain: bool,
    /// How members connect to each other.
    pub peers: PeerTls,
    /// Whether members verify a peer's address against the names in its certificate. `None` if the file does
    /// not set `tls.peer.check_addresses`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub check_peer_addresses: Option<bool>,
    /// Additional names for the server certificate.
    pub server: ExtraNames,
    /// Additional names for the peer certificate.
    pub peer: ExtraNames,
    /// Additional names for every client certificate.
    pub client: ExtraNames,
    /// The validity of a CA certificate, in days.
    pub ca_days: u32,
    /// The validity of a leaf certificate, in days, unless the certificate ends with its CA. It always determines when
    /// a CA is renewed.
    pub leaf_days: u32,
    /// Whether the file omits `leaf_days`.
    #[serde(skip)]
    pub has_default_leaf_days: bool,
    /// Leaf certificates are renewed when they have fewer than this many days left.
    pub renew_before_days: u32,
    /// Client certificates to issue.
    pub users: Vec<User>,
    /// The Secret with the CA for client and server certificates. If `None`, the tool generates a CA.
    #[serde(rename = "authority")]
    pub ca: Option<String>,
    /// Externally issued certificates.
    pub existing: Existing,
}

/// Certificates that are issued externally, for example by cert-manager.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Existing {
    /// The server certificate, which members present to clients.
    pub client: Option<Provided>,
    /// The peer certificate, which members present to each other.
    pub peer: Option<Provided>,
    /// The admin certificate, which this tool presents to members.
    pub operator: Option<Provided>,
    /// Whether the server certificate only has fully qualified pod names, which end in the cluster domain.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub names_with_domain: bool,
}

/// A Secret with an externally issued certificate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Provided {
    /// The name of the Secret.
    pub secret: String,
    /// The Secret's keys for the CA bundle, the certificate and the private key, in that order.
    pub keys: [String; 3],
    /// If set, the CA bundle is read from `ca.crt` in this ConfigMap or Secret instead.
    pub trust: Option<Named>,
}

/// What clients need to connect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ClientTls {
    /// TLS with a client certificate.
    Mutual,
    /// TLS without a client certificate.
    Server,
    /// No TLS.
    Off,
}

/// How members connect to each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum PeerTls {
    /// With certificates on both sides.
    Mutual,
    /// Without TLS.
    Off,
}

/// Names in a certificate, in addition to those that the tool sets.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ExtraNames {
    /// DNS names.
    pub dns_names: BTreeSet<String>,
    /// IP addresses.
    pub ip_addresses: BTreeSet<IpAddr>,
}

/// A client certificate to issue.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct User {
    /// The user's name in the stack file. See [`User::common_name`].
    pub name: String,
    /// The Secret in the stack's namespace that holds the certificate.
    pub secret: String,
    /// How the client authenticates to etcd.
    #[serde(skip_serializing_if = "Login::is_by_certificate")]
    pub login: Login,
    /// The Secret that the application mounts, if the file sets the user's `namespace`. Besides the
    /// certificate, it contains etcd's address and any password.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mounted: Option<crate::value::object::ObjectKey>,
    /// The Secret with the user's password, if the tool generates the password.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub generated: Option<String>,
    /// Labels for the Secret that the application mounts.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub labels: BTreeMap<String, String>,
    /// Annotations for the Secret that the application mounts.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub annotations: BTreeMap<String, String>,
}

impl User {
    /// Returns the certificate's common name, which etcd uses as the user name, or `None` for a password login.
    pub fn common_name(&self) -> Option<&str> {
        self.login.is_by_certificate().then_some(&self.name)
    }
}

/// How a client authenticates to etcd.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Login {
    /// By the common name of its certificate.
    #[default]
    Certificate,
    /// By a name and a password. Its certificate has no common name.
    Password,
}

impl Login {
    fn is_by_certificate(&self) -> bool {
        *self == Login::Certificate
    }
}

/// How strictly members are kept apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Spread {
    /// A pod waits rather than share a node or zone.
    Required,
    /// A pod shares a node or zone if it must.
    Preferred,
    /// No rule.
    Off,
}

impl Spread {
    /// Returns `whenUnsatisfiable` for the zone spread constraint, or `None` if there is no constraint.
    pub(crate) fn when_unsatisfiable(self) -> Option<&'static str> {
        match self {
            Spread::Required => Some("DoNotSchedule"),
            Spread::Preferred => Some("ScheduleAnyway"),
            Spread::Off => None,
        }
    }
}

/// Where pods can run. Each `Value` is the corresponding Kubernetes type in canonical JSON.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Placement {
    /// Whether each member gets its own node.
    pub nodes: Spread,
    /// Whether members are spread over zones.
    pub zones: Spread,
    /// Whether an autoscaler adds nodes for unschedulable pods.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub autoscaler: bool,
    /// `spec.nodeSelector`.
    pub node_selector: BTreeMap<String, String>,
    /// `spec.tolerations`.
    pub tolerations: Vec<Value>,
    /// `spec.affinity`, which replaces the rule that `nodes` creates.
    pub affinity: Option<Value>,
    /// `spec.priorityClassName`.
    pub priority_class: Option<String>,
    /// Entries for `spec.topologySpreadConstraints`. They follow the constraint that `zones` creates.
    pub topology_spread: Vec<Value>,
}

/// Other settings of the pod.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Pod {
    /// Labels for the pods only.
    pub labels: BTreeMap<String, String>,
    /// Annotations for the pods only.
    pub annotations: BTreeMap<String, String>,
    /// Whether a service mesh may add its sidecar to the tool's own pods.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub sidecars_in_jobs: bool,
    /// `spec.serviceAccountName`; the namespace's default if `None`.
    pub service_account: Option<String>,
    /// User and group ID of the process.
    pub run_as_user: i64,
    /// Whether the stack file sets `run_as_user`, even if only to the default.
    #[serde(skip)]
    pub is_user_explicit: bool,
    /// Group ID that owns the volume.
    pub fs_group: i64,
    /// Whether the platform assigns the user and group IDs, instead of `run_as_user` and `fs_group`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub platform_ids: bool,
    /// Seconds from SIGTERM to SIGKILL.
    pub termination_grace: u32,
    /// `spec.volumes`, in addition to ours.
    pub extra_volumes: Vec<Value>,
    /// `volumeMounts` of the etcd container, in addition to ours.
    pub extra_volume_mounts: Vec<Value>,
}

/// Kubelet probes, on `/livez` and `/readyz`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Probes {
    /// Whether a member that stops responding is restarted.
    pub liveness: bool,
    /// Failures in a row before a restart.
    pub liveness_threshold: u32,
    /// Failures in a row before a member is removed from the client Service.
    pub readiness_threshold: u32,
    /// How many checks in a row can fail while a member starts. Checks are one second apart.
    pub startup_threshold: u32,
    /// Whether the file omits `startup_threshold`.
    #[serde(skip)]
    pub has_default_startup: bool,
}

impl Etcd {
    /// Returns the limits on the size of a request and the number of operations in a transaction.
    pub(crate) fn request_limits(&self) -> crate::value::source::RequestLimits {
        let configured =
            self.extra_args.get("max-txn-ops").or_else(|| self.extra_env.get("ETCD_MAX_TXN_OPS"));
        let operations = configured.and_then(|number| number.parse().ok()).unwrap_or(128);
        crate::value::source::RequestLimits { bytes: self.max_request, operations }
    }
}

/// When old revisions are compacted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Compaction {
    /// Keep this many seconds of history.
    Periodic(u32),
    /// Keep this many revisions.
    Revisions(u32),
    /// No automatic compaction. Clients have to compact the history themselves.
    Off,
}

impl Compaction {
    /// Describes the setting, to complete a sentence that starts with "the stack".
    pub(crate) fn describe(self) -> String {
        match self {
            Compaction::Periodic(seconds) => format!("keeps {seconds} s of history"),
            Compaction::Revisions(revisions) => format!("keeps {revisions} revisions of history"),
            Compaction::Off => "never compacts its history".to_owned(),
        }
    }
}

/// etcd's own options, in its own units.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Etcd {
    /// `--quota-backend-bytes`.
    pub quota: u64,
    /// `--auto-compaction-*`.
    pub auto_compaction: Compaction,
    /// `--heartbeat-interval`, milliseconds.
    pub heartbeat: u32,
    /// `--election-timeout`, milliseconds.
    pub election_timeout: u32,
    /// `--snapshot-count`, entries.
    pub snapshot_count: u64,
    /// Whether the file omits `snapshot_count`.
    #[serde(skip)]
    pub has_default_snapshot_count: bool,
    /// `--max-wals`, if the tool sets it. Derived from the quota and the storage size.
    #[serde(skip)]
    pub log_files: Option<u64>,
    /// `--max-request-bytes`.
    pub max_request: u64,
    /// `--log-level`.
    pub log_level: String,
    /// Whether a member compares its data with its peers before serving clients. Adds 7 s per peer to each start.
    pub initial_corrupt_check: bool,
    /// Additional flags, without the leading dashes. All exist in this etcd version, and none is reserved.
    pub extra_args: BTreeMap<String, String>,
    /// Additional environment variables. Those that set an etcd option are validated like `extra_args`.
    pub extra_env: BTreeMap<String, String>,
}

impl Etcd {
    /// Returns true if `extra_args` or `extra_env` sets an option whose flag name has this prefix.
    pub(crate) fn has_extra_option_with_prefix(&self, prefix: &str) -> bool {
        let env_flags = self.extra_env.keys().filter_map(|name| flag_of_variable(name));
        self.extra_args.keys().cloned().chain(env_flags).any(|flag| flag.starts_with(prefix))
    }
}

/// The PodDisruptionBudget.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Budget {
    /// `minAvailable` is the quorum.
    Quorum,
    /// No budget.
    Off,
}
