//! Saving the current data before a restore stops the members, and when the snapshot of an
//! interrupted run is enough.

use std::collections::BTreeSet;

use super::{pending, recover::survivors};
use crate::{
    desired::Desired,
    plan::{
        Blocked, Code,
        model::{facts::replicas, given::Given},
    },
    value::member::Role,
    world::{
        observed::{
            Live,
            journal::{Restored, Snapshot, Source},
        },
        roster::Known,
    },
};

/// The members to save before a restore stops them. Without a quorum, none can speak for the others,
/// and none would answer again after a restart. A recovery saves them even if no snapshot is owed.
pub fn to_rescue(given: Given<'_>, source: &Source, is_owed: bool) -> Result<BTreeSet<usize>, Blocked> {
    // A learner refuses to send a snapshot.
    let can_send = |known: &&Known<'_>| known.answer().is_some_and(|status| status.role == Role::Voter);
    match source {
        Source::Survivors if is_rescued(given) => Ok(BTreeSet::new()),
        Source::Survivors => survivors(given),
        _ if !is_owed || given.roster.has_quorum() => Ok(BTreeSet::new()),
        _ => Ok(given.roster.members().filter(can_send).map(|known| known.ordinal).collect()),
    }
}

/// Whether the snapshot of an interrupted restore may be out of date: until the members are stopped,
/// clients can write. A recovery has its own rule, [`is_rescued`].
pub fn saves_again(desired: &Desired, live: &Live) -> bool {
    interrupted(desired, live).is_some_and(|(begun, _)| !begun.is_recovery())
        && !is_scaled_to_zero(desired, live)
}

/// The interrupted run's snapshot, if this plan keeps it in the journal. A recovery restores that
/// snapshot, so it only accepts one that a recovery saved. A run with the same approval keeps its
/// snapshot regardless, until it saves another.
pub fn already_saved(given: Given<'_>) -> Option<&Snapshot> {
    let (desired, live) = (given.desired, &given.observed.live);
    let (begun, saved) = interrupted(desired, live)?;
    let counts =
        if given.restore?.is_recovery() { begun.is_recovery() } else { is_scaled_to_zero(desired, live) };
    counts.then_some(saved)
}

/// Whether an interrupted recovery has saved all there is. It may have stopped the members since, or
/// they may have had a quorum again for a while.
fn is_rescued(given: Given<'_>) -> bool {
    let Given { desired, observed, roster, .. } = given;
    let Some(saved) = already_saved(given).filter(|_| !roster.has_quorum()) else { return false };
    is_scaled_to_zero(desired, &observed.live)
        || match survivors(given) {
            Ok(_) => {
                roster.members().filter_map(Known::answer).all(|status| status.revision <= saved.revision)
            }
            Err(stop) => stop.is(Code::DataGone),
        }
}

/// The restore of an interrupted run and the snapshot that it saved, if this machine has the file.
fn interrupted<'a>(desired: &Desired, live: &'a Live) -> Option<(&'a Restored, &'a Snapshot)> {
    let run = live.journal.found()?.unfinished().filter(|_| live.has_snapshot)?;
    pending(desired, live, &run.intended).zip(run.snapshot.as_ref())
}

fn is_scaled_to_zero(desired: &Desired, live: &Live) -> bool {
    live.object(&desired.names.stateful_set()).map_or(0, replicas) == 0
}
