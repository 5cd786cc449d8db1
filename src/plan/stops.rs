//! Works out which members a plan stops, and checks that stopping them is safe.
//!
//! The safety rules live in `rules::stopping`: a member must be able to start again, and the rest of the
//! cluster must keep working while it is down. This module applies those rules to a whole plan, so that the
//! user sees any problems before approving it. The executor applies them again before each step, because the
//! cluster may have changed by then.

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::{
    Action, Blocked, Check, CheckKind, CheckOutcome, Code, Draft, Fact, RestartReason, Step, Wait, Warning,
    WarningCode, model::blocked::NOBODY_ASKED, objects::dry_runs::dry_run_of_next_pod, trust::mismatch,
};
use crate::{
    desired::{Desired, Names, ORDINALS},
    value::{certificate::Side, message::message, object::ObjectKey},
    world::{
        observed::{DryRun, EtcdState, Lookup, Observed, Pod},
        roster::Roster,
        rules::{
            admission::{self, Admission},
            peer_connections,
            stopping::{Evidence, MemberStop, Obstacle, obstacles},
        },
    },
};

/// Returns the members that `steps[0]` stops, removes or pauses for defragmentation.
///
/// Pass the rest of the plan as well. The later steps determine whether a member starts again and whether its
/// PVC is deleted.
pub(crate) fn stops_of_first_step(names: &Names, steps: &[Step]) -> Vec<MemberStop> {
    let Some(step) = steps.first() else { return Vec::new() };
    step.actions.iter().flat_map(|action| stops_for_action(names, action, step, steps)).collect()
}

/// Returns the members stopped by one action of `step`. `remaining_steps` starts with `step` itself.
///
/// The match has no default arm, so that a new action cannot skip the safety rules.
fn stops_for_action(
    names: &Names,
    action: &Action,
    step: &Step,
    remaining_steps: &[Step],
) -> Vec<MemberStop> {
    let remaining_actions = || remaining_steps.iter().flat_map(|step| &step.actions);
    // The baseline is a permanent shutdown. Each arm below spells out how its action differs from that.
    let shutdown = |ordinal: usize| MemberStop {
        ordinal,
        name: names.member(ordinal),
        deletes_pod: true,
        deletes_pvc: remaining_actions().any(|action| deleted_pvc_ordinal(names, action) == Some(ordinal)),
        returns: false,
        others_serve: false,
    };

    match action {
        Action::Restart { ordinal, why, .. } => {
            // `Refusing` members have loaded an invalid CA and reject each other. They all restart at once,
            // so the cluster is not expected to stay available.
            let others_serve = *why != RestartReason::Refusing;
            vec![MemberStop { returns: true, others_serve, ..shutdown(*ordinal) }]
        }
        Action::RestartTogether { ordinals } => {
            ordinals.iter().map(|&ordinal| MemberStop { returns: true, ..shutdown(ordinal) }).collect()
        }
        Action::EndPods { ordinals } => ordinals.iter().map(|&ordinal| shutdown(ordinal)).collect(),
        Action::StopMembers { .. } => {
            // This action scales the StatefulSet to zero and names no members, so we read them off the
            // step's waits. They start again if the plan goes on to wait for a running cluster.
            let returns = remaining_steps
                .iter()
                .flat_map(|step| &step.after)
                .any(|wait| matches!(wait, Wait::Bootstrapped { .. } | Wait::Back { .. }));
            step.after
                .iter()
                .filter_map(|wait| match wait {
                    Wait::Gone { ordinal } => Some(MemberStop { returns, ..shutdown(*ordinal) }),
                    _ => None,
                })
                .collect()
        }
        Action::RemoveMember { name, .. } => {
            let Some(ordinal) = names.ordinal_named(name) else { return Vec::new() };
            // A member that is also dropped from the journal is leaving for good. Otherwise it will rejoin.
            let is_leaving = remaining_actions()
                .any(|action| matches!(action, Action::ForgetMember { name: dropped } if dropped == name));
            vec![MemberStop { returns: !is_leaving, others_serve: true, ..shutdown(ordinal) }]
        }
        // Defragmentation deletes nothing, but the member cannot serve requests until it finishes.
        Action::Defragment { ordinal, .. } => vec![MemberStop {
            deletes_pod: false,
            deletes_pvc: false,
            returns: true,
            others_serve: true,
            ..shutdown(*ordinal)
        }],
        Action::Empty { ordinal, .. } => vec![MemberStop { returns: true, ..shutdown(*ordinal) }],
        Action::Delete { .. } | Action::DeletePvc { .. } | Action::DiscardBootstrapPvc { .. } => {
            Vec::from_iter(deleted_pvc_ordinal(names, action).map(shutdown))
        }
        Action::AddLearner { .. }
        | Action::Adopt { .. }
        | Action::AdoptCluster { .. }
        | Action::Apply { .. }
        | Action::BeginBootstrap
        | Action::Bind { .. }
        | Action::ChangeAuth { .. }
        | Action::Compact
        | Action::CreateNamespace { .. }
        | Action::CreatePod { .. }
        | Action::DeleteNamespace { .. }
        | Action::DeleteRecords
        | Action::Disarm
        | Action::DisarmStopHook { .. }
        | Action::Downgrade { .. }
        | Action::FlushLogs
        | Action::ForgetCluster
        | Action::ForgetMember { .. }
        | Action::GiveSourceBack
        | Action::Grow { .. }
        | Action::Issue { .. }
        | Action::LabelPvc { .. }
        | Action::MoveIn { .. }
        | Action::Orphan { .. }
        | Action::Promote { .. }
        | Action::ProtectPvc { .. }
        | Action::RestoreKeys { .. }
        | Action::ReadVolumes { .. }
        | Action::RecordCluster
        | Action::RecordMember { .. }
        | Action::RecordVersion { .. }
        | Action::RecreateUnboundPvc { .. }
        | Action::Release { .. }
        | Action::RemoveField { .. }
        | Action::RequireExpect
        | Action::RecordCertificates { .. }
        | Action::RevokeCertificates { .. }
        | Action::Restore { .. }
        | Action::SaveSurvivors { .. }
        | Action::HideHelmRelease { .. }
        | Action::SetPeerUrls { .. }
        | Action::Snapshot
        | Action::StageSnapshot { .. }
        | Action::StartAgain { .. }
        | Action::StopRequiringExpect { .. }
        | Action::TakeOutOfRelease { .. } => Vec::new(),
    }
}

