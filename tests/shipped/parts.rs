//! Checks the test selection in `tests/parts`. `cargo test` ignores tests that need a server, so each
//! of them must belong to a part.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use crate::read;

/// Every ignored test, as `SUITE::MODULE::NAME`.
fn ignored() -> Vec<String> {
    let (mut left, mut found) = (["src", "tests"].map(PathBuf::from).to_vec(), Vec::new());
    while let Some(path) = left.pop() {
        if path.is_dir() {
            left.extend(fs::read_dir(path).expect("a folder").flatten().map(|entry| entry.path()));
        } else if let Some(file) = path.to_str().filter(|file| file.ends_with(".rs")) {
            let module = file.trim_start_matches("tests/").trim_end_matches(".rs").trim_end_matches("/main");
            let text = read(file).lines().map(str::trim_start).collect::<Vec<_>>().join("\n");
            let names = text
                .split("\n#[ignore")
                .skip(1)
                .filter_map(|test| test.split("fn ").nth(1)?.split('(').next());
            found.extend(names.map(|name| format!("{}::{name}", module.replace('/', "::"))));
        }
    }
    found
}

/// The lines that `tests/run` prints, each split after its first word.
fn run(arguments: &[&str], input: &[String]) -> Vec<(String, String)> {
    let file = tempfile::NamedTempFile::new().expect("a file");
    fs::write(&file, input.join("\n")).expect("room for it");
    let mut command = Command::new(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/run"));
    let output = command.args(arguments).stdin(file.reopen().expect("it is there")).output().expect("bash");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let text = String::from_utf8_lossy(&output.stdout);
    text.lines()
        .filter_map(|line| line.split_once(' '))
        .map(|(first, rest)| (first.into(), rest.into()))
        .collect()
}

#[test]
fn every_ignored_test_belongs_to_a_part() {
    let mut tests = ignored();
    assert!(tests.len() > 300, "{tests:?}");
    tests.push("real::a_new_folder::soak_test".to_owned());
    let in_parts = run(&["which"], &tests);
    tests.retain(|test| in_parts.iter().all(|(_, one)| one != test));
    assert_eq!(tests, ["texts::page", "real::a_new_folder::soak_test"]);
}

#[test]
fn tests_prefixed_soak_or_alone_run_only_in_the_matching_parts() {
    let of_soak: Vec<String> = run(&["list", "soak"], &[]).into_iter().map(|(part, _)| part).collect();
    for (part, test) in run(&["which"], &ignored()) {
        assert!(!test.contains("::soak_") || of_soak.contains(&part), "{part} runs {test}");
        let is_alone = test.contains("::alone_") || test.contains("::soak_alone_");
        let runs_alone = ["alone", "soak-alone", "soak-random"].contains(&&*part);
        // `soak-disks` runs such tests one at a time, after its other tests.
        assert!(is_alone == runs_alone || part == "soak-disks", "{part} runs {test}");
    }
}
