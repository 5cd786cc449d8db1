//! Checks that a plan needs an allowance for each PVC that it deletes, and for each warning that relies on one.

use etcdctl_stack::{
    plan::{Action, Cost, Plan, Step, WhyNoConsent},
    value::object::Kind,
};

/// Fails if a step deletes a PVC, but neither needs `--allow-data-loss` for it nor is a known exception.
#[track_caller]
pub fn cover_every_deleted_pvc(plan: &Plan) {
    for step in &plan.steps {
        for action in step.actions.iter().filter(|action| !is_exempt(action, plan)) {
            assert!(is_covered(action, step), "`{}` needs no allowance for {action:?}", step.title);
        }
    }
}

fn is_covered(action: &Action, step: &Step) -> bool {
    let needs_allowance = |is_deleted: &dyn Fn(&str) -> bool| {
        step.costs.iter().any(|cost| matches!(cost, Cost::DataLoss { pvc } if is_deleted(pvc)))
    };
    match action {
        Action::DeletePvc { pvc, .. } | Action::DiscardBootstrapPvc { pvc, .. } => {
            needs_allowance(&|name| name == pvc)
        }
        // The PVC's name ends with the member's.
        Action::Empty { name: member, .. } => needs_allowance(&|name| name.ends_with(member)),
        Action::Delete { key, .. } if key.kind == Kind::PersistentVolumeClaim => {
            needs_allowance(&|name| name == key.name)
        }
        _ => true,
    }
}

/// The deletions that need no allowance.
fn is_exempt(action: &Action, plan: &Plan) -> bool {
    match action {
        // The first member's PVC has never had a volume.
        Action::DiscardBootstrapPvc { may_hold_data, .. } => !may_hold_data,
        // A member without a volume has no PVC. The action names its pod, and the other members have its data.
        Action::DeletePvc { ordinal, pvc, .. } => *pvc == format!("{}-{ordinal}", plan.stack),
        _ => false,
    }
}

/// Fails if the list of warning codes says that a warning comes with an allowance, but the plan does not need it.
#[track_caller]
pub fn back_every_warning(plan: &Plan) {
    if !plan.is_applicable() {
        return;
    }
    let needs = plan.needs();
    for warning in &plan.warnings {
        let why = warning.code.why_no_consent();
        let is_true = match why {
            WhyNoConsent::NeedsDataLoss => !needs.data_loss.is_empty(),
            WhyNoConsent::NeedsDelete => !needs.delete.is_empty(),
            WhyNoConsent::NeedsRollback => needs.rollback,
            _ => continue,
        };
        assert!(is_true, "{:?} is listed as {why:?}, but the plan has {needs:?}", warning.code);
    }
}
