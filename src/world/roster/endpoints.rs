//! Checks that the Services route to the members, and to nothing else.
//!
//! The client Service should route to the healthy voters, and the peer Service to every running member. Comparing
//! their endpoints with the members reveals a stray pod or EndpointSlice, a missing label, a failing probe, or a
//! stalled EndpointSlice controller. If EndpointSlices cannot be read, we infer the endpoints from the pods, and so
//! cannot detect a stray slice or a stalled controller.
//!
//! For example, three members are healthy, and someone has added an EndpointSlice with `10.88.2.250`. That address
//! receives a quarter of all new connections, and is reported as `Mismatch::Stranger`.

use std::net::IpAddr;

use jiff::Timestamp;
use serde_json::Value;

use super::{MemberFacts, Roster};
use crate::{
    desired::Names,
    value::{certificate::Side, object::items},
    world::observed::{Live, Pod},
};

/// A difference between the endpoints and the members.
#[derive(Debug)]
pub(crate) enum Mismatch<'a> {
    /// The client Service routes to an address that is not a member.
    Stranger(Endpoint<'a>),
    /// A member's pod is missing labels that both Services select on.
    Unlabelled(&'a Pod),
    /// A healthy voter's pod is not Ready.
    Unready(&'a Pod),
    /// The client Service routes to a member whose pod is not Ready.
    Unfit(&'a Pod),
    /// The client or peer Service does not route to a member, although its pod looks fine.
    LeftOut(&'a Pod, Side),
}

/// One address to which a Service sends connections.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Endpoint<'a> {
    pub address: Option<IpAddr>,
    pub port: Option<u16>,
    /// The name of the pod that the endpoint refers to, if that pod is in the stack's namespace.
    pub pod: Option<&'a str>,
    /// The EndpointSlice that lists the address. `None` if the endpoint was inferred from a pod.
    pub slice: Option<&'a Value>,
}

impl Endpoint<'_> {
    /// Whether this endpoint points to `pod`. We only know a pod's primary IP, so an endpoint in the other IP
    /// family is matched by pod name.
    fn points_to(&self, pod: &Pod) -> bool {
        match self.address.zip(pod.ip) {
            Some((address, ip)) if address.is_ipv4() == ip.is_ipv4() => address == ip,
            _ => self.pod == Some(&pod.name),
        }
    }

    fn points_to_client_port(&self, pod: &Pod) -> bool {
        self.points_to(pod) && pod.client_port.is_none_or(|port| self.port == Some(port))
    }

    /// Whether Kubernetes generated this endpoint from the Service's selector.
    pub fn is_from_service_selector(&self) -> bool {
        self.slice.is_none_or(|slice| {
            slice["metadata"]["labels"]["endpointslice.kubernetes.io/managed-by"]
                == "endpointslice-controller.k8s.io"
        })
    }
}

impl<'a> Roster<'a> {
    /// Compares the Services' endpoints with the members. Endpoints that are not members are listed first.
    ///
    /// Returns nothing if the client Service is missing or pods could not be read. EndpointSlices lag behind, so a
    /// pod that changed recently is only checked for missing labels.
    pub(crate) fn endpoint_mismatches(
        &self,
        names: &Names,
        live: &'a Live,
        now: Timestamp,
    ) -> Vec<Mismatch<'a>> {
        let (Some(pods), Some(_)) = (live.pods.found(), live.object(&names.client_service())) else {
            return Vec::new();
        };
        let client_endpoints = endpoints_from_slices(names, live, Side::Client)
            .unwrap_or_else(|| endpoints_from_pods(names, pods));
        let peer_endpoints = if live.object(&names.peer_service()).is_some() {
            endpoints_from_slices(names, live, Side::Peer)
        } else {
            None
        };
        let belongs_to_member = |endpoint: &Endpoint<'_>| {
            self.members().any(|member| {
                let may_lag = member.pod.is_none_or(|pod| !pod.has_stable_readiness(now));
                member.pod.is_some_and(|pod| endpoint.points_to_client_port(pod))
                    || may_lag && endpoint.pod == Some(&member.name)
            })
        };
        let member_mismatch = |member: &MemberFacts<'a>| {
            let pod = member.pod.filter(|pod| !pod.terminating)?;
            if !pod.missing_labels.is_empty() {
                return Some(Mismatch::Unlabelled(pod));
            }
            if pod.has_stable_readiness(now)
                && !pod.ready
                && client_endpoints.iter().any(|endpoint| endpoint.points_to(pod))
            {
                return Some(Mismatch::Unfit(pod));
            }
            if !pod.has_stable_readiness(now) || !pod.is_running() {
                return None;
            }
            let is_healthy = member.is_voter()
                && self.member_problem(member).is_none()
                && member.identity_mismatch().is_none();
            if is_healthy && !client_endpoints.iter().any(|endpoint| endpoint.points_to_client_port(pod)) {
                return Some(if pod.ready {
                    Mismatch::LeftOut(pod, Side::Client)
                } else {
                    Mismatch::Unready(pod)
                });
            }
            let is_listed = peer_endpoints.as_ref()?.iter().any(|endpoint| endpoint.points_to(pod));
            (!is_listed).then_some(Mismatch::LeftOut(pod, Side::Peer))
        };
        let non_members = client_endpoints.iter().filter(|endpoint| !belongs_to_member(endpoint));
        non_members
            .copied()
            .map(Mismatch::Stranger)
            .chain(self.members().filter_map(member_mismatch))
            .collect()
    }
}

