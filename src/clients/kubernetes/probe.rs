//! Waits for a probe pod, whose containers each run one command, and reads their logs.

use std::{collections::BTreeMap, time::Duration};

use futures::future::join_all;
use jiff::Timestamp;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::{
    Error, Reader, Writer,
    member::log_text,
    parse, path,
    permissions::has_permission,
    redact::{redact_and_shorten, redact_text},
};
use crate::{
    desired::probe::{DEADLINE, DELAY},
    value::{
        object::{ObjectKey, items},
        pod_start::START_TIMEOUT,
        reason::{Phase, Reason},
    },
};

const POLL_INTERVAL: Duration = Duration::from_millis(300);

/// How much of a container's log is read. etcdctl prints far less, but the stack file can specify any image.
const LOG_BYTES: u32 = 64 << 10;

/// The output of a probe pod.
pub(crate) struct Printed {
    pub node: Option<String>,
    /// The log of each container, keyed by container name.
    pub logs: BTreeMap<String, String>,
}

/// Why a probe pod produced no output.
pub(crate) struct ProbeFailure {
    pub why: String,
    /// Whether the kubelet failed to pull the pod's image.
    pub is_pull_failure: bool,
}

impl From<String> for ProbeFailure {
    fn from(why: String) -> Self {
        ProbeFailure { why, is_pull_failure: false }
    }
}

impl Reader {
    /// Returns the permissions that we lack to run a probe pod in `namespace`, each as `VERB RESOURCE`. A
    /// permission that cannot be checked counts as missing.
    pub(crate) async fn missing_probe_permissions(&self, namespace: &str) -> Vec<String> {
        let needed = [("create", "pods"), ("get", "pods"), ("delete", "pods"), ("get", "pods/log")];
        let asked = needed.map(async |(verb, resource)| {
            (!has_permission(&self.http, verb, resource, Some(namespace), "").await)
                .then(|| format!("{verb} {resource}"))
        });
        join_all(asked).await.into_iter().flatten().collect()
    }

    /// Waits for `containers` to exit and returns their logs. Other containers, such as sidecars, may keep running.
    /// The error explains why the containers did not finish, or why their logs cannot be read.
    ///
    /// `say_unscheduled` is called with the scheduler's message whenever the pod has a new reason to wait for a node.
    pub(crate) async fn wait_for_probe_logs(
        &self,
        key: &ObjectKey,
        containers: &[String],
        say_unscheduled: impl Fn(&str),
    ) -> Result<Printed, ProbeFailure> {
        let created = Instant::now();
        let mut started = None;
        let mut reported = None;
        let pod = loop {
            let pod = self
                .get(key)
                .await
                .map_err(|error| error.to_string())?
                .ok_or_else(|| "someone has deleted the pod".to_owned())?;
            let states = || {
                items(&pod["status"]["containerStatuses"])
                    .filter(|status| containers.iter().any(|name| status["name"] == *name))
            };
            let ended: Vec<&Value> =
                states().filter_map(|status| status["state"].get("terminated")).collect();
            // etcdctl's own exit codes are at most 128. A higher code means that the kubelet or the kernel killed
            // it.
            let was_aborted =
                |end: &&&Value| end["exitCode"].as_i64() > Some(128) || Reason::of(end) == Reason::StartError;
            let is_stuck = |status: &Value| Reason::of(&status["state"]["waiting"]).is_stuck();
            let deadline = if Phase::of(&pod["status"]) == Phase::Pending {
                created + START_TIMEOUT
            } else {
                *started.get_or_insert_with(Instant::now) + DEADLINE
            };
            if ended.len() == containers.len() && !ended.iter().any(|end| was_aborted(&end)) {
                break pod;
            }
            if ended.len() == containers.len()
                || Phase::of(&pod["status"]) == Phase::Failed
                || states().chain(delay_container_status(&pod)).any(is_stuck)
                || Instant::now() > deadline
            {
                let is_pull_failure = states()
                    .chain(delay_container_status(&pod))
                    .any(|status| Reason::of(&status["state"]["waiting"]) == Reason::ImagePullBackOff);
                return Err(ProbeFailure {
                    why: self.describe_pod_failure(key, &pod).await,
                    is_pull_failure,
                });
            }
            if let Some(why) = why_unscheduled(&pod).filter(|why| reported.as_ref() != Some(why)) {
                say_unscheduled(reported.insert(why));
            }
            sleep(POLL_INTERVAL).await;
        };
        let logs = containers.iter().map(async |name| {
            let query = format!("container={name}&timestamps=true&tailLines=100&limitBytes={LOG_BYTES}");
            let log = self.http.get(&format!("{}/log?{query}", path::object(key))).await;
            let log = log.map_err(|error| format!("the pod's log cannot be read: {error}"))?;
            Ok::<_, String>((name.clone(), redact_log(&log_text(log))))
        });
        let logs = join_all(logs).await.into_iter().collect::<Result<_, _>>()?;
        Ok(Printed { node: pod["spec"]["nodeName"].as_str().map(str::to_owned), logs })
    }

