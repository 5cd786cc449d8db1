//! Tests the CLI's hints and aliases, mainly for flags and commands that users know from other tools.

use crate::{dir_with_stack_files, err, out, run};

#[test]
fn flags_of_other_tools_are_answered_with_advice() {
    let dir = dir_with_stack_files();
    let table = [
        (&["apply", "good.toml", "-o", "plan.bin"][..], "`apply PLAN` carries it out"),
        (&["plan", "good.toml", "-o", "json"], "use --json to print the plan, or --out ./json to save it"),
        (&["plan", "good.toml", "--force-conflicts"], "conflicts cannot be forced"),
        (&["apply", "good.toml", "--yes"], "--auto-approve"),
        (&["apply", "good.toml", "--record", "-"], "`etcdctl-stack record --out -`"),
        (&["apply", "-f", "good.toml"], "name the file without a flag"),
        (&["plan", "good.toml", "--force"], "Take ownership of a field with `--take`"),
        (&["apply", "good.toml", "--wait"], "`--step-timeout 10m` limits each wait"),
        (&["apply", "good.toml", "--no-backup"], "--skip-snapshot"),
        (&["status", "good.toml", "--replace", "good-1"], "only `plan` and `apply` accept it"),
        (&["release", "good.toml", "--skip-snapshot"], "only `plan`, `apply` and `destroy` accept it"),
        (&["unlock", "good.toml", "--force"], "`--force-unlock-of HOLDER`"),
        (&["unlock", "-force", "good.toml"], "`--force-unlock-of HOLDER`"),
        (&["destroy", "good.toml", "--dry-run"], "`etcdctl-stack plan FILE --destroy`"),
        (&["destroy", "good.toml", "--yes"], "tip: `--auto-approve`"),
        (&["backup", "good.toml", "-o", "a.db"], "`--snapshot-dir`"),
        (&["status", "good.toml", "-o", "json"], "use `--json`"),
        (&["init", "new.toml", "--values", "a.yaml"], "--from VALUES --chart CHART"),
        (&["down", "good.toml"], "use `etcdctl-stack destroy FILE`"),
        (&["apply", "good.toml", "--destroy"], "`etcdctl-stack destroy FILE`"),
        (&["restart", "good.toml"], "apply orders.toml --restart"),
        (&["undo"], "tip: `etcdctl-stack changes FILE`"),
        (&["pause"], "tip: `etcdctl-stack guard pause FILE`"),
        (&["suspend"], "tip: `etcdctl-stack guard pause FILE`"),
        (&["resume"], "tip: `etcdctl-stack guard resume FILE`"),
        (&["guard", "stop"], "`guard pause`"),
        (&["restore"], "Without `--prefix`, the cluster is stopped"),
        (&["list"], "`etcdctl-stack status -A`"),
        (&["version"], "`etcdctl-stack --version`"),
        (&["snapshot", "save"], "`etcdctl-stack backup FILE`"),
        (&["scale", "good.toml"], "change `members`"),
        (&["force-unlock", "good.toml"], "use `etcdctl-stack unlock FILE`"),
        (&["logs", "good.toml"], "`etcdctl-stack status FILE`"),
        (&["plan", "good.toml", "--lock-timeout", "5m"], "`etcdctl-stack apply FILE --lock-timeout 5m`"),
        (&["connect", "good.toml", "etcdctl", "get", "a"], "put `--` before the command"),
        (&["plan", "good.toml", "--target", "Service/orders"], "a plan always covers the whole stack"),
        (&["plan", "good.toml", "--only", "Service/orders"], "a plan always covers the whole stack"),
        (
            &["plan", "good.toml", "--auto-approve"],
            "only `apply`, `destroy`, `release` and `backups --delete` ask for approval",
        ),
        (&["apply", "good.toml", "--detailed-exitcode"], "only `plan` and `status` accept it"),
        (&["destroy", "good.toml", "--parallelism", "3"], "only `plan` and `apply` can work on several"),
        (&["plan", "good.toml", "--compact-warnings"], "already one line each"),
        (&["apply", "good.toml", "--server-side"], "every apply is server-side"),
        (&["apply", "good.toml", "--dry-run=server"], "use `plan`"),
        (&["apply", "good.toml", "-y"], "--auto-approve"),
        (&["plan", "good.toml", "--var", "a=b"], "there are no variables"),
        (&["plan", "good.toml", "--set", "a=b"], "there are no variables"),
        (&["apply", "good.toml", "--input=false"], "prompts are disabled automatically"),
        (&["plan", "good.toml", "--refresh=false"], "every plan reads the cluster"),
        (&["import", "good.toml"], "--adopt KIND/NAME"),
        (&["adopt", "good.toml"], "--adopt KIND/NAME"),
        (&["exec", "good.toml"], "etcdctl-stack connect"),
        (&["apply", "good.toml", "-auto-approve"], "flags start with two dashes: `--auto-approve`"),
        (&["plan", "good.toml", "-json"], "flags start with two dashes: `--json`"),
        (&["plan", "-refresh-only", "good.toml"], "flags start with two dashes: `--refresh-only`"),
        (&["plan", "good.toml", "-lock-timeout=5m"], "flags start with two dashes: `--lock-timeout`"),
        (&["plan", "good.toml", "-var", "a=b"], "there are no variables"),
        (&["plan", "good.toml", "-target=Service/orders"], "a plan always covers the whole stack"),
        (&["-chdir=stacks", "plan", "good.toml"], "pass the path to the stack file"),
    ];
    for (arguments, advice) in table {
        let output = run(dir.path(), arguments);
        assert_eq!(output.status.code(), Some(1), "{arguments:?}");
        assert!(err(&output).contains(advice), "{arguments:?}: {}", err(&output));
    }
}

