//! Merges the record beside the backups into a restore, so that access which has ended does not return.
//!
//! For example, `api` is removed after the last snapshot, and then the namespace is lost. The record has the serial
//! numbers of its certificates, so the restored members start with those on their revocation list. The record also says
//! that the etcd user `api` was deleted, so the plan deletes that user before it creates the client Service.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde_json::json;

use crate::{
    desired::{Desired, SecretRequest},
    plan::{
        Action, Command, Cost, Draft, Intent, IssueReason, RecordDestination, Recovered, Restore,
        WarningCode, model::facts::is_missing_or_empty,
    },
    value::{
        access::ROOT,
        canonical::sha256,
        certificate::{Serial, Side},
        message::{Message, message},
        object::ObjectKey,
        point::format_utc_seconds,
    },
    world::observed::{
        Journal, Live, SecretFacts,
        journal::{Account, Upload},
        stack_record::Records,
    },
};

/// Returns the backup whose restore has to read the records. A resumed run has merged them before it creates the
/// StatefulSet.
pub fn backup_to_restore<'a>(desired: &Desired, live: &'a Live, intent: &'a Intent) -> Option<&'a str> {
    match &intent.restore {
        Some(Restore::Snapshot { path, .. }) if intent.prefix.is_none() || is_lost(desired, live) => {
            Some(path)
        }
        None if intent.end.is_none() && live.object(&desired.names.stateful_set()).is_none() => {
            intent.unfinished_run(live)?.resolved_intent.restored_backup()
        }
        _ => None,
    }
}

/// Whether the stack is new or lost, so that its namespace knows nothing about earlier access.
pub fn is_lost(desired: &Desired, live: &Live) -> bool {
    let has_cluster = |journal: &Journal| journal.cluster_id.is_some() || journal.clusters() > 1;
    !live.journal.found().is_some_and(has_cluster) && live.object(&desired.names.stateful_set()).is_none()
}

/// Returns why a missing CA is restored instead of generated, if it is.
pub(super) fn reason_to_restore_ca(desired: &Desired, live: &Live, key: &ObjectKey) -> Option<IssueReason> {
    let side = Side::BOTH.into_iter().find(|side| desired.names.ca(*side) == *key)?;
    let (file, keys) = stored_ca(desired, live, side)?;
    Some(IssueReason::Stored { file: file.to_owned(), key_sha256: keys.first()?.clone() })
}

/// Returns the file and the public key hashes of the CA that the plan restores for this side. A CA in the namespace wins.
fn stored_ca<'a>(desired: &Desired, live: &'a Live, side: Side) -> Option<(&'a str, &'a [String])> {
    let key = &ca_to_store(desired, side)?.object.key;
    if !is_missing_or_empty(key, live) || !is_lost(desired, live) {
        return None;
    }
    let newest = live.records.as_ref()?.newest_with_cas()?;
    Some((newest.cas_file.as_deref()?, newest.record.access.cas.as_ref()?.keys.get(&side)?))
}

/// Returns the CA of this side if the stack generates it, and stores it beside the backups.
fn ca_to_store(desired: &Desired, side: Side) -> Option<&SecretRequest> {
    let secret = desired.secret(&desired.names.ca(side))?;
    (desired.stack.stores_cas() && secret.copy_of.is_none()).then_some(secret)
}

/// Returns the public key hashes of the CAs that the client CA's Secret holds, or will hold after this plan.
pub(super) fn signing_cas<'a>(desired: &Desired, live: &'a Live) -> BTreeSet<&'a str> {
    let secrets = desired.names.imported().into_iter().chain([desired.names.client_ca()]);
    let held = secrets.filter_map(|key| live.secrets.get(&key)).flat_map(SecretFacts::ca_keys);
    let stored = stored_ca(desired, live, Side::Client).into_iter().flat_map(|(_, keys)| keys);
    held.chain(stored.map(String::as_str)).collect()
}

/// Like [`signing_cas`], but includes the CAs of `[tls.existing]`.
fn trusted_cas<'a>(desired: &Desired, live: &'a Live) -> BTreeSet<&'a str> {
    let server = live.secrets.get(&desired.names.mounted(Side::Client));
    let bundle = server.into_iter().flat_map(|secret| &secret.trusts).map(|ca| ca.key_sha256.as_str());
    bundle.chain(signing_cas(desired, live)).collect()
}

