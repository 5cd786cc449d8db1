//! Builds the [`Commands`] for a stack from the command line, and completes the commands in advice and in a status.

use std::mem::take;

use clap::Parser as _;

use crate::{
    cli::arguments::{Apply, Arguments, Command, Global},
    engine::stack_file::StackFile,
    plan::{
        Advice, LastResort, Remedy,
        commands::{Commands, Found, Parsed},
    },
    report::{path::Verdict, status::ClusterStatus},
    stack::helm::{IN_JOBS, Release},
    value::shell::{self, FILE, PROGRAM, quoted},
};

/// Returns what completes the suggested commands for this stack, so that they reach the same cluster.
pub fn for_stack(loaded: &StackFile, global: &Global) -> Commands {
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
        parse,
    }
}

impl Commands {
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
fn parse(verb: &str, flags: &str) -> Option<Parsed> {
    let line = [PROGRAM, verb, FILE].map(str::to_owned).into_iter().chain(shell::split(flags)?);
    let intents = match Arguments::try_parse_from(line).ok()?.command {
        Command::Apply(arguments) => arguments.intents,
        Command::Destroy(arguments) => Apply::from(arguments).intents,
        _ => return None,
    };
    Some(Parsed { intent: intents.unresolved_intent(), allowances: intents.allowances() })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        plan::{self, Against, Caller, Ending, Intent, Restore},
        value::shell::verb_and_flags,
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
        let planned =
            loaded.plan_offline(recording.observed(), &Intent::default(), Caller::default(), now, against);
        let commands = for_stack(&loaded, &global);
        let complete = |text: &str| commands.complete_in_text(text, Some(planned.found(now)));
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
            assert_eq!(parse(verb, flags).map(|parsed| parsed.intent), Some(intent), "{printed}");
        }
    }
}
