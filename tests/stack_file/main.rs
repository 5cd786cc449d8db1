//! Tests parsing and validating stack files.
//!
//! The findings for each `tests/fixtures/stack_files/<case>.toml` are rendered 100 columns wide without colour,
//! and compared with `<case>.txt`. Run `UPDATE=1 cargo test --test stack_file` to regenerate the
//! expected output.

use std::{
    assert_matches,
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
};

use etcdctl_stack::{
    stack::{
        Checked, Compaction, Finding, OnScaleDown, Resources, Severity, parse_and_check, schema, starter,
    },
    value::{quantity::Quantity, version::Version},
};
use miette::{GraphicalReportHandler, GraphicalTheme};
use serde_json::Value;

mod damaged;
#[path = "../expected/file.rs"]
mod expected;
mod limits;
mod mistakes;
mod shared;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn toml_files(dir: &str) -> Vec<PathBuf> {
    let entries = fs::read_dir(root().join(dir)).expect("the folder is there");
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.expect("it can be read").path()).collect();
    files.retain(|path| path.extension().is_some_and(|extension| extension == "toml"));
    files.sort();
    files
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn file_name(path: &Path) -> &str {
    path.file_name().and_then(|name| name.to_str()).expect("names are plain")
}

fn rendered(findings: &[Finding]) -> String {
    let handler = GraphicalReportHandler::new_themed(GraphicalTheme::unicode_nocolor())
        .with_width(100)
        .with_links(false);
    let mut text = String::new();
    for finding in findings {
        handler.render_report(&mut text, finding).expect("a text takes everything");
        text.push('\n');
    }
    text.lines().map(|line| format!("{}\n", line.trim_end())).collect()
}

#[test]
fn every_stack_file_error_is_shown_at_its_location() {
    for path in toml_files("tests/fixtures/stack_files") {
        let (all, count) = match parse_and_check(file_name(&path), &read(&path)) {
            Ok(checked) => (checked.warnings, "only warnings".to_owned()),
            Err(findings) => (findings.all.clone(), findings.count()),
        };
        assert!(!all.is_empty(), "{} has no mistake", path.display());
        expected::compare(path.with_extension("txt"), &format!("{}{count}\n", rendered(&all)));
    }
}

#[test]
fn stack_file_findings_serialize_to_the_expected_json() {
    let path = root().join("tests/fixtures/stack_files/five_mistakes.toml");
    let findings = parse_and_check(file_name(&path), &read(&path)).expect_err("it has five mistakes");
    let json = serde_json::to_string_pretty(&findings).expect("findings are plain data");
    expected::compare(path.with_extension("json"), &format!("{json}\n"));
}

#[test]
fn example_stack_files_are_valid_and_parse_to_the_expected_settings() {
    for path in toml_files("stacks") {
        let name = file_name(&path);
        let checked = parse_and_check(name, &read(&path))
            .unwrap_or_else(|findings| panic!("{name}:\n{}", rendered(&findings.all)));
        let warnings: Vec<&str> = checked.warnings.iter().map(|finding| finding.code).collect();
        let expected: &[&str] = if name == "single.toml" { &["stack::single_member"] } else { &[] };
        assert_eq!(warnings, expected, "{name}");
        let json = serde_json::to_string_pretty(&checked.stack).expect("a stack is plain data");
        expected::compare(
            root().join("tests/fixtures/stack_files/checked").join(name).with_extension("json"),
            &format!("{json}\n"),
        );
    }
}

#[test]
fn starter_stack_file_is_valid_without_warnings() {
    let checked = parse_and_check("orders.toml", &starter("orders")).expect("it has no mistake");
    assert!(checked.warnings.is_empty());
    assert_eq!((checked.stack.name.as_str(), checked.stack.namespace.as_str()), ("orders", "etcd-orders"));
}

