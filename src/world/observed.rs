//! Plain data types for the observed state of a stack.
//!
//! [`Lookup`] and [`Fetched`] distinguish what is unknown from what does not exist. These types hold no Secret values,
//! only key names and the [`Facts`] of certificates.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::value::{
    access::SecretVersion,
    backup_problem::BackupProblem,
    certificate::{Ca, Facts, Handshake, Side, Usage},
    field::{self, Path},
    key_restore::{KeyChanges, NotCompared},
    kubernetes_cluster::KubernetesCluster,
    object::{Kind, Object, ObjectKey},
    recipient::PrivateKeyFacts,
    revocation::{ClientCertificate, ClientRecord},
    source::{SourceError, SourceState},
    version::Version,
};

pub(crate) mod ancestry;
pub mod audit;
mod dormant;
mod event;
mod evidence;
mod exit;
mod expansion;
mod failed_read;
pub mod guard;
mod identity_mismatch;
mod inventory;
mod jobs;
pub mod journal;
mod lookup;
mod members;
mod neighbours;
mod network;
mod placing;
mod pod;
mod pod_problem;
mod previous_owner;
mod prometheus;
mod pvc;
mod quota;
mod served;
mod snapshots;
pub mod stack_record;
mod stop_hook;
pub mod template_record;
mod volume_record;

pub use ancestry::{Ancestry, Destroy, LogGap};
pub use event::{Event, Eviction};
pub use evidence::{Clue, Evidence};
pub use exit::{FailedProbe, LastExit, ProbeKind};
pub use expansion::{ExpansionCause, ExpansionFailure};
pub use failed_read::{FailedRead, Tried, each_once, without_names};
pub use identity_mismatch::IdentityMismatch;
pub use inventory::Inventory;
pub use jobs::{FailedJob, Jobs};
pub use journal::DormantCluster;
pub use journal::{Journal, ResolvedIntent};
pub use lookup::{Fetched, Lookup};
pub use members::{Damage, EtcdState, Members};
pub use neighbours::Neighbours;
pub use network::{Network, Rejection};
pub use placing::{Budget, Node, Traits, Volume};
pub use pod::{ForeignPod, Pod, Revision};
pub use pod_problem::PodProblem;
pub use previous_owner::{GitOps, HelmRelease, PartOfRelease, PreviousOwner};
pub use prometheus::{Prometheus, Selection};
pub use pvc::{Pvc, StorageClass};
pub use quota::{Quota, Scope};
pub(crate) use served::Served;
pub use snapshots::{EMPTY_REVISION, Effort, FailedTest, KnownSnapshot, Snapshots};
pub use stop_hook::{Needs, StopHook};
pub(crate) use volume_record::VolumeRecord;

/// The Kubernetes cluster that was read.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Target {
    /// The kubeconfig context, or `in-cluster` for a service account. Only used for display and local checks,
    /// because two users can have different names for the same cluster.
    pub context: String,
    /// The UID of the namespace `kube-system`, which identifies the cluster.
    pub cluster_uid: Lookup<String>,
}

impl Target {
    /// Identifies the cluster for the marks of local snapshots. `None` if its UID could not be read.
    pub(crate) fn kubernetes_cluster(&self) -> Option<KubernetesCluster> {
        Some(KubernetesCluster::new(self.cluster_uid.found()?, &self.context))
    }
}

