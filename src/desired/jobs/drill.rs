//! A copy of a snapshot that is restored, started and read, and the pod in which that happens when
//! somebody asks for it. Scheduled backups do the same in their own pod.

use serde_json::{Value, json};

use super::{
    SHARED,
    restore::{FILE, container, incoming, pod, restoring},
};
use crate::{
    desired::{
        Names,
        stateful_set::{self, SERVER_TLS},
    },
    stack::{ClientTls, Stack},
    value::object::Object,
};

/// Where the copy of a drill listens for clients.
pub const COPY_PORT: u16 = 2479;

/// The pod that proves a snapshot: it restores a copy, and serves it to this tool alone.
///
/// ```text
/// receive   a scratch etcd, which takes the snapshot from this tool as from a leader
/// restore   etcdutl, into the pod itself
/// serve     etcd with the copy
/// ```
pub fn drill_pod(stack: &Stack, names: &Names, run: &str) -> Object {
    let mut pod = pod(stack, names, &format!("drill-{run}"));
    let Copy { restore, serve, volume } = copy(stack, names, FILE);
    pod.body["spec"]["volumes"].as_array_mut().into_iter().for_each(|all| all.extend(volume.clone()));
    pod.body["spec"]["initContainers"].as_array_mut().into_iter().for_each(|all| all.push(restore.clone()));
    pod.body["spec"]["containers"] = json!([serve]);
    // Members may be on every node that their own rules allow.
    if let Some(Value::Object(affinity)) = pod.body["spec"].get_mut("affinity") {
        affinity.retain(|kind, _| kind == "nodeAffinity");
    }
    // Should nobody be left to delete it.
    pod.body["spec"]["activeDeadlineSeconds"] = json!(4 * 3600);
    pod
}

/// What makes a cluster of its own from a copy of a snapshot, to be read.
pub struct Copy {
    /// The container that restores it.
    pub restore: Value,
    /// The container that serves it.
    pub serve: Value,
    /// The certificate that it presents, if members have one.
    pub volume: Option<Value>,
}

/// Reads the snapshot in this file, and writes beside it.
pub fn copy(stack: &Stack, names: &Names, file: &str) -> Copy {
    let (folder, peers) = (format!("{SHARED}/copy"), "http://127.0.0.1:2580");
    let is_plain = stack.tls.clients == ClientTls::Off;
    let clients = format!("{}://127.0.0.1:{COPY_PORT}", if is_plain { "http" } else { "https" });
    let arguments = restoring(file, &folder, "copy", peers);
    let restore = container(stack, "restore", "etcdutl", json!(arguments), json!([incoming()]));
    let mut arguments = vec![
        "--name=copy".to_owned(),
        format!("--data-dir={folder}"),
        format!("--listen-client-urls={clients}"),
        format!("--advertise-client-urls={clients}"),
        format!("--listen-peer-urls={peers}"),
        format!("--quota-backend-bytes={}", stack.etcd.quota),
        "--unsafe-no-fsync".to_owned(),
    ];
    let (mut mounts, mut volume) = (vec![incoming()], None);
    if !is_plain {
        let files = [("cert-file", "tls.crt"), ("key-file", "tls.key"), ("trusted-ca-file", "ca.crt")];
        arguments.extend(files.map(|(flag, file)| format!("--{flag}={SERVER_TLS}/{file}")));
        arguments.push("--client-cert-auth=true".to_owned());
        let provided = stack.tls.existing.client.as_ref();
        // As for members, each type of volume has a name of its own.
        let name = if provided.is_some() { "existing-tls" } else { "tls" };
        mounts.push(json!({ "name": name, "mountPath": SERVER_TLS, "readOnly": true }));
        volume = Some(stateful_set::certificate(name, &names.server_secret().name, provided));
    }
    Copy { restore, serve: container(stack, "serve", "etcd", json!(arguments), json!(mounts)), volume }
}
