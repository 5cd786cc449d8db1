//! Tests commands on folders of stack files: shared files, subfolders, kubeconfig contexts, waves and
//! `--changed-since`.

use std::{fs, net::Ipv4Addr, path::Path, process::Command};

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{err, out, tool};

/// A Git repository with `stacks/_all.toml`, and the stack `orders` in `stacks/eu` and `stacks/us`.
struct Fleet(TempDir);

impl Fleet {
    fn new() -> Self {
        let fleet = Fleet(tempfile::tempdir().expect("a folder"));
        fleet.write("stacks/_all.toml", "[stack]\nnamespace = \"etcd-orders\"\n");
        for context in ["eu", "us"] {
            fleet.write(
                &format!("stacks/{context}/_here.toml"),
                &format!("[stack]\ncontext = \"{context}\"\n"),
            );
            fleet.stack(&format!("{context}/orders"), "");
        }
        let closed = crate::port::reserved(Ipv4Addr::LOCALHOST);
        let context = |name: &str| json!({ "name": name, "context": { "cluster": "none" } });
        let clusters = json!([{ "name": "none", "cluster": { "server": format!("http://{closed}") } }]);
        let kubeconfig = json!({ "current-context": "eu", "contexts": [context("eu"), context("us")], "clusters": clusters });
        fleet.write(".kube/config", &kubeconfig.to_string());
        fleet.git(&["init", "--initial-branch=main"]);
        fleet
    }

    fn path(&self) -> &Path {
        self.0.path()
    }

    fn write(&self, file: &str, text: &str) {
        let file = self.path().join(file);
        fs::create_dir_all(file.parent().expect("a folder"))
            .and_then(|()| fs::write(file, text))
            .expect("written");
    }

    fn stack(&self, path: &str, rest: &str) {
        let name = path.rsplit('/').next().unwrap_or_default();
        let text =
            format!("extends = [\"../_all.toml\", \"_here.toml\"]\n[stack]\nname = \"{name}\"\n{rest}");
        self.write(&format!("stacks/{path}.toml"), &text);
    }

    /// Writes a valid saved plan to this file.
    fn saved_plan(&self, file: &str) {
        self.write(file, include_str!("../fixtures/saved/1.4.json"));
    }

    fn git(&self, arguments: &[&str]) {
        let mut git = Command::new("git");
        git.args(["-c", "user.name=test", "-c", "user.email=test@example.com"]).args(arguments);
        let ended = git.current_dir(self.path()).env("HOME", self.path()).output().expect("git is there");
        assert!(ended.status.success(), "{}", err(&ended));
    }

    fn commit(&self) {
        self.git(&["add", "--all"]);
        self.git(&["commit", "--message", "stacks"]);
    }

    fn command(&self, line: &str) -> Command {
        let mut command = tool(self.path(), &line.split(' ').collect::<Vec<_>>());
        command.env("PATH", std::env::var_os("PATH").unwrap_or_default()).env("COLUMNS", "400");
        command
    }

    /// The exit code, and both streams.
    fn run(&self, line: &str) -> (i32, String) {
        let ended = self.command(line).output().expect("the tool starts");
        (ended.status.code().unwrap_or(-1), out(&ended) + &err(&ended))
    }

    #[track_caller]
    fn says(&self, line: &str, code: i32, words: &str) -> String {
        let (is, said) = self.run(line);
        assert!(is == code && said.contains(words), "{line}: {is}\n{said}");
        said
    }

    /// The files that have a plan, or a reason for none.
    fn planned(&self, flags: &str) -> Vec<String> {
        let ended = self
            .command(&format!("plan stacks -R --json --against nowhere {flags}"))
            .output()
            .expect("it starts");
        let all: Vec<Value> = serde_json::from_str(&out(&ended)).expect("an array");
        all.iter().filter_map(|plan| Some(plan["stack"]["file"].as_str()?.replace("stacks/", ""))).collect()
    }
}

#[test]
fn subdirectories_are_searched_only_on_request_and_shared_files_are_not_stacks() {
    let fleet = Fleet::new();
    fleet.write("stacks/.old/broken.toml", "?");
    std::os::unix::fs::symlink(".", fleet.path().join("stacks/circle")).expect("a link");
    fleet.says("check stacks", 1, "add --recursive");
    assert_eq!(
        fleet.run("check stacks -R"),
        (0, "stacks/eu/orders.toml: ok\nstacks/us/orders.toml: ok\n".into())
    );
    assert_eq!(
        fleet.run("check stacks/eu/_here.toml stacks/eu/orders.toml"),
        (0, "stacks/eu/orders.toml: ok\n".into())
    );
    fleet.says("plan stacks/_all.toml", 1, "is not a stack file");
    fleet.write("stacks/_named.toml", "[stack]\nname = \"a\"\nnamespace = \"a\"\n");
    fleet.says("check stacks", 0, "stacks/_named.toml: ok");
    fleet.says("check stacks/us --print", 0, "namespace = \"etcd-orders\"  # stacks/_all.toml:2");
}

