//! Checks the continuous backup using the status of the streamer's Deployment, and what is known of its change log.

use jiff::{SignedDuration, Timestamp};
use serde_json::Value;

use crate::{
    desired::Desired,
    value::{
        command::Command,
        member::Id,
        message::{Message, message},
        object::{Object, items},
        point::format_utc_seconds,
        quantity::count,
        streamer::BEHIND,
    },
    world::observed::{Live, ancestry::LogGap},
};

/// How long a new streamer may take to save its first snapshot.
const STARTUP_GRACE_PERIOD: SignedDuration = SignedDuration::from_mins(1);

/// The health of the continuous backup.
#[derive(Default)]
pub struct StreamerState {
    /// Whether the streamer's pod is Ready. `None` if no streamer should run or its Deployment has no status.
    pub is_ready: Option<bool>,
    /// A problem that has outlasted the startup period.
    pub problem: Option<Message>,
}

/// Reads the streamer's health from its Deployment.
pub fn state(desired: &Desired, live: &Live, now: Timestamp) -> StreamerState {
    let wanted = if desired.stack.hibernate { None } else { desired.streamer.as_ref() };
    let Some(deployment) = wanted.and_then(|wanted| live.object(&wanted.key)) else {
        return StreamerState::default();
    };
    let available =
        items(&deployment.body["status"]["conditions"]).find(|condition| condition["type"] == "Available");
    // Objects in a recording have no status.
    let Some(available) = available else { return StreamerState::default() };
    let is_ready = deployment.body["status"]["readyReplicas"].as_u64() > Some(0);
    let is_new =
        deployment.created().is_some_and(|created| now.duration_since(created) < STARTUP_GRACE_PERIOD);
    let namespace = &desired.names.namespace;
    let resource = format!("deployment/{}", deployment.key.name);
    let kubectl = |verb: &str| Command::kubectl(["-n", namespace, verb, &resource]);
    let is_scaled_to_zero = |object: &Object| object.body["spec"]["replicas"] == 0;
    let since =
        stopped_at(deployment, available, live).map(|at| format!(" since {}", format_utc_seconds(at)));
    let since = since.unwrap_or_default();
    let problem = match is_ready {
        // The stack still hibernates, although its file no longer says so.
        false
            if is_scaled_to_zero(deployment)
                && live.object(&desired.names.stateful_set()).is_some_and(is_scaled_to_zero) =>
        {
            None
        }
        false if is_scaled_to_zero(deployment) => Some(message!(
            "the continuous backup has stopped, because {resource} is scaled to 0. No write has been backed \
             up{since}. To start it again, run {scale}",
            resource,
            since = if since.is_empty() { " since then" } else { &since },
            scale = kubectl("scale").arg("--replicas=1"),
        )),
        false if !is_new => Some(message!(
            "the continuous backup has stopped, or is more than {seconds} s behind{since}: run {logs} to \
             find the cause",
            seconds = BEHIND.as_secs(),
            since,
            logs = kubectl("logs"),
        )),
        true if is_update_stuck(&deployment.body["status"], now) => Some(message!(
            "the continuous backup still has its earlier settings, because its new pod is not ready: run \
             {logs} to find the cause",
            logs = kubectl("logs").arg("--all-pods"),
        )),
        _ => None,
    };
    StreamerState { is_ready: Some(is_ready), problem }
}

/// Returns when the change log stopped, if that is known. `available` is the Deployment's condition of that name.
///
/// The end of the log in the bucket is the best evidence. The condition stays true if the Deployment is scaled to 0 or
/// may replace its only pod. It also turns false when a stopped streamer is scaled up. It therefore only dates the stop
/// if the Deployment has never been edited.
fn stopped_at(deployment: &Object, available: &Value, live: &Live) -> Option<Timestamp> {
    let timelines = live.snapshots.ancestry.timelines.iter();
    let end = timelines
        .filter(|timeline| is_current_cluster(timeline.cluster_id, live))
        .map(|timeline| timeline.end.1);
    let is_dated = available["status"] == "False" && deployment.body["metadata"]["generation"] == 1;
    let transition = if is_dated { available["lastTransitionTime"].as_str() } else { None };
    end.max().or_else(|| transition?.parse().ok())
}

fn is_current_cluster(cluster: Id, live: &Live) -> bool {
    live.journal.found().is_some_and(|journal| journal.cluster_id == Some(cluster))
}

/// Returns a note about the latest gap in the cluster's change log, while that gap is within `backup.continuous`.
pub fn gap_note(desired: &Desired, live: &Live, now: Timestamp) -> Option<Message> {
    let window = SignedDuration::from_secs(desired.stack.change_log_retention_seconds()?.try_into().ok()?);
    let mut gaps =
        if live.log_gaps.is_empty() { live.snapshots.ancestry.gaps() } else { live.log_gaps.clone() };
    gaps.retain(|gap| is_current_cluster(gap.cluster_id, live) && now.duration_since(gap.to) < window);
    let LogGap { from, to, .. } = gaps.pop()?;
    let start = from.map_or("up".to_owned(), |from| format!("from {}", format_utc_seconds(from)));
    let earlier =
        if gaps.is_empty() { String::new() } else { format!(", and {}", count(gaps.len(), "earlier gap")) };
    Some(message!(
        "the change log has a gap {start} to {end}{earlier}. A time within a gap cannot be restored: see \
         {timelines}",
        start,
        end = format_utc_seconds(to),
        earlier,
        timelines = Command::tool("backups").arg("--timelines"),
    ))
}

/// Returns true if an old streamer pod remains and the rollout has stopped making progress.
fn is_update_stuck(status: &Value, now: Timestamp) -> bool {
    let progress = items(&status["conditions"]).find(|condition| condition["type"] == "Progressing");
    let last = progress.and_then(|condition| condition["lastUpdateTime"].as_str()?.parse().ok());
    status["replicas"].as_u64() > status["updatedReplicas"].as_u64()
        && last.is_some_and(|last| now.duration_since(last) >= STARTUP_GRACE_PERIOD)
}

#[cfg(test)]
mod tests;
