//! Renders the suggested fix for an unhealthy cluster.

use super::style::{Style, plain};
use crate::{
    plan::{Advice, LastResort, Remedy},
    value::{
        command::{Command, Target},
        message::{Message, message},
        shell::quoted,
    },
};

/// Renders a fix after the label `Next:`. Commands are never wrapped, so that they can be copied.
pub fn remedy(remedy: &Remedy, target: &Target, style: Style) -> String {
    render_labelled_remedy("Next: ", remedy, target, style)
}

/// Like [`remedy`], but also handles a fix that is a last resort. The safe step comes first, followed by the last
/// resort and the condition for using it.
pub(crate) fn advice(advice: &Advice, target: &Target, style: Style) -> String {
    let Some(LastResort { try_first, condition, step }) = &advice.last_resort else {
        return remedy(&advice.remedy, target, style);
    };
    remedy(try_first, target, style)
        + &style.line(
            &style.mind("Last resort: "),
            6,
            message!("only if {condition}:", condition).with_target(target),
        )
        + &render_labelled_remedy("      ", step, target, style)
}

/// Renders a command after `label`, and its purpose below. Nothing follows the command, so that the user can
/// copy the rest of its line.
pub(super) fn command_and_purpose(
    label: &str,
    command: &Command,
    purpose: impl Into<Message>,
    style: Style,
) -> String {
    format!("{label}{}\n{}", plain(&command.line()), style.line("      ", 6, purpose))
}

fn render_labelled_remedy(label: &str, remedy: &Remedy, target: &Target, style: Style) -> String {
    let command = |command_target: &Target, purpose: &Message| {
        let purpose = purpose.clone().with_target(target);
        let command = remedy.command().map(|command| command.with_target(command_target));
        command.map_or_default(|command| command_and_purpose(label, &command, purpose, style))
    };
    let words = |first: &str, text: &Message| style.line(first, 6, text.clone().with_target(target));
    match remedy {
        Remedy::Apply { purpose, .. } | Remedy::Save { purpose, .. } => command(target, purpose),
        Remedy::Kubectl { purpose, .. } => {
            // The arguments already have the stack file's context, so only add the flags that the user gave.
            let typed = Target { kubectl_connection: target.connection.clone(), ..target.clone() };
            command(&typed, purpose)
        }
        Remedy::Edit { set, purpose } => {
            let set = Remedy::describe_values(set);
            let (file, then) = match target.stack.as_slice() {
                [file] => (quoted(file), "run `status` again"),
                _ => ("the stack file or the chart's values".to_owned(), "apply that"),
            };
            words(
                label,
                &message!("in {file}, set {set}, because {purpose}. Then {then}", file, set, purpose, then),
            )
        }
        Remedy::ByHand { what } => words(label, what),
        Remedy::Choose { what, choices } => {
            let numbered = (1..).zip(choices).map(|(number, choice)| {
                render_labelled_remedy(&format!("{number:>4}. "), choice, target, style)
            });
            words(label, &message!("choose the data to continue with, because {what}", what))
                + &numbered.collect::<String>()
        }
        Remedy::NoCopy { what } => words(&style.bad("No copy of the data is left: "), what),
    }
}
