//! Tests members with in-memory storage, which lose their data with their pod and get it back from their
//! peers.

use crate::harness::{
    changing::members,
    killing::frozen_in,
    kubernetes::{Place, says, wait_until},
    load::Load,
    snapshots::has,
};

const MEMORY: &str =
    "[storage]\nkind = \"memory\"\n[resources]\nrequests = { cpu = \"10m\", memory = \"64Mi\" }\n";

fn has_a_sealed_list(place: &Place) -> bool {
    place.bootstrap() == "sealed=https://sealed.invalid:2380"
}

/// The new pods of voters keep exiting, and `apply` says that the data is gone instead of starting over.
/// The first member may be joining: if an old pod still gave it the list, it waits for a leader instead.
#[track_caller]
fn stays_without_a_cluster(place: &Place) {
    wait_until("the other two pods have exited twice", 120, || {
        let pods = [0, 1, 2].map(|ordinal| place.member(ordinal));
        assert!(!pods.iter().any(|pod| place.is_ready(pod)), "a member is Ready without data");
        pods[1..].iter().all(|pod| {
            place.get("pod", pod)["status"]["containerStatuses"][0]["restartCount"].as_i64() >= Some(2)
        })
    });
    place.tool("apply", &["--auto-approve", "--allow-data-loss", "all"]).expect(1);
    place.tool("plan", &["--json"]).diagnostic("plan::data_gone");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_no_empty_cluster_forms_when_all_pods_are_deleted() {
    let place = Place::new("cache", MEMORY);
    for is_repairing in [false, true] {
        place.apply(&[]);
        place.etcdctl(&["put", "key", "value"]).expect(0);
        if is_repairing {
            place.delete_pods(&["cache-0"]);
            wait_until("it is missed", 60, || place.status()["healthy"] == false);
            // The bootstrap list is open during this step. Waiting for the pods to go could outlast the lock.
            let delete =
                ["delete", "pod", "--ignore-not-found", "--wait=false", "cache-0", "cache-1", "cache-2"];
            // Checked afterwards, because a panic during the freeze would leave `apply` frozen.
            let mut deleted = None;
            let stopped = frozen_in(&place, "start cache-0", || deleted = Some(place.kubectl(&delete)));
            deleted.unwrap_or_else(|| panic!("the step never began: {}", stopped.stderr)).expect(0);
            says(&stopped.expect(5), &["was lost with the pods"]);
        } else {
            place.delete_pods(&["cache-0", "cache-1", "cache-2"]);
        }
        assert_eq!(has_a_sealed_list(&place), !is_repairing);
        stays_without_a_cluster(&place);
        place.tool("destroy", &["--auto-approve", "--skip-snapshot", "--allow-data-loss", "all"]).expect(0);
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_in_memory_cluster_survives_the_loss_of_one_pod_and_recovers_from_one_survivor() {
    let place = Place::applied("cache", &format!("{}[storage]\nkind = \"memory\"\n", members(3)));
    let pod = place.get("pod", "cache-0");
    let volumes = pod["spec"]["volumes"].as_array().expect("volumes");
    let data = volumes.iter().find(|one| one["name"] == "data").expect("one for the data");
    assert_eq!(data["emptyDir"], serde_json::json!({ "medium": "Memory", "sizeLimit": "1Gi" }));

    lost_pod_is_replaced_without_a_flag(&place);
    let refused = place.tool("destroy", &["--auto-approve"]).expect(3);
    says(&refused, &["--allow-data-loss cache-0,cache-1,cache-2"]);
    recovers_from_one_survivor(&place);
    place.tool("destroy", &["--auto-approve", "--allow-data-loss", "all"]).expect(0);
}

fn lost_pod_is_replaced_without_a_flag(place: &Place) {
    let load = Load::start(place);
    place.delete_pods(&[&place.follower()]);
    wait_until("it is missed", 60, || place.status()["healthy"] == false);
    place.apply(&[]);
    place.is_settled(3);
    load.finish("members in memory");
}

fn recovers_from_one_survivor(place: &Place) {
    place.etcdctl_in(2, &["put", "kept", "value"]).expect(0);
    place.delete_pods(&["cache-0", "cache-1"]);
    wait_until("`status` advises a recovery", 120, || {
        place.tool("status", &[]).stdout.contains("--recover --allow")
    });
    place.follows(&place.tool("status", &[]), "Next:").expect(0);
    place.is_settled(3);
    assert_eq!(has(place, "kept"), "value");
}
