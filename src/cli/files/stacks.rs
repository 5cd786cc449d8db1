//! Reads stack files and reports their errors and warnings.

use std::{
    collections::BTreeSet,
    io::{self, ErrorKind},
    path::{Path, PathBuf},
};

use miette::{GraphicalReportHandler, GraphicalTheme, Report};
use serde_json::{Value, json};

use crate::{
    cli::{arguments::DEFAULT_STACK_FILE, exit::Exit, terminal::output::Output},
    clients::input,
    engine::stack_file::{StackFile, is_shared_file},
    output::{plan_file::PlanFile, render::Style},
    stack::{Finding, Findings},
    value::{
        command::Command,
        limit,
        message::{Message, message},
    },
};

/// Returns the given paths. If there are none, defaults to `stack.toml` or `stacks/` in the current folder.
pub fn paths_or_default(named: Vec<PathBuf>, output: &Output) -> Result<Vec<PathBuf>, Exit> {
    if !named.is_empty() {
        return Ok(named);
    }
    let defaults: Vec<&str> =
        [DEFAULT_STACK_FILE, "stacks"].into_iter().filter(|name| Path::new(name).exists()).collect();
    match defaults.as_slice() {
        [name] => {
            output.say(format!("Using {name}."));
            Ok(vec![PathBuf::from(name)])
        }
        [] => {
            let help = message!("name a stack file, or create stack.toml with `etcdctl-stack init`");
            Err(output.error(
                "no stack file was specified, and this folder has no stack.toml or stacks/",
                Some(help),
            ))
        }
        _ => Err(output
            .error("this folder has both `stack.toml` and `stacks/`", Some(message!("name one of them")))),
    }
}

/// The kind of file that the caller expects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wanted {
    /// A stack file.
    Stack,
    /// A saved plan.
    Plan,
}

/// Reads a file as text. On failure, prints the error and returns it as a JSON finding.
pub fn read(path: &Path, wanted: Wanted, output: &Output) -> Result<String, Value> {
    // `apply` also accepts a saved plan where a stack file is expected, so check the contents as well.
    let limit = |start: &str| {
        let is_plan = wanted == Wanted::Plan || PlanFile::looks_like_one(start);
        if is_plan { limit::SAVED_PLAN } else { limit::STACK_FILE }
    };
    input::text_by_start(path, limit).map_err(|error| {
        let what = format!("cannot read `{}`: {}", path.display(), describe_read_error(&error));
        report_unusable_file(&path.display().to_string(), what, help_for_read_error(&error, wanted), output)
    })
}

/// Prints an error about a whole file and returns it as a JSON finding.
fn report_unusable_file(file: &str, what: String, help: Option<Message>, output: &Output) -> Value {
    output.error(&what, help.clone());
    finding_without_location("stack::unreadable", file, what, help.unwrap_or_default())
}

/// Builds a JSON finding that has no source location.
pub fn finding_without_location(code: &str, file: &str, what: String, help: impl Into<Message>) -> Value {
    json!({
        "code": code,
        "severity": "error",
        "summary": what,
        "detail": help.into(),
        "file": file,
        "range": null,
        "snippet": null,
    })
}

/// Describes a read error for the user.
pub fn describe_read_error(error: &io::Error) -> String {
    match error.kind() {
        ErrorKind::NotFound => "it does not exist".to_owned(),
        ErrorKind::IsADirectory => "it is a folder".to_owned(),
        _ => error.to_string(),
    }
}

fn help_for_read_error(error: &io::Error, wanted: Wanted) -> Option<Message> {
    Some(match (error.kind(), wanted) {
        (ErrorKind::InvalidData, Wanted::Stack) => message!("save the stack file as UTF-8 text"),
        (ErrorKind::NotFound, Wanted::Stack) => message!(
            "create one with `etcdctl-stack init FILE`, or name a running stack with `-n NAMESPACE NAME`"
        ),
        (ErrorKind::InvalidData | ErrorKind::NotFound, Wanted::Plan) => {
            message!("create one with {save}", save = Command::tool("plan").syntax("--out PLAN"))
        }
        (ErrorKind::FileTooLarge, Wanted::Stack) => message!(
            "check that this is the right file; stack files are limited in size because they are stored in \
             the journal ConfigMap"
        ),
        (ErrorKind::FileTooLarge, Wanted::Plan) => message!("check that this is the right file"),
        (ErrorKind::IsADirectory, Wanted::Stack) => {
            message!("name one stack file; only `plan`, `apply`, `status` and `check` accept folders")
        }
        (ErrorKind::IsADirectory, Wanted::Plan) => {
            message!("name one saved plan; only `apply` and `comment` accept folders")
        }
        _ => return None,
    })
}

