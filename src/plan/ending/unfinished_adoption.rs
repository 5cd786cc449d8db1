//! Undoes the first steps of an adoption when the stack is released, so that its chart can manage the cluster again.
//!
//! Before an adoption restarts any member, it changes the peer URLs and disarms the `preStop` hooks. The release
//! restores the peer URLs, but only prints the commands that re-arm the hooks. The chart might restart every pod when
//! it takes the cluster back, and each armed hook would then remove its member.
//!
//! If the adoption has already replaced the StatefulSet, a new pod would start from this tool's template, which may use
//! another scheme for peers than the running pods. The members then keep both peer URLs, and the release prints the
//! commands that restore the original URLs once that StatefulSet is gone.

use super::back_to_helm;
use crate::{
    desired::{Desired, Names},
    plan::{Action, Draft, Step, Warning, WarningCode},
    value::{
        certificate::Side,
        command::Command,
        member::{Id, same_address},
        message::{Message, message},
        object::{Object, items},
        shell::quoted,
    },
    world::{
        observed::{Live, Observed, Pod},
        roster::{MemberFacts, Roster},
    },
};

/// Returns true if any member still runs in a pod that another tool created.
pub fn has_foreign_pods(live: &Live) -> bool {
    live.pods.found().into_iter().flatten().any(|pod| pod.foreign.is_some())
}

/// Adds the step that restores the peer URLs, and the warnings about what is left for the user to do.
pub fn undo_adoption(plan: &mut Draft, desired: &Desired, observed: &Observed) {
    let names = &desired.names;
    let roster = Roster::of(names, observed);
    // Old and new pods need both peer URLs to reach each other.
    if let Some(pod) = roster.members().filter_map(|member| member.pod).find(|pod| pod.foreign.is_none()) {
        plan.warnings.push(WarningCode::AdoptionIrreversible.warning(format!(
            "the adoption has already restarted {}, so the previous chart cannot manage this cluster \
             again, and the peer URLs stay as they are",
            pod.name
        )));
        return;
    }
    let is_pod_missing = roster.members().any(|member| member.listed.is_some() && member.pod.is_none());
    let set = observed.live.object(&names.stateful_set());
    let has_our_template = set.is_some_and(|set| has_our_pod_template(names, set));
    let mut postponed = Vec::new();
    if roster.has_quorum() && !is_pod_missing {
        let changed =
            roster.members().filter_map(|member| Some((member, peer_urls_to_restore(names, member)?)));
        let mut actions = Vec::new();
        for (member, peer_urls) in changed {
            match member.listed {
                Some(listed) if has_our_template && listed.peer_urls.len() > 1 => {
                    postponed.push((listed.id, peer_urls));
                }
                _ => actions.push(Action::SetPeerUrls { name: member.name.clone(), peer_urls }),
            }
        }
        if !actions.is_empty() {
            plan.steps.push(Step::new("restore the peer URLs that the adoption changed", actions));
        }
    } else {
        plan.warnings.push(WarningCode::PeerUrlsNotRestored.warning(
            "the adoption may have changed the peer URLs, and this plan cannot restore them without a quorum \
             and a pod for every member. If you want the previous chart to manage the cluster again, do not \
             approve this plan: wait until all members are running, then run `release`. If you release the \
             stack now, a second `release` will not restore the URLs",
        ));
    }
    plan.warnings.extend(restart_warning(names, &roster, set));
    plan.warnings.push(WarningCode::StepsToPreviousTool.warning(describe_going_back(
        names,
        &observed.live,
        &postponed,
    )));
    plan.warnings.extend(back_to_helm::rollback_warning(names, &observed.live));
    let replicas = roster.members().filter(|member| member.listed.is_some()).count();
    let commands = Vec::from_iter(
        roster.members().filter_map(|member| reenable_prestop_hook_command(names, member, replicas)),
    );
    if !commands.is_empty() {
        plan.warnings.push(WarningCode::PreStopHooksDisabled.warning(message!(
            "the `preStop` hooks stay disabled. An enabled hook removes the member from etcd when the \
             pod stops, so first upgrade the chart and wait until it has finished restarting the \
             members. Only then, enable the hooks:\n{commands}",
            commands = Message::join(commands, "\n")
        )));
    }
}

