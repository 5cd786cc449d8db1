//! Members that kept their data in their pods and have lost it with them.
//!
//! The others have a copy, so nobody needs to ask for such a member to join again. Once a
//! quorum has lost its data, there is no way back but a snapshot.

use crate::{
    plan::{
        Blocked, Code,
        model::{blocked::saves, given::Given},
    },
    value::{
        crash_log,
        member::{Role, quorum},
        repair::Repair,
    },
    world::{
        observed::journal::Replaced,
        roster::{Known, Roster},
    },
};

/// Those that the others can bring back, as members to replace. Members that leave anyway
/// are not among them.
pub fn lost<'a>(roster: &'a Roster<'a>, wanted: usize) -> impl Iterator<Item = (&'a Known<'a>, Replaced)> {
    let highest = roster.members().filter(|known| known.listed.is_some()).map(|known| known.ordinal).max();
    roster.members().take(wanted).filter(move |known| Some(known.ordinal) <= highest).filter_map(|known| {
        let claim_uid = known.record.map(|record| record.claim_uid.clone());
        let is_gone = match known.listed {
            Some(member) => !member.name.is_empty() && !has_data(known),
            // A run that was replacing it was interrupted, or someone removed it.
            None => known.record.is_some(),
        };
        is_gone.then(|| (known, Replaced { id: known.id(), started: true, claim_uid }))
    })
}

/// Whether the pod is still the one with the member's data, as far as anything tells.
fn has_data(known: &Known<'_>) -> bool {
    let Some(pod) = known.pod else { return false };
    let is_recorded = match known.record.filter(|record| known.id() == Some(record.id)) {
        Some(record) => record.claim_uid == pod.uid,
        None => true,
    };
    is_recorded && known.last_words().and_then(crash_log::loss).is_none()
}

/// What to know before such a cluster exists.
pub fn warning(given: Given<'_>) -> Option<String> {
    let members = usize::from(given.desired.stack.members);
    let fatal = members - quorum(members) + 1;
    let is_guarded = given.desired.stack.guard.as_ref().is_some_and(|guard| guard.may(Repair::LostPod));
    let when = if is_guarded { "with the help of the guard" } else { "with the next `apply`" };
    (given.desired.names.data_in_pods && !given.bootstrapped).then(|| {
        format!(
            "members keep their data in their pods: one that loses its pod gets the data back from the others \
             {when}, and if {fatal} of {members} are lost before that, all data is lost"
        )
    })
}

/// Why a cluster without a quorum will never have one again.
pub fn beyond_repair(given: Given<'_>) -> Option<Blocked> {
    let roster = given.roster;
    // A learner may have all the data, but it has no vote. Nor has a member that was removed.
    let votes = |known: &&Known<'_>| match roster.reading {
        Some(_) => known.listed.is_some_and(|member| member.role == Role::Voter),
        None => known.record.is_some(),
    };
    let voters = || roster.members().filter(votes);
    let (have, lost): (Vec<_>, Vec<_>) = voters().partition(|known| has_data(known));
    let (all, needed) = (have.len() + lost.len(), quorum(have.len() + lost.len()));
    if !given.desired.names.data_in_pods || roster.has_quorum() || all == 0 || have.len() >= needed {
        return None;
    }
    let names: Vec<&str> = lost.iter().map(|known| known.name.as_str()).collect();
    let help = match roster.newest_voter() {
        Some(known) => {
            format!(
                "save the data of {} with {}, and restore it into a new stack with volumes (`--restore SNAPSHOT`)",
                known.name,
                saves(&known.name)
            )
        }
        None => "restore a snapshot into a new stack with volumes (`--restore SNAPSHOT`), or start \
                 over without data: `destroy --skip-snapshot`, then `apply`"
            .to_owned(),
    };
    Some(Blocked::because(
        Code::DataGone,
        format!(
            "{} of {all} members lost their data with their pods ({}); a quorum needs {needed} with data, so the \
             cluster cannot recover",
            lost.len(),
            names.join(", ")
        ),
        help,
    ))
}
