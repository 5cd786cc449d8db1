//! Limits how often the guard makes each repair, because a recurring fault needs the user's attention.
//!
//! The journal *counts* the repairs that were begun in the last day. A repair that would exceed its limit opens its
//! circuit *breaker*, which disables that repair until a user runs `guard resume`. A repair that only comes too
//! soon after the last attempt is delayed.
//!
//! For example, `space` has defragmented the databases at 08:00, and they are full again at 08:30. The guard waits
//! until 09:00, because it defragments at most once an hour. After further repairs at 09:00 and 11:00, a fourth
//! needed repair at 14:00 opens the breaker, because the limit is three a day.

use jiff::{SignedDuration, Timestamp};

use super::{
    GuardContext,
    proofs::{NeededRepair, required_wait},
};
use crate::{
    value::repair::Repair,
    world::observed::guard::{CONSECUTIVE_FAILURE_LIMIT, Counted, DAY},
};

const HOUR: SignedDuration = SignedDuration::from_hours(1);

/// The time between attempts at a repair that keeps failing and has no breaker.
const REPEATED_FAILURE_DELAY: SignedDuration = SignedDuration::from_mins(5);

/// The limit for two kinds of repair: defragmentations per day, and resets of the replica count per hour.
const MAX_REPEATS: usize = 3;

/// Why a repair is not made.
pub enum Limited {
    /// The repair's breaker is open.
    BreakerOpen,
    /// The repair has reached a limit, so its breaker has to be opened, with this reason.
    Exceeded(String),
    /// The last attempt was too recent. The repair waits until this time, for this reason.
    Until(Timestamp, String),
}

/// Returns the journal entry that counts `needed` against the limits. Returns `None` if the repair is exempt.
/// Also returns `None` if an earlier attempt was counted, so that retries do not use up the limits.
///
/// An earlier attempt is recognized by `needed.identity`. If that is empty, an unfinished run of the same
/// repair counts as an earlier attempt.
pub fn counter_entry_for(context: GuardContext<'_>, needed: &NeededRepair) -> Option<Counted> {
    let NeededRepair { repair, subject, identity, .. } = needed;
    let is_same_repair = |earlier: &Counted| earlier.repair == *repair && earlier.identity == *identity;
    let is_new = match identity.as_str() {
        _ if needed.is_exempt_from_limits => false,
        "" => {
            context.journal.unfinished().is_none_or(|run| !run.resolved_intent.repairs.contains_key(repair))
        }
        _ => !context.journal.guard.repairs_within(DAY, context.now).any(is_same_repair),
    };
    is_new.then(|| Counted {
        repair: *repair,
        at: context.now,
        subject: subject.clone(),
        identity: identity.clone(),
    })
}

/// Returns the limit that currently prevents `repair`, if any.
///
/// To check whether an unfinished repair can resume, pass an empty `needed_repairs`. Only an open breaker or a recent
/// failure prevents resuming.
pub fn find_blocking_limit(
    context: GuardContext<'_>,
    repair: Repair,
    needed_repairs: &[&NeededRepair],
) -> Option<Limited> {
    let GuardContext { journal, now, .. } = context;
    if journal.guard.breakers.contains_key(&repair) {
        return Some(Limited::BreakerOpen);
    }
    let new: Vec<Counted> =
        needed_repairs.iter().filter_map(|needed| counter_entry_for(context, needed)).collect();
    let wait_after = |last: Timestamp, time: SignedDuration, why: &str| {
        let until = last.saturating_add(time).ok().filter(|until| *until > now)?;
        Some(Limited::Until(
            until,
            format!("{why}; the guard waits until {}", until.strftime("%H:%M:%S UTC")),
        ))
    };
    let after_failure = || {
        let failures = journal.guard.failures.get(&repair)?;
        let time = if failures.count >= CONSECUTIVE_FAILURE_LIMIT {
            REPEATED_FAILURE_DELAY
        } else {
            required_wait(context, repair)
        };
        wait_after(failures.at, time, "the last attempt at this repair failed")
    };
    let too_soon = || {
        // An entry without a subject applies to the whole cluster: here, a defragmentation or a scale-up.
        let is_alike = |entry: &&Counted| {
            entry.subject.is_empty()
                && (entry.repair.defragments() && repair.defragments()
                    || [entry.repair, repair] == [Repair::Sizes; 2])
        };
        new.iter().find(is_alike)?;
        let last = journal.guard.repairs_within(HOUR, now).filter(is_alike).map(|entry| entry.at).max()?;
        wait_after(last, HOUR, "the guard makes this kind of repair at most once an hour")
    };
    exceeded_limit(context, repair, &new).map(Limited::Exceeded).or_else(too_soon).or_else(after_failure)
}

/// Returns the reason to open the breaker if counting the entries in `new` would exceed a limit. `space` and
/// `history` share a limit, and so do all repairs that delete PVCs.
fn exceeded_limit(
    GuardContext { desired, journal, now, .. }: GuardContext<'_>,
    repair: Repair,
    new: &[Counted],
) -> Option<String> {
    let exceeds = |time: SignedDuration, limit: usize, is_limited: &dyn Fn(&Counted) -> bool| {
        let more = new.iter().filter(|entry| is_limited(entry)).count();
        more > 0
            && journal.guard.repairs_within(time, now).filter(|entry| is_limited(entry)).count() + more
                > limit
    };
    let lost_again = new.iter().find(|lost| {
        journal
            .guard
            .repairs_within(DAY, now)
            .any(|earlier| earlier.repair == repair && earlier.subject == lost.subject)
    });
    let limit = desired.stack.guard.as_ref()?.max_replacements;
    let deletes_pvc = |entry: &Counted| entry.repair.deletes_pvcs(false) && !entry.subject.is_empty();
    if repair == Repair::LostVolume
        && let Some(Counted { subject, .. }) = lost_again
    {
        Some(format!("{subject} has lost its volume twice within a day"))
    } else if exceeds(DAY, usize::try_from(limit).unwrap_or(usize::MAX), &deletes_pvc) {
        Some(format!("it would delete more PVCs within a day than `guard.max_replacements` allows ({limit})"))
    } else if exceeds(DAY, MAX_REPEATS, &|entry| entry.repair.defragments()) {
        Some(format!("the database is full again, after {MAX_REPEATS} repairs within a day"))
    } else if exceeds(HOUR, MAX_REPEATS, &|entry| entry.repair == Repair::Replicas) {
        Some(format!("the replicas were changed again, after {MAX_REPEATS} repairs within an hour"))
    } else {
        None
    }
}
