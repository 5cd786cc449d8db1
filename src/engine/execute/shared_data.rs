//! Handles the data that the first member of a new stack finds on its volume.
//!
//! For example, an earlier release created a stack, and its namespace was deleted. The retained volume is bound again,
//! and `apply` bootstraps in `data.shop.orders`. etcd exits, because `data` has a database (see
//! `value::data_directory`). The run points the bootstrap ConfigMap at `data`, and the stack keeps that directory.
//!
//! If a restore has ever written to the volume, only the deleted objects knew which directory was in use. The run then
//! stops before clients can connect.

use super::{Halt, Run, World, restart::has_exited};
use crate::{
    desired::{bootstrap_data_dir, restore_pod_uid, set_data_dir},
    plan::Expects,
    value::{
        data_directory::{self, SHARED},
        member::Status,
        object::Object,
    },
};

/// The Raft term of a new cluster with one member. Each later start of that member raises the term.
const FIRST_TERM: u64 = 2;

impl<W: World> Run<'_, W> {
    /// Fails if the first member of a new stack has a used volume, on which a restore has left data.
    pub(super) async fn require_data_not_replaced(&mut self, first_member: &Status) -> Result<(), Halt> {
        let active = self.active_data_dir().to_owned();
        let is_meant_to_be_empty = self.journal.bootstrap.is_some()
            && !self.names.data_in_pods
            && restore_pod_uid(&active).is_none();
        if !is_meant_to_be_empty {
            return Ok(());
        }
        let has_found_data = first_member.raft_term > FIRST_TERM;
        if !has_found_data && !self.read_member_pvc(0).await?.is_some_and(|pvc| pvc.has_inherited_volume()) {
            return Ok(());
        }
        let mut restored = self.run_with_progress(async |world| world.list_data_dirs().await).await??;
        restored.retain(|data_dir| {
            restore_pod_uid(data_dir).is_some() && !self.journal.dormant_clusters.contains_key(data_dir)
        });
        if restored.is_empty() {
            return Ok(());
        }
        Err(Halt::with_details(
            format!(
                "{} has started in `{active}`, but its volume may have newer data in `{}`, which an earlier restore \
                 has created",
                self.names.member(0),
                restored.join("` or `")
            ),
            [
                "no client was let in. Copy `member/snap/db` from the directory with the newest data and restore it, as \
              \"Copying a member's database\" in docs/runbooks.md describes. If you do not need the restored data, delete its directories from the volume",
            ],
        ))
    }

    /// Switches the bootstrap to the shared directory if the first member has exited because that directory has data.
    pub(super) async fn switch_to_shared_data_if_found(&mut self) -> Result<(), Halt> {
        if !data_directory::is_named(self.active_data_dir()) {
            return Ok(());
        }
        let Some(pod) = self.pod(0).await?.filter(has_exited) else { return Ok(()) };
        let log = pod.problem.as_ref().and_then(|problem| problem.log_tail.as_deref());
        if !log.is_some_and(data_directory::has_met_shared_data) {
            return Ok(());
        }
        let Some(live) = self.read_live_object(&self.names.bootstrap()).await? else { return Ok(()) };
        let (Some(uid), Some(named)) = (live.uid(), bootstrap_data_dir(&live)) else { return Ok(()) };
        self.note(format!(
            "the volume of {} already has etcd data in the directory `{SHARED}`, so the members use that \
             directory instead of `{named}`",
            pod.name
        ));
        let mut config_map = without_server_metadata(&live);
        set_data_dir(&mut config_map.body["data"], self.names, SHARED);
        self.apply(&config_map, &Expects::Uid(uid.to_owned()), &[], &[]).await?;
        self.write_journal().await?;
        // The kubelet would restart the container too, but only after its back-off.
        self.delete(&self.names.pod(0), &pod.uid).await
    }
}

/// Returns a live object in a form that can be applied again.
fn without_server_metadata(live: &Object) -> Object {
    let mut object = live.clone();
    if let Some(metadata) = object.body["metadata"].as_object_mut() {
        metadata.retain(|field, _| ["name", "namespace", "labels", "annotations"].contains(&field.as_str()));
    }
    object
}
