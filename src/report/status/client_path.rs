//! Checks the network path from clients to etcd, for `status`.
//!
//! A client request passes through several stages, each represented by a `PathStage`: DNS, the Service, its
//! endpoints, the TCP connection, TLS and authentication. This tool connects through port-forwards, which bypass
//! that path, so etcd can look healthy to us while no client can reach it.
//!
//! We therefore rely on indirect evidence: the Service and its EndpointSlices, and reports from the guard,
//! which runs inside the pod network. That evidence can show that a stage is broken, but it cannot show that
//! DNS, the connection, TLS or authentication works. For those stages we point the user to `probe --from`.

use jiff::Timestamp;
use serde_json::Value;

use super::describe_deletion;
use crate::{
    desired::Desired,
    plan::{Drift, applications::probes},
    report::path::{Checked, Seen, StageFailure, Verdict},
    value::{
        certificate::Side,
        field,
        message::message,
        object::{Kind, ObjectKey, items},
        path_stage::PathStage,
    },
    world::{
        observed::{Fetched, Live, Pod, guard::Unreached},
        roster::{Endpoint, Mismatch, Roster},
    },
};

const API_SERVER: &str = "the API server";

/// Returns a verdict for each stage of the client path, from DNS to authentication, and for the peer Service's
/// endpoints if they are wrong. The result is empty if the stack has never had a Service.
///
/// `tls` holds the TLS failures that the caller has already found.
pub fn check_client_path(
    desired: &Desired,
    live: &Live,
    roster: &Roster<'_>,
    drift: Option<&Drift>,
    tls: Vec<StageFailure>,
    now: Timestamp,
) -> Vec<Checked> {
    let service = service_failures(desired, live, drift, now);
    if service.is_empty() && live.object(&desired.names.client_service()).is_none() {
        return Vec::new();
    }
    let how_to_check = match probes::command(desired) {
        Some(command) => message!("see {command}", command),
        None => message!(
            "a probe must run in a namespace that has a client Secret, and its pod must be allowed by \
             `network.allow_clients`"
        ),
    };
    // `failed_read` describes a failed read that might otherwise have revealed a problem at this stage.
    let needs_probe_with = |failed_read: Option<String>| {
        let failed_read = failed_read.map_or_default(|what| format!("; {what}"));
        Verdict::not_checked(message!("{how_to_check}{failed_read}", how_to_check, failed_read))
    };
    let needs_probe = || needs_probe_with(None);
    let policies = if desired.application_namespaces().is_empty() {
        None
    } else {
        live.network.policies.failure().map(str::to_owned)
    };
    let logs = live.network.rejections.failure().map(|why| format!("rejected clients are unknown: {why}"));
    let (of_peers, of_clients): (Vec<_>, Vec<_>) =
        (roster.endpoint_mismatches(&desired.names, live, now).into_iter())
            .partition(|mismatch| matches!(mismatch, Mismatch::LeftOut(_, Side::Peer)));
    let to_failures = |all: Vec<Mismatch<'_>>| {
        all.iter().map(|mismatch| endpoint_failure(desired, mismatch, now)).collect()
    };
    let endpoints = if service.is_empty() {
        let otherwise = match &live.network.slices {
            Fetched::Found(_) if roster.etcd_state.is_some() => Verdict::Ok,
            Fetched::Found(_) => Verdict::not_checked("no member answers"),
            Fetched::Failed(why) => Verdict::not_checked(why),
            Fetched::Absent | Fetched::NotRead => Verdict::not_checked("no EndpointSlice was read"),
        };
        Verdict::from_failures_or(to_failures(of_clients), otherwise)
    } else {
        Verdict::not_checked("they follow from the Service")
    };
    let from_guard = roster
        .unreached_by_guard(live, now)
        .into_iter()
        .map(|report| guard_connection_failure(report, live, now))
        .collect();
    let tls = Verdict::from_failures_or(tls, needs_probe_with(logs));
    let mut stages = vec![
        Checked::client_stage(PathStage::Name, needs_probe()),
        Checked::client_stage(PathStage::Service, Verdict::from_failures_or(service, Verdict::Ok)),
        Checked::client_stage(PathStage::Endpoints, endpoints),
        Checked::client_stage(
            PathStage::Connection,
            Verdict::from_failures_or(from_guard, needs_probe_with(policies)),
        ),
    ];
    if desired.uses_tls() {
        stages.push(Checked::client_stage(PathStage::Tls, tls));
    }
    stages.push(Checked::client_stage(PathStage::Login, needs_probe()));
    stages.extend(Checked::failed_peer_stage(PathStage::Endpoints, to_failures(of_peers)));
    stages
}

