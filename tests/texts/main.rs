//! Checks that user-facing messages use consistent terms and quote valid commands.
//!
//! The messages are extracted from the source files that format them. `make texts` prints them all as
//! one page for review.

mod commands;
mod golden;

use std::{fs, io::Write as _, path::Path, sync::LazyLock};

use proc_macro2::{Delimiter, TokenStream, TokenTree};

/// What is never said, and what is said instead.
const VOCABULARY: &[(&str, &str)] = &[
    ("anew", "recreate, or again"),
    ("remake", "recreate"),
    ("stranger", "unknown member"),
    ("ghost", "unknown member"),
    ("write down", "record"),
    ("written down", "recorded"),
    ("hand over", "release"),
    ("handed over", "released"),
    ("predecessor", "the tool that made it"),
    ("nobody is served", "unavailable, or downtime"),
    ("for ever", "forever, or never again"),
    ("in the way", "blocks"),
    ("goes on with", "resumes"),
    ("somebody", "someone"),
    ("no right to", "no permission to"),
];

/// Files whose comments are printed: as `--help`, or as descriptions in a schema.
const COMMENTS: &[&str] =
    &["src/cli/arguments", "src/cli.rs", "src/stack/file.rs", "src/output/render/json", "src/world/step"];

/// Each text of a file, in its order.
fn literals(path: &str, source: &str) -> Vec<String> {
    let tokens: TokenStream = source.parse().expect("Rust");
    let mut found = Vec::new();
    collect(tokens, COMMENTS.iter().any(|file| path.starts_with(file)), &mut found);
    found
}

fn collect(tokens: TokenStream, with_comments: bool, found: &mut Vec<String>) {
    let mut tokens = tokens.into_iter().peekable();
    let (mut is_test, mut was_comment) = (false, false);
    while let Some(token) = tokens.next() {
        match token {
            TokenTree::Punct(mark) if mark.as_char() == '#' => {
                let _inner = tokens.next_if(|next| matches!(next, TokenTree::Punct(_)));
                let Some(TokenTree::Group(attribute)) = tokens.next() else { continue };
                let text = attribute.stream().to_string().replace(' ', "");
                is_test |= text == "cfg(test)";
                let is_comment = with_comments && text.starts_with("doc=");
                if is_comment || text.starts_with("error(") {
                    let mut inside = Vec::new();
                    collect(attribute.stream(), with_comments, &mut inside);
                    match found.last_mut().filter(|_| is_comment && was_comment) {
                        Some(last) => *last += &format!(" {}", inside.concat().trim_start()),
                        None => found.extend(inside),
                    }
                }
                was_comment = is_comment;
                continue;
            }
            TokenTree::Punct(mark) if mark.as_char() == ';' => is_test = false,
            // What follows `#[cfg(test)]`, up to its end.
            TokenTree::Group(group) if is_test && group.delimiter() == Delimiter::Brace => is_test = false,
            TokenTree::Group(group) => collect(group.stream(), with_comments, found),
            TokenTree::Literal(literal) => found.extend(text_of(&literal.to_string())),
            TokenTree::Punct(_) | TokenTree::Ident(_) => {}
        }
        was_comment = false;
    }
}

/// A string literal without its quotes, and with its lines joined as Rust joins them.
fn text_of(literal: &str) -> Option<String> {
    let inner = literal.trim_start_matches('r').trim_matches('#');
    let inner = inner.strip_prefix('"')?.strip_suffix('"')?;
    let mut lines = inner.split("\\\n").map(str::trim_start);
    let first = lines.next().unwrap_or_default().to_owned();
    Some(lines.fold(first, |text, line| text + line).replace("\\\"", "\""))
}

/// Whether a literal is a sentence, or a part of one, and no name or pattern.
fn is_for_people(text: &str) -> bool {
    let words =
        text.split_whitespace().filter(|word| word.chars().all(|c| c.is_alphabetic() || "',.:;".contains(c)));
    words.count() > 1
}

