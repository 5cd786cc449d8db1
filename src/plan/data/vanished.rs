//! A stack that does not exist, but did: its snapshots are all that tells.

use crate::{
    desired::Desired,
    plan::{
        Command,
        model::{facts::recorded_cluster, given::Given},
    },
    world::observed::{KnownSnapshot, Live, Lookup},
};

/// The snapshot that would bring it back.
pub fn snapshot<'a>(desired: &Desired, live: &'a Live) -> Option<&'a KnownSnapshot> {
    live.snapshots.to_restore(None).filter(|_| is_absent(desired, live))
}

fn is_absent(desired: &Desired, live: &Live) -> bool {
    let has_begun = live.journal.found().and_then(|journal| journal.founding.as_ref()).is_some();
    live.objects.get(&desired.names.stateful_set()).is_some_and(Lookup::is_absent)
        && live.shows_what_is_left()
        && !has_begun
        && matches!(recorded_cluster(desired, live), Ok(None))
}

/// Warns that clients would find a healthy cluster without their keys.
pub fn warning(given: Given<'_>) -> Option<String> {
    let (desired, live) = (given.desired, &given.observed.live);
    if given.restore.is_some() || given.intended.put_back.is_some() || !is_absent(desired, live) {
        return None;
    }
    let found = snapshot(desired, live).map(|newest| {
        format!(
            "this plan creates an EMPTY cluster, but there are snapshots of an earlier one; the newest has \
             {newest}. To get that data back, use {}",
            Command::restore(&newest.path)
        )
    });
    let unread =
        live.snapshots.unread.as_ref().map(|unread| format!("If this stack existed before: {unread}"));
    match (found, unread) {
        (Some(found), Some(unread)) => Some(format!("{found}. {unread}")),
        (None, Some(unread)) => Some(format!("this plan creates an empty cluster. {unread}")),
        (found, None) => found,
    }
}
