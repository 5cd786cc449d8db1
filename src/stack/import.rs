//! Generates stack files from a running cluster, from a Helm chart's values, or from a template.

pub mod from_cluster;
pub mod from_values;
pub mod starter;
