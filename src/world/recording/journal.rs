//! The part of the journal that the next plan depends on. A recording omits the user and host of finished runs.

use jiff::Timestamp;
use serde::{Deserialize, Deserializer, Serialize, de::Error as _};
use serde_json::Value;

use crate::{
    value::key_restore::{KeyRestore, Origin},
    world::observed::{
        Journal, ResolvedIntent,
        journal::{Ending, RestoreSource, Restored, RunRecord, Snapshot, UnknownFields, earlier},
    },
};

/// The journal, without its history.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Past {
    /// The last run, if it finished its plan.
    finished: Option<Finished>,
    /// The last run, if it did not finish its plan.
    unfinished: Option<RunRecord>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    needs_migration: bool,
    /// The rest of the journal.
    #[serde(flatten, deserialize_with = "without_unknown_fields")]
    rest: Journal,
}

/// A recording has no list of required features, so a field that this version does not know may matter to a plan.
fn without_unknown_fields<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Journal, D::Error> {
    let journal = Journal::deserialize(deserializer)?;
    match journal.unknown.keys().next() {
        Some(field) => Err(D::Error::custom(format!("unknown field `{field}`"))),
        None => Ok(journal),
    }
}

/// What a recording keeps of a finished run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Finished {
    at: Timestamp,
    end: Option<Ending>,
    /// The snapshot saved by `destroy`. It stays current until the next write to etcd.
    snapshot: Option<Snapshot>,
}

impl Past {
    /// Extracts the part of the journal to record. The last run's snapshot is only included if `has_snapshot` says that
    /// the file is on this machine.
    pub fn of(journal: &Journal, has_snapshot: bool) -> Past {
        let (finished, unfinished) = match journal.run.clone() {
            Some(RunRecord { finished_at: Some(at), resolved_intent, snapshot, .. }) => {
                let end = resolved_intent.end;
                let keeps_snapshot = has_snapshot && end == Some(Ending::Destroy);
                let snapshot = if keeps_snapshot { snapshot.map(strip_snapshot_directory) } else { None };
                (Some(Finished { at, end, snapshot }), None)
            }
            Some(run) => {
                let snapshot = if has_snapshot { run.snapshot.map(strip_snapshot_directory) } else { None };
                let resolved_intent = strip_source_directories(run.resolved_intent);
                let stack = String::new();
                (
                    None,
                    Some(RunRecord {
                        snapshot,
                        stack,
                        audit: None,
                        pipeline: Default::default(),
                        unknown: UnknownFields::new(),
                        resolved_intent,
                        ..run
                    }),
                )
            }
            None => (None, None),
        };
        let rest = Journal {
            run: None,
            history: Vec::new(),
            failed_backup_test: None,
            unknown: UnknownFields::new(),
            needs_migration: false,
            ..journal.clone()
        };
        Past { finished, unfinished, needs_migration: journal.needs_migration, rest }
    }

    /// Migrates a journal that an earlier release has recorded. `beside` holds the recorded objects.
    pub fn migrate(&mut self, beside: &[&Value]) -> serde_json::Result<()> {
        *self = Past::of(&earlier::migrate(self.journal(), &Value::Null, beside)?, true);
        Ok(())
    }

    /// Returns when the last run finished its plan, if it did.
    pub fn finished_at(&self) -> Option<Timestamp> {
        self.finished.as_ref().map(|run| run.at)
    }

    /// Rebuilds the journal from the recorded fields.
    pub fn journal(&self) -> Journal {
        let Past { finished, unfinished, needs_migration, rest } = self.clone();
        Journal { run: unfinished.or_else(|| finished.map(rebuild_finished_run)), needs_migration, ..rest }
    }
}

/// Reduces the path to a file name, because the directory only exists on the machine that saved the snapshot.
fn strip_snapshot_directory(snapshot: Snapshot) -> Snapshot {
    Snapshot { path: file_name(&snapshot.path), ..snapshot }
}

fn file_name(path: &str) -> String {
    path.rsplit('/').next().unwrap_or_default().to_owned()
}

fn strip_source_directories(mut resolved_intent: ResolvedIntent) -> ResolvedIntent {
    if let Some(Restored { source: RestoreSource::Snapshot { path, .. }, .. }) = &mut resolved_intent.restore
    {
        *path = file_name(path);
    }
    if let Some(KeyRestore { origin: Origin::Snapshot { path, .. }, .. }) = &mut resolved_intent.key_restore {
        *path = file_name(path);
    }
    resolved_intent
}

fn rebuild_finished_run(Finished { at, end, snapshot }: Finished) -> RunRecord {
    let resolved_intent = ResolvedIntent { end, ..ResolvedIntent::default() };
    RunRecord { finished_at: Some(at), resolved_intent, snapshot, ..RunRecord::started(at) }
}