/// Reads and validates a stack file. On failure, prints the findings and returns them as JSON.
pub fn open(path: &Path, reported: &mut Reported, output: &Output) -> Result<StackFile, Vec<Value>> {
    let text = read(path, Wanted::Stack, output).map_err(|finding| vec![finding])?;
    parse_and_report(&path.display().to_string(), &text, reported, output)
}

/// Parses and validates a stack file's text, and prints the findings that are not in `reported` yet.
pub fn parse_and_report(
    file: &str,
    text: &str,
    reported: &mut Reported,
    output: &Output,
) -> Result<StackFile, Vec<Value>> {
    if PlanFile::looks_like_one(text) {
        let what = format!("`{file}` is not a stack file: it is JSON");
        let help = message!("if it is a saved plan, use `etcdctl-stack show` or `etcdctl-stack apply`");
        return Err(vec![report_unusable_file(file, what, Some(help), output)]);
    }
    match StackFile::of(file, text) {
        Ok(loaded) => {
            let warnings = reported.take_unreported(&loaded.checked.warnings);
            if !warnings.is_empty() && !reported.is_quiet {
                output.say_rendered(&render_findings(&warnings, output.progress));
            }
            Ok(loaded)
        }
        Err(_) if is_shared_file(Path::new(file)) => Err(vec![report_shared_file(file, output)]),
        Err(findings) => {
            let shown = render_findings(&reported.take_unreported(&findings.all), output.progress);
            let summary = message!(
                "{file}: {count}. Nothing was changed.",
                file,
                count = summarize_findings(file, &findings)
            );
            output.say_rendered(&(shown + &summary.text()));
            Err(findings.all.iter().map(|finding| json!(finding)).collect())
        }
    }
}

/// Reports that the user passed a shared file instead of a stack file.
pub fn report_shared_file(file: &str, output: &Output) -> Value {
    let what = format!("`{file}` is not a stack file: its name starts with `_`, and it has no `stack.name`");
    report_unusable_file(
        file,
        what,
        Some(message!(
            "specify the stack files that extend this shared file, or the folder that contains them"
        )),
        output,
    )
}

/// Formats the number of findings. Also names the shared files involved, because their findings may have been
/// printed earlier for another stack.
pub fn summarize_findings(file: &str, findings: &Findings) -> String {
    let shared: BTreeSet<&str> =
        findings.all.iter().map(Finding::file).filter(|source| *source != file).collect();
    if shared.is_empty() {
        return findings.to_string();
    }
    format!("{findings} (see {})", Vec::from_iter(shared).join(", "))
}

/// Tracks printed findings, so that a problem in a shared file is not repeated for every stack that extends it.
#[derive(Debug, Default)]
pub struct Reported {
    shown: BTreeSet<(String, usize, String)>,
    /// Whether warnings are suppressed.
    is_quiet: bool,
}

impl Reported {
    /// Creates an empty tracker that suppresses warnings. Only `check`, `plan` and `apply`
    /// print warnings, and child processes do not repeat them.
    pub fn without_warnings() -> Self {
        Reported { is_quiet: true, ..Reported::default() }
    }

    /// Returns the findings that have not been reported yet, and marks them as reported.
    pub fn take_unreported(&mut self, findings: &[Finding]) -> Vec<Finding> {
        let key =
            |finding: &Finding| (finding.file().to_owned(), finding.span.start, finding.message.clone());
        let new: Vec<Finding> =
            findings.iter().filter(|finding| !self.shown.contains(&key(finding))).cloned().collect();
        self.shown.extend(new.iter().map(key));
        new
    }
}

/// Renders findings with their source lines. Returns a single string, so that the output for different files cannot
/// interleave.
pub fn render_findings(findings: &[Finding], style: Style) -> String {
    findings.iter().map(|finding| render_finding(finding, style)).collect()
}

fn render_finding(finding: &Finding, style: Style) -> String {
    let theme = if style.color { GraphicalTheme::unicode() } else { GraphicalTheme::unicode_nocolor() };
    let handler = GraphicalReportHandler::new_themed(theme).with_width(style.width).with_links(false);
    let report = Report::new(finding.clone());
    let mut text = String::new();
    match handler.render_report(&mut text, report.as_ref()) {
        Ok(()) => text,
        Err(_) => format!("{finding}\n"),
    }
}
