//! Computes the plan that brings a cluster in line with its stack file. Planning is pure: it does no I/O and uses
//! no clock or randomness.
//!
//! [`plan()`] cannot fail. Each problem becomes a [`Blocked`] in the result, so the user sees the whole plan and
//! everything that blocks it at once.
//!
//! Start reading at `finish`, and then at `make`. Each module only uses the modules listed above it.
//!
//! ```text
//! model         the types that make up a plan and its inputs
//! trust         certificates, CAs, and etcd users and roles
//! objects       the body to apply for each object, and what the API server will store
//! ownership     objects, fields and clusters that other tools manage
//! data          data directories, restores and migrations
//! compare       compares each desired object with the live object
//! new_defaults  decides when a running stack gets a newer release's defaults
//! actions       the inputs for building steps, and constructors for common actions
//! approval      binds an approval to a plan, and recognizes a resumed run
//! members       joining, leaving, restarting, upgrading, hibernating
//! check         checks permissions, the StorageClass, pods, PVCs, nodes and quotas
//! order         arranges object and membership changes into steps
//! empty         the empty plan that other plans start from
//! ending        destroys or releases the whole stack
//! stops         checks that members can be stopped safely
//! failed_start  recognizes members that are down because of a new pod template
//! rollback      decides when and how a run rolls back a new pod template
//! helm          approval tokens, blockers and warnings for stacks that a Helm release manages
//! reads         decides which additional data to fetch
//! make          drafts the steps from the observed state
//! offline       marks the plan from a recording as unverified
//! destination   checks where the plan's snapshot will be saved
//! commands      completes the commands that a plan suggests
//! finish        turns all inputs into a plan that nothing can edit
//! remedy        advises the next step for an unhealthy cluster
//! advised       adds the adviser's next step to a plan that the cluster's health blocks
//! guard         decides which repairs the guard makes automatically, and when
//! ```

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::{
    desired::Desired,
    value::{
        field::takeover::Predecessor,
        key_restore::KeyChanges,
        member::{Alarm, Id, Member},
        message::Message,
        object::ObjectKey,
    },
    world::observed::{
        FailedRead, Inventory, Observed, ResolvedIntent, Target,
        guard::GuardRecord,
        journal::{Account, AuthRecord, Snapshot},
    },
};

mod actions;
mod advised;
mod approval;
mod check;
pub mod commands;
mod compare;
mod data;
pub mod destination;
mod empty;
mod ending;
pub(crate) mod failed_start;
mod finish;
pub mod guard;
pub(crate) mod helm;
mod make;
mod members;
mod model;
pub mod new_defaults;
mod objects;
mod offline;
pub mod once;
mod order;
mod ownership;
pub(crate) mod reads;
mod remedy;
pub(crate) mod rollback;
pub(crate) mod stops;
mod trust;

