//! The file format of saved plans: deterministic output, compatibility with older formats, and
//! rejection of damaged files.

use std::assert_matches;

use etcdctl_stack::{
    output::plan_file::{Content, PlanFile, StoredPlan, Unreadable},
    plan::{Draft, Intent, WarningCode},
    value::canonical::sha256,
    world::observed::Lookup,
};
use proptest::prelude::*;
use serde_json::{Value, json};

use crate::harness::records::read_earlier_recording;
use crate::{
    drafts::finished,
    harness::worlds::{NOW, World, stack},
};

/// A file that version 0.1.0 wrote. It must always remain readable.
const FIRST: &str = include_str!("../../fixtures/saved/1.0.json");

fn stored_plan(world: &World) -> StoredPlan {
    StoredPlan {
        stack: "[stack]\nname = \"orders\"\nnamespace = \"etcd-orders\"\n".into(),
        intent: world.intent.clone(),
        plan: world.plan(),
        unfinished: None,
        last_run: None,
    }
}

fn saved(world: &World) -> PlanFile {
    let content = Content::Plan(Box::new(stored_plan(world)));
    PlanFile { tool_version: "0.1.0".into(), made_at: NOW, file: "orders.toml".into(), content }
}

/// Plans with every kind of thing in them.
fn worlds() -> Vec<World> {
    let mut replaced = World::of(3, "");
    replaced.intent = Intent { replace: ["orders-1".to_owned()].into(), ..Intent::default() };
    let mut destroyed = World::bootstrapped();
    destroyed.intent.end = Some(etcdctl_stack::plan::Ending::Destroy);
    let mut unread = World::bootstrapped();
    unread.live.pvcs = Lookup::Failed("forbidden".into());
    let mut edited = World::bootstrapped();
    let names = edited.desired.names.clone();
    edited.body(&names.stateful_set())["spec"]["template"]["spec"]["containers"][0]["image"] = json!("other");
    vec![
        World::bootstrapped(),
        World::with_namespace(),
        World::wanting("[cluster]\nmembers = 5\n"),
        World::of(5, "[storage]\non_scale_down = \"delete\"\n"),
        replaced,
        destroyed,
        unread,
        edited,
    ]
}

#[test]
fn saved_plan_round_trips_to_identical_bytes_with_sorted_keys() {
    for world in worlds() {
        let mut one = saved(&world);
        let text = one.text();
        let read = PlanFile::read(&text).expect("it is whole");
        // The file holds only the messages of warnings. A run plans its records of backups and access again.
        if let Content::Plan(stored) = &mut one.content {
            let mut plan = Draft::clone(&stored.plan);
            plan.warnings.iter_mut().for_each(|warning| warning.code = WarningCode::Saved);
            plan.backups = None;
            plan.access_update = Default::default();
            plan.requested = Default::default();
            assert_eq!(read.stored_plan().map(|read| &*read.plan), Some(&plan));
            stored.plan = finished(&plan);
        }
        assert_eq!((&read, &read.text()), (&one, &text));
        let keys: Vec<String> = serde_json::from_str::<Value>(&text)
            .expect("JSON")
            .as_object()
            .expect("a table")
            .keys()
            .cloned()
            .collect();
        assert!(keys.is_sorted() && keys.contains(&"sha256".to_owned()), "{keys:?}");
    }
}

#[test]
fn saved_plan_in_format_1_0_remains_readable() {
    let saved = PlanFile::read(FIRST).expect("formats stay readable");
    let stored = saved.stored_plan().expect("a plan");
    assert_eq!((saved.tool_version.as_str(), saved.file.as_str()), ("0.1.0", "orders.toml"));
    assert_eq!((stored.plan.voters.after, stored.plan.steps.is_empty()), (5, false));
    assert!(stored.plan.digest.is_some());
}