/// The state that is read before any dry run. A recording keeps only part of it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Live {
    /// The Kubernetes cluster that the state was read from.
    pub target: Target,
    /// The API server's minor version, such as `1.36`, if known.
    pub kubernetes: Option<String>,
    /// The live state of each desired object, whoever created it, and of each object that earlier runs applied.
    /// Secret values are omitted.
    pub objects: BTreeMap<ObjectKey, Lookup<Object>>,
    /// What each existing Secret contains.
    pub secrets: BTreeMap<ObjectKey, SecretFacts>,
    /// The Secrets with passwords of etcd's users, by name.
    pub passwords: BTreeMap<String, Lookup<Password>>,
    /// The pods with the stack's labels, sorted by name. A member's pod is included even if it has lost the labels.
    pub pods: Lookup<Vec<Pod>>,
    /// The current and past pod templates of the stack's StatefulSets, if we have permission to list them. Do not
    /// display them: values set by other tools may be secret.
    pub revisions: Fetched<Vec<Revision>>,
    /// The PVCs whose names the StatefulSet would use, sorted by name.
    pub pvcs: Lookup<Vec<Pvc>>,
    /// The StorageClasses of the cluster.
    pub storage_classes: Fetched<Vec<StorageClass>>,
    /// The nodes, if we are allowed to list them.
    pub nodes: Fetched<Vec<Node>>,
    /// Whether the API server serves Karpenter's API group. Only read if the nodes cannot be listed.
    pub karpenter_api: Fetched<()>,
    /// The PersistentVolumes of the members' StorageClass, or `Absent` if they are dynamically provisioned. Only
    /// read if members need new volumes.
    pub volumes: Fetched<Vec<Volume>>,
    /// The volumes that are known to be of the type `hostPath`, by name. They often have no node affinity.
    pub host_path_volumes: BTreeSet<String>,
    /// The provisioner of each PVC in the namespace that names one, by the PVC's name.
    pub provisioners: BTreeMap<String, String>,
    /// The quotas of the namespace, if we are allowed to list them.
    pub quotas: Fetched<Vec<Quota>>,
    /// Every permission that was checked, and whether we have it. Empty until they are checked.
    pub rights: Vec<Permission>,
    /// What earlier runs recorded.
    pub journal: Lookup<Journal>,
    /// The UID of the journal's ConfigMap, which marks the stack's backups. `None` if there is no journal, or if the
    /// UID is unknown.
    pub install_id: Option<String>,
    /// Whether this machine has the complete snapshot that the last run saved. Can also be true if the snapshot is in a
    /// bucket or on a PVC that could not be read.
    pub has_snapshot: bool,
    /// Whether the last run's snapshot was found.
    pub saved_snapshot: Fetched<()>,
    /// The stack's snapshots. Only listed if a restore may be needed.
    pub snapshots: Snapshots,
    /// The records beside the backups. Only read for a restore.
    pub records: Option<stack_record::Records>,
    /// The differences between the live keys and the keys to restore, if a comparison was requested.
    pub keys: Option<Result<KeyChanges, NotCompared>>,
    /// Events and log excerpts for each member that is not serving clients, by name.
    pub evidence: BTreeMap<String, Evidence>,
    /// Who holds the lock, or held it last without releasing it.
    pub lease: Lookup<LeaseHolder>,
    /// The guard's most recent pause, which may have expired.
    pub pause: Option<guard::Pause>,
    /// The pods whose cluster ID or member ID contradicts the journal, by name.
    pub identity_mismatches: BTreeMap<String, IdentityMismatch>,
    /// The state of a move's source cluster, if it was queried.
    pub source: Option<Result<SourceState, SourceError>>,
    /// The users and roles in the snapshot to restore, if the snapshot is a file.
    pub snapshot_auth: Option<crate::value::access::Auth>,
    /// Whether the PVC named by `backup.claim` exists.
    pub backup_pvc: Fetched<()>,
    /// The volume of the PVC in `backup.claim`. `Absent` if that PVC is missing or unbound.
    pub backup_volume: Fetched<Volume>,
    /// The private keys in the Secret in `backup.secret`.
    pub backup_keys: Fetched<PrivateKeyFacts>,
    /// The free space on each member's volume, or why it is unknown. Only read if the plan needs it.
    pub free_bytes: BTreeMap<String, Result<u64, String>>,
    /// The Secrets that applications mount or have mounted, or why they cannot be read.
    pub bound: BTreeMap<ObjectKey, Result<crate::value::binding::Bound, String>>,
    /// The problem that the last scheduled backup reported. Only read by `status`.
    pub backup_problem: Option<BackupProblem>,
    /// The Jobs of the stack's CronJobs. Only read by `status`.
    pub jobs: Jobs,
    /// The known gaps in the change log. Only read by `status`.
    pub log_gaps: Vec<LogGap>,
    /// Whether the guard has permission to list nodes and volumes.
    pub guard_view: guard::ClusterView,
    /// The problems that block the guard, according to the guard itself. `Absent` if no guard is running.
    pub guard_obstacles: Fetched<Vec<guard::Obstacle>>,
    /// The newest journal format that the running guard understands. Only read before a migration.
    pub guard_journal_format: Fetched<String>,
    /// The network path from the applications to the members.
    pub network: Network,
    /// The cluster's Prometheus objects.
    pub prometheuses: Fetched<Vec<Prometheus>>,
    /// The entries of the namespace's LimitRanges.
    pub limit_ranges: Fetched<Vec<serde_json::Value>>,
    /// The PodDisruptionBudgets of the namespace.
    pub budgets: Fetched<Vec<Budget>>,
    /// The previous tool's setup. `Absent` unless another tool has created the StatefulSet.
    pub previous_owner: Lookup<PreviousOwner>,
    /// The kinds that the stack uses but whose CRDs are not installed.
    pub unknown_kinds: BTreeSet<Kind>,
    /// The other objects in the namespace. Only read for `destroy`.
    pub neighbours: Fetched<Neighbours>,
    /// The other stacks in the namespace, each with the number of PVCs that hold its data.
    pub other_stacks: BTreeMap<String, usize>,
    /// The last run of each other stack that has pods or data. Only read for a new stack.
    pub runs_of_other_stacks: BTreeMap<String, journal::RunRecord>,
    /// The retained volumes whose PVC in this namespace was deleted. Only read if the stack may have been lost, and
    /// empty if volumes cannot be listed.
    pub released_volumes: Vec<Volume>,
}

