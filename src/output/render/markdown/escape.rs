//! Escapes untrusted text for Markdown.
//!
//! Text from a stack file, a cluster or a server error must never turn into a link, image, HTML tag, mention,
//! reference, quick action or heading. Anything that might do so is rendered as code.
//!
//! ```text
//! words   prose: harmless words are kept, and the rest become code spans
//! code    a name, as a code span
//! html    a name inside an HTML tag, where Markdown is not parsed
//! fence   lines, as a fenced code block
//! link    a link to a URL provided by the CI system
//! ```
//!
//! Backslash escapes are not enough. GitHub and GitLab look for mentions and references in the rendered HTML, where
//! the backslashes are gone, but they skip code. <https://github.com/github/cmark-gfm/issues/181>
//!
//! They recognize these patterns:
//! - `@name`, `@org/team`, `#123`, `GH-123`, `owner/name#123`, `name@commit`, URLs, and custom autolinks such as
//!   `TICKET-123`:
//!   <https://docs.github.com/en/get-started/writing-on-github/working-with-advanced-formatting/autolinked-references-and-urls>
//! - `!123`, `$123`, `&123`, `~label`, `%milestone`, `[vulnerability:123]`:
//!   <https://docs.gitlab.com/user/markdown/#gitlab-specific-references>
//! - Quick actions such as `/close` at the start of a line, even inside a `~~~` block. We therefore indent lines
//!   that start with a slash or other special character: <https://docs.gitlab.com/user/project/quick_actions/>
//! - Bare URLs: <https://github.github.com/gfm/#autolinks-extension->

use std::fmt::Write as _;

use crate::output::render::style::escaped;
use crate::value::{
    message::{Message, unlike_a_command},
    shell::plain,
};

/// The number of characters at which an inline name or sentence is truncated.
const MAX_INLINE_CHARS: usize = 600;

/// Truncates the text to the given number of characters, and appends `…` if anything was removed.
pub fn truncate_chars(text: &str, max_chars: usize) -> String {
    match text.char_indices().nth(max_chars) {
        None => text.to_owned(),
        Some((end, _)) => format!("{}…", &text[..end]),
    }
}

/// Joins the text into one line, escapes control characters, and limits the length.
fn to_single_line(text: &str) -> String {
    let lines: Vec<String> = text.lines().map(str::trim).filter(|line| !line.is_empty()).map(plain).collect();
    truncate_chars(&lines.join(" "), MAX_INLINE_CHARS)
}

/// Formats a name or a value as a code span.
pub fn code(text: &str) -> String {
    code_span(&unlike_a_command(&escaped(text)))
}

/// Formats the text as a code span.
///
/// The delimiter has one more backtick than the longest run of backticks in the text.
/// <https://github.github.com/gfm/#code-spans>
fn code_span(text: &str) -> String {
    let text = shorten_repeats(&to_single_line(text), '`');
    let text = text.trim();
    if text.is_empty() {
        return "(empty)".to_owned();
    }
    let ticks = "`".repeat(longest_run(text, '`') + 1);
    let space = if text.starts_with('`') || text.ends_with('`') { " " } else { "" };
    format!("{ticks}{space}{text}{space}{ticks}")
}

/// Formats the text as an HTML `<code>` element.
pub fn html_code(text: &str) -> String {
    let mut encoded = String::new();
    for c in to_single_line(&unlike_a_command(&escaped(text))).chars() {
        match c {
            c if c.is_alphanumeric() || " -._/".contains(c) => encoded.push(c),
            c => drop(write!(encoded, "&#{};", u32::from(c))),
        }
    }
    format!("<code>{encoded}</code>")
}

/// Escapes untrusted prose. Existing code spans and harmless words are kept, and all other words become code spans.
pub fn words(text: impl Into<Message>) -> String {
    short_words(text, usize::MAX)
}

/// Like [`words`], but truncates the text to the given number of characters.
pub fn short_words(text: impl Into<Message>, max_chars: usize) -> String {
    let mut text = to_single_line(&truncate_chars(&text.into().text(), max_chars));
    // Truncation may have removed a closing backtick.
    if text.ends_with('…') && text.matches('`').count() % 2 == 1 {
        text.push('`');
    }
    split_words(&text).into_iter().map(escape_word).collect::<Vec<_>>().join(" ")
}

