//! Masks values that may be secret, because diagnostics also print the lines around an error.
//!
//! Masking preserves the length in bytes, so spans stay valid.

use std::ops::Range;

use super::{finding::path_contains, invisible::normalize_odd_characters, places::Places};
use crate::value::recipient::without_private_keys;

/// Keys whose values, and everything inside them, are secret.
const SECRET_KEYS: [&str; 2] = ["cluster.token", SECRET_TABLE];
const SECRET_TABLE: &str = "etcd.extra_env";

/// Returns true if the value at this key path must never be printed.
pub(super) fn is_secret_key_path(path: &str) -> bool {
    SECRET_KEYS.iter().any(|outer| path_contains(outer, path))
}

/// Whether a text is valid TOML.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Syntax {
    Valid,
    Invalid,
}

/// Returns the text with secret values replaced by asterisks. After a syntax error the parser may have missed some
/// keys, so we also search the text line by line.
pub(super) fn mask_secrets(text: &str, places: &Places, syntax: Syntax) -> String {
    let mut bytes = text.as_bytes().to_vec();
    for (path, place) in &places.keys {
        // Skip tables: their span is the header, and only the values inside them are secret.
        let inside = format!("{path}.");
        let next = places.keys.range(inside.clone()..).next();
        let is_header = place.value.start < place.key.start;
        let table = is_header || next.is_some_and(|(key, _)| key.starts_with(&inside));
        let has_password =
            path == "backup.endpoint" && text.get(place.value.clone()).is_some_and(|url| url.contains('@'));
        if is_secret_key_path(path) && !table || has_password {
            mask_range(&mut bytes, place.value.clone());
        }
    }
    if syntax == Syntax::Invalid {
        scan_for_secrets(text).into_iter().for_each(|range| mask_range(&mut bytes, range));
    }
    without_private_keys(String::from_utf8(bytes).unwrap_or_else(|_| text.to_owned()))
}

fn mask_range(bytes: &mut [u8], value: Range<usize>) {
    let quote = |at: usize| usize::from(matches!(bytes.get(at), Some(b'"' | b'\'')));
    let value = value.start + quote(value.start)..value.end - quote(value.end.saturating_sub(1));
    let hidden = bytes.get_mut(value).unwrap_or_default();
    hidden.iter_mut().filter(|byte| **byte != b'\n').for_each(|byte| *byte = b'*');
}

/// Finds the byte ranges of secret values without the TOML parser. If in doubt, it treats text as secret.
fn scan_for_secrets(text: &str) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    let mut section = String::new();
    let mut in_secret = false;
    let mut start = 0;
    // Inside a multi-line string, this holds the quotes that will close the string.
    let mut open_quotes: Option<&str> = None;
    for line in text.split_inclusive('\n') {
        let at = start;
        let content = line.trim_end();
        start += line.len();
        let from = match (open_quotes, parse_table_header(content), content.split_once('=')) {
            (Some(_), ..) => Some(0),
            (None, Some(name), _) => {
                in_secret = is_secret_key_path(&name);
                section = name;
                None
            }
            (None, None, Some((key, _))) if is_single_key(key) => {
                in_secret = is_secret_key_path(&format!("{section}.{}", unquote_key(key)));
                if in_secret { Some(key.len() + 1) } else { inline_secret_start(content) }
            }
            _ if in_secret => Some(0),
            _ => {
                let secret_start = inline_secret_start(content);
                // The value may continue on the following lines, as it does after `extra_env:` in YAML.
                in_secret = secret_start.is_some() && !content.trim_start().starts_with('#');
                secret_start
            }
        };
        let Some(from) = from else { continue };
        let value = &content[from..];
        if opens_secret_table(content) {
            SECRET_TABLE.clone_into(&mut section);
        }
        open_quotes = match open_quotes {
            Some(end) => Some(end).filter(|end| !value.contains(end)),
            None => ["\"\"\"", "'''"].into_iter().find(|quotes| value.matches(quotes).count() == 1),
        };
        let from = from + (value.len() - value.trim_start().len());
        found.push(at + from..at + content.len());
    }
    found
}

/// Whether the secret table's entries follow this line, as they do after `extra_env:` or `extra_env = {`.
fn opens_secret_table(line: &str) -> bool {
    let without_comment = line.split('#').next().unwrap_or_default();
    let Some(start) = inline_secret_start(without_comment) else { return false };
    let (key, value) = without_comment.split_at(start);
    let names_the_table = SECRET_TABLE.rsplit('.').next().is_some_and(|name| key.contains(name));
    let has_open_brace = value.matches('{').count() > value.matches('}').count();
    names_the_table && (value.trim().is_empty() || has_open_brace)
}

/// Returns the table's name if the line is a table header.
pub(super) fn parse_table_header(line: &str) -> Option<String> {
    let line = normalize_odd_characters(line);
    let name = line.trim_start().strip_prefix('[')?.trim_start_matches('[');
    let name = name.split([']', '#']).next().unwrap_or_default();
    has_only_key_characters(name).then(|| unquote_key(name))
}

fn has_only_key_characters(text: &str) -> bool {
    normalize_odd_characters(text).chars().all(|c| c.is_alphanumeric() || "-_.\"' \t".contains(c))
}

/// Whether the text before an `=` is only a key. In `token abc==`, that text includes most of the value.
fn is_single_key(text: &str) -> bool {
    has_only_key_characters(text)
        && normalize_odd_characters(text).split('.').all(|part| part.split_whitespace().count() <= 1)
}

fn unquote_key(key: &str) -> String {
    normalize_odd_characters(key).chars().filter(|c| !"\"' \t".contains(*c)).collect()
}

/// Looks for a secret key anywhere in the line, such as in an inline table, and returns the offset of its value.
/// The `=` is optional, because a missing `=` may be the syntax error that is being reported.
fn inline_secret_start(line: &str) -> Option<usize> {
    let names = SECRET_KEYS.iter().filter_map(|path| path.rsplit('.').next());
    // A URL may have a password in it.
    let names = names.chain(line.contains('@').then_some("endpoint"));
    let after = names.filter_map(|name| Some(line.find(name)? + name.len())).min()?;
    let after_name = line[after..].trim_start_matches(|c: char| c.is_alphanumeric() || "-_.".contains(c));
    let after_key = after_name.trim_start_matches(['"', '\'']).trim_start();
    let value = after_key.strip_prefix(['=', ':']).unwrap_or(after_key);
    Some(line.len() - value.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Masks the text as if the parser had found no keys.
    fn mask_unparsed(text: &str) -> String {
        mask_secrets(text, &Places::default(), Syntax::Invalid)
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
            (
                "[etcd]\nextra_env:\n  A = b\n  C=d\n[stack]\nname = x\n",
                "[etcd]\nextra_env:\n  A = *\n  C=*\n[stack]\nname = x\n",
            ),
            ("[etcd]\nextra_env = {\n  A = b\n", "[etcd]\nextra_env = *\n  A = *\n"),
            ("[etcd]\n# no extra_env\nquota = 1 1\n", "[etcd]\n# no extra_env\nquota = 1 1\n"),
            ("etcd = { extra_env = { A = b } }\n", "etcd = { extra_env = ***********\n"),
            (
                "[cluster]\ntoken = \"\"\"\na = b\n\"\"\"\nx = y\n",
                "[cluster]\ntoken = \"*\"\n*****\n\"*\"\nx = y\n",
            ),
        ];
        for (text, expected) in table {
            assert_eq!(mask_unparsed(text), expected, "{text}");
        }
    }
}
