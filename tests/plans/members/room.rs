//! Scheduling checks. A member is only replaced or restarted if its new pod could get a node and a
//! volume.

use etcdctl_stack::{
    plan::{CheckKind, CheckOutcome},
    value::member::Role,
    world::observed::{Fetched, Lookup, Volume},
};
use serde_json::{Value, json};

use crate::harness::{
    leaked::LeakedText as _,
    warnings::{WarningTexts, warns_of},
    worlds::{Change, World, node, reasons, titles},
};

/// Three nodes with a member each. orders-1 is to be replaced.
fn replacing(file: &str, change: Change) -> World {
    let mut world = World::wanting(file);
    world.intent.replace.insert("orders-1".into());
    change(&mut world);
    world
}

/// Why nothing could replace orders-1; `None` if something could.
fn why(file: &str, change: Change) -> Option<String> {
    let plan = replacing(file, change).plan();
    let [(code, reason)] = reasons(&plan)[..] else {
        assert!(plan.is_applicable(), "{:?}", plan.blocked);
        return None;
    };
    assert_eq!(code, "plan::no_node");
    Some(reason.strip_prefix("no node could run orders-1 again: ").expect(reason).to_owned())
}

pub fn label(world: &mut World, number: usize, key: &str, value: &str) {
    let traits = world.nodes()[number - 1].traits.as_mut().expect("known");
    traits.labels.insert(key.into(), value.into());
}

fn taint(world: &mut World, number: usize, taint: Value) {
    world.nodes()[number - 1].traits.as_mut().expect("known").taints.push(taint);
}

/// A volume of 10 GiB on one node.
pub fn volume(number: usize, free: bool) -> Volume {
    let here =
        json!({ "key": "kubernetes.io/hostname", "operator": "In", "values": [format!("node-{number}")] });
    Volume {
        released: false,
        phase_since: None,
        name: format!("volume-{number}"),
        pvc: (!free).then(|| format!("etcd-orders/data-orders-{}", number - 1)),
        free,
        on_demand: false,
        emptied: false,
        capacity: "10Gi".parse().ok(),
        access_modes: vec!["ReadWriteOnce".into()],
        mode: "Filesystem".into(),
        nodes: json!({ "nodeSelectorTerms": [{ "matchExpressions": [here] }] }),
    }
}

const OTHERS: &str = "2 ruled out by pod anti-affinity";

#[test]
fn replacement_can_run_on_the_node_of_the_old_member_or_on_a_spare_node() {
    assert_eq!(why("", &|_| {}), None);
    let gone = |world: &mut World| world.nodes()[1].ready = false;
    assert_eq!(why("", &gone), Some(format!("1 not Ready; {OTHERS}")));
    let more = |world: &mut World| {
        gone(world);
        world.nodes().push(node(4));
    };
    assert_eq!(why("", &more), None);
}

#[test]
fn two_replacements_are_not_promised_the_same_free_node() {
    let moving_two = |world: &mut World| {
        world.intent.replace.insert("orders-2".into());
        world.nodes().push(node(4));
        [1, 4].into_iter().for_each(|number| label(world, number, "pool", "new"));
    };
    let mut world = replacing("[placement]\nnode_selector = { pool = 'new' }\n", &moving_two);
    let plan = world.plan();
    let [("plan::no_node", reason)] = reasons(&plan)[..] else { panic!("{:?}", plan.blocked) };
    assert!(reason.ends_with(&format!("again: 2 excluded by `placement`; {OTHERS}")), "{reason}");
    world.nodes().push(node(5));
    label(&mut world, 5, "pool", "new");
    assert_eq!(reasons(&world.plan()), []);
}

#[test]
fn scale_down_frees_a_node_for_the_replacement_of_a_member() {
    let mut world = World::of(5, "[cluster]\nmembers = 3\n");
    *world.nodes() = [1, 3, 4, 5].map(node).into();
    world.pods()[1].node = None;
    world.etcd_state().statuses.insert("orders-1".into(), Err("its pod is Pending".into()));
    world.intent.replace.insert("orders-1".into());
    let plan = world.unblocked_plan();
    let changes =
        titles(&plan).into_iter().filter(|title| title.starts_with("remove") || title.starts_with("add"));
    let changes: Vec<&str> =
        changes.map(|title| title.split_inclusive(char::is_numeric).next().unwrap()).collect();
    // It never has fewer voters than it ends with.
    assert_eq!(changes, ["remove orders-1", "remove orders-4", "add orders-1", "remove orders-3"]);
}

