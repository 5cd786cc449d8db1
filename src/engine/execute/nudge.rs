//! Unblocks a member that is stuck at startup because the cluster receives no writes.
//!
//! After a member receives a snapshot, etcd does not update its applied index until the next Raft entry arrives. While
//! that index is more than 5,000 entries behind, the member rejects its own request to publish its name, and so never
//! opens its client port. Any new entry unblocks the member, so we write an entry that changes no key. See
//! `maxGapBetweenApplyAndCommitIndex` in etcd's `server/etcdserver/v3_server.go`.

use std::time::Duration;

use jiff::Timestamp;

use super::{Failure, Halt, Run, World};
use crate::{clients::etcd::Change, value::reason::Phase};

/// How long to wait for a member before writing the first Raft entry, and between later entries.
const NUDGE_INTERVAL: Duration = Duration::from_secs(4);

impl<W: World> Run<'_, W> {
    /// Writes a Raft entry if the member's pod is running without errors but is not Ready.
    ///
    /// `last_check` limits how often this happens. It starts as the time when the wait began.
    pub(super) async fn unblock_starting_member(
        &mut self,
        ordinal: usize,
        last_check: &mut Timestamp,
    ) -> Result<(), Halt> {
        if self.journal.cluster_id.is_none() || !self.has_elapsed(*last_check, NUDGE_INTERVAL) {
            return Ok(());
        }
        *last_check = self.world.now();
        let pod = self.world.pod(ordinal).await;
        let is_stuck_starting = pod.found().is_some_and(|pod| {
            pod.phase == Phase::Running && !pod.ready && !pod.terminating && pod.problem.is_none()
        });
        if !is_stuck_starting {
            return Ok(());
        }
        let Some(via) = self.voter_with_leader().await else { return Ok(()) };
        match self.world.change(via, &Change::WriteEntry).await {
            Err(failure @ Failure::LockLost(_)) => Err(failure.into()),
            // Ignore other failures. The caller keeps waiting, and reports what it is waiting for.
            Ok(()) | Err(_) => Ok(()),
        }
    }

    /// Returns the ordinal of a Ready member that has a leader. Without a leader, a write would just time out.
    async fn voter_with_leader(&self) -> Option<usize> {
        for ordinal in self.ordinals_in_query_order() {
            let is_ready = self.world.pod(ordinal).await.found().is_some_and(|pod| pod.ready);
            if is_ready && self.world.status(ordinal).await.is_ok_and(|status| status.leader.0 != 0) {
                return Some(ordinal);
            }
        }
        None
    }
}
