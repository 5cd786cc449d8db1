//! Enforces the module layering. The tables below list which modules may import which, and the APIs
//! that pure modules must not use.
//!
//! The tests scan the source text. Any path that starts with `crate::` or `super::` counts as an
//! import, whether or not it is in a `use` declaration.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
};

const VALUES: &[&str] = &[
    "access",
    "backup_problem",
    "binding",
    "canonical",
    "certificate",
    "command",
    "crash_log",
    "cron",
    "data_directory",
    "field",
    "git_ops",
    "hook",
    "install",
    "intent",
    "key",
    "key_restore",
    "kubernetes_cluster",
    "limit",
    "member",
    "member_log",
    "message",
    "metrics",
    "path_stage",
    "pvc_metadata",
    "service_ports",
    "object",
    "options",
    "pod_start",
    "point",
    "policy_delay",
    "quantity",
    "reason",
    "recipient",
    "references",
    "repair",
    "retention",
    "revocation",
    "route",
    "safeguard",
    "shell",
    "snapshot_name",
    "source",
    "streamer",
    "transfer",
    "unreached",
    "url",
    "usage",
    "version",
];

/// The top-level modules, or *groups*, each with the submodules that have their own import rules. A
/// group may only import the groups that are listed before it.
const GROUPS: &[(&str, &[&str])] = &[
    ("value", VALUES),
    ("stack", &[]),
    ("desired", &[]),
    ("world", &["observed", "recording", "roster", "rules", "step"]),
    ("plan", &[]),
    ("report", &[]),
    ("clients", &["disk", "etcd", "input", "kubernetes", "new_pod", "pki", "progress", "tunnel"]),
    (
        "backup",
        &[
            "bucket",
            "detour",
            "error",
            "helper_pod",
            "image",
            "in_pod",
            "keys",
            "log",
            "record",
            "rehearsal",
            "restore_arg",
            "snapshot",
            "store",
            "this_install",
            "usage",
        ],
    ),
    ("engine", &["apply", "execute", "guard", "handle", "identity", "observe", "rollback", "stack_file"]),
    ("output", &["plan_file", "render"]),
    ("review", &["comment", "forge"]),
    ("cli", &[]),
];

