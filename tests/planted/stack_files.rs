//! Plants text in stack files and in their names, and runs the binary as a reviewer of someone else's branch would.

use std::{
    fs,
    path::Path,
    process::{Command, Output, Stdio},
};

use serde_json::Value;
use tempfile::TempDir;

use crate::{
    leaks::Leaks,
    plant::{self, COMMAND},
    scene::FILE,
};

const FREE_TEXT: &str = include_str!("free_text.toml");

const RECORDING: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/releases/530aeec/healthy/recording.json");

/// Runs the binary in a temporary directory, and checks what it prints.
struct Reviewer {
    dir: TempDir,
    leaks: Leaks,
}

impl Reviewer {
    fn new() -> Self {
        Reviewer { dir: tempfile::tempdir().expect("a directory"), leaks: Leaks::default() }
    }

    fn write(&self, file: &str, text: &str) {
        let path = self.dir.path().join(file);
        fs::create_dir_all(path.parent().expect("a directory")).expect("a writable directory");
        fs::write(path, text).expect("a writable file");
    }

    /// Returns true if the command succeeds.
    fn run(&mut self, arguments: &[&str], place: &str) -> bool {
        let output = run_in(self.dir.path(), arguments);
        for stream in [&output.stdout, &output.stderr] {
            self.leaks.check_document(&String::from_utf8_lossy(stream), &format!("{place}: {arguments:?}"));
        }
        output.status.success()
    }

    /// Plans the file, and shows the saved plan in every format. The errors in an invalid file are saved too.
    fn plan_and_show(&mut self, file: &str, place: &str) {
        self.run(&["plan", file, "--against", RECORDING, "--out", "saved.plan", "-vv"], place);
        for format in ["text", "markdown", "html"] {
            self.run(&["show", "saved.plan", "--format", format], place);
        }
        let json = run_in(self.dir.path(), &["show", "saved.plan", "--json"]).stdout;
        self.leaks.check_plan_json(&serde_json::from_slice(&json).expect(place), place);
        fs::remove_file(self.dir.path().join("saved.plan")).expect(place);
    }
}

fn run_in(dir: &Path, arguments: &[&str]) -> Output {
    let mut tool = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
    tool.args(arguments).current_dir(dir).stdin(Stdio::null());
    // A wrapped line would hide which text is in quotes.
    tool.env_clear().env("HOME", dir).env("COLUMNS", "10000");
    let output = tool.output().expect("the tool starts");
    let errors = String::from_utf8_lossy(&output.stderr);
    // Exit code 3 means that the plan is blocked.
    let has_worked = matches!(output.status.code(), Some(0 | 1 | 3)) && !errors.contains("try '--help'");
    assert!(has_worked, "{arguments:?}: {errors:?}");
    output
}

/// Writes each section as an inline table. As in JSON, U+009B and U+202E need no escape in a TOML string.
fn to_toml(document: &Value) -> String {
    let sections = document.as_object().expect("a table");
    sections.iter().map(|(key, section)| to_assignment(key, section) + "\n").collect()
}

fn to_assignment(key: &str, value: &Value) -> String {
    format!("{} = {}", Value::from(key), to_inline(value))
}

fn to_inline(value: &Value) -> String {
    match value {
        Value::Array(items) => format!("[{}]", Vec::from_iter(items.iter().map(to_inline)).join(", ")),
        Value::Object(fields) => {
            let fields = Vec::from_iter(fields.iter().map(|(key, value)| to_assignment(key, value)));
            format!("{{ {} }}", fields.join(", "))
        }
        scalar => scalar.to_string(),
    }
}

/// Plants text in every `step`th key and string of a stack file. Every valid result is planned. Invalid ones have
/// similar errors, so only a sample of them is planned.
fn assert_strings_stay_text(stack_file: &str, step: usize) {
    let document: Value = toml::from_str(stack_file).expect("TOML");
    let mut reviewer = Reviewer::new();
    reviewer.write(FILE, &to_toml(&document));
    assert!(reviewer.run(&["check", FILE], "the original"));

    let mut count = 0_usize;
    for (path, original) in plant::strings(&document).iter().step_by(plant::sample_step(step)) {
        // Many keys reject control characters, but accept backquotes.
        for text in plant::texts(original).into_iter().chain([format!("{original} `{COMMAND}`")]) {
            let planted = to_toml(&plant::replaced(&document, path, &text));
            reviewer.write(FILE, &planted);
            reviewer.write(&format!("all/{count}.toml"), &planted);
            // For an invalid file, `check --print` prints the same errors as `check`.
            if reviewer.run(&["check", "--print", FILE], path) || count.is_multiple_of(plant::sample_step(13))
            {
                reviewer.plan_and_show(FILE, path);
            }
            count += 1;
        }
    }
    reviewer.run(&["check", "all"], "all files");
    reviewer.leaks.assert_none("the stack file");
}

#[test]
fn free_text_in_a_stack_file_stays_text() {
    assert_strings_stay_text(FREE_TEXT, 1);
}

#[test]
fn keys_and_strings_of_a_production_stack_file_stay_text() {
    let production = include_str!("../releases/530aeec/stacks/production.toml");
    // The recording must be of the same stack, and `check` refuses the example key.
    let production = production.replace("\"etcd-orders\"", "\"etcd-530aeec\"").replace(
        "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p",
        "age12rygkjpq83pe48zmu82k9vx89hyws50dctlkx0dzffsygvs9dqtsd5ng3g",
    );
    assert_strings_stay_text(&production, 17);
}

#[test]
fn names_of_stack_files_stay_text() {
    let invalid = FREE_TEXT.replace("namespace =", "namespac =");
    for (kind, stack_file) in [("a valid file's name", FREE_TEXT), ("an invalid file's name", &invalid)] {
        for name in plant::texts("a") {
            let mut reviewer = Reviewer::new();
            let file = format!("{name}.toml");
            reviewer.write(&file, stack_file);
            assert_eq!(reviewer.run(&["check", &file], kind), stack_file == FREE_TEXT);
            reviewer.run(&["check", "--print", &file], kind);
            reviewer.run(&["check", "."], kind);
            reviewer.plan_and_show(&file, kind);
            reviewer.leaks.assert_none(kind);
        }
    }
}

#[test]
fn text_in_a_values_file_stays_text() {
    let mut reviewer = Reviewer::new();
    for text in plant::texts("a") {
        // JSON is also YAML, but there U+009B needs an escape.
        let text = Value::from(text).to_string().replace('\u{9b}', "\\u009b");
        reviewer.write("values.yaml", &format!("replicaCount: 3\npodAnnotations: {{ a: {text} }}\n"));
        assert!(
            reviewer.run(&["init", "-", "--from", "values.yaml", "--chart", "bitnami/etcd"], "an annotation")
        );
    }
    reviewer.leaks.assert_none("the values file");
}
