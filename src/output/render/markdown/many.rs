//! Renders several plans as an overview table, followed by a collapsible section for each plan.
//!
//! The most dangerous plans come first and get the most space. Equivalent plans share one row and one section.
//! A warning that several sections would repeat is shown once, above the sections.

use std::collections::BTreeMap;

use super::{
    Links, Markdown, PlanWithStatus,
    alerts::{is_error, shared_warnings_alert},
    alike::{DIFFERENCES, group_equivalent},
    by_danger,
    escape::{code, html_code, short_words},
    footer,
    headline::{self, danger},
    limit::Limit,
    objects::table_row,
    page::{Page, collapsible, full_plan_location, render_to_fit},
};
use crate::{
    output::{
        plan_file::{Content, PlanFile},
        render::{
            cost::summarize_impact,
            danger::{Danger, count_by_level},
            shared_warnings::SharedWarnings,
            style::count,
        },
    },
    plan::Warning,
    report::reasons,
    value::message::Message,
};

/// The row limits to try for the overview table, in order, until the table fits.
const ROW_LIMITS: [usize; 4] = [50, 20, 5, 0];

/// The minimum space for a plan's section. A plan with less space is omitted.
const MIN_SECTION_LENGTH: usize = 200;

/// The maximum number of stacks named in a group's table row.
const MAX_NAMES_IN_ROW: usize = 3;

/// Shared warnings may take up one part in this many of the space for the sections. If they need more, they stay in
/// the sections, which can be shortened.
const SHARED_WARNINGS_PARTS: usize = 4;

/// A non-empty group of equivalent plans.
type Group<'t, 'a> = Vec<&'t PlanWithStatus<'a>>;

