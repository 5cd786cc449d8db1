//! Tests the CI workflows in `docs/workflows/`: their permissions, the validity of their
//! `etcdctl-stack` command lines, and their protection against command injection.

use std::{collections::BTreeMap, fs, process::Command};

use serde_json::Value;

use crate::{
    read,
    scripts::{self, GITHUB, GITLAB, Ran, Runner, SHA, Script},
};

const URL: &str = "https://forge.example.com/a/b/-/1?c=d&e=f";

/// What a good run gives to each variable.
fn usual(name: &str) -> String {
    match name {
        "HEAD" | "BASE" | "CI_COMMIT_SHA" => SHA.to_owned(),
        "CODE" => "0".to_owned(),
        "SOAK" => "10m".to_owned(),
        _ => URL.to_owned(),
    }
}

/// Variables that are not named in the file but by the runner.
const OF_THE_RUNNER: [&str; 2] = ["CI_COMMIT_SHA", "CI_JOB_URL"];

fn run_with(runner: &Runner, script: &Script, value: impl Fn(&str) -> String, more: &[(&str, &str)]) -> Ran {
    let names = script.env.keys().map(String::as_str).chain(OF_THE_RUNNER);
    let mut env: BTreeMap<&str, String> = names.map(|name| (name, value(name))).collect();
    let sum = runner.checksum();
    env.extend([("TOOL_SHA256", sum.clone()), ("SHA256", sum)]);
    env.extend(more.iter().map(|(name, value)| (*name, (*value).to_owned())));
    let env: Vec<(&str, &str)> = env.iter().map(|(name, value)| (*name, value.as_str())).collect();
    runner.run(script, &env)
}

pub fn run(runner: &Runner, name: &str, more: &[(&str, &str)]) -> Ran {
    run_with(runner, &scripts::named(name), usual, more)
}

/// The first words of each call.
fn commands(ran: &Ran) -> Vec<String> {
    ran.calls.iter().map(|call| call[..2.min(call.len())].join(" ")).collect()
}

#[test]
fn cli_accepts_every_command_line_in_the_workflows() {
    let mut seen = Vec::new();
    for script in scripts::all() {
        let runner = Runner::new(&["orders.toml"]);
        seen.extend(run_with(&runner, &script, usual, &[]).calls);
    }
    assert!(seen.len() >= 10, "{seen:?}");
    for call in seen {
        let mut tool = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
        let output = tool.args(&call).arg("--help").env_clear().output().expect("the tool starts");
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{call:?}: {error}");
    }
}

/// Whatever a title, a branch, a URL or the name of a file holds, it stays
/// one argument.
#[test]
fn workflow_scripts_do_not_execute_untrusted_input() {
    let hostile = "\"; touch pwned; $(touch pwned) `touch pwned` ' && touch pwned #\n::error::x";
    let files = ["$(touch pwned).toml", "a b;touch pwned;.toml", "`touch pwned`.toml", "orders.toml"];
    for script in scripts::all() {
        let runner = Runner::new(&files);
        let value = |name: &str| if name == "CODE" { "0".to_owned() } else { hostile.to_owned() };
        let ran = run_with(&runner, &script, value, &[("CODE_plan", "2")]);
        assert!(!runner.files().contains(&"pwned".to_owned()), "{}: {}", script.name, ran.said);
        let words = ran.calls.iter().flatten();
        for name in words.filter_map(|word| word.strip_prefix("stacks/").filter(|name| !name.is_empty())) {
            assert!(files.contains(&name), "{}: `{name}` is part of a name", script.name);
        }
        let given = ["--head", "--base", "--run-url", "--artifact-url"];
        for pair in ran.calls.iter().flat_map(|call| call.windows(2)) {
            // GitLab's job reads the commit from the webhook's payload.
            let is_whole = pair[1].starts_with(hostile) || pair[1] == SHA;
            assert!(!given.contains(&pair[0].as_str()) || is_whole, "{pair:?}");
        }
    }
}

#[test]
fn workflow_scripts_contain_no_inline_github_expressions() {
    for script in scripts::all() {
        assert!(!script.text.contains("${{"), "{}", script.name);
    }
}

#[test]
fn workflows_do_not_install_a_binary_with_the_wrong_checksum() {
    for name in ["github-plan.yaml plan: Install", "gitlab-ci.yaml drift"] {
        let runner = Runner::new(&["orders.toml"]);
        let other = "0".repeat(64);
        let ran = run(&runner, name, &[("TOOL_SHA256", &other), ("SHA256", &other)]);
        assert_ne!(ran.code, 0, "{}", ran.said);
        assert_eq!(ran.calls, Vec::<Vec<String>>::new());
        assert_eq!(run(&runner, name, &[]).code, 0);
    }
}

