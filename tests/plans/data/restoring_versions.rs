//! Which etcd version a restored cluster may run, including during an upgrade or downgrade.

use etcdctl_stack::{
    plan::Restore,
    value::member::Contents,
    world::observed::{
        DormantCluster, Members, ResolvedIntent,
        journal::{RestoreSource, Restored},
    },
};

use crate::{
    harness::{
        faults::{dies, losing},
        records::snapshot,
        warnings::{WarningTexts, warns_of},
        worlds::{World, reasons},
    },
    members::upgrading::{adopted, run, unfinished_from, want, world},
};

/// A snapshot with the data format of this minor version.
fn snapshot_of(minor: u16) -> Option<Restore> {
    let contents = Contents { format: Some(minor), ..Contents::default() };
    Some(Restore::Snapshot { path: "a.db".into(), sha256: format!("5{minor}"), bytes: 1, contents })
}

/// Records that this world's plan has begun.
fn begin(world: &mut World) -> ResolvedIntent {
    let plan = world.unblocked_plan();
    world.journal().run = Some(crate::harness::records::run(plan.resolved_intent.clone(), None));
    world.journal().version = Some(plan.version.clone());
    plan.resolved_intent.clone()
}

/// Requests a restore after these members have lost their volumes, and with them the quorum.
fn restore_after_losing(world: &mut World, ordinals: &[usize]) {
    losing(world, ordinals);
    world.pods().iter_mut().for_each(|pod| pod.ready = false);
    world.intent.restore = snapshot();
}

#[test]
fn restoring_a_3_4_cluster_requires_changing_the_version_to_3_5() {
    for responds in [true, false] {
        let plan = |wanted: &str| {
            let mut world = adopted("3.4.35", wanted);
            if !responds {
                world.members = Members::Failed("connection refused".into());
                world.pods().iter_mut().for_each(|pod| pod.ready = false);
            }
            world.intent.restore = snapshot();
            world.plan()
        };
        for wanted in ["3.4.35", "3.6.18"] {
            let reason = "etcd 3.4.35 has no `etcdutl`, so the restored cluster has to run 3.5";
            assert!(reasons(&plan(wanted)).contains(&("plan::cannot_restore", reason)), "{wanted}");
        }
        let plan = plan("3.5.37");
        assert_eq!(reasons(&plan), []);
        warns_of(&plan, "the restored cluster will run etcd 3.5.37, not 3.4.35");
        warns_of(&plan, "`--restore previous` cannot undo this restore");
    }
}

#[test]
fn restore_records_the_etcd_version_that_wrote_the_previous_data_directory() {
    for runs in ["3.4.35", "3.5.32"] {
        let mut world = adopted(runs, "3.5.37");
        // An earlier upgrade says nothing about the data.
        unfinished_from(&mut world, "3.3.27");
        world.intent.restore = snapshot();
        let run = crate::harness::records::run(world.plan().into_draft().resolved_intent, None);
        let journal = world.journal();
        (journal.run, journal.version) = (Some(run), Some("3.5.37".into()));
        journal.data_dir = Some("default.etcd".into());
        journal
            .dormant_clusters
            .insert("new".into(), DormantCluster { is_new: true, ..DormantCluster::default() });
        journal.use_data_dir("new");
        assert_eq!(journal.dormant_clusters["default.etcd"].version.as_deref(), Some(runs));
        assert_eq!(journal.from_version, None);
    }
}

