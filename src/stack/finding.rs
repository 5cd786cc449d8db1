//! Mistakes in a stack file: what is wrong, where, and what to do.
//!
//! A finding is a miette diagnostic, which `cli` renders, and a JSON object.

use std::{collections::BTreeSet, fmt::Display, ops::Range, sync::Arc};

use miette::{Diagnostic, LabeledSpan, SourceCode};
use serde::{Serialize, Serializer};
use serde_json::json;
use thiserror::Error;

use super::{
    invisible,
    places::{Places, Position},
    source::NamedText,
};
use crate::value::{quantity::count, recipient::without_private_keys};

/// Whether the file can still be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Severity {
    /// The file cannot be used.
    Error,
    /// The file can be used, but the user should know.
    Warning,
}

/// One error or warning.
#[derive(Clone, Debug, Error)]
#[error("{message}")]
pub struct Finding {
    /// Which kind, such as `stack::unknown_key`; stable.
    pub code: &'static str,
    /// Whether the file can still be used.
    pub severity: Severity,
    /// What is wrong.
    pub message: String,
    /// What to do.
    pub help: Option<String>,
    /// What to say next to the marked text.
    pub label: String,
    /// The path of the key, such as `cluster.members`; empty for a syntax error.
    pub key: String,
    /// The bytes of the file that it is about.
    pub span: Range<usize>,
    /// For a duplicate, the bytes of the first definition.
    pub(super) first: Option<Range<usize>>,
    file: Arc<NamedText>,
}

impl Finding {
    /// Sets what is said next to the marked text.
    pub(super) fn label(&mut self, label: impl Into<String>) -> &mut Self {
        self.label = label.into();
        self
    }

    /// Sets what to do.
    pub(super) fn help(&mut self, help: impl Into<String>) -> &mut Self {
        self.help = Some(help.into());
        self
    }

    /// The name of the file that it is in, which may be a shared one.
    pub fn file(&self) -> &str {
        &self.file.name
    }

    /// Whether it is shown with the lines that it is about.
    fn is_quoted(&self) -> bool {
        self.is_placed() && self.first.iter().chain([&self.span]).all(|span| self.file.can_show(span))
    }

    /// Whether it is about a place, rather than the size of the whole file.
    fn is_placed(&self) -> bool {
        !(self.code == "stack::too_large" && self.key.is_empty())
    }
}

impl Diagnostic for Finding {
    fn code<'a>(&'a self) -> Option<Box<dyn Display + 'a>> {
        Some(Box::new(self.code))
    }

    fn severity(&self) -> Option<miette::Severity> {
        Some(match self.severity {
            Severity::Error => miette::Severity::Error,
            Severity::Warning => miette::Severity::Warning,
        })
    }

    fn help<'a>(&'a self) -> Option<Box<dyn Display + 'a>> {
        if self.is_quoted() || !self.is_placed() {
            return self.help.as_ref().map(|help| Box::new(help) as _);
        }
        let Position { line, column, .. } = self.file.position(self.span.start);
        let help = self.help.as_ref().map(|help| format!("\n{help}")).unwrap_or_default();
        Some(Box::new(format!("see {}:{line}:{column}: {}{help}", self.file.name, self.label)))
    }

    fn source_code(&self) -> Option<&dyn SourceCode> {
        self.is_quoted().then_some(&*self.file as _)
    }

    fn labels(&self) -> Option<Box<dyn Iterator<Item = LabeledSpan> + '_>> {
        let label = Some(self.label.clone()).filter(|label| !label.is_empty());
        let span = LabeledSpan::new_primary_with_span(label, self.span.clone());
        let first = self.first.clone();
        let first =
            first.map(|first| LabeledSpan::new_with_span(Some("first defined here".to_owned()), first));
        Some(Box::new(std::iter::once(span).chain(first)))
    }
}

