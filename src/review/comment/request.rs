//! A pull or merge request: its commits, its comments and its reviews, in the same
//! form for all forges.

use jiff::Timestamp;

/// A pull or merge request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    /// Its number.
    pub number: u64,
    /// Who opened it.
    pub author: String,
    /// The commit at its tip.
    pub head: String,
    /// Whether its commits come from another repository.
    pub is_fork: bool,
    /// Whether it was closed without being merged.
    pub is_rejected: bool,
}

/// A comment on it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// Its ID.
    pub id: u64,
    /// Its ID in GraphQL, if the forge uses a different one there.
    pub node: Option<String>,
    /// Who created it.
    pub author: String,
    /// Whether someone else edited it last.
    pub is_edited_by_another: bool,
    /// Its text.
    pub body: String,
    /// When it was created.
    pub created_at: Timestamp,
    /// When it was last changed.
    pub updated_at: Timestamp,
    /// Whether it is hidden.
    pub is_hidden: bool,
    /// Its page.
    pub url: Option<String>,
}

/// A review of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Review {
    /// Who wrote it.
    pub by: String,
    /// The verdict.
    pub verdict: Verdict,
    /// The commit that was reviewed; `None` if unknown.
    pub of: Option<String>,
    /// When it was submitted; `None` if unknown.
    pub at: Option<Timestamp>,
}

/// What a review says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Yes.
    Approved,
    /// No.
    ChangesRequested,
    /// Neither: it was withdrawn.
    Withdrawn,
}
