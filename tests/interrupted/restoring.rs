//! Tests restoring snapshots, undoing restores and recovering from quorum loss, with a fault injected at
//! each call. No member may start on a partly restored snapshot, or while a member of the previous cluster
//! is running.
//!
//! Also covers hibernation, maintenance and the replacement of lost CAs.

use etcdctl_stack::{
    plan::{Intent, PlanInputs, Restore, plan},
    value::certificate::Side,
    world::observed::{Fetched, Lookup},
};

use crate::{
    drive::{Goal, bootstrapped, stack, survives_faults},
    ending::{destroy, ended},
    incidents::{Incident, Part},
    problems::Damage,
    simulator::{Fault, Simulator},
};

pub fn restoring(restore: Restore, members: usize) -> Goal {
    let intent = Intent { restore: Some(restore), ..Intent::default() };
    Goal { members, intent, downtime: true, rollback: true, ..Goal::default() }
}

pub fn snapshot() -> Restore {
    Restore::Snapshot { path: "kept.db".into(), sha256: "5a".into(), bytes: 9, contents: Default::default() }
}

/// Saves what the members have now.
pub fn save(world: &Simulator) -> usize {
    let keys = world.read().acknowledged.clone();
    let saved = keys.len();
    world.state.borrow_mut().data_dirs.kept = keys;
    saved
}

fn all(name: &str, world: &Simulator, goal: &Goal) -> Simulator {
    survives_faults(name, world, goal, 2);
    let done = world.clone();
    goal.reached_from(&done).expect("without faults");
    done
}

#[test]
fn restore_into_a_running_cluster_can_be_undone_and_redone() {
    let world = bootstrapped(3);
    (0..5).for_each(|_| world.write_a_key());
    let saved = save(&world);
    (0..5).for_each(|_| world.write_a_key());
    let before = world.read().acknowledged.clone();
    let restored = all("restore into 3", &world, &restoring(snapshot(), 3));
    let now = restored.read().acknowledged.clone();
    assert_eq!(now[..saved], before[..saved]);
    assert!(before[saved..].iter().all(|key| !now.contains(key)), "{now:?}");

    let returned = all("undo a restore", &restored, &restoring(Restore::Previous, 3));
    let now = returned.read().acknowledged.clone();
    assert_eq!(now[..before.len()], before);
    // What was written after the restore is set aside too.
    all("undo that", &returned, &restoring(Restore::Previous, 3));
}

#[test]
fn snapshot_to_restore_is_uploaded_once_and_by_default_before_the_members_stop() {
    for stop_first in [false, true] {
        let (world, mut goal) = (bootstrapped(3), restoring(snapshot(), 3));
        goal.intent.stop_first = stop_first;
        save(&world);
        goal.reached_from(&world).expect("without faults");
        let data_dirs = world.read().data_dirs.clone();
        assert_eq!((data_dirs.sent, data_dirs.was_sent_early), (1, !stop_first));
    }
}

/// Its data is in a directory that later restores had left.
#[test]
fn member_removed_after_several_restores_can_rejoin() {
    let mut world = bootstrapped(3);
    save(&world);
    for restore in [snapshot(), snapshot(), Restore::Previous] {
        restoring(restore, 3).reached_from(&world).expect("without faults");
    }
    for members in [2, 3] {
        world.desired = stack(members, "");
        let goal = Goal { members, data_loss: true, ..Goal::default() };
        all(&format!("{members} after a restore"), &world, &goal);
        goal.reached_from(&world).expect("without faults");
    }
}

#[test]
fn restore_into_a_destroyed_stack_can_be_undone() {
    let world = bootstrapped(3);
    (0..5).for_each(|_| world.write_a_key());
    save(&world);
    (0..5).for_each(|_| world.write_a_key());
    let before = world.read().acknowledged.clone();
    ended(&world, &destroy(&[])).expect("without faults");
    world.state.borrow_mut().rules.ends = false;
    let restored = all("restore what was destroyed", &world, &restoring(snapshot(), 3));
    let returned = all("return to what was destroyed", &restored, &restoring(Restore::Previous, 3));
    assert_eq!(returned.read().acknowledged[..before.len()], before);
}

#[test]
fn recovery_from_one_survivor_of_three_keeps_all_writes() {
    for left in [0, 2] {
        let world = bootstrapped(3);
        (0..5).for_each(|_| world.write_a_key());
        world.let_time_pass(2);
        let before = world.read().acknowledged.clone();
        (0..3).filter(|ordinal| *ordinal != left).for_each(|ordinal| world.lose_pvc(ordinal));
        world.let_time_pass(20);
        let name = format!("recover from {left}");
        let recovered = all(&name, &world, &Goal { downtime: true, ..restoring(Restore::Survivors, 3) });
        assert_eq!(recovered.read().acknowledged[..before.len()], before);
    }
}

#[test]
fn recovery_uses_the_newest_database_when_every_wal_is_damaged() {
    let world = bootstrapped(3);
    for ordinal in 0..3 {
        (0..2).for_each(|_| world.write_a_key());
        Incident::Damaged(ordinal, Damage::Log).befalls(&world);
    }
    let before = world.read().acknowledged.clone();
    world.let_time_pass(20);
    let recovered = all("recover from volumes", &world, &restoring(Restore::Survivors, 3));
    assert_eq!(recovered.read().acknowledged[..before.len()], before);
}

