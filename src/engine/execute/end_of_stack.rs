//! The final actions of destroying or releasing a stack: deleting its remaining pods, its journal and its lock, and
//! releasing the objects that are kept.

use super::{Halt, Run, World, until::SECOND};
use crate::{desired::STACK_LABEL, value::object::ObjectKey};

impl<W: World> Run<'_, W> {
    /// Deletes pods that were left behind when their StatefulSet was deleted. Fails if a StatefulSet with that name
    /// exists again.
    pub(super) async fn delete_orphaned_pods(&mut self, ordinals: &[usize]) -> Result<(), Halt> {
        if self.read_live_object(&self.names.stateful_set()).await?.is_some() {
            return Err(Halt::because(format!("`{}` exists again", self.names.stateful_set())));
        }
        for ordinal in ordinals {
            if let Some(pod) = self.pod(*ordinal).await?.filter(|pod| !pod.terminating) {
                self.delete(&self.names.pod(*ordinal), &pod.uid).await?;
            }
        }
        Ok(())
    }

    /// Stops managing an object without deleting it, and removes it from the journal's inventory. An object that has
    /// been recreated since the plan was made is not modified.
    pub(super) async fn release(&mut self, key: &ObjectKey, uid: &str) -> Result<(), Halt> {
        self.retry_transient_failures(SECOND, async |run| {
            let Some(object) = run.object_with_uid(key, uid).await? else { return Ok(Ok(())) };
            Ok(run.world.release(&object).await)
        })
        .await?;
        self.journal.inventory.forget(key);
        Ok(())
    }

    /// Deletes the journal and then the lock, each only if it has this stack's label. Afterwards the run no longer
    /// writes the journal, and neither renews nor releases the lock.
    pub(super) async fn delete_journal_and_lock(&mut self) -> Result<(), Halt> {
        self.world.hold_lock().await?;
        self.world.mark_lock_and_journal_deleted();
        for key in [self.names.journal(), self.names.lease()] {
            self.retry_transient_failures(SECOND, async |run| {
                let object = run.read_live_object(&key).await?;
                match object.filter(|object| object.label(STACK_LABEL) == Some(&run.names.stack)) {
                    Some(object) => Ok(run.world.delete_as_read(&object).await),
                    None => Ok(Ok(())),
                }
            })
            .await?;
        }
        Ok(())
    }

    /// Fails if the namespace contains objects that do not belong to the stack, because deleting the namespace would
    /// delete them too. Also fails if some kinds of object cannot be listed.
    pub(super) async fn require_no_foreign_objects(&mut self) -> Result<(), Halt> {
        let key = self.names.namespace_key();
        let what = format!("the contents of `{key}`");
        let neighbours =
            self.read_with_retries(&what, async |world| world.neighbours().await).await?.unwrap_or_default();
        let unread = neighbours
            .describe_unread()
            .map(|kinds| format!("it may contain other objects: {kinds} cannot be listed"));
        match neighbours.describe().map(|others| format!("it contains {others}")).or(unread) {
            None => Ok(()),
            Some(why) => Err(Halt::because(format!("`{key}` cannot be deleted, because {why}"))),
        }
    }
}
