//! Shows a run's progress: as a live display on a terminal, as plain lines in a log, or as JSON with `--json`.

use std::{
    cell::{Cell, RefCell},
    future::pending,
    time::{Duration, Instant},
};

use super::{output::Output, transfers::Throttle};
use crate::{
    clients::kubernetes::Reader,
    desired::Desired,
    engine::observe,
    output::render::{self, live},
    plan::Plan,
    report::{
        Event, Outcome, ROLLED_BACK, RecoveryHint, Report,
        status::{self, MemberStatus},
    },
    value::{
        command::{Command, Target},
        message::{Message, message},
        transfer::Transfer,
    },
    world::observed::journal::Ending,
};

/// Displays the events of one run.
pub struct Progress {
    output: Output,
    mode: DisplayMode,
    /// Whether the run destroys or releases the stack.
    end: Option<Ending>,
    step: RefCell<Option<RunningStep>>,
    /// The latest member statuses, and when they were fetched.
    members: RefCell<(Vec<MemberStatus>, Instant)>,
    throttle: Throttle,
    /// Set if the run stops early and leaves the cluster unavailable.
    outage: Cell<Option<Outage>>,
    /// The warning that the run was rolled back. It is printed last, below the report.
    rolled_back: RefCell<Option<Event>>,
}

#[derive(Clone, Copy)]
struct Outage {
    /// How to roll back instead of resuming the run, if that is possible.
    recovery_hint: Option<RecoveryHint>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum DisplayMode {
    /// A live display, redrawn below the list of finished steps.
    Live,
    /// Plain lines, for logs.
    Lines,
    /// One JSON object per line, on standard output.
    Json,
}

/// The step that is running.
struct RunningStep {
    title: String,
    waiting_for: Option<String>,
    transfer: Option<Transfer>,
    started_at: Instant,
}

impl Progress {
    /// Uses JSON if requested, a live display if the terminal supports it, and plain lines otherwise.
    pub fn new(output: &Output, json: bool, end: Option<Ending>) -> Self {
        let mode = match (json, output.live) {
            (true, _) => DisplayMode::Json,
            (false, true) => DisplayMode::Live,
            (false, false) => DisplayMode::Lines,
        };
        let members = RefCell::new((Vec::new(), Instant::now()));
        Progress {
            output: output.clone(),
            mode,
            end,
            step: RefCell::default(),
            members,
            throttle: Throttle::default(),
            outage: Cell::new(None),
            rolled_back: RefCell::default(),
        }
    }

    /// Shows one event.
    pub fn show_event(&self, event: &Event) {
        let elapsed = self.track_event(event);
        let event = &mut event.clone();
        if let Event::Warning { text, .. } = event {
            *text = self.output.with_target(&*text);
        }
        match (self.mode, &*event) {
            (DisplayMode::Json, _) => {
                let _printed = self.output.print_result(&format!(
                    "{}\n",
                    render::event_json(event, self.end, elapsed, self.output.now())
                ));
            }
            (_, Event::Warning { code, .. }) if code == ROLLED_BACK => {
                self.rolled_back.replace(Some(event.clone()));
            }
            (DisplayMode::Live, Event::StepStart { .. } | Event::StepProgress { .. }) => self.draw(),
            (DisplayMode::Live, Event::StepTransfer { transfer, .. }) if !transfer.is_done() => self.draw(),
            (DisplayMode::Lines, Event::StepTransfer { transfer, .. }) if !self.throttle.is_due(transfer) => {
            }
            (DisplayMode::Live | DisplayMode::Lines, _) => {
                if let Some(line) = render::event(event, self.output.resized().progress) {
                    self.say_rendered(&line);
                }
            }
        }
    }

    /// Updates the tracked state from an event, and returns how long the current step has been running.
    fn track_event(&self, event: &Event) -> Duration {
        let mut step = self.step.borrow_mut();
        let elapsed = step.as_ref().map_or(Duration::ZERO, |step| step.started_at.elapsed());
        match (event, step.as_mut()) {
            (Event::StepStart { number, of, title }, _) => {
                let title = format!("{number}/{of} {title}");
                *step = Some(RunningStep {
                    title,
                    waiting_for: None,
                    transfer: None,
                    started_at: Instant::now(),
                });
            }
            (Event::StepProgress { waiting_for, .. }, Some(step)) => {
                step.waiting_for = Some(waiting_for.clone());
                step.transfer = None;
            }
            (Event::StepTransfer { transfer, .. }, Some(step)) => {
                step.transfer = Some(transfer.clone()).filter(|transfer| !transfer.is_done());
            }
            (Event::ClusterDown { recovery_hint }, _) => {
                self.outage.set(Some(Outage { recovery_hint: *recovery_hint }))
            }
            (Event::StepComplete { .. }, _) => *step = None,
            _ => {}
        }
        elapsed
    }

