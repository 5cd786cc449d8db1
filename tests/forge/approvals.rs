//! Tests `approved` on GitHub. The command prints the approved plan digest, or explains why the plan is
//! not approved.

use std::fs;

use serde_json::json;

use crate::{
    github::{BOT, GitHub, HEAD, MERGE, Review},
    server::Server,
    world::{digest, dir_with_plans, github, ran, saved, text},
};

const YES: Review =
    Review { login: "bob", state: "APPROVED", commit: HEAD, at: 1_795_000_000, association: "MEMBER" };

/// A request with a comment and an approval.
fn approved() -> GitHub {
    let mut forge = GitHub { reviews: vec![YES], ..GitHub::default() };
    forge.add(BOT, &text(&saved("orders.toml", 100), HEAD));
    forge
}

fn asked(forge: GitHub) -> (i32, String, String) {
    let (server, here) = (Server::start(forge), dir_with_plans(&[]));
    ran(github(&server, here.path(), "reader", &["approved", "orders.toml"]))
}

#[track_caller]
fn refuses(forge: GitHub, because: &str) {
    let (code, out, said) = asked(forge);
    assert_eq!((code, out.as_str()), (3, ""), "{said}");
    let said = said.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(said.contains(because), "`{because}` is not in: {said}");
}

fn reviewed(review: Review) -> GitHub {
    GitHub { reviews: vec![review], ..approved() }
}

#[test]
fn github_review_of_the_head_commit_approves_the_digest_in_the_plan_comment() {
    let (code, out, said) = asked(approved());
    assert_eq!((code, out), (0, format!("{}\n", digest())), "{said}");
    assert!(said.contains("approved by bob"), "{said}");
}

#[test]
fn approved_command_accepts_a_saved_plan_and_fails_if_any_file_is_unapproved() {
    let here = dir_with_plans(&[saved("orders.toml", 100)]);
    let server = Server::start(approved());
    let run = |arguments: &[&str]| ran(github(&server, here.path(), "reader", arguments));
    assert_eq!(run(&["approved", "plans/orders_toml.json"]).1, format!("{}\n", digest()));
    let (code, out, said) = run(&["approved", "orders.toml", "users.toml"]);
    assert_eq!((code, out.as_str()), (3, ""));
    assert!(said.contains("wrote no comment about `users.toml`"), "{said}");
}

#[test]
fn push_after_a_github_review_invalidates_the_approval() {
    refuses(GitHub { head: MERGE, ..approved() }, "the plan comment was written for 41d9e0a1c2b3");
    // The plan of the new tip is there, and the review is of the old one.
    let mut forge = GitHub { head: MERGE, reviews: vec![YES], ..GitHub::default() };
    forge.add(BOT, &text(&saved("orders.toml", 200), MERGE));
    refuses(forge, "`bob` approved 41d9e0a1c2b3, but the latest commit is c0ffee");
}

#[test]
fn approval_requires_the_plan_comment_to_be_older_than_the_review() {
    let mut forge = approved();
    forge.comments[0].updated_at = YES.at;
    refuses(forge, "approve again");
}

#[test]
fn approval_is_rejected_if_the_plan_comment_is_forged_or_edited_or_duplicated() {
    let mut forge = approved();
    forge.comments[0].editor = Some("mallory".into());
    refuses(forge, "the comment was edited by someone other than `github-actions[bot]`");
    let mut forge = approved();
    forge.comments[0].editor = Some(BOT.into());
    assert_eq!(asked(forge).0, 0);
    let mut forge = approved();
    forge.comments[0].login = "mallory".into();
    refuses(forge, "wrote no comment about `orders.toml`");
    let mut forge = approved();
    forge.add(BOT, &text(&saved("orders.toml", 200), HEAD));
    refuses(forge, "wrote 2 comments");
}

#[test]
fn github_review_by_a_bot_with_write_access_does_not_count() {
    let mut forge = reviewed(Review { login: "renovate[bot]", ..YES });
    forge.levels.insert("renovate[bot]", "write");
    refuses(forge, "`renovate[bot]` approved, but is a bot");
}

