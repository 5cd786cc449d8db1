//! Errors and warnings about a stack file, each with its position and a suggested fix.
//!
//! `cli` renders a finding either as a miette diagnostic or as a JSON object. A finding holds the file's text as it
//! is. Its `Display`, `Diagnostic` and `Serialize` implementations escape that text.

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
    fmt::Display,
    mem,
    ops::Range,
    sync::Arc,
};

use miette::{Diagnostic, LabeledSpan, SourceCode};
use serde::{Serialize, Serializer};
use serde_json::json;
use thiserror::Error;

use super::{
    invisible,
    mask::is_secret_key_path,
    places::{Places, Position, path_contains},
    source::NamedText,
};
use crate::value::{message::escaped, quantity::count, recipient::without_private_keys, url::without_logins};

/// Follows the help if the quoted source is masked. Asterisks alone could be mistaken for the file's text.
const MASK_NOTE: &str = "asterisks mask the text that could be a secret";

/// Whether a finding prevents the file from being used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Severity {
    /// The file cannot be used.
    Error,
    /// The file can be used, but something in it deserves attention.
    Warning,
}

/// A label or a help. A literal is our own text, and may mention a command. A `String` may quote the file, so it is
/// foreign text. This is not a `Message`, because secrets are masked in it before it is escaped.
type Note = Cow<'static, str>;

fn render_note(note: &Note) -> String {
    match note {
        Cow::Borrowed(own) => (*own).to_owned(),
        Cow::Owned(foreign) => escaped(foreign),
    }
}

/// One error or warning.
#[derive(Clone, Debug, Error)]
#[error("{}", escaped(.message))]
pub struct Finding {
    /// A stable identifier for the kind of problem, such as `stack::unknown_key`.
    pub code: &'static str,
    /// Whether this is an error or a warning.
    pub severity: Severity,
    /// A description of the problem.
    pub message: String,
    /// A suggested fix.
    pub help: Option<Note>,
    /// The note shown next to the underlined source text.
    pub label: Note,
    /// The path of the key, such as `cluster.members`; empty for a syntax error.
    pub key: String,
    /// The byte range to underline in the file.
    pub span: Range<usize>,
    /// For a duplicate key or table, the byte range of the first definition.
    pub(super) first: Option<Range<usize>>,
    /// For an unknown key that looks like a typo, the name that was probably intended.
    pub(super) intended_name: Option<String>,
    file: Arc<NamedText>,
}

impl Finding {
    /// Sets the note shown next to the underlined source text.
    pub(super) fn label(&mut self, label: impl Into<Note>) -> &mut Self {
        self.label = label.into();
        self
    }

    /// Sets the suggested fix.
    pub(super) fn help(&mut self, help: impl Into<Note>) -> &mut Self {
        self.help = Some(help.into());
        self
    }

    /// Sets the suggested fix, if there is one.
    pub(super) fn optional_help(&mut self, help: Option<String>) -> &mut Self {
        self.help = help.map(Note::from);
        self
    }

    /// Renders the label.
    pub(super) fn shown_label(&self) -> String {
        render_note(&self.label)
    }

    /// Renders the suggested fix.
    pub(super) fn shown_help(&self) -> Option<String> {
        self.help.as_ref().map(render_note)
    }

    /// Returns the name of the file with the problem. This may be a shared file listed in `extends`.
    pub fn file(&self) -> &str {
        &self.file.name
    }

    /// Returns true if the finding has a position and the lines around it are short enough to print.
    fn can_show_source(&self) -> bool {
        self.has_position() && self.first.iter().chain([&self.span]).all(|span| self.file.can_show(span))
    }

    /// Returns true if the finding reports an unknown key whose name is not masked in the quoted source.
    fn is_about_visible_unknown_key(&self) -> bool {
        let shown_name = self.file.text.get(self.span.clone());
        self.code == "stack::unknown_key" && shown_name == self.key.rsplit('.').next()
    }

    /// Every finding has a position, except the error that the whole file is too large.
    fn has_position(&self) -> bool {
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
        // A terminal also shows the lines above and below.
        if self.can_show_source() && self.file.is_masked_around(&self.span, 1) {
            let help = self.shown_help().map_or_default(|help| format!("{help}\n"));
            return Some(Box::new(format!("{help}{MASK_NOTE}")));
        }
        if self.can_show_source() || !self.has_position() {
            return self.shown_help().map(|help| Box::new(help) as _);
        }
        let Position { line, column, .. } = self.file.position(self.span.start);
        let help = self.shown_help().map_or_default(|help| format!("\n{help}"));
        Some(Box::new(format!(
            "see {}:{line}:{column}: {}{help}",
            self.file.shown_name(),
            self.shown_label()
        )))
    }

