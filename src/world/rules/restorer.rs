//! Tracks the progress of a pod that saves, verifies or restores a snapshot, based on its container statuses. Each
//! pod has some of these containers:
//!
//! ```text
//! receive   takes a snapshot that this tool sends
//! fetch     reads a snapshot from the backups
//! save      takes a snapshot from a member
//! verify    restores the snapshot as a trial
//! hold      waits until the members have stopped
//! restore   restores the snapshot
//! serve     runs etcd on the restored copy
//! store     writes the snapshot to the backups
//! ```
//!
//! We must distinguish a bad snapshot from a failed pod, or a good snapshot would be reported as damaged. For
//! example, if `fetch` exits with the code `DAMAGED`, the progress is `Failed`. With code 1 it is `NeedsHelp`, and
//! if the node evicted the pod, it is `Evicted`.

use serde_json::Value;

use crate::value::{
    crash_log,
    object::{Object, items},
    reason::{Phase, Reason},
    transfer::{DAMAGED, ERROR_PREFIX, Transfer},
};

mod full_volume;
mod next;

pub(crate) use next::{Next, Task, ToSend};

/// The start of the error for a pod that runs an older release of this tool, which rejects the arguments that we pass.
/// Journals store this text with a failed backup test, so it must not be reworded.
pub(crate) const OLDER_IMAGE: &str = "`backup.image` is from an earlier release";

/// The progress of a pod that saves, verifies or restores a snapshot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The pod has not started work yet. The text is either empty or has the form `" (reason)"`.
    Waits(String),
    /// The pod is ready for the snapshot to be sent, or is receiving it.
    Receives,
    /// The pod reads the snapshot from a bucket or a member, or writes it to a bucket.
    Moves,
    /// The pod cannot transfer the snapshot by itself, for this reason.
    NeedsHelp(String),
    /// The pod has verified the snapshot, and waits for the members to stop.
    Holds,
    /// The pod has the whole snapshot, and restores it or serves the restored copy.
    Restores,
    /// The pod finished successfully.
    Done,
    /// The pod has failed, for this reason.
    Failed(String),
    /// The pod was evicted or deleted, ran out of disk space, or could not receive the snapshot. The snapshot itself
    /// might be fine. The text is a phrase to put after the pod's name.
    Evicted(String),
}

