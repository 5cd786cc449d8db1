//! The StatefulSet, with its pod template and volume claim template.
//!
//! The pod template contains no cluster token, certificate or member list. It is therefore fully known at plan
//! time, and neither scaling nor renewing certificates restarts a member.
//!
//! Four fields of a StatefulSet are immutable. We never change `serviceName` or `selector`. To change
//! `podManagementPolicy` or `volumeClaimTemplates`, we recreate the StatefulSet and leave its pods running.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::{
    Names,
    labels::{self, set_unless_empty},
    protected,
};
use crate::{
    stack::{Provided, Spread, Stack, StorageKind},
    value::{
        certificate::Side,
        object::{Kind, Object, ZONE, items},
        quantity::Quantity,
    },
};

mod arguments;
mod container;
mod listening;

pub use arguments::SERVER_TLS;
pub(super) use arguments::{
    ALLOWED_PEERS, allowed_peers_argument, is_allowed_peers_argument, is_skip_address_check_argument,
    skip_address_check_argument,
};
pub use container::{
    GO_MEMORY_LIMIT, data_security_context, go_memory_limit, image, restricted_security_context,
};
pub use listening::{accepted_clients, is_without_clients, without_clients};

/// The pod template annotation that records which edition of the defaults it uses.
pub const EDITION_ANNOTATION: &str = "etcdctl-stack/defaults";

/// The current edition of the defaults. Templates without the annotation count as edition 0.
pub const EDITION: u32 = 1;

/// The StatefulSet at its desired size.
pub fn stateful_set(stack: &Stack, names: &Names) -> Object {
    let mut spec = json!({
        "serviceName": names.peer_service().name,
        "replicas": stack.members,
        // A learner is never Ready, so the next pod must not wait for it.
        "podManagementPolicy": "Parallel",
        // The plan restarts members itself. We omit `rollingUpdate`, because the API server does not allow
        // `partition` with `OnDelete`.
        "updateStrategy": { "type": "OnDelete" },
        "persistentVolumeClaimRetentionPolicy": { "whenDeleted": "Retain", "whenScaled": "Retain" },
        "selector": { "matchLabels": names.selector() },
        "template": { "metadata": pod_metadata(stack, names), "spec": pod_spec(stack, names) },
    });
    if !names.data_in_pods {
        spec["volumeClaimTemplates"] = json!([pvc_template(stack, names)]);
    }
    labels::object(stack, names, names.stateful_set(), json!({ "spec": spec }))
}

/// Returns a copy of the StatefulSet with a different replica count.
pub fn with_replicas(stateful_set: &Object, replicas: usize) -> Object {
    let mut changed = stateful_set.clone();
    changed.body["spec"]["replicas"] = json!(replicas);
    changed
}

/// The pod of an ordinal as the controller would create it.
pub fn pod(stateful_set: &Object, names: &Names, ordinal: usize) -> Object {
    let key = names.pod(ordinal);
    let template = &stateful_set.body["spec"]["template"];
    let mut spec = template["spec"].clone();
    spec["hostname"] = json!(key.name);
    spec["subdomain"] = json!(names.peer_service().name);
    if let Some(pvc) = pvc(stateful_set, names, ordinal)
        && let Some(volumes) = spec["volumes"].as_array_mut()
    {
        let source = json!({ "claimName": pvc.key.name });
        volumes.push(json!({ "name": names.inherited.claim, "persistentVolumeClaim": source }));
    }
    labels::named(Kind::Pod, key, template["metadata"].clone(), &spec)
}

/// The PVC of an ordinal as the controller would create it. `None` if members have no PVCs.
pub fn pvc(stateful_set: &Object, names: &Names, ordinal: usize) -> Option<Object> {
    let template = stateful_set.body["spec"]["volumeClaimTemplates"].get(0)?;
    let metadata = template["metadata"].clone();
    Some(labels::named(Kind::PersistentVolumeClaim, names.pvc(ordinal), metadata, &template["spec"]))
}

fn pod_metadata(stack: &Stack, names: &Names) -> Value {
    let mut all = stack.pod.labels.clone();
    all.extend(names.our_labels());
    all.extend(names.selector());
    let mut annotations = protected(stack.pod.annotations.clone());
    annotations.insert(EDITION_ANNOTATION.to_owned(), EDITION.to_string());
    json!({ "labels": all, "annotations": annotations })
}

