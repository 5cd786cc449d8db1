//! PodMonitors and alerting rules for the Prometheus operator.
//! <https://prometheus-operator.dev/docs/api-reference/api/>

use serde::Serialize;
use serde_json::{Value, json};

use super::{Names, guard, labels, streamer};
use crate::{
    stack::{Monitoring, Stack},
    value::{
        command::{Command, Target},
        member::quorum,
        message::message,
        object::{Kind, Object},
    },
};

mod alarm_alerts;
pub mod expiry;
mod guard_alerts;
mod quiet_alerts;

pub use guard_alerts::without_guard_alerts;

/// Where the alerts are in the stack's PrometheusRule.
const RULES_POINTER: &str = "/spec/groups/0/rules";

/// Returns the monitoring objects that the stack file enables.
pub fn objects(stack: &Stack, names: &Names) -> Vec<Object> {
    let Monitoring { pod_monitor, rules, labels: extra_labels, separate_job_labels, .. } = &stack.monitoring;
    let monitor = json!({
        "selector": { "matchLabels": names.selector() },
        "podMetricsEndpoints": [{ "port": "metrics" }],
    });
    let job = |job| separate_job_labels.then_some(job);
    let guard_monitor = helper_pod_monitor_spec(guard::pod_labels(names), job("stack-guard"));
    let streamer_monitor = helper_pod_monitor_spec(streamer::pod_labels(names), job("stack-streamer"));
    let groups = json!({ "groups": [{ "name": "etcd", "rules": alerts(stack, names) }] });
    let all = [
        (*pod_monitor, names.monitoring(Kind::PodMonitor), monitor),
        (*pod_monitor && stack.guard.is_some(), names.guard(Kind::PodMonitor), guard_monitor),
        (
            *pod_monitor && stack.change_log_retention_seconds().is_some(),
            names.streamer(Kind::PodMonitor),
            streamer_monitor,
        ),
        (*rules, names.monitoring(Kind::PrometheusRule), groups),
    ];
    let wanted = all.into_iter().filter(|(wanted, ..)| *wanted);
    let labelled = wanted.map(|(_, key, spec)| {
        let mut object = labels::object(stack, names, key, json!({ "spec": spec }));
        for (name, value) in extra_labels {
            object.body["metadata"]["labels"][name] = json!(value);
        }
        object
    });
    labelled.collect()
}

/// Builds the PodMonitor spec for a guard or streamer. It sets `honorLabels`, because their metrics already have
/// labels that identify the stack.
///
/// The operator's default job label is `NAMESPACE/NAME`, and etcd's mixin treats every target that matches
/// `job=~".*etcd.*"` as a member. A custom `job` must therefore not include the name of the namespace, the stack
/// or this tool.
fn helper_pod_monitor_spec(labels: impl Serialize, job: Option<&str>) -> Value {
    let mut endpoint = json!({ "port": "metrics", "honorLabels": true });
    if let Some(job) = job {
        // Set `action` explicitly. Otherwise the operator's schema would default it, and the stored list would differ
        // from ours.
        endpoint["relabelings"] = json!([{ "action": "replace", "targetLabel": "job", "replacement": job }]);
    }
    json!({ "selector": { "matchLabels": labels }, "podMetricsEndpoints": [endpoint] })
}

/// Builds the alerting rules. The disk latency thresholds come from <https://etcd.io/docs/v3.6/faq/>.
fn alerts(stack: &Stack, names: &Names) -> Vec<Value> {
    let Names { stack: name, namespace, .. } = names;
    let members = usize::from(stack.members);
    let quorum = quorum(members);
    let selector = format!("namespace=\"{namespace}\",pod=~\"{name}-[0-9]+\"");
    let p99 = |metric: &str| {
        format!("histogram_quantile(0.99, sum by (pod, le) (rate({metric}_bucket{{{selector}}}[5m])))")
    };
    let alert = |name, severity, duration, expression, summary: &str| {
        alert(stack, name, severity, duration, expression, summary)
    };
    let availability = [
        alert(
            "EtcdNoQuorum",
            "critical",
            "1m",
            format!("(count(etcd_server_has_leader{{{selector}}} == 1) or vector(0)) < {quorum}"),
            &format!("fewer than {quorum} members have a leader, so the cluster cannot accept writes"),
        ),
        alert(
            "EtcdMemberMissing",
            "warning",
            "10m",
            format!("(count(up{{{selector}}} == 1) or vector(0)) < {members}"),
            &format!("Prometheus can scrape fewer than {members} members"),
        ),
    ];
    let running = [
        alert(
            "EtcdMemberRestarting",
            "warning",
            "1m",
            // A recreated pod normally has a new address, and so a new series. Rolling restarts and drains do not count.
            format!("max by (pod) (changes(process_start_time_seconds{{{selector}}}[30m])) >= 3"),
            "{{ $labels.pod }} has restarted at least 3 times within 30 minutes",
        ),
        alert(
            "EtcdDatabaseNearlyFull",
            "warning",
            "10m",
            format!(
                "max by (pod) (etcd_mvcc_db_total_size_in_bytes{{{selector}}} / etcd_server_quota_backend_bytes{{{selector}}}) > 0.8"
            ),
            "the database of {{ $labels.pod }} has reached 80% of its quota; once it is full, etcd refuses writes",
        ),
        alert(
            "EtcdLearnerLeft",
            "warning",
            "30m",
            format!("max by (pod) (etcd_server_is_learner{{{selector}}}) == 1"),
            "{{ $labels.pod }} is still a learner and does not vote; the next `apply` promotes it",
        ),
        alert(
            "EtcdManyLeaderChanges",
            "warning",
            "5m",
            format!("max(increase(etcd_server_leader_changes_seen_total{{{selector}}}[1h])) > 3"),
            "the leader has changed more than 3 times within an hour",
        ),
        alert(
            "EtcdSlowLog",
            "warning",
            "10m",
            format!("{} > 0.01", p99("etcd_disk_wal_fsync_duration_seconds")),
            "{{ $labels.pod }} has a slow disk: its p99 WAL fsync latency is above 10 ms",
        ),
        alert(
            "EtcdSlowCommits",
            "warning",
            "10m",
            format!("{} > 0.025", p99("etcd_disk_backend_commit_duration_seconds")),
            "{{ $labels.pod }} has a slow disk: its p99 backend commit latency is above 25 ms",
        ),
    ];
    let availability = if stack.hibernate { Vec::new() } else { availability.into() };
    let optional = memory_alert(stack, &selector)
        .into_iter()
        .chain(volume_alert(stack, names))
        .chain(streamer_alert(stack, names))
        .chain(quiet_alerts::alerts(stack, names));
    availability
        .into_iter()
        .chain(alarm_alerts::alerts(stack, names, &selector))
        .chain(running)
        .chain(optional)
        .chain(guard_alerts::alerts(stack, names))
        .collect()
}

