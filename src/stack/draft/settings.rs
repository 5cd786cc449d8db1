//! Translates etcd's command-line options into stack file keys.

use std::collections::BTreeMap;

use super::{Row, quoted};
use crate::value::{
    quantity::Quantity,
    version::{FlagSupport, Version, flag_support},
};

/// etcd options by name, without the leading dashes. Each entry is (value, setting that the value came from).
pub type Options = BTreeMap<String, (String, String)>;

/// Removes the options that have a dedicated key in `[etcd]`, and returns them as rows.
pub fn take_etcd_rows(options: &mut Options) -> Vec<Row> {
    let mode = options.get("auto-compaction-mode").map_or("", |(mode, _)| mode);
    let by_revision = mode == "revision";
    let is_known = ["", "periodic", "revision"].contains(&mode);
    // With an unknown mode, the retention could be a duration or a revision count. We leave both options for
    // `convert_remaining_options`, which lists them as not carried over.
    let retention_option = if is_known {
        options.remove("auto-compaction-mode");
        options.remove("auto-compaction-retention")
    } else {
        None
    };
    let mut take = |name: &str| options.remove(name);
    let mut rows = Vec::new();
    let mut add = |key: &str, given: Option<(String, String)>, to_toml: &dyn Fn(String) -> String| {
        let row =
            |(value, from)| Row { key: key.to_owned(), value: to_toml(value), from, note: String::new() };
        rows.extend(given.map(row));
    };
    let milliseconds = |value: String| quoted(&format!("{value}ms"));
    add("quota", take("quota-backend-bytes"), &bytes_to_toml);
    add("auto_compaction", retention_option, &|value| quoted(&auto_compaction_value(value, by_revision)));
    add("heartbeat", take("heartbeat-interval"), &milliseconds);
    add("election_timeout", take("election-timeout"), &milliseconds);
    add("max_request", take("max-request-bytes"), &bytes_to_toml);
    add("log_level", take("log-level"), &|value| quoted(&value));
    add("snapshot_count", take("snapshot-count"), &|value| value);
    rows
}

fn bytes_to_toml(value: String) -> String {
    quoted(&value.parse().map_or(value, |bytes| Quantity::from_bytes(bytes).to_string()))
}

/// Converts etcd's retention to a value for `etcd.auto_compaction`. In periodic mode, a bare number means hours.
fn auto_compaction_value(value: String, by_revision: bool) -> String {
    match value.as_str() {
        "0" | "" => "off".to_owned(),
        revisions if by_revision => format!("{revisions} revisions"),
        hours if hours.chars().all(|c| c.is_ascii_digit()) => format!("{hours}h"),
        _ => value,
    }
}

/// Converts the remaining options to rows, using their names in this etcd version. Also returns a reason for each
/// option that cannot be imported.
pub fn convert_remaining_options(options: Options, version: Version) -> (Vec<Row>, Vec<String>) {
    let mut rows = Vec::new();
    let mut omitted = Vec::new();
    for (name, (value, from)) in options {
        let key = match flag_support(version, &name) {
            _ if value.contains('$') => Err("it contains a variable".to_owned()),
            // `take_etcd_rows` has already removed both compaction options, unless the mode is unknown.
            _ if name.starts_with("auto-compaction-") => {
                Err("the compaction mode must be `periodic` or `revision`".to_owned())
            }
            FlagSupport::Renamed(other) => Ok(other),
            FlagSupport::Yes => Ok(name),
            FlagSupport::Gate(_) | FlagSupport::OnlyIn(_) | FlagSupport::No => {
                Err(format!("etcd {version} has no such option"))
            }
        };
        match key {
            Ok(key) => rows.push(Row { key, value: quoted(&value), from, note: String::new() }),
            Err(why) => omitted.push(format!("{from}: {why}")),
        }
    }
    (rows, omitted)
}
