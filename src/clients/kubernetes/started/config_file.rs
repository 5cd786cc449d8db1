//! Translates etcd's configuration file into the equivalent flags.
//! <https://etcd.io/docs/v3.6/op-guide/configuration/#configuration-file>

use std::collections::BTreeMap;

use serde_json::Value;

use crate::value::{limit, object::words};

/// Returns the options that a file sets, or `None` if it is not valid YAML. The parser's error is dropped because
/// it would quote the file, which may contain secrets.
pub fn options(text: &str) -> Option<BTreeMap<String, String>> {
    let text = limit::yaml::prepare(text).ok()?;
    let file: Value = serde_saphyr::from_str_with_options(&text, limit::yaml::options()).ok()?;
    let mut options = BTreeMap::new();
    for (key, value) in file.as_object().into_iter().flatten() {
        match (key.strip_suffix("-transport-security"), value.as_object()) {
            (Some(side), Some(table)) => {
                options.extend(
                    table.iter().map(|(key, value)| (tls_flag(side, key), format_flag_value(key, value))),
                );
            }
            _ => drop(options.insert(key.clone(), format_flag_value(key, value))),
        }
    }
    options.retain(|_, value| !value.is_empty());
    Some(options)
}

/// The flag for a key of `client-transport-security` or `peer-transport-security`.
fn tls_flag(side: &str, key: &str) -> String {
    match side {
        _ if key.starts_with("allowed-") => format!("{side}-cert-{key}"),
        "client" => key.to_owned(),
        _ => format!("{side}-{key}"),
    }
}

fn format_flag_value(key: &str, value: &Value) -> String {
    let is_in_milliseconds = ["heartbeat-interval", "election-timeout"].contains(&key);
    let is_duration = ["-interval", "-timeout", "-time", "-duration"].iter().any(|end| key.ends_with(end));
    match value {
        Value::Null => String::new(),
        Value::Array(all) => all.iter().map(words).collect::<Vec<_>>().join(","),
        // The file gives durations in nanoseconds, but a flag needs an explicit unit.
        Value::Number(number) if is_duration && !is_in_milliseconds => format!("{number}ns"),
        other => words(other),
    }
}
