//! Applies one stack of a rollout in a child process. Each child has its own lock, journal and exit code, so one
//! run cannot abort another. If the parent exits, the child stops after its current step.

use std::{
    ffi::OsString,
    io,
    os::unix::process::ExitStatusExt as _,
    path::{Path, PathBuf},
    process::{ExitStatus, Stdio},
};

use serde_json::{Value, json};
use tokio::{
    io::{AsyncBufReadExt, AsyncRead, AsyncWriteExt as _, BufReader},
    process::Command,
    sync::watch,
};
use unicode_width::UnicodeWidthStr as _;

use super::stacks::Terms;
use crate::{
    cli::{
        arguments::{Applies as Arguments, Global},
        exit::Exit,
        process,
        terminal::output::Output,
    },
    value::message::message,
};

/// The work for one child process.
pub struct Job<'a> {
    /// The stack file, or the saved plan.
    pub file: &'a Path,
    /// The plan that the child may apply.
    pub terms: &'a Terms,
    /// Whether the parent has already printed the stack file's warnings.
    pub warnings_shown: bool,
    /// The recording to update, or `None` for the default.
    pub record: Option<PathBuf>,
}

/// Explains the exit code of a failed child and what to do next.
pub fn describe_failed_exit(exit: Exit) -> &'static str {
    match exit.code() {
        4 => "not applied, because the plan has changed since it was shown; run `plan` to see the new plan",
        5 => "stopped part way; see its output above for the reason and what to do",
        6 => "nothing was changed, because another run holds the lock",
        128.. => "interrupted; apply it again to resume",
        _ => "not applied; see the errors above",
    }
}

/// Builds the `apply --child` command for one stack.
pub fn command(
    job: &Job<'_>,
    arguments: &Arguments,
    global: &Global,
    output: &Output,
) -> io::Result<Command> {
    let program = process::own_executable().map_or_else(std::env::current_exe, Ok)?;
    let color = if output.progress.color { "always" } else { "never" };
    let mut flags: Vec<OsString> = ["apply", "--child", "--color", color].map(OsString::from).to_vec();
    let mut flag = |name: &str, value: Option<OsString>| {
        flags.extend(value.into_iter().flat_map(|value| [OsString::from(name), value]));
    };
    flag("--context", global.context.as_ref().map(OsString::from));
    flag("--kubeconfig", global.kubeconfig.as_ref().map(OsString::from));
    match job.terms {
        Terms::Saved => {}
        Terms::Digest(digest) => flag("--expect", Some(digest.into())),
        Terms::Reviewed { digest, by } => {
            flag("--expect", Some(digest.into()));
            flag("--reviewer", Some(by.into()));
        }
        Terms::Any { shown, subject } => {
            flag("--shown", Some(shown.into()));
            flag("--subject", Some(subject.into()));
        }
    }
    flag("--record", job.record.as_ref().map(OsString::from));
    flags.extend(matches!(job.terms, Terms::Any { .. }).then(|| "--auto-approve".into()));
    flags.extend(job.warnings_shown.then(|| "--warned".into()));
    flags.extend(arguments.child_process_flags());
    let mut command = Command::new(program);
    command
        .arg0(process::NAME)
        .args(flags)
        .arg("--")
        .arg(job.file)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    Ok(command)
}

/// Prints a child's JSON event, adding the stack's label as `@stack`.
pub fn print_event(line: &str, label: &str, output: &Output) {
    // Every event is an object; anything else did not come from apply.
    if let Ok(Value::Object(mut event)) = serde_json::from_str(line) {
        event.insert("@stack".to_owned(), json!(label));
        output.print_result(&format!("{}\n", Value::Object(event)));
    }
}

/// Runs a child process, forwards signals to it and prefixes its progress messages with `label`. Each line of its
/// stdout goes to `on_event`. Without `--json`, the child only emits events about snapshots.
pub async fn apply(
    command: io::Result<Command>,
    label: &str,
    mut signalled: watch::Receiver<Option<u8>>,
    output: &Output,
    on_event: impl FnMut(String),
) -> io::Result<Exit> {
    let prefix = message!("{label}  ", label).text();
    let columns = output.progress.width.saturating_sub(prefix.width());
    let mut child = command?.env("COLUMNS", columns.to_string()).spawn()?;
    // The child has already escaped its lines, and they may have colours.
    let progress = for_each_line(child.stderr.take(), |line| output.say_rendered(&format!("{prefix}{line}")));
    let events = for_each_line(child.stdout.take(), on_event);
    // Keep stdin open until the child exits. `wait` would close it, which the child treats as a request to stop.
    let mut requests = child.stdin.take().expect("it is piped");
    let ended = async {
        loop {
            tokio::select! {
                status = child.wait() => return status,
                Ok(()) = signalled.changed() => {
                    let line = signalled.borrow().map(|signal| format!("{signal}\n")).unwrap_or_default();
                    // The write only fails if the child has already exited.
                    drop(requests.write_all(line.as_bytes()).await);
                }
            }
        }
    };
    let ((), (), status) = tokio::join!(progress, events, ended);
    status.map(exit_from_status)
}

async fn for_each_line(from: Option<impl AsyncRead + Unpin>, mut on_line: impl FnMut(String)) {
    let Some(from) = from else { return };
    let mut lines = BufReader::new(from).lines();
    while let Ok(Some(line)) = lines.next_line().await {
        on_line(line);
    }
}

fn exit_from_status(status: ExitStatus) -> Exit {
    match status.code().and_then(|code| u8::try_from(code).ok()) {
        Some(0) => Exit::Success,
        Some(3) => Exit::Blocked,
        Some(code) => Exit::Command(code),
        // A child only installs its signal handlers once it holds the lock. An earlier signal kills the child.
        None => match status.signal() {
            Some(signal @ (1 | 2 | 3 | 15)) => Exit::Signal(signal as u8),
            _ => Exit::Error,
        },
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser as _;

    use super::*;
    use crate::cli::arguments;

    #[test]
    fn child_command_parses_and_keeps_the_allowances() {
        let all = arguments::Arguments::parse_from([
            "x",
            "apply",
            "stacks",
            "--rotate-ca",
            "peer",
            "--retire-ca",
            "client",
            "--allow-data-loss",
            "data-a-3,data-a-4",
            "--allow-delete",
            "Secret/a-reader",
        ]);
        let arguments::Command::Apply(applies) = &all.command else { panic!("it is apply") };
        let job = Job {
            file: Path::new("a.toml"),
            terms: &Terms::Any { shown: "7f3a91c2".into(), subject: "1b02".into() },
            warnings_shown: true,
            record: Some("state/a.json".into()),
        };
        let child = command(&job, applies, &all.global, &Output::new(&all.global)).expect("this program");
        let typed = [child.as_std().get_program()].into_iter().chain(child.as_std().get_args());
        let child_arguments =
            arguments::Arguments::try_parse_from(typed).expect("a good command line").command;
        let arguments::Command::Apply(child_arguments) = child_arguments else { panic!("it is apply") };
        assert_eq!(child_arguments.intents.allowances(), applies.intents.allowances());
    }
}