/// Returns the serial numbers that any install has revoked while it trusted one of this stack's client CAs.
pub(super) fn revoked_serials<'a>(desired: &Desired, live: &'a Live) -> Vec<&'a Serial> {
    let Some(records) = &live.records else { return Vec::new() };
    let cas = trusted_cas(desired, live);
    let serials = records.all().filter(|record| record.knows_any_of(&cas)).flat_map(|record| {
        let revoked = record.certificates.iter().filter(|certificate| certificate.is_revoked);
        revoked.map(|certificate| &certificate.serial).chain(&record.access.revoked)
    });
    serials.collect()
}

/// Returns what the newest record says about accounts that the journal does not mention.
///
/// An account that a run has created counts as deleted until the restore adopts it. The restore only does so if the stack
/// file still lists the account by then.
pub(super) fn recovered_accounts(desired: &Desired, live: &Live) -> Recovered {
    let Some(newest) = live.records.as_ref().and_then(Records::newest) else { return Recovered::default() };
    let accounts = &newest.record.access.accounts;
    let mut mentioned = BTreeSet::new();
    if let Some(journal) = live.journal.found() {
        mentioned.extend(journal.auth.accounts().chain(journal.accounts.deleted.iter().cloned()));
        mentioned.extend(journal.accounts.kept.iter().flatten().cloned());
    }
    let mut deleted = &(&accounts.created | &accounts.deleted) - &mentioned;
    // Without `[auth]`, `root` stays among the deleted accounts. That keeps all of them: see `Journal::deleted_accounts`.
    if desired.stack.auth.is_some() {
        deleted.remove(&Account::User(ROOT.to_owned()));
        deleted.remove(&Account::Role(ROOT.to_owned()));
    }
    Recovered {
        deleted,
        kept: &accounts.kept - &mentioned,
        had_password: accounts.had_password.clone(),
        ..Recovered::default()
    }
}

/// Tells the run what to take over from the records, and where to store its own. Requires consent if a lost stack's
/// record cannot be merged.
pub fn add_to_plan(plan: &mut Draft, desired: &Desired, live: &Live, now: Timestamp) {
    plan.access_update.read_only_store = read_only_store(desired, live);
    if plan.access_update.read_only_store.is_none() && plan.resolved_intent.end.is_none() {
        plan.access_update.destination = Some(destination(desired));
    }
    let Some(records) = &live.records else { return };
    if plan.resolved_intent.restore.is_some() {
        plan.access_update.recovered = recovered_accounts(desired, live);
    }
    if let Some(newest) = records.newest() {
        plan.access_update.recovered.clusters.clone_from(&newest.record.access.clusters);
        plan.access_update.recovered.former_client_cas.clone_from(&newest.record.access.former_client_cas);
    }
    if !is_lost(desired, live) {
        // The journal of an empty replacement knows nothing about the lost cluster.
        let is_known = |id| live.journal.found().is_some_and(|journal| journal.access.clusters.contains(&id));
        if !records.snapshot_cluster.is_none_or(is_known) {
            require_consent(plan, describe_unread(records).into_iter());
        }
        return;
    }
    plan.access_update.recovered.unrecorded_before = unrecorded_before(desired, live, records, now);
    // A restored CA may be due for renewal, or in the middle of a rotation.
    plan.complete &= Side::BOTH.into_iter().all(|side| stored_ca(desired, live, side).is_none());
    if let Some(store) = &plan.access_update.read_only_store {
        plan.warnings.push(WarningCode::StoreOnlyRead.warning(format!(
            "`{store}` holds another stack's backups, so `apply` and `destroy` only read it. To back this stack up, \
             give it a prefix of its own, or set `backup.schedule`"
        )));
    }
    let reasons = [
        describe_unread(records),
        describe_replaced_ca(desired, live, records),
        describe_missing_cas(desired, live, records),
    ];
    require_consent(plan, reasons.into_iter().flatten());
    if records.found.is_empty() && plan.access_update.recovered.unrecorded_before.is_some() {
        plan.warnings.push(WarningCode::SerialNumbersUnknown.warning(
            "there is no record of clients beside this backup, so a client that was removed after the CA was \
             exported can connect again",
        ));
    }
}

