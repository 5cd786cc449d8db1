//! Who may import whom, as a table, and what the pure modules may not name.
//!
//! Reads the source text. A path counts wherever `crate::` stands in front of
//! it, in a `use` or in the middle of a line.

use std::{collections::BTreeSet, fs, path::Path};

const WORDS: &[&str] = &[
    "access",
    "object",
    "options",
    "member",
    "quantity",
    "certificate",
    "version",
    "crash_log",
    "field",
    "canonical",
    "limit",
];

/// Each module and the modules it may name besides the words; in the order of
/// the pipeline.
const MAY_IMPORT: &[(&str, &[&str])] = &[
    ("input", &[]),
    ("stack", &[]),
    ("desired", &["stack"]),
    ("observed", &[]),
    ("step", &["observed"]),
    ("rules", &["step", "observed"]),
    ("roster", &["rules", "desired", "observed"]),
    ("plan", &["roster", "rules", "step", "desired", "observed"]),
    // What `status` tells is decided from the same values as a plan.
    ("report", &["plan", "roster", "rules", "desired", "observed", "stack"]),
    ("kubernetes", &["observed", "desired", "pki", "input"]),
    ("etcd", &["input"]),
    ("pki", &[]),
    ("tunnel", &["kubernetes", "desired", "observed", "etcd", "pki"]),
    ("snapshot", &["etcd", "input"]),
    ("bucket", &["stack", "snapshot", "input"]),
    ("image", &["desired"]),
    ("observe", &["stack", "desired", "observed", "plan", "kubernetes", "etcd", "tunnel", "snapshot"]),
    (
        "execute",
        &[
            "rules",
            "step",
            "plan",
            "report",
            "desired",
            "observed",
            "kubernetes",
            "etcd",
            "pki",
            "tunnel",
            "snapshot",
        ],
    ),
    ("apply", &["execute", "observe", "plan", "report", "observed", "kubernetes"]),
    ("backup", &["roster", "rules", "desired", "observed", "kubernetes", "etcd", "tunnel", "snapshot"]),
    ("plan_file", &["plan", "report", "observed"]),
    ("recording", &["observed"]),
    ("render", &["plan", "report", "plan_file"]),
    ("comment", &["plan", "report", "plan_file", "render"]),
    ("forge", &["comment", "input"]),
];

/// Modules that may not name all of the words.
const WORDS_NAMED_BY: &[(&str, &[&str])] = &[
    ("access", &[]),
    ("object", &["quantity", "version"]),
    ("options", &["object", "version"]),
    ("member", &["quantity", "version"]),
    ("quantity", &[]),
    ("certificate", &[]),
    ("version", &[]),
    ("crash_log", &[]),
    ("canonical", &[]),
    ("limit", &[]),
    ("input", &["limit"]),
    ("field", &["object"]),
    ("stack", &["access", "canonical", "quantity", "version", "field", "object", "options", "limit"]),
    ("etcd", &["access", "certificate", "member", "version", "limit"]),
    ("pki", &["canonical", "certificate"]),
];

/// The files and folders of `plan/`. Each may use those of the rows above its own,
/// so that a plan is made in one direction.
const WITHIN_PLAN: &[&[&str]] = &[
    &[
        "blocked",
        "change",
        "intent",
        "needs",
        "admission_help",
        "renamed_stack",
        "placement",
        "quantities",
        "same_value",
        "known_after_apply",
        "object_owner",
    ],
    &["rotation", "data_place"],
    &["access", "certificates", "defaults", "facts", "immutable", "inventory", "offline", "field_owner"],
    &["prune", "between_moves", "source", "loaded_authorities"],
    &["adopt", "changes_by_moves", "dry_runs", "settle"],
    &["recreate", "as_applied", "foreign", "predict"],
    &["basis", "given"],
    &["adopt_cluster", "lost_in_pods"],
    &["restore"],
    &["name_taken", "new_defaults"],
    &["drift", "same_action", "resolve", "template"],
    &["compare"],
    &["digest", "actions"],
    &["procedures", "protect"],
    &["budget", "peer_urls", "unreachable", "upgrade"],
    &["cluster_health", "hibernate", "order", "quota", "volumes"],
    &["empty", "check", "member_state", "release"],
    &["destroy", "membership"],
    &["end_of_stack"],
    &["make"],
];

/// All words are pure, and so are these.
const PURE: &[&str] = &[
    "stack",
    "desired",
    "observed",
    "step",
    "rules",
    "roster",
    "plan",
    "report",
    "plan_file",
    "recording",
    "comment",
];

/// What a pure module may not name: clients, files, environment, clock, chance.
const IMPURE: &[&str] = &[
    "kube::",
    "tokio::",
    "tonic::",
    "rcgen::",
    "std::fs",
    "std::env",
    "std::process",
    "SystemTime",
    "Instant::now",
    "Timestamp::now",
    "async fn",
    "rand::",
];

