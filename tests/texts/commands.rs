//! Checks that the command line accepts the commands that the source code mentions or builds.

use std::{ffi::OsStr, path::Path, process::Command};

use proc_macro2::{Delimiter, TokenStream, TokenTree};

use crate::{quoted, sources, text_of};

/// Returns true if clap rejects the arguments. The binary runs in an empty directory and has no cluster, so a command
/// that parses fails soon after.
pub fn is_refused(arguments: &[impl AsRef<OsStr>]) -> bool {
    let dir = tempfile::tempdir().expect("a folder");
    let mut tool = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
    // A single word only names a command.
    tool.args(arguments).args((arguments.len() == 1).then_some("--help"));
    tool.current_dir(&dir).env_clear().env("ESTACK_KUBECONFIG", "/dev/null/kubeconfig");
    String::from_utf8_lossy(&tool.output().expect("the tool starts").stderr).contains("try '--help'")
}

fn is_line_refused(line: &str) -> bool {
    is_refused(&Vec::from_iter(line.split(' ').map(typed)))
}

/// What someone would type for a word of a command. No file can be below `/dev/null`.
fn typed(word: &str) -> &str {
    match word {
        "KIND/NAME" => "Secret/orders",
        "ID" | "{revision}" => "7",
        "CHART" => "bitnami/etcd",
        "{verb}" => "destroy",
        "{next}" => "history",
        _ if word.contains(['{', '.']) || word == "FILE" => "/dev/null/orders",
        _ => word,
    }
}

/// Collects the arguments of each `Command::tool("VERB")`, with the words that are appended in the same expression.
fn collect_built(tokens: TokenStream, found: &mut Vec<String>) {
    let tokens = Vec::from_iter(tokens);
    for (index, token) in tokens.iter().enumerate() {
        let TokenTree::Group(group) = token else { continue };
        collect_built(group.stream(), found);
        let callee = String::from_iter(tokens[index.saturating_sub(4)..index].iter().filter_map(name_of));
        if callee == "Command::tool"
            && let Some(verb) = text_of(&group.stream().to_string())
        {
            let mut line = format!("{verb} FILE");
            for word in tokens[index + 1..].chunks(3).map_while(appended_words).flatten() {
                let word = word.unwrap_or_else(|| example_value(&line).to_owned());
                line = format!("{line} {word}");
            }
            // A later statement may append the program that `connect` requires.
            if verb == "connect" && !line.contains(" -- ") {
                line += " -- etcdctl";
            }
            // The shell handles a redirection.
            found.extend(line.split(" > ").next().map(str::to_owned));
        }
    }
}

fn name_of(token: &TokenTree) -> Option<String> {
    matches!(token, TokenTree::Ident(_) | TokenTree::Punct(_)).then(|| token.to_string())
}

/// Returns the words of a call such as `.arg("--deleted")`, or `None` for any other tokens. A word that is not a
/// literal is `None`.
fn appended_words(call: &[TokenTree]) -> Option<Vec<Option<String>>> {
    let [TokenTree::Punct(_), TokenTree::Ident(method), TokenTree::Group(arguments)] = call else {
        return None;
    };
    let words = match (method.to_string().as_str(), arguments.stream().into_iter().next()?) {
        ("arg" | "syntax", _) => arguments.stream(),
        ("args", TokenTree::Group(list)) if list.delimiter() == Delimiter::Bracket => list.stream(),
        _ => return None,
    };
    let words = Vec::from_iter(words);
    let words = words.split(|token| matches!(token, TokenTree::Punct(mark) if mark.as_char() == ','));
    Some(words.filter_map(<[_]>::first).map(|first| text_of(&first.to_string())).collect())
}

/// Returns a valid value for the flag at the end of the line.
fn example_value(line: &str) -> &'static str {
    match line.rsplit(' ').next() {
        Some("--adopt") => "KIND/NAME",
        Some("--since") => "7",
        _ => "orders",
    }
}

#[test]
fn cli_accepts_every_command_that_a_message_mentions_or_builds() {
    assert!(["plot", "status FILE --recover", "apply FILE --prefix a"].into_iter().all(is_line_refused));
    let mut commands = quoted();
    commands.retain(|(_, words)| words.starts_with("etcdctl-stack "));
    let mut files = Vec::new();
    sources(Path::new("src"), &mut files);
    for (path, source) in files.iter().filter(|(_, source)| source.contains("Command::tool(")) {
        let mut built = Vec::new();
        collect_built(source.parse().expect("Rust"), &mut built);
        commands.extend(built.iter().map(|line| (path.clone(), format!("etcdctl-stack {line}"))));
    }
    assert!(commands.len() > 80, "{commands:?}");
    assert!(commands.iter().any(|(_, words)| words == "etcdctl-stack backups FILE --delete NAME"));
    commands.retain(|(_, words)| is_line_refused(&words["etcdctl-stack ".len()..]));
    assert!(commands.is_empty(), "{commands:#?}");
}
