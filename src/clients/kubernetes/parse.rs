//! Converts the JSON of Kubernetes objects into the types in `world::observed`.

use std::{collections::BTreeMap, str::FromStr};

use jiff::Timestamp;
use serde_json::{Value, json};

use super::parse_expansion;
use crate::{
    desired::{CLUSTER_ID, DATA_DIR, DATA_DIR_PREFIX, STACK_LABEL, VOLUME_RECORD, missing_protection},
    value::{
        certificate::Side,
        hook::{program, redact_container_status},
        object::{ZONE, etcd_container, items, true_condition},
        options::{has_self_signed_peers, option, port_of},
        pvc_metadata::PvcMetadata,
        quantity::Quantity,
        reason::{Phase, Reason},
    },
    world::observed::{LastExit, Needs, Node, Pod, PodProblem, Pvc, Revision, StopHook, Traits, Volume},
};

fn string_at(value: &Value, pointer: &str) -> Option<String> {
    value.pointer(pointer)?.as_str().map(str::to_owned)
}

/// Parses the string at a JSON pointer. Returns `None` if the string is missing or invalid.
pub fn parsed_at<T: FromStr>(value: &Value, pointer: &str) -> Option<T> {
    value.pointer(pointer)?.as_str()?.parse().ok()
}

/// Returns a string field of an object's metadata, or an empty string if the field is missing.
pub fn metadata_field<'a>(object: &'a Value, field: &str) -> &'a str {
    object["metadata"][field].as_str().unwrap_or_default()
}

fn name(value: &Value) -> String {
    metadata_field(value, "name").to_owned()
}

fn condition<'a>(value: &'a Value, kind: &str) -> Option<&'a Value> {
    value.pointer("/status/conditions")?.as_array()?.iter().find(|condition| condition["type"] == kind)
}

/// Parses a member's pod.
pub fn pod(value: &Value) -> Pod {
    let client_port = named_port(value, "client").or_else(|| listening_port(value, "listen-client-urls"));
    Pod {
        name: name(value),
        uid: metadata_field(value, "uid").to_owned(),
        created: parsed_at(value, "/metadata/creationTimestamp"),
        ip: parsed_at(value, "/status/podIP"),
        node: string_at(value, "/spec/nodeName"),
        phase: Phase::of(&value["status"]),
        ready: true_condition(value, "Ready").is_some(),
        unready_since: unready_since(value),
        exited_at: etcd_container(value, STATES)
            .and_then(last_termination)
            .and_then(|ended| parsed_at(ended, "/finishedAt")),
        last_exit: etcd_container(value, STATES).and_then(last_exit),
        readiness_changed: condition(value, "Ready")
            .and_then(|ready| parsed_at(ready, "/lastTransitionTime")),
        missing_labels: Vec::new(),
        terminating: value.pointer("/metadata/deletionTimestamp").is_some(),
        image: etcd_container(value, CONTAINERS).and_then(|container| string_at(container, "/image")),
        client_port,
        is_probed_on_client_port: client_port.is_some_and(|port| is_probed_on(value, port)),
        plain: Side::BOTH.into_iter().filter(|side| listens_without_tls(value, *side)).collect(),
        has_self_signed_peers: etcd_container(value, CONTAINERS).is_some_and(has_self_signed_peers)
            && !listens_without_tls(value, Side::Peer),
        stop_hook: foreign_pre_stop_hook(value),
        foreign: None,
        mounts_no_pvc: !mounts_own_pvc(value),
        restarts: etcd_container(value, STATES)
            .and_then(|state| state["restartCount"].as_i64())
            .and_then(|count| i32::try_from(count).ok())
            .unwrap_or(0),
        killed_for_memory: last_oom_kill(value),
        evicted: None,
        counted: resource_totals(&value["spec"]),
        finalizers: foreign_finalizers(value),
        revision: string_at(value, "/metadata/labels/controller-revision-hash"),
        owner: controller_uid(value),
        problem: why_not_running(value),
    }
}

