//! Pruning objects that were removed from the stack file: which are deleted, which deletions need
//! an allowance, and which objects are kept.

use etcdctl_stack::{
    desired::STACK_LABEL,
    plan::{Action, Cost, Plan, Precondition, Verb},
    value::object::{Kind, Object, ObjectKey},
    world::observed::Lookup,
};
use serde_json::{Value, json};

use crate::harness::{
    leaked::LeakedText as _,
    worlds::{World, good, titles, uid},
};

const WITH_USER: &str = "[[tls.users]]\nname = \"app\"\nsecret = \"orders-user-app\"\n";

/// A world in which an earlier stack file had a user.
pub fn with_former_user() -> (World, ObjectKey) {
    let mut world = World::wanting(WITH_USER);
    let secret = world.desired.secrets.last().expect("the user's").clone();
    let key = secret.object.key.clone();
    world.journal().inventory.record(&key, &uid(&key));
    world.live.secrets.insert(key.clone(), good(&secret));
    world.store(secret.object);
    assert!(world.plan().is_empty(), "the user is still in the file");
    world.desired = World::bootstrapped().desired;
    (world, key)
}

fn left_alone(plan: &Plan) -> Vec<&str> {
    assert!(plan.is_empty(), "{:?}", titles(plan));
    plan.warnings.iter().map(|warning| warning.message.leaked_text()).collect()
}

#[test]
fn pruning_the_secret_of_a_removed_user_needs_a_delete_allowance() {
    let (world, key) = with_former_user();
    let plan = world.plan();
    assert!(plan.is_applicable() && plan.complete);
    let title = "delete Secret/etcd-orders/orders-user-app: it is no longer in the stack file";
    assert_eq!(titles(&plan), [title]);
    let step = &plan.steps[0];
    assert_eq!(step.actions, [Action::Delete { key: key.clone(), uid: uid(&key) }]);
    assert_eq!(step.before, [Precondition::SetByNobodyElse { key: key.clone() }]);
    assert_eq!(step.costs, [Cost::Deletion { object: "Secret/orders-user-app".parse().unwrap() }]);
    assert_eq!(plan.needs().delete, [(&key).into()].into());
    let change = &plan.changes[0];
    assert_eq!((&change.key, change.verb, &change.after), (&key, Verb::Delete, &Value::Null));
    assert!(plan.inventory.has(&key), "it is there until it is deleted");
}

#[test]
fn disabled_pdb_is_deleted_last_and_needs_no_allowance() {
    let mut world = World::of(5, "[cluster]\nmembers = 3\n[disruption]\nbudget = \"off\"\n");
    let budget: Object = World::bootstrapped().desired.budget.expect("the default");
    let key = budget.key.clone();
    world.store(budget);
    world.journal().inventory.record(&key, &uid(&key));
    let plan = world.plan();
    let last = "delete PodDisruptionBudget/etcd-orders/orders: it is no longer in the stack file";
    assert_eq!(titles(&plan).last(), Some(&last));
    assert!(titles(&plan).len() > 1 && plan.needs().delete.is_empty());
}

#[test]
fn object_with_uncertain_ownership_gets_a_warning_instead_of_being_pruned() {
    let is = |change: &dyn Fn(&mut World, &ObjectKey), why: &str| {
        let (mut world, key) = with_former_user();
        change(&mut world, &key);
        let said = format!("`{key}` is no longer in the stack file, but is left alone because {why}");
        assert_eq!(left_alone(&world.plan()), [said]);
    };
    is(
        &|world, key| world.body(key)["metadata"]["labels"][STACK_LABEL] = json!("payments"),
        "it belongs to stack `payments`",
    );
    is(&|world, key| world.body(key)["metadata"]["uid"] = json!("another"), "someone recreated it");
    is(
        &|world, key| {
            world.journal().inventory.forget(key);
            world.journal().inventory.announce(key);
        },
        "it was created by an interrupted apply, and its UID was never recorded in the journal",
    );
    let owner = json!([{ "kind": "Deployment", "name": "app", "uid": "u" }]);
    is(
        &|world, key| world.body(key)["metadata"]["ownerReferences"] = owner.clone(),
        "it belongs to Deployment/app",
    );
    let fields = json!({ "f:data": { "f:extra": {} } });
    let others = json!([
        { "manager": "etcdctl-stack", "operation": "Apply", "fieldsV1": fields },
        { "manager": "etcdctl-stack", "operation": "Update", "fieldsV1": fields },
        { "manager": "controller", "operation": "Update", "subresource": "status", "fieldsV1": fields },
        { "manager": "reloader", "operation": "Update", "fieldsV1": fields },
    ]);
    is(
        &|world, key| world.body(key)["metadata"]["managedFields"] = others.clone(),
        "reloader set fields in it",
    );
}

#[test]
fn inventory_drops_deleted_or_recreated_objects_but_keeps_unreadable_ones() {
    let (mut world, key) = with_former_user();
    world.delete(&key);
    let plan = world.plan();
    assert_eq!((left_alone(&plan), plan.inventory.has(&key)), (vec![], false));
    let (mut world, key) = with_former_user();
    world.body(&key)["metadata"]["uid"] = json!("another");
    assert!(!world.plan().inventory.has(&key), "what was made is gone");
    let (mut world, key) = with_former_user();
    world.live.objects.insert(key.clone(), Lookup::Failed("busy".into()));
    assert_eq!(world.plan().inventory.uid(&key), Some(uid(&key).as_str()), "nobody knows");
}

#[test]
fn plan_digest_covers_the_uid_of_a_secret_to_prune() {
    let (mut world, key) = with_former_user();
    let first = world.plan().into_draft().digest;
    world.body(&key)["metadata"]["uid"] = json!("another");
    world.journal().inventory.record(&key, "another");
    let plan = world.plan();
    assert!(plan.digest != first && plan.changes[0].key.kind == Kind::Secret);
}
