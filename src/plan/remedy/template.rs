//! A fault that only the members with another pod template have.

use super::{Remedy, PlannedAdvice};
use crate::{
    plan::{
        Intent, Plan,
        model::{change::differences, given::Given},
        stops,
    },
    world::{observed::Revision, roster::Known, rules::links},
};

/// Takes back a template with which members cannot dial their peers.
pub fn of_mute_members(given @ Given { desired, roster, .. }: Given<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let cuts = links::cuts(roster.reading?);
    let is_mute = |known: &Known<'_>| cuts.iter().any(|cut| cut.is_one_way && cut.ends[0] == known.name);
    let (names, fields) = set_apart(given, is_mute)?;
    let stops = stops::all(&desired.names, plain_plan);
    let stays = |known: &Known<'_>| is_mute(known) && stops.iter().all(|stop| stop.ordinal != known.ordinal);
    if !roster.members().any(stays) {
        let purpose = format!("restarts {names} with the pod template of the stack file");
        return Some(PlannedAdvice::with(given, Intent::default()).advise(&purpose));
    }
    Some(Remedy::ByHand {
        what: format!(
            "compare the pod of {names} with those that work: it differs in {fields}. Unless what is shown above has another \
             cause, revert that in the stack file, and run `status` again"
        ),
    })
}

/// Adds the difference to other advice. It proves little: a member that is down already restarts first.
pub fn mention(given: Given<'_>, remedy: Remedy) -> Remedy {
    match (remedy, set_apart(given, |known| given.roster.complaint(known).is_some())) {
        (Remedy::ByHand { what }, Some((names, fields))) => Remedy::ByHand {
            what: format!(
                "{what}. The pod of {names} differs from the others in {fields}: if the fault began with that, revert it first"
            ),
        },
        (remedy, _) => remedy,
    }
}

/// The names of these voters and the fields that differ, if they have one template and all others have another.
fn set_apart(
    Given { observed, roster, .. }: Given<'_>,
    is_unwell: impl Fn(&Known<'_>) -> bool,
) -> Option<(String, String)> {
    let voters = roster.members().filter(|known| known.is_voter());
    let (unwell, well): (Vec<_>, Vec<_>) = voters.partition(|known| is_unwell(known));
    let template = |group: &[&Known<'_>]| -> Option<&Revision> {
        let has = |known: &Known<'_>, revision: &Revision| {
            known.pod.is_some_and(|pod| pod.revision.as_ref() == Some(&revision.name))
        };
        group.first()?;
        observed.live.revisions.found()?.iter().find(|revision| group.iter().all(|known| has(known, revision)))
    };
    let fields = differences(&template(&well)?.template, &template(&unwell)?.template);
    let fields = fields.into_iter().take(5).map(|field| format!("`{}`", field.path));
    let names: Vec<&str> = unwell.iter().map(|known| known.name.as_str()).collect();
    Some((names.join(" and "), fields.reduce(|list, path| format!("{list}, {path}"))?))
}
