//! The `apply` and `destroy` commands. Both show a plan, get it approved and take the lock. They then plan again,
//! to check that the approval still holds, and execute the steps.

use std::{
    cell::Cell,
    path::PathBuf,
    time::{Duration, Instant},
};

use super::{backups::ChartPvc, plan};
use crate::{
    backup::snapshot::scratch,
    cli::{
        approval::Approving,
        arguments::{Applies, Apply as Arguments, Destroy, Global, snapshot_dir},
        exit::Exit,
        files::{
            applied, destination, directories, plan_file, recording,
            snapshots::{self, Resolved},
            stacks,
        },
        fleet::git,
        is_automated, pipeline, process,
        terminal::{commands, consent, events::Events, output::Output, parent::Parent, progress::Progress},
    },
    engine::{
        apply::Settings,
        handle::{NotReady, PendingApply, Ready},
        observe::Planned,
        stack_file::StackFile,
    },
    output::{
        plan_file::StoredPlan,
        render::{self, About, View},
    },
    plan::{Caller, destination::Database},
    report::{Outcome, unfinished},
    value::message::message,
};

mod chart;
mod required_digest;
mod resume;
mod running;
mod several;
mod stop_source;

use running::Applying;

const SIGINT: u8 = 2;

/// Runs `apply` on stack files, saved plans, folders, or a stack selected with `--namespace`.
pub async fn dispatch_apply(mut arguments: Applies, global: &Global, output: &Output) -> Result<Exit, Exit> {
    if let Some(namespace) = &global.namespace {
        if arguments.approved {
            return Err(output.error(
                "`--approved` needs the stack files",
                Some(message!("pass the stack files instead of `--namespace`")),
            ));
        }
        let loaded =
            applied::require_stack_for(&arguments.intents, &arguments.files, namespace, global, output)
                .await?;
        return apply_stack_file(loaded, None, &arguments.into_single_apply(PathBuf::new()), global, output)
            .await;
    }
    arguments.files = stacks::paths_or_default(arguments.files, output)?;
    match arguments.files.as_slice() {
        [file] if !directories::is_dir_path(file) && !arguments.approved => {
            let file = file.clone();
            match chart::read_helm_release(&file) {
                Some(release) => {
                    Box::pin(chart::apply(release, arguments.into_single_apply(file), global, output)).await
                }
                None => apply(&arguments.into_single_apply(file), global, output).await,
            }
        }
        _ => several::apply_rollout(&arguments, global, output).await,
    }
}

/// Destroys one stack.
pub async fn destroy(arguments: Destroy, global: &Global, output: &Output) -> Result<Exit, Exit> {
    match arguments.of_release.clone() {
        Some(release) => chart::uninstall(&release, arguments, global, output).await,
        None => apply(&arguments.into(), global, output).await,
    }
}

/// Plans and applies a single stack.
pub async fn apply(arguments: &Arguments, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let (loaded, saved) = match &global.namespace {
        Some(namespace) => (
            applied::require_stack(std::slice::from_ref(&arguments.file), namespace, global, output).await?,
            None,
        ),
        None => plan_file::read_stack_or_plan(&arguments.file, arguments.how.warned, output)?,
    };
    apply_stack_file(loaded, saved, arguments, global, output).await
}

async fn apply_stack_file(
    loaded: StackFile,
    saved: Option<StoredPlan>,
    arguments: &Arguments,
    global: &Global,
    output: &Output,
) -> Result<Exit, Exit> {
    snapshots::with_reader_pod(
        &loaded,
        global,
        snapshots::Reads::Data,
        Box::pin(plan_and_apply(loaded.clone(), saved, arguments, global, output)),
    )
    .await
}

