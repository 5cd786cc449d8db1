//! What to do after a probe.

use jiff::{SignedDuration, Timestamp};
use serde_json::Value;

use super::{AttemptOutcome, Probed, Probing};
use crate::{
    plan::{
        Remedy,
        applications::{foreign_policies, probes},
        remedy,
    },
    report::{path::Checked, status::PendingState},
    stack::Network,
    value::{
        command::Command,
        message::{Message, message},
        path_stage::PathStage,
        quantity::join_with_and,
    },
    world::{
        observed::Members,
        rules::policies::{is_client_blocked, is_dns_blocked},
    },
};

/// If a member exited this recently, it might have been down when the probe tried to connect.
const RECENT_EXIT_WINDOW: SignedDuration = SignedDuration::from_secs(60);

/// Returns the advice for a probe that has passed every stage. It only points to the application if nothing in the
/// stack is known to make requests fail.
pub(super) fn describe_step_after_passing(
    Probing { status, observed, .. }: Probing<'_>,
    probed: &Probed,
) -> Message {
    let run_status = message!("run {status} for advice", status = Command::tool("status"));
    if !status.alarms.is_empty() {
        return message!(
            "{run_status} on the alarm. The probe only reads, so it passed although writes fail",
            run_status
        );
    }
    if !status.restarting.is_empty() {
        return message!(
            "{run_status} on the restarts. The probe passed, but it only tests the present moment",
            run_status
        );
    }
    let check_notes = if probed.notes.is_empty() { "" } else { "check the notes above, and then " };
    message!(
        "if an application still fails, {check_notes}read its log. The probe tested one moment only, so repeat it \
         if the failures come and go. It did not test the application's own settings, requests or access to the \
         mounted Secret{comparison}",
        check_notes,
        comparison = describe_comparison(&observed.members).unwrap_or_default()
    )
}

/// Returns a sentence on how to compare the members' data, if there are several members.
fn describe_comparison(members: &Members) -> Option<Message> {
    let Members::Read(etcd_state) = members else { return None };
    let revision = etcd_state.statuses.values().flatten().map(|status| status.revision).min()?;
    let compare = Command::tool("connect").syntax("-- etcdctl endpoint hashkv --rev").arg(revision);
    (etcd_state.statuses.len() > 1).then(|| {
        message!(
            ". If reads return wrong values, {compare} prints a hash of each member's data, in the order of their names",
            compare
        )
    })
}

/// Runs the remedy rules of `status` with the failed probe as extra evidence. Returns their advice only if it
/// reverts someone's edit.
///
/// Any other advice relies on evidence that only `status` shows, so the user is told to run `status` instead.
pub(super) fn advise_reverting_edit(probing: Probing<'_>, probed: &Probed, now: Timestamp) -> Option<Remedy> {
    let Probing { plan, desired, observed, .. } = probing;
    // An edit to the members cannot explain a DNS failure, or a NetworkPolicy that excludes the namespace. Reverting
    // the edit would restart the members for nothing.
    let failed = probed.path.iter().find(|checked| checked.has_failed()).map(|checked| checked.stage);
    if failed == Some(PathStage::Name)
        || failed == Some(PathStage::Connection) && is_namespace_excluded(probing)
    {
        return None;
    }
    let mut observed = observed.clone();
    observed.live.network.has_failed_probe = true;
    let advice = remedy(desired, &observed, plan, now)?;
    let Remedy::Apply { flags, .. } = &advice else { return None };
    let is_take_flag = |flag: &String| flag.starts_with("--take ");
    let only_reverts = flags.iter().any(is_take_flag)
        && flags.iter().all(|flag| is_take_flag(flag) || flag == "--allow-downtime");
    only_reverts.then_some(advice)
}

