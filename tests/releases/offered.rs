//! Checks that the documented commands, flags, environment variables and GitHub Action inputs and outputs
//! still exist. The baseline is every release that has a list of them.

use std::{collections::BTreeSet, path::Path};

use serde_json::Value;

use crate::{in_later_releases, none, run, text};

/// Whether today's binary knows a line of `commands.txt`: `plan`, `plan --json`,
/// `plan --out VALUE`, `plan --format=json` or `plan $ESTACK_CONTEXT`. With `--help`, nothing runs.
fn is_known(line: &str) -> bool {
    let help = |words: &[&str]| run(Path::new("/"), &[words, &["--help"]].concat());
    match line.split(' ').collect::<Vec<_>>().as_slice() {
        [command, flag, "VALUE"] => {
            let tried = help(&[command, &format!("{flag}=1")]);
            tried.status.success() || tried.stderr.starts_with(b"error: invalid value")
        }
        [command, variable] if variable.starts_with('$') => {
            String::from_utf8_lossy(&help(&[command]).stdout).contains(&variable[1..])
        }
        words => help(words).status.success(),
    }
}

#[test]
fn command_line_interface_of_earlier_releases_is_still_accepted() {
    for unknown in ["plot", "plan --jason", "plan --json VALUE", "plan --format=xml", "plan $ESTACK_NONE"] {
        assert!(!is_known(unknown), "{unknown}");
    }
    let mut seen = BTreeSet::new();
    for file in in_later_releases("commands.txt") {
        let lines = text(&file);
        assert!(lines.contains("plan --json\n"), "{file:?}");
        none(
            &file,
            lines
                .lines()
                .filter(|line| seen.insert((*line).to_owned()) && !is_known(line))
                .map(str::to_owned),
        );
    }
}

#[test]
fn github_action_keeps_the_inputs_and_outputs_of_earlier_releases() {
    let action: Value = serde_saphyr::from_str(include_str!("../../action.yml")).expect("YAML");
    let is_there =
        |line: &&str| line.split_once(' ').is_some_and(|(part, name)| action[part][name].is_object());
    for file in in_later_releases("action.txt") {
        none(&file, text(&file).lines().filter(|line| !is_there(line)).map(str::to_owned));
    }
}
