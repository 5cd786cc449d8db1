//! Plans several stacks and prints a summary.

use std::{fs, path::PathBuf};

use serde_json::{Value, json};

use super::asked::{Asked, Failed, PlanOfFile, no_plan};
use crate::{
    cli::{
        arguments::{Applies, Format, Global, Plan as Arguments},
        document,
        exit::Exit,
        files::folders::Found,
        fleet::{self, Entry, Refusal, changed::Changes, clashes, contexts},
        terminal::output::Output,
    },
    output::{
        plan_file::Saved,
        render::{self, Style},
    },
    plan::Plan,
};

/// The planning result for each stack file.
type Plans<'e> = Vec<(&'e Entry, Result<PlanOfFile<'e>, Failed>)>;

/// Plans the files that the flags select.
pub async fn many(
    files: Vec<Found>,
    named: &[PathBuf],
    arguments: &Arguments,
    asked: &Asked<'_>,
    output: &Output,
) -> Result<Exit, Exit> {
    if let Some(out) = &asked.out {
        out.is_good(&Vec::from_iter(&files), output)?;
    }
    let names: Vec<String> = files.iter().map(Found::name).collect();
    let mut entries = fleet::open(files, output);
    if let Err(refusal) = select(&mut entries, named, arguments, asked, output) {
        return Err(not_asked(&refusal, &names, asked.format, output));
    }
    entries.sort_by_cached_key(|entry| entry.found.name());
    let made =
        each(&entries, asked, output).await.map_err(|why| not_asked(&why, &names, asked.format, output))?;
    let exit = made.iter().map(|(_, made)| asked.ended(made)).fold(Exit::Success, Exit::worse);
    for (entry, made) in &made {
        asked.save(&entry.found, made, output)?;
    }
    let printed = match asked.format {
        Format::Json => print_json(&made, asked, output),
        Format::Text => output.answer_on(&as_text(&made, asked, output.answer)),
        Format::Markdown | Format::Html => {
            let plans: Vec<Saved> =
                made.into_iter().map(|(entry, made)| asked.for_a_page(&entry.found, &made)).collect();
            output.answer_on(&match asked.format {
                Format::Html => render::plans_html(&plans, output.now()),
                _ => document::markdown(&plans),
            })
        }
    };
    Ok(exit.worse(printed.err().unwrap_or(Exit::Success)))
}

/// Filters `entries` by `--context` and `--changed-since`. Conflicts between stacks are checked first, so that the
/// check includes the skipped stacks.
fn select(
    entries: &mut Vec<Entry>,
    named: &[PathBuf],
    arguments: &Arguments,
    Asked { global, out, .. }: &Asked<'_>,
    output: &Output,
) -> Result<(), Refusal> {
    clashes::any(&*entries)?;
    if arguments.against.against.is_none() {
        contexts::check(entries, global, output)?;
    }
    let Some(other) = &arguments.changed_since else { return contexts::select(entries, global, output) };
    let changes = Changes::since(other, named)?;
    changes.warn_of_deleted(entries, arguments.depth, output);
    contexts::select(entries, global, output)?;
    let skipped: Vec<Entry> = entries.extract_if(.., |entry| !changes.include(entry)).collect();
    output.say(&format!("Skipped {} without changes since {other}.", render::count(skipped.len(), "stack")));
    // Delete the old plans of skipped stacks, which would otherwise be posted or applied along with the new plans.
    for earlier in
        skipped.iter().filter_map(|entry| Some(out.as_ref()?.of(&entry.found))).filter(|file| file.exists())
    {
        fs::remove_file(&earlier).map_err(|error| Refusal {
            what: format!("cannot remove the earlier plan `{}`: {error}", earlier.display()),
            help: "save the plans to an empty folder",
        })?;
    }
    Ok(())
}

async fn each<'e>(
    entries: impl IntoIterator<Item = &'e Entry>,
    asked: &Asked<'_>,
    output: &Output,
) -> Result<Plans<'e>, Refusal> {
    let made = contexts::each(entries, asked.parallelism, asked.global, async |entry, look| {
        (entry, asked.plan(entry, look, output).await)
    });
    let made = made.await;
    let failed = made.iter().filter_map(|(entry, made)| match made {
        Err(Failed::Cluster(error)) => Some((*entry, error)),
        _ => None,
    });
    contexts::report(failed, output);
    // Skip the check for a shared journal, because one recording may stand in for several clusters.
    if asked.against.is_some() {
        return Ok(made);
    }
    let planned: Vec<_> =
        made.iter().flat_map(|(_, made)| made).map(|made| (made.loaded, &made.plan)).collect();
    clashes::same_journal(&planned).map_or(Ok(made), Err)
}

/// Plans several stacks that are to be applied together, and shows the plans.
pub async fn plan_together<'e>(
    entries: impl IntoIterator<Item = &'e Entry>,
    arguments: &Applies,
    global: &Global,
    output: &Output,
) -> Result<Vec<Result<PlanOfFile<'e>, Failed>>, Exit> {
    let asked = Asked::of(&arguments.intents, arguments.parallelism, global);
    let made = each(entries, &asked, output).await.map_err(|why| why.print(output))?;
    if arguments.how.json {
        // Stdout is reserved for JSON, and each child process emits its own plan there.
        output.say(&as_text(&made, &asked, output.progress));
    } else {
        output.answer_on(&as_text(&made, &asked, output.answer))?;
    }
    Ok(made.into_iter().map(|(_, made)| made).collect())
}

fn not_asked(refusal: &Refusal, files: &[String], format: Format, output: &Output) -> Exit {
    let exit = refusal.print(output);
    if format == Format::Json {
        let without = |file: &String| render::json_without_plan(file, &[no_plan(&refusal.what)]);
        output.answer(&format!("{:#}\n", json!(files.iter().map(without).collect::<Vec<Value>>())));
    }
    exit
}

/// Prints a JSON array one plan at a time. Building the whole array would take several times as much memory.
fn print_json(made: &Plans<'_>, asked: &Asked<'_>, output: &Output) -> Result<(), Exit> {
    for (index, (entry, made)) in made.iter().enumerate() {
        let plan = format!("{:#}", asked.json(&entry.found, made)).replace('\n', "\n  ");
        output.answer_on(&format!("{}\n  {plan}", if index == 0 { '[' } else { ',' }))?;
    }
    output.answer_on(if made.is_empty() { "[]\n" } else { "\n]\n" })
}

fn as_text(made: &Plans<'_>, asked: &Asked<'_>, style: Style) -> String {
    let plans = made.iter().filter_map(|(entry, made)| Some((&entry.found, made.as_ref().ok()?)));
    let mut text: String =
        plans.map(|(file, made)| format!("{}\n", asked.shown(file, made, style))).collect();
    let files: Vec<String> = made.iter().map(|(entry, _)| entry.found.name()).collect();
    let plans = made.iter().map(|(_, made)| made.as_ref().map(|made| &made.plan).map_err(Failed::reason));
    let rows: Vec<(&str, Result<&Plan, String>)> = files.iter().map(String::as_str).zip(plans).collect();
    text.push_str(&render::summary(&rows, &asked.allowances, style));
    text
}
