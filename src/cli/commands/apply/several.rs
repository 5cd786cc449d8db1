//! `apply` of several stacks: all plans are shown, one question is asked, and
//! each stack is applied by a run of its own, which carries out exactly the plan
//! that was shown. Stacks that share a new namespace wait until the first of them
//! has created it; then they are planned and asked about.
//!
//! Each run is another process of this program, with `--expect`. It has its own
//! lock, journal and exit code, and no run can stop another.

use std::{
    collections::BTreeSet,
    ffi::OsString,
    io,
    path::{Path, PathBuf},
    process::{ExitStatus, Stdio},
};

use futures::{StreamExt, stream};
use serde_json::{Value, json};
use tokio::{
    io::{AsyncBufReadExt, AsyncRead, BufReader},
    process::{Child, Command},
    sync::watch,
};

use crate::{
    cli::{
        approval::can_ask,
        arguments::{Applies as Arguments, Global},
        commands::plan,
        exit::Exit,
        files::{plan_file, stacks},
        process,
        terminal::{consent, output::Output, signal::Signals},
    },
    clients::input,
    output::{plan_file::Saved, render::padded},
    plan::Plan,
    value::limit,
};

/// One that is to be applied.
struct PendingApply {
    /// The stack file, or the saved plan.
    file: PathBuf,
    /// What its lines begin with.
    name: String,
    /// The digest of the plan that was shown. A saved plan is its own approval.
    digest: Option<String>,
}

/// Applies the stacks of all these files, or of these folders.
pub async fn several(arguments: &Arguments, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let of_one = arguments.how.expect.as_ref().map(|_| "--expect");
    let of_one = of_one.or_else(|| arguments.record.as_ref().map(|_| "--record"));
    if let Some(flag) = of_one.map(str::to_owned).or_else(|| arguments.intents.single_stack_flag()) {
        let what = format!("{flag} is for a single stack, but you named several files or a folder");
        return Err(output.error(&what, Some("name only the file of that stack")));
    }
    let (saved, files): (Vec<PathBuf>, Vec<PathBuf>) =
        files(&arguments.files, output)?.into_iter().partition(|file| is_saved_plan(file));
    let name = |file: &Path| file.file_stem().unwrap_or_default().to_string_lossy().into_owned();
    let saved = saved.into_iter().map(|file| PendingApply { name: name(&file), digest: None, file });
    let mut saved: Vec<PendingApply> = saved.collect();
    let (mut next, mut worst) = (files, Exit::Success);
    loop {
        let Round { mut approved, later, left_out } = plan_and_ask(next, arguments, global, output).await?;
        approved.append(&mut saved);
        let ended = carry_out(approved, arguments, global, output).await;
        let is_interrupted = ended.iter().any(|exit| exit.code() >= 128);
        worst = ended.into_iter().fold(worst.worse(left_out), Exit::worse);
        if later.is_empty() || is_interrupted {
            return Ok(worst);
        }
        next = later;
    }
}

/// The result of planning some stacks and asking about them.
struct Round {
    /// Those whose plans are approved.
    approved: Vec<PendingApply>,
    /// Those whose namespace is created by one of the approved. The API server can
    /// only check them once it exists.
    later: Vec<PathBuf>,
    /// How the command ends for the others, which cannot be applied or need a
    /// allowance.
    left_out: Exit,
}

