//! Plans that replace a cluster's data, either with a snapshot or with the data from before the last
//! restore (`--restore previous`).

use std::assert_matches;

use etcdctl_stack::{
    desired::{drill_pod, restore_pod, restorer},
    plan::{Action, Plan, Restore},
    value::member::{Id, Role},
    world::observed::{
        DormantCluster, DryRun, Lookup, Members, ResolvedIntent,
        journal::{BootstrapRecord, RestoreSource, Restored},
    },
};

use crate::harness::{
    faults::losing,
    records::{run, snapshot, snapshot_at},
    warnings::{WarningTexts, warns_of},
    worlds::{NOW, World, codes, reasons, titles},
};

/// A cluster that was restored; what it had before is on all of its volumes.
pub fn restored() -> World {
    let mut world = World::bootstrapped();
    let journal = world.journal();
    let earlier = DormantCluster {
        is_new: false,
        bootstrap: journal.bootstrap.clone(),
        cluster_id: Some(Id(0xa1)),
        members: journal.members.clone(),
        ..DormantCluster::default()
    };
    journal.data_dir = Some("data-1".into());
    journal.before = Some("data".into());
    journal.dormant_clusters.insert("data".into(), earlier);
    let pvc_uid = journal.bootstrap.as_ref().and_then(|bootstrap| bootstrap.pvc_uid.clone());
    journal.bootstrap = Some(BootstrapRecord { started_at: NOW, pvc_uid, snapshot: Some("5a".into()) });
    let bootstrap = world.desired.names.bootstrap();
    world.body(&bootstrap)["data"]["data-folder"] = "data-1".into();
    world
}

#[track_caller]
pub fn needs(plan: &Plan, downtime: usize, rollback: bool) {
    let needs = plan.needs();
    assert_eq!(reasons(plan), []);
    assert_eq!((needs.downtime.len(), needs.rollback, needs.data_loss.len()), (downtime, rollback, 0));
}

#[test]
fn restore_saves_a_snapshot_and_stops_the_members_but_deletes_no_data() {
    let mut world = World::bootstrapped();
    world.intent.restore = snapshot();
    let plan = world.plan();
    needs(&plan, 3, true);
    assert_eq!(
        titles(&plan)[..5],
        [
            "transfer monday.db into the Kubernetes cluster and verify it there, before stopping the members",
            "save a snapshot and verify it",
            "stop orders-0, orders-1, orders-2, and wait until their pods are gone: the cluster is unavailable for \
             about 10 s",
            "restore monday.db into a new folder on the volume of orders-0",
            "replicas 0 -> 1, then wait until orders-0 is the leader: clients can connect again",
        ]
    );
    assert!(plan.complete && plan.voters.after == 3, "{:?}", titles(&plan));
    warns_of(&plan, "in the directory `data`");
    let deletes = |action: &Action| matches!(action, Action::DeletePvc { .. } | Action::Empty { .. });
    assert!(!plan.steps.iter().flat_map(|step| &step.actions).any(deletes));
    // The snapshot may have been saved during a downgrade, which keeps members from joining.
    assert_matches!(plan.steps[5].actions[..], [Action::RecordCluster, .., Action::Downgrade { to: None }]);
}

#[test]
fn restore_plan_digest_depends_on_the_snapshot_hash_but_not_its_directory() {
    let digest = |path: &str, sha256: &str| {
        let mut world = World::bootstrapped();
        world.intent.restore = snapshot_at(path, sha256, 9);
        world.plan().into_draft().digest
    };
    assert_eq!(digest("/a/one.db", "5a"), digest("/b/one.db", "5a"));
    assert_ne!(digest("/a/one.db", "5a"), digest("/a/one.db", "5b"));
}

#[test]
fn bootstrapping_from_a_snapshot_requires_no_allowance() {
    let mut world = World::with_namespace();
    world.intent.restore = snapshot();
    let plan = world.plan();
    needs(&plan, 0, false);
    let titles = titles(&plan);
    assert!(titles.contains(&"restore monday.db into a new folder on the volume of orders-0"), "{titles:?}");
    assert!(!titles.iter().any(|title| title.contains("to bootstrap the cluster")), "{titles:?}");
}

