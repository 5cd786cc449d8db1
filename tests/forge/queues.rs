//! Tests a GitHub merge queue in which a single push merges pull request 7 and then pull request 8.

use std::fs;

use serde_json::json;

use crate::{
    github::{BOT, GitHub, HEAD, LATER, MERGE, Review},
    server::Server,
    world::{digest, dir_with_plans, github, ran, saved, text},
};

/// Only request 7 has a comment and an approval. Request 8 changed this file.
fn queue(file: &'static str) -> GitHub {
    let yes =
        Review { login: "bob", state: "APPROVED", commit: HEAD, at: 1_795_000_000, association: "MEMBER" };
    let mut forge = GitHub { reviews: vec![yes], later: Some(file), ..GitHub::default() };
    (forge.merged, forge.state) = (true, "closed");
    forge.add(BOT, &text(&saved("orders.toml", 100), HEAD));
    forge
}

fn pushed(server: &Server<GitHub>, branch: &str, arguments: &[&str]) -> (i32, String, String) {
    let here = dir_with_plans(&[saved("orders.toml", 200)]);
    let mut command = github(server, here.path(), "writer", arguments);
    let commits = [HEAD, MERGE, "a-commit-of-8", LATER].map(|id| json!({ "id": id }));
    let event = json!({ "ref": format!("refs/heads/{branch}"), "after": LATER, "commits": commits });
    fs::write(here.path().join("event.json"), event.to_string()).expect("written");
    command.env("GITHUB_SHA", LATER);
    ran(command)
}

#[test]
fn push_from_a_merge_queue_uses_the_pull_request_that_changed_the_stack_file() {
    let server = Server::start(queue("infra/old-orders.toml"));
    let (code, out, said) = pushed(&server, "main", &["approved", "./orders.toml"]);
    assert_eq!((code, out), (0, format!("{}\n", digest())), "{said}");
    let (code, _, said) = pushed(&server, "main", &["comment", "plans", "--outdated", "it was applied"]);
    assert_eq!((code, server.count("PATCH /repos/acme/etcd/issues/comments/")), (0, 1), "{said}");
}

#[test]
fn an_approval_does_not_cover_a_later_change_or_another_branch() {
    for (file, branch) in [("infra/orders.toml", "main"), ("README.md", "production")] {
        let (code, out, said) = pushed(&Server::start(queue(file)), branch, &["approved", "orders.toml"]);
        assert!(code == 3 && out.is_empty() && said.contains("wrote no comment"), "{file}: {said}");
    }
}
