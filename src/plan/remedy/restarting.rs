//! Advice for members that keep being killed.
//!
//! Such a member is in turn serving, stopping, waiting out the kubelet's back-off, and starting. The advice must not
//! depend on the phase, because the user reads it in one phase and follows it in another.
//!
//! For example, someone has pointed the liveness probe at the client port, and the kubelet stops every member after
//! 30 seconds. The advice is an `apply` with a `--take` for each edited field, even while all members are serving.

use super::{Advice, PlannedAdvice, Remedy, caveats, edits, fallback_remedy};
use crate::{
    desired::Desired,
    plan::{
        Code, Grant, Intent, Plan,
        model::{change::differences, context::PlanContext},
    },
    value::{command::Command, member::quorum, message::message, object::CONTAINER, quantity::join_with_and},
    world::{
        observed::{LastExit, Live, Observed, PodProblem, ProbeKind},
        roster::MemberFacts,
        rules::restarts::{self, Restart},
    },
};

/// The parts of a pod template that can decide whether etcd is killed. etcd also takes arguments from its environment.
const RELEVANT_FIELDS: [&str; 5] = [".livenessProbe", ".startupProbe", ".resources", ".args", ".env"];

/// Advises undoing an edit of the pod template, or else applying a pending change to that template, or else finding
/// out what kills the members. Returns `None` if no member keeps being killed, if a more specific cause is known, or
/// if a plain `apply` would make etcd accept writes again.
pub fn stop_repeated_kills(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let mut killed = restarts::repeated(&context.observed.live, context.now);
    killed.retain(|restart| is_intact_but_killed(context, restart));
    if killed.is_empty() {
        return None;
    }
    let fix = edits::plan_taking_fields(
        context,
        plain_plan,
        edits::is_in_pod_template,
        "be why members keep restarting",
    )
    .or_else(|| plan_new_template(context, plain_plan, &killed));
    if let Some((planned, purpose)) = fix {
        return advise_apply_in_any_phase(context, planned, &purpose, &killed);
    }
    let has_other_fault = |member: &MemberFacts<'_>| {
        killed.iter().all(|restart| restart.pod.name != member.name) && member.certain_cause().is_some()
    };
    if context.roster.members().any(has_other_fault)
        || plain_plan.is_applicable() && plain_plan.clears_space_alarm()
    {
        None
    } else {
        investigate_restarts(context.desired, &killed)
    }
}

/// Advises on members that keep restarting, at a moment when none is known to be down. The stack file may already have
/// the fix, such as a higher memory limit.
pub fn advise_between_restarts(
    PlanContext { desired, observed: Observed { live, .. }, roster, now, .. }: PlanContext<'_>,
    plain_plan: &Plan,
) -> Option<Advice> {
    let restarting = restarts::repeated(live, now);
    let is_resumable = plain_plan.is_applicable() && Intent::default().unfinished_run(live).is_some();
    let has_alarm = roster.etcd_state.is_some_and(|etcd_state| !etcd_state.alarms.is_empty());
    let is_down = |member| roster.member_problem(member).is_some() || member.condition().is_some();
    if is_resumable || has_alarm || roster.members().any(is_down) {
        None
    } else if !restarting.is_empty() && may_stop_restarts(desired, live, plain_plan, &restarting) {
        Some(fallback_remedy(plain_plan, &caveats::rollback(plain_plan, desired, live), None, now))
    } else {
        investigate_restarts(desired, &restarting).map(Advice::from)
    }
}

/// Whether the member could serve if it were left running. A member that fails its startup probe has never served, and
/// a member that was removed from the cluster exits with 0 by itself.
fn is_intact_but_killed(
    PlanContext { roster, .. }: PlanContext<'_>,
    Restart { pod, exit, .. }: &Restart<'_>,
) -> bool {
    let Some(member) = roster.members().find(|member| member.name == pod.name) else { return false };
    let is_removed = roster.etcd_state.is_some() && member.listed.is_none();
    (exit.suggests_signal() || exit.code == LastExit::NO_RECORD)
        && !exit.has_failed(ProbeKind::Startup)
        && !is_removed
        && !member.should_be_replaced()
        && !member.has_recoverable_os_error()
        && member.pod_problem().is_none_or(PodProblem::is_unexplained_exit)
}