pub(crate) use crate::value::command::Command;
pub use crate::world::observed::journal::Ending;
pub use crate::world::step::{
    Action, Cost, Expects, IssueReason, MovePart, NewestSnapshot, Placeholder, Precondition, RestartReason,
    SnapshotFile, Step, Tally, Wait,
};
pub(crate) use advised::advice_for;
pub use advised::plan;
pub use approval::approved::{Approval, NotApproved, SavedApproval};
pub use approval::basis::Basis;
pub use approval::digest::{Digest, Part};
pub(crate) use approval::same_action::destroys_different_data;
pub use approval::same_action::{action_hashes, fields_set_by_others, is_left_of, removed, resumes};
pub(crate) use check::guard::notices as guard_notices;
pub(crate) use check::{applications, eviction, server_name};
pub use compare::predict::predict;
pub use data::data_dirs::with_reconciled_journal;
pub(crate) use data::keys::is_key_restore;
pub use data::keys::to_compare;
pub(crate) use data::restore::{rebuild, recovering_pod, snapshot_objects_to_dry_run};
pub(crate) use data::{
    backup_choice, backup_test, data_dirs, missing_keys, move_in, reconcile, served, vanished,
};
pub use ending::destroy::takes_pvcs_along;
pub use ending::end_of_stack::deletes;
pub use finish::{Caller, PlanInputs, PlannedFile};
pub(crate) use make::draft;
pub(crate) use members::{healthy, old_class};
pub use model::access_update::{AccessUpdate, RecordDestination, Recovered};
pub(crate) use model::allowances::ALL_PVCS;
pub use model::allowances::Allowances;
pub use model::backups::PlannedBackups;
pub(crate) use model::backups::is_store_in_use;
pub use model::blocked::{Blocked, Contested, Fact};
pub use model::change::{FieldIndex, broken_at, differences, stable};
pub use model::check::{Check, CheckKind, CheckOutcome};
pub use model::code::Code;
pub(crate) use model::command::subcommand;
pub(crate) use model::facts::{recorded_cluster, running_quota};
pub(crate) use model::finished::CompactPlan;
pub use model::finished::Plan;
pub use model::grant::{Flag, Grant, Grants};
pub use model::help::{ConditionalStep, Help};
pub use model::intent::{Intent, Restore, Scope};
pub use model::known_after_apply::unknown;
pub use model::needs::{Counts, Needs};
pub use model::object_owner::{set_by_others, stays_because};
pub use model::once::{NeededTable, OnceUse};
pub(crate) use model::operation::OPERATIONS;
pub use model::rollback::{NoRollback, Rollback};
pub use model::source::{ChangeSource, FieldChange};
pub(crate) use model::warning::sort as sort_warnings;
pub use model::warning::{Warning, WarningCode, WhyNoConsent};
pub use objects::adjust::adjust_to_live;
pub(crate) use objects::adjust::has_settings_of;
pub use objects::as_applied::{as_applied, peers_are_as_mounted};
pub use objects::dry_runs::objects_to_dry_run;
pub use objects::holds::without_ended_holds;
pub use objects::immutable::never_changes;
pub(crate) use objects::plaintext_stage::describe_unfinished_adoption;
pub use offline::Against;
pub use ownership::adopt::{adoptions, makers};
pub use ownership::drift::{Drift, Drifted, SetBy, drift};
pub use ownership::field_owner::forces;
pub use ownership::foreign::Foreign;
pub(crate) use ownership::renamed_stack::may_be_renamed;
pub use ownership::renamed_stack::renamed;
pub(crate) use remedy::{Advice, advice, fallback_remedy, rollback_caveat, unhealthy_template_difference};
pub use remedy::{LastResort, Remedy, remedy};
pub use rollback::is_promised_rollback;
pub(crate) use trust::access::had_auth;
pub use trust::access::{AccessChange, Subject, gives_root};
pub use trust::certificates::days_left;
pub use trust::due_renewals::due_renewals;
pub use trust::loaded_cas::{Outlived, outlived};
pub use trust::recovery::backup_to_restore;
pub(crate) use trust::revocation::findings as revocation;
pub(crate) use trust::{after_restore, arriving_users, bindings, recovery};