async fn plan_and_apply(
    loaded: StackFile,
    saved: Option<StoredPlan>,
    arguments: &Arguments,
    global: &Global,
    output: &Output,
) -> Result<Exit, Exit> {
    let parent = arguments.how.child.then(Parent::watch_stdin).unwrap_or_default();
    if arguments.how.child {
        process::set_process_name();
    }
    output.set_target(commands::target(&loaded, global));
    let approving = Approving { arguments, saved: saved.as_ref() };
    let approval = approving.approval_from_arguments(output)?;
    let events = Events::of(arguments, output);
    events.print_event(&render::version_json(output.now()));
    let how = &arguments.how;
    let dir = arguments.how.snapshot_dir.as_deref();
    snapshot_dir::choose_snapshot_dir(dir).iter().for_each(|dir| scratch::delete_abandoned(dir));
    let mut resolved = match &saved {
        Some(stored) => Resolved { intent: stored.intent.clone(), ..Resolved::default() },
        None => snapshots::resolve_restore(&arguments.intents, &loaded, dir, Some(global), output)
            .await
            .map_err(|error| snapshots::report_backup_not_found(&error, output))?,
    };
    let cluster = global.cluster_for(&loaded).await.map_err(|error| events.report_cluster_error(&error))?;
    let cluster = &cluster.with_snapshots_in(snapshot_dir::choose_snapshot_dir(dir));
    let stack = &loaded.checked.stack;
    // The loop below calls this each time, because another run may fill the chart's PVC in the meantime.
    let caller = |destination, resolved: &mut Resolved| Caller {
        destination: Some(destination),
        chart_pvc: destination::chart_pvc(Database::Smallest),
        commands: Some(commands::for_stack(&loaded, global)),
        helm_allowances: None,
        offers_token: is_automated() || how.child,
        warnings: resolved.warnings.clone(),
        listed_backups: resolved.listed.take(),
    };
    let started = Instant::now();
    let mut upload_error = None;
    let pending = loop {
        let destination = destination::for_run(stack, dir, how.strict_snapshot, upload_error.clone());
        let caller = caller(destination.clone(), &mut resolved);
        let pending =
            cluster.plan_to_apply(&loaded, resolved.intent.clone(), caller, approval.as_ref()).await;
        let pending = pending.map_err(|why| report_not_ready(&why, None, approving, output))?;
        let Planned { plan, desired, observed } = &pending.planned;
        if plan.once.is_waiting && saved.is_none() && !resolved.intent.is_from_table {
            let table =
                snapshots::resolve_table(&arguments.intents, &loaded, dir, Some(global), output).await;
            resolved = table.map_err(|error| snapshots::report_backup_not_found(&error, output))?;
            continue;
        }
        // Test the bucket now, because a `destroy` disconnects the clients before it saves the snapshot.
        if plan.is_applicable()
            && destination.must_upload_from_here(plan, desired, observed)
            && let Err(why) = destination::require_bucket_access(stack).await
        {
            upload_error = Some(why);
            continue;
        }
        // Another run's unfinished work can make this plan look blocked, so retry until that run finishes.
        let is_busy = observed.live.lock_holder(cluster.now()).is_some();
        if plan.is_applicable() || !is_busy || started.elapsed() >= how.lock_timeout {
            break pending;
        }
        tokio::time::sleep(Duration::from_secs(2)).await;
    };
    let Some(ready) = show_and_check(pending, PlanRound::First, &loaded, approving, global, output)? else {
        return Ok(Exit::Success);
    };
    let is_file_from_journal = global.namespace.is_some();
    let settings = Settings {
        allowances: approving.obtain_allowances(&ready.planned().plan, output)?,
        step_timeout: how.step_timeout,
        lock_timeout: how.lock_timeout.saturating_sub(started.elapsed()),
        is_file_from_journal,
        commit: if is_file_from_journal { None } else { git::commit_of(&loaded) },
        pipeline: pipeline::from_environment(how.reviewer.clone()),
        person: stop_source::move_prompt_handler(ready.planned(), arguments.stop_source.clone(), output)?,
    };
    // The live progress display would overwrite the prompts of a move.
    let mut progress_output = output.clone();
    progress_output.live &= settings.person.is_none();
    let applying = Applying {
        cluster,
        loaded: &loaded,
        ready: &ready,
        approving,
        allowances: settings.allowances.clone(),
        global,
        output,
        parent: &parent,
        progress: Progress::new(&progress_output, how.json, ready.intent().end),
        signal: Cell::new(SIGINT),
    };
    let report = cluster.apply(&ready, settings, &applying).await?;
    if report.outcome == Outcome::Completed {
        recording::record_after_apply(&loaded, cluster, arguments.record.as_deref(), output).await;
        if ready.planned().plan.destroys_data_and_keeps_namespace()
            && let Some(pvc) = ChartPvc::find(&loaded, global, output).await
        {
            pvc.mark_destroyed(cluster.now(), global, output).await;
        }
    }
    Ok(match &report.outcome {
        Outcome::Completed if report.left.is_empty() => Exit::Success,
        Outcome::Interrupted | Outcome::BrokenOff { .. } => Exit::Signal(applying.signal.get()),
        Outcome::Completed | Outcome::Stopped { .. } | Outcome::LockLost(_) => Exit::Stopped,
    })
}

