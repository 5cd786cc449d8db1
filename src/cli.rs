//! The command line: argument parsing, dispatch and exit codes. No other module prints or prompts.

use std::{future::Future, io, process::ExitCode};

use clap::{CommandFactory, FromArgMatches, Parser};

mod approval;
mod arguments;
mod commands;
mod connection;
mod document;
mod exit;
mod files;
mod fleet;
mod metrics;
mod pipeline;
mod process;
mod pull_request;
mod reviews;
mod terminal;

use crate::{
    clients::{
        input::{self, is_plausible_path, non_empty_env},
        kubernetes::Connect,
    },
    desired::SCHEDULED,
    value::{limit, message::message, object::NOT_SHOWN, url::without_logins},
};
use arguments::{
    Arguments, Attached, Command,
    advice::{add_usage_tip, single_dash_flag_error},
    echo::escape_echoed_arguments,
};
use commands::{
    apply, approved, backup, backups, changes, check, comment, connect, drill, guard, history, image, init,
    plan, probe, scheduled, show, status, unlock, usage,
};
use exit::Exit;
use files::recording;
use terminal::output::Output;

/// Runs the command line, and returns its exit code.
pub fn main() -> ExitCode {
    if std::env::args_os().nth(1).is_some_and(|word| word == connect::ATTACHED) {
        let arguments = Attached::parse_from(std::env::args_os().skip(1));
        let output = Output::new(&arguments.global);
        return ExitCode::from(connect::become_command(&arguments, &output).code());
    }
    if std::env::args_os().nth(1).is_some_and(|word| word == SCHEDULED) {
        return scheduled::main();
    }
    if let Some(error) = single_dash_flag_error(std::env::args_os(), &Arguments::command()) {
        return print_clap_error(error);
    }
    let arguments = match arguments::command_with_grouped_help()
        .try_get_matches()
        .and_then(|matches| Arguments::from_arg_matches(&matches))
    {
        Ok(arguments) => arguments,
        Err(error) => return report_usage_error(error),
    };
    let output = Output::new(&arguments.global);
    let exit = run(arguments, &output).unwrap_or_else(|exit| exit);
    ExitCode::from(exit.code())
}

/// Prints a clap error, with a tip if we have one. clap also reports `--help` and `--version` as errors.
///
/// Usage errors exit with 1 instead of clap's usual 2, because our exit code 2 means that a plan has changes.
fn report_usage_error(mut error: clap::Error) -> ExitCode {
    add_usage_tip(&mut error, Arguments::command());
    print_clap_error(error)
}

fn print_clap_error(mut error: clap::Error) -> ExitCode {
    // clap repeats an invalid argument, which may have control characters or be a URL with a login.
    let text = error.to_string();
    let escaped = escape_echoed_arguments(&mut error);
    let shown = without_logins(escaped.as_deref().unwrap_or(&text));
    let printed = if escaped.is_none() && shown == text {
        error.print()
    } else {
        io::Write::write_all(&mut io::stderr(), shown.as_bytes())
    };
    match printed {
        _ if error.use_stderr() => ExitCode::FAILURE,
        // Printing the help failed, so we cannot print an error message either.
        Err(failed) if failed.kind() != io::ErrorKind::BrokenPipe => ExitCode::FAILURE,
        _ => ExitCode::SUCCESS,
    }
}

/// Returns true in CI or other automation, where nobody can answer prompts or follow suggestions.
fn is_automated() -> bool {
    non_empty_env("CI").is_some() || non_empty_env("ESTACK_IN_AUTOMATION").is_some()
}