/// Returns advice for the first stage that failed. A fault that `status` finds in the stack takes priority, because
/// it may have caused the probe's failure.
pub(super) fn describe_next_step(
    probing @ Probing { desired, observed, status, sender, .. }: Probing<'_>,
    probed: &Probed,
    outcomes: &[(&str, AttemptOutcome)],
    egress_policies: &[&Value],
    now: Timestamp,
) -> Message {
    let run_status = message!("run {status}", status = Command::tool("status"));
    let mut own_faults = status
        .path
        .iter()
        .filter(|checked| checked.stage != PathStage::Connection)
        .flat_map(Checked::failures);
    if let Some(fault) = own_faults.next() {
        return message!(
            "{run_status} for advice on this problem: {problem}",
            run_status,
            problem = fault.problem
        );
    }
    let namespace = sender.namespace;
    let port = desired.names.ports.client;
    let is_stale = sender.secret(desired).is_some_and(|key| {
        status.application_secrets.contains_key(&key)
            && matches!(observed.live.bound.get(&key), Some(Ok(bound)) if !bound.is_current)
    });
    let has_pending_changes = status.pending.state == PendingState::Changes;
    let only_service_fails =
        outcomes.len() > 1 && outcomes[1..].iter().all(|(_, outcome)| *outcome == AttemptOutcome::Passed);
    let restarted = restarted_members(probing, now).join(", ");
    let is_closed = outcomes.iter().any(|(_, outcome)| match outcome {
        AttemptOutcome::Failed(PathStage::Connection, error) => {
            error.ends_with("EOF") || error.ends_with("reset by peer")
        }
        _ => false,
    });
    let label_hint =
        "If a policy admits pods by their labels, give the probe the application's labels with `--label`";
    let what = match probed.path.iter().find(|checked| checked.has_failed()).map(|checked| checked.stage) {
        _ if is_stale => {
            message!("run {apply} to update the application's Secret", apply = Command::plain_apply())
        }
        Some(PathStage::Tls | PathStage::Login) if has_pending_changes => message!(
            "run {apply}, which shows how the cluster differs from the stack file, and asks before changing \
             anything",
            apply = Command::plain_apply(),
        ),
        Some(PathStage::Connection | PathStage::Quorum) if !restarted.is_empty() => message!(
            "{run_status}, because {restarted} restarted during the probe or just before it",
            run_status,
            restarted,
        ),
        Some(PathStage::Connection | PathStage::Quorum) if !status.restarting.is_empty() => {
            message!("{run_status} for advice on the restarts", run_status)
        }
        Some(PathStage::Name) if is_dns_blocked(egress_policies) => message!(
            "allow UDP and TCP port 53 in an egress NetworkPolicy in {namespace}. No rule of the policies that \
             select this pod allows DNS. {label_hint}",
            namespace,
            label_hint,
        ),
        Some(PathStage::Name) => message!(
            "fix DNS for pods in {namespace}: check the cluster's DNS server, and that no NetworkPolicy \
             blocks port 53. {label_hint}",
            namespace,
            label_hint,
        ),
        Some(PathStage::Connection) if only_service_fails => message!(
            "check kube-proxy, or its replacement, on the pod's node: the pod can reach the members \
             directly, but not through the Service"
        ),
        Some(PathStage::Connection) if is_namespace_excluded(probing) => message!(
            "add {entry} to `network.allow_clients` and apply. That setting currently blocks the namespace \
             `{namespace}`",
            entry = Network::allow_namespace_entry(namespace),
            namespace,
        ),
        Some(PathStage::Connection)
            if let Some(finding) = describe_if_only_own_node_answers(probing, outcomes) =>
        {
            message!(
                "check the network between the nodes: firewalls for port {port}, routes and the MTU. \
                 {finding}",
                port,
                finding,
            )
        }
        Some(PathStage::Connection) if is_closed => message!(
            "find out what accepts connections from {namespace} and then closes them. The likely cause is a \
             proxy, such as a service mesh sidecar that enforces a policy. Using the wrong URL scheme (http \
             or https) causes the same error",
            namespace,
        ),
        Some(PathStage::Connection) => message!(
            "allow traffic on port {port} from pods in {namespace} to the members: check NetworkPolicies in \
             both namespaces, firewalls, routes and the MTU. {label_hint}",
            port,
            namespace,
            label_hint,
        ),
        Some(PathStage::Tls) => message!(
            "replace the certificate named in the error, or add its CA to the CA bundle of the client or \
             member that rejects it"
        ),
        Some(PathStage::Login) => message!(
            "run {plan} to check whether the etcd user, password and roles match the stack file",
            plan = Command::tool("plan"),
        ),
        Some(PathStage::Member) => {
            message!("check DNS and the Service: requests are reaching the wrong etcd cluster or member")
        }
        _ => run_status,
    };
    let are_healthy =
        status.members.iter().all(|member| member.healthy == Some(true)) && status.has_quorum == Some(true);
    let members =
        if are_healthy && restarted.is_empty() && status.restarting.is_empty() && status.alarms.is_empty() {
            ". The members are healthy: do not restart or replace them"
        } else {
            ""
        };
    message!("{what}. Then run this again{members}", what, members)
}

/// Returns a sentence if the probe reached every member on its own node, and could connect to none on other nodes.
fn describe_if_only_own_node_answers(
    Probing { observed, node, .. }: Probing<'_>,
    outcomes: &[(&str, AttemptOutcome)],
) -> Option<String> {
    let node = node?;
    let members = outcomes.iter().filter_map(|(target, outcome)| Some((observed.live.pod(target)?, outcome)));
    let (local, remote): (Vec<_>, Vec<_>) = members.partition(|(pod, _)| pod.node.as_deref() == Some(node));
    let is_unreachable =
        |outcome: &AttemptOutcome| matches!(outcome, AttemptOutcome::Failed(PathStage::Connection, _));
    let is_split = local.iter().all(|(_, outcome)| **outcome == AttemptOutcome::Passed)
        && remote.iter().all(|(_, outcome)| is_unreachable(outcome));
    let names = join_with_and(&Vec::from_iter(local.iter().map(|(pod, _)| pod.name.as_str())));
    (is_split && !local.is_empty() && !remote.is_empty())
        .then(|| format!("The pod reached only {names}, on its own node ({node})"))
}

/// Returns true if `network.allow_clients` excludes the probe's namespace, and no other NetworkPolicy is known to admit
/// that namespace.
fn is_namespace_excluded(probing @ Probing { desired, observed, .. }: Probing<'_>) -> bool {
    let others = foreign_policies(desired, &observed.live, "Ingress");
    probes::is_blocked_by_policy(desired, probing.any_pod_in_namespace())
        && (others.is_empty()
            || is_client_blocked(&others, desired.names.ports.client, probing.any_pod_in_namespace()))
}

/// Returns the members whose etcd process exited recently. They could be in a crash loop even if they respond now.
fn restarted_members(Probing { observed, .. }: Probing<'_>, now: Timestamp) -> Vec<&str> {
    let pods = observed.live.pods.found().into_iter().flatten();
    pods.filter(|pod| pod.exited_at.is_some_and(|at| now.duration_since(at) < RECENT_EXIT_WINDOW))
        .map(|pod| pod.name.as_str())
        .collect()
}
