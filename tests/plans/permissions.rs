//! How a plan reports missing Kubernetes permissions, and which manifests in `deploy/` it suggests
//! for granting them.

use std::fs;

use etcdctl_stack::{plan::Plan, world::observed::Permission};
use serde_json::{Value, json};

use crate::harness::worlds::{World, reasons};

/// The plan of someone who may list pods, and lacks these, each written as `verb resource.group`.
fn lacking(all: &[&str]) -> Plan {
    let mut world = World::with_namespace();
    world.live.rights = all.iter().map(|text| denied(text)).collect();
    world.live.rights.push(Permission { allowed: true, ..denied("list pods") });
    world.plan()
}

fn denied(text: &str) -> Permission {
    let (verb, kind) = text.split_once(' ').expect("two words");
    let (resource, group) = kind.split_once('.').unwrap_or((kind, ""));
    let namespace = (resource != "namespaces").then(|| "etcd-orders".to_owned());
    Permission {
        verb: verb.into(),
        group: group.into(),
        resource: resource.into(),
        namespace,
        allowed: false,
    }
}

fn help(all: &[&str]) -> String {
    lacking(all).blocked[0].help.as_ref().expect("a help").text()
}

#[test]
fn missing_permissions_are_deduplicated_and_grouped_by_verbs() {
    let of = |kind: &str| ["get", "create", "patch"].map(|verb| format!("{verb} {kind}"));
    let monitors = "podmonitors.monitoring.coreos.com";
    let all = [of(monitors), of(monitors), of("serviceaccounts"), of("deployments.apps")].concat();
    let all: Vec<&str> = all.iter().map(String::as_str).chain(["create pods/portforward"]).collect();
    let plan = lacking(&all);
    let reason = "10 of 11 permissions are missing: get, create and patch podmonitors.monitoring.coreos.com, \
                  serviceaccounts and deployments.apps in etcd-orders; create pods/portforward in etcd-orders";
    assert_eq!(reasons(&plan), [("plan::missing_rights", reason)]);
    assert_eq!(plan.checks[0].detail.text(), "10 of 11 permissions missing");
}

#[test]
fn permission_help_lists_each_rbac_manifest_once_or_says_that_none_grants_it() {
    let guard = [
        "get podmonitors.monitoring.coreos.com",
        "get roles.rbac.authorization.k8s.io",
        "get deployments.apps",
    ];
    assert_eq!(
        help(&guard),
        "ask an administrator to grant them, with `deploy/monitoring.yaml` and `deploy/apply-guard.yaml`"
    );
    assert_eq!(
        help(&["create namespaces"]),
        "ask an administrator to grant them. No file in `deploy/` allows creating or deleting namespaces"
    );
}

#[test]
fn suggested_rbac_manifests_grant_the_missing_permission() {
    for text in [
        "get secrets",
        "list secrets",
        "delete secrets",
        "create pods/portforward",
        "create pods/exec",
        "patch statefulsets.apps",
        "get namespaces",
        "get poddisruptionbudgets.policy",
        "list poddisruptionbudgets.policy",
        "patch deployments.apps",
        "create serviceaccounts",
        "delete roles.rbac.authorization.k8s.io",
        "get rolebindings.rbac.authorization.k8s.io",
        "delete prometheusrules.monitoring.coreos.com",
    ] {
        let help = help(&[text]);
        let files: Vec<&str> = help.split('`').filter(|part| part.ends_with(".yaml")).collect();
        assert!(!files.is_empty() && files.iter().all(|file| grants(file, &denied(text))), "{text}: {help}");
    }
}

fn grants(file: &str, Permission { verb, group, resource, .. }: &Permission) -> bool {
    let text = fs::read_to_string(format!("{}/{file}", env!("CARGO_MANIFEST_DIR"))).expect("a shipped file");
    let documents: Vec<Value> = serde_saphyr::from_multiple(&text).expect("YAML");
    let has = |list: &Value, word: &str| list.as_array().is_some_and(|list| list.contains(&json!(word)));
    let mut rules = documents.iter().filter_map(|one| one["rules"].as_array()).flatten();
    rules.any(|rule| {
        has(&rule["verbs"], verb) && has(&rule["apiGroups"], group) && has(&rule["resources"], resource)
    })
}