impl Live {
    /// Whether the journal says that the current cluster was restored from a snapshot.
    pub fn is_restored(&self) -> bool {
        self.journal.found().is_some_and(Journal::is_restored)
    }

    /// Whether the journal exists in Kubernetes. A journal that was rebuilt after a deletion does not count. Such a
    /// journal has no run and no inventory.
    pub(crate) fn has_stored_journal(&self) -> bool {
        let is_stored =
            |journal: &Journal| journal.run.is_some() || journal.inventory.keys().next().is_some();
        self.journal.found().is_some_and(is_stored)
    }

    /// Whether the journal or the lock exists in Kubernetes.
    pub(crate) fn has_journal_or_lock(&self) -> bool {
        self.has_stored_journal() || self.lease.found().is_some()
    }

    /// Returns why the last run's snapshot is not known to exist in its bucket or on its PVC. Returns `None` if the
    /// snapshot is known either to exist or to be gone.
    pub fn why_snapshot_is_unconfirmed(&self) -> Option<&str> {
        match &self.saved_snapshot {
            Fetched::NotRead => Some("its store was not read"),
            read => read.failure(),
        }
    }

    /// The etcd version that an unfinished upgrade or downgrade began with: [`Journal::from_version`].
    pub fn version_before(&self) -> Option<Version> {
        self.journal.found()?.from_version.as_deref()?.parse().ok()
    }

    /// Returns the last test of the backup, if it has failed.
    pub fn failed_backup_test(&self) -> Option<&FailedTest> {
        self.journal.found()?.failed_backup_test.as_ref()
    }

    /// Returns the holder of the lock. `None` if the lock is free, has expired or could not be read.
    pub(crate) fn lock_holder(&self, now: Timestamp) -> Option<&LeaseHolder> {
        self.lease.found().filter(|holder| holder.holds_lock_at(now))
    }

    /// Returns the guard's pause, unless it has expired.
    pub fn paused(&self, now: Timestamp) -> Option<&guard::Pause> {
        self.pause.as_ref().filter(|pause| pause.until > now)
    }

    /// The live object, if it was found.
    pub fn object(&self, key: &ObjectKey) -> Option<&Object> {
        self.objects.get(key).and_then(Lookup::found)
    }

    /// The pod with this name, if pods could be read.
    pub fn pod(&self, name: &str) -> Option<&Pod> {
        self.pods.found()?.iter().find(|pod| pod.name == name)
    }

    /// The PVC with this name, if PVCs could be read.
    pub fn pvc(&self, name: &str) -> Option<&Pvc> {
        self.pvcs.found()?.iter().find(|pvc| pvc.name == name)
    }
}

/// What a Secret contains, without its values.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecretFacts {
    /// The Secret's key names.
    pub keys: BTreeSet<String>,
    /// The certificate under `tls.crt`, or why it cannot be read.
    pub certificate: Option<Result<Facts, String>>,
    /// The CAs under `ca.crt`, newest first.
    #[serde(default)]
    pub trusts: Vec<Ca>,
    /// The CA under `next.crt`, which is about to replace the CA under `tls.crt`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<Ca>,
    /// In the client CA's Secret, the record of its client certificates, or why that record cannot be read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clients: Option<Result<ClientRecord, String>>,
}

impl SecretFacts {
    /// Returns the certificate under `tls.crt`, or `None` if it is missing or cannot be parsed.
    pub(crate) fn readable_certificate(&self) -> Option<&Facts> {
        self.certificate.as_ref()?.as_ref().ok()
    }

    /// Returns the record of client certificates, if there is one that can be read.
    pub fn client_record(&self) -> Option<&ClientRecord> {
        self.clients.as_ref()?.as_ref().ok()
    }

    /// Returns the public key hash of the CA in this Secret, followed during a rotation by that of its successor.
    pub fn ca_keys(&self) -> impl Iterator<Item = &str> {
        let current = self.certificate.iter().flatten().map(|facts| facts.key_sha256.as_str());
        current.chain(self.next.iter().map(|next| next.key_sha256.as_str()))
    }

    /// Whether this Secret holds the CA with this public key hash, as its current CA or as the next one.
    pub fn holds_ca(&self, key_sha256: &str) -> bool {
        self.ca_keys().any(|key| key == key_sha256)
    }

