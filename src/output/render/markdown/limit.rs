//! Length limits for the places where Markdown is posted.
//!
//! - GitHub comments: GitHub's error message says 65,536 characters. The measured limits are 262,144 bytes for a
//!   comment and 65,536 code points for a pull request description. A code point takes at most four bytes, so
//!   65,536 code points satisfy both. <https://github.com/dead-claudia/github-limits/pull/13>
//! - GitLab: 1,000,000 characters for a comment, and 1 MiB for a description. A text never has more characters than
//!   bytes, so 1,000,000 bytes satisfy both.
//!   <https://docs.gitlab.com/administration/instance_limits/#size-of-comments-and-descriptions-of-issues-merge-requests-and-epics>
//! - GitHub step summaries: 1 MiB. GitHub drops a larger summary instead of truncating it.
//!   <https://docs.github.com/en/actions/reference/workflows-and-actions/workflow-commands#step-isolation-and-limits>

/// A limit on the length of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limit {
    /// The maximum length.
    pub most: usize,
    /// The unit of `most`.
    pub unit: Unit,
}

/// The unit in which a text's length is measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// Unicode code points.
    Characters,
    /// Bytes of UTF-8.
    Bytes,
}

impl Limit {
    /// The limit for a GitHub comment, with a safety margin.
    pub const GITHUB: Limit = Limit { most: 62_000, unit: Unit::Characters };
    /// The limit for a GitLab comment, with a safety margin.
    pub const GITLAB: Limit = Limit { most: 950_000, unit: Unit::Bytes };
    /// The limit for a GitHub step summary, with a margin for text that the summary already contains.
    pub const STEP_SUMMARY: Limit = Limit { most: 1_000_000, unit: Unit::Bytes };
    /// No limit.
    pub const NONE: Limit = Limit { most: usize::MAX, unit: Unit::Bytes };

    /// Measures the text in this limit's unit.
    pub fn length(self, text: &str) -> usize {
        match self.unit {
            Unit::Characters => text.chars().count(),
            Unit::Bytes => text.len(),
        }
    }

    /// Returns true if the text fits within this limit.
    pub fn holds(self, text: &str) -> bool {
        self.length(text) <= self.most
    }

    /// Returns the limit that remains after subtracting the length of `text`.
    pub fn after(self, text: &str) -> Limit {
        Limit { most: self.most.saturating_sub(self.length(text)), ..self }
    }
}
