//! Works out which members a plan stops, and checks that stopping them is safe.
//!
//! The safety rules live in `rules::stopping`: a member must be able to start again, and the rest of the cluster must
//! keep working while it is down. This module applies those rules to a whole plan, so that the user sees any problems
//! before approving it. The executor applies them again before each step, because the cluster may have changed by
//! then.

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::{
    Action, Blocked, Check, Code, Fact, Outcome, Plan, RestartReason, Step, Wait,
    model::blocked::NOBODY_ASKED, objects::dry_runs::next_pod, trust::fit,
};
use crate::{
    desired::{Desired, Names, ORDINALS},
    value::{certificate::Side, object::ObjectKey},
    world::{
        observed::{Lookup, Observed, Pod, Proposal},
        roster::Roster,
        rules::{
            admission::{self, Admission},
            links,
            stopping::{Evidence, Obstacle, Stop, obstacles},
        },
    },
};

/// Returns the members that `steps[0]` stops, removes or pauses for defragmentation.
///
/// Pass the rest of the plan as well. The later steps determine whether a member starts again and whether its PVC is
/// deleted.
pub(crate) fn stops(names: &Names, steps: &[Step]) -> Vec<Stop> {
    let Some(step) = steps.first() else { return Vec::new() };
    let later = || steps.iter().flat_map(|step| &step.actions);
    let stop = |ordinal: usize, returns: bool, others_serve: bool| {
        let deletes_claim = later().any(|action| deleted_claim(names, action) == Some(ordinal));
        Stop { ordinal, name: names.member(ordinal), deletes_pod: true, deletes_claim, returns, others_serve }
    };
    let starts = |wait: &Wait| matches!(wait, Wait::Founded { .. } | Wait::Back { .. });
    let gone = |wait: &Wait| if let Wait::Gone { ordinal } = wait { Some(*ordinal) } else { None };
    let of_action = |action: &Action| match action {
        Action::Restart { ordinal, why, .. } => vec![stop(*ordinal, true, *why != RestartReason::Refusing)],
        Action::RestartTogether { ordinals } => ordinals.iter().map(|one| stop(*one, true, false)).collect(),
        Action::EndPods { ordinals } => ordinals.iter().map(|one| stop(*one, false, false)).collect(),
        Action::StopMembers { .. } => {
            let returns = steps.iter().flat_map(|step| &step.after).any(starts);
            step.after.iter().filter_map(gone).map(|one| stop(one, returns, false)).collect()
        }
        Action::RemoveMember { name, .. } => {
            let leaves =
                later().any(|one| matches!(one, Action::ForgetMember { name: left } if left == name));
            names.ordinal_named(name).map(|one| stop(one, !leaves, true)).into_iter().collect()
        }
        Action::Defragment { ordinal, .. } => {
            vec![Stop { deletes_pod: false, deletes_claim: false, ..stop(*ordinal, true, true) }]
        }
        Action::Empty { ordinal, .. } => vec![stop(*ordinal, true, false)],
        _ => deleted_claim(names, action).map(|one| stop(one, false, false)).into_iter().collect(),
    };
    step.actions.iter().flat_map(of_action).collect()
}

/// If `action` deletes a member's PVC, returns that member's ordinal.
fn deleted_claim(names: &Names, action: &Action) -> Option<usize> {
    match action {
        Action::DeleteClaim { ordinal, .. } | Action::Empty { ordinal, .. } => Some(*ordinal),
        Action::Delete { key, .. } => (0..ORDINALS).find(|one| names.claim(*one) == *key),
        _ => None,
    }
}

/// Returns every stop in the plan, in step order. A member can appear more than once.
pub(super) fn all(names: &Names, plan: &Plan) -> Vec<Stop> {
    (0..plan.steps.len()).flat_map(|index| stops(names, &plan.steps[index..])).collect()
}

/// The extra data that `check` needs from the cluster. It is only fetched for plans that stop members.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Wanted {
    /// Whether to fetch the members' metrics, which show which peers each member is connected to.
    pub links: bool,
    /// The ordinal of a member whose replacement pod should be dry-run.
    pub pod: Option<usize>,
}