/// Distinguishes the two plans that a run may show.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PlanRound {
    /// The plan made before taking the lock.
    First,
    /// The plan made under the lock, if it differs from the first.
    Changed,
}

/// Shows a plan and checks everything except its allowances. Fails if the plan is blocked or differs from the approved
/// plan. Returns `None` if a `destroy` or `release` has nothing left to do.
fn show_and_check<'a>(
    pending: PendingApply<'a>,
    round: PlanRound,
    loaded: &StackFile,
    approving: Approving<'_>,
    global: &Global,
    output: &Output,
) -> Result<Option<Ready<'a>>, Exit> {
    let planned = &pending.planned;
    let plan = &planned.plan;
    let now = output.now();
    let arguments = approving.arguments;
    let given = arguments.intents.allowances();
    let allowances = approving.possible_allowances();
    let unfinished = unfinished(plan, &planned.observed.live, now);
    let about = About { file: &loaded.file, permissions: &allowances, unfinished: unfinished.as_ref() };
    // In a rollout, the parent process has already shown a plan. If the plan has changed since then, the child prints
    // the new plan to stderr, because the parent does not forward text from stdout.
    let is_shown = |digest: String| arguments.how.shown.as_ref().is_none_or(|shown| *shown == digest);
    let has_unseen_plan =
        arguments.how.child && (round == PlanRound::Changed || !pending.digest().is_ok_and(is_shown));
    let style = if arguments.how.json || has_unseen_plan { output.progress } else { output.stdout_style };
    if has_unseen_plan && round == PlanRound::First {
        output.say("The plan of this stack is now:");
    }
    let mut text = render::plan(plan, View::new(about, global.verbose), style);
    if (!plan.is_applicable() || plan.is_empty())
        && plan.once.operations.is_empty()
        && let Some(advice) = planned.advice(&arguments.intents.unresolved_intent(), now)
    {
        let advice = commands::for_stack(loaded, global).complete_advice_commands(advice, planned.found(now));
        text.push_str(&render::advice(&advice, &commands::target(loaded, global), style));
    }
    // With `--json`, the text goes to stderr, unless the parent process has printed it there already.
    if has_unseen_plan || arguments.how.json && !arguments.how.warned {
        output.say_rendered(&text);
    }
    if arguments.how.json {
        let lines = render::planned_json(plan, about, now).into_iter();
        text = lines.map(|line| format!("{line}\n")).collect();
    }
    if output.print_result(&text) == Exit::Error {
        return Err(Exit::Error);
    }
    required_digest::require(loaded, arguments, planned.observed.live.journal.found(), output)?;
    pending.digest().map_err(|why| report_not_ready(&why, Some(planned), approving, output))?;
    approving.require_same_stack_and_cluster(loaded, plan, output)?;
    if let Some((what, help)) =
        consent::explain_unneeded_allowance(&given, plan, &loaded.names(), unfinished.as_ref())
    {
        return Err(Events::of(arguments, output).report_stop(
            "apply::not_in_the_plan",
            what,
            Some(help.into()),
        ));
    }
    pending.ready().map_err(|why| report_not_ready(&why, None, approving, output))
}

/// Reports why the run cannot start, unless the printed plan already explains that.
fn report_not_ready(
    why: &NotReady,
    shown: Option<&Planned>,
    approving: Approving<'_>,
    output: &Output,
) -> Exit {
    let events = Events::of(approving.arguments, output);
    match (why, shown) {
        (NotReady::Cluster(error), _) => events.report_cluster_error(error),
        (NotReady::Clock(what), _) => events.report_stop(
            "apply::clock",
            what,
            Some(message!("nothing was changed; correct the clock and try again")),
        ),
        (NotReady::NoSnapshot(_), _) => {
            let help = match approving.saved {
                Some(_) => {
                    "nothing was changed; copy the snapshot to that path, or plan again on this machine"
                }
                None => "nothing was changed; add `--restore SNAPSHOT` with a copy of the snapshot",
            };
            events.report_stop("apply::snapshot", why.to_string(), Some(help.into()))
        }
        (NotReady::NotApproved(why), Some(planned)) => approving.report_not_approved(why, planned, output),
        (NotReady::ReadFailed | NotReady::Blocked, Some(Planned { plan, .. })) => {
            plan::exit_code_for_plan(plan, &approving.possible_allowances(), Exit::Success)
        }
        (_, None) => output.error(why.to_string(), None),
    }
}
