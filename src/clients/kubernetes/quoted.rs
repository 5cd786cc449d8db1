//! Redacts the values that the API server quotes in its errors and warnings.
//!
//! Validation, policies and webhooks quote the value that they reject. Some quote the whole object, including
//! values that other tools set.
//!
//! ```text
//! spec: Invalid value: core.PodSpec{Env:[]core.EnvVar{Value:"hunter2"}}: field is immutable
//! spec: Invalid value: core.PodSpec{(not shown)}: field is immutable
//! ```

use std::{borrow::Cow, collections::BTreeSet};

use serde_json::Value;

use super::{content::Content, secret};
use crate::value::{object::NOT_SHOWN, url::without_logins};

/// Any run of this many bytes from a secret is redacted. Matching only whole secrets is not enough, because a
/// message can quote any part of a secret, and Go escapes line breaks.
const MATCH_BYTES: usize = 12;

/// Secrets shorter than this are not redacted, because they could occur in any message by chance.
const MIN_SECRET_BYTES: usize = 4;

/// Redacts quoted objects, diffs and the logins of URLs from a server message. If the request contained a Secret,
/// also redacts its values.
pub fn redact_values(text: &str, sent: &Content<'_>) -> String {
    without_logins(&redact_secrets(&redact_objects(&redact_diff(text)), &secret_values(sent)))
}

/// Redacts a unified diff, with which the server explains a refused update of a pod. Its lines are cut from the middle
/// of an object, so they need not be between braces.
fn redact_diff(text: &str) -> String {
    text.split_once("\n@@ ").map_or_else(|| text.to_owned(), |(before, _)| format!("{before} {NOT_SHOWN}"))
}

/// Redacts the text between braces if it contains a string. If the closing brace was truncated, redacts the rest of
/// the message.
fn redact_objects(text: &str) -> String {
    let mut shown = String::new();
    let mut rest = text;
    while let Some(start) = rest.find('{') {
        let (before, quoted) = rest.split_at(start);
        let end = end_of_object(quoted);
        let inner = &quoted[1..end.map_or(quoted.len(), |end| end - 1)];
        shown.push_str(before);
        shown.push('{');
        shown.push_str(if inner.contains('"') { NOT_SHOWN } else { inner });
        shown.push_str(if end.is_some() { "}" } else { "" });
        rest = &quoted[end.unwrap_or(quoted.len())..];
    }
    shown.push_str(rest);
    shown
}

/// `text` starts with an opening brace. Returns the offset just past the matching closing brace. Ignores braces in
/// strings.
fn end_of_object(text: &str) -> Option<usize> {
    let mut depth = 0;
    let mut in_string = false;
    let mut escaped = false;
    for (at, char) in text.char_indices() {
        match char {
            _ if escaped => escaped = false,
            '\\' => escaped = true,
            '"' => in_string = !in_string,
            '{' if !in_string => depth += 1,
            '}' if !in_string => depth -= 1,
            _ => {}
        }
        if depth == 0 {
            return Some(at + 1);
        }
    }
    None
}

/// The values of a Secret in a request, both encoded and decoded.
fn secret_values(sent: &Content<'_>) -> Vec<Vec<u8>> {
    let body = match sent {
        Content::Json(body) | Content::JsonAs(body, _) | Content::Apply(body) | Content::Merge(body) => {
            Cow::Borrowed(*body)
        }
        Content::JsonPatch(patch) => Cow::Owned(patched_fields(patch)),
        Content::None | Content::Metadata => return Vec::new(),
    };
    if body["kind"] != "Secret" {
        return Vec::new();
    }
    let encoded = body["data"].as_object().into_iter().flatten().filter_map(|(_, value)| value.as_str());
    encoded.map(|text| text.as_bytes().to_vec()).chain(secret::decode_data(&body).into_values()).collect()
}

/// Builds an object from the fields that a JSON Patch sets.
fn patched_fields(patch: &Value) -> Value {
    let operations = patch.as_array().into_iter().flatten();
    operations
        .filter_map(|operation| {
            Some((operation["path"].as_str()?.strip_prefix('/')?.to_owned(), operation["value"].clone()))
        })
        .collect::<serde_json::Map<String, Value>>()
        .into()
}

fn redact_secrets(text: &str, secrets: &[Vec<u8>]) -> String {
    let length = |secret: &Vec<u8>| secret.len().min(MATCH_BYTES);
    let known = secrets.iter().filter(|secret| secret.len() >= MIN_SECRET_BYTES);
    let parts: BTreeSet<&[u8]> = known.flat_map(|secret| secret.windows(length(secret))).collect();
    let mut hidden = vec![false; text.len()];
    for length in MIN_SECRET_BYTES..=MATCH_BYTES {
        for (at, part) in text.as_bytes().windows(length).enumerate() {
            if parts.contains(part) {
                hidden[at..at + length].fill(true);
            }
        }
    }
    let mut shown = String::new();
    let mut was_hidden = false;
    for (at, char) in text.char_indices() {
        match hidden[at] {
            true if was_hidden => {}
            true => shown.push_str(NOT_SHOWN),
            false => shown.push(char),
        }
        was_hidden = hidden[at];
    }
    shown
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn redacted(text: &str) -> String {
        redact_values(text, &Content::None)
    }

    #[test]
    fn quoted_objects_are_redacted_and_other_text_is_kept() {
        let table = [
            (
                r#"spec: Invalid value: core.PodSpec{Env:[]core.EnvVar{core.EnvVar{Value:"}\"{"}}}: no"#,
                "spec: Invalid value: core.PodSpec{(not shown)}: no",
            ),
            (
                r#"denied: {"data":{"tls.key":"LS0t"}} and {"a":"b"}."#,
                "denied: {(not shown)} and {(not shown)}.",
            ),
            (r#"cut off: {"data":{"tls.key":"LS0t"#, "cut off: {(not shown)"),
            (
                "expected map[string]interface{}, `^[a-z]{1,63}$`",
                "expected map[string]interface{}, `^[a-z]{1,63}$`",
            ),
            ("may not change\n@@ -7,3 +7,3 @@\n \"--token=a\",\n-\"b\"", "may not change (not shown)"),
            ("}, \"späte\" Worte", "}, \"späte\" Worte"),
        ];
        for (text, expected) in table {
            assert_eq!(redacted(text), expected);
        }
    }

    #[test]
    fn sent_secret_values_are_redacted_even_if_partly_quoted() {
        let data = json!({ "tls.key": "bGluZSBvbmUgb2YgaXQKbGluZSB0d28gb2YgaXQK", "password": "aHVudGVyMg==", "a": "YQ==" });
        let secret = json!({ "kind": "Secret", "data": data });
        let patch = json!([
            { "op": "add", "path": "/kind", "value": "Secret" },
            { "op": "add", "path": "/data", "value": data },
            { "op": "remove", "path": "/stringData" },
        ]);
        let text = r#"orders: "line one of it\nline two of it\n", b25lIG9mIGl0CmxpbmUg, hunter2 — a"#;
        let expected = r#"orders: "(not shown)\n(not shown)\n", b25lIG9mIGl0CmxpbmUg, (not shown) — a"#;
        for sent in [Content::Apply(&secret), Content::JsonPatch(&patch)] {
            assert_eq!(redact_values(text, &sent), expected);
        }
        let quoted = "data: bmUgb2YgaXQKbGluZS: no";
        assert_eq!(redact_values(quoted, &Content::Json(&secret)), "data: (not shown): no");
        let map = json!({ "kind": "ConfigMap", "data": { "state": "existing" } });
        assert_eq!(redact_values("existing", &Content::Apply(&map)), "existing");
    }
}
