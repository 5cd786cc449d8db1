//! Builds the parts of a plan's headline, and rates how dangerous the plan is so that plans can be sorted.

use super::{
    PlanWithStatus,
    escape::{code, words},
};
use crate::{
    output::{
        plan_file::{Content, PlanFile, StoredPlan},
        render::{danger::Danger, style::count},
    },
    plan::{Counts, Ending, Plan, Verb, subcommand},
    report::reasons,
};

/// Rates how dangerous a plan is. A plan that failed to apply gets the highest level, whatever it changes.
pub fn danger(plan_with_status: &PlanWithStatus<'_>) -> Danger {
    match &plan_with_status.saved.content {
        _ if plan_with_status.news.as_ref().is_some_and(|news| news.stopped) => Danger::Stopped,
        Content::NoPlan(_) => Danger::Error,
        Content::Plan(stored) => Danger::of(&stored.plan),
    }
}

/// Returns the emoji for the plan's status update. Without a status update, returns the emoji for the danger level.
pub fn symbol(plan_with_status: &PlanWithStatus<'_>) -> &'static str {
    match (&plan_with_status.news, danger(plan_with_status)) {
        (Some(news), _) => news.symbol,
        (None, Danger::Stopped | Danger::Error | Danger::Blocked) => "⛔",
        (None, Danger::None) => "✅",
        (None, Danger::Loss) => "🔴",
        (None, Danger::Downtime | Danger::Restart | Danger::Update | Danger::Create) => "🟡",
    }
}

/// Formats the stack's name, context and namespace: `orders → prod-eu / etcd-orders`.
pub fn subject(saved: &PlanFile) -> String {
    subject_escaped_with(saved, code)
}

/// Like `subject`, but with a custom escape function. Offline plans omit the context, because a recording does not
/// identify its cluster.
pub fn subject_escaped_with(saved: &PlanFile, escape: fn(&str) -> String) -> String {
    let Some(StoredPlan { plan, .. }) = saved.stored_plan() else { return escape(&saved.file) };
    let stack = escape(&plan.stack);
    let namespace = escape(&plan.namespace);
    match &plan.against {
        Some(_) => format!("{stack} → {namespace} (offline)"),
        None => format!("{stack} → {} / {namespace}", escape(&plan.target.context)),
    }
}

/// Formats the plan's status, such as "applied", followed by its change counts.
pub fn status_and_counts(plan_with_status: &PlanWithStatus<'_>) -> String {
    let are_steps_counted = plan_with_status.news.as_ref().is_some_and(|news| news.counts_steps);
    let numbers = match &plan_with_status.saved.content {
        Content::NoPlan(_) => "no plan".to_owned(),
        Content::Plan(stored) => format_change_counts(&stored.plan, are_steps_counted),
    };
    match &plan_with_status.news {
        None => numbers,
        Some(news) if numbers.is_empty() => words(&news.words),
        Some(news) => format!("{}: {numbers}", words(&news.words)),
    }
}

/// Formats the plan's non-zero change counts, or says that the plan is blocked or empty.
fn format_change_counts(plan: &Plan, are_steps_counted: bool) -> String {
    let reasons = count(reasons(plan).len(), "reason");
    if !plan.is_applicable() {
        return format!("**blocked** for {reasons}");
    }
    if plan.is_empty() {
        return describe_empty_plan(plan);
    }
    let Counts { create, change, recreate, release, delete } = plan.counts();
    let adopt = plan.with(Verb::Adopt);
    let parts = [
        (create, "to create", ""),
        (change - adopt, "to change", ""),
        (adopt, "to adopt", ""),
        (recreate, "to recreate", ""),
        (release, "to release", ""),
        (delete, "to delete", "**"),
    ];
    let end = plan.resolved_intent.end.map(|_| format!("**{}**", subcommand(plan.resolved_intent.end)));
    let parts = parts.into_iter().filter(|(number, ..)| *number > 0);
    let parts = parts.map(|(number, what, bold)| format!("{bold}{number} {what}{bold}"));
    let access = Some(plan.access_changes()).filter(|changes| *changes > 0);
    let access = access.map(|changes| count(changes, "access change"));
    let steps = (!plan.steps.is_empty() && !are_steps_counted).then(|| count(plan.steps.len(), "step"));
    let before = plan.voters.before;
    let after = plan.voters.after;
    let voters = (before != after).then(|| format!("voters {before} → {after}"));
    end.into_iter().chain(parts).chain(access).chain(steps).chain(voters).collect::<Vec<_>>().join(", ")
}

fn describe_empty_plan(plan: &Plan) -> String {
    match plan.resolved_intent.end {
        Some(Ending::Destroy) => "nothing left to destroy".to_owned(),
        Some(Ending::Release) => "nothing left to release".to_owned(),
        None => "no changes".to_owned(),
    }
}