#[test]
fn a_mistake_in_a_shared_file_is_shown_once() {
    let fleet = Fleet::new();
    fleet.write("stacks/_all.toml", "[stack]\nnamespace = \"etcd\"\n[storage]\nsize = \"lots\"\n");
    for line in ["check stacks -R", "plan stacks -R", "status stacks -R", "apply stacks -R --auto-approve"] {
        let said = fleet.says(line, 1, "stacks/us/orders.toml: 1 error (see stacks/_all.toml)");
        assert_eq!(said.matches("stacks/_all.toml:4:8").count(), 1, "{said}");
    }
}

#[test]
fn extends_rejects_symlinks_and_paths_outside_the_repository() {
    let (fleet, outside) = (Fleet::new(), tempfile::tempdir().expect("a folder"));
    fs::write(outside.path().join("_x.toml"), "TOPSECRET").expect("written");
    let link = |to: &Path, at: &str| std::os::unix::fs::symlink(to, fleet.path().join(at)).expect("a link");
    link(outside.path(), "stacks/out");
    link(&outside.path().join("_x.toml"), "stacks/_x.toml");
    let beside = format!("../../{}/_x.toml", outside.path().file_name().unwrap_or_default().display());
    for (path, why) in [
        ("_none.toml", "`stacks/_none.toml` does not exist"),
        ("_x.toml", "symbolic link"),
        ("out/_x.toml", "symbolic link"),
        (&beside, "outside the repository"),
        ("../.kube/config", "must start with `_`"),
    ] {
        fleet.write("stacks/a.toml", &format!("extends = [\"{path}\"]\n"));
        assert!(!fleet.says("check stacks/a.toml", 1, why).contains("TOPSECRET"));
    }
}

#[test]
fn plans_and_recordings_keep_the_subdirectories_of_their_stacks() {
    let fleet = Fleet::new();
    let recording =
        fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/state/quickstart.json")).expect("shipped");
    let recorded: Value = serde_json::from_str(&recording).expect("JSON");
    let name = recorded["stack"].as_str().expect("a name");
    fleet.write("stacks/_all.toml", &format!("[stack]\nnamespace = {}\n", recorded["namespace"]));
    for context in ["eu", "us"] {
        fs::remove_file(fleet.path().join(format!("stacks/{context}/orders.toml"))).expect("it is there");
        fleet.stack(&format!("{context}/{name}"), "labels = { team = \"db\" }\n");
        fleet.write(&format!("state/{context}/{name}.json"), &recording);
    }
    fleet.says("plan stacks -R --against state --out plans", 0, "2 stacks: 2 to change");
    // A saved plan needs no other file.
    fs::remove_dir_all(fleet.path().join("stacks")).expect("it is there");
    fleet.says(&format!("show plans/us/{name}.json --json"), 0, &format!("stacks/us/{name}.toml"));
    fleet.says(
        "comment plans -R --combine --dry-run --on github --repository a/b --number 7",
        0,
        "**2 stacks**",
    );
}

#[test]
fn each_stack_uses_its_own_context_and_a_failing_context_is_reported_once() {
    let fleet = Fleet::new();
    fleet.stack("us/search", "");
    let said = fleet.says("plan stacks -R", 1, "error: 2 stacks in context `us`: ");
    assert_eq!(said.lines().filter(|line| line.starts_with("error: ")).count(), 2, "{said}");
    assert_eq!(fleet.planned("--context eu"), ["eu/orders.toml"]);
    fleet.says("status stacks -R --context eu", 1, "Skipped 2 stacks whose context is not `eu`.");
    fleet.says("plan stacks -R --context asia", 1, "none of these stacks is for context `asia`");
    fleet.says("plan stacks/us/orders.toml --context eu", 1, "is for context `us`, but you are using `eu`");
}

