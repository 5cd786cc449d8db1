//! Plans and advice after a disaster, depending on what has survived: databases on volumes, snapshots,
//! the change log, or a journal whose CAs are lost.

use etcdctl_stack::{
    output::plan_file::PlanFile,
    plan::{Remedy, Restore, remedy},
    report::status::State,
    value::{certificate::Side, member::Id},
    world::{
        observed::{
            Journal, KnownSnapshot, Lookup, Members, PodProblem, Pvc, ResolvedIntent,
            journal::{BootstrapRecord, RestoreSource, Restored, Snapshot},
        },
        recording::Recording,
    },
};

use crate::harness::{
    records::{run, snapshot},
    warnings::warns_of,
    worlds::{CLUSTER, NOW, World, codes, days, pvc, stack, titles},
};

/// Every member exits, because its log is damaged.
pub fn after_a_power_cut() -> World {
    let mut world = World::bootstrapped();
    for pod in world.pods() {
        let (reason, log_tail) = ("Error".into(), Some("walpb: crc mismatch".into()));
        pod.problem = Some(PodProblem { reason, message: String::new(), log_tail, exit_code: Some(1) });
        pod.ready = false;
    }
    world.members = Members::Failed("connection refused".into());
    world
}

fn has_snapshot(world: &mut World, cluster_id: Id, revision: i64) {
    let path = "/backups/monday.db".into();
    world.live.snapshots.found.push(KnownSnapshot { path, cluster_id, revision, saved_at: NOW, bytes: 9 });
}

/// A recovery has found these revisions on the volumes, and has stopped there.
fn has_read(world: &mut World, revisions: [Option<i64>; 3]) {
    let begun =
        Restored { source: RestoreSource::Survivors, instead_of: Some("data".into()), old_version: None };
    let read = (0..3).map(|ordinal| format!("orders-{ordinal}")).zip(revisions).collect();
    world.journal().run =
        Some(run(ResolvedIntent { restore: Some(begun), read, ..ResolvedIntent::default() }, None));
}

/// The advice: flags of `apply`, or something else.
fn advice(world: &World) -> String {
    match remedy(&world.desired, &world.observed(), &world.plan(), NOW) {
        Some(Remedy::Apply { flags, .. }) => flags.join(" "),
        other => format!("{other:?}"),
    }
}

#[test]
fn recovery_from_volumes_is_suggested_before_a_snapshot_when_all_members_crash() {
    let mut world = after_a_power_cut();
    has_snapshot(&mut world, CLUSTER, 40);
    assert!(!format!("{:?}", world.plan().blocked).contains("lost"));
    assert_eq!(advice(&world), "--recover --allow-rollback");
    world.intent.restore = Some(Restore::Survivors);
    let plan = world.plan();
    assert!(titles(&plan)[0].starts_with("copy the databases from the volumes of orders-0"));
    warns_of(&plan, "the newest snapshot has revision 40");
}

#[test]
fn restoring_a_snapshot_is_suggested_if_the_volumes_are_unreadable_or_have_older_data() {
    for (revisions, code) in
        [([None; 3], "plan::data_gone"), ([None, Some(39), None], "plan::snapshot_is_newer")]
    {
        let mut world = after_a_power_cut();
        has_snapshot(&mut world, CLUSTER, 40);
        has_read(&mut world, revisions);
        assert_eq!(codes(&world.plan()), [code]);
        assert_eq!(advice(&world), "--restore /backups/monday.db --allow-rollback");
    }
}

#[test]
fn advice_reports_no_backup_only_after_checking_every_location() {
    let mut world = after_a_power_cut();
    has_read(&mut world, [None; 3]);
    assert!(advice(&world).contains("NoCopy"), "{}", advice(&world));
    world.live.snapshots.unread = Some("the bucket was not listed".into());
    assert!(advice(&world).contains("find a snapshot"), "{}", advice(&world));
    world.desired = crate::harness::worlds::stack("[backup]\nclaim = 'backups'\nimage = 'tool:1'");
    assert!(advice(&world).contains("`etcdctl-stack plan FILE --restore latest`"), "{}", advice(&world));
}

