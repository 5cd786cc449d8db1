//! Deletes members' pods and PVCs, including their data.
//!
//! A PVC is only deleted if it still has the UID from the plan, and its member is not in etcd's member list or the
//! PVC has never had a volume. Every deletion has a UID precondition, so an object that has since been recreated is kept.
//!
//! For example, a plan removes orders-3 and deletes its PVC, whose UID is `a1`. If the UID has changed to `b2`, the
//! PVC is kept and the step continues. If the UID is still `a1` but etcd lists orders-3 again, the PVC is kept and the
//! run fails.

use serde_json::json;

use super::{Halt, Run, World, until::SECOND};
use crate::value::object::{Object, ObjectKey};

impl<W: World> Run<'_, W> {
    /// Deletes the PVC with this UID, if it still exists. Fails if its member is in etcd's member list, because the
    /// member then still needs its data.
    pub(super) async fn delete_member_pvc(&mut self, ordinal: usize, uid: &str) -> Result<(), Halt> {
        let pvc = self.read_member_pvc(ordinal).await?;
        if pvc.is_none_or(|pvc| pvc.uid != uid) {
            return Ok(());
        }
        let membership = self.wait_for_member_list().await?;
        if let Some(member) = membership.at(&self.names.peer_url(ordinal)) {
            return Err(Halt::because(format!(
                "etcd lists {} as member {}, so its data was not deleted",
                self.names.member(ordinal),
                member.id
            )));
        }
        self.delete(&self.names.pvc(ordinal), uid).await
    }

    /// Deletes a member's PVC and then its pod, so that the StatefulSet recreates both.
    ///
    /// The pod must be deleted because Kubernetes keeps a PVC while a pod uses it. Deleting the PVC first ensures that
    /// the new pod cannot mount the old volume.
    pub(super) async fn delete_pvc_and_pod(&mut self, ordinal: usize, pvc_uid: &str) -> Result<(), Halt> {
        let pvc = self.read_member_pvc(ordinal).await?;
        if pvc.is_none_or(|pvc| pvc.uid != pvc_uid) {
            return Ok(());
        }
        self.delete_member_pvc(ordinal, pvc_uid).await?;
        match self.pod(ordinal).await? {
            Some(pod) if !pod.terminating => self.delete(&self.names.pod(ordinal), &pod.uid).await,
            _ => Ok(()),
        }
    }

    /// Deletes the PVC with this UID and then its pod, unless the PVC has been recreated. Fails if the PVC has a volume.
    /// The deletion is conditional on the `resourceVersion`, so a PVC that is bound after the check is checked again.
    pub(super) async fn delete_unbound_pvc_and_pod(&mut self, ordinal: usize, uid: &str) -> Result<(), Halt> {
        let key = self.names.pvc(ordinal);
        let pod = self.pod(ordinal).await?;
        if self.read_member_pvc(ordinal).await?.is_some_and(|pvc| pvc.uid != uid) {
            return Ok(());
        }
        self.retry_transient_failures(SECOND, async |run| {
            let pvc = run.read_member_pvc(ordinal).await?;
            let Some(pvc) = pvc.filter(|pvc| pvc.uid == uid) else { return Ok(Ok(())) };
            if !pvc.is_unbound() {
                return Err(Halt::because(format!(
                    "PVC `{}` was bound to a volume after the plan was made, so it was not deleted",
                    pvc.name
                )));
            }
            let body = json!({ "metadata": { "uid": uid, "resourceVersion": pvc.version } });
            Ok(run.world.delete_as_read(&Object { key: key.clone(), body }).await)
        })
        .await?;
        match pod {
            Some(pod) => self.delete(&self.names.pod(ordinal), &pod.uid).await,
            None => Ok(()),
        }
    }

    /// Deletes the object with this UID, retrying after transient errors. Does not wait until the object is gone.
    pub(super) async fn delete(&mut self, key: &ObjectKey, uid: &str) -> Result<(), Halt> {
        self.retry_transient_failures(SECOND, async |run| Ok(run.world.delete(key, uid).await)).await
    }
}
