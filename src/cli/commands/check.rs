//! The `check` and `schema` commands. Neither needs a cluster.

use serde_json::json;

use crate::{
    cli::{
        arguments::{Check, Document},
        exit::Exit,
        files::{
            directories::{self, Kind},
            stacks::{self, Reported, Wanted},
        },
        fleet::{Refusal, clashes, contexts},
        terminal::output::Output,
    },
    engine::stack_file::{is_shared_file, parse_with_shared_files},
    output::render,
    stack::{
        self, Stack,
        production::{self, ChecklistGap},
    },
    value::message::escaped,
};

/// Validates stack files and reports all their problems, including conflicts between files.
pub fn check(arguments: &Check, output: &Output) -> Result<Exit, Exit> {
    let named = stacks::paths_or_default(arguments.files.clone(), output)?;
    let files = directories::collect_files(&named, Kind::Stacks, arguments.depth, output)?;
    let style = if arguments.print { output.progress } else { output.stdout_style };
    let mut exit = Exit::Success;
    let mut reported = Reported::default();
    let mut all = Vec::new();
    let mut text = String::new();
    let mut merged = Vec::new();
    let mut valid_stacks = Vec::new();
    for file in &files {
        let name = file.name();
        let content = match stacks::read(&file.path, Wanted::Stack, output) {
            Ok(content) => content,
            Err(finding) => {
                exit = Exit::Error;
                all.push(finding);
                continue;
            }
        };
        let (findings, verdict) = match parse_with_shared_files(&name, &content) {
            Ok(read) => {
                if arguments.print {
                    merged.push(format!("# {}\n{}", escaped(&name), read.annotated()));
                }
                let gaps = if arguments.production {
                    production::unmet_checklist_items(&read.checked.stack)
                } else {
                    Vec::new()
                };
                let mut verdict = if gaps.is_empty() { "ok" } else { "not ready for production" }.to_owned();
                if !gaps.is_empty() {
                    exit = exit.worse(Exit::Changes);
                }
                let mut findings =
                    Vec::from_iter(gaps.into_iter().map(|gap| ("stack::not_for_production", gap)));
                if arguments.production {
                    let warnings = production::warnings(&read.checked.stack);
                    findings.extend(warnings.into_iter().map(|gap| ("stack::risky_in_production", gap)));
                }
                for (code, ChecklistGap { key, risk, remedy }) in findings {
                    let what = format!("`{key}`: {risk}");
                    verdict += &format!(
                        "\n{}\n{}",
                        style.wrap(&style.mind("! "), 2, &what),
                        style.wrap("  help: ", 8, &remedy)
                    );
                    let mut finding = stacks::finding_without_location(code, &name, what, &remedy);
                    finding["severity"] = json!("warning");
                    finding["key"] = json!(key);
                    all.push(finding);
                }
                valid_stacks.push((name.clone(), read.checked.stack));
                (read.checked.warnings, verdict)
            }
            Err(_) if is_shared_file(&file.path) => {
                all.push(stacks::report_shared_file(&name, output));
                exit = Exit::Error;
                continue;
            }
            Err(findings) => {
                exit = Exit::Error;
                let verdict = escaped(stacks::summarize_findings(&name, &findings));
                (findings.all, verdict)
            }
        };
        let findings = reported.take_unreported(&findings);
        text += &stacks::render_findings(&findings, style);
        text += &format!("{}: {verdict}\n", escaped(&name));
        all.extend(findings.iter().map(|finding| json!(finding)));
    }
    let valid_stacks: Vec<(&str, &Stack)> =
        valid_stacks.iter().map(|(file, stack)| (file.as_str(), stack)).collect();
    let duplicates = clashes::find_duplicate_stacks(&valid_stacks).map(|clash| ("stack::same_stack", clash));
    let snapshots =
        clashes::find_snapshot_clashes(&valid_stacks).map(|clash| ("stack::same_snapshots", clash));
    for (code, (file, Refusal { what, help })) in duplicates.chain(snapshots) {
        exit = output.error(&what, Some(help.into()));
        all.push(stacks::finding_without_location(code, file, what, help));
    }
    if let Some((file, what)) =
        contexts::mixed_contexts_warning(&valid_stacks, "whichever context is current")
    {
        output.warning(&what, contexts::NAME_ALL);
        let mut finding =
            stacks::finding_without_location("stack::no_context", file, what, contexts::NAME_ALL);
        finding["severity"] = json!("warning");
        all.push(finding);
    }
    if arguments.print {
        output.say_rendered(&text);
        text = merged.join("\n");
    }
    let printed = if arguments.json {
        output.print_result(&format!("{:#}\n", json!(all)))
    } else {
        output.print_result(&text)
    };
    Ok(exit.worse(printed))
}

/// Prints a JSON Schema.
pub fn schema(of: Document, output: &Output) -> Result<Exit, Exit> {
    let schema = match of {
        Document::Stack => stack::schema(),
        Document::Plan => render::schema(),
        Document::Events => render::events_schema(),
    };
    Ok(output.print_result(&format!("{schema:#}\n")))
}
