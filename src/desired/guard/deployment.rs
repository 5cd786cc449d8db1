//! The guard's pod. It has no disruption budget: a drain must never wait for it.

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

/// Where it serves its metrics.
pub const PORT: u16 = 2382;

/// Where a snapshot is until it is in the bucket.
pub const SNAPSHOTS: &str = super::super::SHARED;

/// The annotation of its pod with the hash of those of its ServiceAccount.
const IDENTITY: &str = "etcdctl-stack/identity-sha256";

/// After how many seconds it leaves a node that does not answer. The default is five minutes.
const LEAVES_AFTER: u32 = 30;

/// Nothing that selects members or jobs selects it by these.
pub fn pod_labels(names: &Names) -> BTreeMap<String, String> {
    [("app.kubernetes.io/name", "etcdctl-stack-guard"), ("app.kubernetes.io/instance", &names.stack)]
        .map(|(key, value)| (key.to_owned(), value.to_owned()))
        .into()
}

pub fn spec(stack: &Stack, names: &Names, guard: &Guard) -> Value {
    let account = names.guard(Kind::ServiceAccount).name;
    let pods = BucketPods {
        image: image(guard),
        secret: guard.bucket_secret.clone(),
        service_account: uses_identity(stack, guard).then(|| account.clone()),
    };
    let mut pod = lasting_pod(stack, names, pod_labels(names));
    if !guard.service_account_annotations.is_empty() {
        // A cloud reads the annotations of a ServiceAccount only when a pod is created.
        pod["metadata"]["annotations"][IDENTITY] = json!(sha256(&json!(guard.service_account_annotations)));
    }
    let mut container = container(stack, names, &pods);
    let backup = if stack.guard_saves_snapshots() { stack.backup.as_ref() } else { None };
    if let Some(backup) = backup {
        container["volumeMounts"] = json!([{ "name": "snapshots", "mountPath": SNAPSHOTS }]);
        pod["spec"]["volumes"] = json!([{ "name": "snapshots", "emptyDir": {} }]);
        tool::open_bucket(&mut pod, &mut container, backup, &pods);
    }
    serving(&mut container);
    let spec = &mut pod["spec"];
    (spec["serviceAccountName"], spec["serviceAccount"]) = (json!(account), json!(account));
    spec["containers"] = json!([container]);
    if backup.is_some() {
        disk::request(spec, disk::needed(spec, stack.etcd.quota));
        disk::reserve_nothing(spec);
    }
    json!({
        "replicas": u8::from(!stack.hibernate),
        // An old guard must not pass for a new one that does not start.
        "strategy": { "type": "Recreate" },
        "revisionHistoryLimit": 2,
        "selector": { "matchLabels": pod_labels(names) },
        "template": pod,
    })
}

/// Whether the guard gets into the bucket as its ServiceAccount. On Azure, the label for that makes a webhook add
/// variables, which would compete with the keys in a Secret.
fn uses_identity(stack: &Stack, guard: &Guard) -> bool {
    let of_backups = stack.backup.as_ref().and_then(|backup| backup.pods()?.service_account);
    guard.bucket_secret.is_none() || of_backups.is_some() || !guard.service_account_annotations.is_empty()
}

/// The tag follows the tool, so that one plan updates the stack and its guard.
fn image(guard: &Guard) -> String {
    let last = guard.image.rsplit('/').next().unwrap_or_default();
    let version = env!("CARGO_PKG_VERSION");
    if last.contains([':', '@']) { guard.image.clone() } else { format!("{}:{version}", guard.image) }
}

fn container(stack: &Stack, names: &Names, pods: &BucketPods) -> Value {
    let mut container = tool::container(stack, pods, "guard", Vec::new());
    container.as_object_mut().map(|fields| fields.shift_remove("volumeMounts"));
    let of = [format!("--namespace={}", names.namespace), format!("--stack={}", names.stack)];
    container["args"] = json!(["guard", "run", of[0], of[1]]);
    container["resources"]["requests"]["memory"] = json!("32Mi");
    container
}

