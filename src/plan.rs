//! Decides what to do: pure, without clock or randomness.
//!
//! [`plan()`] cannot fail. Whatever blocks it is a [`Blocked`] in the result, so that a
//! user sees the whole plan and all the reasons at once.
//!
//! Start reading at `make`. Each part uses only those above it here.
//!
//! ```text
//! model         the parts of a plan, and what it is made from
//! trust         certificates, their authorities, users and roles
//! objects       what is sent for an object, and what the API server would make of it
//! ownership     objects, fields and whole clusters of others
//! data          where the data is, and which data a cluster continues with
//! compare       each desired object with what is there
//! new_defaults  when a running stack gets the defaults of a newer release
//! actions       what steps are made from, and how one sends an object
//! approval      what an approval is bound to, and how a run is recognized again
//! members       joining, leaving, restarting, upgrading, hibernating
//! check         permissions, StorageClass, pods, claims, nodes, quotas
//! order         changes and membership as steps
//! empty         a plan that does nothing
//! ending        the whole stack is deleted or released
//! stops         whether members can come back, and the others carry on without them
//! reads         what else has to be read for a plan
//! make          from what was observed to a plan
//! offline       the same without a cluster
//! remedy        what to do next about a cluster that is not well
//! guard         which of that a guard does by itself, and when
//! ```

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::{
    desired::Desired,
    value::{
        field::takeover::Predecessor,
        member::{Alarm, Id, Member},
        object::ObjectKey,
        put_back::KeyChanges,
    },
    world::observed::{Intended, Inventory, Observed, Target, Unread, guard::GuardRecord, journal::Snapshot},
};

mod actions;
mod approval;
mod check;
mod compare;
mod data;
mod empty;
mod ending;
pub mod guard;
mod make;
mod members;
mod model;
pub mod new_defaults;
mod objects;
mod offline;
mod order;
mod ownership;
pub(crate) mod reads;
mod remedy;
pub(crate) mod stops;
mod trust;

pub use crate::world::observed::journal::Ending;
pub use crate::world::step::{
    Action, Cost, Expects, Fill, IssueReason, MovePart, NewestSnapshot, Precondition, RestartReason,
    SnapshotFile, Step, Tally, Wait,
};
pub(crate) use approval::approved::carried_out;
pub use approval::approved::{Approval, NotApproved, SavedApproval};
pub use approval::basis::Basis;
pub use approval::digest::{Digest, Part};
pub(crate) use approval::same_action::destroys_other;
pub use approval::same_action::{action_hashes, is_left_of, not_ours, owes_snapshot, removed, resumes};
pub(crate) use check::applications;
pub(crate) use check::guard::notices as guard_notices;
pub use compare::predict::predict;
pub use data::folders::in_its_folder;
pub(crate) use data::keys::means_keys;
pub use data::keys::to_compare;
pub use data::restore::restoring_pod;
pub(crate) use data::restore::{recovering_pod, snapshot_pods};
pub(crate) use data::{
    backup_test, folders, missing_keys, move_in, reconcile, served,
    vanished::snapshot as snapshot_of_vanished, way_back,
};
pub use ending::destroy::takes_claims_along;
pub use ending::end_of_stack::deletes;
pub use make::plan;
pub(crate) use members::{healthy, old_class};
pub use model::blocked::{Blocked, Check, Contested, DATA_GONE, Fact, MISSING_RIGHTS, NO_QUORUM, Outcome};
pub use model::change::{broken_at, differences, keys, stable};
pub(crate) use model::code::Code;
pub(crate) use model::command::Command;
pub(crate) use model::facts::{recorded_cluster, running_quota};
pub use model::intent::{Intent, Restore, Scope};
pub use model::known_after_apply::unknown;
pub use model::needs::{Consent, Counts, Needs, needed};
pub use model::object_owner::{set_by_others, stays_because};
pub(crate) use model::operation::OPERATIONS;
pub use model::source::{FieldChange, Source};
pub use objects::as_applied::{as_applied, peers_are_as_mounted};
pub use objects::dry_runs::questions;
pub use objects::immutable::never_changes;
pub use objects::settle::settle;
pub use offline::{Against, offline};
pub use ownership::adopt::{adoptions, makers};
pub use ownership::drift::{Drift, Drifted, SetBy, drift};
pub use ownership::field_owner::forces;
pub use ownership::foreign::Foreign;
pub(crate) use ownership::renamed_stack::beside_adopted;
pub use ownership::renamed_stack::renamed;
pub(crate) use remedy::{Advice, advice, last_resort, rollback_caveat, template_of_the_unwell};
pub use remedy::{LastResort, Remedy, remedy};
pub(crate) use trust::access::had_auth;
pub use trust::access::{AccessChange, Subject, gives_root};
pub use trust::certificates::days_left;
pub use trust::loaded_authorities::{Outlived, outlived};
pub(crate) use trust::{after_restore, arriving_users, bindings};

