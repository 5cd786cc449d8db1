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

/// How the keys differ from those that are put back, or from those of a whole restore.
pub async fn compare(
    (asked, is_whole): (PutBack, bool),
    sources: Sources<'_>,
) -> Result<KeyChanges, NotCompared> {
    if asked.cluster_id.is_some() && sources.member.is_none() {
        return Err(NotCompared::NoAnswer("no voter answers".to_owned()));
    }
    let purpose = if is_whole { Purpose::WholeRestore } else { Purpose::Plan };
    Ok(Box::pin(keys::compare(&asked, sources, purpose)).await?.0)
}

/// Whether the snapshot that the plan may rely on is still there: a CI runner that is gone took
/// its files with it.
pub async fn has_saved(live: &Live, stack: &Stack) -> bool {
    let run = live.journal.found().and_then(|journal| journal.run.as_ref());
    let counts = |run: &&Run| run.finished_at.is_none() || run.intended.end == Some(Ending::Destroy);
    let Some(saved) = run.filter(counts).and_then(|run| run.snapshot.clone()) else { return false };
    Box::pin(store::is_there(&saved.path, &saved.sha256, stack)).await
}
