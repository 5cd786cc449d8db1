//! Plans that compact and defragment the database (`--maintain`), or hibernate and wake a cluster.

use etcdctl_stack::{
    output::render::{self, About, Detail, Style, View},
    plan::{Allowances, Plan},
    value::{
        certificate::Side,
        member::{Alarm, Id, Role},
    },
    world::observed::{Lookup, Members, PodProblem},
};

use crate::harness::{
    warnings::WarningTexts,
    worlds::{NOW, World, codes, stack, titles},
};

pub mod emptied_nodes;

#[test]
fn members_are_defragmented_one_by_one_with_the_leader_last() {
    let mut world = World::bootstrapped();
    world.intent.maintain = true;
    let plan = world.unblocked_plan();
    assert_eq!(
        titles(&plan),
        [
            "compact the history: old values of all keys are deleted and current values are kept. Clients that watch from an earlier revision must list the keys again",
            "defragment orders-2: the member is unavailable in the meantime",
            "defragment orders-1: the member is unavailable in the meantime",
            "defragment orders-0, which transfers leadership first: the member is unavailable in the meantime",
        ]
    );
    let needs = plan.needs();
    assert!(needs.downtime.is_empty() && needs.data_loss.is_empty() && plan.complete);

    (world.listed()[2].role, world.status("orders-2").role) = (Role::Learner, Role::Learner);
    assert!(titles(&world.plan())[1].starts_with("defragment orders-1"), "{:?}", world.plan().blocked);
}

#[test]
fn maintain_clears_a_nospace_alarm_but_is_blocked_by_a_corrupt_alarm() {
    let mut world = World::bootstrapped();
    world.intent.maintain = true;
    let quota = i64::try_from(world.desired.stack.etcd.quota).expect("small");
    for member in ["orders-0", "orders-1", "orders-2"] {
        world.status(member).db_size = quota;
    }
    let alarms = &mut world.etcd_state().alarms;
    alarms.push(Alarm { member_id: Id(0xa0), name: "NOSPACE".into() });
    let plan = world.unblocked_plan();
    assert_eq!(titles(&plan).last(), Some(&"clear the NOSPACE alarm, so that etcd accepts writes again"));
    // The data of one member differs, and another copy of it helps nobody.
    world.etcd_state().alarms.push(Alarm { member_id: Id(0xa1), name: "CORRUPT".into() });
    assert_eq!(codes(&world.plan()), ["plan::alarm"]);
}

#[test]
fn a_cluster_hibernates_and_wakes() {
    let mut world = World::wanting("[cluster]\nhibernate = true\n");
    let plan = world.plan();
    assert_eq!(titles(&plan)[0], "save a snapshot and verify it");
    assert!(titles(&plan)[1].starts_with("stop orders-0, orders-1, orders-2"), "{:?}", titles(&plan));
    assert_eq!((titles(&plan).len(), plan.needs().downtime.len(), plan.complete), (2, 3, true));

    let set = world.desired.names.stateful_set();
    world.body(&set)["spec"]["replicas"] = 0.into();
    world.live.pods = Lookup::Found(Vec::new());
    (world.members, world.handshakes) = (Members::NotRunning, Default::default());
    let plan = world.plan();
    assert!(plan.is_empty(), "{:?} {:?}", titles(&plan), plan.blocked);
    let status = etcdctl_stack::report::status::of(&plan, &world.desired, &world.observed(), NOW);
    assert_eq!((status.healthy, status.problems.len()), (None, 0));

    // They would wake with auth enabled, and no way to log in.
    world.desired = World::wanting("[tls.client]\nmode = \"server\"\n").desired;
    world.journal().auth.enabled = true;
    assert_eq!(codes(&world.plan()), ["plan::clients_cut_off"]);
    world.journal().auth.enabled = false;

    world.desired = World::bootstrapped().desired;
    assert_eq!(
        titles(&world.plan()),
        ["replicas 0 -> 3: bring orders-0, orders-1, orders-2 back with their data"]
    );

    // Two of three volumes are enough.
    world.pvcs().retain(|pvc| pvc.name != "data-orders-1");
    let plan = world.plan();
    assert_eq!(titles(&plan), ["replicas 0 -> 3: bring orders-0, orders-2 back with their data"]);
    let lost =
        "orders-1 cannot restart with its data, so it has to be replaced once the other members are running";
    assert!(plan.warning_texts().iter().any(|warning| warning == lost), "{:?}", plan.warnings);
    world.pvcs().retain(|pvc| pvc.name != "data-orders-0");
    assert!(format!("{:?}", world.plan().blocked).contains("keep the PVC of orders-2"));
    world.pvcs().clear();
    assert_eq!(codes(&world.plan()), ["plan::data_gone"]);
}

