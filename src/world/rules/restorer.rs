//! How far a pod is that restores a snapshot.

use serde_json::Value;

use crate::value::{crash_log, object::Object};

/// How far the pod is that restores a snapshot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Progress {
    /// It cannot take the snapshot yet, for this reason.
    Waits(String),
    /// It takes the snapshot.
    Receives,
    /// It has the whole snapshot, and restores it.
    Restores,
    /// All is done.
    Done,
    /// It failed, for this reason.
    Failed(String),
}

/// Reads it from the pod's status.
pub fn progress(pod: &Object) -> Progress {
    let text =
        |value: &Value, pointer: &str| value.pointer(pointer).and_then(Value::as_str).map(str::to_owned);
    let states = |list: &str| pod.body.pointer(list).and_then(Value::as_array).cloned().unwrap_or_default();
    let (first, last) = (states("/status/initContainerStatuses"), states("/status/containerStatuses"));
    // A sidecar that was injected says nothing about the snapshot, and may never end.
    let is_ours = |one: &Value| ["receive", "restore", "serve"].iter().any(|name| one["name"] == *name);
    let [first, last] = [first, last].map(|all| all.into_iter().filter(is_ours).collect::<Vec<_>>());
    let code = last.iter().find_map(|one| one["state"]["terminated"]["exitCode"].as_i64());
    let ended = code.map(|code| if code == 0 { "Succeeded" } else { "Failed" });
    match ended.or(pod.body["status"]["phase"].as_str()) {
        Some("Succeeded") => return Progress::Done,
        Some("Failed")
            if last.iter().chain(&first).any(|one| one["state"]["terminated"]["reason"] == "OOMKilled") =>
        {
            return Progress::Failed(
                "its pod was killed for memory: raise `resources.limits.memory`".to_owned(),
            );
        }
        Some("Failed") => {
            let ended = last.iter().chain(&first).filter_map(|one| text(one, "/state/terminated/message"));
            let why = ended.into_iter().find(|why| !why.trim().is_empty());
            let why = why.or_else(|| text(&pod.body, "/status/message")).unwrap_or_default();
            return Progress::Failed(cause(&why));
        }
        _ => {}
    }
    if first.iter().any(|one| one["started"] == true) {
        return Progress::Restores;
    }
    if first.iter().any(|one| one.pointer("/state/running").is_some()) {
        return Progress::Receives;
    }
    let waiting = first.iter().find_map(|one| {
        let reason = text(one, "/state/waiting/reason")?;
        let image = text(one, "/image").filter(|_| reason.contains("Image"));
        Some(image.map_or(reason, |image| format!("{image} cannot be pulled")))
    });
    let conditions = states("/status/conditions");
    let unscheduled = conditions.iter().find(|one| one["type"] == "PodScheduled" && one["status"] == "False");
    let why = unscheduled.and_then(|one| text(one, "/message")).or(waiting);
    Progress::Waits(why.map(|why| format!(" ({why})")).unwrap_or_default())
}

fn cause(text: &str) -> String {
    Some(crash_log::said(text)).filter(|said| !said.is_empty()).unwrap_or("it did not say why".to_owned())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::value::object::{Kind, ObjectKey};

    #[test]
    fn a_restoring_pod_is_followed_by_its_status() {
        let told = |status: Value| {
            let key = ObjectKey::new(Kind::Pod, "etcd", "orders-restore");
            progress(&Object { key, body: json!({ "status": status }) })
        };
        let waits = |why: &str| Progress::Waits(why.to_owned());
        let unscheduled = json!([{ "type": "PodScheduled", "status": "False", "message": "0/3 nodes" }]);
        let receiver =
            |started: bool| json!([{ "name": "receive", "started": started, "state": { "running": {} } }]);
        let ended =
            |message: &str| json!([{ "name": "restore", "state": { "terminated": { "message": message } } }]);
        let sidecar = json!({ "name": "proxy", "started": true, "state": { "running": {} } });
        let done = json!({ "name": "restore", "state": { "terminated": { "exitCode": 0 } } });
        let pulls = json!({ "waiting": { "reason": "ImagePullBackOff" } });
        let no_image = json!({ "name": "receive", "image": "etcd:typo", "state": pulls });
        for (status, expected) in [
            (json!({ "initContainerStatuses": [sidecar, receiver(false)[0]] }), Progress::Receives),
            (json!({ "phase": "Running", "containerStatuses": [sidecar, done] }), Progress::Done),
            (json!({ "phase": "Pending", "conditions": unscheduled }), waits(" (0/3 nodes)")),
            (json!({ "phase": "Pending" }), waits("")),
            (
                json!({ "containerStatuses": [{ "name": "serve", "state": { "terminated": { "exitCode": 137, "reason": "OOMKilled" } } }] }),
                Progress::Failed("its pod was killed for memory: raise `resources.limits.memory`".to_owned()),
            ),
            (json!({ "initContainerStatuses": [no_image] }), waits(" (etcd:typo cannot be pulled)")),
            (json!({ "phase": "Pending", "initContainerStatuses": receiver(false) }), Progress::Receives),
            (json!({ "phase": "Running", "initContainerStatuses": receiver(true) }), Progress::Restores),
            (json!({ "phase": "Succeeded", "initContainerStatuses": receiver(true) }), Progress::Done),
            (
                json!({ "phase": "Failed", "containerStatuses": ended("one\nError: expected sha256\n") }),
                Progress::Failed("Error: expected sha256".to_owned()),
            ),
        ] {
            assert_eq!(told(status.clone()), expected, "{status}");
        }
    }
}
