//! Tests the guard when all pods of an in-memory stack are deleted at once. The data is lost, and the guard
//! must not hide the loss by letting an empty cluster form.

use etcdctl_stack::engine::guard::Ended;
use jiff::SignedDuration;

use super::{MEMORY, at_every_moment, guarded, journal, repair_stays_blocked};
use crate::{
    drive::nothing_wrong,
    in_pods::{is_over, lose_all_pods},
};

const ALL: &str = "sizes = [3, 5]\nrepairs = [\"lost-pod\"]";

#[test]
fn guard_only_reports_the_loss_of_all_in_memory_pods() {
    let world = guarded(MEMORY, ALL);
    lose_all_pods(&world);
    repair_stays_blocked(&world, 20, "no member answers");
    is_over(&world).unwrap();
}

#[test]
fn losing_all_pods_during_a_guard_repair_never_forms_an_empty_cluster() {
    let lost = guarded(MEMORY, ALL);
    let (first, grown, shrunk) = (lost.clone(), lost.clone(), lost.clone());
    lost.lose_pod(2);
    first.lose_pod(0);
    grown.scale(5);
    shrunk.scale(2);
    let mut wrong = Vec::new();
    for (name, world) in [("the last pod", lost), ("the first", first), ("3 to 5", grown), ("3 to 2", shrunk)]
    {
        let began = world.read().now;
        for (moment, (world, mut guard)) in at_every_moment(&world, lose_all_pods).into_iter().enumerate() {
            let is_late = world.read().now.duration_since(began) > SignedDuration::from_mins(2);
            let is_open = !world.is_sealed();
            guard.watches(&world, 1);
            let has_failed = guard.ended.iter().any(|ended| matches!(ended, Some(Ended::Failed(_))));
            let failed = (is_late || is_open || has_failed || !journal(&world).guard.breakers.is_empty())
                .then(|| format!("late {is_late}, open {is_open}, failed {has_failed}"));
            let why = is_over(&world).err().or(failed);
            wrong.extend(why.map(|why| format!("{name}, moment {moment}: {why}; {:?}", guard.ended)));
        }
    }
    nothing_wrong(&wrong);
}
