//! What a stack with a guard stores.

use etcdctl_stack::{observed::Journal, plan_file::Saved, recording::Recording, value::repair::Repair};
use serde_json::{Value, json};

#[test]
fn the_first_formats_with_a_guard_open_whole() {
    let text = include_str!("../journals/1.3.json");
    let journal: Journal = serde_json::from_str(text).unwrap();
    assert_eq!(json!(journal), serde_json::from_str::<Value>(text).unwrap());
    assert!(journal.guard.size == Some(3) && journal.guard.breakers.contains_key(&Repair::LostVolume));

    let live = Recording::read(include_str!("../recordings/1.4.json")).unwrap().observed().live;
    assert!(!live.journal.found().unwrap().guard.counted.is_empty());
    let saved = Saved::read(include_str!("../saved/1.4.json")).unwrap().text();
    assert!(saved.contains("may.lost-volume") && saved.contains("lost its volume twice"));
}