#[test]
fn hung_members_are_recovered_onto_existing_or_larger_volumes() {
    let mut world = bootstrapped(3);
    (0..3).for_each(|_| world.write_a_key());
    let before = world.read().acknowledged.clone();
    [0, 1].into_iter().for_each(|ordinal| Incident::Hung(ordinal).befalls(&world));
    let goal = restoring(Restore::Survivors, 3);
    world.let_time_pass(100);
    assert!(!world.plan_with(&goal.intent).is_applicable(), "they may still come back");
    world.let_time_pass(30);
    let recovered = all("recover members that hang", &world, &goal);
    assert_eq!(recovered.read().acknowledged[..before.len()], before);

    // If they come back after the plan, they keep running.
    let (revived, plan) = (world.clone(), world.plan_with(&goal.intent));
    revived.by_hand(|state| state.problems.hung.clear());
    revived.let_time_pass(10);
    let pods = revived.pods();
    revived.run(&plan);
    assert_eq!((revived.pods(), revived.leader().is_some()), (pods, true));

    world.state.borrow_mut().problems.are_full = true;
    world.desired = stack(3, "[storage]\nsize = \"16Gi\"\n");
    assert_eq!(world.plan_with(&goal.intent).blocked, []);
    let recovered = all("recover onto larger volumes", &world, &Goal { data_loss: true, ..goal });
    assert_eq!(recovered.read().acknowledged[..before.len()], before);
    assert!(recovered.read().pvcs.values().all(|pvc| pvc.capacity.to_string() == "16Gi"));
}

#[test]
fn recovery_onto_larger_volumes_resumes_even_if_the_volumes_now_look_expandable() {
    const LARGER: &str = "[storage]\nsize = '16Gi'\n";
    let mut world = bootstrapped(3);
    [0, 1].into_iter().for_each(|ordinal| Incident::Hung(ordinal).befalls(&world));
    world.let_time_pass(130);
    world.state.borrow_mut().problems.are_full = true;
    world.desired = stack(3, LARGER);
    world.begin();
    let intent = restoring(Restore::Survivors, 3).intent;
    let approved = world.plan_with(&intent);
    let whole = world.clone();
    whole.run(&approved);
    let stop = whole.history().iter().position(|call| call.starts_with("apply StatefulSet"));
    world.fault(stop.expect("the members are stopped"), Fault::CrashAfter);
    world.run(&approved);

    let is_applicable_after = |settings: &str| {
        let mut observed = world.observed(&Intent::default());
        let Lookup::Found(journal) = &mut observed.live.journal else { panic!("there is no journal") };
        journal.run.as_mut().expect("a run").stack =
            format!("[stack]\nname = 'orders'\nnamespace = 'ns'\n{settings}");
        // Without a list of StorageClasses, nothing shows that the volumes cannot grow.
        observed.live.storage_classes = Fetched::Failed("forbidden".into());
        plan(PlanInputs::new(&world.desired, &observed, &Intent::default(), world.read().now)).is_applicable()
    };
    assert!(is_applicable_after(LARGER));
    assert!(!is_applicable_after(""), "a size that was raised later must not delete the PVCs");
}

#[test]
fn lost_cas_are_replaced_and_all_members_restart_together() {
    let world = bootstrapped(3);
    Incident::Deleted(Side::BOTH.map(Part::Ca).into()).befalls(&world);
    let intent = Intent { allow_new_certificates: true, ..Intent::default() };
    all("new certificates", &world, &Goal { members: 3, intent, downtime: true, ..Goal::default() });
}

#[test]
fn a_cluster_hibernates_and_wakes_with_all_keys() {
    let mut world = bootstrapped(3);
    (0..5).for_each(|_| world.write_a_key());
    let before = world.read().acknowledged.clone();
    world.desired = stack(3, "hibernate = true\n");
    let asleep = Goal { members: 3, downtime: true, rollback: true, replicas: Some(0), ..Goal::default() };
    let mut world = all("hibernate", &world, &asleep);
    world.desired = stack(3, "");
    let awake = all("wake", &world, &Goal { members: 3, downtime: true, ..Goal::default() });
    assert_eq!(awake.read().acknowledged[..before.len()], before);

    // One volume is lost meanwhile.
    world.lose_pvc(1);
    let awake = all(
        "wake with two volumes of three",
        &world,
        &Goal { members: 3, downtime: true, ..Goal::default() },
    );
    assert_eq!(awake.read().acknowledged[..before.len()], before);
    let replace = Intent { replace: ["orders-1".to_owned()].into(), ..Intent::default() };
    let goal = Goal { members: 3, intent: replace, data_loss: true, ..Goal::default() };
    goal.reached_from(&awake).expect("a copy of the others' data");
}

#[test]
fn interrupted_database_maintenance_completes() {
    let intent = Intent { maintain: true, ..Intent::default() };
    all("maintain", &bootstrapped(3), &Goal { members: 3, intent, ..Goal::default() });
}

#[test]
fn new_cluster_is_bootstrapped_from_a_snapshot() {
    let world = Simulator::new(stack(3, ""));
    world.state.borrow_mut().data_dirs.kept = vec![1, 2, 3];
    let restored = all("found 3 from a snapshot", &world, &restoring(snapshot(), 3));
    assert_eq!(restored.read().acknowledged[..3], [1, 2, 3]);
}

#[test]
fn restore_without_a_quorum_completes_at_the_same_or_a_larger_size() {
    let mut world = bootstrapped(3);
    save(&world);
    (1..3).for_each(|ordinal| world.lose_pvc(ordinal));
    all("restore after two volumes were lost", &world, &restoring(snapshot(), 3));
    world.desired = stack(5, "");
    all("restore 3 as 5", &world, &restoring(snapshot(), 5));
}
