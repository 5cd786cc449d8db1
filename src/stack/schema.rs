//! The JSON Schema of stack files, for editors, the reference page and the walk.
//!
//! Draft 7, which every TOML editor supports. TOML has no null: an optional key
//! is simply left out. So "or null" is removed from the schema, because editors
//! would complain that no choice of an `anyOf` fits.

use std::sync::LazyLock;

use schemars::{Schema, generate::SchemaSettings, transform::RecursiveTransform};
use serde_json::{Map, Value};

use super::file::StackFile;

/// Generated once: it is the same for every file.
pub(super) static SCHEMA: LazyLock<Value> = LazyLock::new(schema);

/// Follows `$ref` and an `allOf` of one.
pub(super) fn resolve(mut schema: &Value) -> &Value {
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
        .with_transform(RecursiveTransform(without_null))
        .into_generator()
        .into_root_schema_for::<StackFile>()
        .to_value();
    crate::value::canonical::head_first(schema)
}

fn without_null(schema: &mut Schema) {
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
    without_null_choice(object);
    one_list_of_choices(object);
    // A Rust type that no editor knows: a range says the same.
    if object.remove("format").is_some_and(|format| format == "int32") {
        object.entry("minimum").or_insert(i32::MIN.into());
        object.entry("maximum").or_insert(i32::MAX.into());
    }
}

fn without_null_choice(object: &mut Map<String, Value>) {
    let Some(Value::Array(mut choices)) = object.remove("anyOf") else { return };
    choices.retain(|choice| choice["type"] != "null");
    // In draft 7, keys next to a `$ref` are ignored; next to an `allOf` they
    // count.
    let kind = if choices.len() == 1 { "allOf" } else { "anyOf" };
    object.insert(kind.to_owned(), Value::Array(choices));
}

/// Turns choices with a description each into an `enum`: editors would report a
/// wrong value once for each choice.
fn one_list_of_choices(object: &mut Map<String, Value>) {
    let Some(choices) = object.get("oneOf").and_then(Value::as_array) else { return };
    let names: Option<Vec<Value>> = choices.iter().map(|choice| choice.get("const").cloned()).collect();
    if let Some(names) = names {
        object.remove("oneOf");
        object.insert("type".to_owned(), Value::from("string"));
        object.insert("enum".to_owned(), Value::Array(names));
    }
}
