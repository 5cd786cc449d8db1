//! Decides what to do: pure, without clock or randomness.
//!
//! [`plan()`] cannot fail. Whatever blocks it is a [`Blocked`] in the result, so that a
//! user sees the whole plan and all the reasons at once.
//!
//! ```text
//! Start here
//!   make                from what was observed to a plan
//!   given               what a plan is made from
//!   empty               a plan that does nothing
//!   blocked             why a plan cannot be applied
//!   facts               what a single live object or member reveals
//!   intent              one-time operations, as they were requested
//!   resolve             the same, by the identity of what is there
//!
//! Objects
//!   settle              the desired state, adjusted to what the live cluster keeps
//!   new_defaults        when a running stack gets the defaults of a newer release
//!   dry_runs            which dry-runs to ask the API server for
//!   as_applied          objects that an apply would not change, so the server need not be asked
//!   same_value          whether a field that we own would keep its value
//!   predict             what the API server would store, when it cannot be asked
//!   offline             a plan without a cluster
//!   quantities          quantities as the server spells them
//!   compare             each desired object with what is there
//!   change              two versions of one object, field by field
//!   source              who caused a difference
//!   defaults            what the API server fills in by itself
//!   immutable           fields that can never change, and the ways out
//!   recreate            an object that is recreated, as a change
//!   template            the pod template as it will be, and who has it already
//!   certificates        which certificates to issue, and why
//!   protect             claims and objects of earlier releases that Argo CD could prune
//!   prune               objects that the stack file no longer names
//!
//! Ownership
//!   adopt               objects with our names that others made
//!   name_taken          a whole cluster with our names that others run
//!   adopt_cluster       the same, if this stack is to adopt it
//!   foreign             fields that others set and the stack does not
//!   field_owner         who else owns a field
//!   object_owner        who an object belongs to, and why it stays
//!   inventory           which objects are the stack's, by UID
//!   renamed_stack       a new stack next to one that no file describes
//!   drift               what others changed since the last apply
//!
//! Members
//!   member_state        objects, member list, claims and journal brought together
//!   cluster_health      the cluster as it is, for display
//!   membership          what happens to the members, and what to know about it
//!   procedures          one membership change at a time, a file per procedure
//!   volumes             members' volumes compared with the wanted ones
//!   lost_in_pods        members that lost their data with their pods
//!   budget              the disruption budget while members join and leave
//!   upgrade             the steps around another minor version of etcd
//!   restore             the data that a cluster continues with, also after losing its quorum
//!   hibernate           what cannot be combined with hibernating
//!   access              etcd's users and roles: what to grant first, and what to revoke last
//!   rotation            replacing a certificate authority
//!   loaded_authorities  which members must read a renewed authority
//!   peer_urls           switching TLS between members on or off
//!
//! Steps
//!   actions             what steps are made from, and how one sends an object
//!   between_moves       an object as it is between two steps
//!   order               changes and membership as steps
//!   changes_by_moves    what those steps do to objects, as changes
//!   known_after_apply   what is known only once the steps have run
//!
//! Checks
//!   check               permissions, StorageClass, pods, claims, nodes
//!   placement           which nodes could run a member's pod
//!   quota               what the members need of the namespace's quotas
//!   admission_help      what helps when admission rejects a pod or claim
//!
//! Ending
//!   end_of_stack        the whole stack is deleted or released
//!   destroy             what is deleted with it, and in which order
//!   release             what is released
//!
//! Approval
//!   needs               what must be allowed by name
//!   basis               what a plan is made of, part by part
//!   digest              what an approval is bound to
//!   same_action         how an action is recognized again
//! ```

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::{
    desired::Desired,
    field::takeover::Predecessor,
    member::{Alarm, Id, Member},
    object::ObjectKey,
    observed::{Intended, Inventory, Observed, Target, Unread, journal::Snapshot},
};

mod access;
mod actions;
mod admission_help;
mod adopt;
mod adopt_cluster;
mod as_applied;
mod basis;
mod between_moves;
mod blocked;
mod budget;
mod certificates;
mod change;
mod changes_by_moves;
mod check;
mod cluster_health;
mod compare;
mod data_place;
mod defaults;
mod destroy;
mod digest;
mod drift;
mod dry_runs;
mod empty;
mod end_of_stack;
mod facts;
mod field_owner;
mod foreign;
mod given;
mod hibernate;
mod immutable;
mod intent;
mod inventory;
mod known_after_apply;
mod loaded_authorities;
mod lost_in_pods;
mod make;
mod member_state;
mod membership;
mod name_taken;
mod needs;
pub mod new_defaults;
mod object_owner;
mod offline;
mod order;
mod peer_urls;
mod placement;
mod predict;
mod procedures;
mod protect;
mod prune;
mod quantities;
mod quota;
mod recreate;
mod release;
mod renamed_stack;
mod resolve;
mod restore;
mod rotation;
mod same_action;
mod same_value;
mod settle;
mod source;
mod template;
mod unreachable;
mod upgrade;
mod volumes;

pub use crate::observed::journal::Ending;
pub use crate::step::{
    Action, Cost, Expects, Fill, Guard, IssueReason, RestartReason, SnapshotFile, Step, Tally, Wait,
};
pub(crate) use access::had_auth;
pub use access::{AccessChange, Subject, gives_root};
pub use adopt::{adoptions, makers};
pub use as_applied::{as_applied, peers_are_as_mounted};
pub use basis::Basis;
pub use blocked::{Blocked, Check, Contested, DATA_GONE, Fact, MISSING_RIGHTS, NO_QUORUM, Outcome};
pub use certificates::days_left;
pub use change::{broken_at, differences, keys, stable};
pub use destroy::takes_claims_along;
pub use digest::{Digest, Part};
pub use drift::{Drift, Drifted, SetBy, drift};
pub use dry_runs::{questions, restoring_pod};
pub use end_of_stack::deletes;
pub(crate) use facts::{recorded_cluster, running_quota};
pub use field_owner::forces;
pub use foreign::Foreign;
pub use immutable::never_changes;
pub use intent::{Intent, Restore};
pub use known_after_apply::unknown;
pub use loaded_authorities::{Outlived, outlived};
pub use make::plan;
pub use needs::{Consent, Counts, Needs, needed};
pub use object_owner::{set_by_others, stays_because};
pub use offline::{Against, offline};
pub use predict::predict;
pub use renamed_stack::renamed;
pub use same_action::{action_hashes, goes_on, is_left_of, not_ours, owes_snapshot, removed};
pub use settle::settle;
pub use source::{FieldChange, Source};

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
        self.checks.iter().any(|check| check.name == "volumes")
    }

    /// Whether the digest, if there is one, matches the basis.
    pub fn has_its_digest(&self) -> bool {
        self.digest.as_ref().is_none_or(|digest| *digest == Digest::of(&self.basis))
    }

    /// Adds the basis and the digest that an approval is bound to.
    fn sealed(mut self, desired: &Desired, observed: &Observed) -> Plan {
        self.basis = basis::basis(&self, desired, observed);
        self.digest = self.unread.is_empty().then(|| Digest::of(&self.basis));
        self
    }
}