/// As an object `{code, severity, summary, detail, file, range, snippet}`.
impl Serialize for Finding {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let detail: Vec<&str> =
            [Some(self.label.as_str()).filter(|label| !label.is_empty()), self.help.as_deref()]
                .into_iter()
                .flatten()
                .collect();
        let object = json!({
            "code": self.code,
            "severity": self.severity,
            "summary": self.message,
            "detail": detail.join("; "),
            "file": self.file.name,
            "range": {
                "start": self.file.position(self.span.start),
                "end": self.file.position(self.span.end),
            },
            "snippet": self.file.line_of(self.span.start),
        });
        object.serialize(serializer)
    }
}

/// Everything found in a file with at least one error, in the file's order.
#[derive(Clone, Debug, Error, Serialize)]
#[error("{}", self.count())]
#[serde(transparent)]
pub struct Findings {
    /// Errors and warnings.
    pub all: Vec<Finding>,
}

impl Findings {
    /// Returns `2 errors, 1 warning`.
    pub fn count(&self) -> String {
        let number = |severity| self.all.iter().filter(|finding| finding.severity == severity).count();
        let errors = count(number(Severity::Error), "error");
        match number(Severity::Warning) {
            0 => errors,
            warnings => format!("{errors}, {}", count(warnings, "warning")),
        }
    }
}

/// Collects findings, and says where each one is.
pub(super) struct Finder {
    /// Where the keys are.
    pub places: Places,
    /// Lines that were misread because of another error: their keys are not
    /// reported.
    pub misread: Vec<Range<usize>>,
    /// How a value that can never work is reported.
    pub unworkable: Severity,
    /// What was found so far.
    pub found: Vec<Finding>,
    file: Arc<NamedText>,
}

impl Finder {
    /// Starts with nothing found.
    pub fn new(places: Places, file: NamedText) -> Self {
        Self {
            places,
            misread: Vec::new(),
            unworkable: Severity::Error,
            found: Vec::new(),
            file: Arc::new(file),
        }
    }

    /// Starts on the keys of several files, knowing what is wrong in each of them.
    pub fn merged(places: Places, last: &Finder, found: Vec<Finding>) -> Self {
        Self { places, misread: Vec::new(), unworkable: last.unworkable, found, file: last.file.clone() }
    }

    /// Adds what was found among several files, and is about this one.
    pub fn adopt(&mut self, finding: Finding) {
        self.found.push(Finding { file: self.file.clone(), ..finding });
    }

    /// Adds an error about the value of a key.
    pub fn error(&mut self, code: &'static str, key: &str, message: impl Into<String>) -> &mut Finding {
        let span = self.places.nearest(key).map_or(0..0, |place| place.value.clone());
        self.add(Severity::Error, code, key, span, message.into())
    }

    /// Adds an error about a value that can never work, but that earlier releases accepted and may
    /// have stored. Every new rule uses this: see [`parse_stored`](super::parse_stored).
    pub fn unworkable(&mut self, code: &'static str, key: &str, message: impl Into<String>) -> &mut Finding {
        let severity = self.unworkable;
        let finding = self.error(code, key, message);
        finding.severity = severity;
        finding
    }

    /// Adds an error about a key itself.
    pub fn key_error(&mut self, code: &'static str, key: &str, message: impl Into<String>) -> &mut Finding {
        let span = self.places.nearest(key).map_or(0..0, |place| place.key.clone());
        self.add(Severity::Error, code, key, span, message.into())
    }

    /// Adds a warning about the value of a key.
    pub fn warning(&mut self, code: &'static str, key: &str, message: impl Into<String>) -> &mut Finding {
        let span = self.places.nearest(key).map_or(0..0, |place| place.value.clone());
        self.add(Severity::Warning, code, key, span, message.into())
    }

    /// Adds an error of syntax, which belongs to no key.
    pub fn syntax(&mut self, span: Range<usize>, message: &str) -> &mut Finding {
        self.add(Severity::Error, "stack::syntax", "", span, message.to_owned())
    }

