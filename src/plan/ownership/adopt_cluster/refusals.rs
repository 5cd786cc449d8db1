//! Checks whether a cluster can be adopted, and tells the user what to change if it cannot.

use serde_json::Value;

use super::{
    addresses, data_dir_of, data_location, new_stack_advice, previous_owners, process_user, running_options,
    stateful_set_to_adopt, uses_peer_auto_tls,
};
use crate::{
    desired::Desired,
    plan::{Blocked, Code, Intent, model::facts, ownership::adopt},
    value::{
        access::{Auth, REFUSED},
        certificate::Side,
        command::Command,
        hook,
        member::Role,
        message::{Message, message},
        object::{Object, etcd_container, items},
        options::{Refusal, data_dir_on_volume, port_of},
        quantity::count,
        version::Version,
    },
    world::{
        observed::{Fetched, HelmRelease, Live, Lookup, Members, Observed, Pod, PreviousOwner},
        roster::{MemberFacts, Roster},
        rules::stop_hooks::{Armed, how_to_disarm},
    },
};

const RETRY_HELP: &str = "plan again in a moment; if the problem persists, first repair the cluster with the tool that deployed \
     it";

/// Returns the reasons that block the adoption, or an empty list if it can proceed. Returns `None` if no cluster is
/// being adopted.
pub fn adoption_blockers(desired: &Desired, observed: &Observed, intent: &Intent) -> Option<Vec<Blocked>> {
    let adopt = adopt::requested(desired, &observed.live, intent);
    let found = stateful_set_to_adopt(desired, &observed.live, &adopt)?;
    let found = &*observed.live.as_started(found);
    let roster = Roster::of(&desired.names, observed);
    let blocked = |refusal| refusal_to_blocker(found, refusal);
    let unread = running_options::unread_options_refusals(desired, &observed.live, found);
    // The remaining checks are unreliable without the members' options.
    if !unread.is_empty() {
        return Some(unread.into_iter().map(blocked).collect());
    }
    let misplaced_data = running_options::misplaced_data_refusals(desired, &observed.live, found).into_iter();
    let mut reasons: Vec<Blocked> = name_mismatches(desired, found)
        .into_iter()
        .map(|(key, refusal)| blocked(refusal).with_stack_key(key))
        .collect();
    reasons.extend(misplaced_data.map(|refusal| blocked(refusal).with_stack_key("inherited.data_dir")));
    if let Some(refusal) = data_location::refusal(desired, &observed.live, found) {
        // No value of `inherited.data_dir` would help, so drop the advice to change it.
        reasons.retain(|reason| reason.key.as_deref() != Some("inherited.data_dir"));
        reasons.push(blocked(refusal));
    }
    reasons.extend(
        client_port_refusal(desired, &observed.live)
            .map(|refusal| blocked(refusal).with_stack_key("inherited.client_service")),
    );
    reasons.extend(running_options::dropped_access_limit_refusals(desired, found).into_iter().map(blocked));
    let other_user = process_user::refusal(desired, &observed.live, found);
    reasons.extend(other_user.map(|refusal| blocked(refusal).with_stack_key("pod.run_as_user")));
    reasons.extend(previous_owners::git_ops_blocker(desired, observed, found));
    reasons.extend(
        release_and_pdb_refusals(&desired.names.namespace, &observed.live.previous_owner)
            .into_iter()
            .map(blocked),
    );
    reasons.extend(member_refusals(desired, observed, &roster, found).into_iter().map(blocked));
    Some(reasons)
}

pub fn refusal_to_blocker(set: &Object, Refusal { why, help }: Refusal) -> Blocked {
    Blocked::because(Code::AdoptCluster, format!("`{}` cannot be adopted: {why}", set.key), help)
}

fn refusal(why: impl Into<String>, help: impl Into<Message>) -> Refusal {
    Refusal { why: why.into(), help: help.into() }
}

