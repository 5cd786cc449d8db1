//! Detects Kustomizations and helmfiles, which list releases and are easily mistaken for values files.

use serde_json::Value;

use super::{
    UnusableValues, get_values_command,
    path::ValuePath,
    refusal::{join_list, values_path_help},
};
use crate::value::{message::message, object::items};

/// If `tree` is a Kustomization or a helmfile, returns an error that says where its charts' values are.
pub fn release_list_error(tree: &Value) -> Option<UnusableValues> {
    let mut files = Vec::new();
    let mut inline = Vec::new();
    for (list, fields) in [
        ("helmCharts", &["valuesFile", "additionalValuesFiles", "valuesInline"][..]),
        ("releases", &["values"]),
    ] {
        for (index, release) in items(&tree[list]).enumerate() {
            for field in fields {
                let place = format!("{list}[{index}].{field}");
                let all = items(&release[field])
                    .enumerate()
                    .map(|(position, item)| (format!("{place}[{position}]"), item));
                for (place, value) in all.chain([(place.clone(), &release[field])]) {
                    files.extend(value.as_str().map(|file| format!("`{file}`")));
                    if value.is_object() {
                        inline.extend(ValuePath::parse(&place));
                    }
                }
            }
        }
    }
    let in_files = format!(
        "the values are in {}: pass each values file with --from instead",
        join_list(files.iter().cloned(), "and")
    );
    let help = match (files.is_empty(), inline.is_empty()) {
        (true, true) => return None,
        (true, false) => values_path_help(&inline, "").into(),
        (false, true) => in_files.into(),
        (false, false) => message!(
            "run {get_values} to get the release's values files and inline values merged into one file",
            get_values = get_values_command()
        ),
    };
    Some(UnusableValues::new("it lists releases, and has no values at its top level", help))
}
