//! Reads and writes the header that our Helm chart adds to a stack file.
//!
//! The header consists of TOML comments, so the chart's Jobs can apply the file even if they run an older version of
//! the tool. The journal stores the header as part of the file.
//!
//! ```text
//! # Applied by the Helm release shop.
//! # {"values":"etcd.","allow":{"once":"data-loss-7f3a91c2d04e"},"defaults":{"storage.class":"fast"}}
//! ```

use std::collections::BTreeMap;

use jiff::SignedDuration;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::value::{
    object::{Object, items},
    shell::always_quoted,
};

/// The path of the stack file inside the chart's Jobs.
pub const IN_JOBS: &str = "/values/stack.toml";
/// A stack file's name gets this prefix if the file was extracted from the output of `helm template`.
pub const RENDERED: &str = "helm:";

/// For how long Jobs with the same Helm revision count as one upgrade. Under Argo CD, every sync has the same revision.
pub(crate) const SAME_UPGRADE_TIME: SignedDuration = SignedDuration::from_mins(30);

const CREATED: &str = "# Applied by the Helm release ";
/// The header for a stack that existed before its Helm release. Uninstalling the release leaves such a stack running.
/// This also holds for earlier charts, because their uninstall hook does not recognize this line.
const ADOPTED: &str = "# Taken over by the Helm release ";

/// A Helm release's stack file, split into its header and body.
#[derive(Clone, Debug)]
pub struct Release {
    pub name: String,
    /// Whether the stack was already running when the release was installed.
    pub has_found: bool,
    /// The header's second line. `None` for the first version of the chart, which did not write it.
    pub settings: Option<Settings>,
    pub(super) body: String,
}

/// The chart values that have no key in the stack file.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Settings {
    /// The prefix of the chart's values in `--set`, such as `etcd.` for a subchart.
    pub values: String,
    /// The value of `tool.image`. This image can read the snapshots that the chart's Jobs save.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub image: Option<String>,
    /// The value of `tool.require_expect`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) require_expect: bool,
    /// The Helm revision that rendered the file. After `helm rollback`, this is the revision that was restored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) revision: Option<u64>,
    /// The PVC on which the Jobs of a stack without `[backup]` save snapshots. Empty if the snapshots stay in the Job's
    /// pod. `None` if the stack has `[backup]`, or the chart is from an earlier release.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) snapshot_pvc: Option<String>,
    pub allow: Allow,
    /// Helm's `global` values, indexed by the stack file key that each can supply. Only lists keys that the user left
    /// unset. A null means that there is no global value.
    defaults: BTreeMap<String, Value>,
    /// The value chosen for each key the first time that it appeared in `defaults`. A rollback reuses these values.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    kept: BTreeMap<String, Value>,
}

/// The allowances in the chart's `tool.allow` values.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Allow {
    pub data_loss: Vec<String>,
    pub delete: Vec<String>,
    pub downtime: bool,
    pub once: String,
}

/// Whether the stack is already running when a release is applied.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Presence {
    Running,
    Absent,
}

impl Release {
    /// Parses the header of a stack file. Returns `None` if the file has no header from the chart.
    pub fn of(text: &str) -> Option<Self> {
        let (first, rest) = text.split_once('\n')?;
        let name = first.strip_prefix(CREATED).or(first.strip_prefix(ADOPTED))?.strip_suffix('.')?;
        let settings_and_body = rest
            .split_once('\n')
            .and_then(|(line, body)| Some((serde_json::from_str(line.strip_prefix("# ")?).ok()?, body)));
        let (settings, body) = settings_and_body.unzip();
        Some(Release {
            name: name.to_owned(),
            has_found: first.starts_with(ADOPTED),
            settings,
            body: body.unwrap_or(rest).to_owned(),
        })
    }

    pub fn text(&self) -> String {
        let settings = self.settings.as_ref().map(|settings| format!("# {}\n", json!(settings)));
        let mark = if self.has_found { ADOPTED } else { CREATED };
        format!("{mark}{}.\n{}{}", self.name, settings.unwrap_or_default(), self.body)
    }

