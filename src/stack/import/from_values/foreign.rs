//! Tables that would give another cluster than they describe, wherever the search or `--values-path` has led.

use serde_json::Value;

use super::{
    UnusableValues,
    known::Known,
    path::ValuePath,
    place::names_etcd,
    refusal::{listed, name_the_place},
};
use crate::value::{object::items, shell};

/// What to do with the values of another chart for etcd.
pub const ADOPT: &str = "to describe the cluster that they run, use `--from NAMESPACE/NAME` without --chart";

/// Why the table at a path belongs to another chart for etcd. It may also be a part of such values.
pub fn other_chart(known: &Known, tree: &Value, path: &ValuePath) -> Option<String> {
    let around = path.parents().filter(|parent| parent.get(tree).is_some_and(|table| known.is_marked(table)));
    [path.clone()].into_iter().chain(around).find_map(|path| {
        let (table, place, chart) = (path.get(tree)?, path.describe(), known.chart.name);
        if let Some(key) = known.other_count(table) {
            return Some(format!("`{key}` sets the number of members {place}, but not in {chart}"));
        }
        let has_options = |name: &&str| {
            !names_etcd(name) && known.is_marked(&table[*name]) && !known.has_members(&table[*name])
        };
        let name =
            known.keys(table).unknown.into_iter().find(has_options).filter(|_| known.is_marked(table))?;
        Some(format!("`{}` has options of etcd {place}, but not in {chart}", shell::plain(name)))
    })
}

/// Where a Kustomization or a helmfile keeps the values of its charts. Its own top level has none.
pub fn list_of_releases(tree: &Value) -> Option<UnusableValues> {
    let (mut files, mut inline) = (Vec::new(), Vec::new());
    for (list, fields) in [
        ("helmCharts", &["valuesFile", "additionalValuesFiles", "valuesInline"][..]),
        ("releases", &["values"]),
    ] {
        for (index, release) in items(&tree[list]).enumerate() {
            for field in fields {
                let place = format!("{list}[{index}].{field}");
                let all = items(&release[field]).enumerate().map(|(at, one)| (format!("{place}[{at}]"), one));
                for (place, value) in all.chain([(place.clone(), &release[field])]) {
                    files.extend(value.as_str().map(|file| format!("`{}`", shell::plain(file))));
                    inline.extend(ValuePath::parse(&place).filter(|_| value.is_object()));
                }
            }
        }
    }
    let in_files =
        format!("the values are in {}: name that with --from instead", listed(files.iter().cloned(), "and"));
    let help = match (files.is_empty(), inline.is_empty()) {
        (true, true) => return None,
        (true, false) => name_the_place(&inline, ""),
        (false, true) => in_files,
        (false, false) => {
            "run `helm get values RELEASE`, which merges its files and its inline values".to_owned()
        }
    };
    Some(UnusableValues::new("it lists releases, and has no values at its top level".to_owned(), help))
}
