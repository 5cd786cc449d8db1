//! Checks a TOML tree against the schema: unknown keys, types, choices, ranges.
//!
//! Invalid values are reported and dropped from the tree, so that later checks can still run on the rest.

use std::{collections::BTreeMap, ops::Range};

use serde_json::{Map, Value, json};
use toml::{
    Spanned,
    de::{DeTable, DeValue},
};

use super::{
    file::RawStackFile,
    finding::{Finder, Finding},
    invisible,
    mask::{mask_parsed, mask_unparsed},
    places::{Lines, Place, Places, join_key_path},
    runaway::{find_runaways, without_runaways},
    schema::{SCHEMA, resolve_ref},
    source::NamedText,
    syntax_errors::{BOOLEAN_HELP, MalformedFile, SyntaxError},
};
use crate::value::{limit, version::Version};

/// Returns an error if the file is too large to store in the journal. Does not parse the file.
pub(super) fn file_too_large_error(name: &str, text: &str) -> Option<Finding> {
    let bytes = Value::from(text).to_string().len() - "\"\"".len();
    let exceeded = limit::STACK_FILE.admit(bytes as u64).err()?;
    let mut finder = Finder::new(Places::default(), NamedText::new(name, String::new(), Lines::of("")));
    let message = format!("the file takes {bytes} bytes in the journal: {exceeded}");
    let help = "shorten the file. The journal stores it as JSON, so each quote, backslash and line break \
        takes 2 bytes";
    Some(finder.error("stack::too_large", "", message).help(help).clone())
}

/// Parses a file and checks it against the schema. Returns the valid keys as JSON, along with the findings.
pub(super) fn parse_against_schema(name: &str, text: &str) -> (Value, Finder) {
    // Treat a lone CR as a line break. Otherwise the file would be one line.
    let lone_return = invisible::lone_carriage_returns(text).next();
    let text = &*replace_lone_carriage_returns(text);
    let (tree, syntax_errors) = DeTable::parse_recoverable(text);
    if !syntax_errors.is_empty()
        && let Some(finder) = super::yaml::detect_yaml(name, text)
    {
        return (parse_against_schema(name, "").0, finder);
    }
    let is_valid_toml = syntax_errors.is_empty();
    let runaways = if is_valid_toml { Vec::new() } else { find_runaways(text) };
    let rest = without_runaways(text, &runaways);
    let (tree, syntax_errors) =
        if runaways.is_empty() { (tree, syntax_errors) } else { DeTable::parse_recoverable(&rest) };
    let mut recorder = PositionRecorder { text, lines: Lines::of(text), keys: BTreeMap::new() };
    recorder.record_table_positions("", tree.get_ref());
    let PositionRecorder { lines, keys, .. } = recorder;
    let places = Places { file: name.to_owned(), keys, shared: BTreeMap::new() };
    let masked = if is_valid_toml { mask_parsed(text, tree.get_ref()) } else { mask_unparsed(text) };
    let mut finder = Finder::new(places, NamedText::new(name, masked.clone(), lines.clone()).masking(text));
    let errors: Vec<SyntaxError> = syntax_errors
        .iter()
        .map(|error| (visible_span(text, error.span().unwrap_or(0..0)), error.message().to_owned()))
        .collect();
    let malformed = MalformedFile::new(text, &masked, &lines);
    malformed.report(&errors, &mut finder);
    runaways.iter().for_each(|runaway| malformed.report_runaway(runaway, &mut finder));
    if let Some(at) = lone_return {
        finder
            .add_syntax_error(
                at..at + 1,
                "a line ends with only a carriage return (CR), which TOML does not allow",
            )
            .label("the first such line")
            .help("save the file with LF or CRLF line endings");
    }
    let mut walk = SchemaValidator { text, masked: &masked, finder, is_valid_toml };
    let tree = walk.check_table("", &SCHEMA, tree.get_ref());
    (tree, walk.finder)
}

/// Deserializes a tree that `parse_against_schema` returned, or a merge of several such trees.
pub(super) fn to_stack_file(tree: Value) -> RawStackFile {
    serde_json::from_value(tree).expect("the walk left out what the schema refuses")
}

/// Replaces each lone CR with LF. Byte offsets do not change.
fn replace_lone_carriage_returns(text: &str) -> String {
    let mut normalized = text.to_owned();
    invisible::lone_carriage_returns(text).for_each(|at| normalized.replace_range(at..=at, "\n"));
    normalized
}

/// Clamps a span to the text, and widens an empty span to one character so that there is something to underline.
fn visible_span(text: &str, span: Range<usize>) -> Range<usize> {
    let start = span.start.min(text.len());
    if span.end > start || start == text.len() {
        return start..span.end.clamp(start, text.len());
    }
    start..start + text[start..].chars().next().map_or(0, char::len_utf8)
}

