//! Explains why a recorded cluster cannot be changed as a whole: it is not running, has no quorum, or was replaced.

use super::State;
use crate::{
    desired::{CLUSTER_ID, Desired},
    plan::{Blocked, Code, model::context::PlanContext},
    value::{
        command::Command,
        member::{Id, Role, quorum},
        message::{Message, message},
    },
    world::{observed::EtcdState, roster::Roster, rules::peer_connections},
};

pub fn block_if_cluster_id_differs(roster: &Roster<'_>, id: Id) -> Option<Blocked> {
    let serves = roster.etcd_state?.membership.cluster_id;
    (serves != id).then(|| {
        Blocked::because(
            Code::OtherCluster,
            format!("the pods belong to cluster {serves}, but the journal records cluster {id}"),
            message!(
                "a new cluster was bootstrapped in place of the recorded cluster. Do not write to the new \
                 cluster until you have located the recorded cluster's data. Save the new cluster's \
                 data with {backup}. You can then restore a snapshot of either \
                 cluster by running {restore} with `--skip-snapshot`",
                backup = Command::tool("backup"),
                restore = Command::restore_with_placeholder()
            ),
        )
    })
}

/// Blocks the plan if the StatefulSet was deleted and we cannot tell how many members it had.
pub fn block_if_member_count_unknown(context: PlanContext<'_>, id: Id, state: &State) -> Option<Blocked> {
    let PlanContext { desired, observed, .. } = context;
    state.recreate.gone.as_ref().filter(|gone| gone.replicas == 0)?;
    let pvcs = observed.live.pvcs.found().into_iter().flatten();
    let (annotated, others): (Vec<_>, Vec<_>) = pvcs.partition(|pvc| pvc.cluster_id == Some(id));
    let names: Vec<&str> = annotated.iter().map(|pvc| pvc.name.as_str()).collect();
    let journal = desired.names.journal();
    let help = match others.iter().map(|pvc| pvc.name.as_str()).collect::<Vec<_>>().as_slice() {
        [] if names.is_empty() => {
            message!(
                "there is no PVC to start from: restore a snapshot with {restore}",
                restore = Command::restore_with_placeholder()
            )
        }
        [] => message!(
            "keep the PVCs, and restore `{journal}` from a backup to recover the member list",
            journal
        ),
        // Offer an alternative to restoring the journal, because the journal might never have existed or might have no
        // backup.
        others => message!(
            "keep the PVCs, and restore `{journal}` from a backup to recover the member list. If you have \
             no backup, annotate the PVCs that hold this cluster's data. Edit this command so that it \
             lists only those PVCs, then run it: {annotate}",
            journal,
            annotate = Command::kubectl(["annotate", "pvc", "-n", &desired.names.namespace])
                .args(others)
                .arg(format!("{CLUSTER_ID}={id}"))
        ),
    };
    Some(Blocked::because(
        Code::StatefulSetGone,
        format!(
            "`{}` and its pods are gone, and the journal records no members of cluster {id}. {} of {} PVCs \
             are annotated with that cluster ID: {}",
            desired.names.stateful_set(),
            annotated.len(),
            annotated.len() + others.len(),
            if names.is_empty() { "none".to_owned() } else { names.join(", ") },
        ),
        help,
    ))
}

pub fn no_pods_reason(desired: &Desired, state: &State, id: Id) -> Blocked {
    let help = if !state.members.is_empty() {
        "check the events of the StatefulSet: it has replicas but creates no pods"
    } else {
        "the journal does not say how many members there were: scale the StatefulSet to the number of PVCs \
         with data"
    };
    let name = &desired.names.stateful_set().name;
    Blocked::because(
        Code::NotRunning,
        format!("cluster {id} is recorded, but none of the pods of `{name}` exist"),
        help,
    )
}

/// Explains a lost quorum, naming the unresponsive members. Warns against restarting the remaining members, because
/// without a quorum they would not respond after a restart.
pub fn no_quorum_reason(
    PlanContext { desired, roster, .. }: PlanContext<'_>,
    etcd_state: &EtcdState,
) -> Blocked {
    let voters = etcd_state.membership.members.iter().filter(|member| member.role == Role::Voter);
    let mut responsive = Vec::new();
    let mut unresponsive = Vec::new();
    for member in voters {
        match roster.with_id(member.id) {
            Some(member) if member.response().is_some() => responsive.push(member.name.as_str()),
            Some(member) => {
                let why =
                    member.describe_why_down().or_else(|| member.pod.is_none().then(|| "no pod".to_owned()));
                unresponsive.push(why.map_or(member.name.clone(), |why| format!("{} ({why})", member.name)));
            }
            None => unresponsive.push(format!("{} (no pod)", member.peer_urls.join(", "))),
        }
    }
    let voters = responsive.len() + unresponsive.len();
    if roster.seems_healthy_but_unreachable() {
        return Blocked::because(
            Code::NoQuorum,
            format!(
                "the quorum is unknown, because this tool got no answer from {}",
                unresponsive.join(", ")
            ),
            "the members' pods are Ready, so the cluster may be healthy but unreachable from this tool",
        );
    }
    let (with, storage_kind) =
        if desired.names.data_in_pods { ("in their pods", "pod") } else { ("with their volumes", "PVC") };
    let meanwhile = message!(
        "Until then, do not delete any {storage_kind} whose data may still be usable, and do not restart \
         {members}: a member that restarts without a quorum stops answering. Save a snapshot with {save}",
        storage_kind,
        members = responsive.join(" or "),
        save = responsive
            .first()
            .map(|name| Message::from(Command::save_member_snapshot(name)))
            .unwrap_or_default()
    );
    if responsive.len() >= quorum(voters) {
        let peer_failures: Vec<String> =
            peer_connections::confirmed_failures(etcd_state).iter().map(ToString::to_string).collect();
        let unproven = "they cannot reach each other, or their disks are too slow for an election".to_owned();
        let why = if peer_failures.is_empty() { unproven } else { peer_failures.join("; ") };
        return Blocked::because(
            Code::NoQuorum,
            format!(
                "the cluster has no quorum, although {} of {voters} members answer: {why}",
                responsive.len()
            ),
            message!(
                "the cluster recovers by itself once the members can reach each other. {meanwhile}",
                meanwhile
            ),
        );
    }
    let help = message!(
        "bring members back {with}: once at least {quorum} members are responding, the cluster recovers by \
         itself. {meanwhile}",
        with,
        quorum = quorum(voters),
        meanwhile
    );
    Blocked::because(
        Code::NoQuorum,
        format!(
            "the cluster has no quorum: {} of {voters} members {}, {} are needed; not answering: {}",
            responsive.len(),
            if responsive.len() == 1 { "answers" } else { "answer" },
            quorum(voters),
            unresponsive.join(", ")
        ),
        help,
    )
}