fn pod_spec(stack: &Stack, names: &Names) -> Value {
    let pod = &stack.pod;
    let mut spec = json!({
        "automountServiceAccountToken": false,
        // Otherwise a Service named `etcd` would set variables such as
        // `ETCD_PORT`, and etcd reads its options from those.
        "enableServiceLinks": false,
        "terminationGracePeriodSeconds": pod.termination_grace,
        "securityContext": pod_security_context(stack),
        "containers": [container::etcd(stack, names)],
        "volumes": volumes(stack, names),
    });
    // An adopted volume may contain files owned by root, even if its top directory already has our group.
    let change_policy = if names.inherited.is_nothing() { "OnRootMismatch" } else { "Always" };
    spec["securityContext"]["fsGroupChangePolicy"] = json!(change_policy);
    set_placement(&mut spec, stack, names);
    apply_member_settings(&mut spec, stack);
    spec
}

/// Gives a pod spec the members' node selector, tolerations, priority class, ServiceAccount and pull Secrets.
pub fn apply_member_settings(spec: &mut Value, stack: &Stack) {
    let placement = &stack.placement;
    set_unless_empty(spec, "nodeSelector", &placement.node_selector);
    set_unless_empty(spec, "tolerations", &placement.tolerations);
    set_unless_empty(spec, "priorityClassName", &placement.priority_class);
    set_unless_empty(spec, "serviceAccountName", &stack.pod.service_account);
    // The API server copies `serviceAccountName` to the deprecated `serviceAccount` field. We must own both fields.
    // Otherwise removing the name would leave `serviceAccount` set, and the server would copy the name back
    // (`Convert_v1_PodSpec_To_core_PodSpec`).
    set_unless_empty(spec, "serviceAccount", &stack.pod.service_account);
    set_unless_empty(spec, "imagePullSecrets", pull_secrets(stack));
}

/// The `imagePullSecrets` of a pod.
pub fn pull_secrets(stack: &Stack) -> Value {
    stack.image.pull_secrets.iter().map(|name| json!({ "name": name })).collect()
}

/// The pod-level `securityContext`.
pub fn pod_security_context(stack: &Stack) -> Value {
    let pod = &stack.pod;
    if pod.platform_ids {
        return json!({ "runAsNonRoot": true, "seccompProfile": { "type": "RuntimeDefault" } });
    }
    json!({
        "runAsNonRoot": pod.run_as_user != 0,
        "runAsUser": pod.run_as_user,
        "runAsGroup": pod.run_as_user,
        "fsGroup": pod.fs_group,
        "seccompProfile": { "type": "RuntimeDefault" },
    })
}

fn volumes(stack: &Stack, names: &Names) -> Value {
    let existing = &stack.tls.existing;
    let ours = [(Side::Client, existing.client.as_ref()), (Side::Peer, existing.peer.as_ref())].map(
        |(side, provided)| {
            certificate_volume(tls_volume_name(side, provided), &names.mounted(side).name, provided)
        },
    );
    ours.into_iter()
        .chain(stack.pod.extra_volumes.iter().cloned())
        .chain(empty_dir_volume(stack, names))
        .collect()
}

/// Returns the `emptyDir` data volume, or `None` if members have PVCs.
fn empty_dir_volume(stack: &Stack, names: &Names) -> Option<Value> {
    let empty_dir = match stack.storage.kind {
        StorageKind::Volume => return None,
        StorageKind::Memory => json!({ "sizeLimit": stack.storage.size, "medium": "Memory" }),
        // Set no `sizeLimit`. If an `emptyDir` on disk exceeds its limit, writes do not fail. Instead the kubelet
        // evicts the pod and deletes its data.
        StorageKind::Node => json!({}),
    };
    Some(json!({ "name": names.inherited.claim, "emptyDir": empty_dir }))
}

/// Returns the `sizeLimit` of a pod's data volume, if that volume is an `emptyDir` on the node's disk.
pub fn data_volume_size_limit(stack: &Stack, spec: &Value) -> Option<Quantity> {
    let empty_dir =
        &items(&spec["volumes"]).find(|volume| volume["name"] == stack.inherited.claim)?["emptyDir"];
    if empty_dir["medium"] == "Memory" { None } else { empty_dir["sizeLimit"].as_str()?.parse().ok() }
}

