//! Undoes the first steps of an adoption when the stack is released, so that its chart can manage the cluster again.
//!
//! Before an adoption restarts any member, it changes the peer URLs and disarms the `preStop` hooks. The release
//! restores the peer URLs, but only prints the commands that re-arm the hooks. The chart might restart every pod when
//! it takes the cluster back, and each armed hook would then remove its member.

use crate::{
    desired::{Desired, Names},
    plan::{Action, Plan, Step},
    value::{certificate::Side, member::same_address, shell::quoted},
    world::{
        observed::{Live, Observed, Pod},
        roster::{Known, Roster},
    },
};

/// Returns true if any member still runs in a pod that another tool created.
pub fn has_foreign_pods(live: &Live) -> bool {
    live.pods.found().into_iter().flatten().any(|pod| pod.foreign.is_some())
}

/// Adds the step that restores the peer URLs, and the warnings about what is left for the user to do.
pub fn undo_adoption(plan: &mut Plan, desired: &Desired, observed: &Observed) {
    let names = &desired.names;
    let roster = Roster::of(names, observed);
    // Old and new pods need both peer URLs to reach each other.
    if let Some(pod) = roster.members().filter_map(|member| member.pod).find(|pod| pod.foreign.is_none()) {
        plan.warnings.push(format!(
            "the adoption has already restarted {}, so the previous chart cannot manage this cluster again, and the \
             peer URLs stay as they are",
            pod.name
        ));
        return;
    }
    let is_pod_missing = roster.members().any(|member| member.listed.is_some() && member.pod.is_none());
    if roster.has_quorum() && !is_pod_missing {
        let actions = Vec::from_iter(roster.members().filter_map(|member| restore_peer_urls(names, member)));
        if !actions.is_empty() {
            plan.steps.push(Step::new("restore the peer URLs that the adoption changed", actions));
        }
    } else {
        plan.warnings.push(
            "the adoption may have changed the peer URLs, and this plan cannot restore them without a \
             quorum and a pod for every member. If you want the previous chart to manage the cluster \
             again, do not approve this plan: wait until all members are running, then run `release`. If \
             you release the stack now, a second `release` will not restore the URLs"
                .to_owned(),
        );
    }
    let replicas = roster.members().filter(|member| member.listed.is_some()).count();
    let commands = Vec::from_iter(
        roster.members().filter_map(|member| reenable_prestop_hook_command(names, member, replicas)),
    );
    if !commands.is_empty() {
        plan.warnings.push(format!(
            "the `preStop` hooks stay disarmed. An armed hook removes the member from etcd when the pod stops, \
             so first upgrade the chart and wait until it has finished restarting the members. Only then, re-arm \
             the hooks:\n{}",
            commands.join("\n")
        ));
    }
}

fn restore_peer_urls(names: &Names, member: &Known<'_>) -> Option<Action> {
    let listed = &member.listed?.peer_urls;
    let our_urls = names.both_peer_urls(member.ordinal);
    let peer_urls = original_peer_urls(member.pod?, &our_urls);
    let was_changed = listed.iter().all(|url| our_urls.contains(url)) && *listed != peer_urls;
    was_changed.then(|| Action::SetPeerUrls { name: member.name.clone(), peer_urls })
}

/// Returns the peer URLs that the pod advertises. A chart's scripts use these URLs to look up the pod's member.
///
/// Falls back to the pod's own address, with the scheme that the pod listens on. The fallback applies if the URLs could
/// not be read, or if they point elsewhere. For example, `localhost` or an IP address might never have worked.
fn original_peer_urls(pod: &Pod, [plain, tls]: &[String; 2]) -> Vec<String> {
    let own = if pod.plain.contains(&Side::Peer) { plain } else { tls };
    let is_equivalent =
        |url: &str| same_address(url, own) && url.starts_with("https:") == own.starts_with("https:");
    match pod.foreign.as_ref().and_then(|foreign| foreign.peer_urls.as_deref()) {
        Some(urls) if urls.split(',').all(is_equivalent) => urls.split(',').map(str::to_owned).collect(),
        _ => vec![own.clone()],
    }
}

/// Returns the command that re-arms a member's `preStop` hook once the chart has restarted the pods. The command does
/// not wait with `kubectl rollout status`. If a new StatefulSet has taken over running pods, `rollout status` reports
/// success before the first pod has restarted.
fn reenable_prestop_hook_command(names: &Names, member: &Known<'_>, replicas: usize) -> Option<String> {
    let hook = member.pod?.stop_hook.as_ref()?;
    let kubectl = format!("kubectl --namespace {}", names.namespace);
    Some(format!(
        "`{kubectl} wait statefulset/{} --for={} --timeout=30m && {kubectl} exec {} --container {} -- sh -c {}`",
        names.stateful_set().name,
        quoted(&format!("jsonpath={{.status.updatedReplicas}}={replicas}")),
        member.name,
        quoted(&hook.container),
        quoted(&hook.needs?.script_to_rearm_hook(member.listed?.id))
    ))
}
