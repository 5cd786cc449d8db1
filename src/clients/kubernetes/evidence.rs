//! Collects evidence about unavailable members from Events, pod statuses and logs.
//!
//! All of this text is untrusted, so it is redacted and shortened before use.

use std::collections::BTreeMap;

use futures::future::{join, join_all};
use jiff::{SignedDuration, Timestamp};
use serde_json::Value;

use super::{
    Error, Reader, parse, path,
    read::last_seen,
    redact::{redact_and_shorten, redact_text},
};
use crate::{
    desired::Names,
    value::{
        command::Command,
        crash_log, hook,
        member::Id,
        member_log::{self, Line},
        message::{Message, message},
        object::{CONTAINER, Object, ObjectKey, etcd_container, items},
        reason::{Phase, Reason},
    },
    world::observed::{Event, Evidence, FailedProbe, Lookup, Pod, ProbeKind},
};

/// Selects the tail of an unavailable member's log, however old it is.
const MEMBER_LOG_QUERY: &str = "timestamps=true&tailLines=600";
/// Selects enough of a peer's log for each recurring warning to appear.
const PEER_LOG_QUERY: &str = "timestamps=true&sinceSeconds=20&tailLines=1500";

/// How long before an exit the kubelet may last have reported its cause. After a burst of Events about a pod, the
/// kubelet only sends one every five minutes.
const MAX_KILL_EVENT_AGE: SignedDuration = SignedDuration::from_mins(15);

/// Each member's log, as parsed lines and raw text, keyed by member name.
type Logs = BTreeMap<String, Result<(Vec<Line>, String), Error>>;

impl Reader {
    /// Returns the three latest distinct Events that report a problem with an object, newest first. Empty if the
    /// Events cannot be read.
    pub async fn events(&self, key: &ObjectKey, uid: &str) -> Vec<Event> {
        self.events_since(key, uid, "").await.unwrap_or_default().into_iter().take(3).collect()
    }

    /// Returns an object's distinct problem Events, newest first. `since` is a Kubernetes timestamp, which we
    /// compare as text, so an empty string selects all Events.
    async fn events_since(&self, key: &ObjectKey, uid: &str, since: &str) -> Result<Vec<Event>, Error> {
        let body = self.list_events(key, uid).await?;
        let mut events: Vec<&Value> = items(&body["items"])
            .filter(|event| is_problem_event(event) && last_seen(event) >= since)
            .collect();
        // The server sorts by name, which only reflects when an Event first occurred.
        events.sort_by(|event, other| last_seen(other).cmp(last_seen(event)));
        let event = |event: &Value| {
            let reason = event["reason"].as_str()?;
            Some(Event {
                pvc: None,
                reason: redact_and_shorten(reason).as_str().into(),
                message: redact_text(&hook::redact_kubelet_message(reason, event["message"].as_str()?)),
                at: last_seen(event).parse().ok(),
            })
        };
        let mut warnings: Vec<Event> = Vec::new();
        for event in events.into_iter().filter_map(event) {
            if !warnings.iter().any(|newer| newer.reason == event.reason && newer.message == event.message) {
                warnings.push(event);
            }
        }
        Ok(warnings)
    }

    async fn list_events(&self, key: &ObjectKey, uid: &str) -> Result<Value, Error> {
        let namespace = key.namespace.as_deref().unwrap_or_default();
        let events = path::in_namespace("/api/v1", namespace, "events");
        let path = format!("{events}?fieldSelector=involvedObject.uid%3D{}", path::name(uid));
        self.http.get(&path).await
    }

    /// Returns the probe whose failure caused the last exit of the pod's etcd container, or an exit shortly before.
    /// Returns `None` if the Events show no such probe, or cannot be read.
    pub(crate) async fn failed_probe(&self, key: &ObjectKey, pod: &Pod) -> Option<FailedProbe> {
        let started_at = pod.last_exit.as_ref()?.started_at?;
        find_failed_probe(&self.list_events(key, &pod.uid).await.ok()?, started_at, pod.exited_at?)
    }

