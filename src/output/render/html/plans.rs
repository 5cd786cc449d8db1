//! Renders plans as HTML, with their changes, costs and steps.

use jiff::Timestamp;
use maud::{Markup, html};

use super::{Tone, badge, members::tally, notes, page, prose};
use crate::{
    output::{
        plan_file::{Content, Saved},
        render::{
            access::sign,
            cost::{badge as cost_of, deleted, in_total},
            foreign::{not_blocking, owner_and_outcome},
            markdown::changed_lines,
            plan::plan_again,
            steps::{lowest, remarks},
            style::count,
        },
    },
    plan::{Blocked, Change, Plan, Verb},
    report::{in_numbers, needed, unread},
};

/// Renders the plans as one HTML page.
pub fn plans(all: &[Saved], made_at: Timestamp) -> String {
    let title = match all {
        [one] => format!("{} · plan", one.name()),
        _ => count(all.len(), "etcd plan"),
    };
    let content = html! {
        @if all.len() > 1 { h1 { (count(all.len(), "plan")) } (overview(all)) }
        @for (index, saved) in all.iter().enumerate() { (file_section(index, saved, all.len() == 1)) }
    };
    page(&title, made_at, &content)
}

fn tone(saved: &Saved) -> (Tone, &'static str) {
    match saved.made().map(|made| &made.plan) {
        None => (Tone::Bad, "no plan"),
        Some(plan) if !plan.is_applicable() => (Tone::Bad, "blocked"),
        Some(plan) if !needed(plan).data_loss.is_empty() => (Tone::Bad, "deletes data"),
        Some(plan) if plan.is_empty() => (Tone::Good, "no changes"),
        Some(_) => (Tone::Mind, "changes"),
    }
}

fn overview(all: &[Saved]) -> Markup {
    html! { ul.plain {
        @for (index, saved) in all.iter().enumerate() {
            @let (tone, word) = tone(saved);
            li { a href={ "#p" (index) } { (saved.name()) } " " (badge(tone, word)) }
        }
    } }
}

fn file_section(index: usize, saved: &Saved, is_alone: bool) -> Markup {
    let (tone, word) = tone(saved);
    let heading = html! { (saved.name()) " " (badge(tone, word)) };
    html! { section id={ "p" (index) } {
        @if is_alone { h1 { (heading) } } @else { h2 { (heading) } }
        @match &saved.content {
            Content::NoPlan(findings) => {
                @let why: Vec<String> =
                    findings.iter().filter_map(|one| one["summary"].as_str().map(str::to_owned)).collect();
                (notes(Tone::Bad, &why))
            }
            Content::Plan(made) => (plan_section(&made.plan, is_alone))
        }
    } }
}

fn plan_section(plan: &Plan, is_alone: bool) -> Markup {
    let part = |title: &str| html! { @if is_alone { h2 { (title) } } @else { h3 { (title) } } };
    let with_help = |blocked: &Blocked| match &blocked.help {
        Some(help) => format!("{}; {help}", blocked.reason),
        None => blocked.reason.clone(),
    };
    let reasons: Vec<String> = plan.blocked.iter().map(with_help).chain(unread(plan)).collect();
    let warnings: Vec<String> = plan.warnings.iter().cloned().chain(plan_again(plan)).collect();
    html! {
        p {
            "namespace " (plan.namespace)
            @if let Some(digest) = &plan.digest { " · plan " code { (digest.short()) } }
        }
        @if plan.is_applicable() && !plan.is_empty() {
            p { strong { (in_numbers(plan)) ". " } (prose(&in_total(plan))) }
        }
        (notes(Tone::Bad, &reasons))
        @let gone: Vec<String> = deleted(plan).iter().map(|one| format!("{} DELETES DATA", one.key)).collect();
        (notes(Tone::Bad, &gone))
        (notes(Tone::Mind, &warnings))
        @if !plan.access.is_empty() {
            (part("Access"))
            ul.plain { @for one in &plan.access {
                li { (sign(one.verb)) " " code { (one.of) } " " (prose(&one.detail.join(", "))) }
            } }
        }
        @if not_blocking(plan).next().is_some() {
            (part("Not managed by this stack"))
            ul.plain { @for one in not_blocking(plan) { li { (one.key) " " code { (one.field) } ": " (prose(&owner_and_outcome(one))) } } }
        }
        @if !plan.steps.is_empty() { (part("Steps")) (steps(plan)) }
        @if !plan.changes.is_empty() {
            (part("Objects"))
            @for change in &plan.changes { (object(plan, change)) }
        }
    }
}

/// Renders the steps as a vertical timeline, with the voters after each membership step.
fn steps(plan: &Plan) -> Markup {
    let lowest = lowest(plan);
    html! {
        ol.steps {
            @for (index, step) in plan.steps.iter().enumerate() {
                li {
                    div { (prose(&step.title)) }
                    @let remarks = remarks(step, lowest == Some(index));
                    div.voters {
                        @if let Some(counted) = step.tally {
                            (tally(counted)) " "
                            span { "quorum " (counted.quorum) ", can lose " (counted.can_lose) }
                        }
                        @for remark in remarks { " " (badge(Tone::Mind, remark.words())) }
                    }
                }
            }
        }
    }
}

fn object(plan: &Plan, change: &Change) -> Markup {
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
                @for line in lines { span.(class(&line)) { (line) "\n" } }
            }
        }
    }
}

fn class(line: &str) -> &'static str {
    match line.chars().next() {
        Some('+') => "added",
        Some('-') => "removed",
        Some('!') => "changed",
        _ => "same",
    }
}