/// Returns the time before which some of the clients' certificates may be unknown.
fn unrecorded_before(desired: &Desired, live: &Live, records: &Records, now: Timestamp) -> Option<Timestamp> {
    let cas = trusted_cas(desired, live);
    let related = Vec::from_iter(records.all().filter(|record| record.knows_any_of(&cas)));
    // With a journal, the CA is one that this restore has generated.
    let is_exported = live.object(&desired.names.client_ca()).is_some() && !live.has_stored_journal();
    if related.is_empty() && is_exported {
        return Some(now);
    }
    related.iter().filter_map(|record| record.access.unrecorded_before).max()
}

fn describe_unread(records: &Records) -> Option<Message> {
    (!records.unread.is_empty()).then(|| {
        message!(
            "removed clients and deleted users may get their access back, because the stack's record cannot be \
             read: {why}",
            why = Message::join(records.unread.iter().cloned(), "; ")
        )
    })
}

/// Says so if the stack would trust a client CA that it had replaced, for example from an old export.
fn describe_replaced_ca(desired: &Desired, live: &Live, records: &Records) -> Option<Message> {
    let cas = trusted_cas(desired, live);
    let former = &records.newest()?.record.access.former_client_cas;
    former.iter().any(|key| cas.contains(key.as_str())).then(|| {
        format!(
            "the stack had replaced the client CA in `{}`, so certificates that ended with that CA will work again. \
             To avoid that, provide the newer CA, or delete the Secret",
            desired.names.imported().unwrap_or_else(|| desired.names.client_ca())
        )
        .into()
    })
}

/// Says so if the record names CAs that are not in the store, so that the plan creates new ones.
fn describe_missing_cas(desired: &Desired, live: &Live, records: &Records) -> Option<Message> {
    let is_missing = records.newest_with_cas()?.cas_file.is_none();
    (is_missing && desired.stack.stores_cas() && is_missing_or_empty(&desired.names.client_ca(), live)).then(|| {
        "the file with the stack's CAs is missing from the backups, so every client will need a new certificate".into()
    })
}

fn require_consent(plan: &mut Draft, reasons: impl Iterator<Item = Message>) {
    let restores = |action: &Action| matches!(action, Action::Restore { .. } | Action::RestoreKeys { .. });
    let Some(step) = plan.steps.iter_mut().find(|step| step.actions.iter().any(restores)) else { return };
    for reason in reasons {
        plan.warnings.push(WarningCode::RemovedAccessMayReturn.warning(reason));
        if !step.costs.contains(&Cost::Rollback) {
            step.costs.push(Cost::Rollback);
        }
    }
}

/// Returns the backup location, if the stack only has it in order to restore another stack's backups.
fn read_only_store(desired: &Desired, live: &Live) -> Option<String> {
    let store = desired
        .stack
        .backup
        .as_ref()
        .filter(|backup| backup.schedule.is_none() && !backup.include_cas)?
        .bucket
        .to_string();
    let is_recorded =
        live.journal.found().is_some_and(|journal| journal.read_only_store.as_ref() == Some(&store));
    (is_recorded || live.records.as_ref().is_some_and(|records| records.shares_store)).then_some(store)
}

fn destination(desired: &Desired) -> RecordDestination {
    let store =
        desired.stack.backup.as_ref().map(|backup| {
            sha256(&json!([backup.bucket, backup.endpoint, backup.account, backup.encrypt_to]))
        });
    let generated = |side: Side| Some((side, ca_to_store(desired, side)?.request.subject.clone()));
    RecordDestination { store, cas: Side::BOTH.into_iter().filter_map(generated).collect() }
}

/// Says that the last run could not store the record, unless a scheduled backup has done so since. Only a run can store
/// the CAs.
pub fn describe_missing_record(upload: &Upload, last_backup: Option<Timestamp>) -> Option<Message> {
    let Upload::Failed { at, why, lacks_cas } = upload else { return None };
    (*lacks_cas || last_backup < Some(*at)).then(|| {
        message!(
            "the backups lack the stack's record{cas}, so a recovery could let removed clients back in. Storing it \
             failed on {at}: {why}. Run {apply} to try again",
            cas = if *lacks_cas { " and its CAs" } else { "" },
            at = format_utc_seconds(*at),
            why = why.trim_end_matches('.'),
            apply = Command::plain_apply()
        )
    })
}
