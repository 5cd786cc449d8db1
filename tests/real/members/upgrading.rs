//! Tests upgrades and downgrades between minor versions of etcd, killing `apply` between steps. The
//! clusters hold little data, so their logs still contain entries that the first version wrote.

use crate::harness::{
    killing::{When, apply_killed, killed_after_each_step},
    kubernetes::{Place, wait_until},
    load::Load,
};

/// Applies this version, killed after each step.
#[track_caller]
fn to(place: &Place, version: &str) {
    place.write(&format!("[cluster]\nversion = \"{version}\"\n"));
    let kills = killed_after_each_step(place, &[], &[], 12);
    place.is_settled(3);
    let members = place.status()["members"].clone();
    let run: Vec<_> =
        members.as_array().into_iter().flatten().map(|member| member["version"].clone()).collect();
    assert_eq!(run, [version; 3], "{members}");
    println!("etcd {version}: killed {kills} times");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn cluster_upgrades_from_3_5_to_3_7_and_downgrades_to_3_6_despite_kills() {
    let place = Place::applied("versions", "[cluster]\nversion = \"3.5.37\"\n");
    place.etcdctl(&["put", "kept", "yes"]).expect(0);
    to(&place, "3.6.18");
    to(&place, "3.7.5");
    let load = Load::start(&place);
    // The older image is missing, so the first member stays down.
    place.write("[cluster]\nversion = \"3.6.18\"\n[image]\nrepository = \"localhost/no-such-etcd\"\n");
    let mut stuck = place.spawn_apply();
    wait_until("a pod has the missing image", 120, || {
        // It is refused during an election.
        if let Some(ended) = stuck.try_wait().expect("our own child") {
            assert_eq!(ended.code(), Some(3));
            stuck = place.spawn_apply();
        }
        place.kubectl(&["get", "pods", "-o", "jsonpath={..image}"]).stdout.contains("no-such-etcd")
    });
    stuck.kill().and_then(|()| stuck.wait()).expect("our own child");
    to(&place, "3.7.5");
    // Half way, the file asks for the version that runs.
    place.write("[cluster]\nversion = \"3.6.18\"\n");
    apply_killed(&place, When::AfterSteps(4), &[]);
    to(&place, "3.7.5");
    to(&place, "3.6.18");
    load.finish("minor versions");
    assert_eq!(place.etcdctl(&["get", "kept", "--print-value-only"]).expect(0).stdout.trim(), "yes");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_upgrade_from_3_5_to_3_7_resumes_with_the_same_approval_after_a_kill() {
    let place = Place::applied("onward", "[cluster]\nversion = \"3.5.37\"\n");
    let load = Load::start(&place);
    place.write("[cluster]\nversion = \"3.7.5\"\n");
    let plan = place.tool("plan", &[]).stdout;
    println!("{plan}");
    let digest = plan.split_whitespace().last().expect("a digest");
    let step = plan.lines().find(|line| line.contains("> wait until the data"));
    let step = step.and_then(|line| line.split_whitespace().next()?.parse().ok()).expect("its number");
    assert!(apply_killed(&place, When::AfterSteps(step), &[]));
    let resumed = place.tool("apply", &["--expect", digest]).expect(0);
    assert!(resumed.stderr.contains("save a snapshot"), "{}", resumed.stderr);
    to(&place, "3.7.5");
    load.finish("two minor versions");
}