/// Alerts on the minimum heap size over ten minutes, which approximates the live heap. Resident memory would
/// include the memory-mapped database, which the kernel can reclaim.
fn memory_alert(stack: &Stack, selector: &str) -> Option<Value> {
    if stack.ownership.tolerate.iter().any(|tolerated| tolerated.field.ends_with("limits.memory")) {
        return None;
    }
    let threshold = stack.heap_limit()? / 5 * 4;
    Some(alert(
        stack,
        "EtcdMemoryNearlyFull",
        "warning",
        "5m",
        format!(
            "max by (pod) (min_over_time(go_memstats_heap_alloc_bytes{{{selector}}}[10m])) > {threshold}"
        ),
        "{{ $labels.pod }} is using more than 80% of its heap limit; raise `resources.limits.memory`, or \
         members will slow down and may all be killed at once",
    ))
}

/// Uses the kubelet's volume metrics, because etcd's database size does not include the WAL.
fn volume_alert(stack: &Stack, names: &Names) -> Option<Value> {
    let Names { stack: name, namespace, inherited, .. } = names;
    let selector =
        format!("namespace=\"{namespace}\",persistentvolumeclaim=~\"{}-{name}-[0-9]+\"", inherited.claim);
    let free = format!(
        "kubelet_volume_stats_available_bytes{{{selector}}} / kubelet_volume_stats_capacity_bytes{{{selector}}}"
    );
    (!names.data_in_pods).then(|| {
        alert(
            stack,
            "EtcdVolumeNearlyFull",
            "warning",
            "2m",
            format!("min by (persistentvolumeclaim) ({free}) < 0.15"),
            "{{ $labels.persistentvolumeclaim }} is more than 85% full; if the volume fills up, its member will stop",
        )
    })
}

/// Alerts if the continuous backup is behind. A missing metric counts as being behind, because the streamer only
/// exports the metric once a snapshot exists.
fn streamer_alert(stack: &Stack, names: &Names) -> Option<Value> {
    let selector = format!("namespace=\"{}\",stack=\"{}\"", names.namespace, names.stack);
    let stored = format!("(max(etcdctl_stack_changes_stored_timestamp_seconds{{{selector}}}) or vector(0))");
    (stack.change_log_retention_seconds().is_some() && !stack.hibernate).then(|| {
        let deployment = format!("deployment/{}", names.streamer(Kind::Deployment).name);
        let logs = Command::kubectl(["-n", &names.namespace, "logs", &deployment]);
        alert(
            stack,
            "EtcdContinuousBackupBehind",
            "warning",
            "5m",
            // The threshold leaves room for the time since the last scrape.
            format!("time() - {stored} > 120"),
            &message!("the continuous backup is behind; run {logs} to see why", logs).text(),
        )
    })
}

/// The default runbook URL. The release workflow sets it to point to the repository that it builds from.
const RUNBOOK: &str = match option_env!("ETCDCTL_STACK_RUNBOOK") {
    Some(url) => url,
    None => "docs/alerts.md",
};

fn alert(
    stack: &Stack,
    alert: &str,
    severity: &str,
    duration: &str,
    expression: String,
    summary: &str,
) -> Value {
    let Stack { name, namespace, monitoring, .. } = stack;
    let mut labels = json!({ "severity": severity, "stack": name, "namespace": namespace });
    monitoring.alert_labels.iter().for_each(|(name, value)| labels[name] = json!(value));
    let status = Command::tool("status").with_target(&Target::named(namespace, name));
    let description = message!("Run {status} to see the cause and how to fix it", status);
    json!({
        "alert": alert, "expr": expression, "for": duration,
        "labels": labels,
        "annotations": {
            "summary": format!("etcd cluster {namespace}/{name}: {summary}"),
            "description": description.text(),
            "runbook_url": format!("{}#{}", monitoring.runbook_url.as_deref().unwrap_or(RUNBOOK), alert.to_lowercase()),
        },
    })
}
