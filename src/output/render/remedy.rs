//! Renders the suggested fix for an unhealthy cluster.

use super::style::{Style, plain};
use crate::{
    plan::{Advice, LastResort, Remedy},
    value::shell::{fill_stack_placeholder, quoted},
};

/// Renders a fix after the label `Next:`. Commands are never wrapped, so that they can be copied.
pub fn remedy(remedy: &Remedy, target: &str, style: Style) -> String {
    render_labelled_remedy("Next: ", remedy, target, style)
}

/// Like [`remedy`], but also handles a fix that is a last resort. The safe step comes first, followed by the last
/// resort and the condition for using it.
pub(crate) fn advice(advice: &Advice, target: &str, style: Style) -> String {
    let Some(LastResort { try_first, condition, step }) = &advice.last_resort else {
        return remedy(&advice.remedy, target, style);
    };
    remedy(try_first, target, style)
        + &style.line(&style.mind("Last resort: "), 6, &format!("only if {condition}:"))
        + &render_labelled_remedy("      ", step, target, style)
}

fn render_labelled_remedy(label: &str, remedy: &Remedy, target: &str, style: Style) -> String {
    // Split the connection flags off `target`, because suggested kubectl commands need them too.
    let flags = [" --context ", " --kubeconfig "].iter().find_map(|flag| target.find(flag));
    let (file, connection) = target.split_at(flags.unwrap_or(target.len()));
    let command = |command: String, purpose: &str| {
        format!("{label}{}\n{}\n", plain(&command), style.wrap("      ", 6, purpose))
    };
    let words = |first: &str, text: &str| style.line(first, 6, &fill_stack_placeholder(text, target));
    match remedy {
        Remedy::Apply { flags, purpose } => {
            let flags: String = flags.iter().map(|flag| format!(" {flag}")).collect();
            command(format!("etcdctl-stack apply {target}{flags}"), purpose)
        }
        Remedy::Kubectl { arguments, purpose } => {
            let words: Vec<String> = arguments.iter().map(|word| quoted(word)).collect();
            command(format!("kubectl{connection} {}", words.join(" ")), purpose)
        }
        Remedy::Save { member, purpose } => command(
            format!("etcdctl-stack connect {target} --member {member} -- etcdctl snapshot save {member}.db"),
            purpose,
        ),
        Remedy::Edit { set, purpose } => {
            let set: Vec<String> = set.iter().map(|(key, value)| format!("`{key}` to \"{value}\"")).collect();
            let (file, then) = match file.starts_with("-n ") {
                true => ("the stack file or the chart's values", "apply that"),
                false => (file, "run `status` again"),
            };
            words(label, &format!("in {file}, set {}, because {purpose}. Then {then}", set.join(" and ")))
        }
        Remedy::ByHand { what } => words(label, what),
        Remedy::Choose { what, choices } => {
            let numbered = (1..).zip(choices).map(|(number, choice)| {
                render_labelled_remedy(&format!("{number:>4}. "), choice, target, style)
            });
            words(label, &format!("choose the data to continue with, because {what}"))
                + &numbered.collect::<String>()
        }
        Remedy::NoCopy { what } => words(&style.bad("No copy of the data is left: "), what),
    }
}
