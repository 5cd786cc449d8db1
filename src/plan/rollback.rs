//! Decides whether a run may roll back its change to the pod template, and builds the plan for that rollback.
//!
//! No check can foresee every edit with which a member cannot start. If that happens, the run plans again from the
//! previous stack file, and applies just two things from that plan: the old template, and the restart of the member
//! that is down. Members that already run with the new template keep running.

use jiff::Timestamp;
use serde_json::{Value, json};

use super::{
    Action, Draft, Plan, Precondition, RestartReason, Step, Wait, Warning, WarningCode,
    failed_start::{FailedStart, describe_helm_rollback, down_for_other_reasons, read_record, stack_hash},
};
use crate::{
    desired::Desired,
    value::{canonical::sha256, object::Kind, point::format_utc_seconds, version::Version},
    world::{
        observed::{
            Intended, Journal, Live, Observed,
            journal::Run,
            template_record::{FailedTemplate, HelmRevision, TemplateRecord, Trial},
        },
        roster::Roster,
    },
};

mod promise;

pub(super) use promise::promise;
pub(crate) use promise::{Previous, patience};

/// Returns the run whose stack file has the current pod template: the last run if it finished, or a completed rollback.
fn baseline_run<'a>(desired: &Desired, live: &'a Live) -> Option<&'a Run> {
    let run = live.journal.found()?.run.as_ref().filter(|run| run.intended.end.is_none())?;
    (run.finished_at.is_some() || completed_rollback(desired, live).is_some()).then_some(run)
}

/// Returns the failure that the last run rolled back, unless that run was killed before it restored the template.
fn completed_rollback(desired: &Desired, live: &Live) -> Option<FailedTemplate> {
    let run = live.journal.found()?.unfinished()?;
    let TemplateRecord { trial, failure } = read_record(desired, live);
    let is_restored = run.steps.done == run.steps.all
        || trial.is_some_and(|trial| update_revision(desired, live) == Some(&trial.previous_revision));
    failure.filter(|failure| failure.rollback == run.digest && is_restored)
}

/// Returns the ControllerRevision from which the StatefulSet creates pods.
fn update_revision<'a>(desired: &Desired, live: &'a Live) -> Option<&'a str> {
    live.object(&desired.stateful_set.key)?.update_revision()
}

fn template(desired: &Desired) -> &Value {
    &desired.stateful_set.body["spec"]["template"]
}

/// Returns the steps up to and including the last rolling restart, if the plan changes the pod template of a cluster
/// that keeps its data.
fn steps_of_rollout<'a>(plan: &'a Draft, desired: &Desired) -> Option<&'a [Step]> {
    let changes = plan.changes.iter().filter(|change| change.key == desired.stateful_set.key);
    let mut fields = changes.flat_map(|change| &change.fields);
    let changes_template = fields.any(|field| field.path.starts_with("spec.template"));
    let Intended { adopt, restore, end, repairs, .. } = &plan.intended;
    if !changes_template || !adopt.is_empty() || restore.is_some() || end.is_some() || !repairs.is_empty() {
        return None;
    }
    let last = plan.steps.iter().rposition(|step| step.rolling_restarts().next().is_some())?;
    Some(&plan.steps[..=last])
}

/// Whether the old template still works after this action. An action that is not listed rules out a rollback.
fn keeps_old_template_usable(action: &Action) -> bool {
    matches!(
        action,
        Action::Apply { .. }
            | Action::Bind { .. }
            | Action::Delete { .. }
            | Action::FlushLogs
            | Action::LabelClaim { .. }
            | Action::ProtectClaim { .. }
            | Action::RecordMember { .. }
            | Action::RecordVersion { .. }
            | Action::RemoveField { .. }
            | Action::RequireExpect
            | Action::Restart { why: RestartReason::Outdated | RestartReason::Asked, .. }
            | Action::Snapshot
            | Action::StopRequiringExpect { .. }
    )
}

/// Whether the members are reached, or trust each other, differently after these steps.
fn changes_trust(steps: &[Step], desired: &Desired, previous: Option<&Desired>) -> bool {
    let settings = |desired: &Desired| json!([desired.stack.tls, desired.stack.auth, desired.stack.ports]);
    let mut actions = steps.iter().flat_map(|step| &step.actions);
    actions.any(|action| matches!(action, Action::ChangeAuth { .. } | Action::SetPeerUrls { .. }))
        || previous.is_some_and(|previous| settings(previous) != settings(desired))
}

/// Whether the two images may hold different versions of etcd. A digest or a tag such as `latest` can hold any version,
/// whatever `cluster.version` says.
fn may_change_version(previous: &Desired, desired: &Desired) -> bool {
    let before = &previous.stack.image;
    let after = &desired.stack.image;
    let do_tags_name_versions =
        [before, after].iter().all(|image| image.digest.is_none() && Version::of_tag(&image.tag).is_some());
    let is_same_image =
        before.repository == after.repository && before.tag == after.tag && before.digest == after.digest;
    let is_known = is_same_image || do_tags_name_versions;
    previous.stack.version != desired.stack.version || !is_known
}

