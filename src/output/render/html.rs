//! Clusters and plans as a page for a browser: one file that needs no server and no script, in
//! light and dark, on paper and on a phone. `maud` is used only here: it escapes every value.
//!
//! ```text
//! clusters   what `status` knows: the fleet, and then each cluster
//! plans      what a plan would change, and its steps with the voters at each
//! members    voters as a picture
//! ```

use jiff::Timestamp;
use maud::{DOCTYPE, Markup, PreEscaped, html};

use super::when;

mod clusters;
mod members;
mod plans;

pub use clusters::clusters;
pub(crate) use clusters::in_contexts;
pub use plans::plans;

const STYLE: &str = include_str!("html/style.css");

/// A whole page.
fn page(title: &str, made_at: Timestamp, content: &Markup) -> String {
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                // Nothing is loaded from anywhere, whatever a name contains.
                meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'";
                title { (title) }
                style { (PreEscaped(STYLE)) }
            }
            body {
                main { (content) }
                footer { "etcdctl-stack " (env!("CARGO_PKG_VERSION")) ", " (when(made_at)) }
            }
        }
    };
    page.into_string()
}

/// How much something asks for attention.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Tone {
    Bad,
    Mind,
    Calm,
    Good,
}

impl Tone {
    /// Its class in the style sheet.
    fn class(self) -> &'static str {
        match self {
            Tone::Bad => "bad",
            Tone::Mind => "mind",
            Tone::Calm => "calm",
            Tone::Good => "good",
        }
    }
}

/// A word that stands out.
fn badge(tone: Tone, words: &str) -> Markup {
    html! { span.badge.(tone.class()) { (words) } }
}

/// A sentence, with what it has in backquotes as code. A backquote without a partner stays.
fn prose(text: &str) -> Markup {
    let (mut parts, mut rest) = (Vec::new(), text);
    while let Some((words, after)) = rest.split_once('`')
        && let Some((quoted, after)) = after.split_once('`')
    {
        parts.push((words, quoted));
        rest = after;
    }
    html! { @for (words, quoted) in parts { (words) code { (quoted) } } (rest) }
}

/// Sentences, each on a line of its own.
fn notes(tone: Tone, lines: &[String]) -> Markup {
    html! {
        @if !lines.is_empty() {
            ul.notes.(tone.class()) { @for line in lines { li { (prose(line)) } } }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn backquotes_become_code_and_nothing_else_becomes_markup() {
        assert_eq!(prose("run `a <b>` or ` c").into_string(), "run <code>a &lt;b&gt;</code> or ` c");
    }
}
