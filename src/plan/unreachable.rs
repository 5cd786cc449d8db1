//! A change that leaves a member Ready, but makes it refuse this tool: a wrong revocation list,
//! or cipher suites that only etcd has. Reverting it must not wait for that member to answer.

use super::given::Given;
use crate::{
    member::quorum,
    observed::Pod,
    roster::{Known, Roster},
};

/// The member that restarted last, with a template that not all answering members have, and
/// does not answer.
pub fn since_its_change(roster: &Roster<'_>) -> Option<usize> {
    let (known, pod) = newest(roster)?;
    let mut answering = roster.members().filter(|one| one.answer().is_some()).filter_map(|one| one.pod);
    answering.any(|other| other.revision != pod.revision).then_some(known.ordinal)
}

/// How to revert such a change if the other members are no quorum, so that no plan restarts it.
pub fn to_revert_by_hand(Given { desired, observed, roster, .. }: Given<'_>) -> Option<String> {
    let (known, pod) = newest(roster)?;
    let run = observed.live.journal.found()?.unfinished()?;
    let members = roster.members().filter(|one| one.record.is_some()).count();
    // Pods are dated in whole seconds.
    let is_of_the_run = pod.created?.as_second() >= run.started_at.as_second();
    let is_needed = members == quorum(members) && !desired.names.data_in_pods;
    (is_of_the_run && is_needed).then(|| {
        let kubectl = format!("kubectl -n {}", desired.names.namespace);
        format!(
            "{name} is Ready, but has not answered since the last run restarted it. If a change to the stack \
             file caused that, revert the change and run `{kubectl} rollout undo statefulset/{}`, then \
             `{kubectl} delete pod {name}`. The data is kept, but the cluster is unavailable during the restart",
            desired.names.stateful_set().name,
            name = known.name
        )
    })
}

/// The member with the newest pod, if that is Ready and does not answer.
fn newest<'r, 'a>(roster: &'r Roster<'a>) -> Option<(&'r Known<'a>, &'a Pod)> {
    let pods = roster.members().filter_map(|known| Some((known, known.pod?)));
    let (known, pod) = pods.max_by_key(|(_, pod)| pod.created)?;
    (pod.ready && !pod.terminating && known.answer().is_none()).then_some((known, pod))
}
