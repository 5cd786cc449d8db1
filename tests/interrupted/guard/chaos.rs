//! Tests which failures the guard repairs, and which it only reports.

use etcdctl_stack::{
    engine::guard::Ended,
    plan::guard::{Inactive, Reason},
    value::repair::Repair,
    world::observed::{Fetched, Lookup, Members, Observed, Volume, guard::Pause},
};
use jiff::SignedDuration;
use serde_json::json;

use super::{
    FIVE, Guard, MEMORY, delete_node, goal, guarded, journal, later, proofs, repair_stays_blocked, stack,
};
use crate::{
    incidents::{Incident, Part},
    problems::Damage,
    simulator::{Blow, Fault, Simulator},
};

const PODS: &str = "repairs = [\"lost-pod\"]";
const ALL: &str = "repairs = [\"lost-volume\", \"lost-node\", \"certificates\", \"space\", \"replicas\"]";
const UNPROVEN: &str = "no proof that its data is lost";

fn pvcs(world: &Simulator) -> Vec<String> {
    world.read().pvcs.values().map(|pvc| pvc.uid.clone()).collect()
}

#[test]
fn guard_makes_no_writes_or_events_for_a_healthy_stack() {
    let (world, mut guard) = (guarded("", ALL), Guard::default());
    assert!(guard.round(&world));
    guard.watches(&world, 10);
    assert_eq!((world.calls(), guard.notices), (0, Vec::new()));
}

#[test]
fn guard_replaces_drained_in_memory_members_once_their_pods_are_scheduled() {
    for (size, members) in [("", 3), (FIVE, 5)] {
        let (world, mut guard) = (guarded(&format!("{MEMORY}{size}"), PODS), Guard::default());
        for (ordinal, has_spare) in
            [true, false].into_iter().flat_map(|spare| (0..members).map(move |one| (one, spare)))
        {
            world.lose_pod(ordinal);
            if !has_spare {
                world.hold(ordinal);
                world.begin();
                guard.watches(&world, 2).has_only_reported(&world, Reason::RepairBlocked, "Unschedulable");
                world.release(ordinal);
            }
            guard.mends(&world, members).unwrap();
        }
        assert_eq!(proofs(&world, Repair::LostPod).len(), 2 * members);
        assert!(world.read().snapshots.is_empty() && world.lost_keys().is_empty());
    }
}

#[test]
fn guard_repair_completes_if_the_joining_member_is_evicted_or_wiped() {
    let world = guarded(MEMORY, PODS);
    world.lose_pod(2);
    let whole = world.clone();
    Guard::default().mends(&whole, 3).unwrap();
    // Between the proof that the learner is connected and its promotion is a moment that no check can cover.
    for call in (0..whole.calls()).filter(|call| whole.history()[*call] != "promote") {
        for blow in [Blow::Evict, Blow::Wipe] {
            let (world, mut guard) = (world.clone(), Guard::default());
            world.state.borrow_mut().blow = Some((call, blow, 2));
            guard.mends(&world, 3).unwrap_or_else(|why| panic!("{blow:?} before call {call}: {why}"));
            let has_failed = guard.ended.iter().any(|ended| matches!(ended, Some(Ended::Failed(_))));
            assert!(
                blow == Blow::Wipe || !has_failed,
                "an eviction before call {call}: {}",
                guard.story(&world)
            );
        }
    }
}

/// In an idle cluster, a learner acknowledges Raft entries long before it publishes its name.
#[test]
fn guard_repair_does_not_time_out_if_a_learner_without_a_name_is_evicted() {
    let world = guarded(MEMORY, PODS);
    world.state.borrow_mut().obstacles.is_idle = true;
    world.lose_pod(2);
    let whole = world.clone();
    Guard::default().mends(&whole, 3).unwrap();
    for call in (0..whole.calls()).filter(|call| whole.history()[*call] != "promote") {
        let (world, mut guard) = (world.clone(), Guard::default());
        world.state.borrow_mut().blow = Some((call, Blow::Evict, 2));
        guard.mends(&world, 3).unwrap_or_else(|why| panic!("before call {call}: {why}"));
        assert!(!guard.story(&world).contains("timed out"), "before call {call}: {}", guard.story(&world));
    }
}