/// Returns when the pod became unready. Returns `None` whenever the etcd container itself is ready. An unscheduled
/// pod has no `Ready` condition, so its creation time is used.
fn unready_since(pod: &Value) -> Option<Timestamp> {
    if etcd_container(pod, STATES).is_some_and(|etcd| etcd["ready"] == true) {
        return None;
    }
    match condition(pod, "Ready") {
        Some(ready) if ready["status"] == "True" => None,
        Some(ready) => parsed_at(ready, "/lastTransitionTime"),
        None => parsed_at(pod, "/metadata/creationTimestamp"),
    }
}

/// Sums the requests and limits of all containers, the pod itself and its overhead. This is an upper bound: a
/// ResourceQuota counts less for init containers that run in sequence.
fn resource_totals(spec: &Value) -> BTreeMap<String, Quantity> {
    let sum = |kind: &str, name: &str| {
        let parts = items(&spec["containers"]).chain(items(&spec["initContainers"])).chain([spec]);
        let amounts = parts.map(|part| &part["resources"][kind][name]).chain([&spec["overhead"][name]]);
        let amounts = amounts.filter_map(|amount| amount.as_str()?.parse::<Quantity>().ok());
        (format!("{kind}.{name}"), amounts.fold(Quantity::ZERO, |total, amount| total + amount))
    };
    let of_kind = |kind: &str| ["cpu", "memory", "ephemeral-storage"].map(|name| sum(kind, name));
    ["requests", "limits"].into_iter().flat_map(of_kind).collect()
}

/// Returns the finalizers that Kubernetes does not remove by itself during a deletion.
fn foreign_finalizers(value: &Value) -> Vec<String> {
    const BUILT_IN: [&str; 3] = ["kubernetes.io/pvc-protection", "foregroundDeletion", "orphan"];
    let finalizers = items(&value["metadata"]["finalizers"]).filter_map(Value::as_str);
    finalizers.filter(|finalizer| !BUILT_IN.contains(finalizer)).map(str::to_owned).collect()
}

/// Whether the pod has a volume whose PVC is named after the pod, as a StatefulSet's PVCs are.
fn mounts_own_pvc(pod: &Value) -> bool {
    let volumes = items(&pod["spec"]["volumes"]);
    let mut pvcs = volumes.filter_map(|volume| volume["persistentVolumeClaim"]["claimName"].as_str());
    pvcs.any(|pvc| pvc.ends_with(&format!("-{}", name(pod))))
}

/// Parses a ControllerRevision, which stores a StatefulSet's pod template as a strategic merge patch.
pub fn revision(value: &Value) -> Option<Revision> {
    let mut template = value.pointer("/data/spec/template")?.clone();
    template.as_object_mut()?.remove("$patch");
    let number = value["revision"].as_i64()?;
    Some(Revision { name: name(value), number, owner: controller_uid(value), template })
}

/// Returns an object's owner references.
pub fn owners(value: &Value) -> impl Iterator<Item = &Value> {
    items(&value["metadata"]["ownerReferences"])
}

fn describe_owner(owner: &Value) -> String {
    let part = |field: &str| string_at(owner, field).unwrap_or_default();
    format!("{}/{}", part("/kind"), part("/name"))
}

/// Returns the UID of the object's controlling owner.
fn controller_uid(value: &Value) -> Option<String> {
    string_at(owners(value).find(|owner| owner["controller"] == true)?, "/uid")
}

const CONTAINERS: &str = "/spec/containers";

/// The JSON pointer to a pod's container statuses.
pub const STATES: &str = "/status/containerStatuses";

/// Looks up a named port of the etcd container.
fn named_port(value: &Value, name: &str) -> Option<u16> {
    let ports = etcd_container(value, CONTAINERS)?.get("ports")?.as_array()?;
    let port = ports.iter().find(|port| port["name"] == name)?;
    u16::try_from(port["containerPort"].as_u64()?).ok()
}