/// The text with one key changed, and its hash corrected.
fn edited(change: impl FnOnce(&mut Value)) -> String {
    let mut value: Value = serde_json::from_str(&saved(&World::bootstrapped()).text()).expect("JSON");
    value.as_object_mut().expect("a table").remove("sha256");
    change(&mut value);
    value["sha256"] = json!(sha256(&value));
    value.to_string()
}

#[test]
fn saved_plan_error_says_whether_the_file_is_unrelated_or_damaged_or_too_new() {
    let good = saved(&World::bootstrapped()).text();
    let error = |text: &str| PlanFile::read(text).expect_err("refused");
    let newer = edited(|value| value["format_version"] = json!("2.0"));
    let odd = edited(|value| value["format_version"] = json!("one"));
    let minor = edited(|value| {
        value["format_version"] = json!("1.99");
        value["approved_by"] = json!("somebody");
    });
    let unlike = edited(|value| {
        value["format_version"] = json!("1.99");
        value["content"] = json!({ "another": 1 });
    });
    assert_eq!(error(&newer), Unreadable::Newer("2.0".into()));
    assert_eq!(error(&odd), Unreadable::Newer("one".into()));
    assert!(PlanFile::read(&minor).is_ok(), "a new minor adds keys");
    assert_eq!(error(&unlike), Unreadable::Newer("1.99".into()));
    assert_matches!(error(&good.replace("\"etcd-orders\"", "\"etcd-other\"")), Unreadable::Damaged(_));
    // An editor can correct the hash, but the digest is what approves the plan.
    for digest in ["", "7", &"7f3a91c2".repeat(8)] {
        let forged = edited(|value| value["content"]["plan"]["plan"]["digest"] = json!(digest));
        assert_eq!(error(&forged), Unreadable::Damaged("its digest does not match its plan".into()));
    }
    assert_matches!(error(&good[..good.len() / 2]), Unreadable::Damaged(_));
    assert_matches!(error(&edited(|value| value["content"] = json!({}))), Unreadable::Damaged(_));
    let json = etcdctl_stack::output::render::json_without_plan("orders.toml", &[]).to_string();
    for other in ["", "[stack]\nname = \"orders\"\n", "{}", "[1]", json.as_str()] {
        assert_matches!(error(other), Unreadable::NotAPlan(_), "{other}");
    }
}

#[test]
fn finished_run_changes_the_digest_of_a_restart_plan() {
    let mut world = World::bootstrapped();
    world.intent.restart = true;
    let before = world.plan().into_draft().digest;
    let run = json!({ "digest": "d", "actions": [], "who": "ci@run", "tool_version": "0.1.0",
        "started_at": NOW, "finished_at": NOW });
    world.journal().run = serde_json::from_value(run).expect("a run");
    assert_ne!(world.plan().digest, before);
    // No other one-time operation can be requested twice.
    let mut world = World::wanting("[cluster]\nmembers = 5\n");
    let before = world.plan().into_draft().digest;
    world.journal().run = serde_json::from_value(json!({ "digest": "d", "actions": [], "who": "ci@run",
        "tool_version": "0.1.0", "started_at": NOW, "finished_at": NOW }))
    .expect("a run");
    assert_eq!(world.plan().digest, before);
}

#[test]
fn digest_ignores_the_formatting_of_the_stack_file() {
    let digest = |text: &str| {
        let mut world = World::bootstrapped();
        world.desired = etcdctl_stack::plan::adjust_to_live(&stack(text), &world.live);
        world.plan().into_draft().digest
    };
    let one = "[cluster]\nmembers = 5\n[pod]\nlabels = { a = \"1\", b = \"2\" }\n[storage]\nsize = \"8Gi\"\n";
    let other = "# five\r\n[storage]\r\nsize = \"8192Mi\"\r\n[pod.labels]\r\nb = \"2\"\r\na = \"1\"\r\n[cluster]\r\nmembers = 5\r\n";
    assert_eq!(digest(one), digest(other));
    assert_ne!(digest(one), digest(&one.replace('5', "4")));
}

