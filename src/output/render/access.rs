//! Renders a plan's changes to etcd users and roles.

use unicode_width::UnicodeWidthStr as _;

use super::style::{Style, escaped, padded};
use crate::plan::{AccessChange, Plan, Verb};

/// Renders the "Access" section: the users and roles that change, and those that the stack does not manage.
pub fn access(plan: &Plan, style: Style) -> String {
    if plan.access.is_empty() {
        return String::new();
    }
    let mut text = format!("{}\n", style.bold("Access"));
    let longest = plan.access.iter().map(|change| escaped(&change.of).width()).max().unwrap_or(0);
    for AccessChange { of, verb, detail } in &plan.access {
        let symbol = match verb {
            Some(Verb::Create) => style.good(diff_symbol(*verb)),
            Some(Verb::Delete) => style.bad(diff_symbol(*verb)),
            _ => style.mind(diff_symbol(*verb)),
        };
        let first = format!("  {symbol} {}  ", padded(&escaped(of), longest.min(30)));
        text += &style.line(&first, 6, detail.join(", "));
    }
    text.push('\n');
    text
}

/// Returns the diff symbol for a user or role. `None` means that the plan leaves it unchanged.
pub fn diff_symbol(verb: Option<Verb>) -> &'static str {
    match verb {
        Some(Verb::Create) => "+",
        Some(Verb::Delete) => "-",
        Some(_) => "~",
        None => "!",
    }
}
