//! Tests which data directory a plan gives the members. Only a new cluster gets one that is named after its stack.

use etcdctl_stack::{
    plan::Action,
    world::observed::{DryRun, Lookup, Members},
};

use crate::harness::worlds::{World, stack};

const NAMED: &str = "data.etcd-orders.orders";

/// The values of `data-folder` that the plan writes, without repetitions in a row.
#[track_caller]
fn written(world: &World) -> Vec<String> {
    let plan = world.plan();
    assert!(plan.is_applicable() && !plan.needs().rollback, "{:?}", plan.blocked);
    let data_dir = |action: &Action| match action {
        Action::Apply { object, .. } => object.body["data"]["data-folder"].as_str().map(str::to_owned),
        _ => None,
    };
    let mut all: Vec<String> =
        plan.steps.iter().flat_map(|step| &step.actions).filter_map(data_dir).collect();
    all.dedup();
    all
}

fn new_stack(lines: &str) -> World {
    let mut world = World::with_namespace();
    world.desired = stack(lines);
    world
}

#[test]
fn new_cluster_gets_a_named_directory_by_its_checked_path_while_a_window_is_open() {
    let checked = &format!("data/member/snap/db/../../../../{NAMED}");
    assert_eq!(written(&new_stack("")), [checked, NAMED, checked, NAMED, checked, NAMED]);
}

#[test]
fn new_cluster_with_a_data_folder_or_without_volumes_gets_no_named_directory() {
    for lines in ["[cluster]\ndata_folder = 'ours'\n", "[storage]\nkind = 'memory'\n"] {
        assert_eq!(written(&new_stack(lines)), ["data"], "{lines}");
    }
}

#[test]
fn stack_that_is_recreated_on_its_pvcs_keeps_its_directory_with_or_without_a_journal() {
    for data_dir in [None, Some(NAMED), Some("data.other-namespace.orders")] {
        for has_journal in [true, false] {
            let mut world = World::bootstrapped();
            world.journal().data_dir = data_dir.map(str::to_owned);
            world.pvcs().iter_mut().for_each(|pvc| pvc.data_dir = data_dir.map(str::to_owned));
            world.delete(&world.desired.names.stateful_set());
            world.delete(&world.desired.names.bootstrap());
            world.live.pods = Lookup::Found(Vec::new());
            world.members = Members::NotRunning;
            if !has_journal {
                world.live.journal = Lookup::Absent;
            }
            assert_eq!(written(&world), [data_dir.unwrap_or("data")], "journal: {has_journal}");
        }
    }
}

#[test]
fn named_directory_is_predicted_if_no_dry_run_is_possible() {
    let mut world = new_stack("");
    let bootstrap = world.desired.names.bootstrap();
    world.dry_runs.insert(bootstrap.clone(), DryRun::NamespaceMissing);
    let plan = world.plan();
    let change = plan.changes.iter().find(|change| change.key == bootstrap).expect("it is created");
    assert_eq!(change.after["data"]["data-folder"], NAMED);
}
