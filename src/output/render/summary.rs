//! Summarizes several plans on one line each, most dangerous first.

use unicode_width::UnicodeWidthStr as _;

use super::{
    danger::{Danger, count_by_level},
    style::{Style, count, escaped, padded},
};
use crate::{
    plan::{Allowances, Plan},
    report::{in_numbers, reasons},
    value::message::{Message, message},
};

/// Renders one line per stack file, followed by the totals. `Err` holds the reason why a file could not be planned.
pub fn summary(plans: &[(&str, Result<&Plan, Message>)], allowances: &Allowances, style: Style) -> String {
    if plans.is_empty() {
        return "No stack was planned.\n".to_owned();
    }
    let row = |(file, plan): &(&'_ str, Result<&Plan, Message>)| {
        (danger_level(plan, allowances), escaped(file), summarize_plan(plan, allowances))
    };
    let mut rows: Vec<(Danger, String, Message)> = plans.iter().map(row).collect();
    rows.sort_by_cached_key(|(danger, file, line)| (*danger, file.clone(), line.text()));
    let longest = rows.iter().map(|(_, file, _)| file.width()).max().unwrap_or(0);
    let column = longest.min(style.width / 2);
    let mut text = format!("{}\n", style.bold("Summary"));
    for (danger, file, line) in &rows {
        let first = format!("  {} {}  ", danger_symbol(*danger, style), padded(file, column));
        text += &style.line(&first, 6, line);
    }
    let dangers: Vec<Danger> = rows.iter().map(|row| row.0).collect();
    let parts: Vec<String> = count_by_level(&dangers).into_iter().map(|(_, words)| words).collect();
    text + &style.line("", 0, format!("{}: {}", count(rows.len(), "stack"), parts.join(", ")))
}

fn danger_level(plan: &Result<&Plan, Message>, allowances: &Allowances) -> Danger {
    match plan {
        Err(_) => Danger::Error,
        Ok(plan) => match Danger::of(plan) {
            Danger::Error => Danger::Error,
            _ if !allowances.missing(plan).is_empty() => Danger::Blocked,
            danger => danger,
        },
    }
}

fn danger_symbol(danger: Danger, style: Style) -> String {
    match danger {
        Danger::Stopped | Danger::Error | Danger::Blocked => style.bad("✗"),
        Danger::Loss => style.bad("-"),
        Danger::Downtime | Danger::Restart | Danger::Update => style.mind("~"),
        Danger::Create => style.good("+"),
        Danger::None => " ".to_owned(),
    }
}

fn summarize_plan(plan: &Result<&Plan, Message>, allowances: &Allowances) -> Message {
    let plan = match plan {
        Err(reason) => return message!("error: {reason}", reason),
        Ok(plan) => plan,
    };
    let reasons = reasons(plan);
    let what = if plan.failed_reads.is_empty() { "blocked" } else { "error" };
    let missing = allowances.missing(plan).flags();
    let backups = if plan.shortens_retention() { "; deletes backups" } else { "" };
    match reasons.as_slice() {
        [] if plan.is_empty() => message!("no changes"),
        [] if !missing.is_empty() && plan.replaces_lost_cluster() => message!(
            "the stack seems to be lost: restore it with `--restore` or `once.restore`. Otherwise, clients get an \
             EMPTY cluster"
        ),
        [] if !missing.is_empty() && plan.once.needed.is_some() => {
            format!("needs a token or {}: {}{backups}", missing.join(" "), in_numbers(plan)).into()
        }
        [] if !missing.is_empty() => {
            format!("needs {}: {}{backups}", missing.join(" "), in_numbers(plan)).into()
        }
        [] => format!("{}{backups}", in_numbers(plan)).into(),
        [reason] => message!("{what}: {reason}", what, reason),
        [reason, more @ ..] => {
            message!("{what}: {reason} (and {more} more)", what, reason, more = more.len())
        }
    }
}
