//! Tests the guard's rate limits, backoff and circuit breakers, which handle failures that keep recurring.

use etcdctl_stack::{plan::guard::Reason, value::repair::Repair};

use super::{Guard, MEMORY, guarded, journal, later, proofs};
use crate::{incidents::Incident, simulator::Simulator};

fn open_breakers(world: &Simulator) -> Vec<Repair> {
    journal(world).guard.breakers.into_keys().collect()
}

#[test]
fn losing_a_volume_twice_in_a_day_opens_the_breaker_until_the_guard_is_resumed() {
    let (world, mut guard) = (guarded("", "repairs = [\"lost-volume\"]\nwait = \"20s\""), Guard::default());
    world.wipe(1);
    guard.mends(&world, 3).unwrap();
    let (id, next_day) = (world.id_at(1), world.clone());
    world.wipe(1);
    guard.watches(&world, 5).says(Reason::BreakerOpened, "orders-1 has lost its volume twice within a day");
    later(&world, 48);
    Guard::default().watches(&world, 5);
    assert_eq!((open_breakers(&world), world.id_at(1)), (vec![Repair::LostVolume], id));
    assert!(world.plan().warnings.iter().any(|warning| warning.message.text().contains("guard resume")));
    world.by_hand(|state| state.journal.as_mut().unwrap().guard.close_breakers());
    guard.mends(&world, 3).unwrap();

    later(&next_day, 25);
    next_day.wipe(1);
    Guard::default().mends(&next_day, 3).unwrap();
}

#[test]
fn guard_deletes_no_more_pvcs_per_day_than_max_replacements_allows() {
    let world = guarded("", "repairs = [\"lost-volume\"]\nwait = \"20s\"\nmax_replacements = 2");
    for ordinal in [0, 1] {
        world.wipe(ordinal);
        Guard::default().mends(&world, 3).unwrap();
    }
    let id = world.id_at(2);
    world.wipe(2);
    Guard::default().watches(&world, 5).says(Reason::BreakerOpened, "`guard.max_replacements` allows (2)");
    assert_eq!(world.id_at(2), id);
}

#[test]
fn guard_frees_space_at_most_hourly_and_three_times_a_day() {
    let (world, mut guard) = (guarded("", "repairs = [\"space\"]"), Guard::default());
    Incident::Bloated.befalls(&world);
    for _ in 0..3 {
        guard.mends(&world, 3).unwrap();
        Incident::Bloated.befalls(&world);
        guard.watches(&world, 3);
        assert!(!world.read().alarms.is_empty());
        later(&world, 1);
    }
    guard.says(Reason::RepairBlocked, "at most once an hour");
    assert_eq!((open_breakers(&world), proofs(&world, Repair::Space).len()), (vec![Repair::Space], 3));
}

#[test]
fn guard_stops_resetting_replicas_after_three_repairs_in_an_hour() {
    let (world, mut guard) = (guarded("", "repairs = [\"replicas\"]"), Guard::default());
    for _ in 0..3 {
        world.scale(2);
        guard.mends(&world, 3).unwrap();
    }
    world.scale(2);
    guard.watches(&world, 3).says(Reason::BreakerOpened, "after 3 repairs within an hour");
    assert_eq!(world.read().replicas(), 2);
}

#[test]
fn guard_scales_up_at_most_hourly_but_scales_down_immediately() {
    let (world, mut guard) = (guarded(MEMORY, "sizes = [3, 5]\nrepairs = [\"lost-pod\"]"), Guard::default());
    for size in [5, 3] {
        world.scale(size);
        guard.mends(&world, size).unwrap();
    }
    world.scale(5);
    guard.watches(&world, 3).says(Reason::RepairBlocked, "at most once an hour");
    assert_eq!(world.members(), 3);
    // What waits keeps no other repair waiting.
    let id = world.id_at(1);
    world.lose_pod(1);
    guard.watches(&world, 3);
    assert!(world.voters() == 3 && world.id_at(1) != id && world.runs(1), "{}", guard.story(&world));
    later(&world, 1);
    guard.mends(&world, 5).unwrap();
}

#[test]
fn guard_retries_with_backoff_when_it_fails_to_repair_a_lost_pod() {
    let (world, mut guard) = (guarded(MEMORY, "repairs = [\"lost-pod\"]"), Guard::default());
    world.lose_pod(1);
    world.cut(1);
    guard.watches(&world, 60);
    assert!(
        (3..=6).contains(&guard.ended.len()) && open_breakers(&world).is_empty(),
        "{}",
        guard.story(&world)
    );
    assert!(world.is_sealed());
    world.join();
    guard.mends(&world, 3).unwrap();
    assert!(journal(&world).guard.failures.is_empty());
}

#[test]
fn guard_repairs_do_not_evict_user_runs_from_the_journal() {
    let (world, mut guard) = (guarded(MEMORY, "repairs = [\"lost-pod\"]"), Guard::default());
    for round in 0..33 {
        world.lose_pod(round % 3);
        guard.mends(&world, 3).unwrap();
    }
    let history = journal(&world).history;
    assert_eq!((history.len(), history.iter().filter(|run| run.repairs.is_empty()).count()), (31, 1));
}
