//! Plans for a cluster that has lost its quorum. `--recover` rebuilds it from the surviving members,
//! and `--restore` saves their data before it stops them.

use etcdctl_stack::{
    plan::{Plan, Restore, action_hashes, is_left_of},
    report::run_summary,
    value::{
        certificate::Side,
        member::{Member, Role},
    },
    world::observed::{
        Members, ResolvedIntent,
        journal::{RestoreSource, Restored, RunRecord, Snapshot},
    },
};

use crate::{
    data::restoring::{needs, restored},
    harness::{
        faults::{losing, waiting},
        records::{run, snapshot},
        warnings::{WarningTexts, warns_of},
        worlds::{NOW, World, codes, titles, voter},
    },
};

#[test]
fn recover_needs_no_wait_if_an_unstarted_voter_and_a_lost_pvc_make_quorum_impossible() {
    let mut world = World::bootstrapped();
    losing(&mut world, &[1]);
    world.intent.restore = Some(Restore::Survivors);
    assert_eq!(codes(&world.plan()), ["plan::cannot_recover"]);
    let unstarted = Member { name: String::new(), client_urls: Vec::new(), ..voter(&world.desired, 3) };
    world.listed().push(unstarted);
    let plan = world.plan();
    assert!(plan.is_applicable(), "{:?}", plan.blocked);
}

#[test]
fn recover_rebuilds_the_cluster_from_a_snapshot_of_the_last_survivor() {
    let mut world = World::bootstrapped();
    losing(&mut world, &[0, 1]);
    let plan = world.plan();
    assert_eq!(codes(&plan), ["plan::no_quorum"]);
    assert!(
        plan.blocked[0].help.as_ref().is_some_and(|help| help.text().contains("--recover`")),
        "{:?}",
        plan.blocked
    );
    world.intent.restore = Some(Restore::Survivors);
    world.status("orders-2").revision = 3123;
    let plan = world.plan();
    needs(&plan, 0, true);
    warns_of(&plan, "orders-2 is at revision 3123");
    world.intent.skip_snapshot = true;
    assert_eq!(titles(&world.plan()), titles(&plan), "the last member must be saved");
    assert_eq!(titles(&plan)[0], "save a snapshot of orders-2, the only member that is left, and verify it");
    assert_eq!(titles(&plan)[2], "restore the saved snapshot into a new folder on the volume of orders-0");
}

/// Without a quorum, a member that has been stopped never answers again.
#[test]
fn restore_without_a_quorum_first_saves_snapshots_of_the_members_that_respond() {
    let saves = "save a snapshot of orders-0, the only voter that answers, and verify it";
    for (lost, can_recover) in [(&[1, 2][..], true), (&[1], false)] {
        let mut world = World::bootstrapped();
        losing(&mut world, lost);
        world.etcd_state().statuses.insert("orders-2".into(), Err("connection refused".into()));
        world.intent.restore = snapshot();
        let plan = world.plan();
        assert_eq!(titles(&plan)[0], saves);
        assert!(titles(&plan)[2].starts_with("restore monday.db "), "{:?}", titles(&plan));
        assert_eq!(
            plan.warning_texts().concat().contains("FILE --recover`"),
            can_recover,
            "{:?}",
            plan.warnings
        );
        world.intent.skip_snapshot = true;
        assert_eq!(titles(&world.plan()), titles(&plan)[1..]);
    }
}

#[test]
fn restore_without_quorum_saves_snapshots_of_voters_but_not_learners() {
    let mut world = World::bootstrapped();
    (world.etcd_state().linearizable, world.intent.restore) = (false, snapshot());
    world.status("orders-2").role = Role::Learner;
    let saves = "save a snapshot of each voter that answers (orders-0, orders-1), and verify each one";
    assert_eq!(titles(&world.plan())[0], saves);
}

/// Interrupts a restore once it has saved the current data, and returns its plan.
fn saved_by_a_restore(world: &mut World) -> Plan {
    world.intent.restore = snapshot();
    let plan = world.plan();
    let saved = Snapshot { path: "last.db".into(), revision: 1, sha256: "5b".into(), saved_at: NOW };
    let begun =
        RunRecord { actions: action_hashes(&plan.steps), ..run(plan.resolved_intent.clone(), Some(saved)) };
    (world.journal().run, world.live.has_snapshot) = (Some(begun), true);
    plan
}