    /// Returns the Events that say why the StatefulSet failed to create `pod`, such as a quota, policy or webhook.
    pub(crate) async fn pod_creation_failures(&self, set: &Object, pod: &str) -> Result<Vec<Event>, Error> {
        let mut events = self.events_since(&set.key, set.uid().unwrap_or_default(), "").await?;
        events.retain(|event| event.message.contains(pod));
        Ok(events)
    }

    /// Returns the current warnings about a member's pod, then about its PVC. `None` if they cannot be read.
    pub(crate) async fn member_events(&self, names: &Names, ordinal: usize) -> Option<Vec<Event>> {
        let pod = self.get(&names.pod(ordinal)).await.ok()?;
        self.current_pod_warnings(names, ordinal, pod.as_ref()).await.ok()
    }

    async fn current_pod_warnings(
        &self,
        names: &Names,
        ordinal: usize,
        pod: Option<&Value>,
    ) -> Result<Vec<Event>, Error> {
        let key = names.pod(ordinal);
        let mut warnings = match pod {
            // Warnings from before the container last started no longer apply.
            Some(pod) => {
                self.events_since(&key, parse::metadata_field(pod, "uid"), last_etcd_start_time(pod)).await?
            }
            None => match self.object(&names.stateful_set()).await.found() {
                Some(set) => self.pod_creation_failures(set, &key.name).await?,
                None => Vec::new(),
            },
        };
        // Keep only the newest probe failure. Older ones may date from before the process was up.
        let mut probes = 0..;
        warnings.retain(|event| event.reason != Reason::Unhealthy || probes.next() == Some(0));
        if let Lookup::Found(pvc) = self.pvc(names, ordinal).await
            && (pvc.phase != Phase::Bound || pvc.growing.is_some() || pvc.is_expanding())
        {
            let mut events = self.events_since(&names.pvc(ordinal), &pvc.uid, "").await?;
            events.retain(|event| pvc.phase != Phase::Bound || !event.reason.is_about_provisioning());
            warnings.extend(events.into_iter().map(|event| Event { pvc: Some(pvc.name.clone()), ..event }));
        }
        Ok(warnings)
    }

    /// Collects evidence about the members with the given ordinals and IDs. The result is keyed by member name.
    pub(crate) async fn collect_evidence(
        &self,
        names: &Names,
        pods: &[Pod],
        members: &[(usize, Option<Id>)],
        now: Timestamp,
    ) -> BTreeMap<String, Evidence> {
        let is_examined = |ordinal: usize| members.iter().any(|(member, _)| *member == ordinal);
        let is_pending = |name: &str| pods.iter().any(|pod| pod.name == name && pod.phase == Phase::Pending);
        // A Pending pod has no log, but the response shows whether its kubelet works.
        let logs = (pods.iter().filter_map(|pod| Some((names.ordinal_named(&pod.name)?, pod))))
            .filter(|(ordinal, pod)| !is_pending(&pod.name) || is_examined(*ordinal) && pod.node.is_some())
            .map(async |(ordinal, pod)| {
                let query = if is_examined(ordinal) { MEMBER_LOG_QUERY } else { PEER_LOG_QUERY };
                let log = self.read_log(&names.pod(ordinal), query).await;
                (pod.name.clone(), log.map(|log| (member_log::lines(&log, redact_and_shorten), log)))
            });
        let states = members.iter().map(|(ordinal, _)| self.pod_evidence(names, *ordinal));
        let (logs, states) = join(join_all(logs), join_all(states)).await;
        let logs: Logs = logs.into_iter().collect();
        let add_log_evidence = |((ordinal, id), mut evidence): (&(usize, Option<Id>), Evidence)| {
            let name = names.member(*ordinal);
            match logs.get(&name) {
                Some(Ok((lines, log))) => {
                    // etcd logs every failed probe, and a pod only becomes unready after several failures. If the
                    // log ends before the pod became unready, etcd has stopped logging.
                    let unready = pods
                        .iter()
                        .find(|pod| pod.name == name && pod.is_running())
                        .and_then(|pod| pod.unready_since);
                    evidence.log_ends = member_log::last_timestamp(log)
                        .filter(|end| Some(*end) < unready && now.duration_since(*end).as_secs() > 20);
                    evidence.is_unpublished = member_log::is_failing_to_publish(log, now);
                    evidence.database_behind = member_log::stale_database_indexes(log);
                    evidence.log = Some(member_log::most_relevant_lines(lines));
                }
                Some(Err(error)) if is_waiting_to_start(error) => evidence.is_waiting_to_start = true,
                Some(Err(_)) if is_pending(&name) => {}
                Some(Err(error)) => {
                    evidence.unread.push(describe_read_failure("its log", error, names, ["logs", &name]))
                }
                None => {}
            }
            evidence.read_at = Some(now);
            evidence.reports = peer_warnings(&name, *id, pods, &logs);
            (name, evidence)
        };
        members.iter().zip(states).map(add_log_evidence).collect()
    }

