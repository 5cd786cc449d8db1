//! Finds out why a member is not serving, from its Events, its log, and what its peers logged about it.
//!
//! A cause is certain if etcd or the kubelet reports it directly, but is only called *likely* if we infer it from
//! symptoms. Without evidence, no cause is reported.
//!
//! For example, five seconds ago `orders-1` logged `dial tcp 10.0.0.7:2380: i/o timeout`, and a running pod has that
//! address. A network failure between `orders-1` and that pod is then likely. If no running pod has the address, the
//! line is ignored, because the peer may simply be down.

use std::{fmt, net::SocketAddr};

use jiff::SignedDuration;

use crate::{
    value::{
        crash_log::{self, OsError},
        member_log::Line,
        path_stage::PathStage,
        reason::{Phase, Reason},
    },
    world::observed::{Event, Evidence, Pod, PodProblem},
};

/// The age at which a logged network error counts as resolved. A running member logs an ongoing error every five
/// seconds.
const MAX_ERROR_AGE: SignedDuration = SignedDuration::from_secs(12);

/// How long DNS, NetworkPolicies and provisioners may take to catch up with a new pod.
pub(crate) const NEW_POD_GRACE_PERIOD: SignedDuration = SignedDuration::from_secs(30);

/// Why a member does not serve.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The directory or device behind the member's volume is missing from its node.
    VolumeMissing,
    /// The member's disk is still attached to the node of its previous pod.
    AttachedElsewhere,
    /// No provisioner has responded to the member's PVC. Holds the name of the provisioner, if the Event has it.
    NoProvisioner(Option<String>),
    /// The provisioner has reported an error for the member's PVC.
    ProvisioningFailed,
    /// The member waits for the lock on its database.
    Locked,
    /// The peer URLs stored in the member's data point to another namespace, which is named here.
    LooksIn(String),
    /// The member hit an operating system error, such as a full disk.
    OsError(OsError),
    /// The member has exited, but its pod's status does not show that yet. The text explains its fatal log line.
    Exited(&'static str),
    /// The member and a peer belong to different clusters.
    OtherCluster,
    /// Writes to the member's disk stall.
    SlowDisk,
    /// A request between the member and a running peer failed. Holds the stage (DNS, TCP or TLS) and the log line.
    PeerRequestFailed(PathStage, Line),
    /// The member's own kernel has no route for its requests. A filter would cause a timeout or a refusal instead.
    NoRoute,
    /// The member's pod is Ready, but the member has not opened its client port.
    Unpublished,
    /// The member keeps failing to join, because its peers are running but do not respond to it.
    Unanswered,
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Cause::VolumeMissing => "its volume's directory or device does not exist on its node",
            Cause::AttachedElsewhere => {
                "its disk is still attached to another node. Kubernetes detaches it within a minute after a drain, \
                 and after six minutes if that node is lost"
            }
            Cause::NoProvisioner(Some(name)) => {
                return write!(f, "the provisioner `{name}` has not created a volume for its PVC");
            }
            Cause::NoProvisioner(None) => "no provisioner has created a volume for its PVC",
            Cause::ProvisioningFailed => "the provisioner has failed to create a volume for its PVC",
            Cause::Locked => {
                "its database file is either locked by another process or slow to open (etcd logs the \
                 same message in both cases)"
            }
            Cause::LooksIn(namespace) => {
                return write!(f, "it looks for the other members in namespace `{namespace}`, because its data was created there");
            }
            Cause::OsError(os_error) => os_error.explanation_text(),
            Cause::Exited(meaning) => meaning,
            Cause::OtherCluster => crash_log::OTHER_CLUSTER,
            Cause::SlowDisk => {
                "writes to its disk stall for more than a second: check the disk, or move the member to another disk"
            }
            Cause::PeerRequestFailed(PathStage::Name, _) => "the members' names do not resolve in DNS (a lookup failed on this member or on a peer)",
            Cause::PeerRequestFailed(PathStage::Tls, _) => "TLS connections between this member and a peer are failing",
            Cause::PeerRequestFailed(..) => "connections between its pod and another member are failing",
            Cause::NoRoute => "the network of its own pod is broken: the pod has no route to other addresses",
            Cause::Unpublished => "it passes its probe but is not serving clients, because it cannot announce itself to the cluster",
            Cause::Unanswered => "it keeps failing to join, although other members are running",
        })
    }
}

