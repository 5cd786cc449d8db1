//! Detects members that are running but have rejected this tool's connections since a configuration change.
//!
//! Possible causes include a wrong revocation list, or cipher suites that this tool does not support. A plan that
//! reverts the change must not wait for such a member to respond.

use std::collections::BTreeSet;

use super::procedures::{Listed, State};
use crate::{
    plan::{Warning, WarningCode, model::context::PlanContext},
    value::{command::Command, message::message, reason::Phase},
    world::{
        observed::{Journal, Pod, journal::RunRecord},
        roster::MemberFacts,
    },
};

/// Returns the members that are Ready but have not responded since their pod template changed.
pub fn unresponsive_since_restart(context: PlanContext<'_>) -> BTreeSet<usize> {
    let answering = context.roster.members().filter(|member| member.response().is_some());
    let answering: Vec<&Pod> = answering.filter_map(|member| member.pod).collect();
    let since =
        context.observed.live.journal.found().and_then(Journal::unfinished).map(RunRecord::changing_since);
    // A pod's creation time has a resolution of one second.
    let is_from_unfinished_run =
        |pod: &Pod| since.zip(pod.created).is_some_and(|(since, at)| at.as_second() >= since.as_second());
    // If the pod has not changed, the fault may lie with our own connection.
    let has_changed = |pod: &Pod| match answering.as_slice() {
        // If there are several members and none responds, our connection is the more likely cause, unless the user has
        // reverted the edit.
        [] => {
            let recorded = context.roster.members().filter(|member| member.record.is_some());
            is_from_unfinished_run(pod) && (recorded.count() == 1 || is_edit_reverted(context))
        }
        others => {
            others.iter().all(|other| other.revision != pod.revision)
                && (is_from_unfinished_run(pod) || others.iter().any(|other| other.created < pod.created))
        }
    };
    let runs_changed = |pod: &Pod| pod.ready && !pod.terminating && has_changed(pod);
    context.ordinals_where(|member| member.response().is_none() && member.pod.is_some_and(runs_changed))
}

fn is_edit_reverted(PlanContext { desired, observed, .. }: PlanContext<'_>) -> bool {
    let trial = observed.live.journal.found().and_then(|journal| journal.template_change.trial.as_ref());
    trial.is_some_and(|trial| trial.is_reverted_by(&desired.stack_hash()))
}

/// Advises reverting the stack file if a member has been unresponsive since its pod changed. Ignores the members in
/// `restarted`, which the plan restarts anyway.
pub fn revert_advice(context: PlanContext<'_>, restarted: &BTreeSet<usize>) -> Option<Warning> {
    let name =
        context.desired.names.member(*unresponsive_since_restart(context).difference(restarted).next()?);
    Some(WarningCode::UnresponsiveSinceRestart.warning(format!(
        "{name} has not answered since its pod changed. If a change to the stack file caused that, \
         revert the change and apply"
    )))
}

/// Warns about a running but unresponsive learner with an outdated pod. The new template cannot fix the learner,
/// because learners are not restarted until they are promoted.
pub fn unresponsive_learner_warning(context: PlanContext<'_>, state: &State) -> Option<Warning> {
    let is_stuck_learner = |member: &&MemberFacts<'_>| {
        let runs = member.pod.is_some_and(|pod| pod.phase == Phase::Running && pod.problem.is_none());
        let is_learner = state.members.get(&member.ordinal) == Some(&Listed::Learner);
        is_learner
            && state.stays(member.ordinal)
            && runs
            && member.response().is_none()
            && state.rollout.outdated.contains(&member.ordinal)
    };
    let name = &context.roster.members().find(is_stuck_learner)?.name;
    Some(WarningCode::LearnerUnresponsive.warning(message!(
        "{name} is a learner that does not answer, so it cannot be promoted. Its pod uses an outdated \
         template. If that is the cause, run {replace} to replace the member using the current template",
        name,
        replace = Command::replace(name)
    )))
}