/// If `action` deletes a member's PVC, returns that member's ordinal.
fn deleted_pvc_ordinal(names: &Names, action: &Action) -> Option<usize> {
    match action {
        Action::DeletePvc { ordinal, .. } | Action::Empty { ordinal, .. } => Some(*ordinal),
        Action::DiscardBootstrapPvc { .. } => Some(0),
        Action::Delete { key, .. } => (0..ORDINALS).find(|&ordinal| names.pvc(ordinal) == *key),
        Action::AddLearner { .. }
        | Action::Adopt { .. }
        | Action::AdoptCluster { .. }
        | Action::Apply { .. }
        | Action::BeginBootstrap
        | Action::Bind { .. }
        | Action::ChangeAuth { .. }
        | Action::Compact
        | Action::CreateNamespace { .. }
        | Action::CreatePod { .. }
        | Action::Defragment { .. }
        | Action::DeleteNamespace { .. }
        | Action::DeleteRecords
        | Action::Disarm
        | Action::DisarmStopHook { .. }
        | Action::Downgrade { .. }
        | Action::EndPods { .. }
        | Action::FlushLogs
        | Action::ForgetCluster
        | Action::ForgetMember { .. }
        | Action::GiveSourceBack
        | Action::Grow { .. }
        | Action::Issue { .. }
        | Action::LabelPvc { .. }
        | Action::MoveIn { .. }
        | Action::Orphan { .. }
        | Action::Promote { .. }
        | Action::ProtectPvc { .. }
        | Action::RestoreKeys { .. }
        | Action::ReadVolumes { .. }
        | Action::RecordCluster
        | Action::RecordMember { .. }
        | Action::RecordVersion { .. }
        | Action::RecreateUnboundPvc { .. }
        | Action::Release { .. }
        | Action::RemoveField { .. }
        | Action::RemoveMember { .. }
        | Action::RequireExpect
        | Action::RecordCertificates { .. }
        | Action::RevokeCertificates { .. }
        | Action::Restart { .. }
        | Action::RestartTogether { .. }
        | Action::Restore { .. }
        | Action::SaveSurvivors { .. }
        | Action::HideHelmRelease { .. }
        | Action::SetPeerUrls { .. }
        | Action::Snapshot
        | Action::StageSnapshot { .. }
        | Action::StartAgain { .. }
        | Action::StopMembers { .. }
        | Action::StopRequiringExpect { .. }
        | Action::TakeOutOfRelease { .. } => None,
    }
}

