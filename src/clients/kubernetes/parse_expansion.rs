//! Reads from a PVC's status how far its expansion has got.

use serde_json::Value;

use super::redact::redact_and_shorten;
use crate::{
    value::{object::true_condition, quantity::Quantity},
    world::observed::{ExpansionCause, ExpansionFailure},
};

/// The gRPC code with which a CSI driver says that it cannot expand a volume that is in use.
/// <https://github.com/container-storage-interface/spec/blob/master/spec.md#controllerexpandvolume-errors>
const IN_USE: &str = "code = FailedPrecondition";
/// Kubernetes marks an expansion with this code as infeasible, although the size is not at fault.
const NOT_FOUND: &str = "code = NotFound";
const FILE_SYSTEM_PENDING: &str = "FileSystemResizePending";

/// Returns the condition for the latest stage of an expansion. `Resizing` stays true during both stages.
pub fn stage(pvc: &Value) -> Option<String> {
    [FILE_SYSTEM_PENDING, "Resizing"]
        .into_iter()
        .find(|kind| true_condition(pvc, kind).is_some())
        .map(str::to_owned)
}

/// Returns why the current stage of an expansion has failed. The resizer leaves its error on the PVC after a later
/// attempt has succeeded, and for a moment after the request has changed. Such an error is ignored.
pub fn failure(pvc: &Value) -> Option<ExpansionFailure> {
    let size_at = |pointer: &str| pvc.pointer(pointer)?.as_str()?.parse::<Quantity>().ok();
    let attempted = size_at("/status/allocatedResources/storage");
    let (kind, if_infeasible, if_in_use) = if true_condition(pvc, FILE_SYSTEM_PENDING).is_some() {
        ("NodeResizeError", ExpansionCause::FileSystemRefused, ExpansionCause::NeedsRemount)
    } else if attempted == size_at("/spec/resources/requests/storage") {
        ("ControllerResizeError", ExpansionCause::SizeRefused, ExpansionCause::NeedsDetach)
    } else {
        return None;
    };
    let message = true_condition(pvc, kind)?["message"].as_str().unwrap_or_default();
    let state = pvc["status"]["allocatedResourceStatuses"]["storage"].as_str().unwrap_or_default();
    let cause = if state.ends_with("Infeasible") && !message.contains(NOT_FOUND) {
        if_infeasible
    } else if message.contains(IN_USE) {
        if_in_use
    } else {
        ExpansionCause::Other
    };
    // What precedes the driver's own words only says which component has called the driver.
    let from_driver = message.split_once("rpc error: ").map_or(message, |(_, rest)| rest);
    Some(ExpansionFailure { cause, message: redact_and_shorten(from_driver) })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// A PVC that requests 2Gi, and whose resizer has last tried `attempted`.
    fn pvc(attempted: &str, state: &str, conditions: &[(&str, &str)]) -> Value {
        let conditions = [("Resizing", "")].iter().chain(conditions).map(|(kind, code)| {
            let message = format!("failed to expand pvc with rpc error: code = {code} desc = no");
            json!({ "type": kind, "status": "True", "message": message })
        });
        json!({
            "spec": { "resources": { "requests": { "storage": "2Gi" } } },
            "status": {
                "allocatedResources": { "storage": attempted },
                "allocatedResourceStatuses": { "storage": state },
                "conditions": conditions.collect::<Vec<_>>(),
            },
        })
    }

    #[test]
    fn failure_is_classified_by_its_stage_state_and_code() {
        use ExpansionCause::{FileSystemRefused, NeedsDetach, NeedsRemount, Other, SizeRefused};
        let resizer = |code| vec![("ControllerResizeError", code)];
        let kubelet = |code| vec![(FILE_SYSTEM_PENDING, ""), ("NodeResizeError", code)];
        for (state, conditions, wanted) in [
            ("ControllerResizeInfeasible", resizer("OutOfRange"), Some(SizeRefused)),
            ("ControllerResizeInProgress", resizer("FailedPrecondition"), Some(NeedsDetach)),
            ("ControllerResizeInProgress", resizer("Internal"), Some(Other)),
            ("ControllerResizeInProgress", Vec::new(), None),
            ("NodeResizeInfeasible", kubelet("NotFound"), Some(Other)),
            ("NodeResizeInProgress", kubelet("FailedPrecondition"), Some(NeedsRemount)),
            ("NodeResizeInfeasible", kubelet("InvalidArgument"), Some(FileSystemRefused)),
        ] {
            assert_eq!(
                failure(&pvc("2Gi", state, &conditions)).map(|failure| failure.cause),
                wanted,
                "{state}"
            );
        }
    }

    #[test]
    fn error_of_an_earlier_request_or_stage_is_ignored() {
        let refused = ("ControllerResizeError", "FailedPrecondition");
        assert_eq!(failure(&pvc("80Gi", "ControllerResizeInfeasible", &[refused])), None);
        let expanded = pvc("2Gi", "NodeResizePending", &[refused, (FILE_SYSTEM_PENDING, "")]);
        assert_eq!((failure(&expanded), stage(&expanded).as_deref()), (None, Some(FILE_SYSTEM_PENDING)));
    }
}
