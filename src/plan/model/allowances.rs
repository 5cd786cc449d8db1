//! Compares the user's `--allow` flags with the grants that a plan needs.
//!
//! Allowances are not part of a plan's digest, because they only permit the plan's steps and do not change them.

use std::collections::BTreeSet;

use crate::{
    plan::{Draft, Flag, Grant, Grants},
    value::{object::Named, safeguard::Safeguard},
};

/// The value of `--allow-data-loss` that stands for every PVC.
pub(crate) const ALL_PVCS: &str = "all";

/// What the user allows a run to do.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Allowances {
    /// The flags that the user has given.
    pub flags: BTreeSet<Flag>,
    /// Whether the user confirms the plan at a prompt, which gives every grant except downtime.
    pub is_prompted: bool,
}

impl FromIterator<Flag> for Allowances {
    fn from_iter<I: IntoIterator<Item = Flag>>(flags: I) -> Self {
        Allowances { flags: flags.into_iter().collect(), is_prompted: false }
    }
}

impl Draft {
    /// Returns the `--allow` flags that a command needs in order to apply this plan.
    pub fn flags_to_pass(&self) -> Vec<String> {
        Allowances::default().missing(self).flags()
    }
}

impl Allowances {
    /// Returns the grants that the plan needs, and that neither the user nor the stack file's token has given.
    pub fn missing(&self, plan: &Draft) -> Grants {
        Grants(
            plan.grants()
                .0
                .into_iter()
                .filter(|grant| !self.gives(grant) && !plan.once.gives(grant))
                .collect(),
        )
    }

    fn gives(&self, grant: &Grant) -> bool {
        match grant.flag() {
            flag if self.flags.contains(&flag) => true,
            Flag::DataLoss(_) => self.is_prompted || self.covers_all_pvcs(),
            Flag::Delete(_) | Flag::Rollback => self.is_prompted,
            Flag::Downtime => false,
        }
    }

    fn covers_all_pvcs(&self) -> bool {
        self.flags.contains(&Flag::DataLoss(ALL_PVCS.to_owned()))
    }

    /// Returns the PVCs and other objects that the user named but the plan does not delete.
    ///
    /// Safeguards are never returned. A plan that could not read a Secret asks for one, and the command that it
    /// prints must still work where the Secret can be read.
    pub fn named_but_not_deleted(&self, plan: &Draft) -> (Vec<String>, Vec<Named>) {
        let needed = BTreeSet::from_iter(plan.grants().0.iter().map(Grant::flag));
        let mut pvcs = Vec::new();
        let mut objects = Vec::new();
        for flag in self.flags.difference(&needed).cloned() {
            match flag {
                Flag::DataLoss(pvc) if !self.covers_all_pvcs() => pvcs.push(pvc),
                Flag::Delete(object) if Safeguard::named(&object).is_none() => objects.push(object),
                _ => {}
            }
        }
        pvcs.retain(|pvc| !plan.pvcs_on_emptied_nodes().contains(pvc));
        (pvcs, objects)
    }
}
