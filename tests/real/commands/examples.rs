//! Checks the examples in the README, the manual and `stacks/` against a real cluster. `make demo` covers
//! `stacks/quickstart.toml`.

use std::fs;

use crate::{
    harness::kubernetes::{Place, run, says},
    valid,
};

/// The first block of a page that begins with this line.
fn block(page: &'static str, first: &str) -> &'static str {
    let blocks = page.split("\n```").skip(1).step_by(2);
    let inner = |block: &'static str| block.split_once('\n').map(|(_, inner)| inner);
    let found = blocks.filter_map(inner).find(|inner| inner.starts_with(first));
    found.unwrap_or_else(|| panic!("no block begins with `{first}`"))
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn example_plan_in_the_docs_matches_the_real_output() {
    const PAGE: &str = include_str!("../../../docs/plans.md");
    let place = Place::new("readme", "");
    fs::write(&place.file, block(include_str!("../../../README.md"), "[stack]")).expect("a writable folder");
    let printed = place.tool("plan", &[]).expect(0).stdout;
    // The digest and the context are each cluster's own, and so are the checks.
    let shown = block(PAGE, "$ etcdctl-stack plan orders.toml").split_once('\n').expect("an answer").1;
    let common = |text: &str| {
        let lines = text.lines().skip(1).take_while(|line| !line.starts_with("Checked"));
        lines.map(str::to_owned).collect::<Vec<_>>()
    };
    assert_eq!(common(shown), common(&printed));
    assert!(common(shown).len() > 40, "{shown}");
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn production_example_passes_the_server_side_dry_run() {
    let place = Place::with_namespace("production", "");
    place.kubectl(&["create", "serviceaccount", "etcd"]).expect(0);
    let password = ["create", "secret", "generic", "etcd-reports-password", "--from-literal=password=p"];
    place.kubectl(&password).expect(0);
    let here = include_str!("../../../stacks/production.toml")
        .replace("etcd-orders", &place.namespace)
        .replace("context = \"production\"\n", "")
        .replace("class = \"fast-ssd\"\n", "");
    fs::write(&place.file, here).expect("a writable folder");
    let plan = place.tool("plan", &["--json"]).expect(0).json();
    valid::plan(&plan);
    assert_eq!(plan["applyable"], true, "{plan:#}");
    // Every object was shown to the server, and nothing was left to a guess.
    assert_eq!(plan["summary"]["predicted"], 0, "{:#}", plan["resource_changes"]);
    assert!(plan["summary"]["create"].as_u64() >= Some(12), "{:#}", plan["summary"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn planning_a_directory_reports_each_file_once_and_prints_a_summary() {
    let place = Place::new("many", "[cluster]\nmembers = 1\n");
    fs::write(place.file.with_file_name("broken.toml"), "[stack]\nname = 7\n").expect("a writable folder");
    let elsewhere = "[stack]\nname = \"elsewhere\"\nnamespace = \"elsewhere\"\ncontext = \"nowhere\"\n";
    fs::write(place.file.with_file_name("elsewhere.toml"), elsewhere).expect("a writable folder");
    let dir = place.file.parent().expect("a folder").to_string_lossy().into_owned();
    // A file that is named twice is planned once.
    let mut command = place.command("plan", &["--detailed-exitcode", &dir]);
    let ended = run(&mut command).expect(1);
    says(&ended, &["3 stacks: 2 with errors, 1 to create", "broken.toml", "elsewhere.toml", "`nowhere`"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn tutorial_commands_print_the_documented_output() {
    follow_the_tutorial("");
}

/// Runs the tutorial's commands, and checks their output. `settings` are added to the stack file that `init` writes.
pub fn follow_the_tutorial(settings: &str) {
    let place = Place::new("orders", "");
    let shop = Place::new("app", "");
    const FIRST_PLAN: &str = "etcdctl-stack plan orders.toml\n";
    let page = include_str!("../../../docs/tutorial.md")
        .replacen(FIRST_PLAN, &format!("printf '%s' '{settings}' >> orders.toml\n{FIRST_PLAN}"), 1)
        .replace("etcd-orders", &place.namespace)
        .replace("shop", &shop.namespace);
    let blocks = |language: &str| {
        let all = page.split("\n```").skip(1).step_by(2).filter_map(|block| block.split_once('\n'));
        all.filter(|(its, _)| *its == language).map(|(_, inner)| inner).collect::<Vec<_>>()
    };
    // The reader answers at a terminal.
    let approving = r#"etcdctl-stack() {
        case $1 in apply | destroy) set -- "$@" --auto-approve ;; esac
        command etcdctl-stack "$@"
    }"#;
    let script = place.write_file(
        "tutorial.sh",
        format!("cd \"$(dirname \"$0\")\"\n{approving}\n{}\n", blocks("sh").join("\n")),
    );
    let ended = place.types(&format!("bash -e {}", script.display())).expect(0);
    for shown in blocks("") {
        assert!(ended.stdout.contains(shown), "{shown}");
    }
    says(&ended, &["· healthy", "quorum 2, can lose 1", "--restore @3 --prefix /app/"]);
    assert!(ended.stdout.ends_with(&format!("namespace \"{}\" deleted\n", place.namespace)));
}
