//! Renders the highlighted boxes for deletions, downtime, errors and warnings, in GitHub's alert syntax.
//! <https://docs.github.com/en/get-started/writing-on-github/getting-started-with-writing-and-formatting-on-github/basic-writing-and-formatting-syntax#alerts>

use serde_json::Value;

use super::escape::{code, fenced_block, truncate_chars, words};
use crate::{
    output::render::{plan::incomplete_plan_warning, steps::lowest, style::count},
    plan::{Blocked, Fact, Plan, Step, Tally, Warning},
    report::format_failed_reads,
    value::{
        message::Message,
        object::{Kind, Named},
    },
};

/// The maximum number of list items to show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MaxItems(pub usize);

impl MaxItems {
    /// The normal limit.
    pub const ALL: MaxItems = MaxItems(50);
    /// The limit when the text has to be shortened.
    pub const FEW: MaxItems = MaxItems(3);
}

/// The maximum number of names listed before "and N more".
const MAX_NAMES: usize = 20;

/// The severity of an alert.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Severity {
    Caution,
    Warning,
    Note,
}

/// How an alert is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AlertStyle {
    /// As a GitHub alert box.
    Box,
    /// As text under a bold label, because GitHub does not draw alert boxes inside `<details>`.
    Folded,
}

/// Renders an alert with an optional heading and a list. Returns an empty string if it has neither.
fn alert(style: AlertStyle, kind: Severity, heading: Option<String>, items: &[String]) -> String {
    if heading.is_none() && items.is_empty() {
        return String::new();
    }
    let (name, sign) = match kind {
        Severity::Caution => ("CAUTION", "🛑"),
        Severity::Warning => ("WARNING", "⚠️"),
        Severity::Note => ("NOTE", "ℹ️"),
    };
    let mut lines = match style {
        AlertStyle::Box => vec![format!("[!{name}]")],
        AlertStyle::Folded => vec![format!("{sign} **{name}**"), String::new()],
    };
    lines.extend(heading.clone());
    if heading.is_some() && !items.is_empty() {
        lines.push(String::new());
    }
    match items {
        [only] if heading.is_none() => lines.push(only.clone()),
        items => lines.extend(items.iter().map(|item| format!("- {}", item.replace('\n', "\n  ")))),
    }
    let text = lines.join("\n");
    if style == AlertStyle::Folded {
        return format!("{text}\n\n");
    }
    let quoted: Vec<String> = text.lines().map(|line| format!("> {line}").trim_end().to_owned()).collect();
    format!("{}\n\n", quoted.join("\n"))
}

/// Truncates a list, and appends "and N more" if any items were dropped.
pub fn truncate_list(mut items: Vec<String>, MaxItems(max_items): MaxItems) -> Vec<String> {
    let more = items.len().saturating_sub(max_items);
    items.truncate(max_items);
    items.extend((more > 0).then(|| format!("and {more} more")));
    items
}

/// Formats names as comma-separated code spans, truncating a long list.
fn format_names(all: &[String]) -> String {
    truncate_list(all.iter().map(|name| code(&truncate_chars(name, 100))).collect(), MaxItems(MAX_NAMES))
        .join(", ")
}

/// Renders an alert with the operations and the grants that the token in `[once]` allows. Empty without a valid token.
pub fn token_alert(plan: &Plan, style: AlertStyle, max_items: MaxItems) -> String {
    let operations = plan.once.operations.iter().filter(|_| plan.once.spent.is_some());
    let grants = plan.grants().0.into_iter().filter(|grant| plan.once.gives(grant));
    let mut items = Vec::from_iter(operations.map(|line| code(&truncate_chars(line, 300))));
    items.extend(grants.map(|grant| words(grant.sentence(plan))));
    items.dedup();
    let heading = (!items.is_empty()).then(|| "**The token in `[once]` allows this:**".to_owned());
    alert(style, Severity::Caution, heading, &truncate_list(items, max_items))
}

/// Renders an alert about the plan's deletions, its downtime, and the step with the lowest fault tolerance.
pub fn cost_alert(plan: &Plan, style: AlertStyle) -> String {
    let needed = plan.grants();
    let deleted_pvcs = needed.deleted_pvcs();
    let downtime = needed.downtime();
    let mut items = Vec::new();
    if plan.shuts_down() {
        items.push("**Shuts down the cluster**: clients lose access.".to_owned());
    }
    if !deleted_pvcs.is_empty() {
        let members = count(deleted_pvcs.len(), "member");
        items.push(format!("**Deletes the data of {members}**: {}.", format_names(&deleted_pvcs)));
    }
    let at_risk = plan.pvcs_on_emptied_nodes();
    if !at_risk.is_empty() {
        items.push(format!(
            "**The autoscaler may delete data** when it removes empty nodes: {}.",
            format_names(&at_risk)
        ));
    }
    let (clients, objects): (Vec<Named>, _) =
        needed.deleted_objects().into_iter().partition(|object| object.kind == Kind::Client);
    if !clients.is_empty() {
        let names = Vec::from_iter(clients.into_iter().map(|client| client.name));
        items.push(format!("**Permanently revokes** the certificates of {}.", format_names(&names)));
    }
    let objects = Vec::from_iter(objects.iter().map(ToString::to_string));
    if !objects.is_empty() {
        items.push(format!("**Permanently deletes**: {}.", format_names(&objects)));
    }
    items.extend(needed.safeguards().into_iter().map(|safeguard| format!("**{}**", safeguard.headline())));
    if let Some(when) = plan.pause() {
        items.push(format!("**The cluster will be unavailable** {when}."));
    } else if !downtime.is_empty() {
        let restart = if downtime.len() == 1 { "restarts" } else { "restart" };
        items.push(format!(
            "**The cluster will be unavailable** while {} {restart}.",
            format_names(&downtime)
        ));
    }
    if plan.replaces_lost_cluster() {
        items.push("**Clients get an empty cluster**, without the data of any earlier cluster.".to_owned());
    } else if needed.rolls_back() {
        items.push("**Clients may see older data**: recent writes may be missing.".to_owned());
    }
    let snapshot_step = plan.steps.iter().position(Step::saves_snapshot);
    if let Some(index) = snapshot_step
        && !deleted_pvcs.is_empty()
    {
        items.push(format!("A snapshot is saved first (step {}).", index + 1));
    }
    let kind = if items.is_empty() { Severity::Warning } else { Severity::Caution };
    if let Some(index) = lowest(plan)
        && let Some(Tally { voters, quorum, can_lose }) = plan.steps[index].tally
    {
        let voters = count(voters, "voter");
        let number = index + 1;
        items.push(format!("Lowest point: {voters}, quorum {quorum}, can lose {can_lose} (step {number})."));
    }
    alert(style, kind, None, &items)
}

