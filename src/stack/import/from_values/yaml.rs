//! Parses YAML the way Helm does, and explains common mistakes.

use serde_json::{Map, Value};
use serde_saphyr::DuplicateKeyPolicy;

use super::{UnusableValues, get_values_command, values::merge};
use crate::{
    stack::invisible,
    value::{
        limit,
        message::{Message, message},
    },
};

/// A parsed YAML file.
pub struct Yaml {
    /// The non-empty documents. Each is a table.
    pub documents: Vec<Value>,
    /// The line number of the first duplicate key. As in Helm, the last value wins.
    pub duplicate_key_line: Option<u64>,
}

/// The headings that `helm get values` prints above the values.
const HELM_HEADINGS: [&str; 2] = ["USER-SUPPLIED VALUES:", "COMPUTED VALUES:"];

const LIMIT_HELP: &str =
    "copy only etcd's values, or the resource that contains them, to a new file, and pass that file";

/// Parses all documents in `text`. Fails if the YAML is invalid or exceeds a limit, or if a document is not a table.
pub fn parse(text: &str) -> Result<Yaml, UnusableValues> {
    let text = HELM_HEADINGS.iter().find_map(|title| text.strip_prefix(title)).unwrap_or(text);
    let quoted = limit::yaml::prepare(text)
        .map_err(|exceeded| UnusableValues::new(exceeded.to_string(), LIMIT_HELP))?;
    let read = |policy| {
        let mut options = limit::yaml::options();
        options.duplicate_keys = policy;
        // Helm reads YAML 1.1, where a `defaultMode` of 0400 is octal.
        options.legacy_octal_numbers = true;
        serde_saphyr::from_multiple_with_options::<Value>(&quoted, options)
    };
    let (documents, duplicate_key_line) = match read(DuplicateKeyPolicy::Error) {
        Err(error) if limit::yaml::exceeded_limit(&error).is_none() => {
            (read(DuplicateKeyPolicy::LastWins), error.location().map(|place| place.line()))
        }
        documents => (documents, None),
    };
    if let Some(error) = documents.as_ref().err().and_then(limit_error) {
        return Err(error);
    }
    // YAML treats a no-break space as part of a key, so text indented with it can parse without an error.
    let is_well_formed = |document: &Value| document.is_object() && !has_invisible_in_key(document);
    let is_misread = !documents.as_ref().is_ok_and(|documents| documents.iter().all(is_well_formed));
    if let Some(cause) = find_paste_artifact(text).map(Message::from).or_else(|| find_template_syntax(text))
        && is_misread
    {
        return Err(UnusableValues::unparsable(cause));
    }
    let mut documents = documents.map_err(|error| syntax_error(&error))?;
    documents.retain(|document| !document.is_null());
    let Some(index) = documents.iter().position(|document| !document.is_object()) else {
        return Ok(Yaml { documents, duplicate_key_line });
    };
    let which = if documents.len() == 1 { "it".to_owned() } else { format!("document {}", index + 1) };
    let what = if documents[index].is_array() { "a list" } else { "a single value" };
    Err(UnusableValues::unparsable(format!("{which} is {what}, not a table of values")))
}

/// Explains why the parser rejected the YAML. Omits the source snippet, because it could show a password.
fn syntax_error(error: &serde_saphyr::Error) -> UnusableValues {
    match error.without_snippet() {
        serde_saphyr::Error::AliasError { error, .. } => syntax_error(error),
        // Only a key has to be a string.
        serde_saphyr::Error::NullIntoString { location, .. } => UnusableValues::new(
            message!("the key at line {line} is empty or null", line = location.line()),
            message!("put the key in quotes, or remove it"),
        ),
        error => UnusableValues::new(
            message!("it is not valid YAML: {error}", error),
            message!(
                "correct the YAML at that position, or pass the output of {get_values}",
                get_values = get_values_command()
            ),
        ),
    }
}

/// Explains which limit the YAML exceeds. Returns `None` if `error` has another cause.
fn limit_error(error: &serde_saphyr::Error) -> Option<UnusableValues> {
    let exceeded = limit::yaml::exceeded_limit(error)?;
    let line = error.location().map_or_default(|place| format!(", at line {}", place.line()));
    Some(UnusableValues::new(format!("{exceeded}{line}"), LIMIT_HELP))
}

/// Parses plain values, merging all documents into one table.
pub fn parse_merged_table(text: &str) -> Result<Value, Message> {
    let mut table = Value::from(Map::new());
    let yaml = parse(text).map_err(|error| error.reason)?;
    yaml.documents.into_iter().for_each(|document| merge(&mut table, document));
    Ok(table)
}

/// Reads Helm values from a field that holds a table or a YAML string. `field` is the field's name, for errors.
pub fn parse_embedded_values(value: &Value, field: &str) -> Result<Value, Message> {
    match value {
        Value::Null => Ok(Map::new().into()),
        Value::Object(_) => Ok(value.clone()),
        Value::String(text) => parse_merged_table(text)
            .map_err(|reason| message!("in the text of `{field}`, {reason}", field, reason)),
        _ => Err(message!("`{field}` is not a table of values", field)),
    }
}

fn has_invisible_in_key(value: &Value) -> bool {
    let has_invisible =
        |name: &str| invisible::find_odd_characters(name).any(invisible::OddCharacter::is_blank);
    match value {
        Value::Object(fields) => {
            fields.iter().any(|(name, value)| has_invisible(name) || has_invisible_in_key(value))
        }
        Value::Array(items) => items.iter().any(has_invisible_in_key),
        _ => false,
    }
}

