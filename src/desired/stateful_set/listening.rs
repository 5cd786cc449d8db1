//! Reads and changes how members listen for clients.
//!
//! To stop all writes before a final snapshot, we make members listen on loopback only. This tool can still reach
//! them by port-forward. Deleting the Service would not be enough, because open connections would survive and
//! clients could still use pod addresses.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::value::{
    certificate::Shows,
    object::{CONTAINER, Object, etcd_container},
    options::option,
};

const LISTEN_FLAG: &str = "--listen-client-urls=";
const ALL_INTERFACES: &str = "://0.0.0.0:";
const LOOPBACK: &str = "://127.0.0.1:";

/// Returns a copy of the StatefulSet whose members only listen for clients on loopback. Returns `None` if it has
/// no `--listen-client-urls` argument.
pub fn without_clients(stateful_set: &Object) -> Option<Object> {
    let mut changed = stateful_set.clone();
    let argument = listen_argument_mut(&mut changed.body)?;
    *argument = json!(argument.as_str()?.replace(ALL_INTERFACES, LOOPBACK));
    Some(changed)
}

/// Returns the kinds of client connection that a StatefulSet's members accept, or `None` if it does not set
/// `listen-client-urls`.
pub fn accepted_clients(stateful_set: &Object) -> Option<BTreeSet<Shows>> {
    let etcd = stateful_set.etcd()?;
    let urls = option(etcd, "listen-client-urls")?;
    // Setting a trusted CA is enough to make etcd require client certificates.
    let is_mutual = option(etcd, "trusted-ca-file").is_some();
    let mut accepted = BTreeSet::new();
    if urls.contains("http://") {
        accepted.insert(Shows::Plain);
    }
    if urls.contains("https://") {
        accepted.insert(Shows::Certificate);
        accepted.extend((!is_mutual).then_some(Shows::Tls));
    }
    Some(accepted)
}

/// Whether a pod was created from a StatefulSet [without clients](without_clients).
pub fn is_without_clients(pod: &Object) -> bool {
    let etcd = etcd_container(&pod.body, "/spec/containers");
    let arguments = etcd.and_then(|etcd| etcd["args"].as_array()).into_iter().flatten();
    let mut flags = arguments.filter_map(|argument| argument.as_str()?.strip_prefix(LISTEN_FLAG));
    flags.any(|urls| urls.contains(LOOPBACK))
}

fn listen_argument_mut(body: &mut Value) -> Option<&mut Value> {
    let containers = body.pointer_mut("/spec/template/spec/containers")?.as_array_mut()?;
    let etcd = containers.iter_mut().find(|container| container["name"] == CONTAINER)?;
    let arguments = etcd.get_mut("args")?.as_array_mut()?;
    arguments.iter_mut().find(|argument| argument.as_str().is_some_and(|text| text.starts_with(LISTEN_FLAG)))
}
