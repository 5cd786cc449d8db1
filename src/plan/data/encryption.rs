//! Warns when a plan changes how backups are encrypted, and asks for consent if it relies on backups that the stack's
//! private keys cannot decrypt.

use crate::{
    desired::{Desired, parse_applied_stack},
    plan::{
        Cost, Draft, Intent, Step, Warning, WarningCode,
        data::backup_test,
        model::{
            given::Given,
            safeguards::{GivenUp, last_applied_settings},
        },
    },
    value::{
        recipient::VARIABLE,
        safeguard::Safeguard,
        shell::{backquoted, sanitize_untrusted},
    },
    world::observed::{Live, Lookup},
};

/// Gives up [`Safeguard::BackupKeyCheck`] if the plan changes `backup.encrypt_to` or deletes data, and the bucket's Secret
/// has private keys of which none matches. A Secret that cannot be read may be such a Secret.
///
/// A Secret without private keys passes, because some sites keep their key offline.
pub fn check_private_keys(plan: &mut Draft, desired: &Desired, live: &Live, intent: &Intent) {
    let Some((backup, secret)) = desired.stack.backup.as_ref().zip(desired.stack.private_key_secret()) else {
        return;
    };
    let Some(step) = step_that_relies_on_keys(plan, desired, live, intent) else { return };
    let secret = backquoted(&secret.name);
    let message = match &live.backup_keys {
        Some(Lookup::Found(keys)) if keys.contradicts(&backup.encrypt_to) => format!(
            "no private key in {VARIABLE} of Secret {secret} matches `backup.encrypt_to`, so those keys cannot \
             decrypt new backups. Correct `backup.encrypt_to`, or add its private key to the Secret"
        ),
        Some(Lookup::Failed(why)) => format!(
            "the private keys in Secret {secret} may not match `backup.encrypt_to`. The Secret cannot be read: {}",
            sanitize_untrusted(why)
        ),
        Some(Lookup::Found(_) | Lookup::Absent) | None => return,
    };
    plan.give_up(GivenUp {
        safeguard: Safeguard::BackupKeyCheck,
        step: Some(step),
        needs_consent: true,
        message,
    });
}

/// Returns true if the private keys decide whether the plan needs consent. For a blocked plan, they decide the flags of
/// the suggested command, which may replace a member. They also decide whether a failed backup test fails the run.
pub fn depends_on_private_keys(plan: &Draft, desired: &Desired, live: &Live, intent: &Intent) -> bool {
    desired.stack.private_key_secret().is_some()
        && (!plan.blocked.is_empty()
            || backup_test::is_due(desired, live, plan)
            || step_that_relies_on_keys(plan, desired, live, intent).is_some())
}

/// Returns the index of the step that applies a new `backup.encrypt_to`, or else of the first step that deletes data.
/// Returns `None` for a restore and for the guard's repairs, which must not be held up during an outage.
fn step_that_relies_on_keys(plan: &Draft, desired: &Desired, live: &Live, intent: &Intent) -> Option<usize> {
    let restores =
        intent.restore.is_some() || plan.intended.restore.is_some() || plan.intended.put_back.is_some();
    if restores || intent.scope.is_some() || plan.steps.is_empty() {
        return None;
    }
    let wanted = &desired.stack.backup.as_ref()?.encrypt_to;
    let is_unchanged = last_applied_settings(live).is_some_and(|settings| settings.encrypt_to == *wanted);
    if !is_unchanged && plan.intended.end.is_none() {
        // Without a schedule, no object has the keys, and the whole run uses them.
        return Some(plan.step_that_applies(&desired.names.backup()).unwrap_or(0));
    }
    let deletes_data = |step: &Step| step.costs.iter().any(|cost| matches!(cost, Cost::DataLoss { .. }));
    plan.steps.iter().position(deletes_data)
}

/// Warns if `backup.encrypt_to` has changed since the last run, because a backup cannot be restored without its
/// private key. Returns `None` if there is no `[backup]`, or if the last run's stack file is unknown.
pub fn warning(Given { desired, observed, .. }: Given<'_>) -> Option<Warning> {
    let wanted = &desired.stack.backup.as_ref()?.encrypt_to;
    let before = match observed.live.journal.found().and_then(|journal| journal.run.as_ref()) {
        // When planning against a recording, the last run's stack file is not available.
        Some(run) => {
            parse_applied_stack(&run.stack)?.backup.map(|backup| backup.encrypt_to).unwrap_or_default()
        }
        None => Vec::new(),
    };
    let older = "Older backups are not changed, so keep the private keys that decrypt them";
    (before != *wanted).then(|| match (before.is_empty(), wanted.is_empty()) {
        (true, _) => WarningCode::BackupEncryptionEnabled.warning(format!(
            "backups will be encrypted, and cannot be restored without the private key in {VARIABLE}. \
             Keep a copy of that key outside this Kubernetes cluster"
        )),
        (_, true) => WarningCode::BackupEncryptionDisabled
            .warning(format!("new backups will NOT be encrypted. {older}")),
        _ => WarningCode::BackupKeysChanged.warning(format!(
            "the encryption keys for backups will change. Before you apply, add the new private key to \
             {VARIABLE}, and keep a copy of it outside this Kubernetes cluster. {older}"
        )),
    })
}
