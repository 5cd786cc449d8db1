//! Applies several stacks as a rollout. All plans are shown and approved first. Each stack is then applied in its own
//! child process, wave by wave. If several stacks share a new namespace, the first stack creates the namespace. The
//! other stacks are planned and approved afterwards.
//!
//! ```text
//! stacks    loads the stacks and tracks their progress
//! approval  plans the stacks and gets approval
//! process   applies one stack in a child process
//! health    checks earlier waves before the next starts
//! ```

use std::{
    cell::RefCell,
    collections::BTreeSet,
    path::{Path, PathBuf},
};

use serde_json::json;
use tokio::sync::watch;
use unicode_width::UnicodeWidthStr as _;

use crate::{
    cli::{
        arguments::{Applies as Arguments, Global},
        exit::Exit,
        files::recording,
        fleet::contexts,
        terminal::{output::Output, signal::Signals},
    },
    output::render::{self, count, padded},
    value::message::{Message, message},
};

mod approval;
mod health;
mod process;
mod stacks;

use approval::Approver;
use process::Job;
use stacks::{Stack, Stage, Wave};

/// The reason why the remaining stacks are held back.
enum HoldReason {
    Interrupted,
    /// A stack has failed or is unhealthy. Contains the explanation for the user.
    Failure(Message),
}

/// Applies every stack in the given files and folders.
pub async fn apply_rollout(arguments: &Arguments, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let expect_flag = arguments.how.expect.as_ref().map(|_| "--expect".to_owned());
    if let Some(flag) = expect_flag.or_else(|| arguments.intents.single_stack_flag())
        && !is_one_file(arguments)
    {
        let what = format!("{flag} is for a single stack, but you named several files or a folder");
        return Err(output.error(what, Some(message!("pass a single stack file"))));
    }
    let is_file = |path: &&Path| path.is_file() || path.extension().is_some_and(|end| end == "json");
    if arguments.record.as_deref().filter(is_file).is_some() && !is_one_file(arguments) {
        let what = "--record must be a folder when you apply several stacks";
        return Err(output.error(what, Some(message!("name a folder, such as state/"))));
    }
    let stacks = stacks::load_sorted_by_wave(arguments, global, output)?;
    let stops_on_failure = stacks.iter().any(Stack::may_have_wave) && !arguments.keep_going;
    let rollout =
        Rollout { stacks: &stacks, stops_on_failure, reason: RefCell::default(), arguments, global, output };
    let mut approver = Approver::new(arguments, global, output);
    approver.approve(stacks.iter().collect()).await?;
    let ended = rollout.apply_waves(&mut approver).await;
    rollout.report();
    approver.mark_applied_plans(&stacks).await;
    let exits = stacks.iter().filter_map(|stack| stack.stage().exit());
    Ok(exits.fold(ended.err().unwrap_or(Exit::Success), Exit::worse))
}

/// Returns true if the user named a single file. A single file only becomes a rollout with `--approved`.
fn is_one_file(arguments: &Arguments) -> bool {
    matches!(arguments.files.as_slice(), [file] if !file.is_dir())
}

struct Rollout<'a> {
    /// Sorted by wave.
    stacks: &'a [Stack],
    /// Whether a failure holds back all stacks that have not started.
    stops_on_failure: bool,
    /// Once this is set, no more stacks start.
    reason: RefCell<Option<HoldReason>>,
    arguments: &'a Arguments,
    global: &'a Global,
    output: &'a Output,
}

