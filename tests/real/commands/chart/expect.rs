//! Tests `tool.expect`, which lets the chart's Jobs apply only the plan that `plan -` printed.

use std::{path::Path, process::Command};

use serde_json::json;

use super::place;
use crate::harness::{
    argo_cd::ArgoCd,
    kubernetes::{Place, kubectl, run, says, wait_until},
    typing::after,
};

/// Writes a parent chart whose etcd has this many members, and returns its directory.
fn chart(place: &Place, members: usize, expect: &str) -> String {
    place.parent("", json!({ "cluster": { "members": members }, "storage": { "size": "1Gi" }, "tool": { "expect": expect } }))
}

/// Returns the digest that `plan -` prints for a chart and its flags.
#[track_caller]
fn reviewed(place: &Place, chart: &str) -> String {
    let plan = place.helm(&format!("template shop {chart} | etcdctl-stack plan -")).expect(0);
    after(&plan.stdout, "etcd.tool.expect=")[0].trim_end_matches('\'').to_owned()
}

#[track_caller]
fn assert_refused_without_retry(place: &Place) {
    says(&place.by_name("status", ""), &["etcd.tool.expect="]);
    let jobs = place.kubectl(&["get", "jobs", "-o", "jsonpath={.items[*].status.failed}"]).expect(0).stdout;
    assert!(!jobs.trim().is_empty() && jobs.split_whitespace().all(|failures| failures == "1"), "{jobs}");
}

fn replicas(place: &Place) -> serde_json::Value {
    place.get("statefulset", &place.name)["spec"]["replicas"].clone()
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_helm_changes_a_release_only_if_the_plan_matches_the_expected_digest() {
    let place = place("shop");
    let upgrade = |members, expect: &str| {
        place.helm(&format!(
            "upgrade --install shop {} --wait --wait-for-jobs",
            chart(&place, members, expect)
        ))
    };
    let install = reviewed(&place, &chart(&place, 1, ""));
    upgrade(1, &install).expect(0);

    let grow = reviewed(&place, &chart(&place, 2, &install));
    place.helm(&format!("upgrade shop {}", chart(&place, 3, &grow))).expect(1);
    assert_refused_without_retry(&place);
    assert_eq!(replicas(&place), 1);
    // Undoing a refused upgrade leaves nothing to do.
    place.helm("rollback shop 1").expect(0);

    upgrade(2, &grow).expect(0);
    upgrade(2, &grow).expect(0);
    upgrade(2, &install).expect(0);
    place.helm("rollback shop 1").expect(1);
    assert_refused_without_retry(&place);
    assert_eq!(replicas(&place), 2);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_helm_upgrade_that_takes_two_plans_needs_the_digest_of_each_plan() {
    let place = place("shop");
    let chart = chart(&place, 1, "");
    place.helm(&format!("install shop {chart}")).expect(0);
    place.kubectl(&["delete", "statefulset", &place.name, "--cascade=foreground"]).expect(0);

    // The member must run again before its membership changes can be planned.
    let larger = format!("{chart} --set etcd.cluster.members=2");
    let upgrade =
        || place.helm(&format!("upgrade shop {larger} --set etcd.tool.expect={}", reviewed(&place, &larger)));
    upgrade().expect(1);
    assert_eq!(replicas(&place), 1);
    upgrade().expect(0);
    assert_eq!(replicas(&place), 2);
}

#[test]
#[ignore = "needs a real Kubernetes and Argo CD: make soak"]
fn soak_argo_cd_applies_only_the_expected_plan_and_can_sync_it_again() {
    let place = place("shop");
    let commit = |members, expect: &str| {
        let git = "git init -q && git add -A && git -c user.name=test -c user.email=test@example.com commit -qm values \
                   && git rev-parse HEAD";
        let committed = run(Command::new("sh").args(["-c", git]).current_dir(chart(&place, members, expect)));
        committed.expect(0).stdout.trim().to_owned()
    };
    let application =
        || kubectl(&["get", "applications", "-A", "-o", "json"]).expect(0).json()["items"][0].take();
    let sync_ends = |revision: &str, phase: &str| {
        wait_until(&format!("the sync has {phase}"), 300, || {
            let application = application();
            let state = &application["status"]["operationState"];
            application["operation"].is_null()
                && state["syncResult"]["revision"] == revision
                && state["phase"] == phase
        });
    };
    let repository = chart(&place, 1, "");
    let install = reviewed(&place, &repository);
    let first = commit(1, &install);
    let _argo = ArgoCd::syncing(&place, "shop", Path::new(&repository), "annotation");
    sync_ends(&first, "Succeeded");
    let home = application()["metadata"]["namespace"].as_str().expect("a namespace").to_owned();
    let patch = |patch: &str| {
        kubectl(&["-n", &home, "patch", "application/shop", "--type=merge", "-p", patch]).expect(0)
    };
    // By default, Argo CD repeats a failed sync for minutes before it looks at the next commit.
    patch(r#"{"spec":{"syncPolicy":{"retry":{"limit":0}}}}"#);

    let grow = reviewed(&place, &chart(&place, 2, &install));
    sync_ends(&commit(3, &grow), "Failed");
    assert_refused_without_retry(&place);
    assert_eq!(replicas(&place), 1);

    let approved = commit(2, &grow);
    sync_ends(&approved, "Succeeded");
    assert_eq!(replicas(&place), 2);
    patch(r#"{"operation":{"sync":{"syncStrategy":{"hook":{}}}}}"#);
    sync_ends(&approved, "Succeeded");
}
