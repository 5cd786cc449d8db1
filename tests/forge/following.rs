//! Tests `comment --events`, which updates a comment with the progress of an apply.

use std::{fs, time::Duration};

use etcdctl_stack::{
    output::render,
    report::{Event, Outcome, Report},
};
use jiff::Timestamp;

use crate::{
    github::{BOT, GitHub, HEAD},
    server::{Fault, Server},
    world::{dir_with_plans, fed, github, ran, saved, text},
};

const EDIT: &str = "PATCH /repos/acme/etcd/issues/comments/";

fn line(event: &Event) -> String {
    format!("{}\n", render::event_json(event, None, Duration::ZERO, Timestamp::UNIX_EPOCH))
}

fn start(number: usize) -> String {
    line(&Event::StepStart { number, of: 9, title: format!("restart orders-{number}") })
}

fn summary(outcome: Outcome) -> String {
    let report = Report { outcome, done: 9, left: Vec::new() };
    let plan = saved("orders.toml", 100).stored_plan().expect("a plan").plan.clone();
    render::report_json(&report, &plan, Timestamp::UNIX_EPOCH)
        .iter()
        .map(|line| format!("{line}\n"))
        .collect()
}

/// A forge where the plan was commented on.
fn planned() -> Server<GitHub> {
    let mut forge = GitHub::default();
    forge.add(BOT, &text(&saved("orders.toml", 100), HEAD));
    Server::start(forge)
}

#[test]
fn comment_shows_apply_progress_and_then_the_final_result() {
    let (server, here) = (planned(), dir_with_plans(&[saved("orders.toml", 100)]));
    let arguments = ["comment", "plans", "--events", "-", "--every", "10m"];
    let first = format!("{{\"type\":\"version\"}}\n{}", start(1));
    let rest: Vec<String> = (2..=9).map(start).chain([summary(Outcome::Completed)]).collect();
    let outcome =
        fed(github(&server, here.path(), "writer", &arguments), &first, || server.count(EDIT) > 0, &rest);
    assert_eq!(outcome.0, 0, "{}", outcome.2);
    let edits = server.count(EDIT);
    let board = server.board();
    assert!(board.rules.comments[0].body.contains("applied, 9 steps"), "{}", board.rules.comments[0].body);
    // At the beginning and at the end.
    assert_eq!(edits, 2);
    let first = board.requests.iter().find(|request| request.line().starts_with(EDIT)).expect("an edit");
    assert!(first.body.contains("applying, step"), "{}", first.body);
}

#[test]
fn comment_command_keeps_reading_events_after_a_github_error() {
    let (server, here) = (planned(), dir_with_plans(&[saved("orders.toml", 100)]));
    let arguments = ["comment", "plans", "--events", "-", "--patience", "0s", "--every", "10ms"];
    server.fault(Fault::Instead(EDIT, crate::github::refusal(502, "Server Error")));
    let (first, long) = (start(1), "x".repeat(200_000) + "\n");
    let rest: Vec<String> = (2..=9).map(start).chain([long, summary(Outcome::Completed)]).collect();
    let outcome =
        fed(github(&server, here.path(), "writer", &arguments), &first, || server.count(EDIT) > 0, &rest);
    assert_eq!(outcome.0, 0, "{}", outcome.2);
    assert!(outcome.2.contains("cannot update the comment"), "{}", outcome.2);
    assert!(server.board().rules.comments[0].body.contains("applied"));
}

#[test]
fn comment_from_an_events_file_reports_a_stopped_or_unfinished_apply() {
    let (server, here) = (planned(), dir_with_plans(&[saved("orders.toml", 100)]));
    let stopped = Outcome::Stopped {
        number: 2,
        title: "restart orders-2".into(),
        reason: "no quorum".into(),
        details: Vec::new(),
    };
    fs::write(here.path().join("events"), start(2) + &summary(stopped)).expect("written");
    let arguments = ["comment", "plans", "--events", "events"];
    assert_eq!(ran(github(&server, here.path(), "writer", &arguments)).0, 0);
    assert!(server.board().rules.comments[0].body.contains("no quorum"));
    fs::write(here.path().join("events"), start(2)).expect("written");
    assert_eq!(ran(github(&server, here.path(), "writer", &arguments)).0, 0);
    assert!(server.board().rules.comments[0].body.contains("ended without a result"));
}

#[test]
fn job_that_cannot_comment_writes_the_result_of_the_apply_to_the_summary() {
    for token in ["reader", ""] {
        let server = planned();
        let here = dir_with_plans(&[saved("orders.toml", 100)]);
        let mut command = github(&server, here.path(), token, &["comment", "plans", "--events", "-"]);
        command.env("GITHUB_ACTOR", "dependabot[bot]");
        let (code, _, stderr) = fed(command, &start(1), || true, &[summary(Outcome::Completed)]);
        assert_eq!(code, 0, "{stderr}");
        let job_summary = fs::read_to_string(here.path().join("summary")).expect("a job summary");
        assert!(job_summary.contains("applied, 9 steps"), "with token `{token}`: {job_summary}");
    }
}

#[test]
fn comment_dry_run_prints_the_apply_result_from_events_read_on_stdin() {
    let server = planned();
    let here = dir_with_plans(&[saved("orders.toml", 100)]);
    let command = github(&server, here.path(), "writer", &["comment", "plans", "--events", "-", "--dry-run"]);
    let (code, stdout, stderr) = fed(command, &start(1), || true, &[summary(Outcome::Completed)]);
    assert_eq!(code, 0, "{stderr}");
    assert!(stdout.contains("applied, 9 steps"), "{stdout}");
}

#[test]
fn output_without_events_leaves_the_comment_unchanged() {
    let server = planned();
    let here = dir_with_plans(&[saved("orders.toml", 100)]);
    let output = "Applied 9 steps.\n";
    fs::write(here.path().join("events"), output).expect("written");
    let command =
        |events: &str| github(&server, here.path(), "writer", &["comment", "plans", "--events", events]);
    for (code, _, stderr) in [ran(command("events")), fed(command("-"), output, || true, &[])] {
        assert!(code == 1 && stderr.contains("it has no events"), "{code}: {stderr}");
    }
    assert_eq!(server.count(EDIT), 0);
}