#[test]
fn hibernate_cannot_be_combined_with_changes_that_need_running_members() {
    let asleep = |more: &str| World::wanting(&format!("[cluster]\nhibernate = true\n{more}"));
    let mut new = World::with_namespace();
    new.desired = stack("[cluster]\nhibernate = true\n");
    let (mut maintained, mut unrecorded) = (asleep(""), asleep(""));
    maintained.intent.maintain = true;
    unrecorded.journal().members.remove("orders-2");
    let mut larger = asleep("[storage]\nsize = \"20Gi\"\n");
    larger.classes()[0].expandable = true;
    let mut rotated = asleep("");
    rotated.intent.rotate.insert(Side::Peer);
    let table = [
        ("rotated", rotated),
        ("new", new),
        ("maintained", maintained),
        ("unrecorded", unrecorded),
        ("upgraded", asleep("version = \"3.7.3\"\n")),
        ("without TLS", asleep("[tls.peer]\nmode = \"off\"\n")),
        ("larger", larger),
    ];
    let accepted = table.iter().filter(|(_, world)| {
        !world.plan().blocked.iter().any(|stop| stop.reason.text().contains("hibernate"))
    });
    assert_eq!(accepted.map(|(name, _)| *name).collect::<Vec<_>>(), [""; 0]);
}

/// The line that says what a plan costs.
fn costs(plan: &Plan) -> String {
    let about = About { file: "orders.toml", permissions: &Allowances::default(), unfinished: None };
    let view = View {
        about,
        detail: Detail::from_verbosity(0),
        made_namespace: false,
        hint: None,
        shared_warnings: &[],
    };
    let text = render::plan(plan, view, Style { color: false, width: 200 });
    text.lines().skip_while(|line| !line.starts_with("Plan:")).nth(1).expect("a summary").to_owned()
}

#[test]
fn hibernate_summary_says_the_cluster_is_unavailable_until_woken() {
    let plan = World::wanting("[cluster]\nhibernate = true\n").plan();
    assert_eq!(costs(&plan), "The cluster is unavailable until you wake it. No data is deleted.");
}

#[test]
fn a_single_member_is_unavailable_while_it_is_defragmented() {
    let mut world = World::of(1, "");
    world.intent.maintain = true;
    let plan = world.plan();
    assert_eq!(plan.needs().downtime.len(), 1);
    assert_eq!(
        costs(&plan),
        "The cluster is unavailable while a member is being defragmented. Deletes the old values of keys."
    );
}

#[test]
fn hibernation_continues_while_pods_are_still_terminating() {
    let mut world = World::wanting("[cluster]\nhibernate = true\n");
    world.stateful_set()["spec"]["replicas"] = 0.into();
    world.pods().iter_mut().for_each(|pod| (pod.ready, pod.terminating) = (false, true));
    world.members = Members::Failed("nobody answers".into());
    assert!(titles(&world.plan())[0].starts_with("stop "));
}

#[test]
fn dead_member_is_removed_before_the_other_members_are_defragmented() {
    let mut world = World::bootstrapped();
    (world.intent.maintain, world.intent.replace) = (true, ["orders-1".to_owned()].into());
    world.etcd_state().statuses.insert("orders-1".into(), Err("connection refused".into()));
    let problem =
        PodProblem { reason: "Error".into(), message: String::new(), log_tail: None, exit_code: Some(1) };
    world.pods()[1].problem = Some(problem);
    let plan = world.plan();
    assert_eq!(codes(&plan), [""; 0]);
    let at = |word: &str| titles(&plan).iter().position(|title| title.contains(word)).expect(word);
    assert!(at("remove orders-1") < at("defragment"), "{:?}", titles(&plan));
}

#[test]
fn dead_member_can_be_replaced_during_a_nospace_alarm() {
    let mut world = World::bootstrapped();
    world.intent.maintain = true;
    world.etcd_state().alarms.push(Alarm { member_id: Id(0xa0), name: "NOSPACE".into() });
    world.etcd_state().statuses.insert("orders-1".into(), Err("connection refused".into()));
    let blocked = format!("{:?}", world.plan().blocked);
    assert!(blocked.contains("orders-1"), "{blocked}");
    world.intent.replace = ["orders-1".to_owned()].into();
    assert_eq!(codes(&world.plan()), [""; 0]);
    // The database fits, and only the alarm is left.
    (world.intent.maintain, world.intent.replace) = (false, ["orders-1".to_owned()].into());
    assert_eq!(codes(&world.plan()), [""; 0]);
}

#[test]
fn member_being_defragmented_does_not_count_towards_fault_tolerance() {
    let mut world = World::bootstrapped();
    world.intent.maintain = true;
    assert_eq!(world.plan().steps[1].tally.map(|tally| tally.can_lose), Some(0));
}
