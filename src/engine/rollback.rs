//! Executes a plan, and rolls its pod template back if a restarted member cannot start. `plan::rollback` makes the
//! decisions.

use super::{
    execute::{
        Execution, Options, RollbackEnd, StopSignal, TemplateChange, World, execute_rollback,
        execute_template_change,
    },
    observe::Planned,
};
use crate::{
    desired::Desired,
    plan::{
        failed_start::{FailedStart, read_record},
        helm::{helm_revision, revision_before},
        rollback::{self, FailedRun, RollbackPlan},
    },
    report::{Event, Outcome, ROLLED_BACK, RecoveryHint, Report},
    value::{
        command::Command,
        message::{Message, message},
        quantity::join_with_and,
    },
    world::{observed::journal::earlier::TEMPLATE_ANNOTATION, roster::Roster},
};

/// Like [`execute`](super::execute::execute), but if a restarted member cannot start, rolls back as the plan
/// promised. The run still ends as [`Outcome::Stopped`], and its details say what became of the change.
///
/// `replan` must observe the cluster again and plan for the given desired state, without calling `adjust_to_live` on
/// it.
pub async fn execute<W: World>(
    planned: &Planned,
    world: &W,
    options: &Options,
    stop: &StopSignal,
    replan: impl AsyncFn(&Desired) -> Result<Planned, String>,
    events: &mut dyn FnMut(Event),
) -> Report {
    let Planned { plan, desired, observed } = planned;
    let live = &observed.live;
    let names = &desired.names;
    let terms = rollback::terms(plan, desired, live);
    let record = rollback::record_at_start(plan, desired, observed, revision_before(&options.stack, live));
    let earlier_trial = read_record(live).trial;
    let peer_service = live.object(&names.peer_service());
    let change = TemplateChange {
        record_at_start: Some(record.clone()),
        resumed_from: if terms.is_some() { None } else { earlier_trial.map(|trial| trial.previous_revision) },
        record_at_end: Some(rollback::record_at_end(plan, desired, &record)),
        is_on_peer_service: peer_service
            .is_some_and(|service| service.annotation(TEMPLATE_ANNOTATION).is_some()),
        terms: terms.clone(),
        timed_out_on: None,
    };

    // A rollback may end an outage, so the outage is only reported afterwards.
    let mut outage = None;
    let mut hold_outage = |event| match event {
        Event::ClusterDown { recovery_hint } => outage = Some(recovery_hint),
        event => events(event),
    };
    let run = execute_template_change(plan, names, world, options, stop, change, &mut hold_outage);
    let Execution { mut report, unable_to_start } = Box::pin(run).await;

    if let Outcome::Stopped { number, details, .. } = &mut report.outcome
        && record.trial.is_some()
    {
        let failed = unable_to_start.as_ref().zip(terms.as_ref()).map(|(failure, terms)| FailedRun {
            plan,
            desired,
            live,
            terms,
            performed: &failure.performed,
            ordinal: failure.ordinal,
            stack: &options.stack,
            digest: &options.approved,
            helm: helm_revision(&options.stack),
            record: &record,
        });
        let aftermath = match &failed {
            Some(failed) => Box::pin(roll_back(failed, *number, world, options, stop, details, events)).await,
            None => Aftermath::NotRestored { voters: Vec::new() },
        };
        match aftermath {
            Aftermath::Healthy => outage = None,
            Aftermath::MembersDown => {
                let has_quorum = |now: Planned| Roster::of(names, &now.observed).has_quorum();
                if outage.is_some() && Box::pin(replan(desired)).await.is_ok_and(has_quorum) {
                    outage = None;
                }
            }
            Aftermath::NotRestored { voters } => {
                if let Ok(now) = Box::pin(replan(desired)).await {
                    advise_reverting(&now, details, &mut outage);
                }
                details.extend(voters.into_iter().map(Message::from));
            }
            Aftermath::LockLost(reason) => return Report { outcome: Outcome::LockLost(reason), ..report },
        }
    }
    if let Some(recovery_hint) = outage {
        events(Event::ClusterDown { recovery_hint });
    }
    report
}

