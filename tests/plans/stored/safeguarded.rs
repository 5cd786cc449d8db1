//! The stored files of an undo that was killed in its second phase, after an edit to `[backup]`, and a saved plan that
//! gives up a safeguard.

use etcdctl_stack::{
    output::plan_file::Saved,
    plan::needed,
    world::{observed::Journal, recording::Recording},
};
use serde_json::{Value, json};

const JOURNAL: &str = include_str!("../../fixtures/journals/1.8.json");
const RECORDING: &str = include_str!("../../fixtures/recordings/1.10.json");
const SAVED: &str = include_str!("../../fixtures/saved/1.11.json");

fn parse(text: &str) -> Value {
    serde_json::from_str(text).expect("JSON")
}

#[test]
fn journal_needs_format_1_8_only_for_a_rebuild_or_for_earlier_backup_settings() {
    let journal: Journal = serde_json::from_str(JOURNAL).unwrap();
    assert_eq!(json!(journal), parse(JOURNAL));
    for (keeps_rebuild, keeps_settings, format) in
        [(true, false, "1.8"), (false, true, "1.8"), (false, false, "1.0")]
    {
        let mut journal = journal.clone();
        let run = journal.run.as_mut().unwrap();
        if !keeps_rebuild {
            run.intended = Default::default();
        }
        if !keeps_settings {
            run.settings_before = None;
        }
        assert_eq!(journal.format(), format);
    }
}

#[test]
fn recording_of_a_rebuild_and_saved_plan_with_a_safeguard_are_read_without_loss() {
    let recording = Recording::read(RECORDING).unwrap();
    assert_eq!(recording.text(), RECORDING);
    let live = recording.observed().live;
    assert!(live.journal.found().and_then(Journal::unfinished).unwrap().intended.is_rebuild());

    let saved = Saved::read(SAVED).unwrap();
    assert_eq!(json!(saved)["content"], parse(SAVED)["content"]);
    assert_eq!(needed(&saved.made().unwrap().plan).flags(), ["--allow-delete Safeguard/network-policy"]);
}
