//! Blocks a bootstrap that could hide existing data.

use crate::{
    plan::{
        Blocked, Code, Ending, Help, Intent, Restore, data::restore, model::context::PlanContext,
        ownership::adopt_cluster,
    },
    value::{command::Command, message::message},
    world::observed::{Lookup, Pvc},
};

/// Blocks bootstrap if data may already exist. A PVC is only allowed if the bootstrap in progress created it, or if it
/// holds nothing but data from before a restore.
pub fn bootstrap_blockers(context: PlanContext<'_>) -> Vec<Blocked> {
    let PlanContext { desired, observed, roster, .. } = context;
    let names = &desired.names;
    let bootstrap = observed.live.journal.found().and_then(|journal| journal.bootstrap.as_ref());
    let Lookup::Found(pvcs) = &observed.live.pvcs else { return Vec::new() };
    let mut blocked = Vec::new();
    let first = names.pvc(0).name;
    let seen = bootstrap.and_then(|bootstrap| bootstrap.pvc_uid.as_ref());
    if seen.is_some_and(|uid| !pvcs.iter().any(|pvc| pvc.name == first && pvc.uid == *uid)) {
        blocked.push(Blocked::because(
            Code::BootstrapPvc,
            format!(
                "PVC `{first}` was deleted or recreated after the bootstrap began, and the original volume \
                 may have held the cluster's data"
            ),
            Help::with_last_resort(
                message!("look for the original volume with {list}", list = Command::kubectl(["get", "pv"])),
                "you do not need that data",
                format!("delete the StatefulSet, the PVC and `{}`, then plan again", names.journal()),
            ),
        ));
    }
    let adoption = adopt_cluster::adoption_of_deleted_set(desired, &observed.live);
    let help = match adoption.and_then(|run| run.snapshot.as_ref()) {
        Some(saved) => message!(
            "keep this data: the cluster was deleted during its adoption. Recreate the cluster with the \
             tool that used to manage it, or restore the snapshot that the adoption saved: {restore}",
            restore = Command::restore(&saved.path)
        ),
        None if observed.live.journal.found().is_some_and(|journal| journal.moving.is_some()) => message!(
            "the PVC is left over from an abandoned move. To start the move again, run {move_in}. To create \
             an empty cluster instead, delete the PVC first",
            move_in = Command::apply(Intent { restore: Some(Restore::Moved), ..Intent::default() })
        ),
        None if names.data_in_pods => message!(
            "if you do not need the pod's data, run {destroy} to delete the pod, then start over",
            destroy = Command::apply(Intent {
                end: Some(Ending::Destroy),
                skip_snapshot: true,
                ..Intent::default()
            })
        ),
        None => "delete the PVC if its data is not needed, or choose another stack name".into(),
    };
    let storage_kind = if names.data_in_pods { "pod" } else { "PVC" };
    let is_expected = |pvc: &Pvc| {
        bootstrap.is_some() && pvc.name == first || restore::lacks_active_data(&observed.live, pvc)
    };
    blocked.extend(pvcs.iter().filter(|pvc| !is_expected(pvc)).map(|pvc| {
        let name = &pvc.name;
        if pvc.is_unbound() {
            return Blocked::because(
                Code::PvcExists,
                format!("PVC `{name}` exists without a volume, but no cluster is recorded"),
                message!(
                    "delete it with {delete}, then plan again",
                    delete = Command::kubectl(["-n", &names.namespace, "delete", "pvc", name])
                ),
            );
        }
        let reason = format!(
            "{storage_kind} `{name}` exists, but no cluster is recorded, so it is unclear whose data it holds"
        );
        Blocked::because(Code::PvcExists, reason, &help)
    }));
    let listed = roster.etcd_state.map_or(0, |etcd_state| etcd_state.membership.members.len());
    if listed > 1 {
        blocked.push(Blocked::because(
            Code::UnrecordedMembers,
            format!("etcd lists {listed} members, but no cluster is recorded"),
            format!("restore `{}` from a backup, or choose another stack name", names.journal()),
        ));
    }
    blocked
}
