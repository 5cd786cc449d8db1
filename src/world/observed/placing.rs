//! What determines where a member's pod can run and whether it can be moved: nodes, existing volumes and budgets.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::value::{object::items, quantity::Quantity};

/// The label names, without prefix, that storage drivers use to identify a single node. Examples:
/// `kubernetes.io/hostname`, `topology.topolvm.io/node`, `openebs.io/nodename`.
const NODE_LABELS: [&str; 4] = ["hostname", "node", "nodename", "nodeid"];

/// Words in topology labels that denote an area with many nodes. Examples: `topology.gke.io/zone`,
/// `topology.csi.vmware.com/k8s-zone`, `csi.hetzner.cloud/location`, `region`.
const AREA_WORDS: [&str; 4] = ["zone", "region", "location", "datacenter"];

/// A node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Node {
    /// The node's name.
    pub name: String,
    /// The value of the node's zone label.
    pub zone: Option<String>,
    /// Whether the node is Ready.
    pub ready: bool,
    /// Whether new pods can be scheduled on the node.
    pub schedulable: bool,
    /// The node's labels and taints. `None` in a recording, because they would make the file too large.
    #[serde(skip)]
    pub traits: Option<Traits>,
}

/// What determines which pods can run on a node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Traits {
    /// The node's labels.
    pub labels: BTreeMap<String, String>,
    /// The node's taints, including one for a cordon.
    pub taints: Vec<Value>,
}

/// A PodDisruptionBudget.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Budget {
    /// The budget's name.
    pub name: String,
    /// The label selector for the budget's pods. Null selects no pods.
    pub selector: Value,
}

/// A PersistentVolume.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Volume {
    /// The volume's name.
    pub name: String,
    /// The PVC that the volume is or was last bound to, as `NAMESPACE/NAME`.
    #[serde(rename = "claim")]
    pub pvc: Option<String>,
    /// Whether the PVC named in `pvc` was deleted. A new PVC may have the same name.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub released: bool,
    /// When the volume entered its current phase, if known. Not serialized.
    #[serde(skip)]
    pub phase_since: Option<jiff::Timestamp>,
    /// Whether the volume is `Available` and not reserved for a PVC.
    pub free: bool,
    /// Whether more volumes are provisioned dynamically, so that a PVC does not need an existing free volume.
    #[serde(default)]
    pub on_demand: bool,
    /// Whether the reclaim policy is `Delete`, so that the volume is wiped or deleted along with its PVC.
    pub emptied: bool,
    /// The volume's size.
    pub capacity: Option<Quantity>,
    /// The access modes, such as `ReadWriteOnce`.
    pub access_modes: Vec<String>,
    /// `Filesystem` or `Block`.
    pub mode: String,
    /// The volume's node affinity, as a node selector. Null means all nodes.
    pub nodes: Value,
}

/// If the node affinity only uses unrecognized labels, `pinned_node` is `None` and `is_mountable_on_new_nodes` is false.
impl Volume {
    /// If exactly one node can use the volume, returns the name or label value that selects that node.
    ///
    /// If the node affinity lists several nodes, the driver replicates the volume or serves it over the network. The
    /// data can then outlive all of those nodes.
    pub(crate) fn pinned_node(&self) -> Option<&str> {
        let mut nodes = items(&self.nodes["nodeSelectorTerms"]).map(single_node_of_term);
        let first = nodes.next()??;
        nodes.all(|other| other == Some(first)).then_some(first)
    }

    /// Whether a newly added node could mount the volume. That is true if the volume is unrestricted or only tied to an
    /// area such as a zone.
    pub(crate) fn is_mountable_on_new_nodes(&self) -> bool {
        let is_area = |expression: &Value| {
            unprefixed_label_key(expression).split(['-', '_', '.']).any(|word| AREA_WORDS.contains(&word))
        };
        let selects_only_areas = |term: &Value| {
            items(&term["matchFields"]).next().is_none() && items(&term["matchExpressions"]).all(is_area)
        };
        self.nodes.is_null() || items(&self.nodes["nodeSelectorTerms"]).any(selects_only_areas)
    }
}

/// Returns the node that a node selector term selects, if it names exactly one. `matchFields` needs no filter,
/// because it only supports the node's name.
fn single_node_of_term(term: &Value) -> Option<&str> {
    let is_node_label = |expression: &&Value| {
        NODE_LABELS.contains(&unprefixed_label_key(expression).replace(['-', '_'], "").as_str())
    };
    let mut expressions =
        items(&term["matchFields"]).chain(items(&term["matchExpressions"]).filter(is_node_label));
    expressions.find_map(|expression| match expression["values"].as_array()?.as_slice() {
        [node] if expression["operator"] == "In" => node.as_str(),
        _ => None,
    })
}

/// Returns a match expression's label key, in lower case and without its prefix.
fn unprefixed_label_key(expression: &Value) -> String {
    let key = expression["key"].as_str().unwrap_or_default();
    key.rsplit('/').next().unwrap_or(key).to_lowercase()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[derive(Debug, PartialEq)]
    struct Affinity {
        node: Option<String>,
        allows_new_nodes: bool,
    }

    fn classify_affinity(terms: Value) -> Affinity {
        let nodes = if terms.is_null() { terms } else { json!({ "nodeSelectorTerms": terms }) };
        let body = json!({ "name": "a", "free": false, "emptied": true, "access_modes": [], "mode": "", "nodes": nodes });
        let volume: Volume = serde_json::from_value(body).expect("a volume");
        Affinity {
            node: volume.pinned_node().map(str::to_owned),
            allows_new_nodes: volume.is_mountable_on_new_nodes(),
        }
    }

    fn term(keys: &[&str], values: &[&str]) -> Value {
        let expressions: Vec<Value> =
            keys.iter().map(|key| json!({ "key": key, "operator": "In", "values": values })).collect();
        json!({ "matchExpressions": expressions })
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
            assert_eq!(
                classify_affinity(terms.clone()),
                Affinity { node: Some("a".to_owned()), allows_new_nodes: false },
                "{terms}"
            );
        }
        for terms in [
            json!([term(&[host], &["a", "b"])]),
            json!([term(&[host], &["a"]), term(&[host], &["b"])]),
            json!([term(&["example.com/node-pool"], &["a"])]),
            json!([{ "matchExpressions": [{ "key": host, "operator": "NotIn", "values": ["a"] }] }]),
        ] {
            assert_eq!(
                classify_affinity(terms.clone()),
                Affinity { node: None, allows_new_nodes: false },
                "{terms}"
            );
        }
    }

    #[test]
    fn unrestricted_or_zonal_volume_can_be_mounted_on_new_nodes() {
        assert_eq!(classify_affinity(Value::Null), Affinity { node: None, allows_new_nodes: true });
        for key in [
            "topology.gke.io/zone",
            "topology.csi.vmware.com/k8s-zone",
            "csi.hetzner.cloud/location",
            "region",
        ] {
            assert_eq!(
                classify_affinity(json!([term(&[key], &["a"])])),
                Affinity { node: None, allows_new_nodes: true },
                "{key}"
            );
        }
    }
}
