//! Runs the second phase of `--restore previous`, the rebuild that raises the revision.
//!
//! The undo is the emergency exit, so a failed rebuild must not leave the cluster down. The members start again on the
//! data that they had switched back to. The run stays unfinished, so that repeating its command tries the rebuild again
//! instead of undoing the undo.

use std::time::Duration;

use super::{Locked, TRANSIENT_TIMEOUT};
use crate::{
    engine::{
        execute::{Options, StopSignal},
        observe::Planned,
    },
    plan::{Caller, Grant, Intent, Plan, rebuild::describe_unraised_revision},
    report::{Event, Outcome, Report, reasons},
    value::message::{Message, message},
};

impl Locked<'_> {
    /// Plans and executes the rebuild, after the `done` steps that switched back.
    pub(super) async fn rebuild_and_verify(
        &self,
        done: usize,
        options: &Options,
        stop: &StopSignal,
        events: &mut dyn FnMut(Event),
    ) -> Report {
        let intent = Intent { skip_snapshot: self.approved.intent.skip_snapshot, ..Intent::default() };
        let planned = self.plan_patiently(&intent, &self.approved.caller).await.and_then(|planned| {
            self.require_applicable(&planned.plan)?;
            if !planned.plan.resolved_intent.is_rebuild() {
                return Err("the members are not serving clients".into());
            }
            Ok(planned)
        });
        match planned {
            Ok(planned) => {
                let options = Options { steps_before: done, made_namespace: false, ..options.clone() };
                let report = self.execute_or_postpone_rebuild(&planned, &options, stop, events).await;
                self.finish_and_verify(&planned, report, &options, stop, events).await
            }
            Err(reason) => {
                let title = "raise the revision".to_owned();
                let details = vec![describe_unraised_revision()];
                let outcome = Outcome::Stopped { number: done + 1, title, reason, details };
                Report { outcome, done, left: Vec::new() }
            }
        }
    }

    /// Executes a plan. If it is a rebuild that fails before it switches the members, starts them on their data again.
    pub(super) async fn execute_or_postpone_rebuild(
        &self,
        planned: &Planned,
        options: &Options,
        stop: &StopSignal,
        events: &mut dyn FnMut(Event),
    ) -> Report {
        if !planned.plan.resolved_intent.is_rebuild() {
            return self.execute_plan(planned, options, stop, events).await;
        }
        // Starting the members ends the outage, so the outage is only reported afterwards.
        let mut outage = None;
        let mut hold_outage = |event| match event {
            Event::ClusterDown { .. } => drop(outage.get_or_insert(event)),
            event => events(event),
        };
        let mut report = self.execute_plan(planned, options, stop, &mut hold_outage).await;
        if let Outcome::Stopped { number, details, .. } = &mut report.outcome {
            let options = Options { steps_before: *number, made_namespace: false, ..options.clone() };
            match self.postpone_rebuild(&options, stop, &mut hold_outage).await {
                Ok(Postponed::Yes) => {
                    outage = None;
                    details.push(describe_unraised_revision());
                }
                Ok(Postponed::TooLate) => {}
                Err(reason) => details.extend([
                    message!("could not return to the earlier data: {reason}", reason),
                    describe_unraised_revision(),
                ]),
            }
        }
        outage.into_iter().for_each(events);
        report
    }

    /// Starts the members on the data that the first phase switched back to, unless they are still running.
    async fn postpone_rebuild(
        &self,
        options: &Options,
        stop: &StopSignal,
        events: &mut dyn FnMut(Event),
    ) -> Result<Postponed, Message> {
        let intent = Intent { postpones_rebuild: true, ..Intent::default() };
        let planned = self.plan_patiently(&intent, &Caller::default()).await?;
        if planned.plan.resolved_intent.is_rebuild() {
            return Ok(Postponed::TooLate);
        }
        self.require_applicable(&planned.plan)?;
        match self.execute_plan(&planned, options, stop, events).await.outcome {
            Outcome::Completed => Ok(Postponed::Yes),
            Outcome::Stopped { reason, .. } => Err(reason),
            Outcome::LockLost(reason) => Err(reason.into()),
            Outcome::Interrupted | Outcome::BrokenOff { .. } => Err("the run was interrupted".into()),
        }
    }

    /// Plans for `intent`. Retries for a while if the plan cannot be applied, because members have just started or
    /// stopped.
    async fn plan_patiently(&self, intent: &Intent, caller: &Caller) -> Result<Planned, Message> {
        let began = tokio::time::Instant::now();
        loop {
            let planned = self.handle.plan(self.approved.file, intent, caller).await;
            let is_applicable = planned.as_ref().is_ok_and(|planned| planned.plan.is_applicable());
            if is_applicable || began.elapsed() >= TRANSIENT_TIMEOUT {
                return planned.map_err(|error| error.message());
            }
            tokio::time::sleep(Duration::from_millis(500)).await;
        }
    }

    /// Fails if `plan` is blocked, or needs an allowance that was not given. Downtime is exempt: the approved plan has
    /// announced it, and needed no `--allow-downtime` if the cluster was already down.
    fn require_applicable(&self, plan: &Plan) -> Result<(), Message> {
        if !plan.is_applicable() {
            return Err(Message::join(reasons(plan), "; "));
        }
        let mut missing = self.settings.allowances.missing(plan);
        missing.0.retain(|grant| !matches!(grant, Grant::Downtime(_)));
        if missing.is_empty() {
            Ok(())
        } else {
            Err(message!("that needs `{flags}`", flags = missing.flags().join(" ")))
        }
    }
}

/// Whether a failed rebuild has been postponed.
enum Postponed {
    /// The members serve the data that the first phase switched back to.
    Yes,
    /// The members have already been switched to the rebuilt data.
    TooLate,
}
