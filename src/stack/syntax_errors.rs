//! Turns TOML syntax errors into diagnostics that suggest a fix. The parser itself only says what it expected.

use std::{cell::OnceCell, collections::BTreeSet, ops::Range};

use super::{
    finding::Finder,
    invisible::{self, normalize_odd_characters},
    places::{Lines, join_key_path},
    runaway::{Mistake, Runaway},
    schema::{SCHEMA, resolve_ref},
};

pub(super) const BOOLEAN_HELP: &str = "write `true` or `false`, in lower case and without quotes";

const UNQUOTED: &str = "strings must be in quotes";

/// The words that other formats accept as booleans.
const BOOLEAN_WORDS: [&str; 6] = ["true", "false", "yes", "no", "on", "off"];

/// A file with syntax errors.
pub(super) struct MalformedFile<'t> {
    text: &'t str,
    /// `text` with everything but known keys and punctuation masked. Messages quote only this text.
    masked: &'t str,
    lines: &'t Lines,
    /// The zero-based numbers of the lines that are table headers. Only a file with errors needs them.
    headers: OnceCell<BTreeSet<usize>>,
}

/// The byte range of a syntax error, and the parser's message.
pub(super) type SyntaxError = (Range<usize>, String);

impl<'t> MalformedFile<'t> {
    pub fn new(text: &'t str, masked: &'t str, lines: &'t Lines) -> Self {
        MalformedFile { text, masked, lines, headers: OnceCell::new() }
    }

    /// Reports the syntax errors, except those that follow from another error.
    pub fn report(&self, errors: &[SyntaxError], f: &mut Finder) {
        let is_duplicate = |error: &&SyntaxError| error.1 == "duplicate key";
        let unclosed: BTreeSet<usize> = errors
            .iter()
            .filter(|(_, message)| message.starts_with("unclosed table"))
            .map(|(span, _)| self.lines.line(span.start))
            .collect();
        // If a table is defined twice, we report its header and skip any duplicate keys below it.
        let duplicate_headers: BTreeSet<usize> = errors
            .iter()
            .filter(is_duplicate)
            .map(|(span, _)| self.lines.line(span.start))
            .filter(|line| parse_table_header(self.line(*line)).is_some())
            .collect();
        let error_lines: BTreeSet<usize> =
            errors.iter().map(|(span, _)| self.lines.line(span.start)).collect();
        // The parser assigns the keys below a header that lacks a bracket to the wrong table.
        let unopened =
            error_lines.iter().filter(|line| self.header_without_opening_bracket(**line).is_some());
        for line in unclosed.iter().chain(unopened) {
            f.mark_misparsed(*line..self.next_header(*line));
        }
        // One mistake often causes several errors on its line, so only the first is reported.
        let mut reported_lines: BTreeSet<usize> =
            error_lines.into_iter().filter(|line| self.report_paste_artifact(*line, f)).collect();
        let mut errors = Vec::from_iter(errors);
        errors.sort_by_key(|(span, _)| span.start);
        for error in errors {
            let line = self.lines.line(error.0.start);
            let is_follow_up = is_duplicate(&error)
                && (f.is_misparsed(line)
                    || !duplicate_headers.contains(&line)
                        && self.previous_header(line).is_some_and(|at| duplicate_headers.contains(&at)));
            if !is_follow_up && reported_lines.insert(line) {
                self.report_error(error, line, f);
            }
        }
    }

    /// Reports a value that the parser cannot find the end of.
    pub fn report_runaway(&self, Runaway { mistake, at, .. }: &Runaway, f: &mut Finder) {
        let line = self.lines.line(*at);
        if self.report_paste_artifact(line, f) {
            return;
        }
        let span = *at..at + 1;
        match mistake {
            Mistake::Unclosed(closing) => {
                let name = if *closing == '}' { "brace" } else { "bracket" };
                f.add_syntax_error(span, &format!("this {name} is never closed")).label("opened here").help(
                    format!("add `{closing}` after its last entry. A list is in `[]`, and a table in `{{}}`"),
                );
            }
            Mistake::UnpairedQuote => {
                f.add_syntax_error(span, "a quote is missing on this line")
                    .label("this quote has no partner")
                    .help("put a quote at both ends of each string");
            }
            Mistake::YamlList => {
                f.add_syntax_error(span, "this list is written as in YAML")
                    .label("the items must follow in square brackets")
                    .help(list_help(self.key(line)));
            }
        }
    }

    /// Reports a code fence or a lookalike character on this line. Returns true if it found either.
    fn report_paste_artifact(&self, line: usize, f: &mut Finder) -> bool {
        let start = self.lines.line_start(line).unwrap_or_default();
        let raw_line = self.text.get(start..).and_then(|rest| rest.lines().next()).unwrap_or_default();
        if invisible::is_code_fence(raw_line) {
            f.add_syntax_error(start..start + raw_line.len(), "this line is a Markdown code fence, not TOML")
                .label("copied along with the file")
                .help("delete this line");
            return true;
        }
        let Some(odd) = invisible::find_syntax_breaking_character(raw_line) else { return false };
        f.add_syntax_error(odd.span(start), &format!("this line contains {odd}"))
            .label("here")
            .help(odd.help());
        if parse_table_header(raw_line).is_some() {
            f.mark_misparsed(line..self.next_header(line));
        }
        true
    }