#[test]
fn restore_stops_an_unavailable_cluster_without_saving_a_snapshot() {
    let mut world = World::bootstrapped();
    world.intent.restore = snapshot();
    world.members = Members::Failed("nobody answers".into());
    world.pods().iter_mut().for_each(|pod| pod.ready = false);
    let plan = world.plan();
    needs(&plan, 0, true);
    assert!(titles(&plan)[0].starts_with("stop orders-0, orders-1, orders-2"), "{:?}", titles(&plan));
}

#[test]
fn restored_cluster_needs_no_further_changes_and_the_restore_can_be_undone() {
    let mut world = restored();
    let plan = world.plan();
    assert!(plan.is_empty(), "{:?} {:?}", titles(&plan), plan.blocked);
    world.intent.restore = Some(Restore::Previous);
    let plan = world.plan();
    needs(&plan, 3, true);
    assert_eq!(
        titles(&plan)[2..],
        [
            "switch the members back to the data from before the last restore",
            "replicas 0 -> 3: bring orders-0, orders-1, orders-2 back with their data",
        ]
    );
}

#[test]
fn second_restore_bumps_the_revision_further_than_the_first() {
    let skipped = |mut world: World| {
        world.intent.restore = snapshot();
        let plan = world.plan();
        let actions = plan.steps.iter().flat_map(|step| &step.actions);
        let pods = actions.filter_map(|action| match action {
            Action::Restore { pod, .. } => Some(pod.body.to_string()),
            _ => None,
        });
        let pod = pods.collect::<String>();
        let rest = pod.split_once("--bump-revision=").expect("it skips some").1;
        rest.split('"').next().expect("a number").to_owned()
    };
    assert_eq!([skipped(World::bootstrapped()), skipped(restored())], ["1000000000", "3000000000"]);
}

#[test]
fn undoing_a_restore_requires_a_quorum_of_the_original_volumes() {
    let mut world = restored();
    world.intent.restore = Some(Restore::Previous);
    let replace = |world: &mut World, ordinal: usize| {
        let uid = format!("new-{ordinal}");
        world.pvcs()[ordinal].uid.clone_from(&uid);
        world.journal().members.get_mut(&format!("orders-{ordinal}")).expect("a member").pvc_uid = uid;
    };
    replace(&mut world, 1);
    let plan = world.unblocked_plan();
    assert!(plan.steps.iter().any(|step| step.title.contains("bring orders-0, orders-2 back")));
    warns_of(&plan, "orders-1 cannot restart with its data");

    replace(&mut world, 2);
    let reason = "the data from before the last restore is incomplete: the volume of orders-1, orders-2 was lost or replaced";
    assert_eq!(reasons(&world.plan()), [("plan::nothing_to_restore", reason)]);
}

#[test]
fn restore_cannot_be_undone_if_the_minor_version_or_peer_urls_changed() {
    let refused = |change: &dyn Fn(&mut DormantCluster)| {
        let mut world = restored();
        world.intent.restore = Some(Restore::Previous);
        change(world.journal().dormant_clusters.get_mut("data").expect("it is there"));
        world.plan().blocked.first().map_or_default(|stop| stop.reason.text())
    };
    assert_eq!(refused(&|_| {}), "");
    let older = refused(&|earlier| earlier.version = Some("3.5.37".into()));
    assert_eq!(
        older,
        "the data from before the last restore was written by etcd 3.5.37, but the stack file asks for 3.6.18"
    );
    let plain = refused(&|earlier| {
        let first = earlier.members.get_mut("orders-0").expect("a member");
        first.peer_url = first.peer_url.replace("https", "http");
    });
    assert!(plain.starts_with("before the last restore, orders-0 had another address: http://"), "{plain}");
}

