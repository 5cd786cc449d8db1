//! A restore pod that receives the snapshot while the members are running, and waits for them to stop.
//!
//! ```text
//! receive   a temporary etcd, which receives the snapshot from this tool
//! verify    etcdutl, which does a trial restore to temporary storage
//! hold      waits for the signal that the members have stopped
//! restore   etcdutl, which restores onto the first member's volume
//! ```
//!
//! The pod runs on the first member's node, because a `ReadWriteOnce` volume attaches to one node at a time. No
//! container mounts that volume before `restore`, because SELinux relabelling would lock the running member out of
//! its files.
//!
//! If the volume cannot be shared, a "holder" pod stores the snapshot on its own ephemeral volume, and never gets
//! past `hold`. A second pod then restores from that volume.

use serde_json::{Value, json};

use super::{
    SHARED, append,
    disk::DISK,
    receive::{SNAPSHOT_LABEL, blocking_sidecar, container, key, shared_mount},
};
use crate::{
    desired::{Names, labels},
    stack::Stack,
    value::{
        object::{DATA_MOUNT, Kind, Object, ObjectKey, items},
        quantity::Quantity,
        transfer::TransferSignal,
    },
};

/// The facts that determine where a snapshot is staged until the members stop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Staging {
    /// Whether the first member has a pod on a node.
    pub has_node: bool,
    /// Whether a second pod can mount the first member's volume.
    pub is_shared: bool,
    /// The StorageClass of the first member's volume.
    pub class: Option<String>,
    /// A size that this class is known to accept. Some classes refuse small volumes, so no less is requested.
    pub size: Quantity,
}

/// The key of the holder pod, which stages a snapshot on its own volume.
pub fn holder_pod_key(names: &Names) -> ObjectKey {
    key(names, "incoming")
}

/// Changes a restore pod so that it verifies the snapshot and then waits for the members to stop.
pub fn with_staging(mut pod: Object, stack: &Stack, names: &Names, staging: &Staging) -> Object {
    let spec = &mut pod.body["spec"];
    let mut verify = spec["containers"][0].clone();
    let redirect_to_shared = |argument: &Value| {
        argument.as_str().map(|argument| argument.replace(&format!("={DATA_MOUNT}/"), &format!("={SHARED}/")))
    };
    verify["args"] = items(&verify["args"]).filter_map(redirect_to_shared).collect();
    verify["name"] = json!("verify");
    verify["volumeMounts"] = json!([shared_mount()]);
    let idle = json!(["--endpoints=http://127.0.0.1:2379", "watch", "nothing"]);
    let hold = blocking_sidecar(
        container(stack, "hold", "etcdctl", idle, json!([shared_mount()])),
        TransferSignal::Stopped,
    );
    append(&mut spec["initContainers"], [verify, hold]);
    for list in ["initContainers", "containers"] {
        for container in spec[list].as_array_mut().into_iter().flatten() {
            let kind = if container["restartPolicy"] == "Always" {
                ContainerKind::Sidecar
            } else {
                ContainerKind::Regular
            };
            container["resources"] = colocated_resources(stack, kind);
        }
    }
    if staging.has_node {
        colocate_with_member(spec, names, 0);
    }
    if !staging.is_shared {
        let mut pvc = json!({ "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": staging.size } } });
        if let Some(class) = &staging.class {
            pvc["storageClassName"] = json!(class);
        }
        spec["volumes"][0] =
            json!({ "name": "incoming", "ephemeral": { "volumeClaimTemplate": { "spec": pvc } } });
        spec["volumes"] =
            items(&spec["volumes"]).filter(|volume| volume["name"] != "data").cloned().collect();
        spec["containers"][0]["volumeMounts"] = json!([shared_mount()]);
        pod.key = holder_pod_key(names);
        pod.body["metadata"]["name"] = json!(pod.key.name);
    }
    pod
}

/// Returns the PVC that Kubernetes would create for a holder pod. `None` if the pod has no ephemeral volume.
pub fn holder_pvc(pod: &Object) -> Option<Object> {
    let spec = pod.body.pointer("/spec/volumes/0/ephemeral/volumeClaimTemplate/spec")?;
    let key =
        ObjectKey { kind: Kind::PersistentVolumeClaim, name: staging_pvc_name(&pod.key), ..pod.key.clone() };
    Some(labels::named(key.kind, key, json!({}), spec))
}

fn staging_pvc_name(holder: &ObjectKey) -> String {
    format!("{}-incoming", holder.name)
}

/// Changes a restore pod so that it reads the snapshot from the volume of `holder`.
pub fn with_snapshot_from_holder(mut pod: Object, holder: &Object) -> Object {
    let spec = &mut pod.body["spec"];
    spec.as_object_mut().map(|spec| spec.shift_remove("initContainers"));
    spec["volumes"][0] = json!({ "name": "incoming", "persistentVolumeClaim": { "claimName": staging_pvc_name(&holder.key) } });
    colocate_with(
        spec,
        json!({ SNAPSHOT_LABEL: holder.label(SNAPSHOT_LABEL), INSTANCE: holder.label(INSTANCE) }),
    );
    pod
}

const INSTANCE: &str = "app.kubernetes.io/instance";

/// Puts a pod on the node of a member.
pub(super) fn colocate_with_member(spec: &mut Value, names: &Names, ordinal: usize) {
    colocate_with(spec, json!({ "statefulset.kubernetes.io/pod-name": names.member(ordinal) }));
}

/// Schedules a pod on the same node as the pod with these labels. Replaces any pod affinity or anti-affinity, but
/// keeps the node affinity.
fn colocate_with(spec: &mut Value, labels: Value) {
    let term = json!({ "labelSelector": { "matchLabels": labels }, "topologyKey": "kubernetes.io/hostname" });
    let mut affinity = json!({ "podAffinity": { "requiredDuringSchedulingIgnoredDuringExecution": [term] } });
    if let Some(nodes) = spec["affinity"].get("nodeAffinity") {
        affinity["nodeAffinity"] = nodes.clone();
    }
    spec["affinity"] = affinity;
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ContainerKind {
    Regular,
    Sidecar,
}

/// Returns the resources for a container that shares a node with a member. Requests are small, because the member
/// may have reserved most of the node. Sidecars restore nothing, so they also get a lower memory limit.
pub(super) fn colocated_resources(stack: &Stack, kind: ContainerKind) -> Value {
    let is_sidecar = kind == ContainerKind::Sidecar;
    let mut requests = stack.resources.requests.clone();
    let mut limits = stack.resources.limits.clone();
    for amounts in [&mut requests, &mut limits] {
        amounts.retain(|name, _| ["cpu", "memory", DISK].contains(&name.as_str()));
    }
    let lower = |amount: &mut Quantity, maximum: Quantity| *amount = maximum.min(*amount);
    requests
        .entry("cpu".to_owned())
        .and_modify(|cpu| lower(cpu, Quantity::milli(if is_sidecar { 10 } else { 100 })));
    requests.entry("memory".to_owned()).and_modify(|memory| lower(memory, Quantity::mebi(64)));
    if is_sidecar {
        limits.entry("memory".to_owned()).and_modify(|memory| lower(memory, Quantity::mebi(256)));
    }
    json!({ "requests": requests, "limits": limits })
}