/// Whether a text has these words, and not only their letters.
fn says(text: &str, words: &str) -> bool {
    let text = text.to_lowercase();
    text.match_indices(words).any(|(at, _)| {
        let around = [text[..at].chars().next_back(), text[at + words.len()..].chars().next()];
        !around.into_iter().flatten().any(char::is_alphabetic)
    })
}

fn sources(path: &Path, found: &mut Vec<(String, String)>) {
    if path.is_dir() && !path.ends_with("tests") {
        let mut inside: Vec<_> =
            fs::read_dir(path).expect("readable").map(|one| one.expect("readable").path()).collect();
        inside.sort();
        inside.iter().for_each(|path| sources(path, found));
    } else if path.extension().is_some_and(|ending| ending == "rs") && !path.ends_with("tests.rs") {
        found.push((path.display().to_string(), fs::read_to_string(path).expect("readable")));
    }
}

/// Each file with its literals. Reading them takes seconds.
static LITERALS: LazyLock<Vec<(String, Vec<String>)>> = LazyLock::new(|| {
    let mut files = Vec::new();
    sources(Path::new("src"), &mut files);
    files.into_iter().map(|(path, source)| (path.clone(), literals(&path, &source))).collect()
});

fn pages() -> Vec<(String, Vec<String>)> {
    let mut pages = LITERALS.clone();
    pages.iter_mut().for_each(|(_, texts)| texts.retain(|text| is_for_people(text)));
    pages
}

#[test]
fn messages_use_only_the_standard_term_for_each_concept() {
    let wrong: Vec<String> = pages()
        .into_iter()
        .flat_map(|(path, texts)| texts.into_iter().map(move |text| (path.clone(), text)))
        .filter_map(|(path, text)| {
            let (_, instead) = VOCABULARY.iter().find(|(never, _)| says(&text, never))?;
            Some(format!("{path}: \"{text}\"\n    say: {instead}"))
        })
        .collect();
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

/// Everything in backquotes, with its file.
fn quoted() -> Vec<(String, String)> {
    let mut all = Vec::new();
    for (path, texts) in &*LITERALS {
        for text in texts {
            all.extend(text.split('`').skip(1).step_by(2).map(|words| (path.clone(), words.to_owned())));
        }
    }
    all
}

#[test]
fn messages_use_pvc_and_ca_instead_of_claim_and_authority() {
    // Their texts are stored in objects or recordings, and so are part of digests.
    let stored =
        ["src/desired/certificates.rs", "src/desired/guard/mandate.rs", "src/world/recording/earlier.rs"];
    let others = [
        "claim template",
        "certificate authority (CA)",
        "is not for an authority",
        "{authority}",
        "{AUTHORITY}",
        "`certificate-authority`",
        ".claim`",
    ];
    // The descriptions in schemas use the names of their fields.
    let schemas = ["src/output/render/json/", "src/world/step"];
    let mut pages = pages();
    pages.retain(|(path, _)| !stored.iter().chain(&schemas).any(|start| path.starts_with(start)));
    let mut wrong: Vec<String> = pages.into_iter().flat_map(|(_, texts)| texts).collect();
    wrong.retain(|text| {
        let text = others.iter().fold(text.clone(), |text, other| text.replace(other, ""));
        ["claim", "claims", "authority", "authorities"].iter().any(|word| says(&text, word))
    });
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn commands_in_messages_include_the_program_name_and_use_the_command_builder() {
    let mut wrong = quoted();
    wrong.retain(|(path, words)| {
        let lacks_program =
            words.split(' ').any(|word| word == "FILE") && !words.starts_with("etcdctl-stack ");
        // These can build a `Command`.
        let is_spelt_out =
            ["src/plan", "src/report", "src/engine"].iter().any(|group| path.starts_with(group))
                && ["plan", "apply", "destroy"].iter().any(|verb| words.contains(&format!("{verb} FILE -")));
        lacks_program || is_spelt_out
    });
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
#[ignore = "prints every text, for `make texts`"]
fn page() {
    for (path, texts) in pages().into_iter().filter(|(_, texts)| !texts.is_empty()) {
        let lines: String = texts.iter().map(|text| format!("  {text}\n")).collect();
        std::io::stdout().write_all(format!("\n{path}\n{lines}").as_bytes()).expect("written");
    }
}