/// Prepares a container that runs for months, and serves metrics.
pub fn serving(container: &mut Value) {
    container["ports"] = json!([{ "name": "metrics", "containerPort": PORT, "protocol": "TCP" }]);
    container["readinessProbe"] = json!({ "httpGet": { "path": "/readyz", "port": "metrics" } });
    // Otherwise glibc keeps the large buffers of each snapshot, and the process grows with every one.
    let tunables = json!({ "name": "GLIBC_TUNABLES", "value": "glibc.malloc.mmap_threshold=131072" });
    append(&mut container["env"], [tunables]);
}

/// A pod for such a container, with these labels.
pub fn lasting_pod(stack: &Stack, names: &Names, labels: BTreeMap<String, String>) -> Value {
    let mut metadata = schedule::pod_metadata(stack, names, labels.clone());
    metadata["annotations"]["cluster-autoscaler.kubernetes.io/safe-to-evict"] = json!("true");
    json!({ "metadata": metadata, "spec": placed(stack, names, labels) })
}

/// Where members may run, but on another node if there is one.
fn placed(stack: &Stack, names: &Names, own: BTreeMap<String, String>) -> Value {
    let away_from =
        |labels| json!({ "weight": 100, "podAffinityTerm": stateful_set::on_the_node_of(labels) });
    let mut spec = json!({
        "enableServiceLinks": false,
        "securityContext": stateful_set::security(stack),
        "affinity": { "podAntiAffinity": {
            "preferredDuringSchedulingIgnoredDuringExecution": [away_from(names.selector())],
        } },
    });
    stateful_set::run_as_members_do(&mut spec, stack);
    if let Some(nodes) = stack.placement.affinity.as_ref().and_then(|all| all.get("nodeAffinity")) {
        spec["affinity"]["nodeAffinity"] = nodes.clone();
    }
    spec["tolerations"] = tolerations(&spec["tolerations"]);
    // With such a toleration, the scheduler may choose the dead node again. The old pod is still there.
    if items(&spec["tolerations"]).any(|one| one["key"].as_str().is_none_or(str::is_empty)) {
        let preferred =
            &mut spec["affinity"]["podAntiAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"];
        append(preferred, [away_from(own)]);
    }
    spec
}

/// Members may stay on a dead node for long, because their volumes are there. The guard's own tolerations
/// come first, because Kubernetes uses the first that matches a taint, and one without a key matches all.
fn tolerations(of_members: &Value) -> Value {
    let taints = ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"];
    let brief = |key: &str| json!({ "key": key, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": LEAVES_AFTER });
    let others = items(of_members).filter(|one| !taints.iter().any(|taint| one["key"] == *taint));
    taints.map(brief).into_iter().chain(others.cloned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stack::parse_and_check;

    #[test]
    fn another_identity_makes_a_new_pod_and_only_an_identity_gets_the_label_for_azure() {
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
        let ((_, plain), (account, first), (_, second)) = (objects(""), with("1"), with("2"));
        assert_eq!(account["annotations"]["azure.workload.identity/client-id"], "1");
        assert_ne!(first, second);
        let label = [&plain, &first].map(|pod| pod["labels"]["azure.workload.identity/use"].as_str());
        assert_eq!((label, plain["annotations"].get(IDENTITY)), ([None, Some("true")], None));
    }

    #[test]
    fn it_leaves_a_dead_node_although_members_tolerate_everything() {
        let text = "[stack]\nname = \"a\"\nnamespace = \"b\"\n[guard]\nimage = \"tool\"\n\
                    [placement]\ntolerations = [{ operator = \"Exists\" }]\n";
        let stack = parse_and_check("a.toml", text).expect("a good file").stack;
        let names = Names::of(&stack);
        let spec = placed(&stack, &names, pod_labels(&names));
        let seconds: Vec<_> =
            items(&spec["tolerations"]).map(|one| one["tolerationSeconds"].as_u64()).collect();
        assert_eq!(seconds, [Some(30), Some(30), None]);
        let avoided =
            &spec["affinity"]["podAntiAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"][1];
        assert_eq!(avoided["podAffinityTerm"]["labelSelector"]["matchLabels"], json!(pod_labels(&names)));
    }
}