#[test]
fn restore_during_a_stalled_version_change_uses_a_version_that_can_read_the_data() {
    let [old, middle, new] = ["3.4.35", "3.5.37", "3.6.18"];
    // Columns: previous version, template, members that answer, stack file, expected `old_version`.
    for (before, template, answering, wanted, expected) in [
        (middle, new, &[middle, middle][..], middle, middle),
        (middle, new, &[middle, middle], new, middle),
        (middle, new, &[middle, new], middle, middle),
        (middle, new, &[middle, new], new, new),
        (middle, new, &[new, new], middle, new),
        (middle, new, &[], middle, new),
        (middle, new, &[], new, new),
        (new, middle, &[new, middle], new, new),
        (old, middle, &[old, old], middle, old),
    ] {
        let mut world = adopted(template, wanted);
        unfinished_from(&mut world, before);
        for (ordinal, member) in ["orders-0", "orders-1", "orders-2"].into_iter().enumerate() {
            if let Some(version) = answering.get(ordinal) {
                run(&mut world, member, version);
            } else {
                world.etcd_state().statuses.insert(member.to_owned(), Err("connection refused".to_owned()));
                world.pods()[ordinal].ready = false;
            }
        }
        if answering.is_empty() {
            world.members = Members::Failed("connection refused".into());
        }
        world.intent.restore = snapshot();
        let plan = world.plan();
        let case = format!("{answering:?} to {wanted}: {:?}", reasons(&plan));
        let restored = plan.resolved_intent.restore.as_ref().expect("it is requested");
        assert_eq!(restored.old_version.as_deref(), Some(expected), "{case}");
        assert_eq!(plan.is_applicable(), expected == wanted || expected == old, "{case}");
        assert!(!plan.is_applicable() || !plan.warning_texts().concat().contains("graded from"), "{case}");
    }
}

#[test]
fn running_restore_stays_approved_when_a_member_restarts_with_another_version() {
    for (runs, later) in [("3.4.35", "3.5.37"), ("3.5.37", "3.5.32")] {
        let mut world = adopted(runs, "3.5.37");
        world.intent.restore = snapshot();
        let approved = begin(&mut world);
        run(&mut world, "orders-2", later);
        assert!(world.plan().resolved_intent.is_same(&approved), "{runs}");
        // Before the run begins, only a different minor version matters.
        world.journal().run = None;
        assert_eq!(world.plan().resolved_intent.is_same(&approved), runs == "3.5.37");
    }
}

/// The upgrade may have got far enough to change the format of the data.
#[test]
fn restore_does_not_downgrade_stopped_members_after_an_unfinished_upgrade() {
    let mut world = world("3.7.3", "3.7.3");
    unfinished_from(&mut world, "3.6.18");
    world.intent.restore = snapshot();
    begin(&mut world);
    want(&mut world, "3.6.18");
    world.pods().clear();
    world.members = Members::NotRunning;
    for restore in [snapshot(), None] {
        world.intent.restore = restore;
        let plan = world.plan();
        assert!(
            reasons(&plan).iter().any(|(_, reason)| reason.contains("may no longer be able to read")),
            "{:?}",
            reasons(&plan)
        );
    }
    world.intent.abandon = true;
    assert_eq!(reasons(&world.plan()), []);
    // If no restore stopped the members, there is nothing to abandon.
    (world.journal().run, world.intent.restore) = (None, snapshot());
    let reason = "a restore cannot also change etcd from 3.7.3 to 3.6.18";
    assert_eq!(reasons(&world.plan()), [("plan::cannot_restore", reason)]);
}

#[test]
fn restore_can_change_the_minor_version_if_the_cluster_has_lost_all_data() {
    let mut world = world("3.5.37", "3.7.3");
    restore_after_losing(&mut world, &[0, 1, 2]);
    want(&mut world, "3.7.3");
    (world.members, world.intent.restore) = (Members::Failed("connection refused".into()), snapshot_of(7));
    warns_of(&world.plan(), "the restored cluster will run etcd 3.7.3, not 3.5.37");
    // A member that is down may still have its data.
    let recorded = begin(&mut world).restore.and_then(|restored| restored.old_version);
    assert_eq!(recorded.as_deref(), Some("3.5.37"));
    want(&mut world, "3.6.18");
    world.intent.restore = snapshot_of(6);
    assert_eq!(reasons(&world.plan()), []);
    // Resuming without `--restore` checks the first snapshot again.
    world.intent.restore = None;
    let reason = "the snapshot has the data format of etcd 3.7, which is too new for 3.6.18";
    assert_eq!(reasons(&world.plan()), [("plan::cannot_restore", reason)]);
}

#[test]
fn restore_cannot_change_the_minor_version_while_a_member_responds() {
    let mut world = world("3.6.15", "3.7.3");
    restore_after_losing(&mut world, &[1, 2]);
    let reason = "a restore cannot also change etcd from 3.6.15 to 3.7.3";
    assert_eq!(reasons(&world.plan()), [("plan::cannot_restore", reason)]);
}