/// Renders several plans as one text that fits within `limit`.
pub fn render_multiple_plans(plans: &[PlanWithStatus<'_>], links: &Links<'_>, limit: Limit) -> Markdown {
    let plans = by_danger(plans);
    let groups = group_equivalent(&plans);
    let header_and_footer =
        |rows: usize, left_out: usize| header_and_footer(&plans, &groups, links, rows, left_out);
    // Assume that every plan is omitted, to reserve space for the longest possible "Shortened to fit" note.
    let rows = ROW_LIMITS.into_iter().find(|rows| {
        let (before, after) = header_and_footer(*rows, plans.len());
        limit.holds(&(before + &after))
    });
    let Some(rows) = rows else {
        let text = format!("### ⛔ {}: too long to show here\n", count(plans.len(), "stack"));
        return Markdown { text, truncated: true };
    };
    let (before, after) = header_and_footer(rows, plans.len());
    let room = limit.after(&(before + &after));
    let mut shared = find_shared_warnings(&groups);
    let mut warnings: String = shared.iter().map(|shared| shared_warnings_section(shared, &groups)).collect();
    if room.length(&warnings) > room.most / SHARED_WARNINGS_PARTS {
        shared.clear();
        warnings.clear();
    }
    let GroupSections { text: details, left_out, is_truncated } =
        group_sections(&groups, &shared, links, room.after(&warnings));
    let (before, after) = header_and_footer(rows, left_out);
    let truncated = is_truncated || left_out > 0 || groups.len() > rows;
    Markdown { text: format!("{before}{warnings}{details}{after}"), truncated }
}

/// Returns the text that surrounds the plan sections. The header has the headline and the table, and the footer
/// includes the truncation note.
fn header_and_footer(
    plans: &[PlanWithStatus<'_>],
    groups: &[Group<'_, '_>],
    links: &Links<'_>,
    rows: usize,
    left_out: usize,
) -> (String, String) {
    let symbol = plans.first().map_or("✅", headline::symbol);
    let head = format!("### {symbol} {}: {}\n\n", count(plans.len(), "stack"), format_danger_counts(plans));
    let mut table = "| | stack | plan | cost |\n|---|---|---|---|\n".to_owned();
    table.extend(groups.iter().take(rows).map(|group| overview_row(group)));
    let more: usize = groups.iter().skip(rows).map(Vec::len).sum();
    if more > 0 {
        table.push_str(&table_row(&["", &format!("and {more} more"), "", ""]));
    }
    let note = match left_out {
        0 => String::new(),
        left => format!(
            "✂️ Shortened to fit. Left out: the plans of {}. See {} for the rest.\n\n",
            count(left, "stack"),
            full_plan_location(links)
        ),
    };
    (format!("{head}{table}\n"), format!("{note}{}", footer::footer_summary_line(None, links)))
}

/// Formats the number of plans at each danger level.
fn format_danger_counts(plans: &[PlanWithStatus<'_>]) -> String {
    let dangers: Vec<Danger> = plans.iter().map(danger).collect();
    let parts = count_by_level(&dangers).into_iter().map(|(danger, words)| match danger {
        Danger::Loss => format!("**{words}**"),
        _ => words,
    });
    parts.collect::<Vec<_>>().join(", ")
}

fn overview_row(group: &[&PlanWithStatus<'_>]) -> String {
    let plan_with_status = group[0];
    let named: Vec<String> =
        group.iter().take(MAX_NAMES_IN_ROW).map(|entry| code(entry.saved.name())).collect();
    let subject = match group.len() {
        1 => headline::subject(plan_with_status.saved),
        all => format!(
            "**{all} stacks**: {}{}",
            named.join(", "),
            if all > MAX_NAMES_IN_ROW { ", …" } else { "" }
        ),
    };
    table_row(&[
        headline::symbol(plan_with_status),
        &subject,
        &headline::status_and_counts(plan_with_status),
        &cost_cell(plan_with_status),
    ])
}

/// Fills the table's last column with a status update, an error, the first blocking reason, or the plan's cost.
fn cost_cell(plan_with_status: &PlanWithStatus<'_>) -> String {
    const MAX_CELL_CHARS: usize = 160;
    if let Some(news) = &plan_with_status.news {
        if let Some(detail) = &news.detail {
            return short_words(detail, MAX_CELL_CHARS);
        }
        if let Some(line) = news.lines.first() {
            return short_words(Message::from_rendered(line), MAX_CELL_CHARS);
        }
    }
    let stored = match &plan_with_status.saved.content {
        Content::NoPlan(diagnostics) => {
            let first = diagnostics
                .iter()
                .find(is_error)
                .and_then(|error| error["summary"].as_str())
                .unwrap_or_default();
            return short_words(Message::from_rendered(first), MAX_CELL_CHARS);
        }
        Content::Plan(stored) => stored,
    };
    let plan = &stored.plan;
    match reasons(plan).into_iter().next() {
        Some(reason) => short_words(reason, MAX_CELL_CHARS),
        None if plan.is_empty() => String::new(),
        None if danger(plan_with_status) <= Danger::Restart => {
            format!("**{}**", summarize_impact(plan).trim_end_matches('.'))
        }
        None => summarize_impact(plan),
    }
}

/// Finds the warnings that several sections would repeat. The indexes in the result refer to `groups`.
fn find_shared_warnings(groups: &[Group<'_, '_>]) -> Vec<SharedWarnings> {
    let common: Vec<Vec<Warning>> = groups.iter().map(|group| common_warnings(group)).collect();
    let mut shared = SharedWarnings::find(common.iter().map(Vec::as_slice));
    shared.retain(|shared| shared.plans.iter().filter(|index| has_section(&groups[**index])).count() > 1);
    shared
}

/// Returns the warnings that every plan of a group has. A warning that names its stack is not among them, and must
/// stay in the section, where it stands for the other stacks' warnings too.
fn common_warnings(group: &[&PlanWithStatus<'_>]) -> Vec<Warning> {
    let Some(first) = group[0].saved.stored_plan() else { return Vec::new() };
    let is_common = |warning: &&Warning| {
        group.iter().all(|entry| {
            entry.saved.stored_plan().is_some_and(|stored| stored.plan.warnings.contains(warning))
        })
    };
    first.plan.warnings.iter().filter(is_common).cloned().collect()
}

/// Renders shared warnings, followed by their stacks unless they concern every stack.
fn shared_warnings_section(shared: &SharedWarnings, groups: &[Group<'_, '_>]) -> String {
    let concerned: Vec<&PlanWithStatus<'_>> =
        shared.plans.iter().flat_map(|index| &groups[*index]).copied().collect();
    let stacks = count(concerned.len(), "stack");
    if shared.plans.len() == groups.len() {
        return shared_warnings_alert(format!("Warnings for all {stacks}:"), &shared.warnings);
    }
    shared_warnings_alert(format!("Warnings for {stacks}:"), &shared.warnings)
        + &collapsible(&format!("The {stacks} with these warnings"), &list_stacks(&concerned))
}

/// Returns true if a group has changes, errors or a status update.
fn has_section(group: &[&PlanWithStatus<'_>]) -> bool {
    danger(group[0]) != Danger::None || has_status_update(group[0])
}

struct GroupSections {
    text: String,
    /// The number of plans whose section did not fit.
    left_out: usize,
    /// Whether any section in `text` was shortened.
    is_truncated: bool,
}

/// Renders a section for each group that has changes, errors or a status update. The available space is divided by
/// weight, and unused space passes to the later sections.
fn group_sections(
    groups: &[Group<'_, '_>],
    shared: &[SharedWarnings],
    links: &Links<'_>,
    limit: Limit,
) -> GroupSections {
    let shown: Vec<(&Group<'_, '_>, Vec<&Warning>)> = groups
        .iter()
        .zip(SharedWarnings::by_plan(shared, groups.len()))
        .filter(|(group, _)| has_section(group))
        .collect();
    let section_links = Links { head: None, base: None, run: None, plans: links.plans };
    // Larger groups get more space, because their section represents more stacks and must list every stack.
    let weights: Vec<usize> =
        shown.iter().map(|(group, _)| space_weight(group[0]) * (1 + group.len().ilog2() as usize)).collect();
    let mut text = String::new();
    let mut left_out = 0;
    let mut is_truncated = false;
    for (index, (group, shared_warnings)) in shown.iter().enumerate() {
        let room = limit.after(&text).most;
        let remaining_weight: usize = weights[index..].iter().sum();
        let share = if limit.most == usize::MAX { room } else { room / remaining_weight * weights[index] };
        match group_section(group, shared_warnings, &section_links, Limit { most: share, ..limit }) {
            Some(section) => {
                is_truncated |= section.truncated;
                text.push_str(&section.text);
            }
            None => left_out += group.len(),
        }
    }
    GroupSections { text, left_out, is_truncated }
}

/// Renders a group's first plan as a collapsible section. Returns `None` if it does not fit.
fn group_section(
    group: &[&PlanWithStatus<'_>],
    shared_warnings: &[&Warning],
    links: &Links<'_>,
    limit: Limit,
) -> Option<Markdown> {
    let summary = section_title(group);
    let names = list_stacks(group);
    let has_room = Limit { most: limit.most / 2, ..limit }.holds(&names);
    let names = if has_room {
        names
    } else {
        format!("✂️ See {} for their names.\n\n", full_plan_location(links))
    };
    let before =
        if group.len() > 1 { names + &introduce_representative_plan(group[0]) } else { String::new() };
    let room = limit.after(&collapsible(&summary, "")).after(&before);
    if room.most < MIN_SECTION_LENGTH {
        return None;
    }
    let page = Page { plan_with_status: group[0], links, headline: false, shared_warnings };
    let Markdown { text, truncated } = render_to_fit(&page, room)?;
    Some(Markdown {
        text: collapsible(&summary, &(before + &text)),
        truncated: truncated || group.len() > 1 && !has_room,
    })
}

/// Lists a group's stacks, with one line per context. Stacks that share a name are identified by their files.
fn list_stacks(group: &[&PlanWithStatus<'_>]) -> String {
    let mut contexts: BTreeMap<Option<&str>, Vec<&PlanFile>> = BTreeMap::new();
    for PlanWithStatus { saved, .. } in group {
        let live = saved.stored_plan().filter(|stored| stored.plan.against.is_none());
        contexts.entry(live.map(|stored| stored.plan.target.context.as_str())).or_default().push(saved);
    }
    let line = |(context, stacks): (Option<&str>, Vec<&PlanFile>)| {
        let is_unique = |name: &str| stacks.iter().filter(|other| other.name() == name).count() == 1;
        let names =
            stacks.iter().map(|saved| code(if is_unique(saved.name()) { saved.name() } else { &saved.file }));
        let context = context.map_or_default(|context| format!("in {}: ", code(context)));
        format!("- {context}{}\n", names.collect::<Vec<_>>().join(", "))
    };
    contexts.into_iter().map(line).collect::<String>() + "\n"
}

fn introduce_representative_plan(first: &PlanWithStatus<'_>) -> String {
    match first.saved.stored_plan() {
        Some(_) => format!(
            "This is the plan of {}. The others differ only in {DIFFERENCES}.\n\n",
            headline::subject(first.saved)
        ),
        None => String::new(),
    }
}

fn section_title(group: &[&PlanWithStatus<'_>]) -> String {
    let plan_with_status = group[0];
    let outcome = match danger(plan_with_status) {
        Danger::Stopped => "failed",
        Danger::Error => "no plan",
        Danger::Blocked => "blocked",
        Danger::Loss => "deletions",
        Danger::Downtime => "downtime",
        Danger::Restart => "restarts",
        Danger::Update => "changes",
        Danger::Create => "new",
        Danger::None => "no changes",
    };
    let subject = if group.len() > 1 {
        count(group.len(), "stack")
    } else {
        headline::subject_escaped_with(plan_with_status.saved, html_code)
    };
    format!("{} {subject}: {outcome}", headline::symbol(plan_with_status))
}

fn has_status_update(plan_with_status: &PlanWithStatus<'_>) -> bool {
    plan_with_status.news.is_some() && plan_with_status.saved.stored_plan().is_some()
}

/// Returns a plan's relative share of the available space.
fn space_weight(plan_with_status: &PlanWithStatus<'_>) -> usize {
    match danger(plan_with_status) {
        Danger::Stopped | Danger::Error | Danger::Blocked | Danger::Loss => 6,
        Danger::Downtime | Danger::Restart => 3,
        Danger::Update => 2,
        Danger::Create | Danger::None => 1,
    }
}
