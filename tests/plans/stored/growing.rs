//! A recording and a saved plan of a cluster in which one file system needs a remount, and the size of another volume
//! was refused.

use std::assert_matches;

use etcdctl_stack::{
    output::plan_file::PlanFile,
    plan::{Action, Wait},
    world::observed::ExpansionCause,
};
use serde_json::{Value, json};

use crate::harness::records::read_earlier_recording;

const RECORDING: &str = include_str!("../../fixtures/recordings/1.11.json");
const SAVED: &str = include_str!("../../fixtures/saved/1.12.json");

#[test]
fn recording_keeps_why_each_expansion_has_failed() {
    let recording = read_earlier_recording(RECORDING);
    let live = recording.observed().live;
    let pvcs = live.pvcs.found().unwrap().iter();
    let causes: Vec<_> = pvcs.map(|pvc| Some(pvc.expansion_failure.as_ref()?.cause)).collect();
    assert_eq!(causes, [Some(ExpansionCause::NeedsRemount), Some(ExpansionCause::SizeRefused), None]);
}

#[test]
fn saved_plan_that_lowers_a_request_before_a_remount_is_read_without_loss() {
    let saved = PlanFile::read(SAVED).unwrap();
    assert_eq!(json!(saved)["content"], serde_json::from_str::<Value>(SAVED).unwrap()["content"]);
    let first = &saved.stored_plan().unwrap().plan.steps[0];
    assert_matches!(first.actions[..], [Action::Grow { ordinal: 1, lowers_from: Some(_), .. }]);
    assert!(
        json!(first)
            .to_string()
            .contains(&json!(Wait::Expanded { ordinal: 1, size: "2Gi".parse().unwrap() }).to_string())
    );
}
