//! Lists, partitions and deletes nodes. A node is brought back when the test finishes.

use std::path::PathBuf;

use serde_json::{Value, json};

use crate::harness::kubernetes::{Place, fault, kubectl, wait_until};

/// A node whose link is down until this is dropped.
pub struct Cut(pub String);

impl Cut {
    /// Cuts the node on which a pod runs; one that restarts is bound in a moment.
    pub fn node_of(place: &Place, pod: &str) -> Cut {
        let mut node = String::new();
        wait_until("the pod is bound", 30, || {
            node = place.kubectl(&["get", "pod", pod, "-o", "jsonpath={.spec.nodeName}"]).stdout;
            !node.is_empty()
        });
        fault(&["cut", &node]);
        Cut(node)
    }

    /// Brings the link up, and waits for the node and the pod.
    pub fn heal(self, place: &Place, pod: &str) {
        let node = self.0.clone();
        drop(self);
        wait_until("the node is Ready", 120, || is_ready(&node));
        wait_until("the pod is Ready", 180, || place.is_ready(pod));
    }
}

impl Drop for Cut {
    fn drop(&mut self) {
        fault(&["heal", &self.0]);
    }
}

/// A node that is registered again when this is dropped: its kubelet only does that when it starts.
pub struct Registered(PathBuf, String);

impl Registered {
    pub fn as_it_is(place: &Place, node: &str) -> Self {
        let mut saved = kubectl(&["get", "node", node, "-o", "json"]).expect(0).json();
        let metadata = saved["metadata"].take();
        // Without the kubelet's annotation, no controller would attach disks to the node.
        saved["metadata"] =
            json!({ "name": node, "labels": metadata["labels"], "annotations": metadata["annotations"] });
        let file = place.write_file("node.json", saved.to_string());
        Registered(file, node.to_owned())
    }
}

impl Drop for Registered {
    fn drop(&mut self) {
        kubectl(&["create", "-f", &self.0.to_string_lossy()]);
        let back = ["wait", "node", &self.1, "--for=condition=Ready", "--timeout=120s"];
        kubectl(&back);
    }
}

pub fn is_ready(node: &str) -> bool {
    let node = kubectl(&["get", "node", node, "-o", "json"]);
    let Ok(node) = serde_json::from_str::<Value>(&node.stdout) else { return false };
    let conditions = node["status"]["conditions"].as_array();
    conditions.is_some_and(|all| all.iter().any(|one| one["type"] == "Ready" && one["status"] == "True"))
}

/// The names of the cluster's nodes.
pub fn nodes() -> Vec<String> {
    let all = std::env::var("CLUSTER_NODES").expect("tests/cluster/enter sets it");
    all.split_whitespace().map(str::to_owned).collect()
}