async fn plan_and_ask(
    files: Vec<PathBuf>,
    arguments: &Arguments,
    global: &Global,
    output: &Output,
) -> Result<Round, Exit> {
    if files.is_empty() {
        return Ok(Round { approved: Vec::new(), later: Vec::new(), left_out: Exit::Success });
    }
    if !arguments.how.auto_approve && !can_ask() {
        let help = "pass --auto-approve, or apply plans that `plan --out` saved";
        return Err(output.error("apply asks for approval, but there is no terminal to ask on", Some(help)));
    }
    let plans = plan::plan_together(files, arguments, global, output).await?;
    let allowances = arguments.intents.allowances();
    let ends =
        |plan: &Option<Plan>| plan.as_ref().map_or(Exit::Error, |plan| plan::exit(plan, &allowances, false));
    let left_out = plans.iter().map(|(_, plan)| ends(plan)).fold(Exit::Success, Exit::worse);
    let ready = plans
        .into_iter()
        .filter(|(_, plan)| ends(plan) == Exit::Success)
        .filter_map(|(file, plan)| Some((file, plan?)));
    let mut created = BTreeSet::new();
    let mut is_first = |plan: &Plan| plan.namespace_exists || created.insert(plan.namespace.clone());
    let (ready, later): (Vec<_>, Vec<_>) = ready.partition(|(_, plan)| is_first(plan));
    if !later.is_empty() {
        let which: Vec<&str> = later.iter().map(|(_, plan)| plan.stack.as_str()).collect();
        let what = format!(
            "These stacks will be planned again once their new namespaces exist: {}.",
            which.join(", ")
        );
        output.say(&output.progress.wrap("", 0, &what));
    }
    if !ready.is_empty() && !arguments.how.auto_approve {
        let plans: Vec<&Plan> = ready.iter().map(|(_, plan)| plan).collect();
        let question = consent::question_for_several(&plans);
        if !consent::says(&question, "yes", output) {
            output.say("None of these stacks was changed.");
            return Err(Exit::Error);
        }
    }
    let one = |(file, plan): (PathBuf, Plan)| PendingApply {
        file,
        name: plan.stack,
        digest: plan.digest.map(|digest| digest.0),
    };
    Ok(Round {
        approved: ready.into_iter().map(one).collect(),
        later: later.into_iter().map(|(file, _)| file).collect(),
        left_out,
    })
}

/// The files that were named, and those of folders: stack files, or else saved
/// plans.
fn files(named: &[PathBuf], output: &Output) -> Result<Vec<PathBuf>, Exit> {
    let mut all = Vec::new();
    for path in named {
        match path.is_dir() && !stacks::has_stacks(path) {
            true => all.extend(plan_file::folder(path, output)?),
            false => all.extend(stacks::files(std::slice::from_ref(path), output)?),
        }
    }
    Ok(all)
}

fn is_saved_plan(file: &Path) -> bool {
    input::peek(file, limit::SAVED_PLAN).is_some_and(|text| Saved::looks_like_one(&text))
}

/// Runs an apply for each, a few at a time. After a signal no new one starts, and
/// each that is running stops in its own way.
async fn carry_out(
    all: Vec<PendingApply>,
    arguments: &Arguments,
    global: &Global,
    output: &Output,
) -> Vec<Exit> {
    let width = all.iter().map(|one| one.name.chars().count()).max().unwrap_or(0);
    let (signalled, heard) = watch::channel(None);
    let runs = stream::iter(all).map(|one| {
        let heard = heard.clone();
        async move {
            let label = padded(&one.name, width);
            let command = command(&one, arguments, global, output);
            let exit = apply(command, &label, heard, output)
                .await
                .unwrap_or_else(|error| output.error(&format!("{label}  cannot be applied: {error}"), None));
            (one.file, exit)
        }
    });
    let all = runs.buffer_unordered(usize::from(arguments.parallelism)).collect::<Vec<_>>();
    let mut signals = Signals::listen();
    tokio::pin!(all);
    let ended = loop {
        tokio::select! {
            ended = &mut all => break ended,
            number = signals.next() => drop(signalled.send(Some(number))),
        }
    };
    for (file, exit) in ended.iter().filter(|(_, exit)| *exit != Exit::Success) {
        output.say(&output.progress.wrap("", 2, &format!("{}: {}", file.display(), describe(*exit))));
    }
    ended.into_iter().map(|(_, exit)| exit).collect()
}

/// How an unfinished apply ended, and what to do.
fn describe(exit: Exit) -> &'static str {
    match exit.code() {
        4 => {
            "nothing was changed, because the plan has changed since it was shown; run `plan` to see the \
             new one"
        }
        5 => "stopped part way; apply it again to resume",
        6 => "nothing was changed, because another run holds the lock",
        128.. => "interrupted; apply it again to resume",
        _ => "not applied; see the errors above",
    }
}