/// Returns every stop in the plan, in step order. A member can appear more than once.
pub(super) fn stops_of_plan(names: &Names, plan: &Draft) -> Vec<MemberStop> {
    (0..plan.steps.len()).flat_map(|index| stops_of_first_step(names, &plan.steps[index..])).collect()
}

/// The extra data that `check` needs from the cluster. It is only fetched for plans that stop members.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Wanted {
    /// Whether to fetch the members' metrics and logs, which show which peers each member is connected to.
    pub peer_connections: bool,
    /// The ordinal of a member whose replacement pod should be dry-run.
    pub pod: Option<usize>,
}

/// Returns the data to fetch before this plan's stops can be checked.
pub(crate) fn data_to_fetch(desired: &Desired, observed: &Observed, plan: &Draft) -> Wanted {
    let stops = stops_of_plan(&desired.names, plan);
    let has_dry_run = pod_dry_run(desired, observed, &stops).is_some();
    Wanted {
        peer_connections: stops.iter().any(|stop| stop.others_serve),
        pod: if has_dry_run { None } else { ordinal_to_dry_run(observed, &stops) },
    }
}

/// Picks the member whose replacement pod we dry-run: the lowest ordinal whose pod exists and will be
/// recreated. All members share a pod template, so one dry run stands in for all of them.
fn ordinal_to_dry_run(observed: &Observed, stops: &[MemberStop]) -> Option<usize> {
    stops
        .iter()
        .filter(|stop| stop.needs_a_pod() && observed.live.pod(&stop.name).is_some())
        .map(|stop| stop.ordinal)
        .min()
}

/// Returns the API server's response to a dry run of a member pod, if we have one.
///
/// A plan that adds pods or changes the pod template has its own dry run. We prefer that one, because it uses
/// the template that the members will restart with.
fn pod_dry_run<'a>(desired: &Desired, observed: &'a Observed, stops: &[MemberStop]) -> Option<&'a DryRun> {
    if let Some((_, response)) = dry_run_of_next_pod(desired, observed) {
        return Some(response);
    }
    let ordinal = ordinal_to_dry_run(observed, stops)?;
    observed.dry_runs.get(&desired.names.pod(ordinal))
}

/// Checks every stop in the plan, and adds the results to its `blocked`, `warnings` and `checks`.
pub(super) fn check(
    plan: &mut Draft,
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'_>,
    now: Timestamp,
) {
    let names = &desired.names;
    let stops = stops_of_plan(names, plan);
    let dry_run = pod_dry_run(desired, observed, &stops);
    let evidence = shared_evidence(plan, desired, observed, roster, dry_run, now);
    let Assessment { findings, serving } = assess_stops(&stops, roster, evidence);

    for Finding { obstacle, stop, is_blocking } in findings {
        if is_blocking {
            plan.blocked.push(obstacle_to_blocker(&obstacle, stop, &names.namespace));
        } else {
            plan.warnings.push(warning_about(&obstacle, &names.namespace));
        }
    }
    if !plan.is_blocked_by(Code::Unhealthy) {
        plan.blocked.extend(voters_without_kubelet(&stops, roster));
    }

    if roster.seems_healthy_but_unreachable() {
        plan.checks.push(Check::new(
            CheckKind::Quorum,
            CheckOutcome::Unchecked,
            "this tool cannot reach enough members",
        ));
    } else if serving.iter().any(|stop| stop.others_serve) {
        let hidden = peer_connections::why_logs_hide_failures(&observed.live, &names.stateful_set());
        plan.checks.extend(peer_connectivity_check(roster, hidden));
    }
    let has_pod_check = plan.checks.iter().any(|check| check.kind == CheckKind::Pod);
    if !has_pod_check && let Some(stop) = serving.iter().find(|stop| stop.needs_a_pod()) {
        plan.checks.push(admission_check(dry_run, observed.live.pod(&stop.name)));
    }
}

