//! The stored files of an undo that was killed in its second phase, and a saved plan that gives up a safeguard.

use etcdctl_stack::{
    output::plan_file::PlanFile,
    plan::needed,
    world::{observed::Journal, recording::Recording},
};
use serde_json::{Value, json};

use crate::harness::worlds::NOW;

const JOURNAL: &str = include_str!("../../fixtures/journals/1.8.json");
const RECORDING: &str = include_str!("../../fixtures/recordings/1.10.json");
const SAVED: &str = include_str!("../../fixtures/saved/1.11.json");

fn parse(text: &str) -> Value {
    serde_json::from_str(text).expect("JSON")
}

#[test]
fn journal_needs_format_1_8_only_until_the_rebuild_has_finished() {
    let mut journal: Journal = serde_json::from_str(JOURNAL).unwrap();
    assert_eq!((json!(journal), journal.format()), (parse(JOURNAL), "1.8"));
    journal.run.as_mut().unwrap().finish(NOW);
    assert_eq!(journal.format(), "1.0");
    assert!(!json!(journal).to_string().contains("\"rebuild\""));
}

#[test]
fn recording_of_a_rebuild_and_saved_plan_with_a_safeguard_are_read_without_loss() {
    let recording = Recording::read(RECORDING).unwrap();
    assert_eq!(recording.text(), RECORDING.replace("\"1.10\"", "\"1.11\""));
    let live = recording.observed().live;
    assert!(live.journal.found().and_then(Journal::unfinished).unwrap().resolved_intent.is_rebuild());

    let saved = PlanFile::read(SAVED).unwrap();
    assert_eq!(json!(saved)["content"], parse(SAVED)["content"]);
    assert_eq!(
        needed(&saved.stored_plan().unwrap().plan).flags(),
        ["--allow-delete Safeguard/network-policy"]
    );
}
