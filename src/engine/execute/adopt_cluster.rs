//! Adopts a cluster that another tool runs: records the cluster, and deals with the pods that the other tool has
//! created.

use serde_json::json;

use super::{Halt, Run, World};
use crate::{
    value::{hook, member::Id, message::message, object::Object},
    world::rules::stop_hooks::{Armed, how_to_disarm_if_running},
};

impl<W: World> Run<'_, W> {
    /// Records the cluster ID in the journal, which makes the stack the cluster's owner. Fails if the members or the
    /// journal have a different ID than the plan.
    pub(super) async fn adopt_cluster(&mut self, cluster_id: Id) -> Result<(), Halt> {
        let live_id = self.wait_for_member_list().await?.cluster_id;
        let recorded = self.journal.cluster_id.unwrap_or(cluster_id);
        if live_id != cluster_id || recorded != cluster_id {
            return Err(Halt::because(format!(
                "the members belong to cluster {live_id}, but the plan was made for cluster {cluster_id}"
            )));
        }
        self.journal.cluster_id = Some(cluster_id);
        self.write_journal().await
    }

    /// Makes the pod's preStop hook fail, if it has one, so that stopping the pod does not remove its member
    /// from the cluster. Returns an error for an unrecognised hook.
    ///
    /// Disarming edits files in the container, and a container restart undoes those edits. A restart step
    /// therefore calls this again just before it deletes the pod.
    pub(super) async fn disarm_pre_stop_hook(&mut self, ordinal: usize) -> Result<(), Halt> {
        let Some(pod) = self.pod(ordinal).await? else { return Ok(()) };
        match how_to_disarm_if_running(&pod) {
            None => Ok(()),
            Some(Armed::Disarm { container, script }) => {
                Ok(self.world.run_in(ordinal, container, script).await?)
            }
            Some(Armed::Unknown { command }) => Err(Halt::because(message!(
                "`{name}` has a preStop hook (`{command}`) that may remove the member from etcd. To see the \
                 hook, run {show}",
                name = pod.name,
                command,
                show = hook::command_to_show(&self.names.namespace, &pod.name)
            ))),
        }
    }

    /// Creates a member's PVC and pod if they are missing. The StatefulSet controller will not create them, because it
    /// stops at the first pod that does not mount the PVC from the volume claim template.
    pub(super) async fn ensure_pod_and_pvc(
        &mut self,
        ordinal: usize,
        pvc: &Object,
        pod: &Object,
    ) -> Result<(), Halt> {
        if self.read_member_pvc(ordinal).await?.is_none() {
            self.world.create(pvc).await?;
        }
        if let Some(live_pod) = self.pod(ordinal).await? {
            if !live_pod.terminating {
                return Ok(());
            }
            self.wait_until_deleted(&pod.key, &live_pod.uid).await?;
        }
        // Without this label, the pod would count as a pod from an older template.
        let mut pod = pod.clone();
        if let Some(revision) = self.wait_for_observed_template().await?.revision {
            pod.body["metadata"]["labels"]["controller-revision-hash"] = json!(revision);
        }
        match self.world.create(&pod).await {
            // Ignore the error if the controller created the pod first.
            Err(failure) if self.pod(ordinal).await?.is_none() => Err(failure.into()),
            _ => Ok(()),
        }
    }
}
