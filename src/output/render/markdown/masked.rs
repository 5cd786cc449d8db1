//! Masks the values of environment variables, which may hold tokens that readers of a comment must not see.
//!
//! `stack::mask` hides the same values in error messages. The backup bucket's endpoint is not masked, because
//! reviewers need to see where the data is sent.

use serde_json::{Value, json};

use crate::{
    plan::FieldChange,
    value::object::{ENDPOINT_VARIABLES, NOT_SHOWN, items},
};

/// Returns a copy of the field change with the values of environment variables masked.
pub fn masked(field: &FieldChange) -> FieldChange {
    let FieldChange { path, before, after, source } = field;
    let is_server = path.starts_with("spec.jobTemplate.")
        && ENDPOINT_VARIABLES.iter().any(|name| path.contains(&format!(".env[{name}]")));
    let seen = |value: &Option<Value>| {
        value.as_ref().map(|value| match path {
            _ if is_server => value.clone(),
            _ if path.contains(".env[") => json!(NOT_SHOWN),
            _ if path.ends_with(".env") => variables(value),
            _ => without(value),
        })
    };
    FieldChange { path: path.clone(), before: seen(before), after: seen(after), source: *source }
}

/// Masks every `env` list in `value`, at any depth.
fn without(value: &Value) -> Value {
    match value {
        Value::Object(fields) => {
            let one = |(name, value): (&String, &Value)| {
                let value = if name == "env" { variables(value) } else { without(value) };
                (name.clone(), value)
            };
            Value::Object(fields.iter().map(one).collect())
        }
        Value::Array(items) => items.iter().map(without).collect(),
        scalar => scalar.clone(),
    }
}

/// Masks the values in one `env` list, keeping the names.
fn variables(list: &Value) -> Value {
    items(list).map(|variable| json!({ "name": variable["name"], "value": NOT_SHOWN })).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::Source;

    #[test]
    fn the_value_of_a_variable_is_hidden_wherever_it_appears() {
        let field = |path: &str, after: Value| {
            let field =
                FieldChange { path: path.into(), before: None, after: Some(after), source: Source::Stack };
            masked(&field).after
        };
        assert_eq!(field("spec.containers[etcd].env[A].value", json!("x")), Some(json!(NOT_SHOWN)));
        let sidecar = json!({ "name": "a", "env": [{ "name": "A", "value": "x" }] });
        assert_eq!(
            field("spec.containers[a]", sidecar),
            Some(json!({ "name": "a", "env": [{ "name": "A", "value": NOT_SHOWN }] }))
        );
        let server =
            |pod: &str| field(&format!("{pod}.containers[a].env[AWS_ENDPOINT_URL].value"), json!("x"));
        assert_eq!(server("spec.jobTemplate.spec"), Some(json!("x")));
        assert_eq!(server("spec.template.spec"), Some(json!(NOT_SHOWN)));
        assert_eq!(field("spec.replicas", json!(3)), Some(json!(3)));
    }
}