/// The run was interrupted after members had been sent to the other data directory.
#[test]
fn repeating_an_interrupted_undo_does_not_redo_the_restore() {
    let mut world = restored();
    let returning = Restored {
        source: RestoreSource::DataDir("data-1".into()),
        instead_of: Some("data".into()),
        old_version: None,
    };
    world.journal().run =
        Some(run(ResolvedIntent { restore: Some(returning), ..ResolvedIntent::default() }, None));
    world.intent.restore = Some(Restore::Previous);
    let plan = world.plan();
    assert!(plan.steps.is_empty() && plan.blocked.is_empty(), "{:?} {:?}", titles(&plan), plan.blocked);
}

#[test]
fn restore_is_blocked_if_the_snapshot_is_too_large() {
    let mut world = World::bootstrapped();
    world.intent.restore = snapshot_at("large.db", "5a", 9 << 30);
    assert_eq!(codes(&world.plan()), ["plan::no_room"]);
    for mut world in [World::bootstrapped(), World::with_namespace()] {
        world.intent.restore = snapshot_at("a.db", "5a", 5 << 30);
        assert!(reasons(&world.plan())[0].1.contains("leaves no room for writes"));
    }
    let mut world = restored();
    world.intent.restore = snapshot();
    warns_of(&world.plan(), "still hold data from before an earlier restore");
}

#[test]
fn restore_is_blocked_if_the_snapshot_is_incompatible_with_the_cluster() {
    let table = [
        ("", Some(7), None, false, Some("the data format of etcd 3.7")),
        ("", Some(6), Some(5), true, None),
        ("[cluster]\nversion = \"3.5.37\"\n", None, Some(5), false, None),
        (
            "[cluster]\nversion = \"3.5.37\"\n",
            Some(6),
            Some(6),
            false,
            Some("during a downgrade to etcd 3.6"),
        ),
        ("[tls.client]\nmode = \"server\"\n", None, None, true, Some("has auth enabled")),
    ];
    for (file, format, downgrade, has_auth, reason) in table {
        let mut world = World::applied(file);
        let runs = world.desired.stack.version.to_string();
        for member in ["orders-0", "orders-1", "orders-2"] {
            crate::members::upgrading::run(&mut world, member, &runs);
        }
        let contents = etcdctl_stack::value::member::Contents { format, downgrade, has_auth };
        world.intent.restore =
            Some(Restore::Snapshot { path: "a.db".into(), sha256: "5a".into(), bytes: 1, contents });
        let plan = world.plan();
        let found = reason.is_none_or(|reason| reasons(&plan).iter().any(|one| one.1.contains(reason)));
        assert!(found && plan.is_applicable() == reason.is_none(), "{:?}", reasons(&plan));
        // A restore that resumes without the flag is checked in the same way.
        (world.journal().run, world.intent.restore) = (Some(run(plan.resolved_intent.clone(), None)), None);
        assert_eq!(reasons(&world.plan()), reasons(&plan));
    }
}

/// Its PVCs are still there, and a restore must not take their data out of reach.
#[test]
fn restore_after_destroy_preserves_the_old_data_directory() {
    let mut world = World::bootstrapped();
    for key in [world.desired.names.bootstrap(), world.desired.names.stateful_set()] {
        world.delete(&key);
    }
    world.live.pods = Lookup::Found(Vec::new());
    world.members = Members::NotRunning;
    world.intent.restore = snapshot();
    let plan = world.plan();
    needs(&plan, 0, true);
    let restored = plan.resolved_intent.restore.as_ref().expect("it is asked for");
    assert_eq!(restored.instead_of.as_deref(), Some("data"));
}

/// A member that left the restored cluster has data in its directory.
#[test]
fn pvc_of_a_member_that_left_after_a_restore_is_deleted_before_a_new_member_joins() {
    let joins = |was_used: bool| {
        let mut world = restored();
        let uid = world.pvcs()[2].uid.clone();
        world.pvcs()[2].cluster_id = None;
        world.journal().members.remove("orders-2");
        world.etcd_state().membership.members.truncate(2);
        world.etcd_state().statuses.remove("orders-2");
        world.pods().truncate(2);
        world.stateful_set()["spec"]["replicas"] = 2.into();
        if was_used {
            world.journal().left.insert(uid);
        }
        titles(&world.plan()).join("\n")
    };
    assert!(joins(false).starts_with("add orders-2 as a learner"), "{}", joins(false));
    assert!(
        joins(true).contains("delete PersistentVolumeClaim/etcd-orders/data-orders-2"),
        "{}",
        joins(true)
    );
}