    fn report_error(&self, (span, message): &SyntaxError, line: usize, f: &mut Finder) {
        let shown = self.line(line).trim();
        match message.as_str() {
            "duplicate key" => self.report_duplicate(span, line, f),
            _ if let Some(name) = self.header_without_opening_bracket(line) => {
                f.add_syntax_error(span.clone(), &format!("the header `{shown}` has no opening bracket"))
                    .label("`[` is missing")
                    .help(format!("write `[{}]`", name_or(&name, "TABLE")));
            }
            message if message.starts_with("unclosed table") => {
                let name = parse_table_header(shown).unwrap_or_default();
                f.add_syntax_error(span.clone(), &format!("the header `{shown}` has no closing bracket"))
                    .label("`]` is missing")
                    .help(format!("write `[{}]`", name_or(&name, "TABLE")));
            }
            message
                if message.starts_with("invalid unquoted key")
                    && self.masked.get(span.clone()) == Some(":") =>
            {
                f.add_syntax_error(span.clone(), "a key must be followed by `=`")
                    .label("this is a colon")
                    .help(format!("write `{} = ...`", self.key(line)));
            }
            message if message.starts_with("key with no value") => {
                let key = shown.split_whitespace().next().unwrap_or_default().trim_end_matches(':');
                f.add_syntax_error(span.clone(), message)
                    .label("`=` is missing")
                    .help(format!("write `{} = ...`", name_or(key, "KEY")));
            }
            message if message.starts_with("invalid unquoted key") && self.is_before_equals_sign(span) => {
                f.add_syntax_error(span.clone(), "this key must be in quotes")
                    .label("without quotes, a key can only have letters, digits, `-` and `_`")
                    .help("put the whole key in quotes, as in `\"example.com/name\" = ...`");
            }
            message if is_invalid_value_error(message) => self.report_unquoted_value(span, line, f),
            message => {
                f.add_syntax_error(span.clone(), message).label("here");
            }
        }
    }

    /// Reports a value that is not in quotes, but is no number or boolean either. The advice depends on the type that
    /// the schema gives the line's key.
    fn report_unquoted_value(&self, span: &Range<usize>, line: usize, f: &mut Finder) {
        let key = self.key(line);
        let value = self.unquoted_value(line);
        let wanted = value.and_then(|_| self.type_of_key(line));
        let first_word =
            value.and_then(|value| value.split_once(char::is_whitespace)).map(|(first, _)| first);
        let has_stray_text =
            first_word.is_some_and(|first| first.parse::<f64>().is_ok() || first.parse::<bool>().is_ok());
        let is_boolean_word = self
            .text
            .get(span.clone())
            .is_some_and(|word| BOOLEAN_WORDS.iter().any(|boolean| word.eq_ignore_ascii_case(boolean)));
        let (message, label, help) = match wanted {
            Some("string") => (
                UNQUOTED.to_owned(),
                "not in quotes",
                format!("put the whole value in quotes: `{key} = \"...\"`"),
            ),
            Some("array") => (format!("`{key}` must be a list"), "not in square brackets", list_help(key)),
            _ if has_stray_text => (
                format!("unexpected text after the value of `{key}`"),
                "here",
                "remove that text, or start it with `#` to make it a comment".to_owned(),
            ),
            Some("boolean") => {
                (format!("`{key}` must be a boolean"), "not a boolean", BOOLEAN_HELP.to_owned())
            }
            Some("integer") => {
                (format!("`{key}` must be a whole number"), "not a number", "write only digits".to_owned())
            }
            _ if value.is_some() => {
                (UNQUOTED.to_owned(), "not a number or boolean", format!("write `{key} = \"...\"`"))
            }
            // Inside brackets, the key and its type are unknown.
            _ if is_boolean_word => (
                "this value is neither a boolean nor a string".to_owned(),
                "here",
                format!("{BOOLEAN_HELP}. If it is a string, put it in quotes"),
            ),
            _ => (
                UNQUOTED.to_owned(),
                "not a number or boolean",
                "put a quote at both ends of the value".to_owned(),
            ),
        };
        f.add_syntax_error(span.clone(), &message).label(label).help(help);
    }

