//! Updates the record of a change to the pod template, and gives advice once a change has been rolled back.

use jiff::Timestamp;
use serde_json::json;

use super::{
    Previous, actions, are_all_members_healthy, changes_trust, may_change_version, steps_of_rollout,
    template, update_revision,
};
use crate::{
    desired::Desired,
    plan::{
        Action, Draft, Plan, Warning, WarningCode,
        failed_start::{KEEP_SIZE, describe_fix, down_for_other_reasons, read_record},
    },
    value::{
        canonical::sha256,
        message::{Message, message},
        point::format_utc_seconds,
    },
    world::{
        observed::{
            Live, Observed,
            template_record::{FailedTemplate, HelmRevision, TemplateRecord, Trial},
        },
        roster::Roster,
    },
};

/// Returns the record for a run that starts this plan. `helm` is the Helm release that runs the plan, with the revision
/// to return to.
pub(crate) fn record_at_start(
    plan: &Plan,
    desired: &Desired,
    observed: &Observed,
    helm: Option<HelmRevision>,
) -> TemplateRecord {
    let live = &observed.live;
    let mut record = read_record(live);
    let Some(steps) = steps_of_rollout(plan, desired) else { return record };
    let Some(revision) = update_revision(desired, live) else { return record };
    let previous = Previous::of(desired, live);
    let ready_pods = live.pods.found().into_iter().flatten().filter(|pod| pod.ready);
    let new = Trial {
        previous_revision: revision.to_owned(),
        older_revisions: ready_pods
            .filter_map(|pod| pod.revision.clone())
            .filter(|other| other != revision)
            .collect(),
        previous_stack: previous.as_ref().map(|previous| previous.desired.stack_hash()),
        changes_version: may_change_version(plan, desired, live),
        changes_trust: changes_trust(steps, desired, previous.as_ref()),
        grows_volumes: actions(steps).any(|action| matches!(action, Action::Grow { .. })),
        already_down: down_for_other_reasons(desired, live, &Roster::of(&desired.names, observed)),
        helm: if previous.is_some() { helm } else { helm.map(|helm| HelmRevision { number: None, ..helm }) },
    };
    // While an earlier change is unfinished, the last template that is known to work is still the one before it.
    let is_continued = previous.is_none() || !are_all_members_healthy(plan);
    record.trial = Some(match record.trial {
        Some(earlier) if is_continued => Trial {
            changes_version: earlier.changes_version || new.changes_version,
            changes_trust: earlier.changes_trust || new.changes_trust,
            grows_volumes: earlier.grows_volumes || new.grows_volumes,
            already_down: new.already_down,
            ..earlier
        },
        _ => new,
    });
    record
}

/// Returns the record for a run that has completed this plan.
pub(crate) fn record_at_end(plan: &Plan, desired: &Desired, record: &TemplateRecord) -> TemplateRecord {
    if plan.resolved_intent.end.is_some() {
        return TemplateRecord::default();
    }
    let has_healthy_members = !plan.restarts().is_empty() || are_all_members_healthy(plan);
    if !plan.complete || !has_healthy_members || !plan.resolved_intent.repairs.is_empty() {
        return record.clone();
    }
    let failure = record.failure.clone().filter(|failure| failure.template != template_hash(desired));
    TemplateRecord { trial: None, failure }
}

/// Describes the template with which the member at `ordinal` could not start, in the run that has this digest.
pub(super) fn failed_template(
    desired: &Desired,
    ordinal: usize,
    digest: &str,
    helm: Option<HelmRevision>,
    at: Timestamp,
) -> FailedTemplate {
    FailedTemplate { template: template_hash(desired), ordinal, at, rollback: rollback_digest(digest), helm }
}

/// The rollback gets its own digest, so that the failed run's approval does not count as carried out.
fn rollback_digest(failed_run: &str) -> String {
    sha256(&json!(["rollback", failed_run]))
}