/// Returns the data to fetch before this plan's stops can be checked.
pub(crate) fn wanted(desired: &Desired, observed: &Observed, plan: &Plan) -> Wanted {
    let stops = all(&desired.names, plan);
    let is_asked = admission(desired, observed, &stops).is_some();
    Wanted {
        links: stops.iter().any(|stop| stop.others_serve),
        pod: first_to_return(observed, &stops).filter(|_| !is_asked),
    }
}

/// Picks the member whose replacement pod we dry-run. All members share a pod template, so one dry run is enough.
fn first_to_return(observed: &Observed, stops: &[Stop]) -> Option<usize> {
    let returning = stops.iter().filter(|stop| stop.needs_a_pod() && observed.live.pod(&stop.name).is_some());
    returning.map(|stop| stop.ordinal).min()
}

/// Returns the API server's response to a dry run of a member pod, if we have one.
fn admission<'a>(desired: &Desired, observed: &'a Observed, stops: &[Stop]) -> Option<&'a Proposal> {
    let of_new_template = next_pod(desired, &observed.live).and_then(|pod| observed.proposals.get(&pod.key));
    of_new_template.or_else(|| observed.proposals.get(&desired.names.pod(first_to_return(observed, stops)?)))
}

/// Checks every stop in the plan, and adds the results to its `blocked`, `warnings` and `checks`.
pub(super) fn check(
    plan: &mut Plan,
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'_>,
    now: Timestamp,
) {
    let names = &desired.names;
    let stops = all(names, plan);
    let answer = admission(desired, observed, &stops);
    let is_told = |codes: &[Code]| plan.blocked.iter().any(|one| codes.iter().any(|code| one.is(*code)));
    let (pod_is_told, secrets_are_told) =
        (is_told(&[Code::PodRefused, Code::Quota]), is_told(&[Code::ExistingCertificate]));
    let health_is_told = is_told(&[Code::Unhealthy]);
    let issued: BTreeSet<ObjectKey> =
        plan.steps.iter().flat_map(|step| &step.actions).filter_map(issued).collect();
    let is_known = |key: &ObjectKey| {
        !secrets_are_told
            && !issued.contains(key)
            && !matches!(observed.live.objects.get(key), Some(Lookup::Failed(_)))
    };
    let mounted = Side::BOTH.map(|side| names.mounted(side)).into_iter().filter(is_known);
    let mut evidence = Evidence {
        reading: roster.reading,
        pod: None,
        claim: None,
        admission: answer.filter(|_| !pod_is_told),
        mounted: mounted.map(|key| (key.clone(), observed.live.secrets.get(&key))).collect(),
        misfit: fit::misfit(desired, observed).filter(|_| !secrets_are_told),
        trusted_finalizers: &names.trusted_finalizers,
        now,
    };
    let mut found: Vec<(Obstacle, &Stop, bool)> = Vec::new();
    let mut serving = Vec::new();
    for (index, stop) in stops.iter().enumerate() {
        let Some(known) = roster.at(stop.ordinal) else { continue };
        (evidence.pod, evidence.claim) = (known.pod, known.claim);
        let is_renewed = |name: &str| stops[..index].iter().any(|one| one.deletes_pod && one.name == name);
        let serves = evidence.serves();
        serving.extend(serves.then_some(stop));
        for obstacle in obstacles(stop, &evidence) {
            // Recreating a pod may restore its peer connections. The executor checks again before the next stop.
            let may_pass =
                matches!(&obstacle, Obstacle::Cut(cut) if cut.ends.iter().any(|end| is_renewed(end)));
            let blocks = serves && !may_pass && stop.is_binding();
            match found.iter_mut().find(|(other, ..)| *other == obstacle) {
                Some(told) if blocks && !told.2 => *told = (obstacle, stop, true),
                Some(_) => {}
                None => found.push((obstacle, stop, blocks)),
            }
        }
    }
    for (obstacle, stop, blocks) in &found {
        if *blocks {
            plan.blocked.push(blocked(obstacle, stop, &names.namespace));
        } else {
            plan.warnings.push(warning(obstacle, &names.namespace));
        }
    }
    let unseen = roster.members().filter(|known| known.votes_unseen() && !health_is_told);
    for known in
        unseen.filter(|known| stops.iter().any(|stop| stop.ordinal == known.ordinal && stop.needs_a_pod()))
    {
        let reason = format!("{} still votes, but no kubelet would stop it or start it again", known.name);
        plan.blocked.push(Blocked::because(
            Code::Unhealthy,
            reason,
            "first bring the kubelet of its node back, or switch that machine off",
        ));
    }
    if roster.is_out_of_reach() {
        let detail = "too few members answer this tool".to_owned();
        plan.checks.push(Check { name: Check::QUORUM.to_owned(), outcome: Outcome::Unchecked, detail });
    } else if serving.iter().any(|stop| stop.others_serve) {
        plan.checks.extend(links_check(roster));
    }
    let is_checked = plan.checks.iter().any(|check| check.name == Check::DRY_RUNS[0]);
    if let Some(stop) = serving.iter().find(|stop| stop.needs_a_pod() && !is_checked) {
        plan.checks.push(admission_check(answer, observed.live.pod(&stop.name)));
    }
}

