//! Looks for the snapshots that a plan relies on, or advises.

use std::path::Path;

use crate::{
    backup::{
        keys::{self, Purpose, Sources},
        log::timeline::{Timeline, shortest},
        store::{self, Store},
    },
    stack::Stack,
    value::{
        point::Point,
        put_back::{KeyChanges, NotCompared, PutBack},
    },
    world::observed::{
        KnownSnapshot, Live, Snapshots,
        journal::{Ending, Run},
    },
};

/// The snapshots in the folder and in the stack's bucket, and the ends of its change log.
pub async fn find(stack: &Stack, folder: Option<&Path>) -> Snapshots {
    let folder = folder.map(|folder| Store::in_folder(stack, folder.to_owned()));
    let mut all = Snapshots::default();
    for store in folder.into_iter().chain(Store::in_bucket(stack)) {
        let place = store.place().to_string();
        match Box::pin(store.list_in_passing()).await {
            Ok((kept, timelines)) => {
                all.found.extend(timelines.iter().filter_map(|one| end_of(one, &timelines)));
                all.found.extend(kept.into_iter().filter(|one| one.unreadable.is_none()).filter_map(|one| {
                    Some(KnownSnapshot {
                        path: one.path.display().to_string(),
                        cluster_id: one.cluster_id.parse().ok()?,
                        revision: one.revision,
                        saved_at: one.saved_at,
                        bytes: one.bytes,
                    })
                }));
                all.places.push(place);
            }
            Err(why) => all.unread = Some(format!("`{place}` was not searched for snapshots: {why}")),
        }
    }
    all
}

/// The end of a change log can be restored like a snapshot.
fn end_of(timeline: &Timeline, all: &[Timeline]) -> Option<KnownSnapshot> {
    let ((revision, saved_at), bytes) = (timeline.end(), timeline.bases.first()?.bytes);
    let (path, cluster_id) = (shortest(all, timeline, Point::End), timeline.name.cluster_id);
    Some(KnownSnapshot { path, cluster_id, revision, saved_at, bytes })
}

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