/// The state in which a stopped run leaves the cluster.
enum Aftermath {
    /// The previous template is restored, and all members are back.
    Healthy,
    /// The previous template is restored, but some members are still down.
    MembersDown,
    /// There was no rollback, or it did not finish. `voters` are the last lines for the report.
    NotRestored { voters: Vec<String> },
    /// The run has lost its lock during the rollback, for this reason.
    LockLost(String),
}

/// Plans and executes the rollback under the step `number`, and adds what became of it to `details`.
async fn roll_back<W: World>(
    failed: &FailedRun<'_>,
    number: usize,
    world: &W,
    options: &Options,
    stop: &StopSignal,
    details: &mut Vec<Message>,
    events: &mut dyn FnMut(Event),
) -> Aftermath {
    let Some(undo) = rollback::plan_rollback(failed, world.now()) else {
        return Aftermath::NotRestored { voters: Vec::new() };
    };
    let names = &failed.desired.names;
    let member = names.member(failed.ordinal);
    let text = message!("{member} cannot start. Rolling back to the previous pod template", member);
    events(Event::StepNote { number, text });
    match execute_rollback(&undo, number, names, world, options, stop, events).await {
        RollbackEnd::Restored { recreated, remains, unhealthy, voters } => {
            details.push(describe_restored(&recreated, unhealthy.as_ref()));
            details.extend(remains.iter().map(|remaining| message!("still applied: {remaining}", remaining)));
            details.extend(voters.into_iter().map(Message::from));
            if unhealthy.is_some() {
                events(incomplete_rollback_warning());
                return Aftermath::MembersDown;
            }
            events(rolled_back_warning(failed, &undo, !remains.is_empty()));
            Aftermath::Healthy
        }
        RollbackEnd::Stopped { reason, voters } => {
            details.push(message!("the rollback did not finish: {reason}", reason));
            Aftermath::NotRestored { voters }
        }
        RollbackEnd::LockLost(reason) => Aftermath::LockLost(reason),
    }
}

/// Adds the advice for members that stay down because of the new pod template.
fn advise_reverting(now: &Planned, details: &mut Vec<Message>, outage: &mut Option<Option<RecoveryHint>>) {
    let roster = Roster::of(&now.desired.names, &now.observed);
    let Some(failed) = FailedStart::find(&now.desired, &now.observed.live, &roster) else { return };
    if failed.is_file_reverted() {
        return;
    }
    details.push(failed.describe().into());
    details.push(message!("help: {fix}", fix = failed.describe_fix()));
    if let Some(recovery_hint @ None) = outage
        && failed.has_errors
    {
        *recovery_hint = Some(RecoveryHint::Revert);
    }
}

fn describe_restored(recreated: &[String], unhealthy: Option<&Message>) -> Message {
    let members = join_with_and(recreated);
    match (unhealthy, recreated.len()) {
        (Some(reason), _) => {
            message!("rolled back the pod template, but not every member is back: {reason}", reason)
        }
        (None, 0) => "rolled back: the StatefulSet has the previous pod template".into(),
        (None, 1) => {
            message!("rolled back: {members} is healthy again, with the previous pod template", members)
        }
        (None, _) => {
            message!("rolled back: {members} are healthy again, with the previous pod template", members)
        }
    }
}

fn incomplete_rollback_warning() -> Event {
    let text = message!(
        "the pod template was rolled back, but not every member is back, so the edit may not be the cause. \
         Run {status} to see what to do next",
        status = Command::tool("status")
    );
    Event::Warning { code: ROLLED_BACK.to_owned(), text }
}

fn rolled_back_warning(failed: &FailedRun<'_>, undo: &RollbackPlan, has_remains: bool) -> Event {
    let member = failed.desired.names.member(failed.ordinal);
    let except = if has_remains { ", except for what is listed as still applied" } else { "" };
    let source =
        if failed.helm.is_some() { "The Helm values still have" } else { "The stack file still has" };
    let text = message!(
        "{member} could not start with the new pod template, so the change was rolled back{except}. {source} the \
         edit: {next}",
        member,
        except,
        source,
        next = rollback::describe_next_step(failed.desired, failed.live, &undo.record)
    );
    Event::Warning { code: ROLLED_BACK.to_owned(), text }
}
