//! The observed state, as data only.
//!
//! A failed read is never the same value as "does not exist": see [`Lookup`].
//! There are no values of Secrets here, only the names of their keys and the
//! [`Facts`] of their certificates.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::value::{
    access::SecretVersion,
    certificate::{Authority, Facts, Handshake, Side},
    object::{Kind, Object, ObjectKey},
    put_back::{KeyChanges, NotCompared},
    version::Version,
};

pub(crate) mod ancestry;
mod claim;
mod dormant;
mod event;
mod evidence;
mod former;
pub mod guard;
mod inventory;
pub mod journal;
mod members;
mod mixup;
mod neighbours;
mod network;
mod placing;
mod pod;
mod prometheus;
mod quota;
mod served;
mod snapshots;
mod stop_hook;
mod trouble;
mod unread;
mod volume_record;

pub use ancestry::Ancestry;
pub use claim::{Claim, StorageClass};
pub use event::{Event, Eviction};
pub use evidence::{Clue, Evidence};
pub use former::{Former, GitOps, HelmRelease, PartOfRelease};
pub use inventory::Inventory;
pub use journal::DormantCluster;
pub use journal::{Intended, Journal};
pub use members::{EtcdReading, Members};
pub use mixup::Mixup;
pub use neighbours::Neighbours;
pub use network::{Network, Rejection};
pub use placing::{Node, Traits, Volume};
pub use pod::{ForeignPod, Pod, Revision};
pub use prometheus::{Prometheus, Selection};
pub use quota::{Quota, Scope};
pub(crate) use served::Served;
pub use snapshots::{EMPTY_REVISION, FailedTest, KnownSnapshot, Snapshots};
pub use stop_hook::{Needs, StopHook};
pub use trouble::Trouble;
pub use unread::{Tried, Unread, each_once, without_names};
pub(crate) use volume_record::VolumeRecord;

/// The answer to "does it exist?".
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Lookup<T> {
    /// Yes.
    Found(T),
    /// The server says that it does not.
    Absent,
    /// Unknown, with the reason for a person to read.
    Failed(String),
}

impl<T> Lookup<T> {
    /// The value, if it was found.
    pub fn found(&self) -> Option<&T> {
        match self {
            Lookup::Found(value) => Some(value),
            Lookup::Absent | Lookup::Failed(_) => None,
        }
    }

    /// Whether the server said that it does not exist.
    pub fn is_absent(&self) -> bool {
        matches!(self, Lookup::Absent)
    }

    /// The same answer about something that is made of the value.
    pub fn map<U>(self, make: impl FnOnce(T) -> U) -> Lookup<U> {
        match self {
            Lookup::Found(value) => Lookup::Found(make(value)),
            Lookup::Absent => Lookup::Absent,
            Lookup::Failed(reason) => Lookup::Failed(reason),
        }
    }
}

/// The cluster that was read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Target {
    /// The kubeconfig context; `in-cluster` for a service account. Only for
    /// display and the local check: two people can have different names for the
    /// same cluster.
    pub context: String,
    /// The UID of the namespace `kube-system`, which identifies the cluster.
    pub cluster_uid: Lookup<String>,
}

