//! Decides whether a plan can promise a rollback, and on which terms.

use super::{
    Previous, actions, are_all_members_healthy, changes_trust, etcd_image, is_other_operation,
    may_change_version, steps_of_rollout, template, update_revision,
};
use crate::{
    desired::{Desired, revocation::STAMP},
    plan::{
        Action, Draft, NoRollback, Plan, RestartReason, Rollback, Step, check::placement::has_autoscaler,
        failed_start::settings_to_keep,
    },
    value::{
        object::{Named, Object, ObjectKey},
        version::Version,
    },
    world::{observed::Live, rules::starting::RollbackTerms},
};

/// Returns what the run does if a member cannot start, or `None` if the plan is blocked or restarts no member.
pub(in crate::plan) fn promise(plan: &Draft, desired: &Desired, live: &Live) -> Option<Rollback> {
    if !plan.is_applicable() || plan.restarts().is_empty() {
        return None;
    }
    Some(match require_possible(plan, desired, live) {
        Err(reason) => Rollback::Never(reason),
        Ok(()) if may_change_version(plan, desired, live) => Rollback::UnlessNewVersionRan,
        Ok(()) if actions(&plan.steps).any(changes_membership) => Rollback::UntilMembershipChanges,
        Ok(()) => Rollback::Always,
    })
}

/// Returns the terms of the rollback, or `None` if the plan promises none.
pub(crate) fn terms(plan: &Plan, desired: &Desired, live: &Live) -> Option<RollbackTerms> {
    let promise = plan.rollback.filter(|rollback| rollback.is_promised())?;
    let rollout = steps_of_rollout(plan, desired)?.len();
    // Later steps may apply the StatefulSet or the bootstrap list in order to change the membership.
    let is_harmless = |step: &&Step| {
        let affects_members = |action: &Action| {
            obstacle(action).is_some()
                || applies(action, &desired.stateful_set)
                || applies(action, &desired.bootstrap)
        };
        !step.actions.iter().any(affects_members)
    };
    Some(RollbackTerms {
        previous_revision: update_revision(desired, live)?.to_owned(),
        previous_pods: live.pods.found()?.iter().map(|pod| pod.uid.clone()).collect(),
        steps: rollout + plan.steps[rollout..].iter().take_while(is_harmless).count(),
        changes_version: promise == Rollback::UnlessNewVersionRan,
        has_autoscaler: has_autoscaler(desired, live),
    })
}

/// Whether the plan only undoes an interrupted run, as that run's own rollback would have. The approval of that run
/// covers it.
pub fn is_promised_rollback(plan: &Plan, desired: &Desired, live: &Live) -> bool {
    let Some(journal) = live.journal.found() else { return false };
    let Some(trial) = &journal.template_change.trial else { return false };
    let Some(audit) = journal.unfinished().and_then(|run| run.audit.as_ref()) else { return false };
    let was_changed_by_run =
        |key: &ObjectKey| audit.changed.objects.names.contains(&Named::from(key).to_string());
    // The run would not have renewed a certificate, written a client's Secret or changed `tool.require_expect`.
    let is_undo = |action: &Action| match action {
        Action::Bind { .. } | Action::RequireExpect | Action::StopRequiringExpect { .. } => false,
        _ => obstacle(action).is_none(),
    };
    trial.is_reverted_by(&desired.stack_hash())
        && settings_to_keep(trial, live).is_none()
        && plan.changes.iter().all(|change| was_changed_by_run(&change.key))
        && plan.is_applicable()
        && !is_other_operation(plan)
        && !plan.grants().has_lasting_effect()
        && actions(&plan.steps).all(is_undo)
}

