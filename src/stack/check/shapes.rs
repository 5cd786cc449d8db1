//! Validates embedded Kubernetes structures, such as affinities and volumes.
//!
//! These rules catch values that have the right type, but that the API server or the kubelet always rejects. A rule is
//! chosen by the key's name and its parent table's name, however deeply the table is nested.

use std::net::IpAddr;

use serde_json::Value;

use crate::stack::{
    Stack,
    finding::Finder,
    places::join_key_path,
    syntax::{self, Rule, require},
};

pub(super) fn check_kubernetes_fields(f: &mut Finder, stack: &Stack) {
    let placement = &stack.placement;
    let network = stack.network.as_ref();
    let lists = [
        ("placement.tolerations", Some(&placement.tolerations)),
        ("placement.topology_spread", Some(&placement.topology_spread)),
        ("pod.extra_volumes", Some(&stack.pod.extra_volumes)),
        ("pod.extra_volume_mounts", Some(&stack.pod.extra_volume_mounts)),
        ("network.allow_clients", network.and_then(|network| network.clients.as_ref())),
        ("network.allow_metrics", network.and_then(|network| network.metrics.as_ref())),
    ];
    for (path, items) in lists {
        for (index, item) in items.into_iter().flatten().enumerate() {
            check_table(f, &format!("{path}[{index}]"), path.rsplit('.').next().unwrap_or(path), item);
        }
    }
    if let Some(affinity) = &placement.affinity {
        check_table(f, "placement.affinity", "affinity", affinity);
    }
}

/// Checks a table recursively. `name` is the key of the table, or of the list that contains it.
fn check_table(f: &mut Finder, path: &str, name: &str, fields: &Value) {
    if let Some((key, reason)) = find_conflicting_key(name, fields) {
        report_invalid_kubernetes_field(f, &join_key_path(path, key), reason);
    }
    for (key, value) in fields.as_object().into_iter().flatten() {
        let inner = join_key_path(path, key);
        match value {
            Value::String(text) => {
                let is_label = name == "matchLabels";
                let checked = if is_label { syntax::validate_label_key(key) } else { Ok(()) };
                if let Err(reason) =
                    checked.and_then(|()| syntax_rule(name, key).map_or(Ok(()), |rule| rule(text)))
                {
                    report_invalid_kubernetes_field(f, &inner, reason);
                }
            }
            Value::Array(items) => {
                for (index, item) in items.iter().enumerate() {
                    check_table(f, &format!("{inner}[{index}]"), key, item);
                }
            }
            _ => check_table(f, &inner, key, value),
        }
    }
}

fn report_invalid_kubernetes_field(f: &mut Finder, key: &str, reason: String) {
    // Skip selectors that the tool added. Only an invalid `stack.name` can break them, and that is reported separately.
    if f.has_no_errors_at(&[key]) && (f.is_key_set(key) || !key.contains(".matchLabels.")) {
        f.error_unless_stored("stack::bad_text", key, format!("Kubernetes does not accept this `{key}`"))
            .label(reason);
    }
}

/// Returns the syntax rule for a key in the named table, if there is one.
fn syntax_rule(table: &str, key: &str) -> Option<Rule> {
    Some(match (table, key) {
        ("matchLabels", _) => syntax::validate_label_value,
        ("volumeAttributes", _) => return None,
        ("matchExpressions", "key") => syntax::validate_label_key,
        ("topology_spread", "topologyKey") => |key| require(!key.is_empty(), "must not be empty"),
        (_, "topologyKey") => syntax::validate_label_key,
        ("tolerations", "key") => |key| if key.is_empty() { Ok(()) } else { syntax::validate_label_key(key) },
        ("tolerations", "value") => syntax::validate_label_value,
        (_, "subPath") => require_relative_path,
        ("items" | "serviceAccountToken", "path") => {
            |path| require(!path.is_empty(), "must not be empty").and(require_relative_path(path))
        }
        ("hostPath", "path") => {
            |path| require(!path.is_empty(), "must not be empty").and(require_no_parent_segment(path))
        }
        ("nfs", "path") => |path| require(path.starts_with('/'), "must start with `/`"),
        (_, "mountPropagation") => |mode| {
            require(mode != "Bidirectional", "requires a privileged container, but etcd runs unprivileged")
        },
        _ => return None,
    })
}

/// Finds a key that conflicts with the rest of its table, and returns it with the reason.
fn find_conflicting_key(table: &str, fields: &Value) -> Option<(&'static str, String)> {
    let list = |key: &str| fields[key].as_array().map_or(&[][..], Vec::as_slice);
    match table {
        "matchExpressions" | "matchFields" => {
            let operator = fields["operator"].as_str()?;
            let values = list("values");
            let is_number = |value: &Value| value.as_str().is_some_and(|text| text.parse::<i64>().is_ok());
            let needs = match operator {
                "In" | "NotIn" if values.is_empty() => "needs at least one value",
                "Exists" | "DoesNotExist" if !values.is_empty() => "takes no values",
                "Gt" | "Lt" if !matches!(values, [value] if is_number(value)) => {
                    "needs exactly one whole number"
                }
                _ => return None,
            };
            Some(("values", format!("the operator `{operator}` {needs}")))
        }
        "topology_spread" if fields["whenUnsatisfiable"] == "ScheduleAnyway" => {
            fields.get("minDomains").map(|_| ("minDomains", "only with `DoNotSchedule`".to_owned()))
        }
        "ipBlock" => {
            let block = fields["cidr"].as_str()?;
            let mut parts = list("except").iter().filter_map(Value::as_str);
            let outside = parts.find(|part| is_proper_subnet(part, block) == Some(false))?;
            Some(("except", format!("`{outside}` is not a smaller CIDR range within `{block}`")))
        }
        _ if fields["nodeSelectorTerms"].as_array().is_some_and(Vec::is_empty) => {
            Some(("nodeSelectorTerms", "must not be empty".to_owned()))
        }
        _ => None,
    }
}

/// Returns whether `part` is a strictly smaller CIDR block inside `block`, or `None` if `block` is invalid.
fn is_proper_subnet(part: &str, block: &str) -> Option<bool> {
    let parse_cidr = |text: &str| {
        syntax::validate_cidr(text).ok()?;
        let (address, length) = text.split_once('/')?;
        let (is_v4, bits) = match address.parse().ok()? {
            IpAddr::V4(address) => (true, u128::from(address.to_bits()) << 96),
            IpAddr::V6(address) => (false, address.to_bits()),
        };
        Some((is_v4, bits, length.parse::<u32>().ok()?))
    };
    let (is_v4, bits, length) = parse_cidr(block)?;
    Some(parse_cidr(part).is_some_and(|(part_is_v4, part_bits, part_length)| {
        part_is_v4 == is_v4 && part_length > length && (part_bits ^ bits).leading_zeros() >= length
    }))
}

fn require_relative_path(path: &str) -> Result<(), String> {
    require(!path.starts_with('/'), "must not start with `/`").and(require_no_parent_segment(path))
}

fn require_no_parent_segment(path: &str) -> Result<(), String> {
    require(path.split('/').all(|part| part != ".."), "must not contain `..`")
}