/// The modules that each module may import, in addition to `VALUES`.
const MAY_IMPORT: &[(&str, &[&str])] = &[
    ("disk", &[]),
    ("input", &[]),
    ("progress", &[]),
    ("new_pod", &[]),
    ("stack", &[]),
    ("desired", &["stack"]),
    ("observed", &[]),
    ("step", &["observed"]),
    ("rules", &["step", "observed"]),
    ("roster", &["rules", "desired", "observed"]),
    ("plan", &["roster", "rules", "step", "desired", "observed", "stack"]),
    // `status` is computed from the same inputs as a plan.
    ("report", &["plan", "roster", "rules", "desired", "observed", "stack"]),
    ("kubernetes", &["observed", "desired", "pki", "input", "new_pod"]),
    ("etcd", &["input", "pki", "progress"]),
    ("pki", &[]),
    ("tunnel", &["kubernetes", "desired", "observed", "etcd", "pki"]),
    ("snapshot", &["disk", "etcd", "input"]),
    ("bucket", &["stack", "etcd", "snapshot", "input", "new_pod", "progress"]),
    ("keys", &["stack", "snapshot", "bucket", "log", "store", "etcd"]),
    ("log", &["observed", "rules", "stack", "snapshot", "bucket", "etcd", "input", "progress"]),
    ("error", &["kubernetes", "snapshot"]),
    (
        "helper_pod",
        &[
            "desired",
            "error",
            "etcd",
            "input",
            "kubernetes",
            "observed",
            "progress",
            "rules",
            "snapshot",
            "tunnel",
        ],
    ),
    (
        "store",
        &[
            "error",
            "helper_pod",
            "stack",
            "desired",
            "observed",
            "snapshot",
            "bucket",
            "log",
            "input",
            "kubernetes",
            "pki",
            "progress",
            "rules",
            "tunnel",
        ],
    ),
    ("restore_arg", &["observed", "rules", "stack", "desired", "plan", "snapshot", "bucket", "log", "store"]),
    ("record", &["stack", "desired", "observed", "input", "kubernetes", "pki", "snapshot", "store"]),
    ("rehearsal", &["stack", "desired", "kubernetes", "pki", "record", "store"]),
    ("image", &["desired"]),
    (
        "in_pod",
        &[
            "observed",
            "rules",
            "backup",
            "bucket",
            "log",
            "record",
            "snapshot",
            "store",
            "stack",
            "desired",
            "kubernetes",
            "input",
        ],
    ),
    ("detour", &["stack"]),
    ("usage", &["snapshot", "etcd", "progress"]),
    ("this_install", &["desired", "kubernetes", "observed", "rules"]),
    (
        "observe",
        &[
            "stack_file",
            "stack",
            "desired",
            "observed",
            "roster",
            "rules",
            "plan",
            "kubernetes",
            "etcd",
            "tunnel",
            "snapshot",
            "store",
            "keys",
            "record",
        ],
    ),
    (
        "execute",
        &[
            "roster",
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
            "progress",
            "backup",
            "keys",
            "detour",
            "record",
            "snapshot",
            "store",
        ],
    ),
    ("rollback", &["execute", "observe", "rules", "roster", "plan", "report", "observed", "desired"]),
    (
        "apply",
        &[
            "execute",
            "handle",
            "identity",
            "observe",
            "rollback",
            "rules",
            "plan",
            "report",
            "observed",
            "desired",
            "kubernetes",
        ],
    ),
    ("identity", &["input"]),
    (
        "guard",
        &[
            "execute",
            "handle",
            "identity",
            "observe",
            "store",
            "kubernetes",
            "plan",
            "report",
            "desired",
            "observed",
            "stack",
        ],
    ),
    ("stack_file", &["plan", "desired", "stack", "input"]),
    (
        "handle",
        &[
            "execute",
            "identity",
            "observe",
            "stack_file",
            "snapshot",
            "kubernetes",
            "plan",
            "report",
            "observed",
            "desired",
            "stack",
        ],
    ),
    (
        "backup",
        &[
            "detour",
            "error",
            "helper_pod",
            "roster",
            "rules",
            "desired",
            "observed",
            "kubernetes",
            "etcd",
            "tunnel",
            "stack",
            "snapshot",
            "bucket",
            "log",
            "record",
            "rehearsal",
            "store",
            "input",
            "new_pod",
            "progress",
        ],
    ),
    ("plan_file", &["plan", "report"]),
    ("recording", &["observed"]),
    ("render", &["plan", "report", "plan_file"]),
    ("comment", &["report", "plan_file", "render"]),
    ("forge", &["comment", "input"]),
];

