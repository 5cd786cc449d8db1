//! Builds a stack's [`Target`] from the command line, and completes the commands in advice and in a status.

use std::{ffi::OsString, path::Path};

use crate::{
    cli::arguments::Global,
    engine::stack_file::StackFile,
    plan::{
        Advice, LastResort, Remedy,
        commands::{Commands, Found},
    },
    report::{path::Verdict, status::ClusterStatus},
    stack::helm::{IN_JOBS, Release},
    value::{command::Target, shell},
};

/// The variable in which `connect` passes its own arguments to the command that it runs.
const CONNECT_ARGUMENTS: &str = "ESTACK_CONNECT_ARGUMENTS";

/// Returns the environment variable from which [`enclosing_connect`] reads these arguments.
pub fn connect_variable(arguments: &[String]) -> (&'static str, OsString) {
    let words = Vec::from_iter(arguments.iter().map(|word| shell::quoted(word)));
    (CONNECT_ARGUMENTS, words.join(" ").into())
}

/// Returns the arguments of the `connect` in which this process runs. Empty if there is none.
pub fn enclosing_connect() -> Vec<String> {
    std::env::var(CONNECT_ARGUMENTS).ok().and_then(|line| shell::split(&line)).unwrap_or_default()
}

/// Returns what completes the suggested commands for this stack, so that they reach the same cluster.
pub fn for_stack(loaded: &StackFile, global: &Global) -> Commands {
    let values_hash =
        if is_from_helm(loaded) { Release::of(&loaded.text).map(|release| release.hash()) } else { None };
    Commands { target: target(loaded, global), values_hash }
}

/// Returns how suggested commands select this stack. They use its namespace and name if the user gave
/// `--namespace` or the stack comes from Helm, and otherwise the stack file.
pub fn target(loaded: &StackFile, global: &Global) -> Target {
    let stack = &loaded.checked.stack;
    let selected = if global.namespace.is_some() || is_from_helm(loaded) {
        Target::named(&stack.namespace, &stack.name)
    } else {
        Target::file(&loaded.file)
    };
    let kubectl_context = global.context.as_deref().or(stack.context.as_deref());
    Target {
        connection: connection_flags(global),
        kubectl_connection: flags_for_context(kubectl_context, global),
        ..selected
    }
}

/// Returns the target for a file that has not been loaded as a stack file, such as a saved plan.
pub fn target_of_file(path: &Path, global: &Global) -> Target {
    Target {
        connection: connection_flags(global),
        kubectl_connection: connection_flags(global),
        ..Target::file(&path.display().to_string())
    }
}

/// Returns the `--context` and `--kubeconfig` flags that the user gave, with their values.
pub fn connection_flags(global: &Global) -> Vec<String> {
    flags_for_context(global.context.as_deref(), global)
}

fn flags_for_context(context: Option<&str>, global: &Global) -> Vec<String> {
    let context = context.map(|context| ["--context".to_owned(), context.to_owned()]);
    let kubeconfig =
        global.kubeconfig.as_ref().map(|path| ["--kubeconfig".to_owned(), path.display().to_string()]);
    context.into_iter().chain(kubeconfig).flatten().collect()
}

fn is_from_helm(loaded: &StackFile) -> bool {
    loaded.is_from_helm_template() || loaded.file == IN_JOBS
}

impl Commands {
    /// Completes the commands in a status report.
    pub fn complete_in_status(&self, status: &mut ClusterStatus, found: Found<'_>) {
        let clues =
            status.members.iter_mut().flat_map(|member| &mut member.evidence).map(|clue| &mut clue.text);
        let of_path = status.path.iter_mut().flat_map(|checked| match &mut checked.verdict {
            Verdict::NotChecked { reason } => vec![reason],
            Verdict::Failed { failures } => {
                failures.iter_mut().flat_map(|failure| &mut failure.seen).map(|seen| &mut seen.text).collect()
            }
            Verdict::Ok => Vec::new(),
        });
        let findings = status.problems.iter_mut().chain(&mut status.notes).chain(&mut status.attention);
        for message in findings.chain(clues).chain(of_path) {
            self.complete(message, found);
        }
        if let Some(remedy) = &mut status.remedy {
            self.complete_in_remedy(remedy, found);
        }
        if let Some(last_resort) = &mut status.last_resort {
            self.complete_in_last_resort(last_resort, found);
        }
    }

