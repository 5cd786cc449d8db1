//! Adds the annotations that keep Argo CD from pruning a claim or a pod. Claims and pods lack them if they were
//! made from the template of an earlier release.

use super::{Failure, Halt, Run, World, until::SOON};
use crate::{desired::missing_protection, value::object::ObjectKey};

impl<W: World> Run<'_, W> {
    /// Protects a member's claim from Argo CD, unless the claim is protected already.
    pub(super) async fn protect_claim(&mut self, ordinal: usize) -> Result<(), Halt> {
        let key = self.names.claim(ordinal);
        self.repeated(SOON, async |run| run.protect(&key).await).await
    }

    /// Protects the pods that are about to lose their owner, because their StatefulSet is recreated.
    ///
    /// A refusal is ignored: the RBAC roles of earlier releases do not allow patching pods, and their users must
    /// still be able to recreate a StatefulSet.
    pub(super) async fn protect_pods(&mut self, replicas: usize) -> Result<(), Halt> {
        for ordinal in 0..replicas {
            let key = self.names.pod(ordinal);
            let unless_refused = async |run: &mut Self| match run.protect(&key).await? {
                Err(Failure::Refused(_)) => Ok(Ok(())),
                answer => Ok(answer),
            };
            self.repeated(SOON, unless_refused).await?;
        }
        Ok(())
    }

    /// Adds the annotations that the object lacks, in one attempt. Does nothing if the object is gone. The inner
    /// result is the answer to the write, which the caller may repeat.
    async fn protect(&mut self, key: &ObjectKey) -> Result<Result<(), Failure>, Halt> {
        let Some(live) = self.look(key).await? else { return Ok(Ok(())) };
        let missing = missing_protection(&live.body);
        if missing.is_empty() {
            return Ok(Ok(()));
        }
        Ok(self.world.annotate(key, live.uid().unwrap_or_default(), &missing).await)
    }
}