#[test]
fn restore_is_blocked_by_orphaned_pods_or_an_upgrade_or_missing_previous_data() {
    let mut never = World::bootstrapped();
    never.intent.restore = Some(Restore::Previous);
    assert_eq!(codes(&never.plan()), ["plan::nothing_to_restore"]);

    let mut newer = World::wanting("[cluster]\nversion = \"3.7.3\"\n");
    newer.intent.restore = snapshot();
    assert_eq!(reasons(&newer.plan())[0].1, "a restore cannot also change etcd from 3.6.18 to 3.7.3");

    let mut orphaned = World::bootstrapped();
    orphaned.intent.restore = snapshot();
    orphaned.delete(&orphaned.desired.names.stateful_set());
    assert!(codes(&orphaned.plan()).contains(&"plan::cannot_restore"));
}

/// The journal was deleted after a restore: only the bootstrap list says where the data is.
#[test]
fn restored_members_keep_their_data_directory_when_the_journal_is_lost() {
    let mut world = restored();
    world.live.journal = Lookup::Absent;
    let plan = world.plan();
    let sent = plan.steps.iter().flat_map(|step| &step.actions).filter_map(|action| match action {
        Action::Apply { object, .. } => object.body.pointer("/data/data-folder").cloned(),
        _ => None,
    });
    assert!(sent.into_iter().all(|dir| dir == "data-1"), "{:?}", titles(&plan));
    assert!(!codes(&plan).contains(&"plan::other_data_folder"));
}

/// It would return to the data from before the restore before that one.
#[test]
fn undoing_a_restore_is_blocked_until_a_second_restore_has_switched_data_directories() {
    let mut world = restored();
    let source =
        RestoreSource::Snapshot { sha256: "5b".into(), path: "/new.db".into(), contents: Default::default() };
    let second = Restored { source, instead_of: Some("data-1".into()), old_version: None };
    world.journal().run =
        Some(run(ResolvedIntent { restore: Some(second), ..ResolvedIntent::default() }, None));
    world.intent.restore = Some(Restore::Previous);
    for abandon in [false, true] {
        world.intent.abandon = abandon;
        assert_eq!(codes(&world.plan()), ["plan::nothing_to_restore"]);
    }
}

#[test]
fn restore_cannot_be_combined_with_maintain() {
    let mut world = World::bootstrapped();
    (world.intent.restore, world.intent.maintain) = (snapshot(), true);
    assert_eq!(codes(&world.plan()), ["plan::cannot_restore"]);
}

#[test]
fn undoing_a_restore_is_only_offered_if_all_members_have_their_data() {
    let promises = |world: &World| world.plan().warning_texts().concat().contains("--restore previous");
    let mut world = World::bootstrapped();
    world.intent.restore = snapshot();
    world.members = Members::Failed("nobody answers".into());
    world.pods().iter_mut().for_each(|pod| pod.ready = false);
    assert!(promises(&world));
    let pvc = &mut world.pvcs()[1];
    (pvc.uid, pvc.cluster_id) = ("new".to_owned(), None);
    assert!(!promises(&world));
}

#[test]
fn restoring_over_ready_but_unreachable_members_requires_skip_snapshot() {
    let mut world = World::bootstrapped();
    (world.intent.restore, world.members) = (snapshot(), Members::Failed("no tunnel".into()));
    assert!(!world.plan().is_applicable());
    world.intent.skip_snapshot = true;
    needs(&world.plan(), 3, true);
}

#[test]
fn restore_cannot_be_undone_if_most_volumes_are_lost() {
    let mut world = restored();
    world.pvcs()[1].phase = "Lost".into();
    world.pvcs()[0].phase = "Lost".into();
    world.intent.restore = Some(Restore::Previous);
    assert!(codes(&world.plan()).contains(&"plan::nothing_to_restore"));
}

