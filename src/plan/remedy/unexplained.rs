//! Advice for faults that no more specific rule recognizes.
//!
//! The advice is to fix what the evidence shows, or else to try a generic fix. With a quorum, that is a new pod or
//! a new member. Without a quorum, it is a recovery.
//!
//! *Evidence* is what is reported about a member that does not serve, such as its log and its events. A member is
//! *stuck* if its evidence shows a cause. If the evidence shows no cause, the member is stuck once its pod is missing
//! or has been unready for 30 seconds. A *cure* is the text that says how to fix a cause.
//!
//! For example, `orders-1` was Ready for a day and has now hung for a minute, with no known cause. The other two
//! members serve. The advice is to delete its pod, which keeps the data. If the new pod never becomes Ready, the
//! advice is to fix what `status` shows, and to run `--replace orders-1` only if that does not help either.

use jiff::{SignedDuration, Timestamp};

use super::{
    Advice, PlannedAdvice, Remedy, causes, choices, describe_blocker, first_member,
    new_pods::suggest_recreating_pods,
};
use crate::{
    plan::{Action, Code, Intent, Plan, data::restore::stalled, model::context::PlanContext},
    value::{
        command::Command,
        field,
        message::{Message, message},
        object::Kind,
        quantity::join_with_and,
    },
    world::{
        observed::{Pod, PodProblem},
        roster::MemberFacts,
        rules::causes::Cause,
    },
};

const GENERIC_FIX: &str = "fix what is shown above";

const UNFIXABLE: &str = "the fault cannot be fixed";

/// How long a repair may take to bring members back. The kubelet retries a failed mount about every two minutes.
const REPAIR_GRACE_PERIOD: SignedDuration = SignedDuration::from_mins(3);

/// Advises on stuck members, or on a cluster without a quorum, if no more specific rule does.
///
/// Returns `None` before the bootstrap, while members might still be starting, or if a plain `apply` has work to do.
/// There is one exception: a member is down for a known cause, and the `apply` would only resume a run. That run would
/// wait for the member in vain.
pub fn generic_advice(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Advice> {
    let has_waited =
        |member: &MemberFacts<'_>| member.pod.is_none_or(|pod| pod.is_unready_too_long(context.now));
    let is_stuck = |member: &&MemberFacts<'_>| {
        member.cause_from_evidence().is_some() || member.evidence().is_some() && has_waited(member)
    };
    let stuck: Vec<&MemberFacts<'_>> = context.roster.members().filter(is_stuck).collect();
    // Prefer an unresponsive member's cause. A responsive member may only be complaining about a faulty peer.
    let explained = stuck
        .iter()
        .filter(|member| member.cause_from_evidence().is_some() && !member.is_ready_without_client_port())
        .min_by_key(|member| member.response().is_some());
    let cure = explained.and_then(|member| Some(member.cause_from_evidence()?.suggest_fix(&member.name)));
    let waits_in_vain = explained.is_some_and(|member| has_waited(member) && member.response().is_none())
        && plan_only_resumes_run(context, plain_plan);
    if !context.bootstrapped || plain_plan.is_applicable() && !plain_plan.is_empty() && !waits_in_vain {
        return None;
    }
    if let Some(member) =
        stuck.iter().find(|member| member.pod_problem().is_some_and(PodProblem::is_of_image))
    {
        return Some(Remedy::ByHand { what: first_member::describe_fix(member)? }.into());
    }
    // A new pod or member would have the same network problem, and a guess does not justify deleting either. A disk
    // that is still attached elsewhere comes back by itself.
    let needs_no_new_pod = |cause: &Cause| cause.is_network_failure() || *cause == Cause::AttachedElsewhere;
    if explained.and_then(|member| member.cause_from_evidence()).is_some_and(needs_no_new_pod) {
        let fix = cure?;
        let what = message!("{fix}. Then run {status} again", fix, status = Command::tool("status"));
        return Some(offer_recovery_without_quorum(context, Remedy::ByHand { what }));
    }
    if context.roster.has_quorum() {
        advice_with_quorum(context, explained.copied(), &stuck, cure)
    } else {
        advice_without_quorum(context, cure)
    }
}

