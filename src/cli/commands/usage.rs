//! The `usage` command, which shows the prefixes and keys that fill the database.

use serde::Serialize;
use serde_json::json;

use crate::{
    backup::{self, BackupSource, snapshot},
    cli::{
        arguments::{Global, Usage as Arguments, snapshot_dir},
        exit::Exit,
        files::applied,
        terminal::{commands, output::Output, signal::Signals, transfers::with_progress},
    },
    desired::desired,
    engine::observe::glance,
    output::render,
    value::{
        command::Command,
        message::message,
        usage::{Scope, Usage},
    },
};

const LISTED_PREFIXES: usize = 20;
const LISTED_KEYS: usize = 10;
/// How many prefixes and keys are listed with `--verbose` or `--json`.
const LISTED_IN_DETAIL: usize = 1000;

/// What `--json` prints.
#[derive(Serialize)]
struct Document<'a> {
    member: &'a str,
    #[serde(flatten)]
    usage: &'a Usage,
}

/// Prints what fills the database of a healthy member.
pub async fn usage(arguments: &Arguments, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let loaded = applied::load(&arguments.file, global, output).await?;
    let cluster = global.cluster_for(&loaded).await.map_err(|error| output.report_cluster_error(&error))?;
    let desired = &desired(&loaded.checked.stack);
    let observed =
        glance(&cluster.reader(), desired).await.map_err(|error| output.report_cluster_error(&error))?;
    let source =
        BackupSource { reader: cluster.reader(), writer: cluster.writer(), desired, credentials: None };
    let dir = snapshot_dir::choose_snapshot_dir(None).unwrap_or_else(std::env::temp_dir);
    let measure = source.measure_usage(&observed, &dir, scope(arguments, global), output.now());
    let mut signals = Signals::listen();
    let (member, usage) = tokio::select! {
        measured = with_progress(measure, output) => measured.map_err(|error| report_failure(&error, output))?,
        signal = signals.next() => {
            output.say("Interrupted.");
            return Err(Exit::Signal(signal));
        }
    };
    let text = if arguments.json {
        format!("{:#}\n", json!(Document { member: &member, usage: &usage }))
    } else {
        render::usage(&usage, &member, &commands::target(&loaded, global), output.stdout_style)
    };
    Ok(output.print_result(&text))
}

fn scope(arguments: &Arguments, global: &Global) -> Scope {
    let prefix = arguments.prefix.clone().unwrap_or_default();
    if arguments.json || global.verbose > 0 {
        Scope { prefix, max_prefixes: LISTED_IN_DETAIL, max_keys: LISTED_IN_DETAIL }
    } else {
        Scope { prefix, max_prefixes: LISTED_PREFIXES, max_keys: LISTED_KEYS }
    }
}

fn report_failure(error: &backup::Error, output: &Output) -> Exit {
    let help = match error {
        backup::Error::Snapshot(snapshot::Error::Directory { .. }) => {
            message!(
                "set {variable} to a writable folder with room for the database",
                variable = snapshot_dir::VARIABLE
            )
        }
        backup::Error::Snapshot(error) => error.help().into(),
        _ => message!("{status} says what is wrong", status = Command::tool("status")),
    };
    output.error(error.to_string(), Some(help))
}
