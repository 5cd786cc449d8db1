//! Plans for an existing stack after an object was deleted, the bootstrap ConfigMap was left unsealed,
//! or `cluster.token` was changed.

use etcdctl_stack::{
    desired::{Window, window},
    plan::{Action, Placeholder},
};

use crate::harness::{
    warnings::WarningTexts,
    worlds::{World, reasons, titles},
};

#[test]
fn changing_the_cluster_token_after_bootstrap_only_warns() {
    let plan = World::wanting("[cluster]\ntoken = \"late\"\n").plan();
    assert!(plan.is_empty());
    assert_eq!(
        plan.warning_texts(),
        [
            "`cluster.token` differs from the token that the cluster was bootstrapped with; changing it now has \
          no effect"
        ]
    );
    let plan = World::wanting("[cluster]\ntoken = \"token\"\n").plan();
    assert_eq!(plan.warning_texts(), Vec::<String>::new());
}

#[test]
fn deleted_service_or_pdb_or_bootstrap_config_map_is_created_again() {
    let names = World::bootstrapped().desired.names;
    for (key, title) in [
        (names.client_service(), "create Service/etcd-orders/orders"),
        (names.peer_service(), "apply Service/etcd-orders/orders-peer"),
        (names.budget(), "apply PodDisruptionBudget/etcd-orders/orders"),
        (names.bootstrap(), "seal the cluster: members without data can no longer start"),
    ] {
        let mut world = World::bootstrapped();
        world.delete(&key);
        let plan = world.plan();
        assert_eq!((titles(&plan), reasons(&plan)), (vec![title], vec![]));
        assert_eq!(plan.changes.iter().map(|change| &change.key).collect::<Vec<_>>(), [&key]);
    }
}

#[test]
fn deleted_bootstrap_config_map_is_created_with_a_new_token() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.bootstrap();
    world.delete(&key);
    let plan = world.plan();
    let [Action::Apply { object, placeholders, .. }] = plan.steps[0].actions.as_slice() else {
        panic!("{:?}", plan.steps)
    };
    assert_eq!((&object.key, placeholders.as_slice()), (&key, &[Placeholder::NewToken][..]));
}

#[test]
fn bootstrap_config_map_left_open_to_a_joining_member_is_closed_by_the_next_plan() {
    let mut world = World::bootstrapped();
    let open = Window::Joining { ordinal: 2, members: vec![0, 1, 2] };
    let object = window(&world.desired.stack, &world.desired.names, &open);
    world.body(&object.key)["data"]["initial-cluster"] = object.body["data"]["initial-cluster"].clone();
    let plan = world.plan();
    assert_eq!(titles(&plan), ["seal the cluster: members without data can no longer start"]);
    assert!(plan.is_applicable());
}