impl Rollout<'_> {
    /// Applies the waves in order. Only returns errors that affect the whole rollout, such as an interruption. Each
    /// stack's own result is stored in its `Stage`.
    async fn apply_waves(&self, approver: &mut Approver<'_>) -> Result<(), Exit> {
        // Share one listener between all waves, so that a signal that arrives between two runs is not lost.
        let mut wave_start = 0;
        let mut signals = Signals::listen();
        for wave in self.stacks.chunk_by(|left, right| left.wave == right.wave) {
            let (earlier, rest) = self.stacks.split_at(wave_start);
            wave_start += wave.len();
            if self.stops_on_failure
                && !earlier.is_empty()
                && rest.iter().any(Stack::is_waiting)
                && !self.is_held()
            {
                self.check_health(earlier, &mut signals).await?;
            }
            loop {
                wave.iter().for_each(|stack| self.hold_if_failed(stack));
                if self.is_held() {
                    return Ok(());
                }
                self.apply_wave(wave, &mut signals).await?;
                let unplanned: Vec<&Stack> =
                    wave.iter().filter(|stack| stack.stage() == Stage::Unplanned).collect();
                if unplanned.is_empty() || self.is_held() {
                    break;
                }
                approver.approve(unplanned).await?;
            }
        }
        Ok(())
    }

    fn is_held(&self) -> bool {
        self.reason.borrow().is_some()
    }

    /// Prevents any more stacks from starting. Only the first reason is reported.
    fn hold_remaining_stacks(&self, reason: HoldReason) {
        self.reason.borrow_mut().get_or_insert(reason);
    }

    /// Holds back the remaining stacks if `stack` failed or was refused. Only applies if `stops_on_failure` is set.
    fn hold_if_failed(&self, stack: &Stack) {
        let what = match stack.stage() {
            Stage::Refused(_, why) => why,
            Stage::Ended(exit) if exit != Exit::Success => "has failed",
            _ => return,
        };
        if self.stops_on_failure {
            self.hold_remaining_stacks(HoldReason::Failure(message!(
                "{stack} {what}",
                stack = stack.describe(),
                what
            )));
        }
    }

    async fn check_health(&self, earlier: &[Stack], signals: &mut Signals) -> Result<(), Exit> {
        tokio::select! {
            ended = health::soak(earlier, self.arguments.soak, self.global, self.output) => {
                ended.map_err(|reason| {
                    self.hold_remaining_stacks(HoldReason::Failure(reason));
                    Exit::Blocked
                })
            }
            signal = signals.next() => Err(self.hold_after_signal(signal)),
        }
    }

    fn hold_after_signal(&self, signal: u8) -> Exit {
        self.hold_remaining_stacks(HoldReason::Interrupted);
        Exit::Signal(signal)
    }

    /// Applies the approved stacks of a wave, up to `--parallelism` at a time per context. A signal prevents new
    /// runs from starting and is forwarded to those in progress.
    async fn apply_wave(&self, wave: &[Stack], signals: &mut Signals) -> Result<(), Exit> {
        let Rollout { arguments, global, output, .. } = *self;
        let ready: Vec<&Stack> =
            wave.iter().filter(|stack| matches!(stack.stage(), Stage::Approved(_))).collect();
        let width = ready.iter().map(|stack| stack.label.width()).max().unwrap_or(0);
        if let Some(first) = ready.first()
            && self.stacks.iter().any(|stack| matches!(stack.wave, Wave::Number(_)))
        {
            output.say(format!("Applying {}: {}.", first.wave, count(ready.len(), "stack")));
        }
        let (signal_sender, signal_receiver) = watch::channel(None);
        let runs = contexts::run_per_context(ready, arguments.parallelism, global, async |stack, _| {
            let Stage::Approved(terms) = stack.stage() else { return };
            if self.is_held() {
                return;
            }
            let job = Job {
                file: &stack.entry.found.path,
                terms: &terms,
                warnings_shown: stack.saved.is_none(),
                record: self.recording_path(stack),
            };
            let label = padded(&stack.label, width);
            let command = process::command(&job, arguments, global, output);
            let on_event = |line: String| {
                stack.run.borrow_mut().line(&line);
                if arguments.how.json {
                    process::print_event(&line, &stack.label, output);
                }
            };
            let ended = process::apply(command, &label, signal_receiver.clone(), output, on_event).await;
            let failed = |error| output.error(format!("{label}  cannot be applied: {error}"), None);
            stack.set_stage(Stage::Ended(ended.unwrap_or_else(failed)));
            self.hold_if_failed(stack);
        });
        let mut ended = Ok(());
        tokio::pin!(runs);
        loop {
            tokio::select! {
                biased;
                number = signals.next() => {
                    ended = Err(self.hold_after_signal(number));
                    signals.skip_echo().await;
                    signal_sender.send_replace(Some(number));
                }
                _ = &mut runs => return ended,
            }
        }
    }

    /// Returns the `--record` path for a child process, or `None` to let the child use its default.
    fn recording_path(&self, stack: &Stack) -> Option<PathBuf> {
        let loaded = stack.entry.loaded.as_ref().ok()?;
        let below = &stack.entry.found.below;
        match self.arguments.record.as_deref() {
            Some(file) if is_one_file(self.arguments) => Some(file.to_owned()),
            Some(dir) => Some(recording::path_in_dir(dir, below, loaded)),
            None if below == Path::new("") => None,
            None => Some(recording::path_in_dir(Path::new(recording::DEFAULT_DIR), below, loaded))
                .filter(|file| file.exists()),
        }
    }

    /// Explains how to continue with the stacks that were held back.
    fn help_for_held_stacks(&self, reason: &HoldReason) -> String {
        if let HoldReason::Interrupted = reason {
            return "these stacks were not changed. Run the command again to continue".to_owned();
        }
        let instead = if self.arguments.soak.is_zero() { "" } else { " instead of --soak" };
        let contexts: BTreeSet<_> = self.stacks.iter().filter_map(|stack| stack.entry.context()).collect();
        let context_hint = match contexts.len() {
            0 | 1 => "",
            _ => ", or --context NAME to apply only the stacks of one cluster",
        };
        format!(
            "these stacks were not changed. Fix the problem or revert the change, and run the command \
             again. If the failure is unrelated to the change (for example, an outage), pass \
             --keep-going{instead}{context_hint}"
        )
    }

    /// Reports the stacks that failed or were held back.
    fn report(&self) {
        for stack in self.stacks {
            if let Stage::Ended(exit) = stack.stage()
                && exit != Exit::Success
            {
                let what = format!("{}: {}", stack.entry.found.name(), process::describe_failed_exit(exit));
                self.output.say_wrapped("", 2, what);
            }
        }
        let held: Vec<&Stack> = self.stacks.iter().filter(|stack| stack.is_waiting()).collect();
        let Some(reason) = self.reason.take() else { return };
        if held.is_empty() {
            return;
        }
        let help = &self.help_for_held_stacks(&reason);
        let reason = match reason {
            HoldReason::Interrupted => message!("the command was interrupted"),
            HoldReason::Failure(what) => what,
        };
        let stacks = count(held.len(), "stack");
        self.output.say_wrapped("", 2, message!("Held back {stacks}, because {reason}.", stacks, reason));
        for wave in held.chunk_by(|left, right| left.wave == right.wave) {
            let labels: Vec<&str> = wave.iter().map(|stack| stack.label.as_str()).collect();
            self.output.say_wrapped("  ", 4, format!("{}: {}", wave[0].wave, labels.join(", ")));
        }
        self.output.say_wrapped("  help: ", 8, help);
        if !self.arguments.how.json {
            return;
        }
        for stack in &held {
            let what = message!("held back, because {reason}", reason);
            let mut line =
                render::stopped_json("apply::held_back", what, Some(help.into()), self.output.now());
            line["@stack"] = json!(stack.label);
            self.output.print_result(&format!("{line}\n"));
        }
    }
}