/// The modules that may only import some of `VALUES`.
const MAY_IMPORT_VALUES: &[(&str, &[&str])] = &[
    ("access", &[]),
    ("backup_problem", &["command", "message"]),
    ("object", &["shell"]),
    ("options", &["command", "message", "object", "shell", "version"]),
    ("member", &[]),
    ("quantity", &[]),
    ("source", &["access", "certificate", "member", "version"]),
    ("certificate", &[]),
    ("version", &[]),
    ("data_directory", &[]),
    ("crash_log", &["data_directory", "shell"]),
    ("member_log", &["crash_log"]),
    ("pvc_metadata", &["object"]),
    ("service_ports", &["object"]),
    ("canonical", &[]),
    ("key", &[]),
    ("install", &["member"]),
    ("kubernetes_cluster", &["canonical"]),
    ("recipient", &[]),
    ("pod_start", &[]),
    ("point", &["version"]),
    ("limit", &[]),
    ("path_stage", &[]),
    ("policy_delay", &[]),
    ("shell", &[]),
    ("url", &["object"]),
    ("hook", &["command", "object", "reason", "shell"]),
    ("command", &["intent", "shell"]),
    ("message", &["command", "shell"]),
    ("unreached", &["object", "policy_delay"]),
    ("git_ops", &["field", "object", "shell"]),
    ("references", &["object"]),
    ("transfer", &[]),
    ("usage", &["key"]),
    ("repair", &[]),
    ("cron", &[]),
    ("retention", &["cron"]),
    ("route", &[]),
    ("progress", &["transfer"]),
    ("input", &["limit"]),
    ("field", &["object", "shell"]),
    (
        "stack",
        &[
            "access",
            "canonical",
            "command",
            "message",
            "cron",
            "certificate",
            "intent",
            "safeguard",
            "member",
            "pvc_metadata",
            "service_ports",
            "source",
            "quantity",
            "version",
            "field",
            "object",
            "options",
            "limit",
            "shell",
            "git_ops",
            "repair",
            "retention",
            "point",
            "recipient",
            "route",
            "snapshot_name",
            "url",
        ],
    ),
    (
        "etcd",
        &[
            "message",
            "metrics",
            "unreached",
            "shell",
            "url",
            "access",
            "canonical",
            "certificate",
            "key",
            "member",
            "object",
            "source",
            "version",
            "limit",
            "policy_delay",
            "transfer",
        ],
    ),
    ("metrics", &["member", "shell"]),
    ("pki", &["canonical", "certificate"]),
];

/// The submodules of `plan`. Each may only import the submodules that are listed before it.
const WITHIN_PLAN: &[&str] = &[
    "model",
    "trust",
    "objects",
    "ownership",
    "data",
    "compare",
    "new_defaults",
    "actions",
    "approval",
    "members",
    "check",
    "order",
    "empty",
    "ending",
    "stops",
    "failed_start",
    "rollback",
    "once",
    "helm",
    "reads",
    "make",
    "offline",
    "destination",
    "commands",
    "finish",
    "remedy",
    "advised",
    "guard",
];

/// The groups and modules that must not have side effects.
const PURE: &[&str] =
    &["value", "stack", "desired", "world", "plan", "report", "detour", "plan_file", "comment"];

/// The APIs that pure modules must not use: network clients, files, the environment, clocks and randomness.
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

/// The modules that may hold private keys. Modules that build, save or render plans must not be listed.
const HOLD_KEYS: &[&str] = &[
    "certificate",
    "pki",
    "etcd",
    "kubernetes",
    "tunnel",
    "execute",
    "backup",
    "record",
    "rehearsal",
    "cli",
];

/// The methods of `World` that only read, and so need no lock. The writes are listed in `held.rs`.
const WORLD_READS: &[&str] = &[
    "alarms",
    "backup_pvc_user",
    "changed_keys",
    "events",
    "evidence",
    "fetching",
    "free_bytes",
    "handshake",
    "hash",
    "helper_pod_events",
    "journal",
    "keys_to_write",
    "kubernetes_user",
    "marked_removed",
    "members",
    "members_applied",
    "metrics",
    "neighbours",
    "node",
    "now",
    "object",
    "pod",
    "pod_list_version",
    "pods_deleted_since",
    "pvc",
    "read_source",
    "secret",
    "sleep",
    "source_position",
    "source_running",
    "status",
    "successor",
    "token",
    "transfer_in",
    "unreached",
    "with_room",
];

#[test]
fn module_groups_import_only_groups_listed_before_them() {
    let row = |group: &str| GROUPS.iter().position(|row| row.0 == group);
    assert_no_violations(sources().iter().flat_map(|source| {
        let own = row(&source.module[0]);
        let wrong =
            source.uses().into_iter().filter(move |path| row(&path[0]).is_none_or(|used| Some(used) > own));
        wrong.map(|path| format!("{} must not use `{}`", source.name(), path.join("::")))
    }));
}

