//! Finds the backup settings that are in force, and those that a run leaves behind.
//!
//! The live CronJob shows what is in force, whatever has become of the run that applied it. The journal only speaks
//! for a stack without a CronJob, and for the settings that the CronJob does not show.

use jiff::Timestamp;
use serde_json::{Value, json};

use crate::{
    desired::{Desired, install, parse_applied_stack},
    stack::{Backup, Stack},
    value::{
        canonical::sha256,
        object::{is_bucket_server_variable, items},
        retention::{Hold, Policy, StoreRetention, Window},
    },
    world::observed::{
        Journal, Live,
        journal::{BackupRecord, earlier::SETTINGS_BEFORE},
    },
};

/// The backup settings that a run records when it starts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlannedBackups {
    /// The record without the new hold.
    pub record: BackupRecord,
    /// The window of the hold that begins with the run, if the run shortens the retention.
    pub new_hold: Option<Window>,
}

impl PlannedBackups {
    /// Returns the settings after the stack file of `desired` has been applied.
    pub(crate) fn after_applying(desired: &Desired, live: &Live) -> Self {
        let before = backups_in_force(desired, live);
        let backup = desired.stack.backup.as_ref();
        let retention = backup.map(Backup::store_retention);
        let new_hold =
            before.retention.as_ref().and_then(|before| before.window_to_hold(retention.as_ref()?));
        let table = hash_of_table(&desired.stack);
        let keeps_earlier_table = table == before.table || live.failed_backup_test().is_some();
        let record = BackupRecord {
            retention: retention.or(before.retention),
            holds: before.holds,
            encrypt_to: backup.map_or_default(|backup| backup.encrypt_to.clone()),
            earlier_table: if keeps_earlier_table { before.earlier_table } else { before.table },
            table,
        };
        PlannedBackups { record, new_hold }
    }

    /// Whether any existing backup may be kept longer than the stack file says.
    pub(crate) fn has_holds(&self) -> bool {
        self.new_hold.is_some() || !self.record.holds.is_empty()
    }

    /// Returns the record of a run that starts at `now`. Expired holds are only dropped along with a new one, because
    /// dropping them changes the CronJob.
    pub fn record_at(&self, now: Timestamp) -> BackupRecord {
        let mut record = self.record.clone();
        if let Some(window) = self.new_hold {
            record.holds.retain(|hold| hold.window != window && !hold.has_expired(now));
            record.holds.push(Hold { saved_before: now, window });
        }
        record
    }
}

/// Returns the backup settings that are in force now.
pub(crate) fn backups_in_force(desired: &Desired, live: &Live) -> BackupRecord {
    let recorded = live.journal.found().and_then(recorded_backups).unwrap_or_default();
    let running = live.object(&desired.names.backup()).and_then(|job| with_cron_job(&recorded, &job.body));
    running.unwrap_or(recorded)
}

/// Whether the stack file names the store that the Jobs write to. An edit that has not been applied may name another.
pub(crate) fn is_store_in_use(desired: &Desired, live: &Live) -> bool {
    let wanted = desired.stack.backup.as_ref().map(Backup::store_retention);
    wanted
        .zip(backups_in_force(desired, live).retention)
        .is_some_and(|(wanted, used)| wanted.has_same_store(&used))
}

pub(crate) fn hash_of_table(stack: &Stack) -> String {
    sha256(&json!(stack.backup))
}

/// Returns the journal's record. If an earlier release made the last run, derives the record from that run. Returns
/// `None` for a new stack.
fn recorded_backups(journal: &Journal) -> Option<BackupRecord> {
    if journal.backups.is_some() {
        return journal.backups.clone();
    }
    let run = journal.run.as_ref()?;
    let stack = parse_applied_stack(&run.stack);
    let backup = stack.as_ref().and_then(|stack| stack.backup.as_ref());
    let stored = run.unknown.get(SETTINGS_BEFORE).and_then(|json| serde_json::from_value(json.clone()).ok());
    let mut record = stored.unwrap_or_else(|| BackupRecord {
        retention: backup.map(Backup::store_retention),
        encrypt_to: backup.map_or_default(|backup| backup.encrypt_to.clone()),
        ..BackupRecord::default()
    });
    // The stack may have had a `[backup]` before. Its retention is unknown, so assume that it kept everything.
    record.retention.get_or_insert_default();
    record.table = stack.as_ref().map_or_default(hash_of_table);
    Some(record)
}

/// Overrides `recorded` with the settings of a CronJob. Returns `None` if the CronJob's arguments cannot be read.
fn with_cron_job(recorded: &BackupRecord, cron_job: &Value) -> Option<BackupRecord> {
    let containers = items(&cron_job["spec"]["jobTemplate"]["spec"]["template"]["spec"]["containers"]);
    let containers = Vec::from_iter(containers);
    let variables = containers.iter().flat_map(|container| items(&container["env"]));
    let server =
        variables.filter(|variable| variable["name"].as_str().is_some_and(is_bucket_server_variable));
    let arguments = containers.iter().flat_map(|container| items(&container["args"]));
    let arguments: Vec<&str> = arguments.filter_map(Value::as_str).collect();
    let values = |flag: &'static str| {
        arguments.iter().filter_map(move |argument| argument.strip_prefix(flag)).map(str::to_owned)
    };
    let retention = StoreRetention {
        location: values("--bucket=").next()?,
        server: server.filter_map(|variable| variable["value"].as_str()).map(str::to_owned).collect(),
        schedule: cron_job["spec"]["schedule"].as_str().map(str::to_owned),
        policy: Policy::from_arguments(&arguments),
    };
    Some(BackupRecord {
        retention: Some(retention),
        holds: install::holds_in(cron_job).unwrap_or_else(|| recorded.holds.clone()),
        encrypt_to: values("--encrypt-to=").collect(),
        ..recorded.clone()
    })
}
