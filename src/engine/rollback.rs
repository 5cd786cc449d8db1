//! Executes a plan, and rolls its pod template back if a restarted member cannot start. `plan::rollback` makes the
//! decisions.

use super::{
    execute::{Options, Rollback, Stop, TemplateChange, World, execute_template_change},
    observe::Planned,
};
use crate::{
    desired::Desired,
    plan::{
        failed_start::{FailedStart, read_record},
        helm::helm_revision,
        rollback::{self, Previous},
    },
    report::{Event, Outcome, ROLLED_BACK, Report, WayBack},
    world::{
        observed::template_record::{HelmRevision, TemplateRecord},
        roster::Roster,
        rules::starting::Patience,
    },
};

/// Like [`execute`](super::execute::execute), but if a restarted member cannot start, rolls back as the plan
/// promised. The run still ends as [`Outcome::Stopped`], and its details say what became of the change.
///
/// `replan` must observe the cluster again and plan for the given desired state, without calling `settle` on it.
pub async fn execute<W: World>(
    planned: &Planned,
    world: &W,
    options: &Options,
    stop: &Stop,
    replan: impl AsyncFn(&Desired) -> Result<Planned, String>,
    events: &mut dyn FnMut(Event),
) -> Report {
    let Planned { plan, desired, observed } = planned;
    let previous = Previous::of(plan, desired, &observed.live);
    let patience = rollback::patience(plan, desired, &observed.live);
    let (record, change) = prepare(planned, previous.as_ref(), options, patience.clone());

    // A rollback may end an outage, so the outage is only reported afterwards.
    let mut outage = None;
    let mut hold_outage = |event| match event {
        Event::ClusterDown { way_back } => outage = Some(way_back),
        event => events(event),
    };
    let run = execute_template_change(plan, &desired.names, world, options, stop, change, &mut hold_outage);
    let (mut report, given_up) = Box::pin(run).await;

    if let Outcome::Stopped { number, details, .. } = &mut report.outcome
        && record.trial.is_some()
    {
        if let (Some(ordinal), Some(previous), Some(patience)) = (given_up, previous, patience) {
            let attempt = Attempt { failed: planned, previous, patience, record, ordinal, number: *number };
            match Box::pin(attempt.roll_back(world, options, stop, &replan, events)).await {
                Ok(()) => {
                    attempt.report_success(details, events);
                    return report;
                }
                Err(reason) => details.push(reason),
            }
        }
        if let Ok(now) = Box::pin(replan(desired)).await {
            advise_reverting(&now, details, &mut outage);
        }
    }
    if let Some(way_back) = outage {
        events(Event::ClusterDown { way_back });
    }
    report
}

/// Returns the record as it will be during the run, and the executor's instructions.
fn prepare(
    Planned { plan, desired, observed }: &Planned,
    previous: Option<&Previous>,
    options: &Options,
    patience: Option<Patience>,
) -> (TemplateRecord, TemplateChange) {
    let live = &observed.live;
    let earlier = previous.and_then(|previous| helm_revision(&previous.text));
    let helm = helm_revision(&options.stack).map(|HelmRevision { release, .. }| {
        let number = earlier.filter(|earlier| earlier.release == release).and_then(|earlier| earlier.number);
        HelmRevision { release, number }
    });
    let at_start =
        rollback::record_at_start(plan, desired, previous.map(|previous| &previous.desired), observed, helm);
    let at_end = rollback::record_at_end(plan, desired, &at_start);
    let change = TemplateChange {
        record_at_start: (at_start != read_record(desired, live)).then(|| at_start.clone()),
        record_at_end: (at_end != at_start && plan.intended.end.is_none()).then_some(at_end),
        patience,
        rollback: None,
    };
    (at_start, change)
}

/// Adds the advice for members that stay down because of the new pod template.
fn advise_reverting(now: &Planned, details: &mut Vec<String>, outage: &mut Option<Option<WayBack>>) {
    let roster = Roster::of(&now.desired.names, &now.observed);
    let Some(failed) = FailedStart::find(&now.desired, &now.observed.live, &roster) else { return };
    if failed.is_file_reverted() {
        return;
    }
    details.push(failed.describe());
    details.push(format!("help: {}", failed.describe_fix()));
    if let Some(way_back @ None) = outage
        && failed.has_errors()
    {
        *way_back = Some(WayBack::Revert);
    }
}