/// Checks for a Helm release or a PodDisruptionBudget that would interfere with the adopted cluster.
fn release_and_pdb_refusals(namespace: &str, owner: &Lookup<PreviousOwner>) -> Vec<Refusal> {
    let owner = match owner {
        Lookup::Found(owner) => owner,
        Lookup::Absent => return Vec::new(),
        Lookup::Failed(reason) => {
            let help = "adopting it needs permission to list Secrets and disruption budgets in its namespace";
            return vec![refusal(
                format!("the other objects in its namespace cannot be read: {reason}"),
                help,
            )];
        }
    };
    let cannot_be_taken_out = |release: &&HelmRelease| release.part.is_none() && !release.runs.is_empty();
    let release = owner.release.as_ref().filter(cannot_be_taken_out).map(|release| {
        let runs = release.runs.iter().cloned().collect::<Vec<_>>().join(", ");
        refusal(
            format!(
                "Helm release `{}` also runs {runs}, and this tool cannot remove etcd's objects from the \
                 release's manifest",
                release.name
            ),
            "if you are planning against a recording, make a new recording. Otherwise annotate etcd's \
             objects with `helm.sh/resource-policy=keep`, and upgrade the release with etcd switched off",
        )
    });
    let budgets = owner.budgets.iter().map(|name| {
        refusal(
            format!("PodDisruptionBudget `{name}` also selects its pods, and Kubernetes refuses to evict a pod that has two budgets"),
            message!(
                "delete that budget: {delete}. The stack \
                 creates its own PodDisruptionBudget",
                delete = Command::kubectl(["--namespace", namespace, "delete", "pdb", name])
            ),
        )
    });
    release.into_iter().chain(budgets).collect()
}

/// Checks the names in `[inherited]` against the StatefulSet, and returns each refusal with its stack file
/// key. With a wrong name, the members would not find each other or their data.
fn name_mismatches(desired: &Desired, found: &Object) -> Vec<(&'static str, Refusal)> {
    let names = &desired.names;
    let text = |pointer: &str| found.body.pointer(pointer).and_then(Value::as_str);
    let pvc = found.pvc_template();
    let data_dir = data_dir_of(found);
    let service = text("/spec/serviceName").map(str::to_owned);
    let is_hidden = pvc.is_some() && data_dir.is_none() && names.inherited.data_dir.is_none();
    let comparisons = [
        ("inherited.peer_service", "its headless Service", service, names.peer_service().name),
        ("inherited.claim", "its claim template", pvc.map(str::to_owned), names.inherited.claim.clone()),
        ("inherited.data_dir", "its data directory", data_dir, names.default_data_dir().to_owned()),
    ];
    let hidden = is_hidden.then(|| {
        let help = "set `inherited.data_dir` to the data directory, relative to the volume";
        ("inherited.data_dir", refusal("its data directory cannot be determined", help))
    });
    let differs = |(key, what, actual, wanted): (&'static str, &str, Option<String>, String)| {
        let actual = actual.filter(|actual| *actual != wanted)?;
        Some((
            key,
            refusal(format!("{what} is `{actual}`, not `{wanted}`"), format!("set `{key}` to \"{actual}\"")),
        ))
    };
    comparisons.into_iter().filter_map(differs).chain(hidden).collect()
}

/// Refuses a client Service that does not expose etcd's client port. The adoption would change the Service's port,
/// which would cut off its clients.
fn client_port_refusal(desired: &Desired, live: &Live) -> Option<Refusal> {
    let service = live.object(&desired.names.client_service())?;
    let port = desired.names.ports.client;
    items(&service.body["spec"]["ports"]).all(|exposed| exposed["port"] != port).then(|| {
        refusal(
            format!("Service `{}` would move to port {port}, which cuts off its clients", service.key.name),
            "set `inherited.client_service` to a new name, so that this Service stays as it is",
        )
    })
}

/// Checks that etcd's member list matches the running pods, and that every member is healthy and can be
/// restarted.
fn member_refusals(
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'_>,
    found: &Object,
) -> Vec<Refusal> {
    // With the wrong peer port, no member would be matched to its pod.
    if let Some(port) = listed_peer_port(roster).filter(|port| *port != desired.names.ports.peer) {
        let why = format!("its members use peer port {port}, not {}", desired.names.ports.peer);
        return vec![refusal(why, format!("set `ports.peer` to {port}"))];
    }
    let Some(etcd_state) = roster.etcd_state.filter(|etcd_state| etcd_state.linearizable) else {
        return vec![no_quorum_refusal(observed)];
    };
    if let Some(address_refusal) = addresses::refusal(desired, observed, roster) {
        return vec![address_refusal];
    }
    if found.pvc_template().is_none() && uses_peer_auto_tls(found, &observed.live) {
        let why = "its members have no volumes, so each must rejoin as a new member. New members cannot \
             join, because the cluster uses self-signed peer certificates";
        return vec![refusal(why, new_stack_advice())];
    }
    let mut why = Vec::new();
    let replicas = facts::replicas(found);
    let members = usize::from(desired.stack.members);
    if let Some(pvc) = directly_mounted_pvc(found) {
        why.push(refusal(
            format!("its data is on PVC `{pvc}`, which does not come from a claim template"),
            new_stack_advice(),
        ));
    } else if found.pvc_template().is_none() {
        why.extend(move_to_pvcs_refusal(desired, &observed.live, roster, found));
    }
    if replicas != members {
        why.push(refusal(
            format!("it has {}, but the stack file says {members}", count(replicas, "member")),
            format!("set `cluster.members` to {replicas}. You can scale the cluster after the adoption"),
        ));
    }
    why.extend(auth_refusal(desired, &etcd_state.auth));
    why.extend(peer_tls_refusal(desired, &observed.live, roster));
    let others = observed.live.pods.found().into_iter().flatten();
    let others = others.filter(|pod| desired.names.ordinal_named(&pod.name).is_none());
    why.extend(others.map(|pod| {
        refusal(
            format!("pod {} also has the labels in `inherited.labels`, but is not a member", pod.name),
            "extend `inherited.labels` with a label that only the members' pods have",
        )
    }));
    why.extend(member_problems(roster, replicas).into_iter().map(|why| refusal(why, RETRY_HELP)));
    why.extend(
        roster.members().filter_map(|member| stop_hook_refusal(&desired.names.namespace, member.pod?)),
    );
    why
}

