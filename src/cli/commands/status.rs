//! The `status` command, which reports the health of etcd clusters and their members.

use std::{path::Path, time::Duration};

use jiff::Timestamp;
use serde_json::{Value, json};

use crate::{
    cli::{
        arguments::{Global, Status as Arguments, StatusFormat as Format},
        exit::Exit,
        files::{
            applied,
            directories::{self, Found, Kind},
            recording, stacks,
        },
        fleet::{
            self, Entry,
            contexts::{self, Look},
        },
        terminal::{commands, output::Output, signal::Signals},
    },
    clients::kubernetes,
    engine::{
        handle::Handle,
        observe::{Planned, StoreCheck, read_for_status},
        stack_file::StackFile,
    },
    output::render,
    plan::{Caller, Intent},
    report::{
        metrics,
        status::{self, ClusterStatus, State},
    },
    stack::Stack,
    value::message::{Message, message},
};

/// The number of stacks that are read concurrently in each kubeconfig context.
pub const AT_ONCE: u16 = 10;

/// Prints the detailed status of one stack, repeatedly with `--watch`, or a summary of several stacks.
pub async fn status(arguments: &Arguments, global: &Global, output: &Output) -> Result<Exit, Exit> {
    if arguments.format() == Format::Markdown {
        let what = "the status is printed as text, JSON, HTML or metrics, not as Markdown";
        return Err(output.error(what, Some(message!("choose another `--format`"))));
    }
    for (format, name) in [(Format::Html, "html"), (Format::Prometheus, "prometheus")] {
        if arguments.watch && arguments.format() == format {
            let what = format!("`--watch` cannot be combined with `--format {name}`");
            return Err(output.error(what, Some(message!("leave out `--watch`"))));
        }
    }
    let needs_single_stack = arguments.watch || arguments.against.against.is_some();
    match (&global.namespace, arguments.files.as_slice()) {
        (namespace, _)
            if arguments.all_namespaces
                || namespace.is_some() && arguments.files.is_empty() && !needs_single_stack =>
        {
            let scope = if arguments.all_namespaces { None } else { namespace.as_deref() };
            let entries = fleet::running::load_all(scope, global, output).await?;
            if let Some(namespace) = namespace {
                applied::print_helm_failures(namespace, None, global, output).await;
            }
            // The empty namespace is a placeholder. Any value makes the suggested commands use each stack's own
            // namespace.
            let global = Global { namespace: Some(String::new()), ..global.clone() };
            return report_several_stacks(&entries, arguments, &global, output).await;
        }
        (Some(namespace), names) => {
            let loaded = applied::require_stack(names, namespace, global, output).await;
            let name = names.first().and_then(|name| name.to_str());
            applied::print_helm_failures(namespace, name, global, output).await;
            let loaded = loaded?;
            output.set_target(commands::target(&loaded, global));
            return report_single_stack(loaded, arguments, global, output).await;
        }
        (None, _) => {}
    }
    let named = stacks::paths_or_default(arguments.files.clone(), output)?;
    let files = directories::collect_files(&named, Kind::Stacks, arguments.depth, output)?;
    match directories::single_named_file(&files, &named) {
        Some(Found { path, .. }) => {
            let loaded = applied::load(path, global, output).await;
            let loaded = loaded.inspect_err(|_| {
                print_unreadable_metric(&path.display().to_string(), None, arguments, output)
            })?;
            report_single_stack(loaded, arguments, global, output).await
        }
        _ if needs_single_stack => {
            let what =
                "--watch and --against are for a single stack, but you named several files or a folder";
            Err(output.error(what, Some(message!("pass a single stack file"))))
        }
        _ => {
            let entries = fleet::open_in_selected_contexts(files, global, output)?;
            let others = async {
                if named.iter().any(|path| path.is_dir()) && arguments.format() == Format::Text {
                    fleet::running::print_stacks_without_files(&entries, global, output).await;
                }
            };
            futures::join!(report_several_stacks(&entries, arguments, global, output), others).0
        }
    }
}

