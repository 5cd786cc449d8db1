//! The stored files of an undo that was killed in its second phase, and a saved plan that gives up a safeguard.

use etcdctl_stack::{output::plan_file::PlanFile, world::observed::Journal};
use serde_json::{Value, json};

use crate::harness::records::read_earlier_recording;

const RECORDING: &str = include_str!("../../fixtures/recordings/1.10.json");
const SAVED: &str = include_str!("../../fixtures/saved/1.11.json");

fn parse(text: &str) -> Value {
    serde_json::from_str(text).expect("JSON")
}

#[test]
fn recording_of_a_rebuild_and_saved_plan_with_a_safeguard_are_read_without_loss() {
    let recording = read_earlier_recording(RECORDING);
    let live = recording.observed().live;
    assert!(live.journal.found().and_then(Journal::unfinished).unwrap().resolved_intent.is_rebuild());

    let saved = PlanFile::read(SAVED).unwrap();
    assert_eq!(json!(saved)["content"], parse(SAVED)["content"]);
    assert_eq!(
        saved.stored_plan().unwrap().plan.grants().flags(),
        ["--allow-delete Safeguard/network-policy"]
    );
}