#[test]
fn a_restore_stays_approved_after_the_last_member_stops() {
    let mut world = world("3.6.15", "3.6.18");
    restore_after_losing(&mut world, &[1, 2]);
    let approved = begin(&mut world);
    world.members = Members::Failed("connection refused".into());
    assert!(world.plan().resolved_intent.is_same(&approved));
}

#[test]
fn restore_to_a_newer_version_resumes_after_the_pods_that_showed_data_loss_are_gone() {
    for (old, other) in [("3.6.18", "3.6.18"), ("3.4.35", "3.5.37")] {
        let mut world = adopted(old, "3.7.3");
        (0..3).for_each(|ordinal| dies(&mut world, ordinal, "invalid database"));
        world.members = Members::Failed("connection refused".into());
        world.intent.restore = snapshot_of(7);
        begin(&mut world);
        world.pods().clear();
        (world.members, world.intent.restore) = (Members::NotRunning, None);
        let plan = world.plan();
        assert_eq!(reasons(&plan), [], "{old}");
        assert!(
            plan.warning_texts().concat().contains("`--restore previous` cannot undo this restore"),
            "{old}"
        );
        world.desired = adopted(old, other).desired;
        let reason = format!("the snapshot has the data format of etcd 3.7, which is too new for {other}");
        assert_eq!(reasons(&world.plan()), [("plan::cannot_restore", reason.as_str())]);
    }
}

#[test]
fn a_restore_from_3_4_can_be_abandoned_while_the_data_is_untouched() {
    let abandoned = |old: &str, wanted: &str| {
        let mut world = adopted("3.5.37", wanted);
        unfinished_from(&mut world, "3.4.35");
        let source = RestoreSource::Snapshot {
            sha256: "5a".into(),
            path: "a.db".into(),
            contents: Default::default(),
        };
        let restore =
            Some(Restored { source, instead_of: Some("default.etcd".into()), old_version: Some(old.into()) });
        world.journal().run =
            Some(crate::harness::records::run(ResolvedIntent { restore, ..ResolvedIntent::default() }, None));
        world.stateful_set()["spec"]["replicas"] = 0.into();
        world.pods().clear();
        (world.members, world.intent.abandon) = (Members::NotRunning, true);
        world.plan()
    };
    assert_eq!(reasons(&abandoned("3.4.35", "3.4.35")), []);
    // The restore began during an upgrade, so either version may be the one that starts.
    assert_eq!(reasons(&abandoned("3.5.37", "3.4.35")), []);
    assert_eq!(reasons(&abandoned("3.5.37", "3.5.37")), []);
    let reason = "etcd cannot change from 3.4.35 to 3.5.37 while no member is running";
    let plan = abandoned("3.4.35", "3.5.37");
    assert_eq!(reasons(&plan), [("plan::upgrade", reason)]);
    let help = plan.blocked[0].help_message().text();
    assert!(help.contains("apply with `--abandon`"), "{help}");
}

#[test]
fn the_minor_version_cannot_change_while_a_restore_is_finishing() {
    for (runs, wanted, is_blocked) in [
        ("3.5.37", "3.4.35", true),
        ("3.7.3", "3.6.18", true),
        ("3.5.37", "3.6.18", true),
        ("3.6.15", "3.6.18", false),
    ] {
        let mut world = adopted(runs, wanted);
        let journal = world.journal();
        journal.data_dir = Some("default.etcd".into());
        journal
            .dormant_clusters
            .insert("new".into(), DormantCluster { is_new: true, ..DormantCluster::default() });
        journal.use_data_dir("new");
        let plan = world.plan();
        let is_it = |(_, reason): &(&str, &str)| reason.ends_with("switched to the restored data");
        assert_eq!(reasons(&plan).iter().any(is_it), is_blocked, "{runs}: {:?}", reasons(&plan));
        // That restore has finished. A new one is requested, but has not switched data directories yet.
        world.journal().cluster_id = Some(crate::harness::worlds::CLUSTER);
        world.intent.restore = snapshot();
        assert!(!reasons(&world.plan()).iter().any(is_it), "{runs}");
    }
}
