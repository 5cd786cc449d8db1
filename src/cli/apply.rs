//! `apply`: plan, show, ask, lock, plan again, compare, carry out, check again.

use super::{
    approval::Approval,
    arguments::{Applies, Apply as Arguments, Global},
    clock, consent,
    events::Events,
    exit::Exit,
    identity,
    output::Output,
    plan, plan_file,
    progress::Progress,
    recording,
    signal::Signals,
    snapshots,
    stacks::{self, Loaded},
};
use crate::{
    clients::kubernetes::{self, Cluster},
    engine::{
        apply::{Locked, Refused, Runner},
        execute::{Options, Stop},
        observe::Planned,
    },
    output::render::{self, About, Detail, View},
    plan::Intent,
    report::{Outcome, Permissions, Report, reasons, unfinished},
    world::observed::Journal,
};

mod several;

const STOPPING: &str = "Stopping after the current step. Press Ctrl-C again to stop waiting for it.";
const NOT_WAITING: &str = "Not waiting any longer. Press Ctrl-C again to abort immediately.";
const ABORTED: &str = "Aborted. The current step may be half done; the next apply checks and resumes.";

/// Carries out the plan of each file.
pub async fn applies(mut arguments: Applies, global: &Global, output: &Output) -> Result<Exit, Exit> {
    arguments.files = stacks::named(arguments.files, output)?;
    match arguments.files.as_slice() {
        [file] if !file.is_dir() => {
            let file = file.clone();
            apply(&arguments.of(file), global, output).await
        }
        _ => several::several(&arguments, global, output).await,
    }
}

/// Carries out the plan of one file.
pub async fn apply(arguments: &Arguments, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let (loaded, saved) = plan_file::stack_or_plan(&arguments.file, output)?;
    let approval = Approval { arguments, saved: saved.as_ref() };
    approval.is_possible(output)?;
    let events = Events::of(arguments, output);
    events.line(&render::version_json(clock::now()));
    let mut intent = saved.as_ref().map_or_else(|| arguments.intents.intent(), |made| made.intent.clone());
    if let Some(restore) = intent.restore.take() {
        intent.restore =
            Some(snapshots::fetched(restore, &loaded, arguments.how.snapshot_dir.as_deref(), output).await?);
    }
    let failed = |error: kubernetes::Error| events.failed(&error);
    let cluster = loaded.connect(global).await.map_err(failed)?;
    let mut planned = loaded.plan(&cluster, &intent).await.map_err(failed)?;
    if let Some(what) = clock::is_wrong() {
        return Err(events.stop(
            "apply::clock",
            &what,
            Some("nothing was changed; correct the clock and try again"),
        ));
    }
    if let Some(resumed) = approval.resumed(&planned, &intent).filter(|resumed| *resumed != intent) {
        intent = resumed;
        planned = loaded.plan(&cluster, &intent).await.map_err(failed)?;
    }
    snapshots::announce(&mut planned.plan, arguments.how.snapshot_dir.as_deref());
    let digest = show(&planned, &intent, &loaded, approval, global, output)?;
    let begun = planned.observed.live.journal.found().and_then(Journal::unfinished).is_some();
    if planned.plan.is_empty() && intent.end.is_some() && !begun {
        // The lock would make a Lease, and the journal a ConfigMap.
        return Ok(Exit::Success);
    }
    if let Some(path) = snapshots::missing(&planned.plan) {
        return Err(events.stop(
            "apply::snapshot",
            &format!("`{path}` is not on this machine, or has changed since the plan was made"),
            Some(match approval.saved {
                Some(_) => "nothing was changed; copy the snapshot there, or plan again on this machine",
                None => "nothing was changed; add `--restore SNAPSHOT` with a copy of the snapshot",
            }),
        ));
    }
    let permissions = approval.permissions(&planned.plan, output)?;
    let cluster = &cluster;
    let applying = Applying { cluster, loaded: &loaded, arguments, global, intent, permissions, output };
    let Ended { report, signal } = applying.run(planned, digest).await?;
    if report.outcome == Outcome::Completed {
        recording::after_apply(&loaded, cluster, arguments.record.as_deref(), output).await;
    }
    Ok(match &report.outcome {
        Outcome::Completed if report.left.is_empty() => Exit::Success,
        Outcome::Interrupted | Outcome::BrokenOff { .. } => Exit::Signal(signal),
        Outcome::Completed | Outcome::Stopped { .. } | Outcome::LockLost(_) => Exit::Stopped,
    })
}

/// Shows the plan and returns the approved digest. An error if that is of another
/// plan, or if this one is blocked.
fn show(
    planned: &Planned,
    intent: &Intent,
    loaded: &Loaded,
    approval: Approval<'_>,
    global: &Global,
    output: &Output,
) -> Result<String, Exit> {
    let (plan, now, arguments) = (&planned.plan, clock::now(), approval.arguments);
    let given = arguments.intents.permissions();
    let permissions = if approval.asks() { consent::to_be_asked(&given) } else { given.clone() };
    let unfinished = unfinished(plan, &planned.observed.live, now);
    let about = About { file: &loaded.file, permissions: &permissions, unfinished: unfinished.as_ref() };
    let style = if arguments.how.json { output.progress } else { output.answer };
    let mut text = render::plan(plan, view(about, global.verbose), style);
    if arguments.how.json {
        output.say(&text);
        let lines = render::planned_json(plan, about, now).into_iter();
        text = lines.map(|line| format!("{line}\n")).collect();
    }
    if output.answer(&text) == Exit::Error {
        return Err(Exit::Error);
    }
    if !plan.unread.is_empty() {
        return Err(Exit::Error);
    }
    approval.is_of_this_cluster(planned, output)?;
    let digest = approval.digest(planned, intent, output)?;
    if !plan.is_applicable() {
        return Err(plan::exit(plan, &permissions, false));
    }
    let refuse = |what: &str, help: Option<&str>| {
        Events::of(arguments, output).stop("apply::not_in_the_plan", what, help)
    };
    consent::is_of_the_plan(&given, plan, &loaded.names(), unfinished.as_ref(), refuse)?;
    Ok(digest)
}

