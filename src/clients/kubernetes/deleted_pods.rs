//! Reads the last status of members' pods that have been deleted.
//!
//! The kubelet reports how a pod's containers exited only a moment before it deletes the pod, so polling would miss
//! that status. A watch also returns past events.

use serde_json::Value;

use super::{Error, Reader, parse, path, read::pod_list_path};
use crate::{desired::Names, world::observed::Pod};

impl Reader {
    /// Returns the current resource version of the list of the members' pods.
    pub(crate) async fn pod_list_version(&self, names: &Names) -> Result<String, Error> {
        let list = self.http.get(&pod_list_path(names)).await?;
        let version = list["metadata"]["resourceVersion"].as_str();
        version.map(str::to_owned).ok_or_else(|| Error::Server("the list of pods has no version".to_owned()))
    }

    /// Returns the members' pods that were deleted after `version`. Takes a second.
    pub(crate) async fn pods_deleted_since(&self, names: &Names, version: &str) -> Result<Vec<Pod>, Error> {
        let watch = format!(
            "{}&watch=true&timeoutSeconds=1&resourceVersion={}",
            pod_list_path(names),
            path::encoded(version)
        );
        deleted_pods_in(self.http.get(&watch).await?)
    }
}

/// Parses the response to a watch, which has one event on each line. A single event arrives already parsed.
fn deleted_pods_in(response: Value) -> Result<Vec<Pod>, Error> {
    let events: Vec<Value> = match response {
        Value::String(lines) => lines.lines().filter_map(|line| serde_json::from_str(line).ok()).collect(),
        event => vec![event],
    };
    if let Some(failure) = events.iter().find(|event| event["type"] == "ERROR") {
        let reason = failure["object"]["message"].as_str().unwrap_or_default();
        return Err(Error::Server(format!("cannot watch the pods: {reason}")));
    }
    let deletions = events.iter().filter(|event| event["type"] == "DELETED");
    Ok(deletions.map(|event| parse::pod(&event["object"])).collect())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn event(kind: &str, name: &str) -> Value {
        json!({ "type": kind, "object": { "metadata": { "name": name } } })
    }

    #[test]
    fn watch_returns_only_deleted_pods_however_many_events_it_has() {
        let names =
            |response| Vec::from_iter(deleted_pods_in(response).unwrap().into_iter().map(|pod| pod.name));
        assert_eq!(names(json!("")), [""; 0]);
        assert_eq!(names(event("DELETED", "a-0")), ["a-0"]);
        assert_eq!(
            names(json!(format!("{}\n{}\n", event("MODIFIED", "a-0"), event("DELETED", "a-1")))),
            ["a-1"]
        );
    }

    #[test]
    fn expired_watch_is_an_error() {
        let expired = json!({ "type": "ERROR", "object": { "message": "too old resource version" } });
        assert!(deleted_pods_in(expired).is_err());
    }
}