fn are_all_members_healthy(plan: &Draft) -> bool {
    plan.etcd.as_ref().is_some_and(|etcd| etcd.has_quorum && etcd.healthy.len() == etcd.members.len())
}

/// Returns the record for a run that starts this plan. `helm` is the Helm release that runs the plan, with the revision
/// to return to.
pub(crate) fn record_at_start(
    plan: &Plan,
    desired: &Desired,
    previous: Option<&Desired>,
    observed: &Observed,
    helm: Option<HelmRevision>,
) -> TemplateRecord {
    let live = &observed.live;
    let mut record = read_record(desired, live);
    let Some(steps) = steps_of_rollout(plan, desired) else { return record };
    let Some(revision) = update_revision(desired, live) else { return record };
    let journal = live.journal.found();
    let running_version = journal.and_then(|journal| journal.version.as_ref());
    let new = Trial {
        previous_revision: revision.to_owned(),
        previous_stack: previous.map(stack_hash),
        changes_version: running_version.is_some_and(|version| *version != plan.version)
            || previous.is_some_and(|previous| may_change_version(previous, desired)),
        changes_trust: changes_trust(steps, desired, previous),
        already_down: down_for_other_reasons(desired, live, &Roster::of(&desired.names, observed)),
        helm,
    };
    // While an earlier change is unfinished, the last template that is known to work is still the one before it.
    let is_continued = baseline_run(desired, live).is_none() || !are_all_members_healthy(plan);
    record.trial = Some(match record.trial {
        Some(earlier) if is_continued => Trial {
            changes_version: earlier.changes_version || new.changes_version,
            changes_trust: earlier.changes_trust || new.changes_trust,
            already_down: new.already_down,
            ..earlier
        },
        _ => new,
    });
    record
}

/// Returns the record for a run that has completed this plan.
pub(crate) fn record_at_end(plan: &Plan, desired: &Desired, record: &TemplateRecord) -> TemplateRecord {
    let has_healthy_members = !plan.restarts().is_empty() || are_all_members_healthy(plan);
    if !plan.complete || !has_healthy_members || !plan.intended.repairs.is_empty() {
        return record.clone();
    }
    let failure = record.failure.clone().filter(|failure| failure.template != sha256(template(desired)));
    TemplateRecord { trial: None, failure }
}

/// Describes the template with which the member at `ordinal` could not start, in the run that has this digest.
pub(crate) fn failed_template(
    desired: &Desired,
    ordinal: usize,
    digest: &str,
    helm: Option<HelmRevision>,
    at: Timestamp,
) -> FailedTemplate {
    // The rollback gets its own digest, so that the failed run's approval cannot resume it.
    let rollback = sha256(&json!(["rollback", digest]));
    FailedTemplate { template: sha256(template(desired)), ordinal, at, rollback, helm }
}

/// Returns the desired state to plan the rollback from. It is `previous`, but the StatefulSet keeps all changes that
/// are outside its pod template.
pub(crate) fn desired_for_rollback(desired: &Desired, previous: &Desired) -> Desired {
    let mut stateful_set = desired.stateful_set.clone();
    stateful_set.body["spec"]["template"] = template(previous).clone();
    Desired { stateful_set, ..previous.clone() }
}

/// Reduces the plan for the previous stack file to a single step, which restores the template and restarts the member
/// at `ordinal`. A run that is asked to stop still finishes its step, so it never stops between the two.
///
/// Returns the reason if a rollback would need more than that, or is no longer safe.
pub(crate) fn reduce_to_rollback(
    full: Plan,
    desired: &Desired,
    observed: &Observed,
    ordinal: usize,
) -> Result<Plan, String> {
    let name = desired.names.member(ordinal);
    let roster = Roster::of(&desired.names, observed);
    let failed = FailedStart::find(desired, &observed.live, &roster)
        .filter(|failed| failed.includes(ordinal))
        .ok_or_else(|| format!("{name} has started after all, or its volume has a fault"))?;
    if let Some(keep) = failed.settings_to_keep() {
        return Err(format!("the stack has to keep {keep}"));
    }
    if !full.is_applicable() {
        let reason = full.blocked.first().map_or("not everything could be read", |blocked| &blocked.reason);
        return Err(format!("the plan for the previous stack file is blocked: {reason}"));
    }
    let step = rollback_step(&full.steps, desired, ordinal)
        .ok_or_else(|| format!("that would take more than restoring the template and restarting {name}"))?;
    let journal: &Journal = observed.live.journal.found().ok_or("the journal cannot be read")?;
    let reduced = Draft {
        changes: full
            .changes
            .iter()
            .filter(|change| change.key == desired.stateful_set.key)
            .cloned()
            .collect(),
        access: Vec::new(),
        kept_accounts: journal.accounts.kept.clone(),
        steps: vec![step],
        intended: Intended::default(),
        // The objects that the failed run has created still belong to the stack.
        inventory: journal.inventory.clone(),
        guard: journal.guard.clone(),
        complete: false,
        voters: super::BeforeAfter { before: full.voters.before, after: full.voters.before },
        rollback: None,
        ..full.into_draft()
    };
    Ok(reduced.finish(desired, observed, &[]))
}

