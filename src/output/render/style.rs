//! Colours and line wrapping. Colour is always accompanied by a symbol or word, so plain output loses no
//! information.

use anstyle::{AnsiColor, Style as Ansi};
use jiff::Timestamp;
use unicode_width::UnicodeWidthStr as _;

use crate::value::{command::starts_with_program, message::Message};
pub use crate::value::{
    message::escaped,
    quantity::count,
    shell::{plain, quoted},
};

/// The colour support and width of an output stream. The methods that colour text also escape it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Style {
    /// Whether colours may be used.
    pub color: bool,
    /// The line width, in columns.
    pub width: usize,
}

/// Disables colours and wrapping, for text that is embedded in HTML or Markdown.
pub const PLAIN: Style = Style { color: false, width: usize::MAX };

impl Style {
    /// Colours text green, for additions and healthy states.
    pub fn good(&self, text: &str) -> String {
        self.paint(text, AnsiColor::Green.on_default())
    }

    /// Colours text yellow, for changes and warnings.
    pub fn mind(&self, text: &str) -> String {
        self.paint(text, AnsiColor::Yellow.on_default())
    }

    /// Colours text bold red, for errors and deletions.
    pub fn bad(&self, text: &str) -> String {
        self.paint(text, AnsiColor::Red.on_default().bold())
    }

    /// Makes text bold, for headings.
    pub fn bold(&self, text: &str) -> String {
        self.paint(text, Ansi::new().bold())
    }

    /// Dims text, for minor details.
    pub fn dim(&self, text: &str) -> String {
        self.paint(text, Ansi::new().dimmed())
    }

    fn paint(&self, text: &str, style: Ansi) -> String {
        self.paint_lines(&plain(text), style)
    }

    /// Colours the result of [`wrap`](Self::wrap), which is already escaped and may have several lines.
    pub(super) fn paint_lines(&self, text: &str, style: Ansi) -> String {
        if self.color { format!("{style}{text}{style:#}") } else { text.to_owned() }
    }

    /// Appends `words` to the prefix `first`, wrapping at spaces and indenting later lines by `indent`. Single
    /// words and commands in backquotes are never split, so that they can be copied.
    ///
    /// A string in `words` is foreign text, so even its line breaks are escaped. `first` may be coloured, so
    /// the caller must escape it.
    pub fn wrap(&self, first: &str, indent: usize, words: impl Into<Message>) -> String {
        let words = words.into().text();
        let mut text = first.to_owned();
        let mut column = visible_width(first);
        for (number, line) in words.trim_end().lines().enumerate() {
            let mut is_first_word = true;
            if number > 0 {
                column = start_indented_line(&mut text, indent);
            }
            for word in split_words(line) {
                let length = word.width();
                let space = usize::from(!is_first_word);
                let would_fit_below = column > indent && indent + length <= self.width;
                // GitHub Actions runs a line that starts with `::` as a command, even if the line is indented.
                let may_start_line = !word.starts_with("::") && (!is_first_word || would_fit_below);
                if column + space + length > self.width && may_start_line {
                    column = start_indented_line(&mut text, indent);
                } else if !is_first_word {
                    text.push(' ');
                    column += 1;
                }
                text.push_str(word);
                column += length;
                is_first_word = false;
            }
        }
        text
    }

    /// Like [`wrap`](Self::wrap), but adds a trailing newline.
    pub(crate) fn line(&self, first: &str, indent: usize, words: impl Into<Message>) -> String {
        self.wrap(first, indent, words) + "\n"
    }

    /// Joins `parts` with `·`. A part that does not fit starts a new line, indented by `indent`. The parts
    /// may be coloured, so the caller must escape them.
    pub fn join(&self, indent: usize, parts: &[String]) -> String {
        const SEPARATOR: &str = "  ·  ";
        let mut text = String::new();
        let mut column = 0;
        for part in parts {
            let length = visible_width(part);
            if column > 0 && column + visible_width(SEPARATOR) + length > self.width {
                column = start_indented_line(&mut text, indent);
            } else if column > 0 {
                text.push_str(SEPARATOR);
                column += visible_width(SEPARATOR);
            }
            text.push_str(part);
            column += length;
        }
        text
    }
}

