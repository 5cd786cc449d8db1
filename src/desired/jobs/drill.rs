//! A copy of a snapshot that is restored, started and read, and the pod in which that happens when
//! somebody asks for it. Scheduled backups do the same in their own pod.

use serde_json::{Value, json};

use super::{
    SHARED, append, disk,
    receive::{container, incoming, pod, received_file},
    restore::restoring,
};
use crate::{
    desired::{
        Names,
        stateful_set::{self, SERVER_TLS},
    },
    stack::{ClientTls, Stack},
    value::{object::Object, quantity::Quantity},
};

/// Where the copy of a drill listens for clients.
pub const COPY_PORT: u16 = 2479;

/// The room for its log, if that is in memory.
const LOG: Quantity = Quantity::mebi(128);

/// The pod that proves a snapshot: it restores a copy, and serves it to this tool alone.
///
/// ```text
/// receive   a scratch etcd, which takes the snapshot from this tool as from a leader
/// restore   etcdutl, into the pod itself
/// serve     etcd with the copy
/// ```
pub fn drill_pod(stack: &Stack, names: &Names, run: &str) -> Object {
    let mut pod = pod(stack, names, &format!("drill-{run}"));
    let Copy { restore, serve, volumes } = copy(stack, names, &received_file());
    let spec = &mut pod.body["spec"];
    append(&mut spec["volumes"], volumes);
    append(&mut spec["initContainers"], [restore]);
    spec["containers"] = json!([serve]);
    // Should nobody be left to delete it. A slow link can take most of that.
    spec["activeDeadlineSeconds"] = json!(24 * 3600);
    pod
}

/// What makes a cluster of its own from a copy of a snapshot, to be read.
pub struct Copy {
    /// The container that restores it.
    pub restore: Value,
    /// The container that serves it.
    pub serve: Value,
    /// Those for its log, and for the certificate that it presents if members have one.
    pub volumes: Vec<Value>,
}

/// Reads the snapshot in this file, and writes beside it.
pub fn copy(stack: &Stack, names: &Names, file: &str) -> Copy {
    let (folder, peers) = (format!("{SHARED}/copy"), "http://127.0.0.1:2580");
    let is_plain = stack.tls.clients == ClientTls::Off;
    let clients = format!("{}://127.0.0.1:{COPY_PORT}", if is_plain { "http" } else { "https" });
    let (mut mounts, mut volumes, mut log_flag) = (vec![incoming()], Vec::new(), None);
    // It builds the same index as a member, within the same limit.
    let mut heap = stack.heap_limit();
    if stack.resources.limits.get("memory").is_none_or(|limit| *limit >= Quantity::mebi(1024)) {
        let (log, mount, flag) = disk::log_in_memory("copy-log", &LOG.to_string());
        heap = heap.map(|bytes| bytes.saturating_sub(LOG.bytes()).max(LOG.bytes()));
        volumes.push(log);
        mounts.push(mount);
        log_flag = Some(flag);
    }
    let mut arguments = restoring(file, &folder, "copy", peers);
    arguments.extend(log_flag.clone());
    let restore = container(stack, "restore", "etcdutl", json!(arguments), json!(mounts));
    let mut arguments = vec![
        "--name=copy".to_owned(),
        format!("--data-dir={folder}"),
        format!("--listen-client-urls={clients}"),
        format!("--advertise-client-urls={clients}"),
        format!("--listen-peer-urls={peers}"),
        format!("--quota-backend-bytes={}", stack.etcd.quota),
        "--unsafe-no-fsync".to_owned(),
    ];
    arguments.extend(log_flag);
    if !is_plain {
        let files = [("cert-file", "tls.crt"), ("key-file", "tls.key"), ("trusted-ca-file", "ca.crt")];
        arguments.extend(files.map(|(flag, file)| format!("--{flag}={SERVER_TLS}/{file}")));
        arguments.push("--client-cert-auth=true".to_owned());
        let provided = stack.tls.existing.client.as_ref();
        // As for members, each type of volume has a name of its own.
        let name = if provided.is_some() { "existing-tls" } else { "tls" };
        mounts.push(json!({ "name": name, "mountPath": SERVER_TLS, "readOnly": true }));
        volumes.push(stateful_set::certificate(name, &names.server_secret().name, provided));
    }
    let mut serve = container(stack, "serve", "etcd", json!(arguments), json!(mounts));
    if let Some(bytes) = heap {
        serve["env"] = json!([stateful_set::go_memory_limit(bytes)]);
    }
    Copy { restore, serve, volumes }
}