const POLICIES: &str = "see docs/production.md for the policies that a default-deny namespace needs";

/// How many restarts are normal for a new member while DNS and NetworkPolicies catch up with its pod.
pub(super) const EXPECTED_STARTUP_RESTARTS: i32 = 2;

impl Cause {
    /// Whether this is a network problem between members, which would also affect a replacement member.
    pub(crate) fn is_network_failure(&self) -> bool {
        matches!(self, Cause::PeerRequestFailed(..) | Cause::NoRoute | Cause::Unanswered)
    }

    /// Whether the member's PVC is waiting for a volume.
    pub(crate) fn is_unprovisioned_volume(&self) -> bool {
        matches!(self, Cause::NoProvisioner(_) | Cause::ProvisioningFailed)
    }

    /// Whether the cause is inferred from symptoms, rather than reported by etcd or the kubelet.
    pub(crate) fn is_inferred_from_symptoms(&self) -> bool {
        self.is_network_failure() || *self == Cause::SlowDisk
    }

    /// Whether the pod's status has the same explanation. Both take their explanations from the constants in `crash_log`.
    pub(crate) fn is_shown_by(&self, problem: &PodProblem) -> bool {
        matches!(self, Cause::OsError(_) | Cause::Exited(_) | Cause::OtherCluster)
            && problem.meaning().is_some_and(|meaning| self.to_string() == meaning)
    }

    /// Describes the cause, prefixed with "likely:" if it is uncertain.
    pub(crate) fn describe(&self) -> String {
        if self.is_inferred_from_symptoms() { self.describe_with_prefix() } else { self.to_string() }
    }

    /// Describes the cause, prefixed with "likely:" or "cause:".
    pub(crate) fn describe_with_prefix(&self) -> String {
        format!("{}: {self}", if self.is_inferred_from_symptoms() { "likely" } else { "cause" })
    }

    /// Tells the user how to fix the member called `name`.
    pub fn suggest_fix(&self, name: &str) -> String {
        match self {
            Cause::VolumeMissing => format!("mount the disk of {name} again"),
            Cause::AttachedElsewhere => format!(
                "wait for the disk of {name} to move, which keeps its data (see docs/runbooks.md#a-member-waits-for-its-disk)"
            ),
            Cause::NoProvisioner(provisioner) => format!(
                "install or start {}, or set `storage.class` to a class that works",
                provisioner.as_deref().map_or("the StorageClass's provisioner".to_owned(), |name| {
                    format!("the provisioner `{name}`")
                })
            ),
            Cause::ProvisioningFailed => {
                format!(
                    "fix the error that the provisioner reports for the PVC of {name}, or correct `[storage]`"
                )
            }
            Cause::Locked => format!(
                "stop the process that holds the lock on the database of {name}. The process may be on the \
                 member's node or on the file server. If no process holds the lock, check the disk"
            ),
            Cause::PeerRequestFailed(PathStage::Name, _) => {
                format!(
                    "fix DNS: check that the cluster's DNS server is running and that no NetworkPolicy \
                     blocks DNS traffic ({POLICIES})"
                )
            }
            Cause::PeerRequestFailed(PathStage::Tls, _) => {
                format!(
                    "fix the certificate that was rejected in the logs above. It belongs to {name} or \
                    one of its peers"
                )
            }
            Cause::PeerRequestFailed(..) | Cause::Unanswered => format!(
                "reconnect {name} and its peers: check NetworkPolicies, firewalls, and the routes and the MTU between \
                 their nodes ({POLICIES})"
            ),
            Cause::NoRoute => {
                format!("restore the routes inside the pod of {name}: check the network plugin on its node")
            }
            Cause::LooksIn(_)
            | Cause::OsError(_)
            | Cause::Exited(_)
            | Cause::OtherCluster
            | Cause::SlowDisk
            | Cause::Unpublished => {
                format!("fix what keeps {name} from serving: {self}")
            }
        }
    }
}