/// Splits a line at spaces, except for spaces between a pair of backticks.
fn split_words(text: &str) -> Vec<&str> {
    let mut tokens = Vec::new();
    let mut start = 0;
    let mut quoted = false;
    let last = text.rfind('`');
    for (at, c) in text.char_indices() {
        match c {
            '`' => quoted = !quoted && last > Some(at),
            ' ' if !quoted => {
                tokens.push(&text[start..at]);
                start = at + 1;
            }
            _ => {}
        }
    }
    tokens.push(&text[start..]);
    tokens.retain(|token| !token.is_empty());
    tokens
}

/// Punctuation around a word, which stays outside the word's code span.
const LEADING_PUNCTUATION: [char; 3] = ['(', '"', '\''];
const TRAILING_PUNCTUATION: [char; 8] = ['.', ',', ':', ';', '?', ')', '"', '\''];

fn escape_word(token: &str) -> String {
    match token {
        "->" => return "→".to_owned(),
        "-" => return "–".to_owned(),
        "·" | "→" | "←" | "–" | "—" | "…" => return token.to_owned(),
        _ => {}
    }
    let inner = token.trim_start_matches(LEADING_PUNCTUATION);
    let before = &token[..token.len() - inner.len()];
    let core = restore_closing_paren(inner, inner.trim_end_matches(TRAILING_PUNCTUATION));
    let after = &inner[core.len()..];
    let quoted = core.strip_prefix('`').and_then(|core| core.strip_suffix('`'));
    match quoted.filter(|quoted| !quoted.contains('`')) {
        Some(quoted) if !quoted.trim().is_empty() => format!("{before}{}{after}", code_span(quoted)),
        _ if core.is_empty() => code(token),
        _ if !is_safe_word(core) => format!("{before}{}{after}", code(core)),
        // Markdown reads `1.` at the start of a line as a list item.
        _ if core.chars().all(|c| c.is_ascii_digit()) && after.starts_with(['.', ')']) => {
            format!("{before}{core}\\{after}")
        }
        _ => token.to_owned(),
    }
}

/// Returns `core` with its trailing `)` restored, if that parenthesis closes a `(` in the word, as in `f(x)`. `inner`
/// is the word before it was trimmed to `core`.
fn restore_closing_paren<'a>(inner: &'a str, core: &'a str) -> &'a str {
    let opens = core.matches('(').count() > core.matches(')').count();
    let end = core.len() + usize::from(opens && inner[core.len()..].starts_with(')'));
    &inner[..end]
}

/// Returns true if a word is safe without escaping: a number, a date, a time, or an ordinary word that does not
/// look like a ticket or a commit hash.
fn is_safe_word(core: &str) -> bool {
    let number = |core: &str| core.chars().all(|c| c.is_ascii_digit() || c == '.');
    let allowed = core.chars().all(|c| c.is_alphanumeric() || "-'’…".contains(c));
    let has_safe_ends =
        core.starts_with(char::is_alphanumeric) && core.ends_with(|c: char| c.is_alphanumeric() || c == '…');
    let doubled = core.contains("--") || core.contains("''");
    number(core)
        || is_date_or_time(core)
        || allowed && has_safe_ends && !doubled && !is_ticket_reference(core) && !is_commit_hash(core)
}

/// Matches dates and times such as `2026-11-20`, `18:25` and `18:25:21`.
fn is_date_or_time(core: &str) -> bool {
    let has_shape = |separator: char, widths: &[usize]| {
        let parts: Vec<&str> = core.split(separator).collect();
        let digits = |part: &&str| part.chars().all(|c| c.is_ascii_digit());
        parts.iter().all(digits) && parts.iter().map(|part| part.len()).eq(widths.iter().copied())
    };
    has_shape('-', &[4, 2, 2]) || has_shape(':', &[2, 2]) || has_shape(':', &[2, 2, 2])
}

/// Matches ticket references such as `GH-123` and `TICKET-123`.
fn is_ticket_reference(core: &str) -> bool {
    core.split('-').skip(1).any(|part| part.starts_with(|c: char| c.is_numeric()))
}

/// Matches words that could be mistaken for a commit hash.
fn is_commit_hash(core: &str) -> bool {
    core.len() >= 7
        && core.chars().all(|c| c.is_ascii_hexdigit())
        && core.contains(|c: char| c.is_ascii_digit())
}

/// Formats lines as a fenced code block. The delimiter is longer than any run of tildes in the lines.
/// <https://github.github.com/gfm/#fenced-code-blocks>
pub fn fenced_block(language: &str, lines: &[String]) -> String {
    let lines: Vec<String> = lines.iter().map(|line| shorten_repeats(&plain(line), '~')).collect();
    let run = lines.iter().map(|line| longest_run(line, '~')).max().unwrap_or(0);
    let fence = "~".repeat(3.max(run + 1));
    let mut text = format!("{fence}{language}\n");
    for line in lines {
        let has_safe_start = line.starts_with(|c: char| c.is_alphanumeric() || " +-!@".contains(c));
        let space = if has_safe_start || line.is_empty() { "" } else { " " };
        let _infallible = writeln!(text, "{space}{line}");
    }
    text + &fence + "\n"
}

