//! Finds the keys in which two stack files differ.

use std::collections::BTreeSet;

use serde_json::Value;

use super::{places::join_key_path, walk};

/// Returns the keys that were added, changed or removed, such as `cluster.members`. A list counts as one value.
pub(crate) fn changed_keys(before: &str, after: &str) -> Vec<String> {
    let [before, after] = [before, after].map(|text| walk::parse_against_schema("", text).0);
    differing_keys("", &before, &after)
}

fn differing_keys(path: &str, before: &Value, after: &Value) -> Vec<String> {
    if before == after {
        return Vec::new();
    }
    let tables = [before, after].into_iter().filter_map(Value::as_object);
    let names: BTreeSet<&String> = tables.flat_map(|table| table.keys()).collect();
    if names.is_empty() {
        return vec![path.to_owned()];
    }
    let below = |name: &String| differing_keys(&join_key_path(path, name), &before[name], &after[name]);
    names.into_iter().flat_map(below).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn added_changed_and_removed_keys_are_named_without_their_values() {
        let before = "[cluster]\nmembers = 3\n[backup]\nbucket = 's3://a'\n[etcd.extra_env]\nPIN = 'old'";
        let after = "[cluster]\nmembers = 3 # same\n[etcd.extra_env]\nPIN = 'new'\n[guard]\n[[tls.users]]\nname = 'a'";
        assert_eq!(
            changed_keys(before, after),
            ["backup.bucket", "etcd.extra_env.PIN", "guard", "tls.users"]
        );
        assert_eq!(changed_keys(before, before), [""; 0]);
    }
}
