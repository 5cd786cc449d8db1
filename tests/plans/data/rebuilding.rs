//! The second phase of `--restore previous`, which raises the revision by rebuilding the cluster from its own data.

use etcdctl_stack::{
    plan::{Action, Plan, Restore},
    value::member::{Alarm, Id},
    world::observed::{
        Members, ResolvedIntent,
        journal::{RestoreSource, Restored},
    },
};

use crate::{
    data::restoring::{needs, restored},
    harness::{
        faults::losing,
        records::{run, snapshot},
        warnings::{WarningTexts, warns_of},
        worlds::{World, reasons, titles},
    },
    texts::Texts as _,
};

const RESTART_WATCHERS: &str = "every client that watches keys";

/// An unfinished undo, with the members on `data-1`. The undo has left the directory `data`.
fn unfinished(source: RestoreSource, instead_of: &str) -> World {
    let mut world = restored();
    let restore = Some(Restored { source, instead_of: Some(instead_of.into()), old_version: None });
    world.journal().run =
        Some(run(ResolvedIntent { restore, undone: Some("data".into()), ..ResolvedIntent::default() }, None));
    world
}

fn switched_back() -> World {
    unfinished(RestoreSource::DataDir("data-1".into()), "data")
}

/// The rebuild has stopped the members.
fn stopped() -> World {
    let mut world = unfinished(RestoreSource::Rebuild, "data-1");
    world.stateful_set()["spec"]["replicas"] = 0.into();
    world.pods().clear();
    world.members = Members::NotRunning;
    world
}

fn volumes_read(plan: &Plan) -> Vec<&str> {
    let actions = plan.steps.iter().flat_map(|step| &step.actions);
    let pods = actions.filter_map(|action| match action {
        Action::ReadVolumes { pods, .. } => Some(pods),
        _ => None,
    });
    pods.flat_map(|pods| pods.keys().map(String::as_str)).collect()
}

#[test]
fn undo_of_a_restore_that_has_served_clients_is_followed_by_a_rebuild() {
    let mut world = restored();
    world.intent.restore = Some(Restore::Previous);
    let plan = world.plan();
    needs(&plan, 3, true);
    assert_eq!(plan.resolved_intent.undone.as_deref(), Some("data-1"));
    assert!(!plan.complete);
    assert_eq!(plan.warning_texts(), Vec::<String>::new());
}

#[test]
fn rebuild_reads_the_volumes_after_the_members_stop_and_needs_no_rollback() {
    for restore in [None, Some(Restore::Previous)] {
        let mut world = switched_back();
        world.intent.restore = restore;
        let plan = world.plan();
        needs(&plan, 3, false);
        assert_eq!(
            titles(&plan)[..4],
            [
                "save a snapshot and verify it",
                "stop orders-0, orders-1, orders-2, and wait until their pods are gone: the cluster is unavailable \
                 until they start again",
                "copy the newest database of orders-0, orders-1, orders-2, and restore it with a higher revision \
                 into a new folder on the volume of orders-0",
                "replicas 0 -> 1, then wait until orders-0 is the leader: clients can connect again",
            ]
        );
        let step = format!("{:?}", plan.steps[2]);
        assert!(step.contains("--bump-revision=3000000000") && step.contains("--mark-compacted"), "{step}");
        assert!(plan.complete && plan.pause().is_none());
    }
}

#[test]
fn resumed_rebuild_first_starts_the_members_so_that_they_replay_their_logs() {
    let plan = stopped().unblocked_plan();
    assert!(volumes_read(&plan).is_empty() && plan.resolved_intent.owes_rebuild());
    assert!(plan.steps[0].title.starts_with("replicas 0 -> 3"), "{}", plan.steps[0].title);
}

#[test]
fn rebuild_skips_a_member_that_has_lost_its_volume() {
    let mut world = switched_back();
    losing(&mut world, &[1]);
    world.etcd_state().linearizable = true;
    let plan = world.plan();
    needs(&plan, 3, false);
    assert_eq!(volumes_read(&plan), ["orders-0", "orders-2"]);
}

#[test]
fn rebuild_that_could_lose_writes_or_cannot_succeed_is_blocked_and_says_that_watchers_must_restart() {
    let blocked = |change: &dyn Fn(&mut World), reason: &str| {
        let mut world = unfinished(RestoreSource::Rebuild, "data-1");
        change(&mut world);
        let plan = world.plan();
        assert!(reasons(&plan).iter().any(|(_, found)| found.contains(reason)), "{:?}", plan.blocked);
        let help = plan.blocked.last().unwrap().help.as_ref().unwrap().text();
        assert!(help.contains(RESTART_WATCHERS) && help.contains("--abandon"), "{help}");
    };
    blocked(&|world| world.etcd_state().linearizable = false, "has no quorum");
    blocked(&|world| world.pvcs()[1].terminating = true, "is being deleted");
    blocked(&|world| world.status("orders-0").db_size = 5 << 30, "does not fit");
    let corrupt = Alarm { member_id: Id(1), name: "CORRUPT".into() };
    blocked(&|world| world.etcd_state().alarms.push(corrupt.clone()), "CORRUPT alarm");
}

#[test]
fn postponed_rebuild_starts_the_members_and_remains_owed() {
    let mut world = stopped();
    world.intent.postpones_rebuild = true;
    let plan = world.plan();
    needs(&plan, 0, false);
    assert_eq!(titles(&plan), ["replicas 0 -> 3: bring orders-0, orders-1, orders-2 back with their data"]);
    assert_eq!(plan.resolved_intent, switched_back().journal().run.take().unwrap().resolved_intent);
    assert!(!plan.complete);
}

#[test]
fn abandoning_the_rebuild_needs_no_allowance_and_says_that_watchers_must_restart() {
    for mut world in [switched_back(), stopped()] {
        world.intent.abandon = true;
        let plan = world.plan();
        needs(&plan, 0, false);
        warns_of(&plan, RESTART_WATCHERS);
        assert_eq!(plan.resolved_intent, ResolvedIntent::default());
    }
}

#[test]
fn status_says_that_watchers_must_restart_until_the_revision_is_raised() {
    assert!(switched_back().report().attention.texts().concat().contains(RESTART_WATCHERS));
    assert!(
        !unfinished(RestoreSource::Rebuild, "data")
            .report()
            .attention
            .texts()
            .concat()
            .contains(RESTART_WATCHERS)
    );
}

#[test]
fn restoring_a_snapshot_replaces_the_rebuild() {
    let mut world = switched_back();
    world.intent.restore = snapshot();
    let plan = world.unblocked_plan();
    assert!(plan.complete && plan.resolved_intent.undone.is_none());
}

#[test]
fn returning_from_a_rebuilt_cluster_that_does_not_start_does_not_rebuild_again() {
    let mut world = unfinished(RestoreSource::Rebuild, "data");
    world.intent.restore = Some(Restore::Previous);
    world.intent.abandon = true;
    let plan = world.unblocked_plan();
    assert!(plan.complete);
    warns_of(&plan, RESTART_WATCHERS);
}
