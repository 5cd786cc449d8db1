//! Reads write requests from the API server's audit log.

use std::fs;

use serde_json::Value;

/// Requests of the audit log that change something and name the namespace,
/// from this line on: `verb resource/name`.
pub fn writes(log: &str, from: usize, namespace: &str) -> Vec<String> {
    let text = fs::read_to_string(log).expect("the audit log");
    let events = text.lines().skip(from).filter_map(|line| serde_json::from_str::<Value>(line).ok());
    let mut found: Vec<String> = events
        .filter(|event| event["userAgent"].as_str().is_some_and(|agent| agent.contains("etcdctl-stack")))
        .filter(|event| {
            matches!(
                event["verb"].as_str(),
                Some("create" | "update" | "patch" | "delete" | "deletecollection")
            )
        })
        .filter(|event| !event["requestURI"].as_str().is_some_and(|uri| uri.contains("dryRun=All")))
        .filter_map(|event| {
            let object = &event["objectRef"];
            let resource = object["resource"].as_str()?.to_owned();
            // A question about rights is a create, and a port-forward is one too.
            let harmless = resource == "selfsubjectaccessreviews" || object["subresource"] == "portforward";
            let ours = object["namespace"] == namespace || object["name"] == namespace;
            (ours && !harmless).then(|| {
                format!(
                    "{} {resource}/{}",
                    event["verb"].as_str().unwrap_or(""),
                    object["name"].as_str().unwrap_or("")
                )
            })
        })
        .collect();
    found.sort();
    found.dedup();
    found
}

pub fn lines(log: &str) -> usize {
    fs::read_to_string(log).expect("the audit log").lines().count()
}
