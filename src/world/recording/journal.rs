//! The part of the journal that the next plan depends on. A recording omits the user and host of finished runs.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::{
    value::{
        key_restore::{KeyRestore, Origin},
        member::{DataPlace, Id},
        source::Moving,
    },
    world::observed::{
        DormantCluster, Inventory, Journal, ResolvedIntent,
        guard::GuardRecord,
        journal::{
            AccountRecord, AuthRecord, BootstrapRecord, Ending, RecordedMember, RestoreSource, Restored,
            RunRecord, Snapshot, UnknownFields, earlier,
        },
        template_record::TemplateRecord,
    },
};

/// The journal, without its history.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Past {
    /// The last run, if it finished its plan.
    finished: Option<Finished>,
    /// The last run, if it did not finish its plan.
    unfinished: Option<RunRecord>,
    #[serde(rename = "founding")]
    bootstrap: Option<BootstrapRecord>,
    cluster_id: Option<Id>,
    version: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    from_version: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    place: Option<DataPlace>,
    members: BTreeMap<String, RecordedMember>,
    inventory: Inventory,
    #[serde(default, skip_serializing_if = "AuthRecord::is_empty")]
    auth: AuthRecord,
    #[serde(default, skip_serializing_if = "AccountRecord::is_empty")]
    accounts: AccountRecord,
    #[serde(rename = "folder", default, skip_serializing_if = "Option::is_none")]
    data_dir: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    before: Option<String>,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    left: BTreeSet<String>,
    #[serde(rename = "set_aside", default, skip_serializing_if = "BTreeMap::is_empty")]
    dormant_clusters: BTreeMap<String, DormantCluster>,
    #[serde(default, skip_serializing_if = "GuardRecord::is_empty")]
    guard: GuardRecord,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    moving: Option<Moving>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    expect_required_since: Option<Timestamp>,
    #[serde(default, skip_serializing_if = "TemplateRecord::is_empty")]
    template_change: TemplateRecord,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    needs_migration: bool,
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
        // No `..` here, so that adding a journal field forces a decision on whether to record it.
        let Journal {
            run,
            history: _,
            bootstrap,
            cluster_id,
            version,
            from_version,
            place,
            members,
            inventory,
            auth,
            accounts,
            data_dir,
            before,
            left,
            dormant_clusters,
            guard,
            moving,
            expect_required_since,
            template_change,
            failed_backup_test: _,
            unknown: _,
            needs_migration,
        } = journal.clone();
        let (finished, unfinished) = match run {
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
                        settings_before: None,
                        audit: None,
                        unknown: UnknownFields::new(),
                        resolved_intent,
                        ..run
                    }),
                )
            }
            None => (None, None),
        };
        Past {
            finished,
            unfinished,
            bootstrap,
            cluster_id,
            version,
            from_version,
            place,
            members,
            inventory,
            auth,
            accounts,
            data_dir,
            before,
            left,
            dormant_clusters,
            guard,
            moving,
            expect_required_since,
            template_change,
            needs_migration,
        }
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
        let past = self.clone();
        Journal {
            run: past.unfinished.or_else(|| past.finished.map(rebuild_finished_run)),
            bootstrap: past.bootstrap,
            cluster_id: past.cluster_id,
            version: past.version,
            from_version: past.from_version,
            place: past.place,
            members: past.members,
            inventory: past.inventory,
            auth: past.auth,
            accounts: past.accounts,
            data_dir: past.data_dir,
            before: past.before,
            left: past.left,
            dormant_clusters: past.dormant_clusters,
            guard: past.guard,
            moving: past.moving,
            expect_required_since: past.expect_required_since,
            template_change: past.template_change,
            needs_migration: past.needs_migration,
            ..Journal::default()
        }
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
