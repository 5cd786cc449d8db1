//! Tests the files shipped with the tool, such as RBAC manifests, CI workflows, the Helm chart and the
//! Grafana dashboard.
//!
//! These tests do not contact a cluster, GitHub or GitLab. `tests/real/permissions/roles.rs` tests the
//! RBAC manifests on a real API server.

#![expect(clippy::print_stdout, reason = "says what is left out")]

mod chart;
mod charts;
mod codes;
mod dashboard;
mod deploy;
#[path = "../expected/file.rs"]
mod expected;
mod from_charts;
mod kept_values;
mod parts;
mod policy;
mod promises;
mod pull_request_files;
mod reference;
mod release;
mod scripts;
mod shell_blocks;
#[path = "../messages/texts.rs"]
mod texts;
mod workflow_secrets;
mod workflows;

use std::{fs, path::PathBuf};

use serde_json::Value;

/// A file of the repository.
fn read(path: &str) -> String {
    let whole = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join(path);
    fs::read_to_string(&whole).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// The documents of a YAML file.
fn documents(path: &str) -> Vec<Value> {
    serde_saphyr::from_multiple(&read(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// A list of text.
fn strings(list: &Value) -> Vec<String> {
    let all = list.as_array().map_or(&[][..], Vec::as_slice);
    all.iter().map(|one| one.as_str().expect("text").to_owned()).collect()
}
