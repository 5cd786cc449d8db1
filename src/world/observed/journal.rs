//! What runs record, so that the next one knows what this one was doing.
//!
//! Plans are based on the live objects, the member list and the claims. The
//! journal is only used for what these cannot say:
//!
//! - whether the cluster was bootstrapped: once its ID is recorded, it never is again;
//! - who the members are while there is no quorum to list them;
//! - which claim has a member's data, and so which member has lost it;
//! - which objects, and which of etcd's users and roles, runs have created, and can
//!   therefore delete;
//! - which etcd version an unfinished upgrade began with;
//! - what an unfinished run was asked to do, and the snapshot that it saved;
//! - how often the guard has repaired, and which size was chosen.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{
    Inventory,
    guard::{GuardRecord, Proofs},
};
use crate::value::{
    access::SecretVersion,
    certificate::Side,
    field::Owned,
    member::{Contents, DataPlace, Id},
    object::{Kind, ObjectKey},
    point,
    put_back::PutBack,
    source::Moving,
};

/// The version of the format, `MAJOR.MINOR`. It rises with every new field, value or meaning: a run
/// rewrites the whole journal, so a tool must not touch one that it understands only in part.
pub const FORMAT_VERSION: &str = "1.5";

/// The format before moves, and before snapshots on claims.
pub(crate) const FIFTH_FORMAT: &str = "1.4";

/// The format before [`Intended::put_back`], and before the points of a change log.
pub(crate) const FOURTH_FORMAT: &str = "1.3";

/// The format before the guard.
pub const THIRD_FORMAT: &str = "1.2";

/// The format before [`DataPlace::log`].
pub const SECOND_FORMAT: &str = "1.1";

/// The format before [`Intended::read`] and [`Intended::reissue`].
pub const FIRST_FORMAT: &str = "1.0";

/// The journal of one stack.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Journal {
    /// The current or last run.
    pub run: Option<Run>,
    /// The runs before it, newest first. Plans never depend on them.
    #[serde(default)]
    pub history: Vec<PastRun>,
    /// The bootstrap, recorded just before its first effect.
    pub founding: Option<BootstrapRecord>,
    /// The cluster ID, recorded as soon as the first member serves clients.
    pub cluster_id: Option<Id>,
    /// The etcd version that the members were last meant to run, in case the
    /// StatefulSet is deleted.
    #[serde(default)]
    pub version: Option<String>,
    /// The oldest etcd version that a member ran when the last run began. It is carried over while
    /// a member is unhealthy. It is cleared when members switch folders, or when a run that
    /// restarts members finishes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from_version: Option<String>,
    /// Where the stack file said that members keep their data.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<DataPlace>,
    /// The members as last verified, by name.
    pub members: BTreeMap<String, RecordedMember>,
    /// The objects of all applied plans, including those that the stack file no
    /// longer asks for.
    pub inventory: Inventory,
    /// What runs have made of etcd's own users and roles.
    #[serde(default, skip_serializing_if = "Made::is_empty")]
    pub auth: Made,
    /// The folder with this cluster's data; `None` if it never had another one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub folder: Option<String>,
    /// The folder that members used before that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before: Option<String>,
    /// The UIDs of claims with data of members that were removed from this cluster. Recorded
    /// only if it began with a snapshot: then other claims may have no data of it.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub left: BTreeSet<String>,
    /// The dormant clusters, whose data is in other folders, by folder.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub set_aside: BTreeMap<String, DormantCluster>,
    /// What limits the guard.
    #[serde(default, skip_serializing_if = "GuardRecord::is_empty")]
    pub guard: GuardRecord,
    /// The move that brings this stack its first data.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub moving: Option<Moving>,
}

/// A recorded cluster that the members do not use.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DormantCluster {
    /// Whether a snapshot was restored into its folder that no member has used yet.
    #[serde(default)]
    pub is_new: bool,
    /// How it began.
    pub founding: Option<BootstrapRecord>,
    /// Its ID.
    pub cluster_id: Option<Id>,
    /// Its members, by name.
    pub members: BTreeMap<String, RecordedMember>,
    /// Claims with data of its former members.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub left: BTreeSet<String>,
    /// Its version of etcd.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// Its users and roles that runs have made.
    #[serde(default, skip_serializing_if = "Made::is_empty")]
    pub auth: Made,
}