/// Whether one of the etcd container's probes sends HTTP or gRPC requests to this port.
fn is_probed_on(pod: &Value, port: u16) -> bool {
    let Some(etcd) = etcd_container(pod, CONTAINERS) else { return false };
    let probes = ["startupProbe", "livenessProbe", "readinessProbe"].map(|probe| &etcd[probe]);
    let mut targets =
        probes.into_iter().flat_map(|probe| [&probe["httpGet"]["port"], &probe["grpc"]["port"]]);
    targets
        .any(|target| *target == port || target.as_str().and_then(|name| named_port(pod, name)) == Some(port))
}

/// Returns the `preStop` hook of a pod that another tool created. Hooks that only sleep are ignored.
fn foreign_pre_stop_hook(value: &Value) -> Option<StopHook> {
    if value.pointer("/metadata/labels")?.get(STACK_LABEL).is_some() {
        return None;
    }
    let etcd = etcd_container(value, CONTAINERS)?;
    let hook = etcd.pointer("/lifecycle/preStop").filter(|hook| hook.get("sleep").is_none())?;
    let words: Vec<&str> = items(&hook["exec"]["command"]).filter_map(Value::as_str).collect();
    let command = if words.is_empty() { hook.as_object()?.keys().next()?.clone() } else { words.join(" ") };
    let is_part_of_sleep = |word: &str| {
        let plain = word.trim_start_matches("/bin/");
        ["sh", "bash", "-c", "-ec", "exec", "sleep"].contains(&plain) || plain.parse::<f64>().is_ok()
    };
    if command.split_whitespace().all(is_part_of_sleep) {
        return None;
    }
    let has = |word: &str| command.contains(word);
    let is_on = |name: &str| {
        option(etcd, name).is_some_and(|value| ["yes", "true", "1"].contains(&value.to_lowercase().as_str()))
    };
    // A script's contents are not visible here, so known scripts are recognised by name.
    let runs_etcdctl = has("etcdctl") || has("etcd-prestop");
    let reads_its_id = has("ETCD_DATA_DIR/member_id") || has("/scripts/etcd/prestop");
    // With these settings, Bitnami's hook gets the member ID from the cluster instead of a file.
    let asks_for_its_id = is_on("disable-store-member-id") && !is_on("disable-prestop");
    let needs = if runs_etcdctl && can_replace_binaries(value, etcd) {
        Some(Needs::Etcdctl)
    } else {
        (reads_its_id && !asks_for_its_id).then_some(Needs::MemberId)
    };
    let command = program(&command).to_owned();
    let container = etcd["name"].as_str().unwrap_or_default().to_owned();
    Some(StopHook { container, command, needs })
}

/// Whether the container runs as root with a writable root filesystem, so that its binaries can be replaced. The
/// container's security context takes precedence over the pod's.
fn can_replace_binaries(pod: &Value, container: &Value) -> bool {
    let security_setting = |field: &str| {
        let of = |context: &Value| context.get(field).cloned();
        let of_pod = || pod.pointer("/spec/securityContext").and_then(of);
        container.get("securityContext").and_then(of).or_else(of_pod).unwrap_or_default()
    };
    security_setting("runAsUser").as_i64().unwrap_or(0) == 0
        && security_setting("runAsNonRoot") != true
        && security_setting("readOnlyRootFilesystem") != true
}

/// Returns the port of the first URL in the etcd option `name`.
fn listening_port(value: &Value, name: &str) -> Option<u16> {
    port_of(&option(etcd_container(value, CONTAINERS)?, name)?)
}

