//! Tests that reverting an edit of `[storage]` leads back to a healthy cluster, and deletes no sound PVC.

use std::assert_matches;

use etcdctl_stack::{
    plan::{Intent, PlanInputs, Remedy, plan},
    report::{
        Outcome, Report,
        status::{self, ClusterStatus},
    },
    world::observed::Fetched,
};

use crate::{
    drive::{Goal, bootstrapped, fault_stride, goal, interrupted, nothing_wrong, stack, titles},
    operations::{replacing, wanting},
    platform::Platform,
    simulator::{Ended, Fault, Simulator, State},
    texts::Texts as _,
};

const NO_PROVISIONER: &str = "[storage]\nclass = 'gp2'\n";
const LARGER_WITHOUT_PROVISIONER: &str = "[storage]\nclass = 'gp2'\nsize = '16Gi'\n";
const LARGER: &str = "[storage]\nsize = '16Gi'\n";

fn cluster() -> Simulator {
    let world = bootstrapped(3);
    world.state.borrow_mut().platform = Some(Platform { default_class: "local", has_add_on: false });
    world.begin();
    world
}

/// Runs a plan for this edit, and leaves its stack file in the journal.
fn run(world: &Simulator, edit: &str, intent: &Intent) -> Ended {
    let plan = world.plan_with(intent);
    assert!(plan.is_applicable(), "{:?}", plan.blocked);
    let ended = world.run(&plan);
    record_stack_file(world, edit);
    ended
}

fn record_stack_file(world: &Simulator, edit: &str) {
    if let Some(run) = world.state.borrow_mut().journal.as_mut().and_then(|journal| journal.run.as_mut()) {
        run.stack = format!("[stack]\nname = 'orders'\nnamespace = 'ns'\n{edit}");
    }
}

fn replacing_all() -> Intent {
    Intent { replace: (0..3).map(|ordinal| format!("orders-{ordinal}")).collect(), ..Intent::default() }
}

/// A cluster whose move has timed out on its first member, and whose stack file is reverted.
fn reverted_after(edit: &str) -> Simulator {
    let world = wanting(&cluster(), 3, edit);
    let (reason, _) = failure(run(&world, edit, &replacing_all()));
    assert!(reason.starts_with("timed out on orders-0"), "{reason}");
    wanting(&world, 3, "")
}

#[track_caller]
fn failure(ended: Ended) -> (String, Vec<String>) {
    match ended {
        Ended::Report(Report { outcome: Outcome::Stopped { reason, details, .. }, .. }) => {
            (reason.text(), details.texts())
        }
        other => panic!("the run did not stop: {other:?}"),
    }
}

#[track_caller]
fn assert_one_apply_is_enough(world: &Simulator, intent: &Intent) {
    let plan = world.plan_with(intent);
    assert!(plan.is_applicable(), "{:?}", plan.blocked);
    let ended = world.run(&plan);
    assert_matches!(ended, Ended::Report(Report { outcome: Outcome::Completed, .. }));
    goal(world.desired.stack.members.into()).is_sound(world).expect("a sound cluster");
    assert_eq!(titles(&world.plan()), Vec::<&str>::new());
    assert!(world.read().pvcs.values().all(|pvc| pvc.class == "local"));
}

fn later_pvcs(world: &Simulator) -> [String; 2] {
    [1, 2].map(|ordinal| world.read().pvcs[&ordinal].uid.clone())
}

fn status(world: &Simulator) -> ClusterStatus {
    status::of(&world.plan(), &world.desired, &world.observed(&Intent::default()), world.read().now)
}

#[test]
fn reverted_move_returns_to_three_voters_and_keeps_the_sound_pvcs() {
    for edit in [NO_PROVISIONER, LARGER_WITHOUT_PROVISIONER] {
        let abandon = Intent { abandon: true, ..Intent::default() };
        for (intent, allowances) in [(Intent::default(), 0), (abandon, 0), (replacing(0), 1)] {
            let world = reverted_after(edit);
            let pvcs = later_pvcs(&world);
            assert_eq!(world.plan_with(&intent).needs().data_loss.len(), allowances, "{edit}{intent:?}");
            assert_one_apply_is_enough(&world, &intent);
            assert_eq!(later_pvcs(&world), pvcs);
        }
    }
}

#[test]
fn status_advises_a_plain_apply_once_the_move_is_reverted() {
    let status = status(&reverted_after(NO_PROVISIONER));
    let purpose = "recreates the PVC that has no volume, as `[storage]` now describes it".into();
    assert_eq!(status.remedy, Some(Remedy::Apply { flags: Vec::new(), purpose }));
    assert_eq!(status.last_resort, None);
}

