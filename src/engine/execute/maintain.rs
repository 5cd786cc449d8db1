//! Compacts and defragments the members' databases to reclaim disk space.
//!
//! Compaction deletes the old revisions of all keys. Defragmentation then writes a new copy of a member's database,
//! so the member's volume needs enough free space for that copy.

use super::{
    Halt, Run, World,
    until::{Probe, SECOND},
};
use crate::{
    clients::etcd::Change,
    value::message::message,
    world::{observed::each_once, rules::room},
};

impl<W: World> Run<'_, W> {
    /// Compacts the key history. Checks every voter's free disk space first, so that the history is not discarded if
    /// we already know that defragmentation cannot follow.
    pub(super) async fn compact(&mut self) -> Result<(), Halt> {
        let membership = self.wait_for_member_list().await?;
        let mut unchecked = Vec::new();
        for ordinal in self.voter_ordinals(&membership) {
            if let Some(why) = self.check_ready_to_defragment(ordinal).await? {
                unchecked.push((self.names.member(ordinal), why));
            }
        }
        if !unchecked.is_empty() {
            self.note(format!(
                "could not check the free disk space needed for defragmentation: {}",
                each_once(unchecked)
            ));
        }
        self.retry_transient_failures(SECOND, async |run| {
            let via = run.find_responsive_voter().await?;
            Ok(run.world.change(via, &Change::Compact).await)
        })
        .await?;
        self.record_maintenance_progress(None).await
    }

    /// Waits for the member to finish sending snapshots, then fails if its volume lacks the space for a second copy
    /// of the database.
    ///
    /// Returns `None` if there is enough space. If the free space cannot be measured, returns the reason instead of
    /// failing.
    async fn check_ready_to_defragment(&mut self, ordinal: usize) -> Result<Option<String>, Halt> {
        let name = self.names.member(ordinal);
        // Defragmenting a member while it sends a snapshot blocks its clients until the transfer finishes.
        self.poll_and_report(async |run| {
            if run.world.metrics(ordinal).await.is_ok_and(|metrics| metrics.snapshots > 0) {
                return Ok(Probe::NotYet(format!(
                    "{name} to finish sending a snapshot, or for the client to disconnect"
                )));
            }
            Ok(Probe::Done(()))
        })
        .await?;
        let free = match self.world.free_bytes(ordinal).await {
            Ok(free) => free,
            Err(why) => return Ok(Some(why.to_string())),
        };
        let Some((why, help)) = room::check_space_to_defragment(&self.wait_for_status(ordinal).await?, free)
        else {
            return Ok(None);
        };
        Err(Halt::with_details(
            format!("{name} cannot be defragmented: it {why}"),
            [message!("help: {help}", help)],
        ))
    }

    /// Records that `member` has been defragmented, so that a resumed run can skip it. Pass `None` to record that the
    /// compaction is done.
    async fn record_maintenance_progress(&mut self, member: Option<&str>) -> Result<(), Halt> {
        if let Some(run) = &mut self.journal.run {
            run.resolved_intent.maintained.get_or_insert_default().extend(member.map(str::to_owned));
        }
        self.write_journal().await
    }

    /// Defragments one member, which cannot serve requests in the meantime. If it is the leader, leadership first
    /// moves to one of the ordinals in `hand_over`, unless that list is empty.
    pub(super) async fn defragment(
        &mut self,
        ordinal: usize,
        name: &str,
        hand_over: &[usize],
    ) -> Result<(), Halt> {
        let Some(pod) = self.pod(ordinal).await? else {
            return Err(Halt::because(format!("{name} has no pod")));
        };
        self.check_ready_to_defragment(ordinal).await?;
        if !hand_over.is_empty() {
            self.transfer_leadership_if_leader(ordinal, name, &pod, hand_over).await?;
        }
        let done = self.retry_transient_failures(SECOND, async |run| {
            run.report_waiting_for(format!("{name} to finish defragmenting"));
            Ok(run.world.change(ordinal, &Change::Defragment).await)
        });
        match done.await {
            Ok(()) => self.record_maintenance_progress(Some(name)).await,
            Err(Halt::Stopped { reason, .. }) => Err(self.diagnose_timeout(ordinal, reason).await),
            Err(halt) => Err(halt),
        }
    }
}
