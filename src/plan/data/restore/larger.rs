//! Can a recovery move to larger volumes, where the StorageClass cannot grow the old ones?
//!
//! A new claim needs the name of the old claim. So the old claims are deleted, once their data is saved, and the
//! StatefulSet is recreated with the new size.
//!
//! For example, three members are down because their volumes of 1Gi are full. `--recover` is refused, and advises a
//! `storage.size` of twice that. With the new size, it saves the newest database, deletes the three claims, and
//! restores onto new ones.

use std::collections::BTreeSet;

use crate::{
    plan::{Blocked, Code, model::given::Given},
    value::quantity::Quantity,
    world::{
        observed::{Claim, journal::Restored},
        roster::Known,
        rules::placement::may_grow,
    },
};

/// The ordinals of the members whose claims are smaller than `storage.size` and cannot grow. Empty unless the
/// StatefulSet is to be `recreated`, because only then would new claims be larger.
pub fn too_small(given: Given<'_>, recreated: bool) -> BTreeSet<usize> {
    let is_small = |claim: &Claim| {
        claim.requested < Some(given.desired.stack.storage.size) && !may_grow(&given.observed.live, claim)
    };
    given.ordinals(|known| recreated && known.claim.is_some_and(is_small))
}

/// Whether a restore may also recreate the StatefulSet. Only a recovery from full volumes may, and only if every
/// claim has the wanted size afterwards. A small claim that no node can reach rules that out, because it would be
/// deleted without being read.
pub fn may_recreate(given: Given<'_>) -> bool {
    let (size, small) = (given.desired.stack.storage.size, too_small(given, true));
    let fits = |known: &Known<'_>| {
        small.contains(&known.ordinal) && !known.is_stranded()
            || known.claim.is_none_or(|claim| claim.requested == Some(size))
    };
    // Stopped members have no logs to show that their volumes are full.
    let run = given.observed.live.journal.found().and_then(|journal| journal.unfinished());
    let is_due = run.is_some_and(|run| run.intended.restore.is_some())
        || given.roster.members().any(Known::is_full_for_good);
    given.restore.is_some_and(Restored::is_recovery) && is_due && given.roster.members().all(fits)
}

/// Refuses a recovery that would have to write to a full volume which can neither grow nor is replaced, and advises
/// twice its size.
pub fn still_full(given: Given<'_>, recreated: bool) -> Option<Blocked> {
    given.restore.filter(|restored| restored.is_recovery())?;
    let small = too_small(given, recreated);
    let known =
        given.roster.members().find(|known| known.is_full_for_good() && !small.contains(&known.ordinal))?;
    let larger = Quantity::in_mebibytes(2 * known.claim?.requested?.bytes());
    let reason =
        format!("the volume of {} is full and cannot grow, so nothing can be restored onto it", known.name);
    let help = format!("set `storage.size` to \"{larger}\" or more: `--recover` then moves to new volumes");
    Some(Blocked::because(Code::NoRoom, reason, help).about("storage.size"))
}