#[test]
fn stack_with_an_ambiguous_or_mismatched_context_is_rejected() {
    let fleet = Fleet::new();
    fleet.write("stacks/free.toml", "[stack]\nname = \"free\"\nnamespace = \"etcd\"\n");
    for line in
        ["plan stacks -R", "apply stacks -R --auto-approve", "apply stacks -R --auto-approve --context eu"]
    {
        fleet.says(line, 1, "for 2 contexts, but `stacks/free.toml` names no context");
    }
    // With one context among them, each is asked in the current one, and only a mismatch fails for that.
    assert!(!fleet.says("plan stacks stacks/eu", 1, "2 stacks: 2 with errors").contains("you are using"));
    fleet.says(
        "plan stacks stacks/us",
        1,
        "stacks/us/orders.toml: the stack file is for context `us`, but you are using `eu`",
    );
    fs::remove_dir_all(fleet.path().join(".kube")).expect("it is there");
    let ended = fleet
        .command("apply stacks/eu stacks/us --auto-approve")
        .env("KUBERNETES_SERVICE_HOST", "127.0.0.1")
        .output();
    assert!(err(&ended.expect("it starts")).contains("for 2 contexts, but this pod has no kubeconfig"));
}

#[test]
fn stacks_with_the_same_name_cannot_share_a_bucket_prefix() {
    let fleet = Fleet::new();
    fleet.write("stacks/_all.toml", "[stack]\nnamespace = \"etcd\"\n[backup]\nbucket = \"s3://backups/etcd\"\nendpoint = \"http://127.0.0.1:1\"\n");
    fleet.says("check stacks -R --json", 1, "stack::same_snapshots");
    fleet.says("plan stacks -R --against nowhere", 1, "its own prefix");
    fleet.stack("us/orders", "[backup]\nbucket = \"s3://backups/us\"\n");
    fleet.says("check stacks -R", 0, "ok");
}

#[test]
fn changed_since_flag_selects_stacks_whose_file_or_merged_settings_changed() {
    let fleet = Fleet::new();
    fleet.stack("us/search", "[cluster]\nmembers = 1\n");
    fleet.commit();
    fleet.git(&["switch", "--create", "branch"]);
    let changed = || fleet.planned("--changed-since main");
    assert_eq!(changed(), [""; 0]);
    fleet.says(
        "plan stacks -R --changed-since main --detailed-exitcode",
        0,
        "Skipped 3 stacks without changes since main.",
    );
    // A key that only moves changes no stack.
    fleet.write("stacks/_all.toml", "[cluster]\nmembers = 3\n");
    for context in ["eu", "us"] {
        fleet.write(
            &format!("stacks/{context}/_here.toml"),
            &format!("[stack]\ncontext = \"{context}\"\nnamespace = \"etcd-orders\"\n"),
        );
    }
    assert_eq!(changed(), [""; 0]);
    fleet.write("stacks/_all.toml", "[cluster]\nmembers = 5\n");
    fleet.commit();
    assert_eq!(changed(), ["eu/orders.toml", "us/orders.toml"]);
    fleet.git(&["reset", "--hard", "main"]);
    fleet.stack("us/orders", "# Only a comment.\n");
    fleet.stack("eu/untracked", "");
    assert_eq!(changed(), ["eu/untracked.toml", "us/orders.toml"]);
    // What main has gained since is not a change of the branch.
    fleet.git(&["switch", "main"]);
    fleet.commit();
    fleet.git(&["switch", "branch"]);
    assert_eq!(changed(), [""; 0]);
}

#[test]
fn changed_since_flag_notices_when_a_symlink_points_to_another_file() {
    let fleet = Fleet::new();
    let link = |to: &str| std::os::unix::fs::symlink(to, fleet.path().join("stacks/live")).expect("a link");
    link("eu");
    fleet.commit();
    fleet.write("plans/orders.json", "{}");
    let line = "plan stacks/live --against nowhere --changed-since main --out plans";
    fleet.says(line, 0, "Skipped 1 stack ");
    assert!(!fleet.path().join("plans/orders.json").exists());
    fs::remove_file(fleet.path().join("stacks/live")).expect("it is there");
    link("us");
    fleet.says(line, 1, "Skipped 0 stacks");
}

#[test]
fn changed_since_flag_reports_deleted_files_and_fails_without_git_history() {
    let fleet = Fleet::new();
    fleet.stack("us/search", "");
    fleet.commit();
    let line = "plan stacks -R --against nowhere --changed-since main";
    fleet.git(&["mv", "stacks/us/orders.toml", "stacks/us/renamed.toml"]);
    fleet.git(&["rm", "stacks/us/search.toml"]);
    let said =
        fleet.says(line, 1, "`stacks/us/search.toml` was deleted, but that does not delete stack `search`");
    assert_eq!(said.matches("was deleted").count(), 1, "{said}");
    fleet.git(&["rm", "stacks/eu/orders.toml"]);
    fleet.says("plan stacks/eu --changed-since main", 0, "`stacks/eu/orders.toml` was deleted");
    fleet.says("plan stacks -R --changed-since nothing", 1, "there is no such commit or branch");
    fleet.git(&["clone", "--depth=1", &format!("file://{}", fleet.path().display()), "shallow"]);
    fleet.says("plan shallow/stacks -R --changed-since main", 1, "this is a shallow clone");
    fs::remove_dir_all(fleet.path().join(".git")).expect("it is there");
    fleet.says(line, 1, "stack files in a Git repository");
}

