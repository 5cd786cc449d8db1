//! Which keys of the stack file determine a field of an object.

use crate::value::{field::is_in, object::Kind};

/// An object kind, a field (including its children), and the stack file keys that can affect the field.
type Row = (Kind, &'static str, &'static [&'static str]);

const ETCD_CONTAINER_PATH: &str = "spec.template.spec.containers[etcd]";

/// Fields of one kind, except those of the etcd container.
const FIELDS_BY_KIND: &[Row] = &[
    (Kind::StatefulSet, "spec.replicas", &["cluster.members"]),
    (Kind::StatefulSet, "spec.template.metadata.labels", &["pod.labels"]),
    (Kind::StatefulSet, "spec.template.metadata.annotations", &["pod.annotations"]),
    (Kind::StatefulSet, "spec.template.spec.nodeSelector", &["placement.node_selector"]),
    (Kind::StatefulSet, "spec.template.spec.tolerations", &["placement.tolerations"]),
    (Kind::StatefulSet, "spec.template.spec.priorityClassName", &["placement.priority_class"]),
    (Kind::StatefulSet, "spec.template.spec.terminationGracePeriodSeconds", &["pod.termination_grace"]),
    (Kind::StatefulSet, "spec.template.spec.serviceAccountName", &["pod.service_account"]),
    (
        Kind::StatefulSet,
        "spec.template.spec.securityContext.runAsUser",
        &["pod.run_as_user", "pod.platform_ids"],
    ),
    (
        Kind::StatefulSet,
        "spec.template.spec.securityContext.fsGroup",
        &["pod.fs_group", "pod.run_as_user", "pod.platform_ids"],
    ),
    (Kind::PersistentVolumeClaim, "spec.resources", &["storage.size"]),
    (Kind::PodDisruptionBudget, "spec.minAvailable", &["cluster.members"]),
    (Kind::CronJob, "spec.schedule", &["maintenance.defragment", "backup.schedule"]),
    (Kind::NetworkPolicy, "spec.ingress", &["network.allow_clients", "network.allow_metrics"]),
    (Kind::Service, "spec.type", &["service.type"]),
    (Kind::Service, "spec.ipFamilyPolicy", &["service.ip_family_policy"]),
    (Kind::Service, "spec.loadBalancerSourceRanges", &["service.source_ranges"]),
];

/// Fields of the etcd container, with paths relative to the container.
const ETCD_FIELDS: &[(&str, &[&str])] = &[
    (".image", &["cluster.version", "image.repository", "image.tag", "image.digest"]),
    (".resources.requests.ephemeral-storage", &["resources.requests", "storage.size"]),
    (".resources.requests", &["resources.requests"]),
    (".resources.limits", &["resources.limits", "etcd.quota", "storage.size"]),
    (".env[GOMEMLIMIT]", &["etcd.extra_env", "resources.limits", "etcd.quota", "storage.size"]),
    (".args[--quota-backend-bytes]", &["etcd.quota", "storage.size"]),
    (".args[--auto-compaction-retention]", &["etcd.auto_compaction"]),
    (".args[--auto-compaction-mode]", &["etcd.auto_compaction"]),
    (".args[--heartbeat-interval]", &["etcd.heartbeat"]),
    (".args[--election-timeout]", &["etcd.election_timeout"]),
    (".args[--snapshot-count]", &["etcd.snapshot_count", "etcd.quota", "storage.size", "etcd.max_request"]),
    (".args[--max-request-bytes]", &["etcd.max_request"]),
    (".args[--advertise-client-urls]", &["service.advertised_address", "ports.client", "tls.client.mode"]),
    (".args[--peer-skip-client-san-verification]", &["tls.peer.check_addresses"]),
    (".args[--log-level]", &["etcd.log_level"]),
];

/// Fields of the volume claim template, with paths relative to the template.
const PVC_TEMPLATE_FIELDS: &[(&str, &[&str])] = &[
    ("spec.resources", &["storage.size"]),
    ("spec.storageClassName", &["storage.class"]),
    ("metadata.labels", &["storage.labels"]),
    ("metadata.annotations", &["storage.annotations"]),
];

/// Fields of every kind.
const COMMON_FIELDS: &[(&str, &[&str])] = &[("metadata.labels", &["stack.labels"])];

/// Returns the stack file keys that can affect a field, or an empty slice if they are unknown.
pub fn keys(kind: Kind, field: &str) -> &'static [&'static str] {
    let etcd_field = if kind == Kind::StatefulSet { field.strip_prefix(ETCD_CONTAINER_PATH) } else { None };
    let in_etcd = etcd_field.and_then(|rest| ETCD_FIELDS.iter().find(|row| is_in(rest, row.0)));
    // In an adopted cluster, the volume claim template can have any name.
    let template_field =
        field.strip_prefix("spec.volumeClaimTemplates[").and_then(|rest| rest.split_once("]."));
    let in_pvc_template =
        || PVC_TEMPLATE_FIELDS.iter().find(|row| template_field.is_some_and(|(_, rest)| is_in(rest, row.0)));
    let by_kind = || FIELDS_BY_KIND.iter().find(|row| row.0 == kind && is_in(field, row.1)).map(|row| row.2);
    let common = || COMMON_FIELDS.iter().find(|row| is_in(field, row.0)).map(|row| row.1);
    in_etcd.or_else(in_pvc_template).map(|row| row.1).or_else(by_kind).or_else(common).unwrap_or_default()
}
