//! Stack files on disk.

use std::{
    collections::BTreeSet,
    io::{self, ErrorKind},
    path::{Path, PathBuf},
};

use miette::{GraphicalReportHandler, GraphicalTheme, Report};
use serde_json::{Value, json};

use crate::{
    cli::{
        arguments::Global,
        exit::Exit,
        terminal::{commands::typed_stack, output::Output},
    },
    clients::input,
    engine::stack_file::{StackFile, is_shared_file},
    output::{
        plan_file::Saved,
        render::{self, Style},
    },
    stack::{Finding, Findings},
    value::limit,
};

/// The files that were named, or else the stack file or folder with the default
/// name.
pub fn named(named: Vec<PathBuf>, output: &Output) -> Result<Vec<PathBuf>, Exit> {
    if !named.is_empty() {
        return Ok(named);
    }
    let here: Vec<&str> =
        ["stack.toml", "stacks"].into_iter().filter(|name| Path::new(name).exists()).collect();
    match here.as_slice() {
        [name] => {
            output.say(&format!("Using {name}."));
            Ok(vec![PathBuf::from(name)])
        }
        [] => {
            let help = "name a stack file, or create stack.toml with `etcdctl-stack init`";
            Err(output
                .error("no stack file was named, and this folder has no stack.toml or stacks/", Some(help)))
        }
        _ => Err(output.error("this folder has both `stack.toml` and `stacks/`", Some("name one of them"))),
    }
}

/// What a file is read for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wanted {
    /// A stack file.
    Stack,
    /// A saved plan.
    Plan,
}

/// Reads the text of a file. If it cannot, prints why, and returns that in the
/// shape of a finding.
pub fn read(path: &Path, wanted: Wanted, output: &Output) -> Result<String, Value> {
    // `apply` takes a saved plan in the place of a stack file.
    let limit = |start: &[u8]| {
        let start = String::from_utf8_lossy(start);
        let is_plan = wanted == Wanted::Plan || Saved::looks_like_one(start.trim_start_matches('\u{feff}'));
        if is_plan { limit::SAVED_PLAN } else { limit::STACK_FILE }
    };
    input::text_by_start(path, limit).map_err(|error| {
        let what = format!("cannot read `{}`: {}", path.display(), why_unreadable(&error));
        unusable(&path.display().to_string(), what, help_for_unreadable(&error, wanted), output)
    })
}

/// Reports a file that has no text to point at, and returns the finding.
fn unusable(file: &str, what: String, help: Option<&str>, output: &Output) -> Value {
    output.error(&what, help);
    unplaced("stack::unreadable", file, what, help.unwrap_or_default())
}

/// A finding about a whole file.
pub fn unplaced(code: &str, file: &str, what: String, help: &str) -> Value {
    json!({
        "code": code,
        "severity": "error",
        "summary": what,
        "detail": help,
        "file": file,
        "range": null,
        "snippet": null,
    })
}

/// Why a file has no text.
pub fn why_unreadable(error: &io::Error) -> String {
    match error.kind() {
        ErrorKind::NotFound => "it does not exist".to_owned(),
        ErrorKind::IsADirectory => "it is a folder".to_owned(),
        _ => error.to_string(),
    }
}

fn help_for_unreadable(error: &io::Error, wanted: Wanted) -> Option<&'static str> {
    let create = "create one with `etcdctl-stack plan FILE --out PLAN`";
    let (for_stack, for_plan) = match error.kind() {
        ErrorKind::InvalidData => ("save the stack file as UTF-8 text", create),
        ErrorKind::FileTooLarge => (
            "check that this is the right file; the journal in the cluster cannot hold a longer one",
            "check that this is the right file",
        ),
        ErrorKind::NotFound => (
            "create one with `etcdctl-stack init FILE`, or name a running stack with `-n NAMESPACE NAME`",
            create,
        ),
        ErrorKind::IsADirectory => (
            "name one stack file; only `plan`, `apply`, `status` and `check` accept folders",
            "name one saved plan; only `apply` and `comment` accept folders",
        ),
        _ => return None,
    };
    Some(if wanted == Wanted::Stack { for_stack } else { for_plan })
}

