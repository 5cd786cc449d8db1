//! What the guard says keeps it from its work. Its Events send people here.

use super::ClusterStatus;
use crate::{
    desired::Desired,
    plan::guard::describe_obstacle,
    world::observed::{Live, Lookup, guard::Unreached},
};

/// Anything but access follows from a fault that the status shows by itself, and may already be over. An
/// obstacle about members in `shown` is left out, because that is a failed link.
pub fn add(status: &mut ClusterStatus, desired: &Desired, live: &Live, shown: &[&Unreached]) {
    let names = &desired.names;
    match &live.guard_obstacles {
        Lookup::Found(all) => {
            for obstacle in all.iter().filter(|obstacle| !obstacle.unreached.iter().any(|it| shown.contains(&it))) {
                let text = describe_obstacle(desired, obstacle);
                match obstacle.is_of_access {
                    true => status.attention.push(text),
                    false => status.notes.push(format!("the guard is blocked: {text}")),
                }
            }
        }
        Lookup::Failed(why) => status.notes.push(format!(
            "whether the guard is blocked is unknown ({why}): `kubectl -n {} events --for statefulset/{}` lists what it \
             has reported",
            names.namespace,
            names.stateful_set().name
        )),
        Lookup::Absent => {}
    }
}
