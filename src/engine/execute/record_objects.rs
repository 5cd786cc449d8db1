//! Keeps the journal's inventory current: the objects that runs have created, and may therefore delete. Each object
//! is recorded with the uid that the API server assigned.

use super::{Halt, Run, World};
use crate::{
    desired::STACK_LABEL,
    plan::{Action, Step},
    value::object::{Kind, Object, ObjectKey},
};

impl<W: World> Run<'_, W> {
    /// Records the objects that a step created or recreated, before the step waits for anything: by the next run,
    /// the stack file may no longer name them. Except for the namespace, only objects with this stack's label
    /// count.
    pub(super) async fn record_created_objects(&mut self, step: &Step) -> Result<(), Halt> {
        let mut has_changed = false;
        let created: Vec<&ObjectKey> =
            step.actions.iter().filter_map(|action| self.created_object(action)).collect();
        for key in created {
            let live = self.look(key).await?;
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

    /// Records that an action is about to create an object that the inventory lacks, as it does after this run has
    /// deleted the object. If the run is killed before the new uid is recorded, the next run still knows of the
    /// object.
    pub(super) async fn announce(&mut self, action: &Action) -> Result<(), Halt> {
        match self.created_object(action) {
            Some(key) if !self.journal.inventory.has(key) => {
                self.journal.inventory.announce(key);
                self.write_journal().await
            }
            _ => Ok(()),
        }
    }

    /// The object that an action adopts, or creates if it does not exist; `None` for other actions, and for objects
    /// that the inventory does not list, such as claims.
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