    fn report_duplicate(&self, span: &Range<usize>, line: usize, f: &mut Finder) {
        let name = self.masked.get(span.clone()).unwrap_or_default().trim_matches(['"', '\'']);
        let table = parse_table_header(self.line(line));
        let path = match &table {
            Some(table) => table.clone(),
            None => join_key_path(
                &self
                    .previous_header(line)
                    .and_then(|at| parse_table_header(self.line(at)))
                    .unwrap_or_default(),
                name,
            ),
        };
        let (message, help) = match table {
            Some(_) => {
                (format!("the table `[{path}]` is defined twice"), "put all of its keys under one header")
            }
            None if name.contains('*') => ("this key is defined twice".to_owned(), "keep one of them"),
            None => (format!("`{name}` is defined twice"), "keep one of them"),
        };
        let first = f.places.keys.get(&path).map(|place| place.key.clone());
        let finding = f.add_syntax_error(span.clone(), &message).label("defined again here").help(help);
        finding.first = first.filter(|first| first.start < span.start);
    }

    /// Returns the key that a line starts with, or a placeholder if the key is masked.
    fn key(&self, line: usize) -> &str {
        name_or(self.line(line).split(['=', ':']).next().unwrap_or_default().trim(), "KEY")
    }

    /// Returns the schema's type for the key that a line starts with. Returns `None` for an unknown key.
    fn type_of_key(&self, line: usize) -> Option<&'static str> {
        let table = self.previous_header(line).and_then(|at| parse_table_header(self.line(at)));
        let names = table.iter().flat_map(|table| table.split('.')).chain(self.key(line).split('.'));
        let schema = names.fold(&*SCHEMA, |schema, name| {
            let table = resolve_ref(schema.get("items").unwrap_or(schema));
            resolve_ref(&table["properties"][name.trim()])
        });
        schema["type"].as_str()
    }

    /// Returns true if an equals sign follows the word at `span`.
    fn is_before_equals_sign(&self, span: &Range<usize>) -> bool {
        let rest = self.text.get(span.start..).unwrap_or_default();
        rest.trim_start_matches(|c: char| c != '=' && !c.is_whitespace())
            .trim_start_matches(' ')
            .starts_with('=')
    }

    /// Returns the table's name if the line is a header except for its opening bracket.
    fn header_without_opening_bracket(&self, line: usize) -> Option<String> {
        let rest = self.line(line).trim().trim_start_matches('{');
        let is_unopened = rest.ends_with(']') && rest.starts_with(char::is_alphabetic) && !rest.contains(' ');
        if is_unopened { parse_table_header(&format!("[{rest}")) } else { None }
    }

    /// Returns the line number of the nearest table header above `line`.
    fn previous_header(&self, line: usize) -> Option<usize> {
        self.headers().range(..line).next_back().copied()
    }

    /// Returns the line number of the next table header, or the number of lines if there is no further header.
    fn next_header(&self, line: usize) -> usize {
        let last = self.lines.line(self.text.len());
        self.headers().range(line + 1..).next().copied().unwrap_or(last + 1)
    }

    fn headers(&self) -> &BTreeSet<usize> {
        let all = 0..=self.lines.line(self.text.len());
        self.headers
            .get_or_init(|| all.filter(|line| parse_table_header(self.line(*line)).is_some()).collect())
    }

    /// Returns the text of a line, with secrets masked.
    fn line(&self, line: usize) -> &str {
        let start = self.lines.line_start(line).unwrap_or_default();
        self.masked.get(start..).and_then(|rest| rest.lines().next()).unwrap_or_default()
    }

    /// Returns the unmasked value on a line, which must not be printed. Returns `None` if the value is empty, or has
    /// quotes, brackets or backslashes.
    fn unquoted_value(&self, line: usize) -> Option<&str> {
        let line = self.text.get(self.lines.line_start(line)?..)?.lines().next()?;
        let (_, value) = line.split_once('=')?;
        let value = value.split('#').next()?.trim();
        let is_unquoted = !value.is_empty() && !value.contains(['"', '\'', '[', '{', '\\']);
        is_unquoted.then_some(value)
    }
}

/// Returns `name`, or the placeholder if the name is masked. Users paste the help, so it must have no asterisks.
fn name_or<'a>(name: &'a str, placeholder: &'a str) -> &'a str {
    if name.is_empty() || name.contains('*') { placeholder } else { name }
}

/// Returns the table's name, which may be masked, if the line is a table header.
fn parse_table_header(line: &str) -> Option<String> {
    let line = normalize_odd_characters(line);
    let name = line.trim_start().strip_prefix('[')?.trim_start_matches('[');
    let name = name.split([']', '#']).next()?.replace(['"', '\'', ' ', '\t'], "");
    name.chars().all(|c| c.is_alphanumeric() || "-_.*".contains(c)).then_some(name)
}

fn is_invalid_value_error(message: &str) -> bool {
    [
        "string values must be quoted",
        "invalid float",
        "invalid integer",
        "invalid boolean",
        "invalid datetime",
    ]
    .iter()
    .any(|start| message.starts_with(start))
}

fn list_help(key: &str) -> String {
    format!("write a list: `{key} = [\"...\", \"...\"]`")
}