/// Formats a link. Returns `None` if the URL is not HTTP(S), is too long, or contains unexpected characters.
pub fn link(label: &str, url: &str) -> Option<String> {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "-._~:/?#@!$&*+,;=%".contains(c);
    let is_http = url.starts_with("https://") || url.starts_with("http://");
    (is_http && url.len() <= 2000 && url.chars().all(is_allowed)).then(|| format!("[{label}](<{url}>)"))
}

/// Shortens long runs of `repeated`, because a delimiter must be longer than any such run. Markdown parsers only
/// count up to 80 backticks around a code span, and up to 255 tildes around a code block.
fn shorten_repeats(text: &str, repeated: char) -> String {
    const LONGEST: usize = 16;
    let mut run = 0;
    let mut cut = String::with_capacity(text.len());
    for c in text.chars() {
        run = if c == repeated { run + 1 } else { 0 };
        match run {
            0..=LONGEST => cut.push(c),
            run if run == LONGEST + 1 => cut.push('…'),
            _ => {}
        }
    }
    cut
}

fn longest_run(text: &str, repeated: char) -> usize {
    text.split(|c| c != repeated).map(|run| run.chars().count()).max().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_words_are_kept_and_markup_becomes_code() {
        let table = [
            ("only 2 of 3 voters are healthy", "only 2 of 3 voters are healthy"),
            ("`orders-2` does not answer.", "`orders-2` does not answer."),
            ("replicas 5 -> 4, (wait)", "replicas 5 → 4, (wait)"),
            ("set by @octocat, see #1", "set by `@octocat`, see `#1`"),
            ("GH-12 and own/er#1!", "`GH-12` and `own/er#1!`"),
            ("!1 $2 &3 ~bug %8.6", "`!1` `$2` `&3` `~bug` `%8.6`"),
            ("www.example.com https://a.b", "`www.example.com` `https://a.b`"),
            ("/close", "`/close`"),
            ("1. one", "1\\. one"),
            ("takes 3.", "takes 3\\."),
            ("<b>x</b> [a](b) ![c](d)", "`<b>x</b>` `[a](b)` `![c](d)`"),
            ("one ` tick", "one `` ` `` tick"),
            ("a `b c` d `e", "a `b c` d `` `e ``"),
            ("two\nlines", "`two\\nlines`"),
            ("it's well-known (e.g.)", "it's well-known (`e.g`.)"),
            ("at 2026-11-20 18:25:21 UTC", "at 2026-11-20 18:25:21 UTC"),
            ("bell \u{7} \u{202e}", "bell `\\u{7}` `\\u{202e}`"),
            ("# heading", "`#` heading"),
            ("*a* _b_ - +", "`*a*` `_b_` – `+`"),
        ];
        for (text, expected) in table {
            assert_eq!(words(text), expected, "{text}");
        }
    }

    #[test]
    fn code_fence_is_longer_than_any_tilde_run_in_the_content() {
        let lines = ["~~~~".to_owned(), "/close".to_owned(), "a\nb".to_owned()];
        assert_eq!(fenced_block("text", &lines), "~~~~~text\n ~~~~\n /close\na\\nb\n~~~~~\n");
    }

    #[test]
    fn long_runs_of_backticks_and_tildes_are_shortened() {
        let text = code(&"`".repeat(200));
        assert_eq!((text.matches('`').count(), text.contains("`…")), (16 + 2 * 17, true));
        assert!(fenced_block("text", &["~".repeat(300)]).starts_with(&format!("{}text", "~".repeat(17))));
    }

    #[test]
    fn html_escapes_tags_and_mentions() {
        assert_eq!(html_code("a</summary>&@b"), "<code>a&#60;/summary&#62;&#38;&#64;b</code>");
    }

    #[test]
    fn link_accepts_only_well_formed_http_urls() {
        assert_eq!(link("run", "https://a.b/c?d=e").as_deref(), Some("[run](<https://a.b/c?d=e>)"));
        for url in ["javascript:alert(1)", "https://a.b/>x", "https://a b", "https://a\n"] {
            assert_eq!(link("run", url), None, "{url}");
        }
    }
}
