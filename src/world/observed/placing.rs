//! What determines where a member's pod can run: nodes and existing volumes.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::value::{object::items, quantity::Quantity};

/// What storage drivers call the label of a single node, after their own prefix:
/// `kubernetes.io/hostname`, `topology.topolvm.io/node`, `openebs.io/nodename`.
const NODE_LABELS: [&str; 4] = ["hostname", "node", "nodename", "nodeid"];

/// The words in their labels for a place with many nodes: `topology.gke.io/zone`,
/// `topology.csi.vmware.com/k8s-zone`, `csi.hetzner.cloud/location`, `region`.
const AREA_WORDS: [&str; 4] = ["zone", "region", "location", "datacenter"];

/// A node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Node {
    /// Its name.
    pub name: String,
    /// Its zone, by label.
    pub zone: Option<String>,
    /// Whether it is Ready.
    pub ready: bool,
    /// Whether new pods can be assigned to it.
    pub schedulable: bool,
    /// What determines which pods can run on it; `None` in a recording, which it
    /// would make too large.
    #[serde(skip)]
    pub traits: Option<Traits>,
}

/// What determines which pods can run on a node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Traits {
    /// Its labels.
    pub labels: BTreeMap<String, String>,
    /// Its taints, including one for a cordon.
    pub taints: Vec<Value>,
}

/// A PersistentVolume that can be bound to a claim.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Volume {
    /// Its name.
    pub name: String,
    /// The claim that it is or was last bound to, as `NAMESPACE/NAME`.
    pub claim: Option<String>,
    /// Whether that claim is gone. A new one may have the same name.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub released: bool,
    /// Whether it is available for a claim.
    pub free: bool,
    /// Whether more are created on demand, so that no claim needs a free one.
    #[serde(default)]
    pub on_demand: bool,
    /// Whether it is emptied or deleted after its claim is deleted.
    pub emptied: bool,
    /// How large it is.
    pub capacity: Option<Quantity>,
    /// How it may be mounted.
    pub access_modes: Vec<String>,
    /// `Filesystem` or `Block`.
    pub mode: String,
    /// The nodes that can use it, as a node selector; all nodes if null.
    pub nodes: Value,
}

/// A volume with a label that is not known here has no `only_node`, and does not reach new nodes either.
impl Volume {
    /// The one node that can use it, as its label names that node. A driver that lists several nodes keeps
    /// copies or serves the volume over the network, so its data may outlive all of them.
    pub(crate) fn only_node(&self) -> Option<&str> {
        let mut nodes = items(&self.nodes["nodeSelectorTerms"]).map(node_of);
        let first = nodes.next()??;
        nodes.all(|other| other == Some(first)).then_some(first)
    }

    /// Whether a node that does not exist yet could mount it: it is tied to an area at most.
    pub(crate) fn reaches_new_nodes(&self) -> bool {
        let is_area =
            |one: &Value| label_of(one).split(['-', '_', '.']).any(|word| AREA_WORDS.contains(&word));
        let is_wide = |term: &Value| {
            items(&term["matchFields"]).next().is_none() && items(&term["matchExpressions"]).all(is_area)
        };
        self.nodes.is_null() || items(&self.nodes["nodeSelectorTerms"]).any(is_wide)
    }
}

/// The node that a term of a node selector names. The only field that it can select is a node's name.
fn node_of(term: &Value) -> Option<&str> {
    let is_of_a_node = |one: &&Value| NODE_LABELS.contains(&label_of(one).replace(['-', '_'], "").as_str());
    let mut all = items(&term["matchFields"]).chain(items(&term["matchExpressions"]).filter(is_of_a_node));
    all.find_map(|one| match one["values"].as_array()?.as_slice() {
        [node] if one["operator"] == "In" => node.as_str(),
        _ => None,
    })
}

/// The key of an expression, without its prefix.
fn label_of(expression: &Value) -> String {
    let key = expression["key"].as_str().unwrap_or_default();
    key.rsplit('/').next().unwrap_or(key).to_lowercase()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn reach(terms: Value) -> (Option<String>, bool) {
        let nodes = if terms.is_null() { terms } else { json!({ "nodeSelectorTerms": terms }) };
        let body = json!({ "name": "a", "free": false, "emptied": true, "access_modes": [], "mode": "", "nodes": nodes });
        let volume: Volume = serde_json::from_value(body).expect("a volume");
        (volume.only_node().map(str::to_owned), volume.reaches_new_nodes())
    }

    fn term(keys: &[&str], values: &[&str]) -> Value {
        let all: Vec<Value> =
            keys.iter().map(|key| json!({ "key": key, "operator": "In", "values": values })).collect();
        json!({ "matchExpressions": all })
    }

    #[test]
    fn only_a_selector_that_names_one_node_ties_a_volume_to_it() {
        let host = "kubernetes.io/hostname";
        for terms in [
            json!([term(&[host], &["a"])]),
            json!([term(&["openebs.io/nodename"], &["a"])]),
            json!([term(&["directpv.min.io/zone", "directpv.min.io/node"], &["a"])]),
            json!([{ "matchFields": [{ "key": "metadata.name", "operator": "In", "values": ["a"] }] }]),
        ] {
            assert_eq!(reach(terms.clone()), (Some("a".to_owned()), false), "{terms}");
        }
        for terms in [
            json!([term(&[host], &["a", "b"])]),
            json!([term(&[host], &["a"]), term(&[host], &["b"])]),
            json!([term(&["example.com/node-pool"], &["a"])]),
            json!([{ "matchExpressions": [{ "key": host, "operator": "NotIn", "values": ["a"] }] }]),
        ] {
            assert_eq!(reach(terms.clone()), (None, false), "{terms}");
        }
    }

    #[test]
    fn a_volume_of_an_area_reaches_new_nodes() {
        assert_eq!(reach(Value::Null), (None, true));
        for key in [
            "topology.gke.io/zone",
            "topology.csi.vmware.com/k8s-zone",
            "csi.hetzner.cloud/location",
            "region",
        ] {
            assert_eq!(reach(json!([term(&[key], &["a"])])), (None, true), "{key}");
        }
    }
}