    fn source_code(&self) -> Option<&dyn SourceCode> {
        self.can_show_source().then_some(&*self.file as _)
    }

    fn labels(&self) -> Option<Box<dyn Iterator<Item = LabeledSpan> + '_>> {
        let label = Some(self.shown_label()).filter(|label| !label.is_empty());
        let span = LabeledSpan::new_primary_with_span(label, self.file.shown_span(&self.span));
        let first = self.first.as_ref().map(|first| self.file.shown_span(first));
        let first =
            first.map(|first| LabeledSpan::new_with_span(Some("first defined here".to_owned()), first));
        Some(Box::new(std::iter::once(span).chain(first)))
    }
}

/// Serializes a finding as `{code, severity, summary, detail, file, range, snippet}`.
impl Serialize for Finding {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let label = Some(self.shown_label()).filter(|label| !label.is_empty());
        let mask_note =
            self.file.is_masked_around(&(self.span.start..self.span.start), 0).then_some(MASK_NOTE);
        let detail = [label, self.shown_help(), mask_note.map(str::to_owned)];
        let object = json!({
            "code": self.code,
            "severity": self.severity,
            "summary": self.to_string(),
            "detail": Vec::from_iter(detail.into_iter().flatten()).join("; "),
            "file": self.file.shown_name(),
            "range": {
                "start": self.file.position(self.span.start),
                "end": self.file.position(self.span.end),
            },
            "snippet": self.file.shown_line_containing(self.span.start),
        });
        object.serialize(serializer)
    }
}

/// All findings for an invalid file, sorted by position. At least one of them is an error.
#[derive(Clone, Debug, Error, Serialize)]
#[error("{}", self.count())]
#[serde(transparent)]
pub struct Findings {
    /// Errors and warnings.
    pub all: Vec<Finding>,
}

impl Findings {
    /// Returns a summary such as `2 errors, 1 warning`.
    pub fn count(&self) -> String {
        let number = |severity| self.all.iter().filter(|finding| finding.severity == severity).count();
        let errors = count(number(Severity::Error), "error");
        match number(Severity::Warning) {
            0 => errors,
            warnings => format!("{errors}, {}", count(warnings, "warning")),
        }
    }
}

/// Returns the key paths of the errors among `findings`. Syntax errors have no key.
fn keys_of_errors<'f>(findings: impl IntoIterator<Item = &'f Finding>) -> BTreeSet<String> {
    let is_error_with_key =
        |finding: &&Finding| finding.severity == Severity::Error && !finding.key.is_empty();
    findings.into_iter().filter(is_error_with_key).map(|error| error.key.clone()).collect()
}

/// Collects findings, and looks up their positions in the file.
pub(super) struct Finder {
    /// The position of each key.
    pub places: Places,
    /// The zero-based lines that were misparsed after a syntax error. Findings about their keys are dropped.
    misparsed_lines: BTreeSet<usize>,
    /// The strings that are masked in the quoted source, by key path. Messages must not repeat them.
    pub masked_strings: BTreeMap<String, String>,
    /// The severity of a value that can never work. It is a warning in a stored file, and an error elsewhere.
    pub unworkable: Severity,
    /// The findings collected so far.
    found: Vec<Finding>,
    /// The key paths of the errors in `found`. Rules look them up for each list item.
    error_keys: BTreeSet<String>,
    file: Arc<NamedText>,
}

impl Finder {
    pub fn new(places: Places, file: NamedText) -> Self {
        Self {
            places,
            misparsed_lines: BTreeSet::new(),
            masked_strings: BTreeMap::new(),
            unworkable: Severity::Error,
            found: Vec::new(),
            error_keys: BTreeSet::new(),
            file: Arc::new(file),
        }
    }

    /// Creates a collector for the merged tree of several files. `found` holds the findings of the individual
    /// files.
    pub fn merged(places: Places, last: &Finder, found: Vec<Finding>) -> Self {
        Self {
            places,
            misparsed_lines: BTreeSet::new(),
            masked_strings: BTreeMap::new(),
            unworkable: last.unworkable,
            error_keys: keys_of_errors(&found),
            found,
            file: last.file.clone(),
        }
    }