/// The options in its comments must be valid as well.
#[test]
fn starter_stack_file_is_valid_with_every_option_uncommented() {
    let starter = starter("orders");
    let offers = |line: &str| line.starts_with("# ") && (line.contains(" = ") || line.contains("# ["));
    let lines: Vec<&str> =
        starter.lines().map(|line| if offers(line) { line.trim_start_matches("# ") } else { line }).collect();
    let checked = parse_and_check("orders.toml", &lines.join("\n"))
        .unwrap_or_else(|findings| panic!("{}", rendered(&findings.all)));
    assert_eq!(checked.warnings.len(), 0, "{}", rendered(&checked.warnings));
    assert_eq!(checked.stack.tls.users[0].secret, "orders-user-app");
}

#[test]
fn stack_files_in_the_docs_are_valid_without_warnings() {
    let pages = read(&root().join("README.md")) + &read(&root().join("docs/other-tools.md"));
    let blocks: Vec<&str> =
        pages.split("```toml\n").skip(1).filter_map(|rest| rest.split("```").next()).collect();
    assert!(blocks.len() > 1);
    for block in blocks {
        let checked = parse_and_check("orders.toml", block);
        assert!(checked.is_ok_and(|checked| checked.warnings.is_empty()), "{block}");
    }
}

#[test]
fn published_stack_file_schema_matches_the_rust_types() {
    let json = serde_json::to_string_pretty(&schema()).expect("a schema is plain data");
    expected::compare(root().join("stack.schema.json"), &format!("{json}\n"));
}

/// The reference page is made of these descriptions.
#[test]
fn schema_descriptions_state_the_default_of_each_key() {
    let schema = schema();
    let tables = ["definitions", "properties"].into_iter().filter_map(|part| schema[part].as_object());
    let keys = tables.flat_map(|all| all.values()).filter_map(|table| table["properties"].as_object());
    for (key, about) in keys.flatten().filter(|(_, about)| about.get("default").is_some()) {
        let default = about["default"].as_str().map_or_else(|| about["default"].to_string(), str::to_owned);
        let text = about["description"].as_str().unwrap_or_default().replace('\n', " ");
        assert!(text.contains(&format!("Defaults to `{default}`")), "{key}: {text}");
    }
    let version = &schema["definitions"]["ClusterSection"]["properties"]["version"]["description"];
    assert!(version.as_str().is_some_and(|text| text.contains(&Version::DEFAULT.to_string())), "{version}");
}

#[test]
fn stack_file_key_maps_to_the_line_and_column_of_its_value() {
    let text = "[stack]\nname = \"ö\" # ö\nlabels = { \"a.b/c\" = \"x\" }\n[[tls.users]]\nname = \"app\"\n";
    let findings = parse_and_check("orders.toml", text).expect_err("the name is wrong");
    assert!(findings.all.iter().all(|finding| finding.severity == Severity::Error));
    let text = text.replace('ö', "orders").replace("labels", "namespace = \"etcd\"\nlabels");
    let places = parse_and_check("orders.toml", &text).expect("it is right now").places;
    assert_eq!(places.of("stack.name").as_deref(), Some("orders.toml:2:8"));
    assert_eq!(places.of("stack.labels.\"a.b/c\"").as_deref(), Some("orders.toml:4:22"));
    assert_eq!(places.of("tls.users[0].name").as_deref(), Some("orders.toml:6:8"));
    assert_eq!(places.of("cluster.members"), None);
}

#[test]
fn a_truncated_file_never_causes_a_panic() {
    let whole = read(&root().join("stacks/production.toml"));
    for end in (0..whole.len()).step_by(7).filter(|end| whole.is_char_boundary(*end)) {
        let _ = parse_and_check("cut.toml", &whole[..end]).map_err(|findings| rendered(&findings.all));
    }
}

/// Searching the file for each mistake would take 30 seconds here.
#[test]
fn thousands_of_stack_file_errors_are_shown_with_their_locations() {
    let labels: Vec<String> = (0..2000).map(|number| format!("\"k /{number}\" = \"v\"\n")).collect();
    let text = format!("[stack]\nname = \"a\"\nnamespace = \"b\"\n[pod.labels]\n{}", labels.concat());
    let findings = parse_and_check("many.toml", &text).expect_err("spaces are not allowed");
    let shown = rendered(&findings.all);
    let json = serde_json::to_string(&findings).expect("plain data");
    assert!(shown.contains("many.toml:2004:1") && json.contains("\"line\":2004"));
}