#[test]
fn modules_import_only_what_the_table_allows() {
    assert_no_violations(sources().iter().filter(|source| source.module[0] != "cli").flat_map(|source| {
        let module = table_name(&source.module);
        let values = MAY_IMPORT_VALUES.iter().find(|row| row.0 == module).map_or(VALUES, |row| row.1);
        let others = MAY_IMPORT.iter().find(|row| row.0 == module).map_or(&[][..], |row| row.1);
        let is_allowed = move |name: &str| name == module || values.contains(&name) || others.contains(&name);
        let wrong = source.uses().into_iter().filter(move |path| !is_allowed(table_name(path)));
        wrong.map(|path| format!("{} must not import `{}`", source.name(), table_name(&path)))
    }));
}

#[test]
fn pure_modules_do_not_use_apis_with_side_effects() {
    let is_pure =
        |source: &&Source| PURE.contains(&&*source.module[0]) || PURE.contains(&table_name(&source.module));
    assert_no_violations(sources().iter().filter(is_pure).flat_map(|source| {
        let named = IMPURE.iter().filter(|word| source.text.contains(**word));
        named.map(|word| format!("{} is pure but names `{word}`", source.name()))
    }));
}

#[test]
fn only_listed_modules_may_use_the_credentials_type() {
    let holds = |source: &&Source| {
        source.text.contains("Credentials") && !HOLD_KEYS.contains(&table_name(&source.module))
    };
    assert_no_violations(
        sources().iter().filter(holds).map(|source| format!("{} must not name credentials", source.name())),
    );
}

#[test]
fn planner_submodules_import_only_submodules_listed_before_them() {
    let row =
        |path: &[String]| WITHIN_PLAN.iter().position(|group| path.len() > 1 && path[..2] == ["plan", group]);
    assert_no_violations(sources().iter().filter(|source| row(&source.module).is_some()).flat_map(
        |source| {
            let wrong = source.uses().into_iter().filter(|path| row(path) > row(&source.module));
            wrong.map(|path| format!("{} must not use `{}`", source.name(), path.join("::")))
        },
    ));
}

#[test]
fn only_one_module_spells_the_reasons_of_kubernetes() {
    let reasons = [
        "CrashLoopBackOff",
        "ImagePullBackOff",
        "OOMKilled",
        "ContainerCreating",
        "FailedMount",
        "FailedCreate",
    ];
    assert_no_violations(
        sources()
            .iter()
            .filter(|source| !source.module.iter().any(|name| name == "tests" || name == "fake"))
            .filter_map(|source| {
                let code = source.text.split("mod tests {").next()?;
                let reason = reasons.iter().find(|reason| code.contains(&format!("\"{reason}\"")))?;
                Some(format!("{} spells {reason}: use `value::reason::Reason`", source.name()))
            }),
    );
}

#[test]
fn modules_have_no_import_cycles() {
    assert_no_violations(import_cycles(&sources()).into_iter());
}

#[test]
fn import_cycle_through_a_submodule_is_detected() {
    let source = |name: &str, text: &str| Source {
        module: name.split('/').map(str::to_owned).collect(),
        text: text.to_owned(),
    };
    let mut all = vec![
        source("g/a", "use super::{Shared, b::B};"),
        source("g/b", "use super::Shared;"),
        source("g/c", "use super::a;"),
    ];
    assert_eq!(import_cycles(&all), [""; 0]);
    all.push(source("g/b/below", "use crate::g::a::A;"));
    let named =
        ["src/g/a.rs uses `g::b`, which forms a cycle", "src/g/b/below.rs uses `g::a`, which forms a cycle"];
    assert_eq!(import_cycles(&all), named);
}