async fn report_single_stack(
    loaded: StackFile,
    arguments: &Arguments,
    global: &Global,
    output: &Output,
) -> Result<Exit, Exit> {
    let failed = |error: &kubernetes::Error| {
        print_unreadable_metric(&loaded.file, Some(&loaded.checked.stack), arguments, output);
        output.report_cluster_error(error)
    };
    let target = commands::target(&loaded, global);
    if let Some(path) = &arguments.against.against {
        let planned =
            recording::plan(&loaded, Path::new(""), path, &Intent::default(), Caller::default(), output)
                .map_err(|_| Exit::Error)?;
        return print_status(&loaded, &planned, arguments, global, output);
    }
    let cluster = global.cluster_for(&loaded).await.map_err(|error| failed(&error))?;
    let mut signals = Signals::listen();
    let redraws = arguments.watch && output.redraws && arguments.format() == Format::Text;
    let store = if arguments.watch { StoreCheck::Skip } else { StoreCheck::List };
    let mut screen = String::new();
    let look = async {
        loop {
            let planned = plan_for_status(&loaded, &cluster, store).await;
            let output = output.clone().resized();
            if redraws {
                screen = match planned {
                    Ok(planned) => render::status(
                        &status_of(&loaded, &planned, global, output.now()),
                        &target,
                        requested_metrics(global),
                        output.stdout_style,
                    ),
                    Err(error) => output.error_text(error.message(), error.help()) + "\n",
                };
                // Show the time, because a hanging API server leaves stale output on the screen.
                screen.push_str(&format!("{:<14}{}\n", "checked at", output.now().strftime("%H:%M:%S UTC")));
                output.draw(&screen);
            } else {
                let exit = match planned {
                    Ok(planned) => print_status(&loaded, &planned, arguments, global, &output)?,
                    // With `--watch`, report the error and continue.
                    Err(error) => failed(&error),
                };
                if !arguments.watch {
                    return Ok(exit);
                }
            }
            tokio::time::sleep(Duration::from_secs(2)).await;
        }
    };
    let result = tokio::select! {
        result = look => result,
        signal = signals.next() => Ok(Exit::Signal(signal)),
    };
    if redraws {
        output.draw("");
        output.print_partial_result(&screen)?;
    }
    result
}

/// Plans the stack and fetches the additional data that `status` needs.
pub async fn plan_for_status(
    loaded: &StackFile,
    cluster: &Handle,
    store: StoreCheck,
) -> Result<Planned, kubernetes::Error> {
    let mut planned = cluster.preview(loaded, &Intent::default(), &Caller::default()).await?;
    read_for_status(&cluster.reader(), &mut planned, store).await?;
    Ok(planned)
}

fn requested_metrics(global: &Global) -> render::Metrics {
    if global.verbose > 0 { render::Metrics::Shown } else { render::Metrics::Hidden }
}

/// Builds the status, and fills in its suggested commands so that they can be run as printed.
pub fn status_of(loaded: &StackFile, planned: &Planned, global: &Global, now: Timestamp) -> ClusterStatus {
    let mut status = status::of(&planned.plan, &planned.desired, &planned.observed, now);
    commands::for_stack(loaded, global).complete_in_status(&mut status, planned.found(now));
    status
}

fn metric_samples(planned: &Planned, now: Timestamp) -> Vec<metrics::Sample> {
    metrics::of_stack(&planned.desired, &planned.observed, now)
}

/// A stack's status and metrics, or an error message.
type StatusResult = Result<(ClusterStatus, Vec<metrics::Sample>), Message>;

/// Reads the status and metrics of one stack in a fleet.
pub async fn read_entry_status(entry: &Entry, look: &Look<'_>, global: &Global) -> StatusResult {
    let loaded = entry.loaded.as_ref().map_err(|_| "the file cannot be used; see above")?;
    let cluster = look.cluster_for(loaded).await.map_err(|error| error.message())?;
    let planned =
        plan_for_status(loaded, &cluster, StoreCheck::List).await.map_err(|error| error.message())?;
    Ok((status_of(loaded, &planned, global, cluster.now()), metric_samples(&planned, cluster.now())))
}

