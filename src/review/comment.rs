//! Builds the pull request comment that shows a plan, and recognizes it on later runs. This module does no
//! I/O: `forge` talks to GitHub and GitLab.
//!
//! ```text
//! marker    the invisible first line, which identifies the comment and the CI run that wrote it
//! body      renders the comment within the forge's size limit
//! decide    chooses which comment to write and which duplicates to hide
//! follow    tracks a plan's state from the events of `apply --json`
//! request   types for a pull request, its comments and its reviews
//! approved  finds the plan digest that a reviewer approved
//! ```

use jiff::Timestamp;

use crate::output::plan_file::PlanFile;

mod approved;
mod body;
mod decide;
mod follow;
mod marker;
mod request;

pub use approved::{Approval, Unapproved, approved};
pub(crate) use approved::{find_marker_for_file, is_same_file};
pub use body::{Body, body};
pub use decide::{Decision, Missing, What, decide, same};
pub use follow::{Followed, UnreadableEvents};
pub use marker::{Marker, Mentioned};
pub use request::{Note, Request, Review, Verdict};

/// Returns the visible comments by `me` that begin with a marker, each with its marker.
fn own_comments<'a>(notes: &'a [Note], me: &str) -> impl Iterator<Item = (&'a Note, Marker)> {
    let own = notes.iter().filter(move |note| note.author == me && !note.is_hidden);
    own.filter_map(|note| Some((note, Marker::read(&note.body)?)))
}

/// One stack's section of a comment.
#[derive(Clone, Copy, Debug)]
pub struct Part<'a> {
    /// The stack's plan, or the reason why there is no plan.
    pub saved: &'a PlanFile,
    /// The plan's progress.
    pub state: &'a State,
    /// Where the stack's run saved its snapshots.
    pub snapshots: &'a [String],
}

/// A plan's progress, as shown in the comment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum State {
    /// The plan has not been applied yet.
    #[default]
    Planned,
    /// The plan is being applied.
    Applying {
        /// The current step, counting from 1.
        step: usize,
        /// The total number of steps.
        of: usize,
        /// The title of the current step.
        title: String,
    },
    /// The plan was applied successfully.
    Applied {
        /// The number of completed steps.
        steps: usize,
    },
    /// `apply` failed or was interrupted.
    Failed {
        /// The step that failed, counting from 1. `None` if the failure is not tied to a step.
        step: Option<usize>,
        /// The lines of the error report, starting with the reason.
        lines: Vec<String>,
    },
    /// The plan is outdated, for the given reason.
    Outdated(String),
}

/// The CI run that writes a comment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CiRun {
    /// The commit that was planned.
    pub head: Option<String>,
    /// The commit that `head` will be merged into.
    pub base: Option<String>,
    /// A link to the CI run.
    pub url: Option<String>,
    /// A link to the CI artifact that contains the saved plans.
    pub artifact: Option<String>,
    /// When the earliest plan in the comment was made.
    pub started_at: Timestamp,
    /// The CI run's attempt number, counting from 1.
    pub attempt: u32,
}
