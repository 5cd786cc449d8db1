//! Converts Helm values to the types that a stack file requires. A chart treats `3` and `"3"` alike, but a
//! stack file does not.

use serde_json::{Value, json};

use crate::stack::schema::{SCHEMA, resolve_ref};

/// Coerces a value to the type that the schema gives `key`. Returns it unchanged if that is not possible.
pub fn coerce_for_key(key: &str, value: Value) -> Value {
    coerce_to_schema_type(key.split('.').fold(&SCHEMA, property_schema), value)
}

fn property_schema<'s>(table: &'s Value, name: &str) -> &'s Value {
    let table = resolve_ref(table);
    table["properties"].get(name).unwrap_or(&table["additionalProperties"])
}

fn coerce_to_schema_type(schema: &Value, value: Value) -> Value {
    let schema = resolve_ref(schema);
    match (schema["type"].as_str(), value) {
        (Some("string"), value @ (Value::Number(_) | Value::Bool(_))) => text(&value).into(),
        (Some("integer"), Value::String(text)) => text.parse::<i64>().map_or(text.into(), Value::from),
        (Some("boolean"), value) => parse_bool(&value).map_or(value, Value::from),
        (Some("array"), Value::Array(items)) => {
            items.into_iter().map(|item| coerce_to_schema_type(&schema["items"], item)).collect()
        }
        (Some("object"), Value::Object(fields)) => {
            let coerce_field = |(name, value)| {
                (String::clone(&name), coerce_to_schema_type(property_schema(schema, &name), value))
            };
            fields.into_iter().map(coerce_field).collect()
        }
        (_, value) => value,
    }
}

/// Returns true if `value` is the schema's default for `key`.
pub fn is_default(key: &str, value: &Value) -> bool {
    key.split('.').fold(&*SCHEMA, property_schema)["default"] == *value
}

/// Returns true if a value parses as the boolean true.
pub fn is_truthy(value: &Value) -> bool {
    parse_bool(value) == Some(true)
}

/// Parses a boolean, also accepting yes/no, on/off and 1/0.
pub fn parse_bool(value: &Value) -> Option<bool> {
    if value.is_object() || value.is_array() {
        return None;
    }
    match text(value).trim().to_lowercase().as_str() {
        "true" | "yes" | "on" | "1" => Some(true),
        "false" | "no" | "off" | "0" => Some(false),
        _ => None,
    }
}

/// Converts a Helm value for the stack file. Returns `None` if it does not have the form that the chart
/// expects.
pub type Convert = fn(Value) -> Option<Value>;

/// Returns the value unchanged.
pub fn unchanged(value: Value) -> Option<Value> {
    Some(value)
}

/// Converts a StorageClass name. Charts use `-` to mean no StorageClass.
pub fn convert_storage_class(value: Value) -> Option<Value> {
    Some(if value == "-" { "".into() } else { value })
}

/// Converts resource limits. A missing memory limit becomes `none`, so that the stack's default does not
/// apply.
pub fn convert_limits(mut value: Value) -> Option<Value> {
    value.as_object_mut()?.entry("memory").or_insert_with(|| "none".into());
    Some(value)
}

/// Converts a number of seconds to a duration such as `30s`.
pub fn seconds_to_duration(value: Value) -> Option<Value> {
    Some(format!("{}s", text(&value)).into())
}

/// Returns the first item of a list.
pub fn first_list_item(value: Value) -> Option<Value> {
    value.get(0).cloned()
}

/// Converts a boolean to a `disruption.budget` setting.
pub fn budget(value: Value) -> Option<Value> {
    Some(json!(if parse_bool(&value)? { "quorum" } else { "off" }))
}

/// Extracts Secret names from a list whose items are strings or `{ name: ... }` tables.
pub fn secret_names(value: Value) -> Option<Value> {
    let name = |secret: &Value| secret.get("name").unwrap_or(secret).clone();
    Some(value.as_array()?.iter().map(name).collect())
}

/// Formats a value as text, without quotes around a string. Large floats are written as integers, because
/// Helm prints large integers in the form `8.589934592e+09`.
pub fn text(value: &Value) -> String {
    match (value, value.as_f64()) {
        (Value::String(text), _) => text.clone(),
        (Value::Number(number), Some(large)) if number.is_f64() && large >= 1e6 => format!("{large:.0}"),
        _ => value.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn value_is_coerced_to_the_schema_type_of_its_key() {
        let rows = [
            ("cluster.members", json!("3"), json!(3)),
            ("storage.size", json!(1073741824), json!("1073741824")),
            ("image.tag", json!(3.5), json!("3.5")),
            ("etcd.extra_args.max-txn-ops", json!(8.589934592e9), json!("8589934592")),
            ("resources.limits", json!({ "cpu": 0.5 }), json!({ "cpu": "0.5" })),
            ("placement.node_selector", json!({ "ssd": true }), json!({ "ssd": "true" })),
            ("network.policy", json!("yes"), json!(true)),
            (
                "placement.tolerations",
                json!([{ "value": 1, "tolerationSeconds": "30" }]),
                json!([{ "value": "1", "tolerationSeconds": 30 }]),
            ),
            // An invalid value is kept, so that validation can report it.
            ("cluster.members", json!("three"), json!("three")),
        ];
        for (key, given, expected) in rows {
            assert_eq!(coerce_for_key(key, given), expected, "{key}");
        }
    }
}
