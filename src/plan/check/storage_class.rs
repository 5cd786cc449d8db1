//! Checks that the StorageClass for new PVCs exists, and warns if it is known not to work.

use super::{Checked, passed, unchecked};
use crate::{
    plan::{
        Blocked, Check, CheckKind, CheckOutcome, Code, Warning, WarningCode, model::context::PlanContext,
    },
    value::{command::Command, message::message, reason::Phase},
    world::observed::StorageClass,
};

const NO_DEFAULT_CLASS: &str =
    "the cluster has no default StorageClass, and the stack file does not specify a class";

pub fn check(context: PlanContext<'_>, warnings: &mut Vec<Warning>) -> Checked {
    let classes = match context.observed.live.storage_classes.known() {
        Ok(Some(classes)) => classes,
        Ok(None) => {
            return unchecked(CheckKind::StorageClass, "the cluster does not support StorageClasses");
        }
        Err(reason) => return unchecked(CheckKind::StorageClass, reason),
    };
    let names = classes.iter().map(|class| format!("`{}`", class.name)).collect::<Vec<_>>().join(", ");
    let names = if names.is_empty() { "none".to_owned() } else { names };
    let wanted = context.desired.stack.storage.class.as_deref();
    if wanted == Some("") {
        return passed(CheckKind::StorageClass, "no StorageClass, as the stack file says");
    }
    let Some(found) = classes.iter().find(|class| class.is_selected_by(wanted)) else {
        let missing = |name| format!("StorageClass `{name}` does not exist");
        let reason = wanted.map_or_else(|| NO_DEFAULT_CLASS.to_owned(), missing);
        let check = Check::new(CheckKind::StorageClass, CheckOutcome::Fail, &reason);
        let help = format!("set `storage.class` to one of: {names}");
        return (check, Some(Blocked::because(Code::StorageClass, reason, help)));
    };
    if let Some(warning) = waiting_pvc_warning(context, found) {
        warnings.push(warning);
        let detail = format!("StorageClass {} has not provided a volume", found.name);
        return (Check::new(CheckKind::StorageClass, CheckOutcome::Fail, detail), None);
    }
    warnings.extend(provisioner_warning(context, found));
    let grows = if found.expandable { "expandable" } else { "not expandable" };
    passed(CheckKind::StorageClass, format!("StorageClass {} ({grows}, {})", found.name, found.binding_mode))
}

/// Warns if a member's PVC is waiting for the provisioner of this class. That does not block the plan, because the
/// provisioner may be installed while the run waits.
fn waiting_pvc_warning(context: PlanContext<'_>, class: &StorageClass) -> Option<Warning> {
    context.roster.members().find_map(|member| {
        let pvc = member.pvc.filter(|pvc| pvc.class.as_ref() == Some(&class.name))?;
        let cause = member.cause_from_evidence().filter(|cause| cause.is_unprovisioned_volume())?;
        Some(WarningCode::PvcPending.warning(format!(
            "PVC `{}` is still waiting for a volume of StorageClass `{}`: {}",
            pvc.name,
            class.name,
            cause.suggest_fix(&member.name)
        )))
    })
}

/// Warns about a provisioner that often fails a first `apply`.
fn provisioner_warning(context: PlanContext<'_>, class: &StorageClass) -> Option<Warning> {
    let live = &context.observed.live;
    let name = &class.name;
    let has_several_nodes = live.nodes.found().is_some_and(|nodes| nodes.len() > 1);
    let mut pvcs = live.pvcs.found().into_iter().flatten();
    let has_provided_volume = pvcs.any(|pvc| pvc.class.as_ref() == Some(name) && pvc.phase == Phase::Bound);
    match class.provisioner.as_deref()? {
        // https://github.com/kubernetes/minikube/issues/12360
        "k8s.io/minikube-hostpath" if has_several_nodes => {
            Some(WarningCode::MinikubeProvisioner.warning(message!(
                "StorageClass `{name}` uses minikube's default provisioner, which only prepares volumes on \
                 the first node, so members on other nodes cannot write their data. Run {enable}, and set \
                 `storage.class` to \"local-path\"",
                name,
                enable = Command::fixed("minikube addons enable storage-provisioner-rancher")
            )))
        }
        // Kubernetes passes the PVCs of this built-in provisioner on to the CSI driver.
        "kubernetes.io/aws-ebs" if !has_provided_volume => {
            Some(WarningCode::EbsDriverNeeded.warning(message!(
                "StorageClass `{name}` uses `kubernetes.io/aws-ebs`, which creates no volumes unless the EBS \
                 CSI driver is installed. A new EKS cluster lacks that add-on: check with {get}",
                name,
                get = Command::kubectl(["get", "csidriver", "ebs.csi.aws.com"])
            )))
        }
        _ => None,
    }
}
