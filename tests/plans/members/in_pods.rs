//! Plans for members without PVCs, which lose their data when their pods are deleted.

use etcdctl_stack::{
    plan::{Precondition, Restore, Verb, adjust_to_live, remedy},
    world::observed::{KnownSnapshot, Lookup, Members, Pvc},
};

use crate::harness::{
    warnings::WarningTexts,
    worlds::{Change, NOW, World, codes, days, position, reasons, stack, titles},
};

mod disk;

const MEMORY: &str = "[storage]\nkind = \"memory\"\n";

/// Three healthy members.
pub fn bootstrapped() -> World {
    bootstrapped_with(MEMORY)
}

/// The same with these lines in the stack file.
pub fn bootstrapped_with(file: &str) -> World {
    let mut world = World::applied(file);
    use_pods_as_pvcs(&mut world);
    for recorded in world.journal().members.values_mut() {
        recorded.pvc_uid = recorded.pvc_uid.replace("claim", "pod");
    }
    world.journal().bootstrap.as_mut().expect("one").pvc_uid = None;
    world
}

/// What is read of pods that hold their data themselves.
fn use_pods_as_pvcs(world: &mut World) {
    let pvcs = world.pods().iter().map(Pvc::of_pod).collect();
    world.live.pvcs = Lookup::Found(pvcs);
}

/// The pod of a member was deleted, and another one waits in its place.
fn lose(world: &mut World, member: &str) {
    let pod = world.pods().iter_mut().find(|pod| pod.name == member).expect("a pod");
    (pod.uid, pod.ready) = (format!("new {member}"), false);
    world.etcd_state().statuses.insert(member.to_owned(), Err("nobody listens".to_owned()));
    world.handshakes.remove(member);
    use_pods_as_pvcs(world);
}

#[test]
fn healthy_in_memory_stack_has_no_changes() {
    let plan = bootstrapped().plan();
    assert!(plan.is_empty(), "{:?}\n{:?}", titles(&plan), plan.changes);
}

#[test]
fn in_memory_member_that_lost_its_pod_is_replaced_without_a_flag() {
    let mut world = bootstrapped();
    lose(&mut world, "orders-1");
    let plan = world.unblocked_plan();
    assert_eq!(
        titles(&plan),
        [
            "save a snapshot and verify it",
            "remove orders-1, so that a new member can take its place",
            "add orders-1 as a learner (only orders-1 may join)",
            "start orders-1 and wait until it has joined",
            "seal the cluster: members without data can no longer start",
            "promote orders-1 once it is connected and has caught up",
        ]
    );
    assert!(plan.needs().data_loss.is_empty());
    // The controller has not created another one yet.
    world.pods().remove(1);
    use_pods_as_pvcs(&mut world);
    assert_eq!(titles(&world.plan()), titles(&plan));
}

#[test]
fn template_change_replaces_in_memory_members_in_turn_with_the_leader_last() {
    let mut world = bootstrapped();
    world.desired = adjust_to_live(&stack(&format!("{MEMORY}[etcd]\nlog_level = \"debug\"\n")), &world.live);
    let plan = world.unblocked_plan();
    let removed = titles(&plan).into_iter().filter_map(|title| title.strip_prefix("remove "));
    let removed: Vec<&str> = removed.map(|rest| &rest[..8]).collect();
    assert_eq!(removed, ["orders-2", "orders-1", "orders-0"]);
    assert_eq!(plan.restarts(), removed);
    assert!(plan.needs().data_loss.is_empty() && plan.complete);
    assert_eq!(plan.lowest().map(|(_, tally)| tally.voters), Some(2));
}

#[test]
fn interrupted_replacement_of_an_in_memory_member_resumes_by_adding_a_learner() {
    let mut world = bootstrapped();
    world.listed().remove(1);
    lose(&mut world, "orders-1");
    let plan = world.unblocked_plan();
    assert_eq!(titles(&plan)[0], "add orders-1 as a learner (only orders-1 may join)");
}

#[test]
fn removed_in_memory_member_rejoins_in_a_new_pod_even_if_it_is_not_recorded() {
    let mut world = bootstrapped();
    world.listed().remove(1);
    world.etcd_state().statuses.insert("orders-1".to_owned(), Err("nobody listens".to_owned()));
    world.journal().members.remove("orders-1");
    let plan = world.unblocked_plan();
    assert!(
        position(&plan, "recreate the pod of orders-1") < position(&plan, "add orders-1"),
        "{:#?}",
        titles(&plan)
    );
}

