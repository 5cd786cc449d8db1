//! Adds the annotations that stop Argo CD from pruning PVCs and pods. They are missing on objects that were created
//! from an earlier release's template.

use super::{
    Failure, Halt, Run, World,
    until::{CallOutcome, SOON},
};
use crate::{desired::missing_protection, value::object::ObjectKey};

impl<W: World> Run<'_, W> {
    /// Protects a member's PVC from Argo CD, unless the PVC is protected already.
    pub(super) async fn protect_pvc_from_pruning(&mut self, ordinal: usize) -> Result<(), Halt> {
        let key = self.names.pvc(ordinal);
        self.retry_transient_failures(SOON, async |run| run.add_prune_protection(&key).await).await
    }

    /// Protects the pods that are about to lose their owner, because their StatefulSet is recreated.
    ///
    /// Rejected patches are ignored. The RBAC roles of earlier releases do not allow patching pods, and users with
    /// those roles must still be able to recreate a StatefulSet.
    pub(super) async fn protect_pods_from_pruning(&mut self, replicas: usize) -> Result<(), Halt> {
        for ordinal in 0..replicas {
            let key = self.names.pod(ordinal);
            let unless_refused = async |run: &mut Self| match run.add_prune_protection(&key).await? {
                Err(Failure::Refused(_)) => Ok(Ok(())),
                response => Ok(response),
            };
            self.retry_transient_failures(SOON, unless_refused).await?;
        }
        Ok(())
    }

    /// Makes one attempt to add the missing annotations. Does nothing if the object is gone. Returns
    /// the outcome of the patch, which the caller may retry.
    async fn add_prune_protection(&mut self, key: &ObjectKey) -> Result<CallOutcome<()>, Halt> {
        let Some(live) = self.read_live_object(key).await? else { return Ok(Ok(())) };
        let missing = missing_protection(&live.body);
        if missing.is_empty() {
            return Ok(Ok(()));
        }
        Ok(self.world.annotate(key, live.uid().unwrap_or_default(), &missing).await)
    }
}
