//! Shows a run in the terminal, and handles the user's signals while it lasts.

use std::{cell::Cell, time::Duration};

use super::{PlanRound, resume, show_and_check};
use crate::{
    cli::{
        approval::Approving,
        arguments::Global,
        commands::plan,
        exit::Exit,
        terminal::{
            commands, consent,
            events::Events,
            output::Output,
            parent::{Parent, Requests},
            progress::{Clients, Progress},
        },
    },
    clients::kubernetes,
    engine::{
        apply::{Refused, Supervisor},
        execute::StopSignal,
        handle::{Handle, PendingApply, Ready},
        stack_file::StackFile,
    },
    output::render::{self, About, View},
    plan::{Allowances, Plan, applications::suggested_probe_command, destroys_different_data, served},
    report::{Approved, Event, Outcome, Report, reasons},
    value::message::{Message, message},
};

const STOPPING: &str = "Stopping after the current step. Press Ctrl-C again to stop waiting for it.";
const NOT_WAITING: &str = "Not waiting any longer. Press Ctrl-C again to abort immediately.";
const ABORTED: &str =
    "Aborted. The current step may be half done; the next apply will check its state and resume.";

const PLAN_CHANGED: &str = "the plan changed after it was approved but before apply got the lock";

/// A run of `apply` or `destroy`, as the user sees it.
pub struct Applying<'a> {
    pub cluster: &'a Handle,
    pub loaded: &'a StackFile,
    /// The approved plan.
    pub ready: &'a Ready<'a>,
    pub approving: Approving<'a>,
    pub allowances: Allowances,
    pub global: &'a Global,
    pub output: &'a Output,
    pub parent: &'a Parent,
    pub progress: Progress,
    /// The last signal that asked the run to stop.
    pub signal: Cell<u8>,
}

impl Applying<'_> {
    fn print_lock_event(&self, lock: render::Lock, text: &str) {
        Events::of(self.approving.arguments, self.output).print_event(&render::lock_json(
            lock,
            text,
            self.output.now(),
        ));
    }

    /// Passes the user's stop requests on to the run. Returns at the third request.
    async fn forward_stop_requests(&self, mut requests: Requests, stop: &StopSignal) -> Exit {
        loop {
            let signal = requests.next().await;
            self.signal.set(signal);
            let stop_requests = stop.ask();
            requests.skip_echo().await;
            match stop_requests {
                1 => self.progress.say(STOPPING),
                2 => self.progress.say(NOT_WAITING),
                _ => {
                    self.progress.say(ABORTED);
                    return Exit::Signal(signal);
                }
            }
        }
    }
}

impl Supervisor for Applying<'_> {
    type Abort = Exit;

    fn on_lock_wait(&self, error: &kubernetes::Error) {
        self.output.say(message!("Waiting: {error}", error = error.message()));
        self.print_lock_event(render::Lock::Waiting, &error.to_string());
    }

    async fn watch(&self, stop: &StopSignal) -> Exit {
        // No step has started yet, so up to this point a signal can safely kill the process.
        let requests = Requests::listen(self.parent);
        self.print_lock_event(render::Lock::Held, self.cluster.who());
        let reader = self.cluster.reader();
        tokio::select! {
            exit = self.forward_stop_requests(requests, stop) => exit,
            never = self.progress.refresh(&reader, &self.ready.planned().desired) => match never {},
        }
    }

    fn on_event(&self, event: Event) {
        let how = &self.approving.arguments.how;
        // The parent process needs this event to list the snapshot in its pull request comment.
        if how.child && !how.json && matches!(event, Event::StepSaved { .. }) {
            self.output.print_result(&format!(
                "{}\n",
                render::event_json(&event, None, Duration::ZERO, self.output.now())
            ));
        }
        self.progress.show_event(&event);
    }

    fn on_end(&self, report: &Report, plan: &Plan) {
        let snapshot_dir = self.approving.arguments.how.snapshot_dir.as_deref();
        let mut flags = resume::flags(plan, report, self.ready.intent(), snapshot_dir);
        flags.extend(self.approving.arguments.how.strict_snapshot.then(|| "--strict-snapshot".to_owned()));
        // Print a placeholder, because the command may contain a password.
        flags.extend(
            self.approving.arguments.stop_source.as_ref().map(|_| "--stop-source SAME_COMMAND".to_owned()),
        );
        let desired = &self.ready.planned().desired;
        let address =
            (!desired.stack.hibernate && plan.voters.after > 0).then(|| desired.client_service_url());
        let clients =
            address.map(|address| Clients { address, probe: suggested_probe_command(plan, desired) });
        // The steps that are left may belong to a follow-up plan, which discards nothing.
        if !report.left.is_empty()
            && report.done < plan.steps.len()
            && !matches!(report.outcome, Outcome::LockLost(_))
            && let Some(writes) =
                served::describe_discarded_writes(plan, desired, &self.ready.planned().observed.live)
        {
            self.progress.say(format!("Resuming this run {writes}."));
        }
        self.progress.print_report(
            report,
            plan,
            &commands::target(self.loaded, self.global),
            &flags,
            clients,
        );
    }

    /// Reports how the plan has changed. Fails without `--auto-approve`, or if the new plan destroys different data.
    /// Otherwise the new plan goes through the same checks as the first plan.
    fn approve_changed_plan<'r>(&self, changed: PendingApply<'r>) -> Result<Ready<'r>, Exit> {
        let Applying { loaded, approving, global, output, .. } = *self;
        self.progress.erase();
        let events = Events::of(approving.arguments, output);
        let first = &self.ready.planned().plan;
        let now = &changed.planned.plan;
        let how = render::mismatch(Approved::Plan(first), now, output.progress);
        let destroys_other_data = destroys_different_data(
            (&first.steps, &first.resolved_intent),
            (&now.steps, &now.resolved_intent),
        );
        if destroys_other_data || !approving.accepts_changed_plan() {
            let help = message!("run `plan` again, and approve the new plan");
            output.error(PLAN_CHANGED, None);
            output.say_rendered(&format!("{how}{}", output.progress.wrap("  help: ", 8, &help)));
            events.print_stop_event("apply::plan_changed", PLAN_CHANGED, Some(help));
            return Err(Exit::Mismatch);
        }
        let what = "The plan changed before apply got the lock. Continuing with the new plan because of \
                    --auto-approve.";
        output.say_rendered(&format!("{}\n{how}", output.progress.wrap("", 0, what)));
        let new = show_and_check(changed, PlanRound::Changed, loaded, approving, global, output)?;
        let new = new.ok_or(Exit::Success)?;
        consent::require_allowances(&self.allowances, &new.planned().plan, output)?;
        Ok(new)
    }

    fn on_refusal(&self, refused: &Refused, steps_before: usize) -> Exit {
        self.progress.erase();
        let events = Events::of(self.approving.arguments, self.output);
        let allowances = &self.allowances;
        match refused {
            Refused::Cluster(error) => events.report_cluster_error(error),
            Refused::Blocked(planned) => {
                let plan = &planned.plan;
                let about = About { file: &self.loaded.file, permissions: allowances, unfinished: None };
                let view = View { made_namespace: steps_before > 0, ..View::new(about, 0) };
                self.output.say_rendered(&render::plan(plan, view, self.output.progress));
                let what = message!(
                    "the plan can no longer be applied: {why}",
                    why = Message::join(reasons(plan), "; ")
                );
                events.print_stop_event("apply::plan_changed", what, None);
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
                let help = message!(
                    "only the namespace was created; plan again. Now that the namespace exists, \
                            the new plan can use a server-side dry run"
                );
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
