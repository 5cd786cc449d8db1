//! Reports helper pods that wait for a volume, such as those of a scheduled backup or a restore.

use jiff::Timestamp;

use super::ClusterStatus;
use crate::{
    value::message::message,
    world::{
        observed::Jobs,
        rules::{causes::NEW_POD_GRACE_PERIOD, pvcs::disk_waits::find_disk_event},
    },
};

/// Every new pod waits for its volumes for a while, so a pod is only reported once it is no longer new.
pub fn add(status: &mut ClusterStatus, jobs: &Jobs, now: Timestamp) {
    for pod in &jobs.pods {
        let has_waited = pod.created().is_some_and(|at| now.duration_since(at) >= NEW_POD_GRACE_PERIOD);
        let event = jobs.start_events.get(&pod.key.name).and_then(|events| find_disk_event(events));
        if let Some(event) = event.filter(|_| has_waited) {
            status.attention.push(message!(
                "pod `{name}` is waiting for a volume: {event}",
                name = pod.key.name,
                event
            ));
        }
    }
}
