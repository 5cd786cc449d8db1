//! Tests the journal's inventory of the objects that runs have created, and the pruning of objects that are
//! no longer wanted.

use etcdctl_stack::value::object::{Kind, Object, ObjectKey};

use crate::{
    drive::{Goal, bootstrapped, stack, survives_faults},
    simulator::Simulator,
};

#[test]
fn journal_records_the_uid_of_every_created_object() {
    let world = bootstrapped(3);
    let state = world.read();
    let inventory = &state.journal.as_ref().expect("a journal").inventory;
    let objects: Vec<_> = world.desired.objects().into_iter().map(|object| &object.key).collect();
    assert_eq!(inventory.keys().count(), objects.len());
    for key in objects {
        let uid = state.objects.get(key).and_then(Object::uid);
        assert_eq!((inventory.uid(key), uid.is_some()), (uid, true), "{key}");
    }
}

/// With every fault at every call.
#[test]
fn objects_removed_from_the_stack_file_are_pruned() {
    let world = Simulator::new(stack(3, "[[tls.users]]\nname = \"app\"\nsecret = \"orders-user-app\"\n"));
    let goal = Goal { members: 3, deletes: true, ..Goal::default() };
    goal.reached_from(&world).expect("founded");
    let world = Simulator { desired: stack(3, "[disruption]\nbudget = \"off\"\n"), ..world };
    survives_faults("prune", &world, &goal, 1);
    goal.reached_from(&world).expect("pruned");
    let state = world.read();
    let names = &world.desired.names;
    let gone = [names.budget(), ObjectKey::new(Kind::Secret, "ns", "orders-user-app")];
    let inventory = &state.journal.as_ref().expect("a journal").inventory;
    for key in gone {
        assert!(!state.objects.contains_key(&key) && !inventory.has(&key), "{key}");
    }
}
