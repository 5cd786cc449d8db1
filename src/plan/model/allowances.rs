//! Compares the user's `--allow` flags with the allowances that a plan needs.
//!
//! Allowances are not part of a plan's digest, because they only permit the plan's steps and do not change them.

use std::collections::BTreeSet;

use crate::{
    plan::{Consent, Draft, needed},
    value::{object::Named, safeguard::Safeguard},
};

/// What the user allows a run to do.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Allowances {
    /// The PVCs whose data may be deleted.
    pub data_loss: Which<String>,
    /// The other objects that the run is allowed to delete, even though they cannot be recreated.
    pub delete: Which<Named>,
    /// Whether the cluster may be unavailable for a while.
    pub downtime: bool,
    /// Whether the cluster may be rolled back to older data.
    pub rollback: bool,
}

/// The items that an allowance covers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Which<T> {
    /// Only the named items.
    These(BTreeSet<T>),
    /// Whatever the plan deletes.
    All,
}

impl<T> Default for Which<T> {
    fn default() -> Self {
        Which::These(BTreeSet::new())
    }
}

impl<T: Ord + Clone> Which<T> {
    fn allows(&self, item: &T) -> bool {
        match self {
            Which::These(named) => named.contains(item),
            Which::All => true,
        }
    }

    /// Returns the explicitly allowed items that are not in `deleted`.
    fn allowed_but_not_deleted(&self, deleted: &BTreeSet<T>) -> Vec<T> {
        match self {
            Which::These(named) => named.difference(deleted).cloned().collect(),
            Which::All => Vec::new(),
        }
    }
}

impl Allowances {
    /// Returns the allowances that the plan needs but the user has not given.
    pub fn missing(&self, plan: &Draft) -> Consent {
        let mut missing = needed(plan);
        missing.data_loss.retain(|pvc| !self.data_loss.allows(pvc));
        missing.at_risk.retain(|pvc| !self.data_loss.allows(pvc));
        missing.delete.retain(|object| !self.delete.allows(object));
        if self.downtime {
            missing.downtime.clear();
        }
        missing.rollback &= !self.rollback;
        missing
    }

    /// Returns the PVCs and other objects that the user named but the plan does not delete.
    ///
    /// Safeguards are never returned. A plan that could not read the store asks for one, and the command that it
    /// prints must still work where the store can be read.
    pub fn named_but_not_deleted(&self, plan: &Draft) -> (Vec<String>, Vec<Named>) {
        let mut needs = plan.needs();
        needs.data_loss.extend(plan.pvcs_on_emptied_nodes());
        let mut objects = self.delete.allowed_but_not_deleted(&needs.delete);
        objects.retain(|named| Safeguard::named(named).is_none());
        (self.data_loss.allowed_but_not_deleted(&needs.data_loss), objects)
    }
}
