//! `--recover` is blocked if the recovery could not finish, or could discard more data than necessary.

use etcdctl_stack::{
    plan::{Remedy, Restore, remedy},
    world::observed::PodProblem,
};

use crate::harness::{
    faults::dies,
    worlds::{NOW, World, reasons},
};

/// These members exit with a damaged log, and a recovery is requested.
fn recovering(damaged: [usize; 2]) -> World {
    let mut world = World::bootstrapped();
    for ordinal in damaged {
        dies(&mut world, ordinal, "walpb: crc mismatch");
    }
    world.etcd_state().linearizable = false;
    world.intent.restore = Some(Restore::Survivors);
    world
}

/// No node can reach the volume of a member.
fn strand(world: &mut World, ordinal: usize) {
    dies(world, ordinal, "");
    let (reason, message) = ("Unschedulable".into(), "1 node(s) had volume node affinity conflict".into());
    let pod = &mut world.pods()[ordinal];
    pod.problem = Some(PodProblem { reason, message, log_tail: None, exit_code: None });
    (pod.node, pod.phase) = (None, "Pending".into());
}

#[test]
fn recover_is_blocked_by_an_unmountable_volume_only_if_it_belongs_to_the_first_member() {
    let mut world = recovering([1, 2]);
    strand(&mut world, 0);
    assert_eq!(
        reasons(&world.plan()),
        [("plan::cannot_recover", "the volume of orders-0 cannot be mounted on any node")]
    );
    let mut world = recovering([0, 1]);
    strand(&mut world, 2);
    assert_eq!(reasons(&world.plan()), []);
}

#[test]
fn advice_is_to_save_and_restore_a_snapshot_if_too_few_members_are_recorded() {
    let mut world = recovering([1, 2]);
    world.intent.restore = None;
    world.journal().members.retain(|name, _| name == "orders-0");
    let remedy = remedy(&world.desired, &world.observed(), &world.plan(), NOW);
    let Some(Remedy::ByHand { what }) = &remedy else { panic!("{remedy:?}") };
    assert!(what.text().contains("--member orders-0 -- etcdctl snapshot save"), "{what:?}");
    assert!(what.text().contains("--restore SNAPSHOT"), "{what:?}");
}

#[test]
fn recover_is_blocked_if_the_journal_records_fewer_members_than_a_quorum() {
    let mut world = recovering([0, 1]);
    world.journal().members.retain(|name, _| name == "orders-0");
    let reason = "the journal does not record enough members to form a quorum";
    assert_eq!(reasons(&world.plan()), [("plan::cannot_recover", reason)]);
}
