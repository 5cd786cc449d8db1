//! Tests comments and approvals on a GitLab merge request.

use crate::{
    github::{HEAD, MERGE},
    gitlab::{BOT, GitLab},
    server::{Fault, MockResponse, Server},
    world::{digest, dir_with_plans, gitlab, ran, saved, text},
};

const NOTES: &str = "/api/v4/projects/10/merge_requests/3/notes";
const US: (u64, &str) = (99, BOT);
const ANN: (u64, &str) = (1, "ann");
const BOB: (u64, &str) = (2, "bob");

fn text_of(made_at: i64) -> String {
    text(&saved("orders.toml", made_at), HEAD)
}

fn comment(server: &Server<GitLab>, token: &str) -> (i32, String, String) {
    let here = dir_with_plans(&[saved("orders.toml", 200)]);
    ran(gitlab(server, here.path(), token, &["comment", "plans"]))
}

fn bodies(server: &Server<GitLab>) -> Vec<String> {
    server.board().rules.notes.iter().map(|note| note.body.clone()).collect()
}

#[test]
fn gitlab_note_is_created_and_then_updated_only_by_a_newer_plan() {
    let server = Server::start(GitLab::default());
    let outcome = comment(&server, "writer");
    assert_eq!(outcome, (0, String::new(), String::new()));
    assert_eq!(bodies(&server), [text_of(200)]);
    assert_eq!(comment(&server, "writer").0, 0);
    assert_eq!(server.count(&format!("PUT {NOTES}")), 0);
    server.board().rules.notes[0].body = text_of(100);
    assert_eq!(comment(&server, "writer").0, 0);
    assert_eq!(bodies(&server), [text_of(200)]);
    server.board().rules.notes[0].body = text_of(300);
    assert_eq!(comment(&server, "writer").0, 0);
    assert_eq!(bodies(&server), [text_of(300)]);
}

#[test]
fn gitlab_note_is_found_across_pages_and_a_forged_note_is_ignored() {
    let mut forge = GitLab::default();
    forge.add(ANN, &text_of(900), false);
    for index in 0..248 {
        forge.add(ANN, &format!("comment {index}"), index % 2 == 0);
    }
    forge.add(US, &text_of(100), false);
    let server = Server::start(forge);
    assert_eq!(comment(&server, "writer").0, 0);
    let bodies = bodies(&server);
    assert_eq!(
        (bodies.len(), bodies[249].as_str(), bodies[0].as_str()),
        (250, text_of(200).as_str(), text_of(900).as_str())
    );
    assert_eq!(server.count(&format!("GET {NOTES}")), 3);
}

#[test]
fn duplicate_gitlab_note_is_reduced_to_a_one_line_outdated_notice() {
    let mut forge = GitLab::default();
    forge.add(US, &text_of(100), false);
    forge.add(US, &text_of(150), false);
    let server = Server::start(forge);
    assert_eq!(comment(&server, "writer").0, 0);
    let bodies = bodies(&server);
    assert_eq!(bodies[0], text_of(200));
    assert!(bodies[1].starts_with("*Outdated") && bodies[1].lines().count() == 1, "{}", bodies[1]);
    // It is not found again.
    assert_eq!(comment(&server, "writer").0, 0);
    assert_eq!(server.count(&format!("PUT {NOTES}")), 2);
}

#[test]
fn gitlab_errors_about_the_token_or_the_project_or_a_long_note_are_explained() {
    let said = |server: &Server<GitLab>, token: &str| {
        let (code, _, said) = comment(server, token);
        assert_eq!(code, 1, "{said}");
        said.split_whitespace().collect::<Vec<_>>().join(" ")
    };
    let server = Server::start(GitLab::default());
    assert!(said(&server, "expired").contains("401 Unauthorized"));
    assert!(said(&server, "reader").contains("scope `api` and the role Reporter"));
    assert!(said(&server, "").contains("CI_JOB_TOKEN cannot write comments"));
    let here = dir_with_plans(&[saved("orders.toml", 200)]);
    let elsewhere = ["comment", "plans", "--repository", "acme/other"];
    let (_, _, gone) = ran(gitlab(&server, here.path(), "writer", &elsewhere));
    let gone = gone.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(gone.contains("projects/acme%2Fother/merge_requests/3/notes does not exist"), "{gone}");
    let words = "400 Bad request - Note {:note=>[\"is too long (maximum is 1000000 characters)\"]}";
    let long = MockResponse::json(400, serde_json::json!({ "message": words }));
    server.fault(Fault::Instead("POST /api/v4/projects/10/merge_requests/3/notes", long));
    assert!(said(&server, "writer").contains("the comment is too long"));
}

