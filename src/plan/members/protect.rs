//! Adds prune protection to stacks that earlier releases created. The protection consists of annotations that keep Argo
//! CD from pruning an object.
//!
//! Most objects get the annotations through a normal update. PVCs are not generated from the stack file, so they need a
//! separate step.

use crate::{
    desired::{STACK_LABEL, is_protection, missing_protection},
    plan::{Action, Change, Step, Verb, Warning, WarningCode, actions::Inputs},
    value::{command::Command, message::message, quantity::count},
};

/// Returns a step that annotates the unprotected data PVCs, including those of former members.
pub fn pvcs(inputs: &Inputs<'_>) -> Option<Step> {
    let exposed = inputs.context.roster.members().filter_map(|member| {
        let pvc = member.pvc.filter(|pvc| pvc.prunable && pvc.cluster_id.is_some() && !pvc.terminating)?;
        Some(Action::ProtectPvc { ordinal: member.ordinal, pvc: pvc.name.clone() })
    });
    let actions: Vec<Action> = exposed.collect();
    let title = format!("annotate {}, so that Argo CD never prunes the data", count(actions.len(), "PVC"));
    (!actions.is_empty()).then(|| Step::new(title, actions))
}

/// Warns if recreating the StatefulSet would briefly orphan unprotected pods, which Argo CD could then prune.
pub fn unprotected_pods_warning(inputs: &Inputs<'_>) -> Option<Warning> {
    let names = &inputs.desired.names;
    let set =
        inputs.live.object(&names.stateful_set()).filter(|set| inputs.recreated.contains_key(&set.key))?;
    let is_exposed =
        set.label(STACK_LABEL).is_some() && !missing_protection(&set.body["spec"]["template"]).is_empty();
    is_exposed.then(|| {
        WarningCode::ArgoMayPrunePods.warning(message!(
            "an Argo CD application named `{stack}` could prune the members' pods while the StatefulSet is \
             recreated. This tool needs permission to `patch` pods to protect running pods from pruning. \
             If that application exists, run {restart} before you make this change, so that the pods are \
             recreated with prune protection",
            stack = names.stack,
            restart = Command::restart()
        ))
    })
}

/// Returns true if a change only adds prune protection, and so does not affect the members.
pub fn only_adds_prune_protection(change: &Change) -> bool {
    change.verb == Verb::Update
        && change.notes.is_empty()
        && !change.fields.is_empty()
        && change.fields.iter().all(|field| is_protection(&field.path, field.after.as_ref()))
}
