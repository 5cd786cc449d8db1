//! The warning about a stack that may have been renamed. Changing the name in a stack file creates
//! a second, empty cluster.

use etcdctl_stack::plan::renamed;

use crate::harness::worlds::World;

/// A new stack beside one with three PVCs.
fn beside_payments() -> World {
    let mut world = World::with_namespace();
    world.live.other_stacks = [("payments".to_owned(), 3)].into();
    world
}

#[test]
fn plan_warns_of_a_possible_rename_if_it_finds_pvcs_that_have_no_stack_file() {
    let world = beside_payments();
    let warning = renamed(&world.desired, &world.live, |_| false);
    assert_eq!(
        warning.map(|warning| warning.message.text()).as_deref(),
        Some(
            "`orders` is a new stack, but namespace `etcd-orders` holds the data of stack `payments` (3 \
             PVCs). No stack file in this folder matches that data. This plan creates a second, empty \
             cluster and does not move any data. If you renamed the stack, restore its old name"
        )
    );
}

#[test]
fn no_rename_warning_if_the_other_stack_has_a_file_or_this_stack_has_members() {
    let world = beside_payments();
    assert_eq!(renamed(&world.desired, &world.live, |stack| stack == "payments"), None);
    // Once it has members of its own, it is not new.
    let mut world = World::bootstrapped();
    world.live.other_stacks = beside_payments().live.other_stacks;
    assert_eq!(renamed(&world.desired, &world.live, |_| false), None);
}
