//! The stored files of an undo that was killed in its second phase, of holds, and of plans that give up a safeguard.

use etcdctl_stack::{
    output::plan_file::PlanFile,
    world::{observed::Journal, recording::Recording},
};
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

#[test]
fn recording_with_a_hold_and_saved_plan_that_ends_the_backups_are_read_without_loss() {
    let text = include_str!("../../fixtures/recordings/1.13.json");
    let recording = Recording::read(text).unwrap();
    assert_eq!(parse(&recording.text()), parse(&text.replace("\"1.13\"", "\"1.14\"")));
    let journal = recording.observed().live.journal.found().unwrap().clone();
    let stored = journal.to_stored().unwrap();
    assert_eq!(parse(stored["journal"].as_str().unwrap())["requires"], json!(["holds"]));
    assert_eq!(Journal::from_stored(&stored, &[]), Ok(journal));

    let text = include_str!("../../fixtures/saved/1.13.json");
    let saved = PlanFile::read(text).unwrap();
    assert_eq!(json!(saved)["content"], parse(text)["content"]);
    assert_eq!(saved.stored_plan().unwrap().plan.grants().flags(), ["--allow-delete Safeguard/backups"]);
}

#[test]
fn recording_after_a_revocation_and_saved_plan_of_a_recovery_are_read_without_loss() {
    let text = include_str!("../../fixtures/recordings/1.14.json");
    assert_eq!(parse(&Recording::read(text).unwrap().text()), parse(text));

    let text = include_str!("../../fixtures/saved/1.14.json");
    assert_eq!(json!(PlanFile::read(text).unwrap())["content"], parse(text)["content"]);
}
