//! Completes the commands suggested in messages, so that the user can copy and run them.
//!
//! [`plan::Command`] prints commands with a `FILE` placeholder. This module fills in the stack, the connection
//! flags, and the `--allow` flags that the command's plan needs. Other text in backquotes is left unchanged.
//!
//! ```text
//! `etcdctl-stack apply FILE --recover`   `etcdctl-stack apply orders.toml --context eu --recover --allow-rollback`
//! `kubectl delete node a`                `kubectl --context eu delete node a`
//! `--recover`                            `--recover`
//! ```

use std::{cell::RefCell, collections::BTreeMap, mem::take};

use clap::Parser as _;
use jiff::Timestamp;

use crate::{
    cli::arguments::{Apply, Arguments, Command, Global, Intents},
    engine::{observe::Planned, stack_file::StackFile},
    plan::{self, Advice, Fact, LastResort, Remedy},
    report::{path::Verdict, status::ClusterStatus},
    stack::helm::{IN_JOBS, Release},
    value::shell::{self, FILE, PROGRAM, quoted, rewrite_backquoted_spans, verb_and_flags},
};

/// Completes suggested commands for one stack.
#[derive(Clone, Debug)]
pub struct Commands {
    /// The arguments that select the stack: a file, or a namespace and a name.
    stack: String,
    /// The shell-quoted file name, as it appears in a plan's advice.
    file: String,
    /// The `--context` and `--kubeconfig` flags that the user gave, each with a leading space.
    connection: String,
    /// The connection flags for kubectl. These fall back to the context in the stack file.
    kubectl_connection: String,
    /// A hash of the Helm values, if the stack file was rendered by Helm.
    values_hash: Option<String>,
}

/// A stack's desired and observed state, and the current time. Used to plan a suggested command.
#[derive(Clone, Copy)]
pub struct Found<'a>(pub &'a Planned, pub Timestamp);

impl Commands {
    pub fn of(loaded: &StackFile, global: &Global) -> Self {
        let flags = |context: Option<&str>| -> String {
            let kubeconfig = global.kubeconfig.as_ref().map(|path| path.display().to_string());
            let all = [("context", context), ("kubeconfig", kubeconfig.as_deref())].into_iter();
            all.filter_map(|(name, value)| Some(format!(" --{name} {}", quoted(value?)))).collect()
        };
        let typed = global.context.as_deref();
        let connection = flags(typed);
        let kubectl_connection = flags(typed.or(loaded.checked.stack.context.as_deref()));
        let values_hash =
            if is_from_helm(loaded) { Release::of(&loaded.text).map(|release| release.hash()) } else { None };
        Commands {
            stack: stack_arguments(loaded, global),
            file: quoted(&loaded.file),
            connection,
            kubectl_connection,
            values_hash,
        }
    }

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
    pub fn complete_in_plan(&self, planned: &mut Planned, now: Timestamp) {
        let mut blocked = take(&mut planned.plan.blocked);
        let mut warnings = take(&mut planned.plan.warnings);
        let found = Some(Found(planned, now));
        let helps = blocked.iter_mut().filter_map(|blocked| blocked.help.as_mut());
        for text in helps.chain(warnings.iter_mut().map(|warning| &mut warning.message)) {
            *text = self.suggest_file_for_changed_values(self.complete_in_text(text, found), planned);
        }
        for fact in
            blocked.iter_mut().flat_map(|reason| &mut reason.facts).filter(|fact| fact.label == Fact::COMMAND)
        {
            // A `Fact` holds only the command, with no room for a warning. If the command would lose writes, leave
            // out its `--allow` flags.
            let completed =
                self.complete_command(&fact.text, found).filter(|completed| completed.given_up.is_none());
            if let Some(completed) = completed.or_else(|| self.complete_command(&fact.text, None)) {
                fact.text = completed.command;
            }
        }
        planned.plan.blocked = blocked;
        planned.plan.warnings = warnings;
    }