impl Journal {
    /// The oldest format that can hold it, so that older tools can share a stack for as long as possible.
    pub fn format(&self) -> &'static str {
        let is_new = |run: &Run| !run.intended.read.is_empty() || !run.intended.reissue.is_empty();
        let goes_to_a_point = |run: &Run| match run.intended.restore.as_ref().map(|restored| &restored.source)
        {
            Some(Source::Snapshot { path, .. }) => point::in_address(path).is_some(),
            _ => run.intended.put_back.is_some(),
        };
        let moves_or_uses_a_claim = |run: &Run| match run.intended.restore.as_ref().map(|it| &it.source) {
            Some(Source::Cluster(_)) => true,
            Some(Source::Snapshot { path, .. }) if path.starts_with("pvc://") => true,
            _ => run.snapshot.as_ref().is_some_and(|saved| saved.path.starts_with("pvc://")),
        };
        if self.moving.is_some() || self.run.as_ref().is_some_and(moves_or_uses_a_claim) {
            FORMAT_VERSION
        } else if self.run.as_ref().is_some_and(goes_to_a_point) {
            FIFTH_FORMAT
        } else if self.tells_of_a_guard() {
            FOURTH_FORMAT
        } else if self.place.as_ref().is_some_and(|place| place.log.is_some()) {
            THIRD_FORMAT
        } else if self.run.as_ref().is_some_and(is_new) {
            SECOND_FORMAT
        } else {
            FIRST_FORMAT
        }
    }

    fn tells_of_a_guard(&self) -> bool {
        let deleted = self.run.iter().flat_map(|run| run.intended.delete.keys());
        !self.guard.is_empty()
            || self.inventory.keys().chain(deleted).any(|key| key.kind.is_of_guards())
            || self.run.as_ref().is_some_and(Run::is_repair)
            || self.history.iter().any(|run| !run.repairs.is_empty())
    }

    /// The last run of a person, if the guard has run since.
    pub fn before_repairs(&self) -> Option<&PastRun> {
        self.run.as_ref().filter(|run| run.is_repair())?;
        self.history.iter().find(|run| run.repairs.is_empty())
    }

    /// Since when an unfinished restore has been saving the members' data.
    pub(crate) fn rescued_since(&self) -> Option<Timestamp> {
        let run = self.unfinished().filter(|run| run.intended.restore.is_some())?;
        // The names of snapshots have whole seconds.
        Timestamp::from_second(run.changing_since().as_second()).ok()
    }

    /// What the unfinished run restores, if it is a restore, a recovery or a move.
    pub(crate) fn unfinished_restore(&self) -> Option<&Restored> {
        self.unfinished()?.intended.restore.as_ref()
    }

    /// Whether the unfinished run is a `--restore previous`.
    pub(crate) fn is_returning(&self) -> bool {
        self.unfinished_restore().is_some_and(|restore| matches!(restore.source, Source::Folder(_)))
    }

    /// The keys that the unfinished run has yet to put into a cluster that it creates.
    pub(crate) fn keys_for_new_cluster(&self) -> Option<&PutBack> {
        let intended = &self.unfinished()?.intended;
        intended.put_back.as_ref().filter(|keys| keys.cluster_id.is_none() && !intended.keys_are_back)
    }

    /// The run that has started but not finished its plan.
    pub fn unfinished(&self) -> Option<&Run> {
        self.run.as_ref().filter(|run| run.finished_at.is_none())
    }
}

/// What runs have made of etcd's own users and roles.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Made {
    /// Whether a run was to enable auth, and none has disabled it since.
    pub enabled: bool,
    /// Roles.
    pub roles: BTreeSet<String>,
    /// Users, each with the Secret that its password was read from. Another version of
    /// the Secret means another password.
    pub users: BTreeMap<String, Option<SecretVersion>>,
    /// Users that had a password when they were deleted or recreated: a snapshot may still have it.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub had_password: BTreeSet<String>,
}

impl Made {
    /// Whether there is nothing to record.
    pub fn is_empty(&self) -> bool {
        *self == Made::default()
    }

    /// Whether no run has made anything that is still there.
    pub fn is_nothing(&self) -> bool {
        !self.enabled && self.roles.is_empty() && self.users.is_empty()
    }
}

/// One run of `apply`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Run {
    /// The digest that was approved.
    pub digest: String,
    /// The content hash of each approved action, in order.
    pub actions: Vec<String>,
    /// The members whose removal was approved.
    #[serde(default)]
    pub removed: BTreeSet<Id>,
    /// Fields that other tools set or that admission changes, as shown in the
    /// plan: a hash of each.
    #[serde(default)]
    pub not_ours: BTreeSet<String>,
    /// Who runs it: user, host and process.
    pub who: String,
    /// The tool's version.
    pub tool_version: String,
    /// When it started.
    pub started_at: Timestamp,
    /// When it finished its plan.
    pub finished_at: Option<Timestamp>,
    /// If this run follows a series of unfinished runs, the start time of the first one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub earliest_start: Option<Timestamp>,
    /// The one-time operations that it was asked for.
    #[serde(default)]
    pub intended: Intended,
    /// What it changes, in numbers.
    #[serde(default)]
    pub summary: String,
    /// How many steps it has, and how many of them are done.
    #[serde(default)]
    pub steps: StepCount,
    /// The snapshot that it saved.
    #[serde(default)]
    pub snapshot: Option<Snapshot>,
    /// The text of the stack file that it applies, which drift is compared with.
    #[serde(default)]
    pub stack: String,
}

