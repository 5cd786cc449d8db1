//! Plans against a recording of a cluster, without contacting the cluster.
//!
//! If the recording is up to date, an offline plan has the same changes, steps and blockers as a live plan.
//! Admission and permissions cannot be checked, so no change is verified. The plan has no digest and cannot be
//! approved.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Check, Confidence, Intent, Outcome, Plan, model::blocked::NOBODY_ASKED, plan};
use crate::{desired::Desired, world::observed::Observed};

/// The recording that an offline plan was made from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Against {
    /// The path of the recording, as given by the user.
    pub file: String,
    /// When the last apply before the recording finished. The recording itself has no timestamp.
    #[schemars(with = "Option<String>")]
    pub applied_at: Option<Timestamp>,
}

/// Makes an offline plan. `observed` is the recording, with predictions in place of dry-run results.
pub fn offline(
    desired: &Desired,
    observed: &Observed,
    intent: &Intent,
    now: Timestamp,
    against: Against,
) -> Plan {
    let mut offline_plan = plan(desired, observed, intent, now);
    offline_plan.changes.iter_mut().for_each(|change| change.confidence = Confidence::Predicted);
    if !offline_plan.changes.is_empty() {
        offline_plan.checks.push(Check::new("admission", Outcome::Unchecked, NOBODY_ASKED));
    }
    Plan { digest: None, against: Some(against), ..offline_plan }
}
