//! Reports the obstacles that block the guard. The guard's Events refer users to `status` for these details.

use super::ClusterStatus;
use crate::{
    desired::Desired,
    plan::guard::describe_obstacle,
    value::{command::Command, message::message},
    world::observed::{Fetched, Live, guard::Unreached},
};

/// Adds the guard's obstacles to the status.
///
/// An obstacle goes into `attention` only if the guard lacks access. Other obstacles become notes: they follow from a
/// fault that `status` already shows, and they might be out of date. Obstacles about members in `shown` are skipped,
/// because `status` already reports those connection failures.
pub fn add(status: &mut ClusterStatus, desired: &Desired, live: &Live, shown: &[&Unreached]) {
    let names = &desired.names;
    match &live.guard_obstacles {
        Fetched::Found(obstacles) => {
            for obstacle in obstacles
                .iter()
                .filter(|obstacle| !obstacle.unreached.iter().any(|member| shown.contains(&member)))
            {
                let text = describe_obstacle(desired, obstacle);
                match obstacle.is_of_access {
                    true => status.attention.push(text),
                    false => status.notes.push(message!("the guard is blocked: {text}", text)),
                }
            }
        }
        Fetched::Failed(why) => status.notes.push(message!(
            "cannot check whether the guard is blocked ({why}): run {events} to see the guard's events",
            why,
            events = Command::kubectl(["-n", &names.namespace, "events", "--for"])
                .arg(format!("statefulset/{}", names.stateful_set().name)),
        )),
        Fetched::Absent | Fetched::NotRead => {}
    }
}
