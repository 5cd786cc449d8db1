//! Detects and disables service mesh sidecars.
//! <https://istio.io/latest/docs/setup/additional-setup/sidecar-injection/>

use std::{
    collections::BTreeMap,
    net::{IpAddr, Ipv4Addr, Ipv6Addr},
};

use crate::value::object::{Object, items};

type StringMap = BTreeMap<String, String>;

/// The source addresses of connections that a [`Mesh`] sidecar forwards.
pub const SIDECAR_ADDRESSES: [IpAddr; 2] =
    [IpAddr::V4(Ipv4Addr::new(127, 0, 0, 6)), IpAddr::V6(Ipv6Addr::new(0, 0, 0, 0, 0, 0, 0, 6))];

/// A mesh whose sidecar hides the address of a caller behind [`SIDECAR_ADDRESSES`].
pub struct Mesh {
    /// The product name, for messages.
    pub name: &'static str,
    /// The pod annotation that lists the inbound ports that bypass the sidecar.
    pub bypass: &'static str,
    container: &'static str,
    /// The name and value of the pod label that disables injection.
    opt_out: (&'static str, &'static str),
    /// Namespace or pod labels that enable injection, unless set to `false` or `disabled`.
    opt_in: &'static [&'static str],
}

const MESHES: [Mesh; 2] = [
    Mesh {
        name: "Istio",
        bypass: "traffic.sidecar.istio.io/excludeInboundPorts",
        container: "istio-proxy",
        opt_out: ("sidecar.istio.io/inject", "false"),
        opt_in: &["istio-injection", "sidecar.istio.io/inject", "istio.io/rev"],
    },
    Mesh {
        name: "Kuma",
        bypass: "traffic.kuma.io/exclude-inbound-ports",
        container: "kuma-sidecar",
        opt_out: ("kuma.io/sidecar-injection", "disabled"),
        opt_in: &["kuma.io/sidecar-injection"],
    },
];

/// The annotations that keep the sidecars of Linkerd and Consul out of a pod.
const OTHER_OPT_OUTS: [(&str, &str); 2] =
    [("linkerd.io/inject", "disabled"), ("consul.hashicorp.com/connect-inject", "false")];

impl Mesh {
    /// The mesh whose sidecar a pod has, as a container or as a native sidecar.
    pub fn of(pod: &Object) -> Option<&'static Mesh> {
        let spec = &pod.body["spec"];
        let all = || items(&spec["containers"]).chain(items(&spec["initContainers"]));
        MESHES.iter().find(|mesh| all().any(|container| container["name"] == mesh.container))
    }

    /// Returns the mesh for which the labels of the pod or its namespace enable injection. That mesh is not
    /// necessarily installed.
    pub fn requested_by_labels(namespace: &Object, pod: &Object) -> Option<&'static Mesh> {
        MESHES.iter().find(|mesh| {
            let (name, disabled) = mesh.opt_out;
            let values = |object| mesh.opt_in.iter().filter_map(move |name| Object::label(object, name));
            let deciding = values(pod).chain(values(namespace)).next();
            deciding.is_some_and(|value| !is_disabled(value)) && pod.annotation(name) != Some(disabled)
        })
    }

    /// Returns true if the pod's annotations let etcd see the real source address of connections to `port`.
    pub fn preserves_source_address(&self, pod: &Object, port: u16) -> bool {
        let includes_port = |ports: &str| {
            ports.split(',').any(|entry| entry.trim() == "*" || entry.trim().parse() == Ok(port))
        };
        pod.annotation(self.bypass).is_some_and(includes_port)
            || pod
                .annotation("traffic.sidecar.istio.io/includeInboundPorts")
                .is_some_and(|ports| !includes_port(ports))
            || pod.annotation("sidecar.istio.io/interceptionMode").is_some_and(|mode| mode != "REDIRECT")
    }
}

/// Disables sidecar injection for a pod, even if its namespace enables it.
pub fn disable_injection(labels: &mut StringMap, annotations: &mut StringMap) {
    for all in [&mut *labels, &mut *annotations] {
        all.retain(|name, value| !name.ends_with("/inject") || is_disabled(value));
    }
    let owned = |(name, value): (&str, &str)| (name.to_owned(), value.to_owned());
    labels.extend(MESHES.map(|mesh| owned(mesh.opt_out)));
    annotations.extend(OTHER_OPT_OUTS.map(owned));
}

fn is_disabled(value: &str) -> bool {
    ["false", "disabled"].contains(&value)
}
