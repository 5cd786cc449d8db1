//! Detects a stack file that was written in YAML, so that we report one clear error instead of one per line.

use super::{
    finding::Finder,
    mask::mask_unparsed,
    places::{Lines, Places},
    source::NamedText,
};

/// Returns a `Finder` with a single error if the text starts with a YAML key and has no TOML table header.
pub(super) fn detect_yaml(name: &str, text: &str) -> Option<Finder> {
    let mut lines = text.lines().map(str::trim).enumerate();
    let (number, first) =
        lines.find(|(_, line)| !line.is_empty() && !line.starts_with(['#', '%']) && *line != "---")?;
    let key =
        first.split_whitespace().next().filter(|word| word.ends_with(':') && !word.contains(['=', '[']))?;
    if text.lines().any(|line| line.starts_with('[')) {
        return None;
    }
    // One key is enough to show the mistake.
    let shown = "\n".repeat(number) + &mask_unparsed(key);
    let span = number..shown.len();
    let lines = Lines::of(&shown);
    let places = Places { file: name.to_owned(), ..Places::default() };
    let mut finder = Finder::new(places, NamedText::new(name, shown, lines));
    finder.mark_misparsed(0..number + 1);
    finder.add_syntax_error(span, "this looks like YAML, but a stack file is TOML").label("TOML uses `[table]` and `key = value`").help(
        "`etcdctl-stack init` writes a starter stack file. Add `--from VALUES --chart CHART` to convert the \
         values of a Helm chart",
    );
    Some(finder)
}
