//! Plans several stacks and prints a summary.

use std::{fs, path::PathBuf};

use serde_json::{Value, json};

use super::one_file::{PlanError, PlanOfFile, PlanOptions, no_plan_diagnostic};
use crate::{
    cli::{
        arguments::{Applies, Format, Global, Plan as Arguments},
        document,
        exit::Exit,
        files::{destination, directories::Found},
        fleet::{self, Entry, Refusal, changed::Changes, clashes, contexts},
        terminal::output::Output,
    },
    output::{
        plan_file::PlanFile,
        render::{self, SharedWarnings, Style},
    },
    plan::Plan,
    value::message::Message,
};

/// The planning result for each stack file.
type Plans<'e> = Vec<(&'e Entry, Result<PlanOfFile<'e>, PlanError>)>;

/// Plans the files that the flags select.
pub async fn plan_many(
    files: Vec<Found>,
    named: &[PathBuf],
    arguments: &Arguments,
    options: &PlanOptions<'_>,
    output: &Output,
) -> Result<Exit, Exit> {
    if let Some(out) = &options.out {
        out.prepare_dirs(&files, output)?;
    }
    let names: Vec<String> = files.iter().map(Found::name).collect();
    let mut entries = fleet::open(files, output);
    if let Err(refusal) = check_and_filter_entries(&mut entries, named, arguments, options, output) {
        return Err(report_refusal(&refusal, &names, options.format, output));
    }
    entries.sort_by_cached_key(|entry| entry.found.name());
    let planned = plan_each(&entries, options, output)
        .await
        .map_err(|why| report_refusal(&why, &names, options.format, output))?;
    let exit = planned.iter().map(|(_, planned)| options.exit_code(planned)).fold(Exit::Success, Exit::worse);
    for (entry, planned) in &planned {
        options.save(&entry.found, planned, output)?;
    }
    let printed = match options.format {
        Format::Json => print_json(&planned, options, output),
        Format::Text => output.print_partial_result(&format_plans(&planned, options, output.stdout_style)),
        Format::Markdown | Format::Html => {
            let plans: Vec<PlanFile> = planned
                .into_iter()
                .map(|(entry, planned)| options.for_document(&entry.found, &planned))
                .collect();
            output.print_partial_result(&match options.format {
                Format::Html => render::plans_html(&plans, output.now()),
                _ => document::markdown(&plans),
            })
        }
    };
    Ok(exit.worse(printed.err().unwrap_or(Exit::Success)))
}

/// Filters `entries` by `--context` and `--changed-since`. Conflicts between stacks are checked first, so that the
/// check includes the skipped stacks.
fn check_and_filter_entries(
    entries: &mut Vec<Entry>,
    named: &[PathBuf],
    arguments: &Arguments,
    PlanOptions { global, out, .. }: &PlanOptions<'_>,
    output: &Output,
) -> Result<(), Refusal> {
    clashes::require_no_clashes(&*entries)?;
    if arguments.against.against.is_none() {
        contexts::require_unambiguous(entries, global, output)?;
    }
    let Some(other) = &arguments.changed_since else {
        return contexts::retain_selected(entries, global, output);
    };
    let changes = Changes::since(other, named)?;
    changes.warn_of_deleted(entries, arguments.depth, output);
    contexts::retain_selected(entries, global, output)?;
    let skipped: Vec<Entry> = entries.extract_if(.., |entry| !changes.affects(entry)).collect();
    output.say(format!("Skipped {} without changes since {other}.", render::count(skipped.len(), "stack")));
    // Delete the old saved plans of skipped stacks. Those plans would otherwise be posted or applied along with the new
    // plans.
    for earlier in skipped
        .iter()
        .filter_map(|entry| Some(out.as_ref()?.path_for(&entry.found)))
        .filter(|file| file.exists())
    {
        fs::remove_file(&earlier).map_err(|error| Refusal {
            what: format!("cannot remove the earlier plan `{}`: {error}", earlier.display()),
            help: "save the plans to an empty folder",
        })?;
    }
    Ok(())
}