/// Apply continues on its own, so the plan suggests no command.
fn view(about: About<'_>, verbose: u8) -> View<'_> {
    View { about, detail: Detail::asked(verbose), made_namespace: false, hint: None }
}

/// One apply after it was approved.
struct Applying<'a> {
    cluster: &'a Cluster,
    loaded: &'a Loaded,
    arguments: &'a Arguments,
    global: &'a Global,
    intent: Intent,
    permissions: Permissions,
    output: &'a Output,
}

/// How the steps ended.
struct Ended {
    report: Report,
    /// The signal that asked to stop; Ctrl-C's where none did.
    signal: u8,
}

impl Applying<'_> {
    async fn run(&self, approved: Planned, digest: String) -> Result<Ended, Exit> {
        let how = &self.arguments.how;
        let who = identity::of_this_run();
        let runner = Runner {
            cluster: self.cluster,
            plan: async |intent: &Intent| self.loaded.plan(self.cluster, intent).await,
            intent: self.intent.clone(),
            permissions: &self.permissions,
            options: Options {
                approved: digest,
                steps_before: 0,
                who: who.clone(),
                tool_version: env!("CARGO_PKG_VERSION").to_owned(),
                stack: self.loaded.text.clone(),
                step_timeout: how.step_timeout,
            },
            lock_timeout: how.lock_timeout,
            snapshots: snapshots::folder(how.snapshot_dir.as_deref()),
            clock: clock::now,
            is_dead: identity::is_dead,
        };
        let events = Events::of(self.arguments, self.output);
        let waits = |error: &kubernetes::Error| {
            self.output.say(&format!("Waiting: {error}"));
            events.line(&render::lock_json(render::Lock::Waiting, &error.to_string(), clock::now()));
        };
        let locked = runner.begin(&approved, waits).await.map_err(|error| events.failed(&error))?;
        // Until here nothing is in progress, and a signal may end the process.
        let mut signals = Signals::listen();
        events.line(&render::lock_json(render::Lock::Held, &who, clock::now()));
        let ended = self.steps(&locked, &approved, &mut signals).await;
        locked.unlock().await;
        ended
    }

    async fn steps<P>(
        &self,
        locked: &Locked<'_, P>,
        approved: &Planned,
        signals: &mut Signals,
    ) -> Result<Ended, Exit>
    where
        P: AsyncFn(&Intent) -> Result<Planned, kubernetes::Error>,
    {
        let stop = Stop::default();
        let progress = Progress::new(self.output, self.arguments.how.json);
        let reader = self.cluster.reader();
        let mut stopped_by = 2;
        let ended = {
            let mut show = |event| progress.event(&event);
            let running = locked.run(approved, &stop, &mut show);
            let refreshing = progress.refresh(&reader, &approved.desired);
            tokio::pin!(running, refreshing);
            loop {
                tokio::select! {
                    ended = &mut running => break ended,
                    never = &mut refreshing => match never {},
                    signal = signals.next() => {
                        stopped_by = signal;
                        match stop.ask() {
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
        match ended {
            Ok(report) => {
                progress.end(&report, &approved.plan, &self.loaded.target(self.global));
                Ok(Ended { report, signal: stopped_by })
            }
            Err(refused) => {
                drop(progress);
                Err(self.refused(&refused, locked.steps_before()))
            }
        }
    }

    /// Says why none of the steps was carried out.
    fn refused(&self, refused: &Refused, steps_before: usize) -> Exit {
        let events = Events::of(self.arguments, self.output);
        match refused {
            Refused::Cluster(error) => events.failed(error),
            Refused::Blocked(planned) => {
                let plan = &planned.plan;
                let about =
                    About { file: &self.loaded.file, permissions: &self.permissions, unfinished: None };
                let view = View { made_namespace: steps_before > 0, ..view(about, 0) };
                self.output.say(&render::plan(plan, view, self.output.progress));
                let what = format!("the plan can no longer be applied: {}", reasons(plan).join("; "));
                events.stopped("apply::plan_changed", &what, None);
                match steps_before {
                    0 => plan::exit(plan, &self.permissions, false),
                    _ => Exit::Stopped,
                }
            }
            Refused::Changed => {
                let what = "the plan changed after it was approved but before apply got the lock";
                events.stop("apply::plan_changed", what, Some("run `plan` again to see what changed"));
                Exit::Mismatch
            }
            Refused::Prediction(differs) => {
                let help = "only the namespace was created; plan again, now that the API server can check the objects \
                            in it";
                events.stop("apply::prediction", differs, Some(help));
                Exit::Mismatch
            }
            Refused::NotAllowed(planned) => consent::is_given(&self.permissions, &planned.plan, self.output)
                .err()
                .unwrap_or(Exit::Blocked),
        }
    }
}