    /// Explains why a pod did not finish, using its status or, failing that, an Event.
    async fn describe_pod_failure(&self, key: &ObjectKey, pod: &Value) -> String {
        let status = &pod["status"];
        let starting = delay_container_status(pod).map(|delay| &delay["state"]["waiting"]);
        let containers = items(&status["containerStatuses"])
            .flat_map(|container| [&container["state"]["waiting"], &container["state"]["terminated"]]);
        let scheduling = items(&status["conditions"]).filter(|condition| condition["type"] == "PodScheduled");
        let cause =
            [status].into_iter().chain(scheduling).chain(starting).chain(containers).find_map(|part| {
                let reason = part["reason"].as_str().map(Reason::from).filter(|reason| {
                    !reason.is_normal_start() && !matches!(reason, Reason::Completed | Reason::Error)
                })?;
                Some(redact_and_shorten(&format!(
                    "{reason}: {}",
                    part["message"].as_str().unwrap_or("no message")
                )))
            });
        if let Some(cause) = cause {
            return format!("the pod cannot run: {cause}");
        }
        let events = self.events(key, parse::metadata_field(pod, "uid")).await;
        format!(
            "the pod did not finish in time{}",
            events.first().map_or_default(|event| format!(": {event}"))
        )
    }
}

/// Returns the scheduler's reason for not giving the pod a node, if there is one.
fn why_unscheduled(pod: &Value) -> Option<String> {
    let problem = parse::pod(pod).problem.filter(|problem| problem.reason == Reason::Unschedulable)?;
    Some(redact_and_shorten(problem.essence()))
}

/// Returns the status of the delay init container. It starts first, so image pull errors appear there.
fn delay_container_status(pod: &Value) -> Option<&Value> {
    items(&pod["status"]["initContainerStatuses"]).find(|status| status["name"] == DELAY)
}

/// Redacts etcdctl's output in the same way as member logs. JSON lines keep only the cluster and member IDs, or
/// the error. Each line of `log` starts with a timestamp.
///
/// Go's lines about name lookups are left out. Instead, the response gains the number of `lookups`, and the `seconds`
/// since the first one began.
fn redact_log(log: &str) -> String {
    let lines = log.lines().map(|line| line.split_once(' ').unwrap_or((line, "")));
    let (of_resolver, others): (Vec<_>, Vec<_>) =
        lines.partition(|(_, line)| line.starts_with("go package net: "));
    let lookups = Vec::from_iter(of_resolver.iter().filter(|(_, line)| line.contains(" hostLookupOrder(")));
    let seconds_until = |at: &str| {
        let began_at: Timestamp = lookups.first()?.0.parse().ok()?;
        Some(at.parse::<Timestamp>().ok()?.duration_since(began_at).as_secs())
    };
    let clean_line = |(at, line): (&str, &str)| match serde_json::from_str::<Value>(line) {
        Ok(entry) if entry["header"].is_object() => {
            let id = |field: &str| entry["header"][field].as_u64();
            let header = json!({ "cluster_id": id("cluster_id"), "member_id": id("member_id") });
            json!({ "header": header, "lookups": lookups.len(), "seconds": seconds_until(at) }).to_string()
        }
        Ok(entry) => json!({ "error": entry["error"].as_str().map(redact_text) }).to_string(),
        Err(_) => redact_text(line),
    };
    others.into_iter().map(clean_line).collect::<Vec<_>>().join("\n")
}

impl Writer {
    /// Deletes a pod by name, if it exists. The caller may not know the UID, because the response to the create
    /// request may have been lost.
    pub(crate) async fn delete_pod_if_exists(&self, key: &ObjectKey) -> Result<(), Error> {
        let Some(pod) = self.get_if_exists(key).await? else { return Ok(()) };
        self.delete(key, parse::metadata_field(&pod, "uid")).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn probe_log_is_stripped_of_passwords_and_etcd_keys() {
        let log = r#"2027-01-01T00:00:01Z go package net: hostLookupOrder(a.b.svc) = files,dns
2027-01-01T00:00:02Z {"target":"a","error":"dial https://ann:hunter2@proxy"}
2027-01-01T00:00:07Z go package net: hostLookupOrder(a.b.svc) = files,dns
2027-01-01T00:00:08Z {"header":{"cluster_id":1,"member_id":2},"kvs":[{"key":"YQ=="}]}
2027-01-01T00:00:09Z Error: run `kubectl delete ns a`"#;
        let expected = r#"{"error":"dial https://(not shown)@proxy"}
{"header":{"cluster_id":1,"member_id":2},"lookups":2,"seconds":7}
Error: run `kubectl delete ns a`"#;
        assert_eq!(redact_log(log), expected);
    }
}