/// The Helm chart's Jobs cannot list StorageClasses.
#[test]
fn sound_pvcs_are_kept_if_the_default_class_is_unknown() {
    for (stuck, reverted) in [(NO_PROVISIONER, ""), ("", "[storage]\nclass = 'local'\n")] {
        let world = wanting(&reverted_after(NO_PROVISIONER), 3, reverted);
        record_stack_file(&world, stuck);
        let mut observed = world.observed(&Intent::default());
        observed.live.storage_classes = Fetched::Failed("not allowed to list StorageClasses".to_owned());
        let plan = plan(PlanInputs::new(&world.desired, &observed, &Intent::default(), world.read().now));
        assert!(plan.is_applicable() && plan.needs().data_loss.is_empty(), "{:?}", titles(&plan));
        assert!(titles(&plan).iter().any(|title| title.ends_with("has never had a volume")));
    }
}

#[test]
fn reverted_move_completes_after_a_fault_at_any_call() {
    let world = reverted_after(NO_PROVISIONER);
    // The stuck run was approved for another stack file, so its approval does not cover the revert.
    world.state.borrow_mut().journal.as_mut().unwrap().run = None;
    let goal = Goal { ends_blocked: Some("never"), ..goal(3) };
    nothing_wrong(&interrupted("a reverted move", &world, &goal, fault_stride(1)).1);
}

#[test]
fn move_that_was_killed_at_any_call_can_be_reverted() {
    let moving = wanting(&cluster(), 3, NO_PROVISIONER);
    let whole = moving.clone();
    run(&whole, NO_PROVISIONER, &replacing_all());
    for call in 0..whole.calls() {
        let world = moving.clone();
        world.fault(call, Fault::CrashAfter);
        run(&world, NO_PROVISIONER, &replacing_all());
        let world = wanting(&world, 3, "");
        // The old PVC of a member that has already been removed still has to be deleted.
        let goal = Goal { data_loss: true, ends_blocked: Some("never"), ..goal(3) };
        goal.reached_from(&world).unwrap_or_else(|why| panic!("call {call}: {why}"));
        assert_eq!(later_pvcs(&world), later_pvcs(&moving), "call {call}");
    }
}

#[test]
fn corrected_move_still_replaces_the_remaining_members() {
    let world = wanting(&reverted_after(NO_PROVISIONER), 3, LARGER);
    assert_eq!(world.plan().needs().data_loss, ["data-orders-1", "data-orders-2"].map(String::from).into());
    assert_one_apply_is_enough(&world, &Intent::default());
    assert_eq!(world.sizes(), ["16Gi"; 3]);
}

#[test]
fn added_member_gets_a_new_pvc_once_the_class_is_reverted() {
    let world = wanting(&cluster(), 5, NO_PROVISIONER);
    failure(run(&world, NO_PROVISIONER, &Intent::default()));
    assert_one_apply_is_enough(&wanting(&world, 5, ""), &Intent::default());
}

#[test]
fn pvc_of_a_joining_member_is_kept_if_it_is_bound_after_the_plan_was_made() {
    let world = reverted_after(NO_PROVISIONER);
    let plan = world.plan();
    let step = titles(&plan).iter().position(|title| title.ends_with("has never had a volume")).unwrap();
    let bind = |state: &mut State| state.pvcs.get_mut(&0).unwrap().is_bound = true;
    world.state.borrow_mut().before_step = Some((step + 1, bind));
    assert_eq!(
        failure(world.run(&plan)).0,
        "PVC `data-orders-0` was bound to a volume after the plan was made, so it was not deleted"
    );
    assert!(!world.read().pvcs[&0].terminating);
}

#[test]
fn pod_template_stays_while_a_volume_does_not_grow() {
    let world = wanting(&bootstrapped(3), 3, LARGER);
    world.state.borrow_mut().obstacles.lacks_resizer = true;
    let template = |world: &Simulator| {
        world.read().objects[&world.desired.names.stateful_set()].body["spec"]["template"].clone()
    };
    let before = template(&world);
    let (_, details) = failure(world.run(&world.plan()));
    assert_eq!(template(&world), before);
    let waiting = "PVC `data-orders-0` requests 16Gi but has 8Gi: the storage driver has yet to expand its volume. \
                   If that persists, check the PVC's Events, and that the driver's resizer is running";
    assert_eq!(details, [waiting]);
    assert!(status(&world).attention.iter().any(|line| line.text() == waiting));

    let reverted = Simulator { desired: stack(3, ""), ..world };
    Goal { pods: Some(reverted.pods()), ends_blocked: Some("never"), ..goal(3) }
        .reached_from(&reverted)
        .unwrap();
    assert!(status(&reverted).notes.iter().any(|line| line.text() == waiting));
}