/// Records where each key is.
struct PositionRecorder<'t> {
    text: &'t str,
    lines: Lines,
    keys: BTreeMap<String, Place>,
}

impl PositionRecorder<'_> {
    fn record_table_positions(&mut self, path: &str, table: &DeTable<'_>) {
        for (key, value) in table {
            self.record_value_position(join_key_path(path, key.get_ref()), key.span(), value);
        }
    }

    fn record_value_position(&mut self, path: String, key: Range<usize>, value: &Spanned<DeValue<'_>>) {
        match value.get_ref() {
            DeValue::Table(table) => self.record_table_positions(&path, table),
            DeValue::Array(items) => {
                for (index, item) in items.iter().enumerate() {
                    self.record_value_position(format!("{path}[{index}]"), item.span(), item);
                }
            }
            _ => {}
        }
        // After a syntax error, the parser may invent a value at offset 0. Place that value beside its key, so that
        // findings about it are suppressed like others on the malformed line.
        let span = if value.span() == (0..0) { key.end..key.end } else { value.span() };
        let position = self.lines.position(self.text, span.start);
        self.keys.insert(path, Place { key, value: span, position });
    }
}

struct SchemaValidator<'a> {
    text: &'a str,
    /// `text` as diagnostics show it.
    masked: &'a str,
    finder: Finder,
    /// Whether the file parsed without errors. After a syntax error, keys can seem missing because they were skipped.
    is_valid_toml: bool,
}

impl<'a> SchemaValidator<'a> {
    /// Converts a value to JSON. If the value does not match the schema, reports it and returns `None`.
    fn check_value(&mut self, path: &str, schema: &'a Value, value: &Spanned<DeValue<'_>>) -> Option<Value> {
        let schema = resolve_ref(schema);
        let got = value.get_ref();
        let wanted = schema["type"].as_str().unwrap_or("string");
        if !has_type(got, wanted) {
            self.report_wrong_type(path, schema, value);
            return None;
        }
        match got {
            DeValue::Table(table) => {
                self.warn_about_toml_1_1(path, table, value.span());
                Some(self.check_table(path, schema, table))
            }
            DeValue::Array(items) => self.check_items(path, &schema["items"], items.iter()),
            DeValue::Integer(_) | DeValue::Float(_) => self.check_integer(path, schema, got),
            DeValue::String(text) => {
                if self.is_masked(value.span()) {
                    self.finder.masked_strings.insert(path.to_owned(), text.to_string());
                }
                self.check_string(path, schema, text)
            }
            DeValue::Boolean(value) => Some(json!(value)),
            DeValue::Datetime(_) => None,
        }
    }

    /// Warns about a line break or trailing comma in an inline table. We accept both, but TOML 1.0 does not, so
    /// most editors mark them as errors.
    fn warn_about_toml_1_1(&mut self, path: &str, table: &DeTable<'_>, span: Range<usize>) {
        let inline = self.text.get(span.clone()).is_some_and(|text| text.starts_with('{'));
        if !inline || !self.is_valid_toml {
            return;
        }
        let mut starts: Vec<usize> = table.iter().map(|(key, _)| key.span().start).collect();
        let mut ends: Vec<usize> = table.iter().map(|(_, value)| value.span().end).collect();
        starts.push(span.end);
        ends.insert(0, span.start);
        let between = |(end, start): (&usize, &usize)| self.text.get(*end..*start).unwrap_or_default();
        let mut gaps = ends.iter().zip(&starts).map(between);
        if gaps.any(|gap| gap.contains('\n') || gap.replace(' ', "") == ",}") {
            self.finder
                .warning("stack::newer_toml", path, format!("`{path}` uses syntax that only TOML 1.1 allows"))
                .label("line break or trailing comma in an inline table")
                .help("write it on one line without a trailing comma, or as a separate table with a header in brackets");
        }
    }

