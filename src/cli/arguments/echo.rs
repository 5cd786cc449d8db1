//! Escapes the arguments that clap repeats in its errors. A file name from a shell glob can have control characters.

use std::error::Error as _;

use clap::{
    Error,
    error::{ContextKind, ContextValue},
};

use crate::value::shell::plain;

/// Returns the error's text, without colours and with the repeated arguments escaped. Returns `None`, and leaves the
/// error unchanged, if no argument needs escaping.
pub fn escape_echoed_arguments(error: &mut Error) -> Option<String> {
    let unsafe_arguments = error.context().filter_map(|(kind, value)| match value {
        ContextValue::String(typed) if plain(typed) != *typed => Some((kind, typed.clone())),
        _ => None,
    });
    let unsafe_arguments: Vec<(ContextKind, String)> = unsafe_arguments.collect();
    if unsafe_arguments.is_empty() {
        return None;
    }
    for (kind, typed) in unsafe_arguments {
        error.insert(kind, ContextValue::String(plain(&typed)));
        // Drop any tip that repeats the argument, because pasting the escaped form would not work.
        if let Some(ContextValue::StyledStrs(mut tips)) = error.remove(ContextKind::Suggested) {
            tips.retain(|tip| !tip.ansi().to_string().contains(&typed));
            if !tips.is_empty() {
                error.insert(ContextKind::Suggested, ContextValue::StyledStrs(tips));
            }
        }
    }
    let mut styled = error.render().ansi().to_string();
    // The error of a value parser may repeat the argument too, and clap cannot replace that error.
    if let Some(reason) = error.source().map(|reason| format!(": {reason}")) {
        styled = styled.replacen(&reason, &plain(&reason), 1);
    }
    Some(anstream::adapter::strip_str(&styled).to_string())
}

#[cfg(test)]
mod tests {
    use clap::{Arg, Command};

    use super::*;

    fn escaped_error(argument: &str) -> Option<String> {
        let reject = |typed: &str| Err::<String, String>(format!("`{typed}` is not a time"));
        let command = Command::new("tool")
            .arg(Arg::new("time").long("time").value_parser(reject))
            .arg(Arg::new("file"));
        escape_echoed_arguments(&mut command.try_get_matches_from(["tool", "a.toml", argument]).unwrap_err())
    }

    #[test]
    fn control_characters_are_escaped_wherever_clap_repeats_an_argument() {
        for (start, times) in [("", 1), ("--", 1), ("--time=", 2)] {
            let text = escaped_error(&format!("{start}a\u{1b}[2J\n::error::\u{202e}")).unwrap();
            assert_eq!(text.matches(r"a\u{1b}[2J\n::error::\u{202e}").count(), times, "{text}");
            assert!(text.split('\n').all(|line| plain(line) == line && !line.starts_with("::")), "{text}");
        }
    }

    #[test]
    fn error_about_an_ordinary_argument_is_left_to_clap() {
        assert_eq!(escaped_error("b.toml"), None);
    }
}