#[test]
fn only_typos_get_a_suggestion_and_the_usage_line_is_unchanged() {
    for (arguments, suggested, usage) in [
        (&["apply", "--recovr"][..], Some("'--recover'"), "apply [OPTIONS] [FILE]..."),
        (&["apply", "--restart", "--recreate"], None, "apply [OPTIONS] [FILE]..."),
        (&["guard", "pause", "--long"], None, "guard pause [OPTIONS] [FILE]"),
        (&["aplpy"], Some("'apply'"), "[OPTIONS] <COMMAND>"),
        (&["initialize"], Some("'init'"), "[OPTIONS] <COMMAND>"),
        (&["desktop"], None, "[OPTIONS] <COMMAND>"),
    ] {
        let said = err(&run(dir_with_stack_files().path(), arguments));
        assert!(suggested.map_or(!said.contains("similar"), |word| said.contains(word)), "{said}");
        assert!(said.contains(&format!("Usage: etcdctl-stack {usage}")), "{said}");
    }
}

#[test]
fn help_groups_commands_and_lists_restore_flags_together() {
    let help = out(&run(dir_with_stack_files().path(), &["-h"]));
    let listed = help.lines().skip_while(|line| !line.starts_with("Usage:")).skip(1);
    let listed =
        listed.take_while(|line| *line != "Options:").filter_map(|line| line.trim().split("  ").next());
    assert_eq!(
        listed.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" "),
        "Start: init check Change: plan apply show destroy release unlock Look: status usage history probe connect Back up: \
         backup backups drill changes Automate: guard comment approved record image Other: schema man completions help"
    );
    let help = out(&run(dir_with_stack_files().path(), &["apply", "-h"]));
    let heading = |flag: &str| {
        help.split("\n\n").find(|part| part.contains(&format!("\n      --{flag}")))?.lines().next()
    };
    assert_eq!(["restore", "prefix", "recover", "stop-first"].map(heading), [Some("Restoring:"); 4]);
    assert_eq!(["verify", "abandon", "skip-snapshot"].map(heading), [Some("Planning:"); 3]);
    assert_eq!(heading("move-in"), Some("One-time operations:"));
}

#[test]
fn invalid_flag_value_does_not_trigger_advice_for_unknown_flags() {
    let said = err(&run(dir_with_stack_files().path(), &["plan", "good.toml", "--remove", "orders-1"]));
    assert!(said.contains("not a member ID") && !said.contains("tip:"), "{said}");
    for wrong in [&["--replace"][..], &["--rotate-ca", "both"], &["--recover", "--restore", "previous"]] {
        let said = err(&run(dir_with_stack_files().path(), &[&["apply", "good.toml"], wrong].concat()));
        assert!(said.contains(wrong[0]) && !said.contains("accept it"), "{said}");
    }
}

#[test]
fn flags_of_other_tools_that_mean_the_same_are_accepted() {
    let dir = dir_with_stack_files();
    let nowhere = ["--kubeconfig", "no-such-file"];
    let table = [
        &["plan", "good.toml", "--refresh-only"][..],
        &["diff", "good.toml"],
        &["plan", "good.toml", "--replace-lost-ca"],
        &["snapshots", "-n", "good"],
        &["plan", "good.toml", "--no-color", "--detailed-exitcode", "--parallelism", "3"],
        &["apply", "good.toml", "--auto-approve", "--lock-timeout", "1s"],
        &["unlock", "good.toml"],
    ];
    for arguments in table {
        // It got as far as looking for a cluster.
        let said = err(&run(dir.path(), &[arguments, &nowhere[..]].concat()));
        assert!(said.contains("no-such-file"), "{arguments:?}: {said}");
    }
}

#[test]
fn connect_does_not_parse_flags_after_a_double_dash() {
    let dir = dir_with_stack_files();
    let arguments = ["connect", "good.toml", "--kubeconfig", "no-such-file", "--", "tool", "-out=a", "-var"];
    assert!(err(&run(dir.path(), &arguments)).contains("no-such-file"));
}

#[test]
fn stack_file_warnings_are_shown_by_plan_and_apply_but_not_status_or_backup() {
    let dir = dir_with_stack_files();
    let single = "[stack]\nname = \"one\"\nnamespace = \"one\"\n[cluster]\nmembers = 1\n";
    std::fs::write(dir.path().join("one.toml"), single).unwrap();
    let warns = |words: &[&str]| {
        err(&run(dir.path(), &[words, &["--kubeconfig", "no-such-file"]].concat()))
            .contains("tolerates no failures")
    };
    assert!(["plan", "apply"].iter().all(|command| warns(&[command, "one.toml"])));
    assert!(!["status", "connect", "history", "backup"].iter().any(|command| warns(&[command, "one.toml"])));
    assert!(!warns(&["status", "one.toml", "good.toml"]));
}

#[test]
fn markdown_plan_reports_a_missing_snapshot_file() {
    let planned = run(
        dir_with_stack_files().path(),
        &["plan", "good.toml", "--restore", "gone.db", "--format", "markdown"],
    );
    assert_eq!(planned.status.code(), Some(1));
    assert!([out(&planned), err(&planned)].iter().all(|said| said.contains("gone.db")), "{planned:?}");
}