fn issued(action: &Action) -> Option<ObjectKey> {
    if let Action::Issue { object, .. } = action { Some(object.key.clone()) } else { None }
}

fn blocked(obstacle: &Obstacle, stop: &Stop, namespace: &str) -> Blocked {
    let code = match obstacle {
        Obstacle::Cut(_) => Code::MembersCut,
        Obstacle::Refused(_) => Code::PodRefused,
        Obstacle::Held(_) => Code::Finalizer,
        Obstacle::Flawed(..) | Obstacle::Misfit(_) => Code::ExistingCertificate,
    };
    let reason = format!("{}: {obstacle}", obstacle.consequence(&stop.name));
    let command = obstacle.command(namespace).map(|text| Fact::new(Fact::COMMAND, text));
    Blocked::because(code, reason, obstacle.help()).with_facts(command)
}

fn warning(obstacle: &Obstacle, namespace: &str) -> String {
    match obstacle.command(namespace) {
        Some(command) => format!("{obstacle}, so `apply` will wait for its program, or for `{command}`"),
        None => format!("{obstacle}, so `apply` may stop part way: {}", obstacle.help()),
    }
}

/// Builds the "links" check, which reports whether the voters can reach each other.
fn links_check(roster: &Roster<'_>) -> Option<Check> {
    let reading = roster.reading.filter(|reading| reading.membership.voters() > 2)?;
    let check = |outcome, detail: String| Some(Check { name: "links".to_owned(), outcome, detail });
    let gaps = links::gaps(reading);
    let unread = links::answering(reading).find_map(|(name, _)| match reading.vitals.get(name) {
        None => Some(NOBODY_ASKED.to_owned()),
        Some(Err(reason)) => Some(format!("the metrics of {name} cannot be read: {reason}")),
        Some(Ok(vitals)) => {
            vitals.connected.is_none().then(|| format!("{name} does not report its connections"))
        }
    });
    let what = "links between members".to_owned();
    match unread.or_else(|| gaps.first().map(ToString::to_string)) {
        _ if gaps.iter().any(|gap| gap.is_cut) => check(Outcome::Fail, what),
        Some(why) => check(Outcome::Unchecked, why),
        None => check(Outcome::Pass, what),
    }
}

fn admission_check(answer: Option<&Proposal>, present: Option<&Pod>) -> Check {
    let judged = answer.map(|answer| admission::of_successor(answer, present.map(|pod| &pod.counted)));
    let (outcome, detail) = match judged.unwrap_or(Admission::Unknown(NOBODY_ASKED)) {
        Admission::Admitted => (Outcome::Pass, "Pod dry-run"),
        Admission::Refused(_) => (Outcome::Fail, "Pod refused"),
        Admission::Unknown(why) => (Outcome::Unchecked, why),
    };
    Check { name: "new pods".to_owned(), outcome, detail: detail.to_owned() }
}

#[cfg(test)]
#[path = "../../tests/rules/stops.rs"]
mod tests;
