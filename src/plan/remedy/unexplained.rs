//! What is the way out of a fault that no other remedy knows?
//!
//! The advice is to fix what the evidence shows, or else to do what needs no diagnosis. With a quorum, that is a
//! new pod or a new member. Without a quorum, it is a recovery.
//!
//! *Evidence* is what is reported about a member that does not serve, such as its log and its events. A member is
//! *stuck* if its evidence shows a cause, or if it has evidence and has no pod or has been unready for 30 seconds.
//! A *cure* is the text that says how to fix a cause.
//!
//! For example, `orders-1` was Ready for a day and has now hung for a minute, with no known cause. The other two
//! members serve. The advice is to delete its pod, which keeps the data. If the new pod never becomes Ready, the
//! advice is to fix what `status` shows, and to run `--replace orders-1` only if the volume or the data is at
//! fault.

use super::{PlannedAdvice, Remedy, causes, describe, new_pods::new_pods_offer};
use crate::{
    plan::{Action, Code, Command, Intent, Plan, Restore, data::restore::stalled, model::given::Given},
    value::object::Kind,
    world::{observed::Pod, roster::Known, rules::causes::Cause},
};

const SHOWN: &str = "fix what is shown above";

/// Advises on stuck members, or on a cluster without a quorum, if no more specific rule does.
///
/// `None` while members may only be starting, and before the bootstrap. Also `None` if a plain `apply` has
/// something to try, unless that `apply` would only resume a run and wait in vain for a member that is down for a
/// known cause.
pub fn way_out(given: Given<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let has_waited = |known: &Known<'_>| known.pod.is_none_or(|pod| pod.stays_unready(given.now));
    let is_stuck =
        |known: &&Known<'_>| known.shown_cause().is_some() || known.evidence().is_some() && has_waited(known);
    let stuck: Vec<&Known<'_>> = given.roster.members().filter(is_stuck).collect();
    // Prefer the cause of a member that does not answer: one that answers may only be missing a faulty peer.
    let explained = stuck
        .iter()
        .filter(|known| known.shown_cause().is_some() && !known.is_only_ready())
        .min_by_key(|known| known.answer().is_some());
    let cure = explained.and_then(|known| Some(known.shown_cause()?.cure(&known.name)));
    let waits_in_vain = explained.is_some_and(|known| has_waited(known) && known.answer().is_none())
        && only_resumes(given, plain_plan);
    if !given.bootstrapped || plain_plan.is_applicable() && !plain_plan.is_empty() && !waits_in_vain {
        return None;
    }
    // A new pod or a new member would meet the same broken link, and a guess justifies deleting neither.
    if let Some(known) = explained.filter(|known| known.shown_cause().is_some_and(Cause::is_of_network)) {
        let what =
            format!("{}. Then run `etcdctl-stack status FILE` again", known.shown_cause()?.cure(&known.name));
        return Some(or_recover(given, Remedy::ByHand { what }));
    }
    if given.roster.has_quorum() {
        advice_with_quorum(given, explained.copied(), &stuck, cure)
    } else {
        advice_without_quorum(given, cure)
    }
}

/// Whether the plain plan resumes a run, changes nothing that members need to reach each other, and has no action
/// that stops the members.
fn only_resumes(given: Given<'_>, plain_plan: &Plan) -> bool {
    let may_help = |kind: Kind| matches!(kind, Kind::Service | Kind::NetworkPolicy | Kind::Secret);
    Intent::default().unfinished_run(&given.observed.live).is_some()
        && !plain_plan.changes.iter().any(|change| may_help(change.key.kind))
        && !plain_plan
            .steps
            .iter()
            .flat_map(|step| &step.actions)
            .any(|action| matches!(action, Action::StopMembers { .. }))
}

