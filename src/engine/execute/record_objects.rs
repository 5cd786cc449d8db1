//! Maintains the journal's inventory, which lists the objects that runs have created and may therefore delete. Each
//! object is recorded with its UID.

use super::{Halt, Run, World};
use crate::{
    desired::STACK_LABEL,
    plan::{Action, Step},
    value::object::{Kind, Object, ObjectKey},
};

impl<W: World> Run<'_, W> {
    /// Records the objects that `step` created or recreated. Objects without this stack's label are skipped, except
    /// for the namespace.
    ///
    /// This runs before the step's waits, which can fail. The next run's stack file might no longer list the objects,
    /// so they must be in the inventory by then.
    pub(super) async fn record_created_objects(&mut self, step: &Step) -> Result<(), Halt> {
        let mut has_changed = false;
        let created: Vec<&ObjectKey> =
            step.actions.iter().filter_map(|action| self.created_object(action)).collect();
        for key in created {
            let live = self.read_live_object(key).await?;
            let is_ours = |live: &Object| match key.kind {
                Kind::Namespace => true,
                _ => live.label(STACK_LABEL) == Some(&self.names.stack),
            };
            if let Some(uid) = live.filter(is_ours).as_ref().and_then(Object::uid) {
                has_changed |= self.journal.inventory.record(key, uid);
            }
        }
        if has_changed { self.write_journal().await } else { Ok(()) }
    }

    /// Adds an object to the inventory before `action` creates it. The next run then knows about the object, even if
    /// this run is killed before recording the UID. An object can be missing from the inventory because this run
    /// deleted it earlier.
    pub(super) async fn record_pending_creation(&mut self, action: &Action) -> Result<(), Halt> {
        match self.created_object(action) {
            Some(key) if !self.journal.inventory.has(key) => {
                self.journal.inventory.announce(key);
                self.write_journal().await
            }
            _ => Ok(()),
        }
    }

    /// Returns the object that `action` adopts or may create. Returns `None` for other actions, and for objects that
    /// the inventory does not track, such as PVCs.
    fn created_object<'a>(&self, action: &'a Action) -> Option<&'a ObjectKey> {
        match action {
            Action::CreateNamespace { object }
            | Action::Apply { object, .. }
            | Action::Issue { object, .. }
            | Action::Adopt { object, .. } => Some(&object.key).filter(|key| self.names.may_make(key)),
            _ => None,
        }
    }
}