#[test]
fn replacement_cannot_use_a_node_excluded_by_selector_or_affinity() {
    let selector = "[placement]\nnode_selector = { disk = \"ssd\" }\n";
    let affinity = r#"
[placement.affinity.podAntiAffinity]
requiredDuringSchedulingIgnoredDuringExecution = [
  { topologyKey = "kubernetes.io/hostname", labelSelector = { matchExpressions = [{ key = "app.kubernetes.io/name", operator = "Exists" }] } },
]
[placement.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution]
nodeSelectorTerms = [{ matchExpressions = [{ key = "disk", operator = "NotIn", values = ["hdd", ""] }, { key = "disk", operator = "Exists" }] }]
"#;
    for file in [selector, affinity] {
        let on = |numbers: &'static [usize]| {
            move |world: &mut World| numbers.iter().for_each(|number| label(world, *number, "disk", "ssd"))
        };
        assert_eq!(why(file, &on(&[1, 3])), Some(format!("1 excluded by `placement`; {OTHERS}")));
        assert_eq!(why(file, &on(&[1, 2, 3])), None);
    }
}

#[test]
fn replacement_cannot_use_a_tainted_node_without_a_toleration() {
    let gpu = json!({ "key": "for", "value": "gpu", "effect": "NoSchedule" });
    let tainted = |world: &mut World| taint(world, 2, gpu.clone());
    let closed = Some(format!("1 cordoned, or tainted without a matching toleration; {OTHERS}"));
    let tolerating = |toleration: &str| format!("[placement]\ntolerations = [{{ {toleration} }}]\n");
    for (file, lost) in [
        (String::new(), true),
        (tolerating("key = \"for\", value = \"gpu\""), false),
        (tolerating("key = \"for\", operator = \"Exists\", effect = \"NoSchedule\""), false),
        (tolerating("operator = \"Exists\""), false),
        (tolerating("key = \"for\", value = \"web\""), true),
        (tolerating("key = \"for\", operator = \"Exists\", effect = \"NoExecute\""), true),
    ] {
        assert_eq!(why(&file, &tainted), closed.clone().filter(|_| lost), "{file}");
    }
    let softly = json!({ "key": "for", "value": "gpu", "effect": "PreferNoSchedule" });
    assert_eq!(why("", &|world| taint(world, 2, softly.clone())), None);
}

#[test]
fn replacement_needs_a_node_that_satisfies_the_required_zone_spread() {
    let file = "[placement]\nnodes = \"off\"\nzones = \"required\"\n";
    let zones = |zones: [&'static str; 3]| {
        move |world: &mut World| {
            for (number, zone) in (1..).zip(zones) {
                label(world, number, "topology.kubernetes.io/zone", zone);
            }
        }
    };
    assert_eq!(why(file, &zones(["a", "b", "c"])), None);
    let down = |world: &mut World| {
        zones(["a", "b", "c"])(world);
        world.nodes()[1].ready = false;
    };
    assert_eq!(why(file, &down), Some("2 excluded by a topology spread constraint; 1 not Ready".to_owned()));
}

#[test]
fn replacement_without_a_provisioner_needs_a_suitable_free_volume() {
    let with = |two: Volume| {
        move |world: &mut World| {
            world.live.volumes = Fetched::Found(vec![volume(1, true), two.clone(), volume(3, false)]);
        }
    };
    assert_eq!(why("", &with(volume(2, true))), None);
    let lost = Some(format!("{OTHERS}; 1 without a free volume"));
    for other in [
        volume(2, false),
        Volume { capacity: "7Gi".parse().ok(), ..volume(2, true) },
        Volume { mode: "Block".into(), ..volume(2, true) },
        Volume { access_modes: vec!["ReadOnlyMany".into()], ..volume(2, true) },
    ] {
        assert_eq!(why("", &with(other)), lost);
    }
    // Its own volume may be free again by then, but that is not certain.
    let emptied = Volume { emptied: true, ..volume(2, false) };
    let plan = replacing("", &with(emptied)).plan();
    let check = plan.checks.iter().rfind(|check| check.kind == CheckKind::Nodes).expect("one");
    assert!(plan.is_applicable(), "{:?}", plan.blocked);
    assert_eq!(
        (check.outcome, check.detail.leaked_text()),
        (
            CheckOutcome::Unchecked,
            "the only free volume for orders-1 is the volume it uses now, so the data on that volume has to be deleted first"
        )
    );
}

