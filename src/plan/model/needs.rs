//! What a plan adds up to: its costs, and what must be allowed for it.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    plan::{Action, Cost, Plan, Step, Tally, Verb},
    value::object::{Kind, Named},
    world::observed::journal::Ending,
};

/// What must be allowed by name, because it cannot be undone or makes the cluster
/// unavailable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Needs {
    /// Claims whose data is deleted.
    pub data_loss: BTreeSet<String>,
    /// Objects that are deleted and cannot be created again as they are.
    pub delete: BTreeSet<Named>,
    /// Members whose restart makes the cluster unavailable.
    pub downtime: BTreeSet<String>,
    /// Whether clients go back to older data.
    #[serde(default)]
    pub rollback: bool,
    /// Claims whose data is lost if an autoscaler removes their nodes. They need the same allowance as
    /// those in `data_loss`.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub at_risk: BTreeSet<String>,
}

/// The same as [`Needs`], but in the order of the steps, as people are shown it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Consent {
    /// Claims whose data is deleted.
    pub data_loss: Vec<String>,
    /// Objects that are deleted and cannot be created again as they are.
    pub delete: Vec<Named>,
    /// Members whose restart makes the cluster unavailable.
    pub downtime: Vec<String>,
    /// Whether clients go back to older data.
    pub rollback: bool,
    /// Claims whose data is lost if an autoscaler removes their nodes.
    pub at_risk: Vec<String>,
}

/// What must be allowed by name before a plan is applied, in the order of the steps.
pub fn needed(plan: &Plan) -> Consent {
    let mut needed = Consent::default();
    for cost in plan.steps.iter().flat_map(|step| &step.costs) {
        match cost {
            Cost::DataLoss { claim } => once(&mut needed.data_loss, claim),
            Cost::Deletion { object } => once(&mut needed.delete, object),
            Cost::Downtime { member } => once(&mut needed.downtime, member),
            Cost::Rollback => needed.rollback = true,
            Cost::EmptiedNode { claim, in_bucket: false } => once(&mut needed.at_risk, claim),
            Cost::Restart { .. } | Cost::EmptiedNode { in_bucket: true, .. } => {}
        }
    }
    needed
}

fn once<T: PartialEq + Clone>(list: &mut Vec<T>, one: &T) {
    if !list.contains(one) {
        list.push(one.clone());
    }
}

impl Consent {
    /// Whether it is empty.
    pub fn is_empty(&self) -> bool {
        *self == Consent::default()
    }

    /// The claims that `--allow-data-loss` has to name.
    pub(crate) fn claims(&self) -> Vec<String> {
        self.data_loss.iter().chain(&self.at_risk).cloned().collect()
    }

    /// The flags that allow exactly this.
    pub fn flags(&self) -> Vec<String> {
        let claims = self.claims();
        let claims = (!claims.is_empty()).then(|| format!("--allow-data-loss {}", claims.join(",")));
        let objects: Vec<String> = self.delete.iter().map(ToString::to_string).collect();
        let objects = (!objects.is_empty()).then(|| format!("--allow-delete {}", objects.join(",")));
        let downtime = (!self.downtime.is_empty()).then(|| "--allow-downtime".to_owned());
        let rollback = self.rollback.then(|| "--allow-rollback".to_owned());
        claims.into_iter().chain(objects).chain(downtime).chain(rollback).collect()
    }
}

/// How many objects are created, changed and so on. Every summary of a plan uses these
/// numbers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// Created.
    pub create: usize,
    /// Changed in place, including those that are adopted.
    pub change: usize,
    /// Deleted and created again.
    pub recreate: usize,
    /// Released.
    pub release: usize,
    /// Deleted, including claims whose data is deleted.
    pub delete: usize,
}

impl Plan {
    /// Counts objects by what happens to them.
    pub fn counts(&self) -> Counts {
        Counts {
            create: self.with(Verb::Create),
            change: self.with(Verb::Update) + self.with(Verb::Adopt),
            recreate: self.with(Verb::Recreate),
            release: self.with(Verb::Release),
            delete: self.with(Verb::Delete) + self.needs().data_loss.len(),
        }
    }

    /// Whether there is nothing to do and nothing blocks the plan.
    pub fn is_empty(&self) -> bool {
        self.steps.is_empty() && self.changes.is_empty() && self.blocked.is_empty()
    }