    /// Returns `facts`, the certificate in `secret`, as a new entry for this CA's record. Returns `None` unless it is a
    /// client certificate that this CA has signed and not recorded, and that no other program has written.
    pub fn unrecorded_client(&self, secret: &Object, facts: &Facts) -> Option<ClientCertificate> {
        let certificate = ClientCertificate::issued(&secret.key.name, facts)?;
        let path = Path::of(&["data", "tls.crt"]);
        if field::owners(&secret.body).iter().any(|owner| !owner.is_us() && owner.fields.contains(&path)) {
            return None;
        }
        let is_recorded =
            self.client_record().is_some_and(|record| record.find(&certificate.serial).is_some());
        (facts.usage == Usage::Client && self.holds_ca(&certificate.signed_by) && !is_recorded)
            .then_some(ClientCertificate { was_unrecorded: true, ..certificate })
    }
}

/// A Secret that holds an etcd user's password.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Password {
    /// The version of the Secret that was read.
    pub secret: SecretVersion,
    /// Whether the Secret contains a password.
    pub is_set: bool,
    /// Whether the password is longer than [`Password::LONGEST`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_too_long: bool,
}

impl Password {
    /// The maximum password length in bytes. The limit comes from bcrypt, which etcd uses to hash passwords.
    pub const LONGEST: usize = 72;
}

/// The result of checking one Kubernetes permission.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Permission {
    /// `get`, `patch`, ...
    pub verb: String,
    /// API group; empty for the core group.
    pub group: String,
    /// The plural name of the resource, with its subresource: `pods/portforward`.
    pub resource: String,
    /// The namespace; `None` for the whole cluster.
    pub namespace: Option<String>,
    /// Whether the permission is granted.
    pub allowed: bool,
}

/// Who holds the lock.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseHolder {
    /// The identity of the run that holds the lock.
    pub identity: String,
    /// When the lock expires unless it is renewed.
    pub until: Timestamp,
}

impl LeaseHolder {
    /// Whether the run still holds the lock, which expires unless it is renewed.
    pub(crate) fn holds_lock_at(&self, now: Timestamp) -> bool {
        self.until > now
    }
}

/// The result of a server-side dry run for one object.
#[derive(Clone, Debug, PartialEq)]
pub enum DryRun {
    /// The server would accept the object.
    Accepted {
        /// The object that would be stored, without Secret values.
        object: Object,
        /// The `Warning` headers from admission control.
        warnings: Vec<String>,
    },
    /// Another manager owns fields that the apply would change.
    Conflict {
        /// The conflicting fields.
        conflicts: Vec<Conflict>,
        /// The dry-run result when all conflicting fields are taken.
        forced: Box<DryRun>,
    },
    /// A pod or PVC with that name already exists.
    Exists,
    /// The server would reject the object.
    Rejected {
        /// The server's reason.
        message: String,
        /// The fields named in the rejection, if any.
        fields: Vec<String>,
    },
    /// The namespace does not exist yet, so a dry run is not possible.
    NamespaceMissing,
    /// The request failed, so the result is unknown.
    Failed(String),
}

impl DryRun {
    /// The API server's message, if it would reject the object.
    pub(crate) fn rejection(&self) -> Option<&str> {
        match self {
            DryRun::Rejected { message, .. } => Some(message),
            _ => None,
        }
    }

    /// The object that would be stored if all foreign fields were taken.
    pub fn stored(&self) -> Option<&Object> {
        match self {
            DryRun::Accepted { object, .. } => Some(object),
            DryRun::Conflict { forced, .. } => forced.stored(),
            _ => None,
        }
    }
}

/// A field that another manager owns with a different value.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct Conflict {
    /// The field, without the leading dot.
    pub field: String,
    /// The manager's name.
    pub manager: String,
}

/// Everything that a plan is based on.
#[derive(Clone, Debug, PartialEq)]
pub struct Observed {
    /// The state that was read before the dry runs.
    pub live: Live,
    /// The dry-run result for each object. For a member's missing pod, the entry instead holds the response that the
    /// StatefulSet controller got when it last tried to create the pod.
    pub dry_runs: BTreeMap<ObjectKey, DryRun>,
    /// What etcd reports.
    pub members: Members,
    /// The results of TLS handshakes with running members, by pod name.
    pub handshakes: Handshakes,
}

impl Observed {
    /// Returns the CAs whose client certificates a running member accepts, or `None` if no member requests a
    /// client certificate.
    pub fn client_cas(&self) -> Option<&[String]> {
        self.handshakes.values().find_map(|by_side| by_side.get(&Side::Client)?.accepts.as_deref())
    }
}

/// The results of TLS handshakes with running members, by pod name and port. Unresponsive ports are omitted.
pub type Handshakes = BTreeMap<String, BTreeMap<Side, Handshake>>;
