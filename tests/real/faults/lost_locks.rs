//! Tests runs that cannot renew their lock for a while, because they are frozen or cannot reach the API server.

use crate::harness::{
    changing::{bootstrapped, members},
    kubernetes::{Ended, says, signal, wait_until},
    link::Link,
    load::Load,
    snapshots::{ALLOWED, saved},
};

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_edit_is_rolled_back_after_an_outage_of_the_api_server() {
    let mut place = bootstrapped("outage", 3);
    let before = place.get("statefulset", "outage")["spec"]["template"].take();
    let load = Load::start(&place);
    let (link, kubeconfig) = Link::to_api_server(&place, 0);
    place.variables.push(("KUBECONFIG", kubeconfig));
    place.write(&format!(
        "{}[etcd.extra_args]\ncipher-suites = \"ECDHE-RSA-AES128-GCM-SHA256\"\n",
        members(3)
    ));
    let stopped = place.apply_while(&[], 1, || {
        wait_until("a member crashes", 120, || place.pods().iter().any(|(_, _, restarts)| *restarts > 0));
        link.cut(35);
    });
    println!("{}", stopped.stderr);
    says(&stopped.expect(5), &["waiting for the API server"]);
    assert_eq!(place.get("statefulset", "outage")["spec"]["template"], before);
    place.write(&members(3));
    place.apply(&[]);
    place.is_settled(3);
    load.finish("a rollback after an outage of the API server");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_frozen_restore_names_the_run_that_finished_it_and_claims_nothing() {
    let place = bootstrapped("frozen", 1);
    let snapshot = saved(&place);
    let first =
        place.apply_command().args(["--restore", &snapshot]).args(ALLOWED).spawn().expect("it starts");
    wait_until("the members are stopped", 120, || {
        place.get("statefulset", "frozen")["spec"]["replicas"] == 0
    });
    signal(&first, "-STOP");
    let second = place.apply_command().args(ALLOWED).spawn().expect("it starts");
    let process = format!("/{}.", second.id());
    let finished = second.wait_with_output().map(Ended::of);
    let load = finished.as_ref().is_ok_and(|ended| ended.code == 0).then(|| Load::start(&place));
    signal(&first, "-CONT");
    let woken = Ended::of(first.wait_with_output().expect("our own child"));
    finished.expect("our own child").expect(0);

    println!("{}", woken.stderr);
    assert!(!woken.stderr.contains("cluster is down") && !woken.stderr.contains("etcdctl-stack apply"));
    says(&woken.expect(5), &["lost the lock", &process]);
    place.is_settled(1);
    load.expect("the restore has finished").finish("a frozen run wakes up");
}
