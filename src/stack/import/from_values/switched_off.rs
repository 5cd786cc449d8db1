//! Detects values that tell a parent chart not to run etcd, or to use an external cluster.

use serde_json::Value;

use super::{
    path::ValuePath,
    typed::parse_bool,
    values::{at, is_empty},
};

/// Keys that parent charts commonly use as a subchart's `condition`.
const CONDITION_KEYS: [&str; 5] = ["enabled", "enable", "deploy", "deployChart", "install"];

/// Returns true if a value enables or disables a chart. A table never does, even under a key such as `deploy`.
pub fn is_chart_condition(name: &str, value: &Value) -> bool {
    CONDITION_KEYS.contains(&name) && !value.is_object()
}

/// Describes the value that disables the chart at `path`, as in "`etcd.enabled` is false". Returns `None` if
/// nothing disables it.
pub fn describe_disabling_value(tree: &Value, path: &ValuePath) -> Option<String> {
    let chart_values = path.get(tree)?;
    let is_explicitly_enabled =
        CONDITION_KEYS.iter().any(|name| parse_bool(&chart_values[name]) == Some(true));
    let tables = || [path.clone()].into_iter().chain(path.parents());
    let conditions = tables().flat_map(|table| CONDITION_KEYS.map(|name| table.join(name)));
    let tags = tables().map(|table| ValuePath::from_dotted_keys("tags").join(table.name()));
    let global =
        CONDITION_KEYS.map(|name| ValuePath::from_dotted_keys("global").join(path.name()).join(name));
    let elsewhere =
        path.parents().flat_map(|parent| find_enabled_paths(tree, &ValuePath::default(), parent.name()));
    let mut conditions = conditions.chain(tags).chain(global).chain(elsewhere);
    let off = conditions.find(|condition| condition.get(tree).and_then(parse_bool) == Some(false));
    off.map(|condition| format!("`{condition}` is false")).or_else(|| {
        tables().take(2).find_map(|table| describe_external_etcd_value(tree, &table, is_explicitly_enabled))
    })
}

/// Returns the `enabled` path of every table called `name`. A parent chart may keep a subchart's condition
/// anywhere, as in `engines.replicated.mayastor.enabled`.
fn find_enabled_paths(table: &Value, path: &ValuePath, name: &str) -> Vec<ValuePath> {
    let tables = table.as_object().into_iter().flatten().filter(|(_, value)| value.is_object());
    let inside = |(key, value): (&String, &Value)| {
        let path = path.join(key);
        if key == name { vec![path.join("enabled")] } else { find_enabled_paths(value, &path, name) }
    };
    tables.flat_map(inside).collect()
}

/// Describes a value in `table` that selects an external etcd cluster.
///
/// An address alone is ignored if etcd is explicitly enabled. Some parent charts have a default address under
/// `externalEtcd`, and only use it when etcd is disabled.
fn describe_external_etcd_value(
    tree: &Value,
    table: &ValuePath,
    is_explicitly_enabled: bool,
) -> Option<String> {
    let is_external = |name: &str| {
        let name = format!("{}{name}", table.name()).to_lowercase();
        name.contains("external") && name.contains("etcd")
    };
    let fields = table.get(tree)?.as_object()?;
    fields.iter().filter(|(name, _)| is_external(name)).find_map(|(name, value)| {
        let path = table.join(name);
        match (parse_bool(value), at(value, "enabled").and_then(parse_bool)) {
            (Some(true), _) => Some(format!("`{path}` is true")),
            (_, Some(true)) => Some(format!("`{path}.enabled` is true")),
            (None, None) if !is_explicitly_enabled && has_address(value) => {
                Some(format!("`{path}` names another cluster"))
            }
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