/// Collects the evidence that is the same for every member. `assess_stops` fills in the pod and the PVC.
///
/// If the plan is already blocked by a rejected pod or a bad certificate, we leave that evidence out so that
/// the problem is not reported twice.
fn shared_evidence<'a>(
    plan: &Draft,
    desired: &'a Desired,
    observed: &'a Observed,
    roster: &'a Roster<'_>,
    dry_run: Option<&'a DryRun>,
    now: Timestamp,
) -> Evidence<'a> {
    let mut evidence = Evidence {
        etcd_state: roster.etcd_state,
        pod: None,
        pvc: None,
        admission: None,
        mounted: Vec::new(),
        trust_mismatch: None,
        trusted_finalizers: &desired.names.trusted_finalizers,
        now,
    };
    if !plan.is_blocked_by(Code::PodRefused) && !plan.is_blocked_by(Code::Quota) {
        evidence.admission = dry_run;
    }
    if !plan.is_blocked_by(Code::ExistingCertificate) {
        evidence.trust_mismatch = mismatch::find_trust_mismatch(desired, observed);
        let reissued = secrets_issued_by(plan);
        for key in Side::BOTH.map(|side| desired.names.mounted(side)) {
            // Skip a Secret that the plan overwrites anyway, or that we failed to read.
            let is_unreadable = matches!(observed.live.objects.get(&key), Some(Lookup::Failed(_)));
            if !reissued.contains(&key) && !is_unreadable {
                let secret = observed.live.secrets.get(&key);
                evidence.mounted.push((key, secret));
            }
        }
    }
    evidence
}

fn secrets_issued_by(plan: &Draft) -> BTreeSet<ObjectKey> {
    plan.steps
        .iter()
        .flat_map(|step| &step.actions)
        .filter_map(|action| match action {
            Action::Issue { object, .. } => Some(object.key.clone()),
            _ => None,
        })
        .collect()
}

struct Assessment<'a> {
    /// One entry per distinct obstacle, in the order they were found.
    findings: Vec<Finding<'a>>,
    /// The stops whose member is currently serving clients.
    serving: Vec<&'a MemberStop>,
}

struct Finding<'a> {
    obstacle: Obstacle,
    /// The first stop that the obstacle blocks or, if it blocks none, the first that it affects.
    stop: &'a MemberStop,
    /// Whether the obstacle blocks the plan. If not, it is reported as a warning.
    is_blocking: bool,
}

/// Finds the obstacles to each stop, and decides which of them block the plan.
///
/// An obstacle only blocks if the member is serving clients. Stopping a member that is already down costs
/// nothing, and blocking the plan could prevent its repair.
fn assess_stops<'s, 'e>(
    stops: &'s [MemberStop],
    roster: &'e Roster<'_>,
    mut evidence: Evidence<'e>,
) -> Assessment<'s> {
    let mut findings: Vec<Finding<'s>> = Vec::new();
    let mut serving = Vec::new();
    for (index, stop) in stops.iter().enumerate() {
        let Some(member) = roster.at(stop.ordinal) else { continue };
        evidence.pod = member.pod;
        evidence.pvc = member.pvc;
        let is_serving = evidence.serves();
        if is_serving {
            serving.push(stop);
        }
        for obstacle in obstacles(stop, &evidence) {
            let is_blocking =
                is_serving && stop.is_blocked_by_obstacles() && !may_be_fixed_by(&obstacle, &stops[..index]);
            let finding = Finding { obstacle, stop, is_blocking };
            match findings.iter_mut().find(|earlier| earlier.obstacle == finding.obstacle) {
                Some(earlier) if is_blocking && !earlier.is_blocking => *earlier = finding,
                Some(_) => {}
                None => findings.push(finding),
            }
        }
    }
    Assessment { findings, serving }
}

/// Returns true if the obstacle is a broken peer connection and an earlier stop deletes the pod at either end.
///
/// Recreating that pod may restore the connection, so a warning is enough. The executor checks again before
/// it stops the next member.
fn may_be_fixed_by(obstacle: &Obstacle, earlier_stops: &[MemberStop]) -> bool {
    let Obstacle::PeerFailure(failure) = obstacle else { return false };
    earlier_stops.iter().any(|stop| stop.deletes_pod && failure.ends.contains(&stop.name))
}

/// Returns a blocking reason for each voter that the plan restarts, if Kubernetes has lost contact with that voter.
///
/// The other voters still hear from such a member, so its etcd is running. Deleting its pod would neither
/// stop that process nor start a new one.
fn voters_without_kubelet(stops: &[MemberStop], roster: &Roster<'_>) -> Vec<Blocked> {
    let needs_new_pod =
        |ordinal: usize| stops.iter().any(|stop| stop.ordinal == ordinal && stop.needs_a_pod());
    roster
        .members()
        .filter(|member| member.is_unresponsive_but_voting() && needs_new_pod(member.ordinal))
        .map(|member| {
            Blocked::because(
                Code::Unhealthy,
                format!(
                    "{} still votes, but cannot be stopped or restarted because no working kubelet manages it",
                    member.name
                ),
                "first get the kubelet on its node running again, or switch that machine off",
            )
        })
        .collect()
}

