//! Building blocks shared by CronJobs and one-off pods.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::append;
use crate::{
    desired::{Names, client_scheme, labels, mesh, stateful_set},
    stack::Stack,
    value::object::{Kind, Object, ObjectKey},
};

/// Where the operator's certificate is mounted.
pub const CLIENT_TLS: &str = "/etc/etcd/tls/client";

/// How many seconds a job may run, in case it hangs or is never deleted.
pub const DEADLINE_SECONDS: u32 = 4 * 3600;

/// Builds a CronJob whose jobs never overlap. Failed jobs are not retried, since the next scheduled job will try
/// again. Callers can override `backoffLimit`.
pub fn cron_job(stack: &Stack, names: &Names, key: ObjectKey, schedule: &str, mut pod: Value) -> Object {
    configure_to_run_once(&mut pod, stack);
    let spec = json!({
        "schedule": schedule,
        "timeZone": "Etc/UTC",
        "concurrencyPolicy": "Forbid",
        "suspend": stack.hibernate,
        "jobTemplate": { "spec": {
            "backoffLimit": 0,
            // Without a deadline, a hung or unschedulable job would block all later jobs.
            "activeDeadlineSeconds": DEADLINE_SECONDS,
            "template": { "metadata": pod_metadata(stack, names, pod_labels(names)), "spec": pod },
        } },
    });
    labels::object(stack, names, key, json!({ "spec": spec }))
}

/// Configures a pod spec to run once, with the members' node placement and security context. We omit the members' pod
/// affinity rules, because members may already occupy every node that those rules allow.
pub fn configure_to_run_once(pod: &mut Value, stack: &Stack) {
    stateful_set::apply_member_settings(pod, stack);
    if let Some(nodes) = stack.placement.affinity.as_ref().and_then(|all| all.get("nodeAffinity")) {
        pod["affinity"] = json!({ "nodeAffinity": nodes });
    }
    pod["restartPolicy"] = json!("Never");
    pod["automountServiceAccountToken"] = json!(false);
    pod["enableServiceLinks"] = json!(false);
    pod["securityContext"] = stateful_set::pod_security_context(stack);
}

/// Restricts a pod spec to one node, in addition to its node affinity. Setting `nodeName` instead would bypass the
/// scheduler's other checks.
pub fn require_node(spec: &mut Value, node: &str) {
    let required = &mut spec["affinity"]["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"];
    let terms = &mut required["nodeSelectorTerms"];
    if terms.is_null() {
        *terms = json!([{}]);
    }
    // A node only has to match one of the terms.
    let by_name = json!({ "key": "metadata.name", "operator": "In", "values": [node] });
    for term in terms.as_array_mut().into_iter().flatten() {
        append(&mut term["matchFields"], [by_name.clone()]);
    }
}

/// Builds a one-off pod with the standard job labels and annotations.
pub fn pod(stack: &Stack, names: &Names, key: ObjectKey, spec: Value) -> Object {
    labels::named(Kind::Pod, key, pod_metadata(stack, names, pod_labels(names)), &spec)
}

/// Returns the metadata for a helper pod.
///
/// We copy the members' labels and annotations, because admission policies or a service mesh may depend on them.
/// Prometheus and per-container annotations only apply to members, so we drop those. By default we also disable
/// sidecar injection, because a sidecar would keep a job from finishing.
pub fn pod_metadata(stack: &Stack, names: &Names, own_labels: BTreeMap<String, String>) -> Value {
    let mut labels = stack.pod.labels.clone();
    let mut annotations = stack.pod.annotations.clone();
    labels.retain(|name, _| !names.inherited.labels.contains_key(name));
    labels.extend(own_labels);
    annotations.retain(|name, _| !name.starts_with("prometheus.io/") && !name.starts_with("container."));
    if !stack.pod.sidecars_in_jobs {
        mesh::disable_injection(&mut labels, &mut annotations);
    }
    json!({ "labels": labels, "annotations": crate::desired::protected(annotations) })
}

/// The labels of job pods. Neither the Services nor the StatefulSet select them.
pub fn pod_labels(names: &Names) -> BTreeMap<String, String> {
    names.application_labels("etcdctl")
}

/// Returns true if a pod has this stack's job labels.
pub fn is_job_of(names: &Names, pod: &Object) -> bool {
    pod_labels(names).iter().all(|(name, value)| pod.label(name) == Some(value))
}

/// The client URLs of all members.
pub fn endpoints(stack: &Stack, names: &Names) -> Vec<String> {
    (0..usize::from(stack.members)).map(|ordinal| endpoint(stack, names, ordinal)).collect()
}

/// The client URL of one member.
pub fn endpoint(stack: &Stack, names: &Names, ordinal: usize) -> String {
    format!("{}://{}:{}", client_scheme(stack), names.client_host(ordinal), names.ports.client)
}

/// The volume with the operator's certificate.
pub fn operator_volume(stack: &Stack, names: &Names) -> Value {
    let provided = stack.tls.existing.operator.as_ref();
    stateful_set::certificate_volume(operator_volume_name(stack), &names.operator_secret().name, provided)
}

/// Secret and projected volumes need different names; see `stateful_set::tls_volume_name`.
fn operator_volume_name(stack: &Stack) -> &'static str {
    if stack.tls.existing.operator.is_some() { "existing-operator" } else { "operator" }
}

/// The volume mount for the operator's certificate.
pub fn operator_mount(stack: &Stack) -> Value {
    json!({ "name": operator_volume_name(stack), "mountPath": CLIENT_TLS, "readOnly": true })
}

/// A pod as a CronJob would create it, for a dry run. Its ServiceAccount is left out, because it may not exist yet.
pub fn pod_from_cron_job(job: &Object) -> Object {
    let key = ObjectKey { kind: Kind::Pod, ..job.key.clone() };
    let mut body = job.body["spec"]["jobTemplate"]["spec"]["template"].clone();
    body["apiVersion"] = json!("v1");
    body["kind"] = json!("Pod");
    body["metadata"]["name"] = json!(key.name);
    if let Some(spec) = body["spec"].as_object_mut() {
        spec.retain(|name, _| !name.starts_with("serviceAccount"));
    }
    Object { key, body }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn required_node_is_added_to_every_term_of_the_node_affinity() {
        let with_terms = |terms: Value| {
            let required =
                json!({ "requiredDuringSchedulingIgnoredDuringExecution": { "nodeSelectorTerms": terms } });
            json!({ "affinity": { "nodeAffinity": required } })
        };
        let by_name = json!([{ "key": "metadata.name", "operator": "In", "values": ["node-2"] }]);
        let mut unrestricted = json!({});
        require_node(&mut unrestricted, "node-2");
        assert_eq!(unrestricted, with_terms(json!([{ "matchFields": by_name }])));

        let mut in_pools = with_terms(json!([{ "matchExpressions": ["a"] }, { "matchExpressions": ["b"] }]));
        require_node(&mut in_pools, "node-2");
        let term = |pool: &str| json!({ "matchExpressions": [pool], "matchFields": by_name });
        assert_eq!(in_pools, with_terms(json!([term("a"), term("b")])));
    }
}
