//! Tests what `status` and `probe` report about members that restart, whether by a fault or by routine work.

use std::collections::BTreeSet;

use serde_json::json;

use super::clients::{probe, serving};
use crate::{
    applications::shop,
    harness::{
        changing::steady,
        kubernetes::{Place, fault, may_break, says, wait_until},
        snapshots::{ALLOWED, saved},
        typing::after,
    },
};

/// After <https://github.com/bitnami/charts/issues/26398>.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_members_killed_by_an_edited_liveness_probe_get_the_same_advice_in_each_phase() {
    let shop = shop();
    let (place, _) = serving(&shop, 3, "", "");
    let request = json!({ "path": "/livez", "port": 2379, "scheme": "HTTPS" });
    let etcd = json!({ "name": "etcd", "livenessProbe": { "httpGet": request, "failureThreshold": 4 } });
    let patch = json!({ "spec": { "template": { "spec": { "containers": [etcd] } } } });
    place.kubectl(&["patch", "statefulset", "s", "-p", &patch.to_string()]).expect(0);
    place.delete_pods(&["s-0", "s-1", "s-2"]);
    wait_until("every member has restarted three times", 600, || {
        place.pods().iter().all(|(.., restarts)| *restarts >= 3)
    });

    let mut commands = BTreeSet::new();
    let mut phases = BTreeSet::new();
    wait_until("`status` has seen the members both serving and stopped", 600, || {
        let status = place.tool("status", &["--detailed-exitcode"]);
        says(
            &status,
            &["3 members keep restarting", "because its liveness probe failed", ":2379/livez", "Next:"],
        );
        assert!(status.code != 0 && !status.stdout.contains("TLS with"), "{}", status.stdout);
        let phase = ["can lose 1", "is not running"].into_iter().find(|words| status.stdout.contains(words));
        let is_new_command = commands.insert(after(&status.stdout, "Next: ")[0].to_owned());
        if phases.insert(phase) || is_new_command {
            println!("{}", status.stdout);
        }
        phases.iter().flatten().count() == 2
    });
    assert_eq!(commands.len(), 1, "{commands:#?}");
    let probed =
        place.types(&format!("etcdctl-stack probe {} --from {}", place.file.display(), shop.namespace));
    let command = commands.first().expect("one");
    says(&probed, &["keep restarting"]);
    let next = after(&probed.stdout, "Next: ")[0];
    assert!(next == command || next.starts_with("run `etcdctl-stack status"), "{next}");

    // The advice says to repeat a command that stops because a member is down.
    wait_until("the command succeeds", 600, || place.types(command).code == 0);
    place.is_settled(3);
    needs_no_attention(&place);
    probe(&place, &shop, 0);
}

#[track_caller]
fn needs_no_attention(place: &Place) {
    let status = place.status();
    // The tests' members may share a node.
    let attention = status["attention"].as_array().expect("a list").iter();
    let mut unexpected = attention.filter(|text| !text.to_string().contains("run there"));
    assert!(unexpected.next().is_none() && status["remedy"].is_null(), "{status:#}");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_routine_restarts_need_no_attention() {
    let place = Place::applied("calm", &steady(3).replace("[cluster]", "[cluster]\nversion = \"3.5.37\""));
    let is_calm = || {
        place.is_settled(3);
        needs_no_attention(&place);
    };
    place.write(&steady(3).replace("[cluster]", "[cluster]\nversion = \"3.6.18\""));
    place.apply(&[]);
    is_calm();
    place.apply(&[&["--restore", &saved(&place)], &ALLOWED[..]].concat());
    is_calm();

    // This is the request that `kubectl drain` sends. Cordoning a node would disturb other tests.
    let eviction = json!({ "apiVersion": "policy/v1", "kind": "Eviction", "metadata": { "name": "calm-1" } });
    let file = place.write_file("eviction.json", eviction.to_string());
    let path = format!("/api/v1/namespaces/{}/pods/calm-1/eviction", place.namespace);
    wait_until("the budget allows the eviction", 60, || {
        place.kubectl(&["create", "--raw", &path, "-f", &file.to_string_lossy()]).code == 0
    });
    wait_until("the new pod is Ready", 120, || place.is_ready("calm-1"));
    is_calm();

    if may_break("a killed member") {
        fault(&["kill", &place.namespace, "calm-1"]);
        place.sees(&["· healthy", "calm-1 restarted recently", "code 137"]);
        is_calm();
    }
}
