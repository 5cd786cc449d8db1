//! A recovery onto larger volumes, where the StorageClass cannot grow the old ones.
//!
//! A new claim needs the name of the old one. So the old claims are deleted, once their data is saved.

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

/// The members whose claims are smaller than `storage.size` and cannot grow, if the StatefulSet is to be `recreated`.
pub fn too_small(given: Given<'_>, recreated: bool) -> BTreeSet<usize> {
    let is_small = |claim: &Claim| {
        claim.requested < Some(given.desired.stack.storage.size) && !may_grow(&given.observed.live, claim)
    };
    given.ordinals(|known| recreated && known.claim.is_some_and(is_small))
}

/// Whether this is a recovery after which every claim has the wanted size.
pub fn may_recreate(given: Given<'_>) -> bool {
    let (size, small) = (given.desired.stack.storage.size, too_small(given, true));
    let fits = |known: &Known<'_>| {
        small.contains(&known.ordinal) || known.claim.is_none_or(|claim| claim.requested == Some(size))
    };
    given.restore.is_some_and(Restored::is_recovery) && given.roster.members().all(fits)
}

/// Refuses a recovery that would have to write to a full volume.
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
