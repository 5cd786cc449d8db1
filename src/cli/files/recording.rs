//! Recordings on disk: written by `record` and after an apply, read by `--against`.

use std::{
    io::ErrorKind,
    path::{Path, PathBuf},
};

use super::{applied, directories::is_dir_path};
use crate::{
    cli::{
        arguments::{Global, Record},
        exit::Exit,
        terminal::output::Output,
    },
    clients::{
        disk::{self, Readers},
        input,
    },
    engine::{
        handle::Handle,
        observe::{Planned, look},
        stack_file::StackFile,
    },
    plan::{Against, Caller, Intent},
    value::{
        command::{Command, Target},
        limit,
        message::{Message, message},
    },
    world::recording::Recording,
};

/// Where recordings are kept by default.
pub const DEFAULT_DIR: &str = "state";

/// A failure to read or write a recording.
struct FileError {
    reason: String,
    help: Message,
}

/// Records the live state of one stack.
pub async fn record(arguments: &Record, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let loaded = applied::load(&arguments.file, global, output).await?;
    let cluster = global.cluster_for(&loaded).await.map_err(|error| output.report_cluster_error(&error))?;
    let failed = |reason: Message| output.error(message!("nothing was recorded: {reason}", reason), None);
    let recording = record_live_state(&loaded, &cluster).await.map_err(failed)?;
    let file = arguments.out.clone().unwrap_or_else(|| default_path(&loaded));
    if file == Path::new("-") {
        return Ok(output.print_result(&recording.text()));
    }
    let what = write_recording(&recording, &file)
        .map_err(|FileError { reason, help }| output.error(reason, Some(help)))?;
    output.say(what);
    Ok(Exit::Success)
}

/// Records the state after an apply to the `requested` file. If that is `None`, updates the default recording, but
/// only if it already exists. Failures are only warnings.
pub async fn record_after_apply(
    loaded: &StackFile,
    cluster: &Handle,
    requested: Option<&Path>,
    output: &Output,
) {
    let default_path = default_path(loaded);
    let file = match requested {
        Some(file) => file,
        None if default_path.exists() => &default_path,
        None => return,
    };
    let what = match record_live_state(loaded, cluster).await {
        // The default file may belong to a stack with the same name on another cluster.
        Ok(recording) if requested.is_none() && belongs_to_another_stack(file, &recording) => {
            Ok(format!("Not recorded: {} belongs to another cluster or namespace.", file.display()))
        }
        Ok(recording) => write_recording(&recording, file)
            .map_err(|FileError { reason, help }| message!("{reason}; {help}", reason, help)),
        Err(reason) => Err(message!("`{file}` was not updated: {reason}", file = file.display(), reason)),
    };
    match what {
        Ok(what) => output.say(what),
        Err(reason) => output.say_wrapped("warning: ", 2, reason),
    }
}

/// Returns the default path of a stack's recording, relative to the current folder.
fn default_path(loaded: &StackFile) -> PathBuf {
    path_in_dir(Path::new(DEFAULT_DIR), Path::new(""), loaded)
}

/// Returns the path of a stack's recording in `dir`. `below` is the subfolder in which the stack file was found.
pub fn path_in_dir(dir: &Path, below: &Path, loaded: &StackFile) -> PathBuf {
    dir.join(below).join(format!("{}.json", loaded.checked.stack.name))
}

/// Records the live state. Fails if any of it cannot be read.
async fn record_live_state(loaded: &StackFile, cluster: &Handle) -> Result<Recording, Message> {
    let stack = &loaded.checked.stack;
    let found = look(&cluster.reader(), stack).await;
    let observed = found.map_err(|error| match error.help() {
        Some(help) => message!("{error}; {help}", error = error.message(), help),
        None => error.message(),
    })?;
    Recording::of(&stack.name, &stack.namespace, &observed)
        .map_err(|failed_reads| Message::join(failed_reads, "; "))
}

