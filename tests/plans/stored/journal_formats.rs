//! The journal's stored form: earlier formats, additions of newer versions, and the guard during a migration.

use std::{assert_matches, fs};

use etcdctl_stack::{
    plan::Intent,
    world::{
        observed::{
            Fetched, Journal,
            journal::{Account, Ending, FORMAT_VERSION, Unreadable},
        },
        recording::Recording,
    },
};
use serde_json::{Value, json};

use crate::harness::worlds::{World, reasons, stack};

const GUARD: &str = "[guard]\nimage = 'tool:old'\n";

fn fixture(name: &str) -> String {
    fs::read_to_string(format!("tests/fixtures/{name}")).unwrap()
}

fn parsed(name: &str) -> Value {
    serde_json::from_str(&fixture(name)).unwrap()
}

fn data(format: &str, journal: &Value) -> Value {
    json!({ "format_version": format, "journal": journal.to_string() })
}

/// Returns the JSON that a run would store for the journal in `data`.
fn rewritten(data: &Value, beside: &[&Value]) -> Value {
    let read = Journal { needs_migration: false, ..Journal::from_stored(data, beside).unwrap() };
    let stored = read.to_stored().unwrap();
    assert_eq!(Journal::from_stored(&stored, beside), Ok(read));
    serde_json::from_str(stored["journal"].as_str().unwrap()).unwrap()
}

#[test]
fn each_format_is_read_whole() {
    for format in ["1.1", "1.2", "1.3", "1.4", "1.5", "1.6", "1.7", "1.8", "2.0"] {
        let mut journal = parsed(&format!("journals/{format}.json"));
        let stored = data(format, &journal);
        let read = Journal::from_stored(&stored, &[]).unwrap();
        assert_eq!(read.to_stored().is_some(), format == FORMAT_VERSION, "{format}");
        assert!(read.unknown.is_empty(), "{format}");
        journal["requires"] = json!([]);
        assert_eq!(rewritten(&stored, &[]), journal, "{format}");
    }
}

#[test]
fn journal_with_the_stacks_record_is_read_whole_and_copies_that_record_for_backup_pods() {
    let journal = parsed("journals/access.json");
    let stored = data("2.0", &journal);
    assert_eq!(rewritten(&stored, &[]), journal);
    let for_pods = Journal::from_stored(&stored, &[]).unwrap().to_stored().unwrap()["access.json"].take();
    assert_eq!(serde_json::from_str::<Value>(for_pods.as_str().unwrap()).unwrap(), journal["access"]);
}

#[test]
fn recording_has_the_template_change_and_says_whether_the_journal_needs_a_migration() {
    let text = fixture("recordings/1.12.json");
    let recording = Recording::read(&text).unwrap();
    assert_eq!(recording.text(), text.replace("\"1.12\"", "\"1.14\""));
    let earlier =
        Recording::read(include_str!("../../releases/7b646fe/unfinished/change/recording.json")).unwrap();
    for (recording, needs_migration) in [(recording, false), (earlier, true)] {
        let journal = recording.observed().live.journal.found().cloned().unwrap();
        assert!(journal.template_change.trial.is_some());
        assert_eq!(journal.needs_migration, needs_migration);
    }
}

#[test]
fn recording_with_an_unknown_field_in_its_journal_is_refused() {
    let mut recording = parsed("recordings/1.12.json");
    recording["journal"]["added"] = json!(true);
    assert!(Recording::read(&recording.to_string()).unwrap_err().to_string().contains("`added`"));
}

