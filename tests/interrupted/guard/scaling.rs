//! Someone scales the StatefulSet while the guard is at work, and comes first.

use etcdctl_stack::{engine::guard::Ended, plan::guard::Reason};
use jiff::SignedDuration;

use super::{Guard, MEMORY, at_every_moment, guarded, later};
use crate::{drive::nothing_wrong, simulator::Simulator};

const SIZES: &str = "sizes = [3, 5]\nrepairs = [\"lost-pod\"]";

/// At whatever moment `scale` sets these replicas, the run leaves them alone and ends soon, without a
/// failure. The cluster then gets so many members.
fn gives_way(world: &Simulator, scale: fn(&Simulator), replicas: usize, members: usize) {
    let began = world.read().now;
    let one = |(world, mut guard): (Simulator, Guard)| {
        let is_late = world.read().now.duration_since(began) > SignedDuration::from_mins(3);
        if is_late || world.read().replicas() != replicas || !world.is_sealed() {
            return Err(format!("it has not given way; {}", guard.story(&world)));
        }
        guard.mends(&world, members)?;
        let has_failed = guard.ended.iter().any(|ended| matches!(ended, Some(Ended::Failed(_))));
        if has_failed || !world.lost_keys().is_empty() { Err(guard.story(&world)) } else { Ok(()) }
    };
    let all = at_every_moment(world, scale).into_iter().map(one).enumerate();
    nothing_wrong(
        &all.filter_map(|(moment, one)| Some(format!("{moment}: {}", one.err()?))).collect::<Vec<_>>(),
    );
}

#[test]
fn a_growth_follows_a_scale_at_any_moment() {
    for sections in ["", MEMORY] {
        let world = guarded(sections, SIZES);
        world.scale(5);
        gives_way(&world, |world| world.scale(3), 3, 3);
        gives_way(&world, |world| world.scale(4), 4, 5);
    }
}

#[test]
fn a_shrink_follows_a_scale_at_any_moment() {
    for sections in ["", MEMORY] {
        let world = guarded(sections, SIZES);
        world.scale(5);
        Guard::default().mends(&world, 5).unwrap();
        later(&world, 2);
        world.scale(3);
        gives_way(&world, |world| world.scale(5), 5, 5);
    }
}

#[test]
fn other_repairs_give_way_to_a_scale_too() {
    let world = guarded("", SIZES);
    world.scale(2);
    gives_way(&world, |world| world.scale(5), 5, 5);

    let world = guarded(MEMORY, SIZES);
    world.lose_pod(2);
    gives_way(&world, |world| world.scale(2), 2, 3);
}

#[test]
fn a_scaler_that_disturbs_every_run_opens_the_breaker() {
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