/// Whether all of etcd's listen URLs for `side` (client or peer) use plain HTTP. One `https` URL is enough for us
/// to use TLS.
fn listens_without_tls(value: &Value, side: Side) -> bool {
    let name = match side {
        Side::Client => "listen-client-urls",
        Side::Peer => "listen-peer-urls",
    };
    let urls = etcd_container(value, CONTAINERS).and_then(|etcd| option(etcd, name));
    urls.is_some_and(|urls| urls.contains("http://") && !urls.contains("https://"))
}

/// Returns the time of the etcd container's last exit, if that was an OOM kill.
fn last_oom_kill(pod: &Value) -> Option<Timestamp> {
    let ended = last_termination(etcd_container(pod, STATES)?)
        .filter(|ended| Reason::of(ended) == Reason::OOMKilled)?;
    parsed_at(ended, "/finishedAt")
}

/// Parses the last exit in a container's status.
fn last_exit(status: &Value) -> Option<LastExit> {
    let start_time = |state: &Value| state["startedAt"].as_str()?.parse::<Timestamp>().ok();
    let restarted_at = start_time(&status["state"]["running"]);
    let restarts = i32::try_from(status["restartCount"].as_i64()?).ok()?;
    let Some(termination) = last_termination(status).filter(|state| state["finishedAt"].is_string()) else {
        let unrecorded =
            LastExit { count: restarts, restarted_at, code: LastExit::NO_RECORD, ..LastExit::default() };
        return (restarts > 0).then_some(unrecorded);
    };
    Some(LastExit {
        // The kubelet only counts a restart once it has started the next container.
        count: restarts.saturating_add(restarted_at.is_none().into()),
        started_at: start_time(termination),
        restarted_at,
        reason: termination["reason"].as_str().unwrap_or("no reason given").into(),
        code: termination["exitCode"].as_i64()?,
        failed_probe: None,
    })
}

/// Returns a container's most recent `terminated` state, even if the container has since restarted.
fn last_termination(status: &Value) -> Option<&Value> {
    status.pointer("/state/terminated").or_else(|| status.pointer("/lastState/terminated"))
}

/// Why a pod is not running, as reported by the scheduler, the kubelet or the
/// process itself.
fn why_not_running(value: &Value) -> Option<PodProblem> {
    if let Some(scheduled) =
        condition(value, "PodScheduled").filter(|condition| condition["status"] == "False")
    {
        return Some(parse_reason_and_message(scheduled));
    }
    // The kubelet or the control plane stopped the whole pod, with a reason such as `Evicted`.
    if Phase::of(&value["status"]) == Phase::Failed
        && let Some(status) = value.get("status").filter(|status| status["reason"].is_string())
    {
        return Some(parse_reason_and_message(status));
    }
    let mut status = etcd_container(value, STATES)?.clone();
    redact_container_status(&mut status);
    let now = status.pointer("/state/terminated");
    let terminated = last_termination(&status);
    let log_tail = terminated
        .and_then(|terminated| string_at(terminated, "/message"))
        .map(|words| words.trim().to_owned());
    let exit_code = terminated.and_then(|terminated| terminated["exitCode"].as_i64());
    // A crash-looping container runs briefly on each restart. If its last exit showed data loss, keep reporting
    // that until the container has passed its startup probe.
    let restarting = || {
        let reason = "Restarting".into();
        let message = "it has not passed its startup probe".to_owned();
        let problem = PodProblem { reason, message, log_tail: log_tail.clone(), exit_code };
        Some(problem).filter(|problem| status["started"] == false && problem.shows_data_loss())
    };
    if let Some(waiting) = status.pointer("/state/waiting") {
        let reason = Reason::of(waiting);
        if reason.is_normal_start() {
            return restarting();
        }
        let oom_killed = terminated.is_some_and(|terminated| Reason::of(terminated) == Reason::OOMKilled);
        let reason = if oom_killed { Reason::OOMKilled } else { reason };
        let message = string_at(waiting, "/message").unwrap_or_default();
        return Some(PodProblem { reason, message, log_tail, exit_code });
    }
    let Some(ended) = now else { return restarting() };
    // A deleted pod gets SIGKILL (exit code 137) if it is slow to stop. That is not a failure.
    let is_deleted = value.pointer("/metadata/deletionTimestamp").is_some();
    if is_deleted && ended["exitCode"] == 137 && Reason::of(ended) != Reason::OOMKilled {
        return None;
    }
    let message = format!("exit code {}", ended["exitCode"]);
    Some(PodProblem { reason: Reason::of(ended), message, log_tail, exit_code })
}

