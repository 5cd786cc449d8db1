//! May the guard make this repair again? A fault that keeps coming back needs a person, not another repair.
//!
//! The journal *counts* the repairs that were begun in the last day. A repair that would exceed its limit opens its
//! *breaker*, which stops that repair until a person runs `guard resume`. A repair that merely comes too soon after
//! the last attempt waits.
//!
//! For example, `space` has defragmented the databases at 08:00, and they are full again at 08:30. The guard waits
//! until 09:00, because it defragments at most once an hour. After further repairs at 09:00 and 11:00, a fourth
//! need at 14:00 opens the breaker, because the limit is three a day.

use jiff::{SignedDuration, Timestamp};

use super::{
    GuardContext,
    proofs::{Need, wait_of},
};
use crate::{
    value::repair::Repair,
    world::observed::guard::{Counted, DAY, FAILURES},
};

const HOUR: SignedDuration = SignedDuration::from_hours(1);

/// The time between attempts at a repair that keeps failing and has no breaker.
const SLOWED: SignedDuration = SignedDuration::from_mins(5);

/// How often databases are defragmented in a day, and replicas set back in an hour.
const OFTEN: usize = 3;

/// Why a repair is not made.
pub enum Limited {
    /// The repair's breaker is open.
    Stopped,
    /// The repair has reached a limit, so its breaker has to be opened, with this reason.
    UsedUp(String),
    /// The last attempt was too recent. The repair waits until this time, for this reason.
    Until(Timestamp, String),
}

/// The entry that repairing a need adds to the journal's counters. `None` if no limit counts the need, or if an
/// earlier attempt has counted it, so that trying again uses up no limit.
///
/// An earlier attempt is recognised by the need's identity. For a need without an identity, it is the unfinished
/// run, if that run has the same repair.
pub fn counted(context: GuardContext<'_>, need: &Need) -> Option<Counted> {
    let Need { repair, subject, identity, .. } = need;
    let is_same_repair = |earlier: &Counted| earlier.repair == *repair && earlier.identity == *identity;
    let is_new = match identity.as_str() {
        _ if need.is_free => false,
        "" => context.journal.unfinished().is_none_or(|run| !run.intended.repairs.contains_key(repair)),
        _ => !context.journal.guard.within(DAY, context.now).any(is_same_repair),
    };
    is_new.then(|| Counted {
        repair: *repair,
        at: context.now,
        subject: subject.clone(),
        identity: identity.clone(),
    })
}

/// Which limit keeps the guard from making `repair` for these needs now; `None` if no limit does. Without needs,
/// the question is whether an unfinished repair may resume, which only an open breaker or a recent failure
/// prevents.
pub fn limited(context: GuardContext<'_>, repair: Repair, needs: &[&Need]) -> Option<Limited> {
    let GuardContext { journal, now, .. } = context;
    if journal.guard.breakers.contains_key(&repair) {
        return Some(Limited::Stopped);
    }
    let new: Vec<Counted> = needs.iter().filter_map(|need| counted(context, need)).collect();
    let wait_after = |last: Timestamp, time: SignedDuration, why: &str| {
        let until = last.saturating_add(time).ok().filter(|until| *until > now)?;
        Some(Limited::Until(until, format!("{why}; it waits until {}", until.strftime("%H:%M:%S UTC"))))
    };
    let after_failure = || {
        let failures = journal.guard.failures.get(&repair)?;
        let time = if failures.count >= FAILURES { SLOWED } else { wait_of(context, repair) };
        wait_after(failures.at, time, "its last run has failed")
    };
    let too_soon = || {
        // A repair without a subject is about the whole cluster, which is defragmented or grows.
        let is_alike = |entry: &&Counted| {
            entry.subject.is_empty()
                && (entry.repair.defragments() && repair.defragments()
                    || [entry.repair, repair] == [Repair::Sizes; 2])
        };
        new.iter().find(is_alike)?;
        let last = journal.guard.within(HOUR, now).filter(is_alike).map(|entry| entry.at).max()?;
        wait_after(last, HOUR, "the guard does that at most once an hour")
    };
    used_up(context, repair, &new).map(Limited::UsedUp).or_else(too_soon).or_else(after_failure)
}

/// Which limit would be exceeded if the entries in `new` were counted too, in words for the breaker; `None` if no
/// limit would be. `space` and `history` share a limit, and so do all repairs that delete claims.
fn used_up(
    GuardContext { desired, journal, now, .. }: GuardContext<'_>,
    repair: Repair,
    new: &[Counted],
) -> Option<String> {
    let exceeds = |time: SignedDuration, most: usize, is_limited: &dyn Fn(&Counted) -> bool| {
        let more = new.iter().filter(|entry| is_limited(entry)).count();
        more > 0 && journal.guard.within(time, now).filter(|entry| is_limited(entry)).count() + more > most
    };
    let lost_again = new.iter().find(|lost| {
        journal
            .guard
            .within(DAY, now)
            .any(|earlier| earlier.repair == repair && earlier.subject == lost.subject)
    });
    let most = desired.stack.guard.as_ref()?.max_replacements;
    let gives_up_a_claim = |entry: &Counted| entry.repair.deletes_claims(false) && !entry.subject.is_empty();
    if repair == Repair::LostVolume
        && let Some(Counted { subject, .. }) = lost_again
    {
        Some(format!("{subject} has lost its volume twice within a day"))
    } else if exceeds(DAY, usize::try_from(most).unwrap_or(usize::MAX), &gives_up_a_claim) {
        Some(format!("it would give up more PVCs within a day than `guard.max_replacements`, {most}"))
    } else if exceeds(DAY, OFTEN, &|entry| entry.repair.defragments()) {
        Some(format!("the database is full again, after {OFTEN} repairs within a day"))
    } else if exceeds(HOUR, OFTEN, &|entry| entry.repair == Repair::Replicas) {
        Some(format!("the replicas were changed again, after {OFTEN} repairs within an hour"))
    } else {
        None
    }
}
