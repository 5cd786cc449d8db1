//! Explains how the current plan differs from the approved plan.

use super::{style::Style, text};
use crate::{
    plan::Plan,
    report::{Approved, Differing},
};

/// Lists each difference with its approved and current value. If only the approved digest is known, names the parts
/// of the plan that differ.
pub fn mismatch(approved: Approved<'_>, now: &Plan, style: Style) -> String {
    let mut output = String::new();
    let differing = approved.differing(now);
    for Differing { about, approved, now } in &differing {
        output += &style.line(&format!("  {} ", style.mind("~")), 4, about);
        let labels = ["approved", "now"].map(|label| format!("      {} ", style.dim(&format!("{label:<9}"))));
        let [approved_label, now_label] = labels.each_ref().map(String::as_str);
        output += &format!("{}\n", text::pair([approved_label, now_label], approved, now, 16, style));
    }
    let parts: Vec<String> = approved.parts(now).iter().map(ToString::to_string).collect();
    if differing.is_empty() && !parts.is_empty() {
        output += &style.line("  differs: ", 11, parts.join("; "));
    }
    output
}
