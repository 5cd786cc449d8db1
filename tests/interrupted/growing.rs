//! Tests growing volumes with storage drivers that need a remount, refuse a size, or only expand detached volumes.

use etcdctl_stack::{
    plan::Intent,
    report::{Outcome, Report},
};

use crate::{
    drive::{Goal, bootstrapped, goal},
    operations::{all, wanting},
    resizer::Resizer,
    simulator::{Ended, Simulator},
    texts::Texts as _,
};

const LARGER: &str = "[storage]\nsize = '16Gi'\n[etcd]\nquota = '3686Mi'\n";
const LARGER_AND_QUOTA: &str = "[storage]\nsize = '16Gi'\n";

/// Returns a cluster whose first run for `edit` has stopped at the driver's refusal, and that run's message.
fn refused(resizer: Resizer, edit: &str) -> (Simulator, String) {
    let world = wanting(&bootstrapped(3), 3, edit);
    world.state.borrow_mut().obstacles.resizer = resizer;
    let began = world.read().now;
    let Ended::Report(Report { outcome: Outcome::Stopped { reason, details, .. }, .. }) =
        world.run(&world.plan())
    else {
        panic!("the run did not stop");
    };
    assert!(world.read().now.duration_since(began).as_secs() < 30, "{reason:?}");
    (world, format!("{}\n{}", reason.text(), details.texts().join("\n")))
}

/// Returns a cluster in which the driver has already failed to grow the first PVC to `size`. Unlike with `refused`, no
/// run is unfinished, so the next plan is not taken for the rest of an approved one.
fn with_failed_request(resizer: Resizer, size: &str, edit: &str) -> Simulator {
    let world = wanting(&bootstrapped(3), 3, edit);
    world.state.borrow_mut().obstacles.resizer = resizer;
    request(&world, 0, size);
    world.let_time_pass(10);
    world
}

fn request(world: &Simulator, ordinal: usize, size: &str) {
    let key = world.desired.names.pvc(ordinal);
    let uid = world.read().pvcs[&ordinal].uid.clone();
    world.state.borrow_mut().grow(&key, &uid, size.parse().expect("a size")).expect("a larger size");
}

#[test]
fn second_run_grows_all_file_systems_that_need_a_remount() {
    for edit in [LARGER, LARGER_AND_QUOTA] {
        let (world, message) = refused(Resizer::AtMount, edit);
        assert!(message.contains("only grows when the pod restarts (the driver's error)"), "{message}");
        world.run(&world.plan());
        assert_eq!(world.sizes(), ["16Gi"; 3]);
        assert_eq!(world.plan().steps, []);
    }
}

#[test]
fn interrupted_second_run_grows_all_file_systems_that_need_a_remount() {
    let second_run =
        |edit: &str| (edit.to_owned(), with_failed_request(Resizer::AtMount, "16Gi", edit), goal(3));
    all("growth at a remount", [LARGER, LARGER_AND_QUOTA].map(second_run));
}

#[test]
fn refused_request_is_lowered_to_the_corrected_size() {
    let (world, message) = refused(Resizer::UpTo("20Gi".parse().unwrap()), &LARGER.replace("16Gi", "80Gi"));
    assert!(message.contains("a size above 8Gi that the driver accepts"), "{message}");
    let corrected = wanting(&world, 3, LARGER);
    corrected.run(&corrected.plan());
    assert_eq!(corrected.sizes(), ["16Gi"; 3]);
}

#[test]
fn interrupted_run_lowers_a_refused_request_without_restarts() {
    let world = with_failed_request(Resizer::UpTo("20Gi".parse().unwrap()), "80Gi", LARGER);
    let without_restarts = Goal { pods: Some(world.pods()), ..goal(3) };
    all("a corrected size", [("16Gi".to_owned(), world, without_restarts)]);
}

#[test]
fn request_that_someone_raises_after_the_plan_is_not_lowered() {
    let world = wanting(&bootstrapped(3), 3, LARGER);
    let plan = world.plan();
    request(&world, 2, "32Gi");
    world.run(&plan);
    assert_eq!(world.sizes(), ["16Gi", "16Gi", "32Gi"]);
}

#[test]
fn volumes_that_only_grow_while_detached_are_replaced() {
    let (world, message) = refused(Resizer::WhileDetached, LARGER);
    assert!(message.contains("only expands volumes that no pod uses"), "{message}");
    assert!(!world.plan().is_applicable());
    let replace = ["orders-0", "orders-1", "orders-2"].map(str::to_owned).into();
    Goal { intent: Intent { replace, ..Intent::default() }, data_loss: true, ..goal(3) }
        .reached_from(&world)
        .unwrap();
    assert_eq!(world.sizes(), ["16Gi"; 3]);
}
