//! Masks values that may be secret, because diagnostics also print the lines around an error.
//!
//! Masking preserves the length in bytes, so spans stay valid.

use std::ops::Range;

use super::{finding::holds, invisible::plain, places::Places};
use crate::value::recipient::without_private_keys;

/// Keys whose values, and everything inside them, are secret.
const SECRET: [&str; 2] = ["cluster.token", "etcd.extra_env"];

/// Returns true if the value at this key path must never be printed.
pub(super) fn secret(path: &str) -> bool {
    SECRET.iter().any(|outer| holds(outer, path))
}

/// Returns the text with secret values replaced by asterisks. After a syntax error the parser may have missed some
/// keys, so we also search the text line by line.
pub(super) fn masked(text: &str, places: &Places, whole: bool) -> String {
    let mut bytes = text.as_bytes().to_vec();
    for (path, place) in &places.keys {
        // Skip tables: their span is the header, and only the values inside them are secret.
        let inside = format!("{path}.");
        let next = places.keys.range(inside.clone()..).next();
        let table = next.is_some_and(|(key, _)| key.starts_with(&inside));
        let has_password =
            path == "backup.endpoint" && text.get(place.value.clone()).is_some_and(|url| url.contains('@'));
        if secret(path) && !table || has_password {
            hide(&mut bytes, place.value.clone());
        }
    }
    if !whole {
        lines_with_secrets(text).into_iter().for_each(|range| hide(&mut bytes, range));
    }
    without_private_keys(String::from_utf8(bytes).unwrap_or_else(|_| text.to_owned()))
}

fn hide(bytes: &mut [u8], value: Range<usize>) {
    let quote = |at: usize| usize::from(matches!(bytes.get(at), Some(b'"' | b'\'')));
    let value = value.start + quote(value.start)..value.end - quote(value.end.saturating_sub(1));
    let hidden = bytes.get_mut(value).unwrap_or_default();
    hidden.iter_mut().filter(|byte| **byte != b'\n').for_each(|byte| *byte = b'*');
}

/// Finds the byte ranges of secret values without the TOML parser. If in doubt, it treats text as secret.
fn lines_with_secrets(text: &str) -> Vec<Range<usize>> {
    let (mut found, mut section, mut hiding, mut start) = (Vec::new(), String::new(), false, 0);
    // The closing quotes of the multi-line string that we are inside, if any.
    let mut open: Option<&str> = None;
    for line in text.split_inclusive('\n') {
        let (at, content) = (start, line.trim_end());
        start += line.len();
        let from = match (open, header(content), content.split_once('=')) {
            (Some(_), ..) => Some(0),
            (None, Some(name), _) => {
                (section, hiding) = (name, false);
                None
            }
            (None, None, Some((key, _))) if is_key(key) => {
                hiding = secret(&format!("{section}.{}", bare(key)));
                if hiding { Some(key.len() + 1) } else { inline(content) }
            }
            _ if hiding => Some(0),
            _ => inline(content),
        };
        let Some(from) = from else { continue };
        let value = &content[from..];
        open = match open {
            Some(end) => Some(end).filter(|end| !value.contains(end)),
            None => ["\"\"\"", "'''"].into_iter().find(|quotes| value.matches(quotes).count() == 1),
        };
        let from = from + (value.len() - value.trim_start().len());
        found.push(at + from..at + content.len());
    }
    found
}

/// Returns the table's name if the line is a table header.
pub(super) fn header(line: &str) -> Option<String> {
    let line = plain(line);
    let name = line.trim_start().strip_prefix('[')?.trim_start_matches('[');
    let name = name.split([']', '#']).next().unwrap_or_default();
    is_key(name).then(|| bare(name))
}

fn is_key(text: &str) -> bool {
    plain(text).chars().all(|c| c.is_alphanumeric() || "-_.\"' \t".contains(c))
}

fn bare(key: &str) -> String {
    plain(key).chars().filter(|c| !"\"' \t".contains(*c)).collect()
}

/// Looks for a secret key anywhere in the line, such as in an inline table, and returns the offset after its `=`.
fn inline(line: &str) -> Option<usize> {
    let names = SECRET.iter().filter_map(|path| path.rsplit('.').next());
    // A URL may have a password in it.
    let names = names.chain(line.contains('@').then_some("endpoint"));
    let after = names.filter_map(|name| Some(line.find(name)? + name.len())).min()?;
    Some(after + line[after..].find('=')? + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Masks the text as if the parser had found no keys.
    fn shown(text: &str) -> String {
        masked(text, &Places::default(), false)
    }

    #[test]
    fn secrets_in_a_file_with_syntax_errors_are_hidden() {
        let table = [
            ("[cluster]\ntoken = \"a\"\nmembers = 3 x\n", "[cluster]\ntoken = \"*\"\nmembers = 3 x\n"),
            (
                "[etcd.extra_env]\nA = b=c\nd e\n[stack]\nname = x\n",
                "[etcd.extra_env]\nA = ***\n***\n[stack]\nname = x\n",
            ),
            ("[ etcd . \"extra_env\" ]\nA = 'b\n", "[ etcd . \"extra_env\" ]\nA = '*\n"),
            ("[etcd]\nextra_env.A = b\nquota = 1 1\n", "[etcd]\nextra_env.A = *\nquota = 1 1\n"),
            ("\u{200b}[etcd.extra_env]\nA\u{a0}= b\n", "\u{200b}[etcd.extra_env]\nA\u{a0}= *\n"),
            ("x y\nendpoint = \"s://u:p@h\"\n", "x y\nendpoint = \"*********\"\n"),
            ("etcd = { extra_env = { A = b } }\n", "etcd = { extra_env = ***********\n"),
            (
                "[cluster]\ntoken = \"\"\"\na = b\n\"\"\"\nx = y\n",
                "[cluster]\ntoken = \"*\"\n*****\n\"*\"\nx = y\n",
            ),
        ];
        for (text, expected) in table {
            assert_eq!(shown(text), expected, "{text}");
        }
    }
}
