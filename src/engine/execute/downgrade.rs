//! Changes the storage version of the members' data.
//!
//! The run only enables or cancels a downgrade in etcd. The members then convert their data themselves: to the older
//! format while the downgrade is enabled, and back to their own format once it is cancelled.

use super::{Failure, Halt, Run, World, awaited::Missing, until::SECOND};
use crate::{
    clients::etcd::Change,
    desired::ORDINALS,
    plan::Wait,
    value::{
        member::{Membership, Status},
        version::minor_of,
    },
    world::rules::leftovers::cannot_report_downgrade,
};

impl<W: World> Run<'_, W> {
    /// Enables a downgrade to the minor version `to`, or cancels any downgrade if `to` is `None`. Does nothing if
    /// etcd is in that state already.
    pub(super) async fn set_downgrade_target(&mut self, to: Option<&str>) -> Result<(), Halt> {
        self.retry_transient_failures(SECOND, async |run| {
            let via = run.member_with_downgrade_status().await?;
            let status = match run.world.status(via).await {
                Ok(status) => status,
                Err(failure) => return Ok(Err(failure)),
            };
            let current_target = status.downgrade.as_deref().map(minor_of);
            if current_target == to {
                return Ok(Ok(()));
            }
            // An active downgrade must be cancelled before another one can be enabled.
            let next = if current_target.is_some() { None } else { to.map(str::to_owned) };
            let is_last = next.as_deref() == to;
            let changed = run.world.change(via, &Change::Downgrade(next)).await;
            if changed.is_ok() && !is_last {
                // Only the old downgrade has been cancelled so far. The retry enables the new one.
                return Ok(Err(Failure::NotNow("an earlier downgrade is still being cancelled".to_owned())));
            }
            Ok(changed)
        })
        .await
    }

    /// Cancels a possible hidden downgrade, which is active although no voter reports it (see [`cannot_report_downgrade`]).
    /// Such a downgrade would keep a new member from starting. We cannot tell whether there is one, so etcd's "no
    /// inflight downgrade" error counts as success.
    pub(super) async fn cancel_hidden_downgrade(&mut self, membership: &Membership) -> Result<(), Halt> {
        for ordinal in self.voter_ordinals(membership) {
            if !cannot_report_downgrade(&self.wait_for_status(ordinal).await?) {
                return Ok(());
            }
        }
        self.retry_transient_failures(SECOND, async |run| {
            let via = run.find_responsive_voter().await?;
            let has_no_downgrade = |failure: &Failure| failure.to_string().contains("no inflight downgrade");
            let cancelled = run.world.change(via, &Change::Downgrade(None)).await;
            Ok(cancelled.or_else(|failure| if has_no_downgrade(&failure) { Ok(()) } else { Err(failure) }))
        })
        .await
    }

    /// Returns the ordinal of a member that reports its downgrade status, which needs etcd 3.6 or later. Falls back to
    /// any responsive voter.
    async fn member_with_downgrade_status(&mut self) -> Result<usize, Halt> {
        let via = self.find_responsive_voter().await?;
        for ordinal in [via].into_iter().chain(0..ORDINALS) {
            if self.world.status(ordinal).await.is_ok_and(|status| !status.storage_version.is_empty()) {
                return Ok(ordinal);
            }
        }
        Ok(via)
    }

    /// Forces every member to take a Raft snapshot, which clears the log entries that etcd 3.7 cannot read.
    ///
    /// Members take a snapshot whenever their storage version is lowered, so we lower that version to 3.5 and raise it
    /// again. See `ForceSnapshot` in etcd's `server/etcdserver/server.go`.
    pub(super) async fn force_raft_snapshots(&mut self) -> Result<(), Halt> {
        for (to, minor) in [(Some("3.5"), "3.5"), (None, "3.6")] {
            self.set_downgrade_target(to).await?;
            self.wait(&Wait::DataOf { minor: minor.to_owned(), settled: to.is_none() }).await?;
        }
        Ok(())
    }

    /// Returns the first member that is unresponsive or whose storage version is not `minor`. If `settled` is true, a
    /// member that still reports a downgrade also counts.
    pub(super) async fn first_with_other_storage_version(
        &mut self,
        minor: &str,
        settled: bool,
    ) -> Result<Missing, Halt> {
        for member in self.wait_for_member_list().await?.members {
            let Some(ordinal) = self.names.ordinal(&member) else { continue };
            let name = self.names.member(ordinal);
            let Ok(status) = self.world.status(ordinal).await else {
                return Ok(Some((ordinal, format!("{name} to answer"))));
            };
            if minor_of(storage_version(&status)) != minor {
                return Ok(Some((ordinal, format!("{name} to change the format of its data to {minor}"))));
            }
            if settled && status.downgrade.is_some() {
                return Ok(Some((ordinal, "etcd to finish the downgrade".to_owned())));
            }
        }
        Ok(None)
    }
}

/// Returns a member's storage version. etcd 3.5 does not report one, but always uses its own version's format.
fn storage_version(status: &Status) -> &str {
    if status.storage_version.is_empty() { &status.version } else { &status.storage_version }
}
