//! Tests which jobs in `docs/workflows/` get secrets. Pushing a branch must give no credential.

use serde_json::{Value, json};

use crate::{
    scripts::{self, GITHUB, GITLAB, Runner},
    workflows::run,
};

/// Every job of GitHub's, what its token may do, and which secrets it gets.
#[test]
fn each_github_job_gets_only_the_permissions_and_secrets_it_needs() {
    let comments = json!({ "contents": "read", "pull-requests": "write" });
    let reads = json!({ "contents": "read" });
    let table = [
        ("github-plan.yaml", "plan", &comments, Some("PLAN_KUBECONFIG"), json!("etcd-plan")),
        ("github-plan.yaml", "exposure", &json!({}), None, Value::Null),
        ("github-plan-offline.yaml", "offline", &reads, None, Value::Null),
        ("github-apply.yaml", "apply", &comments, Some("APPLY_KUBECONFIG"), json!("etcd")),
        ("github-drift.yaml", "drift", &reads, Some("PLAN_KUBECONFIG"), json!("etcd-plan")),
    ];
    let count: usize = GITHUB.iter().map(|file| scripts::jobs(file).len()).sum();
    assert_eq!(count, table.len());
    for (file, name, permissions, secret, environment) in table {
        let workflow = scripts::workflow(file);
        assert_eq!(workflow["permissions"], json!({}), "{file}");
        let job = &workflow["jobs"][name];
        assert_eq!((&job["permissions"], &job["environment"]), (permissions, &environment), "{file} {name}");
        assert!(job["timeout-minutes"].is_u64(), "{file} {name}");
        let text = job.to_string();
        let references = text.split("secrets.").skip(1).filter_map(|rest| rest.split_once(' '));
        // A job that only asks whether a secret is set does not get its value.
        let values = references.filter(|(_, rest)| !rest.starts_with("!= ''")).map(|(secret, _)| secret);
        assert_eq!(Vec::from_iter(values), Vec::from_iter(secret), "{file} {name}");
    }
}

/// Returns the jobs that refer to a secret, although some event runs them as a branch has edited them. A branch can
/// remove a condition on `github.ref`, so that condition only counts together with an environment.
fn editable_jobs_with_secrets(workflow: &Value) -> Vec<String> {
    let events = workflow["on"].as_object().expect("a table of events");
    let is_editable = |job: &Value| {
        let condition = job["if"].as_str().unwrap_or_default();
        let requires =
            |clause: &str| !condition.contains("||") && condition.split(" && ").any(|it| it == clause);
        let runs_from_main = |event: &String| ["pull_request_target", "schedule"].contains(&event.as_str());
        !(events.keys().all(runs_from_main)
            || requires("github.event_name == 'pull_request_target'")
            || requires("github.ref == 'refs/heads/main'") && job["environment"].is_string())
    };
    let has_secret = |job: &Value| format!("{job}{}", workflow["env"]).contains("secrets");
    let jobs = workflow["jobs"].as_object().expect("a table of jobs").iter();
    jobs.filter(|(_, job)| is_editable(job) && has_secret(job)).map(|(name, _)| name.clone()).collect()
}

#[test]
fn no_github_job_that_a_branch_can_edit_refers_to_a_secret() {
    let directory =
        std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/docs/workflows")).expect("a folder");
    let files = directory.flatten().map(|file| file.file_name().to_string_lossy().into_owned());
    for file in files.filter(|file| file.starts_with("github-")) {
        assert!(GITHUB.contains(&file.as_str()), "no test reads {file}");
        assert_eq!(editable_jobs_with_secrets(&scripts::workflow(&file)), [""; 0], "{file}");
    }
    let earlier = crate::documents("tests/fixtures/workflows/d0c24ed/github-plan.yaml");
    assert_eq!(editable_jobs_with_secrets(&earlier[0]), ["plan"]);
    let mut drift = scripts::workflow("github-drift.yaml");
    drift["jobs"]["drift"]["environment"] = Value::Null;
    assert_eq!(editable_jobs_with_secrets(&drift), ["drift"]);
}

#[test]
fn github_jobs_with_a_secret_check_out_only_main_and_run_only_the_action() {
    for (name, job) in GITHUB.into_iter().flat_map(scripts::jobs) {
        if job["environment"].is_null() {
            continue;
        }
        let [checkout, action] = &job["steps"].as_array().expect("steps")[..] else {
            panic!("{name}: {job}")
        };
        assert!(checkout["with"]["ref"].is_null() && checkout["with"]["repository"].is_null(), "{name}");
        assert!(action["uses"].as_str().is_some_and(|it| it.starts_with("OWNER/etcdctl-stack@")), "{name}");
    }
}

#[test]
fn gitlab_jobs_that_refer_to_a_kubeconfig_only_run_on_the_default_branch() {
    let mut with_kubeconfig = Vec::new();
    for (name, job) in scripts::jobs(GITLAB) {
        if !scripts::named(&format!("{GITLAB} {name}")).text.contains("_KUBECONFIG") {
            continue;
        }
        for rule in job["rules"].as_array().expect("rules") {
            let condition = rule["if"].as_str().expect("a condition");
            let is_on_default_branch = condition.ends_with(" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH");
            assert!(is_on_default_branch && !condition.contains("||"), "{name}: {condition}");
        }
        with_kubeconfig.push(name);
    }
    assert_eq!(with_kubeconfig, ["plan", "apply", "drift"]);
}

#[test]
fn github_plan_workflow_fails_while_a_kubeconfig_is_a_repository_secret() {
    let name = "github-plan.yaml exposure: Check that no branch can read a kubeconfig";
    let code = |is_exposed| run(&Runner::new(&[]), name, &[("IS_EXPOSED", is_exposed)]).code;
    assert_eq!(["true", "false"].map(code), [1, 0]);
}

#[test]
fn action_comments_and_reads_approvals_with_its_token_input() {
    for name in ["github-plan.yaml plan: Comment", "github-apply.yaml apply: Apply"] {
        assert_eq!(scripts::named(name).env["GITHUB_TOKEN"], "${{ inputs.token }}", "{name}");
    }
    assert_eq!(crate::documents("action.yml")[0]["inputs"]["token"]["default"], "${{ github.token }}");
}
