//! Removes a test's resources when it finishes, even if it fails.

use std::{
    process::{Command, Stdio},
    thread,
};

use serde_json::{Value, json};

/// Does something when it is dropped.
pub struct Finally<F: FnMut()>(pub F);

impl<F: FnMut()> Drop for Finally<F> {
    fn drop(&mut self) {
        (self.0)();
    }
}

/// Deletes a namespace. A test that failed has not removed its finalizers, which would keep it forever.
pub fn delete_namespace(namespace: &str) {
    if thread::panicking() {
        let all = kubectl(namespace, &["get", "all,configmaps,secrets,pvc,pdb", "-o", "json"]);
        all["items"].as_array().into_iter().flatten().for_each(|object| release(namespace, object));
    }
    kubectl(namespace, &["delete", "namespace", namespace, "--ignore-not-found", "--wait=false"]);
}

/// The finalizers of tests begin with `example.`.
fn release(namespace: &str, object: &Value) {
    let finalizers = object["metadata"]["finalizers"].as_array().into_iter().flatten();
    let ours: Vec<&str> =
        finalizers.filter_map(Value::as_str).filter(|one| one.starts_with("example.")).collect();
    if let (Some(kind), Some(name), false) =
        (object["kind"].as_str(), object["metadata"]["name"].as_str(), ours.is_empty())
    {
        let patch = json!({ "metadata": { "$deleteFromPrimitiveList/finalizers": ours } });
        kubectl(namespace, &["patch", kind, name, "-p", &patch.to_string()]);
    }
}

/// Never panics: during a failure, that would end the process before anything else is removed.
fn kubectl(namespace: &str, arguments: &[&str]) -> Value {
    let mut command = Command::new("kubectl");
    let output = command.args(["-n", namespace]).args(arguments).stdin(Stdio::null()).output();
    output.ok().and_then(|output| serde_json::from_slice(&output.stdout).ok()).unwrap_or(Value::Null)
}
