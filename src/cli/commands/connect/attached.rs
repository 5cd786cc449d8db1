//! Makes the user's command exit when `connect` does, even if `connect` is killed.
//!
//! A process is only signalled on its parent's death if it has set `PR_SET_PDEATHSIG` (see `prctl(2)`).
//! `connect` therefore starts a second instance of this program, which sets that option and then execs the
//! command. The command's own children keep running, but lose the credentials and the connection.

use std::{ffi::OsString, io, os::unix::process::CommandExt, process::Command};

use crate::cli::{arguments::Attached, exit::Exit, process, terminal::output::Output};

/// The internal subcommand that runs [`become_command`].
pub const ATTACHED: &str = "attached";

/// Wraps `command` in a call to the [`ATTACHED`] subcommand. Returns `command` unchanged on unsupported
/// systems.
pub fn wrap_to_exit_with_parent(command: &[OsString], output: &Output) -> Vec<OsString> {
    let Some(executable) = process::own_executable() else { return command.to_vec() };
    let color = if output.progress.color { "always" } else { "never" };
    let parent = std::process::id().to_string();
    let wrapper_arguments = [ATTACHED, "--color", color, "--to", &parent, "--"].map(OsString::from);
    [executable.into()].into_iter().chain(wrapper_arguments).chain(command.iter().cloned()).collect()
}

/// Replaces this process with the user's command. Only returns on failure.
pub fn become_command(arguments: &Attached, output: &Output) -> Exit {
    let [program, rest @ ..] = arguments.command.as_slice() else { return Exit::Error };
    if !process::end_with(arguments.to) {
        return Exit::Signal(process::HANG_UP);
    }
    report_start_failure(program, &Command::new(program).args(rest).exec(), output)
}

/// Reports that a command could not start. As in a shell, the exit code is 127 if it was not found, otherwise
/// 126.
pub fn report_start_failure(program: &OsString, error: &io::Error, output: &Output) -> Exit {
    let program = program.to_string_lossy();
    let is_missing = error.kind() == io::ErrorKind::NotFound;
    let what = if is_missing { "it is not on PATH".to_owned() } else { error.to_string() };
    output.error(format!("cannot run `{program}`: {what}"), None);
    Exit::Command(if is_missing { 127 } else { 126 })
}
