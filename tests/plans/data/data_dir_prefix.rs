//! Tests that `cluster.data_folder` cannot change on an existing stack. The setting keeps a member from
//! using the data on another member's volume.

use crate::harness::worlds::{World, stack, stops};

#[test]
fn data_folder_setting_is_immutable_with_or_without_a_journal() {
    let (ours, other) = ("[cluster]\ndata_folder = 'ours'\n", "[cluster]\ndata_folder = 'other'\n");
    for (before, after, place) in [
        ("", ours, "in the same place on every volume"),
        (ours, other, "below the directory `ours`"),
        (ours, "", "below the directory `ours`"),
    ] {
        for is_recorded in [true, false] {
            let mut world = World::applied(before);
            world.journal().place = is_recorded.then(|| world.desired.names.data_place());
            assert!(world.plan().is_empty());
            world.desired = stack(after);
            let reason = format!("`cluster.data_folder` cannot change: the members keep their data {place}");
            stops(&world, "plan::immutable", &reason);
            // A `destroy` leaves only the PVCs.
            world.delete(&world.desired.names.stateful_set());
            world.live.journal = etcdctl_stack::world::observed::Lookup::Absent;
            stops(&world, "plan::immutable", &reason);
        }
    }
}

#[test]
fn blocked_data_folder_change_explains_how_to_revert_the_setting() {
    let ours = "[cluster]\ndata_folder = 'ours'\n";
    for (before, after, advice) in [
        ("", ours, "remove `cluster.data_folder`."),
        (ours, "", "set `cluster.data_folder` back to \"ours\"."),
    ] {
        let mut world = World::applied(before);
        world.desired = stack(after);
        let help = world.plan().blocked[0].help.clone().expect("a help");
        assert!(help.text().starts_with(advice), "{help:?}");
    }
}