/// Runs the subcommand. Both `Ok` and `Err` hold an exit code. `Err` lets a command return early with `?`, and does
/// not always mean failure.
fn run(arguments: Arguments, output: &Output) -> Result<Exit, Exit> {
    let Arguments { mut global, command } = arguments;
    // Suggested commands repeat `--kubeconfig`, so drop a value that may be a kubeconfig's text. It names no file,
    // and connecting reports that.
    if global.kubeconfig.as_deref().is_some_and(|path| !is_plausible_path(path)) {
        global.kubeconfig = Some(NOT_SHOWN.into());
    }
    let output = &output.with_connection(&global);
    if global.namespace.is_some() && !command.takes_namespace() {
        return Err(output.error(
            "this command cannot look up a stack by namespace",
            Some(message!("leave out `--namespace`")),
        ));
    }
    match command {
        Command::Check(arguments) => check::check(&arguments, output),
        Command::Schema(arguments) => check::schema(arguments.of, output),
        Command::Init(arguments) => {
            output.set_target(terminal::commands::target_of_file(&arguments.file, &global));
            match init::stateful_set_to_adopt(&arguments, output)? {
                Some(from) => run_on_new_runtime(
                    init::init_from_running_cluster(&arguments, &from, &global, output),
                    output,
                ),
                None => init::init(&arguments, output),
            }
        }
        Command::Man { folder } => {
            let written = std::fs::create_dir_all(&folder)
                .and_then(|()| clap_mangen::generate_to(Arguments::command(), &folder));
            written.map(|()| Exit::Success).map_err(|error| {
                output.error(format!("cannot write to `{}`: {error}", folder.display()), None)
            })
        }
        Command::Completions { shell } => {
            let mut text = Vec::new();
            clap_complete::generate(shell, &mut Arguments::command(), "etcdctl-stack", &mut text);
            Ok(output.print_result(&String::from_utf8_lossy(&text)))
        }
        Command::Plan(arguments) => run_on_new_runtime(plan::plan(&arguments, &global, output), output),
        Command::Show(arguments) => show::show(&arguments, &global, output),
        Command::Apply(arguments) => {
            run_on_new_runtime(apply::dispatch_apply(arguments, &global, output), output)
        }
        Command::Destroy(arguments) => run_on_new_runtime(apply::destroy(arguments, &global, output), output),
        Command::Release(arguments) => {
            run_on_new_runtime(apply::apply(&arguments.into(), &global, output), output)
        }
        Command::Comment(arguments) => run_on_new_runtime(comment::comment(&arguments, output), output),
        Command::Approved(arguments) => run_on_new_runtime(approved::approved(&arguments, output), output),
        Command::Backup(arguments) => run_on_new_runtime(backup::backup(&arguments, &global, output), output),
        Command::Drill(arguments) => run_on_new_runtime(drill::drill(&arguments, &global, output), output),
        Command::Backups(arguments) => {
            run_on_new_runtime(backups::backups(&arguments, &global, output), output)
        }
        Command::Changes(arguments) => {
            run_on_new_runtime(changes::changes(&arguments, &global, output), output)
        }
        Command::Status(arguments) => run_on_new_runtime(status::status(&arguments, &global, output), output),
        Command::Usage(arguments) => run_on_new_runtime(usage::usage(&arguments, &global, output), output),
        Command::Probe(arguments) => run_on_new_runtime(probe::probe(&arguments, &global, output), output),
        Command::Image(arguments) => image::image(&arguments, output),
        Command::Record(arguments) => {
            run_on_new_runtime(recording::record(&arguments, &global, output), output)
        }
        Command::History(arguments) => {
            run_on_new_runtime(history::history(&arguments, &global, output), output)
        }
        Command::Unlock(arguments) => run_on_new_runtime(unlock::unlock(&arguments, &global, output), output),
        Command::Guard(arguments) => run_on_new_runtime(guard::guard(&arguments, &global, output), output),
        Command::Connect(arguments) => {
            run_on_new_runtime(connect::connect(&arguments, &global, output), output)
        }
    }
}

/// Runs an async command on a new Tokio runtime.
fn run_on_new_runtime(
    command: impl Future<Output = Result<Exit, Exit>>,
    output: &Output,
) -> Result<Exit, Exit> {
    check_credential_files(output)?;
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build();
    let runtime = runtime.map_err(|error| output.error(format!("cannot start: {error}"), None))?;
    let result = runtime.block_on(command);
    crate::backup::snapshot::scratch::delete_all();
    for user in Connect::users_with_unsaved_tokens() {
        let what = format!(
            "the new OIDC refresh token of user `{user}` could not be saved in the kubeconfig. The old \
             token may no longer be valid"
        );
        output.warning(
            what,
            "make the kubeconfig a writable file. If the next command fails to authenticate, log in again",
        );
    }
    // Do not wait for blocking tasks, because a hung credential plugin would keep the process from exiting.
    runtime.shutdown_background();
    result
}

/// Checks the credential files that environment variables name, and rejects pipes and oversized files. Our dependencies
/// read these files more than once and without a size limit.
fn check_credential_files(output: &Output) -> Result<(), Exit> {
    let bucket_variables = [
        "AWS_WEB_IDENTITY_TOKEN_FILE",
        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
        "AZURE_FEDERATED_TOKEN_FILE",
        "GOOGLE_APPLICATION_CREDENTIALS",
    ];
    for name in ["SSL_CERT_FILE"].into_iter().chain(bucket_variables) {
        let Some(path) = std::env::var_os(name) else { continue };
        let why = match input::screen(path, limit::CREDENTIAL) {
            Ok(Some(read)) if !read.is_empty() => "it is a pipe, which can only be read once".to_owned(),
            Err(error) if error.kind() == io::ErrorKind::FileTooLarge => error.to_string(),
            _ => continue,
        };
        return Err(output
            .error(format!("cannot read the file in {name}: {why}"), Some(message!("name a regular file"))));
    }
    Ok(())
}
