//! Runs an approved plan: takes the lock, plans again and executes the steps.

use std::time::Duration;

use super::{PlanRound, person, resume, show_and_check, view_without_hints};
use crate::{
    cli::{
        approval::Approving,
        arguments::{Global, snapshot_folder::folder_origin},
        commands::plan,
        exit::Exit,
        files::stacks,
        terminal::{
            consent,
            events::Events,
            output::Output,
            parent::{Parent, Requests},
            progress::{Clients, Progress},
        },
    },
    clients::kubernetes,
    engine::{
        apply::{Locked, Refused, Replanned},
        execute::Stop,
        handle::{Handle, Ready, Settings},
        observe::Planned,
        stack_file::StackFile,
    },
    output::render::{self, About, View},
    plan::{Intent, Plan, applications::suggested_probe_command, destroys_different_data, served},
    report::{Approved, Event, Report, reasons},
};

const SIGINT: u8 = 2;

const STOPPING: &str = "Stopping after the current step. Press Ctrl-C again to stop waiting for it.";
const NOT_WAITING: &str = "Not waiting any longer. Press Ctrl-C again to abort immediately.";
const ABORTED: &str =
    "Aborted. The current step may be half done; the next apply will check its state and resume.";

const PLAN_CHANGED: &str = "the plan changed after it was approved but before apply got the lock";

/// The inputs of a run.
pub struct Applying<'a> {
    pub cluster: &'a Handle,
    pub loaded: &'a StackFile,
    pub approving: Approving<'a>,
    pub global: &'a Global,
    pub settings: Settings,
    pub output: &'a Output,
}

/// The result of a run.
pub struct RunResult {
    pub report: Report,
    /// The signal that interrupted the run. Defaults to SIGINT.
    pub signal: u8,
}