#[test]
fn class_without_a_free_volume_is_named_instead_of_the_nodes() {
    let plan = replacing("[storage]\nclass = 'local'\n", &|world| {
        world.intent.replace.insert("orders-2".into());
        world.live.volumes = Fetched::Found(Vec::new());
    })
    .plan();
    let reason = "no free PersistentVolume of StorageClass `local` suits the new PVC of orders-1, and no provisioner \
                  creates one";
    assert_eq!(reasons(&plan), [("plan::no_node", reason)]);
    let help = "create a PersistentVolume of at least 8Gi for each member that is replaced, or set `storage.class` \
                to another class";
    assert_eq!(plan.blocked[0].help_message().text(), help);
    let checks = plan.checks.iter().filter(|check| check.kind == CheckKind::Volumes);
    assert_eq!(checks.map(|check| check.outcome).collect::<Vec<_>>(), [CheckOutcome::Fail]);
}

#[test]
fn fewer_members_are_only_suggested_if_there_are_at_least_five() {
    for (members, is_suggested) in [(3, false), (5, true)] {
        let mut world = World::of(members, &format!("[cluster]\nmembers = {members}\n"));
        *world.nodes() = (1..=members).map(node).collect();
        world.nodes()[1].ready = false;
        world.intent.replace.insert("orders-1".into());
        let help = world.plan().blocked[0].help.clone().unwrap();
        assert_eq!(
            (help.text().contains("add a node"), help.text().contains("lower `members`")),
            (true, is_suggested),
            "{help:?}"
        );
    }
}

#[test]
fn scale_up_warns_about_too_few_free_volumes() {
    let mut world = World::wanting("[cluster]\nmembers = 5\n");
    world.live.volumes = Fetched::Found(vec![volume(1, true), volume(2, false)]);
    let plan = world.applicable_plan();
    let expected = "too few volumes: 1 suitable free volume for 2 new members";
    assert!(plan.warning_texts().iter().any(|warning| warning == expected), "{:?}", plan.warnings);
    world.live.volumes = Fetched::Found(vec![Volume { on_demand: true, ..volume(2, false) }]);
    assert!(!world.plan().warning_texts().concat().contains("free volume"));
}

/// If volumes are local to a node, another node does not help.
#[test]
fn restart_is_blocked_if_placement_excludes_the_node_of_a_local_volume() {
    let file = "[placement]\nnode_selector = { disk = \"ssd\" }\n";
    let restarting = |volumes: Lookup<Vec<Volume>>| {
        let mut world = World::wanting(file);
        [1, 3].iter().for_each(|number| label(&mut world, *number, "disk", "ssd"));
        world.live.volumes = volumes.into();
        world.plan()
    };
    let there = restarting(Lookup::Found((1..=3).map(|number| volume(number, false)).collect()));
    let reason = "orders-1 would not start again: its volume is on node-2, which is excluded by `placement`";
    assert_eq!(reasons(&there), [("plan::no_node", reason)]);
    // They are read once that matters.
    assert!(restarting(Lookup::Failed("volumes were not read".into())).binds_volumes());
    assert!(restarting(Lookup::Absent).is_applicable());
}

/// Makes node-3 the only node with the label `pool = new`. Each of the first three nodes has one member's volume.
fn with_new_pool(mut world: World) -> World {
    label(&mut world, 3, "pool", "new");
    world.live.volumes = Fetched::Found((1..=3).map(|number| volume(number, false)).collect());
    world
}

const NEW_POOL: &str = "[placement]\nnodes = \"off\"\nnode_selector = { pool = \"new\" }\n";

#[test]
fn advice_for_a_new_node_pool_replaces_all_stranded_members_in_one_command() {
    let plan = with_new_pool(World::wanting(NEW_POOL)).plan();
    assert_eq!(plan.blocked.len(), 2, "{:?}", plan.blocked);
    for blocked in &plan.blocked {
        let help = blocked.help.as_ref().unwrap();
        assert!(help.text().contains("apply FILE --replace orders-0 --replace orders-1`"), "{help:?}");
    }
}

#[test]
fn advice_for_moving_the_only_member_is_to_grow_under_the_old_placement() {
    let mut world = with_new_pool(World::of(1, &format!("[cluster]\nmembers = 1\n{NEW_POOL}")));
    let help = world.plan().blocked[0].help.clone().unwrap();
    assert!(help.text().contains("a `[placement]` that still allows node-1"), "{help:?}");
    assert!(!help.text().contains("--replace"), "{help:?}");

    world.intent.replace.insert("orders-0".into());
    let help = world.plan().blocked[0].help.clone().unwrap();
    assert!(
        help.text().contains("without `--replace` and with a `[placement]` that still allows"),
        "{help:?}"
    );
}

