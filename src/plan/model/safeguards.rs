//! Records that a plan gives up a [`Safeguard`], and finds the settings that a new stack file is compared with.
//!
//! A safeguard only adds a cost and a warning to a plan. Neither is part of the digest, so a rule may depend on what the
//! planning machine can read.
//!
//! To add a safeguard, add a variant, put the settings that it compares into [`SafeguardSettings`], and call
//! [`Draft::give_up`] from a check in `plan::make`. The compiler then asks for its flag, its sentence and its binding.

use std::collections::BTreeSet;

use crate::{
    desired::{Desired, desired, parse_applied_stack},
    plan::{Action, Cost, Draft, Step, WarningCode},
    stack::{Backup, Stack},
    value::{
        message::Message,
        object::ObjectKey,
        safeguard::{Safeguard, SafeguardSettings},
    },
    world::{
        observed::{Journal, Live, journal::RunRecord},
        rules::policies::admits_everyone,
    },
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
        let applies = |action: &Action| match action {
            Action::Apply { object, .. } | Action::Adopt { object, .. } => object.key == *key,
            _ => false,
        };
        self.steps.iter().position(|step: &Step| step.actions.iter().any(applies))
    }
}

fn warning_code(safeguard: Safeguard) -> WarningCode {
    match safeguard {
        Safeguard::Auth => WarningCode::AuthDisabled,
        Safeguard::AuthUsers => WarningCode::UserCreatedByOthers,
        Safeguard::BackupEncryption => WarningCode::BackupEncryptionDisabled,
        Safeguard::BackupHistory => WarningCode::BackupsDeleted,
        Safeguard::BackupKeyCheck => WarningCode::BackupKeyMismatch,
        Safeguard::NetworkPolicy => WarningCode::PortOpened,
    }
}

/// Returns the settings of a stack that the safeguards compare.
pub(crate) fn settings_of(stack: &Stack) -> SafeguardSettings {
    let Desired { network_policy, names, .. } = desired(stack);
    let is_restricted = |(name, port): &(&str, u16)| {
        network_policy.as_ref().is_some_and(|policy| !admits_everyone(&policy.body, *port, name))
    };
    let ports = [("client", names.ports.client), ("peer", names.ports.peer)].into_iter();
    SafeguardSettings {
        has_auth: stack.auth.as_ref().is_some_and(|auth| auth.enabled),
        retention: stack.backup.as_ref().map(Backup::store_retention),
        encrypt_to: stack.backup.as_ref().map_or_default(|backup| backup.encrypt_to.clone()),
        restricted_ports: ports.filter(is_restricted).map(|(name, _)| name.to_owned()).collect(),
    }
}

/// Returns the settings of the last `apply` that succeeded, or of the stack's first run until one has. Returns
/// `None` if they are unknown, as they are for a new stack and in a recording.
///
/// A failed run does not count, so that returning to the settings from before that run needs no consent. A `destroy`
/// does not count either, because it applies nothing from its file.
pub(crate) fn last_applied_settings(live: &Live) -> Option<SafeguardSettings> {
    settings_in_force(live.journal.found()?.run.as_ref()?)
}

/// Returns [`RunRecord::settings_before`] for a run that follows `last` and has the stack file `text`.
pub fn settings_before(last: &RunRecord, text: &str) -> Option<SafeguardSettings> {
    settings_in_force(last).filter(|settings| Some(settings) != settings_of_file(text).as_ref())
}

/// Returns [`RunRecord::settings_before`] for the journal's run once that run has succeeded.
///
/// A run can succeed without disabling auth, for example while the stack hibernates. Auth then stays in force, so that
/// the run that does disable it still needs consent.
pub fn settings_after_success(journal: &Journal) -> Option<SafeguardSettings> {
    let settings = settings_of_file(&journal.run.as_ref()?.stack)?;
    let had_auth = settings_in_force(journal.run.as_ref()?)?.has_auth;
    let is_auth_left = had_auth && journal.auth.enabled && !settings.has_auth;
    is_auth_left.then_some(SafeguardSettings { has_auth: true, ..settings })
}

fn settings_in_force(run: &RunRecord) -> Option<SafeguardSettings> {
    run.settings_before.clone().or_else(|| settings_of_file(&run.stack))
}

fn settings_of_file(text: &str) -> Option<SafeguardSettings> {
    parse_applied_stack(text).as_ref().map(settings_of)
}