#[test]
fn replacing_a_lost_ca_requires_allow_new_certificates() {
    let mut world = World::bootstrapped();
    world.intent.allow_new_certificates = true;
    assert!(world.plan().is_empty(), "it means nothing while the CAs are there");

    let key = world.desired.names.client_ca();
    world.delete(&key);
    world.intent.allow_new_certificates = false;
    assert_eq!(codes(&world.plan()), ["plan::authority_lost"]);
    assert_eq!(advice(&world), "--allow-new-certificates --allow-downtime");
    world.intent.allow_new_certificates = true;
    let plan = world.plan();
    assert_eq!((codes(&plan).len(), &plan.resolved_intent.reissue), (0, &[Side::Client].into()));
    warns_of(&plan, "clients need new certificates");
}

#[test]
fn data_is_not_reported_lost_while_pvcs_cannot_be_read() {
    let mut world = after_a_power_cut();
    has_snapshot(&mut world, CLUSTER, 40);
    world.live.pvcs = Lookup::Failed("too many requests".into());
    assert!(!codes(&world.plan()).contains(&"plan::data_gone"));
    assert_eq!(advice(&world), "None");
}

#[test]
fn advice_leaves_the_snapshot_choice_to_the_user_if_the_bucket_was_not_listed() {
    let mut world = World::with_namespace();
    world.live.snapshots.unread = Some("the bucket was not listed".into());
    warns_of(&world.plan(), "the bucket was not listed");
    has_snapshot(&mut world, Id(7), 40);
    assert!(advice(&world).contains("Choose { what: \"the bucket was not listed"), "{}", advice(&world));
}

#[test]
fn advice_for_a_member_on_a_cordoned_node_is_to_uncordon_it() {
    let mut world = World::bootstrapped();
    let message =
        "0/3 nodes are available: 1 node(s) were unschedulable, 2 node(s) had volume node affinity conflict";
    let reason = "Unschedulable".into();
    let pod = &mut world.pods()[1];
    pod.problem = Some(PodProblem { reason, message: message.into(), log_tail: None, exit_code: None });
    (pod.ready, pod.node) = (false, None);
    world.etcd_state().statuses.insert("orders-1".into(), Err("its pod is Pending".into()));
    assert!(advice(&world).contains("`kubectl uncordon`"), "{}", advice(&world));
}

#[test]
fn a_recovery_reads_the_volumes_of_members_that_someone_else_has_stopped() {
    let mut world = after_a_power_cut();
    has_read(&mut world, [None; 3]);
    let begun = world.journal().run.as_mut().unwrap();
    begun.resolved_intent.read.clear();
    begun.snapshot =
        Some(Snapshot { path: "/last.db".into(), revision: 5, sha256: "5a".into(), saved_at: NOW });
    world.live.has_snapshot = true;
    world.stateful_set()["spec"]["replicas"] = 0.into();
    assert!(titles(&world.plan())[0].starts_with("copy the database"), "{:?}", titles(&world.plan()));
}

/// Journals of format 1.1, and recordings and plans of 1.2, added the volumes that were read and the
/// CAs that are given up.
#[test]
fn oldest_file_formats_that_record_a_recovery_can_still_be_read() {
    let journal: Journal = serde_json::from_str(include_str!("../../fixtures/journals/1.1.json")).unwrap();
    let recording = Recording::read(include_str!("../../fixtures/recordings/1.2.json")).unwrap();
    let Lookup::Found(recorded) = recording.observed().live.journal else { panic!("it has a journal") };
    for resolved_intent in [journal, recorded].map(|journal| journal.run.unwrap().resolved_intent) {
        assert_eq!(resolved_intent.read.into_values().collect::<Vec<_>>(), [None, Some(39), None]);
        assert_eq!(resolved_intent.reissue, [Side::Peer].into());
    }
    assert!(
        PlanFile::read(include_str!("../../fixtures/saved/1.2.json"))
            .unwrap()
            .text()
            .contains("read_volumes")
    );
}

