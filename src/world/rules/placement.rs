//! Which nodes a selector chooses, and what follows from that for the volume of a claim.

use serde_json::Value;

use crate::{
    value::object::{ObjectKey, ZONE, items},
    world::observed::{Claim, Live, Lookup, Node, Volume},
};

/// The volume of a claim.
pub fn bound<'a>(volumes: &'a [Volume], claim: &ObjectKey) -> Option<&'a Volume> {
    let claim = format!("{}/{}", claim.namespace.as_ref()?, claim.name);
    volumes.iter().find(|volume| !volume.released && volume.claim.as_ref() == Some(&claim))
}

/// The volume of a claim, if it is tied to one node, and that node does not exist.
pub fn without_its_node<'a>(live: &'a Live, claim: &ObjectKey) -> Option<&'a Volume> {
    let (nodes, volume) = (live.nodes.found()?, bound(live.volumes.found()?, claim)?);
    let name = volume.only_node()?;
    // A node that has just registered lacks the labels of its storage driver.
    let may_be_its_node = |node: &Node| node.name == name || node.traits.is_none() || selects_node(&volume.nodes, node);
    (!nodes.iter().any(may_be_its_node)).then_some(volume)
}

/// Whether the class lets a volume grow, as far as is known: without permission to list
/// classes, the API server says so itself.
pub fn may_grow(live: &Live, claim: &Claim) -> bool {
    let Lookup::Found(classes) = &live.storage_classes else { return true };
    classes.iter().any(|class| claim.class.as_ref() == Some(&class.name) && class.expandable)
}

/// A node selector matches if one of its terms does; an absent one always matches.
pub fn selects_node(selector: &Value, node: &Node) -> bool {
    let holds = |term: &Value| {
        let (labels, fields) = (&term["matchExpressions"], &term["matchFields"]);
        let mut both = items(labels).chain(items(fields));
        // A term without expressions matches nothing.
        both.next().is_some()
            && items(labels).all(|expression| agrees(expression, |key| label(node, key)))
            && items(fields).all(|expression| agrees(expression, |_| Some(&node.name)))
    };
    selector.is_null() || items(&selector["nodeSelectorTerms"]).any(holds)
}

/// Whether a label selector chooses an object with these labels. An absent one chooses nothing.
pub(crate) fn selects_labels(selector: &Value, labels: &Value) -> bool {
    let has = |key: &str| labels[key].as_str();
    let mut exact = selector["matchLabels"].as_object().into_iter().flatten();
    selector.is_object()
        && exact.all(|(key, value)| has(key) == value.as_str())
        && items(&selector["matchExpressions"]).all(|expression| agrees(expression, has))
}

/// Whether one expression of a selector holds.
pub fn agrees<'a>(expression: &Value, has: impl Fn(&str) -> Option<&'a str>) -> bool {
    let actual = has(expression["key"].as_str().unwrap_or_default());
    let is_listed = || items(&expression["values"]).any(|value| value.as_str() == actual);
    let number = |text: Option<&str>| text.and_then(|text| text.parse::<i64>().ok());
    let limit = number(expression["values"][0].as_str());
    match expression["operator"].as_str() {
        Some("In") => actual.is_some() && is_listed(),
        Some("NotIn") => actual.is_none() || !is_listed(),
        Some("Exists") => actual.is_some(),
        Some("DoesNotExist") => actual.is_none(),
        Some("Gt") => limit.is_some() && number(actual) > limit,
        Some("Lt") => number(actual).is_some_and(|actual| limit.is_some_and(|limit| actual < limit)),
        _ => false,
    }
}

/// A label of a node. Of a recorded node, only the two that say where it is are known.
pub fn label<'a>(node: &'a Node, key: &str) -> Option<&'a str> {
    let labels = node.traits.as_ref().map(|traits| &traits.labels);
    match (labels.and_then(|labels| labels.get(key)), key) {
        (Some(value), _) => Some(value),
        (None, "kubernetes.io/hostname") => Some(&node.name),
        (None, ZONE) => node.zone.as_deref(),
        (None, _) => None,
    }
}