/// Reads and checks a file. Returns the findings of one that cannot be used, for programs.
pub fn open(path: &Path, reported: &mut Reported, output: &Output) -> Result<StackFile, Vec<Value>> {
    let text = read(path, Wanted::Stack, output).map_err(|finding| vec![finding])?;
    checked(&path.display().to_string(), &text, reported, output)
}

/// Checks the text of a stack file.
pub fn checked(
    file: &str,
    text: &str,
    reported: &mut Reported,
    output: &Output,
) -> Result<StackFile, Vec<Value>> {
    if Saved::looks_like_one(text) {
        let what = format!("`{file}` is not a stack file: it is JSON");
        let help = "if it is a saved plan, use `etcdctl-stack show` or `etcdctl-stack apply`";
        return Err(vec![unusable(file, what, Some(help), output)]);
    }
    match StackFile::of(file, text) {
        Ok(loaded) => {
            let warnings = reported.new_ones(&loaded.checked.warnings);
            if !warnings.is_empty() && !reported.is_quiet {
                output.say(&diagnostics(&warnings, output.progress));
            }
            Ok(loaded)
        }
        Err(_) if is_shared_file(Path::new(file)) => Err(vec![not_a_stack(file, output)]),
        Err(findings) => {
            let shown = diagnostics(&reported.new_ones(&findings.all), output.progress);
            output.say(&format!("{shown}{file}: {}. Nothing was changed.", verdict(file, &findings)));
            Err(findings.all.iter().map(|finding| json!(finding)).collect())
        }
    }
}

/// Reports a shared file that was named in the place of a stack file.
pub fn not_a_stack(file: &str, output: &Output) -> Value {
    let what = format!("`{file}` is not a stack file: its name starts with `_`, and it has no `stack.name`");
    unusable(file, what, Some("name the stack files that extend it, or their folder"), output)
}

/// How many findings there are, and in which shared files: those may have been shown for another stack.
pub fn verdict(file: &str, findings: &Findings) -> String {
    let shared: BTreeSet<&str> = findings.all.iter().map(Finding::file).filter(|its| *its != file).collect();
    if shared.is_empty() {
        return findings.to_string();
    }
    format!("{findings} (see {})", Vec::from_iter(shared).join(", "))
}

/// The findings that were shown. One in a shared file is the same for all of its stacks.
#[derive(Debug, Default)]
pub struct Reported {
    shown: BTreeSet<(String, usize, String)>,
    /// Whether warnings are left out.
    is_quiet: bool,
}

impl Reported {
    /// Nothing yet. Warnings are for `check`, `plan` and `apply`, and a child process does not repeat them.
    pub fn without_warnings(is_quiet: bool) -> Self {
        Reported { is_quiet, ..Reported::default() }
    }

    /// Those that were not shown for an earlier file.
    pub fn new_ones(&mut self, findings: &[Finding]) -> Vec<Finding> {
        let key = |one: &Finding| (one.file().to_owned(), one.span.start, one.message.clone());
        let new: Vec<Finding> =
            findings.iter().filter(|one| !self.shown.contains(&key(one))).cloned().collect();
        self.shown.extend(new.iter().map(key));
        new
    }
}

/// Findings with the lines that they are about. In one piece, so that findings in
/// files that are read in parallel do not mix.
pub fn diagnostics(findings: &[Finding], style: Style) -> String {
    findings.iter().map(|finding| diagnostic(finding, style)).collect()
}

fn diagnostic(finding: &Finding, style: Style) -> String {
    let theme = if style.color { GraphicalTheme::unicode() } else { GraphicalTheme::unicode_nocolor() };
    let handler = GraphicalReportHandler::new_themed(theme).with_width(style.width).with_links(false);
    let report = Report::new(finding.clone());
    let mut text = String::new();
    match handler.render_report(&mut text, report.as_ref()) {
        Ok(()) => text,
        Err(_) => format!("{finding}\n"),
    }
}

/// The stack as it was named, for a command to copy.
pub fn target(loaded: &StackFile, global: &Global) -> String {
    let whole = render::target(&loaded.file, global.context.as_deref(), global.kubeconfig.as_deref());
    whole.replacen(&render::quoted(&loaded.file), &typed_stack(loaded, global), 1)
}
