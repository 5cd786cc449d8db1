//! The common base of pods that receive a snapshot from this tool.
//!
//! These pods only need etcd's own image. They run a temporary etcd, the receiver, to which we send the snapshot
//! as a Raft leader would. The receiver stores it as a file.

use serde_json::{Value, json};

use super::{SHARED, disk, schedule};
use crate::{
    desired::{Names, stateful_set},
    stack::Stack,
    value::{
        object::{Kind, Object, ObjectKey},
        transfer::{SILENCE, SNAPSHOT_INDEX, TransferSignal},
    },
};

/// The label that holds the first half of the snapshot's SHA-256. A full hash is too long for a label value.
pub const SNAPSHOT_LABEL: &str = "etcdctl-stack/snapshot";

/// The peer port of the temporary etcd that receives the snapshot.
pub const RECEIVER: u16 = 2380;

/// Labels a pod with the hash of its snapshot.
pub fn for_snapshot(mut pod: Object, sha256: &str) -> Object {
    let half: String = sha256.chars().take(32).collect();
    pod.body["metadata"]["labels"][SNAPSHOT_LABEL] = json!(half);
    pod
}

/// The path at which the receiver stores the snapshot.
pub fn received_snapshot_path() -> String {
    snapshot_path(SNAPSHOT_INDEX)
}

/// The path of the empty marker file for `signal`.
pub fn signal_file_path(signal: TransferSignal) -> String {
    snapshot_path(signal.index())
}

fn snapshot_path(index: u64) -> String {
    format!("{SHARED}/receiver/member/snap/{index:016x}.snap.db")
}

/// The key of a helper pod, whose name is the stack's name plus a suffix.
pub fn key(names: &Names, suffix: &str) -> ObjectKey {
    ObjectKey::new(Kind::Pod, &names.namespace, &format!("{}-{suffix}", names.stack))
}

/// The volume mount for the shared directory.
pub fn shared_mount() -> Value {
    json!({ "name": "incoming", "mountPath": SHARED })
}

/// Builds a pod with only the receiver sidecar. The caller adds the main containers.
pub fn pod(stack: &Stack, names: &Names, suffix: &str) -> Object {
    // etcd cannot preallocate its second WAL file in 64 MiB. That would only matter if etcd filled or reread the first
    // WAL file.
    let (log, log_mount, log_flag) = disk::in_memory_wal("receiver-log", "64Mi");
    let receive = json!([
        "--name=receiver",
        format!("--data-dir={SHARED}/receiver"),
        log_flag,
        "--listen-client-urls=http://127.0.0.1:2379",
        "--advertise-client-urls=http://127.0.0.1:2379",
        "--listen-peer-urls=http://127.0.0.1:2380",
        "--initial-advertise-peer-urls=http://127.0.0.1:2380",
        "--initial-cluster=receiver=http://127.0.0.1:2380",
        "--max-snapshots=0",
        "--unsafe-no-fsync",
        // The default is 5 s. We want the sender to time out first, because it can report the cause.
        format!("--raft-read-timeout={}s", SILENCE.as_secs() + 30),
    ]);
    let receiver = container(stack, "receive", "etcd", receive, json!([shared_mount(), log_mount]));
    let mut spec = json!({
        "terminationGracePeriodSeconds": 1,
        "initContainers": [blocking_sidecar(receiver, TransferSignal::Arrived)],
        "volumes": [{ "name": "incoming", "emptyDir": {} }, log],
    });
    schedule::configure_to_run_once(&mut spec, stack);
    schedule::pod(stack, names, key(names, suffix), spec)
}

/// Turns a container into a sidecar that blocks later containers until the file for `signal` exists.
pub fn blocking_sidecar(mut container: Value, signal: TransferSignal) -> Value {
    // The image has no `test` command, but `etcdctl` fails if its `--cacert` file is missing.
    let file = format!("--cacert={}", signal_file_path(signal));
    let command = ["/usr/local/bin/etcdctl", "--endpoints=http://127.0.0.1:2379", &file, "member", "list"];
    container["restartPolicy"] = json!("Always");
    container["startupProbe"] = json!({
        "exec": { "command": command },
        "periodSeconds": 1,
        "timeoutSeconds": 10,
        "failureThreshold": 7 * 86400,
    });
    container
}

/// Builds a container that runs a binary from etcd's image, with the same resources as a member.
pub fn container(stack: &Stack, name: &str, program: &str, arguments: Value, mounts: Value) -> Value {
    json!({
        "name": name,
        "image": stateful_set::image(stack),
        "imagePullPolicy": stack.image.pull_policy,
        "command": [format!("/usr/local/bin/{program}")],
        "args": arguments,
        "resources": { "requests": stack.resources.requests, "limits": stack.resources.limits },
        "securityContext": stateful_set::data_security_context(stack),
        "terminationMessagePolicy": "FallbackToLogsOnError",
        "volumeMounts": mounts,
    })
}
