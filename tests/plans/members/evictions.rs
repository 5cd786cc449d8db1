//! What `status` and `plan` say about healthy members that could not be evicted, or would not come back.

use etcdctl_stack::{
    report::status::State,
    world::observed::{Budget, DryRun, Fetched, Volume},
};
use serde_json::{Value, json};

use super::room::{label, volume};
use crate::{
    harness::{
        warnings::WarningTexts,
        worlds::{World, node, stack},
    },
    texts::Texts as _,
};

const NOTHING: [&str; 0] = [];
const TEAM: &str = "[pod]\nlabels = { team = 'shop' }\n";
const POOL: &str = "[placement]\nnode_selector = { pool = 'etcd' }\n";

fn with_dry_run(response: DryRun) -> World {
    let mut world = World::bootstrapped();
    world.dry_runs.insert(world.desired.names.pod(0), response);
    world
}

fn rejected(message: &str) -> DryRun {
    DryRun::Rejected { message: message.into(), fields: Vec::new() }
}

#[test]
fn status_warns_if_the_api_server_would_refuse_a_new_pod() {
    let status = with_dry_run(rejected("failed quota: team: must specify limits.cpu for: etcd")).report();
    assert_eq!(status.state, State::Healthy);
    assert_eq!(
        status.attention.texts(),
        ["an evicted member would not come back, because the API server would refuse its new pod: failed \
          quota: team: must specify limits.cpu for: etcd. Fix the quota, LimitRange, policy or webhook that \
          rejects the pod, or adjust the stack file to it"]
    );
}

#[test]
fn full_quota_is_no_obstacle_because_the_evicted_pod_frees_its_share() {
    let full = rejected("exceeded quota: team, requested: pods=1, used: pods=3, limited: pods=3");
    for response in [full, DryRun::Exists] {
        assert_eq!(with_dry_run(response).report().attention.texts(), NOTHING);
    }
}

#[test]
fn missing_permissions_are_noted_but_need_no_attention() {
    let mut world = with_dry_run(DryRun::Failed("cannot create pods".into()));
    world.live.budgets = Fetched::Failed("not allowed to list PodDisruptionBudgets".into());
    world.live.nodes = Fetched::Failed("not allowed to list nodes".into());
    let status = world.report();
    assert_eq!(
        status.notes.texts(),
        ["whether a node drain would work is not fully checked: not allowed to list PodDisruptionBudgets; \
          the dry run of a pod failed (cannot create pods); not allowed to list nodes"]
    );
    assert!(!status.needs_attention(), "{status:?}");
    assert_eq!(world.applicable_plan().warning_texts(), NOTHING);
}

/// The members have local volumes, and the node of `orders-2` has lost the label that they need.
fn with_lost_label(placement: &str) -> World {
    let mut world = World::applied(&format!("{POOL}{placement}"));
    [1, 2].into_iter().for_each(|number| label(&mut world, number, "pool", "etcd"));
    world.live.volumes = Fetched::Found((1..=3).map(|number| volume(number, false)).collect());
    world
}

fn add_spare_node(world: &mut World) {
    world.nodes().push(node(4));
    label(world, 4, "pool", "etcd");
}

fn use_network_volumes(world: &mut World) {
    let anywhere = |number| Volume { nodes: Value::Null, ..volume(number, false) };
    world.live.volumes = Fetched::Found((1..=3).map(anywhere).collect());
}

#[test]
fn status_warns_if_a_local_volume_is_on_a_node_that_lost_its_label() {
    for placement in ["", "autoscaler = true\n"] {
        let mut world = with_lost_label(placement);
        add_spare_node(&mut world);
        assert_eq!(
            world.report().attention.texts(),
            ["orders-2 would not come back after an eviction, because no node could run it: 1 excluded by \
              `placement`; 3 without access to its volume. Make node-3 accept its pod again, or replace the member"]
        );
        label(&mut world, 3, "pool", "etcd");
        assert_eq!(world.report().attention.texts(), NOTHING);
    }
}