#[test]
fn losing_most_in_memory_pods_is_reported_as_data_loss() {
    let lost_two: Change = &|world| {
        ["orders-1", "orders-2"].iter().for_each(|member| lose(world, member));
        world.etcd_state().linearizable = false;
    };
    let lost_all: Change = &|world| {
        world.pods().clear();
        use_pods_as_pvcs(world);
        world.members = Members::NotRunning;
    };
    for (change, how, help) in [
        (
            lost_two,
            "2 of 3 members lost their data with their pods (orders-1, orders-2)",
            "keep the pod of orders-0",
        ),
        (lost_all, "3 of 3 members lost their data with their pods", "no snapshot is known"),
    ] {
        let mut world = bootstrapped();
        change(&mut world);
        let plan = world.plan();
        assert_eq!(codes(&plan), ["plan::data_gone"]);
        assert!(plan.blocked[0].reason.text().starts_with(how), "{:?}", plan.blocked);
        assert!(
            plan.blocked[0].help.as_ref().is_some_and(|text| text.text().starts_with(help)),
            "{:?}",
            plan.blocked
        );
        assert!(plan.steps.is_empty(), "{:?}", titles(&plan));
    }
}

#[test]
fn scaling_an_in_memory_cluster_needs_no_restarts_and_keeps_no_volumes() {
    let mut world = bootstrapped();
    world.desired = adjust_to_live(&stack(&format!("{MEMORY}[cluster]\nmembers = 5\n")), &world.live);
    let plan = world.plan();
    assert_eq!((reasons(&plan), plan.voters.after, plan.restarts().len()), (Vec::new(), 5, 0));
    let mut world = World::of(5, MEMORY);
    use_pods_as_pvcs(&mut world);
    world.journal().members.values_mut().for_each(|one| one.pvc_uid = one.pvc_uid.replace("claim", "pod"));
    world.journal().place = Some(world.desired.names.data_place());
    let set = world.desired.stateful_set.clone();
    world.store(set);
    world.stateful_set()["spec"]["replicas"] = serde_json::json!(5);
    let plan = world.plan();
    assert_eq!((reasons(&plan), plan.voters.after), (Vec::new(), 3));
    assert!(plan.needs().data_loss.is_empty());
    assert!(plan.warning_texts().iter().all(|text| !text.contains("kept")), "{:?}", plan.warnings);
}

#[test]
fn destroying_an_in_memory_stack_requires_the_data_loss_allowance() {
    let mut world = bootstrapped();
    world.intent.end = Some(etcdctl_stack::plan::Ending::Destroy);
    let plan = world.unblocked_plan();
    let lost: Vec<String> = plan.needs().data_loss.into_iter().collect();
    assert_eq!(lost, ["orders-0", "orders-1", "orders-2"]);
    assert!(titles(&plan).contains(&"save a snapshot and verify it"), "{:?}", titles(&plan));
    // Their restart would delete the data before it is saved.
    assert_eq!(plan.restarts(), Vec::<&str>::new());
    assert!(
        plan.warning_texts().iter().any(|text| text.starts_with("clients can write until")),
        "{:?}",
        plan.warnings
    );
}

#[test]
fn storage_kind_cannot_change_between_pvcs_and_memory() {
    let mut from_pods = bootstrapped();
    from_pods.desired = adjust_to_live(&stack(""), &from_pods.live);
    for mut world in [from_pods, World::wanting(MEMORY)] {
        if world.desired.names.data_in_pods {
            use_pods_as_pvcs(&mut world);
        }
        let plan = world.plan();
        assert!(codes(&plan).contains(&"plan::immutable"), "{:?}", reasons(&plan));
        assert!(!plan.changes.iter().any(|change| change.verb == Verb::Recreate));
    }
}