impl Run {
    /// A run of which only the start is known.
    pub(crate) fn started(started_at: Timestamp) -> Self {
        Run {
            digest: String::new(),
            actions: Vec::new(),
            removed: BTreeSet::new(),
            not_ours: BTreeSet::new(),
            who: String::new(),
            tool_version: String::new(),
            started_at,
            finished_at: None,
            earliest_start: None,
            intended: Intended::default(),
            summary: String::new(),
            steps: StepCount::default(),
            snapshot: None,
            stack: String::new(),
        }
    }

    /// Whether the guard began it.
    pub fn is_repair(&self) -> bool {
        !self.intended.repairs.is_empty()
    }

    /// When this run started, or the first of the unfinished ones right before it.
    pub fn changing_since(&self) -> Timestamp {
        self.earliest_start.unwrap_or(self.started_at)
    }
}

/// The progress of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StepCount {
    /// All steps.
    pub all: usize,
    /// Steps that are done.
    pub done: usize,
}

/// The one-time operations that a run was asked for, with the identities that the
/// objects had then: once such an object is gone, that part is done. So a resumed
/// run needs no flags, and never replaces a member or restarts a pod twice.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Intended {
    /// Members to replace, by name.
    #[serde(default)]
    pub replace: BTreeMap<String, Replaced>,
    /// Pods to restart: name and UID.
    #[serde(default)]
    pub restart: BTreeMap<String, String>,
    /// Authorities to replace, by the SHA-256 of their public keys.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub rotate: BTreeMap<Side, String>,
    /// The client authority that no client needs any more, in the same way.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub retire: Option<String>,
    /// Unknown members to remove.
    #[serde(default)]
    pub remove: BTreeSet<Id>,
    /// Fields to take from other managers.
    #[serde(default)]
    pub take: BTreeSet<Owned>,
    /// Objects to adopt.
    #[serde(default)]
    pub adopt: BTreeSet<Adopted>,
    /// Whether the whole stack is destroyed or released.
    #[serde(default)]
    pub end: Option<Ending>,
    /// What is deleted with it, although it would be kept by default.
    #[serde(default)]
    pub delete: Inventory,
    /// Whether the databases are compacted and defragmented.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub maintain: bool,
    /// Members whose databases were defragmented for that; `None` until they are compacted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub maintained: Option<BTreeSet<String>>,
    /// The data that the cluster continues with.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub restore: Option<Restored>,
    /// The keys that are put back while the cluster serves.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub put_back: Option<PutBack>,
    /// Whether that is done.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keys_are_back: bool,
    /// The members whose volumes a recovery has read, each with the revision of its database; `None`
    /// if there is no usable one.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub read: BTreeMap<String, Option<i64>>,
    /// The sides whose lost authority is given up for a new one.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub reissue: BTreeSet<Side>,
    /// What the guard repairs, and why; empty in the run of a person.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub repairs: Proofs,
}

impl Intended {
    /// Whether maintenance has deleted the history already, or is not to delete it.
    pub(crate) fn is_past_compaction(&self) -> bool {
        self.maintained.is_some()
    }

    /// Lets maintenance continue with the defragmentation, without deleting any more history.
    pub(crate) fn pass_compaction(&mut self) {
        self.maintained.get_or_insert_default();
    }

    /// Whether maintenance has defragmented this member.
    pub(crate) fn has_defragmented(&self, member: &str) -> bool {
        self.maintained.as_ref().is_some_and(|done| done.contains(member))
    }

    /// The cluster that moves in.
    pub(crate) fn moves_in(&self) -> Option<Id> {
        if let Source::Cluster(id) = self.restore.as_ref()?.source { Some(id) } else { None }
    }

    /// Whether a person chooses which data the stack continues with: by a restore of all of it, by a recovery,
    /// or by adopting volumes that a backup tool has restored.
    pub(crate) fn chooses_data(&self) -> bool {
        self.restore.is_some()
            || self.put_back.as_ref().is_some_and(|keys| keys.prefix.0.is_empty())
            || self.adopt.iter().any(|one| one.object.kind == Kind::PersistentVolumeClaim)
    }

