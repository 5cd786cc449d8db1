//! Notices a new cluster that has not received all of its keys yet.
//!
//! A cluster without volumes gets the keys of a snapshot after its first member has started, and only then its
//! client Service. The journal says so while that run is unfinished. An annotation on the peer Service says so too,
//! because the journal can be deleted, and another run can take the place of the unfinished one.

use crate::{
    desired::{Desired, MISSING_KEYS},
    plan::{Command, Intent},
    value::{put_back::PutBack, shell::inert},
    world::observed::{Intended, Journal, Live},
};

/// The snapshot whose keys the cluster may lack, as it was typed. `None` once clients can connect.
pub fn origin(desired: &Desired, live: &Live) -> Option<String> {
    if live.object(&desired.names.client_service()).is_some() {
        return None;
    }
    annotated(desired, live).map(str::to_owned).or_else(|| Some(begun(live)?.origin.typed().0))
}

fn annotated<'a>(desired: &Desired, live: &'a Live) -> Option<&'a str> {
    live.object(&desired.names.peer_service())?.annotation(MISSING_KEYS)
}

fn begun(live: &Live) -> Option<&PutBack> {
    live.journal.found().and_then(Journal::keys_for_new_cluster)
}

/// The command that puts the missing keys back, unless a plan with `intended` does that itself.
pub fn command(desired: &Desired, live: &Live, intended: &Intended) -> Option<Command> {
    let origin = origin(desired, live)?;
    // Only a whole snapshot is annotated, so a run for a prefix does not settle the annotation.
    let begun = begun(live).filter(|keys| keys.prefix.0.is_empty() || annotated(desired, live).is_none());
    let brings_them = |keys: &PutBack| match begun {
        Some(begun) => {
            keys.origin.typed().1 == begun.origin.typed().1 && begun.prefix.0.starts_with(&keys.prefix.0)
        }
        None => keys.origin.typed().0 == origin && keys.prefix.0.is_empty(),
    };
    if intended.restore.is_some() || intended.put_back.as_ref().is_some_and(brings_them) {
        return None;
    }
    Some(if begun.is_some() { Command::apply(Intent::default()) } else { Command::restore(&origin) })
}

/// The warning for a plan that lets clients into the cluster without putting the missing keys back.
pub fn warning(desired: &Desired, live: &Live, intended: &Intended) -> Option<String> {
    Some(format!(
        "this plan opens a new cluster that may lack keys of {}, which an interrupted run was putting back. {} puts them back first",
        inert(&origin(desired, live)?),
        command(desired, live, intended)?
    ))
}
