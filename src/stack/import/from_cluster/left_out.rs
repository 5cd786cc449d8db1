//! Describes the settings of an adopted cluster that are not carried over into its stack file.

use serde_json::Value;

use crate::{
    stack::draft::Options,
    value::{
        object::{items, other_containers},
        options::{
            OF_GO, runs_etcd_directly, separate_log, sources_elsewhere, variable_for_option,
            wal_directory_on_volume,
        },
    },
};

/// Pod spec fields that are carried over or do not affect a member. All other fields are reported, so that
/// none is dropped silently.
const HANDLED_POD_FIELDS: [&str; 16] = [
    "affinity",
    "automountServiceAccountToken",
    "containers",
    "enableServiceLinks",
    "imagePullSecrets",
    "initContainers",
    "nodeSelector",
    "priorityClassName",
    "restartPolicy",
    "securityContext",
    "serviceAccount",
    "serviceAccountName",
    "terminationGracePeriodSeconds",
    "tolerations",
    "topologySpreadConstraints",
    "volumes",
];

/// Lists the containers and settings that the new pods will not have.
pub fn describe_dropped_pod_settings(spec: &Value) -> Vec<String> {
    let is_default =
        |value: &Value| value == false || value == "ClusterFirst" || value == "default-scheduler";
    let fields = spec.as_object().into_iter().flatten();
    let fields =
        fields.filter(|(name, value)| !HANDLED_POD_FIELDS.contains(&name.as_str()) && !is_default(value));
    other_containers(spec)
        .map(|name| format!("container {name}: the new pods run only etcd"))
        .chain(fields.map(|(name, _)| format!("{name}: this pod field cannot be set in a stack file")))
        .collect()
}

/// Lists the names of the variables that have a literal value, and that configure neither etcd nor the Go runtime.
pub fn describe_other_variables(etcd: &Value) -> Vec<String> {
    let literals = items(&etcd["env"]).filter(|variable| variable["value"].is_string());
    let names = literals.filter_map(|variable| variable["name"].as_str());
    let others: Vec<&str> = names.filter(|name| !name.starts_with("ETCD") && !OF_GO.contains(name)).collect();
    if others.is_empty() {
        return Vec::new();
    }
    vec![format!(
        "{}: variables may hold secrets. Add any that etcd itself needs under `[etcd.extra_env]`",
        others.join(", ")
    )]
}

/// Lists the unread sources that might set etcd options. Sources stay unread if no member could be queried.
pub fn describe_unread_sources(etcd: &Value) -> Vec<String> {
    // The start script in Bitnami's image looks for a configuration file in `/opt/bitnami/etcd/conf`.
    let mounts = items(&etcd["volumeMounts"]).filter(|mount| mount["name"] != "empty-dir");
    let file = mounts
        .filter_map(|mount| mount["mountPath"].as_str())
        .find(|path| path.starts_with("/opt/bitnami/etcd/conf") && !runs_etcd_directly(etcd));
    let all = sources_elsewhere(etcd).into_iter().chain(file);
    all.map(|name| {
        format!("{name}: not read; copy any etcd options that it sets (such as the quota) into this file")
    })
    .collect()
}

/// Variables read by the scripts in Bitnami's image. They start with `ETCD_`, but are not etcd options.
const SCRIPT_SETTINGS: [&str; 18] = [
    "base-dir",
    "bin-dir",
    "cluster-domain",
    "conf-dir",
    "conf-file",
    "daemon-group",
    "daemon-user",
    "default-conf-dir",
    "disable-prestop",
    "disable-store-member-id",
    "init-snapshot-filename",
    "init-snapshots-dir",
    "new-members-env-file",
    "on-k8s",
    "snapshot-history-limit",
    "snapshots-dir",
    "tmp-dir",
    "volume-dir",
];

/// Features of Bitnami's scripts that are lost in the adoption, each with advice on a replacement.
const SCRIPT_FEATURES: [(&str, &str); 2] = [
    ("disaster-recovery", "members no longer restore a snapshot by themselves; see `[backup]`"),
    ("start-from-snapshot", "to start from a snapshot, use `apply --restore SNAPSHOT`"),
];

/// Removes the variables of Bitnami's scripts from `options`. Returns a note for each enabled feature that is lost.
pub fn take_script_settings(options: &mut Options) -> Vec<String> {
    options.retain(|name, _| !SCRIPT_SETTINGS.contains(&name.as_str()));
    let mut lost = Vec::new();
    for (name, replacement) in SCRIPT_FEATURES {
        let Some((value, _)) = options.remove(name) else { continue };
        if !["no", "false", "0"].contains(&value.to_lowercase().as_str()) {
            lost.push(format!("{}: {replacement}", variable_for_option(name)));
        }
    }
    lost
}

/// Describes an option whose value comes from a Secret, and so must not be written to the stack file.
pub fn describe_secret_option(name: String) -> String {
    format!("--{name}: its value comes from a Secret; copy it here if it is not sensitive")
}

/// Reports a write-ahead log outside the data volume, which members would not find after a restart.
pub fn describe_wal_on_other_volume(etcd: &Value, pvc_template: Option<&str>) -> Vec<String> {
    let why = "--wal-dir: the cluster cannot be adopted while its write-ahead log is on another volume";
    let is_on_data_volume =
        pvc_template.and_then(|pvc_template| wal_directory_on_volume(etcd, pvc_template)).is_some();
    if separate_log(etcd).is_some() && !is_on_data_volume { vec![why.to_owned()] } else { Vec::new() }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    #[test]
    fn script_variables_are_reported_only_if_a_feature_is_lost() {
        let given =
            [("on-k8s", "yes"), ("disaster-recovery", "yes"), ("start-from-snapshot", "no"), ("cors", "*")];
        let mut options: Options =
            given.map(|(name, value)| (name.to_owned(), (value.to_owned(), String::new()))).into();
        let lost = take_script_settings(&mut options);
        assert_matches!(lost.as_slice(), [only] if only.starts_with("ETCD_DISASTER_RECOVERY: "),
            "{lost:?}");
        assert_eq!(Vec::from_iter(options.keys()), ["cors"]);
    }
}
