//! Tests releasing a stack whose adoption was interrupted before the first restart.

use std::fs;

use super::{
    printed::{place, plain, serves},
    subcharts::parent,
};
use crate::harness::{
    killing::interrupted_in,
    kubernetes::{Ended, Place, wait_until},
    snapshots::has,
    typing::quoted,
};

const ADOPT: [&str; 2] = ["--adopt", "StatefulSet/kv"];

/// A cluster from a manifest, with one key and a stack file for its adoption.
fn to_adopt() -> Place {
    let place = place();
    place.gets(&plain(&[]));
    serves(&place, 3);
    place.etcdctl(&["put", "key", "kept"]).expect(0);
    super::described(&place);
    place
}

/// Returns the title of the last step before the first one whose title starts with these words.
fn step_before(place: &Place, words: &str) -> String {
    let plan = place.tool("plan", &[&ADOPT[..], &["--json"]].concat()).expect(0).json();
    let steps = plan["steps"].as_array().expect("steps").iter();
    let titles = Vec::from_iter(steps.map(|step| step["title"].as_str().expect("a title")));
    let index = titles.iter().position(|title| title.starts_with(words)).expect(words);
    titles[index - 1].to_owned()
}

fn release_after(place: &Place, step: &str) -> Ended {
    interrupted_in(place, &ADOPT, step);
    let released = place.tool("release", &["--auto-approve"]).expect(0);
    println!("after `{step}`:\n{}", released.stdout);
    released
}

#[track_caller]
fn assert_survives_the_deletion_of_each_pod(place: &Place) {
    for ordinal in 0..3 {
        place.delete_pods(&[&place.member(ordinal)]);
        serves(place, 3);
    }
    assert_eq!(has(place, "key"), "kept");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_cluster_survives_new_pods_after_a_release_before_or_after_its_stateful_set_is_replaced() {
    for next_step in ["replace StatefulSet/", "restart "] {
        let place = to_adopt();
        release_after(&place, &step_before(&place, next_step));
        assert_survives_the_deletion_of_each_pod(&place);
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_commands_that_release_prints_return_the_cluster_to_its_manifest() {
    let place = to_adopt();
    let printed = release_after(&place, "replace StatefulSet/").stdout;
    let commands = [quoted(&printed, "kubectl "), quoted(&printed, "etcdctl-stack connect ")].concat();
    assert_eq!(commands.len(), 4, "{printed}");
    for command in commands {
        place.types(&command).expect(0);
    }
    let list = place.etcdctl(&["member", "list"]).expect(0).stdout;
    assert!(!list.contains("https://"), "{list}");
    place.gets(&plain(&[]));
    wait_until("the StatefulSet has adopted the pods", 60, || {
        place.get("statefulset", "kv")["status"]["replicas"] == 3
    });
    assert_survives_the_deletion_of_each_pod(&place);
}

/// Gives the pods the label by which charts name their release.
const LABELLED: (&str, &str) = ("app: kv }", "app: kv, app.kubernetes.io/instance: shop }");

fn helm(place: &Place, arguments: &str) -> Ended {
    place.types(&format!("helm --namespace {} {arguments}", place.namespace)).expect(0)
}

/// Installs a chart, gives up its adoption, and takes the printed steps. Returns what `release` has printed.
fn go_back_to(chart: &str, place: &Place) -> String {
    helm(place, &format!("install shop {chart}"));
    serves(place, 3);
    place.etcdctl(&["put", "key", "kept"]).expect(0);
    super::described(place);
    let printed = release_after(place, "replace StatefulSet/").stdout;
    let (_, steps) = printed.split_once("docs/migrating.md").expect("the steps");
    for command in quoted(steps.split("\n!").next().unwrap_or(steps), "") {
        place.types(&command.replace("CHART", chart)).expect(0);
    }
    serves(place, 3);
    printed
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_commands_that_release_prints_return_a_hidden_release_to_helm() {
    let place = place();
    go_back_to(&format!("{}/charts/etcd", parent(&place, &[LABELLED])), &place);
    assert_survives_the_deletion_of_each_pod(&place);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_release_does_not_name_a_helm_release_that_only_shares_a_label_with_etcd() {
    let place = place();
    helm(&place, &format!("install shop {} --set store.enabled=false", parent(&place, &[])));
    place.gets(&plain(&[LABELLED]));
    serves(&place, 3);
    super::described(&place);

    let printed = release_after(&place, "replace StatefulSet/").stdout;
    assert!(
        printed.contains("apply the previous manifests") && !printed.contains("upgrade shop"),
        "{printed}"
    );
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_commands_that_release_prints_return_a_subchart_to_helm_and_survive_a_rollback() {
    let place = place();
    let chart = parent(&place, &[LABELLED]);
    let account = "apiVersion: v1\nkind: ServiceAccount\n\
                   metadata: { name: spare, labels: { app: kv, app.kubernetes.io/instance: shop } }\n";
    fs::write(format!("{chart}/charts/etcd/templates/account.yaml"), account).expect("a writable folder");
    let printed = go_back_to(&chart, &place);
    let cure = quoted(&printed, "helm ").into_iter().find(|command| command.ends_with("--no-hooks"));
    let cure = cure.expect("a cure").replace("CHART", &chart);

    helm(&place, "rollback shop 1");
    place.kubectl(&["get", "statefulset/kv", "serviceaccount/spare"]).expect(0);
    place.types(&cure).expect(0);

    // Without the annotation, the rollback deletes the members, and the cure brings them back.
    place.kubectl(&["annotate", "statefulset/kv", "helm.sh/resource-policy-"]).expect(0);
    helm(&place, "rollback shop 1");
    wait_until("the members are gone", 90, || place.pods().iter().all(|pod| !pod.0.starts_with("kv-")));
    place.types(&cure).expect(0);
    serves(&place, 3);
    assert_eq!(has(&place, "key"), "kept");
}