/// Reads the progress from the pod's status. Evictions are checked before failures, because an eviction also makes
/// containers fail.
pub fn progress(pod: &Object) -> Progress {
    let status = &pod.body["status"];
    // Look containers up by name to ignore injected sidecars, which may never exit.
    let named = |name: &str| container_statuses(pod).find(|container| container["name"] == name);
    let main_container = items(&status["containerStatuses"])
        .find(|container| ["restore", "serve", "store"].iter().any(|name| container["name"] == *name));
    let has_succeeded = main_container.is_some_and(|container| exit_code(container) == Some(0));
    // Ignore an eviction if the work has already succeeded. `serve` is the exception, because etcd also exits with
    // 0 when an eviction stops it.
    if let Some(how) = describe_eviction(pod)
        && (!has_succeeded || main_container == named("serve"))
    {
        return Progress::Evicted(how);
    }
    if has_succeeded || Phase::of(status) == Phase::Succeeded {
        return Progress::Done;
    }
    if let Some(why) = ["fetch", "save"].into_iter().find_map(|name| download_failure(named(name)?)) {
        return why;
    }
    if let Some(failure) = named("store").and_then(tool_launch_error) {
        return failure;
    }
    let mut workers = ["verify", "restore", "store"].into_iter().filter_map(named).chain(main_container);
    if let Some(failed) = workers.find(|container| exit_code(container).is_some_and(|code| code != 0)) {
        return full_volume::explain_full_volume(pod, failed)
            .map_or_else(|| classify_failure(failed), Progress::Evicted);
    }
    if Phase::of(status) == Phase::Failed {
        let mut ended = container_statuses(pod).filter(|container| termination_message(container).is_some());
        return ended.next_back().map_or_else(
            || Progress::Failed(summarize_error(trimmed_text(&status["message"]))),
            classify_failure,
        );
    }
    let runs =
        |name: &str| named(name).is_some_and(|container| container.pointer("/state/running").is_some());
    let has_started = |name: &str| named(name).is_some_and(|container| container["started"] == true);
    let has_ended = |name: &str| named(name).and_then(exit_code).is_some();
    let crashes = |container: &&Value| Reason::of(&container["state"]["waiting"]) == Reason::CrashLoopBackOff;
    let why =
        |container: &Value| summarize_error(trimmed_text(&container["lastState"]["terminated"]["message"]));
    if let Some(receiver) = named("receive").filter(crashes) {
        Progress::Evicted(format!("cannot keep its receiver running: {}", why(receiver)))
    } else if let Some(copy) = named("serve").filter(crashes) {
        Progress::Failed(format!("etcd fails to start on the copied data: {}", why(copy)))
    } else if ["receive", "verify", "hold", "restore", "serve"]
        .into_iter()
        .filter_map(named)
        .any(|container| container_start_error(container).is_some())
    {
        pending_progress(pod)
    } else if ["fetch", "save", "store"].into_iter().any(runs) {
        Progress::Moves
    } else if runs("receive") && runs("hold") && !has_started("hold") {
        Progress::Holds
    } else if has_started("receive")
        || ["restore", "serve"].into_iter().any(runs)
        || ["fetch", "save"].into_iter().any(has_ended)
    {
        Progress::Restores
    } else if runs("receive") {
        Progress::Receives
    } else {
        pending_progress(pod)
    }
}

/// Whether the pod `left`, which an earlier run created, can be reused instead of creating the pod `wanted`.
///
/// Both pods must have the same restore arguments and the same value for `label`, which identifies the snapshot.
/// The existing pod must be working or finished, and must not be terminating or waiting for an upload.
pub fn is_of_use(left: &Object, wanted: &Object, label: &str) -> bool {
    let arguments = |pod: &Object| {
        items(&pod.body["spec"]["containers"])
            .find(|container| container["name"] == "restore")
            .map(|container| container["args"].clone())
    };
    left.body.pointer("/metadata/deletionTimestamp").is_none()
        && left.label(label) == wanted.label(label)
        && arguments(left) == arguments(wanted)
        && matches!(progress(left), Progress::Moves | Progress::Restores | Progress::Holds | Progress::Done)
}

/// Whether the reason in a [`Progress::Failed`] proves that the volume being read has no usable database. Other
/// errors may be transient, or caused by the pod or its node.
fn proves_no_database(why: &str) -> bool {
    let known = ["snap/db: no such file or directory", "checksum error", "file size too small"];
    let is_known =
        known.iter().any(|message| why.contains(message)) && crash_log::find_os_error_message(why).is_none();
    crash_log::loss(why).is_some() || is_known
}

/// Returns the termination message of the `store` container, if it has one yet.
pub fn result(pod: &Object) -> Option<&str> {
    termination_message(container_statuses(pod).find(|container| container["name"] == "store")?)
}

/// Returns the termination message of the `fetch` container, if it has one yet.
pub(crate) fn termination_message_of_fetch(pod: &Object) -> Option<&str> {
    termination_message(container_statuses(pod).find(|container| container["name"] == "fetch")?)
}

/// The transfers that the pod's containers have reported as finished, in the order of the containers.
pub fn finished_transfers(pod: &Object) -> impl Iterator<Item = Transfer> {
    container_statuses(pod).filter_map(|container| {
        let mut reported: Value = serde_json::from_str(termination_message(container)?).ok()?;
        serde_json::from_value(reported.get_mut("transfer")?.take()).ok()
    })
}

