//! Helpers that simulate crashed members and lost volumes.

use etcdctl_stack::world::observed::PodProblem;

use crate::harness::worlds::World;

/// A member whose process ends with these words.
pub fn dies(world: &mut World, ordinal: usize, words: &str) {
    let name = world.desired.names.member(ordinal);
    world.etcd_state().statuses.insert(name, Err("connection refused".into()));
    let pod = &mut world.pods()[ordinal];
    let problem = PodProblem {
        reason: "CrashLoopBackOff".into(),
        message: "back-off 20s".into(),
        log_tail: Some(words.to_owned()),
        exit_code: Some(1),
    };
    (pod.ready, pod.problem) = (false, Some(problem));
}

/// The PVCs of these members were deleted, and others exist in their place.
pub fn losing(world: &mut World, ordinals: &[usize]) {
    for ordinal in ordinals {
        let member = format!("orders-{ordinal}");
        let pvc = &mut world.pvcs()[*ordinal];
        (pvc.uid, pvc.cluster_id) = (format!("new {ordinal}"), None);
        world.etcd_state().statuses.insert(member, Err("connection refused".into()));
    }
    world.etcd_state().linearizable = false;
}

/// The problem of a pod whose process has never run.
pub fn waiting(reason: &str, message: &str) -> Option<PodProblem> {
    Some(PodProblem { reason: reason.into(), message: message.into(), log_tail: None, exit_code: None })
}