/// Builds a `PodProblem` from a pod's status or condition, neither of which has an exit code.
fn parse_reason_and_message(value: &Value) -> PodProblem {
    PodProblem {
        reason: Reason::of(value),
        message: string_at(value, "/message").unwrap_or_default(),
        log_tail: None,
        exit_code: None,
    }
}

/// Parses a member's PVC.
pub fn pvc(value: &Value) -> Pvc {
    let annotation = |name: &str| value["metadata"]["annotations"][name].as_str();
    Pvc {
        name: name(value),
        uid: metadata_field(value, "uid").to_owned(),
        version: metadata_field(value, "resourceVersion").to_owned(),
        phase: Phase::of(&value["status"]),
        cluster_id: annotation(CLUSTER_ID).and_then(|id| id.parse().ok()),
        data_dir: annotation(DATA_DIR).map(str::to_owned),
        data_dir_prefix: annotation(DATA_DIR_PREFIX).map(str::to_owned),
        record: annotation(VOLUME_RECORD).map(str::to_owned),
        terminating: value.pointer("/metadata/deletionTimestamp").is_some(),
        owners: owners(value).map(describe_owner).collect(),
        class: string_at(value, "/spec/storageClassName"),
        requested: parsed_at(value, "/spec/resources/requests/storage"),
        capacity: parsed_at(value, "/status/capacity/storage"),
        growing: parse_expansion::stage(value),
        expansion_failure: parse_expansion::failure(value),
        prunable: !missing_protection(value).is_empty(),
        is_exclusive: items(&value["spec"]["accessModes"]).any(|mode| mode == "ReadWriteOncePod"),
        finalizers: foreign_finalizers(value),
        volume: string_at(value, "/spec/volumeName"),
        metadata: PvcMetadata::from_pvc(value),
    }
}

/// Returns the provisioner that Kubernetes has asked to create a PVC's volume.
/// <https://kubernetes.io/docs/reference/labels-annotations-taints/#volume-kubernetes-io-storage-provisioner>
pub fn provisioner(pvc: &Value) -> Option<String> {
    let keys = ["volume.kubernetes.io/storage-provisioner", "volume.beta.kubernetes.io/storage-provisioner"];
    keys.iter().find_map(|key| pvc["metadata"]["annotations"][key].as_str()).map(str::to_owned)
}

/// Parses a node.
pub fn node(value: &Value) -> Node {
    let labels = &value["metadata"]["labels"];
    let mut taints: Vec<Value> = items(&value["spec"]["taints"]).cloned().collect();
    // Kubernetes taints a cordoned node only after a short delay, so add the taint here.
    if value.pointer("/spec/unschedulable") == Some(&Value::Bool(true)) {
        taints.push(json!({ "key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule" }));
    }
    let label_pairs = labels.as_object().into_iter().flatten();
    let label_pairs = label_pairs.filter_map(|(key, value)| Some((key.clone(), value.as_str()?.to_owned())));
    Node {
        name: name(value),
        zone: labels[ZONE].as_str().map(str::to_owned),
        ready: true_condition(value, "Ready").is_some(),
        schedulable: taints.iter().all(|taint| taint["effect"] == "PreferNoSchedule"),
        traits: Some(Traits { labels: label_pairs.collect(), taints }),
    }
}

