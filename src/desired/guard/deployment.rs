//! The guard's Deployment. It has no PodDisruptionBudget, because a drain must never wait for the guard.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::{
    desired::{
        Names,
        jobs::{append, disk, schedule, tool},
        stateful_set,
    },
    stack::{BucketPods, Guard, Stack},
    value::{
        canonical::sha256,
        object::{Kind, items},
    },
};

/// The metrics port of the guard and the streamer.
pub const PORT: u16 = 2382;

/// The directory in which the guard keeps a snapshot until it is uploaded.
pub const SNAPSHOTS: &str = super::super::SHARED;

/// The pod annotation that holds a hash of the ServiceAccount's annotations.
const IDENTITY_ANNOTATION: &str = "etcdctl-stack/identity-sha256";

/// How long the pod stays on a NotReady or unreachable node. Kubernetes defaults to five minutes.
const DEAD_NODE_TOLERATION_SECONDS: u32 = 30;

/// The labels of the guard's pod. They match no selector for members or jobs.
pub fn pod_labels(names: &Names) -> BTreeMap<String, String> {
    names.application_labels("etcdctl-stack-guard")
}

pub fn spec(stack: &Stack, names: &Names, guard: &Guard) -> Value {
    let account = names.guard(Kind::ServiceAccount).name;
    let pods = BucketPods {
        image: image(guard),
        secret: guard.bucket_secret.clone(),
        service_account: uses_workload_identity(stack, guard).then(|| account.clone()),
    };
    let mut pod = long_running_pod(stack, names, pod_labels(names));
    if !guard.service_account_annotations.is_empty() {
        // Workload identity webhooks only read these annotations at pod creation, so a change needs a new pod.
        pod["metadata"]["annotations"][IDENTITY_ANNOTATION] =
            json!(sha256(&json!(guard.service_account_annotations)));
    }
    let mut container = container(stack, names, &pods);
    let backup = if stack.guard_saves_snapshots() { stack.backup.as_ref() } else { None };
    if let Some(backup) = backup {
        container["volumeMounts"] = json!([{ "name": "snapshots", "mountPath": SNAPSHOTS }]);
        pod["spec"]["volumes"] = json!([{ "name": "snapshots", "emptyDir": {} }]);
        tool::add_bucket_access(&mut pod, &mut container, backup, &pods);
    }
    configure_long_running(&mut container);
    let spec = &mut pod["spec"];
    spec["serviceAccountName"] = json!(account);
    spec["serviceAccount"] = json!(account);
    spec["containers"] = json!([container]);
    if backup.is_some() {
        disk::limit_without_request(spec, stack.etcd.quota);
    }
    json!({
        "replicas": u8::from(!stack.hibernate),
        // With a rolling update, the old guard would keep running and hide that the new one cannot start.
        "strategy": { "type": "Recreate" },
        "revisionHistoryLimit": 2,
        "selector": { "matchLabels": pod_labels(names) },
        "template": pod,
    })
}

/// Returns true if the guard authenticates to the bucket with its ServiceAccount. On Azure, the pod then gets a label
/// that makes a webhook inject environment variables. Those variables would conflict with credentials from a Secret.
fn uses_workload_identity(stack: &Stack, guard: &Guard) -> bool {
    let backup_account = stack.backup.as_ref().and_then(|backup| backup.pods()?.service_account);
    guard.bucket_secret.is_none() || backup_account.is_some() || !guard.service_account_annotations.is_empty()
}

/// Returns the guard's image. The tag defaults to the tool's version, so one plan updates both stack and guard.
fn image(guard: &Guard) -> String {
    let last = guard.image.rsplit('/').next().unwrap_or_default();
    let version = env!("CARGO_PKG_VERSION");
    if last.contains([':', '@']) { guard.image.clone() } else { format!("{}:{version}", guard.image) }
}

fn container(stack: &Stack, names: &Names, pods: &BucketPods) -> Value {
    let mut container = tool::container(stack, pods, "guard", Vec::new());
    container.as_object_mut().map(|fields| fields.shift_remove("volumeMounts"));
    let stack_flags = [format!("--namespace={}", names.namespace), format!("--stack={}", names.stack)];
    container["args"] = json!(["guard", "run", stack_flags[0], stack_flags[1]]);
    container["resources"]["requests"]["memory"] = json!("32Mi");
    container
}

/// Adds the metrics port, readiness probe and malloc setting that a long-running container needs.
pub fn configure_long_running(container: &mut Value) {
    container["ports"] = json!([{ "name": "metrics", "containerPort": PORT, "protocol": "TCP" }]);
    container["readinessProbe"] = json!({ "httpGet": { "path": "/readyz", "port": "metrics" } });
    // Otherwise glibc keeps the large buffers of each snapshot, and the process grows with every one.
    let tunables = json!({ "name": "GLIBC_TUNABLES", "value": "glibc.malloc.mmap_threshold=131072" });
    append(&mut container["env"], [tunables]);
}

