//! Helpers that build saved plans and run the binary with the environment of a CI job.

use std::{
    fs,
    io::Write,
    path::Path,
    process::{Command, Output, Stdio},
    time::{Duration, Instant},
};

use etcdctl_stack::{
    output::{
        plan_file::{Content, PlanFile},
        render::Limit,
    },
    plan::{Basis, Digest, Draft, Step},
    review::comment::{Body, CiRun, Part, State, body},
};
use jiff::Timestamp;
use serde_json::json;
use tempfile::TempDir;

use crate::{
    blank::{blank, content},
    github::{BASE, GitHub, HEAD},
    gitlab::GitLab,
    server::Server,
};

/// What is approved.
pub fn digest() -> String {
    Digest::of(&Basis::default()).0
}

/// A plan of one step for this file, made in this second.
pub fn saved(file: &str, made_at: i64) -> PlanFile {
    let step = Step::new(format!("restart orders-0, as planned at {made_at}"), Vec::new());
    let plan = Draft { steps: vec![step], ..unchanged() };
    of(file, made_at, content(&plan))
}

/// One without changes.
pub fn nothing(file: &str, made_at: i64) -> PlanFile {
    of(file, made_at, content(&unchanged()))
}

/// One without changes, which only has to record an interrupted run as finished.
pub fn resuming(file: &str, made_at: i64) -> PlanFile {
    let run = json!({
        "who": "ci", "started_at": "2026-01-01T00:00:00Z", "digest": digest(), "steps": { "all": 1, "done": 1 },
        "asked_for": [], "holds_lock": false,
    });
    let mut saved = nothing(file, made_at);
    if let Content::Plan(stored) = &mut saved.content {
        stored.unfinished = serde_json::from_value(run).expect("a run");
    }
    saved
}

/// None: the file is broken.
pub fn broken(file: &str, made_at: i64) -> PlanFile {
    of(file, made_at, Content::NoPlan(vec![json!({ "severity": "error", "summary": "unknown key `nam`" })]))
}

fn of(file: &str, made_at: i64, content: Content) -> PlanFile {
    let made_at = Timestamp::from_second(made_at).expect("a time");
    PlanFile { tool_version: "0.1.0".into(), made_at, file: file.into(), content }
}

fn unchanged() -> Draft {
    Draft { digest: Some(Digest(digest())), ..blank() }
}

/// The comment that a run about this commit writes for one plan.
pub fn text(saved: &PlanFile, head: &str) -> String {
    let run = CiRun {
        head: Some(head.to_owned()),
        base: Some(BASE.to_owned()),
        url: None,
        artifact: None,
        started_at: saved.made_at,
        attempt: 1,
    };
    let Body { text, .. } =
        body(&[Part { saved, state: &State::Planned, snapshots: &[] }], &run, &saved.file, Limit::GITHUB);
    text
}

/// A folder with plans, named after the last part of their files.
pub fn dir_with_plans(plans: &[PlanFile]) -> TempDir {
    let dir = tempfile::tempdir().expect("a folder");
    fs::create_dir(dir.path().join("plans")).expect("made");
    for plan in plans {
        let name = plan.file.replace(['/', '.'], "_");
        fs::write(dir.path().join(format!("plans/{name}.json")), plan.text()).expect("written");
    }
    dir
}

/// A job of GitHub Actions on pull request 7, with this token.
pub fn github(server: &Server<GitHub>, dir: &Path, token: &str, arguments: &[&str]) -> Command {
    let event = json!({ "number": 7, "pull_request": {
        "number": 7,
        "head": { "sha": HEAD, "repo": { "id": 1 } },
        "base": { "sha": BASE, "repo": { "id": 1 } },
    } });
    fs::write(dir.join("event.json"), event.to_string()).expect("written");
    let mut command = tool(dir, arguments);
    command
        .env("GITHUB_ACTIONS", "true")
        .env("GITHUB_REPOSITORY", "acme/etcd")
        .env("GITHUB_API_URL", &server.url)
        .env("GITHUB_GRAPHQL_URL", format!("{}/graphql", server.url))
        .env("GITHUB_EVENT_PATH", dir.join("event.json"))
        .env("GITHUB_SHA", "the-merge-of-a-pull-request")
        .env("GITHUB_OUTPUT", dir.join("output"))
        .env("GITHUB_STEP_SUMMARY", dir.join("summary"));
    if !token.is_empty() {
        command.env("GITHUB_TOKEN", token);
    }
    command
}

/// A job of GitLab CI on merge request 3 of project 10.
pub fn gitlab(server: &Server<GitLab>, dir: &Path, token: &str, arguments: &[&str]) -> Command {
    let mut command = tool(dir, arguments);
    command
        .env("GITLAB_CI", "true")
        .env("CI_API_V4_URL", format!("{}/api/v4", server.url))
        .env("CI_PROJECT_ID", "10")
        .env("CI_MERGE_REQUEST_PROJECT_ID", "10")
        .env("CI_MERGE_REQUEST_SOURCE_PROJECT_ID", "10")
        .env("CI_MERGE_REQUEST_IID", "3")
        .env("CI_MERGE_REQUEST_DIFF_BASE_SHA", BASE)
        .env("CI_COMMIT_SHA", HEAD);
    if !token.is_empty() {
        command.env("GITLAB_TOKEN", token);
    }
    command
}

fn tool(dir: &Path, arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
    command.args(arguments).current_dir(dir).env_clear().env("HOME", dir).stdin(Stdio::null());
    command
}

/// Runs it, and returns exit code, standard output and standard error.
pub fn ran(mut command: Command) -> (i32, String, String) {
    code_and_output(command.output().expect("the tool starts"))
}

/// The same with something on standard input. The rest only follows once the tool has acted on the first
/// piece: one that starts late would read all of it at once.
pub fn fed(
    mut command: Command,
    first: &str,
    has_acted: impl Fn() -> bool,
    rest: &[String],
) -> (i32, String, String) {
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("the tool starts");
    let mut stdin = child.stdin.take().expect("a pipe");
    stdin.write_all(first.as_bytes()).expect("it reads");
    let began = Instant::now();
    while !has_acted() {
        assert!(began.elapsed() < Duration::from_secs(60), "it does nothing about {first}");
        std::thread::sleep(Duration::from_millis(10));
    }
    for piece in rest {
        // Time for an edit that must not come.
        std::thread::sleep(Duration::from_millis(20));
        stdin.write_all(piece.as_bytes()).expect("it reads");
    }
    drop(stdin);
    code_and_output(child.wait_with_output().expect("it ends"))
}

fn code_and_output(output: Output) -> (i32, String, String) {
    let text = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).into_owned();
    (output.status.code().unwrap_or(-1), text(output.stdout), text(output.stderr))
}
