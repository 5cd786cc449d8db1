//! Generates the published JSON Schema for plans.

use schemars::{JsonSchema, generate::SchemaSettings};
use serde_json::Value;

use super::document::Document;

/// Returns the JSON Schema (draft 2020-12) for a plan.
pub fn schema() -> Value {
    crate::value::canonical::head_first(of::<Document>())
}

/// Returns the JSON Schema for the serialized form of `T`.
pub fn of<T: JsonSchema>() -> Value {
    SchemaSettings::draft2020_12().for_serialize().into_generator().into_root_schema_for::<T>().to_value()
}
