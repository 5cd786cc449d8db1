//! Checks the continuous backup using the status of the streamer's Deployment.

use jiff::{SignedDuration, Timestamp};
use serde_json::Value;

use crate::{
    desired::Desired,
    value::{object::items, streamer::BEHIND},
    world::observed::Live,
};

/// How long a new streamer may take to save its first snapshot.
const STARTUP_GRACE_PERIOD: SignedDuration = SignedDuration::from_mins(1);

/// The health of the continuous backup.
#[derive(Default)]
pub struct StreamerState {
    /// Whether the streamer's pod is Ready. `None` if no streamer should run or its Deployment has no status.
    pub is_ready: Option<bool>,
    /// A problem that has outlasted the startup period.
    pub trouble: Option<String>,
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
    let since = available["lastTransitionTime"].as_str().and_then(|time| time.parse::<Timestamp>().ok());
    let since =
        since.map(|since| format!(" since {}", since.strftime("%Y-%m-%d %H:%M UTC"))).unwrap_or_default();
    let namespace = &desired.names.namespace;
    let name = &deployment.key.name;
    let trouble = match is_ready {
        false if !is_new => Some(format!(
            "the continuous backup has stopped, or is more than {} s behind{since}: run `kubectl -n \
             {namespace} logs deployment/{name}` to find the cause",
            BEHIND.as_secs()
        )),
        true if is_update_stuck(&deployment.body["status"], now) => Some(format!(
            "the continuous backup still has its earlier settings, because its new pod is not ready: run \
             `kubectl -n {namespace} logs deployment/{name} --all-pods` to find the cause"
        )),
        _ => None,
    };
    StreamerState { is_ready: Some(is_ready), trouble }
}

/// Returns true if an old streamer pod remains and the rollout has stopped making progress.
fn is_update_stuck(status: &Value, now: Timestamp) -> bool {
    let progress = items(&status["conditions"]).find(|condition| condition["type"] == "Progressing");
    let last = progress.and_then(|condition| condition["lastUpdateTime"].as_str()?.parse().ok());
    status["replicas"].as_u64() > status["updatedReplicas"].as_u64()
        && last.is_some_and(|last| now.duration_since(last) >= STARTUP_GRACE_PERIOD)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn streamer_rollout_is_stuck_if_the_old_pod_remains_for_a_minute() {
        let is_stuck = |replicas: u8, seconds| {
            let conditions =
                [serde_json::json!({ "type": "Progressing", "lastUpdateTime": Timestamp::UNIX_EPOCH })];
            let status =
                serde_json::json!({ "replicas": replicas, "updatedReplicas": 1, "conditions": conditions });
            is_update_stuck(&status, Timestamp::constant(seconds, 0))
        };
        assert_eq!([is_stuck(2, 60), is_stuck(2, 59), is_stuck(1, 60)], [true, false, false]);
    }
}