/// Everything that was read before any dry-run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Live {
    /// Where it was read.
    pub target: Target,
    /// The API server's minor version, such as `1.36`, if known.
    pub kubernetes: Option<String>,
    /// The live state of each desired object, whoever created it, and of each
    /// object that earlier runs applied. Secrets without values.
    pub objects: BTreeMap<ObjectKey, Lookup<Object>>,
    /// What each existing Secret contains.
    pub secrets: BTreeMap<ObjectKey, SecretFacts>,
    /// The Secrets with passwords of etcd's users, by name.
    pub passwords: BTreeMap<String, Lookup<Password>>,
    /// Pods with the stack's labels, and members' pods that have lost them, sorted by name.
    pub pods: Lookup<Vec<Pod>>,
    /// The pod templates that StatefulSets of the stack have had, if we are
    /// allowed to list them. Not for display: values that other tools set may be
    /// secret.
    pub revisions: Lookup<Vec<Revision>>,
    /// Claims whose names the StatefulSet would use, sorted by name.
    pub claims: Lookup<Vec<Claim>>,
    /// The StorageClasses of the cluster.
    pub storage_classes: Lookup<Vec<StorageClass>>,
    /// The nodes, if we are allowed to list them.
    pub nodes: Lookup<Vec<Node>>,
    /// The volumes of the members' class; absent if they are created on demand.
    /// Only read if members need new ones.
    pub volumes: Lookup<Vec<Volume>>,
    /// The quotas of the namespace, if we are allowed to list them.
    pub quotas: Lookup<Vec<Quota>>,
    /// Every permission that was checked, and whether we have it.
    pub rights: Vec<Permission>,
    /// What earlier runs recorded.
    pub journal: Lookup<Journal>,
    /// Whether this machine has the complete snapshot that the last run saved.
    pub has_snapshot: bool,
    /// The stack's snapshots. Only looked for if the cluster may have to continue with other data.
    #[serde(default)]
    pub snapshots: Snapshots,
    /// How keys differ from those that are to be restored, if that was asked. It is never stored.
    #[serde(skip)]
    pub keys: Option<Result<KeyChanges, NotCompared>>,
    /// What is reported about each member that does not serve, by name. It is never stored.
    #[serde(skip)]
    pub evidence: BTreeMap<String, Evidence>,
    /// Who holds the lock, or held it last without releasing it.
    pub lease: Lookup<LeaseHolder>,
    /// The last pause of the guard, which may be over.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pause: Option<guard::Pause>,
    /// The pods that have answered with another identity than the journal records, by name. It is never stored.
    #[serde(skip)]
    pub mixups: BTreeMap<String, Mixup>,
    /// The source of a move, if it was asked. It is never stored.
    #[serde(skip)]
    pub source: Option<Result<crate::value::source::SourceReading, String>>,
    /// The users and roles in the snapshot that is to be restored, if that is a file. They are never stored.
    #[serde(skip)]
    pub snapshot_auth: Option<crate::value::access::Auth>,
    /// Whether `backup.claim` is known not to exist. It is never stored.
    #[serde(skip)]
    pub lacks_backup_claim: bool,
    /// The room on each member's volume, or why it is unknown, if a plan needs that. It is never stored.
    #[serde(skip)]
    pub free_bytes: BTreeMap<String, Result<u64, String>>,
    /// The Secrets that applications mount or have mounted, or why they cannot be read. It is never stored.
    #[serde(skip)]
    pub bound: BTreeMap<ObjectKey, Result<crate::value::binding::Bound, String>>,
    /// The last test of the backup, if it has failed. It is never stored.
    #[serde(skip)]
    pub failed_backup_test: Option<FailedTest>,
    /// Whether the guard may list nodes and volumes. It is never stored.
    #[serde(skip)]
    pub guard_view: guard::ClusterView,
    /// What the guard says keeps it from its work; absent unless a running guard was asked. It is never stored.
    #[serde(skip, default = "absent")]
    pub guard_obstacles: Lookup<Vec<guard::Obstacle>>,
    /// What lies between the applications and the members. It is never stored.
    #[serde(skip)]
    pub network: Network,
    /// The Prometheus objects of the cluster; absent unless they were asked for. It is never stored.
    #[serde(skip, default = "absent")]
    pub prometheuses: Lookup<Vec<Prometheus>>,
    /// The entries of the namespace's LimitRanges; absent unless they were asked for. It is never stored.
    #[serde(skip, default = "absent")]
    pub limit_ranges: Lookup<Vec<serde_json::Value>>,
    /// What another tool still has around a cluster that can be adopted.
    pub former: Lookup<Former>,
    /// Kinds of the stack that this Kubernetes does not know, because the program that defines
    /// them is not installed.
    pub unknown_kinds: BTreeSet<Kind>,
    /// What else is in the namespace. Except for other stacks, it is only read if
    /// the stack is destroyed.
    pub neighbours: Neighbours,
}

fn absent<T>() -> Lookup<T> {
    Lookup::Absent
}

impl Live {
    /// Before anything is read. Much of it is only read if a plan depends on it.
    pub(crate) fn unread() -> Self {
        fn unread<T>() -> Lookup<T> {
            Lookup::Failed("they were not read".to_owned())
        }
        Live {
            target: Target {
                context: String::new(),
                cluster_uid: Lookup::Failed("it was not read".to_owned()),
            },
            kubernetes: None,
            objects: BTreeMap::new(),
            secrets: BTreeMap::new(),
            passwords: BTreeMap::new(),
            pods: unread(),
            revisions: unread(),
            claims: unread(),
            storage_classes: unread(),
            nodes: unread(),
            volumes: unread(),
            quotas: unread(),
            rights: Vec::new(),
            journal: unread(),
            has_snapshot: false,
            snapshots: Snapshots::default(),
            keys: None,
            evidence: BTreeMap::new(),
            lease: unread(),
            pause: None,
            failed_backup_test: None,
            mixups: [].into(),
            source: None,
            snapshot_auth: None,
            lacks_backup_claim: false,
            bound: [].into(),
            free_bytes: [].into(),
            guard_view: guard::ClusterView::default(),
            network: Network::default(),
            prometheuses: Lookup::Absent,
            limit_ranges: Lookup::Absent,
            guard_obstacles: Lookup::Absent,
            former: Lookup::Absent,
            unknown_kinds: BTreeSet::new(),
            neighbours: Neighbours::default(),
        }
    }