#[test]
fn missing_stack_directory_is_reported_as_a_single_error() {
    let fleet = Fleet::new();
    fleet.commit();
    for line in [
        "plan none/ --out plans/",
        "plan none/ --out plans/ --changed-since main",
        "plan none/ --drift",
        "apply none/",
        "apply none/ --approved",
        "check none/",
        "status none/",
        "comment none/",
    ] {
        let said = fleet.says(line, 1, "error: folder `none/` does not exist");
        assert_eq!(said.matches("error").count(), 1, "{line}: {said}");
    }
}

#[test]
fn changed_since_flag_reports_a_deleted_file_whose_directory_is_also_gone() {
    let fleet = Fleet::new();
    fleet.write("few/orders.toml", "[stack]\nname = \"orders\"\nnamespace = \"shop\"\n");
    fleet.commit();
    fleet.git(&["rm", "few/orders.toml"]);
    fleet.says("plan few/ --changed-since main", 0, "`few/orders.toml` was deleted");
}

#[test]
fn missing_recordings_directory_is_not_treated_as_a_recording_file() {
    let advice = "`etcdctl-stack record stacks/eu/orders.toml`";
    let said = Fleet::new().says("plan stacks/eu --against state/", 1, advice);
    assert!(said.contains("there is no recording `state/orders.json`"), "{said}");
}

#[test]
fn invalid_canary_stack_file_holds_back_the_other_stacks() {
    let fleet = Fleet::new();
    fleet.stack("eu/orders", "wave = 1\nmistake = true\n");
    fleet.saved_plan("other.json");
    let line = "apply stacks/eu other.json --auto-approve";
    fleet.says(line, 1, "Held back 1 stack, because `orders` could not be planned.");
    assert!(!fleet.run(&format!("{line} --keep-going")).1.contains("Held back"));
}

#[test]
fn invalid_file_holds_back_other_stacks_only_if_it_may_set_a_wave() {
    let fleet = Fleet::new();
    fleet.says("plan stacks -R --out plans", 1, "2 with errors");
    let (_, said) = fleet.run("apply plans -R");
    assert_eq!(said.matches("contains no plan").count(), 2, "{said}");
    fleet.saved_plan("other.json");
    for (rest, holds) in
        [("annotations = { sync-wave = 1 }\n", false), ("wav = 1\n", true), ("[x\nwave = 1\n", true)]
    {
        fleet.stack("eu/orders", rest);
        assert_eq!(
            fleet.run("apply stacks/eu other.json --auto-approve").1.contains("Held back"),
            holds,
            "{rest}"
        );
    }
}

#[test]
fn empty_or_unreadable_file_holds_back_other_stacks_because_it_may_be_a_canary() {
    let fleet = Fleet::new();
    fleet.saved_plan("other.json");
    for (file, bytes) in [("a.toml", &b"\xff\xfe\xfd"[..]), ("a.toml", b""), ("a.json", b"{ \"format_ver")] {
        fs::write(fleet.path().join(file), bytes).expect("written");
        fleet.says(&format!("apply {file} other.json --auto-approve"), 1, "Held back 1 stack");
    }
    fleet.says("apply missing.toml other.json --auto-approve", 1, "Held back 1 stack");
}

#[test]
fn keep_going_flag_is_suggested_when_stacks_are_held_back() {
    let fleet = Fleet::new();
    fleet.stack("eu/orders", "wave = 1\n");
    fleet.saved_plan("other.json");
    let line = "apply stacks/eu other.json --auto-approve --soak 1m";
    fleet.says(line, 1, "an outage), pass --keep-going instead of --soak");
}

#[test]
fn extending_a_shared_file_without_keys_is_an_error() {
    let fleet = Fleet::new();
    for text in ["", "# context = \"us\"\n", "[stack]\n"] {
        fleet.write("stacks/us/_here.toml", text);
        let said = fleet.says("plan stacks -R", 1, "`stacks/us/_here.toml` sets no key");
        assert!(!said.contains("you are using"), "{said}");
    }
    fleet.write("stacks/us/_here.toml", "?");
    assert!(!fleet.says("check stacks -R", 1, "stack::syntax").contains("sets no key"));
}

