//! Detects plans that could lose data because an autoscaler removes the nodes of stopped members.
//!
//! Stopping all members leaves their nodes empty. An autoscaler removes empty nodes without looking at volumes, and
//! a local volume goes with its node. Every copy of the data can be lost within seconds.
//! <https://karpenter.sh/docs/concepts/disruption/>
//!
//! For example, a stack hibernates, and its three members have local volumes on nodes that Karpenter manages. The
//! step that stops them gets a `Cost::EmptiedNode` for each PVC, which needs an allowance unless a snapshot has
//! been saved to a bucket. A warning shows how to protect the nodes. A volume counts as local unless it is known
//! not to be, and so does a backup PVC.
//!
//! The Helm chart's Jobs may not list nodes. Every node then counts as Karpenter's, unless the API server shows that
//! Karpenter is not installed, as on kind or k3s.

use std::collections::BTreeSet;

use crate::{
    desired::Desired,
    plan::{
        Action, Check, CheckKind, CheckOutcome, Command, Cost, Draft, Intent, Step, Wait, WarningCode,
        check::placement::volume_of,
    },
    value::{
        message::{Message, message},
        quantity::count,
    },
    world::{
        observed::{Fetched, Live},
        rules::{
            locality::Locality,
            placement::{self, is_managed_by_karpenter, may_karpenter_manage_unread_nodes},
        },
    },
};

/// The annotations that keep the cluster autoscaler and Karpenter from removing a node.
const KEEP: [&str; 2] =
    ["cluster-autoscaler.kubernetes.io/scale-down-disabled=true", "karpenter.sh/do-not-disrupt=true"];

/// A PVC that the plan keeps, and the node that its member runs on.
struct KeptPvc<'a> {
    pvc: String,
    node: &'a str,
    locality: Locality,
}

/// Adds checks, warnings and costs to a plan that stops all members on autoscaled nodes.
pub fn add_autoscaler_risk(plan: &mut Draft, desired: &Desired, live: &Live, intent: &Intent) {
    let Some(index) = plan.steps.iter().position(Step::stops_all_members) else { return };
    let mut kept = pvcs_on_emptied_nodes(plan, &plan.steps[index], desired, live);
    if !desired.stack.placement.autoscaler {
        if kept.iter().any(|pvc| pvc.locality != Locality::Portable) {
            plan.checks.extend(unread_nodes_check(live));
        }
        kept.retain(|pvc| may_karpenter_manage(live, pvc.node));
    }
    let with_locality = |locality| kept.iter().filter(|pvc| pvc.locality == locality).collect::<Vec<_>>();
    let local = with_locality(Locality::Local);
    let unknown = with_locality(Locality::Unknown);
    if !kept.is_empty() {
        plan.checks.push(volume_check(live, &local, &unknown));
    }
    if !unknown.is_empty() {
        plan.warnings.push(WarningCode::AutoscalerMayDeleteVolumes.warning(message!(
            "if the members' volumes are on node-local disks, {risk}",
            risk = describe_risk(&unknown),
        )));
    }
    if !local.is_empty() {
        plan.warnings.push(WarningCode::AutoscalerDeletesVolumes.warning(message!(
            "the members' volumes are tied to their nodes, so {risk}. To be able to recover from that loss, \
             store a snapshot in a bucket or in a persistent directory",
            risk = describe_risk(&local),
        )));
    }
    if local.is_empty() && unknown.is_empty() {
        return;
    }
    let in_bucket = is_snapshot_safe(plan, desired, live, intent);
    let at_risk = kept.iter().filter(|pvc| pvc.locality != Locality::Portable);
    plan.steps[index].costs.extend(at_risk.map(|pvc| Cost::EmptiedNode { pvc: pvc.pvc.clone(), in_bucket }));
}

fn may_karpenter_manage(live: &Live, name: &str) -> bool {
    let mut nodes = live.nodes.found().into_iter().flatten();
    may_karpenter_manage_unread_nodes(live)
        || nodes.any(|node| node.name == name && is_managed_by_karpenter(node))
}

/// Says what is unknown about the nodes, if they could not be listed.
fn unread_nodes_check(live: &Live) -> Option<Check> {
    let reason = live.nodes.known().err()?;
    let detail = match &live.karpenter_api {
        Fetched::Found(()) => format!("whether Karpenter, which is installed, manages them: {reason}"),
        Fetched::Failed(why) => format!("whether Karpenter manages them ({reason}), or is installed: {why}"),
        Fetched::Absent | Fetched::NotRead => {
            format!("whether an autoscaler may remove them once they are empty: {reason}")
        }
    };
    Some(Check::new(CheckKind::Nodes, CheckOutcome::Unchecked, detail))
}

