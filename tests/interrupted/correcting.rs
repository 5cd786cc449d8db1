//! Tests that a first `apply` that got stuck can be corrected by editing the stack file, and that a PVC with a volume
//! is only deleted with an allowance.

use std::assert_matches;

use etcdctl_stack::{
    plan::{CheckKind, CheckOutcome, Ending, Intent, Remedy, remedy},
    report::{Outcome, Report},
};

use crate::{
    drive::{Goal, fault_stride, interrupted, nothing_wrong, stack, titles},
    platform::Platform,
    simulator::{Ended, Simulator, State},
};

const NO_PROVISIONER: &str = "[storage]\nclass = 'gp2'\n";
const WORKING_CLASS: &str = "[storage]\nclass = 'local'\n";
const MISSING_IMAGE: &str = "[image]\nrepository = 'missing.invalid/etcd'\n";
const OVER_QUOTA: &str = "[storage]\nsize = '2000Gi'\n";

/// Each mistake in a stack file, and a part of the advice for it.
const MISTAKES: [(&str, &str); 5] = [
    (NO_PROVISIONER, "install or start the provisioner `ebs.csi.aws.com`, or set `storage.class`"),
    ("[storage]\nsize = '200Gi'\n", "fix the error that the provisioner reports"),
    (MISSING_IMAGE, "correct `[image]`"),
    ("[placement]\nnode_selector = { pool = 'missing' }\n", "correct `[placement]`"),
    ("[resources]\nrequests = { cpu = '64' }\n", "`[resources]`"),
];

fn stuck_on(platform: Platform, mistake: &str) -> Simulator {
    let world = Simulator::new(stack(3, mistake));
    world.state.borrow_mut().platform = Some(platform);
    let reason = reason_for_stopping(world.run(&world.plan()));
    assert!(reason.starts_with("timed out on orders-0"), "{mistake}: {reason}");
    world
}

/// A stack whose first `apply` has timed out.
fn stuck(mistake: &str) -> Simulator {
    stuck_on(Platform { default_class: "local", has_add_on: false }, mistake)
}

fn edited(world: Simulator, settings: &str) -> Simulator {
    Simulator { desired: stack(3, settings), ..world }
}

#[track_caller]
fn reason_for_stopping(ended: Ended) -> String {
    match ended {
        Ended::Report(Report { outcome: Outcome::Stopped { reason, .. }, .. }) => reason.text(),
        other => panic!("the run did not stop: {other:?}"),
    }
}

#[track_caller]
fn assert_one_apply_is_enough(world: &Simulator) {
    let ended = world.run(&world.plan());
    assert_matches!(ended, Ended::Report(Report { outcome: Outcome::Completed, .. }));
    Goal { members: 3, ..Goal::default() }.is_sound(world).expect("a sound cluster");
    assert_eq!(titles(&world.plan()), Vec::<&str>::new());
}

fn advice(world: &Simulator) -> Option<Remedy> {
    remedy(&world.desired, &world.observed(&Intent::default()), &world.plan(), world.read().now)
}

#[test]
fn next_apply_creates_the_cluster_after_any_mistake_is_corrected() {
    for mistake in MISTAKES.map(|(mistake, _)| mistake).into_iter().chain([OVER_QUOTA]) {
        let world = edited(stuck(mistake), "");
        let bound = world.pvc_of(0).filter(|pvc| pvc.phase == "Bound".into());
        assert!(world.plan().needs().data_loss.is_empty(), "{mistake}");
        assert_eq!(advice(&world), None, "{mistake}");
        assert_one_apply_is_enough(&world);
        assert!(bound.is_none_or(|pvc| pvc.uid == world.read().pvcs[&0].uid), "{mistake}");
    }
}

#[test]
fn advice_names_the_cause_while_the_stack_file_is_unchanged() {
    for (mistake, expected) in MISTAKES {
        let advice = advice(&stuck(mistake));
        assert_matches!(&advice, Some(Remedy::ByHand { what }) if what.text().contains(expected));
    }
}

#[test]
fn class_without_a_provisioner_fails_its_check_until_the_provisioner_is_installed() {
    let world = stuck(NO_PROVISIONER);
    let check = world
        .plan()
        .into_draft()
        .checks
        .into_iter()
        .find(|check| check.kind == CheckKind::StorageClass)
        .unwrap();
    assert_eq!(check.outcome, CheckOutcome::Fail);
    let uid = world.read().pvcs[&0].uid.clone();
    world.state.borrow_mut().platform.as_mut().unwrap().has_add_on = true;
    assert_one_apply_is_enough(&world);
    assert_eq!(world.read().pvcs[&0].uid, uid);
}

