//! `check` and `schema`: what needs no cluster.

use serde_json::json;

use crate::{
    cli::{
        arguments::{Check, Document},
        exit::Exit,
        files::stacks::{self, Wanted},
        terminal::output::Output,
    },
    output::render,
    stack::{self, parse_and_check},
};

/// Reports every mistake of every file.
pub fn check(arguments: &Check, output: &Output) -> Result<Exit, Exit> {
    let files = stacks::files(&stacks::named(arguments.files.clone(), output)?, output)?;
    let mut exit = Exit::Success;
    let (mut all, mut text) = (Vec::new(), String::new());
    for path in files {
        let name = path.display().to_string();
        let content = match stacks::read(&path, Wanted::Stack, output) {
            Ok(content) => content,
            Err(finding) => {
                exit = Exit::Error;
                all.push(finding);
                continue;
            }
        };
        let (findings, verdict) = match parse_and_check(&name, &content) {
            Ok(checked) => (checked.warnings, "ok".to_owned()),
            Err(findings) => {
                exit = Exit::Error;
                let verdict = findings.to_string();
                (findings.all, verdict)
            }
        };
        text.push_str(&stacks::diagnostics(&findings, output.answer));
        text.push_str(&format!("{name}: {verdict}\n"));
        all.extend(findings.iter().map(|finding| json!(finding)));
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
