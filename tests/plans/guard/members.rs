//! The evidence that the guard requires before it treats a member's data as lost, and how it replaces
//! that member.

use etcdctl_stack::{
    plan::guard::{Reason, Task},
    value::repair::Repair,
    world::observed::{Fetched, Volume, guard::Counted},
};
use serde_json::json;

use super::{EMPTY, Guard, LOST_VOLUME, file, wiped};
use crate::{
    harness::{
        faults::dies,
        warnings::WarningTexts,
        worlds::{Change, NOW, World, node, stack},
    },
    members::in_pods::bootstrapped_with,
};

const RECREATE: &str =
    "recreate the pod of orders-1 and keep its PVC, in case the volume looks empty because of a failed mount";
pub const REMOVE: &str = "remove orders-1";

/// orders-1 has exited on a PVC that is not the recorded one, so no second pod is needed.
pub fn on_another_pvc() -> Guard {
    let mut guard = wiped(LOST_VOLUME);
    let pvc = &mut guard.world.pvcs()[1];
    (pvc.uid, pvc.cluster_id) = ("another".into(), None);
    guard
}

/// The pod of orders-1 waits, and its volume is tied to this node.
fn tied_to(name: &str) -> Guard {
    let mut guard = Guard::with("repairs = [\"lost-node\"]");
    let world = &mut guard.world;
    world.etcd_state().statuses.remove("orders-1");
    let pod = &mut world.pods()[1];
    (pod.ready, pod.node, pod.phase) = (false, None, "Pending".into());
    let term = json!({ "matchFields": [{ "key": "metadata.name", "operator": "In", "values": [name] }] });
    world.live.volumes = Fetched::Found(vec![Volume {
        name: "local-1".into(),
        pvc: Some("etcd-orders/data-orders-1".into()),
        released: false,
        phase_since: None,
        free: false,
        on_demand: true,
        emptied: true,
        capacity: None,
        access_modes: Vec::new(),
        mode: "Filesystem".into(),
        nodes: json!({ "nodeSelectorTerms": [term] }),
    }]);
    guard
}

#[test]
fn guard_replaces_a_wiped_member_only_on_a_recent_failure_in_its_third_pod() {
    let mut guard = wiped(LOST_VOLUME);
    assert_eq!(guard.steps(0), [RECREATE]);
    guard.world.pods()[1].uid = "second".into();
    guard.only_says(10, Reason::RepairNeeded, "even after its pod was recreated");
    assert_eq!(guard.decides(309).again_at, Some(NOW + jiff::SignedDuration::from_secs(310)));
    assert_eq!(guard.steps(310), [RECREATE]);
    guard.world.pods()[1].uid = "third".into();
    guard.does(320, "save a snapshot");
    guard.does(379, REMOVE);
    // The exit is a minute old, and the volume may be back.
    assert!(guard.steps(380).is_empty());
}

#[test]
fn guard_waits_five_minutes_before_replacing_a_member_whose_pvc_was_recreated() {
    let mut guard = on_another_pvc();
    assert!(guard.steps(0).is_empty() && guard.steps(299).is_empty());
    guard.does(300, REMOVE);
}

#[test]
fn guard_ignores_container_exits_that_do_not_prove_data_loss() {
    let statuses = World::bootstrapped().etcd_state().statuses.clone();
    let cases: [(&str, Change); 8] = [
        ("answers", &|world| world.etcd_state().statuses = statuses.clone()),
        ("Ready", &|world| world.pods()[1].ready = true),
        ("terminating", &|world| world.pods()[1].terminating = true),
        ("killed", &|world| world.pods()[1].problem.as_mut().unwrap().exit_code = Some(137)),
        ("out of memory", &|world| world.pods()[1].problem.as_mut().unwrap().reason = "OOMKilled".into()),
        ("removed", &|world| dies(world, 1, "the member has been permanently removed")),
        ("disk full", &|world| dies(world, 1, "no space left on device")),
        ("never started", &|world| world.listed()[1].name.clear()),
    ];
    for (name, change) in cases {
        let mut guard = wiped(LOST_VOLUME);
        change(&mut guard.world);
        assert_eq!(guard.decides(0).needed, [].into(), "{name}");
    }
}

#[test]
fn guard_reports_an_unresponsive_member_after_a_minute() {
    let mut guard = wiped(LOST_VOLUME);
    guard.world.pods()[1].problem = None;
    assert!(guard.decides(0).notices.is_empty() && guard.decides(59).notices.is_empty());
    guard.only_says(60, Reason::RepairBlocked, "no proof that its data is lost");
}

#[test]
fn guard_replaces_a_member_only_if_two_other_voters_are_healthy() {
    let two_voters = |world: &mut World| {
        world.listed().pop();
        world.etcd_state().statuses.remove("orders-2");
    };
    let cases: [(Change, &str); 3] = [
        (&|world| world.etcd_state().linearizable = false, "but there is no quorum"),
        (&|world| world.status("orders-2").errors.push("a disk error".into()), "but orders-2 is not healthy"),
        (&two_voters, "but there are fewer than three voters"),
    ];
    for (change, reason) in cases {
        let mut guard = on_another_pvc();
        change(&mut guard.world);
        guard.is_blocked(reason);
    }
}

