//! Arguments of the commands that read or write a pull request.

use std::{path::PathBuf, time::Duration};

use clap::{Args, ValueEnum};

use super::{Depth, applying::parse_duration};

#[derive(Debug, Args)]
pub struct Comment {
    /// Saved plans, or folders of saved plans
    #[arg(required = true, value_name = "PLAN")]
    pub plans: Vec<PathBuf>,
    #[command(flatten)]
    pub depth: Depth,
    /// Write one comment with this name for all plans; plans with the same changes are shown once
    #[arg(long, value_name = "NAME", num_args = 0..=1, default_missing_value = "all")]
    pub combine: Option<String>,
    /// The commit that was planned; detected in GitHub Actions and GitLab CI
    #[arg(long, value_name = "COMMIT")]
    pub head: Option<String>,
    /// The base commit that the pull request will be merged into
    #[arg(long, value_name = "COMMIT")]
    pub base: Option<String>,
    /// A link to the CI run; detected in GitHub Actions and GitLab CI
    #[arg(long, value_name = "URL")]
    pub run_url: Option<String>,
    /// A link to the saved plans
    #[arg(long, value_name = "URL")]
    pub artifact_url: Option<String>,
    /// Show the progress of an apply, from the output of `apply --json`
    ///
    /// With `-`, follows standard input and updates the comment at most every 15 seconds. If
    /// the events do not say how the run ended, the run counts as failed. If there are no events,
    /// or they cannot be read, no result is posted and the command fails.
    #[arg(long, value_name = "FILE", conflicts_with = "outdated")]
    pub events: Option<PathBuf>,
    /// Mark the plans as outdated, for this reason
    #[arg(long, value_name = "REASON")]
    pub outdated: Option<String>,
    /// When to create a comment if there is none yet
    #[arg(long, value_enum, default_value_t = When::Changes, value_name = "WHEN")]
    pub when: When,
    /// Print what would be sent without sending it; needs no token
    #[arg(long)]
    pub dry_run: bool,
    /// Also write the text to the job summary (GITHUB_STEP_SUMMARY)
    #[arg(long)]
    pub summary: bool,
    /// The shortest time between two updates of the comment.
    #[arg(long, hide = true, default_value = "15s", value_parser = parse_duration)]
    pub every: Duration,
    #[command(flatten)]
    pub place: PullRequest,
}

#[derive(Debug, Args)]
pub struct Approved {
    /// Saved plans, or stack files with the same paths that were passed to `plan`
    #[arg(required = true, value_name = "FILE")]
    pub files: Vec<PathBuf>,
    #[command(flatten)]
    pub place: PullRequest,
}

/// The flags that identify a pull or merge request.
#[derive(Debug, Args)]
#[command(next_help_heading = "Pull request")]
pub struct PullRequest {
    /// The service that hosts the pull request; detected in GitHub Actions and GitLab CI
    #[arg(long, value_enum, value_name = "FORGE")]
    pub on: Option<On>,
    /// The repository: OWNER/NAME on GitHub, the project's path or ID on GitLab
    #[arg(long, value_name = "REPOSITORY")]
    pub repository: Option<String>,
    /// The pull request's number; by default, detected from the CI run or its merge commit
    #[arg(long, value_name = "N")]
    pub number: Option<u64>,
    /// How long to wait in total if the server says to try again later
    #[arg(long, default_value = "2m", value_name = "TIME", value_parser = parse_duration)]
    pub patience: Duration,
}

/// A service that hosts pull requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum On {
    /// GitHub.
    Github,
    /// GitLab.
    Gitlab,
}

/// When to create a comment if there is none yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum When {
    /// Only if a plan has changes or could not be made.
    Changes,
    /// Even if there are no changes.
    Always,
}