    /// Attributes a finding about the merged tree to this file, and adds the finding.
    pub fn add_from_merged(&mut self, finding: Finding) {
        self.push(Finding { file: self.file.clone(), ..finding });
    }

    /// Returns the findings collected so far.
    pub fn found(&self) -> &[Finding] {
        &self.found
    }

    /// Drops the findings for which `keep` returns false.
    pub fn retain(&mut self, keep: impl FnMut(&Finding) -> bool) {
        self.found.retain(keep);
        self.error_keys = keys_of_errors(&self.found);
    }

    /// Adds an error about the value of a key.
    pub fn error(&mut self, code: &'static str, key: &str, message: impl Into<String>) -> &mut Finding {
        let span = self.places.nearest_place(key).map_or(0..0, |place| place.value.clone());
        self.add(Severity::Error, code, key, span, message.into())
    }

    /// Reports a value that can never work. This is an error, except in [`parse_stored`](super::parse_stored), where it
    /// is a warning. Use this method for every new rule, because an earlier release might have stored a file that
    /// breaks the rule.
    pub fn error_unless_stored(
        &mut self,
        code: &'static str,
        key: &str,
        message: impl Into<String>,
    ) -> &mut Finding {
        let span = self.places.nearest_place(key).map_or(0..0, |place| place.value.clone());
        self.add(self.unworkable, code, key, span, message.into())
    }

    /// Adds an error that underlines the key instead of its value.
    pub fn key_error(&mut self, code: &'static str, key: &str, message: impl Into<String>) -> &mut Finding {
        let span = self.places.nearest_place(key).map_or(0..0, |place| place.key.clone());
        self.add(Severity::Error, code, key, span, message.into())
    }

    /// Adds a warning about the value of a key.
    pub fn warning(&mut self, code: &'static str, key: &str, message: impl Into<String>) -> &mut Finding {
        let span = self.places.nearest_place(key).map_or(0..0, |place| place.value.clone());
        self.add(Severity::Warning, code, key, span, message.into())
    }

    /// Adds a syntax error, which has an empty `key`.
    pub fn add_syntax_error(&mut self, span: Range<usize>, message: &str) -> &mut Finding {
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
        let key = key.to_owned();
        let label = Note::default();
        let file = self.file.clone();
        self.push(Finding {
            code,
            severity,
            message,
            help: None,
            label,
            key,
            span,
            first: None,
            intended_name: None,
            file,
        })
    }

    fn push(&mut self, finding: Finding) -> &mut Finding {
        self.error_keys.extend(keys_of_errors([&finding]));
        self.found.push(finding);
        self.found.last_mut().expect("one was pushed")
    }

    /// Returns true if no error has been reported for these keys, their parent tables or their children. Rules that
    /// compare keys call this first, so that one invalid key does not cause a second error.
    pub fn has_no_errors_at(&self, keys: &[&str]) -> bool {
        let has_error = |key: &&str| {
            let mut parents = key.match_indices(['.', '[']).map(|(end, _)| &key[..end]);
            let has_error_below = |prefix: String| {
                self.error_keys.range(prefix.clone()..).next().is_some_and(|next| next.starts_with(&prefix))
            };
            self.error_keys.contains(*key)
                || parents.any(|parent| self.error_keys.contains(parent))
                || has_error_below(format!("{key}."))
                || has_error_below(format!("{key}["))
        };
        !keys.iter().any(has_error)
    }

    /// Records that these zero-based lines were misparsed. `lines` must reach to the end of its table, so that a range
    /// which overlaps an earlier one can stop at the first line that is already marked.
    pub fn mark_misparsed(&mut self, lines: Range<usize>) {
        for line in lines {
            if !self.misparsed_lines.insert(line) {
                break;
            }
        }
    }

    /// Returns true if this zero-based line was misparsed after a syntax error.
    pub fn is_misparsed(&self, line: usize) -> bool {
        self.misparsed_lines.contains(&line)
    }

    /// Returns true if the file sets this key.
    pub fn is_key_set(&self, key: &str) -> bool {
        self.places.keys.contains_key(key)
    }

