//! A finished plan, which nothing can edit.

use std::ops::Deref;

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

use super::rollback::Rollback;
use crate::{
    plan::{CheckOutcome, Cost, Draft, Verb},
    value::{message::Message, object::Kind},
};

/// A finished plan. Its fields are those of [`Draft`], and can only be read. Outside `plan`, the only ways to
/// get a plan are to call [`plan`](crate::plan::plan()) or to read a saved one.
#[derive(Clone, Debug, PartialEq)]
pub struct Plan(pub(in crate::plan) Draft);

impl Deref for Plan {
    type Target = Draft;

    fn deref(&self) -> &Draft {
        &self.0
    }
}

impl Serialize for Plan {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Draft { checks: self.listed_checks(), ..self.0.clone() }.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Plan {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let mut plan = Draft::deserialize(deserializer)?;
        plan.rollback = plan.checks.iter().find_map(Rollback::from_check);
        plan.checks.retain(|check| Rollback::from_check(check).is_none());
        Ok(Plan(plan))
    }
}

impl Plan {
    /// Returns the plan's contents for editing. Only the planner can turn them into a plan again.
    #[allow(dead_code, reason = "tests edit finished plans")]
    pub fn into_draft(self) -> Draft {
        self.0
    }

    /// Returns a copy for comparing the plans of different stacks. It lacks whatever varies between stacks that get the
    /// same change, and has no digest, so it cannot be approved.
    pub(crate) fn for_comparison(&self) -> Plan {
        let mut plan = Draft { etcd: None, digest: None, rollback: None, ..self.0.clone() };
        plan.target.context.clear();
        if let Some(against) = &mut plan.against {
            against.file.clear();
        }
        plan.checks.retain(|check| check.outcome != CheckOutcome::Pass);
        plan.foreign.retain(|field| field.lost || !self.blocked.is_empty());
        // The leader restarts last, so the restart order varies between otherwise identical plans.
        for step in &mut plan.steps {
            if let [Cost::Restart { member }] = step.costs.as_slice() {
                step.title = step.title.replace(member, "a member");
            }
        }
        Plan(plan)
    }

    /// Sets the next step in the help of the blocker at `index`. The digest does not cover any help.
    pub(in crate::plan) fn set_next_step(&mut self, index: usize, step: Message) {
        if let Some(help) = &mut self.0.blocked[index].help {
            help.next_step = Some(Box::new(step));
        }
    }

    /// Returns an edited copy with the same digest.
    #[cfg(test)]
    pub(crate) fn edited(&self, edit: impl FnOnce(&mut Draft)) -> Plan {
        let mut plan = self.0.clone();
        edit(&mut plan);
        Plan(plan)
    }
}

/// A plan in a form that takes less memory, so that hundreds of plans can be kept.
pub(crate) struct CompactPlan {
    outline: Plan,
    /// The plan's full changes as JSON text, which is smaller than a tree of values.
    changes: Box<str>,
}

impl CompactPlan {
    pub fn of(Plan(mut plan): Plan) -> Self {
        let changes = serde_json::to_string(&plan.changes).expect("changes are data").into();
        // The renderers need these manifests to show where a CronJob sends backups, which traffic a NetworkPolicy
        // allows, and which Service fields the API server allocated.
        let shown_whole = [Kind::CronJob, Kind::NetworkPolicy, Kind::Service];
        for change in &mut plan.changes {
            if change.verb == Verb::Update && !shown_whole.contains(&change.key.kind) {
                change.before = None;
                change.after = Value::Null;
                change.wanted = Value::Null;
            }
        }
        CompactPlan { outline: Plan(plan), changes }
    }

    /// Returns the plan without the manifests that Markdown, HTML and summaries do not use. Do not save the outline, or
    /// print it as JSON or with `-vv`.
    pub fn outline(&self) -> &Plan {
        &self.outline
    }

    /// Rebuilds the plan with its full manifests.
    pub fn full(&self) -> Plan {
        let changes = serde_json::from_str(&self.changes).expect("it was written from changes");
        Plan(Draft { changes, ..self.outline.0.clone() })
    }
}
