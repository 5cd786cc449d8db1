//! Renders the result of `probe --from`.

use super::{path, remedy::remedy, style::Style};
use crate::{report::probe::Probed, value::command::Target};

/// Renders a probe's findings. `from` says where the probe pod ran, and `target` names the stack in suggested
/// commands.
pub fn probe(probed: &Probed, from: &str, target: &Target, style: Style) -> String {
    let failures = probed.path.iter().flat_map(|checked| {
        checked.failures().iter().map(move |failure| path::describe_failure(checked, failure))
    });
    let unclassified =
        probed.unclassified.iter().map(|failure| ((&failure.problem).into(), path::failure_details(failure)));
    let mut problems: Vec<path::Problem> = failures.chain(unclassified).collect();
    if let Some((_, below)) = problems.last_mut() {
        below.extend(probed.changed.iter().map(path::format_recent_change));
    }
    let mut text = style.line("", 2, from) + &path::render_problems(&problems, style);
    text.extend(
        probed
            .notes
            .iter()
            .map(|note| style.line(&format!("{} ", style.mind("!")), 2, note.clone().with_target(target))),
    );
    for (title, words) in path::stage_summary_rows(&probed.path) {
        text += &style.line(&format!("{title:<14}"), 14, words.with_target(target));
    }
    text.extend(probed.next.as_ref().map(|next| remedy(next, target, style)));
    text
}
