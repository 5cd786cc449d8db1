//! Changes the etcd version whose format the members' data has.
//!
//! The run only enables or cancels a downgrade in etcd. The members then change the format by themselves: to the
//! older version while the downgrade is enabled, and back to their own version once it is cancelled.

use super::{Failure, Halt, Run, World, awaited::Missing, until::SECOND};
use crate::{
    clients::etcd::Change,
    desired::ORDINALS,
    plan::Wait,
    value::{
        member::{Membership, Status},
        version::minor_of,
    },
    world::rules::leftovers::hides_downgrade,
};

impl<W: World> Run<'_, W> {
    /// Enables a downgrade to the minor version `to`, or cancels any downgrade if `to` is `None`. Does nothing if
    /// etcd is in that state already.
    pub(super) async fn downgrade(&mut self, to: Option<&str>) -> Result<(), Halt> {
        self.repeated(SECOND, async |run| {
            let via = run.via_newer().await?;
            let status = match run.world.status(via).await {
                Ok(status) => status,
                Err(failure) => return Ok(Err(failure)),
            };
            let current_target = status.downgrade.as_deref().map(minor_of);
            if current_target == to {
                return Ok(Ok(()));
            }
            // A downgrade that is under way must end before another downgrade can begin.
            let next = if current_target.is_some() { None } else { to.map(str::to_owned) };
            let is_last = next.as_deref() == to;
            let changed = run.world.change(via, &Change::Downgrade(next)).await;
            Ok(changed.and_then(|()| {
                let more = || Failure::NotNow("the earlier downgrade to end".to_owned());
                if is_last { Ok(()) } else { Err(more()) }
            }))
        })
        .await
    }

    /// Before a member is added, cancels a downgrade that no voter would report, because the new member could not
    /// start during it: see [`hides_downgrade`]. Whether there is such a downgrade is unknown, so etcd's answer
    /// that there is none counts as success.
    pub(super) async fn end_downgrade_to_oldest(&mut self, membership: &Membership) -> Result<(), Halt> {
        for ordinal in self.voters(membership) {
            if !hides_downgrade(&self.answer(ordinal).await?) {
                return Ok(());
            }
        }
        self.repeated(SECOND, async |run| {
            let via = run.via().await?;
            let has_no_downgrade = |failure: &Failure| failure.to_string().contains("no inflight downgrade");
            let cancelled = run.world.change(via, &Change::Downgrade(None)).await;
            Ok(cancelled.or_else(|failure| if has_no_downgrade(&failure) { Ok(()) } else { Err(failure) }))
        })
        .await
    }

    /// The ordinal of a member that reports whether a downgrade is enabled, which etcd 3.5 does not. If there is no
    /// such member, the ordinal of any voter that answers.
    async fn via_newer(&mut self) -> Result<usize, Halt> {
        let via = self.via().await?;
        for ordinal in [via].into_iter().chain(0..ORDINALS) {
            if self.world.status(ordinal).await.is_ok_and(|status| !status.storage_version.is_empty()) {
                return Ok(ordinal);
            }
        }
        Ok(via)
    }

    /// Makes every member save a snapshot of its log, which clears the entries that etcd 3.7 cannot read. Members
    /// do that whenever the format of the data gets older, so this switches the format to 3.5 and back.
    /// (`server/etcdserver/server.go`, `ForceSnapshot`)
    pub(super) async fn flush_logs(&mut self) -> Result<(), Halt> {
        for (to, minor) in [(Some("3.5"), "3.5"), (None, "3.6")] {
            self.downgrade(to).await?;
            self.wait(&Wait::DataOf { minor: minor.to_owned(), settled: to.is_none() }).await?;
        }
        Ok(())
    }

    /// The first member that does not answer, or whose data does not have the format of version `minor`. With
    /// `settled`, a member that still reports a downgrade counts too. `None` if there is no such member.
    pub(super) async fn data_not_of(&mut self, minor: &str, settled: bool) -> Result<Missing, Halt> {
        for member in self.list().await?.members {
            let Some(ordinal) = self.names.ordinal(&member) else { continue };
            let name = self.names.member(ordinal);
            let Ok(status) = self.world.status(ordinal).await else {
                return Ok(Some((ordinal, format!("{name} to answer"))));
            };
            if minor_of(format_of(&status)) != minor {
                return Ok(Some((ordinal, format!("{name} to change the format of its data to {minor}"))));
            }
            if settled && status.downgrade.is_some() {
                return Ok(Some((ordinal, "etcd to finish the downgrade".to_owned())));
            }
        }
        Ok(None)
    }
}

/// The version whose format a member's data has. etcd 3.5 does not report a format, and only has its own.
fn format_of(status: &Status) -> &str {
    if status.storage_version.is_empty() { &status.version } else { &status.storage_version }
}
