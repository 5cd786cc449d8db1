//! Decides what to delete if a first `apply` got stuck and the stack file has since been corrected.
//!
//! A new pod template needs nothing from this module, because the run deletes an outdated pod that cannot start. But a
//! PVC keeps its class and its size, and may be tied to a node.
//!
//! For example, `data-orders-0` is Pending because no provisioner serves the class `gp2`, and the stack file now says
//! `local`. The plan deletes the StatefulSet and the PVC, and needs no allowance. If the PVC were bound, the plan would
//! list it as data loss, because an earlier pod may have written to the volume.

use crate::{
    plan::{
        check::placement,
        compare::template::Template,
        members::{
            member_state::outdated_members,
            procedures::{Discard, FirstPvc, State},
        },
        model::context::PlanContext,
    },
    value::reason::Phase,
    world::{
        observed::{Pod, Pvc, journal::BootstrapRecord},
        rules::pvcs::was_never_bound,
    },
};

/// Returns the objects that keep the first member from starting with the stack file's settings.
pub fn objects_to_discard(context: PlanContext<'_>, state: &State, template: &Template) -> Discard {
    let Some(bootstrap) = stuck_bootstrap(context) else { return Discard::default() };
    let has_stateful_set = context.observed.live.object(&context.desired.names.stateful_set()).is_some();
    let Some(pvc) = context.roster.at(0).and_then(|member| member.pvc) else {
        // The API server may have refused the PVC, for example because it exceeds a quota.
        return Discard { stateful_set: state.recreate.is_due, pvc: None };
    };
    // Without a StatefulSet, an interrupted run may have deleted the old volume claim template already.
    let has_new_pvc_template = state.recreate.is_due || !has_stateful_set;
    let (first, is_unsuitable) = if was_never_bound(pvc, bootstrap) {
        // The scheduler may have chosen a node for the PVC that does not suit the new pod template.
        let has_new_pod_template = outdated_members(context, template).contains(&0);
        (
            FirstPvc::NeverBound,
            has_new_pvc_template || has_new_pod_template || lacks_default_class(context, pvc),
        )
    } else {
        let is_misplaced = placement::is_volume_on_excluded_nodes(context.desired, &context.observed.live, 0);
        (FirstPvc::MayHoldData, has_new_pvc_template && has_other_class_or_size(context, pvc) || is_misplaced)
    };
    if is_unsuitable || pvc.terminating {
        Discard { stateful_set: has_stateful_set, pvc: Some(first) }
    } else {
        Discard::default()
    }
}

/// Returns the record of an unfinished bootstrap whose first member is known not to be running. Returns `None` if the
/// stack has no PVCs, or if a restore or a move has put data on the first member's volume.
fn stuck_bootstrap(context: PlanContext<'_>) -> Option<&BootstrapRecord> {
    let live = &context.observed.live;
    let journal = live.journal.found()?;
    let cannot_start =
        |pod: &Pod| !pod.ready && (pod.phase == Phase::Pending || pod.terminating || pod.problem.is_some());
    let is_down = context.roster.etcd_state.is_none() && live.pods.found()?.iter().all(cannot_start);
    let is_first_cluster =
        context.starts_empty() && journal.dormant_clusters.is_empty() && journal.moving.is_none();
    let has_pvcs = !context.desired.names.data_in_pods && live.pvcs.found().is_some();
    if is_down && is_first_cluster && has_pvcs { journal.bootstrap.as_ref() } else { None }
}

/// Whether the stack file names no class, and the cluster's default is now another class than the PVC's.
fn lacks_default_class(context: PlanContext<'_>, pvc: &Pvc) -> bool {
    let mut classes = context.observed.live.storage_classes.found().into_iter().flatten();
    context.desired.stack.storage.class.is_none()
        && classes.any(|class| class.is_default && pvc.class.as_ref().is_some_and(|own| *own != class.name))
}

fn has_other_class_or_size(context: PlanContext<'_>, pvc: &Pvc) -> bool {
    let storage = &context.desired.stack.storage;
    let has_other_class = storage.class.is_some() && pvc.class != storage.class;
    has_other_class || pvc.requested.is_some_and(|size| size != storage.size)
}