/// Values of all kinds, valid for hardly any key.
const VALUES: [&str; 12] = [
    "''",
    "'x'",
    "'1'",
    "1",
    "-9223372036854775808",
    "9223372036854775807",
    "1.5",
    "true",
    "2026-11-21",
    "[]",
    "['']",
    "{}",
];

/// Returns values for a schema, most of them invalid, including nested ones.
fn values(root: &Value, schema: &Value) -> Vec<String> {
    if let Some(name) = schema["allOf"][0]["$ref"].as_str().or(schema["$ref"].as_str()) {
        return values(root, root.pointer(name.trim_start_matches('#')).expect("it is defined"));
    }
    let mut all: Vec<String> = VALUES.map(str::to_owned).into();
    for (key, inner) in schema["properties"].as_object().into_iter().flatten() {
        all.extend(values(root, inner).iter().map(|value| format!("{{ {key} = {value} }}")));
    }
    if schema["items"].is_object() {
        all.extend(values(root, &schema["items"]).iter().map(|value| format!("[{value}]")));
    }
    if schema["additionalProperties"].is_object() {
        all.extend(VALUES.map(|value| format!("{{ cpu = {value} }}")));
    }
    all
}

#[test]
fn parser_does_not_panic_on_any_value_type_for_any_stack_file_key() {
    let schema = schema();
    for (key, inner) in schema["properties"].as_object().expect("a table has keys") {
        for value in values(&schema, inner) {
            let text = format!("{key} = {value}\n");
            let _ = parse_and_check("kinds.toml", &text);
        }
    }
}

/// Checks a valid file with these additional lines.
fn checked(more: &str) -> Checked {
    let text = format!("[stack]\nname = \"orders\"\nnamespace = \"etcd\"\n{more}");
    parse_and_check("orders.toml", &text).unwrap_or_else(|findings| panic!("{}", rendered(&findings.all)))
}

#[test]
fn default_requests_and_limits_adjust_to_explicit_resources() {
    let amounts = |more: &str| {
        let Resources { requests, limits, .. } = checked(&format!("[resources]\n{more}")).stack.resources;
        let one =
            |amounts: &BTreeMap<String, Quantity>, name: &str| amounts.get(name).map(Quantity::to_string);
        [one(&requests, "cpu"), one(&requests, "memory"), one(&limits, "cpu"), one(&limits, "memory")]
            .map(Option::unwrap_or_default)
    };
    assert_eq!(amounts(""), ["250m", "512Mi", "", "16Gi"]);
    assert_eq!(amounts("limits = { memory = \"256Mi\" }"), ["250m", "256Mi", "", "256Mi"]);
    assert_eq!(amounts("requests = { memory = \"20Gi\" }"), ["250m", "20Gi", "", "20Gi"]);
    assert_eq!(amounts("limits = { cpu = \"100m\" }"), ["100m", "512Mi", "100m", "16Gi"]);
}

#[test]
fn following_the_advice_on_a_small_memory_limit_clears_the_warning() {
    let warnings = |limit: &str, more: &str| {
        checked(&format!("[resources]\nlimits = {{ memory = \"{limit}\" }}\n{more}")).warnings
    };
    for limit in ["200Mi", "512Mi", "1Gi", "2Gi", "4Gi"] {
        let help = warnings(limit, "").remove(0).help.expect("advice");
        assert!(help.ends_with("raise the limit to 5Gi"), "{help}");
        let quota = help.split('"').nth(1).expect("a quota");
        assert!(warnings(limit, &format!("[etcd]\nquota = \"{quota}\"\n")).is_empty(), "{help}");
    }
    assert!(warnings("5Gi", "").is_empty() && warnings("none", "").is_empty());
}