#[test]
fn guard_only_reports_an_unresponsive_member_without_proof_of_data_loss() {
    let harms: [fn(&Simulator); 4] = [
        |world| Incident::OutOfMemory(1).befalls(world),
        |world| Incident::NodeLost(1).befalls(world),
        |world| world.hold(1),
        |world| world.cut(1),
    ];
    for (sections, repairs) in [("", ALL), (MEMORY, PODS)] {
        let healthy = guarded(sections, repairs);
        for harm in harms {
            let world = healthy.clone();
            harm(&world);
            repair_stays_blocked(&world, 20, UNPROVEN);
        }
    }
}

#[test]
fn guard_does_not_re_add_a_manually_removed_member() {
    let world = guarded("", ALL);
    Incident::Removed(1).befalls(&world);
    repair_stays_blocked(&world, 20, "not in etcd's member list");
}

#[test]
fn guard_lets_a_killed_process_restart_without_intervening() {
    for (sections, repairs) in [("", ALL), (MEMORY, PODS)] {
        let world = guarded(sections, repairs);
        world.by_hand(|state| state.die(1, "killed"));
        Guard::default().mends(&world, 3).unwrap();
        assert_eq!(world.calls(), 0);
    }
}

#[test]
fn guard_only_reports_a_corrupt_member() {
    let world = guarded("", ALL);
    Incident::Corrupt(1).befalls(&world);
    repair_stays_blocked(&world, 10, "resolved manually");
}