/// Whether the action applies the StatefulSet, or the bootstrap ConfigMap that each pod reads.
fn applies_template(action: &Action, desired: &Desired) -> bool {
    let keys = [&desired.bootstrap.key, &desired.stateful_set.key];
    matches!(action, Action::Apply { object, .. } if keys.contains(&&object.key))
}

/// Returns the actions of the failed plan that put its pod template in place.
pub(crate) fn template_actions(plan: &Plan, desired: &Desired) -> Vec<Action> {
    let actions = steps_of_rollout(plan, desired).into_iter().flatten().flat_map(|step| &step.actions);
    actions.filter(|action| applies_template(action, desired)).cloned().collect()
}

fn rollback_step(steps: &[Step], desired: &Desired, ordinal: usize) -> Option<Step> {
    let index =
        steps.iter().position(|step| step.rolling_restarts().any(|restarted| restarted == ordinal))?;
    let restart = &steps[index];
    let earlier_actions = || steps[..index].iter().flat_map(|step| &step.actions);
    let restarts_another_first = steps[..index].iter().any(|step| step.rolling_restarts().next().is_some());
    if restarts_another_first || !earlier_actions().chain(&restart.actions).all(keeps_old_template_usable) {
        return None;
    }
    // The guard's mandate must match the stack file that the rollback records in the journal.
    let mandate = desired.names.guard(Kind::ConfigMap);
    let applies = earlier_actions().filter(|action| {
        applies_template(action, desired)
            || matches!(action, Action::Apply { object, .. } if object.key == mandate)
    });
    let restarts = restart
        .actions
        .iter()
        .filter(|action| matches!(action, Action::Restart { ordinal: other, .. } if *other == ordinal));
    let checks = restart.before.iter().filter(
        |check| !matches!(check, Precondition::MayRestart { ordinal: other, .. } if *other != ordinal),
    );
    let waits = restart
        .after
        .iter()
        .filter(|wait| !matches!(wait, Wait::Restarted { ordinal: other, .. } if *other != ordinal));
    let title = format!("restore the previous pod template, and restart {}", desired.names.member(ordinal));
    let step = Step::new(title, applies.chain(restarts).cloned().collect());
    Some(step.requires(checks.cloned()).waits_for(waits.cloned()))
}

/// Returns the recorded failure, if the stack file has the same pod template again.
pub(crate) fn repeated_failure(desired: &Desired, live: &Live) -> Option<FailedTemplate> {
    read_record(desired, live).failure.filter(|failure| failure.template == sha256(template(desired)))
}

/// Says when a template failed, and for which member.
pub(crate) fn describe_failure(desired: &Desired, failure: &FailedTemplate) -> String {
    format!(
        "{} could not start with this pod template on {}, and the change was rolled back",
        desired.names.member(failure.ordinal),
        format_utc_seconds(failure.at)
    )
}

/// Warns if the plan restarts members with a template that has failed before.
pub(super) fn repeated_failure_warning(plan: &Draft, desired: &Desired, live: &Live) -> Option<Warning> {
    steps_of_rollout(plan, desired)?;
    let failure = repeated_failure(desired, live)?;
    Some(WarningCode::TemplateFailedBefore.warning(format!(
        "{}. It will fail again unless you have fixed the cause",
        describe_failure(desired, &failure)
    )))
}

/// Says what to do with an edit that was rolled back.
pub(crate) fn describe_next_step(desired: &Desired, live: &Live, record: &TemplateRecord) -> String {
    match record.trial.as_ref().and_then(|trial| trial.helm.as_ref()) {
        Some(helm) => describe_helm_rollback(desired, live, helm),
        None => "correct or revert the edit in the stack file, and apply that file".to_owned(),
    }
}

/// Returns the advice of `status` after a rollback. Returns `None` if the last run was not rolled back, or if the stack
/// file has a corrected pod template, which the user only has to apply.
pub(crate) fn advice_after_rollback(plan: &Plan, desired: &Desired, live: &Live) -> Option<String> {
    let failure = completed_rollback(desired, live)?;
    let record = read_record(desired, live);
    let is_reverted =
        record.trial.as_ref().is_some_and(|trial| trial.previous_stack == Some(stack_hash(desired)));
    if repeated_failure(desired, live).is_none() && !is_reverted && !plan.is_empty() {
        return None;
    }
    // With `--namespace`, the file comes from the journal, so it looks reverted even if the user's file is not.
    let step = if is_reverted && failure.helm.is_none() {
        "apply the stack file once its edit is corrected or reverted".to_owned()
    } else {
        describe_next_step(desired, live, &record)
    };
    let name = desired.names.member(failure.ordinal);
    Some(format!(
        "{step}. The last run was rolled back, because {name} could not start with the new pod template"
    ))
}
