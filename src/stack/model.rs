//! A checked stack, section by section. Nothing here reads a file.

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
    claim_metadata::ClaimMetadata,
    field::Owned,
    object::Named,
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
    /// Its place in the order of several stacks; last if `None`. No plan depends on it.
    #[serde(skip)]
    pub wave: Option<u16>,
    /// For the metadata of every object.
    pub labels: BTreeMap<String, String>,
    /// For the metadata of every object.
    pub annotations: BTreeMap<String, String>,
    /// How many voters, 1 to 7. With [`Stack::sizes`], the smallest one, until the stack is adjusted to a live
    /// cluster.
    pub members: u8,
    /// Whether all members are stopped, and keep their volumes.
    pub hibernate: bool,
    /// The etcd version.
    pub version: Version,
    /// Whether the file sets the version. A default never changes a running
    /// cluster.
    pub version_pinned: bool,
    /// The cluster's DNS domain, for certificate names.
    pub domain: String,
    /// The cluster token's fixed part; generated at bootstrap if `None`.
    pub token: Option<String>,
    /// What the members run.
    pub image: Image,
    /// The members' volumes.
    pub storage: Storage,
    /// Requests and limits of the etcd container.
    pub resources: Resources,
    /// Where etcd listens.
    pub ports: Ports,
    /// The client Service.
    pub service: Service,
    /// Certificates.
    pub tls: Tls,
    /// etcd's own users and roles; `None` if the file leaves them to others.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub auth: Option<Auth>,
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
    /// What is done to the members on a schedule.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub maintenance: Option<Maintenance>,
    /// Where snapshots are kept, and how often one is saved.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backup: Option<Backup>,
    /// What is repaired while nobody runs `apply`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub guard: Option<Guard>,
    /// What the Prometheus operator gets.
    #[serde(skip_serializing_if = "Monitoring::is_nothing")]
    pub monitoring: Monitoring,
    /// What happens to fields that another tool or user sets.
    pub ownership: Ownership,
    /// Names that the cluster had before this tool adopted it.
    #[serde(skip_serializing_if = "Inherited::is_nothing")]
    pub inherited: Inherited,
}

/// Who can connect to ports of the members, each as in the `from` of a NetworkPolicy: everyone
/// if `None`, nobody if empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Network {
    /// To the client port.
    pub clients: Option<Vec<Value>>,
    /// To the metrics port.
    pub metrics: Option<Vec<Value>>,
}

impl Network {
    /// The entry of `allow_clients` that admits every pod of a namespace, as TOML.
    pub(crate) fn entry_for(namespace: &str) -> String {
        format!("{{ namespaceSelector.matchLabels.\"kubernetes.io/metadata.name\" = \"{namespace}\" }}")
    }
}

/// What is done to the members on a schedule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Maintenance {
    /// When they are defragmented, as a cron expression in UTC.
    pub defragment: String,
    /// How many seconds that may take for each.
    pub timeout: u32,
}

/// Objects of the Prometheus operator.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Monitoring {
    /// Whether it collects the members' metrics.
    pub pod_monitor: bool,
    /// Whether there are alerts.
    pub rules: bool,
    /// Further labels of every alert.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub alert_labels: BTreeMap<String, String>,
    /// The page with a section for each alert, if it is not the manual's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub runbook_url: Option<String>,
    /// Labels by which Prometheus finds them.
    pub labels: BTreeMap<String, String>,
    /// Whether the `job` labels of the guard and the streamer leave out the namespace and the stack's name.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub separate_job_labels: bool,
}

impl Monitoring {
    /// Whether there are no such objects.
    pub fn is_nothing(&self) -> bool {
        *self == Monitoring::default()
    }
}

