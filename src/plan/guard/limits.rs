//! How often a guard may repair. A fault that keeps coming back needs a person, not another repair.

use jiff::{SignedDuration, Timestamp};

use super::{
    Scene,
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
    /// The repair has reached a limit, so its breaker has to be opened.
    UsedUp(String),
    /// The last attempt was too recent.
    Until(Timestamp, String),
}

/// What a need adds to the counters; nothing if an earlier attempt has.
pub fn counted(scene: Scene<'_>, need: &Need) -> Option<Counted> {
    let Need { repair, subject, identity, .. } = need;
    let is_it = |one: &Counted| one.repair == *repair && one.identity == *identity;
    let is_new = match identity.as_str() {
        _ if need.is_free => false,
        "" => scene.journal.unfinished().is_none_or(|run| !run.intended.repairs.contains_key(repair)),
        _ => !scene.journal.guard.within(DAY, scene.now).any(is_it),
    };
    is_new.then(|| Counted {
        repair: *repair,
        at: scene.now,
        subject: subject.clone(),
        identity: identity.clone(),
    })
}

/// Judges a repair of these needs, or, if there are no needs, the rest of an unfinished repair.
pub fn limited(scene: Scene<'_>, repair: Repair, needs: &[&Need]) -> Option<Limited> {
    let Scene { journal, now, .. } = scene;
    if journal.guard.breakers.contains_key(&repair) {
        return Some(Limited::Stopped);
    }
    let new: Vec<Counted> = needs.iter().filter_map(|need| counted(scene, need)).collect();
    let later = |last: Timestamp, time: SignedDuration, why: &str| {
        let until = last.saturating_add(time).ok().filter(|until| *until > now)?;
        Some(Limited::Until(until, format!("{why}; it waits until {}", until.strftime("%H:%M:%S UTC"))))
    };
    let after_failure = || {
        let failures = journal.guard.failures.get(&repair)?;
        let time = if failures.count >= FAILURES { SLOWED } else { wait_of(scene, repair) };
        later(failures.at, time, "its last run has failed")
    };
    let too_soon = || {
        // A repair without a subject is about the whole cluster, which is defragmented or grows.
        let is_alike = |one: &&Counted| {
            one.subject.is_empty()
                && (one.repair.defragments() && repair.defragments()
                    || [one.repair, repair] == [Repair::Sizes; 2])
        };
        new.iter().find(is_alike)?;
        let last = journal.guard.within(HOUR, now).filter(is_alike).map(|one| one.at).max()?;
        later(last, HOUR, "the guard does that at most once an hour")
    };
    used_up(scene, repair, &new).map(Limited::UsedUp).or_else(too_soon).or_else(after_failure)
}

fn used_up(
    Scene { desired, journal, now, .. }: Scene<'_>,
    repair: Repair,
    new: &[Counted],
) -> Option<String> {
    let exceeds = |time: SignedDuration, most: usize, is: &dyn Fn(&Counted) -> bool| {
        let more = new.iter().filter(|one| is(one)).count();
        more > 0 && journal.guard.within(time, now).filter(|one| is(one)).count() + more > most
    };
    let again = new.iter().find(|lost| {
        journal.guard.within(DAY, now).any(|one| one.repair == repair && one.subject == lost.subject)
    });
    let most = desired.stack.guard.as_ref()?.max_replacements;
    let gives_up_a_claim = |one: &Counted| one.repair.deletes_claims(false) && !one.subject.is_empty();
    if repair == Repair::LostVolume
        && let Some(Counted { subject, .. }) = again
    {
        Some(format!("{subject} has lost its volume twice within a day"))
    } else if exceeds(DAY, usize::try_from(most).unwrap_or(usize::MAX), &gives_up_a_claim) {
        Some(format!("it would give up more PVCs within a day than `guard.max_replacements`, {most}"))
    } else if exceeds(DAY, OFTEN, &|one| one.repair.defragments()) {
        Some(format!("the database is full again, after {OFTEN} repairs within a day"))
    } else if exceeds(HOUR, OFTEN, &|one| one.repair == Repair::Replicas) {
        Some(format!("the replicas were changed again, after {OFTEN} repairs within an hour"))
    } else {
        None
    }
}