/// What would change, in what order, and why it is blocked.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Plan {
    /// The stack's name.
    pub stack: String,
    /// The stack's namespace.
    pub namespace: String,
    /// Whether the namespace already exists.
    pub namespace_exists: bool,
    /// Which cluster this is about.
    pub target: Target,
    /// The recording that it was made from; `None` if a live cluster was asked.
    #[serde(default)]
    pub against: Option<Against>,
    /// What an approval is bound to; `None` if something could not be read or no cluster
    /// was asked.
    pub digest: Option<Digest>,
    /// What the digest is made of, part by part.
    pub basis: Basis,
    /// Objects to create or change, in the order of a first apply.
    pub changes: Vec<Change>,
    /// Objects that are already as wanted.
    pub unchanged: Vec<ObjectKey>,
    /// Fields that others set and that stay as they are.
    pub foreign: Vec<Foreign>,
    /// etcd's own users and roles that are not as wanted, or belong to others.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub access: Vec<AccessChange>,
    /// How the keys differ from those that are restored, if they were compared. Not part of the digest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keys: Option<KeyChanges>,
    /// The steps, in order.
    pub steps: Vec<Step>,
    /// Why the plan cannot be applied.
    pub blocked: Vec<Blocked>,
    /// What a reviewer should know.
    pub warnings: Vec<String>,
    /// What was checked, and the results.
    pub checks: Vec<Check>,
    /// etcd as it is, when it runs.
    pub etcd: Option<Etcd>,
    /// The ID of the cluster that is recorded as bootstrapped here.
    pub recorded: Option<Id>,
    /// The etcd version that members run after the last step.
    pub version: String,
    /// The requested one-time operations, by identity.
    pub intended: Intended,
    /// The snapshot from an earlier run that this run keeps in the journal.
    #[serde(default)]
    pub saved: Option<Snapshot>,
    /// The stack's objects as the journal will list them.
    pub inventory: Inventory,
    /// The guard's counters and size, as the journal will have them.
    #[serde(default, skip_serializing_if = "GuardRecord::is_empty")]
    pub guard: GuardRecord,
    /// Whether nothing is left to do after the last step. If not, the rest is planned
    /// once these steps are done.
    pub complete: bool,
    /// Voters before the first step and after the last.
    pub voters: BeforeAfter,
    /// How many voters can be lost before the first step.
    pub can_lose: usize,
    /// What could not be read. An incomplete plan is never applied.
    pub unread: Vec<Unread>,
}

/// A number before and after.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BeforeAfter {
    /// Now.
    pub before: usize,
    /// After the last step.
    pub after: usize,
}

/// One object that is not as wanted.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Change {
    /// Which object.
    pub key: ObjectKey,
    /// What happens to it.
    pub verb: Verb,
    /// How certain the result is.
    pub confidence: Confidence,
    /// The object as it is; `None` before it is created. Secrets have no values here.
    pub before: Option<Value>,
    /// The object as it would be: the server's answer if there is one, otherwise what
    /// would be sent. Null once it is deleted.
    pub after: Value,
    /// The object as it would be sent between membership steps: only the stack's own
    /// fields. Secrets have no values here.
    pub wanted: Value,
    /// What differs, field by field; for a new object, what admission adds.
    pub fields: Vec<FieldChange>,
    /// What a field cannot say, such as a certificate to issue.
    pub notes: Vec<String>,
    /// Who made it, if it is adopted, and what they set.
    pub adopting: Vec<Predecessor>,
}

impl Change {
    /// A change of which nothing else is known.
    fn new(key: &ObjectKey, verb: Verb) -> Self {
        Change {
            key: key.clone(),
            verb,
            confidence: Confidence::Predicted,
            before: None,
            after: Value::Null,
            wanted: Value::Null,
            fields: Vec::new(),
            notes: Vec::new(),
            adopting: Vec::new(),
        }
    }
}

/// What happens to an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Verb {
    /// It is created.
    Create,
    /// It is changed in place.
    Update,
    /// It is adopted from another tool, then changed in place.
    Adopt,
    /// It is deleted.
    Delete,
    /// It is deleted and created again.
    Recreate,
    /// It stays as it is, but this tool no longer manages it.
    Release,
}

/// How certain a predicted object is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Confidence {
    /// The API server was asked what it would store.
    Verified,
    /// The API server could not be asked yet: this is what will be sent.
    Predicted,
}

/// etcd as it is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Etcd {
    /// The cluster ID.
    pub cluster_id: Id,
    /// The members in etcd's list.
    pub members: Vec<Member>,
    /// Names of members that answer, know a leader and report no error.
    pub healthy: Vec<String>,
    /// Whether a quorum confirmed the member list. That quorum may include members that do not answer this tool.
    #[serde(default)]
    pub has_quorum: bool,
    /// The leader's name, if there is one.
    pub leader: Option<String>,
    /// Active alarms.
    pub alarms: Vec<Alarm>,
    /// Size of the largest database file, in bytes.
    pub db_size: i64,
    /// The stack file's quota, in bytes.
    pub quota: u64,
    /// The smallest quota that a member runs with, if that is known.
    pub running_quota: Option<u64>,
    /// The oldest version that a member reports.
    pub oldest_version: Option<String>,
}

impl Plan {
    /// Whether the plan depends on which volumes exist.
    pub fn binds_volumes(&self) -> bool {
        self.checks.iter().any(|check| check.name == Check::VOLUMES)
    }

    /// Whether it is blocked because the namespace has no service account, as a new one has for a
    /// moment.
    pub(crate) fn lacks_service_account(&self) -> bool {
        self.blocked.iter().any(|blocked| model::admission_help::is_missing_service_account(&blocked.reason))
    }

    /// Whether the digest, if there is one, matches the basis.
    pub fn has_its_digest(&self) -> bool {
        self.digest.as_ref().is_none_or(|digest| *digest == Digest::of(&self.basis))
    }

    /// Adds the basis and the digest that an approval is bound to.
    fn sealed(mut self, desired: &Desired, observed: &Observed) -> Plan {
        self.basis = approval::basis::basis(&self, desired, observed);
        self.digest = self.unread.is_empty().then(|| Digest::of(&self.basis));
        self
    }
}

/// The old name of [`resumes`].
#[deprecated(note = "use `resumes`")]
pub fn goes_on(approved: &[String], left: &[String]) -> bool {
    resumes(approved, left)
}

/// The old name of [`Precondition`].
#[deprecated(note = "use `Precondition`")]
pub type Guard = Precondition;
