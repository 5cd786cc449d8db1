//! Tests how `extends` merges shared defaults, and which file each error points to.

use etcdctl_stack::stack::{
    Extended, Findings, Shared, Unusable, parse_and_check, parse_extended, parse_stored,
};
use serde_json::json;

use crate::{read, toml_files};

const OWN: &str = "extends = [\"_a.toml\", \"_b.toml\"]\n[stack]\nname = \"orders\"\n";
const NAMESPACE: &str = "[stack]\nnamespace = \"etcd\"\n";

fn extended(own: &str, a: &str, b: &str) -> Result<Extended, Findings> {
    parse_extended("orders.toml", own, |path| {
        let text = [("_a.toml", a), ("_b.toml", b)].into_iter().find(|(name, _)| *name == path);
        let missing = Unusable { why: "it does not exist".into(), help: "create it" };
        text.map(|(name, text)| Shared { name: name.into(), text: text.into() }).ok_or(missing)
    })
}

/// Each finding as `file:line code`.
fn found(own: &str, a: &str, b: &str) -> Vec<String> {
    let all = json!(extended(own, a, b).expect_err("a mistake"));
    let one = |one: &serde_json::Value| {
        format!("{}:{} {}", one["file"], one["range"]["start"]["line"], one["code"])
    };
    all.as_array().into_iter().flatten().map(|finding| one(finding).replace('"', "")).collect()
}

#[test]
fn later_shared_file_overrides_scalars_and_lists_but_merges_tables() {
    let a = format!(
        "{NAMESPACE}labels = {{ team = \"a\", tier = \"1\" }}\n[cluster]\nmembers = 5\n[tls.server]\nextra_dns_names = [\"a\", \"b\"]\n"
    );
    let b = "[stack.labels]\nteam = \"b\"\n[cluster]\nmembers = 7\n[tls.server]\nextra_dns_names = [\"c\"]\n";
    let merged = extended(&format!("{OWN}[cluster]\nmembers = 1\n"), &a, b).expect("good");
    let alone = "[stack]\nname = \"orders\"\nnamespace = \"etcd\"\nlabels = { team = \"b\", tier = \"1\" }\n\
                 [cluster]\nmembers = 1\n[tls.server]\nextra_dns_names = [\"c\"]\n";
    assert_eq!(merged.checked.stack, parse_and_check("alone", alone).expect("good").stack);
    let places =
        ["stack.labels.tier", "stack.labels.team", "cluster.members", "tls.server.extra_dns_names[1]"];
    let places = places.map(|key| merged.checked.places.of(key).unwrap_or_default());
    assert_eq!(places, ["_a.toml:3:31", "_b.toml:2:8", "orders.toml:5:11", ""]);
}

/// The digest covers the serialized stack, and the journal holds the merged text.
#[test]
fn moving_all_keys_of_an_example_to_a_shared_file_changes_nothing() {
    for path in toml_files("stacks") {
        let text = read(&path);
        let before = parse_and_check("before", &text).expect("good").stack;
        let name = text.lines().find(|line| line.starts_with("name = ")).expect("a name");
        let own = format!("extends = [\"_a.toml\"]\n[stack]\n{name}\n");
        let merged = extended(&own, &text.replacen(&format!("\n{name}"), "", 1), "").expect("good");
        assert_eq!(json!(merged.checked.stack), json!(before), "{}", path.display());
        assert_eq!(parse_stored("stored", &merged.text).expect("it stands alone").stack, before);
    }
}

#[test]
fn rollout_wave_does_not_affect_the_plan_digest() {
    let with =
        |wave: &str| json!(extended(&format!("{OWN}{wave}"), NAMESPACE, "").expect("good").checked.stack);
    assert_eq!(with("wave = 1\n"), with(""));
}

#[test]
fn errors_point_to_the_shared_or_stack_file_that_contains_them() {
    let table: [(&str, &str, &[&str]); 8] = [
        ("", "\n[cluster]\nmembrs = 3\n", &["_b.toml:3 stack::unknown_key"]),
        ("", "[storage]\nsize = \"lots\"\n", &["_b.toml:2 stack::bad_quantity"]),
        (
            "[storage]\nsize = \"lots\"\n",
            "[storage]\nsize = \"1Gi\"\n",
            &["orders.toml:5 stack::bad_quantity"],
        ),
        ("", "[cluster\n", &["_b.toml:1 stack::syntax"]),
        ("", "extends = [\"_b.toml\"]\n", &["_b.toml:1 stack::not_shared"]),
        ("", "[stack]\nname = \"x\"\n", &["_b.toml:2 stack::not_shared"]),
        ("", "[inherited]\n", &["_b.toml:1 stack::not_shared"]),
        ("", "\n[tls.ca]\n", &["_b.toml:2 stack::missing_key"]),
    ];
    for (own, b, expected) in table {
        assert_eq!(found(&format!("{OWN}{own}"), NAMESPACE, b), expected, "{own}{b}");
    }
    assert_eq!(found(OWN, "", ""), ["orders.toml:2 stack::missing_key"]);
    assert!(extended(&format!("{OWN}[tls.ca]\nsecret = \"ca\"\n"), NAMESPACE, "[tls.ca]\n").is_ok());
}

#[test]
fn invalid_extends_path_is_reported_without_follow_on_errors() {
    for paths in ["'_c.toml'", "'a.toml'", "'/_a.toml'", "'_a.yaml'", "'..\\_a.toml'", "'_b.toml', '_b.toml'"]
    {
        let own = format!("extends = [{paths}]\n[stack]\nname = \"orders\"\n");
        assert_eq!(found(&own, NAMESPACE, ""), ["orders.toml:1 stack::extends"], "{paths}");
    }
    assert!(parse_and_check("orders.toml", OWN).is_err());
}

#[test]
fn secrets_of_a_shared_file_are_never_shown() {
    let secrets = "[cluster]\ntoken = \"TOPSECRET\"\n[etcd.extra_env]\nKEY = \"TOPSECRET\"\n";
    let shown = extended(OWN, NAMESPACE, secrets).expect("good").annotated();
    assert!(shown.contains("token = \"***\"  # _b.toml:2") && !shown.contains("TOPSECRET"), "{shown}");
    let wrong =
        extended(OWN, NAMESPACE, &secrets.replace("token", "members = 9\ntoken")).expect_err("too many");
    assert!(!crate::rendered(&wrong.all).contains("TOPSECRET"));
}
