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
