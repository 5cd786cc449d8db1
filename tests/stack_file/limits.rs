//! Tests stack files that are generated in code because they are large or contain invisible characters.

use etcdctl_stack::{
    stack::{Finding, parse_and_check, parse_stored},
    value::limit,
    world::recording::Recording,
};

use crate::{checked, rendered};

const START: &str = "[stack]\nname = \"orders\"\nnamespace = \"etcd\"\n";

/// All that is found in a text.
fn findings(text: &str) -> Vec<Finding> {
    parse_and_check("a.toml", text).map_or_else(|findings| findings.all, |checked| checked.warnings)
}

/// The same as `line:column message: label`.
fn found(text: &str) -> Vec<String> {
    let one = |finding: &Finding| {
        let start = &serde_json::json!(finding)["range"]["start"];
        format!("{}:{} {finding}: {}", start["line"], start["column"], finding.label)
    };
    findings(text).iter().map(one).collect()
}

#[test]
fn etcd_3_5_before_3_5_11_is_rejected_as_a_version_or_an_image_tag() {
    for (table, key) in [("cluster", "version"), ("image", "tag")] {
        for inherited in ["", "[inherited]\nlabels = { app = \"etcd\" }\n"] {
            let file = |version: &str| format!("{START}{inherited}[{table}]\n{key} = \"{version}\"\n");
            let codes = |version| findings(&file(version)).iter().map(|one| one.code).collect::<Vec<_>>();
            assert_eq!([codes("3.5.0"), codes("3.5.10")], [["stack::bad_version"]; 2]);
            assert!(codes("3.5.11").is_empty() && codes("3.6.0").is_empty());
            assert_eq!(codes("3.4.3").is_empty(), !inherited.is_empty());
        }
    }
}

#[test]
fn stored_stack_file_that_fails_newer_checks_is_read_with_warnings() {
    let text = format!("{START}[cluster]\nversion = \"3.5.9\"\n[maintenance]\ndefragment = \"0 0 30 2 *\"\n");
    assert!(parse_and_check("a.toml", &text).is_err());
    let stored = parse_stored("a.toml", &text).expect("it was accepted once");
    assert_eq!((stored.stack.version.to_string().as_str(), stored.warnings.len()), ("3.5.9", 2));
    assert!(etcdctl_stack::desired::enables_auth(&format!("{text}[auth]\nenabled = true\n")));
    assert!(parse_stored("a.toml", &text.replace("3.5.9", "3.9.0")).is_err());
}

#[test]
fn annotation_size_limit_applies_to_the_merged_annotations_of_each_object() {
    let table = |name: &str, key: &str, bytes: usize| {
        format!("[{name}.annotations]\n{key} = \"{}\"\n", "x".repeat(bytes - key.len()))
    };
    let most = 255 << 10;
    // The Service's own annotation replaces that of the stack, and pods get neither.
    checked(&["stack", "service", "pod"].map(|name| table(name, "a", most)).concat());
    for name in ["stack", "service", "pod"] {
        let message = format!("`{name}.annotations` has 261121 bytes, but the limit is 261120");
        let expected = [format!("5:5 {message}: the largest, with 261121 bytes")];
        assert_eq!(found(&format!("{START}{}", table(name, "a", most + 1))), expected);
    }
    let both =
        findings(&format!("{START}{}{}", table("stack", "a", 200_000), table("service", "b", 100_000)));
    let shown = rendered(&both);
    assert!(shown.contains("300000 bytes together with `stack.annotations`"), "{shown}");
    assert!(shown.contains("a.toml:7:5") && shown.len() < 1000, "{shown}");
}

#[test]
fn extra_env_and_extra_args_must_fit_the_linux_argument_length_limit() {
    for (table, name, before) in [("extra_env", "A", "A="), ("extra_args", "cors", "--cors=")] {
        let file = |bytes: usize| {
            format!("{START}[etcd.{table}]\n{name} = \"{}\"\n", "x".repeat(bytes - before.len()))
        };
        assert_eq!((found(&file(131_071)).len(), found(&file(131_072)).len()), (0, 1));
    }
}

#[test]
fn stack_file_size_limit_includes_json_escaping_in_the_journal() {
    let with_comment = |comment: String| findings(&format!("{START}#{comment}"));
    // `START` has 4 quotes and 3 line breaks.
    let room = limit::STACK_FILE.most as usize - START.len() - 7 - "#".len();
    assert!(with_comment("x".repeat(room)).is_empty());
    for comment in ["x".repeat(room + 1), "\"".repeat(room / 2 + 1)] {
        let shown = rendered(&with_comment(comment));
        assert!(shown.contains("bytes in the journal: it exceeds the limit of 992 KiB"), "{shown}");
    }
}

