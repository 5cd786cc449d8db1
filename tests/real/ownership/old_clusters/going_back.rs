//! Tests releasing a stack whose adoption was interrupted before the first restart.

use super::printed::{place, plain, serves};
use crate::harness::{
    killing::interrupted_in,
    kubernetes::{Ended, Place, wait_until},
    snapshots::has,
    typing::quoted,
};

const ADOPT: [&str; 2] = ["--adopt", "StatefulSet/kv"];

/// A cluster from a manifest, with one key and a stack file for its adoption.
fn to_adopt() -> Place {
    let place = place();
    place.gets(&plain(&[]));
    serves(&place, 3);
    place.etcdctl(&["put", "key", "kept"]).expect(0);
    super::described(&place);
    place
}

fn steps_before_the_first_restart(place: &Place) -> Vec<String> {
    let plan = place.tool("plan", &[&ADOPT[..], &["--json"]].concat()).expect(0).json();
    let steps = plan["steps"].as_array().expect("steps").iter();
    let titles = steps.map(|step| step["title"].as_str().expect("a title").to_owned());
    titles.take_while(|title| !title.starts_with("restart ")).collect()
}

fn release_after(place: &Place, step: &str) -> Ended {
    interrupted_in(place, &ADOPT, step);
    let released = place.tool("release", &["--auto-approve"]).expect(0);
    println!("after `{step}`:\n{}", released.stdout);
    released
}

#[track_caller]
fn assert_survives_the_deletion_of_each_pod(place: &Place) {
    for ordinal in 0..3 {
        place.delete_pods(&[&place.member(ordinal)]);
        serves(place, 3);
    }
    assert_eq!(has(place, "key"), "kept");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_cluster_survives_new_pods_after_a_release_at_any_step_of_its_adoption() {
    for number in 0.. {
        let place = to_adopt();
        let steps = steps_before_the_first_restart(&place);
        release_after(&place, &steps[number]);
        assert_survives_the_deletion_of_each_pod(&place);
        if number + 1 == steps.len() {
            assert!(steps.iter().any(|step| step.starts_with("replace StatefulSet/")), "{steps:#?}");
            break;
        }
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_commands_that_release_prints_return_the_cluster_to_its_manifest() {
    let place = to_adopt();
    let printed = release_after(&place, "replace StatefulSet/").stdout;
    let commands = [quoted(&printed, "kubectl "), quoted(&printed, "etcdctl-stack connect ")].concat();
    assert_eq!(commands.len(), 4, "{printed}");
    for command in commands {
        place.types(&command).expect(0);
    }
    let list = place.etcdctl(&["member", "list"]).expect(0).stdout;
    assert!(!list.contains("https://"), "{list}");
    place.gets(&plain(&[]));
    wait_until("the StatefulSet has adopted the pods", 60, || {
        place.get("statefulset", "kv")["status"]["replicas"] == 3
    });
    assert_survives_the_deletion_of_each_pod(&place);
}
