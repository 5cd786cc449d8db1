//! Implements `plan --drift`, which shows what others have changed since the last apply.

use serde_json::{Value, json};

use crate::{
    cli::{
        arguments::{Format, Global, Plan as Arguments},
        connection::machine_time,
        exit::Exit,
        fleet::{
            Entry,
            contexts::{self, Look},
        },
        terminal::output::Output,
    },
    clients::kubernetes,
    engine::observe::gather_with_kept_defaults,
    output::render,
    plan::{self, Drift, Intent},
    report::{LastApply, last_apply},
    stack::parse_stored,
    value::message::{Message, message},
};

/// Prints the drift of each stack. With `as_list`, the JSON output is an array even for a single stack.
pub async fn drift(
    entries: Vec<Entry>,
    as_list: bool,
    arguments: &Arguments,
    global: &Global,
    output: &Output,
) -> Result<Exit, Exit> {
    let all = contexts::run_per_context(&entries, arguments.parallelism, global, async |entry, look| {
        detect_drift(entry, look, output).await
    })
    .await;
    let failed = entries.iter().zip(&all).filter_map(|(entry, found)| Some((entry, found.as_ref().err()?)));
    contexts::report_errors(failed, global, output);
    let found = entries.iter().zip(all).map(|(entry, found)| {
        found.unwrap_or_else(|error| {
            let help = error.help().map(|help| help.with_target(&entry.target(global)));
            DriftOutcome::Unknown(error_diagnostics(&error.message(), help))
        })
    });
    let mut all: Vec<(String, DriftOutcome)> =
        entries.iter().map(|entry| entry.found.name()).zip(found).collect();
    all.sort_by(|a, b| a.0.cmp(&b.0));
    let exit = all.iter().map(|(_, found)| exit_code(found)).fold(Exit::Success, Exit::worse);
    let text = if arguments.printed.format() == Format::Json {
        let mut values: Vec<Value> = all.iter().map(outcome_to_json).collect();
        let value = if as_list { json!(values) } else { values.pop().unwrap_or_default() };
        format!("{value:#}\n")
    } else {
        let shown = all.iter().filter_map(|(_, found)| match found {
            DriftOutcome::Compared(found) => Some(found),
            DriftOutcome::Unknown(_) => None,
        });
        shown
            .map(|found| render::drift(&found.stack, &found.since, &found.drift, output.stdout_style))
            .collect()
    };
    Ok(exit.worse(output.print_result(&text)))
}

enum DriftOutcome {
    Compared(Box<StackDrift>),
    /// The drift could not be determined. Holds the JSON diagnostics.
    Unknown(Vec<Value>),
}

struct StackDrift {
    stack: String,
    since: LastApply,
    drift: Drift,
}

/// Compares one stack with its last apply.
///
/// If the stack file or the journal is unusable, the error is printed and the result holds its JSON diagnostics.
/// Kubernetes errors are left for the caller to report.
async fn detect_drift(
    entry: &Entry,
    look: &Look<'_>,
    output: &Output,
) -> Result<DriftOutcome, kubernetes::Error> {
    let loaded = match &entry.loaded {
        Ok(loaded) => loaded,
        Err(findings) => return Ok(DriftOutcome::Unknown(findings.clone())),
    };
    let report_unknown = |reason: &str, help: Message| {
        output.error(format!("{}: {reason}", loaded.file), Some(help.clone()));
        Ok(DriftOutcome::Unknown(error_diagnostics(&reason.into(), Some(help))))
    };
    let reader = look.cluster_for(loaded).await?.reader();
    // This result is shared by all stacks in a context, so an unreachable API server only times out once.
    reader.target().await?;
    let since = match last_apply(&reader.journal(&loaded.names()).await?) {
        Ok(since) => since,
        Err((reason, help)) => return report_unknown(&reason, help.into()),
    };
    if since.destroyed {
        let found = StackDrift { stack: loaded.names().stack, since, drift: Drift::default() };
        return Ok(DriftOutcome::Compared(Box::new(found)));
    }
    let applied = match parse_stored(&loaded.file, &since.stack) {
        Ok(checked) => checked.stack,
        Err(findings) => {
            let reason = format!(
                "the last applied stack file is not valid for this version of etcdctl-stack: {findings}"
            );
            return report_unknown(
                &reason,
                message!("run `plan` to compare the cluster with the current stack file instead"),
            );
        }
    };
    // The operations of an unfinished run do not matter here.
    let intent = Intent { abandon: true, ..Intent::default() };
    let gathered = gather_with_kept_defaults(&reader, &applied, &intent, machine_time).await?;
    let now = reader.to_server_time(machine_time());
    let drift = Drift {
        renewals: plan::due_renewals(&gathered.desired, &gathered.observed.live, now),
        ..plan::drift(&gathered.desired, &gathered.observed, since.finished_at)
    };
    Ok(DriftOutcome::Compared(Box::new(StackDrift { stack: loaded.names().stack, since, drift })))
}

fn error_diagnostics(reason: &Message, help: Option<Message>) -> Vec<Value> {
    vec![json!({ "severity": "error", "code": "plan::no_drift", "summary": reason, "detail": help })]
}

fn exit_code(found: &DriftOutcome) -> Exit {
    match found {
        DriftOutcome::Compared(found) if !found.drift.failed_reads.is_empty() => Exit::Error,
        DriftOutcome::Compared(found) if found.drift.is_none() => Exit::Success,
        DriftOutcome::Compared(_) => Exit::Changes,
        DriftOutcome::Unknown(_) => Exit::Error,
    }
}

fn outcome_to_json((file, found): &(String, DriftOutcome)) -> Value {
    match found {
        DriftOutcome::Compared(found) => render::drift_json(file, &found.stack, &found.since, &found.drift),
        DriftOutcome::Unknown(findings) => render::json_without_drift(file, findings),
    }
}
