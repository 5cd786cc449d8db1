//! Warns when a plan changes how backups are encrypted. Asks for consent if it stops encrypting them, or relies on
//! backups that the stack's private keys cannot decrypt.

use crate::{
    desired::{Desired, parse_applied_stack},
    plan::{
        Cost, Draft, Intent, Step, Warning, WarningCode,
        data::backup_test,
        model::{backups::backups_in_force, context::PlanContext, safeguards::GivenUp},
    },
    value::{message::message, recipient::VARIABLE, safeguard::Safeguard},
    world::observed::{Fetched, Live},
};

const OLDER_BACKUPS: &str = "Older backups are not changed, so keep the private keys that decrypt them";

/// Gives up [`Safeguard::BackupEncryption`] if backups are encrypted now, and the stack file has no `backup.encrypt_to`.
///
/// The guard's repairs are exempt, because they only follow a file that a user has applied. So is a `destroy` or
/// `release` that saves no snapshot to the bucket.
pub fn check_removal(plan: &mut Draft, desired: &Desired, live: &Live, intent: &Intent) {
    let saves_to_bucket = desired.stack.backup.is_some() && plan.steps.iter().any(Step::saves_snapshot);
    let is_exempt = intent.scope.is_some() || plan.resolved_intent.end.is_some() && !saves_to_bucket;
    if is_exempt || desired.stack.encrypts_backups() || backups_in_force(desired, live).encrypt_to.is_empty()
    {
        return;
    }
    // Without a schedule, no object has the keys, but the journal does.
    if plan.is_empty() && plan.is_applicable() {
        plan.steps.push(Step::new("record that new backups are not encrypted", Vec::new()));
    }
    if plan.is_empty() {
        return;
    }
    let first_step = (!plan.steps.is_empty()).then_some(0);
    let snapshot = plan.steps.iter().position(Step::saves_snapshot);
    let cron_job = plan.step_that_applies(&desired.names.backup());
    plan.give_up(GivenUp {
        safeguard: Safeguard::BackupEncryption,
        step: snapshot.into_iter().chain(cron_job).min().or(first_step),
        needs_consent: true,
        message: message!(
            "new backups will NOT be encrypted, because `backup.encrypt_to` is removed. {OLDER_BACKUPS}",
            OLDER_BACKUPS,
        ),
    });
}

/// Gives up [`Safeguard::BackupKeyCheck`] if the plan changes `backup.encrypt_to` or deletes data, and the bucket's Secret
/// has private keys of which none matches. A Secret that cannot be read may be such a Secret.
///
/// A Secret without private keys passes, because some sites keep their key offline.
pub fn check_private_keys(plan: &mut Draft, desired: &Desired, live: &Live, intent: &Intent) {
    let Some((backup, secret)) = desired.stack.backup.as_ref().zip(desired.stack.private_key_secret()) else {
        return;
    };
    let Some(step) = step_that_relies_on_keys(plan, desired, live, intent) else { return };
    let secret = &secret.name;
    let message = match &live.backup_keys {
        Fetched::Found(keys) if keys.contradicts(&backup.encrypt_to) => format!(
            "no private key in {VARIABLE} of Secret `{secret}` matches `backup.encrypt_to`, so those keys \
             cannot decrypt new backups. Correct `backup.encrypt_to`, or add its private key to the Secret. To keep \
             the private key offline, remove {VARIABLE} from the Secret: backups fail while it only has other keys"
        ),
        Fetched::Failed(why) => format!(
            "the private keys in Secret `{secret}` may not match `backup.encrypt_to`. The Secret cannot be \
             read: {why}"
        ),
        // The keys are only skipped in a plan that cannot be applied, or until the next draft.
        Fetched::Found(_) | Fetched::Absent | Fetched::NotRead => return,
    };
    plan.give_up(GivenUp {
        safeguard: Safeguard::BackupKeyCheck,
        step: Some(step),
        needs_consent: true,
        message: message.into(),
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
    let restores = intent.restore.is_some()
        || plan.resolved_intent.restore.is_some()
        || plan.resolved_intent.key_restore.is_some();
    if restores || intent.scope.is_some() || plan.steps.is_empty() {
        return None;
    }
    let wanted = &desired.stack.backup.as_ref()?.encrypt_to;
    let is_unchanged = backups_in_force(desired, live).encrypt_to == *wanted;
    if !is_unchanged && plan.resolved_intent.end.is_none() {
        // Without a schedule, no object has the keys, and the whole run uses them.
        return Some(plan.step_that_applies(&desired.names.backup()).unwrap_or(0));
    }
    let deletes_data = |step: &Step| step.costs.iter().any(|cost| matches!(cost, Cost::DataLoss { .. }));
    plan.steps.iter().position(deletes_data)
}

/// Warns if `backup.encrypt_to` has new keys since the last run, because a backup cannot be restored without its
/// private key. Returns `None` if there are no keys, or if the last run's stack file is unknown.
pub fn warning(PlanContext { desired, observed, .. }: PlanContext<'_>) -> Option<Warning> {
    let wanted = &desired.stack.backup.as_ref()?.encrypt_to;
    let before = public_keys_of_last_run(&observed.live)?;
    if wanted.is_empty() || before == *wanted {
        return None;
    }
    Some(if before.is_empty() {
        WarningCode::BackupEncryptionEnabled.warning(format!(
            "backups will be encrypted, and cannot be restored without the private key in {VARIABLE}. \
             Keep a copy of that key outside this Kubernetes cluster"
        ))
    } else {
        WarningCode::BackupKeysChanged.warning(format!(
            "the encryption keys for backups will change. Before you apply, add the new private key to \
             {VARIABLE}, and keep a copy of it outside this Kubernetes cluster. {OLDER_BACKUPS}"
        ))
    })
}

/// Returns `backup.encrypt_to` of the last run, even if that run has failed. Returns `None` if the run's stack file is
/// unknown, as it is in a recording.
fn public_keys_of_last_run(live: &Live) -> Option<Vec<String>> {
    let Some(run) = live.journal.found().and_then(|journal| journal.run.as_ref()) else {
        return Some(Vec::new());
    };
    Some(parse_applied_stack(&run.stack)?.backup.map_or_default(|backup| backup.encrypt_to))
}
