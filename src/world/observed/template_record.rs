//! The record of a change to the pod template, which runs keep as JSON in an annotation on the peer Service.
//!
//! The record tells later commands that a member is down because of an edit, and that an edit has failed before. It is
//! not part of the journal, so that earlier releases can still manage the stack. They ignore the annotation.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

/// The version of the record's format. A record with a later version is ignored.
const FORMAT: u32 = 2;

/// The last format without [`Trial::older_revisions`] and [`Trial::grows_volumes`]. It is written whenever it fits, so
/// that earlier releases can read the record.
const FIRST_FORMAT: u32 = 1;

/// What runs have recorded about changes to the pod template.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct TemplateRecord {
    /// The change in progress. It is removed when a run finishes with healthy members.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trial: Option<Trial>,
    /// The last change that was rolled back. It is removed when a run succeeds with the same template.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failure: Option<FailedTemplate>,
}

/// A change to the pod template that has not reached every member yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Trial {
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

/// One revision of a Helm release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct HelmRevision {
    pub release: String,
    /// `None` if the number is unknown.
    pub number: Option<u64>,
}

/// A pod template with which a member could not start.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct FailedTemplate {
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

#[derive(Serialize, Deserialize)]
struct Stored {
    format: u32,
    #[serde(flatten)]
    record: TemplateRecord,
}

impl TemplateRecord {
    /// Parses the annotation. Returns an empty record if the text is invalid or has an unknown format.
    pub fn parse(text: &str) -> Self {
        let is_known = |stored: &Stored| (FIRST_FORMAT..=FORMAT).contains(&stored.format);
        let stored = serde_json::from_str::<Stored>(text).ok().filter(is_known);
        stored.map_or_default(|stored| stored.record)
    }

    /// Returns the annotation's value, or `None` if there is nothing to record.
    pub fn to_annotation(&self) -> Option<String> {
        if *self == TemplateRecord::default() {
            return None;
        }
        let has_new_fields = |trial: &Trial| trial.grows_volumes || !trial.older_revisions.is_empty();
        let format = if self.trial.as_ref().is_some_and(has_new_fields) { FORMAT } else { FIRST_FORMAT };
        serde_json::to_string(&Stored { format, record: self.clone() }).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIRST: &str = include_str!("../../../tests/fixtures/template_records/1.json");
    const SECOND: &str = include_str!("../../../tests/fixtures/template_records/2.json");

    #[test]
    fn record_in_each_format_is_read_whole() {
        for text in [FIRST, SECOND] {
            assert_eq!(TemplateRecord::parse(text).to_annotation().as_deref(), Some(text.trim()));
        }
    }

    #[test]
    fn record_in_an_unknown_format_is_ignored() {
        let newer = FIRST.replace("\"format\":1", "\"format\":3");
        assert_eq!(TemplateRecord::parse(&newer), TemplateRecord::default());
    }
}
