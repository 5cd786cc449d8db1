//! Tests retries and error messages when requests to GitHub fail.

use std::fs;

use serde_json::json;

use crate::{
    github::{BOT, GitHub, HEAD, refusal},
    server::{Fault, MockResponse, Server},
    world::{dir_with_plans, github, ran, saved, text},
};

const ALL: &str = "GET /repos/acme/etcd/issues/7/comments";
const CREATE: &str = "POST /repos/acme/etcd/issues/7/comments";
const EDIT: &str = "PATCH /repos/acme/etcd/issues/comments/";

fn unavailable() -> MockResponse {
    refusal(502, "Server Error")
}

/// <https://docs.github.com/en/rest/using-the-rest-api/rate-limits-for-the-rest-api#exceeding-the-rate-limit>
fn secondary(status: u16) -> MockResponse {
    refusal(
        status,
        "You have exceeded a secondary rate limit. Please wait a few minutes before you try again.",
    )
}

fn comment(server: &Server<GitHub>, token: &str, more: &[&str]) -> (i32, String, String) {
    let here = dir_with_plans(&[saved("orders.toml", 100)]);
    let arguments: Vec<&str> = ["comment", "plans"].into_iter().chain(more.iter().copied()).collect();
    ran(github(server, here.path(), token, &arguments))
}

#[track_caller]
fn says(outcome: &(i32, String, String), words: &[&str]) {
    assert_eq!(outcome.0, 1, "{}", outcome.2);
    // A line is broken where the screen ends.
    let said = outcome.2.split_whitespace().collect::<Vec<_>>().join(" ");
    for word in words {
        assert!(said.contains(word), "`{word}` is not in: {said}");
    }
}

#[test]
fn comment_command_retries_after_transient_errors_from_github() {
    let server = Server::start(GitHub::default());
    for line in ["POST /graphql", ALL, ALL] {
        server.fault(Fault::Instead(line, unavailable()));
    }
    let outcome = comment(&server, "writer", &[]);
    assert_eq!((outcome.0, server.comments()), (0, 1), "{}", outcome.2);
}

#[test]
fn comment_command_gives_up_after_five_server_errors_from_github() {
    let server = Server::start(GitHub::default());
    for _ in 0..9 {
        server.fault(Fault::Instead(ALL, unavailable()));
    }
    says(
        &comment(&server, "writer", &[]),
        &["127.0.0.1 failed: Server Error (502)", "does not create a duplicate comment"],
    );
    assert_eq!(server.count(ALL), 5);
}

#[test]
fn a_comment_whose_response_was_lost_is_not_created_twice() {
    let server = Server::start(GitHub::default());
    server.fault(Fault::CutAfter(CREATE));
    assert_eq!(comment(&server, "writer", &[]).0, 0);
    assert_eq!((server.comments(), server.count(CREATE)), (1, 1));
    // One that did not arrive is created after all.
    let server = Server::start(GitHub::default());
    server.fault(Fault::Instead(CREATE, unavailable()));
    assert_eq!(comment(&server, "writer", &[]).0, 0);
    assert_eq!((server.comments(), server.count(CREATE)), (1, 2));
}

#[test]
fn comment_edit_is_retried_after_a_lost_response() {
    let mut forge = GitHub::default();
    forge.add(BOT, &text(&saved("orders.toml", 50), HEAD));
    let server = Server::start(forge);
    server.fault(Fault::CutAfter(EDIT));
    assert_eq!(comment(&server, "writer", &[]).0, 0);
    assert_eq!((server.comments(), server.count(EDIT)), (1, 2));
}

#[test]
#[expect(clippy::disallowed_methods, reason = "a limit ends at a time, by the clock of the tool")]
fn comment_command_waits_and_retries_when_it_hits_a_github_rate_limit() {
    let server = Server::start(GitHub::default());
    let reset = jiff::Timestamp::now().as_second() + 1;
    let primary = refusal(403, "API rate limit exceeded for installation ID 1.")
        .with("x-ratelimit-remaining", 0)
        .with("x-ratelimit-reset", reset);
    server.fault(Fault::Instead(CREATE, secondary(403).with("retry-after", 1)));
    server.fault(Fault::Instead(CREATE, secondary(429).with("retry-after", 0)));
    server.fault(Fault::Instead(CREATE, primary));
    let outcome = comment(&server, "writer", &[]);
    assert_eq!((outcome.0, server.comments()), (0, 1), "{}", outcome.2);
    assert_eq!(server.count(CREATE), 4);
}

#[test]
fn comment_fails_immediately_if_the_rate_limit_outlasts_the_patience_flag() {
    for (response, seconds) in
        [(secondary(403).with("retry-after", 3600), "3600 s"), (secondary(403), "60 s")]
    {
        let server = Server::start(GitHub::default());
        server.fault(Fault::Instead(CREATE, response));
        let outcome = comment(&server, "writer", &["--patience", "5s"]);
        says(&outcome, &["is rate-limiting requests for", seconds, "--patience has only 5 s left"]);
        assert_eq!(server.count(CREATE), 1);
    }
}

#[test]
fn github_errors_about_the_token_or_a_missing_pull_request_are_explained() {
    let server = Server::start(GitHub::default());
    says(
        &comment(&server, "expired", &[]),
        &["does not accept the token: Bad credentials (401)", "GITHUB_TOKEN"],
    );
    let missing = ["Resource not accessible by integration", "`pull-requests: write`"];
    says(&comment(&server, "reader", &[]), &missing);
    says(&comment(&server, "writer", &["--number", "8"]), &["issues/8/comments does not exist", "--number"]);
    says(&comment(&server, "", &[]), &["GITHUB_TOKEN is not set"]);
}

