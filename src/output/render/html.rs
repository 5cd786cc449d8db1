//! Renders clusters and plans as a self-contained HTML page without scripts. The page supports light and dark
//! themes, printing and small screens. The templates use `maud`, which escapes every value.
//!
//! ```text
//! clusters   the status page: an overview, then each cluster
//! plans      each plan's changes and steps, with the voter count at each step
//! members    diagrams of the voters
//! ```

use jiff::Timestamp;
use maud::{DOCTYPE, Html, html};

use super::{plain, style::escaped, when};
use crate::value::message::Message;

mod clusters;
mod members;
mod plans;

pub use clusters::clusters;
pub use plans::plans;

const STYLE: Html = Html::from_already_escaped_const(include_str!("html/style.css"));

/// A line break of our own. `maud` escapes `&`, so no value can contain this.
const LINE_BREAK: Html = Html::from_already_escaped_const("&#10;");

/// Wraps `content` in a complete HTML document. Also escapes control characters, which `maud` leaves alone.
fn page(title: &str, made_at: Timestamp, content: Html) -> String {
    let content =
        Html::from_already_escaped(plain(&content.into_string()).replace(&LINE_BREAK.into_string(), "\n"));
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                // Forbid scripts and external resources, in case a name ever injects markup.
                meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'";
                title { (escaped(title)) }
                style { (STYLE) }
            }
            body {
                main { (content) }
                footer { "etcdctl-stack " (env!("CARGO_PKG_VERSION")) ", " (when(made_at)) }
            }
        }
    };
    page.into_string()
}

/// The severity that determines an element's colour. The most severe sorts first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Tone {
    Bad,
    Mind,
    Calm,
    Good,
}

impl Tone {
    /// Returns the CSS class.
    fn class(self) -> &'static str {
        match self {
            Tone::Bad => "bad",
            Tone::Mind => "mind",
            Tone::Calm => "calm",
            Tone::Good => "good",
        }
    }
}

/// Renders a short, coloured label.
fn badge(tone: Tone, words: &str) -> Html {
    html! { span.badge.(tone.class()) { (words) } }
}

/// Converts text in backquotes to `<code>` elements. An unmatched backquote is kept as text.
fn render_code_spans(message: impl Into<Message>) -> Html {
    let text = message.into().text();
    let lines = |text: &str| {
        html! { @for (index, line) in text.split('\n').enumerate() { @if index > 0 { (LINE_BREAK) } (line) } }
    };
    let mut parts = Vec::new();
    let mut rest = text.as_str();
    while let Some((words, after)) = rest.split_once('`')
        && let Some((quoted, after)) = after.split_once('`')
    {
        parts.push((words, quoted));
        rest = after;
    }
    html! { @for (words, quoted) in parts { (lines(words)) code { (lines(quoted)) } } (lines(rest)) }
}

/// Renders `lines` as a list, or nothing if there are none.
fn note_list(tone: Tone, lines: &[Message]) -> Html {
    html! {
        @if !lines.is_empty() {
            ul.notes.(tone.class()) { @for line in lines { li { (render_code_spans(line)) } } }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_our_own_line_breaks_reach_the_page() {
        let content = html! { "a\n\u{202e}&#10;" (LINE_BREAK) };
        let text = page("b\u{1b}", Timestamp::UNIX_EPOCH, content);
        assert!(text.contains("<main>a\\n\\u{202e}&amp;#10;\n</main>"), "{text}");
        assert!(text.contains("<title>b\\u{1b}</title>"), "{text}");
    }

    #[test]
    fn backquotes_become_code_and_nothing_else_becomes_markup() {
        assert_eq!(
            render_code_spans("run `a <b>` or ` c").into_string(),
            "run <code>a &lt;b&gt;</code> or ` c"
        );
    }
}