    /// Completes this file from `last`, the stack's previously applied file, if there is one.
    ///
    /// This records whether the stack existed before the release, and fills in the keys that Helm's `global` values can
    /// supply. Only a new stack uses the global values. An existing stack keeps its current settings.
    pub fn after(mut self, last: Option<&str>, presence: Presence) -> Self {
        let is_running = presence == Presence::Running;
        let before = last.and_then(Release::of);
        self.has_found |= is_running
            && before.as_ref().is_none_or(|release| release.has_found || release.name != self.name);
        let mut kept = before.and_then(|release| release.settings).unwrap_or_default().kept;
        for (key, global) in self.defaults() {
            let value = kept.entry(key.clone()).or_insert_with(|| match last {
                None if !is_running => global,
                Some(last) if !global.is_null() => lookup_toml_key(last, &key),
                _ => Value::Null,
            });
            if let Some((table, name)) = key.split_once('.')
                && !value.is_null()
            {
                let head = format!("\n[{table}]\n");
                let body = format!("\n{}\n", self.body.trim());
                let (above, below) = body.split_once(&head).unwrap_or((&body, ""));
                self.body = format!("{above}{head}  {name} = {value}\n{below}");
            }
        }
        if let Some(settings) = &mut self.settings {
            settings.kept = kept;
        }
        self
    }

    /// Whether the same revision has rendered `other` under another alias. A release can have several stacks.
    pub fn is_beside(&self, other: &Release) -> bool {
        let settings = self.settings.as_ref().zip(other.settings.as_ref());
        settings.is_some_and(|(own, others)| own.values != others.values && own.revision == others.revision)
    }

    /// Removes the chart's header, so that applying the file is not attributed to the Helm release.
    pub fn without_header(text: String) -> String {
        Release::of(&text).map_or(text, |release| release.body)
    }

    /// Hashes the stack's settings. The header is excluded, so changing `tool.allow` does not change the hash.
    pub fn hash(&self) -> String {
        crate::value::canonical::sha256(&toml::from_str(&self.body).unwrap_or_default())
    }

    fn defaults(&self) -> BTreeMap<String, Value> {
        self.settings.as_ref().map_or_default(|settings| settings.defaults.clone())
    }

    /// Describes each allowance that also approves later upgrades.
    pub fn describe_lasting_allowances(&self) -> Vec<String> {
        let Some(Settings { values, allow, .. }) = &self.settings else { return Vec::new() };
        let lasting_allowances = [
            ("data_loss", "[]", !allow.data_loss.is_empty()),
            ("delete", "[]", !allow.delete.is_empty()),
            ("downtime", "false", allow.downtime),
        ];
        let lasting_allowances =
            lasting_allowances.into_iter().filter(|(.., is_set)| *is_set).map(|(key, off, _)| {
                let key = format!("{values}tool.allow.{key}");
                format!(
                    "`{key}` of Helm release {} is still set, so it also approves later upgrades: turn it off \
                     with `--set-json {}`",
                    self.name,
                    always_quoted(&format!("{key}={off}"))
                )
            });
        lasting_allowances.collect()
    }

    /// Describes each `global` value that the stack ignores.
    pub fn describe_ignored_globals(&self) -> Vec<String> {
        let Some(Settings { values, defaults, .. }) = &self.settings else { return Vec::new() };
        let ignored = defaults
            .iter()
            .filter(|(key, global)| !global.is_null() && lookup_toml_key(&self.body, key) != **global);
        let ignored = ignored.map(|(key, global)| {
            format!(
                "the stack keeps its `{key}`, because Helm's `global` values only apply to new \
                 stacks. To change the setting, use `--set-json {}`",
                always_quoted(&format!("{values}{key}={global}"))
            )
        });
        ignored.collect()
    }

    /// Extracts the distinct stack files from the output of `helm template`.
    pub fn extract_stack_files(manifests: &str) -> Vec<String> {
        // Only parse our own Jobs, because documents from other charts may be invalid.
        let jobs = manifests.split("\n---").filter(|document| document.contains("etcdctl-stack/file"));
        let file = |document: &str| {
            let job = super::import::from_values::yaml::parse_merged_table(document).ok()?;
            job["spec"]["template"]["metadata"]["annotations"]["etcdctl-stack/file"]
                .as_str()
                .map(str::to_owned)
        };
        let mut all: Vec<String> = jobs.filter_map(file).collect();
        all.sort();
        all.dedup();
        all
    }

