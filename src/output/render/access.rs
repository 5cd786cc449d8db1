//! Renders a plan's changes to etcd users and roles.

use unicode_width::UnicodeWidthStr as _;

use super::style::{Style, padded};
use crate::{
    plan::{AccessChange, Plan, Verb},
    value::shell::sanitize_untrusted,
};

/// Renders the "Access" section: the users and roles that change, and those that the stack does not manage.
pub fn access(plan: &Plan, style: Style) -> String {
    if plan.access.is_empty() {
        return String::new();
    }
    let mut text = format!("{}\n", style.bold("Access"));
    let longest = plan.access.iter().map(|change| change.of.to_string().width()).max().unwrap_or(0);
    for AccessChange { of, verb, detail } in &plan.access {
        let symbol = match verb {
            Some(Verb::Create) => style.good(diff_symbol(*verb)),
            Some(Verb::Delete) => style.bad(diff_symbol(*verb)),
            _ => style.mind(diff_symbol(*verb)),
        };
        let first = format!("  {symbol} {}  ", padded(&sanitize_untrusted(&of.to_string()), longest.min(30)));
        text += &style.line(&first, 6, &sanitize_untrusted(&detail.join(", ")));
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
