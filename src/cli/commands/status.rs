//! `status`: the health of clusters and their members.

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use futures::{StreamExt, stream};
use serde_json::{Value, json};

use crate::{
    cli::{
        arguments::{Global, Status as Arguments, StatusFormat as Format},
        exit::Exit,
        files::{recording, stacks},
        terminal::{output::Output, signal::Signals},
    },
    clients::kubernetes,
    engine::{
        handle::Handle,
        observe::{Planned, for_status},
        stack_file::StackFile,
    },
    output::render,
    plan::Intent,
    report::{
        metrics,
        status::{self, ClusterStatus, State},
    },
};

/// How many clusters are asked at once.
const AT_ONCE: usize = 10;

/// Shows the cluster of one file, once or until interrupted, or those of several.
pub async fn status(arguments: &Arguments, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let named = stacks::named(arguments.files.clone(), output)?;
    let files = stacks::files(&named, output)?;
    if arguments.format() == Format::Markdown {
        let what = "the status is printed as text, JSON, HTML or metrics, not as Markdown";
        return Err(output.error(what, Some("choose another `--format`")));
    }
    for (format, name) in [(Format::Html, "html"), (Format::Prometheus, "prometheus")] {
        if arguments.watch && arguments.format() == format {
            let what = format!("`--watch` cannot be combined with `--format {name}`");
            return Err(output.error(&what, Some("leave out `--watch`")));
        }
    }
    match files.as_slice() {
        [file] if files == named => status_of_one(file, arguments, global, output).await,
        _ if arguments.watch || arguments.against.against.is_some() => {
            let what =
                "--watch and --against are for a single stack, but you named several files or a folder";
            Err(output.error(what, Some("name only the file of that stack")))
        }
        _ => several(files, arguments, global, output).await,
    }
}

async fn status_of_one(
    file: &Path,
    arguments: &Arguments,
    global: &Global,
    output: &Output,
) -> Result<Exit, Exit> {
    let loaded = stacks::load(file, output)?;
    let target = stacks::target(&loaded, global);
    if let Some(path) = &arguments.against.against {
        let planned = recording::plan(&loaded, path, &Intent::default(), output).map_err(|_| Exit::Error)?;
        return show(&planned, arguments, &target, output);
    }
    let cluster = global.cluster_for(&loaded).await.map_err(|error| output.cluster_error(&error))?;
    let mut signals = Signals::listen();
    let redraws = arguments.watch && output.redraws && arguments.format() == Format::Text;
    let mut picture = String::new();
    let look = async {
        loop {
            let (planned, output) = (read(&loaded, &cluster).await, output.clone().resized());
            if redraws {
                picture = match planned {
                    Ok(planned) => {
                        render::status(&status_of(&planned, &target, &output), &target, output.answer)
                    }
                    Err(error) => output.error_text(&error.to_string(), error.help()) + "\n",
                };
                // An API server that hangs leaves the last picture on the screen.
                picture.push_str(&format!("{:<14}{}\n", "checked at", output.now().strftime("%H:%M:%S UTC")));
                output.draw(&picture);
            } else {
                let exit = match planned {
                    Ok(planned) => show(&planned, arguments, &target, &output)?,
                    // One failure is no reason to stop watching.
                    Err(error) => output.cluster_error(&error),
                };
                if !arguments.watch {
                    return Ok(exit);
                }
            }
            tokio::time::sleep(Duration::from_secs(2)).await;
        }
    };
    let ended = tokio::select! {
        ended = look => ended,
        signal = signals.next() => Ok(Exit::Signal(signal)),
    };
    if redraws {
        output.draw("");
        output.answer_on(&picture)?;
    }
    ended
}

async fn read(loaded: &StackFile, cluster: &Handle) -> Result<Planned, kubernetes::Error> {
    let mut planned = cluster.plan(loaded, &Intent::default()).await?;
    for_status(&cluster.reader(), &mut planned).await?;
    Ok(planned)
}

