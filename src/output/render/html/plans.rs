//! Renders plans as HTML, with their changes, costs and steps.

use jiff::Timestamp;
use maud::{Html, html};

use super::{LINE_BREAK, Tone, badge, members::draw_voter_tally, note_list, page, render_code_spans};
use crate::{
    output::{
        plan_file::{Content, PlanFile},
        render::{
            access::diff_symbol,
            cost::{badge as cost_of, deleted_data, summarize_impact},
            foreign::{non_blocking_fields, owner_and_outcome},
            markdown::changed_lines,
            plan::incomplete_plan_warning,
            steps::{lowest, remarks},
            style::{count, escaped},
        },
    },
    plan::{Blocked, Change, Plan, Verb},
    report::{format_failed_reads, in_numbers},
    value::message::{Message, message},
};

/// Renders the plans as one HTML page.
pub fn plans(all: &[PlanFile], made_at: Timestamp) -> String {
    let title = match all {
        [saved] => format!("{} · plan", saved.name()),
        _ => count(all.len(), "etcd plan"),
    };
    let content = html! {
        @if all.len() > 1 { h1 { (count(all.len(), "plan")) } (overview(all)) }
        @for (index, saved) in all.iter().enumerate() { (file_section(index, saved, all.len() == 1)) }
    };
    page(&title, made_at, content)
}

fn tone_and_label(saved: &PlanFile) -> (Tone, &'static str) {
    match saved.stored_plan().map(|stored| &stored.plan) {
        None => (Tone::Bad, "no plan"),
        Some(plan) if !plan.is_applicable() => (Tone::Bad, "blocked"),
        Some(plan) if !plan.grants().deleted_pvcs().is_empty() => (Tone::Bad, "deletes data"),
        Some(plan) if plan.shortens_retention() => (Tone::Bad, "deletes backups"),
        Some(plan) if !plan.grants().safeguards().is_empty() => (Tone::Bad, "gives up a safeguard"),
        Some(plan) if plan.is_empty() => (Tone::Good, "no changes"),
        Some(_) => (Tone::Mind, "changes"),
    }
}

fn overview(all: &[PlanFile]) -> Html {
    html! { ul.plain {
        @for (index, saved) in all.iter().enumerate() {
            @let (tone, label) = tone_and_label(saved);
            li { a href={ "#p" (index) } { (escaped(saved.name())) } " " (badge(tone, label)) }
        }
    } }
}

fn file_section(index: usize, saved: &PlanFile, is_alone: bool) -> Html {
    let (tone, label) = tone_and_label(saved);
    let heading = html! { (escaped(saved.name())) " " (badge(tone, label)) };
    html! { section id={ "p" (index) } {
        @if is_alone { h1 { (heading) } } @else { h2 { (heading) } }
        @match &saved.content {
            Content::NoPlan(findings) => {
                @let summaries = findings.iter().filter_map(|finding| finding["summary"].as_str());
                @let errors: Vec<Message> = summaries.map(Message::from_rendered).collect();
                (note_list(Tone::Bad, &errors))
            }
            Content::Plan(stored) => (plan_section(&stored.plan, is_alone))
        }
    } }
}

fn plan_section(plan: &Plan, is_alone: bool) -> Html {
    let subheading = |title: &str| html! { @if is_alone { h2 { (title) } } @else { h3 { (title) } } };
    let with_help = |blocked: &Blocked| match &blocked.help {
        Some(help) => message!("{reason}; {help}", reason = blocked.reason, help = help.message()),
        None => blocked.reason.clone(),
    };
    let failed_reads = format_failed_reads(plan).into_iter().map(Message::from);
    let reasons: Vec<Message> = plan.blocked.iter().map(with_help).chain(failed_reads).collect();
    let warnings = plan.warnings.iter().map(|warning| warning.message.clone());
    let warnings: Vec<Message> = warnings.chain(incomplete_plan_warning(plan).map(Message::from)).collect();
    let deleted_pvcs: Vec<Message> =
        deleted_data(plan).iter().map(|pvc| message!("{key} DELETES DATA", key = pvc.key)).collect();
    html! {
        p {
            "namespace " (plan.namespace)
            @if let Some(digest) = &plan.digest { " · plan " code { (digest.short()) } }
        }
        @if plan.is_applicable() && !plan.is_empty() {
            p { strong { (in_numbers(plan)) ". " } (render_code_spans(summarize_impact(plan))) }
        }
        (note_list(Tone::Bad, &reasons))
        (note_list(Tone::Bad, &deleted_pvcs))
        (note_list(Tone::Mind, &warnings))
        @if !plan.access.is_empty() {
            (subheading("Access"))
            ul.plain { @for change in &plan.access {
                li { (diff_symbol(change.verb)) " " code { (escaped(&change.of)) } " " (render_code_spans(change.detail.join(", "))) }
            } }
        }
        @if non_blocking_fields(plan).next().is_some() {
            (subheading("Not managed by this stack"))
            ul.plain { @for field in non_blocking_fields(plan) { li { (field.key) " " code { (escaped(&field.field)) } ": " (render_code_spans(owner_and_outcome(field))) } } }
        }
        @if !plan.steps.is_empty() { (subheading("Steps")) (step_timeline(plan)) }
        @if !plan.changes.is_empty() {
            (subheading("Objects"))
            @for change in &plan.changes { (object_details(plan, change)) }
        }
    }
}

/// Renders the steps as a vertical timeline, with the voters after each membership step.
fn step_timeline(plan: &Plan) -> Html {
    let lowest = lowest(plan);
    html! {
        ol.steps {
            @for (index, step) in plan.steps.iter().enumerate() {
                li {
                    div { (render_code_spans(&step.title)) }
                    @let remarks = remarks(step, lowest == Some(index));
                    div.voters {
                        @if let Some(counted) = step.tally {
                            (draw_voter_tally(counted)) " "
                            span { "quorum " (counted.quorum) ", can lose " (counted.can_lose) }
                        }
                        @for remark in remarks { " " (badge(Tone::Mind, remark.words())) }
                    }
                }
            }
        }
    }
}

fn object_details(plan: &Plan, change: &Change) -> Html {
    let (tone, verb) = match change.verb {
        Verb::Create => (Tone::Good, "create"),
        Verb::Update => (Tone::Mind, "change"),
        Verb::Adopt => (Tone::Mind, "adopt"),
        Verb::Recreate => (Tone::Mind, "recreate"),
        Verb::Release => (Tone::Mind, "release"),
        Verb::Delete => (Tone::Bad, "delete"),
    };
    let cost = cost_of(plan, change);
    // Skip the header line, because the summary already names the object.
    let lines = changed_lines(change).into_iter().skip(1);
    html! {
        details {
            summary {
                (badge(tone, verb)) " " (change.key.kind) " " strong { (change.key.name) }
                @if !cost.is_empty() { " " (badge(Tone::Mind, &cost)) }
            }
            pre tabindex="0" {
                @for line in lines { span.(diff_line_class(&line)) { (line) (LINE_BREAK) } }
            }
        }
    }
}

fn diff_line_class(line: &str) -> &'static str {
    match line.chars().next() {
        Some('+') => "added",
        Some('-') => "removed",
        Some('!') => "changed",
        _ => "same",
    }
}
