//! Checks that members can connect to each other in a service mesh.
//!
//! When etcd checks peer addresses, a peer's IP address must be in its certificate, or a DNS name in the
//! certificate must resolve to it (`checkCertSAN` in `client/pkg/transport/listener_tls.go`). Behind a sidecar,
//! every connection appears to come from the sidecar's address.

use super::Comparison;
use crate::{
    desired::mesh::{Mesh, SIDECAR_ADDRESSES},
    plan::{
        Blocked, Change, Code, WarningCode,
        model::{context::PlanContext, facts::certificate_in},
        objects::dry_runs::admitted_pod,
    },
    value::{certificate::Side, object::Kind},
};

impl Comparison {
    /// Checks whether a sidecar would break peer connections. This blocks the plan if the pod's dry run shows
    /// the sidecar, and only warns if labels merely request its injection.
    pub(super) fn check_service_mesh(&mut self, context: PlanContext<'_>) {
        let PlanContext { desired, observed, .. } = context;
        let injected = admitted_pod(desired, observed).and_then(Mesh::of);
        let namespace = observed.live.object(&desired.namespace.key).unwrap_or(&desired.namespace);
        let Some(mesh) = injected.or_else(|| Mesh::requested_by_labels(namespace, &desired.pod)) else {
            return;
        };
        self.warn_of_jobs_outside_mesh(context, mesh);
        if peers_can_connect(context, mesh) {
            return;
        }
        let reason = format!(
            "members would reject each other: {}'s sidecar makes connections appear to come from {}, and \
             that address is not in the peer certificate",
            mesh.name, SIDECAR_ADDRESSES[0]
        );
        match injected {
            Some(_) => self.blocked.push(
                Blocked::because(Code::Sidecar, reason, sidecar_help(context, mesh))
                    .with_stack_key("tls.peer"),
            ),
            None => self.warnings.push(WarningCode::SidecarInjection.warning(format!(
                "namespace or pod labels enable sidecar injection. If a sidecar is injected, {reason}. \
                 To prevent that, {}",
                sidecar_help(context, mesh)
            ))),
        }
    }

    fn warn_of_jobs_outside_mesh(&mut self, PlanContext { desired, .. }: PlanContext<'_>, mesh: &Mesh) {
        let is_job = |change: &Change| change.key.kind == Kind::CronJob && desired.has(&change.key);
        if !desired.stack.pod.sidecars_in_jobs && self.changes.iter().any(is_job) {
            self.warnings.push(WarningCode::JobsOutsideMesh.warning(format!(
                "CronJob pods run outside the mesh, so they cannot reach etcd if {} enforces mutual TLS. \
                 In that case, exempt port {} of the members from the mesh's mutual TLS. If the mesh \
                 uses native sidecars, you can set `pod.sidecars_in_jobs = true` instead",
                mesh.name, desired.stack.ports.client
            )));
        }
    }
}

fn peers_can_connect(PlanContext { desired, observed, .. }: PlanContext<'_>, mesh: &Mesh) -> bool {
    let is_alone =
        desired.stack.members == 1 && observed.live.pods.found().is_none_or(|pods| pods.len() <= 1);
    let addresses = match desired.stack.tls.existing.peer {
        None => Some(&desired.stack.tls.peer.ip_addresses),
        Some(_) => certificate_in(&observed.live, &desired.names.mounted(Side::Peer))
            .map(|facts| &facts.ip_addresses),
    };
    is_alone
        || !desired.checks_peer_addresses()
        || mesh.preserves_source_address(&desired.pod, desired.stack.ports.peer)
        || addresses.is_some_and(|all| SIDECAR_ADDRESSES.iter().any(|address| all.contains(address)))
}

fn sidecar_help(PlanContext { desired, .. }: PlanContext<'_>, mesh: &Mesh) -> String {
    let [v4, v6] = SIDECAR_ADDRESSES;
    let add = match &desired.stack.tls.existing.peer {
        None => format!("set `extra_ip_addresses = [\"{v4}\", \"{v6}\"]` under `[tls.peer]`"),
        Some(provided) => {
            format!("add the addresses {v4} and {v6} to the certificate in `Secret/{}`", provided.secret)
        }
    };
    let off = if desired.stack.version.is_before_3_5() {
        ""
    } else {
        "set `check_addresses = false` under `[tls.peer]`, or "
    };
    format!(
        "{off}{add}, or let peers bypass the sidecar with `\"{}\" = \"{}\"` under `[pod.annotations]`",
        mesh.bypass, desired.stack.ports.peer
    )
}
