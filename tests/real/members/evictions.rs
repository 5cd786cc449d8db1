//! Tests what `status` and `plan` say about healthy members that a drain could not evict or would leave down.

use std::fs;

use serde_json::json;

use crate::harness::{
    audit::lines,
    changing::members,
    identities::{Identity, Role},
    kubernetes::{Ended, Place, kubectl, says, skip_unless_may_break, wait_until},
    load::Load,
    own_cluster::audit_log,
};

const STAYS_DOWN: &str = "an evicted member would not come back";

/// Asks for the eviction of the first member, as `kubectl drain` does.
fn evict(place: &Place) -> Ended {
    let pod = place.member(0);
    let eviction = json!({ "apiVersion": "policy/v1", "kind": "Eviction", "metadata": { "name": pod } });
    let file = place.write_file("eviction.json", eviction.to_string());
    let path = format!("/api/v1/namespaces/{}/pods/{pod}/eviction", place.namespace);
    kubectl(&["create", "--raw", &path, "-f", &file.to_string_lossy()])
}

fn warns_of_evictions(place: &Place) -> bool {
    place.status()["attention"].to_string().contains("evict")
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_warns_of_limits_and_budgets_that_get_in_the_way_of_an_eviction() {
    let file = format!("{}[pod]\nlabels = {{ team = \"shop\" }}\n", members(3));
    let place = Place::applied("budgets", &file);
    let mut load = Load::start(&place);
    quota_or_limit_range_keeps_an_evicted_member_down(&place);
    second_budget_blocks_evictions(&place, &file);
    load.stop();
    assert_eq!(load.verify(), Vec::<String>::new());
}

fn quota_or_limit_range_keeps_an_evicted_member_down(place: &Place) {
    place.kubectl(&["create", "quota", "full", "--hard=pods=3"]).expect(0);
    wait_until("the quota is counted", 30, || place.get("quota", "full")["status"]["used"]["pods"] == "3");
    assert!(!warns_of_evictions(place));

    let limits = json!([{ "type": "Container", "default": { "cpu": "10m" } }]);
    let range = json!({ "apiVersion": "v1", "kind": "LimitRange", "metadata": { "name": "small" }, "spec": { "limits": limits } });
    place.kubectl_with(&range, &["create"]);
    place.sees(&["· healthy", STAYS_DOWN, "less than or equal to cpu limit"]);
    place.kubectl(&["delete", "limitrange", "small"]).expect(0);

    place.kubectl(&["create", "quota", "team", "--hard=limits.cpu=8"]).expect(0);
    place.sees(&["· healthy", STAYS_DOWN, "must specify limits.cpu"]);
    place.tool("status", &["--detailed-exitcode"]).expect(2);
    evict(place).expect(0);
    place.sees(&["the StatefulSet could not create its pod"]);

    place.kubectl(&["delete", "quota", "team"]).expect(0);
    wait_until("the member is back", 180, || place.is_ready(&place.member(0)));
    assert!(!warns_of_evictions(place));
    place.kubectl(&["delete", "quota", "full"]).expect(0);
    place.wait_until_healthy();
}

fn second_budget_blocks_evictions(place: &Place, file: &str) {
    place.kubectl(&["create", "pdb", "teamwide", "--selector=team=shop", "--max-unavailable=1"]).expect(0);
    says(&evict(place).expect(1), &["more than one PodDisruptionBudget"]);

    let warning = "PodDisruptionBudget `teamwide`";
    says(&place.tool("status", &["--detailed-exitcode"]).expect(2), &["· healthy", warning]);
    let log = audit_log().map(|log| (lines(&log), log));
    says(&place.tool("plan", &["--detailed-exitcode"]).expect(0), &[warning]);
    if let Some((start, log)) = log {
        let ours = format!("/namespaces/{}/", place.namespace);
        let text = fs::read_to_string(log).expect("the audit log");
        let dry_runs =
            text.lines().skip(start).filter(|line| line.contains(&ours) && line.contains("dryRun=All"));
        assert_eq!(dry_runs.count(), 0, "the warning costs no further round trip");
    }

    let deployer = Identity::beside(place, "deployer", &["apply.yaml"]);
    says(&deployer.tool("plan", &[]).expect(0), &[warning]);
    for role in Role::of(place, "apply.yaml") {
        let to_list =
            role.permissions.iter().find(|one| one.describe() == "list poddisruptionbudgets.policy");
        role.put(place, to_list);
    }
    wait_until("the permission is gone", 30, || {
        !deployer.tool("plan", &[]).expect(0).stdout.contains("teamwide")
    });
    says(&deployer.tool("status", &[]).expect(0), &["not allowed to list PodDisruptionBudgets"]);

    place.write(&format!("{file}[disruption]\nbudget = \"off\"\n"));
    place.apply(&[]);
    assert!(!warns_of_evictions(place));
    wait_until("the member is evicted", 30, || evict(place).code == 0);
}

/// A node label, which is removed from all nodes when the test ends.
struct Label(String);

impl Drop for Label {
    fn drop(&mut self) {
        kubectl(&["label", "nodes", "--all", &format!("{}-", self.0)]);
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_alone_node_that_loses_its_label_is_reported_and_the_replacement_warns_of_a_shared_node() {
    skip_unless_may_break!("labels on nodes");
    let place = Place::new("pool", "");
    let label = Label(format!("example.test/{}", place.namespace));
    kubectl(&["label", "nodes", "--all", &format!("{}=etcd", label.0)]).expect(0);
    let selector = format!("node_selector.\"{}\" = \"etcd\"\n", label.0);
    // `required` gives each member its own node for certain.
    place.write(&format!("{}{selector}", members(3).replace("preferred", "required")));
    place.apply(&[]);
    place.write(&format!("{}{selector}", members(3)));
    place.apply(&[]);
    let mut load = Load::start(&place);
    assert!(!warns_of_evictions(&place));

    let node = place.get("pod", "pool-2")["spec"]["nodeName"].as_str().expect("a node").to_owned();
    kubectl(&["label", "node", &node, &format!("{}-", label.0)]).expect(0);
    let status = place.tool("status", &["--detailed-exitcode"]).expect(2);
    says(
        &status,
        &["pool-2 would not come back after an eviction", &format!("Make {node} accept its pod again")],
    );

    let replaced = place.apply(&["--replace", "pool-2", "--allow-data-loss", "data-pool-2"]);
    says(&replaced, &["members will share a node"]);
    place.sees(&["the cluster loses its quorum"]);
    assert!(!warns_of_evictions(&place));
    load.stop();
    assert_eq!(load.verify(), Vec::<String>::new());
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_plan_warns_if_a_new_stack_has_more_members_than_nodes() {
    let node = kubectl(&["get", "nodes", "-o", "jsonpath={.items[0].metadata.name}"]).expect(0).stdout;
    let place = Place::new("crowded", &members(3));
    assert!(!place.tool("plan", &[]).expect(0).stdout.contains("share"));
    place.write(&format!("{}node_selector.\"kubernetes.io/hostname\" = \"{node}\"\n", members(3)));
    says(
        &place.tool("plan", &[]).expect(0),
        &["members will share a node", "could run crowded-1 and crowded-2"],
    );
}
