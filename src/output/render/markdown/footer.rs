//! The footer of a Markdown report: the plan's digest, the commits, the counts of verified and predicted changes,
//! and the command that applies exactly this plan.

use super::{
    Links, PlanWithStatus,
    escape::{code, fenced_block, link},
};
use crate::{
    output::{
        plan_file::StoredPlan,
        render::{
            plan::{apply_command, apply_label},
            volatile::{ON_BASE, SEPARATOR},
        },
    },
    plan::{Against, Confidence, Plan, helm},
    value::command::Target,
};

/// The length of an abbreviated commit ID.
const SHORT_COMMIT_LENGTH: usize = 12;

/// Renders the footer for a single plan. It includes the apply command if the plan is applicable and awaits
/// approval.
pub fn single_plan_footer(plan_with_status: &PlanWithStatus<'_>, links: &Links<'_>) -> String {
    let Some(stored) = plan_with_status.saved.stored_plan() else { return footer_summary_line(None, links) };
    let command = match (&plan_with_status.news, stored.plan.is_applicable()) {
        (None, true) => apply_instructions(&plan_with_status.saved.file, stored),
        _ => None,
    };
    format!("{}{}", footer_summary_line(Some(&stored.plan), links), command.unwrap_or_default())
}

/// Renders the footer's summary line. Without a `plan`, the line has only the commits and links.
pub fn footer_summary_line(plan: Option<&Plan>, links: &Links<'_>) -> String {
    let plan_label = plan.map(|plan| match &plan.digest {
        Some(digest) => format!("Plan {}", code(&digest.short())),
        None => format!("{} (cannot be approved)", label_without_digest(plan)),
    });
    let about: Vec<String> = match (plan_label, format_commits(links)) {
        (None, Some(commits)) => vec![format!("Planned {commits}")],
        (plan, commits) => plan.into_iter().chain(commits).collect(),
    };
    let confidence_counts = plan.filter(|plan| !plan.changes.is_empty()).map(confidence_counts);
    let links = [("saved plan", links.plans), ("run", links.run)];
    let links = links.into_iter().filter_map(|(label, url)| link(label, url?));
    let parts: Vec<String> = (!about.is_empty())
        .then(|| about.join(" "))
        .into_iter()
        .chain(confidence_counts)
        .chain(links)
        .collect();
    if parts.is_empty() { String::new() } else { format!("{}\n\n", parts.join(SEPARATOR)) }
}

/// Returns the label for a plan that has no digest.
fn label_without_digest(plan: &Plan) -> String {
    match &plan.against {
        Some(Against { file, .. }) => format!("Offline plan from {}", code(file)),
        None => "Plan without a digest".to_owned(),
    }
}

/// Formats the head and base commits, for example `for 41d9e0a on base 9be2f10`.
pub fn format_commits(links: &Links<'_>) -> Option<String> {
    let commit = |id: &str| code(&id.chars().take(SHORT_COMMIT_LENGTH).collect::<String>());
    let base = links.base.map_or_default(|base| format!("{ON_BASE}{}", commit(base)));
    links.head.map(|head| format!("for {}{base}", commit(head)))
}

fn confidence_counts(plan: &Plan) -> String {
    let count_with =
        |confidence: Confidence| plan.changes.iter().filter(|change| change.confidence == confidence).count();
    format!("{} verified, {} predicted", count_with(Confidence::Verified), count_with(Confidence::Predicted))
}

/// Renders the command or Helm flag that applies the plan. It uses the full digest, because the short form does not
/// identify a plan reliably.
pub fn apply_instructions(file: &str, stored: &StoredPlan) -> Option<String> {
    let StoredPlan { plan, intent, .. } = stored;
    if helm::is_helm_release_file(file) {
        let flag = helm::helm_approval_flag(&stored.stack, plan)?;
        return Some(format!("{}\n\n{}\n", helm::HOW_TO_EXPECT, fenced_block("sh", &[flag])));
    }
    if plan.is_empty() {
        return None;
    }
    let digest = plan.digest.as_ref()?;
    let needs = plan.flags_to_pass();
    let allowance_note = match (needs.is_empty(), &plan.once.needed) {
        (true, _) => "",
        (false, Some(_)) => {
            "An approval is not enough: this plan needs the token above, or `--allow` flags. "
        }
        (false, None) => "An approval is not enough: this plan needs `--allow` flags. ",
    };
    let flags = [intent.flags(), needs].concat();
    let introduction = apply_label(plan);
    let command = apply_command(plan, &digest.0, &Target::file(file), flags).line();
    Some(format!("{allowance_note}{introduction}\n\n{}\n", fenced_block("sh", &[command])))
}
