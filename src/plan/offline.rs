//! Plans against a recording of a cluster, without contacting the cluster.
//!
//! If the recording is up to date, an offline plan has the same changes, steps and blockers as a live plan.
//! Admission and permissions cannot be checked, so no change is verified. The plan has no digest and cannot be
//! approved.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Check, CheckKind, CheckOutcome, Confidence, Draft, model::blocked::NOBODY_ASKED};

/// The recording that an offline plan was made from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Against {
    /// The path of the recording, as given by the user.
    pub file: String,
    /// When the last apply before the recording finished. The recording itself has no timestamp.
    #[schemars(with = "Option<String>")]
    pub applied_at: Option<Timestamp>,
}

/// Says that the plan was made from a recording, with predictions in place of dry-run results.
pub(super) fn mark_unverified(plan: &mut Draft, against: &Against) {
    plan.changes.iter_mut().for_each(|change| change.confidence = Confidence::Predicted);
    if !plan.changes.is_empty() {
        plan.checks.push(Check::new(CheckKind::Admission, CheckOutcome::Unchecked, NOBODY_ASKED));
    }
    // A recording never has the PersistentVolumes. That is only worth saying if data may depend on them.
    if plan.pvcs_on_emptied_nodes().is_empty() {
        plan.checks.retain(|check| check.kind != CheckKind::Volumes);
    }
    plan.against = Some(against.clone());
}