    /// Collects the evidence from a member's pod status and Events.
    async fn pod_evidence(&self, names: &Names, ordinal: usize) -> Evidence {
        let Ok(pod) = self.get(&names.pod(ordinal)).await else { return Evidence::default() };
        let mut evidence =
            Evidence { pod: pod.iter().flat_map(readiness_problems).collect(), ..Evidence::default() };
        match self.current_pod_warnings(names, ordinal, pod.as_ref()).await {
            Ok(events) => evidence.events = events,
            Err(error) => evidence.unread.push(describe_read_failure(
                "its events",
                &error,
                names,
                ["events", "--types=Warning"],
            )),
        }
        evidence
    }
}

/// Finds the latest kill up to `exited_at`. A repeated Event only has the times of its first and last occurrence.
fn find_failed_probe(events: &Value, started_at: Timestamp, exited_at: Timestamp) -> Option<FailedProbe> {
    let newest_with = |words: String| {
        let matching = items(&events["items"]).filter_map(|event| {
            let message =
                event["message"].as_str().filter(|message| message.to_lowercase().contains(&words))?;
            let last: Timestamp = last_seen(event).parse().ok()?;
            let at: Timestamp =
                if last <= exited_at { last } else { event["firstTimestamp"].as_str()?.parse().ok()? };
            (at <= exited_at && exited_at.duration_since(last) < MAX_KILL_EVENT_AGE).then_some((at, message))
        });
        matching.max()
    };
    let kills = [ProbeKind::Liveness, ProbeKind::Startup].into_iter().filter_map(|kind| {
        let (at, _) = newest_with(format!("container {CONTAINER} failed {} probe", kind.name()))?;
        Some((at, kind))
    });
    let (killed_at, kind) = kills.max_by_key(|(at, _)| *at)?;
    let failure = newest_with(format!("{} probe failed", kind.name()));
    Some(FailedProbe {
        kind,
        message: failure.map(|(_, message)| redact_and_shorten(&hook::without_exec_result(message))),
        is_confirmed: killed_at > started_at,
    })
}