#[test]
fn guard_treats_a_local_volume_as_lost_only_if_its_node_is_confirmed_deleted() {
    let mut guard = tied_to("deleted");
    guard.only_says(
        0,
        Reason::RepairNeeded,
        "the volume of orders-1, `local-1`, is on a node that was deleted",
    );
    guard.does(300, REMOVE);
    let cases: [(&str, Change); 4] = [
        ("node-2", &|_| {}),
        ("deleted", &|world| world.live.nodes = Fetched::Failed("forbidden".into())),
        ("deleted", &|world| world.pods()[1].node = Some(node(2).name)),
        ("deleted", &|world| world.pods()[1].phase = "Failed".into()),
    ];
    for (number, (name, change)) in cases.into_iter().enumerate() {
        let mut guard = tied_to(name);
        change(&mut guard.world);
        assert_eq!(guard.decides(0).needed, [].into(), "case {number}");
    }
}

/// Members that keep their data in their pods.
pub fn in_pods() -> Guard {
    Guard::of(bootstrapped_with(&format!(
        "[storage]\nkind = \"memory\"\n{}",
        file("repairs = [\"lost-pod\"]")
    )))
}

#[test]
fn guard_replaces_an_in_memory_member_as_soon_as_its_new_pod_runs() {
    let mut guard = in_pods();
    let world = &mut guard.world;
    dies(world, 1, EMPTY);
    world.pvcs()[1].uid = "new".into();
    let pod = &mut world.pods()[1];
    (pod.uid, pod.phase, pod.problem) = ("new".into(), "Pending".into(), None);
    assert_eq!(guard.decides(0).needed, [].into());
    guard.world.pods()[1].phase = "Running".into();
    guard.does(0, REMOVE);
}

#[test]
fn a_second_lost_volume_within_a_day_opens_the_breaker() {
    let mut guard = on_another_pvc();
    let (subject, identity) = ("orders-1".into(), "a former ID".into());
    guard.world.journal().guard.counted.push(Counted {
        repair: Repair::LostVolume,
        at: NOW,
        subject,
        identity,
    });
    guard.decides(0);
    let Some(Task::OpenBreaker(Repair::LostVolume, reason)) = guard.decides(300).task else {
        panic!("no breaker")
    };
    assert_eq!(reason, "orders-1 has lost its volume twice within a day");
    guard.does(24 * 3600, REMOVE);
}

#[test]
fn guard_repairs_only_newly_provisioned_volumes_if_the_data_has_a_unique_path() {
    let setting = "[cluster]\ndata_folder = 'ours'";
    for (lines, data_dir) in [(setting, "data"), ("", "data.etcd-orders.orders"), ("", "data-7")] {
        let on = |uid: Option<&str>, volume: &str| {
            let mut guard = wiped(&format!("{LOST_VOLUME}\n{lines}"));
            let bootstrap = guard.world.desired.names.bootstrap();
            guard.world.body(&bootstrap)["data"]["data-folder"] = data_dir.into();
            guard.world.journal().data_dir = Some(data_dir.into());
            let pvc = &mut guard.world.pvcs()[1];
            if let Some(uid) = uid {
                (pvc.uid, pvc.cluster_id) = (uid.into(), None);
            }
            pvc.volume = Some(volume.replace("UID", &pvc.uid));
            guard.decides(0).needed
        };
        assert_eq!(on(None, "pvc-UID"), [].into(), "{data_dir}");
        assert_eq!(on(Some("another"), "local-7"), [].into(), "{data_dir}");
        assert_eq!(on(Some("another"), "pvc-UID"), [Repair::LostVolume].into(), "{data_dir}");
    }
}

#[test]
fn plan_and_guard_explain_why_an_empty_volume_is_not_repaired_if_data_folder_is_set() {
    let settings = format!("{LOST_VOLUME}\n[cluster]\ndata_folder = 'ours'");
    let rule = "an empty volume looks the same as someone else's";
    wiped(&settings).is_blocked(rule);
    let warnings = |settings: &str, volumes| {
        let mut world = World::with_namespace();
        world.desired = stack(&file(settings));
        world.live.volumes = volumes;
        world.plan().warning_texts().concat()
    };
    let provisioned = warnings(&settings, Fetched::Absent);
    assert!(provisioned.contains(rule) && !provisioned.contains("no provisioner"), "{provisioned}");
    assert!(warnings(&settings, Fetched::Found(Vec::new())).contains("no provisioner"));
    assert!(warnings(LOST_VOLUME, Fetched::Absent).contains(rule));
    assert!(!World::wanting(&file(LOST_VOLUME)).plan().warning_texts().concat().contains(rule));
    assert!(!World::applied(&file(&settings)).plan().warning_texts().concat().contains(rule));
}

#[test]
fn guard_does_not_treat_an_unwritable_volume_as_lost() {
    for refusal in ["no space left on device", "read-only file system", "permission denied"] {
        let mut guard = Guard::with(LOST_VOLUME);
        dies(&mut guard.world, 1, &format!("failed to read WAL, cannot be repaired: {refusal}"));
        guard.is_blocked("no proof that its data is lost");
    }
}