/// A misspelt command would skip every step, and pass.
#[test]
fn github_action_rejects_an_unknown_command_or_a_missing_kubeconfig() {
    let code = |(command, has)| {
        let inputs = [("COMMAND", command), ("HAS_KUBECONFIG", has)];
        run(&Runner::new(&[]), "github-plan.yaml plan: Check the inputs", &inputs).code
    };
    let tried = [("plan", "true"), ("plan-offline", "false"), ("aply", "true"), ("apply", "false")];
    assert_eq!(tried.map(code), [0, 0, 1, 1]);
}

/// Git drops a folder with its last file.
#[test]
fn workflows_pass_without_stack_files_and_say_that_nothing_is_deleted() {
    let runner = Runner::new(&[".gitkeep"]);
    let check = |runner: &Runner| {
        let ran = run(
            runner,
            "github-plan.yaml plan: Check the inputs",
            &[("COMMAND", "plan"), ("HAS_KUBECONFIG", "true")],
        );
        (ran, fs::read_to_string(runner.path("GITHUB_OUTPUT")).unwrap_or_default())
    };
    for _with_and_without_the_folder in 0..2 {
        let (checked, outputs) = check(&runner);
        assert!(outputs.ends_with("empty=true\n"), "{outputs}");
        let of_gitlab =
            ["plan", "offline", "apply", "drift"].map(|job| run(&runner, &format!("{GITLAB} {job}"), &[]));
        for ran in of_gitlab.into_iter().chain([checked]) {
            assert!(
                ran.code == 0 && ran.calls.is_empty() && ran.said.contains("keeps running"),
                "{}",
                ran.said
            );
        }
        let _gone = fs::remove_dir_all(runner.path("work/stacks"));
    }
    assert_eq!(check(&Runner::new(&["a.toml"])).1, "");
    for step in GITHUB.into_iter().flat_map(scripts::jobs).flat_map(|(_, job)| scripts::steps(&job)) {
        let reads_stacks = step["run"]
            .as_str()
            .is_some_and(|text| text.contains(" stacks/ --") || text.contains(" stacks/ $"));
        assert!(!reads_stacks || step["if"].to_string().contains("!steps.check.outputs.empty"), "{step}");
    }
}

/// The advice for a missing recording then names the repository's folder, and not one of the runner.
#[test]
fn pull_request_from_a_fork_is_planned_against_the_recordings_of_the_base_branch() {
    let runner = Runner::new(&["a.toml"]);
    let plan = || {
        fs::write(runner.path("work/state/of-the-fork.json"), "{}").expect("a writable folder");
        let ran = run(
            &runner,
            "github-plan-offline.yaml offline: Plan against the recordings",
            &[("RECURSIVE", "")],
        );
        assert_eq!(ran.calls[0][..4], ["plan", "stacks/", "--against", "state/"]);
        let left = fs::read_dir(runner.path("work/state")).expect("a folder").flatten();
        left.map(|entry| entry.file_name()).collect::<Vec<_>>()
    };
    fs::write(runner.path("work/base/state/a.json"), "{}").expect("a writable folder");
    assert_eq!(plan(), ["a.json"]);
    // Now the base has no `state/`.
    assert!(plan().is_empty());
}

const APPLIES: [&str; 2] = ["github-apply.yaml apply: Apply", "gitlab-ci.yaml apply"];

/// One command for all stacks, or waves would not hold.
#[test]
fn apply_job_applies_all_stacks_in_one_command_and_propagates_its_failure() {
    for name in APPLIES {
        let runner = Runner::new(&["_shared.toml", "a.toml", "b.toml"]);
        let ran = run(&runner, name, &[]);
        assert_eq!((ran.code, ran.calls.len()), (0, 1), "{name}: {:?}", ran.calls);
        assert_eq!(ran.calls[0][..3], ["apply", "stacks/", "--approved"]);
        assert_ne!(run(&runner, name, &[("CODE_apply", "3")]).code, 0, "{name}");
    }
}

