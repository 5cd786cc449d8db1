//! How a streamer is doing.

use jiff::{SignedDuration, Timestamp};

/// How far behind the bucket may be while its streamer counts as ready.
pub const BEHIND: SignedDuration = SignedDuration::from_secs(30);

/// What a streamer says about itself.
#[derive(Clone, Copy, Debug, Default)]
pub struct Health {
    /// The time up to which every write can be restored; `None` until its timeline has a snapshot.
    pub stored: Option<Timestamp>,
    /// How many timelines it has begun.
    pub timelines: u64,
}

impl Health {
    pub fn is_ready(&self, now: Timestamp) -> bool {
        self.stored.is_some_and(|stored| now.duration_since(stored) <= BEHIND)
    }
}

/// Whether the pods of its Deployment are all of the current template, and one is Ready.
pub fn is_rolled_out(deployment: &serde_json::Value) -> bool {
    let status = &deployment["status"];
    status["observedGeneration"] == deployment["metadata"]["generation"]
        && status["replicas"] == status["updatedReplicas"]
        && status["readyReplicas"].as_u64() > Some(0)
}