    /// Rewrites `--replace` commands to use an exported stack file, if the Helm values changed since the last run.
    ///
    /// Selecting the stack by name would use the last run's values, so the new member would get the old settings.
    fn suggest_file_for_changed_values(&self, text: String, planned: &Planned) -> String {
        let last = planned
            .observed
            .live
            .journal
            .found()
            .and_then(|journal| Release::of(&journal.run.as_ref()?.stack));
        let stack = &self.stack;
        let connection = &self.connection;
        if self.values_hash.is_none() || self.values_hash == last.map(|last| last.hash()) {
            return text;
        }
        let with_file = rewrite_backquoted_spans(&text, |quoted_text| {
            let (verb, flags) = verb_and_flags(quoted_text, stack)?;
            let replaces = !parse_intents(verb, flags)?.unresolved_intent().replace.is_empty();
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

    /// Completes the commands in a status report.
    pub fn complete_in_status(&self, status: &mut ClusterStatus, found: Found<'_>) {
        let clues =
            status.members.iter_mut().flat_map(|member| &mut member.evidence).map(|clue| &mut clue.text);
        let reasons = status.path.iter_mut().filter_map(|checked| match &mut checked.verdict {
            Verdict::NotChecked { reason } => Some(reason),
            Verdict::Ok | Verdict::Failed { .. } => None,
        });
        let texts = status.notes.iter_mut().chain(&mut status.attention).chain(clues).chain(reasons);
        texts.for_each(|text| *text = self.complete_in_text(text, Some(found)));
        status.remedy = status.remedy.take().map(|remedy| self.complete_remedy_commands(remedy, found));
        status.last_resort =
            status.last_resort.take().map(|resort| self.complete_last_resort_commands(resort, found));
    }

    /// Completes the commands in the remedy and the last resort.
    pub(crate) fn complete_advice_commands(
        &self,
        Advice { remedy, last_resort }: Advice,
        found: Found<'_>,
    ) -> Advice {
        Advice {
            remedy: self.complete_remedy_commands(remedy, found),
            last_resort: last_resort.map(|resort| self.complete_last_resort_commands(resort, found)),
        }
    }

    fn complete_last_resort_commands(
        &self,
        LastResort { try_first, condition, step }: LastResort,
        found: Found<'_>,
    ) -> LastResort {
        LastResort {
            try_first: self.complete_remedy_commands(try_first, found),
            condition,
            step: self.complete_remedy_commands(step, found),
        }
    }

    /// Completes the commands in a remedy's text, and adds the stack file's context to a kubectl remedy.
    fn complete_remedy_commands(&self, mut remedy: Remedy, found: Found<'_>) -> Remedy {
        if self.connection != self.kubectl_connection
            && let Remedy::Kubectl { arguments, .. } = &mut remedy
        {
            arguments
                .splice(..0, shell::split(&self.kubectl_connection).unwrap_or_default().into_iter().take(2));
        }
        match &mut remedy {
            Remedy::ByHand { what } | Remedy::NoCopy { what } => {
                *what = self.complete_in_text(what, Some(found))
            }
            Remedy::Apply { purpose, .. }
            | Remedy::Kubectl { purpose, .. }
            | Remedy::Save { purpose, .. } => *purpose = self.complete_in_text(purpose, Some(found)),
            Remedy::Choose { choices, .. } => {
                *choices = take(choices)
                    .into_iter()
                    .map(|choice| self.complete_remedy_commands(choice, found))
                    .collect();
            }
            Remedy::Edit { .. } => {}
        }
        remedy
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
        // In a plan's advice, the engine has already replaced `FILE` with the file name.
        let (verb, flags) = [FILE, &self.stack, &self.file]
            .into_iter()
            .find_map(|stack| verb_and_flags(quoted_text, stack))?;
        let flags = flags.strip_prefix(connection.as_str()).unwrap_or(flags);
        let command = format!("{PROGRAM} {verb} {}{connection}{flags}", self.stack);
        let mut completed = Completed { command, given_up: None };
        if let (Some(intents), Some(found)) = (parse_intents(verb, flags), found) {
            completed.add_allowances(&intents, found);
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
    fn add_allowances(&mut self, intents: &Intents, Found(planned, now): Found<'_>) {
        let intent = intents.unresolved_intent();
        let plan = plan::plan(&planned.desired, &planned.observed, &intent, now);
        if !plan.is_applicable() {
            return;
        }
        let missing = intents.allowances().missing(&plan);
        self.command.extend(missing.flags().iter().map(|flag| format!(" {flag}")));
        if missing.rollback {
            self.given_up =
                plan::served::describe_discarded_writes(&plan, &planned.desired, &planned.observed.live);
        }
    }
}

fn is_from_helm(loaded: &StackFile) -> bool {
    loaded.is_from_helm_template() || loaded.file == IN_JOBS
}

/// Returns the arguments that select the stack. These are its namespace and name if the user gave `--namespace` or
/// the stack comes from Helm. Otherwise the argument is the stack file.
pub fn stack_arguments(loaded: &StackFile, global: &Global) -> String {
    if global.namespace.is_some() || is_from_helm(loaded) {
        loaded.names().as_cli_arguments()
    } else {
        quoted(&loaded.file)
    }
}

/// Parses the flags of an `apply` or `destroy` command. Returns `None` for other commands and for invalid flags.
fn parse_intents(verb: &str, flags: &str) -> Option<Intents> {
    let line = [PROGRAM, verb, FILE].map(str::to_owned).into_iter().chain(shell::split(flags)?);
    match Arguments::try_parse_from(line).ok()?.command {
        Command::Apply(arguments) => Some(arguments.intents),
        Command::Destroy(arguments) => Some(Apply::from(arguments).intents),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        plan::{Against, Ending, Intent, Restore},
        world::recording::Recording,
    };

    #[test]
    fn suggested_commands_include_the_stack_file_and_context_and_allow_flags() {
        let loaded = StackFile::of("my stack.toml", include_str!("../../../stacks/quickstart.toml")).unwrap();
        let global = Arguments::parse_from([PROGRAM, "status", "--context", "eu"]).global;
        let recording = Recording::read(include_str!("../../../state/quickstart.json")).unwrap();
        let applied_at = recording.applied_at();
        let file = String::new();
        let now = applied_at.unwrap();
        let against = Against { file, applied_at };
        let planned = loaded.plan_offline(recording.observed(), &Intent::default(), now, against);
        let commands = Commands::of(&loaded, &global);
        let complete = |text: &str| commands.complete_in_text(text, Some(Found(&planned, now)));
        let apply = "etcdctl-stack apply 'my stack.toml' --context eu";
        let replace =
            format!("`{apply} --replace quickstart-1 --allow-data-loss data-quickstart-1` rebuilds it");
        assert_eq!(complete(&format!("{} rebuilds it", plan::Command::replace("quickstart-1"))), replace);
        assert_eq!(complete(&replace), replace);
        assert_eq!(
            complete(&plan::Command::restore("a.db").to_string()),
            format!(
                "`{apply} --restore a.db --allow-downtime --allow-rollback` (which discards any writes that the snapshot lacks)"
            )
        );
        assert_eq!(complete("`kubectl delete node a`"), "`kubectl --context eu delete node a`");
        assert_eq!(
            complete("`etcdctl-stack backups FILE`"),
            "`etcdctl-stack backups 'my stack.toml' --context eu`"
        );
        let mentions =
            "`apply`, `--replace`, `--replace NAME`, `--restore previous`, `kubectl uncordon`, `plan FILES`";
        assert_eq!(complete(mentions), mentions);
        let operations = "`--restore a.db`, `--replace quickstart-1`, `--recover`, `apply --restart`";
        assert_eq!(complete(operations), operations);
    }

    #[test]
    fn printed_command_parses_back_to_the_same_intent() {
        let none = Intent::default;
        let restore = |typed: &str| Some(Restore::unread_snapshot(typed.to_owned()));
        let take = ["StatefulSet/orders:spec.replicas@my `tool`".parse().unwrap()].into();
        for intent in [
            Intent {
                replace: ["a-1".into(), "a-2".into()].into(),
                maintain: true,
                restart: true,
                take,
                ..none()
            },
            Intent {
                restore: Some(Restore::Survivors),
                allow_new_certificates: true,
                adopt_restored: true,
                ..none()
            },
            Intent {
                restore: restore("/it's mine/a.db"),
                remove: ["b31c".parse().unwrap()].into(),
                ..none()
            },
            Intent {
                restore: restore("@7"),
                prefix: "-a b".parse().ok(),
                overwrite: true,
                abandon: true,
                ..none()
            },
            Intent { end: Some(Ending::Destroy), skip_snapshot: true, ..none() },
        ] {
            let printed = plan::Command::apply(intent.clone()).to_string();
            let (verb, flags) = verb_and_flags(printed.trim_matches('`'), FILE).unwrap();
            assert_eq!(
                parse_intents(verb, flags).map(|typed| typed.unresolved_intent()),
                Some(intent),
                "{printed}"
            );
        }
    }
}
