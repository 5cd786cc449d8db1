//! The `plan` command, which plans one stack, or several in parallel followed by a summary.

use std::path::Path;

use crate::{
    backup::bucket,
    cli::{
        arguments::{Format, Global, Plan as Arguments},
        document,
        exit::Exit,
        files::{
            applied,
            directories::{self, Found, Kind},
            plan_file::Out,
            release, stacks,
        },
        fleet::{self, Entry, contexts::Look},
        terminal::{commands, consent, output::Output},
    },
    engine::stack_file::StackFile,
    output::render,
    plan::{Allowances, Plan},
    value::message::message,
};

mod one_file;
mod several;

pub use one_file::PlanOfFile;
use one_file::{PlanError, PlanOptions};
pub use several::plan_together;

/// Makes a plan for each file.
pub async fn plan(arguments: &Arguments, global: &Global, output: &Output) -> Result<Exit, Exit> {
    if arguments.untrusted {
        bucket::forbid_access();
    }
    let mut intents = arguments.end.merged_into(&arguments.intents);
    let single_stack = |loaded: StackFile| {
        let found = Found::from_argument(Path::new(&loaded.file));
        (vec![found.path.clone()], vec![found.clone()], Some(Entry { found, loaded: Ok(loaded) }))
    };
    let (named, files, applied) = match &global.namespace {
        None if arguments.files == [Path::new("-")] => single_stack(
            Box::pin(release::read_from_stdin(
                &mut intents,
                arguments.against.against.as_deref(),
                global,
                output,
            ))
            .await?,
        ),
        Some(_) if arguments.out.is_some() => {
            let help = message!(
                "save the stack file with `history --print-file` and plan from that file, or use \
                        `apply --expect` instead of a saved plan"
            );
            return Err(output.error("cannot save a plan without a local stack file", Some(help)));
        }
        Some(namespace) => single_stack(
            applied::require_stack_for(&arguments.intents, &arguments.files, namespace, global, output)
                .await?,
        ),
        None => {
            let named = stacks::paths_or_default(arguments.files.clone(), output)?;
            let kind = if arguments.changed_since.is_some() { Kind::Remaining } else { Kind::Stacks };
            let files = directories::collect_files(&named, kind, arguments.depth, output)?;
            (named, files, None)
        }
    };
    let only = directories::single_named_file(&files, &named).cloned();
    if arguments.drift && matches!(arguments.printed.format(), Format::Markdown | Format::Html) {
        return Err(output
            .error("`--drift` supports only text and JSON output", Some(message!("leave out `--format`"))));
    }
    if arguments.drift {
        let entries = match (applied, &only) {
            (Some(entry), _) => vec![entry],
            (None, Some(_)) => fleet::open(files, output),
            (None, None) => fleet::open_in_selected_contexts(files, global, output)?,
        };
        return super::drift::drift(entries, only.is_none(), arguments, global, output).await;
    }
    let out = if only.is_some() { Out::File } else { Out::Directory };
    let options = PlanOptions {
        against: arguments.against.against.as_deref(),
        format: arguments.printed.format(),
        detailed_exitcode: arguments.detailed_exitcode,
        out: arguments.out.clone().map(out),
        is_untrusted: arguments.untrusted,
        hints: !crate::cli::is_automated(),
        offers_token: crate::cli::is_automated()
            || only.is_none()
            || arguments.out.is_some()
            || arguments.printed.format() != Format::Text,
        ..PlanOptions::for_live_cluster(&intents, arguments.parallelism, global)
    };
    match (only, intents.single_stack_flag()) {
        (Some(_), _) if arguments.changed_since.is_some() => {
            let what =
                "--changed-since requires a folder or several stack files, but you named a single file";
            Err(output.error(what, Some(message!("name its folder, or leave out --changed-since"))))
        }
        (Some(file), _) => {
            let entry = applied.unwrap_or_else(|| fleet::open(vec![file], output).remove(0));
            plan_single(&entry, &options, output).await
        }
        (None, Some(flag)) => {
            let what = format!("{flag} is for a single stack, but you named several files or a folder");
            Err(output.error(what, Some(message!("pass a single stack file"))))
        }
        (None, None) => several::plan_many(files, &named, arguments, &options, output).await,
    }
}

async fn plan_single(entry: &Entry, options: &PlanOptions<'_>, output: &Output) -> Result<Exit, Exit> {
    entry.loaded.iter().for_each(|loaded| output.set_target(commands::target(loaded, options.global)));
    let planned = options.plan(entry, &Look::new(options.global), output).await;
    if let Err(PlanError::Cluster(error)) = &planned {
        output.report_cluster_error(error);
    }
    let file = &entry.found;
    options.save(file, &planned, output)?;
    let text = match (options.format, &planned) {
        (Format::Json, _) => format!("{:#}\n", options.json(file, &planned)),
        (Format::Markdown, _) => document::markdown(&[options.for_document(file, &planned)]),
        (Format::Html, _) => render::plans_html(&[options.for_document(file, &planned)], output.now()),
        (Format::Text, Ok(planned)) => options.render_text(file, planned, &[], output.stdout_style),
        (Format::Text, Err(_)) => String::new(),
    };
    let printed = output.print_result(&text);
    let exit = options.exit_code(&planned);
    let planned = planned.map_err(|_| Exit::Error)?;
    let unneeded = consent::explain_unneeded_allowance(
        &options.allowances,
        planned.outline(),
        &planned.loaded.names(),
        planned.unfinished.as_ref(),
    );
    if let Some((what, help)) = unneeded {
        return Err(output.error(what, Some(help.into())));
    }
    Ok(exit.worse(printed))
}

/// Returns the exit code for a plan. `if_applicable` is the code for a plan that can be applied: `Exit::Success`,
/// or `Exit::Changes` to report work under `--detailed-exitcode`.
pub fn exit_code_for_plan(plan: &Plan, allowances: &Allowances, if_applicable: Exit) -> Exit {
    if !plan.failed_reads.is_empty() {
        Exit::Error
    } else if !plan.blocked.is_empty() || !allowances.missing(plan).is_empty() {
        Exit::Blocked
    } else {
        if_applicable
    }
}