#[test]
fn pending_pvc_is_replaced_when_the_default_class_changes() {
    let world = stuck_on(Platform { default_class: "gp2", has_add_on: false }, "");
    world.state.borrow_mut().platform.as_mut().unwrap().default_class = "local";
    assert_one_apply_is_enough(&world);
}

#[test]
fn correction_completes_after_a_fault_at_any_call() {
    let pending = edited(stuck(NO_PROVISIONER), WORKING_CLASS);
    let bound = edited(stuck(MISSING_IMAGE), "[storage]\nsize = '20Gi'\n");
    for (name, world, data_loss) in [("pending", pending, false), ("bound", bound, true)] {
        // The stuck run was approved for the old stack file, so its approval does not cover the correction.
        world.state.borrow_mut().journal.as_mut().unwrap().run = None;
        let goal = Goal { members: 3, data_loss, ends_blocked: Some("never"), ..Goal::default() };
        nothing_wrong(&interrupted(name, &world, &goal, fault_stride(3)).1);
    }
}

#[test]
fn bound_pvc_is_only_replaced_with_an_allowance() {
    let world = edited(stuck(MISSING_IMAGE), "[storage]\nsize = '20Gi'\n");
    assert_eq!(world.plan().needs().data_loss, ["data-orders-0".to_owned()].into());
    assert_one_apply_is_enough(&world);
    assert_eq!(world.read().pvcs[&0].requested.to_string(), "20Gi");
}

#[test]
fn pvc_that_is_bound_after_the_plan_was_made_is_kept() {
    let world = edited(stuck(NO_PROVISIONER), WORKING_CLASS);
    let plan = world.plan();
    let step = titles(&plan).iter().position(|title| title.ends_with("has never had a volume")).unwrap();
    let bind = |state: &mut State| state.pvcs.get_mut(&0).unwrap().is_bound = true;
    world.state.borrow_mut().before_step = Some((step + 1, bind));
    assert_eq!(
        reason_for_stopping(world.run(&plan)),
        "PVC `data-orders-0` was bound to a volume after the plan was made, so it was not deleted"
    );
    assert!(!world.read().pvcs[&0].terminating);
    assert_eq!(world.plan().needs().data_loss, ["data-orders-0".to_owned()].into());
}

#[test]
fn bound_pvc_that_the_user_has_deleted_is_replaced_with_an_allowance() {
    let world = edited(stuck(MISSING_IMAGE), "");
    world.state.borrow_mut().pvcs.get_mut(&0).unwrap().terminating = true;
    let plan = world.plan();
    assert_eq!(plan.needs().data_loss, ["data-orders-0".to_owned()].into());
    assert_one_apply_is_enough(&world);
    assert!(titles(&plan).iter().any(|title| title.starts_with("finish deleting ")), "{:?}", titles(&plan));
}

#[test]
fn stateful_set_is_kept_if_its_deletion_would_delete_the_pvc() {
    let world = edited(stuck(NO_PROVISIONER), WORKING_CLASS);
    let plan = world.plan();
    let step = titles(&plan).iter().position(|title| title.starts_with("delete StatefulSet/")).unwrap();
    let bind_and_own = |state: &mut State| {
        state.pvcs.get_mut(&0).unwrap().is_bound = true;
        let set = state.objects.get_mut(&state.names.stateful_set()).unwrap();
        set.body["spec"]["persistentVolumeClaimRetentionPolicy"]["whenDeleted"] = "Delete".into();
    };
    world.state.borrow_mut().before_step = Some((step + 1, bind_and_own));
    assert_eq!(
        reason_for_stopping(world.run(&plan)),
        "PVC `data-orders-0` belongs to StatefulSet/orders and would be deleted with it"
    );
    assert!(!world.read().pvcs[&0].terminating);
}

#[test]
fn pending_pvc_is_not_replaced_if_its_predecessor_may_have_been_bound() {
    let world = edited(stuck(NO_PROVISIONER), WORKING_CLASS);
    world.state.borrow_mut().pvcs.get_mut(&0).unwrap().uid = "recreated".to_owned();
    let codes = Vec::from_iter(world.plan().into_draft().blocked.into_iter().map(|blocked| blocked.code));
    assert_eq!(codes, ["plan::founding_claim"]);
}

#[test]
fn destroy_does_not_mention_a_snapshot_of_a_pvc_that_was_never_bound() {
    let plan = stuck(NO_PROVISIONER).plan_with(&Intent { end: Some(Ending::Destroy), ..Intent::default() });
    assert!(plan.is_applicable());
    assert!(
        !plan.warnings.iter().any(|warning| warning.message.text().contains("snapshot")),
        "{:?}",
        plan.warnings
    );
}
