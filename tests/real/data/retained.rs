//! Tests stacks that are created again on their old volumes, in the shared directory and in a named one.

use crate::{
    harness::{
        changing::members,
        kubernetes::{Place, kubectl, skip_unless_may_break},
        snapshots::has,
    },
    objects::root_volumes::host_volume,
};

fn finds_its_data(place: &Place, directory: &str) {
    let volume = host_volume(place, 0);
    place.apply(&[]);
    place.put(&["key", "kept"]);

    // Only the files are left: there is no journal, and neither the PVC nor its volume has a record of the stack.
    kubectl(&["delete", "namespace", &place.namespace]).expect(0);
    kubectl(&["delete", "pv", &format!("{}-0", place.namespace)]).expect(0);
    drop(volume);
    let _volume = host_volume(place, 0);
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