    /// Returns the stack's namespace and name, even if other keys are invalid.
    pub fn stack_namespace_and_name(&self) -> Option<(String, String)> {
        let text = |key| {
            lookup_toml_key(&self.body, key)
                .as_str()
                .filter(|name| super::syntax::validate_dns_label(name, 63).is_ok())
                .map(str::to_owned)
        };
        text("stack.namespace").zip(text("stack.name"))
    }
}

/// Returns a StatefulSet's storage class, image repository and pull secrets as TOML. These are the settings that Helm's
/// `global` values can supply. A recording lacks the last applied stack file, so this text is used instead.
pub fn global_settings_from_stateful_set(set: &Object) -> String {
    let spec = &set.body["spec"];
    let image =
        set.etcd().and_then(|etcd| Some(etcd["image"].as_str()?.split('@').next()?.rsplit_once(':')?.0));
    let secrets =
        items(&spec["template"]["spec"]["imagePullSecrets"]).map(|secret| secret["name"].clone()).collect();
    let class = spec["volumeClaimTemplates"][0]["spec"]["storageClassName"].clone();
    let all = [("storage.class", class), ("image.repository", json!(image)), ("image.pull_secrets", secrets)];
    all.iter()
        .filter(|(_, value)| !value.is_null())
        .map(|(key, value)| format!("{key} = {value}\n"))
        .collect()
}

fn lookup_toml_key(file: &str, key: &str) -> Value {
    let tree: Value = toml::from_str(file).unwrap_or_default();
    key.split('.').fold(&tree, |table, name| &table[name]).clone()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn release_with_global_class(class: Value, body: &str) -> Release {
        Release::of(&format!(
            "{CREATED}shop.\n# {}\n{body}",
            json!({ "defaults": { "storage.class": class } })
        ))
        .unwrap()
    }

    #[test]
    fn global_values_apply_only_when_the_stack_is_created() {
        let class = |release: &Release| {
            (lookup_toml_key(&release.text(), "storage.class"), release.describe_ignored_globals().len())
        };
        for body in ["[stack]\n", "[storage]\n  size = '1Gi'\n[stack]\n", "[storage]"] {
            let new = release_with_global_class(json!("fast"), body).after(None, Presence::Absent);
            assert_eq!(class(&new), (json!("fast"), 0));
            let on_running_stack = |global: Value, last: Option<&str>| {
                class(&release_with_global_class(global, body).after(last, Presence::Running))
            };
            assert_eq!(on_running_stack(json!("slow"), Some(&new.text())), (json!("fast"), 1));
            assert_eq!(on_running_stack(Value::Null, Some(&new.text())), (json!("fast"), 0));
            assert_eq!(on_running_stack(json!("fast"), Some(body)), (Value::Null, 1));
            assert_eq!(on_running_stack(json!("fast"), None), (Value::Null, 1));
            assert_eq!(on_running_stack(Value::Null, Some("storage.class = 'set'")), (Value::Null, 0));
        }
    }

    #[test]
    fn rollback_restores_an_overridden_global_value() {
        let first = release_with_global_class(json!("fast"), "").after(None, Presence::Absent);
        let second = Release::of(&format!("{CREATED}shop.\n# {{}}\nstorage.class = 'bad'")).unwrap();
        let second = second.after(Some(&first.text()), Presence::Running);
        assert_eq!(
            release_with_global_class(json!("fast"), "")
                .after(Some(&second.text()), Presence::Running)
                .text(),
            first.text()
        );
    }

    #[test]
    fn adopted_stack_stays_marked_as_adopted_after_an_upgrade() {
        let after =
            |last: &str, presence| release_with_global_class(Value::Null, "").after(Some(last), presence);
        assert!(!after("# Applied by the Helm release shop.\n", Presence::Running).has_found);
        assert!(after("# Applied by the Helm release other.\n", Presence::Running).has_found);
        assert!(after(&after("[stack]", Presence::Running).text(), Presence::Running).has_found);
        assert!(!after("[stack]", Presence::Absent).has_found);
    }
}
