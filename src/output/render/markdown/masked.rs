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
pub fn mask_env_values(field: &FieldChange) -> FieldChange {
    let FieldChange { path, before, after, source } = field;
    let is_bucket_endpoint = path.starts_with("spec.jobTemplate.")
        && ENDPOINT_VARIABLES.iter().any(|name| path.contains(&format!(".env[{name}]")));
    let mask = |value: &Option<Value>| {
        value.as_ref().map(|value| match path {
            _ if is_bucket_endpoint => value.clone(),
            _ if path.contains(".env[") => json!(NOT_SHOWN),
            _ if path.ends_with(".env") => mask_env_list(value),
            _ => mask_nested_env(value),
        })
    };
    FieldChange { path: path.clone(), before: mask(before), after: mask(after), source: *source }
}

/// Masks every `env` list in `value`, at any depth.
fn mask_nested_env(value: &Value) -> Value {
    match value {
        Value::Object(fields) => {
            let mask_entry = |(name, value): (&String, &Value)| {
                let value = if name == "env" { mask_env_list(value) } else { mask_nested_env(value) };
                (name.clone(), value)
            };
            Value::Object(fields.iter().map(mask_entry).collect())
        }
        Value::Array(items) => items.iter().map(mask_nested_env).collect(),
        scalar => scalar.clone(),
    }
}

/// Masks the values in one `env` list, keeping the names.
fn mask_env_list(list: &Value) -> Value {
    items(list).map(|variable| json!({ "name": variable["name"], "value": NOT_SHOWN })).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::ChangeSource;

    #[test]
    fn env_values_are_masked_except_for_the_bucket_endpoint() {
        let field = |path: &str, after: Value| {
            let field = FieldChange {
                path: path.into(),
                before: None,
                after: Some(after),
                source: ChangeSource::Stack,
            };
            mask_env_values(&field).after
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
