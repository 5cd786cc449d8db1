//! Checks that the commands in the golden files can be pasted into a shell exactly as they are printed.

use std::{
    collections::BTreeMap,
    fs,
    path::PathBuf,
    process::{Command, Output},
};

use crate::commands::is_refused;

/// The directories with expected output, and the extension of those files.
const GOLDEN: [(&str, &str); 4] = [
    ("tests/fixtures/golden/plans", "txt"),
    ("tests/fixtures/golden/statuses", "txt"),
    ("tests/fixtures/stack_files", "txt"),
    ("tests/render/markdown", "md"),
];

const OURS: &str = "etcdctl-stack ";

const OTHERS: [&str; 3] = ["kubectl ", "helm ", "etcdctl "];

/// What can precede a command that has no backquotes.
const LABELS: [&str; 5] = ["Next:", "Apply it:", "Destroy it:", "Release it:", "run  "];

fn is_command(text: &str) -> bool {
    text.starts_with(OURS) || OTHERS.iter().any(|program| text.starts_with(program))
}

/// Returns the commands between backquotes, and those on a line of their own. A command that wrapping has split keeps
/// its line break.
fn commands_in(text: &str) -> Vec<&str> {
    let previous_lines = [""].into_iter().chain(text.lines());
    let bare = text.lines().zip(previous_lines).filter_map(|(line, previous)| {
        let line = line.trim_start_matches([' ', '>']);
        // A wrapped sentence can also start with "helm" or "kubectl".
        let stands_alone = line.starts_with(OURS) || line.contains(" -") || previous.ends_with(':');
        let labelled = LABELS.iter().find_map(|label| line.strip_prefix(label));
        labelled.or(stands_alone.then_some(line)).map(str::trim_start)
    });
    text.split('`').skip(1).chain(bare).filter(|text| is_command(text)).collect()
}

/// Returns each command that is printed, with a file that has it.
fn printed_commands() -> BTreeMap<String, PathBuf> {
    let mut commands = BTreeMap::new();
    for (directory, extension) in GOLDEN {
        let paths = fs::read_dir(directory).expect(directory).map(|entry| entry.expect("an entry").path());
        for path in paths.filter(|path| path.extension().is_some_and(|found| found == extension)) {
            let text = fs::read_to_string(&path).expect("a readable file");
            commands.extend(commands_in(&text).into_iter().map(|command| (command.to_owned(), path.clone())));
        }
    }
    commands
}

/// Runs bash in an empty directory, because a command may redirect its output.
fn bash(flags: &str, script: &str) -> Output {
    let dir = tempfile::tempdir().expect("a folder");
    Command::new("bash").args([flags, script]).current_dir(&dir).output().expect("bash starts")
}

/// Returns the arguments that bash passes to our program, or `None` if the line is not a single call of it.
fn arguments_of(command: &str) -> Option<Vec<String>> {
    // Without a PATH, a mistake in the quoting can start no program.
    let stub = r#"PATH=/dev/null; exec 3>&1; etcdctl-stack() { printf '%s\0' "$@" >&3; }"#;
    let output = bash("-ec", &format!("{stub}\n{command}"));
    let words = String::from_utf8_lossy(&output.stdout);
    output.status.success().then(|| words.split_terminator('\0').map(str::to_owned).collect())
}

fn parses(command: &str) -> bool {
    if command.contains('\n') {
        false
    } else if command.starts_with(OURS) {
        arguments_of(command).is_some_and(|arguments| !is_refused(&arguments))
    } else {
        bash("-nc", command).status.success()
    }
}

#[test]
fn every_command_in_the_golden_files_parses_as_printed() {
    let mut commands = printed_commands();
    for (start, at_least) in [(OURS, 50), ("kubectl ", 3), ("helm ", 1)] {
        let count = commands.keys().filter(|command| command.starts_with(start)).count();
        assert!(count >= at_least, "only {count} commands start with `{start}`");
    }
    commands.retain(|command, _| !parses(command));
    assert!(commands.is_empty(), "{commands:#?}");
}

#[test]
fn commands_are_found_in_backquotes_and_on_their_own_lines() {
    let text = "set by\n  helm once, so run `helm list` or `kubectl get\n  pods`\n\
                Next: etcdctl-stack apply a.toml\n      to resume\n    run      kubectl get nodes\n\
                only if it is gone:\n  kubectl drain a\n";
    assert_eq!(
        commands_in(text),
        [
            "helm list",
            "kubectl get\n  pods",
            "etcdctl-stack apply a.toml",
            "kubectl get nodes",
            "kubectl drain a"
        ]
    );
}

#[test]
fn wrong_quoting_and_unknown_flags_are_noticed() {
    assert!(parses("etcdctl-stack history 'my stack.toml' --print-file > stack.toml"));
    for command in [
        "etcdctl-stack history my stack.toml",
        "etcdctl-stack status a.toml --recover",
        "etcdctl-stack status it's.toml",
        "etcdctl-stack status a;b.toml",
        "kubectl get\n  pods",
        "kubectl delete pod <name>",
    ] {
        assert!(!parses(command), "{command}");
    }
}
