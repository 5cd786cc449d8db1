//! Tests backward compatibility with the interfaces and stored data of earlier releases.
//!
//! Each folder holds the fixtures of one release, which `capture` produced by running that release's
//! binary on a real cluster. Never edit or recapture them: a failing test means that your change broke
//! compatibility.

mod offered;
mod output;
mod stored;

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Output, Stdio},
};

use etcdctl_stack::world::observed::Journal;
use serde_json::Value;

/// The folder of each release.
fn releases() -> Vec<PathBuf> {
    let all = entries(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/releases"));
    let all: Vec<PathBuf> = all.into_iter().filter(|path| path.is_dir()).collect();
    assert!(all.len() >= 2, "{all:?}");
    all
}

/// The folders with this name, which the first releases do not have.
fn in_later_releases(name: &str) -> Vec<PathBuf> {
    let all: Vec<PathBuf> =
        releases().iter().map(|release| release.join(name)).filter(|path| path.exists()).collect();
    assert!(!all.is_empty(), "no release has `{name}`");
    all
}

/// What is in a folder, which must not be empty.
fn entries(dir: &Path) -> Vec<PathBuf> {
    let found = fs::read_dir(dir).unwrap_or_else(|error| panic!("{}: {error}", dir.display()));
    let mut all: Vec<PathBuf> = found.map(|entry| entry.expect("an entry").path()).collect();
    assert!(!all.is_empty(), "{} is empty", dir.display());
    all.sort();
    all
}

fn text(file: &Path) -> String {
    fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()))
}

fn json(file: &Path) -> Value {
    serde_json::from_str(&text(file)).unwrap_or_else(|error| panic!("{}: {error}", file.display()))
}

/// Reads the journal in a folder as it was in its ConfigMap. The fixture has the journal as JSON instead of text.
fn journal(state: &Path) -> Journal {
    let mut data = json(&state.join("journal.json"));
    data["journal"] = data["journal"].to_string().into();
    Journal::from_stored(&data, &[]).unwrap_or_else(|error| panic!("{}: {error:?}", state.display()))
}

/// Today's binary, without a kubeconfig or a home.
fn run(dir: &Path, arguments: &[&str]) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
    command.args(arguments).current_dir(dir).env_clear().stdin(Stdio::null());
    command.output().expect("the tool starts")
}

/// What a command prints as JSON.
fn json_output(dir: &Path, arguments: &[&str]) -> Value {
    let output = run(dir, arguments);
    serde_json::from_slice(&output.stdout)
        .unwrap_or_else(|_| panic!("{arguments:?}: {}", String::from_utf8_lossy(&output.stderr)))
}

/// The JSON of a command for the stack file and the recording in a folder. The certificates are
/// made to last, or these tests would fail a year after each release.
fn offline(state: &Path, command: &str, flags: &[&str]) -> Value {
    let mut recording = json(&state.join("recording.json"));
    prolong(&mut recording["secrets"]);
    offline_with(state, &recording, command, flags)
}

fn offline_with(state: &Path, recording: &Value, command: &str, flags: &[&str]) -> Value {
    let dir = tempfile::tempdir().expect("a folder");
    fs::write(dir.path().join("recording.json"), recording.to_string()).expect("written");
    fs::copy(state.join("stack.toml"), dir.path().join("stack.toml")).expect("copied");
    json_output(
        dir.path(),
        &[&[command, "stack.toml", "--against", "recording.json", "--json"], flags].concat(),
    )
}

fn prolong(value: &mut Value) {
    if let Some(end) = value.get_mut("not_after") {
        *end = "2999-01-01T00:00:00Z".into();
    }
    match value {
        Value::Object(fields) => fields.values_mut().for_each(prolong),
        Value::Array(items) => items.iter_mut().for_each(prolong),
        _ => {}
    }
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().unwrap_or_else(|| panic!("not a list: {list}")).iter()
}

/// The places at which `new` lacks something that `old` has, or has another value.
fn lost(old: &Value, new: &Value) -> Vec<String> {
    let below = |key: &str, old: &Value, new: Option<&Value>| match new {
        Some(new) => lost(old, new).into_iter().map(|place| format!("/{key}{place}")).collect(),
        None => vec![format!("/{key}")],
    };
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            old.iter().flat_map(|(key, old)| below(key, old, new.get(key))).collect()
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            old.iter().enumerate().flat_map(|(at, old)| below(&at.to_string(), old, new.get(at))).collect()
        }
        _ if old == new => Vec::new(),
        _ => vec![String::new()],
    }
}

/// Fails with a list of these problems.
#[track_caller]
fn none(source: &Path, problems: impl IntoIterator<Item = String>) {
    let problems: Vec<String> = problems.into_iter().collect();
    assert!(problems.is_empty(), "{}:\n{}", source.display(), problems.join("\n"));
}

#[test]
fn release_fixtures_contain_no_private_keys_or_machine_details() {
    let mut left = releases();
    while let Some(path) = left.pop() {
        if path.is_dir() {
            left.extend(entries(&path));
            continue;
        }
        let text = String::from_utf8_lossy(&fs::read(&path).expect("a file")).into_owned();
        let words = ["PRIVATE KEY", "\"/root/", "\"/home/", "/tmp/etcdctl", "root@", "-pid4"];
        none(&path, words.into_iter().filter(|word| text.contains(word)).map(str::to_owned));
    }
}