/// Returns true if the plain plan resumes a run, changes nothing that members need to reach each other, and has no
/// action that stops the members.
fn plan_only_resumes_run(context: PlanContext<'_>, plain_plan: &Plan) -> bool {
    let may_help = |kind: Kind| matches!(kind, Kind::Service | Kind::NetworkPolicy | Kind::Secret);
    Intent::default().unfinished_run(&context.observed.live).is_some()
        && !plain_plan.changes.iter().any(|change| may_help(change.key.kind))
        && !plain_plan
            .steps
            .iter()
            .flat_map(|step| &step.actions)
            .any(|action| matches!(action, Action::StopMembers { .. }))
}

/// Advises on the stuck members of a cluster that has a quorum. `explained` is the member whose evidence shows a
/// cause, and `cure` says how to fix that cause. Returns `None` if no member is stuck.
///
/// If no cause is known, the advice is to restart the running pods that were once Ready. This requires that their data
/// is on volumes and that no member has to be replaced. Otherwise the advice is to fix the fault.
///
/// A replacement deletes data, so it is only offered as a last resort. It is not offered if the cause is known to lie
/// outside the member's data.
fn advice_with_quorum(
    context: PlanContext<'_>,
    explained: Option<&MemberFacts<'_>>,
    stuck: &[&MemberFacts<'_>],
    cure: Option<String>,
) -> Option<Advice> {
    let lost = causes::members_to_replace(context);
    // Prefer a member that is not due to be replaced. That member's fault is what blocks replacing the others.
    let member = explained.or(stuck.iter().copied().min_by_key(|member| lost.contains(&member.name)))?;
    let is_down = |member: &MemberFacts<'_>| {
        context.roster.member_problem(member).is_some() && member.pod.is_some() && !member.seems_to_serve()
    };
    let down = || stuck.iter().filter(|member| is_down(member));
    // If the pod was never Ready, a new pod would fail in the same way.
    let may_restart =
        down().filter(|member| member.pod.is_some_and(|pod| pod.is_running() && pod.was_ready()));
    let pods: Vec<&str> = may_restart.map(|member| member.name.as_str()).collect();
    if cure.is_none() && !pods.is_empty() && !context.desired.names.data_in_pods && lost.is_empty() {
        let silent =
            down().filter(|member| member.evidence().is_some_and(|evidence| evidence.log_ends.is_some()));
        let runtime = silent.filter_map(|member| member.pod?.node.as_ref()).next().map(|node| {
            format!(
                ". If the pod does not terminate, check the container runtime of {node}: etcd hangs when \
                 the runtime stops reading its log output"
            )
        });
        let purpose = format!(
            "restarts {} without deleting any data. If that does not help, {GENERIC_FIX}{}",
            pods.join(" and "),
            runtime.unwrap_or_default()
        );
        return causes::delete(context, "pod", &pods, purpose).map(Advice::from);
    }
    // A running member still has its data, and a replacement would hit the same problem.
    let is_elsewhere = member.pod.is_some_and(Pod::is_running) && cure.is_some()
        || down().any(|member| member.has_recoverable_os_error());
    let may_help = is_down(member) && !is_elsewhere;
    let mut what = Message::from(cure.unwrap_or_else(|| format!("{GENERIC_FIX} for {}", member.name)));
    what.push(suggest_recreating_pods(context));
    let replace = down().map(|member| member.name.clone()).chain(lost).collect();
    let planned = PlannedAdvice::plan_with_needed_flags(
        context,
        Intent { replace, maintain: causes::maintenance_frees_space(context), ..Intent::default() },
    );
    if !may_help || !planned.plan.is_applicable() {
        return Some(Remedy::ByHand { what }.into());
    }
    let replaced = join_with_and(&Vec::from_iter(planned.intent.replace.iter().map(String::as_str)));
    let mut purpose =
        format!("deletes the data of {replaced}, and then copies the cluster's data from the other members");
    if planned.intent.maintain {
        purpose += ". That also deletes the old values of keys (current ones stay)";
    }
    Some(Advice::with_manual_last_resort(
        what,
        replacement_condition(member),
        planned.into_single_remedy(purpose),
    ))
}

/// Returns what the user must check before replacing a stuck member. The condition must go beyond the cause that
/// `status` has printed, or it would read as already met.
fn replacement_condition(member: &MemberFacts<'_>) -> String {
    let name = &member.name;
    match member.cause_from_evidence() {
        Some(Cause::VolumeMissing) => format!("the disk of {name} is lost for good"),
        _ => format!(
            "{name} is still down after that, and its log and Events show no cause outside its volume"
        ),
    }
}

