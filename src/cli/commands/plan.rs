//! `plan`: one file, or many in parallel with a summary.

use crate::{
    cli::{
        arguments::{Format, Global, Plan as Arguments},
        document,
        exit::Exit,
        files::{
            folders::{self, Found, Kind},
            plan_file::Out,
            stacks,
        },
        fleet::{self, contexts::Look},
        terminal::{commands::Commands, consent, output::Output},
    },
    output::render,
    plan::Plan,
    report::{Allowances, Unfinished},
};

mod asked;
mod several;

pub use asked::PlanOfFile;
use asked::{Asked, Failed};
pub use several::plan_together;

/// Makes a plan for each file.
pub async fn plan(arguments: &Arguments, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let named = stacks::named(arguments.files.clone(), output)?;
    let kind = if arguments.changed_since.is_some() { Kind::Remaining } else { Kind::Stacks };
    let files = folders::files(&named, kind, arguments.depth, output)?;
    let only = folders::only(&files, &named).cloned();
    if arguments.drift && matches!(arguments.printed.format(), Format::Markdown | Format::Html) {
        return Err(output.error("`--drift` is only printed as text or JSON", Some("leave out `--format`")));
    }
    if arguments.drift {
        return super::drift::drift(files, only.is_none(), arguments, global, output).await;
    }
    let intents = arguments.end.of(&arguments.intents);
    let out = if only.is_some() { Out::File } else { Out::Folder };
    let asked = Asked {
        against: arguments.against.against.as_deref(),
        format: arguments.printed.format(),
        detailed: arguments.detailed_exitcode,
        out: arguments.out.clone().map(out),
        hints: !crate::cli::automated(),
        ..Asked::of(&intents, arguments.parallelism, global)
    };
    match (only, intents.single_stack_flag()) {
        (Some(_), _) if arguments.changed_since.is_some() => {
            let what = "--changed-since chooses among several stacks, but you named a single file";
            Err(output.error(what, Some("name its folder, or leave out --changed-since")))
        }
        (Some(file), _) => single(file, &asked, output).await,
        (None, Some(flag)) => {
            let what = format!("{flag} is for a single stack, but you named several files or a folder");
            Err(output.error(&what, Some("name only the file of that stack")))
        }
        (None, None) => several::many(files, &named, arguments, &asked, output).await,
    }
}

async fn single(file: Found, asked: &Asked<'_>, output: &Output) -> Result<Exit, Exit> {
    let entry = &fleet::open(vec![file], output).remove(0);
    entry.loaded.iter().for_each(|loaded| output.is_about(Commands::of(loaded, asked.global)));
    let made = asked.plan(entry, &Look::new(asked.global), output).await;
    if let Err(Failed::Cluster(error)) = &made {
        output.cluster_error(error);
    }
    let file = &entry.found;
    asked.save(file, &made, output)?;
    let text = match (asked.format, &made) {
        (Format::Json, _) => format!("{:#}\n", asked.json(file, &made)),
        (Format::Markdown, _) => document::markdown(&[asked.for_a_page(file, &made)]),
        (Format::Html, _) => render::plans_html(&[asked.for_a_page(file, &made)], output.now()),
        (Format::Text, Ok(made)) => asked.shown(file, made, output.answer),
        (Format::Text, Err(_)) => String::new(),
    };
    let printed = output.answer(&text);
    let exit = asked.ended(&made);
    let PlanOfFile { loaded, plan, unfinished, .. } = made.map_err(|_| Exit::Error)?;
    let refuse = |what: &str, help: Option<&str>| output.error(what, help);
    consent::check_named_deletions(&asked.allowances, &plan, &loaded.names(), unfinished.as_ref(), refuse)?;
    Ok(exit.worse(printed))
}

/// Whether `apply` has anything to do. A run whose last step took effect after it had stopped must
/// still be recorded as finished.
pub fn has_work(plan: &Plan, unfinished: Option<&Unfinished>) -> bool {
    !plan.is_empty() || unfinished.is_some()
}

/// The exit code for a plan. `changes` is whether there are any to report with it.
pub fn exit(plan: &Plan, allowances: &Allowances, changes: bool) -> Exit {
    if !plan.unread.is_empty() {
        Exit::Error
    } else if !plan.blocked.is_empty() || !allowances.missing(plan).is_empty() {
        Exit::Blocked
    } else if changes {
        Exit::Changes
    } else {
        Exit::Success
    }
}
