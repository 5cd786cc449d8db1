//! The drill pod, which restores a snapshot into a temporary etcd so that we can read it back. Scheduled backups
//! run the same containers in their own pod.

use serde_json::{Value, json};

use super::{
    SHARED, append, disk,
    receive::{container, pod, received_snapshot_path, shared_mount},
    restore::restore_arguments,
};
use crate::{
    desired::{
        Names, client_scheme,
        stateful_set::{self, SERVER_TLS},
    },
    stack::{ClientTls, Stack},
    value::{object::Object, quantity::Quantity},
};

/// The client port of a drill's restored cluster.
pub const COPY_PORT: u16 = 2479;

/// The size of the restored cluster's in-memory WAL volume.
const WAL_VOLUME_SIZE: Quantity = Quantity::mebi(128);

/// Builds a pod that restores a snapshot and serves it on loopback, so that this tool can verify it.
///
/// ```text
/// receive   a temporary etcd, which receives the snapshot from this tool
/// restore   etcdutl, which restores the snapshot to temporary storage
/// serve     etcd, which serves the restored data
/// ```
pub fn drill_pod(stack: &Stack, names: &Names, run: &str) -> Object {
    let mut pod = pod(stack, names, &format!("drill-{run}"));
    let RestoredCluster { restore, serve, volumes } =
        restored_cluster(stack, names, &received_snapshot_path());
    let spec = &mut pod.body["spec"];
    append(&mut spec["volumes"], volumes);
    append(&mut spec["initContainers"], [restore]);
    spec["containers"] = json!([serve]);
    // Stop the pod if the tool exits without deleting it. An upload over a slow connection can take most of a day.
    spec["activeDeadlineSeconds"] = json!(24 * 3600);
    pod
}

/// The containers and volumes that run a temporary one-member cluster from a snapshot.
pub struct RestoredCluster {
    /// The container that runs `etcdutl snapshot restore`.
    pub restore: Value,
    /// The container that runs etcd on the restored data.
    pub serve: Value,
    /// The volumes for the in-memory WAL and the server certificate, where used.
    pub volumes: Vec<Value>,
}

/// Builds the containers that restore `file` into the shared directory and serve it.
pub fn restored_cluster(stack: &Stack, names: &Names, file: &str) -> RestoredCluster {
    let data_dir = format!("{SHARED}/copy");
    let peers = "http://127.0.0.1:2580";
    let clients = format!("{}://127.0.0.1:{COPY_PORT}", client_scheme(stack));
    let mut mounts = vec![shared_mount()];
    let mut volumes = Vec::new();
    let mut log_flag = None;
    // The restored etcd builds the same index as a member, so it gets the same heap limit.
    let mut heap = stack.heap_limit();
    if stack.resources.limits.get("memory").is_none_or(|limit| *limit >= Quantity::mebi(1024)) {
        let (log, mount, flag) = disk::in_memory_wal("copy-log", &WAL_VOLUME_SIZE.to_string());
        heap = heap.map(|bytes| bytes.saturating_sub(WAL_VOLUME_SIZE.bytes()).max(WAL_VOLUME_SIZE.bytes()));
        volumes.push(log);
        mounts.push(mount);
        log_flag = Some(flag);
    }
    let mut arguments = restore_arguments(file, &data_dir, "copy", peers);
    arguments.extend(log_flag.clone());
    let restore = container(stack, "restore", "etcdutl", json!(arguments), json!(mounts));
    let mut arguments = vec![
        "--name=copy".to_owned(),
        format!("--data-dir={data_dir}"),
        format!("--listen-client-urls={clients}"),
        format!("--advertise-client-urls={clients}"),
        format!("--listen-peer-urls={peers}"),
        format!("--quota-backend-bytes={}", stack.etcd.quota),
        "--unsafe-no-fsync".to_owned(),
    ];
    arguments.extend(log_flag);
    if stack.tls.clients != ClientTls::Off {
        let files = [("cert-file", "tls.crt"), ("key-file", "tls.key"), ("trusted-ca-file", "ca.crt")];
        arguments.extend(files.map(|(flag, file)| format!("--{flag}={SERVER_TLS}/{file}")));
        arguments.push("--client-cert-auth=true".to_owned());
        let provided = stack.tls.existing.client.as_ref();
        // Secret and projected volumes need different names; see `stateful_set::tls_volume_name`.
        let name = if provided.is_some() { "existing-tls" } else { "tls" };
        mounts.push(json!({ "name": name, "mountPath": SERVER_TLS, "readOnly": true }));
        volumes.push(stateful_set::certificate_volume(name, &names.server_secret().name, provided));
    }
    let mut serve = container(stack, "serve", "etcd", json!(arguments), json!(mounts));
    if let Some(bytes) = heap {
        serve["env"] = json!([stateful_set::go_memory_limit(bytes)]);
    }
    RestoredCluster { restore, serve, volumes }
}