/// The changes to make, the steps that make them, and anything that blocks them.
///
/// The planners fill in a draft, and [`plan()`] finishes it. Only the resulting [`Plan`] can be shown or applied.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Draft {
    /// The stack's name.
    pub stack: String,
    /// The stack's namespace.
    pub namespace: String,
    /// Whether the namespace already exists.
    pub namespace_exists: bool,
    /// The Kubernetes cluster that the plan was made for.
    pub target: Target,
    /// The recording that an offline plan was made from. `None` for a plan against a live cluster.
    #[serde(default)]
    pub against: Option<Against>,
    /// The hash that an approval is bound to. `None` for an offline plan, or if a read failed.
    pub digest: Option<Digest>,
    /// The inputs to the digest.
    pub basis: Basis,
    /// Objects to create or change, in the order in which a new stack creates them.
    pub changes: Vec<Change>,
    /// Objects that already match the desired state.
    pub unchanged: Vec<ObjectKey>,
    /// Fields that other managers have set and that the plan leaves alone.
    pub foreign: Vec<Foreign>,
    /// The etcd users and roles that differ from the stack file or that the stack does not manage.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub access: Vec<AccessChange>,
    /// The etcd users and roles of others, as the journal will list them. `None` if they are unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kept_accounts: Option<BTreeSet<Account>>,
    /// The etcd users and roles of a released or restored stack, which the journal will list as the stack's own.
    #[serde(skip)]
    pub adopted_accounts: Option<AuthRecord>,
    /// What else the journal will say about access, and where the stack's record goes.
    #[serde(skip)]
    pub access_update: AccessUpdate,
    /// What the stack file's `[once]` table requests and allows. Not part of the digest.
    #[serde(default, skip_serializing_if = "OnceUse::is_empty")]
    pub once: OnceUse,
    /// The backup settings for the journal. `None` if the run leaves that record alone. A saved plan has the CronJob
    /// and a warning instead.
    #[serde(skip)]
    pub backups: Option<PlannedBackups>,
    /// How the live keys differ from the keys to restore, if they were compared. Not part of the digest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keys: Option<KeyChanges>,
    /// The steps, in order.
    pub steps: Vec<Step>,
    /// Why the plan cannot be applied.
    pub blocked: Vec<Blocked>,
    /// Problems that a reviewer should know about but that do not block the plan, most serious first.
    pub warnings: Vec<Warning>,
    /// What was checked, and the results.
    pub checks: Vec<Check>,
    /// Whether the run rolls back its pod template. `None` if the plan restarts no member, is blocked, or was made
    /// offline. A saved plan lists this among the checks.
    #[serde(skip)]
    pub rollback: Option<Rollback>,
    /// The current state of etcd, if it is running.
    pub etcd: Option<Etcd>,
    /// The etcd cluster ID recorded for this stack. `None` before the bootstrap.
    pub recorded: Option<Id>,
    /// The etcd version that members run after the last step.
    pub version: String,
    /// The requested one-time operations, resolved to the exact members and objects that they affect.
    #[serde(rename = "intended")]
    pub resolved_intent: ResolvedIntent,
    /// The part of `resolved_intent` that the user has asked for, without what the planner has added.
    #[serde(skip)]
    pub requested: ResolvedIntent,
    /// A snapshot that an earlier run saved. This run keeps the snapshot's entry in the journal.
    #[serde(default)]
    pub saved: Option<Snapshot>,
    /// The stack's objects as the journal will list them.
    pub inventory: Inventory,
    /// The guard's counters and cluster size, to be recorded in the journal.
    #[serde(default, skip_serializing_if = "GuardRecord::is_empty")]
    pub guard: GuardRecord,
    /// Whether the steps finish the job. If false, the remaining work is planned after they have run.
    pub complete: bool,
    /// Voters before the first step and after the last.
    pub voters: BeforeAfter,
    /// How many voters can be lost before the first step.
    pub can_lose: usize,
    /// The reads that failed. A plan with a failed read is never applied.
    #[serde(rename = "unread")]
    pub failed_reads: Vec<FailedRead>,
}

/// A count before and after a plan is applied.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BeforeAfter {
    /// Before the first step.
    pub before: usize,
    /// After the last step.
    pub after: usize,
}

/// A planned change to one Kubernetes object.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Change {
    /// The object to change.
    pub key: ObjectKey,
    /// What happens to the object.
    pub verb: Verb,
    /// Whether a dry run has confirmed `after`.
    pub confidence: Confidence,
    /// The live object, or `None` if it does not exist yet. Secret values are omitted.
    pub before: Option<Value>,
    /// The object after the change: the dry-run result if there is one, otherwise the body to apply. Null if the
    /// object is deleted.
    pub after: Value,
    /// The body to apply between membership steps. It has only the stack's own fields, and no Secret values.
    pub wanted: Value,
    /// The fields that change. For a new object, these are the fields that admission adds.
    pub fields: Vec<FieldChange>,
    /// Effects that `fields` does not show, such as issuing a certificate.
    pub notes: Vec<String>,
    /// For an adopted object, its previous managers and the fields that they set.
    pub adopting: Vec<Predecessor>,
}

