//! Tests upgrades and downgrades between minor versions of etcd. The cluster holds little data until it runs 3.7, so
//! its logs still contain entries that 3.5 wrote.

use crate::harness::{
    killing::{When, apply_killed, killed_after_each_step},
    kubernetes::{Place, wait_until},
    load::Load,
    snapshots::has,
};

const OLDER: &str = "3.6.18";
const NEWEST: &str = "3.7.5";

fn file(version: &str) -> String {
    format!("[cluster]\nversion = \"{version}\"\n")
}

#[track_caller]
fn all_members_run(place: &Place, version: &str) {
    place.is_settled(3);
    let members = place.status()["members"].take();
    let versions =
        Vec::from_iter(members.as_array().into_iter().flatten().map(|member| member["version"].clone()));
    assert_eq!(versions, [version; 3], "{members}");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_cluster_upgrades_from_3_5_to_3_7_and_downgrades_to_3_6_after_two_cancelled_attempts() {
    let place = Place::applied("versions", &file("3.5.37"));
    place.etcdctl(&["put", "kept", "yes"]).expect(0);
    place.write(&file(NEWEST));
    place.apply(&[]);
    all_members_run(&place, NEWEST);

    let load = Load::start(&place);
    start_a_downgrade_to_a_missing_image(&place);
    cancel_the_downgrade(&place);
    place.write(&file(OLDER));
    apply_killed(&place, When::AfterSteps(4), &[]);
    cancel_the_downgrade(&place);

    place.write(&file(OLDER));
    place.apply(&[]);
    all_members_run(&place, OLDER);
    load.finish("minor versions");
    assert_eq!(has(&place, "kept"), "yes");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_cluster_upgrades_from_3_5_to_a_3_7_that_cannot_read_its_log_entries() {
    let place = Place::applied("flushed", &file("3.5.37"));
    place.etcdctl(&["put", "kept", "yes"]).expect(0);
    place.write(&file("3.7.3"));
    place.apply(&[]);
    all_members_run(&place, "3.7.3");
    assert_eq!(has(&place, "kept"), "yes");
}

/// Kills the run while the first member is down.
fn start_a_downgrade_to_a_missing_image(place: &Place) {
    place.write(&format!("{}[image]\nrepository = \"localhost/no-such-etcd\"\n", file(OLDER)));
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
}

#[track_caller]
fn cancel_the_downgrade(place: &Place) {
    place.write(&file(NEWEST));
    killed_after_each_step(place, &[], &[], 12);
    all_members_run(place, NEWEST);
}