/// Writes a recording and returns a confirmation to print. Only overwrites an empty file, or a recording of the
/// same stack on the same cluster.
fn write_recording(recording: &Recording, file: &Path) -> Result<String, FileError> {
    let shown = file.display();
    let text = recording.text();
    let not_written = |why: &str, help: &str| {
        Err(FileError { reason: format!("`{shown}` was not written: {why}"), help: help.into() })
    };
    match input::text(file, limit::RECORDING) {
        Ok(existing) if existing == text => return Ok(format!("Recorded: {shown} has not changed.")),
        Ok(existing) => match Recording::read(&existing) {
            Ok(existing) if is_same_stack(&existing, recording) => {}
            Ok(existing) => {
                let why = format!(
                    "it is a recording of stack `{}` in another namespace or cluster",
                    existing.stack
                );
                return not_written(&why, "choose another file name, or delete this file");
            }
            Err(_) if existing.trim().is_empty() => {}
            Err(why) => {
                return not_written(&why.to_string(), "choose another file name, or delete this file");
            }
        },
        Err(error) if error.kind() == ErrorKind::NotFound => {}
        Err(error) => return not_written(&error.to_string(), "choose another file name"),
    }
    match disk::create_parent_dirs(file).and_then(|()| disk::write_atomically(file, &text, Readers::All)) {
        Ok(()) => Ok(format!("Recorded: {shown}.")),
        Err(error) => not_written(&error.to_string(), "choose another file name"),
    }
}

fn belongs_to_another_stack(file: &Path, recording: &Recording) -> bool {
    let existing = input::peek(file, limit::RECORDING).and_then(|text| Recording::read(&text).ok());
    existing.is_some_and(|existing| !is_same_stack(&existing, recording))
}

fn is_same_stack(left: &Recording, right: &Recording) -> bool {
    left.stack == right.stack && left.namespace == right.namespace && left.cluster_uid == right.cluster_uid
}

/// Plans a stack against `path`, which is a recording or a folder of recordings. On failure, prints the reason and
/// returns it.
pub fn plan(
    loaded: &StackFile,
    below: &Path,
    path: &Path,
    intent: &Intent,
    caller: Caller,
    output: &Output,
) -> Result<Planned, String> {
    let file = if is_dir_path(path) { path_in_dir(path, below, loaded) } else { path.to_owned() };
    let recording = read_recording(loaded, &file).map_err(|FileError { reason, help }| {
        output.error(&reason, Some(help));
        reason
    })?;
    let against = Against { file: file.display().to_string(), applied_at: recording.applied_at() };
    Ok(loaded.plan_offline(recording.observed(), intent, caller, output.now(), against))
}

/// Helm's `global` values can supply some settings. Returns those settings from the recording, as TOML. Errors are
/// ignored here, because [`plan`] reports them.
pub fn recorded_helm_globals(loaded: &StackFile, path: &Path) -> Option<String> {
    let file = if is_dir_path(path) { path_in_dir(path, Path::new(""), loaded) } else { path.to_owned() };
    let live = read_recording(loaded, &file).ok()?.observed().live;
    Some(crate::stack::helm::global_settings_from_stateful_set(live.object(&loaded.names().stateful_set())?))
}

fn read_recording(loaded: &StackFile, file: &Path) -> Result<Recording, FileError> {
    let shown = file.display();
    let record = Command::tool("record").with_target(&Target::file(&loaded.file));
    let record = if file == default_path(loaded) { record } else { record.arg("--out").arg(&shown) };
    let text = input::text(file, limit::RECORDING).map_err(|error| {
        let reason = match error.kind() {
            ErrorKind::NotFound => format!("there is no recording `{shown}`"),
            _ => format!("cannot read `{shown}`: {error}"),
        };
        FileError { reason, help: message!("create one with {record}", record) }
    })?;
    let unusable = |why: String, help: Message| FileError {
        reason: format!("cannot plan against `{shown}`: {why}"),
        help,
    };
    let recording = Recording::read(&text).map_err(|why| unusable(why.to_string(), why.help()))?;
    let stack = &loaded.checked.stack;
    if (&recording.stack, &recording.namespace) != (&stack.name, &stack.namespace) {
        let why = format!(
            "it is a recording of stack `{}` in namespace `{}`, but `{}` describes stack `{}` in namespace `{}`",
            recording.stack, recording.namespace, loaded.file, stack.name, stack.namespace
        );
        let record = Command::tool("record").with_target(&Target::file(&loaded.file));
        let help = message!("specify a recording of this stack, or create a recording with {record}", record);
        return Err(unusable(why, help));
    }
    Ok(recording)
}
