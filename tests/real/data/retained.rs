//! Tests stacks that are created again on their old volumes, in the shared directory and in a named one.

use crate::{
    harness::{
        changing::members,
        kubernetes::{Place, kubectl, says, skip_unless_may_break, wait_until},
        policies::ClusterWide,
        snapshots::{ALLOWED, has, saved},
        typing::quoted,
    },
    objects::root_volumes::{host_volume, volume_dir},
};

/// Afterwards there is no journal, and neither the PVC nor its volume has a record of the stack.
fn lose_all_but_the_files(place: &Place, volume: ClusterWide) -> ClusterWide {
    kubectl(&["delete", "namespace", &place.namespace]).expect(0);
    kubectl(&["delete", "pv", &format!("{}-0", place.namespace)]).expect(0);
    drop(volume);
    host_volume(place, 0)
}

fn finds_its_data(place: &Place, directory: &str) {
    let volume = host_volume(place, 0);
    place.apply(&[]);
    place.put(&["key", "kept"]);

    let _volume = lose_all_but_the_files(place, volume);
    place.apply(&[]);
    place.is_settled(1);
    assert_eq!([has(place, "key"), place.data_directory()], ["kept", directory]);
}

fn on_host_volume(name: &str) -> Place {
    Place::new(name, &format!("{}[storage]\nclass = \"\"\n[pod]\nrun_as_user = 0\n", members(1)))
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_stack_in_the_shared_directory_finds_its_data_on_a_retained_volume() {
    skip_unless_may_break!("hostPath volumes");
    finds_its_data(&on_host_volume("shared").in_shared_directory(), "data");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_stack_in_a_named_directory_finds_its_data_on_a_retained_volume() {
    skip_unless_may_break!("hostPath volumes");
    let place = on_host_volume("named");
    finds_its_data(&place, &place.named_directory());
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_released_volume_stops_an_empty_cluster_and_is_bound_again_with_the_printed_command() {
    skip_unless_may_break!("hostPath volumes");
    let place = on_host_volume("released");
    let _volume = host_volume(&place, 0);
    place.apply(&[]);
    place.put(&["key", "kept"]);
    place.deletes_its_namespace();
    let volume = format!("{}-0", place.namespace);
    wait_until("the volume is Released", 60, || place.get("pv", &volume)["status"]["phase"] == "Released");

    let refused = place.tool("apply", &["--auto-approve"]).expect(3);
    place.types(&quoted(&refused.stderr, "kubectl ")[0]).expect(0);
    wait_until("the volume is Available", 60, || place.get("pv", &volume)["status"]["phase"] == "Available");
    assert!(!place.apply(&[]).stdout.contains("too few volumes"));
    assert_eq!(has(&place, "key"), "kept");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_data_that_a_restore_has_replaced_is_not_served_from_a_retained_volume() {
    skip_unless_may_break!("hostPath volumes");
    let place = on_host_volume("replaced");
    let volume = host_volume(&place, 0);
    place.apply(&[]);
    let snapshot = saved(&place);
    place.put(&["key", "corrupted"]);
    place.apply(&[&["--restore", &snapshot], &ALLOWED[..]].concat());
    place.put(&["key", "newest"]);
    let newest = place.data_directory();
    let _volume = lose_all_but_the_files(&place, volume);
    std::fs::remove_dir_all(place.file.with_file_name("etcdctl-stack")).expect("our own snapshots");

    for _ in 0..2 {
        says(&place.tool("apply", &["--auto-approve"]).expect(5), &[&newest]);
        assert_eq!(place.uid("service", "replaced"), "");
    }
    let database = volume_dir(&place, 0).join(newest).join("member/snap/db");
    let restore = ["--restore", database.to_str().expect("a plain path"), "--skip-hash-check"];
    place.apply(&[&restore[..], &ALLOWED].concat());
    assert_eq!(has(&place, "key"), "newest");
}
