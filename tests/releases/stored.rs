//! Checks that stack files, recordings, journals and saved plans from earlier releases still work.

use std::{
    fs,
    path::{Path, PathBuf},
};

use etcdctl_stack::{
    backup::snapshot,
    desired::desired,
    output::plan_file::PlanFile,
    plan::with_reconciled_journal,
    stack::parse_and_check,
    value::version::Version,
    world::{
        observed::{Lookup, journal::Snapshot},
        recording::Recording,
    },
};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::{
    entries, in_later_releases, items, journal, json, json_output, lost, none, offline, offline_with,
    prolong, releases, text,
};

/// The folders with a healthy stack: the release's own example, and those that it created.
fn healthy() -> Vec<PathBuf> {
    releases().iter().map(|release| release.join("example")).chain(created()).collect()
}

fn created() -> Vec<PathBuf> {
    releases()
        .iter()
        .map(|release| release.join("healthy"))
        .chain(in_later_releases("streamed"))
        .chain(in_later_releases("restored"))
        .collect()
}

/// The folders with a run that was killed.
fn unfinished() -> Vec<PathBuf> {
    releases().iter().flat_map(|release| entries(&release.join("unfinished"))).collect()
}

/// Why a plan is blocked. Permissions are given again for each run.
fn reasons(plan: &Value) -> Vec<String> {
    let is_permission =
        |one: &&Value| one["code"].as_str().is_some_and(|code| code.starts_with("plan::needs_"));
    items(&plan["diagnostics"])
        .filter(|one| one["severity"] == "error" && !is_permission(one))
        .map(Value::to_string)
        .collect()
}

/// The kinds of steps, except those that only update objects: a newer tool may add a label.
fn moves<'a>(kinds: impl Iterator<Item = &'a Value>) -> Vec<&'a Value> {
    kinds.filter(|kind| *kind != "apply").collect()
}

fn moves_of(plan: &Value) -> Vec<&Value> {
    moves(items(&plan["steps"]).map(|step| &step["kind"]))
}

#[test]
fn stack_files_from_earlier_releases_are_still_valid_with_a_key_of_your_own() {
    const EXAMPLE_KEY: &str = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";
    const OWN_KEY: &str = "age12rygkjpq83pe48zmu82k9vx89hyws50dctlkx0dzffsygvs9dqtsd5ng3g";
    for file in releases().iter().flat_map(|release| entries(&release.join("stacks"))) {
        if file.extension().is_some_and(|extension| extension == "toml") {
            let copy = tempfile::Builder::new().suffix(".toml").tempfile().expect("a file");
            std::fs::write(&copy, text(&file).replace(EXAMPLE_KEY, OWN_KEY)).expect("room");
            let checked = crate::run(Path::new("/"), &["check", &copy.path().to_string_lossy()]);
            assert!(checked.status.success(), "{file:?}: {}", String::from_utf8_lossy(&checked.stderr));
        }
    }
}

#[test]
fn recordings_from_earlier_releases_load_without_losing_fields() {
    for state in healthy().into_iter().chain(unfinished()) {
        let file = state.join("recording.json");
        let read = Recording::read(&text(&file)).unwrap_or_else(|error| panic!("{file:?}: {error}"));
        let mut again: Value = serde_json::from_str(&read.text()).expect("JSON");
        again["format_version"] = json(&file)["format_version"].take();
        // What the first release said in other words.
        for secret in again["secrets"].as_object_mut().expect("Secrets").values_mut() {
            secret["authority_sha256"] = secret["trusts"][0]["sha256"].clone();
            if let Some(facts) = secret.pointer_mut("/certificate/Ok") {
                facts["signed_by_authority"] = json!(facts["signed_by"].is_string());
            }
        }
        none(&file, lost(&json(&file), &again));
    }
}

/// Returns the journal in a ConfigMap's data, with the facts that were stored around it where they belong today.
fn with_facts_in_fields(mut data: Value) -> Value {
    let parse = |text: &str| serde_json::from_str::<Value>(text).expect("JSON");
    let mut journal = data["journal"].take();
    for (key, place) in [("accounts.v1", ""), ("settings_before.v1", "/run")] {
        if let Some(text) = data[key].as_str() {
            journal.pointer_mut(place).expect("a place")[key.trim_end_matches(".v1")] = parse(text);
        }
    }
    let history =
        (0..journal["history"].as_array().map_or(0, Vec::len)).map(|index| format!("/history/{index}"));
    for place in history.chain(["/run".to_owned()]) {
        let run = journal.pointer_mut(&place).expect("a run");
        let text = run["summary"].as_str().unwrap_or_default().to_owned();
        if let Some((summary, audit)) = text.split_once("; audit.v1 ") {
            run["summary"] = summary.into();
            run["audit"] = parse(audit);
        }
    }
    journal
}

#[test]
fn journals_from_earlier_releases_load_without_losing_fields() {
    for state in created().into_iter().chain(unfinished()) {
        let file = state.join("journal.json");
        let read = journal(&state);
        assert_eq!(read.unfinished().is_none(), created().contains(&state), "{file:?}");
        none(&file, lost(&with_facts_in_fields(json(&file)), &json!(read)));
    }
}

#[test]
fn pvc_annotation_from_an_earlier_release_locates_previous_data_without_the_journal() {
    for state in in_later_releases("restored") {
        let stack =
            parse_and_check("stack.toml", &text(&state.join("stack.toml"))).expect("a valid file").stack;
        let mut live =
            Recording::read(&text(&state.join("recording.json"))).expect("a recording").observed().live;
        let stored =
            std::mem::replace(&mut live.journal, Lookup::Absent).found().cloned().expect("a journal");
        let rebuilt =
            with_reconciled_journal(&desired(&stack), live).journal.found().cloned().expect("a record");
        assert!(stored.previous().is_some(), "{state:?}");
        assert_eq!(
            (rebuilt.cluster_id, &rebuilt.data_dir, rebuilt.previous()),
            (stored.cluster_id, &stored.data_dir, stored.previous())
        );
    }
}