/// The same JSON with the keys of each table in another order.
fn shuffled(value: &Value, seed: u64) -> Value {
    match value {
        Value::Object(fields) => {
            let mut entries: Vec<(&String, &Value)> = fields.iter().collect();
            entries.sort_by_key(|(key, _)| sha256(&json!([seed, key])));
            entries.into_iter().map(|(key, value)| (key.clone(), shuffled(value, seed))).collect()
        }
        Value::Array(items) => items.iter().map(|item| shuffled(item, seed)).collect(),
        other => other.clone(),
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(7), ..ProptestConfig::with_cases(48) })]

    #[test]
    fn digest_ignores_key_order_in_api_server_responses(seed in any::<u64>()) {
        let world = World::wanting("[cluster]\nmembers = 5\n");
        let mut other = World::wanting("[cluster]\nmembers = 5\n");
        for lookup in other.live.objects.values_mut() {
            if let Lookup::Found(object) = lookup {
                object.body = shuffled(&object.body, seed);
            }
        }
        prop_assert_eq!(world.plan().into_draft().digest, other.plan().into_draft().digest);
    }

    #[test]
    fn truncated_or_edited_saved_plan_is_rejected(cut in 0.0..1.0f64, letter in any::<char>()) {
        let text = saved(&World::bootstrapped()).text();
        let at = (text.len() as f64 * cut) as usize;
        let Some((before, after)) = text.split_at_checked(at) else { return Ok(()) };
        prop_assert!(PlanFile::read(before).is_err());
        let Some(old) = after.chars().next() else { return Ok(()) };
        let edited = format!("{before}{letter}{}", &after[old.len_utf8()..]);
        // White space between tokens means nothing.
        let same = serde_json::from_str::<Value>(&edited).ok() == serde_json::from_str::<Value>(&text).ok();
        prop_assert!(same || PlanFile::read(&edited).is_err());
    }
}

/// Format 1.1 added PVCs that Argo CD could prune, and the action that protects them.
#[test]
fn saved_plan_and_recording_in_format_1_1_remain_readable() {
    let read = |file: &str| {
        let text = std::fs::read_to_string(format!("{}/tests/fixtures/{file}", env!("CARGO_MANIFEST_DIR")));
        text.expect("it is checked in")
    };
    let plan = PlanFile::read(&read("saved/1.1.json")).unwrap();
    assert!(plan.text().contains("protect_claim"));
    let recording = etcdctl_stack::world::recording::Recording::read(&read("recordings/1.1.json")).unwrap();
    assert!(recording.observed().live.pvcs.found().unwrap().iter().all(|pvc| pvc.prunable));
}

#[test]
fn saved_plan_in_format_1_7_is_read_without_loss() {
    let text = include_str!("../../fixtures/saved/1.7.json");
    let stored: serde_json::Value = serde_json::from_str(text).unwrap();
    assert_eq!(json!(PlanFile::read(text).unwrap())["content"], stored["content"]);
}

#[test]
fn saved_plan_in_format_1_9_is_read_without_loss() {
    let text = include_str!("../../fixtures/saved/1.9.json");
    let stored: serde_json::Value = serde_json::from_str(text).unwrap();
    assert_eq!(json!(PlanFile::read(text).unwrap())["content"], stored["content"]);
    assert!(stored.to_string().contains(r#""fill":["install"]"#));
}

#[test]
fn oldest_file_formats_that_record_a_move_are_read_without_loss() {
    use etcdctl_stack::world::observed::Journal;
    let stored = |text| serde_json::from_str::<Value>(text).unwrap();
    let text = include_str!("../../fixtures/saved/1.8.json");
    assert_eq!(json!(PlanFile::read(text).unwrap())["content"], stored(text)["content"]);
    let text = include_str!("../../fixtures/journals/1.5.json");
    let journal: Journal = serde_json::from_str(text).unwrap();
    assert_eq!(json!(journal), stored(text));
    assert!(journal.moving.unwrap().copied.unwrap().position.is_fenced);
    let text = include_str!("../../fixtures/recordings/1.7.json");
    read_earlier_recording(text);
}
