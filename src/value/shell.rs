//! Text that is safe to show in a terminal, and to paste into a shell.

/// Text whose control characters are written out: `\u{1b}`.
pub fn plain(text: &str) -> String {
    let shown = |c: char| if c.is_control() { c.escape_default().to_string() } else { c.to_string() };
    text.chars().map(shown).collect()
}

/// A file name, quoted for a shell, in a command to copy.
pub fn quoted(name: &str) -> String {
    let bare = |c: char| c.is_alphanumeric() || "/._-+=:,@%".contains(c);
    if !name.is_empty() && name.chars().all(bare) {
        name.to_owned()
    } else {
        format!("'{}'", plain(name).replace('\'', r"'\''"))
    }
}

pub(crate) const PROGRAM: &str = "etcdctl-stack";

/// Stands for the stack in an advised command: `` `etcdctl-stack status FILE` ``.
pub(crate) const FILE: &str = "FILE";

/// The verb of `etcdctl-stack VERB STACK FLAGS`, and its flags, each after a space.
pub(crate) fn verb_and_flags<'a>(command: &'a str, stack: &str) -> Option<(&'a str, &'a str)> {
    let words = command.strip_prefix(PROGRAM)?.strip_prefix(' ')?;
    let group = if words.starts_with("guard ") { "guard ".len() } else { 0 };
    let (verb, rest) = words.split_at(group + words[group..].find(' ')?);
    let flags = rest[1..].strip_prefix(stack)?;
    (flags.is_empty() || flags.starts_with(' ')).then_some((verb, flags))
}

/// A text in which each command in backquotes is replaced, if there is something to replace it with.
pub(crate) fn with_commands(text: &str, instead: impl Fn(&str) -> Option<String>) -> String {
    let mut parts: Vec<String> = text.split('`').map(str::to_owned).collect();
    // Quoted logs and keys can have a single backquote, so pairs cannot be counted.
    if let [_, between @ .., _] = parts.as_mut_slice() {
        for part in between {
            if let Some(whole) = instead(part) {
                *part = whole;
            }
        }
    }
    parts.join("`")
}

/// A text whose advised commands have this stack in the place of `FILE`.
pub(crate) fn with_stack(text: &str, stack: &str) -> String {
    with_commands(text, |command| {
        verb_and_flags(command, FILE).map(|(verb, flags)| format!("{PROGRAM} {verb} {stack}{flags}"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_advised_command_gets_the_stack() {
        let advice =
            "it`s gone: `etcdctl-stack guard pause FILE`, then `etcdctl-stack plan FILE --prefix FILE`";
        let named =
            "it`s gone: `etcdctl-stack guard pause a.toml`, then `etcdctl-stack plan a.toml --prefix FILE`";
        assert_eq!(with_stack(advice, "a.toml"), named);
        let others = "etcdctl-stack plan FILE `apply FILE`, BAD FILE, `etcdctl-stack plan FILES`, `etcdctl-stack plan`";
        assert_eq!(with_stack(others, "a.toml"), others);
    }
}
