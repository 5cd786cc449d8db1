//! A stack file that was written in YAML gets one error that says so, not one for each line.

use super::{
    finding::Finder,
    places::{Lines, Places},
    source::NamedText,
};

/// The only finding about a text that begins as YAML does, and has no table of TOML.
pub(super) fn mistaken(name: &str, text: &str) -> Option<Finder> {
    let mut lines = text.trim_start_matches('\u{feff}').lines().map(str::trim).enumerate();
    let (number, first) =
        lines.find(|(_, line)| !line.is_empty() && !line.starts_with(['#', '%']) && *line != "---")?;
    let key =
        first.split_whitespace().next().filter(|word| word.ends_with(':') && !word.contains(['=', '[']))?;
    if text.lines().any(|line| line.starts_with('[')) {
        return None;
    }
    // Nothing else is shown: the passwords in a chart's values would not be recognized.
    let shown = format!("{}{key}", "\n".repeat(number));
    let (span, lines) = (number..shown.len(), Lines::of(&shown));
    let places = Places { file: name.to_owned(), ..Places::default() };
    let mut finder = Finder::new(places, NamedText::new(name, shown, lines));
    finder.misread.push(0..number + 1);
    finder.syntax(span, "this looks like YAML, but a stack file is TOML").label("TOML has `[table]` and `key = value`").help(
        "`etcdctl-stack init` writes a file to start from. With `--from VALUES --chart CHART`, it translates the \
         values of a Helm chart",
    );
    Some(finder)
}