/// Reports deleted Services, and a client Service whose selector or ports were edited or lack the client port.
/// Port-forwards keep working in all of these cases.
fn service_failures(
    desired: &Desired,
    live: &Live,
    drift: Option<&Drift>,
    now: Timestamp,
) -> Vec<StageFailure> {
    let key = desired.names.client_service();
    let mut failures = Vec::new();
    for gone in drift.iter().flat_map(|drift| &drift.gone).filter(|gone| gone.kind == Kind::Service) {
        failures.push(StageFailure::new(
            describe_deletion(gone),
            Seen::new(API_SERVER, now, format!("no Service {}", gone.name)),
        ));
    }
    let Some(spec) = live.object(&key).map(|service| &service.body["spec"]) else { return failures };
    let seen_on_service = || Seen::new(format!("Service {}", key.name), now, describe_routing(spec));
    let describe_edit = |key: &ObjectKey, who: &str| {
        let mut fields = drift.iter().flat_map(|drift| &drift.fields).filter(|field| field.object == *key);
        fields.find_map(|field| {
            let is_routing = field.path.starts_with("spec.selector")
                || field.path.starts_with("spec.ports") && field.applied.is_some();
            if !is_routing {
                return None;
            }
            let manager = &field.by.as_ref()?.manager;
            Some(format!("{manager} has changed `{}` of `{key}`, which {who}", field.path))
        })
    };
    let edit = describe_edit(&key, "clients need to reach the members").map(|edit| {
        let of_peers = describe_edit(&desired.names.peer_service(), "members need to reach each other");
        edit + &of_peers.map_or_default(|edit| format!("; {edit}"))
    });
    // The stack file may contain an unapplied port change, so also accept the port that the pods use now.
    let pods = live.pods.found().into_iter().flatten();
    let ports: Vec<u16> =
        pods.filter_map(|pod| pod.client_port).chain([desired.names.ports.client]).collect();
    let has_port = items(&spec["ports"]).any(|port| ports.iter().any(|number| port["port"] == *number));
    let lacks_port = || (!has_port).then(|| format!("`{key}` has no port {}", desired.names.ports.client));
    failures.extend(edit.or_else(lacks_port).map(|problem| StageFailure::new(problem, seen_on_service())));
    failures
}

/// Formats a Service spec as, for example, `selector [app=etcd], ports [2379 to "client"]`.
fn describe_routing(spec: &Value) -> String {
    let labels = spec["selector"].as_object().into_iter().flatten();
    let labels =
        Vec::from_iter(labels.map(|(name, value)| format!("{name}={}", value.as_str().unwrap_or_default())));
    let ports = Vec::from_iter(
        items(&spec["ports"]).map(|port| format!("{} to {}", port["port"], port["targetPort"])),
    );
    format!("selector [{}], ports [{}]", labels.join(", "), ports.join(", "))
}

fn endpoint_failure(desired: &Desired, mismatch: &Mismatch<'_>, now: Timestamp) -> StageFailure {
    let names = &desired.names;
    let seen_on_pod = |pod: &Pod, text: String| Seen::new(format!("pod {}", pod.name), now, text);
    match mismatch {
        Mismatch::Stranger(endpoint) => non_member_failure(&names.client_service().name, endpoint, now),
        Mismatch::Unlabelled(pod) => StageFailure::new(
            format!("the pod of {} lacks a label, so the Services and the StatefulSet ignore it", pod.name),
            seen_on_pod(pod, format!("{}, without {}", pod.phase, pod.missing_labels.join(" and "))),
        ),
        Mismatch::Unready(pod) => StageFailure::new(
            format!(
                "{} answers, but its pod is not Ready, so the Service does not route clients to it",
                pod.name
            ),
            seen_on_pod(pod, "not Ready for more than 30 s".to_owned()),
        ),
        Mismatch::Unfit(pod) => StageFailure::new(
            format!(
                "Service {} sends clients to {}, whose pod is not Ready",
                names.client_service().name,
                pod.name
            ),
            seen_on_pod(pod, "not Ready for more than 30 s, but still listed as a ready endpoint".to_owned()),
        ),
        Mismatch::LeftOut(pod, side) => {
            let service =
                if *side == Side::Client { names.client_service() } else { names.peer_service() }.name;
            let address = pod.ip.map_or_else(|| pod.name.clone(), |ip| ip.to_string());
            StageFailure::new(
                format!("Service {service} does not route to {}, although the pod is running", pod.name),
                Seen::new(
                    format!("the EndpointSlices of {service}"),
                    now,
                    format!("no ready endpoint for {address}"),
                ),
            )
        }
    }
}

fn non_member_failure(service: &str, endpoint: &Endpoint<'_>, now: Timestamp) -> StageFailure {
    let address =
        endpoint.address.zip(endpoint.port).map(|address| std::net::SocketAddr::from(address).to_string());
    let pod = endpoint.pod.map(|pod| format!("pod {pod}"));
    let Some(slice) = endpoint.slice else {
        let pod = pod.unwrap_or_default();
        let problem = format!("Service {service} also selects {pod}, which is not an etcd member");
        return StageFailure::new(problem, Seen::new(pod, now, "Ready, with the members' labels"));
    };
    let address = address.unwrap_or_else(|| "an address".to_owned());
    let last = field::last_manager(slice);
    let text = [Some(format!("{address} is ready")), pod.map(|pod| format!("for {pod}"))];
    let text = text.into_iter().chain([last.map(|owner| format!("last written by {}", owner.manager))]);
    let source = format!("EndpointSlice {}", slice["metadata"]["name"].as_str().unwrap_or_default());
    StageFailure::new(
        format!("Service {service} routes to {address}, which is not an etcd member"),
        Seen::new(source, now, Vec::from_iter(text.flatten()).join(", ")),
    )
}

fn guard_connection_failure(
    Unreached { member, address, error, .. }: &Unreached,
    live: &Live,
    now: Timestamp,
) -> StageFailure {
    let node = live.pod(member).and_then(|pod| pod.node.as_deref()).unwrap_or("its node");
    StageFailure::new(
        format!("the guard gets no answer from {member} at {address}, although {member} answers through a port-forward"),
        Seen::new("the guard", now, error),
    )
    .with_likely_cause(Some(format!("the pod network to {node}, or a NetworkPolicy")))
}
