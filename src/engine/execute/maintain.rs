//! Gives free space in the databases back to the volumes. First a compaction deletes the old values of all keys.
//! Then each member is defragmented: it writes a new copy of its database, for which its volume needs room.

use super::{
    Halt, Run, World,
    until::{Probe, SECOND},
};
use crate::{
    clients::etcd::Change,
    world::{observed::each_once, rules::room},
};

impl<W: World> Run<'_, W> {
    /// Deletes the old values of all keys. Every voter's volume is checked for room first, so that the history is
    /// not deleted for a defragmentation that is known to be impossible.
    pub(super) async fn compact(&mut self) -> Result<(), Halt> {
        let (membership, mut unchecked) = (self.list().await?, Vec::new());
        for ordinal in self.voters(&membership) {
            unchecked.extend(self.has_room(ordinal).await?.map(|why| (self.names.member(ordinal), why)));
        }
        if !unchecked.is_empty() {
            self.note(format!(
                "room for a second copy of the database was not checked: {}",
                each_once(unchecked)
            ));
        }
        self.repeated(SECOND, async |run| {
            let via = run.via().await?;
            Ok(run.world.change(via, &Change::Compact).await)
        })
        .await?;
        self.record_maintained(None).await
    }

    /// Waits until the member sends no snapshot, and fails if its volume has no room for a second copy of the
    /// database. Returns `None` if there is room, and the reason if the volume could not be measured, which does
    /// not stop the run.
    async fn has_room(&mut self, ordinal: usize) -> Result<Option<String>, Halt> {
        let name = self.names.member(ordinal);
        // A member that is defragmented while it sends a snapshot answers no client until the snapshot has ended.
        self.until_nothing_lacks(async |run| {
            Ok(match run.world.vitals(ordinal).await.is_ok_and(|vitals| vitals.snapshots > 0) {
                true => {
                    Probe::NotYet(format!("{name} to finish sending a snapshot, or for its reader to end"))
                }
                false => Probe::Done(()),
            })
        })
        .await?;
        let free = match self.world.free_bytes(ordinal).await {
            Ok(free) => free,
            Err(why) => return Ok(Some(why.to_string())),
        };
        let Some((why, help)) = room::against_defragmenting(&self.answer(ordinal).await?, free) else {
            return Ok(None);
        };
        Err(Halt::Stopped {
            reason: format!("{name} cannot be defragmented: it {why}"),
            details: vec![format!("help: {help}")],
        })
    }

    /// Records that this member is defragmented, or with `None` that the compaction is done. If the run is
    /// interrupted, the next run need not repeat that work.
    async fn record_maintained(&mut self, member: Option<&str>) -> Result<(), Halt> {
        if let Some(run) = &mut self.journal.run {
            run.intended.maintained.get_or_insert_default().extend(member.map(str::to_owned));
        }
        self.write_journal().await
    }

    /// Defragments one member. A member serves nothing meanwhile, so a leader first transfers leadership to a
    /// member of `hand_over`, unless that list is empty.
    pub(super) async fn defragment(
        &mut self,
        ordinal: usize,
        name: &str,
        hand_over: &[usize],
    ) -> Result<(), Halt> {
        let Some(pod) = self.pod(ordinal).await? else {
            return Err(Halt::because(format!("{name} has no pod")));
        };
        self.has_room(ordinal).await?;
        if !hand_over.is_empty() {
            self.stop_leading(ordinal, name, &pod, hand_over).await?;
        }
        let done = self.repeated(SECOND, async |run| {
            run.say(format!("{name} to finish defragmenting"));
            Ok(run.world.change(ordinal, &Change::Defragment).await)
        });
        match done.await {
            Ok(()) => self.record_maintained(Some(name)).await,
            Err(Halt::Stopped { reason, .. }) => Err(self.gave_up(ordinal, reason).await),
            Err(halt) => Err(halt),
        }
    }
}
