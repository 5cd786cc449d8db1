//! Predicts what a node drain would do to the members: whether they can be evicted, and whether they come back.
//!
//! A plan that restarts members checks their new pods itself. But quotas, LimitRanges, node labels and budgets also
//! change while nobody edits the stack, so `status` checks the live pod template with the same rules.

use serde_json::Value;

use super::{placement, scheduling};
use crate::{
    desired::Desired,
    plan::{Warning, WarningCode, compare::template::Template},
    value::{object::selector::selects_labels, quantity::join_with_and},
    world::{
        observed::{Live, Node, Observed, Pod},
        rules::admission::{self, Admission},
    },
};

/// What `status` reports about evictions.
#[derive(Default)]
pub struct Findings {
    /// Why members could not be evicted, or would stay down afterwards.
    pub obstacles: Vec<String>,
    /// Why parts of the check were skipped.
    unchecked: Vec<String>,
}

impl Findings {
    /// Returns a note if a failed read may hide an obstacle.
    pub fn describe_unchecked(&self) -> Option<String> {
        let reasons = self.unchecked.join("; ");
        (!reasons.is_empty())
            .then(|| format!("whether a node drain would work is not fully checked: {reasons}"))
    }
}

/// Checks the members' current pods against the live StatefulSet, budgets and nodes.
pub fn check(desired: &Desired, observed: &Observed) -> Findings {
    let live = &observed.live;
    let mut findings = Findings::default();
    let Some(set) = live.object(&desired.stateful_set.key) else { return findings };
    let Some((first_ordinal, first_pod)) = evictable_pods(desired, live).next() else { return findings };

    let labels = &set.body["spec"]["template"]["metadata"]["labels"];
    let has_own_budget = live.object(&desired.names.budget()).is_some();
    findings.obstacles.extend(describe_several_budgets(desired, live, labels, has_own_budget));
    findings.unchecked.extend(live.budgets.failure().map(str::to_owned));

    // All members share a pod template, so one dry run stands in for all of them.
    let dry_run = observed.dry_runs.get(&desired.names.pod(first_ordinal));
    match dry_run.map(|response| admission::of_replacement_pod(response, Some(&first_pod.counted))) {
        Some(Admission::Refused(message)) => findings.obstacles.push(format!(
            "an evicted member would not come back, because the API server would refuse its new pod: \
             {message}. Fix the quota, LimitRange, policy or webhook that rejects the pod, or adjust the \
             stack file to it"
        )),
        Some(Admission::Unknown(reason)) => {
            findings.unchecked.push(format!("the dry run of a pod failed ({reason})"));
        }
        Some(Admission::Admitted) | None => {}
    }

    check_nodes(desired, live, &mut findings);
    findings
}

/// Returns the ordinal of the member whose replacement pod [`check`] needs a dry run of, unless it already has one.
pub fn pod_to_dry_run(desired: &Desired, observed: &Observed) -> Option<usize> {
    let (ordinal, _) = evictable_pods(desired, &observed.live).next()?;
    (!observed.dry_runs.contains_key(&desired.names.pod(ordinal))).then_some(ordinal)
}

/// Whether [`check`] needs the volumes. It only does if a member could not return to its node.
pub fn depends_on_unread_volumes(desired: &Desired, live: &Live) -> bool {
    live.volumes.found().is_none() && !displaced_members(desired, live).is_empty()
}

/// Warns if the members could not be evicted once the stack file is applied.
pub fn several_budgets_warning(desired: &Desired, live: &Live) -> Option<Warning> {
    // Another budget blocks an adoption, with its own message.
    if !live.previous_owner.is_absent() {
        return None;
    }
    let labels = &desired.pod.body["metadata"]["labels"];
    let message = describe_several_budgets(desired, live, labels, desired.budget.is_some())?;
    Some(WarningCode::SeveralBudgets.warning(message))
}