/// The rollback after one member has failed to start.
struct Attempt<'a> {
    /// The plan of the failed run.
    failed: &'a Planned,
    previous: Previous,
    patience: Patience,
    record: TemplateRecord,
    ordinal: usize,
    /// The number of the step that failed.
    number: usize,
}

impl Attempt<'_> {
    /// Plans and executes the rollback. On failure, returns a line for the run's report.
    async fn roll_back<W: World>(
        &self,
        world: &W,
        options: &Options,
        stop: &Stop,
        replan: &impl AsyncFn(&Desired) -> Result<Planned, String>,
        events: &mut dyn FnMut(Event),
    ) -> Result<(), String> {
        let not_started = |reason: String| format!("not rolled back: {reason}");
        let failed = &self.failed.desired;
        let wanted = rollback::desired_for_rollback(failed, &self.previous.desired);
        let Planned { plan, desired, observed } = replan(&wanted).await.map_err(not_started)?;
        let plan =
            rollback::reduce_to_rollback(plan, &desired, &observed, self.ordinal).map_err(not_started)?;
        if stop.is_stop_requested() {
            return Err(not_started("the run was interrupted".to_owned()));
        }

        let helm = helm_revision(&options.stack);
        let failure = rollback::failed_template(failed, self.ordinal, &options.approved, helm, world.now());
        let options = Options {
            approved: failure.rollback.clone(),
            steps_before: 0,
            made_namespace: false,
            stack: self.previous.text.clone(),
            commit: None,
            ..options.clone()
        };
        let change = TemplateChange {
            record_at_start: Some(TemplateRecord { failure: Some(failure), ..self.record.clone() }),
            record_at_end: None,
            patience: Some(self.patience.clone()),
            rollback: Some(Rollback {
                ordinal: self.ordinal,
                undo: rollback::template_actions(&self.failed.plan, failed),
            }),
        };
        let mut forward = |event| self.as_event_of_failed_step(event).into_iter().for_each(&mut *events);
        let (report, _) =
            execute_template_change(&plan, &desired.names, world, &options, stop, change, &mut forward).await;
        let reason = match report.outcome {
            Outcome::Completed => return Ok(()),
            Outcome::Stopped { reason, .. } | Outcome::LockLost(reason) => reason,
            Outcome::Interrupted | Outcome::BrokenOff { .. } => "it was interrupted".to_owned(),
        };
        Err(format!("the rollback did not finish: {reason}"))
    }

    /// Shows the rollback's progress under the step that failed, because the rollback is not a step of the plan.
    fn as_event_of_failed_step(&self, event: Event) -> Option<Event> {
        let number = self.number;
        match event {
            Event::StepStart { title, .. } => {
                let text = format!("{} cannot start. Rolling back: {title}", self.member());
                Some(Event::StepNote { number, text })
            }
            Event::StepProgress { waiting_for, .. } => Some(Event::StepProgress { number, waiting_for }),
            Event::StepNote { text, .. } => Some(Event::StepNote { number, text }),
            _ => None,
        }
    }

    fn report_success(&self, details: &mut Vec<String>, events: &mut dyn FnMut(Event)) {
        let member = self.member();
        // The count of voters is from before the rollback.
        details.retain(|line| !line.starts_with(super::execute::QUORUM_LABEL));
        details.push(format!("rolled back: {member} is healthy again, with the previous pod template"));
        let has_helm = self.record.trial.as_ref().is_some_and(|trial| trial.helm.is_some());
        let source = if has_helm { "The Helm values still have" } else { "The stack file still has" };
        let text = format!(
            "{member} could not start with the new pod template, so the change was rolled back. {source} the \
             edit: {}",
            rollback::describe_next_step(&self.failed.desired, &self.failed.observed.live, &self.record)
        );
        events(Event::Warning { code: ROLLED_BACK.to_owned(), text });
    }

    fn member(&self) -> String {
        self.failed.desired.names.member(self.ordinal)
    }
}
