//! The source text that diagnostics quote. We index its lines once. Otherwise miette would rescan the file for each
//! error, and a file can have thousands of errors.

use std::{collections::BTreeSet, ops::Range, sync::OnceLock};

use miette::{MietteError, MietteSpanContents, SourceCode, SourceSpan, SpanContents};

use super::{
    invisible::escaped,
    places::{Lines, Position},
};
use crate::value::message;

/// The longest line that we print. A longer line would fill the screen, and miette panics beyond 65,535 columns.
const LONGEST_LINE: usize = 4096;

/// A file's name, contents and line index.
#[derive(Clone, Debug)]
pub(super) struct NamedText {
    pub name: String,
    pub text: String,
    lines: Lines,
    /// The zero-based numbers of the lines in which `text` hides something behind asterisks.
    masked_lines: BTreeSet<usize>,
    /// Only built when a diagnostic is rendered.
    escaped: OnceLock<EscapedText>,
}

impl NamedText {
    /// `lines` must be the line index of `text`.
    pub fn new(name: &str, text: String, lines: Lines) -> Self {
        Self { name: name.to_owned(), text, lines, masked_lines: BTreeSet::new(), escaped: OnceLock::new() }
    }

    /// Records in which lines this text masks a part of `original`. A comment is replaced with spaces, which does not
    /// count.
    pub fn masking(mut self, original: &str) -> Self {
        let bytes = self.text.bytes().zip(original.bytes()).enumerate();
        let masked = bytes.filter(|(_, (shown, written))| shown != written && *shown != b' ');
        self.masked_lines = masked.map(|(at, _)| self.lines.line(at)).collect();
        self
    }

    /// Returns true if something is masked in the lines of `span`, or within `context` lines of them.
    pub fn is_masked_around(&self, span: &Range<usize>, context: usize) -> bool {
        let first = self.lines.line(span.start).saturating_sub(context);
        self.masked_lines.range(first..=self.lines.line(span.end) + context).next().is_some()
    }

    /// Converts a byte offset to a line and column.
    pub fn position(&self, byte: usize) -> Position {
        self.lines.position(&self.text, byte)
    }

    /// Returns true if the lines in and next to `span` are short enough to print.
    pub fn can_show(&self, span: &Range<usize>) -> bool {
        let start = |line: usize| self.lines.line_start(line).unwrap_or(self.text.len());
        let mut around = self.lines.line(span.start).saturating_sub(1)..=self.lines.line(span.end) + 1;
        around.all(|line| start(line + 1) - start(line) <= LONGEST_LINE)
    }

    /// Returns the line that contains a byte offset, escaped, and truncated if it is very long.
    pub fn shown_line_containing(&self, byte: usize) -> String {
        let start = self.lines.line_start(self.lines.line(byte)).unwrap_or_default();
        let end = self.text.floor_char_boundary(start + LONGEST_LINE);
        let line = self.text.get(start..end).and_then(|rest| rest.lines().next()).unwrap_or_default();
        EscapedText::of(line.trim_end()).text
    }

    /// Returns the file's name, escaped.
    pub fn shown_name(&self) -> String {
        message::escaped(&self.name)
    }

    /// Converts a byte range in the file to the span to give to miette, which reads the escaped text.
    pub fn shown_span(&self, span: &Range<usize>) -> Range<usize> {
        self.escaped().shown_offset(span.start)..self.escaped().shown_offset(span.end)
    }

    fn escaped(&self) -> &EscapedText {
        self.escaped.get_or_init(|| EscapedText::of(&self.text))
    }
}

/// A file's text with its control, bidirectional and invisible characters escaped. Tabs and line endings stay.
#[derive(Clone, Debug)]
struct EscapedText {
    text: String,
    lines: Lines,
    /// Where each escaped character ends, in order.
    ends: Vec<Offsets>,
}

/// The byte offsets of one position, before and after escaping.
#[derive(Clone, Copy, Debug, Default)]
struct Offsets {
    in_file: usize,
    shown: usize,
}

impl EscapedText {
    fn of(file: &str) -> Self {
        let mut text = String::with_capacity(file.len());
        let mut ends = Vec::new();
        for (at, c) in file.char_indices() {
            let is_layout = matches!(c, '\t' | '\n') || file[at..].starts_with("\r\n");
            if !is_layout && let Some(escape) = escaped(c) {
                text.push_str(&escape);
                ends.push(Offsets { in_file: at + c.len_utf8(), shown: text.len() });
            } else {
                text.push(c);
            }
        }
        Self { lines: Lines::of(&text), text, ends }
    }

    fn shown_offset(&self, in_file: usize) -> usize {
        let end = self.last_end(|end| end.in_file <= in_file);
        end.shown + (in_file - end.in_file)
    }

    fn offset_in_file(&self, shown: usize) -> usize {
        let end = self.last_end(|end| end.shown <= shown);
        end.in_file + (shown - end.shown)
    }

    /// Returns the end of the last escape for which `is_before` holds, or else the start of the text.
    fn last_end(&self, is_before: impl FnMut(&Offsets) -> bool) -> Offsets {
        self.ends[..self.ends.partition_point(is_before)].last().copied().unwrap_or_default()
    }
}

impl SourceCode for NamedText {
    /// Passes only the lines around the span to miette, then converts the result back to positions in the whole
    /// file. All offsets refer to the escaped text.
    fn read_span<'a>(
        &'a self,
        span: &SourceSpan,
        before: usize,
        after: usize,
    ) -> Result<Box<dyn SpanContents<'a> + 'a>, MietteError> {
        let escaped = self.escaped();
        let EscapedText { text, lines, .. } = escaped;
        let first = lines.line(span.offset()).saturating_sub(before);
        let last = lines.line(span.offset() + span.len()) + after + 1;
        let start = lines.line_start(first).unwrap_or_default();
        let end = lines.line_start(last + 1).unwrap_or(text.len());
        let window = text.get(start..end).ok_or(MietteError::OutOfBounds)?;
        let inside = SourceSpan::from((span.offset() - start, span.len()));
        let found = window.read_span(&inside, before, after)?;
        let moved = SourceSpan::from((found.span().offset() + start, found.span().len()));
        let line = found.line() + first;
        // The heading gives the column in the file, so that an editor can jump to it.
        let line_start = moved.offset().saturating_sub(found.column());
        let column = escaped.offset_in_file(moved.offset()) - escaped.offset_in_file(line_start);
        let count = found.line_count();
        let contents =
            MietteSpanContents::new_named(self.shown_name(), found.data(), moved, line, column, count);
        Ok(Box::new(contents.with_language("toml")))
    }
}
