//! Text that is safe to show in a terminal, and to paste into a shell.

/// Ranges of characters that are invisible, or that reorder the text around them.
const INVISIBLE_CHARACTERS: [(char, char); 14] = [
    ('\u{ad}', '\u{ad}'),
    ('\u{34f}', '\u{34f}'),
    ('\u{600}', '\u{605}'),
    ('\u{61c}', '\u{61c}'),
    ('\u{115f}', '\u{1160}'),
    ('\u{17b4}', '\u{17b5}'),
    ('\u{180b}', '\u{180f}'),
    ('\u{200b}', '\u{200f}'),
    ('\u{2028}', '\u{202e}'),
    ('\u{2060}', '\u{206f}'),
    ('\u{3164}', '\u{3164}'),
    ('\u{fe00}', '\u{fe0f}'),
    ('\u{feff}', '\u{feff}'),
    ('\u{e0000}', '\u{e0fff}'),
];

fn is_unprintable(c: char) -> bool {
    c.is_control()
        || !c.is_ascii() && INVISIBLE_CHARACTERS.iter().any(|(first, last)| (*first..=*last).contains(&c))
}

/// Escapes control characters, bidirectional controls and invisible characters, as in `\u{1b}`.
pub fn plain(text: &str) -> String {
    let mut shown = String::with_capacity(text.len());
    for c in text.chars() {
        if is_unprintable(c) {
            shown.extend(c.escape_default());
        } else {
            shown.push(c);
        }
    }
    shown
}

/// Escapes a value as a single shell word, adding quotes only if needed.
pub fn quoted(name: &str) -> String {
    if !name.is_empty() && name.chars().all(is_safe_unquoted) { name.to_owned() } else { always_quoted(name) }
}

fn is_safe_unquoted(c: char) -> bool {
    (c.is_alphanumeric() || "/._-+=:,@%".contains(c)) && !is_unprintable(c)
}

/// Like [`quoted`], but the word always has quotes.
///
/// Messages must not contain stray backquotes or unprintable characters, so a value that contains any is written like
/// `$'a\140b'`. An old `sh` without this syntax gets the wrong value, but still reads a single word and executes
/// nothing.
pub(crate) fn always_quoted(value: &str) -> String {
    if !value.contains(|c| c == '`' || is_unprintable(c)) {
        return format!("'{}'", value.replace('\'', r"'\''"));
    }
    let escape = |byte: u8| {
        let c = char::from(byte);
        if c.is_ascii() && is_safe_unquoted(c) { c.to_string() } else { format!("\\{byte:03o}") }
    };
    format!("$'{}'", value.bytes().map(escape).collect::<String>())
}

/// Splits a line of [`quoted`] words into their values. `None` if a quote or an escape is incomplete.
pub(crate) fn split(line: &str) -> Option<Vec<String>> {
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut rest = line;
    while let Some(first) = rest.chars().next() {
        rest = &rest[first.len_utf8()..];
        match first {
            ' ' => words.extend(word.take()),
            '$' if rest.starts_with('\'') => {
                let (escaped, after) = rest[1..].split_once('\'')?;
                word.get_or_insert_default().push_str(&decode_octal(escaped)?);
                rest = after;
            }
            '\'' => {
                let (literal, after) = rest.split_once('\'')?;
                word.get_or_insert_default().push_str(literal);
                rest = after;
            }
            '\\' => {
                rest = rest.strip_prefix('\'')?;
                word.get_or_insert_default().push('\'');
            }
            other => word.get_or_insert_default().push(other),
        }
    }
    words.extend(word);
    Some(words)
}

fn decode_octal(escaped: &str) -> Option<String> {
    let mut parts = escaped.split('\\');
    let mut bytes = parts.next()?.as_bytes().to_vec();
    for part in parts {
        let (digits, literal) = part.split_at_checked(3)?;
        bytes.push(u8::from_str_radix(digits, 8).ok()?);
        bytes.extend(literal.bytes());
    }
    String::from_utf8(bytes).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quoted_words_split_into_their_values() {
        let values = ["a", "", "it's  $'so'", "a`b\\140\n7", "ä\u{202e}'", "\u{3164}"];
        let line = values.map(quoted).join(" ");
        assert_eq!(plain(&line).replace('`', ""), line);
        assert_eq!(split(&line).unwrap(), values);
        assert_eq!(split("a 'b"), None);
    }
}
