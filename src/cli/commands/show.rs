//! The `show` command, which prints a saved plan without contacting the cluster.

use serde_json::Value;

use crate::{
    cli::{
        arguments::{Format, Global, Show as Arguments},
        document,
        exit::Exit,
        files::plan_file,
        terminal::{commands, output::Output},
    },
    output::{
        plan_file::{Content, PlanFile},
        render::{self, About, Hint, View},
    },
    plan::Allowances,
    stack::parse_stored,
    value::{command::Target, message::Message},
};

/// Prints a saved plan in the requested format.
pub fn show(arguments: &Arguments, global: &Global, output: &Output) -> Result<Exit, Exit> {
    let saved = plan_file::read(&arguments.plan, output)?;
    let text = match arguments.printed.format() {
        Format::Json => format!("{:#}\n", as_json(&saved)),
        Format::Markdown => document::markdown(&[saved]),
        Format::Html => {
            let made_at = saved.made_at;
            render::plans_html(&[saved], made_at)
        }
        Format::Text => {
            as_text(&saved, &commands::target_of_file(&arguments.plan, global), global.verbose, output)
        }
    };
    Ok(output.print_result(&text))
}

fn as_text(saved: &PlanFile, target: &Target, verbose: u8, output: &Output) -> String {
    let style = output.stdout_style;
    let PlanFile { tool_version, made_at, file, content } = saved;
    let made_at = render::when(*made_at);
    let allowances = Allowances::default();
    match content {
        Content::Plan(stored) => {
            let line = format!("Planned from {file} at {made_at} by etcdctl-stack {tool_version}.");
            let about = About { file, permissions: &allowances, unfinished: stored.unfinished.as_ref() };
            let hint = (!crate::cli::is_automated()).then_some(Hint::Saved { target });
            let view = View { hint, ..View::new(about, verbose) };
            format!("{}\n\n{}", style.wrap("", 0, line), render::plan(&stored.plan, view, style))
        }
        Content::NoPlan(diagnostics) => {
            let line = format!("{file} could not be planned at {made_at}:");
            let reasons = diagnostics
                .iter()
                .filter_map(|diagnostic| diagnostic["summary"].as_str())
                .map(Message::from_rendered);
            let mark = format!("{} ", style.bad("✗"));
            let reasons: String = reasons.map(|reason| style.line(&mark, 2, reason)).collect();
            style.line("", 0, line) + &reasons
        }
    }
}

/// Renders a saved plan like `plan --json`, but without the allowances that were passed to `plan`.
fn as_json(saved: &PlanFile) -> Value {
    let stored = match &saved.content {
        Content::Plan(stored) => stored,
        Content::NoPlan(diagnostics) => return render::json_without_plan(&saved.file, diagnostics),
    };
    let allowances = Allowances::default();
    let about = About { file: &saved.file, permissions: &allowances, unfinished: stored.unfinished.as_ref() };
    match parse_stored(&saved.file, &stored.stack) {
        Ok(checked) => document::json(&stored.plan, about, &stored.stack, &checked, saved.made_at),
        Err(_) => render::json(&stored.plan, about),
    }
}
