//! Tests that `cluster.data_folder` cannot change on an existing stack. The setting keeps a member from
//! using the data on another member's volume.

use crate::harness::worlds::{World, stack, stops};

#[test]
fn it_is_never_added_changed_or_removed_whether_or_not_the_journal_knows_it() {
    let (ours, other) = ("[cluster]\ndata_folder = 'ours'\n", "[cluster]\ndata_folder = 'other'\n");
    for (before, after, place) in [
        ("", ours, "in the same place on every volume"),
        (ours, other, "below the folder `ours`"),
        (ours, "", "below the folder `ours`"),
    ] {
        for is_recorded in [true, false] {
            let mut world = World::applied(before);
            world.journal().place = is_recorded.then(|| world.desired.names.data_place());
            assert!(world.plan().is_empty());
            world.desired = stack(after);
            let reason = format!("`cluster.data_folder` cannot change: the members keep their data {place}");
            stops(&world, "plan::immutable", &reason);
            // A `destroy` leaves only the claims.
            world.delete(&world.desired.names.stateful_set());
            world.live.journal = etcdctl_stack::world::observed::Lookup::Absent;
            stops(&world, "plan::immutable", &reason);
        }
    }
}

#[test]
fn the_help_says_whether_to_remove_the_key_or_to_set_it_back() {
    let ours = "[cluster]\ndata_folder = 'ours'\n";
    for (before, after, advice) in [
        ("", ours, "remove `cluster.data_folder`."),
        (ours, "", "set `cluster.data_folder` back to \"ours\"."),
    ] {
        let mut world = World::applied(before);
        world.desired = stack(after);
        let help = world.plan().blocked[0].help.clone().expect("a help");
        assert!(help.starts_with(advice), "{help}");
    }
}
