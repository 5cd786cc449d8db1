//! The steps of a plan: what to do, what must hold before, and what to wait for after.
//!
//! The executor makes no planning decisions. Each action contains its full apply body, with a [`Placeholder`] for
//! any value that is only known at run time.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::value::{object::Named, safeguard::Safeguard};

mod action;
mod condition;
mod effect;

pub use action::{
    Action, Expects, IssueReason, MovePart, NewestSnapshot, Placeholder, RestartReason, SnapshotFile,
};
pub use condition::{Precondition, Wait};
use effect::Effect;

/// One step of a plan.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Step {
    /// A description of the step, such as `promote orders-1 once it has caught up`.
    pub title: String,
    /// What to do, in order. Each action can be repeated safely.
    pub actions: Vec<Action>,
    /// The preconditions that are checked before the step starts.
    pub before: Vec<Precondition>,
    /// The conditions to wait for after the actions.
    pub after: Vec<Wait>,
    /// The voter counts after the step, if it affects voters. For a restart, `can_lose` applies
    /// while the member is down.
    pub tally: Option<Tally>,
    /// The step's impact, such as downtime or data loss.
    pub costs: Vec<Cost>,
}

impl Step {
    /// Creates a step without preconditions, waits or costs.
    pub fn new(title: impl Into<String>, actions: Vec<Action>) -> Self {
        let title = title.into();
        Step { title, actions, before: Vec::new(), after: Vec::new(), tally: None, costs: Vec::new() }
    }

    /// Adds preconditions, which are checked before the step starts.
    pub(crate) fn requires(mut self, preconditions: impl IntoIterator<Item = Precondition>) -> Self {
        self.before.extend(preconditions);
        self
    }

    /// Adds conditions to wait for after the step's actions.
    pub(crate) fn waits_for(mut self, waits: impl IntoIterator<Item = Wait>) -> Self {
        self.after.extend(waits);
        self
    }

    /// Adds costs, such as downtime or data loss.
    pub(crate) fn costing(mut self, costs: impl IntoIterator<Item = Cost>) -> Self {
        self.costs.extend(costs);
        self
    }

    /// Creates the step that saves a snapshot before any data is deleted.
    pub fn snapshot() -> Self {
        Step::new("save a snapshot and verify it", vec![Action::Snapshot])
    }

    /// Returns true if the step stops all members without starting them again.
    pub(crate) fn stops_all_members(&self) -> bool {
        self.actions.iter().any(|action| action.effect() == Effect::StopsAll)
    }

    /// Returns true if the step allows the first member to bootstrap a cluster.
    pub(crate) fn begins_bootstrap(&self) -> bool {
        self.actions.contains(&Action::BeginBootstrap)
    }

    /// Returns true if the step is part of adding, removing or replacing a member.
    pub(crate) fn changes_membership(&self) -> bool {
        self.actions.iter().any(|action| action.effect() == Effect::ChangesMembership)
    }

    /// Returns the ordinals of the members that the step restarts while the other members serve clients.
    pub(crate) fn rolling_restarts(&self) -> impl Iterator<Item = usize> {
        self.actions.iter().filter_map(|action| match action.effect() {
            Effect::RollingRestart(ordinal) => Some(ordinal),
            Effect::StopsAll | Effect::ChangesMembership | Effect::Other => None,
        })
    }

    /// Returns true if the step saves a snapshot, with or without a quorum.
    pub fn saves_snapshot(&self) -> bool {
        self.actions.iter().any(|action| {
            matches!(action, Action::Snapshot | Action::SaveSurvivors { .. } | Action::ReadVolumes { .. })
        })
    }
}

/// The impact of a step on the cluster's users.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case", tag = "cost")]
pub enum Cost {
    /// This member restarts.
    Restart {
        /// The member's name.
        member: String,
    },
    /// The cluster is unavailable while this member restarts.
    Downtime {
        /// The member's name.
        member: String,
    },
    /// The cluster is rolled back to older data, so clients no longer see later writes.
    Rollback,
    /// This PVC and its data are deleted.
    DataLoss {
        /// The PVC's name.
        #[serde(rename = "claim")]
        pvc: String,
    },
    /// This object is deleted and cannot be recreated as it was.
    Deletion {
        /// The object.
        object: Named,
    },
    /// A protection is given up, although no object is deleted.
    Safeguard {
        /// The protection.
        safeguard: Safeguard,
        /// Whether the step needs `--allow-delete` for this. For example, it does not when it returns to the settings
        /// from before a failed run.
        needs_consent: bool,
    },
    /// This PVC is kept, but its volume is lost if an autoscaler removes the node that the step empties.
    EmptiedNode {
        /// The PVC's name.
        #[serde(rename = "claim")]
        pvc: String,
        /// Whether a snapshot is saved to a bucket first. If not, the risk needs an allowance.
        in_bucket: bool,
    },
}

/// The voter counts after a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Tally {
    /// The number of voters.
    pub voters: usize,
    /// The number of voters that form a quorum.
    pub quorum: usize,
    /// The number of voters that can fail without losing the quorum.
    pub can_lose: usize,
}
