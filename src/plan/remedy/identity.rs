//! Advice for an *identity mismatch*: a pod that has the data of another member or another cluster.
//!
//! Such a pod is stopped first, because clients may be reading and writing the wrong data. The data stays on its
//! volume.
//!
//! For example, `orders-0` runs on a volume of another cluster. The first advice is a `kubectl set image` that
//! stops etcd in that pod. Once the pod is stopped, the advice is to give `orders-0` its own volume back, or else
//! to retain the foreign volume and run `--replace orders-0`.

use super::{Advice, PlannedAdvice, Remedy, causes, choices, describe_blocker, last_copy::RETAIN_PATCH};
use crate::{
    plan::{Code, Intent, data::backup_choice, members::cluster_health, model::context::PlanContext},
    value::{
        command::Command,
        message::{Message, message},
        object::CONTAINER,
    },
    world::{observed::IdentityMismatch, roster::MemberFacts},
};

/// Advises stopping the pods that run on the wrong data. Pods with another cluster's data come first. If there is no
/// pod to stop, advises giving the members their own volumes back. Returns `None` if no member has an identity
/// mismatch, or if another fault has to be fixed first.
pub fn advise_on_identity_mismatches(context: PlanContext<'_>) -> Option<Advice> {
    let mut mismatched: Vec<&MemberFacts<'_>> =
        context.roster.members().filter(|member| member.identity_mismatch().is_some()).collect();
    mismatched.sort_by_key(|member| !member.has_other_cluster_data());
    if mismatched.is_empty() {
        return None;
    }
    advise_stopping_mismatched_pods(context, &mismatched).map(Advice::from).or_else(|| {
        // The fallback would rebuild the members from a leader that may be damaged.
        if cluster_health::is_damage_undecided(context.roster) {
            return None;
        }
        let (fallback, what_it_does) = plan_fallback_for_lost_volumes(context, &mismatched);
        if !fallback.plan.is_applicable() && may_wait_for_other_fault(context, &mismatched) {
            return None;
        }
        let pods = member_names(&mismatched);
        let namespace = &context.desired.names.namespace;
        let whose = if mismatched.len() == 1 { "its" } else { "each its" };
        let what = message!(
            "give {members} {whose} own volume back, and only then run {delete}",
            members = pods.join(" and "),
            whose,
            delete = Command::kubectl(["-n", namespace, "delete", "pod"]).args(&pods),
        );
        let step = Remedy::ByHand { what: describe_fallback(context, &mismatched, fallback, &what_it_does) };
        Some(Advice::with_manual_last_resort(what, "the right volume cannot be brought back", step))
    })
}

/// Whether the other rules should advise if the fallback is blocked. A volume that merely looks empty may well be
/// empty, and then there is no volume to give back.
///
/// With `cluster.data_folder`, members that have swapped their volumes look the same, so that needs a sign of another
/// fault. Otherwise the other rules would advise a restore although all data is there.
fn may_wait_for_other_fault(
    PlanContext { desired, roster, .. }: PlanContext<'_>,
    mismatched: &[&MemberFacts<'_>],
) -> bool {
    let is_down = |member: &MemberFacts<'_>| {
        member.record.is_some() && member.identity_mismatch().is_none() && member.response().is_none()
    };
    mismatched.iter().all(|member| member.identity_mismatch() == Some(&IdentityMismatch::Unseen))
        && (desired.names.data_dir_prefix.is_none() || roster.has_quorum() || roster.members().any(is_down))
}

fn member_names<'a>(mismatched: &[&'a MemberFacts<'_>]) -> Vec<&'a str> {
    mismatched.iter().map(|member| member.name.as_str()).collect()
}