#[test]
fn a_run_checks_its_lock_before_every_write() {
    let text = |file: &str| fs::read_to_string(src().join("engine/execute").join(file)).expect("readable");
    let world = text("world.rs");
    let held = text("held.rs");
    let mut methods = method_names(&world, "pub trait World {");
    // This method is the lock check itself.
    assert!(methods.remove("hold_lock"), "{methods:?}");
    let writes = method_names(&held, "under_the_lock! {");
    let reads: BTreeSet<&str> = WORLD_READS.iter().copied().collect();

    assert_no_violations(reads.difference(&methods).map(|name| format!("`World::{name}` does not exist")));
    assert_no_violations(
        reads.intersection(&writes).map(|name| format!("`World::{name}` is both a read and a write")),
    );
    methods.retain(|name| !reads.contains(name) && !writes.contains(name));
    assert!(methods.is_empty(), "add to src/engine/execute/held.rs or to WORLD_READS: {methods:?}");
}

/// Returns the names of the methods declared between `opening` and the end of its top-level item.
fn method_names<'a>(source: &'a str, opening: &str) -> BTreeSet<&'a str> {
    let (_, rest) = source.split_once(opening).expect("the block exists");
    rest.lines()
        .take_while(|line| *line != "}")
        .filter_map(|line| line.trim_start().trim_start_matches("async ").strip_prefix("fn "))
        .filter_map(|signature| signature.split(['(', '<']).next())
        .collect()
}

#[test]
fn every_module_is_listed_in_the_layering_tables() {
    let named = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect::<BTreeSet<_>>();
    let declared = |file: &str| -> BTreeSet<String> {
        let text = fs::read_to_string(src().join(file).with_extension("rs")).expect("readable");
        text.lines()
            .filter_map(|line| {
                Some(
                    line.strip_prefix("pub mod ")
                        .or(line.strip_prefix("pub(crate) mod "))?
                        .strip_suffix(';')?
                        .to_owned(),
                )
            })
            .collect()
    };
    assert_eq!(declared("lib"), GROUPS.iter().map(|row| row.0.to_owned()).collect());
    let mut all = BTreeSet::new();
    for (group, modules) in GROUPS.iter().filter(|row| !["value", "cli"].contains(&row.0)) {
        assert!(modules.is_empty() || declared(group) == named(modules), "the modules of `{group}`");
        all.extend(named(modules));
        // `backup` has code outside its listed submodules, so it needs its own entry.
        all.extend((modules.is_empty() || *group == "backup").then(|| (*group).to_owned()));
    }
    assert_eq!(declared("value"), named(VALUES));
    assert_eq!(all, MAY_IMPORT.iter().map(|row| row.0.to_owned()).collect());
    let in_plan = sources().into_iter().filter(|source| source.module[0] == "plan");
    assert_eq!(
        in_plan.filter_map(|source| source.module.get(1).cloned()).collect::<BTreeSet<_>>(),
        named(WITHIN_PLAN)
    );
}

#[test]
fn import_scanner_resolves_nested_aliased_and_super_paths() {
    let text = "use crate::{\n a::{self, b::C},\n d as e,\n};\nfn f() { super::g::h() }\nmod tests {\n use super::i;\n}";
    let source = Source { module: vec!["x".to_owned(), "y".to_owned()], text: text.to_owned() };
    let paths: Vec<String> = source.uses().iter().map(|path| path.join("::")).collect();
    assert_eq!(paths, ["a", "a::b::C", "d", "x::g::h", "x::y::i"]);
}