    /// Whether the journal says that the current cluster began with a snapshot.
    pub fn is_restored(&self) -> bool {
        self.journal.found().is_some_and(Journal::is_restored)
    }

    /// Whether the journal or the lock exists. What stands in for a deleted journal lists no runs or objects.
    pub(crate) fn has_records(&self) -> bool {
        let is_stored =
            |journal: &Journal| journal.run.is_some() || journal.inventory.keys().next().is_some();
        self.journal.found().is_some_and(is_stored) || self.lease.found().is_some()
    }

    /// The etcd version that an unfinished upgrade or downgrade began with: [`Journal::from_version`].
    pub fn version_before(&self) -> Option<Version> {
        self.journal.found()?.from_version.as_deref()?.parse().ok()
    }

    /// The pause of the guard, unless it is over.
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

    /// The claim with this name, if claims could be read.
    pub fn claim(&self, name: &str) -> Option<&Claim> {
        self.claims.found()?.iter().find(|claim| claim.name == name)
    }
}

/// What a Secret contains, without its values.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecretFacts {
    /// The names of its keys.
    pub keys: BTreeSet<String>,
    /// The certificate under `tls.crt`, or why it cannot be read.
    pub certificate: Option<Result<Facts, String>>,
    /// The authorities under `ca.crt`, the newest first.
    #[serde(default)]
    pub trusts: Vec<Authority>,
    /// The authority under `next.crt`, which is about to replace the one under `tls.crt`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<Authority>,
}

/// A Secret with a password of one of etcd's users.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Password {
    /// Which version of it was read.
    pub secret: SecretVersion,
    /// Whether there is a password in it.
    pub is_set: bool,
    /// Whether it is longer than [`Password::LONGEST`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_too_long: bool,
}

impl Password {
    /// The most bytes that etcd accepts, because it hashes passwords with bcrypt.
    pub const LONGEST: usize = 72;
}

/// A permission that was checked, and the answer.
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
    /// The answer.
    pub allowed: bool,
}

/// Who holds the lock.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseHolder {
    /// The run that holds it.
    pub identity: String,
    /// When it expires unless renewed.
    pub until: Timestamp,
}

impl LeaseHolder {
    /// Whether the run still holds the lock, which expires unless it is renewed.
    pub(crate) fn holds_at(&self, now: Timestamp) -> bool {
        self.until > now
    }
}

/// What the API server would store if one apply were sent.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Proposal {
    /// The server would accept it.
    Accepted {
        /// The object that would be stored. Secrets without values.
        object: Object,
        /// The `Warning` headers of admission.
        warnings: Vec<String>,
    },
    /// Another manager owns fields that the apply would change.
    Conflict {
        /// All of them.
        conflicts: Vec<Conflict>,
        /// The answer if all of them were taken.
        forced: Box<Proposal>,
    },
    /// A pod or claim with that name already exists.
    Exists,
    /// The server would reject it.
    Rejected {
        /// The server's reason.
        message: String,
        /// The fields that it names, if any.
        fields: Vec<String>,
    },
    /// The namespace does not exist yet, so the server cannot answer.
    NamespaceMissing,
    /// Unknown, because the request failed.
    Failed(String),
}

impl Proposal {
    /// The object that would be stored if all foreign fields were taken.
    pub fn stored(&self) -> Option<&Object> {
        match self {
            Proposal::Accepted { object, .. } => Some(object),
            Proposal::Conflict { forced, .. } => forced.stored(),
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
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Observed {
    /// What was read.
    pub live: Live,
    /// The server's answer about each object. About the missing pod of a member, it is the one that the
    /// StatefulSet last got.
    pub proposals: BTreeMap<ObjectKey, Proposal>,
    /// What etcd reports.
    pub members: Members,
    /// What the ports of running members say in TLS handshakes, by pod name.
    pub handshakes: Handshakes,
}

impl Observed {
    /// The authorities whose client certificates a running member accepts; `None` if no member asks
    /// for a certificate.
    pub fn client_authorities(&self) -> Option<&[String]> {
        self.handshakes.values().find_map(|said| said.get(&Side::Client)?.accepts.as_deref())
    }
}

/// What the ports of running members say in TLS handshakes, by pod name. Those that did
/// not answer are left out.
pub type Handshakes = BTreeMap<String, BTreeMap<Side, Handshake>>;

/// The old name of [`Permission`].
#[deprecated(note = "use `Permission`")]
pub type Right = Permission;

/// The old name of [`DormantCluster`].
#[deprecated(note = "use `DormantCluster`")]
pub type SetAside = DormantCluster;