/// Secret volumes and projected volumes get different names. Server-side apply merges volumes by name, so a shared
/// name could produce an invalid volume with both types.
fn tls_volume_name(side: Side, provided: Option<&Provided>) -> &'static str {
    match (side, provided) {
        (Side::Client, None) => "tls-server",
        (Side::Peer, None) => "tls-peer",
        (Side::Client, Some(_)) => "existing-server",
        (Side::Peer, Some(_)) => "existing-peer",
    }
}

/// Builds a volume with `ca.crt`, `tls.crt` and `tls.key`. An external Secret's keys are mapped to those names.
pub fn certificate_volume(name: &str, secret: &str, provided: Option<&Provided>) -> Value {
    let Some(Provided { secret, keys: [ca, certificate, key], trust }) = provided else {
        return json!({ "name": name, "secret": { "secretName": secret, "defaultMode": 0o440 } });
    };
    let ca_source = match trust {
        None => json!({ "secret": { "name": secret, "items": [{ "key": ca, "path": "ca.crt" }] } }),
        Some(trust) => {
            let kind = if trust.kind == Kind::ConfigMap { "configMap" } else { "secret" };
            json!({ kind: { "name": trust.name, "items": [{ "key": "ca.crt", "path": "ca.crt" }] } })
        }
    };
    let items = json!([{ "key": certificate, "path": "tls.crt" }, { "key": key, "path": "tls.key" }]);
    let sources = json!([{ "secret": { "name": secret, "items": items } }, ca_source]);
    json!({ "name": name, "projected": { "defaultMode": 0o440, "sources": sources } })
}

fn set_placement(spec: &mut Value, stack: &Stack, names: &Names) {
    let placement = &stack.placement;
    let affinity = placement.affinity.clone().or_else(|| host_anti_affinity(placement.nodes, names));
    if let Some(affinity) = affinity {
        spec["affinity"] = affinity;
    }
    let spread: Vec<Value> = zone_spread_constraint(placement.zones, names)
        .into_iter()
        .chain(placement.topology_spread.clone())
        .collect();
    set_unless_empty(spec, "topologySpreadConstraints", &spread);
}

fn host_anti_affinity(spread: Spread, names: &Names) -> Option<Value> {
    let term = same_node_term(names.selector());
    let rule = match spread {
        Spread::Required => json!({ "requiredDuringSchedulingIgnoredDuringExecution": [term] }),
        Spread::Preferred => json!({
            "preferredDuringSchedulingIgnoredDuringExecution": [{ "weight": 100, "podAffinityTerm": term }],
        }),
        Spread::Off => return None,
    };
    Some(json!({ "podAntiAffinity": rule }))
}

/// Returns a pod affinity term that matches the nodes running pods with these labels.
pub fn same_node_term(labels: BTreeMap<String, String>) -> Value {
    json!({ "topologyKey": "kubernetes.io/hostname", "labelSelector": { "matchLabels": labels } })
}

fn zone_spread_constraint(spread: Spread, names: &Names) -> Option<Value> {
    let when = spread.when_unsatisfiable()?;
    Some(json!({
        "maxSkew": 1,
        "topologyKey": ZONE,
        "whenUnsatisfiable": when,
        "labelSelector": { "matchLabels": names.selector() },
    }))
}

fn pvc_template(stack: &Stack, names: &Names) -> Value {
    let storage = &stack.storage;
    let mut spec = json!({
        "accessModes": [storage.access_mode],
        "resources": { "requests": { "storage": storage.size } },
        "volumeMode": "Filesystem",
    });
    set_unless_empty(&mut spec, "storageClassName", &storage.class);
    // We set `kind` explicitly, because `volumeClaimTemplates` is an atomic list, and any difference from the
    // stored value counts as a change.
    let mut pvc = json!({
        "apiVersion": "v1",
        "kind": "PersistentVolumeClaim",
        "metadata": {
            "name": names.inherited.claim,
            "labels": names.our_labels(),
            "annotations": protected(BTreeMap::new()),
        },
        "spec": spec,
    });
    // Merge the user's Argo CD options with ours.
    let mut metadata = storage.metadata.clone();
    metadata.annotations = protected(metadata.annotations);
    metadata.annotations.retain(|name, _| storage.metadata.annotations.contains_key(name));
    metadata.apply_to_pvc(&mut pvc);
    pvc
}
