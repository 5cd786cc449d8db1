use miette::{GraphicalReportHandler, GraphicalTheme};

use super::*;
use crate::{stack::parse_and_check, value::shell::plain};

const HEAD: &str = "[stack]\nname = 'a'\nnamespace = 'b'\n";

fn findings(name: &str, text: &str) -> Vec<Finding> {
    parse_and_check(name, text).map_or_else(|findings| findings.all, |checked| checked.warnings)
}

fn render(findings: &[Finding]) -> String {
    let handler = GraphicalReportHandler::new_themed(GraphicalTheme::unicode_nocolor()).with_width(200);
    let mut text = String::new();
    for finding in findings {
        handler.render_report(&mut text, finding).unwrap();
    }
    text
}

#[test]
fn unsafe_characters_from_the_file_and_its_name_are_escaped() {
    let long_line = format!("labels = {{ \"x\\u001b\" = 'v' }} #{}", "x".repeat(5000));
    for (more, expected) in [
        (r#"labels = { "x\u001b[2J" = "v" }"#, r"`x\u{1b}[2J` is not a valid label"),
        (r#"labels = { "x\n::error::" = "v" }"#, r"`x\n::error::` is not a valid label"),
        ("[[auth.users]]\nname = \"a\u{202e}b\"", r#"name = "a\u{202e}b""#),
        ("\u{1b}\u{9b} = 1", r"\u{1b}\u{9b} = "),
        (&long_line, r"see a\u{1b}\n::error::.toml:4:"),
    ] {
        let found = findings("a\u{1b}\n::error::.toml", &format!("{HEAD}{more}\n[cluster]\nmembers = 3\n"));
        let shown = render(&found);
        assert!(shown.contains(expected) && shown.contains(r"a\u{1b}\n::error::.toml"), "{shown}");
        assert!(shown.split('\n').all(|line| plain(line) == line && !line.starts_with("::")), "{shown}");
        for object in found.iter().map(|finding| json!(finding)) {
            for field in ["summary", "detail", "file", "snippet"] {
                let text = object[field].as_str().unwrap();
                assert_eq!(plain(text), text);
            }
        }
    }
}

#[test]
fn underline_follows_the_escapes_but_the_heading_has_the_column_in_the_file() {
    let text = "stack = { context = '\u{200b}', name = 7, namespace = 'b' }\r\ncluster.members = 3\r\n";
    let mut found = findings("a.toml", text);
    found.retain(|finding| finding.key == "stack.name");
    let shown = render(&found);
    let column_of = |wanted: char| {
        let mut lines = shown.lines().skip_while(|line| !line.contains("context"));
        lines.find_map(|line| line.chars().position(|c| c == wanted))
    };
    assert!(shown.contains(r"context = '\u{200b}'") && !shown.contains(r"\r"), "{shown}");
    assert_eq!(column_of('┬'), column_of('7'), "{shown}");
    assert!(shown.contains(&format!("a.toml:1:{}]", text.find('7').unwrap() + 1)), "{shown}");
}

#[test]
fn only_our_own_text_can_look_like_a_command() {
    let planted = findings("a.toml", &format!("{HEAD}labels = {{ 'kubectl delete ns b' = 'v' }}"));
    let shown = render(&planted);
    assert!(shown.contains("'kubectl delete ns b' is not a valid label"), "{shown}");
    assert!(!shown.contains("`kubectl"), "{shown}");
    assert!(render(&findings("a.toml", "stack:\n  name: a\n")).contains("`etcdctl-stack init` writes"));
}

#[test]
fn odd_character_gets_the_same_label_whichever_rule_rejects_it() {
    for (key, text) in [
        ("stack.name", "[stack]\nname = 'a\u{a0}b'\nnamespace = 'b'\n".to_owned()),
        ("storage.size", format!("{HEAD}[storage]\nsize = '8Gi\u{a0}'\n")),
    ] {
        let found = findings("a.toml", &text);
        let error = found.iter().find(|finding| finding.key == key).unwrap();
        assert_eq!(error.shown_label(), "contains a no-break space (U+00A0)");
        assert_eq!(error.shown_help().unwrap(), "replace it with a plain space, or delete it");
    }
}
