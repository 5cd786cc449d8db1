//! Fails a wait early if so many pods were lost that the quorum cannot recover. This only applies to members that
//! store their data in their pods.
//!
//! Without this check, the run would hold the lock until it times out, possibly with the bootstrap list unsealed.
//!
//! For example, the journal records three members, each with its pod's UID. Two pods now have different UIDs, so
//! their data is gone, and the remaining member cannot form a quorum. The run fails, unless etcd turns out to have a
//! quorum after all.

use crate::{
    engine::execute::{Halt, Run, World},
    value::member::quorum,
    world::observed::Lookup,
};

impl<W: World> Run<'_, W> {
    /// Fails if too few members still have their recorded pods and etcd has no quorum. A pod that cannot be read does
    /// not count as lost. The check is skipped for runs that destroy or release the stack.
    pub(super) async fn fail_if_pods_are_lost(&self) -> Result<(), Halt> {
        let ends_the_stack = self.journal.run.as_ref().is_none_or(|run| run.resolved_intent.end.is_some());
        if !self.names.data_in_pods || ends_the_stack {
            return Ok(());
        }
        let recorded = &self.journal.members;
        let mut lost = Vec::new();
        for ordinal in self.recorded_ordinals() {
            let name = self.names.member(ordinal);
            let is_lost = match self.world.pod(ordinal).await {
                Lookup::Found(pod) => recorded.get(&name).is_some_and(|record| record.pvc_uid != pod.uid),
                Lookup::Absent => true,
                Lookup::Failed(_) => false,
            };
            if is_lost {
                lost.push(name);
            }
        }
        if lost.is_empty() || recorded.len() - lost.len() >= quorum(recorded.len()) {
            return Ok(());
        }
        // The journal may be outdated, because members can have been removed or have rejoined. Keep waiting if a
        // quorum confirms the member list.
        for ordinal in self.recorded_ordinals() {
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
