//! Gives free space in the databases back: first the history is forgotten, then each member writes
//! its database again.

use super::{Halt, Run, World, until::SECOND};
use crate::clients::etcd::Change;

impl<W: World> Run<'_, W> {
    /// Forgets the history of all keys.
    pub(super) async fn compact(&mut self) -> Result<(), Halt> {
        self.repeated(SECOND, async |run| {
            let via = run.via().await?;
            Ok(run.world.change(via, &Change::Compact).await)
        })
        .await?;
        self.record_maintained(None).await
    }

    /// Records what the next run need not do again, should this one be interrupted.
    async fn record_maintained(&mut self, member: Option<&str>) -> Result<(), Halt> {
        if let Some(run) = &mut self.journal.run {
            run.intended.maintained.get_or_insert_default().extend(member.map(str::to_owned));
        }
        self.write_journal().await
    }

    /// Lets one member write its database again, once it does not lead.
    pub(super) async fn defragment(
        &mut self,
        ordinal: usize,
        name: &str,
        hand_over: &[usize],
    ) -> Result<(), Halt> {
        let Some(pod) = self.pod(ordinal).await? else {
            return Err(Halt::because(format!("{name} has no pod")));
        };
        if !hand_over.is_empty() {
            self.stop_leading(ordinal, name, &pod, hand_over).await?;
        }
        self.repeated(SECOND, async |run| {
            run.say(format!("{name} to finish defragmenting"));
            Ok(run.world.change(ordinal, &Change::Defragment).await)
        })
        .await?;
        self.record_maintained(Some(name)).await
    }
}