/// Builds the pod template for the guard or the streamer, without containers.
pub fn long_running_pod(stack: &Stack, names: &Names, labels: BTreeMap<String, String>) -> Value {
    let mut metadata = schedule::pod_metadata(stack, names, labels.clone());
    metadata["annotations"]["cluster-autoscaler.kubernetes.io/safe-to-evict"] = json!("true");
    json!({ "metadata": metadata, "spec": spec_avoiding_members(stack, names, labels) })
}

/// Builds a pod spec that allows the same nodes as the members, but prefers a node without a member.
fn spec_avoiding_members(stack: &Stack, names: &Names, own_labels: BTreeMap<String, String>) -> Value {
    let away_from =
        |labels| json!({ "weight": 100, "podAffinityTerm": stateful_set::same_node_term(labels) });
    let mut spec = json!({
        "enableServiceLinks": false,
        "securityContext": stateful_set::pod_security_context(stack),
        "affinity": { "podAntiAffinity": {
            "preferredDuringSchedulingIgnoredDuringExecution": [away_from(names.selector())],
        } },
    });
    stateful_set::apply_member_settings(&mut spec, stack);
    if let Some(nodes) = stack.placement.affinity.as_ref().and_then(|affinity| affinity.get("nodeAffinity")) {
        spec["affinity"]["nodeAffinity"] = nodes.clone();
    }
    spec["tolerations"] = tolerations(&spec["tolerations"]);
    // A toleration without a key lets the scheduler pick the dead node again. The old pod is still listed on that
    // node, so we use anti-affinity to keep the new pod away.
    if items(&spec["tolerations"]).any(|toleration| toleration["key"].as_str().is_none_or(str::is_empty)) {
        let preferred =
            &mut spec["affinity"]["podAntiAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"];
        append(preferred, [away_from(own_labels)]);
    }
    spec
}

/// Returns the members' tolerations, changed so that the pod leaves a dead node quickly.
///
/// Members may tolerate a dead node for a long time, because their volumes are there. Kubernetes uses the first
/// toleration that matches, and a member's toleration without a key matches every taint. Our short tolerations
/// therefore come first.
fn tolerations(member_tolerations: &Value) -> Value {
    let taints = ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"];
    let short_toleration = |key: &str| json!({ "key": key, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": DEAD_NODE_TOLERATION_SECONDS });
    let others = items(member_tolerations)
        .filter(|toleration| !taints.iter().any(|taint| toleration["key"] == *taint));
    taints.map(short_toleration).into_iter().chain(others.cloned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stack::parse_and_check;

    #[test]
    fn workload_identity_adds_the_azure_label_and_changing_it_recreates_the_pod() {
        let objects = |more: &str| {
            let text = format!(
                "[stack]\nname = 'a'\nnamespace = 'b'\n[backup]\nbucket = 'az://backups'\naccount = 'shop'\nimage = 'tool:1'\n\
                 secret = 'keys'\n[guard]\nimage = 'tool'\nrepairs = ['history']\n{more}"
            );
            let all = super::super::objects(&crate::desired::desired(
                &parse_and_check("a.toml", &text).unwrap().stack,
            ));
            (all[1].body["metadata"].clone(), all[4].body["spec"]["template"]["metadata"].clone())
        };
        let with = |id: &str| {
            objects(&format!("service_account_annotations.'azure.workload.identity/client-id' = '{id}'"))
        };
        let (_, plain) = objects("");
        let (account, first) = with("1");
        let (_, second) = with("2");
        assert_eq!(account["annotations"]["azure.workload.identity/client-id"], "1");
        assert_ne!(first, second);
        let label = [&plain, &first].map(|pod| pod["labels"]["azure.workload.identity/use"].as_str());
        assert_eq!((label, plain["annotations"].get(IDENTITY_ANNOTATION)), ([None, Some("true")], None));
    }

    #[test]
    fn guard_leaves_a_dead_node_even_if_members_tolerate_every_taint() {
        let text = "[stack]\nname = \"a\"\nnamespace = \"b\"\n[guard]\nimage = \"tool\"\n\
                    [placement]\ntolerations = [{ operator = \"Exists\" }]\n";
        let stack = parse_and_check("a.toml", text).expect("a good file").stack;
        let names = Names::of(&stack);
        let spec = spec_avoiding_members(&stack, &names, pod_labels(&names));
        let seconds: Vec<_> =
            items(&spec["tolerations"]).map(|toleration| toleration["tolerationSeconds"].as_u64()).collect();
        assert_eq!(seconds, [Some(30), Some(30), None]);
        let avoided =
            &spec["affinity"]["podAntiAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"][1];
        assert_eq!(avoided["podAffinityTerm"]["labelSelector"]["matchLabels"], json!(pod_labels(&names)));
    }
}
