//! Records that a plan gives up a [`Safeguard`].
//!
//! Each safeguard asks whether the plan ends a protection that is in force now, as etcd or a live object shows it. It
//! only adds a cost and a warning to a plan. Neither is part of the digest, so a rule may depend on what the planning
//! machine can read.
//!
//! To add a safeguard, add a variant, and call [`Draft::give_up`] from a check in `plan::make`. The compiler then asks
//! for its flag, its sentence and its binding.

use std::collections::BTreeSet;

use crate::{
    plan::{Action, Cost, Draft, WarningCode},
    value::{message::Message, object::ObjectKey, safeguard::Safeguard},
};

/// A safeguard that a plan gives up.
pub(crate) struct GivenUp {
    pub safeguard: Safeguard,
    /// The index of the step that gives up the safeguard. `None` if the plan has no such step, because it is blocked.
    pub step: Option<usize>,
    /// Whether the step needs `--allow-delete`. If not, the plan only announces the effect.
    pub needs_consent: bool,
    /// The warning, which says what happens and why.
    pub message: Message,
}

impl Draft {
    /// Adds the cost and the warning for a safeguard that the plan gives up.
    pub(crate) fn give_up(&mut self, GivenUp { safeguard, step, needs_consent, message }: GivenUp) {
        if let Some(index) = step {
            self.steps[index].costs.push(Cost::Safeguard { safeguard, needs_consent });
        }
        self.warnings.push(warning_code(safeguard).warning(message));
    }

    /// Returns the safeguards that the plan gives up, including those that need no allowance.
    pub fn safeguards_given_up(&self) -> BTreeSet<Safeguard> {
        let safeguard = |cost: &Cost| match cost {
            Cost::Safeguard { safeguard, .. } => Some(*safeguard),
            _ => None,
        };
        self.steps.iter().flat_map(|step| &step.costs).filter_map(safeguard).collect()
    }

    /// Says how the plan gives up a safeguard. A saved plan has no warning codes, so it only yields the general effect.
    pub(crate) fn explain_safeguard(&self, safeguard: Safeguard) -> Message {
        match self.warnings.iter().find(|warning| warning.code == warning_code(safeguard)) {
            Some(warning) => warning.message.clone(),
            None => format!("the plan {}", safeguard.effect()).into(),
        }
    }

    /// Returns the index of the first step that applies this object.
    pub(crate) fn step_that_applies(&self, key: &ObjectKey) -> Option<usize> {
        self.first_step_with(|action| match action {
            Action::Apply { object, .. } | Action::Adopt { object, .. } => object.key == *key,
            _ => false,
        })
    }

    /// Returns the index of the first step that has an action for which `is_wanted` is true.
    pub(crate) fn first_step_with(&self, is_wanted: impl Fn(&Action) -> bool) -> Option<usize> {
        self.steps.iter().position(|step| step.actions.iter().any(&is_wanted))
    }
}

fn warning_code(safeguard: Safeguard) -> WarningCode {
    match safeguard {
        Safeguard::Auth => WarningCode::AuthDisabled,
        Safeguard::AuthUsers => WarningCode::UserCreatedByOthers,
        Safeguard::BackupEncryption => WarningCode::BackupEncryptionDisabled,
        Safeguard::BackupHistory => WarningCode::BackupsDeleted,
        Safeguard::BackupKeyCheck => WarningCode::BackupKeyMismatch,
        Safeguard::Backups => WarningCode::BackupsEnded,
        Safeguard::NetworkPolicy => WarningCode::PortOpened,
        Safeguard::Revocations => WarningCode::RevocationsDropped,
    }
}