/// Returns the warnings that running peers have logged about a member. Empty if the member is not running, since
/// warnings about it are then expected.
fn peer_warnings(name: &str, id: Option<Id>, pods: &[Pod], logs: &Logs) -> Vec<(String, Line)> {
    let running = || pods.iter().filter(|pod| pod.is_running());
    let Some(pod) = running().find(|pod| pod.name == name) else { return Vec::new() };
    let aliases: Vec<String> =
        id.map(|id| id.to_string()).into_iter().chain(pod.ip.map(|ip| format!("{ip}:"))).collect();
    let mut all: Vec<(String, Line)> = Vec::new();
    for peer in running().filter(|peer| peer.name != name) {
        let Some(Ok((lines, _))) = logs.get(&peer.name) else { continue };
        // etcd repeats a warning while the problem persists, so keep only the latest lines. Older lines may concern
        // a previous pod or this pod's startup.
        let about_member = || {
            lines.iter().filter(|line| line.mentions_member(name, &aliases) && Some(line.at) >= pod.created)
        };
        let last = about_member().map(|line| line.at).max().unwrap_or_default();
        let about_member = member_log::ranked_warnings(
            about_member().filter(|line| last.duration_since(line.at).as_secs() < 6),
        );
        for line in about_member.into_iter().filter(Line::is_fatal_or_specific) {
            if all.iter().all(|(_, other)| other.deduplication_key() != line.deduplication_key()) {
                all.push((peer.name.clone(), line));
            }
        }
    }
    all
}

/// Whether the kubelet refused a request for a log because the container has never run, as in `container "etcd" in pod
/// "orders-1" is waiting to start: trying and failing to pull image`.
fn is_waiting_to_start(error: &Error) -> bool {
    matches!(error, Error::Invalid { message, .. } if message.contains("is waiting to start"))
}

fn describe_read_failure(what: &str, error: &Error, names: &Names, words: [&str; 2]) -> Message {
    let why = if matches!(error, Error::Forbidden(_)) {
        "no permission".to_owned()
    } else if let Error::Timeout { seconds } = error {
        // The API server may only be waiting for a kubelet.
        format!("no answer within {seconds} s")
    } else {
        redact_and_shorten(&error.to_string())
    };
    let read = Command::kubectl(["-n", &names.namespace]).args(words);
    message!("{what} ({why}): {read}", what, why, read)
}

/// Lists what keeps a pod from being Ready, other than etcd itself. If etcd has restarted, adds how it last exited.
fn readiness_problems(pod: &Value) -> Vec<String> {
    let status = &pod["status"];
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let others = items(&status["initContainerStatuses"]).chain(items(&status["containerStatuses"]));
    let others = others.filter(|container| container["name"] != CONTAINER && container["ready"] == false);
    let others = others.filter_map(|container| {
        let (state, details) = container["state"].as_object()?.iter().next()?;
        let termination = container.pointer("/lastState/terminated").unwrap_or(details);
        // Show only the exit code, because another container's termination message may contain secrets.
        let code = termination["exitCode"].as_i64().map_or_default(|code| format!("(exit code {code})"));
        Some(format!(
            "container {} is {state} and not ready {} {code}",
            text(&container["name"]),
            text(&details["reason"])
        ))
    });
    // Conditions with these reasons add nothing to the reported state of the pod and its containers.
    let redundant_reasons =
        ["ContainersNotReady", "ContainersNotInitialized", "Unschedulable", "PodFailed", "PodCompleted"];
    let conditions = items(&status["conditions"]).filter(|condition| {
        let is_bad = (condition["status"] == "True") == (condition["type"] == "DisruptionTarget");
        is_bad
            && condition["message"].is_string()
            && !redundant_reasons.iter().any(|reason| condition["reason"] == *reason)
    });
    let conditions = conditions
        .map(|condition| format!("{}: {}", text(&condition["reason"]), text(&condition["message"])));
    let running_etcd =
        etcd_container(pod, parse::STATES).filter(|container| container["state"]["running"].is_object());
    let termination =
        running_etcd.and_then(|container| container.pointer("/lastState/terminated")).map(|termination| {
            let fault =
                crash_log::explain_fault(&text(&termination["message"])).map(|fault| format!(": {fault}"));
            let fault_suffix = fault.unwrap_or_default();
            let at = text(&termination["finishedAt"]);
            let reason = text(&termination["reason"]);
            format!(
                "etcd last exited at {at} ({reason}, exit code {}){fault_suffix}",
                termination["exitCode"]
            )
        });
    // The scheduler's message does not include the labels that it failed to match.
    let is_unscheduled = pod["spec"]["nodeName"].is_null();
    let selector = if is_unscheduled { pod["spec"]["nodeSelector"].as_object() } else { None };
    let selector = selector.map(|labels| {
        let labels = labels.iter().map(|(key, value)| format!("{key}={}", text(value)));
        format!("its nodeSelector is {}", labels.collect::<Vec<_>>().join(","))
    });
    others
        .take(2)
        .chain(conditions.take(2))
        .chain(selector)
        .chain(termination)
        .map(|text| redact_and_shorten(&text))
        .collect()
}

