//! Tests the shipped workflows and `action.yml` from the plan comment of a pull request to the applied stack.

use std::fs;

use super::act::{Repository, shipped};
use crate::{
    github::BOT,
    harness::{
        changing::members,
        identities::Identity,
        kubernetes::{Place, says, skip_unless_may_break, wait_until},
        production::{edited, filled_in},
        s3::{self, IMAGE, KEYS, SECRET, store_keys},
    },
    objects::monitoring::kinds,
};

const PLAN_WORKFLOW: &str = ".github/workflows/plan.yaml";
const STACK: &str = "stacks/orders.toml";

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_shipped_workflows_comment_on_a_pull_request_and_apply_the_approved_plan() {
    skip_unless_may_break!("act");
    let (mut place, bucket) = (Place::new("orders", ""), s3::server());
    place.variables.extend(KEYS.map(|(name, value)| (name, value.to_owned())));
    let mut planner = Identity::new(&place, "planner", &["plan-only.yaml", "plan-only-members.yaml"]);
    let deployer = Identity::beside(&place, "deployer", &["apply.yaml"]);
    kinds(&place);
    store_keys(&place, SECRET);
    let repository = Repository::new();

    // A pull request before there is any stack.
    let request = repository.open_pull_request(&[("README.md", "etcd")]);
    let planned = [request.plan(&planner), request.plan_for_fork()];
    request.merge();
    for job in planned.into_iter().chain([request.apply(&deployer)]) {
        says(&job.expect(0), &["stacks/ has no stack file"]);
    }
    assert_eq!(request.github.comments(), 0);

    // The first stack, which needs more permissions than the identities have.
    let file = edited(&filled_in(&place, &bucket), "cpu = \"500m\"", "cpu = \"50m\"");
    let request = repository.open_pull_request(&[(STACK, &file)]);
    says(&request.plan_for_fork().expect(1), &["create one with `etcdctl-stack record stacks/orders.toml`"]);
    request.plan(&planner).expect(1);
    request.comment_says(&[
        "**blocked**",
        "18 of ",
        "deployments.apps",
        "`deploy/apply-guard.yaml`",
        "`deploy/monitoring.yaml`",
    ]);
    planner.add("apply-guard.yaml");
    planner.add("monitoring.yaml");
    wait_until("the permissions are known", 30, || {
        planner.kubectl(&["get", "podmonitor", "orders"]).stderr.contains("NotFound")
    });
    request.plan(&planner).expect(0);
    request.comment_says(&[
        "to create",
        "voters 0 → 3",
        "StatefulSet `orders`",
        &format!("for `{}`", &request.head[..12]),
    ]);

    request.merge();
    says(&request.apply(&deployer).expect(1), &["nobody with write access has approved"]);
    says(&place.kubectl(&["get", "statefulset", "orders"]).expect(1), &["NotFound"]);
    request.approve();
    says(&request.apply(&deployer).expect(0), &["approved by bob"]);
    let comment = request.comment_says(&["### ✅ `orders`", "applied, "]);
    assert_eq!(comment.lines().nth(1).map(|heading| heading.matches(" steps").count()), Some(1), "{comment}");
    fs::write(&place.file, &file).expect("a writable file");
    place.is_settled(3);

    // Another pull request scales down. The runner's disk is thrown away, so the snapshot has to be in the bucket.
    // The repair `space` needs three members.
    let file = edited(&edited(&file, "members = 3", "members = 1"), ", \"space\"]", "]");
    let request = repository.open_pull_request(&[(STACK, &file)]);
    request.plan(&planner).expect(0);
    request.comment_says(&["voters 3 → 1", "s3://backups/etcd"]);
    let before = snapshots(&bucket);
    request.approve();
    request.merge();
    request.apply(&deployer).expect(0);
    let saved = snapshots(&bucket).into_iter().filter(|name| !before.contains(name)).collect::<Vec<_>>();
    let comment = request.comment_says(&["### ✅ `orders`", "applied, "]);
    assert!(
        saved.iter().any(|name| comment.contains(&format!("s3://backups/etcd/{name}"))),
        "{saved:?}\n{comment}"
    );
    fs::write(&place.file, &file).expect("a writable file");
    place.is_settled(1);

    // A shorter retention gives the same plan to a pull request, which may not read the bucket.
    fs::write(&place.file, edited(&file, "keep = 28", "keep = 27")).expect("a writable file");
    let trusted = place.tool("plan", &["--json"]).expect(0).json();
    let untrusted = place.tool("plan", &["--json", "--untrusted"]).expect(0).json();
    assert!(trusted["digest"].is_string() && untrusted["digest"] == trusted["digest"], "{untrusted}");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_plan_workflow_of_an_earlier_release_still_leads_to_an_applied_plan() {
    skip_unless_may_break!("act");
    let place = Place::new("copied", &members(1));
    let planner = Identity::new(&place, "planner", &["plan-only.yaml", "plan-only-members.yaml"]);
    let deployer = Identity::beside(&place, "deployer", &["apply.yaml"]);
    let repository = Repository::new();
    repository.commit_workflow("plan", &shipped("tests/fixtures/workflows/d0c24ed/github-plan.yaml"));

    let request = repository.open_pull_request(&[(STACK, &fs::read_to_string(&place.file).expect("a file"))]);
    request.plan_from_branch(&planner).expect(0);
    request.comment_says(&["voters 0 → 1"]);
    assert_eq!(request.github.board().rules.comments[0].login, BOT);
    request.approve();
    request.merge();
    says(&request.apply(&deployer).expect(0), &["approved by bob"]);
    place.is_settled(1);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_pull_request_that_edits_other_files_is_planned_from_its_stack_files_alone() {
    skip_unless_may_break!("act");
    let place = Place::new("edits", &members(1));
    let planner = Identity::new(&place, "planner", &["plan-only.yaml", "plan-only-members.yaml"]);
    let deployer = Identity::beside(&place, "deployer", &["apply.yaml"]);
    let repository = Repository::new();
    for name in [PLAN_WORKFLOW, ".github/workflows/apply.yaml"] {
        let with_token = "  token: ${{ secrets.APP_TOKEN }}\n          kubeconfig:";
        repository.commit(&[(name, &edited(&repository.read(name), "  kubeconfig:", with_token))]);
    }

    // Each edit is harmless, so that the apply job still works after the merge.
    let announce = "echo code-of-the-branch";
    let stack = fs::read_to_string(&place.file).expect("a file");
    let action = edited(&shipped("action.yml"), "  umask 077", &format!("  {announce}; umask 077"));
    let request = repository.open_pull_request(&[
        (STACK, &stack),
        (PLAN_WORKFLOW, &format!("{}      - run: {announce}\n", repository.read(PLAN_WORKFLOW))),
        ("action/action.yml", &action),
        ("action/tools/release/install.sh", &format!("{announce}\n{}", shipped("tools/release/install.sh"))),
        ("state/orders.json", "{}"),
    ]);
    let planned = request.plan(&planner).expect(0);
    assert!(!planned.stdout.contains("code-of-the-branch"), "{}", planned.stdout);
    assert_eq!(repository.changed_in_checkout(), format!("A  {STACK}\n?? plans/\n"));
    request.comment_says(&["voters 0 → 1", &format!("for `{}`", &request.head[..12])]);
    assert_eq!(request.github.board().rules.comments[0].login, "acme-app[bot]");
    request.check_exposure(None).expect(0);
    // act does not wait for the output of a step that fails, so only the step's name is certain to appear.
    let exposed = request.check_exposure(Some(&planner)).expect(1);
    says(&exposed, &["Failure - Main Check that no branch can read a kubeconfig"]);

    request.approve();
    request.merge();
    says(&request.apply(&deployer).expect(0), &["approved by bob", "code-of-the-branch"]);
    request.comment_says(&["applied, "]);
    place.is_settled(1);
    repository.drift(&planner).expect(0);

    let request = repository.open_pull_request(&[(STACK, &edited(&stack, "50m", "60m"))]);
    repository.commit(&[(STACK, &edited(&stack, "50m", "70m"))]);
    says(&request.plan(&planner).expect(1), &[STACK, "the pull request conflicts with its base branch"]);
    assert_eq!(request.github.comments(), 0);
}

/// The names of the snapshots in the bucket. The production stack file compresses them.
fn snapshots(bucket: &s3::Server) -> Vec<String> {
    let files = fs::read_dir(bucket.dir.path().join("backups/etcd")).into_iter().flatten().flatten();
    files
        .map(|file| file.file_name().to_string_lossy().into_owned())
        .filter(|name| name.ends_with(".db.zst"))
        .collect()
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_pull_request_replaces_a_member_with_the_token_from_its_first_comment() {
    skip_unless_may_break!("act");
    let bucket = s3::server();
    let backup = format!(
        "[backup]\nbucket = 's3://backups'\nendpoint = 'http://{}'\nimage = '{IMAGE}'\nsecret = 'bucket'\n",
        bucket.address
    );
    let place = s3::place_with_keys("orders", &format!("{}{backup}", members(3)));
    s3::with_keys(&place, "apply", &["--auto-approve"]).expect(0);
    let planner = Identity::beside(&place, "planner", &["plan-only.yaml", "plan-only-members.yaml"]);
    let deployer = Identity::beside(&place, "deployer", &["apply.yaml"]);
    let repository = Repository::new();
    let file = fs::read_to_string(&place.file).expect("a stack file");
    repository.commit(&[(STACK, &file)]);

    let request = repository.open_pull_request(&[(STACK, &format!("{file}[once]\nrestore = 'latest'\n"))]);
    request.plan(&planner).expect(1);
    request.comment_says(&["does not read backups"]);

    let request =
        repository.open_pull_request(&[(STACK, &format!("{file}[once]\nreplace = ['orders-1']\n"))]);
    request.plan(&planner).expect(1);
    let comment = request.comment_says(&["**blocked**", "data-orders-1"]);
    println!("{comment}");
    let table = comment.split("~~~toml\n").nth(1).and_then(|rest| rest.split("~~~").next()).expect("a table");

    let request = repository.open_pull_request(&[(STACK, &format!("{file}{table}"))]);
    request.plan(&planner).expect(0);
    println!("{}", request.comment_says(&["The token in `[once]` allows this"]));
    let pvc = place.uid("pvc", "data-orders-1");
    request.approve();
    request.merge();
    request.apply(&deployer).expect(0);
    request.comment_says(&["### ✅ `orders`", "applied, "]);
    assert_ne!(place.uid("pvc", "data-orders-1"), pvc);
    let run = place.tool("history", &["--json"]).expect(0).json()["runs"][0].take();
    assert_eq!(run["approver"], "bob");
    assert!(run["job"].is_string() && run["audit"]["commit"]["id"].is_string(), "{run}");
}
