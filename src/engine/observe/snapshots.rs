//! Reads the snapshots that a plan relies on.

use std::path::Path;

use crate::{
    backup::{
        keys::{self, Purpose, Sources},
        record,
        store::{self, Location, Store, search},
    },
    clients::kubernetes::Reader,
    desired::Desired,
    plan::{Intent, recovery},
    stack::Stack,
    value::key_restore::{KeyChanges, KeyRestore, NotCompared},
    world::observed::{
        Effort, Fetched, Live, Lookup, Snapshots,
        journal::{Ending, RunRecord},
        stack_record::Records,
    },
};

/// Where a plan finds the stack's backups.
#[derive(Default)]
pub struct Backups<'a> {
    /// Where this machine keeps snapshots.
    pub snapshot_dir: Option<&'a Path>,
    /// The backups in the bucket, if the command has already listed them.
    pub in_bucket: Option<Snapshots>,
}

impl Backups<'_> {
    /// Lists the backups on this machine and in the bucket. A backup PVC that does not exist has none.
    pub(super) async fn list(&self, live: &Live, stack: &Stack, effort: Effort) -> Snapshots {
        let in_bucket = match &self.in_bucket {
            _ if live.backup_pvc == Fetched::Absent => {
                Snapshots { effort: Some(Effort::Thorough), ..Snapshots::default() }
            }
            Some(listed) => Snapshots { effort: Some(Effort::Thorough), ..listed.clone() },
            None => Box::pin(search::in_bucket(stack, effort)).await,
        };
        Box::pin(search::with_local_snapshots(in_bucket, stack, self.snapshot_dir)).await
    }

    /// Reads the records beside the snapshot that is to be restored. For a lost stack, also reads those in the stack's
    /// own stores. Returns `None` if a command that restores nothing has no way to read the bucket.
    pub(super) async fn read_records(
        &self,
        reader: &Reader,
        desired: &Desired,
        live: &Live,
        intent: &Intent,
    ) -> Option<Records> {
        let stack = &desired.stack;
        let snapshot = recovery::backup_to_restore(desired, live, intent)?;
        let is_lost = recovery::is_lost(desired, live);
        let original = intent.copied_from.as_deref().unwrap_or(snapshot);
        let mut stores = Vec::new();
        if !record::is_of_another_stack(original, stack) {
            stores.extend(Location::named(original).map(|location| record::store_of(&location, stack)));
        }
        if is_lost {
            stores.extend(self.snapshot_dir.map(|dir| Store::in_dir(stack, dir.to_owned())));
            stores.extend(Store::in_bucket(stack).filter(|_| live.backup_pvc != Fetched::Absent));
        }
        if intent.restore.is_none() && !store::pod::is_allowed() && !stores.iter().all(Store::has_credentials)
        {
            return None;
        }
        let records = record::read(stores, snapshot, &record::private_keys(reader, stack).await).await;
        let shares_store = is_lost && record::is_shared_store(original, stack).await;
        Some(Records { shares_store, ..records })
    }
}

/// Compares the live keys with those that a partial or full restore would write.
pub async fn compare_restored_keys(
    (asked, is_whole): (KeyRestore, bool),
    sources: Sources<'_>,
) -> Result<KeyChanges, NotCompared> {
    if asked.cluster_id.is_some() && sources.member.is_none() {
        return Err(NotCompared::NoResponse("no voter answers".to_owned()));
    }
    let purpose = if is_whole { Purpose::WholeRestore } else { Purpose::Plan };
    Ok(Box::pin(keys::compare(&asked, sources, purpose)).await?.0)
}

/// Looks for the last run's snapshot. Only an unfinished run or a `destroy` counts. A snapshot can disappear, for example
/// if it was saved on a CI runner that has since been deleted.
pub async fn look_for_saved_snapshot(
    live: &Live,
    stack: &Stack,
    intent: &Intent,
    effort: Effort,
) -> Lookup<()> {
    let run = live.journal.found().and_then(|journal| journal.run.as_ref());
    let counts =
        |run: &&RunRecord| run.finished_at.is_none() || run.resolved_intent.end == Some(Ending::Destroy);
    let Some(saved) = run.filter(counts).and_then(|run| run.snapshot.clone()) else { return Lookup::Absent };
    let found = Box::pin(store::look_for(&saved.path, &saved.sha256, stack, effort)).await;
    // The run that follows may need the backup PVC on another node, or delete the namespace.
    if effort == Effort::Thorough || intent.end.is_some() {
        store::pod::end().await;
    }
    found
}