/// Names the other budgets that select pods with these labels, if the pods have more than one budget in total.
/// <https://kubernetes.io/docs/concepts/scheduling-eviction/api-eviction/#how-api-initiated-eviction-works>
fn describe_several_budgets(
    desired: &Desired,
    live: &Live,
    labels: &Value,
    has_own_budget: bool,
) -> Option<String> {
    let own_name = desired.names.budget().name;
    let others: Vec<String> = (live.budgets.found()?.iter())
        .filter(|budget| budget.name != own_name && selects_labels(&budget.selector, labels))
        .map(|budget| format!("`{}`", budget.name))
        .collect();
    let names = join_with_and(&others);
    let (cause, help) = match (others.len(), has_own_budget) {
        (0, _) | (1, false) => return None,
        (1, true) => (
            format!("PodDisruptionBudget {names} also selects the members"),
            "Narrow that budget's selector, or set `disruption.budget = \"off\"` to rely on that budget alone",
        ),
        _ => (format!("the PodDisruptionBudgets {names} select the members"), "Narrow their selectors"),
    };
    Some(format!(
        "node drains will fail: {cause}, and Kubernetes refuses to evict a pod that has more than one budget. {help}"
    ))
}

/// Reports each member that no node could run again.
fn check_nodes(desired: &Desired, live: &Live, findings: &mut Findings) {
    findings.unchecked.extend(live.nodes.known().err().map(str::to_owned));
    for Displaced { ordinal, current, destination } in displaced_members(desired, live) {
        let volume = placement::volume_of(desired, live, ordinal);
        let is_tied = volume.is_some_and(|volume| !volume.is_mountable_on_new_nodes());
        let may_get_new_node = placement::has_autoscaler(desired, live) && !is_tied;
        match (destination, live.volumes.known()) {
            (Err(reasons), _) if !may_get_new_node => {
                let alternative = if is_tied { "replace the member" } else { "add a node" };
                findings.obstacles.push(format!(
                    "{} would not come back after an eviction, because no node could run it: {}. Make {} accept \
                     its pod again, or {alternative}",
                    desired.names.member(ordinal),
                    placement::Constraints::StackFile.describe_all(&reasons),
                    current.name
                ));
            }
            (_, Err(reason)) if !findings.unchecked.iter().any(|known| known == reason) => {
                findings.unchecked.push(reason.to_owned());
            }
            _ => {}
        }
    }
}

/// A member whose next pod could not run on its current node.
struct Displaced<'a> {
    ordinal: usize,
    current: &'a Node,
    /// Another node that could run the pod, or why there is none.
    destination: Result<&'a Node, placement::Reasons>,
}

/// Skips members on NotReady nodes, which `status` already reports, and nodes from a recording, which have no labels.
fn displaced_members<'a>(desired: &Desired, live: &'a Live) -> Vec<Displaced<'a>> {
    let as_it_runs = scheduling::with_foreign_constraints(desired, live, &Template::Stays);
    let displaced = |(ordinal, pod): (usize, &Pod)| {
        let current = live.nodes.found()?.iter().find(|node| Some(&node.name) == pod.node.as_ref())?;
        if !current.ready || current.traits.is_none() {
            return None;
        }
        let destination = placement::find_node_for_restart(&as_it_runs, live, ordinal, &[].into());
        let stays = destination.as_ref().is_ok_and(|node| node.name == current.name);
        (!stays).then_some(Displaced { ordinal, current, destination })
    };
    evictable_pods(desired, live).filter_map(displaced).collect()
}

/// Returns the pods that the StatefulSet would recreate after an eviction, with their ordinals.
fn evictable_pods<'a>(desired: &Desired, live: &'a Live) -> impl Iterator<Item = (usize, &'a Pod)> {
    let replicas = live.object(&desired.stateful_set.key).and_then(|set| set.replicas()).unwrap_or(0);
    let pods = (0..replicas).filter_map(|ordinal| Some((ordinal, live.pod(&desired.names.member(ordinal))?)));
    pods.filter(|(_, pod)| !pod.terminating)
}