    /// Whether there is nothing to do and nothing to report.
    pub fn is_quiet(&self) -> bool {
        self.is_empty() && self.warnings.is_empty() && self.unread.is_empty()
    }

    /// How many objects this happens to.
    pub fn with(&self, verb: Verb) -> usize {
        self.changes.iter().filter(|change| change.verb == verb).count()
    }

    /// How many of etcd's roles and users are created, changed or deleted. Auth itself counts
    /// as one.
    pub fn access_changes(&self) -> usize {
        self.access.iter().filter(|one| one.verb.is_some()).count()
    }

    /// What must be allowed by name before the plan is applied.
    pub fn needs(&self) -> Needs {
        let Consent { data_loss, delete, downtime, rollback, at_risk } = needed(self);
        Needs {
            data_loss: data_loss.into_iter().collect(),
            delete: delete.into_iter().collect(),
            downtime: downtime.into_iter().collect(),
            rollback,
            at_risk: at_risk.into_iter().collect(),
        }
    }

    /// The claims whose nodes it leaves empty under an autoscaler, with or without an allowance.
    pub(crate) fn on_emptied_nodes(&self) -> Vec<String> {
        let claim = |cost: &Cost| match cost {
            Cost::EmptiedNode { claim, .. } => Some(claim.clone()),
            _ => None,
        };
        self.steps.iter().flat_map(|step| &step.costs).filter_map(claim).collect()
    }

    /// Whether it only needs no allowance for those because its snapshot goes to a bucket.
    pub(crate) fn relies_on_bucket(&self) -> bool {
        !self.on_emptied_nodes().is_empty() && self.needs().at_risk.is_empty()
    }

    /// Notes that its snapshot goes to a folder, although the stack has a bucket.
    pub(crate) fn saves_to_folder(&mut self) {
        for cost in self.steps.iter_mut().flat_map(|step| &mut step.costs) {
            if let Cost::EmptiedNode { in_bucket, .. } = cost {
                *in_bucket = false;
            }
        }
    }

    /// The members that restart, in the order of their first restarts.
    pub fn restarts(&self) -> Vec<&str> {
        let mut all = Vec::new();
        for cost in
            self.steps.iter().filter(|step| self.pause_in(step).is_none()).flat_map(|step| &step.costs)
        {
            match cost {
                Cost::Restart { member } | Cost::Downtime { member } if !all.contains(&member.as_str()) => {
                    all.push(member.as_str());
                }
                _ => {}
            }
        }
        all
    }

    /// Whether it destroys a stack whose cluster is still there.
    pub fn shuts_down(&self) -> bool {
        let mut actions = self.steps.iter().flat_map(|step| &step.actions);
        let stops =
            actions.any(|action| matches!(action, Action::StopMembers { .. } | Action::EndPods { .. }));
        let deletes = self.changes.iter().any(|change| change.key.kind == Kind::StatefulSet);
        self.intended.end == Some(Ending::Destroy) && (stops || deletes)
    }

    /// When the cluster is unavailable for another reason than a restart, in words that follow
    /// "unavailable".
    pub fn pause(&self) -> Option<&'static str> {
        self.steps.iter().find_map(|step| self.pause_in(step))
    }

    fn pause_in(&self, step: &Step) -> Option<&'static str> {
        step.actions.iter().filter(|_| !step.costs.is_empty()).find_map(|action| match action {
            Action::StopMembers { .. } if !self.needs().rollback => Some("until you wake it"),
            Action::MoveIn { .. } => Some("for writes from the fence until the first member runs here"),
            Action::Defragment { .. } => Some("while a member is being defragmented"),
            _ => None,
        })
    }

    /// The step after which the fewest members can be lost: its number, counting from 1,
    /// and the tally then. `None` if no step touches membership.
    pub fn lowest(&self) -> Option<(usize, Tally)> {
        let numbered = self.steps.iter().enumerate();
        let tallies = numbered.filter_map(|(index, step)| Some((index + 1, step.tally?)));
        // A single voter is worse than two: it has the only copy.
        tallies.min_by_key(|(number, tally)| (tally.can_lose, tally.voters > 1, *number))
    }

    /// Whether it can be applied: everything was read and nothing blocks it.
    pub fn is_applicable(&self) -> bool {
        self.blocked.is_empty() && self.unread.is_empty()
    }
}