/// Advises stopping the first mixed-up member that still runs, and every other member with the same mismatch. Returns
/// `None` if all are stopped, or if that first member has no pod or no known image.
///
/// The pods are stopped by giving them an image that does not exist. Removing a label would leave existing client
/// connections open, and deleting a pod would make the StatefulSet recreate it.
fn advise_stopping_mismatched_pods(
    PlanContext { desired, roster, .. }: PlanContext<'_>,
    mismatched: &[&MemberFacts<'_>],
) -> Option<Remedy> {
    let running = mismatched.iter().copied().filter(|member| member.mismatch_that_caused_stop().is_none());
    let first = running.clone().next()?;
    let pods = member_names(
        &running.filter(|member| member.identity_mismatch() == first.identity_mismatch()).collect::<Vec<_>>(),
    );
    let image = format!(
        "{CONTAINER}={}",
        first.identity_mismatch()?.image_to_stop_pod(first.pod?.image.as_deref()?)?
    );
    let command = ["-n", &desired.names.namespace, "set", "image", "pod"];
    let is_needed = !first.has_other_cluster_data() && roster.relies_on_unresponsive_voters();
    let downtime = ". Stopping these members breaks the quorum, so expect downtime until their original \
         volumes are reattached";
    Some(Remedy::Kubectl {
        arguments: command.iter().chain(&pods).map(|word| (*word).to_owned()).chain([image]).collect(),
        purpose: format!(
            "stops etcd on {} by setting an image that does not exist. This removes each stopped pod from \
             the Service and keeps its data{}. Then run `status` again",
            pods.join(" and "),
            if is_needed { downtime } else { "" }
        )
        .into(),
    })
}

/// Plans what to do if the members cannot get their own volumes back: replace them if the cluster has a quorum, and
/// recover otherwise. Also returns a phrase that says what the plan does.
fn plan_fallback_for_lost_volumes(
    context: PlanContext<'_>,
    mismatched: &[&MemberFacts<'_>],
) -> (PlannedAdvice, String) {
    if context.roster.has_quorum() {
        let replace = mismatched
            .iter()
            .map(|member| member.name.clone())
            .chain(causes::members_to_replace(context))
            .collect();
        let maintain = causes::maintenance_frees_space(context);
        let space = if maintain { ". To free space, it also deletes the old values of keys" } else { "" };
        let what = format!(
            "rebuilds {} from the other members, and deletes the PVC{space}",
            member_names(mismatched).join(" and ")
        );
        let intent = Intent { replace, maintain, ..Intent::default() };
        (PlannedAdvice::plan_with_needed_flags(context, intent), what)
    } else {
        let what = format!(
            "recovers the cluster from the members that still have their original volumes{}",
            choices::missing_writes_caveat(context)
        );
        (PlannedAdvice::plan_recovery(context), what)
    }
}

/// Describes the fallback for lost volumes. A replacement deletes the PVCs, so the text first says how to retain their
/// volumes. If the plan is blocked, the text suggests an alternative.
fn describe_fallback(
    context: PlanContext<'_>,
    mismatched: &[&MemberFacts<'_>],
    fallback: PlannedAdvice,
    what: &str,
) -> Message {
    let PlannedAdvice { intent, plan, .. } = fallback;
    let replaced: &[&MemberFacts<'_>] = if intent.restore.is_none() { mismatched } else { &[] };
    let volumes: Vec<&str> = replaced.iter().filter_map(|member| member.pvc?.volume.as_deref()).collect();
    let keep = if volumes.is_empty() {
        Message::default()
    } else {
        let retain = Command::kubectl(["patch", "pv"]).args(volumes).args(["-p", RETAIN_PATCH]);
        message!("keep what is on the volume with {retain}. Then ", retain)
    };
    if plan.is_applicable() {
        return message!("{keep}{apply} {what}", keep, apply = Command::apply(intent), what);
    }
    // Only a member that etcd lists can be replaced.
    if context.roster.has_quorum()
        && let Some(member) = mismatched.iter().find(|member| member.listed.is_none())
        && let Some(pvc) = member.pvc
    {
        let namespace = &context.desired.names.namespace;
        let pvc = &pvc.name;
        let pod = &member.name;
        let delete =
            Command::kubectl(["-n", namespace, "delete", &format!("pvc/{pvc}"), &format!("pod/{pod}")]);
        return message!(
            "{keep}{delete} deletes the PVC of {pod}, which is no longer a member",
            keep,
            delete,
            pod
        );
    }
    // Skip the blocking reason about the mismatch itself, because its help text would lead back to this advice.
    let other_reason = plan.blocked.iter().find(|reason| !reason.is(Code::OtherCluster));
    let backup = || backup_choice::help(context.desired, &context.observed.live);
    other_reason
        .map(describe_blocker)
        .or_else(backup)
        .unwrap_or_else(|| message!("use {restore}", restore = Command::restore_with_placeholder()))
}
