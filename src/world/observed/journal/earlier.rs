//! Migrates a journal from the formats before 2.0. Those rejected unknown fields, so newer facts were stored around
//! the JSON:
//!
//! | Fact | Place |
//! |---|---|
//! | a run's audit record | the end of its `summary` |
//! | `accounts`, `settings_before` | two more keys of the ConfigMap |
//! | `template_change` | an annotation on the peer Service |
//! | `failed_backup_test` | an annotation on the Lease |
//!
//! One write stores the migrated journal. The annotations are removed afterwards, and are ignored from then on.

use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use super::{Account, Journal};
use crate::world::observed::audit::Audit;

/// The formats before 2.0. A journal without a format has the first.
pub(super) const FORMATS: [&str; 9] = ["1.0", "1.1", "1.2", "1.3", "1.4", "1.5", "1.6", "1.7", "1.8"];

/// The annotation on the peer Service.
pub(crate) const TEMPLATE_ANNOTATION: &str = "etcdctl-stack/template-change";
/// The annotation on the Lease.
pub(crate) const FAILED_TEST_ANNOTATION: &str = "etcdctl-stack/backup-test-failed";

/// The field in which a run of an earlier release kept the backup settings that its stack file had not yet replaced.
pub(crate) const SETTINGS_BEFORE: &str = "settings_before";

/// Separates a summary from its audit record.
const AUDIT_MARKER: &str = "; audit.v1 ";

/// Moves the facts from the ConfigMap's `data`, and from the objects `beside` it, into `journal`. An invalid annotation
/// is ignored, as it was by the releases that wrote these formats.
pub(crate) fn migrate(mut journal: Journal, data: &Value, beside: &[&Value]) -> serde_json::Result<Journal> {
    journal.needs_migration = true;
    if let Some(accounts) = data["accounts.v1"].as_str() {
        journal.accounts = serde_json::from_str(accounts)?;
    }
    journal.accounts.deleted.extend(deleted_users_with_password(&journal));
    if let Some(run) = &mut journal.run {
        run.audit = take_audit(&mut run.summary);
        if let Some(settings) = data["settings_before.v1"].as_str() {
            run.unknown.insert(SETTINGS_BEFORE.to_owned(), serde_json::from_str(settings)?);
        }
    }
    for run in &mut journal.history {
        run.audit = take_audit(&mut run.summary);
    }
    journal.template_change = parse_annotation(beside, TEMPLATE_ANNOTATION).unwrap_or_default();
    journal.failed_backup_test = parse_annotation(beside, FAILED_TEST_ANNOTATION);
    Ok(journal)
}

fn parse_annotation<T: DeserializeOwned>(objects: &[&Value], name: &str) -> Option<T> {
    let text = objects.iter().find_map(|object| object["metadata"]["annotations"][name].as_str())?;
    let mut fields: Map<String, Value> = serde_json::from_str(text).ok()?;
    fields.remove("format");
    serde_json::from_value(fields.into()).ok()
}

/// Returns the deleted users that the journal itself names. Some releases did not write `accounts.v1`, and dropped it.
fn deleted_users_with_password(journal: &Journal) -> Vec<Account> {
    let records = journal.dormant_clusters.values().map(|cluster| &cluster.auth).chain([&journal.auth]);
    records
        .flat_map(|auth| auth.had_password.iter().filter(|name| !auth.users.contains_key(*name)))
        .filter(|name| !journal.auth.users.contains_key(*name))
        .map(|name| Account::User(name.clone()))
        .collect()
}

/// Removes the audit record from the end of a summary. A record that cannot be parsed stays part of the summary.
fn take_audit(summary: &mut String) -> Option<Audit> {
    let parse = |(at, _)| Some((at, serde_json::from_str(&summary[at + AUDIT_MARKER.len()..]).ok()?));
    let (at, audit) = summary.match_indices(AUDIT_MARKER).find_map(parse)?;
    summary.truncate(at);
    Some(audit)
}