/// Describes the first copy-and-paste artifact in `text`: a Markdown code fence or an invisible character.
fn find_paste_artifact(text: &str) -> Option<String> {
    (1..).zip(text.lines()).find_map(|(number, line)| {
        if invisible::is_code_fence(line) {
            return Some(format!("line {number} is a Markdown code fence; delete it"));
        }
        // YAML strings need no quotes, so an unusual visible character may be intentional.
        let odd = invisible::find_syntax_breaking_character(line).filter(|odd| odd.is_blank())?;
        let column = line[..odd.at].chars().count() + 1;
        Some(format!("line {number} contains {odd} in column {column}; {}", odd.help()))
    })
}

/// Describes the first line that looks like Terraform or an unrendered template.
fn find_template_syntax(text: &str) -> Option<Message> {
    let lines = (1..).zip(text.lines().map(str::trim_start)).filter(|(_, line)| !line.starts_with('#'));
    lines.into_iter().find_map(|(number, line)| {
        let is_template = [": {{", "- {{"].iter().any(|marker| line.contains(marker))
            || line.starts_with("{{")
            || line.starts_with("{%");
        let what = if line.starts_with("resource \"") {
            "is Terraform, which is not read"
        } else if is_template {
            "has a template that was not rendered"
        } else {
            return None;
        };
        let get_values = get_values_command();
        Some(message!("line {number} {what}; use the output of {get_values}", number, what, get_values))
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn count_documents(text: &str) -> Result<usize, String> {
        parse(text).map(|yaml| yaml.documents.len()).map_err(|error| error.reason.text())
    }

    #[test]
    fn ordinary_files_that_exceed_the_default_limits_of_the_parser_are_read() {
        assert_eq!(count_documents(&"---\na: 1\n".repeat(1100)), Ok(1100));
        let long_comment = format!("a:\n{}  - b\n", "  # comment\n".repeat(60));
        let shared_anchor = format!("a: &a {{b: c}}\nd:\n{}", "- <<: *a\n".repeat(150));
        let many_nodes = format!("a: &a [{}]\nb: [{}]", "x, ".repeat(1000), "*a, ".repeat(260));
        for text in [long_comment, shared_anchor, many_nodes] {
            assert_eq!(count_documents(&text), Ok(1));
        }
    }

    #[test]
    fn number_that_is_not_finite_is_read_as_the_text_that_was_written() {
        let text = "é: &a 12e3456 # ü\r\nb: [*a, -.INF, .nan, 1e3]\n---\nc: {d: 9e999}\ne: |\n  12e3456\nf: x 1e999\n";
        let expected = json!({
            "é": "12e3456",
            "b": ["12e3456", "-.INF", ".nan", 1000.0],
            "c": { "d": "9e999" },
            "e": "12e3456\n",
            "f": "x 1e999",
        });
        assert_eq!(parse_merged_table(text), Ok(expected));
    }

    #[test]
    fn integer_of_more_than_64_bits_is_read_as_the_text_that_was_written() {
        let read = |scalar: &str| parse_merged_table(&format!("a: {scalar}\n")).unwrap()["a"].take();
        for scalar in [
            "18446744073709551616",
            "-9223372036854775809",
            "100_000_000_000_000_000_000",
            "0x0123456789abcdef0123456789abcdef",
            "18446744073709551616 isn't a number",
        ] {
            assert_eq!(read(scalar), scalar);
        }
        assert_eq!(read("18446744073709551615"), u64::MAX);
        assert_eq!(read("-9223372036854775808"), i64::MIN);
    }

    #[test]
    fn rejected_yaml_is_explained_in_plain_words() {
        assert_eq!(count_documents("a: 1\nnull: 2\n").unwrap_err(), "the key at line 2 is empty or null");
        let reason = count_documents("a: *b\n").unwrap_err();
        assert!(reason.starts_with("it is not valid YAML: ") && reason.contains("line 1"), "{reason}");
    }

    #[test]
    fn aliases_are_counted_before_they_are_expanded() {
        let level =
            |level: usize| format!("a{level}: &a{level} [{}]\n", format!("*a{}, ", level - 1).repeat(10));
        let text = String::from_iter(["a0: &a0 [x]\n".to_owned()].into_iter().chain((1..30).map(level)));
        assert_eq!(limit::yaml::prepare(&text).unwrap_err().0, limit::YAML_NODES);
    }

    #[test]
    fn exceeded_limit_is_named_in_plain_words() {
        let table = [
            ("---\na: 1\n".repeat(10_001), "10000 documents for a YAML file, at line 20001"),
            (
                format!("a: {}{}", "[".repeat(300), "]".repeat(300)),
                "64 levels of nesting for a YAML file, at line 1",
            ),
            (
                format!("a: &a {}\nb: [{}]", "x".repeat(1 << 16), "*a, ".repeat(1100)),
                "64 MiB for a YAML file with its aliases expanded",
            ),
        ];
        for (text, limit) in table {
            // In a debug build, the deepest allowed nesting nearly fills the stack of a test thread.
            let thread = std::thread::Builder::new().stack_size(8 << 20);
            let reason = thread.spawn(move || count_documents(&text)).unwrap().join().unwrap().unwrap_err();
            assert!(reason.starts_with(&format!("it exceeds the limit of {limit}")), "{reason}");
        }
    }
}
