//! Identifies the foreign fields that are dangerous for etcd, with a short explanation for each.

use std::path::Path;

use crate::{
    desired::Desired,
    value::object::{DATA_MOUNT, Kind, ObjectKey},
};

/// Explains how the field at the given path endangers the members. Returns `None` if it is harmless.
pub(super) fn describe_danger(
    desired: &Desired,
    key: &ObjectKey,
    segments: &[String],
) -> Option<&'static str> {
    let segments: Vec<&str> = segments.iter().map(String::as_str).collect();
    match (key.kind, segments.as_slice()) {
        (_, ["metadata", "ownerReferences", ..]) => {
            Some("Kubernetes deletes this object when that owner is deleted")
        }
        (Kind::StatefulSet, ["spec", "template", "spec", pod @ ..]) => pod_field_danger(pod),
        (Kind::StatefulSet, ["spec", "ordinals", ..]) => {
            Some("members are renumbered: the first ones stop, and new ones start without data")
        }
        (Kind::ConfigMap, _) if *key != desired.names.bootstrap() => None,
        (Kind::ConfigMap, ["data" | "binaryData", ..]) => Some(
            "this ConfigMap lists the members that may start without data, and must not contain other \
                 keys",
        ),
        (Kind::ConfigMap, ["immutable"]) => {
            Some("no member could ever join again, because each join has to update this ConfigMap")
        }
        // An immutable CA Secret is only reported once its renewal is due.
        (Kind::Secret, ["immutable"]) if is_leaf_certificate(desired, key) => Some(
            "the certificate in an immutable Secret cannot be renewed, and members lose contact with each \
             other when the certificate expires",
        ),
        _ => None,
    }
}

fn is_leaf_certificate(desired: &Desired, key: &ObjectKey) -> bool {
    desired.secrets.iter().any(|secret| secret.object.key == *key && secret.ca.is_some())
}

fn pod_field_danger(segments: &[&str]) -> Option<&'static str> {
    match segments {
        ["initContainers", ..] => Some(
            "this init container can access each member's volumes. If it fails, the member cannot \
                 start",
        ),
        ["containers", "[etcd]", etcd @ ..] => etcd_container_field_danger(etcd),
        ["containers", ..] => Some(
            "this sidecar runs in each member's pod. While the sidecar is not Ready, the member gets no \
             traffic",
        ),
        ["volumes", "[tls-server]" | "[tls-peer]" | "[existing-server]" | "[existing-peer]", ..] => {
            Some("this volume would replace the members' certificates with other files")
        }
        _ => None,
    }
}

fn etcd_container_field_danger(segments: &[&str]) -> Option<&'static str> {
    match segments {
        ["env", "[ETCD_FORCE_NEW_CLUSTER]", ..] => Some(
            "this variable permanently splits the cluster: each member that restarts becomes a \
                 separate one-member cluster",
        ),
        ["env", name, ..] if name.starts_with("[ETCD_") => Some(
            "this variable sets an etcd option that is not in the stack file. The option takes effect \
             when a member restarts",
        ),
        ["envFrom", ..] => Some(
            "the imported variables can set etcd options when a member restarts, and plans do not \
                 show changes to their values",
        ),
        ["livenessProbe" | "readinessProbe" | "startupProbe", ..] => Some(
            "if a probe fails whenever the cluster has no quorum, the kubelet may restart all members \
             repeatedly",
        ),
        ["lifecycle", ..] => Some("lifecycle hooks run when etcd starts and stops, and can delay both"),
        ["args" | "command", ..] => Some("this field controls which options etcd starts with"),
        ["volumeMounts", path, ..] if shadows_etcd_directory(path.trim_matches(['[', ']'])) => {
            Some("this mount would hide the members' data or certificates")
        }
        _ => None,
    }
}

/// Returns true if a mount path equals, contains or is inside a data or certificate directory.
fn shadows_etcd_directory(path: &str) -> bool {
    // Compared by component: `/var//lib` is `/var/lib`.
    let path = Path::new(path);
    let dirs = [DATA_MOUNT, "/etc/etcd/tls/server", "/etc/etcd/tls/peer"].map(Path::new);
    dirs.iter().any(|dir| path.starts_with(dir) || dir.starts_with(path))
}

#[cfg(test)]
mod tests {
    use super::shadows_etcd_directory;

    #[test]
    fn mount_that_overlaps_an_etcd_directory_shadows_it() {
        let hiding = [
            "/var/lib/etcd",
            "/var//lib/./etcd/data",
            "/var/lib/etcd/member",
            "/var/lib",
            "/",
            "/etc/etcd/tls/",
        ];
        assert!(hiding.into_iter().all(shadows_etcd_directory));
        assert!(!["/var/lib/etcd-backup", "/etc/crl", "/srv"].into_iter().any(shadows_etcd_directory));
    }
}