/// Another process of this program, for one stack and exactly this plan.
fn command(
    one: &PendingApply,
    arguments: &Arguments,
    global: &Global,
    output: &Output,
) -> io::Result<Command> {
    let program = process::this_program().map_or_else(std::env::current_exe, Ok)?;
    let Arguments { how, intents, .. } = arguments;
    let color = if output.progress.color { "always" } else { "never" };
    let mut flags: Vec<OsString> = ["apply", "--color", color].map(OsString::from).to_vec();
    let mut flag = |name: &str, value: Option<OsString>| {
        flags.extend(value.into_iter().flat_map(|value| [OsString::from(name), value]));
    };
    let time = |time: std::time::Duration| OsString::from(format!("{}ms", time.as_millis()));
    flag("--context", global.context.as_ref().map(OsString::from));
    flag("--kubeconfig", global.kubeconfig.as_ref().map(OsString::from));
    flag("--expect", one.digest.as_ref().map(OsString::from));
    flag("--step-timeout", Some(time(how.step_timeout)));
    flag("--lock-timeout", Some(time(how.lock_timeout)));
    flag("--snapshot-dir", how.snapshot_dir.as_ref().map(OsString::from));
    // Claims can only be named for a single stack, so here it was `all`.
    let all = !intents.allowed.deletion.allow_data_loss.is_empty();
    flag("--allow-data-loss", all.then(|| "all".into()));
    flags.extend(intents.allowed.allow_downtime.then(|| "--allow-downtime".into()));
    flags.extend(intents.allowed.allow_rollback.then(|| "--allow-rollback".into()));
    flags.extend(how.json.then(|| "--json".into()));
    // A flag and its value come as one text.
    flags.extend(intents.flags().into_iter().map(|flag| flag.replacen(' ', "=", 1).into()));
    let mut command = Command::new(program);
    command.args(flags).arg("--").arg(&one.file).stdin(Stdio::null()).stderr(Stdio::piped());
    command.stdout(if how.json { Stdio::piped() } else { Stdio::null() });
    Ok(command)
}

/// Runs one apply, and prints its output with the name of its stack.
async fn apply(
    command: io::Result<Command>,
    label: &str,
    mut signalled: watch::Receiver<Option<u8>>,
    output: &Output,
) -> io::Result<Exit> {
    if let Some(number) = *signalled.borrow() {
        return Ok(Exit::Signal(number));
    }
    let room = output.progress.width.saturating_sub(label.chars().count() + 2);
    let mut child = command?.env("COLUMNS", room.to_string()).spawn()?;
    let said = lines(child.stderr.take(), |line| output.say(&format!("{label}  {line}")));
    let events = lines(child.stdout.take(), |line| {
        // Every event is an object; anything else did not come from apply.
        if let Ok(Value::Object(mut event)) = serde_json::from_str(&line) {
            event.insert("@stack".to_owned(), json!(label.trim_end()));
            output.answer(&format!("{}\n", Value::Object(event)));
        }
    });
    let ended = async {
        loop {
            tokio::select! {
                status = child.wait() => return status,
                Ok(()) = signalled.changed() => forward_signal(&child, *signalled.borrow()),
            }
        }
    };
    let ((), (), status) = tokio::join!(said, events, ended);
    status.map(exit)
}

/// Passes on each line as it arrives.
async fn lines(from: Option<impl AsyncRead + Unpin>, mut tell: impl FnMut(String)) {
    let Some(from) = from else { return };
    let mut lines = BufReader::new(from).lines();
    while let Ok(Some(line)) = lines.next_line().await {
        tell(line);
    }
}

fn forward_signal(child: &Child, number: Option<u8>) {
    if let (Some(id), Some(number)) = (child.id(), number) {
        process::forward_signal(id, number);
    }
}

fn exit(status: ExitStatus) -> Exit {
    match status.code().and_then(|code| u8::try_from(code).ok()) {
        Some(0) => Exit::Success,
        Some(3) => Exit::Blocked,
        Some(code) => Exit::Command(code),
        None => Exit::Error,
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser as _;

    use super::*;
    use crate::cli::arguments;

    #[test]
    fn each_run_accepts_the_flags_that_it_is_given() {
        let all = arguments::Arguments::parse_from([
            "x",
            "apply",
            "stacks",
            "--rotate-ca",
            "peer",
            "--retire-ca",
            "client",
        ]);
        let arguments::Command::Apply(applies) = &all.command else { panic!("it is apply") };
        let one = PendingApply { file: "a.toml".into(), name: "a".into(), digest: Some("a".repeat(64)) };
        let child = command(&one, applies, &all.global, &Output::new(&all.global)).expect("this program");
        let typed = [child.as_std().get_program()].into_iter().chain(child.as_std().get_args());
        arguments::Arguments::try_parse_from(typed).expect("a good command line");
    }
}
