//! Plans as Markdown: for a comment on a request, and for the summary of a
//! step. Within a limit: what matters stays whole, details shrink.
//!
//! ```text
//! page     one plan, section by section
//! many     several, a row each, and then each of them
//! alike    plans that say the same about different stacks
//! headline a plan in a line of numbers; how dangerous it is
//! objects  a table of what changes, and what it costs
//! alerts   what to watch out for: data that is deleted, reasons that block
//! changes  what differs, as a coloured diff
//! footer   what an approval covers, for which commit, and the command
//! levels   how much of each is shown where not all of it fits
//! limit    how long a text may be, and in what that is counted
//! masked   values that not everyone may see
//! escape   text from other people and programs
//! ```

use crate::{output::plan_file::Saved, plan::Change};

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

/// What differs in an object, line by line, after a line with its name.
pub fn changed_lines(change: &Change) -> Vec<String> {
    changes::lines(change, levels::Level::Whole)
}

/// A plan, and what happened to it.
#[derive(Clone, Debug)]
pub struct Told<'a> {
    /// The plan, or why there is none.
    pub saved: &'a Saved,
    /// What happened to it; `None` while it waits for approval.
    pub news: Option<News>,
}

/// What happened to a plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct News {
    /// Its symbol.
    pub symbol: &'static str,
    /// In a word or two: `applied`, `failed at step 3 of 8`.
    pub words: String,
    /// Whether those words already say how many steps there are.
    pub counts_steps: bool,
    /// A sentence with more detail.
    pub detail: Option<String>,
    /// What was reported, as lines of output.
    pub lines: Vec<String>,
    /// Whether it failed, so that someone has to look into it.
    pub stopped: bool,
    /// Whether the plan may still be approved.
    pub holds: bool,
}

/// What the text links to, besides the plans.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Links<'a> {
    /// The commit that was planned.
    pub head: Option<&'a str>,
    /// The commit that it is to be merged into.
    pub base: Option<&'a str>,
    /// The page of the run.
    pub run: Option<&'a str>,
    /// The page of the saved plans.
    pub plans: Option<&'a str>,
}

/// A text that fits.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Markdown {
    /// The text.
    pub text: String,
    /// Whether something was left out; if so, the text says what.
    pub truncated: bool,
}

/// The plans as Markdown: one as it is, several after a table.
///
/// It is within the limit if that is 2,000 or more.
pub fn markdown(told: &[Told<'_>], links: &Links<'_>, limit: Limit) -> Markdown {
    match told {
        [] => Markdown { text: "✅ No stack was planned.\n".to_owned(), truncated: false },
        [one] => page::alone(one, links, limit),
        all => many::many(all, links, limit),
    }
}

/// The plans in the order of danger: the most dangerous first.
pub fn by_danger<'a>(told: &[Told<'a>]) -> Vec<Told<'a>> {
    let mut all = told.to_vec();
    all.sort_by_cached_key(|one| {
        (headline::danger(one), one.saved.name().to_owned(), one.saved.file.clone())
    });
    all
}
