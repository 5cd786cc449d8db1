//! The `check` and `schema` commands. Neither needs a cluster.

use serde_json::json;

use crate::{
    cli::{
        arguments::{Check, Document},
        exit::Exit,
        files::{
            folders::{self, Kind},
            stacks::{self, Reported, Wanted},
        },
        fleet::{Refusal, clashes, contexts},
        terminal::output::Output,
    },
    engine::stack_file::{extended, is_shared_file},
    output::render,
    stack::{
        self, Stack,
        production::{self, Gap},
    },
};

/// Validates stack files and reports all their problems, including conflicts between files.
pub fn check(arguments: &Check, output: &Output) -> Result<Exit, Exit> {
    let named = stacks::named(arguments.files.clone(), output)?;
    let files = folders::files(&named, Kind::Stacks, arguments.depth, output)?;
    let style = if arguments.print { output.progress } else { output.answer };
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
        let (findings, verdict) = match extended(&name, &content) {
            Ok(read) => {
                if arguments.print {
                    merged.push(format!("# {}\n{}", name.escape_debug(), read.annotated()));
                }
                let gaps =
                    if arguments.production { production::gaps(&read.checked.stack) } else { Vec::new() };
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
                for (code, Gap { key, risk, remedy }) in findings {
                    let what = format!("`{key}`: {risk}");
                    verdict += &format!(
                        "\n{}\n{}",
                        style.wrap(&style.mind("! "), 2, &what),
                        style.wrap("  help: ", 8, remedy)
                    );
                    let mut finding = stacks::unplaced(code, &name, what, remedy);
                    finding["severity"] = json!("warning");
                    finding["key"] = json!(key);
                    all.push(finding);
                }
                valid_stacks.push((name.clone(), read.checked.stack));
                (read.checked.warnings, verdict)
            }
            Err(_) if is_shared_file(&file.path) => {
                all.push(stacks::not_a_stack(&name, output));
                exit = Exit::Error;
                continue;
            }
            Err(findings) => {
                exit = Exit::Error;
                let verdict = stacks::verdict(&name, &findings);
                (findings.all, verdict)
            }
        };
        let findings = reported.take_unreported(&findings);
        text.push_str(&format!("{}{name}: {verdict}\n", stacks::diagnostics(&findings, style)));
        all.extend(findings.iter().map(|finding| json!(finding)));
    }
    let valid_stacks: Vec<(&str, &Stack)> =
        valid_stacks.iter().map(|(file, stack)| (file.as_str(), stack)).collect();
    let duplicates = clashes::same_stack(&valid_stacks).map(|clash| ("stack::same_stack", clash));
    let snapshots = clashes::same_snapshots(&valid_stacks).map(|clash| ("stack::same_snapshots", clash));
    for (code, (file, Refusal { what, help })) in duplicates.chain(snapshots) {
        exit = output.error(&what, Some(help));
        all.push(stacks::unplaced(code, file, what, help));
    }
    if let Some((file, what)) = contexts::mixed(&valid_stacks, "whichever context is current") {
        output.warning(&what, contexts::NAME_ALL);
        let mut finding = stacks::unplaced("stack::no_context", file, what, contexts::NAME_ALL);
        finding["severity"] = json!("warning");
        all.push(finding);
    }
    if arguments.print {
        output.say(&text);
        text = merged.join("\n");
    }
    let printed =
        if arguments.json { output.answer(&format!("{:#}\n", json!(all))) } else { output.answer(&text) };
    Ok(exit.worse(printed))
}

/// Prints a JSON Schema.
pub fn schema(of: Document, output: &Output) -> Result<Exit, Exit> {
    let schema = match of {
        Document::Stack => stack::schema(),
        Document::Plan => render::schema(),
        Document::Events => render::events_schema(),
    };
    Ok(output.answer(&format!("{schema:#}\n")))
}