/// Whether a DNS query could not even be sent. Connecting a UDP socket sends nothing, so only the pod's own routing
/// table can cause this error. Over TCP, a router may cause it too.
fn shows_no_local_route(text: &str) -> bool {
    text.contains("dial udp") && text.ends_with("connect: network is unreachable")
}

/// Searches a member's Events and logs for the cause of its failure. `pods` are all of the stack's pods. If several
/// causes match, the first one checked wins.
pub fn find_in_evidence(name: &str, evidence: &Evidence, pods: &[&Pod], peer_url: &str) -> Option<Cause> {
    let running = || pods.iter().filter(|pod| pod.is_running()).map(|pod| pod.name.as_str());
    let own_log = || evidence.log.iter().flatten().map(|line| line.text.as_str());
    // Search the whole log, because the pod's termination message is often too short to include the fault.
    let logged_fault = || own_log().find_map(persistent_fault);
    if !running().any(|pod_name| pod_name == name) {
        let mut mounts = evidence.events.iter().filter(|event| event.reason == Reason::FailedMount);
        let is_missing =
            mounts.any(|event| event.message.contains(" path ") && event.message.ends_with("does not exist"));
        return is_missing
            .then_some(Cause::VolumeMissing)
            .or_else(|| attachment_cause(name, evidence, pods))
            .or_else(|| provisioning_cause(name, evidence, pods))
            .or_else(logged_fault)
            .or_else(|| join_failure_cause(name, evidence, pods));
    }
    // If we don't know when the log was read, use the time of its newest line.
    let now =
        evidence.read_at.or(evidence.log.iter().flatten().map(|line| line.at).max()).unwrap_or_default();
    let is_current = |line: &&Line| now.duration_since(line.at) <= MAX_ERROR_AGE;
    let current = || evidence.log.iter().flatten().filter(is_current);
    let peer_reports = evidence.reports.iter().map(|(_, line)| line).filter(is_current);
    let connection_failure = furthest_connection_failure(current().chain(peer_reports), pods);
    let when = |holds: bool, cause: Cause| holds.then_some(cause);
    let is_ready = pods.iter().any(|pod| pod.name == name && pod.ready);
    when(own_log().next().is_some_and(|last| last.starts_with("db file is flocked")), Cause::Locked)
        .or_else(|| {
            own_log().find_map(|text| foreign_namespace_in_lookup(text, peer_url)).map(Cause::LooksIn)
        })
        .or_else(logged_fault)
        .or_else(|| evidence.log.iter().flatten().find_map(exit_cause))
        .or_else(|| when(current().any(|line| shows_no_local_route(&line.text)), Cause::NoRoute))
        // Check TLS first. If peers reject a member's TLS handshake, the member also fails to publish itself to the
        // cluster.
        .or_else(|| {
            connection_failure
                .clone()
                .filter(|cause| matches!(cause, Cause::PeerRequestFailed(PathStage::Tls, _)))
        })
        .or_else(|| when(is_ready && evidence.is_unpublished, Cause::Unpublished))
        .or(connection_failure)
        .or_else(|| when(current().any(|line| line.text.starts_with("slow fdatasync")), Cause::SlowDisk))
}

/// The Event stays after the disk has moved, so it only counts while the pod waits and has no newer error.
fn attachment_cause(name: &str, evidence: &Evidence, pods: &[&Pod]) -> Option<Cause> {
    pods.iter().find(|pod| pod.name == name && pod.phase == Phase::Pending && pod.problem.is_none())?;
    let is_timeout = |event: &&Event| event.message.contains("timed out waiting");
    let newest = evidence.events.iter().find(|event| event.pvc.is_none() && !is_timeout(event))?;
    (newest.reason == Reason::FailedAttachVolume && newest.message.contains("Multi-Attach"))
        .then_some(Cause::AttachedElsewhere)
}

