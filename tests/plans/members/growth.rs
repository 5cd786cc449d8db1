//! Volume expansion with drivers that need a restart, refuse a size, or only expand detached volumes.

use etcdctl_stack::{
    plan::{Action, Plan},
    world::observed::{ExpansionCause, ExpansionFailure},
};

use super::stopping::make_unresponsive;
use crate::{
    harness::{
        leaked::LeakedText as _,
        worlds::{World, codes, reasons, titles},
    },
    texts::Texts as _,
};

const REPLACE_FIRST: &str = "`etcdctl-stack apply FILE --replace orders-0` deletes the PVC and its data, and lets \
                             the member rejoin on a new PVC";

const LARGER: &str = "[storage]\nsize = \"16Gi\"\n[etcd]\nquota = \"3686Mi\"\n";

fn larger() -> World {
    let mut world = World::wanting(LARGER);
    world.classes()[0].expandable = true;
    world
}

/// This member's volume has grown, but its file system has not.
fn waits_for_a_restart(world: &mut World, ordinal: usize) {
    let pvc = &mut world.pvcs()[ordinal];
    pvc.requested = "16Gi".parse().ok();
    pvc.growing = Some("FileSystemResizePending".into());
}

fn restarted(plan: &Plan) -> Option<&str> {
    match plan.steps.first()?.actions.as_slice() {
        [Action::Restart { name, .. }] => Some(name),
        _ => None,
    }
}

#[test]
fn member_restarts_to_resize_its_file_system_before_other_volumes_expand() {
    let mut world = larger();
    waits_for_a_restart(&mut world, 1);
    let plan = world.plan();
    assert_eq!((reasons(&plan), restarted(&plan)), (vec![], Some("orders-1")));
    assert!(titles(&plan)[1].starts_with("grow PersistentVolumeClaim/etcd-orders/data-orders-0"));
    assert_eq!((plan.restarts(), plan.steps.len()), (vec!["orders-1"], 5));
    world.pvcs()[1].growing = Some("Resizing".into());
    assert!(world.plan().restarts().is_empty());
}

/// This member's PVC requests `size`, and its expansion has failed.
fn fails(world: &mut World, ordinal: usize, size: &str, cause: ExpansionCause) {
    let has_grown = matches!(cause, ExpansionCause::NeedsRemount | ExpansionCause::FileSystemRefused);
    let pvc = &mut world.pvcs()[ordinal];
    pvc.requested = size.parse().ok();
    pvc.growing = Some(if has_grown { "FileSystemResizePending" } else { "Resizing" }.to_owned());
    pvc.expansion_failure = Some(ExpansionFailure { cause, message: "no".to_owned() });
}

fn verbs(plan: &Plan) -> String {
    titles(plan).into_iter().filter_map(|title| title.split(' ').next()).collect::<Vec<_>>().join(" ")
}

fn help(plan: &Plan) -> &str {
    plan.blocked[0].help_message().leaked_text()
}

#[test]
fn one_file_system_that_needs_a_remount_restarts_every_member_of_its_class() {
    let mut world = larger();
    fails(&mut world, 0, "16Gi", ExpansionCause::NeedsRemount);
    assert_eq!(verbs(&world.unblocked_plan()), "grow grow restart restart restart grow grow grow recreate");

    let mut other = world.classes()[0].clone();
    (other.name, other.is_default) = ("other".to_owned(), false);
    world.classes().push(other);
    world.pvcs()[2].class = Some("other".to_owned());
    assert_eq!(world.unblocked_plan().restarts(), ["orders-0", "orders-1"]);
}

#[test]
fn pending_file_system_restarts_every_member_if_kubernetes_reports_no_failures() {
    let mut world = larger();
    waits_for_a_restart(&mut world, 0);
    world.live.kubernetes = Some("1.31".to_owned());
    assert_eq!(world.unblocked_plan().restarts().len(), 3);
}

