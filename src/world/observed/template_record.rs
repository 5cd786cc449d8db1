//! The journal's record of a change to the pod template. It tells later commands that a member is down because of an
//! edit, and that an edit has failed before.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

/// What runs have recorded about changes to the pod template.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TemplateRecord {
    /// The change in progress. It is removed when a run finishes with healthy members.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trial: Option<Trial>,
    /// The last change that was rolled back. It is removed when a run succeeds with the same template.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failure: Option<FailedTemplate>,
}

/// A change to the pod template that has not reached every member yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Trial {
    /// The ControllerRevision of the template before the change.
    pub previous_revision: String,
    /// The other revisions that pods had before the change, for example because nothing restarted them after a hand edit.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub older_revisions: BTreeSet<String>,
    /// The hash of the stack file before the change, or `None` if that file is unknown.
    pub previous_stack: Option<String>,
    /// Whether the change includes another version of etcd.
    pub changes_version: bool,
    /// Whether the change includes certificates, peer URLs or authentication.
    pub changes_trust: bool,
    /// Whether the change includes larger volumes, which cannot shrink again.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub grows_volumes: bool,
    /// The members that were down before the change. Reverting the change would not bring them back.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub already_down: BTreeSet<usize>,
    /// The Helm release that made the change, and its revision before the change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub helm: Option<HelmRevision>,
}

impl Trial {
    /// Whether the stack file with this hash is the one from before the change.
    pub(crate) fn is_reverted_by(&self, stack_hash: &str) -> bool {
        self.previous_stack.as_deref() == Some(stack_hash)
    }
}

/// One revision of a Helm release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HelmRevision {
    /// The name of the release.
    pub release: String,
    /// `None` if the number is unknown.
    pub number: Option<u64>,
}

/// A pod template with which a member could not start.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FailedTemplate {
    /// The hash of the template.
    pub template: String,
    /// The member that could not start.
    pub ordinal: usize,
    /// When the rollback began.
    pub at: Timestamp,
    /// The digest under which the journal records the rollback.
    pub rollback: String,
    /// The Helm revision that had the template.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub helm: Option<HelmRevision>,
}

impl TemplateRecord {
    /// Whether there is nothing to record.
    pub fn is_empty(&self) -> bool {
        *self == TemplateRecord::default()
    }
}
