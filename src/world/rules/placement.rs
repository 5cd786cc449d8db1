//! Works out which nodes can use a PVC's volume.
//!
//! For example, the volume of `data-orders-2` is a local disk pinned to `node-c`. As long as `node-c` exists, even if
//! it is NotReady, the data may come back. Once `node-c` is deleted and no other node matches, the guard is allowed to
//! treat the data as lost.

use serde_json::Value;

use crate::{
    value::object::{ObjectKey, ZONE, items, selector::matches_expression},
    world::observed::{Fetched, Live, Node, Volume},
};

/// Returns the volume bound to a PVC. Skips Released volumes, which still refer to their former PVC.
pub fn volume_bound_to<'a>(volumes: &'a [Volume], pvc: &ObjectKey) -> Option<&'a Volume> {
    let pvc = format!("{}/{}", pvc.namespace.as_ref()?, pvc.name);
    volumes.iter().find(|volume| !volume.released && volume.pvc.as_ref() == Some(&pvc))
}

/// Returns the PVC's volume if it is pinned to a node that no longer exists. The result can lead to deleting the
/// PVC, so it is `None` whenever we are unsure, for example if nodes or volumes could not be read.
pub fn volume_on_deleted_node<'a>(live: &'a Live, pvc: &ObjectKey) -> Option<&'a Volume> {
    let nodes = live.nodes.found()?;
    let volume = volume_bound_to(live.volumes.found()?, pvc)?;
    let name = volume.pinned_node()?;
    // A newly registered node lacks its storage driver's labels, so also match by name. A node whose labels are
    // unknown counts as a possible match.
    let may_be_its_node =
        |node: &Node| node.name == name || node.traits.is_none() || selects_node(&volume.nodes, node);
    (!nodes.iter().any(may_be_its_node)).then_some(volume)
}

/// Whether the node has the label that Karpenter puts on its nodes.
pub(crate) fn is_managed_by_karpenter(node: &Node) -> bool {
    label(node, "karpenter.sh/nodepool").is_some()
}

/// Whether Karpenter could manage any node, because the nodes cannot be listed and Karpenter may be installed.
pub(crate) fn may_karpenter_manage_unread_nodes(live: &Live) -> bool {
    match live.karpenter_api {
        Fetched::Found(()) | Fetched::Failed(_) => live.nodes.found().is_none(),
        // Every plan that a user can apply has read either the nodes or this.
        Fetched::Absent | Fetched::NotRead => false,
    }
}

/// Whether any term of the node selector matches `node`. An absent selector matches every node.
pub fn selects_node(selector: &Value, node: &Node) -> bool {
    let term_matches = |term: &Value| {
        let labels = &term["matchExpressions"];
        let fields = &term["matchFields"];
        let mut expressions = items(labels).chain(items(fields));
        // A term without expressions matches nothing.
        expressions.next().is_some()
            && items(labels).all(|expression| matches_expression(expression, |key| label(node, key)))
            && items(fields).all(|expression| matches_expression(expression, |_| Some(&node.name)))
    };
    selector.is_null() || items(&selector["nodeSelectorTerms"]).any(term_matches)
}

/// Returns the value of a node's label. Nodes loaded from a recording only have a host name and a zone.
pub fn label<'a>(node: &'a Node, key: &str) -> Option<&'a str> {
    let labels = node.traits.as_ref().map(|traits| &traits.labels);
    match (labels.and_then(|labels| labels.get(key)), key) {
        (Some(value), _) => Some(value),
        (None, "kubernetes.io/hostname") => Some(&node.name),
        (None, ZONE) => node.zone.as_deref(),
        (None, _) => None,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn selector_operators_behave_as_in_kubernetes() {
        let labels = [None, Some("4"), Some("5"), Some("6"), Some("many")];
        for (operator, expected) in [
            ("In", [false, false, true, false, false]),
            ("NotIn", [true, true, false, true, true]),
            ("Exists", [false, true, true, true, true]),
            ("DoesNotExist", [true, false, false, false, false]),
            ("Gt", [false, false, false, true, false]),
            ("Lt", [false, true, false, false, false]),
            ("Near", [false; 5]),
        ] {
            let expression = json!({ "key": "disks", "operator": operator, "values": ["5"] });
            assert_eq!(
                labels.map(|label| matches_expression(&expression, |_| label)),
                expected,
                "{operator}"
            );
        }
        assert!(!matches_expression(&json!({ "key": "disks", "operator": "Lt", "values": ["few"] }), |_| {
            Some("4")
        }));
    }
}
