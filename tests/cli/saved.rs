//! Tests saving, showing and validating plan files without a cluster.

use std::{fs, os::unix::fs::PermissionsExt as _};

use serde_json::Value;

use crate::{dir_with_stack_files, err, out, run};

/// The saved plan that `tests/plans` reads, too.
const SAVED: &str = include_str!("../fixtures/saved/1.0.json");

#[test]
fn a_saved_plan_is_shown_without_a_cluster() {
    let dir = dir_with_stack_files();
    fs::write(dir.path().join("plan.json"), SAVED).expect("written");
    let shown = run(dir.path(), &["show", "plan.json"]);
    assert_eq!((shown.status.code(), err(&shown)), (Some(0), String::new()));
    let text = out(&shown);
    assert!(
        text.starts_with("Planned from orders.toml at 2027-01-15 08:00 UTC by etcdctl-stack 0.1.0.\n"),
        "{text}"
    );
    assert!(text.contains("voters 3 -> 5") && text.contains("etcdctl-stack apply plan.json"), "{text}");
    let json: Value =
        serde_json::from_slice(&run(dir.path(), &["show", "plan.json", "--json"]).stdout).expect("JSON");
    assert_eq!(
        (&json["summary"]["members"]["after"], &json["stack"]["file"]),
        (&5.into(), &"orders.toml".into())
    );
}

#[test]
fn invalid_or_misused_saved_plan_is_rejected_with_the_reason() {
    let dir = dir_with_stack_files();
    let write = |name: &str, text: &str| fs::write(dir.path().join(name), text).expect("written");
    write("cut.json", &SAVED[..SAVED.len() / 2]);
    write("edited.json", &SAVED.replace("etcd-orders", "etcd-others"));
    write("newer.json", "{ \"format_version\": \"2.0\" }");
    write("other.json", "{ \"a\": 1 }");
    write("plan.json", SAVED);
    let table = [
        (&["show", "cut.json"][..], "it is damaged: it ends early"),
        (&["apply", "edited.json"], "it is damaged: it has changed since it was saved"),
        (&["show", "newer.json"], "the plan was saved in format 2.0"),
        (&["apply", "other.json"], "it is not a saved plan: it has no `format_version`"),
        (&["show", "good.toml"], "it is not a saved plan: it is not JSON"),
        (
            &["show", "nowhere.json"],
            "it does not exist help: create one with `etcdctl-stack plan FILE --out PLAN`",
        ),
        (&["plan", "plan.json"], "is not a stack file: it is JSON"),
        (&["destroy", "plan.json"], "destroy takes a stack file"),
        (&["apply", "plan.json", "--restart"], "--restart cannot be added to a saved plan"),
    ];
    for (arguments, words) in table {
        let output = run(dir.path(), arguments);
        let text = err(&output).split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(output.status.code(), Some(1), "{arguments:?}: {text}");
        assert!(text.contains(words), "{arguments:?}: {text}");
    }
}

#[test]
fn two_plans_are_never_saved_to_the_same_file() {
    let dir = dir_with_stack_files();
    let good = fs::read_to_string(dir.path().join("good.toml")).expect("written");
    fs::create_dir(dir.path().join("more")).expect("a folder");
    fs::write(dir.path().join("more/good.toml"), good.replace("orders", "users")).expect("written");
    let output = run(dir.path(), &["plan", "good.toml", "more/good.toml", "--out", "plans"]);
    let text = err(&output);
    assert_eq!(output.status.code(), Some(1));
    assert!(
        text.contains("would both be saved as `good.json`") && !dir.path().join("plans").exists(),
        "{text}"
    );
}

#[test]
fn planning_failure_is_saved_in_a_file_only_its_owner_can_read() {
    let dir = dir_with_stack_files();
    let output = run(dir.path(), &["plan", "broken.toml", "--out", "plan.json"]);
    assert_eq!(output.status.code(), Some(1));
    let mode = fs::metadata(dir.path().join("plan.json")).expect("saved").permissions().mode();
    assert_eq!(mode & 0o777, 0o600);
    let shown = run(dir.path(), &["show", "plan.json"]);
    assert!(out(&shown).starts_with("broken.toml could not be planned at"), "{}", out(&shown));
    let applied = run(dir.path(), &["apply", "plan.json"]);
    assert!(err(&applied).contains("`broken.toml` could not be planned"), "{}", err(&applied));
    let nowhere = run(dir.path(), &["plan", "broken.toml", "--out", "no/such/folder/plan.json"]);
    assert!(
        err(&nowhere).contains("cannot save the plan to `no/such/folder/plan.json`"),
        "{}",
        err(&nowhere)
    );
}

#[test]
fn short_plan_digest_is_rejected_without_a_terminal_even_with_a_saved_plan() {
    let dir = dir_with_stack_files();
    fs::write(dir.path().join("plan.json"), SAVED).expect("written");
    for file in ["plan.json", "good.toml"] {
        let refused = run(dir.path(), &["apply", file, "--expect", "7f3a-91c2"]);
        assert_eq!(refused.status.code(), Some(1), "{file}");
        assert!(
            err(&refused).contains("too short: without a terminal, 32 digits are needed"),
            "{file}: {}",
            err(&refused)
        );
    }
}

/// `plan` drops the whole objects that no page needs, and `show` has them all.
#[test]
fn plan_and_show_print_the_same_markdown_and_json() {
    let dir = dir_with_stack_files();
    let stack = include_str!("../../stacks/quickstart.toml")
        .replace("[cluster]", "labels = { team = \"db\" }\n[cluster]");
    let rest = "[service]\ntype = \"NodePort\"\n[resources]\nrequests = { cpu = \"2\" }\n";
    fs::write(dir.path().join("a.toml"), stack + rest).expect("written");
    let recording = concat!(env!("CARGO_MANIFEST_DIR"), "/state/quickstart.json");
    let both = |format| {
        let plan = ["plan", "a.toml", "--against", recording, "--out", "a.json", "--format", format];
        [&plan[..], &["show", "a.json", "--format", format]].map(|line| out(&run(dir.path(), line)))
    };
    let [printed, shown] = both("markdown");
    assert!(printed.contains("NodePort"), "{printed}");
    assert_eq!(printed, shown);
    let [printed, shown] = both("json").map(|text| serde_json::from_str::<Value>(&text).expect("JSON"));
    assert!(printed == shown && printed["resource_changes"][0]["change"]["before"].is_object(), "{printed}");
    let whole = out(&run(dir.path(), &["plan", "a.toml", "--against", recording, "-vv"]));
    assert!(whole.contains("volumeClaimTemplates"), "{whole}");
}