#[test]
fn restoring_the_change_log_is_suggested_unless_a_volume_has_newer_data() {
    let mut world = after_a_power_cut();
    has_snapshot(&mut world, CLUSTER, 40);
    has_snapshot(&mut world, CLUSTER, 90);
    world.live.snapshots.found[1].path = "@end".into();
    assert_eq!(advice(&world), "--recover --allow-rollback");
    has_read(&mut world, [Some(91), None, Some(50)]);
    assert!(!advice(&world).contains("@end"));
    has_read(&mut world, [Some(89), None, Some(50)]);
    assert!(world.plan().blocked[0].reason.text().contains("the change log is newer"));
    assert!(advice(&world).contains("--restore @end"), "{}", advice(&world));
}

#[test]
fn backup_of_another_cluster_is_offered_as_an_alternative_to_recovery() {
    let mut world = after_a_power_cut();
    has_snapshot(&mut world, Id(7), 40);
    let advice = advice(&world);
    for words in ["Choose", "--restore /backups/monday.db", "--recover", "may leave out writes of cluster 7"]
    {
        assert!(advice.contains(words), "{advice}");
    }
    world.intent.restore = Some(Restore::Survivors);
    warns_of(&world.plan(), "may leave out writes of cluster 7");
}

#[test]
fn restoring_a_lost_stack_needs_allow_rollback_if_it_leaves_out_a_later_backup() {
    let backup = |path: &str, cluster_id, revision, day| KnownSnapshot {
        path: path.into(),
        cluster_id,
        revision,
        saved_at: days(day),
        bytes: 9,
    };
    let monday = || backup("/backups/monday.db", CLUSTER, 40, -2);
    for (what, backups, is_rollback) in [
        ("the only backup", vec![monday()], false),
        ("later writes", vec![backup("/backups/tuesday.db", CLUSTER, 90, -1), monday()], true),
        ("no later writes", vec![backup("/backups/tuesday.db", CLUSTER, 40, -1), monday()], false),
        ("a later cluster", vec![backup("/backups/tuesday.db", Id(7), 9, -1), monday()], true),
        ("an earlier cluster", vec![monday(), backup("/backups/sunday.db", Id(7), 90, -3)], false),
        ("a file from elsewhere", vec![backup("/backups/tuesday.db", CLUSTER, 90, -1)], false),
    ] {
        for storage in ["", "[storage]\nkind = 'memory'\n"] {
            let mut world = World::with_namespace();
            world.desired = stack(storage);
            world.intent.restore = snapshot();
            world.live.snapshots.found = backups.clone();
            let plan = world.unchecked_plan();
            assert_eq!((codes(&plan), plan.needs().rollback), (vec![], is_rollback), "{what} {storage}");
        }
    }
}

#[test]
fn restore_bumps_the_revision_past_every_known_backup() {
    let mut world = World::with_namespace();
    world.intent.restore = snapshot();
    has_snapshot(&mut world, Id(7), 2_000_000_125);
    world.live.snapshots.found[0].path = "/backups/later.db".into();
    // `World::plan` expects the same from a recording, which has no backups.
    let steps = world.unchecked_plan().into_draft().steps;
    assert!(format!("{steps:?}").contains("--bump-revision=3000000000"));
}

#[test]
fn status_reports_a_stack_as_absent_only_if_no_pvc_may_hold_data() {
    let state_and_problems = |world: &World| {
        let status = world.report();
        (status.state, status.problems)
    };
    let mut begun = World::with_namespace();
    let bootstrap = Some(BootstrapRecord { started_at: NOW, pvc_uid: None, snapshot: None });
    begun.live.journal = Lookup::Found(Journal { bootstrap, ..Journal::default() });
    assert_eq!(state_and_problems(&begun), (State::Absent, Vec::new()));
    for (ordinal, file) in [(0, ""), (1, ""), (0, "[cluster]\nhibernate = true\n")] {
        let mut world = World::with_namespace();
        world.desired = stack(file);
        world.live.pvcs = Lookup::Found(vec![Pvc { cluster_id: None, ..pvc(&world.desired, ordinal) }]);
        let problem = format!("no cluster is recorded, but data-orders-{ordinal} may have data");
        assert_eq!(state_and_problems(&world), (State::Unhealthy, vec![problem.into()]));
    }
}