/// The statuses of the pod's containers, the init containers first.
fn container_statuses(pod: &Object) -> impl DoubleEndedIterator<Item = &Value> {
    let lists =
        ["initContainerStatuses", "containerStatuses"].map(|list| pod.body["status"][list].as_array());
    lists.into_iter().flatten().flatten()
}

fn exit_code(container: &Value) -> Option<i64> {
    container["state"]["terminated"]["exitCode"].as_i64()
}

/// Returns a container's termination message, or `None` if it has not exited or the message is blank.
fn termination_message(container: &Value) -> Option<&str> {
    container["state"]["terminated"]["message"].as_str().filter(|message| !message.trim().is_empty())
}

/// Trims whitespace and trailing full stops from a JSON string, so that it can be quoted in a sentence.
fn trimmed_text(value: &Value) -> &str {
    value.as_str().unwrap_or_default().trim().trim_end_matches('.')
}

fn find_pod_condition<'a>(pod: &'a Object, kind: &str, status: &str) -> Option<&'a Value> {
    items(&pod.body["status"]["conditions"])
        .find(|condition| condition["type"] == kind && condition["status"] == status)
}

/// If the pod was evicted or deleted, describes that as a phrase to put after its name. Only the kubelet sets
/// `status.reason`, and it does so when a pod is evicted, is rejected or exceeds its deadline.
fn describe_eviction(pod: &Object) -> Option<String> {
    let status = &pod.body["status"];
    match (trimmed_text(&status["reason"]), find_pod_condition(pod, "DisruptionTarget", "True")) {
        ("", None) => pod.body.pointer("/metadata/deletionTimestamp").map(|_| "was deleted".to_owned()),
        ("", Some(disruption)) => Some(format!("was evicted: {}", trimmed_text(&disruption["message"]))),
        _ if Reason::of(status) == Reason::Evicted => {
            Some(format!("was evicted: {}", trimmed_text(&status["message"])))
        }
        (reason, _) => {
            Some(format!("was terminated by its node ({reason}): {}", trimmed_text(&status["message"])))
        }
    }
}

/// Returns the pod's progress if its `fetch` or `save` container has failed. Only the exit code `DAMAGED` counts as
/// `Failed`. After any other failure, we might still get the snapshot by another route.
fn download_failure(container: &Value) -> Option<Progress> {
    let failed = || match (exit_code(container).filter(|code| *code != 0)?, classify_failure(container)) {
        (code, Progress::Failed(why)) if code != i64::from(DAMAGED) => Some(Progress::NeedsHelp(why)),
        (_, other) => Some(other),
    };
    tool_launch_error(container).or_else(failed)
}

/// Returns the pod's progress if this tool could not launch in a container: the container cannot start, or its image
/// is too old or is for another processor.
fn tool_launch_error(container: &Value) -> Option<Progress> {
    if termination_message(container).is_some_and(|message| message.contains(crash_log::EXEC_FORMAT)) {
        return Some(Progress::NeedsHelp(format!(
            "the pod cannot run: {}. Build {} for the architecture in the nodes' label \
             `kubernetes.io/arch`",
            crash_log::OTHER_ARCHITECTURE,
            trimmed_text(&container["image"])
        )));
    }
    // An older image prints its usage when it gets an argument that it does not know.
    let is_older = termination_message(container).is_some_and(|message| message.contains("Usage:"));
    let older_image = is_older.then(|| {
        format!(
            "{OLDER_IMAGE}, which cannot do this. Update `backup.image` to an image of this release, with a \
             new tag, and apply"
        )
    });
    container_start_error(container).or(older_image).map(Progress::NeedsHelp)
}

/// Why the kubelet cannot start a container, such as an image that cannot be pulled; `None` if it reports no error.
fn container_start_error(container: &Value) -> Option<String> {
    let waiting = &container["state"]["waiting"];
    match trimmed_text(&waiting["reason"]) {
        reason if reason.contains("Image") => {
            Some(format!("{} cannot be pulled", trimmed_text(&container["image"])))
        }
        reason if reason.ends_with("Error") => Some(trimmed_text(&waiting["message"]).to_owned()),
        _ => None,
    }
}