/// Advises on the stuck members of a cluster that has a quorum. `explained` is the member whose evidence shows a
/// cause, and `cure` says how to fix that cause. `None` if no member is stuck.
///
/// If no cause is known, running pods that were Ready before are restarted, provided that their data is on volumes
/// and no member has to be replaced. Otherwise the advice is to fix the fault. A replacement deletes data, so it is
/// only added as a last step, and not if the cause is known to lie outside the member's data.
fn advice_with_quorum(
    given: Given<'_>,
    explained: Option<&Known<'_>>,
    stuck: &[&Known<'_>],
    cure: Option<String>,
) -> Option<Remedy> {
    let lost = causes::to_replace(given);
    // Prefer a member that need not be replaced anyway: it is the one that holds the replacement up.
    let known = explained.or(stuck.iter().copied().min_by_key(|known| lost.contains(&known.name)))?;
    let names = &given.desired.names;
    let is_down = |known: &Known<'_>| {
        given.roster.ailment(known).is_some() && known.pod.is_some() && !known.seems_to_serve()
    };
    let down = || stuck.iter().filter(|known| is_down(known));
    let may_restart = down().filter(|known| known.pod.is_some_and(|pod| pod.runs() && was_ready(pod)));
    let pods: Vec<&str> = may_restart.map(|known| known.name.as_str()).collect();
    if cure.is_none() && !pods.is_empty() && !names.data_in_pods && lost.is_empty() {
        let silent =
            down().filter(|known| known.evidence().is_some_and(|evidence| evidence.log_ends.is_some()));
        let runtime = silent.filter_map(|known| known.pod?.node.as_ref()).next().map(|node| {
            format!(". If the pod does not end, check the container runtime of {node}: etcd hangs when nobody reads its log")
        });
        return Some(Remedy::Kubectl {
            arguments: ["-n", &names.namespace, "delete", "pod"]
                .iter()
                .chain(&pods)
                .map(|word| (*word).to_owned())
                .collect(),
            purpose: format!(
                "starts {} again, with the data. If that does not help, {SHOWN}{}",
                pods.join(" and "),
                runtime.unwrap_or_default()
            ),
        });
    }
    // A member that runs has its data, and a new one would meet the same cause.
    let is_elsewhere =
        known.pod.is_some_and(Pod::runs) && cure.is_some() || down().any(|member| member.is_hindered());
    let may_help = is_down(known) && !is_elsewhere;
    let mut what = cure.unwrap_or_else(|| format!("{SHOWN} for {}", known.name));
    what += &new_pods_offer(given);
    let replace = down().map(|known| known.name.clone()).chain(lost).collect();
    let PlannedAdvice { intent, plan, .. } = PlannedAdvice::with(
        given,
        Intent { replace, maintain: causes::has_free_space(given), ..Intent::default() },
    );
    if may_help && plan.is_applicable() {
        let replace = Command::apply(intent.clone());
        what += &format!(". Only if the volume or the data is at fault, run {replace}");
        if intent.maintain {
            what += ". That also deletes the old values of keys (current ones stay)";
        }
    }
    Some(Remedy::ByHand { what })
}

/// Whether an unready pod was Ready at some time. If it never was, a new pod would fail in the same way. The
/// kubelet reports a new pod as unready within seconds, so a later date means that the pod was Ready in between.
fn was_ready(pod: &Pod) -> bool {
    pod.created
        .zip(pod.unready_since)
        .is_some_and(|(created, since)| since.duration_since(created).as_secs() > 10)
}

/// Advises on a cluster that has no quorum, although its members are not known to have lost their data. If no cure
/// is known and a recovery is applicable, the recovery is the advice. Otherwise the advice is to fix the fault,
/// with a recovery as the alternative.
///
/// `None` if a member may be serving, or no pod tells since when none has.
fn advice_without_quorum(given: Given<'_>, cure: Option<String>) -> Option<Remedy> {
    let from = stalled::recoverable_from(given.roster)?;
    let recover = recovery(given);
    if cure.is_none() && recover.plan.is_applicable() {
        return Some(recover.advise(&format!(
            "continues with the newest database that the members have, as a new cluster. Only run it if you cannot \
             {SHOWN}: the cluster would then recover by itself{}",
            new_pods_offer(given)
        )));
    }
    let fix = format!("{}. The cluster then recovers by itself", cure.as_deref().unwrap_or(SHOWN));
    Some(Remedy::ByHand { what: fix + &new_pods_offer(given) + &recovery_offer(given, from, &recover) })
}

/// Plans `--recover`.
fn recovery(given: Given<'_>) -> PlannedAdvice {
    PlannedAdvice::with(given, Intent { restore: Some(Restore::Survivors), ..Intent::default() })
}

/// A sentence that offers a recovery after advice that may not work. `from` is the time from which the cluster may
/// be given up, and `recover` is the recovery as planned now.
///
/// If the recovery only becomes applicable at `from`, the sentence names that time. If it would be blocked even
/// then, no recovery is promised: the sentence describes a lost claim that blocks it, or is empty.
fn recovery_offer(given: Given<'_>, from: jiff::Timestamp, recover: &PlannedAdvice) -> String {
    let command = Command::apply(recover.intent.clone());
    if recover.plan.is_applicable() {
        return format!(
            ". If that cannot be done, {command} continues with the newest database that the members have{}",
            super::choices::left_out(given)
        );
    }
    let later = (from > given.now).then(|| recovery(Given { now: from, ..given }));
    let plan = &later.as_ref().unwrap_or(recover).plan;
    if plan.is_applicable() {
        return format!(
            ". If there is still no quorum at {}, `status` offers a recovery from the members' data",
            stalled::time(from)
        );
    }
    let kept = plan.blocked.iter().find(|reason| reason.is(Code::ClaimLost));
    kept.map(|reason| format!(". If that cannot be done: {}", describe(reason))).unwrap_or_default()
}

/// Adds the offer of a recovery to a `Remedy::ByHand`, if the cluster has no quorum and no member may be serving.
/// Any other remedy is returned as it is.
pub fn or_recover(given: Given<'_>, remedy: Remedy) -> Remedy {
    let from = stalled::recoverable_from(given.roster).filter(|_| !given.roster.has_quorum());
    let (Remedy::ByHand { what }, Some(from)) = (&remedy, from) else { return remedy };
    let recover = recovery(given);
    Remedy::ByHand { what: format!("{what}{}", recovery_offer(given, from, &recover)) }
}