    /// Clears the live display and prints a message.
    pub fn say(&self, message: impl Into<Message>) {
        self.erase();
        self.output.say(message);
    }

    fn say_rendered(&self, text: &str) {
        self.erase();
        self.output.say_rendered(text);
    }

    /// Polls the members and redraws the live display, if there is one. Never returns.
    ///
    /// The statuses are for display only. Steps do their own checks.
    pub async fn refresh(&self, reader: &Reader, desired: &Desired) -> ! {
        if self.mode != DisplayMode::Live {
            pending::<!>().await;
        }
        let poll_members = async {
            loop {
                if let Ok(observed) = observe::glance(reader, desired).await {
                    self.members.replace((status::members(desired, &observed), Instant::now()));
                }
                tokio::time::sleep(Duration::from_secs(1)).await;
            }
        };
        let draw = async {
            loop {
                self.draw();
                tokio::time::sleep(Duration::from_millis(125)).await;
            }
        };
        tokio::select! {
            never = poll_members => never,
            never = draw => never,
        }
    }

    fn draw(&self) {
        let style = self.output.resized().progress;
        let render_step = |step: &RunningStep| {
            let bar = step.transfer.as_ref().map(|transfer| live::transfer(transfer, style));
            live::step(&step.title, step.waiting_for.as_deref(), step.started_at.elapsed(), style)
                + &bar.unwrap_or_default()
        };
        let mut picture: String = self.step.borrow().iter().map(render_step).collect();
        let (members, fetched_at) = &*self.members.borrow();
        picture.push_str(&live::members(members, fetched_at.elapsed(), style));
        self.output.draw(&picture);
    }

    /// Clears the live display so that other text can be printed.
    pub fn erase(&self) {
        if self.mode == DisplayMode::Live {
            self.output.draw("");
        }
    }

    /// Prints the run's final report. `flags` are added to the suggested command for resuming the run.
    pub fn print_report(
        &self,
        report: &Report,
        plan: &Plan,
        target: &Target,
        flags: &[String],
        clients: Option<Clients>,
    ) {
        let is_finished = report.outcome == Outcome::Completed && report.left.is_empty();
        let clients = if is_finished && plan.resolved_intent.end.is_none() { clients } else { None };
        let report = &mut report.clone();
        if let Outcome::Stopped { reason, details, .. } = &mut report.outcome {
            details.iter_mut().chain([reason]).for_each(|text| text.set_target(target));
        }
        if self.mode == DisplayMode::Json {
            let mut lines = render::report_json(report, plan, self.output.now());
            if let Some((summary, clients)) = lines.last_mut().zip(clients) {
                summary["address"] = clients.address.into();
            }
            let lines = lines.into_iter();
            let _printed =
                self.output.print_result(&lines.map(|line| format!("{line}\n")).collect::<String>());
        } else {
            let style = self.output.resized().progress;
            if let Some(Clients { address, probe }) = clients {
                self.say(format!("Clients connect to {address}"));
                if let Some(command) = probe {
                    self.say(message!("To test the connection from a pod: {command}", command));
                }
            }
            self.say_rendered(&render::report(report, plan.resolved_intent.end, target, flags, style));
            if let Some(warning) = self.rolled_back.take().and_then(|event| render::event(&event, style)) {
                self.say_rendered(&warning);
            }
            if let Some(Outage { recovery_hint }) = self.outage.get()
                && !matches!(report.outcome, Outcome::LockLost(_))
            {
                self.say_rendered(&render::cluster_down(recovery_hint, self.end, target, flags, style));
            }
        }
    }
}

/// The connection details that are printed after a completed run.
pub struct Clients {
    pub address: String,
    /// A command that tests the clients' network path, if that path is new.
    pub probe: Option<Command>,
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.erase();
    }
}