/// Clients may have written since the first snapshot.
#[test]
fn resumed_restore_saves_a_new_snapshot_unless_the_members_are_stopped() {
    for lost in [&[][..], &[1, 2]] {
        let mut world = World::bootstrapped();
        losing(&mut world, lost);
        world.etcd_state().linearizable = lost.is_empty();
        let first = saved_by_a_restore(&mut world);
        let again = world.plan();
        assert_eq!((titles(&again), &again.saved), (titles(&first), &None));
        assert!(is_left_of(world.journal().run.as_ref().expect("it began"), &again, false));
        world.stateful_set()["spec"]["replicas"] = 0.into();
        let stopping = world.plan();
        assert!(titles(&stopping)[0].starts_with("stop "), "{:?}", titles(&stopping));
        assert_eq!(stopping.saved.clone().map(|saved| saved.path).as_deref(), Some("last.db"));
    }
}

#[test]
fn abandoning_a_restore_points_to_the_snapshot_saved_from_the_last_survivor() {
    let mut world = World::bootstrapped();
    losing(&mut world, &[1, 2]);
    saved_by_a_restore(&mut world);
    losing(&mut world, &[0]);
    (world.intent.restore, world.intent.abandon) = (None, true);
    let help: String =
        world.plan().into_draft().blocked.into_iter().filter_map(|stop| Some(stop.help?.text())).collect();
    assert!(help.contains("`last.db`") && !help.contains("resume"), "{help}");
}

#[test]
fn restore_needs_a_new_approval_if_the_planned_snapshot_of_the_survivor_cannot_be_saved() {
    let mut world = World::bootstrapped();
    losing(&mut world, &[1, 2]);
    let first = saved_by_a_restore(&mut world);
    world.etcd_state().statuses.insert("orders-0".into(), Err("connection refused".into()));
    let (plan, begun) = (world.plan(), world.journal().run.clone().expect("it began"));
    // The approval holds if the snapshot was saved, but not if it is still owed.
    assert!(is_left_of(&begun, &plan, false));
    let owing = RunRecord { snapshot: None, ..begun };
    assert!(!is_left_of(&owing, &plan, false));
    assert!(is_left_of(&owing, &first, false) && !is_left_of(&owing, &first, true));
}

#[test]
fn recover_is_blocked_if_members_may_still_serve_or_all_data_is_lost() {
    let refused = |change: &dyn Fn(&mut World)| {
        let mut world = World::bootstrapped();
        change(&mut world);
        world.intent.restore = Some(Restore::Survivors);
        world.plan().blocked.first().map_or_default(|stop| stop.reason.text())
    };
    assert_eq!(refused(&|_| {}), "the cluster has a quorum, so there is nothing to recover");
    let make_unresponsive = |world: &mut World| {
        losing(world, &[0]);
        world.etcd_state().statuses.insert("orders-1".into(), Err("connection refused".into()));
        world.pods().iter_mut().for_each(|pod| pod.ready = false);
    };
    assert_eq!(refused(&make_unresponsive), "2 of 3 members still have their volumes: orders-1, orders-2");
    // Their volumes are fine, but no node can use them now.
    let unplaced = |world: &mut World| {
        for (ordinal, message) in [
            "0/3 nodes are available: 1 node(s) were unschedulable, 2 node(s) had volume node affinity conflict",
            "0/3 nodes are available: 3 node(s) didn't match Pod's node affinity/selector",
        ]
        .into_iter()
        .enumerate()
        {
            let pod = &mut world.pods()[ordinal];
            pod.problem = waiting("Unschedulable", message);
            let name = pod.name.clone();
            world.etcd_state().statuses.insert(name, Err("no pod".into()));
        }
        world.etcd_state().linearizable = false;
    };
    assert_eq!(refused(&unplaced), "3 of 3 members still have their volumes: orders-0, orders-1, orders-2");
    let on_a_dead_node = |world: &mut World| {
        losing(world, &[0, 1]);
        world.nodes()[1].ready = false;
    };
    let reason = "orders-1 is on node-2, which does not answer, so the member may still be running there";
    assert_eq!(refused(&on_a_dead_node), reason);
    let all = |world: &mut World| losing(world, &[0, 1, 2]);
    assert_eq!(refused(&all), "all 3 members have lost their data (orders-0, orders-1, orders-2)");
}

#[test]
fn recover_is_suggested_when_a_survivor_with_password_auth_does_not_respond() {
    let mut world = World::applied(
        "[tls.client]\nmode = \"off\"\n[inherited]\nlabels = { app = \"etcd\" }\nroot_password = \"etcd/password\"\n",
    );
    losing(&mut world, &[0, 1]);
    world.pods()[2].plain = [Side::Client].into();
    world.members = Members::Failed("no answer within the deadline".into());
    let help: String =
        world.plan().into_draft().blocked.into_iter().filter_map(|stop| Some(stop.help?.text())).collect();
    assert!(help.contains("keep the PVC of orders-2") && help.contains("--recover"), "{help}");
}