/// Classifies a failed container. A full disk is reported as `Evicted`, because the snapshot may be fine.
/// Everything else is `Failed`.
fn classify_failure(container: &Value) -> Progress {
    if Reason::of(&container["state"]["terminated"]) == Reason::OOMKilled {
        return Progress::Failed("its pod was OOM-killed: raise `resources.limits.memory`".to_owned());
    }
    let message = termination_message(container).unwrap_or_default();
    let runs_this_tool = ["fetch", "save", "store"].iter().any(|name| container["name"] == *name);
    let why = match message.rsplit_once(ERROR_PREFIX) {
        // This tool's own errors can span lines.
        Some((_, error)) if runs_this_tool => error.split_whitespace().collect::<Vec<_>>().join(" "),
        _ => summarize_error(message),
    };
    if why.to_lowercase().contains("no space left on device") {
        return Progress::Evicted(format!("has run out of disk: {why}"));
    }
    Progress::Failed(why)
}

/// Returns the progress of a pod that has not started work. This is normally `Waits`, but is `NeedsHelp` if the
/// backup PVC makes the pod unschedulable, because waiting would not fix that.
fn pending_progress(pod: &Object) -> Progress {
    // Keep only the first sentence of the scheduler's message. The rest lists what else it tried.
    let first_sentence =
        |condition: &Value| trimmed_text(&condition["message"]).split(". ").next().map(str::to_owned);
    let unscheduled = find_pod_condition(pod, "PodScheduled", "False").and_then(first_sentence);
    // The backup PVC may be missing, or on a different node from the volume that we restore to.
    let has = |list: &str, name: &str| items(&pod.body["spec"][list]).any(|item| item["name"] == name);
    let is_pvc_problem = |why: &&String| {
        why.contains("not found")
            || has("initContainers", "fetch")
                && why.to_lowercase().contains("volume")
                && why.contains("affinity")
    };
    if let Some(why) = unscheduled.as_ref().filter(is_pvc_problem)
        && has("volumes", "backups")
    {
        return Progress::NeedsHelp(why.clone());
    }
    let why = unscheduled.or_else(|| container_statuses(pod).find_map(container_start_error));
    Progress::Waits(why.map_or_default(|why| format!(" ({why})")))
}

/// Returns the most informative line of a container's output. Any operating system error is appended, because
/// without it the line could be mistaken for a sign of a damaged database.
fn summarize_error(output: &str) -> String {
    let said = crash_log::said(output);
    match crash_log::find_os_error_message(output).filter(|refusal| !said.contains(refusal)) {
        _ if said.is_empty() => "it did not say why".to_owned(),
        Some(refusal) => format!("{said} ({refusal})"),
        None => said,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn image_for_another_processor_is_explained() {
        let ended =
            serde_json::json!({ "exitCode": 255, "message": "exec /etcdctl-stack: exec format error" });
        let container = serde_json::json!({ "image": "tool:1", "state": { "terminated": ended } });
        let Some(Progress::NeedsHelp(why)) = tool_launch_error(&container) else { panic!("no reason") };
        assert!(why.contains("different processor architecture") && why.contains("Build tool:1"), "{why}");
    }

    #[test]
    fn only_a_known_failure_proves_that_a_volume_has_no_database() {
        for (why, proves) in [
            ("Error: open /var/lib/etcd/data/member/snap/db: no such file or directory", true),
            ("panic in go.etcd.io/bbolt.(*DB).loadFreelist", true),
            ("etcd fails to start on the copied data: invalid database", true),
            ("Error: read /var/lib/etcd/data/member/snap/db: input/output error", false),
            ("exec: \"etcdutl\": no such file or directory", false),
            ("restoring snapshot", false),
            (&summarize_error("failed to write: no space left on device\nError: invalid database"), false),
        ] {
            assert_eq!(proves_no_database(why), proves, "{why}");
        }
    }
}