#[test]
fn restore_cannot_be_combined_with_a_storage_size_change() {
    let mut world = World::wanting("[storage]\nsize = \"20Gi\"\n");
    world.intent.restore = snapshot();
    assert!(codes(&world.plan()).contains(&"plan::cannot_restore"));
}

#[test]
fn restore_is_blocked_if_the_node_of_a_member_is_not_ready() {
    let mut world = World::bootstrapped();
    world.nodes()[2].ready = false;
    world.intent.restore = snapshot();
    assert!(codes(&world.plan()).contains(&"plan::cannot_restore"));
    world.etcd_state().linearizable = false;
    assert!(codes(&world.plan()).contains(&"plan::cannot_restore"));
}

#[test]
fn undoing_a_restore_cannot_resume_if_volumes_were_lost_in_the_meantime() {
    let mut world = restored();
    let begun = Restored {
        source: RestoreSource::DataDir("data".into()),
        instead_of: Some("data-1".into()),
        old_version: None,
    };
    world.journal().run =
        Some(run(ResolvedIntent { restore: Some(begun), ..ResolvedIntent::default() }, None));
    world.pvcs()[0].phase = "Lost".into();
    world.pvcs()[1].phase = "Lost".into();
    assert!(codes(&world.plan()).contains(&"plan::nothing_to_restore"));
}

#[test]
fn restore_deletes_a_pvc_whose_volume_is_lost() {
    let mut world = World::bootstrapped();
    world.pvcs()[1].phase = "Lost".into();
    world.intent.restore = snapshot();
    assert!(world.plan().needs().data_loss.contains("data-orders-1"));
}

#[test]
fn ca_rotation_is_deferred_to_the_plan_after_a_restore() {
    let mut world = World::bootstrapped();
    world.intent.restore = snapshot();
    world.intent.rotate = [etcdctl_stack::value::certificate::Side::Peer].into();
    assert!(!world.plan().complete);
}

#[test]
fn restore_does_not_replace_the_lost_ca_of_an_adopted_cluster() {
    let mut world = World::bootstrapped();
    world.journal().bootstrap = None;
    world.delete(&world.desired.names.client_ca());
    world.intent.restore = snapshot();
    assert!(codes(&world.plan()).contains(&"plan::authority_lost"));
}

#[test]
fn restore_with_a_terminating_pvc_says_whether_the_current_data_is_saved_first() {
    let mut world = restored();
    world.pvcs()[1].terminating = true;
    world.intent.restore = Some(Restore::Previous);
    assert!(codes(&world.plan()).contains(&"plan::nothing_to_restore"));
    let mut world = World::bootstrapped();
    losing(&mut world, &[0, 1]);
    world.pvcs()[2].terminating = true;
    world.intent.restore = snapshot();
    warns_of(&world.plan(), "Once a snapshot is saved");
    world.intent.skip_snapshot = true;
    warns_of(&world.plan(), "saves no snapshot");
}

#[test]
fn restore_with_a_terminating_pvc_and_skip_snapshot_warns_that_no_data_is_saved() {
    let mut world = restored();
    world.pvcs()[1].terminating = true;
    (world.intent.restore, world.intent.skip_snapshot) = (snapshot(), true);
    warns_of(&world.plan(), "saves no snapshot");
    world.intent.restore = Some(Restore::Previous);
    assert!(format!("{:?}", world.plan().blocked).contains("is being deleted"));
}

#[test]
fn restore_pod_inherits_pod_labels_and_settings_that_disable_sidecar_injection() {
    let marks =
        "[pod]\nlabels.team = \"db\"\nannotations = { 'a.io/inject' = 'false', 'b.io/inject' = 'true' }\n";
    let desired = World::wanting(marks).desired;
    let pod = restore_pod(&desired.stack, &desired.names, 0);
    assert_eq!((pod.label("team"), pod.annotation("a.io/inject")), (Some("db"), Some("false")));
    assert_eq!(pod.annotation("b.io/inject"), None);
}

