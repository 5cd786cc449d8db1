//! Reads the snapshots that a plan relies on.

use crate::{
    backup::{
        keys::{self, Purpose, Sources},
        store,
    },
    stack::Stack,
    value::put_back::{KeyChanges, NotCompared, PutBack},
    world::observed::{
        Live,
        journal::{Ending, Run},
    },
};

/// Compares the live keys with those that a partial or full restore would write.
pub async fn compare_restored_keys(
    (asked, is_whole): (PutBack, bool),
    sources: Sources<'_>,
) -> Result<KeyChanges, NotCompared> {
    if asked.cluster_id.is_some() && sources.member.is_none() {
        return Err(NotCompared::NoAnswer("no voter answers".to_owned()));
    }
    let purpose = if is_whole { Purpose::WholeRestore } else { Purpose::Plan };
    Ok(Box::pin(keys::compare(&asked, sources, purpose)).await?.0)
}

/// Returns true if the last run's snapshot still exists. Only an unfinished run or a `destroy` counts. A snapshot can
/// disappear, for example if it was saved on a CI runner that has since been deleted.
pub async fn saved_snapshot_exists(live: &Live, stack: &Stack) -> bool {
    let run = live.journal.found().and_then(|journal| journal.run.as_ref());
    let counts = |run: &&Run| run.finished_at.is_none() || run.intended.end == Some(Ending::Destroy);
    let Some(saved) = run.filter(counts).and_then(|run| run.snapshot.clone()) else { return false };
    Box::pin(store::is_there(&saved.path, &saved.sha256, stack)).await
}
