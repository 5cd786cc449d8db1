//! Helps a member start in a cluster that nobody writes to.
//!
//! After a member has received a snapshot, etcd counts nothing as applied until the next entry arrives. While the
//! member is more than 5,000 entries behind by that count, it refuses its own request to publish its name, and so
//! never opens its client port. Any new entry frees the member, so the run writes an entry that changes no key.
//! (`server/etcdserver/v3_server.go`, `maxGapBetweenApplyAndCommitIndex`)

use std::time::Duration;

use jiff::Timestamp;

use super::{Failure, Halt, Run, World};
use crate::clients::etcd::Change;

/// How long a member may run without answering before an entry is written, and between two entries.
const PATIENCE: Duration = Duration::from_secs(4);

impl<W: World> Run<'_, W> {
    /// Writes an entry if this member's pod runs without trouble but is not Ready. `since` is when the wait began
    /// or the pod was last checked: nothing happens until `PATIENCE` has passed, and then `since` is reset.
    pub(super) async fn nudge(&mut self, ordinal: usize, since: &mut Timestamp) -> Result<(), Halt> {
        if self.journal.cluster_id.is_none() || !self.passed(*since, PATIENCE) {
            return Ok(());
        }
        *since = self.world.now();
        let pod = self.world.pod(ordinal).await;
        let runs = pod.found().is_some_and(|pod| {
            pod.phase == "Running" && !pod.ready && !pod.terminating && pod.trouble.is_none()
        });
        if !runs {
            return Ok(());
        }
        let Some(via) = self.voter_with_leader().await else { return Ok(()) };
        match self.world.change(via, &Change::WriteEntry).await {
            Err(failure @ Failure::LockLost(_)) => Err(failure.into()),
            // The wait continues even if this fails, and reports what is missing.
            Ok(()) | Err(_) => Ok(()),
        }
    }

    /// The ordinal of a member that is Ready and knows a leader; `None` if there is no such member. Without a
    /// leader, a write would only time out.
    async fn voter_with_leader(&self) -> Option<usize> {
        for ordinal in self.asking_order() {
            let is_ready = self.world.pod(ordinal).await.found().is_some_and(|pod| pod.ready);
            if is_ready && self.world.status(ordinal).await.is_ok_and(|status| status.leader.0 != 0) {
                return Some(ordinal);
            }
        }
        None
    }
}