#[test]
fn restore_is_blocked_if_admission_would_reject_its_pod() {
    let mut world = World::bootstrapped();
    world.intent.restore = snapshot();
    let refused = DryRun::Rejected { message: "denied by a policy".into(), fields: Vec::new() };
    world.dry_runs.insert(restorer(&world.desired.names), refused);
    assert_eq!(codes(&world.plan()), ["plan::pod_refused"]);
}

#[test]
fn restore_is_blocked_if_a_member_that_it_needs_is_unscheduled() {
    for (ordinal, quorum, is_blocked) in
        [(0, true, true), (1, true, true), (2, true, false), (0, false, true), (1, false, false)]
    {
        let mut world = World::bootstrapped();
        world.intent.restore = snapshot();
        world.pods()[ordinal].node = None;
        world.etcd_state().linearizable = quorum;
        assert_eq!(codes(&world.plan()) == ["plan::cannot_restore"], is_blocked, "{ordinal} {quorum}");
    }
}

#[test]
fn drill_pod_omits_the_anti_affinity_of_members() {
    let apart = "[[placement.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution]]\n\
                 topologyKey = \"rack\"\nlabelSelector.matchLabels.app = \"etcd\"\n";
    let desired = World::wanting(apart).desired;
    assert!(!drill_pod(&desired.stack, &desired.names, "1").body.to_string().contains("rack"));
}

#[test]
fn replacing_a_stuck_learner_after_a_restore_deletes_its_pvc() {
    let mut world = restored();
    world.journal().members.remove("orders-2");
    world.pvcs()[2].cluster_id = Some(Id(0xa1));
    let invited = &mut world.listed()[2];
    (invited.role, invited.name, invited.client_urls) = (Role::Learner, String::new(), Vec::new());
    world.etcd_state().statuses.insert("orders-2".into(), Err("it has no node".into()));
    (world.pods()[2].node, world.pods()[2].ready) = (None, false);
    assert_eq!(world.plan().needs().data_loss.len(), 0);
    world.intent.replace.insert("orders-2".into());
    let plan = world.plan();
    assert_eq!((reasons(&plan), plan.needs().data_loss.len()), (vec![], 1), "{:?}", titles(&plan));
}

#[test]
fn releasing_a_stack_warns_that_the_last_restore_can_no_longer_be_undone() {
    let mut world = restored();
    world.intent.end = Some(etcdctl_stack::world::observed::journal::Ending::Release);
    warns_of(&world.plan(), "`--restore previous` will no longer be able to return");
}

#[test]
fn restore_reports_the_space_it_needs_and_is_blocked_if_a_volume_lacks_it() {
    let with = |free: [Result<u64, &str>; 3]| {
        let mut world = World::bootstrapped();
        let (path, sha256) = ("a.db".into(), "5a".into());
        world.intent.restore =
            Some(Restore::Snapshot { path, sha256, bytes: 10 << 20, contents: Default::default() });
        let measured = free
            .into_iter()
            .enumerate()
            .map(|(n, free)| (format!("orders-{n}"), free.map_err(str::to_owned)));
        world.live.free_bytes = measured.collect();
        world.plan()
    };
    let warning = |free| {
        with(free).warning_texts().into_iter().find(|one| one.contains("restore needs 133Mi")).unwrap()
    };
    let (plenty, unknown) = (Ok(1 << 30), Err("that needs a permission"));
    assert!(warning([plenty; 3]).ends_with("The kubelets report enough free space"));
    assert!(warning([plenty, unknown, plenty]).ends_with("it was not measured (that needs a permission)"));
    assert!(warning([plenty, Ok(100 << 20), plenty]).contains("The volume of orders-1 has only 100Mi"));
    let blocked = with([plenty, unknown, Ok(40 << 20)]);
    assert_eq!(codes(&blocked), ["plan::no_room"]);
    assert!(
        blocked.blocked[0]
            .reason
            .text()
            .starts_with("the volume of orders-2 (PVC data-orders-2) has 40Mi free, but")
    );
}

#[test]
fn second_restore_counts_the_database_that_the_first_one_left() {
    let mut world = restored();
    world.intent.restore = snapshot();
    warns_of(&world.plan(), "Each volume then holds up to 3 databases until its member is replaced");
}
