//! Tests scaling the StatefulSet during a guard run. The run must yield instead of overwriting the new
//! replica count.

use etcdctl_stack::{engine::guard::Ended, plan::guard::Reason};
use jiff::SignedDuration;

use super::{Guard, MEMORY, at_every_moment, guarded, later};
use crate::simulator::Simulator;

/// A stack with volumes, and one in memory.
const STACKS: [(&str, &str); 2] =
    [("", "sizes = [3, 5]"), (MEMORY, "sizes = [3, 5]\nrepairs = [\"lost-pod\"]")];

/// At whatever moment `scale` sets these replicas, the run leaves them alone and ends soon, without a
/// failure. The cluster then gets one of these sizes.
fn gives_way(world: &Simulator, scale: fn(&Simulator), replicas: usize, sizes: &[usize]) -> Vec<Simulator> {
    let began = world.read().now;
    let one = |(world, mut guard): (Simulator, Guard)| {
        let is_late = world.read().now.duration_since(began) > SignedDuration::from_mins(3);
        if is_late || world.read().replicas() != replicas || !world.is_sealed() {
            return Err(format!("it has not given way; {}", guard.story(&world)));
        }
        let size = usize::from(guard.decides(&world).0.stack.members);
        guard.mends(&world, if sizes.contains(&size) { size } else { sizes[0] })?;
        let has_failed = guard.ended.iter().any(|ended| matches!(ended, Some(Ended::Failed(_))));
        if has_failed || !world.lost_keys().is_empty() { Err(guard.story(&world)) } else { Ok(world) }
    };
    let all = at_every_moment(world, scale).into_iter().map(one).enumerate();
    all.map(|(moment, one)| one.unwrap_or_else(|why| panic!("{replicas} at moment {moment}: {why}")))
        .collect()
}

#[test]
fn guard_stops_scaling_up_when_someone_scales_down() {
    for (sections, lines) in STACKS {
        let world = guarded(sections, lines);
        world.scale(5);
        for shrunk in gives_way(&world, |world| world.scale(3), 3, &[3]) {
            later(&shrunk, 2);
            shrunk.scale(5);
            Guard::default().mends(&shrunk, 5).unwrap();
        }
    }
}

#[test]
fn guard_resumes_scaling_up_after_someone_scales_to_an_unlisted_size() {
    for (sections, lines) in STACKS {
        let world = guarded(sections, lines);
        world.scale(5);
        gives_way(&world, |world| world.scale(4), 4, &[5]);
    }
}

#[test]
fn guard_stops_scaling_down_when_someone_scales_up() {
    for (sections, lines) in STACKS {
        let world = guarded(sections, lines);
        world.scale(5);
        Guard::default().mends(&world, 5).unwrap();
        later(&world, 2);
        world.scale(3);
        gives_way(&world, |world| world.scale(5), 5, &[5]);
        gives_way(&world, |world| world.scale(4), 4, &[3, 5]);
    }
}

#[test]
fn guard_interrupts_a_repair_when_someone_scales_the_stateful_set() {
    let [volumes, memory] = STACKS.map(|(sections, lines)| guarded(sections, lines));
    volumes.scale(2);
    gives_way(&volumes, |world| world.scale(5), 5, &[5]);
    memory.lose_pod(2);
    gives_way(&memory, |world| world.scale(2), 2, &[3]);
}

#[test]
fn breaker_opens_when_manual_scaling_interrupts_three_repairs() {
    let (world, mut guard) = (guarded("", "repairs = [\"replicas\"]"), Guard::default());
    world.scale(1);
    world.let_time_pass(5);
    for _ in 0..40 {
        guard.meanwhile = Some((1, |world| world.scale(1)));
        guard.round(&world);
    }
    guard.says(Reason::BreakerOpened, "after 3 repairs within an hour");
    let disturbed = guard.ended.iter().filter(|ended| matches!(ended, Some(Ended::Disturbed(_))));
    assert_eq!(disturbed.count(), 3, "{}", guard.story(&world));
}