    fn check_items<'v>(
        &mut self,
        path: &str,
        schema: &'a Value,
        items: impl Iterator<Item = &'v Spanned<DeValue<'v>>>,
    ) -> Option<Value> {
        let checked_items: Vec<Option<Value>> = items
            .enumerate()
            .map(|(index, item)| self.check_value(&format!("{path}[{index}]"), schema, item))
            .collect();
        // Drop the whole list if any item is invalid. Dropping only that item would shift the others' indexes.
        checked_items.into_iter().collect::<Option<Vec<Value>>>().map(Value::Array)
    }

    fn check_table(&mut self, path: &str, schema: &'a Value, table: &DeTable<'_>) -> Value {
        let mut valid = Map::new();
        let mut suggested_keys = Vec::new();
        for (key, value) in table {
            let name = key.get_ref().as_ref();
            let path = join_key_path(path, name);
            let known = schema["properties"].get(name).or(Some(&schema["additionalProperties"]));
            match known.filter(|schema| schema.is_object()) {
                Some(schema) => {
                    valid.extend(self.check_value(&path, schema, value).map(|value| (name.to_owned(), value)))
                }
                None => suggested_keys.extend(self.report_unknown_key(&path, name, schema)),
            }
        }
        if self.is_valid_toml {
            self.report_missing_keys(path, schema, table, &suggested_keys);
        }
        Value::Object(valid)
    }

    /// Reports an unknown key. If it looks like a typo, returns the key that was probably intended.
    fn report_unknown_key(&mut self, path: &str, name: &str, schema: &'a Value) -> Option<&'a str> {
        let known = allowed_keys(schema);
        let near = if path == "cluster.replicas" { Some("members") } else { most_similar_name(name, &known) };
        let (label, help) = match near {
            None if name == "extends" => {
                ("no such key in this table".to_owned(), Some("move it above the first table".to_owned()))
            }
            _ if path == "pod.host_network" => {
                let why = "members find each other by their pods' DNS names, so they need the pod network and \
                           cannot serve as the datastore of a CNI plugin";
                ("not supported".to_owned(), Some(why.to_owned()))
            }
            Some(near) => (format!("did you mean `{near}`?"), None),
            None => ("no such key".to_owned(), Some(format!("valid keys: {}", backquoted_list(&known)))),
        };
        let finding =
            self.finder.key_error("stack::unknown_key", path, format!("unknown key `{path}`")).label(label);
        finding.optional_help(help).intended_name = near.map(str::to_owned);
        near
    }

    /// Reports missing required keys, except those already suggested as the fix for a typo.
    fn report_missing_keys(
        &mut self,
        path: &str,
        schema: &'a Value,
        table: &DeTable<'_>,
        suggested_keys: &[&str],
    ) {
        for name in schema["required"].as_array().into_iter().flatten().filter_map(Value::as_str) {
            if !suggested_keys.contains(&name) && table.iter().all(|(key, _)| key.get_ref() != name) {
                let key = join_key_path(path, name);
                let table = resolve_ref(&schema["properties"][name])["type"] == "object";
                let (message, help) = if table {
                    (format!("`[{key}]` is missing"), format!("add a table `[{key}]`"))
                } else {
                    (format!("`{key}` is missing"), format!("add `{name} = ...`"))
                };
                self.finder
                    .error("stack::missing_key", &key, message)
                    .label(format!("`{name}` is required"))
                    .help(help);
            }
        }
    }

    fn is_masked(&self, span: Range<usize>) -> bool {
        self.masked.get(span.clone()) != self.text.get(span)
    }

    fn report_wrong_type(&mut self, path: &str, schema: &Value, value: &Spanned<DeValue<'_>>) {
        let got = value.get_ref();
        let is_masked = self.is_masked(value.span());
        let wanted = schema["type"].as_str().unwrap_or("string");
        let choices = allowed_values(schema);
        let wanted_word = describe_type(wanted);
        let got_word = describe_type(got.type_str());
        let message = format!("`{path}` must be {wanted_word}, not {got_word}");
        let finding =
            self.finder.error("stack::wrong_type", path, message).label(format!("this is {got_word}"));
        let help = match got {
            _ if wanted == "object" => {
                let known = allowed_keys(schema);
                (!known.is_empty())
                    .then(|| format!("write a table `[{path}]`; valid keys: {}", backquoted_list(&known)))
            }
            _ if !choices.is_empty() => {
                let quoted: Vec<String> = choices.iter().map(|choice| format!("{choice:?}")).collect();
                Some(format!("choose one of {}", quoted.join(", ")))
            }
            DeValue::Table(_) | DeValue::Array(_) => None,
            DeValue::String(text)
                if wanted == "boolean" && !is_masked && (text == "true" || text == "false") =>
            {
                Some(format!("write it without quotes: {text}"))
            }
            _ if wanted == "boolean" => Some(BOOLEAN_HELP.to_owned()),
            _ if is_masked => match wanted {
                "string" => Some("write it in quotes".to_owned()),
                "array" => Some("write a list, in square brackets".to_owned()),
                _ => None,
            },
            DeValue::String(text) if wanted == "integer" && text.parse::<i64>().is_ok() => {
                Some(format!("write it without quotes: {text}"))
            }
            DeValue::Integer(number) if wanted == "string" => {
                let unit = guess_unit(path, number.as_str());
                Some(format!(
                    "write it in quotes{}: \"{number}{unit}\"",
                    if unit.is_empty() { "" } else { ", with a unit" }
                ))
            }
            DeValue::Float(number) if wanted == "string" => {
                let version = if path == "cluster.version" { Version::newest(number.as_str()) } else { None };
                let text = version.map_or(number.to_string(), |version| version.to_string());
                Some(format!("write it in quotes: \"{text}\""))
            }
            DeValue::Boolean(value) if wanted == "string" => Some(format!("write it in quotes: \"{value}\"")),
            DeValue::String(text) if wanted == "array" => Some(format!("write a list: [{text:?}]")),
            _ => None,
        };
        finding.optional_help(help);
    }

    fn check_integer(&mut self, path: &str, schema: &Value, value: &DeValue<'_>) -> Option<Value> {
        let (number, radix) = integer_digits(value)?;
        let parsed = i64::from_str_radix(&number.replace('_', ""), radix).ok();
        let low = schema["minimum"].as_i64();
        let high = schema["maximum"].as_i64();
        let fits = |n: &i64| low.is_none_or(|low| *n >= low) && high.is_none_or(|high| *n <= high);
        if let Some(number) = parsed.filter(fits) {
            return Some(json!(number));
        }
        let range = match (low, high) {
            (Some(low), Some(high)) => format!("must be from {low} to {high}"),
            (Some(low), None) => format!("must be {low} or more"),
            _ => "the number is too large".to_owned(),
        };
        let message = format!("`{path}` is {number}, which is out of range");
        self.finder.error("stack::out_of_range", path, message).label(range);
        None
    }

    fn check_string(&mut self, path: &str, schema: &Value, text: &str) -> Option<Value> {
        let choices = allowed_values(schema);
        if choices.is_empty() || choices.contains(&text) {
            return Some(json!(text));
        }
        let near = most_similar_name(text, &choices);
        let label = near.map_or("not a valid value".to_owned(), |near| format!("did you mean {near:?}?"));
        self.finder
            .error("stack::unknown_choice", path, format!("`{path}` cannot be {text:?}"))
            .label(label)
            .help(format!("choose one of {}", backquoted_list(&choices)));
        None
    }
}

