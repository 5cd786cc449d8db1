//! Tests members with in-memory storage, which lose their data with their pod and get it back from their
//! peers.

use crate::harness::{
    killing::frozen_in,
    kubernetes::{Place, says, wait_until},
    load::Load,
};

const MEMORY: &str =
    "[storage]\nkind = \"memory\"\n[resources]\nrequests = { cpu = \"10m\", memory = \"64Mi\" }\n";

impl Place {
    pub fn has_a_sealed_list(&self) -> bool {
        let list =
            self.get("configmap", &format!("{}-bootstrap", self.name))["data"]["initial-cluster"].take();
        list == "sealed=https://sealed.invalid:2380"
    }

    /// Deletes the pods of three members at once, and waits until they are gone.
    pub fn loses_all_pods(&self) {
        let [a, b, c] = [0, 1, 2].map(|ordinal| self.member(ordinal));
        self.delete_pods(&["--ignore-not-found", &a, &b, &c]);
    }

    /// The new pods of voters keep exiting, and `apply` says that the data is gone instead of starting over.
    /// The first member may be joining: if an old pod still gave it the list, it waits for a leader instead.
    #[track_caller]
    pub fn stays_without_a_cluster(&self) {
        wait_until("the other two pods have exited twice", 120, || {
            let pods = [0, 1, 2].map(|ordinal| self.member(ordinal));
            assert!(!pods.iter().any(|pod| self.is_ready(pod)), "a member is Ready without data");
            pods[1..].iter().all(|pod| {
                self.get("pod", pod)["status"]["containerStatuses"][0]["restartCount"].as_i64() >= Some(2)
            })
        });
        println!("{}", self.kubectl(&["get", "pods"]).stdout);
        let refused = self.tool("apply", &["--auto-approve", "--allow-data-loss", "all"]).expect(1);
        says(&refused, &["of 3 members lost their data with their pods"]);
        println!("{}{}{}", refused.stdout, refused.stderr, self.tool("status", &[]).stdout);
    }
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
            place.loses_all_pods();
        }
        assert_eq!(place.has_a_sealed_list(), !is_repairing);
        place.stays_without_a_cluster();
        place.tool("destroy", &["--auto-approve", "--skip-snapshot", "--allow-data-loss", "all"]).expect(0);
    }
}

#[test]
#[ignore = "needs a Kubernetes"]
fn in_memory_cluster_survives_pod_deletion_and_template_changes() {
    let place = Place::applied("cache", MEMORY);
    let pod = place.get("pod", "cache-0");
    let volumes = pod["spec"]["volumes"].as_array().expect("volumes");
    let data = volumes.iter().find(|one| one["name"] == "data").expect("one for the data");
    assert_eq!(data["emptyDir"], serde_json::json!({ "medium": "Memory", "sizeLimit": "1Gi" }));
    let load = Load::start(&place);
    place.is_settled(3);

    // Nobody asks for it, and nobody has to allow it.
    let lost = place.follower();
    place.delete_pods(&[&lost]);
    wait_until("it is missed", 60, || place.status()["healthy"] == false);
    let plan = place.tool("plan", &[]).expect(0).stdout;
    assert!(plan.contains(&format!("remove {lost}, so that a new member can take its place")), "{plan}");
    assert!(plan.contains("No data is deleted."), "{plan}");
    place.apply(&[]);
    place.is_settled(3);

    place.write(&format!("{MEMORY}[etcd]\nlog_level = \"warn\"\n"));
    let before = place.pods();
    place.apply(&[]);
    place.is_settled(3);
    assert!(place.pods().iter().all(|pod| before.iter().all(|old| old.1 != pod.1)), "{before:?}");
    load.finish("members in memory");

    let refused = place.tool("destroy", &["--auto-approve"]).expect(3);
    says(&refused, &["--allow-data-loss cache-0,cache-1,cache-2"]);
    place.tool("destroy", &["--auto-approve", "--allow-data-loss", "all"]).expect(0);
}
