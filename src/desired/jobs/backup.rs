//! Saves a snapshot on a schedule, proves it, and keeps it in a bucket.
//!
//! ```text
//! save      this tool, which asks a healthy follower for a snapshot
//! restore   etcdutl, into the pod itself
//! serve     etcd with the copy
//! store     this tool, which compares the copy with the member, keeps the snapshot, and
//!           deletes old ones
//! ```
//!
//! The pod has no rights in Kubernetes.

use serde_json::{Value, json};

use super::{
    SHARED,
    drill::{Copy, copy},
    restore::incoming,
    schedule::{self, CLIENT_TLS, endpoints},
};
use crate::{
    desired::{Names, stateful_set},
    stack::{Backup, ClientTls, ScheduledBackup, Stack},
    value::object::Object,
};

/// Where this tool is in its own image.
pub const PROGRAM: &str = "/usr/local/bin/etcdctl-stack";

/// The word by which this tool knows that it runs in such a pod.
pub const SCHEDULED: &str = "scheduled";

/// The snapshot in that folder.
pub const SNAPSHOT: &str = "snapshot.db";

/// The Secret for the bucket, as files: it may have an authority in `ca.crt`.
pub const BUCKET_SECRET: &str = "/etc/bucket";

/// The CronJob that does it, if there is a schedule.
pub fn save(stack: &Stack, names: &Names, backup: &Backup) -> Option<Object> {
    let schedule = backup.schedule.as_ref()?;
    let Copy { restore, mut serve, volume } = copy(stack, names, &format!("{SHARED}/{SNAPSHOT}"));
    serve["restartPolicy"] = json!("Always");
    let mut volumes = vec![json!({ "name": "incoming", "emptyDir": {} }), schedule::operator(stack, names)];
    volumes.extend(volume);
    let mut save = ours(stack, names, schedule, "save", &[]);
    save["volumeMounts"] = json!([incoming(), schedule::operator_mount(stack)]);
    let to = format!("--bucket={}", backup.bucket);
    let keep = schedule.keep.map(|keep| format!("--keep={keep}"));
    let mut store =
        ours(stack, names, schedule, "store", &[Some(to), keep].into_iter().flatten().collect::<Vec<_>>());
    let variables: Vec<Value> =
        backup.variables().map(|(name, value)| json!({ "name": name, "value": value })).collect();
    let mut mounts = vec![incoming(), schedule::operator_mount(stack)];
    if let Some(secret) = &schedule.secret {
        store["envFrom"] = json!([{ "secretRef": { "name": secret } }]);
        mounts.push(json!({ "name": "bucket", "mountPath": BUCKET_SECRET, "readOnly": true }));
        volumes.push(json!({ "name": "bucket", "secret": { "secretName": secret, "defaultMode": 0o440 } }));
    }
    if !variables.is_empty() {
        store["env"] = json!(variables);
    }
    store["volumeMounts"] = json!(mounts);
    let pod = json!({
        "initContainers": [save, restore, serve],
        "containers": [store],
        "volumes": volumes,
        // This tool does not hear the signal that ends a pod, and half a snapshot is never stored.
        "terminationGracePeriodSeconds": 1,
    });
    let mut job = schedule::cron_job(stack, names, names.backup(), &schedule.at, pod);
    let spec = &mut job.body["spec"]["jobTemplate"]["spec"];
    spec["backoffLimit"] = json!(2);
    if let Some(account) = &schedule.service_account {
        spec["template"]["spec"]["serviceAccountName"] = json!(account);
        spec["template"]["spec"]["serviceAccount"] = json!(account);
    }
    Some(job)
}

/// A container with this tool.
fn ours(stack: &Stack, names: &Names, schedule: &ScheduledBackup, what: &str, more: &[String]) -> Value {
    let mut arguments = vec![SCHEDULED.to_owned(), what.to_owned()];
    arguments.push(format!("--namespace={}", names.namespace));
    arguments.push(format!("--stack={}", names.stack));
    arguments.extend(endpoints(stack, names).iter().map(|url| format!("--endpoint={url}")));
    if stack.tls.clients != ClientTls::Off {
        arguments.push(format!("--certificate={CLIENT_TLS}"));
    }
    arguments.extend(more.iter().cloned());
    json!({
        "name": what,
        "image": schedule.image,
        "imagePullPolicy": stack.image.pull_policy,
        "command": [PROGRAM],
        "args": arguments,
        "resources": { "requests": { "cpu": "10m", "memory": "64Mi" }, "limits": { "memory": "256Mi" } },
        "securityContext": stateful_set::locked_down(),
        "terminationMessagePolicy": "FallbackToLogsOnError",
    })
}
