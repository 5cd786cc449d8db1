//! Containers that run this tool, and their way into the bucket.

use serde_json::{Value, json};

use super::{append, receive::incoming};
use crate::{
    desired::stateful_set,
    stack::{Address, Backup, BucketPods, Cloud, Stack},
    value::{
        object::{Object, items},
        point,
        quantity::Quantity,
        snapshot_name::is_compressed,
    },
};

/// Where this tool is in its own image.
pub const PROGRAM: &str = "/usr/local/bin/etcdctl-stack";

/// The word by which this tool knows that it runs in such a container.
pub const SCHEDULED: &str = "scheduled";

/// The Secret for the bucket, as files: it may have an authority in `ca.crt`.
pub const BUCKET_SECRET: &str = "/etc/bucket";

/// Where such a container tells how far its transfer has got, on loopback.
pub const PROGRESS_PORT: u16 = 2679;

const MEMORY: Quantity = Quantity::mebi(256);

/// A container that runs one part of a job.
pub fn container(stack: &Stack, pods: &BucketPods, part: &str, arguments: Vec<String>) -> Value {
    let mut limits = json!({ "memory": MEMORY });
    // A quota may require it of every container.
    stack.resources.limits.get("cpu").into_iter().for_each(|cpu| limits["cpu"] = json!(cpu));
    let arguments: Vec<String> = [SCHEDULED, part].map(str::to_owned).into_iter().chain(arguments).collect();
    json!({
        "name": part,
        "image": pods.image,
        "imagePullPolicy": stack.image.pull_policy,
        "command": [PROGRAM],
        "args": arguments,
        "resources": { "requests": { "cpu": "10m", "memory": "64Mi" }, "limits": limits },
        "securityContext": stateful_set::locked_down(),
        "terminationMessagePolicy": "FallbackToLogsOnError",
        "volumeMounts": [incoming()],
    })
}

/// Gives a container the memory limit of a member, if that is more: both keep an index of all keys.
pub fn with_memory_for_all_keys(container: &mut Value, stack: &Stack) {
    let limits = &mut container["resources"]["limits"];
    match stack.resources.limits.get("memory") {
        Some(limit) => limits["memory"] = json!(MEMORY.max(*limit)),
        None => drop(limits.as_object_mut().map(|limits| limits.shift_remove("memory"))),
    }
}

/// The arguments that make a container encrypt what it stores.
pub fn public_keys(backup: &Backup) -> impl Iterator<Item = String> {
    backup.encrypt_to.iter().map(|key| format!("--encrypt-to={key}"))
}

/// The arguments that make a container compress and encrypt snapshots, as far as the stack file asks for that.
pub fn encoding(backup: &Backup) -> impl Iterator<Item = String> {
    public_keys(backup).chain(backup.compress.then(|| "--compress".to_owned()))
}

/// Lets a container use the bucket. `pod` has the metadata and the spec of the pod that it is for.
pub fn open_bucket(pod: &mut Value, container: &mut Value, backup: &Backup, pods: &BucketPods) {
    if let Some(claim) = backup.bucket.claim() {
        append(
            &mut container["volumeMounts"],
            [json!({ "name": "backups", "mountPath": backup.bucket.mount() })],
        );
        append(
            &mut pod["spec"]["volumes"],
            [json!({ "name": "backups", "persistentVolumeClaim": { "claimName": claim } })],
        );
    }
    if let Some(secret) = &pods.secret {
        container["envFrom"] = json!([{ "secretRef": { "name": secret } }]);
        let mount = json!({ "name": "bucket", "mountPath": BUCKET_SECRET, "readOnly": true });
        append(&mut container["volumeMounts"], [mount]);
        // If it is missing, the container's status says so. That of a volume would not.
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

/// Turns a pod that takes a snapshot into one that reads it from the bucket first; `None` if this
/// stack's pods cannot.
pub fn fetching(pod: &Object, stack: &Stack, snapshot: &str, sha256: &str) -> Option<Object> {
    let (base, revision) = point::in_address(snapshot).unzip();
    let from = base.unwrap_or(snapshot).parse::<Address>().ok().filter(|from| stack.can_fetch(from))?;
    let backup = stack.backup.as_ref()?;
    let (mut pod, pods) = (pod.clone(), backup.pods()?);
    let mut arguments = vec![format!("--from={from}"), format!("--sha256={sha256}")];
    arguments.extend(revision.map(|revision| format!("--revision={revision}")));
    arguments.extend(is_compressed(&from.path).then(|| "--compressed".to_owned()));
    let mut fetch = container(stack, &pods, "fetch", arguments);
    if revision.is_some() {
        with_memory_for_all_keys(&mut fetch, stack);
    }
    open_bucket(&mut pod.body, &mut fetch, backup, &pods);
    let others = &mut pod.body["spec"]["initContainers"];
    *others = [fetch].into_iter().chain(items(others).cloned()).collect();
    Some(pod)
}