    /// Returns true if an unknown key in `table` was reported as a misspelling of `name`.
    pub fn is_key_misspelt(&self, table: &str, name: &str) -> bool {
        self.found.iter().any(|finding| {
            path_contains(table, &finding.key) && finding.intended_name.as_deref() == Some(name)
        })
    }

    /// Returns the findings, sorted by position. After a syntax error, only syntax errors and misspelt keys are
    /// reported. Other findings may have been caused by the syntax error, and may quote text that is masked.
    pub fn finish(mut self) -> (Vec<Finding>, Places) {
        self.explain_odd_characters();
        self.warn_about_invisible_characters();
        let line = |finding: &Finding| self.file.position(finding.span.start).line;
        let syntax_error_lines: BTreeSet<usize> =
            self.found.iter().filter(|finding| finding.key.is_empty()).map(line).collect();
        let is_reliable = |finding: &&Finding| {
            if syntax_error_lines.is_empty() || finding.key.is_empty() {
                return true;
            }
            let line = line(finding);
            finding.is_about_visible_unknown_key()
                && !syntax_error_lines.contains(&line)
                && !self.is_misparsed(line - 1)
        };
        let mut found: Vec<Finding> = self.found.iter().filter(is_reliable).cloned().collect();
        found.sort_by_key(|finding| (finding.span.start, finding.severity, finding.span.end));
        for Finding { message, label, help, key, .. } in &mut found {
            *message = self.without_masked_text(key, message);
            for note in [label].into_iter().chain(help) {
                if let Cow::Owned(text) = note {
                    *text = self.without_masked_text(key, text);
                }
            }
        }
        (found, self.places)
    }

    /// Removes private keys, logins and the masked value of `key` from a message about that key.
    fn without_masked_text(&self, key: &str, message: &str) -> String {
        let mut message = message.to_owned();
        if let Some(value) = self.masked_strings.get(key) {
            message =
                message.replace(&format!("{value:?}"), "\"***\"").replace(&format!("`{value}`"), "`***`");
        }
        if let Some((_, pasted_value)) = key.split_once('=') {
            message = message.replace(&format!("={}", pasted_value.trim_end_matches('"')), "=***");
        }
        without_private_keys(without_logins(&message))
    }

    /// Points out invisible and lookalike characters in rejected keys and strings. Without this hint, the rejected text
    /// would look correct to the user.
    fn explain_odd_characters(&mut self) {
        let mut found = mem::take(&mut self.found);
        let errors =
            found.iter_mut().filter(|finding| finding.severity == Severity::Error && !finding.key.is_empty());
        for error in errors.filter(|error| error.code != "stack::too_large") {
            let literal = self.string_at(&error.key, &error.span);
            let Some(odd) = literal.and_then(|literal| invisible::find_odd_characters(literal).next()) else {
                continue;
            };
            error.label(format!("contains {odd}")).help(odd.help());
        }
        self.found = found;
    }

    /// Returns the quoted key or string at `span`, for finding odd characters. A masked value is returned unmasked,
    /// unless `key` is secret.
    fn string_at(&self, key: &str, span: &Range<usize>) -> Option<&str> {
        let literal = self.file.text.get(span.clone()).filter(|literal| literal.starts_with(['"', '\'']))?;
        let is_value = self.places.keys.get(key).is_some_and(|place| place.value == *span);
        match self.masked_strings.get(key) {
            Some(value) if is_value && !is_secret_key_path(key) => Some(value),
            _ => Some(literal),
        }
    }

    /// Warns about invisible characters and unusual spaces in otherwise valid strings, since they become part of
    /// the value. Annotations are exempt because they may contain prose.
    fn warn_about_invisible_characters(&mut self) {
        let reported: BTreeSet<&str> = self.found.iter().map(|finding| finding.key.as_str()).collect();
        let places = self.places.keys.iter();
        let places =
            places.filter(|(key, _)| !key.contains(".annotations.") && !reported.contains(key.as_str()));
        let blanks = places.filter_map(|(key, place)| {
            let literal = self.string_at(key, &place.value)?;
            Some((key.clone(), invisible::find_odd_characters(literal).find(|odd| odd.is_blank())?))
        });
        for (key, odd) in blanks.collect::<Vec<_>>() {
            self.warning("stack::invisible", &key, format!("`{key}` contains {odd}"))
                .label("this character is part of the value")
                .help(odd.help());
        }
    }
}

#[cfg(test)]
mod tests;
