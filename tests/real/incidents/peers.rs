//! Tests diagnosing members whose state in Kubernetes disagrees with their logs or with what their peers
//! report.

use std::{fs, net::TcpStream, os::unix::fs::FileExt as _};

use serde_json::json;

use super::{damage::files, on_call::OnCall};
use crate::harness::{
    changing::{bootstrapped, steady},
    cleaning::Finally,
    kubernetes::{Place, fault, kubectl, says, skip_unless_may_break},
    policies::ClusterWide,
    snapshots::has,
    typing::{after, last_resort},
};

fn node_of(place: &Place, pod: &str) -> String {
    place.get("pod", pod)["spec"]["nodeName"].as_str().expect("a node").to_owned()
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_finds_network_faults_of_single_members() {
    skip_unless_may_break!("a pod's network");
    let place = Place::new("s", &steady(3));
    status_suggests_an_mtu_problem_when_large_packets_are_dropped(&place);
    rolling_restart_stops_at_the_first_member_that_cannot_dial_its_peers(&place);
    advice_gives_a_new_pod_to_a_member_without_routes(&place);
}

fn status_suggests_an_mtu_problem_when_large_packets_are_dropped(place: &Place) {
    let (person, member) = (OnCall::of(place), place.follower());
    fault(&["narrow", &place.namespace, &member]);
    place.etcdctl(&["put", "large", &"x".repeat(10_000)]);
    says(&person.sees(&["UNHEALTHY"]), &["Next: "]);
    person.sees(&["likely: connections between its pod", "the MTU"]);
    fault(&["widen", &place.namespace, &member]);
    place.wait_until_healthy();
    assert_eq!(person.ends("large packets are dropped", 3), 0);
}

fn rolling_restart_stops_at_the_first_member_that_cannot_dial_its_peers(place: &Place) {
    let mut person = OnCall::of(place);
    let before = place.pods();
    place.write(&format!("{}extra_env.HTTPS_PROXY = \"http://127.0.0.1:9\"\n", steady(3)));
    says(&place.tool("apply", &["--auto-approve"]).expect(5), &["proxyconnect"]);
    assert_eq!(place.pods().iter().filter(|pod| !before.contains(pod)).count(), 1);
    person.sees(&["HTTPS_PROXY", "change the stack file to match the healthy pods"]);
    place.write(&steady(3));
    person.follows(&["Next: etcdctl-stack apply"]);
    assert_eq!(person.ends("a proxy variable", 3), 0);
}

fn advice_gives_a_new_pod_to_a_member_without_routes(place: &Place) {
    fault(&["unroute", &place.namespace, "s-2"]);
    fault(&["kill", &place.namespace, "s-2"]);
    let status = place.sees(&["the network of its own pod is broken", "delete pod s-2"]);
    place.types(after(&status.stdout, "Next: ")[0]).expect(0);
    place.wait_until_healthy();
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_alone_status_finds_faults_of_the_nodes() {
    skip_unless_may_break!("frozen and full nodes");
    // Each member has a node of its own.
    let place =
        Place::new("low", "[cluster]\nmembers = 3\n[etcd]\nelection_timeout = \"5s\"\nsnapshot_count = 50\n");
    status_reports_stalled_log_output_when_the_container_runtime_is_frozen(&place);
    status_suggests_a_kubelet_restart_if_a_not_ready_node_has_a_working_voter(&place);
    status_advises_freeing_node_capacity_for_preempted_members(&place);
}

fn status_reports_stalled_log_output_when_the_container_runtime_is_frozen(place: &Place) {
    let (person, leader) = (OnCall::of(place), place.leader());
    let address =
        format!("{}:2379", place.get("pod", &leader)["status"]["podIP"].as_str().expect("an address"));
    fault(&["shim", &place.namespace, &leader, "STOP"]);
    let thaw = Finally(|| fault(&["shim", &place.namespace, &leader, "CONT"]));
    for _ in 0..1500 {
        let mut rejected = TcpStream::connect(&address).expect("its port");
        std::io::Write::write_all(&mut rejected, b"not a handshake").expect("a connection");
    }
    says(&person.sees(&["UNHEALTHY"]), &["Next: "]);
    person.sees(&["log: no output since", &format!("delete pod {leader}"), "container runtime of"]);
    drop(thaw);
    place.wait_until_healthy();
    assert_eq!(person.ends("a log is not read", 3), 0);
}

fn status_suggests_a_kubelet_restart_if_a_not_ready_node_has_a_working_voter(place: &Place) {
    let (person, members) = (OnCall::of(place), [place.leader(), place.follower()]);
    let nodes = members.each_ref().map(|member| node_of(place, member));
    let signal = |which| nodes.iter().for_each(|node| fault(&["kubelet", node, which]));
    let thaw = Finally(|| signal("CONT"));
    signal("STOP");
    let [one, other] = members.map(|member| format!("{member} still votes"));
    assert!(!person.sees(&[&one, &other, "Next: restart the kubelet"]).stdout.contains("delete node"));
    place.is_blocked_by("plan::unhealthy", &["--restart"]);
    drop(thaw);
    place.wait_until_healthy();
    assert_eq!(person.ends("two dead kubelets", 3), 0);
}

fn status_advises_freeing_node_capacity_for_preempted_members(place: &Place) {
    let person = OnCall::of(place);
    let class = json!({ "apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": { "name": place.namespace }, "value": 1000 });
    let _class = ClusterWide::new(place, "class.json", &class);
    let image = place.get("pod", "low-0")["spec"]["containers"][0]["image"].take();
    let nodes = ["low-0", "low-1"].map(|pod| node_of(place, pod));
    for node in &nodes {
        let cpu = kubectl(&["get", "node", node, "-o", "jsonpath={.status.allocatable.cpu}"]).stdout;
        let container = json!({ "name": "large", "image": image, "command": ["/usr/local/bin/etcd", "--version"], "resources": { "requests": { "cpu": cpu } } });
        let spec = json!({ "spec": { "priorityClassName": place.namespace, "nodeSelector": { "kubernetes.io/hostname": node }, "containers": [container] } });
        place.kubectl(&["run", node, "--image=unused", "--overrides", &spec.to_string()]).expect(0);
    }
    let status = person.sees(&[
        "no quorum",
        "Preempted by",
        &format!("onto {}", nodes[0]),
        "freeing resources on the node",
    ]);
    assert!(!status.stdout.contains("uncordon") && !status.stdout.contains("delete pvc"));
    place.delete_pods(&[&nodes[0], &nodes[1]]);
    place.wait_until_healthy();
    assert_eq!(person.ends("two members are preempted", 3), 0);
}

/// A power cut zeroes the end of the write-ahead log, and the database stays.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_single_member_with_a_zeroed_wal_tail_is_recovered() {
    skip_unless_may_break!("damaged volumes");
    let place = bootstrapped("zero", 1);
    place.put(&["from-here-on", "lost"]);
    let script = "for i in $(seq 90); do etcdctl put key $i; done";
    place.tool("connect", &["--", "sh", "-c", script]).expect(0);
    fault(&["freeze", &place.namespace]);
    let log = files(&place, "zero-0").join("wal/0000000000000000-0000000000000000.wal");
    let bytes = fs::read(&log).expect("a log");
    let key = bytes.windows(12).position(|it| it == b"from-here-on").expect("the key");
    // Each record follows its length, and is padded to eight bytes.
    let next = |at: &usize| {
        Some(at + 8 + usize::from(u16::from_le_bytes([bytes[*at], bytes[at + 1]])).next_multiple_of(8))
    };
    let from = std::iter::successors(Some(0), next).find(|at| *at > key).expect("a record");
    let file = fs::OpenOptions::new().write(true).open(log).expect("the tests run as root");
    file.write_all_at(&vec![0; 1 << 20], from as u64).expect("a writable volume");
    fault(&["kill", &place.namespace, "zero-0"]);
    let status = place.sees(&[
        "is Ready, but does not answer",
        "failed to publish",
        "Last resort:",
        "--allow-downtime",
    ]);
    place.types(last_resort(&status.stdout)).expect(0);
    place.is_settled(1);
    assert_eq!(has(&place, "key"), "90");
}
