//! Keeps the journal's part of the stack's record current, and stores the record beside the backups.
//!
//! A run stores the record at its end. But it may be killed before its end, and the namespace lost after that. So it also
//! stores the record before it puts new revocations on the list, and after it has deleted a user or role.

use serde_json::json;

use super::{Failure, Halt, Run, World};
use crate::{
    plan::{Action, Plan, RecordDestination, Step, recovery::describe_missing_record},
    report::Event,
    value::{access::Change, canonical::sha256, certificate::Side},
    world::observed::{
        Journal, SecretFacts,
        journal::{Access, StoredCas, Upload},
        stack_record::StackRecord,
    },
};

/// Adds what a plan knows about access to the journal.
pub(super) fn merge_access(journal: &mut Journal, plan: &Plan) {
    let update = &plan.access_update;
    let recovered = &update.recovered;
    journal.accounts.kept.clone_from(&plan.kept_accounts);
    if !recovered.kept.is_empty() {
        journal.accounts.kept.get_or_insert_default().extend(recovered.kept.iter().cloned());
    }
    journal.accounts.deleted.extend(recovered.deleted.iter().cloned());
    if let Some(adopted) = &plan.adopted_accounts {
        journal.auth.clone_from(adopted);
        journal.accounts.deleted = &journal.accounts.deleted - &adopted.accounts().collect();
    }
    journal.auth.had_password.extend(recovered.had_password.iter().cloned());
    journal.undecided_accounts.clone_from(&update.undecided_accounts);
    journal.read_only_store.clone_from(&update.read_only_store);
    journal.access.revoked.extend(update.revoked.iter().cloned());
    journal.access.clusters.extend(&recovered.clusters);
    journal.access.former_client_cas.extend(recovered.former_client_cas.iter().cloned());
    journal.access.unrecorded_before = journal.access.unrecorded_before.max(recovered.unrecorded_before);
}

/// Whether the record has to be stored right after this step. A restore does not wait for that, because a repetition of
/// the restore would delete the same accounts.
pub(super) fn deletes_accounts(step: &Step, plan: &Plan) -> bool {
    let deletes = |action: &Action| {
        matches!(
            action,
            Action::ChangeAuth { change: Change::DeleteUser { .. } | Change::DeleteRole { .. }, .. }
        )
    };
    plan.resolved_intent.restore.is_none() && step.actions.iter().any(deletes)
}

impl<W: World> Run<'_, W> {
    /// Stores the record unless it is already there. If the store cannot be reached, the run goes on, and does not try
    /// again.
    pub(super) async fn store_record(&mut self, plan: &Plan) -> Result<(), Halt> {
        let Some(destination) = &plan.access_update.destination else { return Ok(()) };
        let before = self.journal.clone();
        let mut record = self.read_record(destination).await?;
        // Backup pods store the journal's copy, which must not name CAs that have not reached the store.
        self.journal.access = Access { cas: before.access.cas.clone(), ..record.access.clone() };
        record.access.changed_at = Default::default();
        let done = Upload::Done(sha256(&json!([record, destination.store])));
        if record.is_empty() {
            self.journal.access.cas = None;
            self.journal.record_upload = None;
        } else if self.journal.record_upload.as_ref() != Some(&done) {
            self.journal.access.mark_changed(self.world.now());
            record.access.changed_at = self.journal.access.changed_at;
            if !self.has_failed_to_store_record {
                self.journal.record_upload = self.upload_record(&record, destination, done).await?;
            }
        }
        if self.journal == before { Ok(()) } else { self.write_journal().await }
    }

    /// Returns what the journal is to say about the upload. Without a backup location, a failure is not reported.
    async fn upload_record(
        &mut self,
        record: &StackRecord,
        destination: &RecordDestination,
        done: Upload,
    ) -> Result<Option<Upload>, Halt> {
        let why = match self.world.store_record(record).await {
            Ok(()) => {
                self.journal.access.cas.clone_from(&record.access.cas);
                return Ok(Some(done));
            }
            Err(lost @ Failure::LockLost(_)) => return Err(lost.into()),
            Err(_) if destination.store.is_none() => return Ok(None),
            Err(failure) => failure.to_string(),
        };
        self.has_failed_to_store_record = true;
        let lacks_cas = record.access.cas.is_some() && record.access.cas != self.journal.access.cas;
        let failed = Upload::Failed { at: self.world.now(), why, lacks_cas };
        if let Some(text) = describe_missing_record(&failed, None) {
            (self.events)(Event::Warning { code: "apply::record_not_stored".to_owned(), text });
        }
        Ok(Some(failed))
    }

    /// Puts the record together from the journal and the Secrets.
    async fn read_record(&mut self, destination: &RecordDestination) -> Result<StackRecord, Halt> {
        self.journal.update_access(self.world.now());
        let mut access = Access { cas: self.describe_cas(destination).await?, ..self.journal.access.clone() };
        if let Some(server) = self.read_secret_facts(&self.names.mounted(Side::Client)).await? {
            access.trust(server.trusts.into_iter().map(|ca| ca.key_sha256).collect());
        }
        let is_generated = self.names.existing.client.is_none()
            || self.journal.inventory.keys().any(|key| *key == self.names.client_ca());
        let ca = if is_generated { self.read_secret_facts(&self.names.client_ca()).await? } else { None };
        let clients = ca.as_ref().and_then(SecretFacts::client_record).cloned().unwrap_or_default();
        access.revoked.extend(clients.revoked().map(|certificate| certificate.serial.clone()));
        Ok(StackRecord { access, certificates: clients.certificates })
    }

    /// Identifies the CAs that go beside the record, or returns `None` if none do. The guard changes no CA.
    async fn describe_cas(&mut self, destination: &RecordDestination) -> Result<Option<StoredCas>, Halt> {
        if self.is_repair {
            return Ok(self.journal.access.cas.clone());
        }
        let mut cas = StoredCas { hash: String::new(), keys: Default::default() };
        let mut certificates = Vec::new();
        for (side, name) in &destination.cas {
            let Some(secret) = self.read_secret_facts(&self.names.ca(*side)).await? else { continue };
            if secret.certificate.iter().flatten().any(|facts| facts.subject.starts_with(name)) {
                cas.keys.insert(*side, secret.ca_keys().map(str::to_owned).collect());
                certificates.extend(secret.trusts.into_iter().chain(secret.next).map(|ca| ca.sha256));
            }
        }
        cas.hash = sha256(&json!([certificates, destination.store]));
        Ok((!cas.keys.is_empty()).then_some(cas))
    }
}