#[test]
fn gitlab_job_in_a_fork_prints_the_plan_when_it_has_no_token() {
    let server = Server::start(GitLab::default());
    let here = dir_with_plans(&[saved("orders.toml", 200)]);
    let mut command = gitlab(&server, here.path(), "", &["comment", "plans"]);
    command.env("CI_MERGE_REQUEST_SOURCE_PROJECT_ID", "20");
    let (code, out, said) = ran(command);
    assert!(code == 0 && out.contains("orders.toml") && said.contains("read-only"), "{code} {out} {said}");
}

#[test]
fn gitlab_note_is_created_once_despite_a_rate_limit_and_a_lost_response() {
    let server = Server::start(GitLab::default());
    // https://docs.gitlab.com/administration/settings/rate_limit_on_notes_creation/
    let busy = MockResponse::json(
        429,
        serde_json::json!({ "message": "This endpoint has been requested too many times." }),
    );
    let create = "POST /api/v4/projects/10/merge_requests/3/notes";
    server.fault(Fault::Instead(create, busy.with("retry-after", 1)));
    server.fault(Fault::CutAfter(create));
    assert_eq!(comment(&server, "writer").0, 0);
    assert_eq!((bodies(&server).len(), server.count(create)), (1, 2));
}

/// A request with a comment, which Bob approved later, at the tip.
fn approved() -> GitLab {
    let mut forge = GitLab::default();
    forge.add(US, &text_of(100), false);
    forge.approved_by = vec![(2, "bob", Some(1_795_000_000))];
    forge
}

fn asked(forge: GitLab) -> (i32, String, String) {
    let (server, here) = (Server::start(forge), dir_with_plans(&[]));
    let mut command = gitlab(&server, here.path(), "reader", &["approved", "orders.toml"]);
    command.env_remove("CI_MERGE_REQUEST_IID").env("CI_COMMIT_SHA", MERGE);
    ran(command)
}

#[track_caller]
fn refuses(forge: GitLab, because: &str) {
    let (code, out, said) = asked(GitLab { state: "merged", ..forge });
    assert_eq!((code, out.as_str()), (3, ""), "{said}");
    let said = said.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(said.contains(because), "`{because}` is not in: {said}");
}

#[test]
fn gitlab_approval_counts_if_it_is_newer_than_the_note_and_the_last_push() {
    let (code, out, said) = asked(GitLab { state: "merged", ..approved() });
    assert_eq!((code, out), (0, format!("{}\n", digest())), "{said}");
}

#[test]
fn gitlab_approval_by_a_bot_does_not_count() {
    let approved_by = vec![(crate::gitlab::OTHER_BOT, "renovate", Some(1_795_000_000))];
    refuses(GitLab { approved_by, ..approved() }, "`renovate` approved, but is a bot");
}

#[test]
fn gitlab_approval_without_a_timestamp_uses_the_time_of_its_system_note() {
    let mut forge = GitLab { state: "merged", ..approved() };
    forge.approved_by[0].2 = None;
    forge.add(BOB, "approved this merge request", true);
    assert_eq!(asked(forge).0, 0);
    // A person can write the same words.
    let mut forge = approved();
    forge.approved_by[0].2 = None;
    forge.add(BOB, "approved this merge request", false);
    refuses(forge, "the commit or the time of the approval is unknown");
}

#[test]
fn gitlab_approval_is_rejected_if_stale_or_withdrawn_or_unauthorised() {
    let with = |one: (u64, &'static str, Option<i64>)| GitLab { approved_by: vec![one], ..approved() };
    let late = Some(1_795_000_000);
    refuses(with((1, "ann", late)), "`ann` approved, but also opened the request");
    refuses(with((3, "guest", late)), "nobody with write access");
    refuses(with((77, "stranger", late)), "nobody with write access");
    refuses(with((2, "bob", Some(1_789_500_000))), "approve again");
    refuses(with((2, "bob", Some(1_785_000_000))), "`bob` approved older");
    refuses(GitLab { approved_by: Vec::new(), ..approved() }, "nobody with write access");
    let mut pushed = approved();
    pushed.versions.push((MERGE, 1_796_000_000));
    refuses(pushed, "the plan comment was written for 41d9e0a1c2b3");
    let mut objected = approved();
    objected.now = 1_796_000_000;
    objected.add(BOB, "requested changes", true);
    refuses(objected, "nobody with write access");
}