/// Whether the StatefulSet's pods read the bootstrap ConfigMap. Labels cannot show whose StatefulSet it is, because an
/// interrupted release may have removed them.
fn has_our_pod_template(names: &Names, set: &Object) -> bool {
    let containers = items(&set.body["spec"]["template"]["spec"]["containers"]);
    let mut variables = containers.flat_map(|container| items(&container["env"]));
    variables.any(|variable| variable["valueFrom"]["configMapKeyRef"]["name"] == names.bootstrap().name)
}

/// Warns if a member would not come back after its pod is deleted.
fn restart_warning(names: &Names, roster: &Roster<'_>, set: Option<&Object>) -> Option<Warning> {
    let key = names.stateful_set();
    let has_no_volume = roster.members().any(|member| member.pod.is_some_and(|pod| pod.mounts_no_pvc));
    let problem = match set {
        None => format!("`{key}` does not exist, so a deleted pod is not recreated"),
        Some(set) if has_no_volume && has_our_pod_template(names, set) => format!(
            "the members keep their data in their pods, and a new pod of `{key}` cannot rejoin without data"
        ),
        Some(_) => return None,
    };
    Some(
        WarningCode::PodsCannotReturn
            .warning(format!("{problem}. Return the cluster to its previous tool before any pod is deleted")),
    )
}

/// Lists the steps that return the released cluster to its previous tool. `postponed` has the original peer URLs of
/// the members that keep both URLs.
fn describe_going_back(names: &Names, live: &Live, postponed: &[(Id, Vec<String>)]) -> Message {
    let delete = kubectl(names).args(["delete", "statefulset", &names.stateful_set().name]);
    let mut steps = vec![Message::from(delete.syntax("--cascade=orphan --ignore-not-found"))];
    steps.extend(postponed.iter().map(|(id, urls)| {
        let update = Command::tool("connect").syntax("-- etcdctl member update").arg(id);
        update.arg(format!("--peer-urls={}", urls.join(","))).into()
    }));
    steps.extend(back_to_helm::steps(names, live));
    let why = if postponed.is_empty() {
        ""
    } else {
        "the members keep both peer URLs, because new pods would start from this tool's StatefulSet. Such a pod \
         only accepts peers at the URL that the adoption added, so check the pods' ages before you go back. If a \
         pod has been recreated since the release, the steps below can make the cluster lose its quorum: skip \
         them, and leave the StatefulSet and the peer URLs as they are. The cluster then keeps running, but its \
         previous tool can no longer manage it. "
    };
    let to = if why.is_empty() { "to" } else { "If no pod has been recreated and you want to" };
    message!(
        "{why}{to} return the cluster to its previous tool after the release, take these steps in order (see \
         \"Going back\" in docs/migrating.md):\n{steps}",
        why,
        to,
        steps = Message::join(steps, "\n")
    )
}

/// Returns a member's original peer URLs, or `None` if the adoption has not changed them.
fn peer_urls_to_restore(names: &Names, member: &MemberFacts<'_>) -> Option<Vec<String>> {
    let listed = &member.listed?.peer_urls;
    let our_urls = names.both_peer_urls(member.ordinal);
    let peer_urls = original_peer_urls(member.pod?, &our_urls);
    let was_changed = listed.iter().all(|url| our_urls.contains(url)) && *listed != peer_urls;
    was_changed.then_some(peer_urls)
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

/// Returns the command that re-arms a member's `preStop` hook once the chart has restarted the pods.
///
/// Both waits are needed. If a new StatefulSet has taken over running pods, `rollout status` reports success before the
/// first pod has restarted. And `updatedReplicas` counts the last pod before its container has started.
fn reenable_prestop_hook_command(
    names: &Names,
    member: &MemberFacts<'_>,
    replicas: usize,
) -> Option<Message> {
    let hook = member.pod?.stop_hook.as_ref()?;
    let script = hook.needs?.script_to_rearm_hook(member.listed?.id);
    let set = format!("statefulset/{}", names.stateful_set().name);
    let condition = format!("--for={}", quoted(&format!("jsonpath={{.status.updatedReplicas}}={replicas}")));
    let commands = [
        kubectl(names).args(["wait", &set]).quoted_args([condition]).arg("--timeout=30m"),
        kubectl(names).args(["rollout", "status", &set]),
        kubectl(names).args([
            "exec",
            &member.name,
            "--container",
            &hook.container,
            "--",
            "sh",
            "-c",
            &script,
        ]),
    ];
    Some(message!("`{line}`", line = Message::join(commands.map(Command::bare), " && ")))
}

fn kubectl(names: &Names) -> Command {
    Command::kubectl(["--namespace", &names.namespace])
}