impl Change {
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
    /// Create the object.
    Create,
    /// Update the object in place.
    Update,
    /// Adopt the object from another tool, then update it in place.
    Adopt,
    /// Delete the object.
    Delete,
    /// Delete the object and create it again.
    Recreate,
    /// Keep the object, but stop managing it.
    Release,
}

/// Whether a dry run has confirmed the result of a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Confidence {
    /// A server-side dry run has confirmed the result.
    Verified,
    /// No dry run was possible yet, so the result shows the object as it will be sent.
    Predicted,
}

/// A summary of the running etcd cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Etcd {
    /// The cluster ID.
    pub cluster_id: Id,
    /// etcd's member list.
    pub members: Vec<Member>,
    /// Names of members that respond, know a leader and report no error.
    pub healthy: Vec<String>,
    /// Whether a quorum confirmed the member list. That quorum may include members that this tool cannot reach.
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

impl Draft {
    /// Returns true if the plan depends on which volumes exist.
    pub fn binds_volumes(&self) -> bool {
        self.checks.iter().any(|check| check.kind == CheckKind::Volumes)
    }

    /// Returns true if one of the plan's blockers has this code.
    fn is_blocked_by(&self, code: Code) -> bool {
        self.blocked.iter().any(|blocked| blocked.is(code))
    }

    /// Returns the paths of the fields that the plan changes in the members' pod template.
    fn changed_template_fields(&self, desired: &Desired) -> impl Iterator<Item = &str> {
        let changes = self.changes.iter().filter(move |change| change.key == desired.stateful_set.key);
        let paths = changes.flat_map(|change| &change.fields).map(|field| field.path.as_str());
        paths.filter(|path| path.starts_with("spec.template"))
    }

    /// Returns true if the plan is blocked by a missing ServiceAccount. This happens briefly in a new namespace.
    pub(crate) fn lacks_service_account(&self, observed: &Observed) -> bool {
        let mut rejections = observed.dry_runs.values().filter_map(|dry_run| dry_run.rejection());
        self.is_blocked_by(Code::PodRefused)
            && rejections.any(model::admission_help::is_missing_service_account)
    }

    /// Returns true if a step clears the NOSPACE alarm.
    pub(crate) fn clears_space_alarm(&self) -> bool {
        self.steps.iter().any(|step| step.actions.contains(&Action::Disarm))
    }

    /// Returns true if the digest matches the basis, or if the plan has no digest.
    pub fn has_its_digest(&self) -> bool {
        self.digest.as_ref().is_none_or(|digest| *digest == Digest::of(&self.basis))
    }

    /// Whether the run rolls back its pod template if a member cannot start.
    pub fn promises_rollback(&self) -> bool {
        self.rollback.is_some_and(Rollback::is_promised)
    }

    /// Returns the checks as JSON, Markdown and saved plans list them, which includes the rollback.
    pub fn listed_checks(&self) -> Vec<Check> {
        self.checks.iter().cloned().chain(self.rollback.map(Rollback::to_check)).collect()
    }

    /// Returns the messages that may suggest commands.
    fn advice_mut(&mut self) -> impl Iterator<Item = &mut Message> {
        let blockers = self.blocked.iter_mut().flat_map(Blocked::messages_mut);
        let warnings = self.warnings.iter_mut().map(|warning| &mut warning.message);
        blockers.chain(warnings).chain(self.keys.iter_mut().map(|keys| &mut keys.source))
    }

    /// Orders the warnings, and adds the basis and the digest that an approval is bound to. `dry_runs` are the checks of
    /// pods and PVCs that the approval covers.
    fn finish(mut self, desired: &Desired, observed: &Observed, dry_runs: &[serde_json::Value]) -> Plan {
        model::warning::sort(&mut self.warnings);
        self.basis = approval::basis::basis(&self, desired, observed, dry_runs);
        let can_be_approved = self.failed_reads.is_empty() && self.against.is_none();
        self.digest = can_be_approved.then(|| Digest::of(&self.basis));
        Plan(self)
    }
}