#[test]
fn destroy_is_blocked_if_the_storage_kind_or_pvc_name_was_edited() {
    let mut world = bootstrapped();
    world.desired = adjust_to_live(&stack(""), &world.live);
    world.pvcs().clear();
    world.intent.end = Some(etcdctl_stack::plan::Ending::Destroy);
    world.intent.skip_snapshot = true;
    assert_eq!(codes(&world.plan()), ["plan::immutable"]);
    // The other way round, once only the PVCs are left; and with PVCs of another name.
    let mut gone = World::wanting(MEMORY);
    gone.delete(&gone.desired.names.stateful_set());
    for mut edited in [gone, World::wanting("[inherited]\nclaim = \"other\"\nlabels = { app = \"etcd\" }\n")]
    {
        edited.intent = world.intent.clone();
        edited.pvcs().clear();
        assert_eq!(codes(&edited.plan()), ["plan::immutable"]);
    }
}

#[test]
fn storage_kind_cannot_change_after_the_stateful_set_is_deleted() {
    let mut world = World::wanting(MEMORY);
    use_pods_as_pvcs(&mut world);
    world.delete(&world.desired.names.stateful_set());
    assert!(codes(&world.plan()).contains(&"plan::immutable"));
}

/// The cluster has a snapshot `a.db` of this revision.
fn has_snapshot(world: &mut World, revision: i64) {
    let cluster_id = world.journal().cluster_id.expect("one");
    let snapshot = KnownSnapshot { path: "a.db".into(), cluster_id, revision, saved_at: NOW, bytes: 9 };
    world.live.snapshots.found.push(snapshot);
}

#[test]
fn in_memory_recovery_is_blocked_if_newer_data_may_exist_or_the_data_may_not_fit() {
    let survivor = |change: Change| {
        let mut world = bootstrapped();
        ["orders-1", "orders-2"].into_iter().for_each(|member| lose(&mut world, member));
        world.etcd_state().linearizable = false;
        world.intent.restore = Some(Restore::Survivors);
        change(&mut world);
        let plan = world.unchecked_plan();
        reasons(&plan).into_iter().map(|(_, reason)| reason).collect::<String>()
    };
    assert_eq!(survivor(&|_| {}), "");
    let hangs = survivor(&|world| {
        world.pods()[1].uid = world.journal().members["orders-1"].pvc_uid.clone();
        world.pods().iter_mut().for_each(|pod| (pod.ready, pod.unready_since) = (false, Some(days(-1))));
        use_pods_as_pvcs(world);
        world.live.evidence.entry("orders-1".into()).or_default().log = Some(Vec::new());
    });
    assert!(hangs.contains("orders-1 does not answer, and its pod may have newer data"), "{hangs}");
    let is_behind = survivor(&|world| has_snapshot(world, 1 << 40));
    assert!(is_behind.contains("a snapshot is newer"), "{is_behind}");
    let is_large = survivor(&|world| world.status("orders-0").db_size_in_use = 300 << 20);
    assert!(is_large.contains("may not fit"), "{is_large}");
}

#[test]
fn restoring_a_newer_backup_first_saves_a_snapshot_of_the_in_memory_survivor() {
    let mut world = bootstrapped();
    ["orders-1", "orders-2"].into_iter().for_each(|member| lose(&mut world, member));
    world.etcd_state().linearizable = false;
    let advice =
        |world: &World| format!("{:?}", remedy(&world.desired, &world.observed(), &world.plan(), NOW));
    world.live.snapshots.unread = Some("the bucket was not listed".into());
    assert!(
        advice(&world).contains("Choose") && advice(&world).contains("was not listed"),
        "{}",
        advice(&world)
    );

    has_snapshot(&mut world, 1 << 20);
    world.live.snapshots.unread = None;
    assert!(
        advice(&world).contains(r#"Apply { flags: ["--restore a.db", "--allow-data-loss orders-0""#),
        "{}",
        advice(&world)
    );
    world.intent.restore = crate::harness::records::snapshot();
    let steps = world.unchecked_plan().into_draft().steps;
    assert!(steps[0].title.starts_with("save a snapshot of orders-0"));
    assert!(
        steps[1].title.contains("deletes their data")
            && steps[1].before.contains(&Precondition::SnapshotReadable)
    );

    world.etcd_state().statuses.insert("orders-0".to_owned(), Err("it hangs".to_owned()));
    assert_eq!(codes(&world.unchecked_plan()), ["plan::cannot_recover"]);
    world.intent.restore = None;
    assert!(advice(&world).contains("keep the pod of orders-0") && !advice(&world).contains("destroy"));
}
