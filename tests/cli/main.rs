//! Tests that run the binary to check its exit codes, stdout and stderr, help, and the files it writes.
//!
//! Tests that need a cluster are in `tests/real`.

use std::{
    fs::{self, File},
    path::Path,
    process::{Command, Output, Stdio},
};

use etcdctl_stack::output::render;
use serde_json::Value;

mod advice;
mod backups;
mod creating;
mod credentials;
mod fleets;
mod limits;
#[path = "../bucket/port.rs"]
mod port;
mod saved;
mod untrusted;
#[path = "../schema/valid.rs"]
mod valid;

/// The binary in an empty environment, in a folder of its own.
fn tool(dir: &Path, arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
    command.args(arguments).current_dir(dir).env_clear().env("HOME", dir).stdin(Stdio::null());
    command
}

fn run(dir: &Path, arguments: &[&str]) -> Output {
    tool(dir, arguments).output().expect("the tool starts")
}

fn out(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

fn err(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

/// A folder with a good stack file and a broken one.
fn dir_with_stack_files() -> tempfile::TempDir {
    let dir = tempfile::tempdir().expect("a folder");
    let good = "[stack]\nname = \"orders\"\nnamespace = \"etcd-orders\"\n";
    fs::write(dir.path().join("good.toml"), good).expect("written");
    fs::write(dir.path().join("broken.toml"), good.replace("name =", "nam =") + "members = true\n")
        .expect("written");
    dir
}

#[test]
fn a_usage_error_exits_with_1_because_2_means_changes() {
    let dir = dir_with_stack_files();
    for arguments in [&["plan"][..], &["plan", "--no-such-flag"], &["no-such-command"], &[]] {
        let output = run(dir.path(), arguments);
        assert_eq!((output.status.code(), out(&output)), (Some(1), String::new()), "{arguments:?}");
    }
}

#[test]
fn schema_command_prints_each_published_schema_and_defaults_to_stack() {
    let dir = dir_with_stack_files();
    let schema = |arguments: &[&str]| out(&run(dir.path(), &[&["schema"], arguments].concat()));
    let published = [
        (&[][..], include_str!("../../stack.schema.json")),
        (&["--of", "stack"], include_str!("../../stack.schema.json")),
        (&["--of", "plan"], include_str!("../../plan.schema.json")),
        (&["--of", "events"], include_str!("../../events.schema.json")),
    ];
    for (arguments, text) in published {
        assert!(schema(arguments) == text, "{arguments:?}");
    }
}

#[test]
fn help_lists_every_exit_code_and_every_command_has_examples() {
    let dir = dir_with_stack_files();
    let help = out(&run(dir.path(), &["--help"]));
    for code in ["0", "1", "2", "3", "4", "5", "6", "130"] {
        let line = format!("  {code:<5}");
        assert!(help.lines().any(|help| help.starts_with(&line)), "{code} is missing:\n{help}");
    }
    const COMMANDS: [&str; 16] = [
        "plan",
        "show",
        "apply",
        "destroy",
        "release",
        "comment",
        "approved",
        "status",
        "record",
        "history",
        "unlock",
        "connect",
        "check",
        "init",
        "schema",
        "completions",
    ];
    for command in COMMANDS {
        let help = out(&run(dir.path(), &[command, "--help"]));
        assert!(help.contains(&format!("\nExamples:\n  etcdctl-stack {command} ")), "{command}:\n{help}");
        let examples = help.lines().skip_while(|line| *line != "Examples:");
        for line in examples.filter(|line| line.len() > 80).map(str::trim) {
            assert!(
                line.contains("etcdctl-stack ") && !line.contains("  "),
                "only a bare command may be wider: {line}"
            );
        }
    }
    assert!(out(&run(dir.path(), &["--version"])).starts_with("etcdctl-stack "));
}

#[test]
fn deleting_or_releasing_a_stack_cannot_be_combined_with_other_operations() {
    let dir = dir_with_stack_files();
    for arguments in [
        &["plan", "good.toml", "--destroy", "--release"][..],
        &["plan", "good.toml", "--destroy", "--restart"],
        &["plan", "good.toml", "--delete", "Secret/a"],
        &["destroy", "good.toml", "--delete", "Widget/a"],
        &["destroy", "good.toml", "--allow-downtime"],
    ] {
        assert_eq!(run(dir.path(), arguments).status.code(), Some(1), "{arguments:?}");
    }
    let several = run(dir.path(), &["plan", "good.toml", "bad.toml", "--destroy"]);
    assert!(err(&several).contains("--destroy is for a single stack"), "{}", err(&several));
}

#[test]
fn forget_is_refused_with_a_pointer_to_release() {
    let output = run(dir_with_stack_files().path(), &["forget", "good.toml"]);
    assert!(!output.status.success());
    assert!(err(&output).contains("use `etcdctl-stack release FILE`"), "{}", err(&output));
}

#[test]
fn help_explains_the_one_time_operations() {
    let dir = dir_with_stack_files();
    let help = out(&run(dir.path(), &["apply", "--help"]));
    for example in
        ["--replace orders-1", "--restart", "--allow-data-loss data-orders-4,data-orders-3", "--snapshot-dir"]
    {
        assert!(help.contains(example), "{example}:\n{help}");
    }
    for flag in
        ["replace", "restart", "remove", "take", "skip-snapshot", "abandon", "allow-downtime", "allow-delete"]
    {
        let shells = out(&run(dir.path(), &["completions", "bash"]));
        let plan = out(&run(dir.path(), &["plan", "--help"]));
        let flag = format!("--{flag}");
        assert!(help.contains(&flag) && plan.contains(&flag) && shells.contains(&flag), "{flag}");
    }
}

#[test]
fn flags_are_checked_before_connecting_to_a_cluster() {
    let dir = dir_with_stack_files();
    let other = "[stack]\nname = \"others\"\nnamespace = \"etcd-others\"\n";
    fs::write(dir.path().join("other.toml"), other).expect("written");
    let table = [
        (
            &["plan", "good.toml", "--remove", "orders-1"][..],
            "use the hexadecimal ID that `etcdctl member list` prints",
        ),
        (&["plan", "good.toml", "--take", "spec.replicas"], "write it as `KIND/NAME:FIELD@MANAGER`"),
        (
            &["plan", "good.toml", "--take", "Ingress/orders:spec.replicas@helm"],
            "stacks have no objects of kind `Ingress`",
        ),
        (&["plan", "good.toml", "--replace"], "a value is required"),
        (&["plan", ".", "--replace", "orders-1"], "--replace is for a single stack"),
        (&["plan", "good.toml", "other.toml", "--remove", "b31c"], "--remove is for a single stack"),
        (
            &["plan", ".", "--take", "StatefulSet/orders:spec.replicas@kubectl"],
            "--take is for a single stack",
        ),
        (&["plan", ".", "--allow-data-loss", "data-orders-4"], "--allow-data-loss PVC is for a single stack"),
    ];
    for (arguments, says) in table {
        let output = run(dir.path(), &[arguments, &["--kubeconfig", "no-such-file"]].concat());
        assert_eq!((output.status.code(), out(&output)), (Some(1), String::new()), "{arguments:?}");
        let said = one_line(&err(&output));
        assert!(said.contains(says) && !said.contains("no-such-file"), "{arguments:?}: {said}");
    }
    // What makes sense for every stack can be requested for many.
    let many = ["plan", ".", "--restart", "--allow-data-loss", "all", "--kubeconfig", "no-such-file"];
    let output = run(dir.path(), &many);
    assert!(err(&output).contains("no-such-file"), "{}", err(&output));
}

#[test]
fn stack_name_after_a_double_dash_is_not_ignored() {
    let dir = dir_with_stack_files();
    for command in ["history", "unlock", "backup"] {
        let said = err(&run(dir.path(), &[command, "-n", "shop", "--", "Bad_Name"]));
        assert!(said.contains("`Bad_Name` is not the name of a stack"), "{command}: {said}");
    }
    // With `connect`, the arguments after `--` belong to the other program.
    let connect = ["connect", "-n", "shop", "--kubeconfig", "no-such-file", "--", "cat", "stack.toml"];
    let said = err(&run(dir.path(), &connect));
    assert!(said.contains("no-such-file"), "{said}");
}

#[test]
fn history_and_unlock_need_a_single_valid_stack_file() {
    let dir = dir_with_stack_files();
    for command in ["history", "unlock"] {
        let said = |arguments: &[&str]| {
            let output = run(dir.path(), &[&[command], arguments].concat());
            assert_eq!((output.status.code(), out(&output)), (Some(1), String::new()), "{arguments:?}");
            one_line(&err(&output))
        };
        assert!(said(&[]).contains(if command == "history" { "cannot read `stack.toml`" } else { "<FILE>" }));
        assert!(said(&["nope.toml"]).contains("cannot read `nope.toml`: it does not exist"));
        assert!(said(&["broken.toml"]).contains("broken.toml"));
        assert!(said(&["good.toml", "--kubeconfig", "no-such-file"]).contains("no-such-file"));
    }
}

#[test]
fn credential_plugin_runs_once_for_several_stacks() {
    let dir = dir_with_stack_files();
    let credential = r#"{"kind":"ExecCredential","status":{"token":"t"}}"#;
    let plugin = serde_json::json!({
        "apiVersion": "client.authentication.k8s.io/v1", "interactiveMode": "Never",
        "command": "/bin/sh", "args": ["-c", format!("echo ran >> runs; echo '{credential}'")],
    });
    let kubeconfig = serde_json::json!({
        "current-context": "a",
        "contexts": [{ "name": "a", "context": { "cluster": "a", "user": "a" } }],
        "clusters": [{ "name": "a", "cluster": { "server": "https://127.0.0.1:1", "insecure-skip-tls-verify": true } }],
        "users": [{ "name": "a", "user": { "exec": plugin } }],
    });
    fs::write(dir.path().join("kubeconfig"), kubeconfig.to_string()).expect("written");
    fs::write(dir.path().join("other.toml"), "[stack]\nname = \"b\"\nnamespace = \"b\"\n").expect("written");
    let output = run(dir.path(), &["plan", "good.toml", "other.toml", "--kubeconfig", "kubeconfig"]);
    assert_eq!(
        one_line(&err(&output)).matches("2 stacks: cannot reach the API server").count(),
        1,
        "{}",
        err(&output)
    );
    assert_eq!(fs::read_to_string(dir.path().join("runs")).expect("it ran"), "ran\n");
}

#[test]
fn help_for_a_connection_error_names_the_context_and_kubeconfig() {
    let dir = dir_with_stack_files();
    let kubeconfig = r#"{ "contexts": [{ "name": "us", "context": { "cluster": "a", "user": "a" } }] }"#;
    fs::write(dir.path().join("kubeconfig"), kubeconfig).expect("written");
    for name in ["a", "b"] {
        let stack = format!("[stack]\nname = \"{name}\"\nnamespace = \"{name}\"\ncontext = \"eu\"\n");
        fs::write(dir.path().join(format!("{name}.toml")), stack).expect("written");
    }
    for arguments in [
        &["plan", "a.toml"][..],
        &["plan", "a.toml", "b.toml"],
        &["plan", "a.toml", "--drift"],
        &["status", "-A", "--context", "eu"],
    ] {
        let said = one_line(&err(&run(dir.path(), &[arguments, &["--kubeconfig", "kubeconfig"]].concat())));
        let list = "`kubectl --context eu --kubeconfig kubeconfig config get-contexts`";
        assert!(said.contains(list), "{arguments:?}: {said}");
    }
}

#[test]
fn an_invalid_tls_server_name_is_an_error() {
    let dir = dir_with_stack_files();
    let cluster = serde_json::json!({
        "server": "https://127.0.0.1:1", "insecure-skip-tls-verify": true, "tls-server-name": "not a name",
    });
    let kubeconfig = serde_json::json!({
        "current-context": "a",
        "contexts": [{ "name": "a", "context": { "cluster": "a", "user": "a" } }],
        "clusters": [{ "name": "a", "cluster": cluster }],
        "users": [{ "name": "a", "user": { "token": "t" } }],
    });
    fs::write(dir.path().join("kubeconfig"), kubeconfig.to_string()).expect("written");
    let said = one_line(&err(&run(dir.path(), &["plan", "good.toml", "--kubeconfig", "kubeconfig"])));
    assert!(said.contains("context `a` cannot be used") && said.contains("server name"), "{said}");
}

fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn an_unreadable_file_is_reported_with_the_reason() {
    let dir = dir_with_stack_files();
    fs::write(dir.path().join("latin.toml"), b"# a\n# caf\xe9\n").expect("written");
    let said = |arguments: &[&str]| one_line(&err(&run(dir.path(), arguments)));
    let latin = said(&["check", "latin.toml"]);
    assert!(
        latin.contains("line 2 is not valid UTF-8 in column 6 help: save the stack file as UTF-8"),
        "{latin}"
    );
    let history = said(&["history", "."]);
    assert!(history.contains("cannot read `.`: it is a folder help: name one stack file"), "{history}");
}

#[test]
fn check_reports_every_error_with_its_location() {
    let dir = dir_with_stack_files();
    let output = run(dir.path(), &["check", "."]);
    assert_eq!(output.status.code(), Some(1));
    let text = out(&output);
    for part in ["broken.toml:2:1", "./good.toml: ok"] {
        assert!(text.contains(part), "{part}:\n{text}");
    }
    let output = run(dir.path(), &["check", "broken.toml", "--json"]);
    let findings: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    assert!(findings.as_array().expect("a list").len() >= 2, "{findings:#}");
    assert_eq!(output.status.code(), Some(1));
}

#[test]
fn colour_follows_flags_and_environment() {
    let dir = dir_with_stack_files();
    let colored = |name: &str, value: &str, flags: &[&str]| {
        let arguments = [&["check", "broken.toml"], flags].concat();
        let output = tool(dir.path(), &arguments).env(name, value).output().expect("the tool starts");
        out(&output).contains('\u{1b}')
    };
    assert!(!colored("TERM", "xterm", &[]), "a pipe has no colour");
    assert!(colored("FORCE_COLOR", "1", &[]));
    assert!(colored("CLICOLOR_FORCE", "1", &[]) && !colored("CLICOLOR_FORCE", "0", &[]));
    assert!(colored("GITHUB_ACTIONS", "true", &[]) && colored("GITLAB_CI", "true", &[]));
    assert!(colored("NO_COLOR", "1", &["--color", "always"]));
    assert!(!colored("FORCE_COLOR", "1", &["--no-color"]));
    assert!(!colored("FORCE_COLOR", "1", &["--json"]), "never in JSON");
    let two = |first: (&str, &str), second: (&str, &str)| {
        let mut command = tool(dir.path(), &["check", "broken.toml"]);
        let output = command.env(first.0, first.1).env(second.0, second.1).output().expect("the tool starts");
        out(&output).contains('\u{1b}')
    };
    assert!(!two(("NO_COLOR", "1"), ("FORCE_COLOR", "1")));
    assert!(two(("TERM", "dumb"), ("FORCE_COLOR", "1")));
    assert!(!two(("TERM", "dumb"), ("GITHUB_ACTIONS", "true")));
}

#[test]
fn apply_without_a_terminal_requires_auto_approve_or_a_long_plan_digest() {
    let dir = dir_with_stack_files();
    let nowhere = ["--kubeconfig", "no-such-file"];
    let output = run(dir.path(), &[&["apply", "good.toml"], &nowhere[..]].concat());
    assert_eq!(output.status.code(), Some(1));
    assert!(err(&output).contains("--auto-approve") && err(&output).contains("--expect"), "{}", err(&output));
    assert!(!err(&output).contains("no-such-file"), "it was refused before the cluster was looked for");
    let output = run(dir.path(), &[&["apply", "good.toml", "--expect", "7f3a-91c2"], &nowhere[..]].concat());
    assert_eq!(output.status.code(), Some(1));
    assert!(err(&output).contains("32 digits"), "{}", err(&output));
}

#[test]
fn apply_json_reports_a_missing_kubeconfig_as_a_diagnostic_event() {
    let dir = dir_with_stack_files();
    let arguments = ["apply", "good.toml", "--auto-approve", "--json", "--kubeconfig", "no-such-file"];
    let output = run(dir.path(), &arguments);
    assert_eq!(output.status.code(), Some(1));
    let lines: Vec<Value> =
        out(&output).lines().map(|line| serde_json::from_str(line).expect("JSON")).collect();
    let schema = valid::strict(render::events_schema());
    lines.iter().for_each(|line| valid::conforms(&schema, line));
    let [version, diagnostic] = lines.as_slice() else { panic!("{lines:#?}") };
    assert_eq!((&version["type"], &diagnostic["type"]), (&"version".into(), &"diagnostic".into()));
    assert!(diagnostic["@message"].as_str().is_some_and(|text| text.contains("no-such-file")));
    assert!(err(&output).contains("no-such-file"), "people read it, too");
}

#[test]
fn plan_json_has_an_entry_for_each_stack_file_that_fails() {
    let dir = dir_with_stack_files();
    let arguments = ["plan", ".", "--json", "--kubeconfig", "no-such-file"];
    let output = run(dir.path(), &arguments);
    assert_eq!(output.status.code(), Some(1));
    let plans: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    plans.as_array().into_iter().flatten().for_each(valid::plan);
    let files: Vec<(&Value, &Value)> = plans
        .as_array()
        .expect("a list")
        .iter()
        .map(|plan| (&plan["stack"]["file"], &plan["errored"]))
        .collect();
    assert_eq!(files, [(&"./broken.toml".into(), &true.into()), (&"./good.toml".into(), &true.into())]);
    let text = out(&run(dir.path(), &["plan", ".", "--kubeconfig", "no-such-file"]));
    assert!(text.ends_with("2 stacks: 2 with errors\n"), "{text}");
}

/// The codes of the findings in a plan's JSON, or in check's.
fn codes(findings: &Value) -> Vec<&str> {
    findings.as_array().expect("a list").iter().filter_map(|finding| finding["code"].as_str()).collect()
}

#[test]
fn json_output_has_diagnostics_for_invalid_and_missing_stack_files() {
    let dir = dir_with_stack_files();
    let json = |arguments: &[&str]| -> Value {
        let output = run(dir.path(), arguments);
        assert_eq!(output.status.code(), Some(1), "{arguments:?}");
        serde_json::from_slice(&output.stdout).expect("JSON")
    };
    let missing = json(&["check", "nope.toml", "good.toml", "--json"]);
    assert_eq!(codes(&missing), ["stack::unreadable"]);
    assert_eq!((&missing[0]["file"], &missing[0]["severity"]), (&"nope.toml".into(), &"error".into()));

    let nowhere = ["--json", "--kubeconfig", "no-such-file"];
    let single = json(&[&["plan", "broken.toml"], &nowhere[..]].concat());
    valid::plan(&single);
    let found = ["stack::unknown_key", "stack::unknown_key"];
    assert_eq!((&single["errored"], codes(&single["diagnostics"])), (&true.into(), found.to_vec()));
    let many = json(&[&["plan", "broken.toml", "nope.toml", "good.toml"], &nowhere[..]].concat());
    many.as_array().into_iter().flatten().for_each(valid::plan);
    let all: Vec<Vec<&str>> =
        many.as_array().expect("a list").iter().map(|plan| codes(&plan["diagnostics"])).collect();
    assert_eq!(all, [&found[..], &["plan::no_plan"], &["stack::unreadable"]]);
    let single = json(&[&["plan", "good.toml"], &nowhere[..]].concat());
    assert_eq!(codes(&single["diagnostics"]), ["plan::no_plan"]);
}

#[test]
fn plan_rejects_two_files_for_one_stack_and_deduplicates_a_repeated_path() {
    let dir = dir_with_stack_files();
    let stacks = dir.path().join("stacks");
    fs::create_dir(&stacks).expect("a folder");
    fs::copy(dir.path().join("good.toml"), stacks.join("a.toml")).expect("copied");
    let nowhere = ["--kubeconfig", "no-such-file"];
    let output = run(dir.path(), &[&["plan", "good.toml", "stacks"], &nowhere[..]].concat());
    assert_eq!((output.status.code(), out(&output)), (Some(1), String::new()));
    let says = "`good.toml` and `stacks/a.toml` both describe stack `orders` in namespace `etcd-orders`";
    assert!(err(&output).contains(says), "{}", err(&output));
    assert!(!err(&output).contains("no-such-file"), "nothing was asked: {}", err(&output));

    let output = run(dir.path(), &[&["plan", "stacks", "./stacks/a.toml"], &nowhere[..]].concat());
    assert!(out(&output).ends_with("1 stack: 1 with errors\n"), "{}", out(&output));
}

#[test]
fn a_plan_is_printed_in_the_requested_format() {
    let dir = dir_with_stack_files();
    let printed = |arguments: &[&str]| {
        let arguments = [&["plan"], arguments, &["--kubeconfig", "no-such-file"]].concat();
        let output = run(dir.path(), &arguments);
        assert_eq!(output.status.code(), Some(1), "{arguments:?}");
        (out(&output), err(&output))
    };
    assert_eq!(printed(&["broken.toml", "--json"]).0, printed(&["broken.toml", "--format", "json"]).0);
    let (markdown, _) = printed(&["broken.toml", "--format", "markdown"]);
    assert!(markdown.starts_with("### ⛔ `broken.toml` — no plan\n"), "{markdown}");
    assert!(markdown.contains("`broken.toml:2:1`"), "{markdown}");
    let (markdown, _) = printed(&["broken.toml", "good.toml", "--format", "markdown"]);
    assert!(markdown.starts_with("### ⛔ 2 stacks: 2 with errors\n"), "{markdown}");
    let (page, _) = printed(&["broken.toml", "good.toml", "--format", "html"]);
    assert!(page.starts_with("<!DOCTYPE html>") && page.contains("2 plans"), "{page}");
    for (arguments, why) in [
        (&["good.toml", "--json", "--format", "markdown"][..], "--format"),
        (&["good.toml", "--drift", "--format", "markdown"], "leave out `--format`"),
    ] {
        let (stdout, error) = printed(arguments);
        assert!(stdout.is_empty() && error.contains(why), "{error}");
    }
}

#[test]
fn a_closed_pipe_is_not_an_error_but_a_full_disk_is() {
    let dir = dir_with_stack_files();
    for arguments in [&["schema"][..], &["--help"], &["completions", "bash"]] {
        let mut child = tool(dir.path(), arguments)
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the tool starts");
        drop(child.stdout.take());
        let output = child.wait_with_output().expect("it ends");
        assert_eq!((output.status.code(), err(&output)), (Some(0), String::new()), "{arguments:?}");
    }
    let full = File::options().write(true).open("/dev/full").expect("a full disk");
    let output = tool(dir.path(), &["schema"]).stdout(full).output().expect("the tool starts");
    assert_eq!(output.status.code(), Some(1));
    assert!(err(&output).contains("cannot write to standard output"), "{}", err(&output));
}

#[cfg(target_os = "linux")]
#[test]
fn connect_exits_with_127_when_the_command_is_not_on_path() {
    let dir = dir_with_stack_files();
    let parent = std::process::id().to_string();
    let ended = run(dir.path(), &["attached", "--to", &parent, "--", "no-such-command"]);
    assert_eq!(
        (ended.status.code(), err(&ended).as_str()),
        (Some(127), "error: cannot run `no-such-command`: it is not on PATH\n")
    );
}