/// Describes alarms, learners, and members that are unlisted, unknown or unhealthy.
fn member_problems(roster: &Roster<'_>, replicas: usize) -> Vec<String> {
    let complaint = |member: &MemberFacts<'_>| match (&member.name, member.listed) {
        (name, None) => Some(format!("etcd does not list {name}")),
        (name, Some(member)) if member.role == Role::Learner => Some(format!("{name} is a learner")),
        (name, Some(_)) => Some(format!("{name} {}", roster.complaint(member)?)),
    };
    let unknown = roster.unknown().map(|member| {
        format!(
            "etcd lists member {} at {}, but that member has no pod",
            member.id,
            member.peer_urls.join(", ")
        )
    });
    let alarms =
        roster.etcd_state.into_iter().flat_map(|etcd_state| &etcd_state.alarms).map(|alarm| alarm.describe());
    roster.members().take(replicas).filter_map(complaint).chain(unknown).chain(alarms).collect()
}

fn stop_hook_refusal(namespace: &str, pod: &Pod) -> Option<Refusal> {
    let Armed::Unknown { command } = how_to_disarm(pod)? else { return None };
    Some(refusal(
        format!("{} has a preStop hook (`{command}`) that may remove the member from etcd", pod.name),
        message!(
            "use the tool that deployed the cluster to restart the pods without that `preStop` hook. To see the \
             whole hook, run {show}",
            show = hook::command_to_show(namespace, &pod.name)
        ),
    ))
}

/// Explains why we could not read from a quorum of members.
fn no_quorum_refusal(observed: &Observed) -> Refusal {
    let mut pods = observed.live.pods.found().into_iter().flatten();
    if let Some((pod, problem)) = pods.find_map(|pod| Some((&pod.name, pod.problem.as_ref()?))) {
        return refusal(
            format!("it has no quorum, and {pod} is not running: {}", problem.describe()),
            RETRY_HELP,
        );
    }
    let why = match &observed.members {
        Members::NotRunning => "no pod has the labels in `inherited.labels`".to_owned(),
        Members::Failed(reason) => format!("its members cannot be reached: {reason}"),
        Members::Read(_) => "its members have no quorum".to_owned(),
    };
    let mut pods = observed.live.pods.found().into_iter().flatten();
    let uses_tls = pods.any(|pod| !pod.plain.contains(&Side::Client));
    let help = match observed.members {
        Members::Failed(_) if uses_tls => format!(
            "with TLS, `[tls.existing]` must name the members' certificate in `client_secret`, and a \
             client certificate that the members accept in `operator_secret`. `--auto-tls` is not \
             supported. If both settings are correct, {RETRY_HELP}"
        ),
        _ => RETRY_HELP.to_owned(),
    };
    refusal(why, help)
}

