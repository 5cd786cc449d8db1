//! Tests which files the plan jobs of GitHub and GitLab take from a pull request, with real commits.

use std::{fs, process::Command};

use serde_json::json;

use crate::{
    scripts::{Ran, Runner, SHA, merge_request_event},
    workflows::run,
};

const ON_GITHUB: &str = "github-plan.yaml plan: Take the stack files";
const ON_GITLAB: &str = "gitlab-ci.yaml plan";

/// Runs shell commands in a folder of the runner, and returns their output.
#[track_caller]
fn shell(runner: &Runner, dir: &str, commands: &str) -> String {
    let mut bash = Command::new("bash");
    bash.args(["-ec", commands]).current_dir(runner.path(dir));
    let output = bash.env_clear().env("PATH", "/usr/bin:/bin").output().expect("bash is there");
    assert!(output.status.success(), "{commands}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("text")
}

/// Returns a runner that has cloned `main`, and the commit of a pull request. The shell commands `on_branch` make the
/// pull request's changes, and `on_main` makes the changes that `main` has received since.
fn cloned(on_branch: &str, on_main: &str) -> (Runner, String) {
    let runner = Runner::new(&[]);
    let commands = format!(
        "rm -r work stubs/git
        git init -q -b main origin
        cd origin
        git config user.name test && git config user.email test@example.com
        commit() {{ git add -A && git commit -q --allow-empty -m change; }}
        mkdir stacks state .github
        seq 9 | tee stacks/a.toml stacks/b.toml state/a.json .github/plan.yaml action.yml run.sh > /dev/null
        commit
        git switch -q -c branch
        {on_branch}
        commit
        git switch -q main
        {on_main}
        commit
        git clone -q . ../work
        git rev-parse branch"
    );
    let head = shell(&runner, "", &commands).trim().to_owned();
    fs::write(runner.path("payload"), merge_request_event(&head).to_string()).expect("a writable folder");
    (runner, head)
}

fn take_files(script: &str, on_branch: &str, on_main: &str) -> (Runner, Ran) {
    let (runner, head) = cloned(on_branch, on_main);
    let ran = run(&runner, script, &[("HEAD", &head)]);
    (runner, ran)
}

fn changed_files(runner: &Runner) -> String {
    shell(runner, "work", "git status --porcelain --no-renames --untracked-files=all")
}

#[test]
fn only_stack_files_and_shared_files_are_taken_from_a_pull_request() {
    let on_branch = "sed -i 1s/1/branch/ stacks/a.toml state/a.json .github/plan.yaml action.yml run.sh
        rm stacks/b.toml
        mkdir stacks/eu stacks/b.toml shared
        for new in stacks/{eu/c.toml,b.toml/run.sh,.gitattributes} shared/_all.toml _top.toml Cargo.toml; do
          echo > $new
        done";
    for script in [ON_GITHUB, ON_GITLAB] {
        let (runner, ran) = take_files(script, on_branch, "sed -i 9s/9/main/ stacks/a.toml");
        assert_eq!(ran.code, 0, "{script}: {}", ran.said);
        assert_eq!(
            changed_files(&runner),
            "A  _top.toml\nA  shared/_all.toml\nM  stacks/a.toml\nD  stacks/b.toml\nA  stacks/eu/c.toml\n"
        );
        assert_eq!(shell(&runner, "work", "grep '[a-z]' stacks/a.toml"), "branch\nmain\n");
    }
}

#[test]
fn pull_request_without_stack_files_changes_nothing() {
    for script in [ON_GITHUB, ON_GITLAB] {
        let (runner, ran) = take_files(script, "echo > run.sh", "");
        assert_eq!((ran.code, changed_files(&runner).as_str()), (0, ""), "{script}: {}", ran.said);
    }
}

#[test]
fn conflict_with_main_fails_and_names_the_file() {
    for script in [ON_GITHUB, ON_GITLAB] {
        let (runner, ran) = take_files(script, "echo branch > stacks/a.toml", "echo main > stacks/a.toml");
        assert_eq!((ran.code, ran.calls.len(), changed_files(&runner).as_str()), (1, 0, ""), "{script}");
        assert!(
            ran.said.contains("stacks/a.toml") && ran.said.contains("resolve the conflicts"),
            "{}",
            ran.said
        );
    }
}

#[test]
fn symbolic_link_from_a_pull_request_is_rejected_before_anything_is_planned() {
    let link = "ln -s ../../temp/kubeconfig stacks/c.toml";
    let (_, on_gitlab) = take_files(ON_GITLAB, link, "");
    let (runner, _) = take_files(ON_GITHUB, link, "");
    let inputs = [("COMMAND", "plan"), ("HAS_KUBECONFIG", "true")];
    let on_github = run(&runner, "github-plan.yaml plan: Check the inputs", &inputs);
    for ran in [on_gitlab, on_github] {
        assert!(ran.code == 1 && ran.calls.is_empty() && ran.said.contains("symbolic links"), "{}", ran.said);
    }
    let steps = &crate::documents("action.yml")[0]["runs"]["steps"];
    assert_eq!([&steps[0]["name"], &steps[1]["name"]], ["Take the stack files", "Check the inputs"]);
}

#[test]
fn github_checkout_without_the_commit_says_to_fetch_the_history() {
    let (runner, _) = cloned("", "");
    let ran = run(&runner, ON_GITHUB, &[("HEAD", SHA)]);
    assert!(ran.code == 1 && ran.said.contains("set fetch-depth to 0"), "{}", ran.said);
}

#[test]
fn gitlab_plans_only_new_commits_of_open_merge_requests_within_the_project() {
    let runner = Runner::new(&["a.toml"]);
    let calls_with = |changes: serde_json::Value| {
        let mut event = merge_request_event(SHA);
        for (name, value) in changes.as_object().expect("a table") {
            event["object_attributes"][name] = value.clone();
        }
        fs::write(runner.path("payload"), event.to_string()).expect("a writable folder");
        let ran = run(&runner, ON_GITLAB, &[]);
        assert_eq!(ran.code, 0, "{changes}: {}", ran.said);
        ran.calls
    };
    for planned in [json!({}), json!({ "action": "reopen" }), json!({ "action": "update", "oldrev": SHA })] {
        assert_eq!(calls_with(planned)[1][..6], ["comment", "plans/", "--number", "3", "--head", SHA]);
    }
    for skipped in [
        json!({ "action": "update" }),
        json!({ "action": "approved" }),
        json!({ "state": "merged" }),
        json!({ "source_project_id": 20 }),
        json!({ "target_branch": "other" }),
        json!({ "last_commit": { "id": "--all" } }),
    ] {
        assert!(calls_with(skipped.clone()).is_empty(), "{skipped}");
    }
}

#[test]
fn gitlab_plans_a_merge_request_that_is_retargeted_to_the_default_branch() {
    let runner = Runner::new(&["a.toml"]);
    let mut event = merge_request_event(SHA);
    event["object_attributes"]["action"] = json!("update");
    event["changes"] = json!({ "target_branch": { "previous": "other", "current": "main" } });
    fs::write(runner.path("payload"), event.to_string()).expect("a writable folder");
    assert_eq!(run(&runner, ON_GITLAB, &[]).calls[1][0], "comment");
}

#[test]
fn gitlab_posts_no_plan_for_a_commit_that_a_later_push_has_replaced() {
    let (runner, _) = cloned("echo branch > stacks/a.toml", "");
    let commands = |ran: Ran| Vec::from_iter(ran.calls.into_iter().map(|mut call| call.remove(0)));
    assert_eq!(commands(run(&runner, ON_GITLAB, &[])), ["plan", "comment"]);

    let (runner, _) = cloned("echo branch > stacks/a.toml", "");
    shell(&runner, "origin", "git switch -q branch && git commit -q --allow-empty -m later");
    assert_eq!(commands(run(&runner, ON_GITLAB, &[])), ["plan"]);
}
