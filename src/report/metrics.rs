//! Prometheus metrics for a stack. Unknown values are omitted.

use jiff::Timestamp;

use super::{
    changed,
    status::{ClusterStatus, State, last_backup_time},
};
use crate::{
    desired::Desired,
    plan::{bindings, running_quota},
    stack::Stack,
    value::{member::Status, streamer::Health},
    world::{
        observed::{Members, Observed},
        roster::Roster,
        rules::peer_connections,
    },
};

/// The definition of a metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Metric {
    /// The full name, including the `etcdctl_stack_` prefix.
    pub name: &'static str,
    /// The text of the `# HELP` line.
    pub help: &'static str,
}

macro_rules! metrics {
    ($($constant:ident: $name:literal, $help:literal;)*) => {
        $(pub(super) const $constant: Metric = Metric { name: concat!("etcdctl_stack_", $name), help: $help };)*

        impl Metric {
            /// Every metric that the tool exports.
            pub const ALL: &[Metric] = &[$($constant),*];
        }
    };
}

metrics! {
    READABLE: "readable", "Whether this stack file and the state of its cluster could be read.";
    EXISTS: "exists", "Whether the cluster has been created, and is still there.";
    HAS_QUORUM: "has_quorum", "Whether a quorum of voters is responding.";
    VOTERS: "voters", "How many members vote.";
    VOTERS_HEALTHY: "voters_healthy", "How many voters are healthy.";
    CAN_LOSE: "can_lose", "How many more voters can fail without losing the quorum.";
    DATABASE: "database_bytes", "The size of the largest database file.";
    DATABASE_USED: "database_used_bytes", "The largest number of bytes in use in any member's database file.";
    QUOTA: "quota_bytes", "The smallest quota that a member runs with.";
    ALARM: "alarm", "Whether etcd has raised this alarm.";
    CERTIFICATE: "certificate_expiry_timestamp_seconds", "When the certificate in this Secret expires.";
    BOUND: "application_secret_current", "Whether this application Secret is up to date and can be renewed.";
    BACKUP: "backup_success_timestamp_seconds", "When a scheduled backup last succeeded.";
    CHANGES_STORED: "changes_stored_timestamp_seconds", "The latest point in time that can be restored from the bucket with no writes missing.";
    CHANGES_TIMELINES: "changes_timelines_total", "How many timelines the streamer has begun.";
    DRIFTED: "drifted_objects", "How many objects were changed or deleted outside this tool since the last apply.";
    RUN_UNFINISHED: "run_unfinished", "1 if the last run is unfinished, otherwise 0.";
    GUARD_INFO: "guard_info", "The version and the mode of the guard.";
    GUARD_ACTIVE: "guard_active", "Whether the guard is active. If not, the reason label says why.";
    GUARD_OBSERVED: "guard_observed_timestamp_seconds", "When the guard last read the whole stack.";
    GUARD_NEEDED: "guard_repair_needed", "1 if the guard has confirmed that this repair is needed, or if the repair is unfinished.";
    GUARD_BLOCKED: "guard_repair_blocked", "Whether this repair is blocked. The label value 'unproven' means that the guard found a fault but could not confirm which repair it needs.";
    GUARD_REPAIRS: "guard_repairs_total", "How many runs of this repair have finished with this result.";
    GUARD_BREAKER: "guard_breaker_open", "Whether this repair is stopped until a user resumes it.";
}

/// The value of a metric for one set of labels.
#[derive(Clone, Debug, PartialEq)]
pub struct Sample {
    /// The metric that was sampled.
    pub metric: Metric,
    /// The labels. They include `namespace` and `stack` unless the stack file could not be loaded.
    pub labels: Vec<(&'static str, String)>,
    /// The sampled value.
    pub value: f64,
}

impl Sample {
    pub(super) fn new(metric: Metric, namespace: &str, stack: &str, value: f64) -> Self {
        Sample { metric, labels: Vec::new(), value }
            .with_label("namespace", namespace)
            .with_label("stack", stack)
    }

