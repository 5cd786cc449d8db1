//! Deletes pods, and claims with their data. Always by uid, so that what was recreated
//! since is kept.

use super::{Halt, Run, World, until::SECOND};
use crate::value::object::ObjectKey;

impl<W: World> Run<'_, W> {
    /// Deletes the claim with this uid, unless etcd lists its member.
    pub(super) async fn delete_claim(&mut self, ordinal: usize, uid: &str) -> Result<(), Halt> {
        let claim = self.claim(ordinal).await?;
        if claim.is_none_or(|claim| claim.uid != uid) {
            return Ok(());
        }
        let membership = self.list().await?;
        if let Some(member) = membership.at(&self.names.peer_url(ordinal)) {
            return Err(Halt::because(format!(
                "etcd lists {} as member {}, so its data was not deleted",
                self.names.member(ordinal),
                member.id
            )));
        }
        self.delete(&self.names.claim(ordinal), uid).await
    }

    /// Deletes the claim, then the pod: a claim in use is kept until its pod is gone, and
    /// no new pod is bound to a claim that is being deleted.
    pub(super) async fn empty(&mut self, ordinal: usize, claim_uid: &str) -> Result<(), Halt> {
        let claim = self.claim(ordinal).await?;
        if claim.is_none_or(|claim| claim.uid != claim_uid) {
            return Ok(());
        }
        self.delete_claim(ordinal, claim_uid).await?;
        match self.pod(ordinal).await? {
            Some(pod) if !pod.terminating => self.delete(&self.names.pod(ordinal), &pod.uid).await,
            _ => Ok(()),
        }
    }

    /// Deletes an object, and repeats that while the outcome is unknown.
    pub(super) async fn delete(&mut self, key: &ObjectKey, uid: &str) -> Result<(), Halt> {
        self.repeated(SECOND, async |run| Ok(run.world.delete(key, uid).await)).await
    }
}
