//! Starts the first member on the data that it finds in the shared directory of its volume.
//!
//! For example, an earlier release created a stack, and its namespace was deleted. The retained volume is bound again,
//! and `apply` bootstraps in `data.shop.orders`. etcd exits, because `data` has a database (see
//! `value::data_directory`). The run points the bootstrap ConfigMap at `data`, and the stack keeps that directory.

use super::{Halt, Run, World, restart::has_exited};
use crate::{
    desired::{bootstrap_data_dir, set_data_dir},
    plan::Expects,
    value::{
        data_directory::{self, SHARED},
        object::Object,
    },
};

impl<W: World> Run<'_, W> {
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
