//! Generates the JSON Schema of stack files, which editors, the reference page and our own validation use.
//!
//! We use draft 7, which every TOML editor supports. TOML has no null, so we remove the null alternative from
//! optional keys. Otherwise editors would only report that an invalid value matches no branch of an `anyOf`.

use std::{collections::BTreeSet, sync::LazyLock};

use schemars::{Schema, generate::SchemaSettings, transform::RecursiveTransform};
use serde_json::{Map, Value};

use super::file::RawStackFile;

/// The stack file schema, generated on first use.
pub(super) static SCHEMA: LazyLock<Value> = LazyLock::new(schema);

/// The name of every key in the schema, in lower case and without its table.
pub(super) static KEY_NAMES: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    let definitions = SCHEMA["definitions"].as_object().into_iter().flat_map(Map::values);
    let tables = definitions.chain([&*SCHEMA]).filter_map(|table| table["properties"].as_object());
    tables.flat_map(Map::keys).map(|name| name.to_lowercase()).collect()
});

/// Follows `$ref` and single-item `allOf` wrappers to the actual definition.
pub(super) fn resolve_ref(mut schema: &Value) -> &Value {
    loop {
        let target = match (&schema["$ref"], &schema["allOf"]) {
            (Value::String(name), _) => SCHEMA.pointer(name.trim_start_matches('#')),
            (_, Value::Array(all)) => all.first(),
            _ => None,
        };
        match target {
            Some(target) => schema = target,
            None => return schema,
        }
    }
}

/// Returns the schema of a stack file, in JSON Schema's draft 7.
pub fn schema() -> Value {
    let schema = SchemaSettings::draft07()
        .with_transform(RecursiveTransform(simplify_for_editors))
        .into_generator()
        .into_root_schema_for::<RawStackFile>()
        .to_value();
    crate::value::canonical::head_first(schema)
}

fn simplify_for_editors(schema: &mut Schema) {
    let Some(object) = schema.as_object_mut() else { return };
    if let Some(Value::Array(types)) = object.get_mut("type") {
        types.retain(|name| name != "null");
        if let [only] = types.as_slice() {
            let only = only.clone();
            object.insert("type".to_owned(), only);
        }
    }
    if let Some(Value::Array(choices)) = object.get_mut("enum") {
        choices.retain(|choice| !choice.is_null());
    }
    remove_null_choice(object);
    convert_one_of_to_enum(object);
    // Editors do not know the formats that are generated for Rust's integers, so express `int32` as a range.
    if object.remove("format").is_some_and(|format| format == "int32") {
        object.entry("minimum").or_insert(i32::MIN.into());
        object.entry("maximum").or_insert(i32::MAX.into());
    }
}

fn remove_null_choice(object: &mut Map<String, Value>) {
    let Some(Value::Array(mut choices)) = object.remove("anyOf") else { return };
    choices.retain(|choice| choice["type"] != "null");
    // Draft 7 ignores the siblings of a `$ref`, so a single remaining choice stays wrapped in an `allOf`.
    let kind = if choices.len() == 1 { "allOf" } else { "anyOf" };
    object.insert(kind.to_owned(), Value::Array(choices));
}

/// Converts a `oneOf` of constants to an `enum`. Otherwise editors report an invalid value once per constant.
fn convert_one_of_to_enum(object: &mut Map<String, Value>) {
    let Some(choices) = object.get("oneOf").and_then(Value::as_array) else { return };
    let names: Option<Vec<Value>> = choices.iter().map(|choice| choice.get("const").cloned()).collect();
    if let Some(names) = names {
        object.remove("oneOf");
        object.insert("type".to_owned(), Value::from("string"));
        object.insert("enum".to_owned(), Value::Array(names));
    }
}