async fn plan_each<'e>(
    entries: impl IntoIterator<Item = &'e Entry>,
    options: &PlanOptions<'_>,
    output: &Output,
) -> Result<Plans<'e>, Refusal> {
    let planned =
        contexts::run_per_context(entries, options.parallelism, options.global, async |entry, look| {
            (entry, options.plan(entry, look, output).await)
        });
    let planned = planned.await;
    let failed = planned.iter().filter_map(|(entry, planned)| match planned {
        Err(PlanError::Cluster(error)) => Some((*entry, error)),
        _ => None,
    });
    contexts::report_errors(failed, options.global, output);
    // Do not check whether two stacks share a journal, because one recording can stand in for several clusters.
    if options.against.is_some() {
        return Ok(planned);
    }
    let plans: Vec<_> = planned
        .iter()
        .flat_map(|(_, planned)| planned)
        .map(|planned| (planned.loaded, planned.outline()))
        .collect();
    clashes::find_duplicate_across_contexts(&plans).map_or(Ok(planned), Err)
}

/// Plans several stacks that are to be applied together, and shows the plans.
pub async fn plan_together<'e>(
    entries: impl IntoIterator<Item = &'e Entry>,
    arguments: &Applies,
    global: &Global,
    output: &Output,
) -> Result<Vec<Result<PlanOfFile<'e>, PlanError>>, Exit> {
    let options = PlanOptions {
        destination: destination::for_preview(
            arguments.how.snapshot_dir.as_deref(),
            arguments.how.strict_snapshot,
        ),
        ..PlanOptions::for_live_cluster(&arguments.intents, arguments.parallelism, global)
    };
    let planned = plan_each(entries, &options, output).await.map_err(|why| why.print(output))?;
    if arguments.how.json {
        // Stdout is reserved for JSON, and each child process emits its own plan there.
        output.say_rendered(&format_plans(&planned, &options, output.progress));
    } else {
        output.print_partial_result(&format_plans(&planned, &options, output.stdout_style))?;
    }
    Ok(planned.into_iter().map(|(_, planned)| planned).collect())
}

fn report_refusal(refusal: &Refusal, files: &[String], format: Format, output: &Output) -> Exit {
    let exit = refusal.print(output);
    if format == Format::Json {
        let without = |file: &String| render::json_without_plan(file, &[no_plan_diagnostic(&refusal.what)]);
        output.print_result(&format!("{:#}\n", json!(files.iter().map(without).collect::<Vec<Value>>())));
    }
    exit
}

/// Prints a JSON array one plan at a time. Building the whole array would take several times as much memory.
fn print_json(planned: &Plans<'_>, options: &PlanOptions<'_>, output: &Output) -> Result<(), Exit> {
    for (index, (entry, planned)) in planned.iter().enumerate() {
        let plan = format!("{:#}", options.json(&entry.found, planned)).replace('\n', "\n  ");
        output.print_partial_result(&format!("{}\n  {plan}", if index == 0 { '[' } else { ',' }))?;
    }
    output.print_partial_result(if planned.is_empty() { "[]\n" } else { "\n]\n" })
}

/// Renders the plans, the warnings that they share, and the summary.
fn format_plans(planned: &Plans<'_>, options: &PlanOptions<'_>, style: Style) -> String {
    let plans: Vec<(&Found, &PlanOfFile<'_>)> =
        planned.iter().filter_map(|(entry, planned)| Some((&entry.found, planned.as_ref().ok()?))).collect();
    let shared = SharedWarnings::find(plans.iter().map(|(_, planned)| planned.outline().warnings.as_slice()));
    let mut text = String::new();
    for ((file, planned), left_out) in plans.iter().zip(SharedWarnings::by_plan(&shared, plans.len())) {
        text += &options.render_text(file, planned, &left_out, style);
        text.push('\n');
    }
    let files: Vec<String> = plans.iter().map(|(file, _)| file.name()).collect();
    text += &render::shared_warnings(&shared, &Vec::from_iter(files.iter().map(String::as_str)), style);
    text + &format_summary(planned, options, style)
}

fn format_summary(planned: &Plans<'_>, options: &PlanOptions<'_>, style: Style) -> String {
    let files: Vec<String> = planned.iter().map(|(entry, _)| entry.found.name()).collect();
    let plans = planned
        .iter()
        .map(|(_, planned)| planned.as_ref().map(|planned| planned.outline()).map_err(PlanError::reason));
    let rows: Vec<(&str, Result<&Plan, Message>)> = files.iter().map(String::as_str).zip(plans).collect();
    render::summary(&rows, &options.allowances, style)
}
