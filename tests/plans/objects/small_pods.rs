//! Resource requests and limits of the CronJob and guard pods, and how LimitRanges and admission
//! affect them.

use etcdctl_stack::{
    plan::{adjust_to_live, drift},
    value::object::{Kind, ObjectKey},
    world::observed::{DryRun, Fetched},
};
use serde_json::json;

use crate::harness::{
    warnings::WarningTexts,
    worlds::{NOW, World, codes, stack},
};

const DEFRAGMENT: &str = "[maintenance]\ndefragment = '@weekly'\n";
const RESOURCES: &str = "/spec/jobTemplate/spec/template/spec/containers/0/resources";

#[test]
fn defragmentation_job_has_a_cpu_limit_only_if_the_members_have_one() {
    let limit = |resources: &str| {
        let desired = stack(&format!("{DEFRAGMENT}[resources]\n{resources}"));
        desired.schedules[0].body.pointer(&format!("{RESOURCES}/limits/cpu")).cloned()
    };
    assert_eq!([limit(""), limit("limits.cpu = '2'")], [None, Some(json!("250m"))]);
}

#[test]
fn rejected_cron_job_pod_is_reported_only_when_the_cron_job_is_new_or_changed() {
    let warns = |mut world: World, file: &str| {
        world.desired = adjust_to_live(&stack(file), &world.live);
        let pod = ObjectKey { kind: Kind::Pod, ..world.desired.schedules[0].key.clone() };
        world.dry_runs.insert(pod, DryRun::Rejected { message: "no".into(), fields: Vec::new() });
        let plan = world.plan();
        assert_eq!(codes(&plan), [""; 0]);
        plan.warning_texts().iter().any(|warning| warning.contains("would reject the pods of `CronJob/"))
    };
    assert!(warns(World::bootstrapped(), DEFRAGMENT));
    assert!(warns(World::applied(DEFRAGMENT), &format!("{DEFRAGMENT}timeout = '7m'")));
    assert!(!warns(World::applied(DEFRAGMENT), DEFRAGMENT));
}

#[test]
fn only_cron_jobs_raise_their_requests_to_the_minimum_of_a_limit_range() {
    let file = format!("{DEFRAGMENT}[guard]\nimage = 'tool'\n");
    let mut world = World::applied(&file);
    let before = adjust_to_live(&stack(&file), &world.live);
    world.live.limit_ranges = Fetched::Found(vec![json!({ "type": "Container", "min": { "cpu": "300m" } })]);
    let fitted = adjust_to_live(&stack(&file), &world.live);
    assert_eq!(fitted.schedules[0].body.pointer(&format!("{RESOURCES}/requests/cpu")), Some(&json!("300m")));
    assert_eq!((fitted.stateful_set, fitted.guard), (before.stateful_set, before.guard));

    world.store(fitted.schedules[0].clone());
    world.live.limit_ranges = Fetched::Failed("not allowed".into());
    assert_eq!(adjust_to_live(&stack(&file), &world.live).schedules, fitted.schedules);
    world.live.limit_ranges = Fetched::Found(Vec::new());
    assert_eq!(adjust_to_live(&stack(&file), &world.live).schedules, before.schedules);
}

#[test]
fn new_limit_range_is_a_pending_change_but_not_drift() {
    let mut world = World::applied(DEFRAGMENT);
    world.live.limit_ranges = Fetched::Found(vec![json!({ "type": "Container", "min": { "cpu": "300m" } })]);
    world.desired = adjust_to_live(&stack(DEFRAGMENT), &world.live);
    assert_eq!(world.unchecked_plan().changes.len(), 1);
    assert_eq!(drift(&world.desired, &world.observed(), NOW).fields, []);
}
