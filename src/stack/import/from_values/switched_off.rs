//! The ways in which a parent chart is told not to run etcd, or not to use it.

use serde_json::Value;

use super::{
    path::ValuePath,
    typed::switch,
    values::{at, is_empty},
};

/// What parents call the condition of a subchart.
const SWITCHES: [&str; 5] = ["enabled", "enable", "deploy", "deployChart", "install"];

/// Whether a value switches a chart on or off. A table with such a name holds values instead.
pub fn is_switch(name: &str, value: &Value) -> bool {
    SWITCHES.contains(&name) && !value.is_object()
}

/// Returns the value that switches off the chart at a path, as in "`etcd.enabled` is false".
pub fn cause(tree: &Value, path: &ValuePath) -> Option<String> {
    let own = path.get(tree)?;
    let is_on = SWITCHES.iter().any(|name| switch(&own[name]) == Some(true));
    let tables = || [path.clone()].into_iter().chain(path.parents());
    let conditions = tables().flat_map(|table| SWITCHES.map(|name| table.join(name)));
    let tags = tables().map(|table| ValuePath::of_keys("tags").join(table.name()));
    let global = SWITCHES.map(|name| ValuePath::of_keys("global").join(path.name()).join(name));
    let elsewhere = path.parents().flat_map(|parent| namesakes(tree, &ValuePath::default(), parent.name()));
    let mut conditions = conditions.chain(tags).chain(global).chain(elsewhere);
    let off = conditions.find(|condition| condition.get(tree).and_then(switch) == Some(false));
    off.map(|condition| format!("`{condition}` is false"))
        .or_else(|| tables().take(2).find_map(|table| external(tree, &table, is_on)))
}

/// A parent may keep the condition of a subchart anywhere: `engines.replicated.mayastor.enabled`.
fn namesakes(table: &Value, path: &ValuePath, name: &str) -> Vec<ValuePath> {
    let tables = table.as_object().into_iter().flatten().filter(|(_, value)| value.is_object());
    let inside = |(key, value): (&String, &Value)| {
        let path = path.join(key);
        if key == name { vec![path.join("enabled")] } else { namesakes(value, &path, name) }
    };
    tables.flat_map(inside).collect()
}

/// Some parents have an address under `externalEtcd` by default, and only use it if etcd is off.
fn external(tree: &Value, table: &ValuePath, is_on: bool) -> Option<String> {
    let is_external = |name: &str| {
        let name = format!("{}{name}", table.name()).to_lowercase();
        name.contains("external") && name.contains("etcd")
    };
    let fields = table.get(tree)?.as_object()?;
    fields.iter().filter(|(name, _)| is_external(name)).find_map(|(name, value)| {
        let path = table.join(name);
        match (switch(value), at(value, "enabled").and_then(switch)) {
            (Some(true), _) => Some(format!("`{path}` is true")),
            (_, Some(true)) => Some(format!("`{path}.enabled` is true")),
            (None, None) if !is_on && has_address(value) => Some(format!("`{path}` names another cluster")),
            _ => None,
        }
    })
}

fn has_address(value: &Value) -> bool {
    const WORDS: [&str; 5] = ["host", "server", "endpoint", "url", "address"];
    let is_address = |name: &str| WORDS.iter().any(|word| name.to_lowercase().contains(word));
    match value {
        Value::Object(fields) => fields.iter().any(|(name, value)| is_address(name) && !is_empty(value)),
        value => !is_empty(value),
    }
}