#[test]
fn plan_job_posts_the_plan_and_exits_with_its_exit_code() {
    let runner = Runner::new(&["a.toml"]);
    let planned = run(&runner, "github-plan.yaml plan: Plan", &[("CODE_plan", "3")]);
    assert_eq!(planned.code, 0, "{}", planned.said);
    let output = fs::read_to_string(runner.path("GITHUB_OUTPUT")).expect("outputs");
    assert_eq!(output, "code=3\n");
    assert_eq!(run(&runner, "github-plan.yaml plan: Exit like the plan", &[("CODE", "3")]).code, 3);

    let ran = run(&runner, "gitlab-ci.yaml plan", &[("CODE_plan", "3")]);
    assert_eq!((ran.code, commands(&ran)), (3, vec!["plan stacks/".into(), "comment plans/".into()]));
}

#[test]
fn github_enterprise_server_gets_a_comment_without_an_artifact() {
    for (_, job) in GITHUB.into_iter().flat_map(scripts::jobs) {
        let uploads = |step: &&Value| step["uses"].as_str().is_some_and(|it| it.contains("upload-artifact"));
        for step in scripts::steps(&job).iter().filter(uploads) {
            assert!(step["if"].to_string().contains("!endsWith(github.api_url, '/api/v3')"), "{step}");
        }
    }
    let runner = Runner::new(&["a.toml"]);
    let comment = || {
        run(
            &runner,
            "github-plan.yaml plan: Comment",
            &[("ARTIFACT_URL", ""), ("RECURSIVE", ""), ("COMBINE", "")],
        )
    };
    assert_eq!(comment().calls, [["comment", "plans/", "--head", SHA, "--base", SHA, "--run-url", URL]]);
    fs::remove_dir_all(runner.path("work/plans")).expect("a folder of ours");
    let ran = comment();
    assert_eq!((ran.code, ran.calls.len(), ran.said.as_str()), (0, 0, "no plan was made\n"));
}

#[test]
fn plan_job_discards_plan_files_committed_to_the_repository() {
    for name in ["github-plan.yaml plan: Plan", "gitlab-ci.yaml plan", "other-ci.sh plan"] {
        let runner = Runner::new(&["a.toml"]);
        fs::write(runner.path("work/plans/a.json"), "{}").expect("a writable folder");
        run(&runner, name, &[("CODE_plan", "1")]);
        assert!(!runner.path("work/plans/a.json").exists(), "{name}");
    }
}

#[test]
fn drift_job_fails_when_drift_is_detected() {
    for name in ["github-drift.yaml drift: Drift", "gitlab-ci.yaml drift", "other-ci.sh drift"] {
        let runner = Runner::new(&["a.toml"]);
        assert_eq!(run(&runner, name, &[("CODE_plan", "2")]).code, 2, "{name}");
        assert_eq!(run(&runner, name, &[]).code, 0, "{name}");
    }
}

const WITH_A_CLUSTER: [&str; 3] =
    ["github-plan.yaml plan: Plan", "github-apply.yaml apply: Apply", "github-drift.yaml drift: Drift"];

/// What the tool prints of a cluster is not a command to GitHub's runner.
#[test]
fn github_workflow_commands_are_disabled_while_cluster_data_or_file_names_are_printed() {
    let with_file_names = ["github-plan.yaml plan: Take the stack files", "github-plan.yaml plan: Comment"];
    for name in WITH_A_CLUSTER.into_iter().chain(with_file_names) {
        let said = run(&Runner::new(&["a.toml"]), name, &[]).said;
        let (_, rest) = said.split_once("::stop-commands::").expect("they are turned off");
        let token = rest.lines().next().unwrap_or_default();
        assert!(token.len() == 32 && rest.contains(&format!("\n::{token}::")), "{name}: {said}");
    }
}

#[test]
fn workflow_kubeconfig_has_mode_600_and_is_removed_when_the_step_exits() {
    for name in WITH_A_CLUSTER {
        for code in ["0", "1"] {
            let runner = Runner::new(&["a.toml"]);
            run(&runner, name, &[("CODE_plan", code), ("CODE_apply", code)]);
            let mode = fs::read_to_string(runner.path("temp/kubeconfig-mode")).expect("the tool had one");
            assert!(mode.starts_with("-rw-------"), "{name}: {mode}");
            assert!(!runner.path("temp/kubeconfig").exists(), "{name}");
        }
    }
}

#[test]
fn plan_jobs_treat_the_stack_files_as_untrusted() {
    for name in ["github-plan.yaml plan: Plan", "gitlab-ci.yaml plan"] {
        let ran = run(&Runner::new(&["a.toml"]), name, &[]);
        assert_eq!(ran.calls[0][..3], ["plan", "stacks/", "--untrusted"], "{name}");
    }
}

