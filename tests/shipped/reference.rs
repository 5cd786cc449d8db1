//! Checks that `docs/stack-file.md` matches the stack file schema. Run with `UPDATE=1` to regenerate
//! the page, then review the result.

use std::fmt::Write as _;

use etcdctl_stack::stack;
use serde_json::{Map, Value, json};

const HEAD: &str = "\
# Stack file

One file describes one cluster. `etcdctl-stack init` writes a commented file to start from. [stacks/production.toml](../stacks/production.toml) uses nearly every setting, and `etcdctl-stack check` reports every mistake with its line.

Editors that support Taplo or Tombi complete and check the file if its first line is `#:schema ./stack.schema.json`; `etcdctl-stack schema` prints that schema. This page is generated from the schema.
";

/// A part of the schema, with what it refers to.
fn resolved(root: &Value, part: &Value) -> Value {
    let reference = part["$ref"].as_str().or_else(|| part["allOf"][0]["$ref"].as_str());
    let name = reference.and_then(|text| text.rsplit('/').next());
    let mut whole = name.map_or_else(|| json!({}), |name| root["definitions"][name].clone());
    let own = part.as_object().cloned().unwrap_or_default();
    if let Some(whole) = whole.as_object_mut() {
        whole.extend(own);
        whole.extend(name.map(|name| ("name".to_owned(), json!(name))));
    }
    whole
}

/// The keys of a table of the stack file; `None` for what is written as in
/// Kubernetes.
fn keys(part: &Value) -> Option<&Map<String, Value>> {
    let is_ours = part["name"].as_str().is_none_or(|name| name.ends_with("Section"));
    part["properties"].as_object().filter(|_| is_ours)
}

fn section(root: &Value, place: &str, part: &Value, text: &mut String) {
    let Some(keys) = keys(part) else { return };
    let brackets = if part["is_item"] == true { ("[[", "]]") } else { ("[", "]") };
    let description = part["description"].as_str().unwrap_or_default().replace('\n', " ");
    write!(text, "\n## `{}{place}{}`\n\n{description}\n", brackets.0, brackets.1).expect("a string");
    let mut rows = String::new();
    let needed = part["required"].as_array().cloned().unwrap_or_default();
    let mut tables = Vec::new();
    for (key, value) in keys {
        let value = resolved(root, value);
        let mut item = resolved(root, &value["items"]);
        if self::keys(&value).is_some() {
            tables.push((key, value));
        } else if self::keys(&item).is_some() {
            item["is_item"] = json!(true);
            item["description"] = value["description"].clone();
            tables.push((key, item));
        } else {
            let required = if needed.contains(&json!(key)) { ", required" } else { "" };
            let what =
                value["description"].as_str().unwrap_or_default().replace('\n', " ").replace('|', "\\|");
            writeln!(rows, "| `{key}` | {}{required} | {what} |", kind(&value)).expect("a string");
        }
    }
    let table = format!("\n| Key | Type | |\n|---|---|---|\n{rows}");
    if let Some(at) = text.find(&table).filter(|_| !rows.is_empty()) {
        let earlier = text[..at].lines().rev().find_map(|line| line.strip_prefix("## ")).expect("a heading");
        let same = format!("\nThe keys are those of {earlier}.\n");
        text.push_str(&same);
    } else if !rows.is_empty() {
        text.push_str(&table);
    }
    for (key, table) in tables {
        section(root, &format!("{place}.{key}"), &table, text);
    }
}

fn kind(value: &Value) -> String {
    if let Some(values) = value["enum"].as_array() {
        return values.iter().map(|one| format!("`{one}`")).collect::<Vec<_>>().join(", ");
    }
    match value["type"].as_str() {
        Some("integer") => match (value["minimum"].as_u64(), value["maximum"].as_u64()) {
            (Some(least), Some(most)) if most < 1_000_000 => format!("{least} to {most}"),
            _ => "integer".to_owned(),
        },
        Some("array") if value["items"]["type"] == "string" => "list of strings".to_owned(),
        Some("array") => "list".to_owned(),
        Some("object") if value["additionalProperties"]["type"] == "string" => "table of strings".to_owned(),
        Some("object") | None => "table".to_owned(),
        Some(other) => other.to_owned(),
    }
}

#[test]
fn stack_file_reference_page_matches_the_schema() {
    let schema = serde_json::to_value(stack::schema()).expect("plain data");
    let extends = schema["properties"]["extends"]["description"].as_str().expect("a description");
    let extends = extends.replace('\n', " ");
    let mut text =
        format!("{HEAD}\n## `extends`\n\n{extends} See [Shared defaults](fleets.md#shared-defaults).\n");
    for (name, part) in schema["properties"].as_object().expect("sections") {
        section(&schema, name, &resolved(&schema, part), &mut text);
    }
    crate::expected::compare("docs/stack-file.md", &text);
}
