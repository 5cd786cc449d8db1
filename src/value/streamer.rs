//! The health of the streamer, which continuously writes etcd's changes to a bucket.

use jiff::{SignedDuration, Timestamp};

/// How far the change log may lag behind etcd before the streamer stops being ready.
pub const BEHIND: SignedDuration = SignedDuration::from_secs(30);

/// The status that a streamer reports.
#[derive(Clone, Copy, Debug, Default)]
pub struct Health {
    /// The time up to which every write can be restored. `None` until the current timeline has a base snapshot.
    pub stored: Option<Timestamp>,
    /// The number of timelines (unbroken sequences of revisions) that the streamer has started.
    pub timelines: u64,
}

impl Health {
    pub fn is_ready(&self, now: Timestamp) -> bool {
        self.stored.is_some_and(|stored| now.duration_since(stored) <= BEHIND)
    }
}

/// Returns true if all of the Deployment's pods use the current template and at least one is Ready.
pub fn is_rolled_out(deployment: &serde_json::Value) -> bool {
    let status = &deployment["status"];
    status["observedGeneration"] == deployment["metadata"]["generation"]
        && status["replicas"] == status["updatedReplicas"]
        && status["readyReplicas"].as_u64() > Some(0)
}