/// Returns the PVCs of the members that `step` stops. Skips PVCs that the plan deletes anyway or whose node is already
/// gone.
fn pvcs_on_emptied_nodes<'a>(
    plan: &Draft,
    step: &Step,
    desired: &Desired,
    live: &'a Live,
) -> Vec<KeptPvc<'a>> {
    let names = &desired.names;
    let deleted = plan.grants().deleted_pvcs();
    let kept_pvc = |wait: &Wait| {
        let Wait::Gone { ordinal } = *wait else { return None };
        let node = live.pod(&names.member(ordinal))?.node.as_deref()?;
        let key = names.pvc(ordinal);
        let pvc = live.pvc(&key.name)?.name.clone();
        let volume = volume_of(desired, live, ordinal);
        let locality = Locality::of(&pvc, volume, live);
        let is_gone = deleted.contains(&pvc) || placement::volume_on_deleted_node(live, &key).is_some();
        (!is_gone).then_some(KeptPvc { pvc, node, locality })
    };
    if names.data_in_pods { Vec::new() } else { step.after.iter().filter_map(kept_pvc).collect() }
}

/// Returns true if a snapshot is known to outlive the nodes: this plan saves one to a bucket or to a portable PVC, or
/// resumes a run whose snapshot was found there. Tells the user about a snapshot that cannot be relied on.
///
/// A snapshot read from the members' volumes does not count, because it is only saved to the local directory. A rebuild
/// also saves an ordinary snapshot before it stops the members, and that one counts.
fn is_snapshot_safe(plan: &mut Draft, desired: &Desired, live: &Live, intent: &Intent) -> bool {
    let Some(store) = desired.stack.bucket_for_pods() else { return false };
    if let Some(pvc) = store.pvc_name() {
        let volume = live.backup_volume.found();
        if Locality::of(pvc, volume, live) != Locality::Portable {
            plan.warnings.push(WarningCode::AutoscalerMayDeleteBackups.warning(format!(
                "the snapshots on PVC `{pvc}` may be lost too, because its volume is not known to \
                 outlive its node"
            )));
            return false;
        }
    }
    if plan.steps.iter().any(Step::saves_snapshot) {
        let mut actions = plan.steps.iter().flat_map(|step| &step.actions);
        return plan.steps.iter().any(|step| step.actions.contains(&Action::Snapshot))
            || !actions.any(|action| matches!(action, Action::ReadVolumes { .. }));
    }
    let prefix =
        if store.pvc_name().is_some() { format!("{store}/") } else { store.cloud.scheme().to_owned() };
    let Some(earlier) = intent.unfinished_run(live).and_then(|run| run.snapshot.as_ref()) else {
        return false;
    };
    if intent.skip_snapshot || !live.has_snapshot || !earlier.path.starts_with(&prefix) {
        return false;
    }
    let Some(why) = live.why_snapshot_is_unconfirmed() else { return true };
    plan.checks.push(Check::unconfirmed_snapshot(&earlier.path, why));
    false
}

/// Builds the "volumes" check, which reports whether other nodes can mount the volumes. The check is added even if its
/// result is unknown, because the PersistentVolumes are only fetched for plans that have this check.
fn volume_check(live: &Live, local: &[&KeptPvc<'_>], unknown: &[&KeptPvc<'_>]) -> Check {
    let (outcome, detail) = match &live.volumes {
        _ if !local.is_empty() => {
            (CheckOutcome::Fail, format!("{} under an autoscaler", count(local.len(), "local volume")))
        }
        _ if unknown.is_empty() => (CheckOutcome::Pass, "other nodes can mount the volumes".to_owned()),
        Fetched::Failed(reason) => (CheckOutcome::Unchecked, reason.clone()),
        Fetched::Found(_) | Fetched::Absent | Fetched::NotRead => {
            let pvcs: Vec<&str> = unknown.iter().map(|kept| kept.pvc.as_str()).collect();
            (CheckOutcome::Unchecked, format!("whether other nodes can mount {}", pvcs.join(", ")))
        }
    };
    Check::new(CheckKind::Volumes, outcome, detail)
}

/// Describes the risk of data loss, with the command that protects these PVCs' nodes from the autoscaler.
fn describe_risk(kept: &[&KeptPvc<'_>]) -> Message {
    let nodes: BTreeSet<&str> = kept.iter().map(|pvc| pvc.node).collect();
    message!(
        "the data is lost if the autoscaler removes those nodes while no member runs on them. To keep the \
         nodes, first run {annotate}",
        annotate = Command::kubectl(["annotate", "--overwrite", "node"]).args(nodes).args(KEEP),
    )
}
