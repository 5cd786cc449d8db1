//! What is done to a stack on a schedule: its CronJobs, and what their pods have in common with those
//! that run once.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::{
    desired::{Names, labels, mesh, stateful_set},
    stack::{ClientTls, Stack},
    value::object::{Kind, Object, ObjectKey},
};

/// Where the operator's certificate is mounted.
pub const CLIENT_TLS: &str = "/etc/etcd/tls/client";

/// After how many seconds a pod ends if nobody is left to delete it.
pub const LONGEST: u32 = 4 * 3600;

/// A CronJob that runs this pod, one at a time. A job that failed is not tried again, unless the
/// caller says so: the next one comes by itself.
pub fn cron_job(stack: &Stack, names: &Names, key: ObjectKey, at: &str, mut pod: Value) -> Object {
    run_once(&mut pod, stack);
    let spec = json!({
        "schedule": at,
        "timeZone": "Etc/UTC",
        "concurrencyPolicy": "Forbid",
        "suspend": stack.hibernate,
        "jobTemplate": { "spec": {
            "backoffLimit": 0,
            // One that hangs, or whose pod no node takes, would keep the next from starting.
            "activeDeadlineSeconds": LONGEST,
            "template": { "metadata": pod_metadata(stack, names, pod_labels(names)), "spec": pod },
        } },
    });
    labels::object(stack, names, key, json!({ "spec": spec }))
}

/// Lets a pod run once, as members do. It ignores their rules about other pods: members may be on
/// every node that those allow.
pub fn run_once(pod: &mut Value, stack: &Stack) {
    stateful_set::run_as_members_do(pod, stack);
    if let Some(nodes) = stack.placement.affinity.as_ref().and_then(|all| all.get("nodeAffinity")) {
        pod["affinity"] = json!({ "nodeAffinity": nodes });
    }
    pod["restartPolicy"] = json!("Never");
    pod["automountServiceAccountToken"] = json!(false);
    pod["enableServiceLinks"] = json!(false);
    pod["securityContext"] = stateful_set::security(stack);
}

/// A pod with this spec.
pub fn pod(stack: &Stack, names: &Names, key: ObjectKey, spec: Value) -> Object {
    labels::named(Kind::Pod, key, pod_metadata(stack, names, pod_labels(names)), &spec)
}

/// As for members, because policies may require these or a service mesh may go by them. But these
/// pods have no metrics and other containers, and a sidecar would keep them from ending.
pub fn pod_metadata(stack: &Stack, names: &Names, own: BTreeMap<String, String>) -> Value {
    let (mut labels, mut annotations) = (stack.pod.labels.clone(), stack.pod.annotations.clone());
    labels.retain(|name, _| !names.inherited.labels.contains_key(name));
    labels.extend(own);
    annotations.retain(|name, _| !name.starts_with("prometheus.io/") && !name.starts_with("container."));
    if !stack.pod.sidecars_in_jobs {
        mesh::opt_out(&mut labels, &mut annotations);
    }
    json!({ "labels": labels, "annotations": crate::desired::protected(annotations) })
}

/// No Service or StatefulSet selects pods by these.
pub fn pod_labels(names: &Names) -> BTreeMap<String, String> {
    [("app.kubernetes.io/name", "etcdctl"), ("app.kubernetes.io/instance", &names.stack)]
        .map(|(key, value)| (key.to_owned(), value.to_owned()))
        .into()
}

/// Whether a pod has them.
pub fn is_job_of(names: &Names, pod: &Object) -> bool {
    pod_labels(names).iter().all(|(name, value)| pod.label(name) == Some(value))
}

/// The URL of every member.
pub fn endpoints(stack: &Stack, names: &Names) -> Vec<String> {
    (0..usize::from(stack.members)).map(|ordinal| endpoint(stack, names, ordinal)).collect()
}

/// The URL of one.
pub fn endpoint(stack: &Stack, names: &Names, ordinal: usize) -> String {
    let scheme = if stack.tls.clients == ClientTls::Off { "http" } else { "https" };
    format!("{scheme}://{}:{}", names.client_host(ordinal), names.ports.client)
}

/// The volume with the operator's certificate.
pub fn operator(stack: &Stack, names: &Names) -> Value {
    let provided = stack.tls.existing.operator.as_ref();
    stateful_set::certificate(volume(stack), &names.operator_secret().name, provided)
}

/// As for members, each type of volume has a name of its own.
fn volume(stack: &Stack) -> &'static str {
    if stack.tls.existing.operator.is_some() { "existing-operator" } else { "operator" }
}

/// Where a container finds it.
pub fn operator_mount(stack: &Stack) -> Value {
    json!({ "name": volume(stack), "mountPath": CLIENT_TLS, "readOnly": true })
}

/// A pod as a CronJob would create it, for a dry run. Its ServiceAccount is left out, because it may not exist yet.
pub fn scheduled_pod(job: &Object) -> Object {
    let key = ObjectKey { kind: Kind::Pod, ..job.key.clone() };
    let mut body = job.body["spec"]["jobTemplate"]["spec"]["template"].clone();
    (body["apiVersion"], body["kind"], body["metadata"]["name"]) =
        (json!("v1"), json!("Pod"), json!(key.name));
    body["spec"]
        .as_object_mut()
        .into_iter()
        .for_each(|spec| spec.retain(|name, _| !name.starts_with("serviceAccount")));
    Object { key, body }
}