#[test]
fn etcd_version_is_pinned_by_cluster_version_or_a_full_image_tag() {
    let version = |more: &str| {
        let Checked { stack, warnings, .. } = checked(more);
        (stack.version.to_string(), stack.version_pinned, stack.image.tag, warnings.len())
    };
    let expected =
        |version: &str, pinned, tag: &str, warnings| (version.to_owned(), pinned, tag.to_owned(), warnings);
    assert_eq!(version(""), expected("3.6.18", false, "v3.6.18", 0));
    assert_eq!(version("[cluster]\nversion = \"3.7.3\""), expected("3.7.3", true, "v3.7.3", 0));
    assert_eq!(version("[image]\ntag = \"3.5.21-0\""), expected("3.5.21", true, "3.5.21-0", 0));
    assert_eq!(version("[image]\ntag = \"v3.6\""), expected("3.6.18", false, "v3.6", 2));
    assert_eq!(
        version("[cluster]\nversion = \"3.6.18\"\n[image]\ntag = \"v3.6.18-arm64\""),
        expected("3.6.18", true, "v3.6.18-arm64", 0)
    );
}

#[test]
fn auto_compaction_accepts_a_duration_or_a_revision_count_or_off() {
    let kept =
        |text: &str| checked(&format!("[etcd]\nauto_compaction = {text:?}")).stack.etcd.auto_compaction;
    assert_eq!(kept("1h30m"), Compaction::Periodic(5400));
    assert_eq!(kept("1000 revisions"), Compaction::Revisions(1000));
    assert_eq!(kept("off"), Compaction::Off);
}

#[test]
fn pvcs_are_retained_by_default_on_scale_down_and_destroy() {
    let policy = |more: &str| checked(more).stack.storage.on_scale_down;
    assert_eq!(policy(""), OnScaleDown::Retain);
    assert_eq!(policy("[storage]\non_scale_down = \"retain\""), OnScaleDown::Retain);
    assert_eq!(policy("[storage]\non_scale_down = \"delete\""), OnScaleDown::Delete);
    let ends = |more: &str| checked(more).stack.storage.on_destroy;
    assert_eq!(ends(""), OnScaleDown::Retain);
    assert_eq!(ends("[storage]\non_destroy = \"delete\""), OnScaleDown::Delete);
}

#[test]
fn default_quota_scales_with_the_volume_size_up_to_8_gib() {
    let quota = |size: &str| checked(&format!("[storage]\nsize = {size:?}")).stack.etcd.quota >> 20;
    assert_eq!((quota("2Gi"), quota("8Gi"), quota("100Gi")), (921, 3686, 8192));
}

#[test]
fn role_permission_never_uses_the_empty_key_that_etcd_rejects() {
    assert_eq!(etcdctl_stack::value::access::Keys::between("", "m").start, [0]);
    let file = |key: &str| {
        let role =
            format!("[[auth.roles]]\nname = \"r\"\npermissions = [{{ key = {key:?}, access = \"read\" }}]");
        etcdctl_stack::stack::parse_and_check(
            "a.toml",
            &format!("[stack]\nname = \"a\"\nnamespace = \"a\"\n[auth]\nenabled = true\n{role}"),
        )
    };
    assert!(file("k").is_ok());
    assert!(file("").is_err());
}

#[test]
fn check_reports_conflicting_or_unsafe_settings_with_one_finding_each() {
    let user = |name: &str| format!("[[tls.users]]\nname = '{name}'\nnamespace = 'db'\nsecret = 'etcd'\n");
    let cases = [
        (user("a") + &user("b"), "already used by the user `a`"),
        (
            user("a") + "[network]\npolicy = true\nallow_clients = [{ podSelector = {} }]",
            "keeps the namespace `db` out",
        ),
        (
            "annotations.'reflector.v1.k8s.emberstack.com/reflection-allowed' = 'true'".to_owned(),
            "lets the CAs",
        ),
        (
            "[auth]\nenabled = true\nusers = [{ name = 'a', password_secret = 'p' }]".to_owned(),
            "needs a certificate too",
        ),
        ("[monitoring]\nrules = true".to_owned(), "no PodMonitor"),
        ("[image]\nrepository = 'bitnamilegacy/etcd'".to_owned(), "Bitnami's image"),
    ];
    for (rest, words) in cases {
        let found = parse_and_check("a.toml", &format!("[stack]\nname = 'a'\nnamespace = 'a'\n{rest}\n"));
        let found = found.map_or_else(|findings| findings.all, |checked| checked.warnings);
        assert_matches!(&found[..], [only] if only.message.contains(words), "{rest}: {}", rendered(&found));
    }
}
