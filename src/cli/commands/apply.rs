//! `apply`: plan, show, ask, lock, plan again, compare, carry out, check again.

use super::plan;
use crate::{
    cli::{
        approval::Approving,
        arguments::{Applies, Apply as Arguments, Global},
        exit::Exit,
        files::{plan_file, recording, snapshots, stacks},
        process,
        terminal::{
            consent,
            events::Events,
            output::Output,
            parent::{Parent, Requests},
            progress::Progress,
        },
    },
    clients::kubernetes,
    engine::{
        apply::{Locked, Refused},
        execute::Stop,
        handle::{Handle, NotReady, Proposal, Ready, Settings},
        observe::Planned,
        stack_file::StackFile,
    },
    output::render::{self, About, Detail, View},
    plan::Intent,
    report::{Outcome, Report, reasons, unfinished},
};

mod several;

const STOPPING: &str = "Stopping after the current step. Press Ctrl-C again to stop waiting for it.";
const NOT_WAITING: &str = "Not waiting any longer. Press Ctrl-C again to abort immediately.";
const ABORTED: &str = "Aborted. The current step may be half done; the next apply checks and resumes.";

/// Carries out the plan of each file.
pub async fn applies(mut arguments: Applies, global: &Global, output: &Output) -> Result<Exit, Exit> {
    arguments.files = stacks::named(arguments.files, output)?;
    match arguments.files.as_slice() {
        [file] if !file.is_dir() && !arguments.approved => {
            let file = file.clone();
            apply(&arguments.of(file), global, output).await
        }
        _ => several::several(&arguments, global, output).await,
    }
}

/// Carries out the plan of one file.
pub async fn apply(arguments: &Arguments, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let parent = arguments.how.child.then(Parent::follow).unwrap_or_default();
    if arguments.how.child {
        process::take_name();
    }
    let (loaded, saved) = plan_file::stack_or_plan(&arguments.file, arguments.how.warned, output)?;
    let approving = Approving { arguments, saved: saved.as_ref() };
    let approval = approving.given(output)?;
    let events = Events::of(arguments, output);
    events.line(&render::version_json(output.now()));
    let (how, folder) = (&arguments.how, arguments.how.snapshot_dir.as_deref());
    let mut intent = saved.as_ref().map_or_else(|| arguments.intents.intent(), |made| made.intent.clone());
    if let Some(restore) = intent.restore.take() {
        intent.restore = Some(snapshots::fetched(restore, &loaded.checked.stack, folder, output).await?);
    }
    let cluster = global.cluster_for(&loaded).await.map_err(|error| events.failed(&error))?;
    let cluster = &cluster.with_snapshots_in(snapshots::folder(folder));
    let refuse = |why: NotReady| not_ready(&why, None, approving, output);
    let mut proposal = cluster.propose(&loaded, intent, approval.as_ref()).await.map_err(refuse)?;
    snapshots::announce(&mut proposal.planned.plan, &loaded.checked.stack, folder);
    show(&proposal, &loaded, approving, global, output)?;
    let Some(ready) = proposal.ready().map_err(refuse)? else { return Ok(Exit::Success) };
    let settings = Settings {
        allowances: approving.allowances(&ready.planned().plan, output)?,
        step_timeout: how.step_timeout,
        lock_timeout: how.lock_timeout,
        snapshots: snapshots::folder(folder),
    };
    let applying = Applying { cluster, loaded: &loaded, arguments, global, settings, output };
    let Ended { report, signal } = applying.run(&ready, &parent).await?;
    if report.outcome == Outcome::Completed {
        recording::after_apply(&loaded, cluster, arguments.record.as_deref(), output).await;
    }
    Ok(match &report.outcome {
        Outcome::Completed if report.left.is_empty() => Exit::Success,
        Outcome::Interrupted | Outcome::BrokenOff { .. } => Exit::Signal(signal),
        Outcome::Completed | Outcome::Stopped { .. } | Outcome::LockLost(_) => Exit::Stopped,
    })
}