/// Splits a line at spaces, keeping each command in backquotes together.
fn split_words(line: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut start = 0;
    let mut in_command = false;
    for (at, mark) in line.match_indices([' ', '`']) {
        let rest = &line[at + 1..];
        if mark == "`" {
            in_command = !in_command
                && (starts_with_program(rest) || rest.starts_with("--set-json "))
                && rest.contains('`');
        } else if !in_command {
            words.push(&line[start..at]);
            start = at + 1;
        }
    }
    words.push(&line[start..]);
    words
}

fn start_indented_line(text: &mut String, indent: usize) -> usize {
    text.truncate(text.trim_end_matches(' ').len());
    text.push('\n');
    text.push_str(&" ".repeat(indent));
    indent
}

/// Escapes a line but keeps its backquotes. Use it for a value that a diff must show exactly, and for a line
/// of a message that is already rendered.
pub fn verbatim(line: &str) -> Message {
    Message::from_rendered(&plain(line))
}

/// Counts the terminal columns that `text` takes, ignoring colour codes.
pub fn visible_width(text: &str) -> usize {
    anstream::adapter::strip_str(text).to_string().width()
}

/// Pads `text` with trailing spaces to `width` columns.
pub fn padded(text: &str, width: usize) -> String {
    format!("{text}{}", " ".repeat(width.saturating_sub(visible_width(text))))
}

/// Formats a size, such as `20 KiB` or `1.2 GiB`.
pub fn bytes(count: u64) -> String {
    let units = ["B", "KiB", "MiB", "GiB", "TiB"];
    let mut value = count as f64;
    let mut unit = 0;
    while value >= 1024.0 && unit + 1 < units.len() {
        value /= 1024.0;
        unit += 1;
    }
    if value < 10.0 && unit > 0 && value.fract() >= 0.05 {
        format!("{value:.1} {}", units[unit])
    } else {
        format!("{value:.0} {}", units[unit])
    }
}

/// Formats a time in UTC, to the minute.
pub fn when(time: Timestamp) -> String {
    time.strftime("%Y-%m-%d %H:%M UTC").to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::value::message::message;

    #[test]
    fn wrap_never_starts_a_line_with_a_workflow_command() {
        let style = Style { color: false, width: 10 };
        assert_eq!(style.wrap("", 2, "the value ::error::x is bad"), "the value ::error::x\n  is bad");
    }

    #[test]
    fn wrap_breaks_at_spaces_and_never_inside_a_word() {
        let style = Style { color: false, width: 20 };
        assert_eq!(
            style.wrap("  1 ", 4, "create Namespace/etcd-orders now"),
            "  1 create\n    Namespace/etcd-orders\n    now"
        );
    }

    #[test]
    fn control_sequences_are_shown_and_not_interpreted() {
        let style = Style { color: false, width: 40 };
        let words = message!("{foreign}\nnext line\n", foreign = "red \u{1b}[31m\nand a bell \u{7}");
        assert_eq!(style.wrap("  ", 4, words), "  red \\u{1b}[31m\\nand a bell \\u{7}\n    next line");
        assert_eq!(style.bold("a\n\u{202e}"), "a\\n\\u{202e}");
    }

    #[test]
    fn join_moves_a_part_that_does_not_fit_to_the_next_line() {
        let style = Style { color: true, width: 20 };
        let parts = [style.bold("orders"), "plan 7f3a".to_owned(), "namespace etcd".to_owned()];
        assert_eq!(
            anstream::adapter::strip_str(&style.join(2, &parts)).to_string(),
            "orders  ·  plan 7f3a\n  namespace etcd"
        );
    }

    #[test]
    fn a_file_name_in_a_command_is_quoted_where_a_shell_would_split_it() {
        assert_eq!(["a/b.toml", "my file", "it's"].map(quoted), ["a/b.toml", "'my file'", r"'it'\''s'"]);
    }

    #[test]
    fn bytes_are_shown_with_a_unit_that_fits() {
        assert_eq!([0, 1023, 20480, 1_288_490_189].map(bytes), ["0 B", "1023 B", "20 KiB", "1.2 GiB"]);
    }

    #[test]
    fn wide_and_combining_characters_are_measured_in_columns() {
        assert_eq!([padded("注文", 6), padded("e\u{301}", 2)], ["注文  ", "e\u{301} "]);
        assert_eq!(Style { color: false, width: 8 }.wrap("", 0, "注文 注文"), "注文\n注文");
    }
}
