//! Completes the commands suggested in messages, so that the user can copy and run them.
//!
//! [`Command`](super::Command) prints commands with a `FILE` placeholder. This module fills in the stack, the connection
//! flags, and the `--allow` flags that the command's plan needs. Other text in backquotes is left unchanged.
//!
//! ```text
//! `etcdctl-stack apply FILE --recover`   `etcdctl-stack apply orders.toml --context eu --recover --allow-rollback`
//! `kubectl delete node a`                `kubectl --context eu delete node a`
//! `--recover`                            `--recover`
//! ```

use std::{cell::RefCell, collections::BTreeMap};

use jiff::Timestamp;

use super::{Allowances, Draft, Fact, Intent, make::draft, served};
use crate::{
    desired::Desired,
    stack::helm::Release,
    value::shell::{FILE, PROGRAM, rewrite_backquoted_spans, verb_and_flags},
    world::observed::{Live, Observed},
};

/// Completes suggested commands for one stack.
#[derive(Clone, Debug)]
pub struct Commands {
    /// The arguments that select the stack: a file, or a namespace and a name.
    pub stack: String,
    /// The shell-quoted file name, as it appears in a plan's advice.
    pub file: String,
    /// The `--context` and `--kubeconfig` flags that the user gave, each with a leading space.
    pub connection: String,
    /// The connection flags for kubectl. These fall back to the context in the stack file.
    pub kubectl_connection: String,
    /// A hash of the Helm values, if the stack file was rendered by Helm.
    pub values_hash: Option<String>,
    /// Parses a command's verb and flags. Returns `None` unless they make a valid `apply` or `destroy`.
    pub parse: fn(&str, &str) -> Option<Parsed>,
}

/// What the flags of an `apply` or `destroy` command ask for.
pub struct Parsed {
    /// The one-time operations.
    pub intent: Intent,
    /// The allowances.
    pub allowances: Allowances,
}

/// A stack's desired and observed state, and the current time. Used to plan a suggested command.
#[derive(Clone, Copy)]
pub struct Found<'a> {
    /// The desired state.
    pub desired: &'a Desired,
    /// The observed state.
    pub observed: &'a Observed,
    /// The current time.
    pub now: Timestamp,
}

impl Commands {
    /// Completes every command in `text`. `--allow` flags are only added if `found` is provided.
    ///
    /// A command that gains `--allow-rollback` is followed by a note about the writes that it would lose.
    pub fn complete_in_text(&self, text: &str, found: Option<Found<'_>>) -> String {
        let rollbacks = RefCell::new(BTreeMap::new());
        let mut text = rewrite_backquoted_spans(text, |quoted_text| {
            let Completed { command, given_up } = self.complete_command(quoted_text, found)?;
            rollbacks.borrow_mut().extend(given_up.map(|writes| (command.clone(), writes)));
            Some(command)
        });
        for (command, writes) in rollbacks.into_inner() {
            text = text.replace(&format!("`{command}`"), &format!("`{command}` (which {writes})"));
        }
        text
    }

    /// Completes the commands in a plan's warnings and blocking reasons.
    pub(super) fn complete_in_plan(&self, plan: &mut Draft, found: Found<'_>) {
        let live = &found.observed.live;
        let found = Some(found);
        for text in plan.texts_with_commands() {
            *text = self.suggest_file_for_changed_values(self.complete_in_text(text, found), live);
        }
        for fact in plan
            .blocked
            .iter_mut()
            .flat_map(|reason| &mut reason.facts)
            .filter(|fact| fact.label == Fact::COMMAND)
        {
            // A `Fact` holds only the command, with no room for a warning. If the command would lose writes, leave
            // out its `--allow` flags.
            let completed =
                self.complete_command(&fact.text, found).filter(|completed| completed.given_up.is_none());
            if let Some(completed) = completed.or_else(|| self.complete_command(&fact.text, None)) {
                fact.text = completed.command;
            }
        }
    }

    /// Rewrites `--replace` commands to use an exported stack file, if the Helm values changed since the last run.
    ///
    /// Selecting the stack by name would use the last run's values, so the new member would get the old settings.
    fn suggest_file_for_changed_values(&self, text: String, live: &Live) -> String {
        let last = live.journal.found().and_then(|journal| Release::of(&journal.run.as_ref()?.stack));
        let stack = &self.stack;
        let connection = &self.connection;
        if self.values_hash.is_none() || self.values_hash == last.map(|last| last.hash()) {
            return text;
        }
        let with_file = rewrite_backquoted_spans(&text, |quoted_text| {
            let (verb, flags) = verb_and_flags(quoted_text, stack)?;
            let replaces = !(self.parse)(verb, flags)?.intent.replace.is_empty();
            replaces.then(|| format!("{PROGRAM} {verb} stack.toml{flags}"))
        });
        if with_file == text {
            return text;
        }
        format!(
            "{with_file}. That command needs a local stack file. Create the file with \
             `{PROGRAM} history {stack}{connection} --print-file > stack.toml`, and edit it to match your \
             change to the Helm values"
        )
    }

    /// Completes one command. Returns `None` for text that is not a command for this stack, and for kubectl
    /// commands that already select a cluster.
    fn complete_command(&self, quoted_text: &str, found: Option<Found<'_>>) -> Option<Completed> {
        let Commands { connection, kubectl_connection, .. } = self;
        if let Some(rest) = quoted_text.strip_prefix("kubectl ") {
            // A bare subcommand such as `kubectl uncordon` is a mention, and is not meant to be run.
            let is_command =
                rest.contains(' ') && !rest.starts_with("--context") && !rest.starts_with("--kubeconfig");
            return is_command.then(|| Completed {
                command: format!("kubectl{kubectl_connection} {rest}"),
                given_up: None,
            });
        }
        // In a plan's advice, `FILE` has already been replaced with the file name.
        let (verb, flags) = [FILE, &self.stack, &self.file]
            .into_iter()
            .find_map(|stack| verb_and_flags(quoted_text, stack))?;
        let flags = flags.strip_prefix(connection.as_str()).unwrap_or(flags);
        let command = format!("{PROGRAM} {verb} {}{connection}{flags}", self.stack);
        let mut completed = Completed { command, given_up: None };
        if let (Some(parsed), Some(found)) = ((self.parse)(verb, flags), found) {
            completed.add_allowances(&parsed, found);
        }
        Some(completed)
    }
}

/// A command that is ready to run.
struct Completed {
    command: String,
    /// Describes the writes that would be lost, if `--allow-rollback` was added to the command.
    given_up: Option<String>,
}

impl Completed {
    /// Plans the command and appends any missing `--allow` flags. Adds nothing if that plan is blocked.
    fn add_allowances(&mut self, parsed: &Parsed, Found { desired, observed, now }: Found<'_>) {
        let plan = draft(desired, observed, &parsed.intent, now);
        if !plan.is_applicable() {
            return;
        }
        let missing = parsed.allowances.missing(&plan);
        self.command.extend(missing.flags().iter().map(|flag| format!(" {flag}")));
        if missing.rollback {
            self.given_up = served::describe_discarded_writes(&plan, desired, &observed.live);
        }
    }
}
