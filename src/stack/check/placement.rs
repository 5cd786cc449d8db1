//! Validates `[placement]`, which controls where pods can run.

use std::collections::BTreeMap;

use super::{Texts, check_object_name, check_syntax};
use crate::{
    stack::{
        Placement, Spread,
        file::PlacementSection,
        finding::Finder,
        kubernetes::{LabelSelector, Toleration, TopologySpread, to_canonical_json},
        places::join_key_path,
        syntax,
    },
    value::object::{STACK_LABEL, ZONE},
};

pub(super) fn check_placement_section(stack: &str, section: PlacementSection, f: &mut Finder) -> Placement {
    let tolerations = section.tolerations.unwrap_or_default();
    let spreads = section.topology_spread.unwrap_or_default();
    let zones = section.zones.unwrap_or(Spread::Preferred);
    let node_selector = section.node_selector.unwrap_or_default();
    check_node_selector(f, "placement.node_selector", &node_selector);
    check_object_name(f, "placement.priority_class", &section.priority_class, "a valid PriorityClass name");
    for (index, toleration) in tolerations.iter().enumerate() {
        check_toleration(f, &format!("placement.tolerations[{index}]"), toleration);
    }
    for (index, spread) in spreads.iter().enumerate() {
        check_duplicate_spread(
            f,
            &format!("placement.topology_spread[{index}]"),
            spread,
            &spreads[..index],
            zones,
        );
    }
    let has_affinity = section.affinity.is_some();
    if has_affinity && section.nodes.is_some_and(|nodes| nodes != Spread::Off) {
        f.report_conflicting_value("placement.nodes", "`placement.affinity` replaces `placement.nodes`")
            .label("has no effect")
            .help(
                "remove `nodes`. To keep members on separate nodes, add a `podAntiAffinity` rule to \
                `affinity`",
            );
    }
    Placement {
        nodes: section.nodes.unwrap_or(if has_affinity { Spread::Off } else { Spread::Required }),
        zones,
        autoscaler: section.autoscaler.unwrap_or(false),
        node_selector,
        tolerations: tolerations.iter().map(to_canonical_json).collect(),
        affinity: section.affinity.as_ref().map(to_canonical_json),
        priority_class: section.priority_class,
        topology_spread: spreads
            .into_iter()
            .map(|spread| to_canonical_json(&with_default_selector(stack, spread)))
            .collect(),
    }
}

fn check_node_selector(f: &mut Finder, table: &str, texts: &Texts) {
    for (name, value) in texts {
        let key = join_key_path(table, name);
        if let Err(reason) = syntax::validate_label_key(name) {
            f.key_error("stack::bad_text", &key, format!("`{name}` is not a valid label key")).label(reason);
        }
        check_syntax(f, &key, value, "a valid label value", syntax::validate_label_value);
    }
}

/// Repeats the API server's validation of a toleration, so that errors point to a line in the file.
fn check_toleration(f: &mut Finder, path: &str, toleration: &Toleration) {
    let Toleration { key, operator, value, effect, toleration_seconds } = toleration;
    let exists = operator.as_deref() == Some("Exists");
    if key.as_deref().unwrap_or_default().is_empty() && !exists {
        f.report_conflicting_value(
            path,
            format!("`{path}` has no `key`, but its `operator` is not `Exists`"),
        )
        .label("tolerates nothing")
        .help("add `key`, or `operator = \"Exists\"` to tolerate every taint");
    }
    if exists && value.as_deref().is_some_and(|value| !value.is_empty()) {
        f.report_conflicting_value(
            &format!("{path}.value"),
            format!("`{path}` has a `value`, but its `operator` is `Exists`"),
        )
        .label("`Exists` does not compare values")
        .help("remove `value`, or use the operator `Equal`");
    }
    if toleration_seconds.is_some() && effect.as_deref() != Some("NoExecute") {
        let key = format!("{path}.tolerationSeconds");
        f.report_conflicting_value(&key, format!("`{key}` is only valid with the effect `NoExecute`"))
            .label("only `NoExecute` evicts pods")
            .help("remove it, or set `effect = \"NoExecute\"`");
    }
}

/// Reports spread constraints with the same `topologyKey` and `whenUnsatisfiable`, which the API server
/// rejects.
fn check_duplicate_spread(
    f: &mut Finder,
    path: &str,
    spread: &TopologySpread,
    earlier: &[TopologySpread],
    zones: Spread,
) {
    let is_duplicate = |other: &TopologySpread| {
        other.topology_key == spread.topology_key && other.when_unsatisfiable == spread.when_unsatisfiable
    };
    if earlier.iter().any(is_duplicate) {
        f.error(
            "stack::duplicate",
            path,
            format!("`{path}` has the same `topologyKey` and `whenUnsatisfiable` as an earlier rule"),
        )
        .label("duplicate");
    }
    let Some(zone_policy) = zones.when_unsatisfiable() else { return };
    let repeats_zone_rule = spread.topology_key.as_deref() == Some(ZONE)
        && spread.when_unsatisfiable.as_deref() == Some(zone_policy);
    if repeats_zone_rule && f.has_no_errors_at(&["placement.zones"]) {
        f.report_conflicting_value(path, format!("`{path}` repeats the rule that `placement.zones` creates"))
            .label("two rules for zones")
            .help("set `zones = \"off\"` under `[placement]`");
    }
}

/// Makes a spread constraint select the stack's pods if it has no selector. It would otherwise count no pods.
fn with_default_selector(stack: &str, spread: TopologySpread) -> TopologySpread {
    let members = || LabelSelector {
        match_labels: Some(BTreeMap::from([(STACK_LABEL.to_owned(), stack.to_owned())])),
        match_expressions: None,
    };
    TopologySpread { label_selector: Some(spread.label_selector.clone().unwrap_or_else(members)), ..spread }
}