/// Returns why the member's PVC has no volume. Every new PVC waits for its provisioner, so waiting only counts once the
/// pod is no longer new.
fn provisioning_cause(name: &str, evidence: &Evidence, pods: &[&Pod]) -> Option<Cause> {
    let pod = pods.iter().find(|pod| pod.name == name && pod.phase == Phase::Pending)?;
    let pvc_event =
        |reason: Reason| evidence.events.iter().find(|event| event.pvc.is_some() && event.reason == reason);
    if pvc_event(Reason::ProvisioningFailed).is_some() {
        return Some(Cause::ProvisioningFailed);
    }
    // Depending on its version, Kubernetes puts the provisioner's name in single or double quotes.
    let provisioner = pvc_event(Reason::ExternalProvisioning)?.message.split(['\'', '"']).nth(1);
    let has_waited = evidence.read_at?.duration_since(pod.created?) >= NEW_POD_GRACE_PERIOD;
    has_waited.then(|| Cause::NoProvisioner(provisioner.map(str::to_owned)))
}

/// Among the logged peer connection failures, returns the one that got furthest. The stages are DNS, TCP and TLS.
/// Reaching a stage proves that the earlier stages work, even if they failed before.
fn furthest_connection_failure<'a>(lines: impl Iterator<Item = &'a Line>, pods: &[&Pod]) -> Option<Cause> {
    let failures = lines.filter_map(|line| Some((failed_connection_stage(line, pods)?, line)));
    failures
        .max_by_key(|(stage, line)| (*stage, line.at))
        .map(|(stage, line)| Cause::PeerRequestFailed(stage, line.clone()))
}

/// Returns the stage at which a peer connection failed in this log line. Ignores errors about clients, and errors
/// that a stopped, hung or newly started peer would also cause.
fn failed_connection_stage(Line { text, at, .. }: &Line, pods: &[&Pod]) -> Option<PathStage> {
    let is_established =
        |pod: &&Pod| pod.created.is_none_or(|created| at.duration_since(created) >= NEW_POD_GRACE_PERIOD);
    let pods: &[&Pod] = &Vec::from_iter(pods.iter().copied().filter(is_established));
    // A persistent fault in the member can cause network errors as a side effect.
    if text.contains("client endpoint") || crash_log::reports_root_cause(text) {
        return None;
    }
    PathStage::failed_stage(text).filter(|stage| match stage {
        PathStage::Name => {
            pods.iter().any(|pod| pod.is_running() && text.contains(&format!("lookup {}.", pod.name)))
        }
        PathStage::Connection => is_dropped_by_network(text, pods) || is_stalled_handshake(text),
        PathStage::Tls => text.contains("x509: ") || text.contains("certificate"),
        _ => false,
    })
}

/// Whether a peer has connected, and its handshake has timed out.
fn is_stalled_handshake(text: &str) -> bool {
    text.starts_with("rejected connection on peer") && text.ends_with("i/o timeout")
}

/// Recognises a persistent fault in a log line: a disk error, a resource limit, or a cluster ID mismatch.
fn persistent_fault(line: &str) -> Option<Cause> {
    let id_mismatch = line.contains(crash_log::ID_MISMATCH).then_some(Cause::OtherCluster);
    OsError::find_non_fatal(line).map(Cause::OsError).or(id_mismatch)
}

/// If this is a fatal log line that we recognise, returns why the member exited.
fn exit_cause(line: &Line) -> Option<Cause> {
    if !line.is_fatal() {
        return None;
    }
    let text = &line.text;
    crash_log::find_os_error(text)
        .map(Cause::OsError)
        .or_else(|| crash_log::explain_fault(text).map(Cause::Exited))
}

/// Returns why a crash-looping member cannot join the cluster. Returns `None` unless it has restarted often enough,
/// it has logged a failure to join, and some pod is Ready.
fn join_failure_cause(name: &str, evidence: &Evidence, pods: &[&Pod]) -> Option<Cause> {
    let own_log = || evidence.log.iter().flatten().map(|line| line.text.as_str());
    let pod = pods.iter().find(|pod| pod.name == name && pod.restarts >= EXPECTED_STARTUP_RESTARTS)?;
    let log_tail = pod.problem.as_ref().and_then(|problem| problem.log_tail.as_deref());
    let has_failed_to_join = own_log().chain(log_tail).any(|text| text.contains(crash_log::CANNOT_JOIN));
    if !has_failed_to_join || !pods.iter().any(|pod| pod.ready) {
        return None;
    }
    Some(furthest_connection_failure(evidence.log.iter().flatten(), pods).unwrap_or(Cause::Unanswered))
}