impl Applying<'_> {
    /// Takes the lock, executes the plan and releases the lock.
    pub async fn run(&self, ready: &Ready<'_>, parent: &Parent) -> Result<RunResult, Exit> {
        let events = Events::of(self.approving.arguments, self.output);
        let on_wait = |error: &kubernetes::Error| {
            self.output.say(&format!("Waiting: {error}"));
            events.print_event(&render::lock_json(
                render::Lock::Waiting,
                &error.to_string(),
                self.output.now(),
            ));
        };
        let person = person::move_prompt_handler(
            ready.planned(),
            self.approving.arguments.stop_source.clone(),
            self.output,
        )?;
        let mut locked = self
            .cluster
            .lock(ready, &self.settings, on_wait)
            .await
            .map_err(|error| events.report_cluster_error(&error))?;
        locked.world.person = person;
        locked.folder_from = folder_origin(self.approving.arguments.how.snapshot_dir.as_deref());
        locked.strict_snapshot = self.approving.arguments.how.strict_snapshot;
        // No step has started yet, so up to this point a signal can safely kill the process.
        let mut requests = Requests::listen(parent);
        events.print_event(&render::lock_json(render::Lock::Held, self.cluster.who(), self.output.now()));
        let ended = self.run_with_signals(&locked, ready, &mut requests).await;
        locked.unlock().await;
        ended
    }

    async fn run_with_signals<P>(
        &self,
        locked: &Locked<'_, P>,
        ready: &Ready<'_>,
        requests: &mut Requests,
    ) -> Result<RunResult, Exit>
    where
        P: AsyncFn(&Intent) -> Result<Planned, kubernetes::Error>,
    {
        let stop = Stop::default();
        let mut output = self.output.clone();
        // The live progress display would overwrite the prompts of a move.
        output.live &= locked.world.person.is_none();
        let progress = Progress::new(&output, self.approving.arguments.how.json, ready.intent().end);
        let reader = self.cluster.reader();
        let mut stopped_by = SIGINT;
        let (report, plan) = {
            let running = self.replan_and_execute(locked, ready, &stop, &progress);
            let refreshing = progress.refresh(&reader, &ready.planned().desired);
            tokio::pin!(running, refreshing);
            loop {
                tokio::select! {
                    ended = &mut running => break ended?,
                    never = &mut refreshing => match never {},
                    signal = requests.next() => {
                        stopped_by = signal;
                        let stop_requests = stop.ask();
                        requests.skip_echo().await;
                        match stop_requests {
                            1 => progress.say(STOPPING),
                            2 => progress.say(NOT_WAITING),
                            _ => {
                                progress.say(ABORTED);
                                return Err(Exit::Signal(signal));
                            }
                        }
                    }
                }
            }
        };
        let folder = self.approving.arguments.how.snapshot_dir.as_deref();
        let mut flags = resume::flags(&plan, &report, ready.intent(), folder);
        flags.extend(self.approving.arguments.how.strict_snapshot.then_some(" --strict-snapshot"));
        // Print a placeholder, because the command may contain a password.
        flags.extend(self.approving.arguments.stop_source.as_ref().map(|_| " --stop-source SAME_COMMAND"));
        let desired = &ready.planned().desired;
        let address =
            (!desired.stack.hibernate && plan.voters.after > 0).then(|| desired.client_service_url());
        let clients =
            address.map(|address| Clients { address, probe: suggested_probe_command(&plan, desired) });
        if !report.left.is_empty()
            && let Some(writes) =
                served::describe_discarded_writes(&plan, desired, &ready.planned().observed.live)
        {
            progress.say(&format!("Resuming this run {writes}."));
        }
        progress.print_report(
            &report,
            &plan,
            &stacks::target_arguments(self.loaded, self.global),
            &flags,
            clients,
        );
        Ok(RunResult { report, signal: stopped_by })
    }

    /// Plans again under the lock, and executes the new plan if the approval covers it. Returns the run's report and
    /// the corresponding plan.
    async fn replan_and_execute<P>(
        &self,
        locked: &Locked<'_, P>,
        ready: &Ready<'_>,
        stop: &Stop,
        progress: &Progress,
    ) -> Result<(Report, Plan), Exit>
    where
        P: AsyncFn(&Intent) -> Result<Planned, kubernetes::Error>,
    {
        let how = &self.approving.arguments.how;
        let mut show = |event| {
            // The parent process needs this event to list the snapshot in its pull request comment.
            if how.child && !how.json && matches!(event, Event::StepSaved { .. }) {
                self.output.print_result(&format!(
                    "{}\n",
                    render::event_json(&event, Duration::ZERO, self.output.now())
                ));
            }
            progress.show_event(&event);
        };
        let first = ready.planned();
        let replanned = locked.plan_again(first).await;
        progress.erase();
        let replanned = replanned.map_err(|refused| self.report_refusal(&refused, locked.steps_before()))?;
        let (Replanned::Approved(now) | Replanned::Changed(now)) = &replanned;
        let last = now.observed.live.journal.found().and_then(|journal| journal.run.as_ref());
        // With `--namespace`, the stack file came from the journal. Stop if another run has applied a different
        // file since then.
        if self.global.namespace.is_some() && last.is_some_and(|run| run.stack != self.loaded.text) {
            return Err(self.report_refusal(&Refused::Changed, 0));
        }
        match replanned {
            Replanned::Approved(planned) => {
                let report =
                    locked.execute_and_verify(first, &planned, ready.digest(), stop, &mut show).await;
                Ok((report, first.plan.clone()))
            }
            Replanned::Changed(planned) => {
                let new = self.approve_changed_plan(ready, planned)?;
                let report =
                    locked.execute_and_verify(first, new.planned(), new.digest(), stop, &mut show).await;
                Ok((report, new.planned().plan.clone()))
            }
        }
    }

    /// Reports how the plan has changed. Fails without `--auto-approve`, or if the new plan destroys different data.
    /// Otherwise the new plan goes through the same checks as the first plan.
    fn approve_changed_plan<'r>(&self, ready: &Ready<'r>, planned: Planned) -> Result<Ready<'r>, Exit> {
        let Applying { loaded, approving, global, output, .. } = *self;
        let events = Events::of(approving.arguments, output);
        let how = render::mismatch(Approved::Plan(&ready.planned().plan), &planned.plan, output.progress);
        let first = &ready.planned().plan;
        let now = &planned.plan;
        let destroys_other_data =
            destroys_different_data((&first.steps, &first.intended), (&now.steps, &now.intended));
        if destroys_other_data || !approving.accepts_changed_plan() {
            let help = "run `plan` again, and approve the new plan";
            output.error(PLAN_CHANGED, None);
            output.say(&format!("{how}{}", output.progress.wrap("  help: ", 8, help)));
            events.print_stop_event("apply::plan_changed", PLAN_CHANGED, Some(help));
            return Err(Exit::Mismatch);
        }
        let what = "The plan changed before apply got the lock. Continuing with the new plan because of \
                    --auto-approve.";
        output.say(&format!("{}\n{how}", output.progress.wrap("", 0, what)));
        let new = show_and_check(
            ready.propose_newer_plan(planned),
            PlanRound::Changed,
            loaded,
            approving,
            global,
            output,
        )?;
        let new = new.ok_or(Exit::Success)?;
        consent::require_allowances(&self.settings.allowances, &new.planned().plan, output)?;
        Ok(new)
    }

    /// Reports why the plan was rejected after the lock was taken.
    fn report_refusal(&self, refused: &Refused, steps_before: usize) -> Exit {
        let events = Events::of(self.approving.arguments, self.output);
        let allowances = &self.settings.allowances;
        match refused {
            Refused::Cluster(error) => events.report_cluster_error(error),
            Refused::Blocked(planned) => {
                let plan = &planned.plan;
                let about = About { file: &self.loaded.file, permissions: allowances, unfinished: None };
                let view = View { made_namespace: steps_before > 0, ..view_without_hints(about, 0) };
                self.output.say(&render::plan(plan, view, self.output.progress));
                let what = format!("the plan can no longer be applied: {}", reasons(plan).join("; "));
                events.print_stop_event("apply::plan_changed", &what, None);
                if steps_before == 0 {
                    plan::exit_code_for_plan(plan, allowances, Exit::Success)
                } else {
                    Exit::Stopped
                }
            }
            Refused::Changed => {
                events.report_stop("apply::plan_changed", PLAN_CHANGED, None);
                Exit::Mismatch
            }
            Refused::Prediction(differs) => {
                let help = "only the namespace was created; plan again. Now that the namespace exists, \
                            the new plan can use a server-side dry run";
                events.report_stop("apply::prediction", differs, Some(help));
                Exit::Mismatch
            }
            Refused::NotAllowed(planned) => {
                consent::require_allowances(allowances, &planned.plan, self.output)
                    .err()
                    .unwrap_or(Exit::Blocked)
            }
        }
    }
}
