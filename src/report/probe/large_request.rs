//! Interprets the probe's one large request, which only matters if every small request has passed.

use jiff::Timestamp;

use super::{AttemptOutcome, Probed, Probing, classify_attempt};
use crate::{
    plan::Remedy,
    report::path::{Checked, Seen, StageFailure, Verdict},
    value::path_stage::PathStage,
};

/// Fails the connection stage, and gives advice, if the large request got no response on an established connection.
/// Any other failure has nothing to do with the request's size, and becomes a note.
pub(super) fn add_result(probing: Probing<'_>, probed: &mut Probed, now: Timestamp) {
    let Some(attempt) = probing.large_request else { return };
    match classify_attempt(probing, attempt) {
        AttemptOutcome::Passed | AttemptOutcome::Undecided(..) => {}
        // etcdctl reports a lost request like a missing quorum, but the small reads have just had a quorum.
        AttemptOutcome::Failed(PathStage::Quorum, error) if error == "context deadline exceeded" => {
            let seen = Seen::new("etcdctl to the Service", now, error);
            let failure =
                StageFailure::new("small requests pass, but a request of 10 KB times out".to_owned(), seen);
            let verdict = Verdict::Failed { failures: vec![failure] };
            if let Some(stage) = probed.path.iter_mut().find(|stage| stage.stage == PathStage::Connection) {
                *stage = Checked::client_stage(PathStage::Connection, verdict);
            }
            let what = format!(
                "check the MTU of the pod network, and of any tunnel between the pods in {} and the members: full \
                 packets are probably dropped. Then run this again",
                probing.sender.namespace
            );
            probed.next = Some(Remedy::ByHand { what: what.into() });
        }
        AttemptOutcome::Failed(_, error)
        | AttemptOutcome::Unsent(error)
        | AttemptOutcome::Unclassified(error) => {
            probed.notes.push(format!(
                "large requests were not tested, because one more request to the Service has failed: {error}. The \
                 other requests passed, so this fault may come and go"
            ).into());
        }
    }
}