/// Whether the error shows that a connection to a running pod was neither accepted nor refused. The kernel accepts or
/// refuses a connection even if the process hangs, so the network must be at fault.
fn is_dropped_by_network(text: &str, pods: &[&Pod]) -> bool {
    let Some((_, dialled)) = text.split_once("dial tcp ") else { return false };
    let address =
        dialled.split(' ').next().and_then(|word| word.trim_end_matches(':').parse::<SocketAddr>().ok());
    let is_running = address
        .is_some_and(|address| pods.iter().any(|pod| pod.is_running() && pod.ip == Some(address.ip())));
    is_running
        && ["i/o timeout", "no route to host", "network is unreachable"]
            .iter()
            .any(|error| dialled.ends_with(error))
}

/// If the log line shows a DNS lookup of a member in another namespace, returns that namespace. The member's own
/// namespace is taken from `peer_url`. Both host names have the form `MEMBER.SERVICE.NAMESPACE.svc`.
fn foreign_namespace_in_lookup(text: &str, peer_url: &str) -> Option<String> {
    let mut parts = peer_url.split('.').skip(1);
    let service = parts.next()?;
    let own_namespace = parts.next()?;
    let (_, host) = text.split_once("lookup ")?;
    let (_, after_service) = host.split_once(&format!(".{service}."))?;
    let (namespace, rest) = after_service.split_once('.')?;
    (rest.starts_with("svc") && namespace != own_namespace).then(|| namespace.to_owned())
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::*;
    use crate::value::member_log::lines;

    fn pod(phase: &str) -> Pod {
        Pod { name: "a-0".to_owned(), phase: phase.into(), ip: "10.0.0.7".parse().ok(), ..Pod::default() }
    }

    #[test]
    fn logged_error_only_counts_while_it_is_recent() {
        let at = Timestamp::UNIX_EPOCH;
        let log = lines(&format!("{at} {}\n", r#"{"level":"warn","msg":"slow fdatasync"}"#), str::to_owned);
        for (seconds_late, cause) in [(0, Some(Cause::SlowDisk)), (1, None)] {
            let read_at = Some(at + MAX_ERROR_AGE + SignedDuration::from_secs(seconds_late));
            let evidence = Evidence { log: Some(log.clone()), read_at, ..Evidence::default() };
            assert_eq!(find_in_evidence("a-0", &evidence, &[&pod("Running")], ""), cause);
        }
    }

    #[test]
    fn only_a_failed_provisioning_explains_a_pending_pod_at_once() {
        for (reason, cause) in
            [("ProvisioningFailed", Some(Cause::ProvisioningFailed)), ("WaitForFirstConsumer", None)]
        {
            let pvc = Some("data-a-0".to_owned());
            let event = Event { pvc, reason: reason.into(), message: String::new(), at: None };
            let evidence = Evidence { events: vec![event], ..Evidence::default() };
            assert_eq!(find_in_evidence("a-0", &evidence, &[&pod("Pending")], ""), cause);
        }
    }

    #[test]
    fn disk_is_only_said_to_be_attached_elsewhere_until_there_is_a_newer_error() {
        let event =
            |reason, message: &str| Event { pvc: None, reason, message: message.to_owned(), at: None };
        let attached = event(Reason::FailedAttachVolume, "Multi-Attach error for volume \"pvc-1\"");
        let newer = event(Reason::FailedMount, "secret \"nope\" not found");
        let cause = |events| {
            find_in_evidence("a-0", &Evidence { events, ..Evidence::default() }, &[&pod("Pending")], "")
        };
        assert_eq!(cause(vec![attached.clone()]), Some(Cause::AttachedElsewhere));
        assert_eq!(cause(vec![newer, attached]), None);
    }

    #[test]
    fn network_is_only_blamed_for_a_timeout_to_a_running_pod() {
        let is_dropped = |text: &str| is_dropped_by_network(text, &[&pod("Running")]);
        assert!(is_dropped("dial tcp 10.0.0.7:2380: i/o timeout"));
        assert!(!is_dropped("dial tcp 10.0.0.8:2380: i/o timeout"));
        assert!(!is_dropped("dial tcp 10.0.0.7:2380: connect: connection refused"));
    }
}
