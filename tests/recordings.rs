//! Tests the checked-in recording, `state/quickstart.json`. Planning against it must need only the
//! binary, and it must contain no details of the machine that recorded it.

use std::{
    fs,
    path::Path,
    process::{Command, Output, Stdio},
};

use serde_json::Value;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

/// The binary in an empty environment: no kubeconfig, no home.
fn run(dir: &Path, arguments: &[&str]) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
    command.args(arguments).current_dir(dir).env_clear().stdin(Stdio::null());
    command.output().expect("the tool starts")
}

fn out(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

fn err(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

/// The example and its recording, whose certificates do not end while this test
/// is about, in a folder of their own.
fn dir_with_example(change: impl Fn(String) -> String) -> tempfile::TempDir {
    let dir = tempfile::tempdir().expect("a folder");
    for name in ["stacks", "state"] {
        fs::create_dir(dir.path().join(name)).expect("a folder");
    }
    let read = |file: &str| fs::read_to_string(Path::new(ROOT).join(file)).expect("it is checked in");
    let mut recording: Value = serde_json::from_str(&read("state/quickstart.json")).expect("JSON");
    for secret in recording["secrets"].as_object_mut().expect("Secrets").values_mut() {
        secret["certificate"]["Ok"]["not_after"] = "2999-01-01T00:00:00Z".into();
    }
    let write = |file: &str, text: String| fs::write(dir.path().join(file), text).expect("written");
    write("state/quickstart.json", recording.to_string());
    write("stacks/quickstart.toml", change(read("stacks/quickstart.toml")));
    dir
}

const PLAN: [&str; 4] = ["plan", "stacks/quickstart.toml", "--against", "state/quickstart.json"];

#[test]
fn unchanged_quickstart_plans_no_changes_against_its_recording() {
    let dir = dir_with_example(|stack| stack);
    let plan = run(dir.path(), &PLAN);
    assert_eq!((plan.status.code(), err(&plan)), (Some(0), String::new()));
    let expected = include_str!("fixtures/recordings/unchanged.txt");
    assert_eq!(out(&plan), expected);
    let shown = expected.split("Offline: ").next().expect("a plan").trim_end();
    assert!(include_str!("../docs/trying.md").contains(shown), "not in the docs:\n{shown}");
    let status = run(dir.path(), &["status", "stacks/quickstart.toml", "--against", "state"]);
    let text = out(&status);
    assert!(text.contains("offline, against state/quickstart.json") && text.contains("quorum 2"), "{text}");
}

#[test]
fn quickstart_scale_up_is_planned_offline_against_its_recording() {
    let dir = dir_with_example(|stack| stack.replace("members = 3", "members = 5"));
    let plan = run(dir.path(), &PLAN);
    assert_eq!((plan.status.code(), err(&plan)), (Some(0), String::new()));
    assert_eq!(out(&plan), include_str!("fixtures/recordings/larger.txt"));
    // As JSON nothing looks as if it had been verified or could be expected.
    let json = run(dir.path(), &[&PLAN[..], &["--json"]].concat());
    let json: Value = serde_json::from_str(&out(&json)).expect("JSON");
    assert_eq!((&json["digest"], &json["etcd"]["db_size"]), (&Value::Null, &Value::Null));
    assert_eq!(json["summary"]["verified"], 0);
    assert_eq!(json["against"]["file"], "state/quickstart.json");
    // Folders on both sides.
    let all = run(dir.path(), &["plan", "stacks", "--against", "state"]);
    assert!(out(&all).contains("add quickstart-4"), "{}{}", out(&all), err(&all));
}

#[test]
fn recording_is_rejected_with_advice_if_it_is_missing_or_invalid_or_mismatched() {
    let dir = dir_with_example(|stack| stack.replace("etcd-quickstart", "elsewhere"));
    let other = run(dir.path(), &PLAN);
    assert_eq!((other.status.code(), out(&other)), (Some(1), String::new()));
    let text = err(&other).split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(text.contains("in namespace `etcd-quickstart`"), "{text}");
    for (file, words) in [
        ("state/none.json", ["there is no recording `state/none.json`", "`etcdctl-stack record"]),
        ("stacks/quickstart.toml", ["it is not a recording", "create one with"]),
    ] {
        let refused = run(dir.path(), &["plan", "stacks/quickstart.toml", "--against", file]);
        assert_eq!(refused.status.code(), Some(1));
        let text = err(&refused).split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(words.iter().all(|word| text.contains(word)), "{text}");
    }
    let text = fs::read_to_string(dir.path().join("state/quickstart.json")).expect("written");
    let newer = text.replacen("\"format_version\":\"1.", "\"format_version\":\"2.", 1);
    fs::write(dir.path().join("state/quickstart.json"), newer).expect("written");
    assert!(err(&run(dir.path(), &PLAN)).contains("format 2."));
}

#[test]
fn against_flag_cannot_be_combined_with_apply_or_drift_or_watch() {
    let dir = dir_with_example(|stack| stack);
    let refused = run(dir.path(), &["apply", "stacks/quickstart.toml", "--against", "state"]);
    assert_eq!(refused.status.code(), Some(1));
    assert!(err(&refused).contains("plans from the live cluster"), "{}", err(&refused));
    for rest in
        [&["plan", "stacks/quickstart.toml", "--drift"][..], &["status", "stacks/quickstart.toml", "--watch"]]
    {
        let refused = run(dir.path(), &[rest, &["--against", "state"]].concat());
        assert_eq!(refused.status.code(), Some(1));
        assert!(err(&refused).contains("cannot be used with"), "{}", err(&refused));
    }
}

#[test]
fn committed_recording_contains_no_private_keys_or_host_names_or_user_names() {
    let text = fs::read_to_string(Path::new(ROOT).join("state/quickstart.json")).expect("it is checked in");
    let mut own = vec!["/root".to_owned(), "/home".to_owned(), "/tmp".to_owned(), "@".to_owned()];
    own.extend(["HOSTNAME", "USER", "HOME"].iter().filter_map(|name| std::env::var(name).ok()));
    own.extend(fs::read_to_string("/etc/hostname").ok().map(|name| name.trim().to_owned()));
    // Names as short as `r` are in every text.
    own.retain(|one| one.len() > 3 || one == "@");
    let found: Vec<&String> = own.iter().filter(|one| text.contains(one.as_str())).collect();
    assert_eq!(found, Vec::<&String>::new());
    assert!(!text.contains("PRIVATE KEY") && !text.contains("BEGIN CERTIFICATE"));
    assert!(text.len() < 60_000, "{}", text.len());
}
