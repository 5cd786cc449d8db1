//! The hooks of a revision of a Helm release. Helm stores them beside the manifest, and runs the stored hooks when
//! it uninstalls the release or rolls it back. <https://helm.sh/docs/topics/charts_hooks/>

use std::collections::BTreeSet;

use serde_json::Value;

use crate::value::object::items;

/// The events for which Helm runs stored hooks. An upgrade renders new hooks instead.
const STORED_HOOK_EVENTS: [&str; 4] = ["pre-delete", "post-delete", "pre-rollback", "post-rollback"];

/// The hooks of a revision, as `Kind/name`.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Hooks {
    /// The hooks of etcd's chart.
    pub of_etcd: BTreeSet<String>,
    /// The other hooks that run on uninstall or rollback.
    pub others: BTreeSet<String>,
}

impl Hooks {
    /// Classifies a revision's hooks. `chart` is the path of the chart dedicated to etcd, if there is one.
    pub fn of(release: &Value, chart: Option<&str>) -> Self {
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let mut hooks = Hooks::default();
        for hook in items(&release["hooks"]) {
            let name = format!("{}/{}", text(&hook["kind"]), text(&hook["name"]));
            if chart.is_some_and(|chart| is_in_chart(chart, hook)) {
                hooks.of_etcd.insert(name);
            } else if items(&hook["events"])
                .any(|event| STORED_HOOK_EVENTS.iter().any(|stored| event == stored))
            {
                hooks.others.insert(name);
            }
        }
        hooks
    }
}

/// Removes the hooks of this chart.
pub fn remove(release: &mut Value, chart: &str) {
    if let Some(hooks) = release.get_mut("hooks").and_then(Value::as_array_mut) {
        hooks.retain(|hook| !is_in_chart(chart, hook));
    }
}

fn is_in_chart(chart: &str, hook: &Value) -> bool {
    hook["path"]
        .as_str()
        .and_then(|path| path.split_once("/templates/"))
        .is_some_and(|(hook_chart, _)| hook_chart == chart)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn etcd_hooks_are_removed_and_other_stored_hooks_are_reported() {
        let hook = |chart: &str, name: &str, event: &str| json!({ "kind": "Job", "name": name, "path": format!("{chart}/templates/job.yaml"), "events": [event] });
        let kept =
            [hook("shop", "migrate", "pre-upgrade"), hook("shop/charts/store-ui", "tidy", "post-rollback")];
        let mut release =
            json!({ "hooks": [hook("shop/charts/store", "wipe", "pre-delete"), kept[0], kept[1]] });
        let names = |all: &[&str]| BTreeSet::from_iter(all.iter().map(|name| format!("Job/{name}")));
        let expected = Hooks { of_etcd: names(&["wipe"]), others: names(&["tidy"]) };
        assert_eq!(Hooks::of(&release, Some("shop/charts/store")), expected);
        assert_eq!(Hooks::of(&release, None).others, names(&["tidy", "wipe"]));
        remove(&mut release, "shop/charts/store");
        assert_eq!(release, json!({ "hooks": kept }));
    }
}
