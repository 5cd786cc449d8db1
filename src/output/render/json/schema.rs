//! The published schema of the JSON of a plan, generated from its types.

use schemars::{JsonSchema, generate::SchemaSettings};
use serde_json::Value;

use super::document::Document;

/// The schema of a plan, in JSON Schema's draft 2020-12.
pub fn schema() -> Value {
    crate::value::canonical::head_first(of::<Document>())
}

/// The schema of a type's JSON.
pub fn of<T: JsonSchema>() -> Value {
    SchemaSettings::draft2020_12().for_serialize().into_generator().into_root_schema_for::<T>().to_value()
}