#[test]
fn stack_without_a_context_is_reported_with_the_context_it_will_use() {
    let fleet = Fleet::new();
    fleet.write("stacks/eu/_here.toml", "[stack]\nnamespace = \"other\"\n");
    let words =
        "some stacks name a context (`us`), but `stacks/eu/orders.toml` names no context, and will use";
    for line in ["plan stacks -R", "status stacks -R", "apply stacks -R --auto-approve"] {
        fleet.says(line, 1, &format!("{words} the current context, `eu`"));
    }
    fleet.says("plan stacks -R", 1, "you are using `eu`. The context is not switched automatically");
    fleet.says("plan stacks -R --context us", 1, &format!("{words} `us` from --context"));
    fleet.says("check stacks -R --json", 0, "stack::no_context");
}

#[test]
fn check_and_plan_reject_two_files_that_describe_the_same_stack() {
    let fleet = Fleet::new();
    fs::copy(fleet.path().join("stacks/eu/orders.toml"), fleet.path().join("stacks/eu/copy.toml"))
        .expect("copied");
    for line in ["check stacks -R", "plan stacks -R"] {
        fleet.says(line, 1, "`stacks/eu/copy.toml` and `stacks/eu/orders.toml` both describe stack `orders`");
    }
    fleet.says("check stacks -R --json", 1, "stack::same_stack");
}

#[test]
fn status_includes_the_file_and_context_of_an_unreadable_stack() {
    let fleet = Fleet::new();
    fleet.write("stacks/bro\"ken.toml", "?");
    let printed = |line: &str| out(&fleet.command(line).output().expect("it starts"));
    let series = |line: &str| {
        Vec::from_iter(printed(line).lines().filter(|line| !line.starts_with('#')).map(str::to_owned))
    };
    let of = |context: &str| {
        format!(
            r#"etcdctl_stack_readable{{namespace="etcd-orders",stack="orders",file="stacks/{context}/orders.toml",context="{context}"}} 0"#
        )
    };
    let broken = r#"etcdctl_stack_readable{file="stacks/bro\"ken.toml"} 0"#.to_owned();
    assert_eq!(series("status stacks -R --format prometheus"), [broken, of("eu"), of("us")]);
    assert_eq!(series("status stacks/us/orders.toml --format prometheus"), [of("us")]);
    let all: Vec<Value> = serde_json::from_str(&printed("status stacks -R --json")).expect("an array");
    assert_eq!(Value::from_iter(all.iter().map(|one| one["context"].clone())), json!([null, "eu", "us"]));
    let page = printed("status stacks -R --format html");
    assert!(page.contains(">Context</th>") && page.contains("<td>us</td>"), "{page}");
}

/// Writes a production stack, and a recording of a cluster that lacks the stack and the Prometheus operator.
fn write_new_production_stack(fleet: &Fleet, name: &str, nodes: usize) {
    fleet.write("new/.keep", "");
    fleet.says(&format!("init --production new/{name}.toml"), 0, "Created");
    let node = |number| json!({ "name": format!("node-{number}"), "ready": true, "schedulable": true });
    let recording = json!({
        "format_version": "1.9", "stack": name, "namespace": format!("etcd-{name}"),
        "objects": {}, "secrets": {}, "pods": [], "claims": [],
        "nodes": Vec::from_iter((0..nodes).map(node)),
        "unknown_kinds": ["PodMonitor"],
    });
    fleet.write(&format!("state/{name}.json"), &recording.to_string());
}

#[test]
fn shared_warning_is_shown_once_with_its_stacks_and_stays_in_the_json_of_each() {
    const SHARED: &str = "Kubernetes does not know the kind PodMonitor";
    let fleet = Fleet::new();
    write_new_production_stack(&fleet, "billing", 1);
    write_new_production_stack(&fleet, "orders", 3);
    let text = fleet.says("plan new --against state", 0, "2 stacks: 2 to create");
    assert_eq!(text.matches(SHARED).count(), 1, "{text}");
    let shared = format!("Warnings for 2 stacks: new/billing.toml, new/orders.toml\n! {SHARED}");
    let in_order = ["! 1 of 1 node accepts pods", "namespace etcd-orders", &shared, "Summary\n"];
    let places = in_order.map(|part| text.find(part).unwrap_or_else(|| panic!("{part}\n{text}")));
    assert!(places.is_sorted(), "{text}");
    let json = fleet.says("plan new --against state --json", 0, SHARED);
    assert_eq!(json.matches(SHARED).count(), 2, "{json}");
    let alone = fleet.says("plan new/orders.toml --against state", 0, &format!("\n! {SHARED}"));
    assert!(!alone.contains("Warnings for"), "{alone}");
}
