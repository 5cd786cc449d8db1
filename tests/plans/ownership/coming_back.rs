//! Adopting a stack again after `release`, and protecting it from `destroy` until then.
//!
//! These plans are not compared with a recording, because the test harness records this tool as the manager of every
//! field.

use etcdctl_stack::{
    desired::{CLUSTER_ID, MANAGED_BY, STACK_LABEL},
    plan::{Plan, Verb},
    value::object::{Kind, ObjectKey},
    world::observed::{Lookup, journal::Account},
};
use serde_json::json;

use crate::{
    data::ending::{DELETES_DATA, destroyed, stop},
    harness::{
        edits::sets,
        records::run,
        warnings::warns_of,
        worlds::{Change, World, codes, reasons},
    },
    trust::access::{ORDERS, after, changes, there},
};

/// Changes the objects and the journal as `release` does.
fn released(mut world: World) -> World {
    for key in stack_keys(&world) {
        let labels = world.body(&key)["metadata"]["labels"].as_object_mut().expect("labels");
        labels.retain(|name, _| name != STACK_LABEL && name != MANAGED_BY);
    }
    world.live.journal = Lookup::Absent;
    world
}

fn stack_keys(world: &World) -> Vec<ObjectKey> {
    let keys = world.desired.objects().into_iter().map(|object| object.key.clone());
    keys.filter(|key| key.kind != Kind::Namespace).collect()
}

fn coming_back(world: World) -> World {
    let mut world = released(world);
    world.intent.adopt = ["StatefulSet/orders".parse().expect("an object")].into();
    world
}

fn adopted(plan: &Plan) -> Vec<ObjectKey> {
    let changes = plan.changes.iter().filter(|change| change.verb == Verb::Adopt);
    changes.map(|change| change.key.clone()).collect()
}

#[test]
fn released_stack_is_blocked_for_one_reason() {
    let reason = "`StatefulSet/etcd-orders/orders` has been released, so this stack no longer manages it";
    assert_eq!(reasons(&released(World::bootstrapped()).plan()), [("plan::foreign_object", reason)]);
}

#[test]
fn destroy_of_a_released_stack_is_blocked_for_one_reason_and_lists_no_deletions() {
    let mut world = destroyed(released(World::wanting(DELETES_DATA)), &[]);
    let plan = world.unchecked_plan();
    let reason = "`StatefulSet/etcd-orders/orders` cannot be deleted, because it has been released, so this stack \
                  no longer manages it";
    assert_eq!(reasons(&plan), [("plan::foreign_object", reason)]);
    assert!(plan.steps.is_empty() && plan.changes.is_empty());

    world.stateful_set()["metadata"]["labels"][MANAGED_BY] = json!("Helm");
    assert_eq!(codes(&world.unchecked_plan()), ["plan::foreign_object"]);
}

#[test]
fn destroy_of_a_released_stack_stays_blocked_after_its_stateful_set_is_deleted() {
    let changes_by_new_owner: [Change<'_>; 3] = [&World::delete_stateful_set, &stop, &|world| {
        stop(world);
        stack_keys(world).iter().for_each(|key| world.delete(key));
    }];
    let requests: [(&str, &[&str]); 3] =
        [("", &[]), (DELETES_DATA, &[]), ("", &["PersistentVolumeClaim/data-orders-0"])];
    for change in changes_by_new_owner {
        for (settings, delete) in requests {
            let mut world = destroyed(released(World::wanting(settings)), delete);
            world.intent.skip_snapshot = true;
            change(&mut world);
            let plan = world.unchecked_plan();
            assert_eq!(codes(&plan), ["plan::foreign_object"]);
            assert!(plan.blocked[0].reason.text().contains("may have been released"), "{:?}", plan.blocked);
            assert!(plan.steps.is_empty());
        }
    }
}

#[test]
fn kept_pvcs_can_be_destroyed_if_the_journal_or_the_ca_secrets_are_left() {
    for has_journal in [true, false] {
        let mut world = destroyed(World::wanting(DELETES_DATA), &[]);
        world.intent.skip_snapshot = true;
        stop(&mut world);
        let cas = [world.desired.names.client_ca(), world.desired.names.peer_ca()];
        for key in stack_keys(&world).iter().filter(|key| has_journal || !cas.contains(key)) {
            world.delete(key);
        }
        if !has_journal {
            world.live.journal = Lookup::Absent;
        }
        let plan = world.unchecked_plan();
        assert_eq!(reasons(&plan), []);
        assert_eq!(plan.needs().data_loss.len(), 3);
    }
}

#[test]
fn adopting_the_stateful_set_adopts_every_released_object() {
    let world = coming_back(World::applied("[[tls.users]]\nname = 'app'\n"));
    let plan = world.unchecked_plan();
    assert_eq!(reasons(&plan), []);
    assert_eq!(adopted(&plan), stack_keys(&world));
    assert_eq!((plan.needs(), plan.restarts().len()), (Default::default(), 0));
}

#[test]
fn object_that_someone_has_taken_over_needs_its_own_flag() {
    let key = World::bootstrapped().desired.names.budget();
    let takeovers: [Change<'_>; 4] = [
        &|world| world.body(&key)["metadata"]["labels"][MANAGED_BY] = json!("Helm"),
        &|world| world.body(&key)["metadata"]["labels"] = json!({}),
        &|world| world.body(&key)["metadata"]["annotations"]["meta.helm.sh/release-name"] = json!("other"),
        &|world| sets(world, &key, "kubectl-create", json!({ "f:spec": { "f:minAvailable": {} } })),
    ];
    for take_over in takeovers {
        let mut world = coming_back(World::bootstrapped());
        take_over(&mut world);
        let plan = world.unchecked_plan();
        assert_eq!(codes(&plan), ["plan::foreign_object"]);
        assert!(!adopted(&plan).contains(&key));
    }
}

#[test]
fn stateful_set_of_another_cluster_adopts_nothing() {
    let mut world = coming_back(World::bootstrapped());
    world.stateful_set()["metadata"]["annotations"][CLUSTER_ID] = json!("bad");
    let plan = world.unchecked_plan();
    assert_eq!((plan.is_applicable(), adopted(&plan)), (false, vec![]));
}

#[test]
fn listed_users_are_managed_again_and_the_others_are_kept() {
    let mut world = coming_back(after(ORDERS));
    there(&mut world).users.insert("extra".into(), Default::default());
    let plan = world.unchecked_plan();
    assert_eq!(reasons(&plan), []);
    let stored = plan.adopted_accounts.clone().unwrap();
    assert!(stored.enabled && stored.roles.contains("orders"));
    assert_eq!(Vec::from_iter(stored.users.keys()), ["app", "root"]);
    assert!(plan.kept_accounts.as_ref().unwrap().contains(&Account::User("extra".into())));
    // Only the user whose password is unknown is recreated.
    assert!(changes(&plan).iter().all(|change| change.contains("legacy")), "{:?}", changes(&plan));
    warns_of(&plan, "the stack manages these again: role orders, user app, user legacy.");
}

#[test]
fn adoption_keeps_the_record_of_users_if_the_journal_survived() {
    let mut journal = after(ORDERS).journal().clone();
    journal.run = Some(run(Default::default(), None));
    let mut world = coming_back(after(ORDERS));
    world.live.journal = Lookup::Found(journal);
    assert_eq!(world.unchecked_plan().adopted_accounts, None);
}
