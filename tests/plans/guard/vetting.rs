//! The checks that the guard makes on a repair plan before applying it. They are stricter than the
//! checks for a user.

use etcdctl_stack::{
    value::repair::Repair,
    world::observed::{Fetched, ResolvedIntent},
};

use super::members::{in_pods, on_another_pvc};
use crate::harness::{records::run, worlds::Change};

#[test]
fn guard_removes_no_member_if_nodes_or_volumes_cannot_be_read() {
    let cases: [Change; 2] = [&|world| world.live.nodes = Fetched::Failed("forbidden".into()), &|world| {
        world.live.volumes = Fetched::Failed("forbidden".into())
    }];
    for change in cases {
        let mut guard = on_another_pvc();
        change(&mut guard.world);
        guard.is_blocked("the guard cannot check whether a node has room for a new member");
    }
}

#[test]
fn guard_repair_is_blocked_if_the_bootstrap_config_map_was_deleted() {
    let mut guard = on_another_pvc();
    let key = guard.world.desired.names.bootstrap();
    guard.world.delete(&key);
    guard.is_blocked("was deleted or replaced since the last apply");
}

#[test]
fn guard_does_not_remove_a_responding_member_when_it_resumes_a_repair() {
    let mut guard = in_pods();
    let repairs = [(Repair::LostPod, "a proof".into())].into();
    guard.world.journal().run = Some(run(ResolvedIntent { repairs, ..ResolvedIntent::default() }, None));
    // To the planner, another pod than the recorded one has no data.
    guard.world.journal().members.get_mut("orders-1").unwrap().pvc_uid = "an earlier pod".into();
    guard.is_blocked("this step needs manual approval: remove orders-1");
}