/// Names that a cluster had before this tool adopted it. They are part of addresses,
/// claims and volumes, and never change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Inherited {
    /// The headless Service; `NAME-peer` if `None`.
    pub peer_service: Option<String>,
    /// The Service for clients; the stack's name if `None`.
    pub client_service: Option<String>,
    /// The claim template.
    pub claim: String,
    /// The folder with the data on each volume; `data` if `None`.
    pub data_dir: Option<String>,
    /// The folder with the write-ahead log on each volume, if that is not in its usual place.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wal_dir: Option<String>,
    /// What all members' pods are selected by; our own labels if empty.
    pub labels: BTreeMap<String, String>,
    /// Where the password of `root` is, as `SECRET/KEY`, until members know the operator's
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
    /// Whether this tool bootstrapped the cluster.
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
    /// Finalizers that other programs remove by themselves.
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
    /// `sha256:...`, when pinned.
    pub digest: Option<String>,
    /// `Always`, `IfNotPresent` or `Never`.
    pub pull_policy: String,
    /// Names of image pull Secrets in the namespace.
    pub pull_secrets: Vec<String>,
}

/// Where each member keeps its data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Storage {
    /// On a volume, or in its pod.
    pub kind: StorageKind,
    /// How large.
    pub size: Quantity,
    /// The StorageClass: the cluster's default if `None`, no class if empty.
    pub class: Option<String>,
    /// `ReadWriteOnce` or `ReadWriteOncePod`.
    pub access_mode: String,
    /// The folder on each volume below which its member has a folder of its own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub folder: Option<String>,
    /// What happens to a member's claim when `members` is lowered. Only the plan
    /// uses this; it is not part of any object.
    pub on_scale_down: OnScaleDown,
    /// What happens to all claims when the stack is destroyed.
    pub on_destroy: OnScaleDown,
    /// The labels and annotations of every claim.
    #[serde(skip_serializing_if = "ClaimMetadata::is_empty")]
    pub metadata: ClaimMetadata,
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

/// What happens to the claims of removed members, or of a destroyed stack.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum OnScaleDown {
    /// They are kept with their data, and never reused automatically.
    Retain,
    /// They are deleted with their data, if apply is allowed to.
    Delete,
}

/// Requests and limits by resource name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Resources {
    /// What the scheduler reserves.
    pub requests: BTreeMap<String, Quantity>,
    /// The most that can be used.
    pub limits: BTreeMap<String, Quantity>,
    /// The memory limit by the default of earlier releases; `None` if the file sets one.
    #[serde(skip)]
    pub former_memory_limit: Option<Quantity>,
    /// How much of its node's disk a member requests for its data, unless `requests` says so. The
    /// tool's own pods do not request it.
    #[serde(skip)]
    pub disk_for_data: Option<Quantity>,
}

/// Container ports, all different.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Ports {
    /// gRPC for clients.
    pub client: u16,
    /// Raft.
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
    /// Where members tell clients to connect; to each member by its name if `None`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub advertised: Option<Advertised>,
}

/// How clients and members connect, and certificates.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Tls {
    /// What clients need to connect.
    pub clients: ClientTls,
    /// Whether clients can also connect without TLS, on the same port.
    pub accept_plain: bool,
    /// How members connect to each other.
    pub peers: PeerTls,
    /// Whether members look each other's addresses up in DNS, if the file says so.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub check_peer_addresses: Option<bool>,
    /// Additional names for the server certificate.
    pub server: ExtraNames,
    /// Additional names for the peer certificate.
    pub peer: ExtraNames,
    /// Additional names for every client certificate.
    pub client: ExtraNames,
    /// Days that an authority is valid.
    pub ca_days: u32,
    /// Days that a leaf is valid.
    pub leaf_days: u32,
    /// A leaf with fewer days left is renewed.
    pub renew_before_days: u32,
    /// Client certificates to issue.
    pub users: Vec<User>,
    /// The Secret with the authority for clients and servers; generated if `None`.
    pub authority: Option<String>,
    /// Certificates that another program issues.
    pub existing: Existing,
}

/// Certificates that another program issues.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Existing {
    /// What members present to clients.
    pub client: Option<Provided>,
    /// What members present to each other.
    pub peer: Option<Provided>,
    /// What this tool presents to members.
    pub operator: Option<Provided>,
    /// Whether the certificate for clients names the pods only with the cluster's domain.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub names_with_domain: bool,
}

