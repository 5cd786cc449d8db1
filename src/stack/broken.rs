//! Turns TOML syntax errors into diagnostics that suggest a fix. The parser itself only says what it expected.

use std::{collections::BTreeSet, ops::Range};

use super::{
    finding::Finder,
    invisible,
    mask::header,
    places::{Lines, Places, join},
};

/// A file with syntax errors, and the positions of the keys that could still be parsed.
pub(super) struct Broken<'t> {
    pub text: &'t str,
    /// `text` with its secrets masked, which is safe to print.
    pub masked: &'t str,
    pub lines: &'t Lines,
    pub places: &'t Places,
}

/// The byte range of a syntax error, and the parser's message.
pub(super) type Mistake = (Range<usize>, String);

impl Broken<'_> {
    /// Reports the syntax errors, except those that follow from another error.
    pub fn report(&self, mistakes: &[Mistake], f: &mut Finder) {
        let duplicate = |mistake: &&Mistake| mistake.1 == "duplicate key";
        let unclosed: BTreeSet<usize> = mistakes
            .iter()
            .filter(|(_, message)| message.starts_with("unclosed table"))
            .map(|(span, _)| self.lines.line(span.start))
            .collect();
        // If a table is defined twice, we report its header and skip any duplicate keys below it.
        let twice: BTreeSet<usize> = mistakes
            .iter()
            .filter(duplicate)
            .map(|(span, _)| self.lines.line(span.start))
            .filter(|line| header(self.line(*line)).is_some())
            .collect();
        // The parser assigns the keys below an unclosed header to the wrong table.
        f.misread = unclosed.iter().map(|line| *line..self.next_header(*line)).collect();
        let broken: BTreeSet<usize> = mistakes.iter().map(|(span, _)| self.lines.line(span.start)).collect();
        let pasted: BTreeSet<usize> = broken.into_iter().filter(|line| self.pasted(*line, f)).collect();
        for mistake in mistakes {
            let line = self.lines.line(mistake.0.start);
            let follows = duplicate(&mistake)
                && (unclosed.contains(&line)
                    || !twice.contains(&line) && self.section(line).is_some_and(|at| twice.contains(&at)));
            if !follows && !pasted.contains(&line) {
                self.one(mistake, line, f);
            }
        }
    }

    /// Reports a code fence or a lookalike character on this line. Returns true if it found either.
    fn pasted(&self, line: usize, f: &mut Finder) -> bool {
        // The parser skips a byte order mark at the start of the file.
        let mark = if line == 0 && self.text.starts_with('\u{feff}') { '\u{feff}'.len_utf8() } else { 0 };
        let start = self.lines.start(line).unwrap_or_default() + mark;
        let typed = self.text.get(start..).and_then(|rest| rest.lines().next()).unwrap_or_default();
        if invisible::is_fence(typed) {
            f.syntax(start..start + typed.len(), "this line is a Markdown code fence, not TOML")
                .label("copied along with the file")
                .help("delete this line");
            return true;
        }
        let Some(odd) = invisible::in_syntax(typed) else { return false };
        f.syntax(odd.span(start), &format!("this line contains {odd}")).label("here").help(odd.help());
        if header(typed).is_some() {
            f.misread.push(line..self.next_header(line));
        }
        true
    }

    fn one(&self, (span, message): &Mistake, line: usize, f: &mut Finder) {
        let shown = self.line(line).trim();
        match message.as_str() {
            "duplicate key" => self.twice(span, line, f),
            message if message.starts_with("unclosed table") => {
                let name = header(shown).unwrap_or_default();
                f.syntax(span.clone(), &format!("the header `{shown}` has no closing bracket"))
                    .label("`]` is missing")
                    .help(format!("write `[{name}]`"));
            }
            message if message.starts_with("key with no value") => {
                let key = shown.split_whitespace().next().unwrap_or_default().trim_end_matches(':');
                f.syntax(span.clone(), message).label("`=` is missing").help(format!("write `{key} = ...`"));
            }
            message => match self.bare_value(line).filter(|_| is_about_values(message)) {
                Some((key, value)) => bare(f, span, key, value),
                None => drop(f.syntax(span.clone(), message).label("here")),
            },
        }
    }

    fn twice(&self, span: &Range<usize>, line: usize, f: &mut Finder) {
        let name = self.text.get(span.clone()).unwrap_or_default().trim_matches(['"', '\'']);
        let table = header(self.line(line));
        let path = match &table {
            Some(table) => table.clone(),
            None => join(&self.section(line).and_then(|at| header(self.line(at))).unwrap_or_default(), name),
        };
        let (message, help) = match table {
            Some(_) => {
                (format!("the table `[{path}]` is defined twice"), "put all of its keys under one header")
            }
            None => (format!("`{name}` is defined twice"), "keep one of them"),
        };
        let first = self.places.keys.get(&path).map(|place| place.key.clone());
        let finding = f.syntax(span.clone(), &message).label("defined again here").help(help);
        finding.first = first.filter(|first| first.start < span.start);
    }

    /// Returns the line number of the nearest table header above `line`.
    fn section(&self, line: usize) -> Option<usize> {
        (0..line).rev().find(|line| header(self.line(*line)).is_some())
    }

    /// Returns the line number of the next table header, or the number of lines if there is no further header.
    fn next_header(&self, line: usize) -> usize {
        let last = self.lines.line(self.text.len());
        (line + 1..=last).find(|line| header(self.line(*line)).is_some()).unwrap_or(last + 1)
    }

    /// Returns the text of a line, with secrets masked.
    fn line(&self, line: usize) -> &str {
        let start = self.lines.start(line).unwrap_or_default();
        self.masked.get(start..).and_then(|rest| rest.lines().next()).unwrap_or_default()
    }

    /// Splits a line into key and value. Returns `None` if the value is empty or masked, or has quotes, brackets or
    /// backslashes.
    fn bare_value(&self, line: usize) -> Option<(&str, &str)> {
        let (key, value) = self.line(line).split_once('=')?;
        let value = value.split('#').next().unwrap_or_default().trim();
        let plain = !value.is_empty() && !value.contains(['"', '\'', '[', '{', '*', '\\']);
        plain.then_some((key.trim(), value))
    }
}

fn is_about_values(message: &str) -> bool {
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

/// Reports either a string without quotes, or stray text after a number or boolean.
fn bare(f: &mut Finder, span: &Range<usize>, key: &str, value: &str) {
    let (first, rest) = value.split_once(char::is_whitespace).unwrap_or((value, ""));
    if !rest.is_empty() && (first.parse::<f64>().is_ok() || first == "true" || first == "false") {
        let rest = rest.trim();
        f.syntax(span.clone(), &format!("unexpected `{rest}` after the value of `{key}`"))
            .label("here")
            .help(format!("write `{key} = {first}`; comments start with `#`"));
    } else {
        f.syntax(span.clone(), "strings must be in quotes")
            .label("not a number or boolean")
            .help(format!("write `{key} = \"{value}\"`"));
    }
}