/// Parses a PersistentVolume.
pub fn volume(value: &Value) -> Volume {
    let claim_ref = value.pointer("/spec/claimRef");
    let modes = items(&value["spec"]["accessModes"]);
    Volume {
        name: name(value),
        pvc: claim_ref.and_then(|claim_ref| {
            Some(format!("{}/{}", string_at(claim_ref, "/namespace")?, string_at(claim_ref, "/name")?))
        }),
        released: matches!(string_at(value, "/status/phase").as_deref(), Some("Released" | "Failed")),
        phase_since: parsed_at(value, "/status/lastPhaseTransitionTime"),
        free: value.pointer("/status/phase") == Some(&json!("Available")) && claim_ref.is_none(),
        on_demand: false,
        emptied: value.pointer("/spec/persistentVolumeReclaimPolicy") == Some(&json!("Delete")),
        capacity: parsed_at(value, "/spec/capacity/storage"),
        access_modes: modes.filter_map(Value::as_str).map(str::to_owned).collect(),
        mode: string_at(value, "/spec/volumeMode").unwrap_or_else(|| "Filesystem".to_owned()),
        nodes: value.pointer("/spec/nodeAffinity/required").cloned().unwrap_or_default(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pod_problem_of(state: Value, last: Value) -> Option<PodProblem> {
        let status = json!({ "name": "etcd", "state": state, "lastState": last, "restartCount": 3 });
        pod(&json!({ "status": { "phase": "Running", "containerStatuses": [status] } })).problem
    }

    fn pod_problem(
        reason: &str,
        message: &str,
        log_tail: Option<&str>,
        exit_code: Option<i64>,
    ) -> PodProblem {
        let reason = reason.into();
        let message = message.to_owned();
        PodProblem { reason, message, log_tail: log_tail.map(str::to_owned), exit_code }
    }

    #[test]
    fn only_the_program_or_the_type_of_a_hook_is_kept() {
        let kept = |hook: Value| {
            let etcd = json!({ "name": "etcd", "lifecycle": { "preStop": hook } });
            let body = json!({ "metadata": { "labels": {} }, "spec": { "containers": [etcd] } });
            pod(&body).stop_hook.unwrap().command
        };
        assert_eq!(kept(json!({ "httpGet": { "path": "/leave?token=hunter2" } })), "httpGet");
        assert_eq!(kept(json!({ "exec": { "command": ["sh", "-c", "PIN=hunter2 leave"] } })), "sh");
    }

    #[test]
    fn crash_looping_pod_reports_its_last_exit() {
        let waits = json!({ "waiting": { "reason": "CrashLoopBackOff", "message": "back-off 10s" } });
        let terminated =
            json!({ "terminated": { "reason": "Error", "exitCode": 2, "message": "bad flag\n" } });
        let crashing = pod_problem("CrashLoopBackOff", "back-off 10s", Some("bad flag"), Some(2));
        assert_eq!(pod_problem_of(waits.clone(), terminated.clone()), Some(crashing));
        let dead = pod_problem("Error", "exit code 2", Some("bad flag"), Some(2));
        assert_eq!(pod_problem_of(terminated.clone(), json!({})), Some(dead));
        assert_eq!(pod_problem_of(json!({ "running": {} }), terminated), None);
        let oom_killed = json!({ "terminated": { "reason": "OOMKilled", "exitCode": 137 } });
        let killed = pod_problem("OOMKilled", "back-off 10s", None, Some(137));
        assert_eq!(pod_problem_of(waits, oom_killed), Some(killed));
    }

    #[test]
    fn only_the_reason_of_a_failed_hook_is_kept() {
        let message = "Exec lifecycle hook ([sh -c PIN=hunter2; exit 1]) for Container \"etcd\" failed";
        let waits = json!({ "waiting": { "reason": "PostStartHookError", "message": message } });
        let hidden = pod_problem("PostStartHookError", "(not shown)", None, None);
        assert_eq!(pod_problem_of(waits.clone(), json!({})), Some(hidden));
        let oom_killed = json!({ "terminated": { "reason": "OOMKilled", "exitCode": 137 } });
        assert_eq!(
            pod_problem_of(waits, oom_killed),
            Some(pod_problem("OOMKilled", "(not shown)", None, Some(137)))
        );
    }

    #[test]
    fn command_that_cannot_be_started_is_reduced_to_its_program() {
        let message = "runc: exec: \"/start --pin=hunter2\": stat /start --pin=hunter2: no such file";
        let waits = json!({ "waiting": { "reason": "RunContainerError", "message": message } });
        let last = json!({ "terminated": { "reason": "StartError", "exitCode": 128, "message": message } });
        let shown = "runc: exec: /start (not shown)";
        assert_eq!(
            pod_problem_of(waits, last),
            Some(pod_problem("RunContainerError", shown, Some(shown), Some(128)))
        );
    }

    #[test]
    fn exit_is_counted_before_the_kubelet_restarts_the_container() {
        let count = |state: Value, restarts: i32| {
            let last = json!({ "terminated": { "exitCode": 0, "finishedAt": "2027-01-01T00:00:00Z" } });
            last_exit(&json!({ "state": state, "lastState": last, "restartCount": restarts })).unwrap().count
        };
        assert_eq!(count(json!({ "waiting": {} }), 2), 3);
        assert_eq!(count(json!({ "running": { "startedAt": "2027-01-01T00:00:00Z" } }), 3), 3);
    }

    #[test]
    fn exit_is_known_from_the_restart_count_alone() {
        let code =
            |restarts: i32| Some(last_exit(&json!({ "lastState": {}, "restartCount": restarts }))?.code);
        assert_eq!([code(0), code(4)], [None, Some(LastExit::NO_RECORD)]);
    }

    #[test]
    fn probe_of_the_client_port_is_recognised_by_number_or_name() {
        let is_probed = |port: Value| {
            let ports = json!([{ "name": "client", "containerPort": 2379 }]);
            let etcd =
                json!({ "name": "etcd", "ports": ports, "readinessProbe": { "httpGet": { "port": port } } });
            pod(&json!({ "spec": { "containers": [etcd] } })).is_probed_on_client_port
        };
        assert_eq!([json!(2379), json!("client"), json!(2381)].map(is_probed), [true, true, false]);
    }

    #[test]
    fn exit_code_137_of_a_terminating_pod_is_not_reported_as_a_problem() {
        let status =
            json!({ "name": "etcd", "state": { "terminated": { "reason": "Error", "exitCode": 137 } } });
        let with =
            |metadata| pod(&json!({ "metadata": metadata, "status": { "containerStatuses": [status] } }));
        assert_eq!(with(json!({ "deletionTimestamp": "2027-01-01T00:00:00Z" })).problem, None);
        assert!(with(json!({})).problem.is_some());
    }

    #[test]
    fn peer_auto_tls_is_ignored_with_plaintext_peers_or_an_explicit_certificate() {
        let table = [
            ("--listen-peer-urls=https://0.0.0.0:2380", true),
            ("--listen-peer-urls=http://0.0.0.0:2380", false),
            ("--peer-cert-file=/certs/tls.crt", false),
        ];
        for (argument, expected) in table {
            let etcd = json!({ "name": "etcd", "args": ["--peer-auto-tls", argument] });
            let parsed = pod(&json!({ "spec": { "containers": [etcd] } }));
            assert_eq!(parsed.has_self_signed_peers, expected, "{argument}");
        }
    }

    #[test]
    fn data_loss_in_the_last_exit_is_reported_until_the_container_has_started_again() {
        struct Container {
            started: bool,
        }
        let shows_loss = |state: &Value, Container { started }, words: &str| {
            let last = json!({ "terminated": { "reason": "Error", "exitCode": 1, "message": words } });
            let status = json!({ "name": "etcd", "state": state, "lastState": last, "started": started });
            pod(&json!({ "status": { "containerStatuses": [status] } }))
                .problem
                .map(|problem| problem.shows_data_loss())
        };
        let runs = json!({ "running": {} });
        let empty = "couldn't find local name";
        assert_eq!(shows_loss(&runs, Container { started: false }, empty), Some(true));
        assert_eq!(
            shows_loss(
                &json!({ "waiting": { "reason": "ContainerCreating" } }),
                Container { started: false },
                empty
            ),
            Some(true)
        );
        assert_eq!(shows_loss(&runs, Container { started: true }, empty), None);
        assert_eq!(shows_loss(&runs, Container { started: false }, "cannot fetch cluster info"), None);
    }

    #[test]
    fn pre_stop_hook_that_gets_its_member_id_from_etcd_cannot_be_disabled() {
        let needs = |names: &[&str]| {
            let env: Vec<Value> = names.iter().map(|name| json!({ "name": name, "value": "yes" })).collect();
            let hook = json!({ "exec": { "command": ["/opt/bitnami/scripts/etcd/prestop.sh"] } });
            let etcd = json!({ "name": "etcd", "env": env, "lifecycle": { "preStop": hook } });
            let body = json!({ "metadata": { "labels": {} }, "spec": { "containers": [etcd] } });
            pod(&body).stop_hook.unwrap().needs
        };
        assert_eq!(needs(&[]), Some(Needs::MemberId));
        assert_eq!(needs(&["ETCD_DISABLE_STORE_MEMBER_ID"]), None);
        assert_eq!(needs(&["ETCD_DISABLE_STORE_MEMBER_ID", "ETCD_DISABLE_PRESTOP"]), Some(Needs::MemberId));
    }

    #[test]
    fn a_container_listed_before_etcd_is_not_mistaken_for_it() {
        let ports = |number: u16| json!([{ "name": "client", "containerPort": number }]);
        let found = pod(&json!({
            "spec": { "containers": [{ "name": "proxy", "ports": ports(1) }, { "name": "etcd", "ports": ports(2) }] },
            "status": { "containerStatuses": [
                { "name": "proxy", "restartCount": 7, "state": { "waiting": { "reason": "ErrImagePull" } } },
                { "name": "etcd", "restartCount": 1, "state": { "running": {} } },
            ] },
        }));
        assert_eq!((found.client_port, found.restarts, found.problem), (Some(2), 1, None));
    }

    #[test]
    fn revision_template_is_parsed_without_its_patch_directive() {
        let owner = json!({ "controller": true, "uid": "set" });
        let found = revision(&json!({
            "metadata": { "name": "orders-6c", "ownerReferences": [owner] },
            "data": { "spec": { "template": { "$patch": "replace", "spec": { "hostNetwork": true } } } },
            "revision": 4,
        }));
        let template = json!({ "spec": { "hostNetwork": true } });
        let kept =
            Revision { name: "orders-6c".to_owned(), number: 4, owner: Some("set".to_owned()), template };
        assert_eq!(found, Some(kept));
        assert_eq!(revision(&json!({ "data": { "more": 1 }, "revision": 4 })), None);
    }

    #[test]
    fn pvc_owners_are_parsed_as_kind_and_name() {
        let owner = json!({ "apiVersion": "apps/v1", "kind": "StatefulSet", "name": "orders", "uid": "u" });
        let owned = pvc(&json!({ "metadata": { "ownerReferences": [owner] } }));
        assert_eq!(owned.owners, ["StatefulSet/orders"]);
        assert_eq!(pvc(&json!({ "metadata": {} })).owners, Vec::<String>::new());
    }

    #[test]
    fn evicted_pod_reports_the_eviction_message() {
        let status = json!({ "phase": "Failed", "reason": "Evicted", "message": "low on memory" });
        let found = pod(&json!({ "status": status })).problem;
        assert_eq!(found, Some(pod_problem("Evicted", "low on memory", None, None)));
    }
}