/// A Secret that another program writes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Provided {
    /// Its name.
    pub secret: String,
    /// Its keys with the authorities, the certificate and the private key.
    pub keys: [String; 3],
    /// The ConfigMap or Secret whose `ca.crt` has the authorities instead.
    pub trust: Option<Named>,
}

/// What clients need to connect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ClientTls {
    /// A certificate.
    Mutual,
    /// TLS, but no certificate.
    Server,
    /// Nothing, and there is no TLS.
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
    /// Addresses.
    pub ip_addresses: BTreeSet<IpAddr>,
}

/// A client certificate to issue.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct User {
    /// Its name in the stack file. See [`User::common_name`].
    pub name: String,
    /// The Secret that holds it.
    pub secret: String,
    /// How its client tells etcd who it is.
    #[serde(skip_serializing_if = "Login::is_by_certificate")]
    pub login: Login,
    /// The Secret that its application mounts, if that also has the address and the password.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mounted: Option<crate::value::object::ObjectKey>,
    /// The Secret with its password, if the tool generates that.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub generated: Option<String>,
    /// Labels of the Secret that its application mounts.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub labels: BTreeMap<String, String>,
    /// Annotations of that Secret.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub annotations: BTreeMap<String, String>,
}

impl User {
    /// The user that etcd takes its client for, unless that logs in with a password.
    pub fn common_name(&self) -> Option<&str> {
        self.login.is_by_certificate().then_some(&self.name)
    }
}

/// How a client tells etcd who it is.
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
    /// A pod shares one if it must.
    Preferred,
    /// No rule.
    Off,
}

impl Spread {
    /// `whenUnsatisfiable` of the rule that spreads members over zones, if there is one.
    pub(crate) fn when_unsatisfiable(self) -> Option<&'static str> {
        match self {
            Spread::Required => Some("DoNotSchedule"),
            Spread::Preferred => Some("ScheduleAnyway"),
            Spread::Off => None,
        }
    }
}

/// Where pods can run. Values are Kubernetes' own shapes, in canonical JSON.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Placement {
    /// Whether each member gets its own node.
    pub nodes: Spread,
    /// Whether members are spread over zones.
    pub zones: Spread,
    /// Whether a node is added for a pod that fits on none.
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
    /// `spec.topologySpreadConstraints`, after the one that `zones` creates.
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
    /// Whether the platform assigns both instead.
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
    /// Failures in a row, one second apart, that are allowed during a start.
    pub startup_threshold: u32,
    /// Whether the file leaves that number out.
    #[serde(skip)]
    pub has_default_startup: bool,
}

impl Etcd {
    /// What members accept in one request.
    pub(crate) fn request_limits(&self) -> crate::value::source::RequestLimits {
        let set = self.extra_args.get("max-txn-ops").or_else(|| self.extra_env.get("ETCD_MAX_TXN_OPS"));
        let operations = set.and_then(|number| number.parse().ok()).unwrap_or(128);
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
    /// Never; the clients compact.
    Off,
}

impl Compaction {
    /// In words that follow "the stack".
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
    /// Whether the file leaves that number out.
    #[serde(skip)]
    pub has_default_snapshot_count: bool,
    /// `--max-wals`, if the tool sets it. It follows from other fields.
    #[serde(skip)]
    pub log_files: Option<u64>,
    /// `--max-request-bytes`.
    pub max_request: u64,
    /// `--log-level`.
    pub log_level: String,
    /// Compare data with peers before serving; adds 7 s per peer to each start.
    pub initial_corrupt_check: bool,
    /// Flags by name without dashes: known to the version, and none that the tool
    /// sets itself.
    pub extra_args: BTreeMap<String, String>,
    /// Environment variables, checked in the same way.
    pub extra_env: BTreeMap<String, String>,
}

impl Etcd {
    /// Whether the file sets an option whose name begins like this, as a flag or as a variable.
    pub(crate) fn has_extra(&self, start: &str) -> bool {
        let of_variables = self.extra_env.keys().filter_map(|name| flag_of_variable(name));
        self.extra_args.keys().cloned().chain(of_variables).any(|flag| flag.starts_with(start))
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
