//! Finds the places where output shows planted text as something other than text.

use std::collections::BTreeMap;

use etcdctl_stack::value::{command::Command, message::Message};
use serde_json::{Value, json};

use crate::plant::{self, COMMAND, FLAG};

/// The leaks in the outputs that have been checked so far.
#[derive(Default)]
pub struct Leaks {
    /// For each leak and its line, where the text was first planted.
    found: BTreeMap<(Leak, String), String>,
    /// Whether any document shows the planted command.
    is_shown: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Leak {
    /// The planted command has gained the reader's stack file.
    Completed,
    /// The planted command is set off like a command that we suggest.
    LooksLikeOurs,
    /// A suggested command has the planted flag outside quotes.
    Suggested,
    /// A control or bidirectional character is not escaped.
    RawControl,
    /// GitHub Actions would take the line for a command. It ignores indentation.
    WorkflowCommand,
}

impl Leaks {
    /// Checks terminal text, Markdown or HTML.
    pub fn check_document(&mut self, document: &str, place: &str) {
        self.is_shown |= document.contains(FLAG);
        for line in document.split('\n') {
            let looks_like_ours = text_before_lookalikes(line).any(|before| !starts_exact_value(before));
            self.check_line(line, looks_like_ours, place);
        }
    }

    /// Checks a message's commands, and the text that JSON has for the message.
    pub fn check_message(&mut self, message: &Message, place: &str) {
        for line in message.commands().map(Command::line) {
            if line.replace(r"'\''", "").split('\'').step_by(2).any(|unquoted| unquoted.contains(FLAG)) {
                self.add(Leak::Suggested, &line, place);
            }
        }
        self.check_message_text(&message.text(), place);
    }

    /// Checks the messages in a plan's JSON. The other fields hold data, which must be exact.
    pub fn check_plan_json(&mut self, plan: &Value, place: &str) {
        let items = |field: &str| plan[field].as_array().into_iter().flatten();
        let mut messages = Vec::from_iter(items("warnings"));
        messages.extend(items("checks").map(|check| &check["detail"]));
        for diagnostic in items("diagnostics") {
            messages.extend(["summary", "detail", "facts"].map(|field| &diagnostic[field]));
        }
        for (_, text) in plant::strings(&json!(messages)) {
            self.check_message_text(&text, place);
        }
    }

    /// Fails if there is a leak, or if no document shows the text that was planted in `subject`.
    #[track_caller]
    pub fn assert_none(&self, subject: &str) {
        let lines =
            self.found.iter().map(|((leak, line), place)| format!("{place}\n    {leak:?}: {line:?}\n"));
        assert!(self.found.is_empty(), "{} leaks:\n{}", self.found.len(), String::from_iter(lines));
        assert!(self.is_shown, "nothing shows the text planted in {subject}, so the test proves nothing");
    }

    /// Adds what another thread has found.
    pub fn merge(&mut self, other: Leaks) {
        for (leak, place) in other.found {
            self.found.entry(leak).or_insert(place);
        }
        self.is_shown |= other.is_shown;
    }

    fn check_message_text(&mut self, text: &str, place: &str) {
        for line in text.split('\n') {
            self.check_line(line, text_before_lookalikes(line).next().is_some(), place);
        }
    }

    fn check_line(&mut self, line: &str, looks_like_ours: bool, place: &str) {
        let is_completed = [".toml", ".toml'"].iter().any(|file| line.contains(&format!("{file} {FLAG}")));
        let results = [
            (Leak::Completed, is_completed),
            (Leak::LooksLikeOurs, looks_like_ours),
            (Leak::RawControl, line.contains(is_control)),
            (Leak::WorkflowCommand, line.trim_start().starts_with("::error::")),
        ];
        for (leak, has_leaked) in results {
            if has_leaked {
                self.add(leak, line, place);
            }
        }
    }

    fn add(&mut self, leak: Leak, line: &str, place: &str) {
        self.found.entry((leak, excerpt(line))).or_insert_with(|| place.to_owned());
    }
}

/// Returns the text before each planted command that starts a code span.
fn text_before_lookalikes(line: &str) -> impl Iterator<Item = &str> {
    let before = line.match_indices(COMMAND).map(|(at, _)| &line[..at]);
    before.filter(|before| before.ends_with('`') || before.ends_with("<code>"))
}

/// Diffs and excerpts from a stack file must show a value exactly, with its backquotes. They put the value in double
/// quotes, or compare its lines one by one.
fn starts_exact_value(text: &str) -> bool {
    let html_line = text.rsplit_once("<span class=").and_then(|(_, span)| span.split_once('>'));
    let line = html_line.map_or(text, |(_, line)| line);
    let is_line_of_value = line.starts_with("  ") && line.trim_start().starts_with(['-', '+']);
    is_line_of_value || ends_in_double_quotes(text)
}

fn ends_in_double_quotes(text: &str) -> bool {
    text.replace("&quot;", "\"").replace("\\\"", "").matches('"').count() % 2 == 1
}

fn is_control(c: char) -> bool {
    c.is_control() || matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Returns the part of a line around the planted text. A line of HTML can hold most of a page.
fn excerpt(line: &str) -> String {
    let at = line.find(is_control).or_else(|| line.find(FLAG)).unwrap_or(0);
    let start = line[..at].chars().count().saturating_sub(150);
    line.chars().skip(start).take(250).collect()
}

#[test]
fn each_kind_of_leak_is_found() {
    let leaks_in = |document: &str| {
        let mut leaks = Leaks::default();
        leaks.check_document(document, "");
        Vec::from_iter(leaks.found.into_keys().map(|(leak, _)| leak))
    };
    let [with_backquotes, bare] = plant::texts("run");
    assert_eq!(leaks_in(&with_backquotes), [Leak::LooksLikeOurs, Leak::RawControl, Leak::WorkflowCommand]);
    assert_eq!(leaks_in(&bare), [Leak::RawControl]);
    assert_eq!(leaks_in(&format!("<p class=\"a\"><code>{COMMAND}</code>")), [Leak::LooksLikeOurs]);
    assert_eq!(leaks_in(&COMMAND.replace("FILE", "a.toml")), [Leak::Completed]);
    assert_eq!(leaks_in(&format!("+ note: \"run `{COMMAND}`\"")), []);
    assert_eq!(leaks_in(&Message::from(with_backquotes).text()), []);
}

#[test]
fn planted_flag_leaks_into_a_command_only_outside_quotes() {
    let has_leak = |command: Command| {
        let mut leaks = Leaks::default();
        leaks.check_message(&command.into(), "");
        leaks.found.keys().any(|(leak, _)| *leak == Leak::Suggested)
    };
    assert!(has_leak(Command::tool("destroy").arg(FLAG)));
    assert!(!has_leak(Command::kubectl(["delete", "node", &format!("it's {COMMAND}")])));
}