#[test]
fn journal_with_the_largest_stack_file_fits_in_a_config_map() {
    let recording = Recording::read(include_str!("../../state/quickstart.json")).expect("a recording");
    let mut journal = recording.observed().live.journal.found().expect("a journal").clone();
    let run = journal.run.as_mut().expect("a run");
    run.stack = "x".repeat(limit::STACK_FILE.most as usize);
    run.actions = vec!["a".repeat(64); 100];
    let past = serde_json::json!({
        "digest": run.digest, "who": "w".repeat(100), "tool_version": run.tool_version,
        "started_at": run.started_at, "finished_at": run.started_at, "summary": "s".repeat(100), "steps": run.steps,
        "snapshot": { "path": "p".repeat(150), "revision": 1, "sha256": "5".repeat(64), "saved_at": run.started_at },
    });
    journal.history = vec![serde_json::from_value(past).expect("a past run"); 30];
    let bytes = serde_json::to_string(&journal).expect("plain data").len();
    assert!(bytes < 1 << 20, "a ConfigMap cannot hold {bytes} bytes");
}

#[test]
fn error_in_a_very_long_line_shows_its_location_without_the_line() {
    let shown = rendered(&findings(&format!("{START}[cluster]\nmembers = {}true\n", " ".repeat(70_000))));
    assert!(shown.contains("a.toml:5:70011: this is a boolean") && shown.len() < 1000, "{shown}");
}

#[test]
fn invisible_and_typographic_characters_are_reported_with_their_location() {
    let table = [
        ("name =", "name\u{a0}=", "2:5 this line contains a no-break space (U+00A0): here"),
        ("= \"etcd\"", "=\u{202f}\"etcd\"", "3:12 this line contains a no-break space (U+202F): here"),
        ("[stack]", "\u{200b}[stack]", "1:1 this line contains a zero-width space (U+200B): here"),
        ("namespace", "\u{feff}namespace", "3:1 this line contains a byte order mark (U+FEFF): here"),
        ("\"orders\"", "“orders”", "2:8 this line contains a typographic quote (U+201C): here"),
        ("\"orders\"", "\"orders”", "2:15 this line contains a typographic quote (U+201D): here"),
        (
            "\n",
            "\r",
            "1:8 a line ends with only a carriage return (CR), which TOML does not allow: the first such line",
        ),
        (
            "orders",
            "or\u{ad}ders",
            "2:8 `stack.name` is not a valid stack name: contains a soft hyphen (U+00AD)",
        ),
        (
            "\"etcd\"",
            "\"etcd\"\n[storage]\nsize = \"8Gi\u{a0}\"",
            "5:8 `storage.size` is not a valid quantity: contains a no-break space (U+00A0)",
        ),
        (
            "\"etcd\"",
            "\"etcd\"\ncontext = \"prod\u{200b}\"",
            "4:11 `stack.context` contains a zero-width space (U+200B): this character is part of the value",
        ),
    ];
    for (plain, odd, expected) in table {
        assert_eq!(found(&START.replace(plain, odd)), [expected], "{odd:?}");
    }
    let fence =
        |line| format!("{line}:1 this line is a Markdown code fence, not TOML: copied along with the file");
    assert_eq!(found(&format!("```toml\n{START}```\n")), [fence(1), fence(5)]);
}

#[test]
fn comments_and_annotations_can_have_any_character() {
    let text = format!("\u{feff}{START}# “a\u{a0}b”\n[pod.annotations]\nnote = \"“a\u{a0}b”\"\n");
    assert_eq!(found(&text.replace('\n', "\r\n")), [""; 0]);
    // Nor are they blamed for another mistake on their line.
    assert!(!found(&format!("{START}context = \"a\u{a0}b\" x # “c”\n")).concat().contains("U+"));
}

#[test]
fn secrets_stay_hidden_in_a_file_with_odd_line_endings() {
    let text = format!("[etcd.extra_env]\nA = \"TOPSECRET\"\n{START}").replace('\n', "\r");
    let all = findings(&text);
    assert!(!all.is_empty() && !(rendered(&all) + &serde_json::json!(all).to_string()).contains("TOPSECRET"));
}

#[test]
fn secrets_stay_hidden_if_the_equals_sign_is_missing() {
    let keys = [
        "[cluster]\ntoken",
        "[cluster]\n\"token\"",
        "[etcd.extra_env]\nPASSWORD",
        "[etcd]\nextra_env.PASSWORD",
        "[etcd]\nextra_env:\n  PASSWORD",
        "cluster = { token",
    ];
    let values = ["TOPSECRET", "\"TOPSECRET\"", "TOPSECRET==", "\"TOPSECRET==\""];
    for separator in [": ", ":", " "] {
        let mut mistakes = vec![format!("[backup]\nendpoint{separator}\"https://user:TOPSECRET@host\"")];
        mistakes.push(format!("[etcd]\nextra_env{separator}\n  PASSWORD = \"TOPSECRET\""));
        for key in keys {
            mistakes.extend(values.map(|value| format!("{key}{separator}{value}")));
        }
        for mistake in mistakes {
            let all = findings(&format!("{mistake}\n{START}"));
            assert!(!all.is_empty(), "{mistake}");
            let output = rendered(&all) + &serde_json::json!(all).to_string();
            assert!(!output.contains("TOPSECRET"), "{mistake}\n{output}");
        }
    }
}