#[test]
fn guard_makes_no_repair_if_it_cannot_read_the_cluster_state() {
    type Blind = (fn(&mut Observed), Reason, &'static str);
    let cases: [Blind; 5] = [
        (
            |seen| seen.members = Members::Failed("timed out".into()),
            Reason::RepairBlocked,
            "no member answers",
        ),
        (|seen| seen.live.pods = Lookup::Failed("timed out".into()), Reason::GuardStoodDown, "timed out"),
        (|seen| seen.live.pvcs = Lookup::Failed("forbidden".into()), Reason::GuardStoodDown, "forbidden"),
        (|seen| seen.live.nodes = Fetched::Failed("forbidden".into()), Reason::RepairBlocked, "forbidden"),
        (|seen| seen.live.volumes = Fetched::Failed("forbidden".into()), Reason::RepairBlocked, "forbidden"),
    ];
    for (blind, reason, words) in cases {
        let world = guarded("", ALL);
        delete_node(&world, 1);
        Guard { blind: Some(blind), ..Guard::default() }
            .watches(&world, 10)
            .has_only_reported(&world, reason, words);
    }
}

#[test]
fn guard_replaces_a_member_on_a_deleted_node_after_a_delay_if_a_spare_node_exists() {
    let world = guarded("", ALL);
    let before = pvcs(&world);
    delete_node(&world, 1);
    let (returns, full, mut guard) = (world.clone(), world.clone(), Guard::default());
    guard.watches(&world, 4).has_only_reported(&world, Reason::RepairNeeded, "is on a node that was deleted");
    guard.mends(&world, 3).unwrap();
    assert_eq!(pvcs(&world).iter().filter(|pvc| before.contains(pvc)).count(), 2);
    assert_eq!(world.read().snapshots.len(), 1);

    let mut guard = Guard::default();
    guard.watches(&returns, 2);
    returns.by_hand(|state| state.problems.stranded.clear());
    guard.mends(&returns, 3).unwrap();
    assert_eq!((returns.calls(), pvcs(&returns)), (0, before));

    let two_nodes = |seen: &mut Observed| {
        let Fetched::Found(nodes) = &mut seen.live.nodes else { return };
        nodes.retain(|node| ["node-0", "node-2"].contains(&node.name.as_str()));
    };
    let mut guard = Guard { blind: Some(two_nodes), ..Guard::default() };
    guard.watches(&full, 10).has_only_reported(
        &full,
        Reason::RepairBlocked,
        "is on a node that was deleted, but",
    );
}

#[test]
fn guard_keeps_a_pvc_that_looks_empty_at_first_but_then_has_its_data() {
    let (world, mut guard) = (guarded("", ALL), Guard::default());
    let (before, data) = (pvcs(&world), world.read().pvcs[&1].data.clone());
    world.wipe(1);
    while world.calls() == 0 {
        guard.round(&world);
    }
    world.by_hand(|state| state.pvcs.get_mut(&1).unwrap().data = data);
    // It is behind, but has forgotten nothing that it has acknowledged.
    world.by_hand(|state| state.leader.as_mut().unwrap().matched.clear());
    guard.mends(&world, 3).unwrap();
    assert_eq!(pvcs(&world), before);
    assert!(!world.history().contains(&"remove".to_owned()) && journal(&world).guard.counted.is_empty());
}

#[test]
fn guard_replaces_a_damaged_volume_after_a_second_pod_fails_for_five_minutes() {
    for damage in [Damage::Log, Damage::LogDeleted, Damage::Database] {
        let (world, mut guard) = (guarded("", ALL), Guard::default());
        let before = pvcs(&world);
        Incident::Damaged(2, damage).befalls(&world);
        guard.watches(&world, 5);
        assert_eq!((pvcs(&world), world.voters()), (before.clone(), 3), "{}", guard.story(&world));
        guard.mends(&world, 3).unwrap();
        assert_ne!(pvcs(&world), before);
        assert!(
            proofs(&world, Repair::LostVolume).last().unwrap().ends_with("even after its pod was recreated")
        );
    }
}

#[test]
fn guard_replaces_no_member_without_a_quorum() {
    let (pods, volumes) = (guarded(MEMORY, PODS), guarded("", ALL));
    for ordinal in [0, 1] {
        pods.lose_pod(ordinal);
        volumes.wipe(ordinal);
    }
    for world in [pods, volumes] {
        repair_stays_blocked(&world, 15, "there is no quorum");
    }
}

#[test]
fn guard_deletes_no_pvc_while_another_voter_is_down() {
    let world = guarded(FIVE, ALL);
    world.wipe(1);
    world.hold(3);
    repair_stays_blocked(&world, 15, "orders-3 is not healthy");
}

#[test]
fn guard_deletes_no_pvc_while_the_backup_bucket_is_down() {
    let (world, mut guard) = (guarded("", ALL), Guard::default());
    let before = pvcs(&world);
    world.by_hand(|state| state.problems.bucket_is_down = true);
    world.wipe(1);
    guard.watches(&world, 30).says(Reason::BreakerOpened, "failed 2 times in a row");
    assert_eq!((pvcs(&world), world.members()), (before, 3));

    // What is stopped keeps no other repair waiting.
    world.scale(1);
    guard.watches(&world, 2);
    assert_eq!((world.read().replicas(), world.leader().is_some()), (3, true), "{}", guard.story(&world));
}

#[test]
fn guard_repairs_a_lost_pod_while_another_repair_waits_for_the_bucket() {
    let (world, mut guard) = (guarded(MEMORY, "repairs = [\"lost-pod\", \"history\"]"), Guard::default());
    world.by_hand(|state| state.problems.bucket_is_down = true);
    Incident::Full.befalls(&world);
    guard.watches(&world, 30).says(Reason::BreakerOpened, "history");
    world.by_hand(|state| (state.problems.size, state.alarms) = Default::default());
    world.lose_pod(1);
    guard.mends(&world, 3).unwrap();
}

#[test]
fn unfinished_guard_replacement_is_dropped_once_the_member_recovers() {
    let world = guarded("", ALL);
    world.by_hand(|state| state.problems.bucket_is_down = true);
    delete_node(&world, 1);
    Guard::default().watches(&world, 30).says(Reason::BreakerOpened, "lost-node");
    world.by_hand(|state| state.problems.stranded.clear());
    world.let_time_pass(20);
    assert_eq!(crate::drive::titles(&world.plan()), Vec::<&str>::new());
}

#[test]
fn guard_ignores_a_released_pv_on_a_deleted_node() {
    let with_old_volume = |seen: &mut Observed| {
        let Fetched::Found(volumes) = &mut seen.live.volumes else { return };
        let nodes = serde_json::from_str(&volumes[1].nodes.to_string().replace("node-1", "deleted")).unwrap();
        volumes.insert(0, Volume { released: true, nodes, ..volumes[1].clone() });
    };
    let world = guarded("", ALL);
    world.hold(1);
    let mut guard = Guard { blind: Some(with_old_volume), ..Guard::default() };
    guard.watches(&world, 10).has_only_reported(&world, Reason::RepairBlocked, UNPROVEN);
}

#[test]
fn guard_does_not_assume_a_node_was_deleted_when_pv_affinity_matches_no_node() {
    fn tie(seen: &mut Observed, key: &str, value: &str) {
        let Fetched::Found(volumes) = &mut seen.live.volumes else { return };
        let there = json!({ "key": key, "operator": "In", "values": [value] });
        volumes[1].nodes = json!({ "nodeSelectorTerms": [{ "matchExpressions": [there] }] });
    }
    let volumes: [fn(&mut Observed); 3] = [
        |seen| tie(seen, "csi.hetzner.cloud/location", "fsn1"),
        |seen| tie(seen, "example.com/storage-network", "blue"),
        // The node is there, but its driver has not labelled it yet.
        |seen| tie(seen, "topology.topolvm.io/node", "node-1"),
    ];
    let healthy = guarded("", ALL);
    for volume in volumes {
        let (world, mut guard) = (healthy.clone(), Guard { blind: Some(volume), ..Guard::default() });
        delete_node(&world, 1);
        guard.watches(&world, 10).has_only_reported(&world, Reason::RepairBlocked, UNPROVEN);
    }
}

#[test]
fn unschedulable_pod_does_not_block_the_guard_from_replacing_another_member() {
    for (waits, runs) in [(1, 3), (4, 0)] {
        let (world, mut guard) = (guarded(&format!("{MEMORY}{FIVE}"), PODS), Guard::default());
        world.lose_pod(waits);
        world.hold(waits);
        world.lose_pod(runs);
        guard.watches(&world, 2);
        assert_eq!(
            (world.members(), world.voters(), world.runs(runs)),
            (4, 4, true),
            "{}",
            guard.story(&world)
        );
        world.release(waits);
        guard.mends(&world, 5).unwrap();
    }
}

#[test]
fn guard_reverts_a_scale_down_that_loses_the_quorum() {
    let (world, mut guard) = (guarded("", "sizes = [3, 5]"), Guard::default());
    world.scale(5);
    guard.mends(&world, 5).unwrap();
    world.hold(1);
    world.scale(3);
    guard.watches(&world, 3).says(Reason::ScaleRefused, "which leaves no quorum of 5 members");
    assert_eq!((world.read().replicas(), world.voters(), world.leader().is_some()), (5, 5, true));
}

#[test]
fn guard_recreates_the_pod_of_a_new_member_before_declaring_its_volume_lost() {
    let (world, mut guard) = (guarded("", ALL), Guard::default());
    let old = world.id_at(1);
    world.wipe(1);
    while world.id_at(1) == old {
        guard.round(&world);
    }
    // The guard never sees it healthy.
    world.wipe(1);
    later(&world, 25);
    guard.mends(&world, 3).unwrap();
    let proofs = proofs(&world, Repair::LostVolume);
    assert_eq!(proofs.iter().filter(|proof| proof.contains("only its pod is recreated")).count(), 2);
}

#[test]
fn guard_renews_expiring_and_expired_leaf_certificates_without_restarts() {
    for days in [350, 400] {
        let world = guarded("", ALL);
        let (pods, names) = (world.pods(), world.desired.names.clone());
        let secrets = world.read().secrets.clone();
        later(&world, 24 * days);
        let blind: Option<fn(&mut Observed)> =
            (days == 400).then_some(|seen| seen.members = Members::Failed("certificate expired".into()));
        Guard { blind, ..Guard::default() }.watches(&world, 2);
        assert_eq!((world.pods(), proofs(&world, Repair::Certificates).len()), (pods, 1));
        for (key, before) in secrets {
            let is_ca =
                etcdctl_stack::value::certificate::Side::BOTH.iter().any(|side| names.ca(*side) == key);
            assert_eq!(world.read().secrets[&key] == before, is_ca, "{key}");
        }
    }
}

#[test]
fn guard_only_reports_a_database_full_of_live_keys() {
    let world = guarded("", ALL);
    Incident::Full.befalls(&world);
    Guard::default().watches(&world, 15).has_only_reported(
        &world,
        Reason::RepairNeeded,
        "is not listed in `guard.repairs`",
    );
}

#[test]
fn guard_frees_space_and_clears_the_alarm_without_compacting() {
    let world = guarded("", ALL);
    Incident::Bloated.befalls(&world);
    Guard::default().mends(&world, 3).unwrap();
    assert!(world.read().alarms.is_empty() && !world.history().contains(&"compact".to_owned()));
}

#[test]
fn guard_only_reports_a_full_database_while_a_member_is_down() {
    let world = guarded("", ALL);
    Incident::Bloated.befalls(&world);
    world.hold(1);
    repair_stays_blocked(&world, 15, "orders-1 is not healthy");
}

#[test]
fn guard_resizes_the_cluster_only_to_listed_sizes() {
    let (world, mut guard) = (guarded("", "sizes = [3, 5]"), Guard::default());
    for (replicas, members) in [(1, 3), (5, 5), (4, 5), (2, 5), (3, 3), (7, 3), (0, 3)] {
        world.scale(replicas);
        guard.mends(&world, members).unwrap_or_else(|why| panic!("scaled to {replicas}: {why}"));
        later(&world, 1);
    }
    guard.says(Reason::ScaleRefused, "to 4, which is not one of `guard.sizes`");
    assert_eq!(world.lost_keys(), Vec::<u64>::new());
}

#[test]
fn manual_edits_block_only_the_guard_repairs_that_depend_on_them() {
    let world = guarded(MEMORY, PODS);
    let (edited, deleted) = (world.clone(), world.clone());
    let service = world.desired.names.client_service();
    world.edit(&service, |body| body["spec"]["type"] = json!("NodePort"));
    world.lose_pod(1);
    Guard::default().mends(&world, 3).unwrap();
    assert_eq!(world.read().objects[&service].body["spec"]["type"], "NodePort");

    edited.edit(&world.desired.names.stateful_set(), |body| {
        body["spec"]["template"]["spec"]["containers"][0].as_object_mut().unwrap().remove("readinessProbe");
    });
    edited.lose_pod(1);
    Guard::default().watches(&edited, 5).has_only_reported(
        &edited,
        Reason::RepairBlocked,
        "was removed from",
    );

    deleted.lose_pod(1);
    deleted.let_time_pass(10);
    Incident::Deleted(vec![Part::Bootstrap]).befalls(&deleted);
    Guard::default().watches(&deleted, 5).has_only_reported(&deleted, Reason::RepairBlocked, "bootstrap");
}

#[test]
fn guard_is_inactive_while_a_run_started_by_a_user_is_unfinished() {
    let mut world = guarded(MEMORY, PODS);
    let (approved, mut guard) = (world.desired.clone(), Guard::default());
    world.desired = stack(&format!("{MEMORY}[service]\ntype = \"NodePort\"\n"), PODS);
    world.fault(1, Fault::CrashBefore);
    world.run(&world.plan());
    world.lose_pod(1);
    world.begin();
    guard.watches(&world, 10).has_only_reported(&world, Reason::GuardStoodDown, "by a user has stopped");
    assert_eq!(guard.decides(&world).1.inactive, Some(Inactive::RunUnfinished));
    world.desired = approved;
    goal(3).reached_from(&world).unwrap();
    world.lose_pod(2);
    guard.mends(&world, 3).unwrap();
}

#[test]
fn paused_guard_only_reports_until_the_pause_expires() {
    let world = guarded(MEMORY, PODS);
    let until = world.read().now + SignedDuration::from_mins(6);
    let mut guard = Guard { pause: Some(Pause { until, by: "ada".into() }), ..Guard::default() };
    world.lose_pod(1);
    guard.watches(&world, 5).has_only_reported(&world, Reason::GuardStoodDown, "ada has paused the guard");
    guard.says(Reason::RepairNeeded, "a new pod has started without it");
    guard.mends(&world, 3).unwrap();
}

#[test]
fn guard_only_reports_a_repair_that_is_not_enabled() {
    for (lines, why) in [
        (format!("{PODS}\nmode = \"report\""), "`guard.mode`"),
        (String::new(), "is not listed in `guard.repairs`"),
    ] {
        let world = guarded(MEMORY, &lines);
        world.lose_pod(1);
        Guard::default().watches(&world, 5).has_only_reported(&world, Reason::RepairNeeded, why);
    }
}
