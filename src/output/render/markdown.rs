//! Renders plans as Markdown, for pull request comments and CI step summaries. If the text would exceed the size
//! limit, the least important details are dropped first.
//!
//! ```text
//! page     one plan, section by section
//! many     several plans: an overview table, then the details
//! alike    groups stacks that have equivalent plans
//! headline a plan's one-line summary and risk level
//! objects  a table of changed objects and their impact
//! alerts   warnings about data loss and blocked plans
//! changes  changed fields, as a coloured diff
//! footer   the scope of an approval, the commit, and the apply command
//! levels   levels of detail, used to fit the size limit
//! limit    the size limit and its unit
//! masked   hides values that may be sensitive
//! escape   escapes untrusted text
//! ```

use crate::{output::plan_file::PlanFile, plan::Change};

mod alerts;
mod alike;
mod changes;
mod escape;
mod footer;
mod headline;
mod levels;
mod limit;
mod many;
mod masked;
mod objects;
mod page;

pub use limit::{Limit, Unit};

/// Returns the lines of an object's full diff. The first line names the object.
pub fn changed_lines(change: &Change) -> Vec<String> {
    changes::lines(change, levels::Level::Whole)
}

/// A saved plan and its current status.
#[derive(Clone, Debug)]
pub struct PlanWithStatus<'a> {
    /// The plan, or the errors that prevented planning.
    pub saved: &'a PlanFile,
    /// The plan's status, or `None` while the plan awaits approval.
    pub news: Option<News>,
}

/// A status update about a plan, for example that it was applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct News {
    /// The emoji for the status.
    pub symbol: &'static str,
    /// A short status, such as `applied` or `failed at step 3 of 8`.
    pub words: String,
    /// Whether `words` already includes the number of steps.
    pub counts_steps: bool,
    /// A sentence with more detail.
    pub detail: Option<String>,
    /// Lines of output to show with the status.
    pub lines: Vec<String>,
    /// Whether applying the plan failed.
    pub stopped: bool,
    /// Whether the plan may still be approved.
    pub holds: bool,
}

/// The commits and web pages that the Markdown refers to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Links<'a> {
    /// The commit that was planned.
    pub head: Option<&'a str>,
    /// The base commit of the pull request.
    pub base: Option<&'a str>,
    /// The URL of the CI run.
    pub run: Option<&'a str>,
    /// The URL of the saved plans.
    pub plans: Option<&'a str>,
}

/// Markdown that was rendered for a size limit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Markdown {
    /// The Markdown source.
    pub text: String,
    /// Whether details were omitted to fit the limit. If so, `text` says what is missing.
    pub truncated: bool,
}

/// Renders plans as Markdown. If there are several, an overview table comes first.
///
/// The result is guaranteed to fit any `limit` of 2,000 or more.
pub fn markdown(plans: &[PlanWithStatus<'_>], links: &Links<'_>, limit: Limit) -> Markdown {
    match plans {
        [] => Markdown { text: "✅ No stack was planned.\n".to_owned(), truncated: false },
        [plan] => page::render_single_plan(plan, links, limit),
        plans => many::render_multiple_plans(plans, links, limit),
    }
}

/// Sorts plans by risk, most dangerous first, and then by stack name and file.
pub fn by_danger<'a>(plans: &[PlanWithStatus<'a>]) -> Vec<PlanWithStatus<'a>> {
    let mut plans = plans.to_vec();
    plans.sort_by_cached_key(|plan| {
        (headline::danger(plan), plan.saved.name().to_owned(), plan.saved.file.clone())
    });
    plans
}