fn status_of(planned: &Planned, target: &str, output: &Output) -> ClusterStatus {
    let mut status = status::of(&planned.plan, &planned.desired, &planned.observed, output.now());
    status.attention.iter_mut().for_each(|note| *note = note.replace(" FILE", &format!(" {target}")));
    status
}

fn samples_of(planned: &Planned) -> Vec<metrics::Sample> {
    metrics::of_stack(&planned.desired, &planned.observed)
}

/// Asks all clusters, and shows a line for each.
async fn several(
    files: Vec<PathBuf>,
    arguments: &Arguments,
    global: &Global,
    output: &Output,
) -> Result<Exit, Exit> {
    let ask = async |file: PathBuf| {
        let planned = match stacks::load(&file, output) {
            Ok(loaded) => match global.cluster_for(&loaded).await {
                Ok(cluster) => {
                    read(&loaded, &cluster).await.map(|planned| (planned, stacks::target(&loaded, global)))
                }
                Err(error) => Err(error),
            }
            .map_err(|error| error.to_string()),
            Err(_) => Err("the file cannot be used; see above".to_owned()),
        };
        let samples = planned.iter().flat_map(|(planned, _)| samples_of(planned)).collect();
        (
            (
                file.display().to_string(),
                planned.map(|(planned, target)| status_of(&planned, &target, output)),
            ),
            samples,
        )
    };
    let (all, samples): (Vec<_>, Vec<Vec<metrics::Sample>>) =
        stream::iter(files).map(ask).buffered(AT_ONCE).unzip().await;
    let exits = all.iter().map(|(_, status)| match status {
        Ok(status) => exit(status, arguments),
        Err(_) => Exit::Error,
    });
    let exit = exits.fold(Exit::Success, Exit::worse);
    let rows = || -> Vec<(&str, Result<&ClusterStatus, String>)> {
        all.iter().map(|(file, status)| (file.as_str(), status.as_ref().map_err(Clone::clone))).collect()
    };
    let text = if arguments.format() == Format::Json {
        let value = |(file, status): &(String, Result<ClusterStatus, String>)| match status {
            Ok(status) => {
                let mut value = json!(status);
                value["file"] = json!(file);
                value
            }
            Err(reason) => json!({ "file": file, "state": State::Unknown, "unread": [reason] }),
        };
        format!("{:#}\n", json!(all.iter().map(value).collect::<Vec<Value>>()))
    } else if arguments.format() == Format::Html {
        render::clusters_html(&rows(), output.now())
    } else if arguments.format() == Format::Prometheus {
        for (file, reason) in all.iter().filter_map(|(file, status)| Some((file, status.as_ref().err()?))) {
            output.error(&format!("{file}: {reason}"), None);
        }
        render::prometheus(&samples.concat())
    } else {
        render::statuses(&rows(), output.answer)
    };
    output.answer_on(&text).map(|()| exit)
}

/// An error if nothing is known about the members.
fn exit(status: &ClusterStatus, arguments: &Arguments) -> Exit {
    match status.state {
        State::Unknown => Exit::Error,
        _ if arguments.detailed_exitcode && status.needs_attention() => Exit::Changes,
        _ => Exit::Success,
    }
}

/// Prints the status.
fn show(planned: &Planned, arguments: &Arguments, target: &str, output: &Output) -> Result<Exit, Exit> {
    let status = status_of(planned, target, output);
    let text = if arguments.format() == Format::Html {
        render::clusters_html(&[(target, Ok(&status))], output.now())
    } else if arguments.format() == Format::Prometheus {
        render::prometheus(&samples_of(planned))
    } else if arguments.format() == Format::Json {
        let value = json!(status);
        if arguments.watch { format!("{value}\n") } else { format!("{value:#}\n") }
    } else {
        let between = if arguments.watch { "\n" } else { "" };
        format!("{}{between}", render::status(&status, target, output.answer))
    };
    output.answer_on(&text).map(|()| exit(&status, arguments))
}