/// Returns the ready endpoints of the client or peer Service, or `None` if EndpointSlices were not read. For the client
/// Service, skips slices that have no port with the client port's name. kube-proxy skips them too.
fn endpoints_from_slices<'a>(names: &Names, live: &'a Live, side: Side) -> Option<Vec<Endpoint<'a>>> {
    let service = if side == Side::Client { names.client_service() } else { names.peer_service() };
    let ports =
        || live.object(&service).into_iter().flat_map(|service| items(&service.body["spec"]["ports"]));
    // Someone may have added ports to the Service, so look up the client port by number. Fall back to its name,
    // because the stack file may be about to change the number.
    let port = ports()
        .find(|port| port["port"] == names.ports.client)
        .or_else(|| ports().find(|port| port["name"] == "client"));
    let port_name = port.map(|port| &port["name"]);
    let mut endpoints = Vec::new();
    for slice in live.network.slices.found()? {
        let port = items(&slice["ports"]).find(|port| Some(&port["name"]) == port_name);
        let is_used = side == Side::Peer || port.is_some();
        if slice["metadata"]["labels"]["kubernetes.io/service-name"] != service.name || !is_used {
            continue;
        }
        // An endpoint that does not say whether it is ready counts as ready.
        for endpoint in items(&slice["endpoints"]).filter(|endpoint| endpoint["conditions"]["ready"] != false)
        {
            let target = &endpoint["targetRef"];
            let is_local_pod = target["kind"] == "Pod" && target["namespace"] == names.namespace;
            endpoints.push(Endpoint {
                address: endpoint["addresses"][0].as_str().and_then(|address| address.parse().ok()),
                port: port.and_then(|port| port["port"].as_u64()?.try_into().ok()),
                pod: if is_local_pod { target["name"].as_str() } else { None },
                slice: Some(slice),
            });
        }
    }
    Some(endpoints)
}

/// The endpoints that Kubernetes would give the client Service for these pods.
fn endpoints_from_pods<'a>(names: &Names, pods: &'a [Pod]) -> Vec<Endpoint<'a>> {
    let is_selected = |pod: &&Pod| pod.ready && !pod.terminating && pod.missing_labels.is_empty();
    let is_member_or_has_client_port =
        |pod: &&Pod| pod.client_port.is_some() || names.ordinal_named(&pod.name).is_some();
    let pods = pods.iter().filter(is_selected).filter(is_member_or_has_client_port);
    pods.map(|pod| Endpoint { address: pod.ip, port: pod.client_port, pod: Some(&pod.name), slice: None })
        .collect()
}
