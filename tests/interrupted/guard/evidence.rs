//! Tests the evidence that the guard needs before it deletes a PVC. An etcd process that started after the
//! waiting period must have failed on the volume, and that failure must be recent.

use etcdctl_stack::{
    plan::guard::Reason,
    value::repair::Repair,
    world::observed::{Fetched, guard::Pause},
};
use jiff::SignedDuration;

use super::{Guard, guarded, proofs};
use crate::simulator::{Data, Simulator};

/// A stack in which the volume of orders-1 looks empty, and what was on it.
fn unmounted() -> (Simulator, Option<Data>) {
    let world = guarded("", "repairs = [\"lost-volume\"]");
    let data = world.read().pvcs[&1].data.clone();
    world.wipe(1);
    (world, data)
}

#[track_caller]
fn keeps_its_pvc(world: &Simulator, guard: &mut Guard, data: Option<Data>) {
    let pvc = world.read().pvcs[&1].uid.clone();
    world.by_hand(|state| state.pvcs.get_mut(&1).expect("a claim").data = data);
    // It is behind, but has forgotten nothing that it has acknowledged.
    world.by_hand(|state| state.leader.as_mut().expect("a leader").matched.clear());
    guard.mends(world, 3).expect("three members");
    assert_eq!(world.read().pvcs[&1].uid, pvc, "{}", guard.story(world));
}

fn has_retried(world: &Simulator) -> bool {
    proofs(world, Repair::LostVolume).iter().any(|proof| proof.ends_with("whether the volume still fails"))
}

#[test]
fn guard_keeps_a_pvc_whose_data_reappears_during_the_waiting_period() {
    let ((world, data), mut guard) = (unmounted(), Guard::default());
    for minutes in 1..=5 {
        guard.watches(&world, 1);
        assert!(!has_retried(&world), "after {minutes} minutes");
        keeps_its_pvc(&world.clone(), &mut guard.clone(), data.clone());
    }
}

#[test]
fn guard_deletes_no_pvc_on_evidence_that_went_stale_during_a_pause() {
    let ((world, data), mut guard) = (unmounted(), Guard::default());
    assert!((0..60).any(|_| !guard.round(&world) && has_retried(&world)), "{}", guard.story(&world));
    let until = world.read().now + SignedDuration::from_mins(8);
    guard.pause = Some(Pause { until, by: "ada".into() });
    guard.watches(&world, 7);
    keeps_its_pvc(&world, &mut guard, data);
}

#[test]
fn guard_recreates_a_pod_only_once_while_its_replacement_is_blocked() {
    let (world, _) = unmounted();
    let mut guard = Guard {
        blind: Some(|seen| seen.live.nodes = Fetched::Failed("forbidden".into())),
        ..Guard::default()
    };
    guard.watches(&world, 30).says(Reason::RepairBlocked, "forbidden");
    assert_eq!(guard.ended.len(), 1, "{}", guard.story(&world));
}