#[test]
fn migration_collects_the_records_around_the_journal() {
    let mut journal = parsed("journals/1.8.json");
    journal["run"]["summary"] = json!(fixture("journals/audit.v1.txt").trim_end());
    journal["history"][0]["summary"] = journal["run"]["summary"].clone();
    let mut stored = data("1.8", &journal);
    for key in ["accounts.v1", "settings_before.v1"] {
        stored[key] = json!(fixture(&format!("journals/{key}.json")));
    }
    let annotated =
        |name: &str, value: &Value| json!({ "metadata": { "annotations": { name: value.to_string() } } });
    let failed = json!({ "at": "2027-01-04T13:00:00Z", "why": "no bucket" });
    let lease = annotated("etcdctl-stack/backup-test-failed", &failed);

    for format in [1, 2] {
        let mut record = parsed(&format!("template_records/{format}.json"));
        let service = annotated("etcdctl-stack/template-change", &record);
        let migrated = rewritten(&stored, &[&service, &lease]);
        record.as_object_mut().unwrap().remove("format");
        assert_eq!(migrated["template_change"], record);
        assert_eq!(migrated["failed_backup_test"], failed);
        assert_eq!(migrated["accounts"], parsed("journals/accounts.v1.json"));
        assert_eq!(migrated["run"]["settings_before"], parsed("journals/settings_before.v1.json"));
        for run in [&migrated["run"], &migrated["history"][0]] {
            assert_eq!(run["summary"], "0 to create, 1 to change, 0 to delete, 1 step");
            assert_eq!(run["audit"]["kubernetes_user"], "ann@example.com");
        }
        // An annotation that a killed migration has left behind no longer counts.
        assert_eq!(
            rewritten(&data("2.0", &json!(Journal::default())), &[&service]).get("template_change"),
            None
        );
    }
}

#[test]
fn audit_record_that_cannot_be_parsed_stays_in_the_summary() {
    let mut journal = parsed("journals/1.8.json");
    journal["run"]["summary"] = json!(fixture("journals/audit.v1.txt").replace('}', ""));
    assert_eq!(rewritten(&data("1.8", &journal), &[])["run"], journal["run"]);
}

#[test]
fn migration_records_the_deleted_users_that_had_a_password() {
    let mut journal = parsed("journals/1.8.json");
    journal["auth"] = json!({ "enabled": true, "roles": [], "users": { "again": null }, "had_password": ["again", "gone"] });
    let read = Journal::from_stored(&data("1.8", &journal), &[]).unwrap();
    assert_eq!(read.accounts.deleted, [Account::User("gone".into())].into());
}

#[test]
fn unknown_fields_of_the_journal_and_its_runs_are_kept() {
    let mut journal = parsed("journals/2.0.json");
    for place in ["", "/run", "/history/0"] {
        journal.pointer_mut(place).unwrap()["added"] = json!({ "in": place });
    }
    assert_eq!(rewritten(&data("2.0", &journal), &[]), journal);
}

#[test]
fn journal_is_only_called_damaged_if_no_newer_version_can_have_written_it() {
    let edited = |format: &str, field: &str, value: Value| {
        let mut journal = parsed("journals/2.0.json");
        journal[field] = value;
        Journal::from_stored(&data(format, &journal), &[]).unwrap_err()
    };
    let unknown_member = || json!({ "a-0": { "zone": "b" } });
    assert_matches!(edited("2.1", "added", json!(1)), Unreadable::Newer(_));
    assert_matches!(edited("2.0", "requires", json!(["once"])), Unreadable::Newer(why) if why.contains("once"));
    assert_matches!(edited("2.0", "members", unknown_member()), Unreadable::Unfamiliar(_));
    assert_matches!(edited("2.0", "template_change", json!({ "added": 1 })), Unreadable::Unfamiliar(_));
    assert_matches!(edited("1.8", "members", unknown_member()), Unreadable::Damaged(_));
}

fn guarded_before_migration() -> World {
    let mut world = World::applied(GUARD);
    world.journal().needs_migration = true;
    world
}

#[test]
fn migration_under_a_guard_is_blocked_until_the_guard_is_known_to_understand_it() {
    let plan = guarded_before_migration().plan();
    let blocked = reasons(&plan);
    assert_matches!(&blocked[..], [(code, reason)] if *code == "plan::guard_image" && reason.contains("`tool:old`"));

    for file in [GUARD.replace("old", "new").as_str(), ""] {
        let mut world = guarded_before_migration();
        world.desired = stack(file);
        assert_eq!(reasons(&world.plan()), []);
    }
    let mut world = guarded_before_migration();
    world.live.guard_journal_format = Fetched::Found(FORMAT_VERSION.to_owned());
    assert_eq!(reasons(&world.unchecked_plan()), []);

    let mut world = guarded_before_migration();
    world.intent = Intent { end: Some(Ending::Release), ..Intent::default() };
    assert_eq!(reasons(&world.plan()), []);
}