#[test]
fn full_volumes_that_need_a_remount_grow_without_a_quorum() {
    let mut world = larger();
    (0..3).for_each(|ordinal| make_unresponsive(&mut world, ordinal, Some("no space left on device")));
    fails(&mut world, 0, "16Gi", ExpansionCause::NeedsRemount);
    let plan = world.unblocked_plan();
    assert_eq!(titles(&plan)[2], "restart orders-0, orders-1, orders-2, which currently serve no requests");
}

#[test]
fn refused_size_blocks_the_plan_without_advising_a_replacement() {
    let mut world = larger();
    fails(&mut world, 0, "16Gi", ExpansionCause::SizeRefused);
    let plan = world.plan();
    let reason =
        "PVC `data-orders-0` requests 16Gi but has 8Gi: the storage driver has refused that size (no)";
    assert_eq!(reasons(&plan), [("plan::volume_cannot_grow", reason)]);
    assert!(
        help(&plan).starts_with("set `storage.size` to a size above 8Gi")
            && !help(&plan).contains("--replace")
    );
}

#[test]
fn unmet_request_is_lowered_only_where_kubernetes_allows_it() {
    let mut world = larger();
    fails(&mut world, 0, "80Gi", ExpansionCause::SizeRefused);
    let plan = world.unblocked_plan();
    assert!(
        titles(&plan)[0].contains("8Gi -> 16Gi, instead of the 80Gi that it requests,"),
        "{:?}",
        titles(&plan)
    );

    world.live.kubernetes = Some("1.31".to_owned());
    let plan = world.plan();
    assert_eq!(codes(&plan), ["plan::volume_cannot_grow"]);
    assert!(help(&plan).ends_with(REPLACE_FIRST), "{}", help(&plan));
}

#[test]
fn request_is_not_lowered_while_the_resizer_is_working_on_it() {
    let mut world = larger();
    fails(&mut world, 0, "80Gi", ExpansionCause::Other);
    world.pvcs()[0].expansion_failure = None;
    assert!(help(&world.plan()).starts_with("wait until the expansion has finished"));
}

#[test]
fn request_is_not_lowered_once_the_volume_has_that_size() {
    let mut world = larger();
    fails(&mut world, 0, "80Gi", ExpansionCause::NeedsRemount);
    assert_eq!(codes(&world.plan()), ["plan::volume_cannot_shrink"]);
}

#[test]
fn status_notes_a_refused_size_after_the_edit_is_reverted() {
    let mut world = World::bootstrapped();
    fails(&mut world, 0, "80Gi", ExpansionCause::SizeRefused);
    assert_eq!(verbs(&world.unblocked_plan()), "");
    let notes = world.report().notes.texts().concat();
    assert!(
        notes.contains("has refused that size (no). To grow it, set `storage.size` to a size above 8Gi"),
        "{notes}"
    );
}

#[test]
fn volume_that_only_grows_while_detached_advises_replacing_every_member() {
    let mut world = larger();
    fails(&mut world, 0, "16Gi", ExpansionCause::NeedsDetach);
    let all = "`etcdctl-stack apply FILE --replace orders-0 --replace orders-1 --replace orders-2` deletes these \
               PVCs and their data one at a time, and lets each member rejoin on a new PVC";
    assert!(help(&world.plan()).ends_with(all), "{}", help(&world.plan()));

    fails(&mut world, 0, "16Gi", ExpansionCause::FileSystemRefused);
    assert!(help(&world.plan()).ends_with(REPLACE_FIRST));
}

#[test]
fn expansion_that_kubernetes_keeps_trying_does_not_block_the_plan() {
    let mut world = larger();
    fails(&mut world, 0, "16Gi", ExpansionCause::Other);
    assert_eq!(verbs(&world.unblocked_plan()), "grow grow grow recreate");
    assert!(world.report().attention.texts().concat().contains("Kubernetes keeps trying (no)"));
}