/// Plans a plain `apply`, if the stack file has a pod template that may stop the kills.
fn plan_new_template(
    context: PlanContext<'_>,
    plain_plan: &Plan,
    killed: &[Restart<'_>],
) -> Option<(PlannedAdvice, String)> {
    may_stop_restarts(context.desired, &context.observed.live, plain_plan, killed).then(|| {
        let purpose =
            "restarts the members with the pod template of the stack file, which differs from theirs";
        (PlannedAdvice::plan_with_needed_flags(context, Intent::default()), purpose.to_owned())
    })
}

/// Whether the plan gives a restarting member other probes, resources or arguments. A plan that also changes the image
/// does not count, because an upgrade should not begin on an unstable cluster.
fn may_stop_restarts(desired: &Desired, live: &Live, plan: &Plan, restarts: &[Restart<'_>]) -> bool {
    let Some(set) = live.object(&desired.names.stateful_set()) else { return false };
    let is_relevant = |path: &str| RELEVANT_FIELDS.iter().any(|part| path.contains(part));
    // An interrupted run may have changed the StatefulSet, but not yet the pods.
    let revisions = live.revisions.found().into_iter().flatten();
    let is_pod_outdated = revisions
        .filter(|revision| {
            restarts.iter().any(|restart| restart.pod.revision.as_ref() == Some(&revision.name))
        })
        .flat_map(|revision| differences(&revision.template, &set.body["spec"]["template"]))
        .any(|field| is_relevant(&field.path));
    !changes_image(desired, plan)
        && (is_pod_outdated || plan.changed_template_fields(desired).any(is_relevant))
}

fn changes_image(desired: &Desired, plan: &Plan) -> bool {
    plan.changed_template_fields(desired).any(|path| path.ends_with(&format!("[{CONTAINER}].image")))
}

/// Advises the planned `apply`, even if it is blocked at this moment because the killed members are down. Returns
/// `None` if anything else blocks it, or if it deletes or rolls back anything.
fn advise_apply_in_any_phase(
    PlanContext { desired, roster, .. }: PlanContext<'_>,
    PlannedAdvice { intent, plan, .. }: PlannedAdvice,
    purpose: &str,
    killed: &[Restart<'_>],
) -> Option<Remedy> {
    let is_passing =
        plan.blocked.iter().all(|reason| reason.is(Code::Unhealthy) || reason.is(Code::NoQuorum));
    let mut allowances = plan.grants();
    let is_destructive = allowances.has_lasting_effect() || intent.allow_new_certificates;
    if !is_passing
        || is_destructive
        || roster.members().any(|member| member.is_voter() && member.should_be_replaced())
    {
        return None;
    }
    // If the kills already cost the quorum, whether a restart counts as downtime depends on the phase.
    let members = usize::from(desired.stack.members);
    if members.saturating_sub(killed.len()) < quorum(members) {
        allowances.0.extend(killed.iter().map(|restart| Grant::Downtime(restart.pod.name.clone())));
    }
    let caveat = if changes_image(desired, &plan) {
        ". The command also changes etcd's image, so first take any pending upgrade out of the stack file"
    } else {
        ""
    };
    Some(Remedy::Apply {
        flags: [intent.flags(), allowances.flags()].concat(),
        purpose: format!(
            "{purpose}{caveat}. If the command stops because a member is down at that moment, run it again"
        )
        .into(),
    })
}

/// Advises finding out why these members keep restarting. Returns `None` if `restarts` is empty.
fn investigate_restarts(desired: &Desired, restarts: &[Restart<'_>]) -> Option<Remedy> {
    let Restart { pod, exit, .. } = restarts.first()?;
    let names = join_with_and(&Vec::from_iter(restarts.iter().map(|restart| restart.pod.name.as_str())));
    // A probe that failed at an earlier exit does not explain a panic.
    let probe = exit.failed_probe.as_ref().filter(|probe| probe.is_confirmed || !exit.suggests_panic());
    let question = match probe {
        Some(probe) => format!("why the {} probe of {names} fails", probe.kind.name()),
        None => format!("what stops etcd on {names}"),
    };
    let kubectl = Command::kubectl(["-n", &desired.names.namespace]);
    let mut what = message!(
        "find out {question}. {describe} shows the pod's probes and Events, and {logs} shows etcd's log \
         before it exited",
        question,
        describe = kubectl.clone().args(["describe", "pod", &pod.name]),
        logs = kubectl.args(["logs", &pod.name, "-c", CONTAINER, "--previous"]),
    );
    if probe.is_some_and(|probe| probe.kind == ProbeKind::Liveness) {
        what.push(". If etcd is only slow to respond, raise `probes.liveness_threshold` and apply");
    }
    Some(Remedy::ByHand { what })
}