    /// Whether both request the same operations, ignoring the snapshot's path.
    pub fn is_same(&self, other: &Intended) -> bool {
        let anywhere = |mut intended: Intended| {
            if let Some(Restored { source: Source::Snapshot { path, .. }, .. }) = &mut intended.restore {
                path.clear();
            }
            intended.put_back.iter_mut().for_each(|keys| keys.origin.forget_path());
            intended
        };
        anywhere(self.clone()) == anywhere(other.clone())
    }
}

/// Data that a cluster continues with, instead of its own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Restored {
    /// Where it comes from.
    pub source: Source,
    /// The folder that members used before; `None` if there was no cluster. Once they use
    /// another one, this is done.
    pub instead_of: Option<String>,
    /// The etcd version of the data in that folder. A restore updates the template first, so the
    /// StatefulSet may no longer show it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub old_version: Option<String>,
}

impl Restored {
    /// Whether the data comes from the surviving members (`--recover`).
    pub fn is_recovery(&self) -> bool {
        self.source == Source::Survivors
    }
}

/// Where data comes from.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Source {
    /// A snapshot.
    Snapshot {
        /// The SHA-256 of its database.
        sha256: String,
        /// The file, on the machine of the run; or its address in a bucket, perhaps with `@REVISION`.
        path: String,
        /// What is in it, so that a resumed restore can be checked against a changed stack file.
        /// Older journals lack it, and must stay readable.
        #[serde(default)]
        contents: Contents,
    },
    /// A folder on the volumes that the members used earlier.
    Folder(String),
    /// What members and their volumes still have, after most members were lost.
    Survivors,
    /// An etcd that runs elsewhere, with this cluster ID.
    Cluster(Id),
}

/// An object of another tool that the stack adopts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Adopted {
    /// Which object.
    pub object: ObjectKey,
    /// Its UID. A different object with the same name is not adopted.
    pub uid: String,
}

/// How a stack ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Ending {
    /// The objects that runs created are deleted, except those with data or
    /// authorities.
    Destroy,
    /// All of it goes on as it is, and is nobody's.
    #[serde(rename = "forget")]
    Release,
}

/// A member that is to be replaced.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Replaced {
    /// Its ID in the member list; `None` if etcd no longer listed it.
    pub id: Option<Id>,
    /// Whether it had ever started.
    pub started: bool,
    /// The UID of its claim, whose data is deleted; `None` if it had none.
    pub claim_uid: Option<String>,
}

impl Replaced {
    /// Whether the member that is now listed in its place is still the one to
    /// replace. If it had never started, it no longer needs to be replaced once
    /// it has.
    pub fn is_still(&self, id: Id, started: bool) -> bool {
        self.id == Some(id) && (self.started || !started)
    }
}

/// A snapshot that a run saved and checked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Snapshot {
    /// The file, on the machine of the run; or its address in a bucket.
    pub path: String,
    /// The revision that it includes at least.
    pub revision: i64,
    /// The SHA-256 of its database, which identifies the file later.
    #[serde(default)]
    pub sha256: String,
    /// When it was saved.
    pub saved_at: Timestamp,
}

/// A run that has finished, or that another run has replaced.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PastRun {
    /// The digest that was approved.
    pub digest: String,
    /// Who ran it.
    pub who: String,
    /// The tool's version.
    pub tool_version: String,
    /// When it started.
    pub started_at: Timestamp,
    /// When it finished its plan; `None` if it was interrupted.
    pub finished_at: Option<Timestamp>,
    /// What it changed, in numbers.
    pub summary: String,
    /// How many steps it had, and how many of them were done.
    pub steps: StepCount,
    /// The snapshot that it saved.
    pub snapshot: Option<Snapshot>,
    /// What the guard repaired, and why; empty in the run of a person.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub repairs: Proofs,
}

/// The bootstrap of the cluster, recorded before the first pod can start.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BootstrapRecord {
    /// When it started.
    pub started_at: Timestamp,
    /// The UID of the first member's claim, once it was seen. A different UID
    /// later means a different, empty volume.
    pub claim_uid: Option<String>,
    /// The SHA-256 of the snapshot that was restored there; `None` if it began without data.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub snapshot: Option<String>,
}

/// A member as last verified.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RecordedMember {
    /// Its peer URL.
    pub peer_url: String,
    /// Its ID.
    pub id: Id,
    /// The UID of its claim.
    pub claim_uid: String,
}

/// The old name of [`BootstrapRecord`].
#[deprecated(note = "use `BootstrapRecord`")]
pub type Founding = BootstrapRecord;

/// The old name of [`DormantCluster`].
#[deprecated(note = "use `DormantCluster`")]
pub type SetAside = DormantCluster;