/// Advises on a cluster that has no quorum, although its members are not known to have lost their data. The advice is
/// to fix the fault, or to wait for a recent repair to work. A recovery is only offered as a last resort.
///
/// Returns `None` if a member may be serving, or if the pods do not show when the outage began.
fn advice_without_quorum(context: PlanContext<'_>, cure: Option<String>) -> Option<Advice> {
    let from = stalled::recoverable_from(context.roster)?;
    let mut fix = match (&cure, recent_repair_time(context)) {
        (None, Some(at)) => {
            message!(
                "wait, because the change at {time} may not have reached the pods yet",
                time = stalled::format_time_of_day(at)
            )
        }
        _ => message!(
            "{fix}. The cluster then recovers by itself",
            fix = cure.as_deref().unwrap_or(GENERIC_FIX)
        ),
    };
    fix.push(suggest_recreating_pods(context));
    // Without a known cure, `Advice::remedy` is the recovery command itself, for programs that read that field.
    let combine = if cure.is_none() { Advice::conditional } else { Advice::with_manual_last_resort };
    Some(advise_with_recovery_as_last_resort(context, from, fix, combine))
}

/// Returns the time of the latest attempt at a repair: an apply, or a write to one of the stack's Secrets. The attempt
/// only counts if it came after a member went down, and less than `REPAIR_GRACE_PERIOD` ago.
fn recent_repair_time(PlanContext { observed, roster, now, .. }: PlanContext<'_>) -> Option<Timestamp> {
    let live = &observed.live;
    let down_since = roster.members().filter_map(|member| member.pod?.unready_since).min()?;
    let run = live.journal.found().and_then(|journal| journal.run.as_ref());
    let applied = run.map(|run| run.finished_at.unwrap_or(run.started_at));
    let written = live
        .secrets
        .keys()
        .filter_map(|key| field::last_manager(&live.object(key)?.body)?.time?.parse().ok());
    written.chain(applied).max().filter(|at| *at > down_since && now < *at + REPAIR_GRACE_PERIOD)
}

/// Advises `fix`, with a recovery as the last resort in case the fix fails. `from` is the earliest time at which a
/// recovery is allowed. If the recovery can be offered now, `combine` joins the two steps.
///
/// Before `from`, or while a recent repair may still work, the advice only says when a recovery will be offered. If
/// the recovery would still be blocked at that time, it is not mentioned.
fn advise_with_recovery_as_last_resort(
    context: PlanContext<'_>,
    from: Timestamp,
    fix: Message,
    combine: fn(Message, &'static str, Remedy) -> Advice,
) -> Advice {
    let plan_at = |now| PlannedAdvice::plan_recovery(PlanContext { now, ..context });
    let repaired_by = recent_repair_time(context).map(|at| at + REPAIR_GRACE_PERIOD);
    let recovery = plan_at(context.now);
    if recovery.plan.is_applicable() && repaired_by.is_none() {
        let purpose = format!(
            "starts a new cluster from the newest database that the members have{}",
            choices::missing_writes_caveat(context)
        );
        return combine(fix, UNFIXABLE, recovery.into_single_remedy(purpose));
    }
    let from = from.max(repaired_by.unwrap_or(from));
    let plan = if from > context.now { plan_at(from).plan } else { recovery.plan };
    if plan.is_applicable() {
        let what = message!(
            "{fix}. If there is still no quorum at {time}, `status` offers a recovery from the members' data",
            fix,
            time = stalled::format_time_of_day(from)
        );
        return Remedy::ByHand { what }.into();
    }
    match plan.blocked.iter().find(|reason| reason.is(Code::PvcLost)) {
        Some(reason) => {
            Advice::with_manual_last_resort(fix, UNFIXABLE, Remedy::ByHand { what: describe_blocker(reason) })
        }
        None => Remedy::ByHand { what: fix }.into(),
    }
}

/// Adds the offer of a recovery to a `Remedy::ByHand`, unless the cluster has a quorum or a member might be serving.
/// The advice is left unchanged if its remedy is of another kind, or if it already has a last resort.
pub fn offer_recovery_without_quorum(context: PlanContext<'_>, advice: impl Into<Advice>) -> Advice {
    match (advice.into(), stalled::recoverable_from(context.roster)) {
        (Advice { remedy: Remedy::ByHand { what }, last_resort: None }, Some(from))
            if !context.roster.has_quorum() =>
        {
            advise_with_recovery_as_last_resort(context, from, what, Advice::with_manual_last_resort)
        }
        (advice, _) => advice,
    }
}
