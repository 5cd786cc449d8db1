//! Deletes Kubernetes objects and waits until they are gone.
//!
//! Each object is read and checked first. The deletion is conditional on the UID and `resourceVersion` that were read,
//! so a concurrent change cannot slip past the check.

use super::{
    Halt, Run, World,
    until::{Probe, SECOND},
};
use crate::{
    plan::{set_by_others, stays_because, takes_pvcs_along},
    value::object::{Kind, Object, ObjectKey, items},
};

impl<W: World> Run<'_, W> {
    /// Deletes the object with this UID and waits until it is gone. An object that has been recreated is kept. Fails
    /// if the object no longer belongs to this stack, or if it is a StatefulSet whose PVCs would be deleted with it.
    pub(super) async fn delete_if_ours(&mut self, key: &ObjectKey, uid: &str) -> Result<(), Halt> {
        self.record_certificate_in(key).await?;
        self.retry_transient_failures(SECOND, async |run| {
            let Some(object) = run.object_with_uid(key, uid).await? else { return Ok(Ok(())) };
            if let Some(why) = stays_because(&object, &run.names.stack) {
                return Err(Halt::because(format!("`{key}` cannot be deleted, because {why}")));
            }
            if key.kind == Kind::StatefulSet && takes_pvcs_along(&object) {
                return Err(Halt::because(format!(
                    "deleting `{key}` would now delete its PVCs and their data"
                )));
            }
            Ok(run.world.delete_as_read(&object).await)
        })
        .await?;
        // The lock and the journal are deleted with the namespace, so the run must not write them again. The lock
        // was held until now, so that no other run could take it.
        if key.kind == Kind::Namespace {
            self.world.mark_lock_and_journal_deleted();
        }
        self.wait_until_deleted(key, uid).await?;
        self.journal.inventory.forget(key);
        Ok(())
    }

    /// Waits until a deleted object is gone. Finalizers can delay this.
    pub(super) async fn wait_until_deleted(&mut self, key: &ObjectKey, uid: &str) -> Result<(), Halt> {
        self.poll_and_report(async |run| {
            let Some(object) = run.object_with_uid(key, uid).await? else { return Ok(Probe::Done(())) };
            Ok(Probe::NotYet(format!("`{key}` to be deleted{}", describe_finalizers(&object))))
        })
        .await
    }

    /// Reads the object with this UID. Returns `None` if it is gone or has been recreated.
    pub(super) async fn object_with_uid(
        &mut self,
        key: &ObjectKey,
        uid: &str,
    ) -> Result<Option<Object>, Halt> {
        Ok(self.read_live_object(key).await?.filter(|object| object.uid() == Some(uid)))
    }

    /// Fails if another field manager has set fields in the object, which suggests that someone else relies on it.
    pub(super) async fn require_no_other_manager(&mut self, key: &ObjectKey) -> Result<(), Halt> {
        let others = self.read_live_object(key).await?.map_or_default(|object| set_by_others(&object));
        match others.as_slice() {
            [] => Ok(()),
            others => Err(Halt::because(format!(
                "`{key}` cannot be deleted, because {} set fields in it",
                others.join(", ")
            ))),
        }
    }
}

/// Lists the object's finalizers as a suffix for a message. Returns an empty string if there are none.
fn describe_finalizers(object: &Object) -> String {
    let names: Vec<&str> =
        items(&object.body["metadata"]["finalizers"]).filter_map(|name| name.as_str()).collect();
    if names.is_empty() { String::new() } else { format!("; remaining finalizers: {}", names.join(", ")) }
}
