//! The text that findings are about. Its lines are looked up once: a file can
//! have thousands of mistakes, and miette counts from the start for each of them.

use std::ops::Range;

use miette::{MietteError, MietteSpanContents, SourceCode, SourceSpan, SpanContents};

use super::places::{Lines, Position};

/// A longer line would fill the screen, and miette panics beyond 65,535 columns.
const LONGEST_LINE: usize = 4096;

/// A text, its name and its lines.
#[derive(Clone, Debug)]
pub(super) struct NamedText {
    pub name: String,
    pub text: String,
    lines: Lines,
}

impl NamedText {
    /// Gives a text its name; `lines` are the lines of that text.
    pub fn new(name: &str, text: String, lines: Lines) -> Self {
        Self { name: name.to_owned(), text, lines }
    }

    /// Returns the position of a byte.
    pub fn position(&self, byte: usize) -> Position {
        self.lines.position(&self.text, byte)
    }

    /// Says whether the lines around these bytes are short enough to show.
    pub fn can_show(&self, span: &Range<usize>) -> bool {
        let start = |line: usize| self.lines.start(line).unwrap_or(self.text.len());
        let mut around = self.lines.line(span.start).saturating_sub(1)..=self.lines.line(span.end) + 1;
        around.all(|line| start(line + 1) - start(line) <= LONGEST_LINE)
    }

    /// Returns the line that a byte is in, or the start of a very long one.
    pub fn line_of(&self, byte: usize) -> &str {
        let start = self.lines.start(self.lines.line(byte)).unwrap_or_default();
        let end = self.text.floor_char_boundary(start + LONGEST_LINE);
        self.text.get(start..end).and_then(|rest| rest.lines().next()).unwrap_or_default()
    }
}

impl SourceCode for NamedText {
    /// Shows miette only the lines around the span, and moves what it finds to
    /// their place in the file.
    fn read_span<'a>(
        &'a self,
        span: &SourceSpan,
        before: usize,
        after: usize,
    ) -> Result<Box<dyn SpanContents<'a> + 'a>, MietteError> {
        let first = self.lines.line(span.offset()).saturating_sub(before);
        let last = self.lines.line(span.offset() + span.len()) + after + 1;
        let start = self.lines.start(first).unwrap_or_default();
        let end = self.lines.start(last + 1).unwrap_or(self.text.len());
        let window = self.text.get(start..end).ok_or(MietteError::OutOfBounds)?;
        let inside = SourceSpan::from((span.offset() - start, span.len()));
        let found = window.read_span(&inside, before, after)?;
        let moved = SourceSpan::from((found.span().offset() + start, found.span().len()));
        let (line, column, count) = (found.line() + first, found.column(), found.line_count());
        let contents =
            MietteSpanContents::new_named(self.name.clone(), found.data(), moved, line, column, count);
        Ok(Box::new(contents.with_language("toml")))
    }
}