#[test]
fn member_with_a_network_volume_needs_a_spare_node_or_an_autoscaler() {
    let mut world = with_lost_label("");
    use_network_volumes(&mut world);
    assert_eq!(
        world.report().attention.texts(),
        ["orders-2 would not come back after an eviction, because no node could run it: 1 excluded by \
          `placement`; 2 ruled out by pod anti-affinity. Make node-3 accept its pod again, or add a node"]
    );
    add_spare_node(&mut world);
    assert_eq!(world.report().attention.texts(), NOTHING);

    let mut world = with_lost_label("autoscaler = true\n");
    use_network_volumes(&mut world);
    assert_eq!(world.report().attention.texts(), NOTHING);
}

#[test]
fn unread_volume_is_not_assumed_to_reach_a_spare_node() {
    let mut world = with_lost_label("");
    add_spare_node(&mut world);
    world.live.volumes = Fetched::Failed("not allowed to list volumes".into());
    let status = world.report();
    assert_eq!(status.attention.texts(), NOTHING);
    assert_eq!(
        status.notes.texts(),
        ["whether a node drain would work is not fully checked: not allowed to list volumes"]
    );
}

#[test]
fn selector_that_is_not_applied_yet_is_no_obstacle_to_a_drain() {
    let mut world = World::wanting(POOL);
    world.dry_runs.insert(world.desired.names.pod(0), DryRun::Exists);
    assert_eq!(world.report().attention.texts(), NOTHING);
}

/// Adds budgets that select the pods of these teams, beside the stack's own budget.
fn with_budgets(mut world: World, teams: &[&str]) -> World {
    let of_team = |team: &&str| Budget {
        name: format!("of-{team}"),
        selector: json!({ "matchLabels": { "team": team } }),
    };
    let own = world
        .desired
        .budget
        .iter()
        .map(|own| Budget { name: own.key.name.clone(), selector: own.body["spec"]["selector"].clone() });
    world.live.budgets = Fetched::Found(own.chain(teams.iter().map(of_team)).collect());
    world
}

const SECOND_BUDGET: &str = "node drains will fail: PodDisruptionBudget `of-shop` also selects the members, and \
    Kubernetes refuses to evict a pod that has more than one budget. Narrow that budget's selector, or set \
    `disruption.budget = \"off\"` to rely on that budget alone";

#[test]
fn status_and_plan_name_a_second_budget_that_selects_the_members() {
    let world = with_budgets(World::applied(TEAM), &["shop", "billing"]);
    let plan = world.applicable_plan();
    assert!(plan.is_empty());
    assert_eq!(plan.warning_texts(), [SECOND_BUDGET]);
    assert_eq!(world.report().attention.texts(), [SECOND_BUDGET]);
}

#[test]
fn plan_judges_budgets_by_the_stack_file_and_status_by_the_cluster() {
    let adding_label = with_budgets(World::wanting(TEAM), &["shop"]);
    assert_eq!(adding_label.plan().warning_texts(), [SECOND_BUDGET]);
    assert_eq!(adding_label.report().attention.texts(), NOTHING);

    let mut switching_off = with_budgets(World::applied(TEAM), &["shop"]);
    switching_off.desired = stack(&format!("{TEAM}[disruption]\nbudget = 'off'\n"));
    assert_eq!(switching_off.plan().warning_texts(), NOTHING);
    assert_eq!(switching_off.report().attention.texts(), [SECOND_BUDGET]);
}

#[test]
fn stack_without_its_own_budget_tolerates_one_other_budget_but_not_two() {
    let mut world = with_budgets(World::applied(&format!("{TEAM}[disruption]\nbudget = 'off'\n")), &["shop"]);
    assert_eq!(world.report().attention.texts(), NOTHING);
    let Fetched::Found(budgets) = &mut world.live.budgets else { panic!("the budgets were read") };
    budgets.push(Budget { name: "all".into(), selector: json!({}) });
    budgets.push(Budget { name: "none".into(), selector: Value::Null });
    let expected =
        ["node drains will fail: the PodDisruptionBudgets `of-shop` and `all` select the members, and \
         Kubernetes refuses to evict a pod that has more than one budget. Narrow their selectors"];
    assert_eq!(world.report().attention.texts(), expected);
    assert_eq!(world.plan().warning_texts(), expected);
}