fn template_hash(desired: &Desired) -> String {
    sha256(template(&desired.stateful_set))
}

/// Whether the journal's unfinished run is a rollback that has restored the template. Earlier releases recorded a
/// rollback when it began, and never marked it as finished.
pub(super) fn is_complete_rollback_of_earlier_release(desired: &Desired, live: &Live) -> bool {
    let Some(run) = live.journal.found().and_then(|journal| journal.unfinished()) else { return false };
    let TemplateRecord { trial, failure } = read_record(live);
    let is_restored = run.steps.done == run.steps.all
        || trial.is_some_and(|trial| update_revision(desired, live) == Some(&trial.previous_revision));
    is_restored && failure.is_some_and(|failure| failure.rollback == run.digest)
}

/// Returns the recorded failure, if the stack file has the same pod template again.
pub(crate) fn repeated_failure(desired: &Desired, live: &Live) -> Option<FailedTemplate> {
    read_record(live).failure.filter(|failure| failure.template == template_hash(desired))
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
pub(in crate::plan) fn repeated_failure_warning(
    plan: &Draft,
    desired: &Desired,
    live: &Live,
) -> Option<Warning> {
    steps_of_rollout(plan, desired)?;
    let failure = repeated_failure(desired, live)?;
    Some(WarningCode::TemplateFailedBefore.warning(format!(
        "{}. It will fail again unless you have fixed the cause",
        describe_failure(desired, &failure)
    )))
}

/// Says what to do with an edit that was rolled back.
pub(crate) fn describe_next_step(desired: &Desired, live: &Live, record: &TemplateRecord) -> Message {
    let helm = record.trial.as_ref().and_then(|trial| trial.helm.as_ref());
    let keep = record.trial.as_ref().is_some_and(|trial| trial.grows_volumes).then_some(KEEP_SIZE);
    match (helm, keep) {
        (None, None) => "correct or revert the edit in the stack file, and apply that file".into(),
        _ => describe_fix(desired, live, helm, keep),
    }
}

/// Returns the advice of `status` after a rollback. Returns `None` if the last run was not rolled back, or if the stack
/// file has a corrected pod template, which the user only has to apply.
pub(crate) fn advice_after_rollback(plan: &Plan, desired: &Desired, live: &Live) -> Option<Message> {
    let record = read_record(live);
    let failure = record.failure.as_ref()?;
    let journal = live.journal.found()?;
    let run = journal.run.as_ref()?;
    let name = desired.names.member(failure.ordinal);
    let cause = format!("because {name} could not start with the new pod template");
    let has_edit = failure.template == template_hash(desired);
    let step = describe_next_step(desired, live, &record);
    // The journal only records a rollback at its end.
    if run.finished_at.is_none() && failure.rollback == rollback_digest(&run.digest) {
        let advice =
            message!("{step}. The last run began a rollback, {cause}, but did not finish it", step, cause);
        return (has_edit && failure.at >= run.started_at).then_some(advice);
    }
    let digest = journal.before_repairs().map_or(&run.digest, |user_run| &user_run.digest);
    let is_complete = run.finished_at.is_some()
        || run.is_repair()
        || is_complete_rollback_of_earlier_release(desired, live);
    let is_reverted = record.trial.as_ref().is_some_and(|trial| trial.is_reverted_by(&desired.stack_hash()));
    if failure.rollback != *digest || !is_complete || !has_edit && !is_reverted && !plan.is_empty() {
        return None;
    }
    // With `--namespace`, the file comes from the journal, so it looks reverted even if the user's file is not.
    let has_grown = record.trial.as_ref().is_some_and(|trial| trial.grows_volumes);
    let step = if is_reverted && failure.helm.is_none() && !has_grown {
        "apply the stack file once its edit is corrected or reverted".into()
    } else {
        step
    };
    Some(message!("{step}. The last run was rolled back, {cause}", step, cause))
}