#[test]
fn saved_plans_from_earlier_releases_load_without_losing_fields() {
    for file in releases().iter().flat_map(|release| entries(&release.join("plans"))) {
        let read = PlanFile::read(&text(&file)).unwrap_or_else(|error| panic!("{file:?}: {error}"));
        let mut stored = json(&file);
        stored
            .as_object_mut()
            .expect("an object")
            .retain(|key, _| key != "sha256" && key != "format_version");
        none(&file, lost(&stored, &json!(read)));
        let shown = json_output(Path::new("/"), &["show", &file.to_string_lossy(), "--json"]);
        assert_eq!(shown["digest"], stored["content"]["plan"]["plan"]["digest"], "{file:?}");
    }
}

#[test]
fn healthy_stack_from_an_earlier_release_stays_healthy_and_keeps_its_certificates() {
    for state in healthy() {
        let plan = offline(&state, "plan", &[]);
        none(&state, reasons(&plan));
        assert!(!plan["steps"].to_string().contains(r#""do":"issue""#), "{state:?}: {:#}", plan["steps"]);
        assert_eq!(items(&plan["etcd"]["healthy"]).count(), 3, "{state:?}");
    }
}

/// The steps that the release would resume an unfinished run with, and today's plan for it.
fn resumed(state: &Path) -> (Value, Value) {
    let mut resumed = json(&state.join("resumed.json"));
    // Only `--destroy` and its like: they stand for the command that is run again.
    let flags = items(&resumed["flags"]).filter_map(Value::as_str);
    // Some fixtures spell `--release` as the first builds did.
    let flags: Vec<&str> = flags.map(|flag| if flag == "--forget" { "--release" } else { flag }).collect();
    let plan = offline(state, "plan", &flags);
    (resumed["steps"].take(), plan)
}

#[test]
fn unfinished_run_from_an_earlier_release_resumes_with_its_original_steps() {
    for state in unfinished() {
        let (steps, plan) = resumed(&state);
        none(&state, reasons(&plan));
        let (then, mut now) = (moves(items(&steps)), moves_of(&plan));
        assert!(!then.is_empty(), "{state:?}");
        // A newer tool may be more careful. Restarts are counted by the next test.
        let may_be_added = ["snapshot", "restart", "restart_together"];
        let mut left = then.iter().peekable();
        now.retain(|kind| left.next_if_eq(&kind).is_some() || !may_be_added.iter().any(|one| *kind == one));
        assert_eq!(now, then, "{state:?}");
    }
}

#[test]
fn unfinished_run_from_an_earlier_release_resumes_with_its_own_etcd_version() {
    let default = format!(":v{}", Version::DEFAULT);
    for state in unfinished().iter().filter(|state| !text(&state.join("recording.json")).contains(&default)) {
        assert!(!resumed(state).1.to_string().contains(&default), "{state:?}");
    }
}

#[test]
fn upgrading_the_tool_causes_no_extra_member_restarts() {
    let healthy = healthy().into_iter().map(|state| ((json!([]), offline(&state, "plan", &[])), state));
    let unfinished = unfinished().into_iter().map(|state| (resumed(&state), state));
    let problems = healthy.chain(unfinished).filter_map(|((steps, plan), state)| {
        let restarts = |kinds: Vec<&Value>| kinds.into_iter().filter(|kind| *kind == "restart").count();
        let (then, now) = (restarts(moves(items(&steps))), restarts(moves_of(&plan)));
        (now > then).then(|| format!("{}: {now} restarts instead of {then}", state.display()))
    });
    none(Path::new("tests/releases"), problems);
}

#[test]
fn snapshot_recorded_without_a_hash_is_accepted_only_if_the_file_is_complete() {
    let dir = tempfile::tempdir().expect("a folder");
    let path = dir.path().join("orders.db");
    let recorded = json!({ "path": path, "revision": 7, "saved_at": "2026-11-22T02:12:08Z" });
    let recorded: Snapshot = serde_json::from_value(recorded).expect("as the first release wrote it");
    let database = vec![7; 4096];
    fs::write(&path, &database).expect("written");
    assert!(!snapshot::is_there(&path, &recorded.sha256));
    fs::write(&path, [&database[..], &Sha256::digest(&database)].concat()).expect("written");
    assert!(snapshot::is_there(&path, &recorded.sha256));
    assert!(!snapshot::is_there(&path, "0123"));
}

#[test]
fn broken_certificate_is_still_detected_in_a_recording_from_the_first_release() {
    let state = releases()[0].with_file_name("4fbea02/example");
    let plan = |secret: &str, field: &str, value: Value| {
        let mut recording = json(&state.join("recording.json"));
        prolong(&mut recording["secrets"]);
        let secret = &mut recording["secrets"][format!("Secret/etcd-quickstart/quickstart-{secret}")];
        *secret.pointer_mut(field).expect("it is recorded") = value;
        offline_with(&state, &recording, "plan", &[]).to_string()
    };
    let unsigned = "/certificate/Ok/signed_by_authority";
    assert!(plan("server", unsigned, json!(false)).contains("because the CA in `ca.crt` did not sign it"));
    assert!(plan("peer-ca", unsigned, json!(false)).contains("plan::authority_broken"));
    assert!(plan("server", "/authority_sha256", json!("0123")).contains("plan::authority_replaced"));
}
