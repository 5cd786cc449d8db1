//! Is a wait in vain, because members that keep their data in their pods have lost the quorum with those pods?
//!
//! Without this check, the run would wait for its whole timeout, holding the lock, and perhaps with an open
//! bootstrap list.
//!
//! For example, the journal records three members, each with the uid of its pod. Two pods now have other uids, so
//! their data is gone, and one member is no quorum of three. Unless a member still gets its list confirmed, the run
//! ends.

use crate::{
    engine::execute::{Halt, Run, World},
    value::member::quorum,
    world::observed::Lookup,
};

impl<W: World> Run<'_, W> {
    /// Ends the run if too few members still have the pods that they were recorded with, and etcd has no quorum. A
    /// pod that cannot be read does not count as lost. A run that destroys or releases the stack is never ended
    /// here.
    pub(super) async fn fail_if_pods_are_lost(&self) -> Result<(), Halt> {
        let ends_the_stack = self.journal.run.as_ref().is_none_or(|run| run.intended.end.is_some());
        if !self.names.data_in_pods || ends_the_stack {
            return Ok(());
        }
        let recorded = &self.journal.members;
        let ordinals = || recorded.keys().filter_map(|name| self.names.ordinal_named(name));
        let mut lost = Vec::new();
        for ordinal in ordinals() {
            let name = self.names.member(ordinal);
            let is_lost = match self.world.pod(ordinal).await {
                Lookup::Found(pod) => recorded.get(&name).is_some_and(|record| record.claim_uid != pod.uid),
                Lookup::Absent => true,
                Lookup::Failed(_) => false,
            };
            lost.extend(is_lost.then_some(name));
        }
        if lost.is_empty() || recorded.len() - lost.len() >= quorum(recorded.len()) {
            return Ok(());
        }
        // The journal may be behind: it still has members that were removed or have joined again. If a quorum
        // confirms the member list, the wait is not in vain.
        for ordinal in ordinals() {
            if self.world.members(ordinal).await.is_ok() {
                return Ok(());
            }
        }
        Err(Halt::because(format!(
            "there is no quorum, and the data of {} was lost with the pods",
            lost.join(", ")
        )))
    }
}