/// Returns when a pod's etcd container last started, or an empty string if it never has.
fn last_etcd_start_time(pod: &Value) -> &str {
    let pointers = ["/state/running", "/state/terminated", "/lastState/terminated"];
    let state = etcd_container(pod, parse::STATES);
    pointers.iter().find_map(|pointer| state?.pointer(pointer)?["startedAt"].as_str()).unwrap_or_default()
}

/// Whether an Event is a warning, or explains what a PVC is waiting for. Such Events can have the type `Normal`.
fn is_problem_event(event: &Value) -> bool {
    let reason = Reason::of(event);
    event["type"] == "Warning" || reason.is_about_provisioning() || reason == Reason::ExternalExpanding
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn probe_is_confirmed_only_by_a_kill_within_the_life_of_the_process() {
        let at = |time: &str| format!("2027-01-01T{time}:00Z").parse::<Timestamp>().unwrap();
        let found = |kill: &str, start: &str, exit: &str| {
            let events = [kill, "Liveness probe failed: dial tcp: timeout", "Readiness probe failed: 503"].map(|message| {
                json!({ "message": message, "firstTimestamp": at("11:50"), "lastTimestamp": at("12:00") })
            });
            find_failed_probe(&json!({ "items": events }), at(start), at(exit))
        };
        let kill = "Container etcd failed liveness probe, will be restarted";
        for (start, exit, is_confirmed) in [
            ("11:40", "11:45", None),
            ("11:49", "11:51", Some(true)),
            ("11:54", "11:55", Some(false)),
            ("11:59", "12:00", Some(true)),
            ("12:00", "12:05", Some(false)),
            ("12:39", "12:40", None),
        ] {
            let message = Some("Liveness probe failed: dial tcp: timeout".to_owned());
            let wanted = is_confirmed.map(|is_confirmed| FailedProbe {
                kind: ProbeKind::Liveness,
                message,
                is_confirmed,
            });
            assert_eq!(found(kill, start, exit), wanted, "{start} to {exit}");
        }
        assert_eq!(found(&kill.replace("etcd", "proxy"), "11:59", "12:00"), None);
    }

    #[test]
    fn readiness_problems_include_sidecars_gates_and_the_last_exit() {
        let termination = json!({ "terminated": { "reason": "Error", "exitCode": 1, "message": "TOKEN=a: no space left on device", "finishedAt": "then" } });
        let waiting = json!({ "waiting": { "reason": "CrashLoopBackOff" } });
        let pod = json!({ "status": {
            "initContainerStatuses": [{ "name": "agent", "ready": false, "state": waiting, "lastState": termination }],
            "containerStatuses": [
                { "name": "etcd", "ready": false, "state": { "running": { "startedAt": "now" } }, "lastState": termination },
            ],
            "conditions": [
                { "type": "Ready", "status": "False", "reason": "ReadinessGatesNotReady", "message": "no condition lb" },
                { "type": "ContainersReady", "status": "False", "reason": "ContainersNotReady", "message": "[etcd]" },
            ],
        } });
        let wanted = [
            "container agent is waiting and not ready CrashLoopBackOff (exit code 1)",
            "ReadinessGatesNotReady: no condition lb",
            "etcd last exited at then (Error, exit code 1): the disk is full",
        ];
        assert_eq!(
            (readiness_problems(&pod), last_etcd_start_time(&pod)),
            (wanted.map(str::to_owned).into(), "now")
        );
    }
}
