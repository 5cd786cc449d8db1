//! Advice for network failures between clients and members, or among the members.
//!
//! The members' data is intact, so this advice never replaces a member. It undoes the change that broke the network
//! path or, if the failure is outside the stack, says which connection is failing.
//!
//! For example, the pod of `orders-2` has lost a label, so no Service selects it. Its peers cannot resolve its
//! name, which resembles broken DNS. The advice is the `kubectl label` that restores the label.

use super::{
    Advice, Remedy,
    causes::{delete, kubectl_remedy},
    edits, services,
};
use crate::{
    plan::{Plan, applications::probes, model::context::PlanContext},
    value::{command::Command, message::message, object::Kind},
    world::{
        roster::{Endpoint, MemberFacts, Mismatch},
        rules::{causes::Cause, peer_connections, stopping::Obstacle},
    },
};

/// Advises a fix if the Services miss a member or route to a non-member. Edits to a Service are undone first,
/// because they may be the cause of the other mismatches.
pub fn fix_service_routing(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Advice> {
    let PlanContext { desired, observed, roster, now, .. } = context;
    let undo = |mismatch: Mismatch<'_>| match mismatch {
        Mismatch::Stranger(endpoint) => advise_removing_stray_endpoint(context, endpoint),
        Mismatch::Unlabelled(pod) => kubectl_remedy(
            &["-n", &desired.names.namespace, "label", "pod", &pod.name, "--overwrite"],
            &Vec::from_iter(pod.missing_labels.iter().map(String::as_str)),
            format!(
                "restores the labels of {}, so that the Services and the StatefulSet select it again. The \
                 pod keeps its data and does not restart",
                pod.name
            ),
        )
        .map(Advice::from),
        Mismatch::Unready(_) | Mismatch::Unfit(_) | Mismatch::LeftOut(..) => None,
    };
    let mismatches = roster.endpoint_mismatches(&desired.names, &observed.live, now);
    let apply_helps = plain_plan.is_applicable()
        && plain_plan.changes.iter().any(|change| change.key.kind == Kind::Service);
    edits::revert_service_edits(context, plain_plan)
        .or_else(|| {
            if mismatches.is_empty() || apply_helps {
                None
            } else {
                services::restore_selection(context).map(Advice::from)
            }
        })
        .or_else(|| mismatches.into_iter().find_map(undo))
}

/// Advises deleting an EndpointSlice that someone has added, or taking a stray pod out of the selector. Returns
/// `None` for an address that Kubernetes itself should have dropped.
fn advise_removing_stray_endpoint(
    PlanContext { desired, observed, .. }: PlanContext<'_>,
    endpoint: Endpoint<'_>,
) -> Option<Advice> {
    let names = &desired.names;
    if !endpoint.is_from_service_selector() {
        let purpose = "stops routing clients to the addresses in that EndpointSlice";
        let slice = endpoint.slice?["metadata"]["name"].as_str()?;
        let step = kubectl_remedy(&["-n", &names.namespace, "delete", "endpointslice"], &[slice], purpose)?;
        let ask = format!(
            "find out who has added EndpointSlice {slice}, and stop any controller that maintains it"
        );
        return Some(Advice::conditional(ask.into(), "that EndpointSlice was added by mistake", step));
    }
    // Leave a pod alone if it lacks this stack's labels. It is only selected because someone edited the Service, and it
    // could be another stack's member.
    let poses_as_member =
        |name: &&str| observed.live.pod(name).is_some_and(|pod| pod.missing_labels.is_empty());
    let pod = endpoint.pod.filter(|pod| names.ordinal_named(pod).is_none()).filter(poses_as_member)?;
    let label = names.inherited.labels.keys().next().map_or(crate::desired::STACK_LABEL, String::as_str);
    let purpose = "stops routing new connections to that pod. Existing connections stay open until the \
         pod stops. Data that clients wrote to that pod is not in this cluster";
    kubectl_remedy(&["-n", &names.namespace, "label", "pod", pod], &[&format!("{label}-")], purpose)
        .map(Advice::from)
}

/// Advises a new pod for a member whose own pod has lost its routes, because a new pod gets a new network. Returns
/// `None` if there is no such member, or if deleting the pod could cost the member its data or its membership.
pub fn recreate_pod_without_routes(
    context @ PlanContext { desired, roster, .. }: PlanContext<'_>,
) -> Option<Remedy> {
    let survives_new_pod = |member: &MemberFacts<'_>| {
        !desired.names.data_in_pods
            && member.pvc.is_some()
            && member.recorded_pvc_problem().is_none()
            && member.pod.is_some_and(|pod| !pod.terminating && !pod.mounts_no_pvc && pod.foreign.is_none())
    };
    let member = roster
        .members()
        .find(|member| member.cause_from_evidence() == Some(&Cause::NoRoute) && survives_new_pod(member))?;
    let name = member.name.as_str();
    let purpose = message!(
        "gives {name} a new pod with a new network, and keeps its data. If the new pod has the same fault, \
         {fix}",
        name,
        fix = Cause::NoRoute.suggest_fix(name)
    );
    delete(context, "pod", &[name], purpose)
}

/// Advises reconnecting the first pair of voters with a confirmed connection failure, if there is one.
pub fn fix_peer_connection(PlanContext { roster, .. }: PlanContext<'_>) -> Option<Remedy> {
    let failure = peer_connections::confirmed_failures(roster.etcd_state?).into_iter().next()?;
    let mut ends = failure.ends.clone();
    ends.sort();
    Some(Remedy::ByHand {
        what: message!(
            "reconnect {members}: {help}",
            members = ends.join(" and "),
            help = Obstacle::PeerFailure(failure).help()
        ),
    })
}

/// Advises on healthy members that are unreachable because of the pod network or the EndpointSlice controller.
/// Returns `None` unless the plain plan is empty, because applying it might help.
pub fn advise_on_external_network_fault(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let PlanContext { desired, observed, roster, now, .. } = context;
    let is_outdated =
        |mismatch: &Mismatch<'_>| matches!(mismatch, Mismatch::Stranger(_) | Mismatch::LeftOut(..));
    let what = if let Some(unreached) = roster.unreached_by_guard(&observed.live, now).first() {
        message!(
            "allow traffic from other pods to {member} at {address}: check firewalls, NetworkPolicies and \
             the routes to its node{probe}",
            member = unreached.member,
            address = unreached.address,
            probe = probes::command(desired)
                .map(|command| message!(". {command} tests the connection from a new pod", command))
                .unwrap_or_default()
        )
    } else if roster.endpoint_mismatches(&desired.names, &observed.live, now).iter().any(is_outdated) {
        "check kube-controller-manager, which should keep the EndpointSlices in sync with the Ready pods"
            .into()
    } else {
        return None;
    };
    let what = message!("{what}. Restarting or replacing a member will not fix this", what);
    plain_plan.is_empty().then_some(Remedy::ByHand { what })
}

/// Advises retrying or probing from inside the cluster, if the only known failure is that this tool cannot connect.
pub fn advise_on_unreachable_members(PlanContext { desired, roster, .. }: PlanContext<'_>) -> Option<Remedy> {
    roster.seems_healthy_but_unreachable().then(|| Remedy::ByHand {
        what: message!(
            "run {status} again{or_probe}. This tool cannot connect, but the cluster may still be serving \
             clients, so do not restart or replace any member",
            status = Command::tool("status"),
            or_probe = probes::command(desired).map_or_default(|command| message!(
                ", or test from inside the cluster with {command}",
                command
            )),
        ),
    })
}