/// Refuses the adoption if this tool cannot authenticate as `root`.
fn auth_refusal(desired: &Desired, auth: &Fetched<Auth>) -> Option<Refusal> {
    let has_certificate = desired.names.existing.client.is_some();
    let has_password = desired.names.root_password().is_some();
    let (why, help) = match auth {
        // The read succeeded, so if we sent a certificate, the members accepted it for `root`.
        Fetched::Found(auth) if !auth.enabled || has_password || has_certificate => return None,
        Fetched::Absent | Fetched::NotRead => return None,
        Fetched::Failed(reason) if has_certificate => (
            format!("this tool cannot log in to its members as `root`: {reason}"),
            "with TLS, this tool logs in with a certificate instead of a password. Configure the members \
             to verify client certificates, and set `tls.existing.operator_secret` to a Secret with a \
             certificate for `root`",
        ),
        Fetched::Failed(reason) if has_password => (
            format!("its members refuse the password of `root`: {reason}"),
            "check `inherited.root_password`",
        ),
        // The member has already reported its status over this connection, so a refusal is not about TLS.
        // Recordings store a failed read only as text, so the prefix is all that identifies a refusal.
        Fetched::Failed(reason) if !reason.starts_with(REFUSED) => {
            (format!("its members are reachable, but requests to them fail: {reason}"), RETRY_HELP)
        }
        _ => (
            "its members require a password, and this tool has none".to_owned(),
            "set `inherited.root_password` to the Secret with the password of `root`",
        ),
    };
    Some(refusal(why, help))
}

/// Returns the data PVC if a volume of the pod template names that PVC directly. A single-member cluster might be set
/// up this way. If a claim template has the volume's name, the claim template takes precedence.
fn directly_mounted_pvc(set: &Object) -> Option<&str> {
    let spec = &set.body["spec"]["template"]["spec"];
    let etcd = etcd_container(spec, "/containers")?;
    let has_data = |volume: &&Value| {
        volume["name"].as_str().is_some_and(|name| data_dir_on_volume(etcd, name).is_some())
    };
    let volume = items(&spec["volumes"]).find(has_data)?;
    let is_templated = volume["name"].as_str() == set.pvc_template();
    if is_templated { None } else { volume["persistentVolumeClaim"]["claimName"].as_str() }
}

/// The peer port of the first member that etcd lists.
fn listed_peer_port(roster: &Roster<'_>) -> Option<u16> {
    port_of(roster.etcd_state?.membership.members.first()?.peer_urls.first()?)
}

/// Checks that members without PVCs can rejoin, each with a new volume.
fn move_to_pvcs_refusal(
    desired: &Desired,
    live: &Live,
    roster: &Roster<'_>,
    set: &Object,
) -> Option<Refusal> {
    let location = format!("its members keep their data {}", data_location::describe_without_pvc(set));
    if facts::replicas(set) < 3 {
        return Some(refusal(
            format!(
                "{location}. With fewer than 3 members, the cluster would lose its quorum while a member \
                 moves to a new volume"
            ),
            new_stack_advice(),
        ));
    }
    // Adding a learner to etcd 3.3 silently adds a voter.
    let mut versions =
        roster.members().filter_map(|member| member.response()?.version.parse::<Version>().ok());
    if let Some(version) = versions.find(|version| version.minor < 4) {
        return Some(refusal(
            format!(
                "{location}. To move to volumes they must rejoin as learners, but etcd {version} does \
                 not support learners"
            ),
            message!(
                "upgrade the cluster to 3.4 with the tool that deployed it, or copy its keys to a new stack \
                 with `etcdctl make-mirror`"
            ),
        ));
    }
    let pvc = roster.members().find_map(|member| live.pvc(&desired.names.pvc(member.ordinal).name))?;
    Some(refusal(
        format!(
            "{location}. The adoption moves each member to a new, empty PVC, but PVC `{}` already exists",
            pvc.name
        ),
        "delete that PVC, or set `inherited.claim` to another name",
    ))
}

/// Checks that peer TLS would let the first restarted member reach the others.
fn peer_tls_refusal(desired: &Desired, live: &Live, roster: &Roster<'_>) -> Option<Refusal> {
    let names = &desired.names;
    let member =
        roster.members().find(|member| member.pod.is_some_and(|pod| !pod.plain.contains(&Side::Peer)))?;
    if member.listed?.peer_urls.iter().all(|url| url.starts_with("http://")) {
        return Some(refusal(
            format!(
                "cannot tell whether {} uses peer TLS. Its peer URL starts with `http://`, but its pod \
                 spec does not show that it listens without TLS",
                member.name
            ),
            "use the tool that deployed the cluster to set `--listen-peer-urls` in the container's \
             arguments",
        ));
    }
    let has_ca = names.existing.peer.is_some() || live.object(&names.peer_secret()).is_some();
    (names.peer_tls && !has_ca).then(|| {
        refusal(
            "its members use peer TLS, and would reject certificates from a new CA",
            "set `tls.existing.peer_secret` to a Secret with a certificate that they accept",
        )
    })
}