#[test]
fn with_the_token_of_an_app_a_workflow_can_neither_write_nor_edit_the_plan_comment() {
    let ask_as_app = |forge: GitHub| {
        let (server, here) = (Server::start(forge), dir_with_plans(&[]));
        let (code, _, said) = ran(github(&server, here.path(), "other", &["approved", "orders.toml"]));
        (code, said.split_whitespace().collect::<Vec<_>>().join(" "))
    };
    let (code, said) = ask_as_app(approved());
    assert!(code == 3 && said.contains("`acme-app[bot]` wrote no comment"), "{said}");
    let commented_by_app = |editor: Option<&str>| {
        let mut forge = approved();
        forge.comments[0].login = "acme-app[bot]".into();
        forge.comments[0].editor = editor.map(str::to_owned);
        forge
    };
    assert_eq!(ask_as_app(commented_by_app(None)).0, 0);
    let (code, said) = ask_as_app(commented_by_app(Some(BOT)));
    assert!(code == 3 && said.contains("edited by someone other than `acme-app[bot]`"), "{said}");
}

#[test]
fn the_reviewer_needs_write_access_and_cannot_be_the_author() {
    refuses(reviewed(Review { login: "ann", ..YES }), "`ann` approved, but also opened the request");
    refuses(reviewed(Review { login: "stranger", association: "NONE", ..YES }), "nobody with write access");
    // A private member of the organization, as the token of a workflow sees them.
    assert_eq!(asked(reviewed(Review { association: "CONTRIBUTOR", ..YES })).0, 0);
    // A collaborator with read access only.
    refuses(
        reviewed(Review { login: "dave", association: "COLLABORATOR", ..YES }),
        "nobody with write access",
    );
    let carol = Review { login: "carol", association: "OWNER", ..YES };
    assert_eq!(asked(reviewed(carol)).0, 0);
}

#[test]
fn only_the_latest_verdict_of_each_github_reviewer_counts() {
    let said = |states: &[&'static str]| {
        let one = |(at, state): (usize, &&'static str)| Review { state, at: YES.at + at as i64, ..YES };
        GitHub { reviews: states.iter().enumerate().map(one).collect(), ..approved() }
    };
    for states in [&["APPROVED", "CHANGES_REQUESTED"][..], &["DISMISSED"], &["COMMENTED"], &["PENDING"], &[]]
    {
        refuses(said(states), "nobody with write access");
    }
    for states in [&["CHANGES_REQUESTED", "APPROVED"][..], &["APPROVED", "COMMENTED"]] {
        assert_eq!(asked(said(states)).0, 0, "{states:?}");
    }
    // Someone without write access cannot slip in behind another verdict.
    let dave = |state| Review { login: "dave", state, ..YES };
    let reviews = vec![dave("CHANGES_REQUESTED"), dave("APPROVED")];
    refuses(GitHub { reviews, ..approved() }, "nobody with write access");
}

#[test]
fn approved_command_finds_the_pull_request_from_its_merge_commit() {
    let mut forge = approved();
    (forge.merged, forge.state) = (true, "closed");
    let (server, here) = (Server::start(forge), dir_with_plans(&[]));
    let push = |commit: &str| {
        let mut command = github(&server, here.path(), "reader", &["approved", "orders.toml"]);
        fs::write(here.path().join("event.json"), json!({ "ref": "refs/heads/main" }).to_string())
            .expect("written");
        command.env("GITHUB_SHA", commit);
        ran(command)
    };
    assert_eq!(push(MERGE).1, format!("{}\n", digest()));
    let (code, _, said) = push(HEAD);
    assert!(code == 1 && said.contains("--number"), "{said}");
}

#[test]
fn pull_request_closed_without_merging_is_not_approved() {
    refuses(GitHub { state: "closed", ..approved() }, "closed without being merged");
}
