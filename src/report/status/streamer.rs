//! Whether every change reaches the bucket, by what Kubernetes says of the streamer's Deployment.

use jiff::{SignedDuration, Timestamp};

use crate::{
    desired::Desired,
    value::{object::items, streamer::BEHIND},
    world::observed::Live,
};

/// How long a new one may take to save its first snapshot.
const STARTS_WITHIN: SignedDuration = SignedDuration::from_mins(1);

/// Whether its pod is Ready; `None` if none should run. Also what is wrong, once that has lasted.
pub fn state(desired: &Desired, live: &Live, now: Timestamp) -> (Option<bool>, Option<String>) {
    let wanted = desired.streamer.as_ref().filter(|_| !desired.stack.hibernate);
    let Some(found) = wanted.and_then(|wanted| live.object(&wanted.key)) else { return (None, None) };
    let available = items(&found.body["status"]["conditions"]).find(|one| one["type"] == "Available");
    // A recording has no status.
    let Some(available) = available else { return (None, None) };
    let is_ready = found.body["status"]["readyReplicas"].as_u64() > Some(0);
    let created = found.body["metadata"]["creationTimestamp"].as_str().and_then(|time| time.parse().ok());
    let is_new = created.is_some_and(|created| now.duration_since(created) < STARTS_WITHIN);
    let since = available["lastTransitionTime"].as_str().and_then(|time| time.parse::<Timestamp>().ok());
    let since =
        since.map(|since| format!(" since {}", since.strftime("%Y-%m-%d %H:%M UTC"))).unwrap_or_default();
    let trouble = format!(
        "the continuous backup has stopped, or is more than {} s behind{since}: `kubectl -n {} logs deployment/{}` \
         says why",
        BEHIND.as_secs(),
        desired.names.namespace,
        found.key.name
    );
    (Some(is_ready), (!is_ready && !is_new).then_some(trouble))
}
