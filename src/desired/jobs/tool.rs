//! Builds containers that run this tool, and gives them access to the bucket.

use serde_json::{Value, json};

use super::{append, receive::shared_mount};
use crate::{
    desired::stateful_set,
    stack::{Address, Backup, BucketPods, Cloud, Stack},
    value::{
        object::{Kind, Object, ObjectKey, items},
        point,
        quantity::Quantity,
        snapshot_name::is_compressed,
    },
};

/// The path of the binary in this tool's image.
pub const PROGRAM: &str = "/usr/local/bin/etcdctl-stack";

/// The internal subcommand that this tool runs in helper pods.
pub const SCHEDULED: &str = "scheduled";

/// The mount path of the bucket's Secret, which may include a CA in `ca.crt`.
pub const BUCKET_SECRET: &str = "/etc/bucket";

/// The loopback port on which a container reports transfer progress, or relays requests to the bucket.
pub const PROGRESS_PORT: u16 = 2679;

/// The name that pods give to the volume of the backup PVC.
const BACKUP_VOLUME: &str = "backups";

const MEMORY_LIMIT: Quantity = Quantity::mebi(256);

/// Builds a container that runs `etcdctl-stack scheduled <part>`.
pub fn container(stack: &Stack, pods: &BucketPods, part: &str, arguments: Vec<String>) -> Value {
    let mut limits = json!({ "memory": MEMORY_LIMIT });
    // If members have a CPU limit, a ResourceQuota may require one on every container.
    if let Some(cpu) = stack.resources.limits.get("cpu") {
        limits["cpu"] = json!(cpu);
    }
    let arguments: Vec<String> = [SCHEDULED, part].map(str::to_owned).into_iter().chain(arguments).collect();
    json!({
        "name": part,
        "image": pods.image,
        "imagePullPolicy": stack.image.pull_policy,
        "command": [PROGRAM],
        "args": arguments,
        "resources": { "requests": { "cpu": "10m", "memory": "64Mi" }, "limits": limits },
        "securityContext": stateful_set::restricted_security_context(),
        "terminationMessagePolicy": "FallbackToLogsOnError",
        "volumeMounts": [shared_mount()],
    })
}

/// Raises a container's memory limit to that of a member, so that it can hold an index of all keys.
pub fn raise_memory_for_key_index(container: &mut Value, stack: &Stack) {
    let limits = &mut container["resources"]["limits"];
    match stack.resources.limits.get("memory") {
        Some(limit) => limits["memory"] = json!(MEMORY_LIMIT.max(*limit)),
        None => drop(limits.as_object_mut().map(|limits| limits.shift_remove("memory"))),
    }
}

/// The arguments that make a container encrypt what it stores.
pub fn encryption_arguments(backup: &Backup) -> impl Iterator<Item = String> {
    backup.encrypt_to.iter().map(|key| format!("--encrypt-to={key}"))
}

/// The arguments for the compression and encryption that the stack file enables.
pub fn encoding_arguments(backup: &Backup) -> impl Iterator<Item = String> {
    encryption_arguments(backup).chain(backup.compress.then(|| "--compress".to_owned()))
}

/// Gives a container the credentials and mounts for the bucket. `pod` is its pod or pod template.
pub fn add_bucket_access(pod: &mut Value, container: &mut Value, backup: &Backup, pods: &BucketPods) {
    if let Some(pvc) = backup.bucket.pvc_name() {
        append(
            &mut container["volumeMounts"],
            [json!({ "name": BACKUP_VOLUME, "mountPath": backup.bucket.pvc_mount_path() })],
        );
        append(
            &mut pod["spec"]["volumes"],
            [json!({ "name": BACKUP_VOLUME, "persistentVolumeClaim": { "claimName": pvc } })],
        );
    }
    if let Some(secret) = &pods.secret {
        container["envFrom"] = json!([{ "secretRef": { "name": secret } }]);
        let mount = json!({ "name": "bucket", "mountPath": BUCKET_SECRET, "readOnly": true });
        append(&mut container["volumeMounts"], [mount]);
        // The volume is optional, so that a missing Secret causes an `envFrom` error instead of a failed mount. Only
        // the `envFrom` error appears in the container's status.
        let files = json!({ "secretName": secret, "defaultMode": 0o440, "optional": true });
        append(&mut pod["spec"]["volumes"], [json!({ "name": "bucket", "secret": files })]);
    }
    let variables: Vec<Value> =
        backup.variables().map(|(name, value)| json!({ "name": name, "value": value })).collect();
    if !variables.is_empty() {
        container["env"] = json!(variables);
    }
    if let Some(account) = &pods.service_account {
        pod["spec"]["serviceAccountName"] = json!(account);
        pod["spec"]["serviceAccount"] = json!(account);
        if backup.bucket.cloud == Cloud::Azure {
            pod["metadata"]["labels"]["azure.workload.identity/use"] = json!("true");
        }
    }
}

/// Returns the key of the backup PVC that a pod mounts, if it mounts one.
pub fn backup_pvc_key(pod: &Object) -> Option<ObjectKey> {
    let volume = items(&pod.body["spec"]["volumes"]).find(|volume| volume["name"] == BACKUP_VOLUME)?;
    let name = volume["persistentVolumeClaim"]["claimName"].as_str()?.to_owned();
    Some(ObjectKey { kind: Kind::PersistentVolumeClaim, name, ..pod.key.clone() })
}

/// Adds an init container that downloads the snapshot from the bucket, so that we need not upload it to the pod.
/// Returns `None` if the stack's pods cannot fetch from the address `snapshot`.
pub fn fetching(pod: &Object, stack: &Stack, snapshot: &str, sha256: &str) -> Option<Object> {
    let (base, revision) = point::split_url_and_revision(snapshot).unzip();
    let from = base.unwrap_or(snapshot).parse::<Address>().ok().filter(|from| stack.can_fetch(from))?;
    let backup = stack.backup.as_ref()?;
    let mut pod = pod.clone();
    let pods = backup.pods()?;
    let mut arguments = vec![format!("--from={from}"), format!("--sha256={sha256}")];
    arguments.extend(revision.map(|revision| format!("--revision={revision}")));
    arguments.extend(is_compressed(&from.path).then(|| "--compressed".to_owned()));
    let mut fetch = container(stack, &pods, "fetch", arguments);
    if revision.is_some() {
        raise_memory_for_key_index(&mut fetch, stack);
    }
    add_bucket_access(&mut pod.body, &mut fetch, backup, &pods);
    let init_containers = &mut pod.body["spec"]["initContainers"];
    *init_containers = [fetch].into_iter().chain(items(init_containers).cloned()).collect();
    Some(pod)
}
