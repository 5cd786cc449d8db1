//! Summarizes a plan: its object counts, its costs and the allowances that it needs.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    plan::{Action, Cost, Draft, Grant, Step, Tally, Verb},
    value::{
        object::{Kind, Named},
        revocation::ClientCertificate,
        safeguard::Safeguard,
    },
    world::observed::journal::Ending,
};

/// The effects that need an explicit allowance, because they are irreversible or cause downtime.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Needs {
    /// PVCs whose data is deleted.
    pub data_loss: BTreeSet<String>,
    /// Objects that are deleted and cannot be created again as they are, and safeguards that are given up.
    pub delete: BTreeSet<Named>,
    /// Members whose restart makes the cluster unavailable.
    pub downtime: BTreeSet<String>,
    /// Whether the cluster is rolled back to older data.
    #[serde(default)]
    pub rollback: bool,
    /// PVCs whose data is lost if an autoscaler removes their nodes. They need the same allowance as
    /// those in `data_loss`.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub at_risk: BTreeSet<String>,
}

/// The number of objects for each kind of change. Every plan summary uses these counts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// Objects to create.
    pub create: usize,
    /// Objects to update in place, including adopted objects.
    pub change: usize,
    /// Objects to delete and create again.
    pub recreate: usize,
    /// Objects to stop managing.
    pub release: usize,
    /// Objects to delete, including PVCs whose data is deleted.
    pub delete: usize,
}

impl Draft {
    /// Counts objects by what happens to them.
    pub fn counts(&self) -> Counts {
        Counts {
            create: self.with(Verb::Create),
            change: self.with(Verb::Update) + self.with(Verb::Adopt),
            recreate: self.with(Verb::Recreate),
            release: self.with(Verb::Release),
            delete: self.with(Verb::Delete) + self.grants().deleted_pvcs().len(),
        }
    }

    /// Whether there is nothing to do and nothing blocks the plan.
    pub fn is_empty(&self) -> bool {
        self.steps.is_empty() && self.changes.is_empty() && self.blocked.is_empty()
    }

    /// Counts the changes with this verb.
    pub fn with(&self, verb: Verb) -> usize {
        self.changes.iter().filter(|change| change.verb == verb).count()
    }

    /// Counts the etcd roles and users that are created, changed or deleted. Enabling or disabling auth counts as
    /// one change.
    pub fn access_changes(&self) -> usize {
        self.access.iter().filter(|change| change.verb.is_some()).count()
    }

    /// Returns the grants that the plan needs, as its JSON lists them.
    pub fn needs(&self) -> Needs {
        let mut needs = Needs::default();
        for grant in self.grants().0 {
            match grant {
                Grant::DataLoss(pvc) => _ = needs.data_loss.insert(pvc),
                Grant::DataAtRisk(pvc) => _ = needs.at_risk.insert(pvc),
                Grant::Delete(object) => _ = needs.delete.insert(object),
                Grant::GiveUp(safeguard) => _ = needs.delete.insert(safeguard.allowance()),
                Grant::Downtime(member) => _ = needs.downtime.insert(member),
                Grant::Rollback | Grant::EmptyCluster => needs.rollback = true,
            }
        }
        needs
    }

    /// Returns the certificates that the plan's steps revoke.
    pub(crate) fn revoked_certificates(&self) -> impl Iterator<Item = &ClientCertificate> {
        self.steps.iter().flat_map(|step| &step.actions).flat_map(|action| match action {
            Action::RevokeCertificates { certificates } => certificates.as_slice(),
            _ => &[],
        })
    }

    /// Returns true if the plan needs an allowance because it shortens the history of backups.
    pub(crate) fn shortens_retention(&self) -> bool {
        self.grants().0.contains(&Grant::GiveUp(Safeguard::BackupHistory))
    }

    /// Returns the PVCs whose nodes an autoscaler could remove once the plan has stopped the members. Includes PVCs
    /// that need no allowance.
    pub(crate) fn pvcs_on_emptied_nodes(&self) -> Vec<String> {
        let pvc = |cost: &Cost| match cost {
            Cost::EmptiedNode { pvc, .. } => Some(pvc.clone()),
            _ => None,
        };
        self.steps.iter().flat_map(|step| &step.costs).filter_map(pvc).collect()
    }

    /// Returns true if the plan empties autoscaled nodes, but needs no allowance for that because a snapshot is saved
    /// to a bucket.
    pub(crate) fn relies_on_bucket(&self) -> bool {
        !self.pvcs_on_emptied_nodes().is_empty() && self.grants().pvcs_at_risk().is_empty()
    }

    /// Returns the members that restart, ordered by their first restart.
    pub fn restarts(&self) -> Vec<&str> {
        let mut all = Vec::new();
        for cost in self
            .steps
            .iter()
            .filter(|step| self.describe_downtime(step).is_none())
            .flat_map(|step| &step.costs)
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

    /// Returns true if the plan needs `--allow-rollback` because it creates an empty cluster in place of a lost one.
    pub fn replaces_lost_cluster(&self) -> bool {
        self.steps.iter().any(|step| step.begins_bootstrap() && step.costs.contains(&Cost::Rollback))
    }

    /// Returns true if this is a `destroy` plan that stops members or deletes the StatefulSet.
    pub fn shuts_down(&self) -> bool {
        let stops = self.steps.iter().any(Step::stops_all_members);
        let deletes = self.changes.iter().any(|change| change.key.kind == Kind::StatefulSet);
        self.resolved_intent.end == Some(Ending::Destroy) && (stops || deletes)
    }

    /// Describes any downtime that is not caused by a restart. The text completes "the cluster is unavailable ...".
    pub fn pause(&self) -> Option<&'static str> {
        self.steps.iter().find_map(|step| self.describe_downtime(step))
    }

    fn describe_downtime(&self, step: &Step) -> Option<&'static str> {
        if step.costs.is_empty() {
            return None;
        }
        step.actions.iter().find_map(|action| match action {
            Action::StopMembers { .. }
                if !self.grants().rolls_back() && !self.resolved_intent.is_rebuild() =>
            {
                Some("until you wake it")
            }
            Action::MoveIn { .. } => Some(
                "for writes from the time the source cluster is made read-only until this stack's first \
                 member is running",
            ),
            Action::Defragment { .. } => Some("while a member is being defragmented"),
            _ => None,
        })
    }

    /// Finds the step that leaves the lowest fault tolerance, and returns its 1-based number and its voter counts.
    /// Returns `None` if no step affects the voters.
    pub fn lowest(&self) -> Option<(usize, Tally)> {
        let numbered = self.steps.iter().enumerate();
        let tallies = numbered.filter_map(|(index, step)| Some((index + 1, step.tally?)));
        // Clusters of one and two voters both tolerate no failures. A single voter ranks lower, because it holds the
        // only copy of the data.
        tallies.min_by_key(|(number, tally)| (tally.can_lose, tally.voters > 1, *number))
    }

    /// Returns true if all of the plan's inputs could be read and nothing blocks it.
    pub fn is_applicable(&self) -> bool {
        self.blocked.is_empty() && self.failed_reads.is_empty()
    }
}
