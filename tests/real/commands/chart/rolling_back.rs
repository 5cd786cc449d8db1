//! Tests Helm upgrades with which a member cannot start.

use serde_json::Value;

use super::{
    CHART, IMAGE, ONE_MEMBER, place,
    required::{approval_flag, review_and_upgrade, wait_for_jobs},
};
use crate::harness::{
    kubernetes::{Place, says, wait_until},
    load::Load,
    typing::quoted,
};

fn release(values: &str) -> String {
    format!("shop {CHART} --set tool.image={IMAGE},storage.size=1Gi,placement.nodes=preferred {values}")
}

/// Counts the pods that the StatefulSet has created.
fn created_pods(place: &Place) -> usize {
    let selector = "involvedObject.kind=StatefulSet,reason=SuccessfulCreate";
    let events =
        place.kubectl(&["get", "events", "--field-selector", selector, "-o", "json"]).expect(0).json();
    let events = events["items"].as_array().expect("a list").iter();
    let of_pods = events.filter(|event| {
        event["message"]
            .as_str()
            .is_some_and(|text| text.contains(" Pod shop-etcd-") && !text.contains("Claim"))
    });
    of_pods.map(|event| event["count"].as_u64().expect("a count") as usize).sum()
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_upgrade_that_the_jobs_cannot_check_is_tried_once_and_rolled_back() {
    let place = place("shop");
    let good = release(&format!("--set {ONE_MEMBER}"));
    place.helm(&format!("install {good}")).expect(0);
    wait_for_jobs(&place);
    let before = created_pods(&place);

    let values = "--set placement.node_selector.pool=nope --set-json 'tool.node_selector={}' --timeout 10m";
    place.helm(&format!("upgrade {good} {values}")).expect(1);
    wait_for_jobs(&place);
    // Once with the bad template, and once with the old one.
    assert_eq!(created_pods(&place) - before, 2);
    let logs = place.kubectl(&["logs", "--tail=-1", "-l", "app.kubernetes.io/name=etcdctl-stack"]).expect(0);
    println!("{}", logs.stdout);
    says(&logs, &["plan::template_failed"]);

    let status = place.by_name("status", "");
    let rollback = format!("helm -n {} rollback shop 1", place.namespace);
    assert_eq!(quoted(&status.stdout, "helm "), [rollback.as_str()]);
    place.types(&rollback).expect(0);
    wait_for_jobs(&place);
    assert_eq!(created_pods(&place) - before, 2);
    place.by_name("status", "--detailed-exitcode").expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_reviewed_upgrade_is_rolled_back_without_a_second_approval() {
    let place = place("shop");
    review_and_upgrade(&place, &release("--set tool.require_expect=true"));
    let before = created_pods(&place);

    let greedy = release("--set tool.require_expect=true --set-string resources.requests.cpu=640");
    let plan = place.helm(&format!("template {greedy} | etcdctl-stack plan -")).expect(0);
    let failed = place.helm(&format!("upgrade {greedy} {} --atomic", approval_flag(&plan))).expect(1);
    says(&failed, &["has been rolled back"]);
    wait_for_jobs(&place);
    assert_eq!(created_pods(&place) - before, 2);

    place.delete_pods(&["shop-etcd-0"]);
    wait_until("the deleted pod is back", 120, || place.is_ready("shop-etcd-0"));
}

fn template(place: &Place) -> Value {
    place.get("statefulset", &place.name)["spec"]["template"].take()
}

/// Deletes the upgrade's Job before it can roll back, so that `helm rollback` finds the cluster down.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_helm_rollback_reverts_a_rejected_flag_on_one_member() {
    let place = place("shop");
    let good = release(&format!("--set {ONE_MEMBER} --timeout 10m"));
    place.helm(&format!("install {good}")).expect(0);
    wait_for_jobs(&place);
    let before = template(&place);
    let mut load = Load::start(&place);
    let rejected_flag = "--set etcd.extra_args.cipher-suites=ECDHE-RSA-AES128-GCM-SHA256";
    let is_down = || {
        let reasons = "jsonpath={.items[*].status.containerStatuses[*].state.waiting.reason}";
        place.kubectl(&["get", "pods", "-o", reasons]).stdout.contains("BackOff")
    };
    std::thread::scope(|scope| {
        scope.spawn(|| place.helm(&format!("upgrade {good} {rejected_flag}")));
        wait_until("the member cannot start", 180, is_down);
        place.kubectl(&["delete", "jobs", "--all", "--cascade=foreground"]).expect(0);
    });
    assert_ne!(template(&place), before);

    place.helm("rollback shop 1 --timeout 10m").expect(0);
    wait_for_jobs(&place);
    assert_eq!(template(&place), before);
    assert_eq!(place.by_name("status", "--json").expect(0).json()["healthy"], true);
    load.stop();
    assert_eq!(load.verify(), Vec::<String>::new());
}

/// The upgrade's Job ends before the run would roll back by itself, as it does when Helm's timeout comes first.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_helms_own_rollback_of_an_interrupted_run_needs_no_second_approval() {
    let place = place("shop");
    review_and_upgrade(&place, &release("--set tool.require_expect=true"));
    let before = template(&place);
    let mut load = Load::start(&place);

    let greedy = release("--set tool.require_expect=true --set-string resources.requests.cpu=640");
    let plan = place.helm(&format!("template {greedy} | etcdctl-stack plan -")).expect(0);
    std::thread::scope(|scope| {
        scope.spawn(|| place.helm(&format!("upgrade {greedy} {}", approval_flag(&plan))));
        wait_until("a member cannot be scheduled", 180, || {
            let reasons = "jsonpath={.items[*].status.conditions[*].reason}";
            place.kubectl(&["get", "pods", "-o", reasons]).stdout.contains("Unschedulable")
        });
        place.kubectl(&["delete", "jobs", "--all", "--cascade=foreground"]).expect(0);
    });
    assert_ne!(template(&place), before);

    place.helm("rollback shop --timeout 10m").expect(0);
    wait_for_jobs(&place);
    assert_eq!(template(&place), before);
    place.by_name("status", "--detailed-exitcode").expect(0);
    load.stop();
    assert_eq!(load.verify(), Vec::<String>::new());
}
