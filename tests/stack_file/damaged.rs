//! Damages stack files that contain a secret, as people do when they edit and paste, and checks that no error or
//! warning repeats the secret.

use etcdctl_stack::stack::parse_and_check;
use proptest::{
    collection::vec,
    prelude::*,
    sample::{Index, select},
    test_runner::RngSeed,
};

use crate::rendered;

/// Every part of each secret contains this text, so a partial leak is noticed too.
const MARK: &str = "Qz7x";

const SECRETS: [&str; 7] = [
    "Qz7xA1",
    "Qz7xA Qz7xB",
    "12/Qz7xA",
    "Qz7xA/Qz7xB+Qz7xC==",
    "Qz7xA.Qz7xB",
    "Qz7xA#Qz7xB",
    "Qz7xA,Qz7xB:é",
];

/// Where people put a secret, on purpose or by mistake.
const PLACES: [&str; 15] = [
    "[cluster]\nmembers = 3\ntoken = \"SECRET\"",
    "[cluster]\ntoken = \"\"\"\nSECRET\n\"\"\"",
    "[cluster]\n# token = \"SECRET\"\nmembers = 4",
    "[cluster]\nmembers = 4 # SECRET",
    "[etcd.extra_env]\nTZ = \"UTC\"\nDB_PASS = \"SECRET\"",
    "[etcd]\nextra_env = { TZ = \"UTC\", DB_PASS = 'SECRET' }",
    "[etcd]\nextra_args = [\"--password=SECRET\"]",
    "[etcd.extra_args]\ninitial-cluster-token = \"SECRET\"",
    "[backup]\nbucket = \"s3://b\"\nsecret_access_key = \"SECRET\"",
    "[backup]\nbucket = \"s3://b\"\nendpoint = \"https://ci:SECRET@host\"",
    "[backup]\nbucket = \"s3://b\"\nendpoint = \"SECRET@host:9000\"",
    "[backup]\nbucket = \"s3://ci:SECRET@b\"",
    "[[auth.users]]\nname = \"app\"\npassword = \"SECRET\"",
    "[pod.annotations]\nvault = \"SECRET\"",
    "[default]\naws_secret_access_key = SECRET",
];

/// Each edit replaces one occurrence of its first text with the second.
const EDITS: [(&str, &str); 24] = [
    ("\"", ""),
    ("\"", "'"),
    ("\"", "“"),
    ("\"", "\"\""),
    ("\"", "\"\"\""),
    (" = ", ": "),
    (" = ", " "),
    (" = ", ""),
    (" = ", " =\n"),
    (" = ", ":\n  "),
    (" = ", " == "),
    (" = ", "s = "),
    (" ", "\u{a0}"),
    ("[", ""),
    ("[", "# ["),
    ("]", ""),
    ("]", "s]"),
    ("}", ""),
    ("# ", ""),
    ("\n", " "),
    ("\n", "\r"),
    ("\n", ",\n"),
    ("\n", "\nexport "),
    ("\n", "\n<<<<<<< HEAD\n"),
];

#[derive(Clone, Debug)]
enum Damage {
    Edit(&'static str, &'static str),
    DeleteLine,
    RepeatLine,
    MoveLineToTop,
    RemoveQuotes,
}

fn damage() -> impl Strategy<Value = Damage> {
    let edits = EDITS.map(|(old, new)| Damage::Edit(old, new));
    let others = [Damage::DeleteLine, Damage::RepeatLine, Damage::MoveLineToTop, Damage::RemoveQuotes];
    prop_oneof![3 => select(edits.to_vec()), 1 => select(others.to_vec())]
}

fn damaged(text: &str, damage: &Damage, at: Index) -> String {
    let mut lines: Vec<&str> = text.split_inclusive('\n').collect();
    let line = at.index(lines.len());
    match damage {
        Damage::Edit(old, new) => {
            let starts: Vec<usize> = text.match_indices(old).map(|(start, _)| start).collect();
            if !starts.is_empty() {
                let (before, after) = text.split_at(*at.get(&starts));
                return before.to_owned() + &after.replacen(old, new, 1);
            }
        }
        Damage::DeleteLine => lines[line] = "",
        Damage::RepeatLine => lines.insert(line, lines[line]),
        Damage::MoveLineToTop => lines[..=line].rotate_right(1),
        Damage::RemoveQuotes => return text.replace('"', ""),
    }
    lines.concat()
}

/// Returns the findings as a terminal shows them, and as JSON. Saved plans and comments are made from that JSON.
fn output(text: &str) -> String {
    let found =
        parse_and_check("a.toml", text).map_or_else(|findings| findings.all, |checked| checked.warnings);
    rendered(&found) + &serde_json::json!(found).to_string()
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 3000,
        rng_seed: RngSeed::Fixed(7),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn no_finding_about_a_damaged_file_repeats_its_secret(
        place in select(&PLACES[..]),
        secret in select(&SECRETS[..]),
        damages in vec((damage(), any::<Index>()), 0..4),
    ) {
        let whole = format!("[stack]\nname = \"a\"\nnamespace = \"b\"\n{place}\n");
        let text = damages.iter().fold(whole, |text, (damage, at)| damaged(&text, damage, *at));
        let text = text.replace("SECRET", secret);
        let output = output(&text);
        prop_assert!(!output.contains(MARK), "{text}\n{output}");
    }
}

#[test]
fn misspelt_key_is_named_with_its_suggestion_even_after_a_syntax_error() {
    for rest in ["", "version = 3.6.18\n"] {
        let output = output(&format!("[cluster]\nmembres = 3\n{rest}"));
        assert!(output.contains("unknown key `cluster.membres`"), "{output}");
        assert!(output.contains("did you mean `members`?"), "{output}");
    }
}

#[test]
fn assignment_that_was_pasted_as_a_key_is_masked() {
    for entry in ["extra_env.'DB_PASS", "extra_args.'--initial-cluster-token"] {
        let output = output(&format!("[etcd]\n{entry}={MARK}' = ''\n"));
        assert!(output.contains("=***") && !output.contains(MARK), "{output}");
    }
}

#[test]
fn odd_character_is_pointed_out_although_its_value_is_masked() {
    for (entry, wanted) in [
        ("labels = { team = 'pay–ments' }", "(U+2013)"),
        ("[etcd.extra_args]\nlog-outputs = 'std\u{200b}err'", "(U+200B)"),
    ] {
        let output = output(&format!("[stack]\nname = 'a'\nnamespace = 'b'\n{entry}\n"));
        assert!(output.contains(wanted), "{output}");
    }
}
