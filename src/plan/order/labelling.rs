//! Applies the stack file's labels and annotations to existing PVCs. New PVCs get them from the template.

use super::Inputs;
use crate::{
    plan::{Action, Step},
    value::{pvc_metadata::PvcMetadata, quantity::count},
    world::roster::MemberFacts,
};

pub fn pvcs(inputs: &Inputs<'_>) -> Option<Step> {
    let template = inputs.desired.pvc_of(0)?.body;
    let wanted = PvcMetadata::from_pvc(&template);
    let label = |member: &MemberFacts<'_>| {
        let pvc = member.pvc.filter(|pvc| pvc.metadata != wanted && !pvc.terminating)?;
        let mut patch = wanted.merge_patch_from(&pvc.metadata);
        // Take the values from the template. Otherwise, removing the user's own Argo CD options from the stack file
        // would also remove the annotation that protects the PVC.
        for (name, value) in patch["annotations"].as_object_mut().into_iter().flatten() {
            value.clone_from(&template["metadata"]["annotations"][name]);
        }
        Some(Action::LabelPvc { key: inputs.desired.names.pvc(member.ordinal), uid: pvc.uid.clone(), patch })
    };
    let actions: Vec<Action> = inputs.context.roster.members().filter_map(label).collect();
    let title = format!("set the labels and annotations of {}", count(actions.len(), "PVC"));
    (!actions.is_empty()).then(|| Step::new(title, actions))
}