    /// Completes the commands in the remedy and the last resort.
    pub(crate) fn complete_advice_commands(&self, mut advice: Advice, found: Found<'_>) -> Advice {
        self.complete_in_remedy(&mut advice.remedy, found);
        if let Some(last_resort) = &mut advice.last_resort {
            self.complete_in_last_resort(last_resort, found);
        }
        advice
    }

    fn complete_in_last_resort(&self, last_resort: &mut LastResort, found: Found<'_>) {
        last_resort.messages_mut().for_each(|message| self.complete(message, found));
        self.add_context_of_stack_file(&mut last_resort.try_first);
        self.add_context_of_stack_file(&mut last_resort.step);
    }

    /// Completes the commands in a remedy's texts, and adds the stack file's context to a kubectl remedy.
    fn complete_in_remedy(&self, remedy: &mut Remedy, found: Found<'_>) {
        remedy.messages_mut().for_each(|message| self.complete(message, found));
        self.add_context_of_stack_file(remedy);
    }

    /// Puts `stack.context` in front of a kubectl remedy's arguments, unless the user gave `--context`.
    fn add_context_of_stack_file(&self, remedy: &mut Remedy) {
        let Target { connection, kubectl_connection, .. } = &self.target;
        match remedy {
            Remedy::Kubectl { arguments, .. } if connection != kubectl_connection => {
                arguments.splice(..0, kubectl_connection.iter().take(2).cloned());
            }
            Remedy::Choose { choices, .. } => {
                choices.iter_mut().for_each(|choice| self.add_context_of_stack_file(choice))
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser as _;

    use super::*;
    use crate::{
        cli::arguments::{self, Apply, Arguments},
        plan::{Against, Caller, Ending, Intent, Restore},
        value::{
            command::{Command, PROGRAM},
            message::{Message, message},
            shell,
        },
        world::recording::Recording,
    };

    /// Parses an `apply` or `destroy` command as it is printed.
    fn parse(line: &str) -> Intent {
        let intents = match Arguments::try_parse_from(shell::split(line).unwrap()).unwrap().command {
            arguments::Command::Apply(arguments) => arguments.intents,
            arguments::Command::Destroy(arguments) => Apply::from(arguments).intents,
            _ => panic!("`{line}` is neither `apply` nor `destroy`"),
        };
        intents.unresolved_intent()
    }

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
        let complete = |mut message: Message| {
            commands.complete(&mut message, planned.found(now));
            message
        };
        let apply = "etcdctl-stack apply 'my stack.toml' --context eu";
        let replace = complete(message!("{replace} rebuilds it", replace = Command::replace("quickstart-1")));
        assert_eq!(
            replace.text(),
            format!("`{apply} --replace quickstart-1 --allow-data-loss data-quickstart-1` rebuilds it")
        );
        assert_eq!(complete(replace.clone()), replace);
        assert_eq!(
            complete(Command::restore("a.db").into()).text(),
            format!(
                "`{apply} --restore a.db --allow-downtime --allow-rollback` (which discards any writes \
                 that the snapshot lacks)"
            )
        );
        assert_eq!(
            complete(Command::kubectl(["delete", "node", "a"]).into()).text(),
            "`kubectl --context eu delete node a`"
        );
        assert_eq!(
            complete(Command::tool("backups").into()).text(),
            "`etcdctl-stack backups 'my stack.toml' --context eu`"
        );
        let mentions = message!("`apply --restart`, `--replace quickstart-1`, `kubectl uncordon`");
        assert_eq!(complete(mentions.clone()), mentions);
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
            let printed = Command::apply(intent.clone()).line();
            assert_eq!(parse(&printed), intent, "{printed}");
        }
    }
}