    pub(super) fn with_label(mut self, label: &'static str, value: impl ToString) -> Self {
        self.labels.push((label, value.to_string()));
        self
    }
}

pub(super) fn to_unix_seconds(time: Timestamp) -> f64 {
    time.as_second() as f64
}

/// Returns the samples that `status` prints for a stack file. They say whether the cluster could be read and whether it
/// exists, and include any metrics collected from the cluster.
pub(crate) fn stack_file_samples(
    file: &str,
    stack: Option<&Stack>,
    collected: Option<(&ClusterStatus, &[Sample])>,
) -> Vec<Sample> {
    let flag = |metric, is_set: bool| match stack {
        Some(stack) => Sample::new(metric, &stack.namespace, &stack.name, f64::from(is_set)),
        None => Sample { metric, labels: Vec::new(), value: f64::from(is_set) },
    };
    let known = collected.map(|(status, _)| status).filter(|status| status.state != State::Unknown);
    let mut result = vec![flag(READABLE, known.is_some()).with_label("file", file)];
    result.extend(known.map(|status| flag(EXISTS, status.state != State::Absent)));
    result.extend(collected.into_iter().flat_map(|(_, samples)| samples).cloned());
    match stack.and_then(|stack| stack.context.as_ref()) {
        Some(context) => result.into_iter().map(|sample| sample.with_label("context", context)).collect(),
        None => result,
    }
}

/// Returns the metrics of the continuous backup streamer.
pub(crate) fn streamer_samples(namespace: &str, stack: &str, health: Health) -> Vec<Sample> {
    let stored = health.stored.map(|stored| (CHANGES_STORED, to_unix_seconds(stored)));
    let result = stored.into_iter().chain([(CHANGES_TIMELINES, health.timelines as f64)]);
    result.map(|(metric, value)| Sample::new(metric, namespace, stack, value)).collect()
}

/// Returns a stack's metrics. Healthy voters are counted exactly as in `status`.
pub(crate) fn of_stack(desired: &Desired, observed: &Observed, now: Timestamp) -> Vec<Sample> {
    let live = &observed.live;
    let roster = Roster::of(&desired.names, observed);
    let sample = |metric, value| Sample::new(metric, &desired.names.namespace, &desired.names.stack, value);
    let flag = |metric: Metric, is_set: bool| sample(metric, f64::from(is_set));
    // Members that we cannot reach may still be serving clients.
    let is_known = !roster.serves_unseen() && live.pods.found().is_some();
    let is_hibernating = desired.stack.hibernate && observed.members == Members::NotRunning;
    let mut result =
        Vec::from_iter((is_known && !is_hibernating).then(|| flag(HAS_QUORUM, roster.has_quorum())));
    if let Some(etcd_state) = roster.etcd_state {
        let healthy = crate::plan::healthy::voters(desired, observed, &roster, now);
        let voters = roster.voters();
        let statuses = || etcd_state.statuses.values().flatten();
        let can_lose =
            peer_connections::can_lose(&healthy, voters, &peer_connections::confirmed_failures(etcd_state));
        let counts = [(VOTERS, voters), (VOTERS_HEALTHY, healthy.len()), (CAN_LOSE, can_lose)];
        result.extend(counts.map(|(metric, count)| sample(metric, count as f64)));
        let largest =
            |metric, size: fn(&Status) -> i64| Some(sample(metric, statuses().map(size).max()? as f64));
        result.extend(largest(DATABASE, |status| status.db_size));
        result.extend(largest(DATABASE_USED, |status| status.db_size_in_use));
        let set = live.object(&desired.names.stateful_set());
        let quota = statuses().filter_map(|status| running_quota(status, set)).min();
        result.extend(quota.map(|quota| sample(QUOTA, quota as f64)));
        let alarm = |name: &str| {
            flag(ALARM, etcd_state.alarms.iter().any(|alarm| alarm.name == name)).with_label("name", name)
        };
        if etcd_state.linearizable {
            result.extend(["NOSPACE", "CORRUPT"].map(alarm));
        }
    }
    for (key, secret) in &live.secrets {
        let expiry = secret.certificate.iter().flatten().map(|facts| to_unix_seconds(facts.not_after));
        result.extend(expiry.map(|expiry| sample(CERTIFICATE, expiry).with_label("secret", &key.name)));
    }
    result.extend(
        bindings::written_secret_states(desired, live)
            .into_iter()
            .map(|(key, problem)| flag(BOUND, problem.is_none()).with_label("secret", key)),
    );
    result.extend(last_backup_time(desired, live).map(|time| sample(BACKUP, to_unix_seconds(time))));
    let drift = changed::by_others(desired, observed);
    result.extend(drift.map(|(drift, _)| sample(DRIFTED, drift.count_changed_objects() as f64)));
    result.extend(live.journal.found().map(|journal| flag(RUN_UNFINISHED, journal.unfinished().is_some())));
    result
}
