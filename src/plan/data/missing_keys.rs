//! Detects a new cluster that has not received all of its restored keys yet.
//!
//! To restore a cluster without volumes, a run starts the first member, writes the snapshot's keys, and then creates
//! the client Service. Until the keys are written, both the journal and an annotation on the peer Service record that
//! they are missing. The annotation is needed because the journal can be deleted, or overwritten by another run.

use crate::{
    desired::{Desired, MISSING_KEYS},
    plan::{Command, Warning, WarningCode},
    value::{key_restore::KeyRestore, message::message},
    world::observed::{Journal, Live, ResolvedIntent},
};

/// If a snapshot's keys might still be missing, returns the `--restore` argument for that snapshot. Returns `None`
/// once the client Service exists.
pub fn snapshot_argument(desired: &Desired, live: &Live) -> Option<String> {
    if live.object(&desired.names.client_service()).is_some() {
        return None;
    }
    snapshot_from_annotation(desired, live)
        .map(str::to_owned)
        .or_else(|| Some(unfinished_key_restore(live)?.origin.argument_and_identity().0))
}

fn snapshot_from_annotation<'a>(desired: &Desired, live: &'a Live) -> Option<&'a str> {
    live.object(&desired.names.peer_service())?.annotation(MISSING_KEYS)
}

fn unfinished_key_restore(live: &Live) -> Option<&KeyRestore> {
    live.journal.found().and_then(Journal::keys_to_restore_into_new_cluster)
}

/// Returns the command that restores the missing keys, or `None` if none are missing or `resolved_intent` restores
/// them.
pub fn command(desired: &Desired, live: &Live, resolved_intent: &ResolvedIntent) -> Option<Command> {
    let origin = snapshot_argument(desired, live)?;
    // The annotation always refers to a whole snapshot, so resuming a `--prefix` run would leave keys missing.
    let unfinished = unfinished_key_restore(live)
        .filter(|keys| keys.prefix.0.is_empty() || snapshot_from_annotation(desired, live).is_none());
    let restores_missing_keys = |keys: &KeyRestore| match unfinished {
        Some(unfinished) => {
            keys.origin.argument_and_identity().1 == unfinished.origin.argument_and_identity().1
                && unfinished.prefix.0.starts_with(&keys.prefix.0)
        }
        None => keys.origin.argument_and_identity().0 == origin && keys.prefix.0.is_empty(),
    };
    if resolved_intent.restore.is_some()
        || resolved_intent.key_restore.as_ref().is_some_and(restores_missing_keys)
    {
        return None;
    }
    Some(if unfinished.is_some() { Command::plain_apply() } else { Command::restore(&origin) })
}

/// Warns if a plan lets clients connect without first restoring the missing keys.
pub fn warning(desired: &Desired, live: &Live, resolved_intent: &ResolvedIntent) -> Option<Warning> {
    Some(WarningCode::KeyRestoreUnfinished.warning(message!(
        "this plan lets clients into a new cluster that may be missing keys from {snapshot}, because the \
         restore was interrupted. To restore those keys first, run {restore}",
        snapshot = snapshot_argument(desired, live)?,
        restore = command(desired, live, resolved_intent)?,
    )))
}