/// Renders an alert with the reasons that block the plan. Returns an empty string if there are none.
pub fn blocked_alert(plan: &Plan, style: AlertStyle, max_items: MaxItems) -> String {
    if plan.is_applicable() {
        return String::new();
    }
    let failed_reads = format_failed_reads(plan);
    let total = count(plan.blocked.len() + failed_reads.len(), "reason");
    let reasons = failed_reads.iter().map(words).chain(plan.blocked.iter().map(format_blocked_reason));
    let headline = format!("**Blocked for {total}.** Nothing was changed.");
    alert(style, Severity::Caution, Some(headline), &truncate_list(reasons.collect(), max_items))
}

fn format_blocked_reason(blocked: &Blocked) -> String {
    let Blocked { code: id, reason, facts, help, key: _, contested: _ } = blocked;
    let facts = facts.iter().map(|Fact { label, text }| {
        // Keep a flag and its value in one code span, so that they are easy to copy.
        let shown = text.text();
        let text = if shown.starts_with("--") { code(&shown) } else { words(text) };
        format!("- {}: {text}", words(label))
    });
    let help = help.as_ref().map(|help| format!("- help: {}", words(help.message())));
    let lines = std::iter::once(format!("{} ({})", bold(reason), code(id)));
    lines.chain(facts.take(20)).chain(help).collect::<Vec<_>>().join("\n")
}

/// Escapes the text and makes it bold. Empty text gets a placeholder, because `****` is a horizontal rule.
fn bold(text: impl Into<Message>) -> String {
    let words = words(text);
    if words.is_empty() { "(no reason)".to_owned() } else { format!("**{words}**") }
}

/// Renders the plan's warnings as a note. The `shared` warnings are only counted.
pub fn warnings_alert(plan: &Plan, shared: &[&Warning], style: AlertStyle, max_items: MaxItems) -> String {
    let mut items = Vec::new();
    if !shared.is_empty() {
        items.push(format!(
            "{} shared with other stacks: see above the plans",
            count(shared.len(), "warning")
        ));
    }
    let own = plan.warnings.iter().filter(|warning| !shared.contains(warning));
    items.extend(own.map(|warning| words(&warning.message)));
    items.extend(incomplete_plan_warning(plan));
    alert(style, Severity::Note, None, &truncate_list(items, max_items))
}

/// Renders warnings that several stacks share as a note.
pub fn shared_warnings_alert(heading: String, warnings: &[Warning]) -> String {
    let items: Vec<String> = warnings.iter().map(|warning| words(&warning.message)).collect();
    alert(AlertStyle::Box, Severity::Note, Some(heading), &items)
}

/// Renders an alert that explains why planning failed, such as an invalid stack file or an unreachable cluster.
pub fn planning_failed_alert(diagnostics: &[Value], style: AlertStyle, max_items: MaxItems) -> String {
    let errors = diagnostics.iter().filter(is_error).map(format_diagnostic).collect();
    let headline = "**Planning failed.** Nothing was changed.".to_owned();
    alert(style, Severity::Caution, Some(headline), &truncate_list(errors, max_items))
}

/// Returns true for any diagnostic that is not a warning.
pub fn is_error(diagnostic: &&Value) -> bool {
    diagnostic["severity"] != "warning"
}

fn format_diagnostic(diagnostic: &Value) -> String {
    let text = |name: &str| diagnostic[name].as_str().unwrap_or_default();
    let start = &diagnostic["range"]["start"];
    let place = start["line"].as_u64().map(|line| {
        let column = start["column"].as_u64().unwrap_or(1);
        format!(" in {}", code(&format!("{}:{line}:{column}", text("file"))))
    });
    let mut lines =
        vec![format!("{}{}", bold(Message::from_rendered(text("summary"))), place.unwrap_or_default())];
    lines.extend(
        (!text("detail").is_empty())
            .then(|| format!("- help: {}", words(Message::from_rendered(text("detail"))))),
    );
    lines.extend((!text("code").is_empty()).then(|| format!("- {}", code(text("code")))));
    lines.join("\n")
}

/// Renders a status update for a plan: an optional sentence, followed by output lines in a code block.
pub fn status_update(detail: Option<&str>, lines: &[String], max_items: MaxItems) -> String {
    let detail = detail.map_or_default(|detail| format!("{}\n\n", words(detail)));
    let shown: Vec<String> = lines.iter().map(|line| truncate_chars(line, 400)).collect();
    let shown = truncate_list(shown, max_items);
    let seen = if shown.is_empty() { String::new() } else { format!("{}\n", fenced_block("text", &shown)) };
    format!("{detail}{seen}")
}