    fn add(
        &mut self,
        severity: Severity,
        code: &'static str,
        key: &str,
        span: Range<usize>,
        message: String,
    ) -> &mut Finding {
        let (key, label, file) = (key.to_owned(), String::new(), self.file.clone());
        self.found.push(Finding { code, severity, message, help: None, label, key, span, first: None, file });
        self.found.last_mut().expect("one was pushed")
    }

    /// Says whether these keys, the tables around them and everything inside them
    /// are free of errors: a rule for several keys is skipped if one of them is
    /// wrong already.
    pub fn right(&self, keys: &[&str]) -> bool {
        let errors = || self.found.iter().filter(|finding| finding.severity == Severity::Error);
        !keys.iter().any(|key| errors().any(|error| holds(&error.key, key) || holds(key, &error.key)))
    }

    /// Says whether a key is in the file.
    pub fn given(&self, key: &str) -> bool {
        self.places.keys.contains_key(key)
    }

    /// Returns everything found, in the order of the file. Other mistakes on a
    /// line with a syntax error are left out: the error may have caused them.
    pub fn finish(mut self) -> (Vec<Finding>, Places) {
        self.explain_odd_characters();
        self.warn_of_blanks();
        let line = |finding: &Finding| self.file.position(finding.span.start).line;
        let broken: BTreeSet<usize> =
            self.found.iter().filter(|finding| finding.key.is_empty()).map(line).collect();
        let misread = |line: usize| self.misread.iter().any(|lines| lines.contains(&(line - 1)));
        let trusted = |finding: &&Finding| {
            let line = line(finding);
            finding.key.is_empty() || !broken.contains(&line) && !misread(line)
        };
        let mut found: Vec<Finding> = self.found.iter().filter(trusted).cloned().collect();
        found.sort_by_key(|finding| (finding.span.start, finding.severity, finding.span.end));
        for Finding { message, label, help, .. } in &mut found {
            [message, label]
                .into_iter()
                .chain(help)
                .for_each(|text| *text = without_private_keys(text.clone()));
        }
        (found, self.places)
    }

    /// A key or string that is refused may look right: says which character in it is not.
    fn explain_odd_characters(&mut self) {
        let errors =
            self.found.iter_mut().filter(|one| one.severity == Severity::Error && !one.key.is_empty());
        for error in errors.filter(|error| error.code != "stack::too_large") {
            let typed = self.file.text.get(error.span.clone()).filter(|typed| typed.starts_with(['"', '\'']));
            let Some(odd) = typed.and_then(|typed| invisible::all(typed).next()) else { continue };
            if !error.label.contains(&odd.to_string()) {
                error.label(format!("contains {odd}"));
            }
            error.help(odd.help());
        }
    }

    /// Other strings are passed on with what nobody can see in them. Annotations may be prose.
    fn warn_of_blanks(&mut self) {
        let reported: BTreeSet<&str> = self.found.iter().map(|finding| finding.key.as_str()).collect();
        let places = self.places.keys.iter();
        let places =
            places.filter(|(key, _)| !key.contains(".annotations.") && !reported.contains(key.as_str()));
        let blanks = places.filter_map(|(key, place)| {
            let typed =
                self.file.text.get(place.value.clone()).filter(|typed| typed.starts_with(['"', '\'']))?;
            Some((key.clone(), invisible::all(typed).find(|odd| odd.is_blank())?))
        });
        for (key, odd) in blanks.collect::<Vec<_>>() {
            self.warning("stack::invisible", &key, format!("`{key}` contains {odd}"))
                .label("it is part of the value")
                .help(odd.help());
        }
    }
}

/// Says whether a key is another one or inside it.
pub(super) fn holds(outer: &str, inner: &str) -> bool {
    let rest = inner.strip_prefix(outer).filter(|_| !outer.is_empty());
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
}