#[track_caller]
fn assert_no_violations(wrong: impl Iterator<Item = String>) {
    let wrong: Vec<String> = wrong.collect();
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

/// Describes each import that is part of a cycle between sibling modules. A submodule's imports count as
/// its parent's. Importing an item that the parent defines is not a cycle.
fn import_cycles(sources: &[Source]) -> Vec<String> {
    let mut uses: BTreeMap<(String, String), String> = BTreeMap::new();
    for source in sources {
        for path in source.uses() {
            let Some(fork) = source.module.iter().zip(&path).position(|(own, other)| own != other) else {
                continue;
            };
            uses.insert((source.module[..=fork].join("::"), path[..=fork].join("::")), source.name());
        }
    }
    let leads_back = |from: &String, to: &String| {
        let mut todo = vec![to];
        let mut seen = BTreeSet::new();
        while let Some(module) = todo.pop() {
            todo.extend(
                uses.keys().filter(|pair| pair.0 == *module && seen.insert(&pair.1)).map(|pair| &pair.1),
            );
        }
        seen.contains(from)
    };
    let wrong = uses.iter().filter(|((from, to), _)| leads_back(from, to));
    wrong.map(|((_, to), file)| format!("{file} uses `{to}`, which forms a cycle")).collect()
}

/// Returns the name that the tables use for the module at `path`.
fn table_name(path: &[String]) -> &str {
    let modules = GROUPS.iter().find(|row| row.0 == path[0]).map_or(&[][..], |row| row.1);
    path.get(1).filter(|name| modules.contains(&name.as_str())).unwrap_or(&path[0])
}

/// A source file in one of the groups.
struct Source {
    module: Vec<String>,
    text: String,
}

impl Source {
    fn name(&self) -> String {
        format!("src/{}.rs", self.module.join("/"))
    }

    /// Returns the paths that the file imports, relative to the crate root.
    fn uses(&self) -> Vec<Vec<String>> {
        // A file of unit tests may load its input from a recording or a saved plan.
        if self.module.iter().any(|name| name == "tests") {
            return Vec::new();
        }
        let tests = self.text.find("mod tests {").unwrap_or(self.text.len());
        let mut found = Vec::new();
        for (at, _) in self.text.match_indices("crate::").chain(self.text.match_indices("super::")) {
            if !self.text[..at].ends_with(|c| is_in_name(c) || c == ':') {
                let mut here = self.module.clone();
                here.extend((at > tests).then(|| "tests".to_owned()));
                read_paths(&self.text[at..], here, &mut found);
            }
        }
        found.retain(|path| !path.is_empty());
        found
    }
}

fn is_in_name(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

/// Reads `a::b` or `a::{b::c, d}` from the start of the text, and returns what follows.
fn read_paths<'a>(text: &'a str, mut path: Vec<String>, found: &mut Vec<Vec<String>>) -> &'a str {
    if let Some(mut rest) = text.strip_prefix('{') {
        loop {
            rest = rest.trim_start_matches(|c: char| c.is_whitespace() || c == ',');
            if let Some(after) = rest.strip_prefix('}') {
                return after;
            }
            rest = read_paths(rest, path.clone(), found);
            rest = &rest[rest.find([',', '}']).expect("a list ends")..];
        }
    }
    let (name, rest) = text.split_at(text.find(|c| !is_in_name(c)).unwrap_or(text.len()));
    match name {
        "crate" => path.clear(),
        "super" => drop(path.pop()),
        "self" | "" => {}
        name => path.push(name.to_owned()),
    }
    match rest.strip_prefix("::") {
        Some(rest) => read_paths(rest, path, found),
        None => {
            found.push(path);
            rest
        }
    }
}

fn src() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src")
}

fn sources() -> Vec<Source> {
    let mut found = Vec::new();
    let mut todo: Vec<PathBuf> =
        GROUPS.iter().flat_map(|row| [src().join(row.0), src().join(row.0).with_extension("rs")]).collect();
    while let Some(path) = todo.pop() {
        if path.is_dir() {
            todo.extend(fs::read_dir(&path).expect("readable").map(|entry| entry.expect("readable").path()));
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let module = path.strip_prefix(src()).expect("below src").with_extension("");
            let module = module.iter().map(|part| part.to_string_lossy().into_owned()).collect();
            found.push(Source { module, text: fs::read_to_string(&path).expect("readable") });
        }
    }
    found
}
