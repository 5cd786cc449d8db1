//! The stored files of a Helm release that has set `tool.require_expect`.

use crate::harness::records::read_earlier_recording;
use etcdctl_stack::{
    engine::stack_file::StackFile,
    output::plan_file::PlanFile,
    plan::{Action, Against, Caller, Intent},
    world::recording::Recording,
};
use serde_json::{Value, json};

const RECORDING: &str = include_str!("../../fixtures/recordings/1.9.json");
/// A plan that turns the requirement off.
const SAVED: &str = include_str!("../../fixtures/saved/1.10.json");

fn parse(text: &str) -> Value {
    serde_json::from_str(text).expect("JSON")
}

#[test]
fn recording_and_saved_plan_with_the_requirement_are_read_without_loss() {
    read_earlier_recording(RECORDING);
    assert_eq!(json!(PlanFile::read(SAVED).unwrap())["content"], parse(SAVED)["content"]);
}

#[test]
fn only_the_plan_of_a_helm_release_turns_the_requirement_off() {
    let saved = PlanFile::read(SAVED).unwrap();
    let turns_it_off = |file: &str| {
        let loaded = StackFile::of(file, &saved.stored_plan().unwrap().stack).unwrap();
        let observed = Recording::read(RECORDING).unwrap().observed();
        let against = Against { file: "shop-etcd.json".into(), applied_at: None };
        let plan =
            loaded.plan_offline(observed, &Intent::default(), Caller::default(), saved.made_at, against).plan;
        assert_eq!(plan.digest, None);
        plan.steps
            .iter()
            .flat_map(|step| &step.actions)
            .any(|action| matches!(action, Action::StopRequiringExpect { .. }))
    };
    assert!(turns_it_off(&saved.file));
    assert!(!turns_it_off("etcd-shop/shop-etcd"));
}