/// Shows the plan. An error if another one was approved, or if this one is blocked.
fn show(
    proposal: &Proposal<'_>,
    loaded: &StackFile,
    approving: Approving<'_>,
    global: &Global,
    output: &Output,
) -> Result<(), Exit> {
    let planned = &proposal.planned;
    let (plan, now, arguments) = (&planned.plan, output.now(), approving.arguments);
    let (given, allowances) = (arguments.intents.allowances(), approving.possible_allowances());
    let unfinished = unfinished(plan, &planned.observed.live, now);
    let about = About { file: &loaded.file, permissions: &allowances, unfinished: unfinished.as_ref() };
    let style = if arguments.how.json { output.progress } else { output.answer };
    let mut text = render::plan(plan, view(about, global.verbose), style);
    if let Some(remedy) =
        planned.remedy(&arguments.intents.intent(), now).filter(|_| !plan.is_applicable() || plan.is_empty())
    {
        text.push_str(&render::remedy(&remedy, &stacks::target(loaded, global), style));
    }
    if arguments.how.json {
        output.say(&text);
        let lines = render::planned_json(plan, about, now).into_iter();
        text = lines.map(|line| format!("{line}\n")).collect();
    }
    if output.answer(&text) == Exit::Error {
        return Err(Exit::Error);
    }
    proposal.digest().map_err(|why| not_ready(&why, Some(planned), approving, output))?;
    let refuse = |what: &str, help: Option<&str>| {
        Events::of(arguments, output).stop("apply::not_in_the_plan", what, help)
    };
    consent::check_named_deletions(&given, plan, &loaded.names(), unfinished.as_ref(), refuse)
}

/// Says why no run begins, unless the plan that was shown has said it.
fn not_ready(why: &NotReady, shown: Option<&Planned>, approving: Approving<'_>, output: &Output) -> Exit {
    let events = Events::of(approving.arguments, output);
    match (why, shown) {
        (NotReady::Cluster(error), _) => events.failed(error),
        (NotReady::Clock(what), _) => {
            events.stop("apply::clock", what, Some("nothing was changed; correct the clock and try again"))
        }
        (NotReady::NoSnapshot(_), _) => {
            let help = match approving.saved {
                Some(_) => "nothing was changed; copy the snapshot there, or plan again on this machine",
                None => "nothing was changed; add `--restore SNAPSHOT` with a copy of the snapshot",
            };
            events.stop("apply::snapshot", &why.to_string(), Some(help))
        }
        (NotReady::NotApproved(why), Some(planned)) => approving.refuse(why, planned, output),
        (NotReady::Unread | NotReady::Blocked, Some(Planned { plan, .. })) => {
            plan::exit(plan, &approving.possible_allowances(), false)
        }
        (_, None) => output.error(&why.to_string(), None),
    }
}

/// Apply continues on its own, so the plan suggests no command.
fn view(about: About<'_>, verbose: u8) -> View<'_> {
    View { about, detail: Detail::asked(verbose), made_namespace: false, hint: None }
}

/// One apply after it was approved.
struct Applying<'a> {
    cluster: &'a Handle,
    loaded: &'a StackFile,
    arguments: &'a Arguments,
    global: &'a Global,
    settings: Settings,
    output: &'a Output,
}

/// How the steps ended.
struct Ended {
    report: Report,
    /// The signal that asked to stop; Ctrl-C's where none did.
    signal: u8,
}

impl Applying<'_> {
    async fn run(&self, ready: &Ready<'_>, parent: &Parent) -> Result<Ended, Exit> {
        let events = Events::of(self.arguments, self.output);
        let waits = |error: &kubernetes::Error| {
            self.output.say(&format!("Waiting: {error}"));
            events.line(&render::lock_json(render::Lock::Waiting, &error.to_string(), self.output.now()));
        };
        let locked =
            self.cluster.lock(ready, &self.settings, waits).await.map_err(|error| events.failed(&error))?;
        if !snapshots::is_named(self.arguments.how.snapshot_dir.as_deref()) {
            locked.prefer_bucket();
        }
        // Until here nothing is in progress, and a signal may end the process.
        let mut requests = Requests::listen(parent);
        events.line(&render::lock_json(render::Lock::Held, self.cluster.who(), self.output.now()));
        let ended = self.steps(&locked, ready.planned(), &mut requests).await;
        locked.unlock().await;
        ended
    }

    async fn steps<P>(
        &self,
        locked: &Locked<'_, P>,
        approved: &Planned,
        requests: &mut Requests,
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
                    signal = requests.next() => {
                        stopped_by = signal;
                        let times = stop.ask();
                        requests.skip_echo().await;
                        match times {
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
                progress.end(&report, &approved.plan, &stacks::target(self.loaded, self.global));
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
                let about = About {
                    file: &self.loaded.file,
                    permissions: &self.settings.allowances,
                    unfinished: None,
                };
                let view = View { made_namespace: steps_before > 0, ..view(about, 0) };
                self.output.say(&render::plan(plan, view, self.output.progress));
                let what = format!("the plan can no longer be applied: {}", reasons(plan).join("; "));
                events.stopped("apply::plan_changed", &what, None);
                match steps_before {
                    0 => plan::exit(plan, &self.settings.allowances, false),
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
            Refused::NotAllowed(planned) => {
                consent::is_given(&self.settings.allowances, &planned.plan, self.output)
                    .err()
                    .unwrap_or(Exit::Blocked)
            }
        }
    }
}