#[test]
fn modules_import_only_what_the_table_allows() {
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut wrong = Vec::new();
    for module in WORDS.iter().copied().chain(MAY_IMPORT.iter().map(|row| row.0)) {
        let allowed = allowed(module);
        let files = sources(&src, module);
        assert!(!files.is_empty(), "the table names `{module}`, which does not exist");
        for (file, text) in files {
            for name in crate_paths(&text) {
                if name != module && !allowed.contains(name.as_str()) {
                    wrong.push(format!("{file}: `{module}` must not import `{name}`"));
                }
            }
            if WORDS.contains(&module) || PURE.contains(&module) {
                wrong.extend(
                    IMPURE
                        .iter()
                        .filter(|word| text.contains(**word))
                        .map(|word| format!("{file}: `{module}` is pure but names `{word}`")),
                );
            }
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

/// Who may hold a private key: nothing that makes, keeps or shows a plan.
const HOLD_KEYS: &[&str] =
    &["certificate", "pki", "etcd", "kubernetes", "tunnel", "execute", "backup", "cli"];

#[test]
fn private_keys_stay_where_they_are_used() {
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let others = WORDS.iter().copied().chain(MAY_IMPORT.iter().map(|row| row.0));
    for module in others.filter(|module| !HOLD_KEYS.contains(module)) {
        for (file, text) in sources(&src, module) {
            assert!(!text.contains("Credentials"), "{file} must not name credentials");
        }
    }
}

#[test]
fn a_plan_is_made_in_one_direction() {
    let plan = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/plan");
    let rows = || WITHIN_PLAN.iter().enumerate();
    let all = || rows().flat_map(|(row, names)| names.iter().map(move |name| (row, *name)));
    let mut wrong = Vec::new();
    for (row, module) in all() {
        let files = sources(&plan, module);
        assert!(!files.is_empty(), "the table names `{module}`, which does not exist");
        for (file, text) in files {
            let above = all().filter(|(other, name)| *other >= row && *name != module && uses(&text, name));
            wrong.extend(above.map(|(_, name)| format!("plan/{file} must not use `{name}`")));
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
    let there = fs::read_dir(plan).expect("readable").map(|entry| entry.expect("readable").path());
    let there: BTreeSet<String> =
        there.filter_map(|path| Some(path.file_stem()?.to_str()?.to_owned())).collect();
    assert_eq!(there, all().map(|(_, name)| name.to_owned()).collect());
}

/// Whether code names something of a module of `plan`, and not one of the same name
/// elsewhere.
fn uses(text: &str, module: &str) -> bool {
    let code =
        text.lines().filter(|line| !line.trim_start().starts_with("//")).collect::<Vec<_>>().join("\n");
    code.match_indices(&format!("{module}::")).any(|(at, _)| {
        let before = &code[..at];
        let ends = |end: &str| before.ends_with(end);
        ends("super::")
            || ends("plan::")
            || !before.ends_with(|c: char| c.is_alphanumeric() || c == '_' || c == ':')
    })
}

#[test]
fn every_module_has_a_row() {
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let lib = fs::read_to_string(src.join("lib.rs")).unwrap();
    let declared: BTreeSet<&str> =
        lib.lines().filter_map(|line| line.strip_prefix("pub mod ")?.strip_suffix(';')).collect();
    let ruled: BTreeSet<&str> =
        WORDS.iter().copied().chain(MAY_IMPORT.iter().map(|row| row.0)).chain(["cli"]).collect();
    assert_eq!(declared, ruled);
}

fn allowed(module: &str) -> BTreeSet<&'static str> {
    let words = WORDS_NAMED_BY.iter().find(|row| row.0 == module).map_or(WORDS, |row| row.1);
    let rest = MAY_IMPORT.iter().find(|row| row.0 == module).map_or(&[][..], |row| row.1);
    words.iter().chain(rest).copied().collect()
}

fn sources(src: &Path, module: &str) -> Vec<(String, String)> {
    let mut found = Vec::new();
    let mut todo = vec![src.join(format!("{module}.rs")), src.join(module)];
    while let Some(path) = todo.pop() {
        if path.is_dir() {
            todo.extend(fs::read_dir(&path).expect("readable").map(|entry| entry.expect("readable").path()));
        } else if let Ok(text) = fs::read_to_string(&path) {
            found.push((path.strip_prefix(src).expect("below src").display().to_string(), text));
        }
    }
    found
}

/// The first segment of every `crate::x` and of `crate::{a::b, c}`.
fn crate_paths(text: &str) -> BTreeSet<String> {
    let ident = |s: &str| -> String {
        s.trim_start().chars().take_while(|c| c.is_alphanumeric() || *c == '_').collect()
    };
    let mut names = BTreeSet::new();
    for rest in text.split("crate::").skip(1) {
        let Some(group) = rest.strip_prefix('{') else {
            names.insert(ident(rest));
            continue;
        };
        let (mut depth, mut item) = (0, String::new());
        for c in group.chars() {
            match c {
                '{' => depth += 1,
                '}' if depth == 0 => break,
                '}' => depth -= 1,
                ',' if depth == 0 => {
                    names.insert(ident(&item));
                    item.clear();
                    continue;
                }
                _ => {}
            }
            item.push(c);
        }
        names.insert(ident(&item));
    }
    // After the comma that ends a list over several lines.
    names.remove("");
    names
}
