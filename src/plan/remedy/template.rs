//! A fault that only the members with another pod template have.

use super::{Remedy, Tried};
use crate::{
    plan::{
        Intent, Plan,
        model::{change::differences, given::Given},
        stops::stops,
    },
    world::{observed::Revision, roster::Known, rules::links},
};

/// Takes the template back, unless a healthy member has it too.
pub fn changed(
    given @ Given { desired, observed, roster, now, .. }: Given<'_>,
    plain: &Plan,
) -> Option<Remedy> {
    let cuts = links::cuts(roster.reading?);
    let is_mute = |known: &Known<'_>| cuts.iter().any(|cut| cut.is_one_way && cut.ends[0] == known.name);
    let voters = roster.members().filter(|known| known.is_voter());
    let (unwell, well): (Vec<_>, Vec<_>) =
        voters.partition(|known| is_mute(known) || roster.complaint(known).is_some());
    let template = |all: &[&Known<'_>]| -> Option<&Revision> {
        let has = |known: &Known<'_>, it: &Revision| {
            known.pod.is_some_and(|pod| pod.revision.as_ref() == Some(&it.name))
        };
        all.first()?;
        observed.live.revisions.found()?.iter().find(|it| all.iter().all(|known| has(known, it)))
    };
    let fields = differences(&template(&well)?.template, &template(&unwell)?.template);
    let fields = fields
        .into_iter()
        .take(5)
        .map(|field| format!("`{}`", field.path))
        .reduce(|one, other| format!("{one}, {other}"))?;
    // A member may only be starting, and a cause in its log says more than this.
    let is_stuck = |known: &&Known<'_>| {
        is_mute(known) || known.shown_cause().is_none() && known.pod.is_some_and(|pod| pod.stays_unready(now))
    };
    unwell.iter().all(is_stuck).then_some(())?;
    let names = unwell.iter().map(|known| known.name.as_str()).collect::<Vec<_>>().join(" and ");
    let stops: Vec<_> =
        (0..plain.steps.len()).flat_map(|at| stops(&desired.names, &plain.steps[at..])).collect();
    Some(match unwell.iter().all(|known| stops.iter().any(|stop| stop.ordinal == known.ordinal)) {
        true => Tried::with(given, Intent::default())
            .advise(&format!("restarts {names} with the pod template of the stack file")),
        false => Remedy::ByHand {
            what: format!(
                "compare the pod of {names} with those that work: it differs in {fields}. Unless what is shown above has another \
                 cause, revert that in the stack file, and run `status` again"
            ),
        },
    })
}