#[test]
fn a_second_recovery_does_not_use_the_snapshot_of_an_unfinished_first_one() {
    for abandon in [true, false] {
        let mut world = restored();
        let first =
            Restored { source: RestoreSource::Survivors, instead_of: Some("data".into()), old_version: None };
        let saved = Snapshot { path: "/old.db".into(), revision: 1, sha256: "5a".into(), saved_at: NOW };
        world.journal().run =
            Some(run(ResolvedIntent { restore: Some(first), ..ResolvedIntent::default() }, Some(saved)));
        world.live.has_snapshot = true;
        losing(&mut world, &[0, 1]);
        (world.intent.restore, world.intent.abandon) = (Some(Restore::Survivors), abandon);
        let plan = world.plan();
        let saves = "save a snapshot of orders-2, the only member that is left, and verify it";
        assert_eq!((titles(&plan).first(), &plan.saved), (Some(&saves), &None), "abandon: {abandon}");
    }
}

#[test]
fn resumed_recovery_saves_another_snapshot_only_if_the_survivor_has_newer_data() {
    let mut world = World::bootstrapped();
    let begun =
        Restored { source: RestoreSource::Survivors, instead_of: Some("data".into()), old_version: None };
    let saved = Snapshot { path: "/old.db".into(), revision: 1, sha256: "5a".into(), saved_at: NOW };
    world.journal().run =
        Some(run(ResolvedIntent { restore: Some(begun), ..ResolvedIntent::default() }, Some(saved)));
    world.live.has_snapshot = true;
    losing(&mut world, &[0, 1]);
    world.status("orders-2").revision = 1;
    assert!(titles(&world.plan())[0].starts_with("stop "));
    world.status("orders-2").revision = 9000;
    // Not compared with an offline plan: a recording holds no revisions.
    let plan = world.unchecked_plan();
    assert!(titles(&plan)[0].starts_with("save a snapshot of orders-2"));
}

#[test]
fn rebound_pvcs_are_reported_individually_instead_of_as_total_data_loss() {
    let mut world = World::bootstrapped();
    world.stateful_set()["spec"]["replicas"] = 0.into();
    world.pods().clear();
    (world.members, world.handshakes) = (Members::NotRunning, Default::default());
    world.pvcs().iter_mut().for_each(|pvc| pvc.uid.push('x'));
    assert_eq!(codes(&world.plan()), ["plan::claim_lost"; 3]);
}

#[test]
fn recover_reads_the_volume_of_an_unreachable_survivor() {
    let mut world = World::bootstrapped();
    losing(&mut world, &[0, 1]);
    world.pods().iter_mut().for_each(|pod| pod.ready = false);
    (world.members, world.intent.restore) = (Members::Failed("no tunnel".into()), Some(Restore::Survivors));
    let reads = "copy the database from the volume of orders-2, then verify and save the copy";
    assert_eq!(titles(&world.plan()).first(), Some(&reads));
}

#[test]
fn recover_suggests_deleting_the_pod_of_a_survivor_with_a_terminating_pvc() {
    let mut world = World::bootstrapped();
    losing(&mut world, &[0, 1]);
    world.pvcs()[2].terminating = true;
    world.intent.restore = Some(Restore::Survivors);
    warns_of(&world.plan(), "delete pod orders-");
}

#[test]
fn run_summary_mentions_the_recovery_and_the_version_change() {
    let mut world = World::bootstrapped();
    losing(&mut world, &[0, 1]);
    world.intent.restore = Some(Restore::Survivors);
    let line = run_summary(&world.plan(), false, Some("3.6.1"));
    assert!(line.contains(", etcd 3.6.1 -> 3.6.") && line.contains("; requested: recover"), "{line}");
}

#[test]
fn recovering_a_database_at_its_quota_warns_that_the_run_may_stop_early() {
    let mut world = World::bootstrapped();
    losing(&mut world, &[0, 1]);
    world.intent.restore = Some(Restore::Survivors);
    world.status("orders-2").db_size = i64::try_from(world.desired.stack.etcd.quota).expect("small");
    let plan = world.plan();
    assert!(
        plan.is_applicable()
            && plan.warning_texts().concat().contains("may stop after starting the first member"),
        "{plan:?}"
    );
}