/// Returns the digits and radix of a whole number. Accepts floats too, because Helm renders the value 3 as `3.0`.
fn integer_digits(value: &DeValue<'_>) -> Option<(String, u32)> {
    match value {
        DeValue::Integer(number) => Some((number.as_str().to_owned(), number.radix())),
        DeValue::Float(number) => {
            let number = number.as_str().parse::<f64>().ok().filter(|number| number.fract() == 0.0)?;
            Some((format!("{number:.0}"), 10))
        }
        _ => None,
    }
}

fn has_type(value: &DeValue<'_>, wanted: &str) -> bool {
    match wanted {
        "integer" => integer_digits(value).is_some(),
        "boolean" => value.is_bool(),
        "array" => value.is_array(),
        "object" => value.is_table(),
        _ => value.is_str(),
    }
}

/// Guesses the unit for a number that lacks one. A large size gets no unit, because it is probably in bytes.
fn guess_unit(path: &str, number: &str) -> &'static str {
    let is_small = number.parse().is_ok_and(|number: u64| number < 1 << 20);
    match path {
        "etcd.heartbeat" | "etcd.election_timeout" => "ms",
        "etcd.auto_compaction" => "h",
        "storage.size" | "etcd.quota" if is_small => "Gi",
        "etcd.max_request" if is_small => "Mi",
        _ if is_small && (path.ends_with(".memory") || path.ends_with(".ephemeral-storage")) => "Gi",
        _ => "",
    }
}

/// Converts a JSON Schema or TOML type name to a phrase for an error message.
fn describe_type(name: &str) -> &'static str {
    match name {
        "integer" => "an integer",
        "boolean" => "a boolean",
        "array" => "a list",
        "object" | "table" => "a table",
        "float" => "a float",
        "datetime" => "a date or time",
        _ => "a string",
    }
}

/// Returns the keys that a table's schema defines.
fn allowed_keys(schema: &Value) -> Vec<&str> {
    schema["properties"].as_object().into_iter().flatten().map(|(key, _)| key.as_str()).collect()
}

fn allowed_values(schema: &Value) -> Vec<&str> {
    schema["enum"].as_array().into_iter().flatten().filter_map(Value::as_str).collect()
}

/// Returns the name that is most similar to `word`, or `None` if none is close enough to suggest.
pub(super) fn most_similar_name<'n>(word: &str, names: &[&'n str]) -> Option<&'n str> {
    let distance = |name: &str| strsim::damerau_levenshtein(&word.to_lowercase(), &name.to_lowercase());
    let limit = if word.len() <= 4 { 1 } else { 2 };
    let close = names.iter().filter(|name| distance(name) <= limit || strsim::jaro_winkler(word, name) > 0.9);
    close.min_by_key(|name| distance(name)).copied()
}

fn backquoted_list(names: &[&str]) -> String {
    names.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ")
}
