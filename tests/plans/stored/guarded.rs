//! Stacks with a guard: reading the guard's state from stored files, and the warning about its
//! permissions.

use etcdctl_stack::{
    output::plan_file::PlanFile,
    value::repair::Repair,
    world::{
        observed::{Journal, guard::ClusterView},
        recording::Recording,
    },
};
use serde_json::{Value, json};

use crate::harness::{warnings::WarningTexts, worlds::World};

#[test]
fn oldest_file_formats_that_record_guard_state_can_still_be_read() {
    let text = include_str!("../../fixtures/journals/1.3.json");
    let journal: Journal = serde_json::from_str(text).unwrap();
    assert_eq!(json!(journal), serde_json::from_str::<Value>(text).unwrap());
    assert!(journal.guard.size == Some(3) && journal.guard.breakers.contains_key(&Repair::LostVolume));

    let live = Recording::read(include_str!("../../fixtures/recordings/1.4.json")).unwrap().observed().live;
    assert!(!live.journal.found().unwrap().guard.counted.is_empty());
    let saved = PlanFile::read(include_str!("../../fixtures/saved/1.4.json")).unwrap().text();
    assert!(saved.contains("may.lost-volume") && saved.contains("lost its volume twice"));
}

#[test]
fn plan_suggests_rbac_commands_when_the_guard_cannot_read_nodes() {
    let file = "[guard]\nimage = \"tool\"\nrepairs = [\"lost-node\"]\nskip_snapshot = true\n";
    let warns = |mut world: World, view: ClusterView| {
        world.live.guard_view = view;
        world.plan().warning_texts().concat().contains("--serviceaccount=etcd-orders:orders-guard`")
    };
    let (applied, unknown) = (|| World::applied(file), || ClusterView::Unknown("forbidden".into()));
    assert!(warns(applied(), ClusterView::Lacks(vec!["nodes".into()])));
    assert!(!warns(applied(), ClusterView::Granted));
    // What is not known is said once.
    assert!(warns(World::wanting(file), unknown()));
    assert!(!warns(applied(), unknown()));
}