#[test]
fn stranded_voter_beside_a_learner_is_told_to_be_replaced() {
    let mut world = with_new_pool(World::of(2, &format!("[cluster]\nmembers = 3\n{NEW_POOL}")));
    (world.listed()[1].role, world.status("orders-1").role) = (Role::Learner, Role::Learner);
    let help = world.plan().blocked[0].help.clone().unwrap();
    assert!(help.text().contains("apply FILE --replace orders-0"), "{help:?}");
}

#[test]
fn stranded_member_that_outlasts_a_scale_down_to_one_is_told_to_be_replaced() {
    let mut world = with_new_pool(World::wanting(&format!("[cluster]\nmembers = 1\n{NEW_POOL}")));
    let help = world.plan().blocked[0].help.clone().unwrap();
    assert!(help.text().contains("apply FILE --replace orders-0`"), "{help:?}");

    world.live.volumes = Fetched::Found(vec![volume(1, false), volume(2, false), volume(3, true)]);
    world.intent.replace.insert("orders-0".into());
    assert_eq!(reasons(&world.plan()), []);
}

#[test]
fn restart_is_blocked_if_placement_excludes_every_node() {
    let plan = World::wanting("[placement]\nnode_selector = { disk = \"ssd\" }\n").plan();
    let reason = "no node could run a member again: 3 excluded by `placement`";
    assert_eq!(reasons(&plan), [("plan::no_node", reason)]);
}

const AUTOSCALER: &str = "[placement]\nautoscaler = true\n";

/// The same volume, for any node of a zone.
fn zonal(volume: Volume) -> Volume {
    let zone = json!({ "key": "topology.ebs.csi.aws.com/zone", "operator": "In", "values": ["a"] });
    Volume { nodes: json!({ "nodeSelectorTerms": [{ "matchExpressions": [zone] }] }), ..volume }
}

#[test]
fn with_an_autoscaler_a_member_is_replaced_before_its_node_exists() {
    let gone = |world: &mut World| drop(world.nodes().remove(1));
    let refused = replacing("", &gone).plan();
    assert!(
        refused.blocked[0]
            .help
            .as_ref()
            .unwrap()
            .text()
            .ends_with("set `autoscaler = true` under `[placement]`")
    );
    let plan = replacing(AUTOSCALER, &gone).plan();
    assert_eq!((reasons(&plan), titles(&plan)), (vec![], titles(&replacing("", &|_| {}).plan())));
    warns_of(&plan, &format!("no node can run orders-1 now ({OTHERS})"));
    assert!(World::wanting(AUTOSCALER).plan().changes.is_empty());
}

#[test]
fn replacement_with_an_autoscaler_still_needs_a_reachable_free_volume() {
    let with = |free: Volume| {
        move |world: &mut World| {
            world.nodes().remove(1);
            world.live.volumes = Fetched::Found(vec![volume(1, false), free.clone(), volume(3, false)]);
        }
    };
    assert_eq!(why(AUTOSCALER, &with(volume(2, true))), Some(OTHERS.to_owned()));
    assert_eq!(why(AUTOSCALER, &with(zonal(volume(2, true)))), None);
    let refused = replacing("", &with(volume(2, true))).plan();
    assert!(!refused.blocked[0].help.as_ref().unwrap().text().contains("autoscaler"));
}

#[test]
fn autoscaler_allows_moving_members_to_an_empty_node_pool_unless_volumes_are_local() {
    let moving = |file: &str, kind: fn(Volume) -> Volume| {
        let mut world = World::wanting(&format!("{file}node_selector = {{ pool = \"new\" }}\n"));
        world.live.volumes = Fetched::Found((1..=3).map(|number| kind(volume(number, false))).collect());
        world.plan().blocked.len()
    };
    assert_eq!(moving("[placement]\n", zonal), 4);
    assert_eq!(moving(AUTOSCALER, zonal), 0);
    assert_eq!(moving(AUTOSCALER, |local| local), 3);
}

#[test]
fn scale_down_on_two_nodes_removes_both_members_before_adding_the_replacement() {
    let mut world = World::of(3, "[cluster]\nmembers = 2\n");
    *world.nodes() = [1, 3].map(node).into();
    world.pods()[1].node = None;
    world.etcd_state().statuses.insert("orders-1".into(), Err("its pod is Pending".into()));
    world.intent.replace.insert("orders-1".into());
    let plan = world.unblocked_plan();
    let at = |words: &str| titles(&plan).iter().position(|title| title.starts_with(words)).expect(words);
    assert!(at("remove orders-1") < at("remove orders-2") && at("remove orders-2") < at("add orders-1"));
}
