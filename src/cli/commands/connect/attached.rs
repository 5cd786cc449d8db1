//! A command that ends when its parent does, however the parent ends.
//!
//! The system tells a process of the end of its parent only if the process has
//! asked for it (`prctl(2)`, `PR_SET_PDEATHSIG`), and no command does. So
//! `connect` starts this program once more, which asks and then becomes the
//! command. Processes that the command started keep running, without credentials
//! or a connection.

use std::{ffi::OsString, io, os::unix::process::CommandExt, process::Command};

use crate::cli::{arguments::Attached, exit::Exit, process, terminal::output::Output};

/// The word by which this program knows that it is to become a command.
pub const ATTACHED: &str = "attached";

/// The command line that runs a command that way. On systems without support for
/// it, the command's own.
pub fn attached(command: &[OsString], output: &Output) -> Vec<OsString> {
    let Some(this) = process::this_program() else { return command.to_vec() };
    let color = if output.progress.color { "always" } else { "never" };
    let parent = std::process::id().to_string();
    let own = [ATTACHED, "--color", color, "--to", &parent, "--"].map(OsString::from);
    [this.into()].into_iter().chain(own).chain(command.iter().cloned()).collect()
}

/// Becomes the command. Returns only if that fails, as a shell would.
pub fn become_command(arguments: &Attached, output: &Output) -> Exit {
    let [program, rest @ ..] = arguments.command.as_slice() else { return Exit::Error };
    if !process::end_with(arguments.to) {
        return Exit::Signal(process::HANG_UP);
    }
    not_run(program, &Command::new(program).args(rest).exec(), output)
}

/// A command that did not start ends as a shell would end.
pub fn not_run(program: &OsString, error: &io::Error, output: &Output) -> Exit {
    let program = program.to_string_lossy();
    let missing = error.kind() == io::ErrorKind::NotFound;
    let what = if missing { "it is not on PATH".to_owned() } else { error.to_string() };
    output.error(&format!("cannot run `{program}`: {what}"), None);
    Exit::Command(if missing { 127 } else { 126 })
}
