//! Which members a step stops, and what `rules::stopping` says about all steps of a plan.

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

/// The members that the first of these steps stops, removes or deletes.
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

/// The member whose claim an action deletes.
fn deleted_claim(names: &Names, action: &Action) -> Option<usize> {
    match action {
        Action::DeleteClaim { ordinal, .. } | Action::Empty { ordinal, .. } => Some(*ordinal),
        Action::Delete { key, .. } => (0..ORDINALS).find(|one| names.claim(*one) == *key),
        _ => None,
    }
}

/// The stops of all steps, in order.
pub(super) fn all(names: &Names, plan: &Plan) -> Vec<Stop> {
    (0..plan.steps.len()).flat_map(|index| stops(names, &plan.steps[index..])).collect()
}

/// What has to be read before a plan can answer the question.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Wanted {
    /// Whether the members have to say whom they reach.
    pub links: bool,
    /// The member whose next pod needs a dry-run.
    pub pod: Option<usize>,
}

/// What this plan lacks of that.
pub(crate) fn wanted(desired: &Desired, observed: &Observed, plan: &Plan) -> Wanted {
    let stops = all(&desired.names, plan);
    let is_asked = admission(desired, observed, &stops).is_some();
    Wanted {
        links: stops.iter().any(|stop| stop.others_serve),
        pod: first_to_return(observed, &stops).filter(|_| !is_asked),
    }
}

/// What admission says about one pod also holds for the others.
fn first_to_return(observed: &Observed, stops: &[Stop]) -> Option<usize> {
    let returning = stops.iter().filter(|stop| stop.needs_a_pod() && observed.live.pod(&stop.name).is_some());
    returning.map(|stop| stop.ordinal).min()
}

/// The answer about a pod of the template that members will have.
fn admission<'a>(desired: &Desired, observed: &'a Observed, stops: &[Stop]) -> Option<&'a Proposal> {
    let of_new_template = next_pod(desired, &observed.live).and_then(|pod| observed.proposals.get(&pod.key));
    of_new_template.or_else(|| observed.proposals.get(&desired.names.pod(first_to_return(observed, stops)?)))
}

/// Asks the question for every step, and adds the answers to the plan.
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
            // A new pod may be what mends a link. The run asks again.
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

/// Whether the voters reach each other. With two, their statuses show that.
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