#[test]
fn script_for_other_ci_systems_applies_the_plans_that_it_saved() {
    let runner = Runner::new(&["a.toml"]);
    assert_eq!(run(&runner, "other-ci.sh plan", &[]).calls, [["plan", "stacks/", "--out", "plans/"]]);
    let refused = run(&runner, "other-ci.sh apply", &[("CODE_apply", "4")]);
    assert_eq!((refused.code, commands(&refused)), (4, vec!["apply plans/".into()]));
}

#[test]
fn actions_are_pinned_and_checkout_does_not_persist_credentials() {
    for file in GITHUB {
        let text = read(&format!("docs/workflows/{file}")) + &read("action.yml");
        for line in text.lines().filter(|line| line.contains("uses:")) {
            let (_, pin) = line.split_once('@').expect("a pin");
            let (sha, version) = pin.split_once(" # v").expect("a version beside it");
            assert!(sha.len() == 40 && sha.chars().all(|c| c.is_ascii_hexdigit()), "{line}");
            assert!(version.split('.').count() == 3, "{line}");
        }
        for (job, body) in scripts::jobs(file) {
            for step in scripts::steps(&body) {
                let checks_out =
                    step["uses"].as_str().is_some_and(|action| action.starts_with("actions/checkout"));
                assert!(!checks_out || step["with"]["persist-credentials"] == false, "{file} {job}");
            }
        }
    }
}

#[test]
fn workflows_never_run_two_apply_jobs_at_once() {
    let group = &scripts::workflow("github-apply.yaml")["concurrency"];
    assert_eq!(group["cancel-in-progress"], false);
    assert!(!group["group"].as_str().expect("a name").contains("${{"), "{group}");
    let jobs = scripts::jobs(GITLAB);
    let groups: Vec<&str> = jobs
        .iter()
        .filter(|(_, job)| job.get("resource_group").is_some())
        .map(|(name, _)| name.as_str())
        .collect();
    assert_eq!(groups, ["apply"]);
}

/// GitLab's default cancels every job of a pipeline in which nothing has started.
#[test]
fn later_push_does_not_cancel_a_pending_gitlab_apply_job() {
    let file = scripts::workflow(GITLAB);
    assert_eq!(file["workflow"]["auto_cancel"]["on_new_commit"], "interruptible");
    assert_eq!(file["apply"]["interruptible"], false);
}

/// A fork's job has no part in what the others get.
#[test]
fn live_and_offline_plan_jobs_have_mutually_exclusive_conditions() {
    let condition = |file: &str, job: &str| scripts::workflow(file)["jobs"][job]["if"].to_string();
    let compared = |operator: &str| format!("pull_request.head.repo.full_name {operator} github.repository");
    assert!(condition("github-plan.yaml", "plan").contains(&compared("==")));
    assert!(condition("github-plan-offline.yaml", "offline").contains(&compared("!=")));
}

#[test]
fn workflow_scripts_pass_shellcheck() {
    if Command::new("shellcheck").arg("--version").output().is_err() {
        assert!(std::env::var_os("CI").is_none(), "`make lint` installs shellcheck");
        println!("left out: shellcheck is not installed");
        return;
    }
    for script in scripts::all() {
        let dir = tempfile::tempdir().expect("a folder");
        let file = dir.path().join("script");
        fs::write(&file, format!("#!/bin/bash\nset -eo pipefail\n{}\n", script.text)).expect("written");
        let output = Command::new("shellcheck").arg(&file).output().expect("shellcheck is there");
        assert!(output.status.success(), "{}: {}", script.name, String::from_utf8_lossy(&output.stdout));
    }
}

#[test]
fn workflows_reject_a_symlink_from_the_checkout_to_the_kubeconfig() {
    let jobs = |job| {
        [(job, format!("github-{job}.yaml {job}: Check the inputs")), (job, format!("gitlab-ci.yaml {job}"))]
    };
    for (job, name) in ["plan", "apply", "drift"].into_iter().flat_map(jobs) {
        let runner = Runner::new(&["a.toml"]);
        let link = runner.path("work/state/old.json");
        std::os::unix::fs::symlink(runner.path("temp/kubeconfig"), &link).expect("a link");
        let ran = run(&runner, &name, &[("COMMAND", job), ("HAS_KUBECONFIG", "true")]);
        assert!(!link.is_symlink() && ran.code == 1 && ran.calls.is_empty(), "{name}: {}", ran.said);
    }
}