#[test]
fn github_job_in_a_fork_writes_the_plan_to_the_summary_and_succeeds() {
    let server = Server::start(GitHub { is_fork: true, ..GitHub::default() });
    let here = dir_with_plans(&[saved("orders.toml", 100)]);
    let (code, out, said) = ran(github(&server, here.path(), "reader", &["comment", "plans"]));
    assert_eq!((code, out.as_str()), (0, ""));
    assert!(said.starts_with("::notice::no comment was written: this CI job's token is read-only"), "{said}");
    let summary = fs::read_to_string(here.path().join("summary")).expect("written");
    assert!(summary.contains("orders.toml"), "{summary}");
    assert_eq!(server.comments(), 0);

    // Dependabot's runs are treated like those of a fork; without a summary it is printed.
    let server = Server::start(GitHub::default());
    let mut command = github(&server, here.path(), "reader", &["comment", "plans"]);
    command.env("GITHUB_ACTOR", "dependabot[bot]").env_remove("GITHUB_STEP_SUMMARY");
    let (code, out, _) = ran(command);
    assert!(code == 0 && out.contains("orders.toml"), "{code} {out}");
}

#[test]
fn long_comment_is_truncated_and_a_github_length_error_is_reported() {
    let plans: Vec<_> = (0..80).map(|index| saved(&format!("stacks/{index:02}.toml"), 100)).collect();
    let here = dir_with_plans(&plans);
    let server = Server::start(GitHub::default());
    assert_eq!(ran(github(&server, here.path(), "writer", &["comment", "plans", "--combine"])).0, 0);
    let length = server.board().rules.comments[0].body.chars().count();
    assert!(length <= 62_000, "{length}");

    let error = json!({ "resource": "IssueComment", "code": "unprocessable", "field": "data",
        "message": "Body is too long (maximum is 65536 characters)" });
    let refused = MockResponse::json(422, json!({ "message": "Validation Failed", "errors": [error] }));
    let server = Server::start(GitHub::default());
    server.fault(Fault::Instead(CREATE, refused));
    says(&comment(&server, "writer", &[]), &["the comment is too long: Validation Failed: Body is too long"]);
}

#[test]
fn comment_command_reports_when_the_connection_fails_or_the_response_is_unexpected() {
    let server = Server::start(GitHub::default());
    let here = dir_with_plans(&[saved("orders.toml", 100)]);
    let mut command = github(&server, here.path(), "writer", &["comment", "plans", "--patience", "0s"]);
    command.env("GITHUB_GRAPHQL_URL", "http://127.0.0.1:1/graphql");
    says(&ran(command), &["cannot reach 127.0.0.1: ", "refused", "HTTPS_PROXY"]);

    let page = MockResponse { status: 200, headers: Vec::new(), body: "<html>sign in</html>".to_owned() };
    server.fault(Fault::Instead(ALL, page));
    says(&comment(&server, "writer", &[]), &["unexpected response from 127.0.0.1"]);
    let moved = MockResponse { status: 301, headers: Vec::new(), body: String::new() }
        .with("location", "http://127.0.0.1:1/");
    server.fault(Fault::Instead(ALL, moved));
    says(&comment(&server, "writer", &[]), &["redirects elsewhere (301"]);
}

#[test]
fn github_token_is_never_printed_or_sent_in_a_request_path_or_body() {
    let server = Server::start(GitHub::default());
    let here = dir_with_plans(&[saved("orders.toml", 100)]);
    let token = "ghs_thisIsSecret";
    for arguments in
        [&["comment", "plans"][..], &["comment", "plans", "--dry-run"], &["approved", "orders.toml"]]
    {
        let (_, out, said) = ran(github(&server, here.path(), token, arguments));
        assert!(!out.contains(token) && !said.contains(token), "{out}{said}");
    }
    let (_, out, said) = ran(github(&server, here.path(), "ghs_thisIsSecret\nx", &["comment", "plans"]));
    assert!(!out.contains(token) && !said.contains(token) && said.contains("line break"), "{out}{said}");
    assert!(
        server
            .board()
            .requests
            .iter()
            .all(|request| !request.path.contains(token) && !request.body.contains(token))
    );
}

#[test]
fn comment_honours_the_http_proxy_variable() {
    let server = Server::start(GitHub::default());
    let here = dir_with_plans(&[saved("orders.toml", 100)]);
    let mut command = github(&server, here.path(), "writer", &["comment", "plans", "--patience", "0s"]);
    command
        .env("GITHUB_API_URL", "http://api.example.invalid")
        .env("GITHUB_GRAPHQL_URL", "http://api.example.invalid/graphql");
    command.env("HTTP_PROXY", &server.url);
    let outcome = ran(command);
    assert_eq!((outcome.0, server.comments()), (0, 1), "{}", outcome.2);
}

#[test]
fn listing_comments_fails_after_500_pages() {
    let server = Server::start(GitHub::default());
    for _ in 0..600 {
        let page = MockResponse::json(200, json!([])).with("link", "<https://next.invalid>; rel=\"next\"");
        server.fault(Fault::Instead(ALL, page));
    }
    says(&comment(&server, "writer", &[]), &["exceeds the limit of 500 pages"]);
    assert_eq!(server.count(ALL), 500);
}
