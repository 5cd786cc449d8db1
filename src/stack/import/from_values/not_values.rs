//! Detects files that describe an etcd deployment but are not Helm values.

use serde_json::Value;

use super::{UnusableValues, ValuesFile, resources, yaml};
use crate::value::message::message;

/// An etcd configuration file is recognised by having at least one of these options.
const CONFIG_FILE_OPTIONS: [&str; 5] =
    ["data-dir", "initial-cluster", "listen-client-urls", "listen-peer-urls", "advertise-client-urls"];

/// Returns an error if the file is an etcd operator's resource, a Compose file, or etcd's own configuration
/// or environment.
pub fn wrong_file_type_error(file: &ValuesFile) -> Option<UnusableValues> {
    let what = match yaml::parse(&file.text) {
        Ok(parsed) => {
            let documents: Vec<Value> =
                parsed.documents.into_iter().flat_map(resources::flatten_list).collect();
            let has_release = |document: &Value| {
                resources::chart_installations(document, &resources::Objects::of(&[]))
                    .is_ok_and(|releases| !releases.is_empty())
            };
            let description = documents.iter().find_map(describe_document)?;
            if documents.iter().any(has_release) {
                return None;
            }
            description
        }
        Err(_) if file.text.lines().any(is_etcd_variable) => "the environment of an etcd member",
        Err(_) => return None,
    };
    let help = message!(
        "write a stack file with `etcdctl-stack init`, and bring the data in with `--move-in`, as \
         docs/moving.md describes"
    );
    Some(UnusableValues {
        file: Some(file.name.clone()),
        ..UnusableValues::new(format!("it is {what}, not the values of a chart"), help)
    })
}

fn describe_document(document: &Value) -> Option<&'static str> {
    if resources::is_kubernetes_object(document) {
        return document["kind"].as_str()?.starts_with("Etcd").then_some("the resource of an etcd operator");
    }
    if is_compose_file(document) {
        return Some("a Compose file");
    }
    CONFIG_FILE_OPTIONS
        .iter()
        .any(|option| document.get(option).is_some())
        .then_some("etcd's own configuration")
}

/// <https://compose-spec.github.io/compose-spec/spec.html>
fn is_compose_file(document: &Value) -> bool {
    const SECTIONS: [&str; 8] =
        ["version", "name", "include", "services", "networks", "volumes", "configs", "secrets"];
    let is_section = |name: &String| SECTIONS.contains(&name.as_str()) || name.starts_with("x-");
    let is_service = |service: &Value| service["image"].is_string() || service.get("build").is_some();
    document.as_object().is_some_and(|sections| sections.keys().all(is_section))
        && document["services"].as_object().is_some_and(|services| services.values().any(is_service))
}

fn is_etcd_variable(line: &str) -> bool {
    line.trim_start_matches("export ").split_once('=').is_some_and(|(name, _)| name.starts_with("ETCD_"))
}
