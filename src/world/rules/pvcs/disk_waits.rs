//! Explains why a pod waits for a volume, and keeps helper pods from waiting for the backup PVC.
//!
//! A pod's status does not say that a volume cannot be provisioned, attached or mounted. Only Events do.

use serde_json::Value;

use crate::{
    value::{
        object::{Object, items},
        reason::{Phase, Reason},
    },
    world::observed::Event,
};

/// Returns the Event that best says why a pod waits for a volume. `events` are the warnings about the pod and about its
/// unbound PVCs, newest first for each object.
///
/// Kubernetes keeps repeating that a PVC waits for its provisioner, so a failure is preferred even if it is older.
pub fn find_disk_event(events: &[Event]) -> Option<&Event> {
    let of_pvcs =
        || events.iter().filter(|event| event.pvc.is_some() && event.reason.is_about_provisioning());
    let is_mount_failure =
        |event: &&Event| matches!(event.reason, Reason::FailedAttachVolume | Reason::FailedMount);
    of_pvcs()
        .find(|event| event.reason == Reason::ProvisioningFailed)
        .or_else(|| of_pvcs().next())
        .or_else(|| events.iter().find(is_mount_failure))
}

/// Returns why a helper pod has not started, as an empty text or in the form `" (reason)"`. `from_status` is the text of
/// `Progress::Waits`, which has that form too.
///
/// A PVC's Event is preferred to the pod's status, because the scheduler does not update its message while it waits for a
/// volume. The pod's own Events may be obsolete, so they only count if its status gives no reason.
pub fn describe_start_wait(from_status: String, events: &[Event]) -> String {
    match find_disk_event(events) {
        Some(event) if event.pvc.is_some() || from_status.is_empty() => format!(" ({event})"),
        _ => from_status,
    }
}

/// A pod that keeps a PVC attached to its node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PvcUser {
    /// The name of the pod.
    pub pod: String,
    /// The name of the pod's node.
    pub node: String,
}

/// Returns the pod that keeps `pvc` from being attached to any other node. Returns `None` if no pod does so for more
/// than a moment, and for a PVC that is not `ReadWriteOnce`: other nodes can then either share it, or no other pod can.
pub fn find_pvc_user(pvc: &Object, pods: &[Object]) -> Option<PvcUser> {
    let has_mode = |mode: &str| items(&pvc.body["spec"]["accessModes"]).any(|listed| listed == mode);
    if !has_mode("ReadWriteOnce") || has_mode("ReadWriteMany") {
        return None;
    }
    let is_user = |pod: &&Object| {
        let mounts_pvc = items(&pod.body["spec"]["volumes"])
            .any(|volume| volume["persistentVolumeClaim"]["claimName"] == pvc.key.name.as_str());
        let has_exited = matches!(Phase::of(&pod.body["status"]), Phase::Succeeded | Phase::Failed);
        mounts_pvc
            && !has_exited
            && pod.body["spec"]["nodeName"].is_string()
            && pod.body["metadata"]["deletionTimestamp"].is_null()
    };
    // Of two pods on different nodes, the one that is itself waiting for the PVC has no running container.
    let user = pods.iter().filter(is_user).min_by_key(|pod| (!has_running_container(pod), pod.created()))?;
    Some(PvcUser { pod: user.key.name.clone(), node: user.body["spec"]["nodeName"].as_str()?.to_owned() })
}

fn has_running_container(pod: &Object) -> bool {
    let status = &pod.body["status"];
    let is_running = |container: &Value| container["state"]["running"].is_object();
    items(&status["initContainerStatuses"]).chain(items(&status["containerStatuses"])).any(is_running)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::value::object::{Kind, ObjectKey};

    fn event(pvc: Option<&str>, reason: &str) -> Event {
        Event { pvc: pvc.map(str::to_owned), reason: reason.into(), message: "why".to_owned(), at: None }
    }

    #[test]
    fn failed_provisioning_replaces_the_schedulers_message_and_later_reminders() {
        let events = [
            event(None, "FailedScheduling"),
            event(Some("incoming"), "ExternalProvisioning"),
            event(Some("incoming"), "ProvisioningFailed"),
        ];
        let described = describe_start_wait(" (waiting for ephemeral volume controller)".to_owned(), &events);
        assert_eq!(described, " (PVC incoming: ProvisioningFailed: why)");
    }

    #[test]
    fn failed_attachment_is_shown_only_while_the_pods_status_gives_no_reason() {
        let events = [event(None, "Unhealthy"), event(None, "FailedAttachVolume")];
        assert_eq!(describe_start_wait(String::new(), &events), " (FailedAttachVolume: why)");
        assert_eq!(describe_start_wait(" (ErrImagePull)".to_owned(), &events), " (ErrImagePull)");
        assert_eq!(describe_start_wait(String::new(), &events[..1]), "");
    }

    fn pvc(modes: &[&str]) -> Object {
        let key = ObjectKey::new(Kind::PersistentVolumeClaim, "etcd", "backups");
        Object { key, body: json!({ "spec": { "accessModes": modes } }) }
    }

    fn pod(node: &str, pvc: &str, status: Value) -> Object {
        let volumes = json!([{ "emptyDir": {} }, { "persistentVolumeClaim": { "claimName": pvc } }]);
        let body =
            json!({ "metadata": {}, "spec": { "nodeName": node, "volumes": volumes }, "status": status });
        Object { key: ObjectKey::new(Kind::Pod, "etcd", &format!("on-{node}")), body }
    }

    #[test]
    fn pvc_is_held_by_the_pod_that_runs_and_not_by_those_that_wait_or_have_ended() {
        let saving = json!({ "phase": "Pending", "initContainerStatuses": [{ "state": { "running": {} } }] });
        let mut deleted = pod("deleted", "backups", saving.clone());
        deleted.body["metadata"]["deletionTimestamp"] = json!("2027-01-01T00:00:00Z");
        let pods = [
            deleted,
            pod("ended", "backups", json!({ "phase": "Succeeded" })),
            pod("unrelated", "other", saving.clone()),
            pod("waiting", "backups", json!({ "phase": "Pending" })),
            pod("saving", "backups", saving),
        ];
        let node = |modes: &[&str], pods: &[Object]| find_pvc_user(&pvc(modes), pods).map(|user| user.node);
        assert_eq!(node(&["ReadWriteOnce"], &pods).as_deref(), Some("saving"));
        assert_eq!(node(&["ReadWriteOnce"], &pods[..3]), None);
        assert_eq!(node(&["ReadWriteOnce", "ReadWriteMany"], &pods), None);
        assert_eq!(node(&["ReadWriteOncePod"], &pods), None);
    }
}
