//! Detects when the failing members have a different pod template from the healthy members.
//!
//! For example, a proxy variable is added to the stack file. `orders-2` restarts with the new template and cannot
//! dial its peers, although it may look healthy because they still dial it. `orders-0` and `orders-1` have the old
//! template and work. The advice names the field that differs, and says to revert it. Once the stack file is
//! reverted, the advice is the `apply` that restarts `orders-2`.

use super::{Advice, PlannedAdvice, Remedy};
use crate::{
    plan::{
        Code, Intent, Plan,
        failed_start::{FailedStart, restarting_member},
        model::{change::differences, context::PlanContext},
        stops,
    },
    value::message::message,
    world::{
        observed::{Observed, Revision},
        roster::{MemberFacts, Roster},
        rules::peer_connections,
    },
};

/// Advises reverting the edit if a member has been down since a run changed its pod template. Once the stack file has
/// another template, the advice is to apply it. Returns `None` if the revert has been applied and did not help.
pub fn revert_if_member_cannot_start(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Advice> {
    let failed = FailedStart::find(context.desired, &context.observed.live, context.roster)?;
    if failed.is_addressed_by(plain_plan) {
        let purpose = format!("restarts {} with the pod template of the stack file", failed.names());
        return Some(PlannedAdvice::plan_with_needed_flags(context, Intent::default()).into_advice(purpose));
    }
    if failed.is_file_reverted() {
        return None;
    }
    let what = message!("{fix}. {problem}", fix = failed.describe_fix(), problem = failed.describe());
    Some(Remedy::ByHand { what }.into())
}

/// Advises waiting if a plan is blocked only because an unfinished run has just restarted a member.
pub fn wait_for_restarting_member(
    PlanContext { observed, roster, now, .. }: PlanContext<'_>,
    plain_plan: &Plan,
) -> Option<Remedy> {
    let name = restarting_member(&observed.live, roster, now)?;
    let what = format!(
        "wait until the pod of {name} is Ready, and then apply again. It is restarting for the unfinished run"
    );
    let is_blocked = plain_plan.is_blocked_by(Code::Unhealthy) || plain_plan.is_blocked_by(Code::NoQuorum);
    is_blocked.then(|| Remedy::ByHand { what: what.into() })
}

/// Advises reverting a pod template that prevents members from dialing their peers.
///
/// If the plain plan restarts all affected members, the advice is to apply it. Otherwise, it is to revert the stack
/// file. Returns `None` unless the affected voters share one template and all other voters share another.
pub fn revert_if_dialing_fails(
    context @ PlanContext { desired, roster, .. }: PlanContext<'_>,
    plain_plan: &Plan,
) -> Option<Advice> {
    let peer_failures = peer_connections::confirmed_failures(roster.etcd_state?);
    let cannot_dial = |member: &MemberFacts<'_>| {
        peer_failures.iter().any(|failure| failure.is_one_way && failure.ends[0] == member.name)
    };
    let (names, fields) = template_difference(context.observed, roster, cannot_dial)?;
    let stops = stops::stops_of_plan(&desired.names, plain_plan);
    let stays = |member: &MemberFacts<'_>| {
        cannot_dial(member) && stops.iter().all(|stop| stop.ordinal != member.ordinal)
    };
    if !roster.members().any(stays) {
        let purpose = format!("restarts {names} with the pod template of the stack file");
        return Some(PlannedAdvice::plan_with_needed_flags(context, Intent::default()).into_advice(purpose));
    }
    let what = format!(
        "compare the pod of {names} with the healthy pods: it differs in {fields}. If you find no other \
         cause for the problem above, change the stack file to match the healthy pods, and run `status` again"
    );
    Some(Remedy::ByHand { what: what.into() }.into())
}

/// Describes how the unhealthy voters' pod template differs from that of the healthy voters.
///
/// The difference need not be the cause. A member that is down restarts first, so it may be alone on the new
/// template even if its fault is unrelated.
pub fn describe_difference(observed: &Observed, roster: &Roster<'_>) -> Option<String> {
    let (names, fields) =
        template_difference(observed, roster, |member| roster.member_problem(member).is_some())?;
    Some(format!("the pod of {names} differs from the healthy pods in {fields}"))
}

/// Returns the names of the voters that match the predicate, and up to five fields in which their pod template
/// differs. Returns `None` unless those voters share one template and all other voters share another.
fn template_difference(
    observed: &Observed,
    roster: &Roster<'_>,
    is_unhealthy: impl Fn(&MemberFacts<'_>) -> bool,
) -> Option<(String, String)> {
    let voters = roster.members().filter(|member| member.is_voter());
    let (unhealthy, healthy): (Vec<_>, Vec<_>) = voters.partition(|member| is_unhealthy(member));
    let template = |group: &[&MemberFacts<'_>]| -> Option<&Revision> {
        let has = |member: &MemberFacts<'_>, revision: &Revision| {
            member.pod.is_some_and(|pod| pod.revision.as_ref() == Some(&revision.name))
        };
        if group.is_empty() {
            return None;
        }
        observed
            .live
            .revisions
            .found()?
            .iter()
            .find(|revision| group.iter().all(|member| has(member, revision)))
    };
    let fields = differences(&template(&healthy)?.template, &template(&unhealthy)?.template);
    let fields = fields.into_iter().take(5).map(|field| format!("`{}`", field.path));
    let names: Vec<&str> = unhealthy.iter().map(|member| member.name.as_str()).collect();
    Some((names.join(" and "), fields.reduce(|list, path| format!("{list}, {path}"))?))
}
