//! Advises a `kubectl patch` for a Service whose pod selection has changed since the last apply.
//!
//! An `apply` cannot always fix the Service. It is blocked while no member responds, and it does not remove a field
//! that someone has added.
//!
//! For example, the peer Service no longer publishes pods that are not Ready, so members that restart have no DNS
//! records, and never become Ready. The advice is a `kubectl patch` that sets `publishNotReadyAddresses` again.

use serde_json::{Map, Value, json};

use super::{Remedy, causes::kubectl_remedy};
use crate::{
    desired::{self, STACK_LABEL, parse_applied_stack},
    plan::{model::context::PlanContext, objects::adjust::adjust_to_live},
};

/// Advises patching the first Service whose pod selection differs from what the last run applied. Pending changes in
/// the stack file are left to `apply`, which updates the Service together with the pods' labels.
pub fn restore_selection(PlanContext { desired, observed, .. }: PlanContext<'_>) -> Option<Remedy> {
    let run = observed.live.journal.found()?.run.as_ref()?;
    let applied = adjust_to_live(&desired::desired(&parse_applied_stack(&run.stack)?), &observed.live);
    [applied.peer_service, applied.client_service].iter().find_map(|wanted| {
        let live = observed.live.object(&wanted.key).filter(|live| live.label(STACK_LABEL).is_some())?;
        let patch =
            json!({ "spec": pod_selection_patch(&live.body["spec"], &wanted.body["spec"])? }).to_string();
        let namespace = &desired.names.namespace;
        let name = &wanted.key.name;
        let purpose =
            format!("makes Service {name} select the same pods as after the last apply. No member restarts");
        kubectl_remedy(&["-n", namespace, "patch", "service", name, "--type=merge", "-p"], &[&patch], purpose)
    })
}

/// Returns a merge patch that restores a Service's pod selection, or `None` if it is already correct.
fn pod_selection_patch(live: &Value, wanted: &Value) -> Option<Map<String, Value>> {
    const UNREADY: &str = "publishNotReadyAddresses";
    let mut patch = Map::new();
    if live["selector"] != wanted["selector"] {
        let labels = |spec: &Value| spec["selector"].as_object().cloned().unwrap_or_default();
        let removed = labels(live).into_iter().map(|(name, _)| (name, Value::Null));
        patch.insert("selector".to_owned(), Value::Object(removed.chain(labels(wanted)).collect()));
    }
    if (live[UNREADY] == true) != (wanted[UNREADY] == true) {
        patch.insert(UNREADY.to_owned(), wanted[UNREADY].clone());
    }
    (!patch.is_empty()).then_some(patch)
}