/// Reads and prints the status of several stacks, and returns the worst exit code.
async fn report_several_stacks(
    entries: &[Entry],
    arguments: &Arguments,
    global: &Global,
    output: &Output,
) -> Result<Exit, Exit> {
    let fetched = contexts::run_per_context(entries, AT_ONCE, global, async |entry, look| {
        read_entry_status(entry, look, global).await
    })
    .await;
    let all: Vec<(String, &Entry, StatusResult)> =
        entries.iter().zip(fetched).map(|(entry, fetched)| (entry.found.name(), entry, fetched)).collect();
    let exits = all.iter().map(|(.., fetched)| match fetched {
        Ok((status, _)) => exit_code(status, arguments),
        Err(_) => Exit::Error,
    });
    let exit = exits.fold(Exit::Success, Exit::worse);
    let rows = all.iter().map(|(file, entry, fetched)| {
        (file.as_str(), fetched.as_ref().map(|(status, _)| status).map_err(Clone::clone), entry.context())
    });
    let text = match arguments.format() {
        Format::Json => {
            let values = rows.map(|(file, status, context)| {
                let unknown = |reason| json!({ "state": State::Unknown, "unread": [reason] });
                let mut value = status.map_or_else(unknown, |status| json!(status));
                value["file"] = json!(file);
                value["context"] = json!(context);
                value
            });
            format!("{:#}\n", Value::from_iter(values))
        }
        Format::Html => {
            let targets = entries.iter().map(|entry| entry.target(global));
            let rows =
                rows.zip(targets).map(|((file, status, context), target)| (file, status, context, target));
            render::clusters_html(&Vec::from_iter(rows), output.now())
        }
        Format::Prometheus => {
            let mut samples = Vec::new();
            for (file, entry, fetched) in &all {
                if let Err(reason) = fetched {
                    output.error(message!("{file}: {reason}", file, reason), None);
                }
                let fetched = fetched.as_ref().ok().map(|(status, samples)| (status, samples.as_slice()));
                samples.extend(metrics::stack_file_samples(file, entry.stack(), fetched));
            }
            render::prometheus(&samples)
        }
        Format::Text | Format::Markdown => render::statuses(
            &Vec::from_iter(rows.map(|(file, status, _)| (file, status))),
            output.stdout_style,
        ),
    };
    output.print_partial_result(&text).map(|()| exit)
}

/// With `--format prometheus`, prints the metric that marks a stack as unreadable.
fn print_unreadable_metric(file: &str, stack: Option<&Stack>, arguments: &Arguments, output: &Output) {
    if arguments.format() == Format::Prometheus {
        output.print_result(&render::prometheus(&metrics::stack_file_samples(file, stack, None)));
    }
}

/// Returns the exit code for a status. An unknown cluster state is always an error. Other problems only count with
/// `--detailed-exitcode`.
fn exit_code(status: &ClusterStatus, arguments: &Arguments) -> Exit {
    match status.state {
        State::Unknown => Exit::Error,
        _ if arguments.detailed_exitcode && status.needs_attention() => Exit::Changes,
        _ => Exit::Success,
    }
}

/// Prints one stack's status in the requested format.
fn print_status(
    loaded: &StackFile,
    planned: &Planned,
    arguments: &Arguments,
    global: &Global,
    output: &Output,
) -> Result<Exit, Exit> {
    let stack = &loaded.checked.stack;
    let context = loaded.checked.stack.context.as_deref();
    let status = status_of(loaded, planned, global, output.now());
    let target = &commands::target(loaded, global);
    let text = if arguments.format() == Format::Html {
        let words = target.stack.iter().chain(&target.connection).map(|word| render::quoted(word));
        let name = Vec::from_iter(words).join(" ");
        render::clusters_html(&[(&name, Ok(&status), context, target.clone())], output.now())
    } else if arguments.format() == Format::Prometheus {
        render::prometheus(&metrics::stack_file_samples(
            &loaded.file,
            Some(stack),
            Some((&status, &metric_samples(planned, output.now()))),
        ))
    } else if arguments.format() == Format::Json {
        let mut value = json!(status);
        value["context"] = json!(context);
        if arguments.watch { format!("{value}\n") } else { format!("{value:#}\n") }
    } else {
        let separator = if arguments.watch { "\n" } else { "" };
        format!(
            "{}{separator}",
            render::status(&status, target, requested_metrics(global), output.stdout_style)
        )
    };
    output.print_partial_result(&text).map(|()| exit_code(&status, arguments))
}
