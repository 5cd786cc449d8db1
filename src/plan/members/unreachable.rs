//! A change that leaves a member running, but makes it refuse this tool: a wrong revocation list,
//! or cipher suites that only etcd has. Reverting it must not wait for that member to answer.

use std::collections::BTreeSet;

use super::procedures::{Listed, State};
use crate::{
    plan::{Command, model::given::Given},
    world::{
        observed::{Journal, Pod, journal::Run},
        roster::Known,
    },
};

/// Members that are Ready, but have not answered since they got another pod template.
pub fn silent_since_restart(given: Given<'_>) -> BTreeSet<usize> {
    let answering = given.roster.members().filter(|known| known.answer().is_some());
    let answering: Vec<&Pod> = answering.filter_map(|known| known.pod).collect();
    let since = given.observed.live.journal.found().and_then(Journal::unfinished).map(Run::changing_since);
    // Pods are dated in whole seconds.
    let is_from_unfinished_run =
        |pod: &Pod| since.zip(pod.created).is_some_and(|(since, at)| at.as_second() >= since.as_second());
    // Otherwise, only our connection to it may be broken.
    let has_changed = |pod: &Pod| match answering.as_slice() {
        // If several members are all silent, our connection is the likelier cause.
        [] => {
            is_from_unfinished_run(pod)
                && given.roster.members().filter(|known| known.record.is_some()).count() == 1
        }
        others => {
            others.iter().all(|other| other.revision != pod.revision)
                && (is_from_unfinished_run(pod) || others.iter().any(|other| other.created < pod.created))
        }
    };
    let runs_changed = |pod: &Pod| pod.ready && !pod.terminating && has_changed(pod);
    given.ordinals(|known| known.answer().is_none() && known.pod.is_some_and(runs_changed))
}

/// What to do about such a member while the stack file still has the change. `restarted` are the members
/// that the plan restarts anyway.
pub fn to_revert(given: Given<'_>, restarted: &BTreeSet<usize>) -> Option<String> {
    let name = given.desired.names.member(*silent_since_restart(given).difference(restarted).next()?);
    Some(format!(
        "{name} has not answered since its pod changed. If a change to the stack file caused that, revert it \
         and apply"
    ))
}

/// Warns of an outdated learner that runs but does not answer. Learners are not restarted until
/// they are promoted.
pub fn learner(given: Given<'_>, state: &State) -> Option<String> {
    let is_it = |known: &&Known<'_>| {
        let runs = known.pod.is_some_and(|pod| pod.phase == "Running" && pod.trouble.is_none());
        let stays = known.ordinal < state.wanted && !state.replace.contains_key(&known.ordinal);
        let learns = state.members.get(&known.ordinal) == Some(&Listed::Learner);
        learns && stays && runs && known.answer().is_none() && state.rollout.outdated.contains(&known.ordinal)
    };
    let name = &given.roster.members().find(is_it)?.name;
    Some(format!(
        "{name} is a learner that does not answer, so it cannot be promoted. If its pod template is the cause, \
         {} lets it join again with the current one",
        Command::replace(name)
    ))
}