fn obstacle_to_blocker(obstacle: &Obstacle, stop: &MemberStop, namespace: &str) -> Blocked {
    let code = match obstacle {
        Obstacle::PeerFailure(_) => Code::MembersCut,
        Obstacle::Refused(_) => Code::PodRefused,
        Obstacle::Held(_) => Code::Finalizer,
        Obstacle::Flawed(..) | Obstacle::TrustMismatch(_) => Code::ExistingCertificate,
    };
    let reason = format!("{}: {obstacle}", obstacle.describe_consequence(&stop.name));
    let command = obstacle.command(namespace).map(Fact::command);
    Blocked::because(code, reason, obstacle.help()).with_facts(command)
}

fn warning_about(obstacle: &Obstacle, namespace: &str) -> Warning {
    match obstacle.command(namespace) {
        Some(command) => WarningCode::StopWaitsForFinalizer.warning(message!(
            "{obstacle}, so `apply` will wait until the finalizer is removed. If its controller does not \
             remove it, run {command}",
            obstacle,
            command
        )),
        None => WarningCode::StopMayFail.warning(message!(
            "{obstacle}, so `apply` may stop part way: {help}",
            obstacle,
            help = obstacle.help()
        )),
    }
}

/// Builds the "links" check, which reports whether the voters can reach each other.
///
/// Returns `None` if etcd could not be queried, or if there are fewer than three voters. With two voters, their
/// statuses already show whether they are connected. `why_logs_hide` is set if only the metrics can show a failure.
fn peer_connectivity_check(roster: &Roster<'_>, why_logs_hide: Option<String>) -> Option<Check> {
    let etcd_state = roster.etcd_state?;
    if etcd_state.membership.voters() <= 2 {
        return None;
    }
    let failures = peer_connections::reported_failures(etcd_state);
    let (outcome, detail) = if failures.iter().any(|failure| failure.is_confirmed) {
        (CheckOutcome::Fail, "links between members".to_owned())
    } else if let Some(reason) = missing_peer_metrics(etcd_state) {
        (CheckOutcome::Unchecked, reason)
    } else if let Some(unconfirmed) = failures.first() {
        (CheckOutcome::Unchecked, unconfirmed.to_string())
    } else if let Some(why) = why_logs_hide {
        (
            CheckOutcome::Unchecked,
            format!("only the logs show a partition in its first three minutes, but {why}"),
        )
    } else {
        (CheckOutcome::Pass, "links between members".to_owned())
    };
    Some(Check::new(CheckKind::PeerConnections, outcome, detail))
}

/// If we have no connection metrics for one of the responding voters, returns the reason.
fn missing_peer_metrics(etcd_state: &EtcdState) -> Option<String> {
    peer_connections::responding_voters(etcd_state).find_map(|(name, _)| match etcd_state.metrics.get(name) {
        None => Some(NOBODY_ASKED.to_owned()),
        Some(Err(reason)) => Some(format!("the metrics of {name} cannot be read: {reason}")),
        Some(Ok(metrics)) if metrics.connected.is_none() => {
            Some(format!("{name} does not report its connections"))
        }
        Some(Ok(_)) => None,
    })
}

/// Builds the "new pods" check, which reports whether the API server would admit a replacement pod.
///
/// `current_pod` still counts against any ResourceQuota during the dry run. It will be deleted before its
/// replacement is created, so we credit its share back.
fn admission_check(dry_run: Option<&DryRun>, current_pod: Option<&Pod>) -> Check {
    let verdict = match dry_run {
        Some(response) => admission::of_replacement_pod(response, current_pod.map(|pod| &pod.counted)),
        None => Admission::Unknown(NOBODY_ASKED),
    };
    let (outcome, detail) = match verdict {
        Admission::Admitted => (CheckOutcome::Pass, "Pod dry-run"),
        Admission::Refused(_) => (CheckOutcome::Fail, "Pod refused"),
        Admission::Unknown(reason) => (CheckOutcome::Unchecked, reason),
    };
    Check::new(CheckKind::NewPods, outcome, detail)
}

#[cfg(test)]
mod tests;