/// Fails if the StatefulSet's current template is unknown, or may not work any more once the run has begun.
fn require_possible(plan: &Draft, desired: &Desired, live: &Live) -> Result<(), NoRollback> {
    let require = |holds: bool, reason: NoRollback| if holds { Ok(()) } else { Err(reason) };
    require(!is_other_operation(plan), NoRollback::OtherOperation)?;
    require(!desired.names.data_in_pods, NoRollback::NoVolumes)?;
    let steps = steps_of_rollout(plan, desired).ok_or(NoRollback::SameTemplate)?;
    require(actions(steps).any(|action| applies(action, &desired.stateful_set)), NoRollback::SameTemplate)?;
    let stateful_set = live.object(&desired.stateful_set.key).ok_or(NoRollback::NoRevision)?;
    require(!enforces_other_revocations(stateful_set, desired), NoRollback::Revocation)?;
    require(are_all_members_healthy(plan), NoRollback::Unhealthy)?;
    require(desired.later_versions.is_empty(), NoRollback::Version)?;
    if let Some(reason) = actions(steps).find_map(obstacle) {
        return Err(reason);
    }
    let previous = Previous::of(desired, live).ok_or(NoRollback::NoFinishedRun)?;
    require(!changes_trust(steps, desired, Some(&previous)), NoRollback::Trust)?;
    // A single member migrates its data as soon as a new minor version starts, and that could happen just before its
    // pod is deleted. The members of a larger cluster wait for each other.
    let may_migrate =
        plan.voters.before == 1 && previous.desired.stack.version.minor != desired.stack.version.minor;
    require(!may_migrate && !runs_other_version_than(stateful_set, live), NoRollback::Version)?;
    require(is_revision_known(stateful_set, live), NoRollback::NoRevision)
}

fn changes_membership(action: &Action) -> bool {
    matches!(action, Action::AddLearner { .. } | Action::RemoveMember { .. })
}

fn applies(action: &Action, wanted: &Object) -> bool {
    matches!(action, Action::Apply { object, .. } if object.key == wanted.key)
}

/// Returns why the old template may not work after this action. An action that is not listed rules out a rollback.
fn obstacle(action: &Action) -> Option<NoRollback> {
    match action {
        Action::Apply { .. }
        | Action::Bind { .. }
        | Action::Delete { .. }
        | Action::FlushLogs
        | Action::Grow { .. }
        | Action::LabelPvc { .. }
        | Action::Orphan { .. }
        | Action::ProtectPvc { .. }
        | Action::RecordCertificates { .. }
        | Action::RecordMember { .. }
        | Action::RecordVersion { .. }
        | Action::RemoveField { .. }
        | Action::RequireExpect
        | Action::Restart {
            why: RestartReason::Outdated | RestartReason::Asked | RestartReason::Volume,
            ..
        }
        | Action::Snapshot
        | Action::StopRequiringExpect { .. } => None,
        Action::RevokeCertificates { .. } => Some(NoRollback::Revocation),
        Action::ChangeAuth { .. }
        | Action::Issue { .. }
        | Action::Restart { why: RestartReason::Ca | RestartReason::Refusing, .. }
        | Action::RestartTogether { .. }
        | Action::SetPeerUrls { .. } => Some(NoRollback::Trust),
        Action::Downgrade { .. } | Action::Restart { why: RestartReason::NextVersion, .. } => {
            Some(NoRollback::Version)
        }
        _ => Some(NoRollback::Membership),
    }
}

/// Whether the new template enforces another revocation list. An earlier run may have recorded the revocation, and left
/// the restarts to this one.
fn enforces_other_revocations(stateful_set: &Object, desired: &Desired) -> bool {
    let stamp = |set| template(set)["metadata"]["annotations"].get(STAMP);
    stamp(stateful_set) != stamp(&desired.stateful_set)
}

/// Whether a member runs another version of etcd than the StatefulSet names, for example after `kubectl set image`.
fn runs_other_version_than(stateful_set: &Object, live: &Live) -> bool {
    let Some(version) = etcd_image(stateful_set).and_then(Version::of_image) else { return false };
    let pods = live.pods.found().into_iter().flatten();
    pods.filter_map(|pod| Version::of_image(pod.image.as_deref()?)).any(|running| running != version)
}

/// Whether the controller has stored the current template in a ControllerRevision that the run can read.
fn is_revision_known(stateful_set: &Object, live: &Live) -> bool {
    let body = &stateful_set.body;
    let is_observed =
        body["status"]["observedGeneration"].as_u64() >= body["metadata"]["generation"].as_u64();
    let mut revisions = live.revisions.found().into_iter().flatten();
    is_observed && revisions.any(|revision| Some(revision.name.as_str()) == stateful_set.update_revision())
}
