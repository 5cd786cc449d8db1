//! Types for a pull request, its comments and its reviews, shared by GitHub and GitLab.

use jiff::Timestamp;

/// A pull or merge request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    /// The pull request number (`iid` on GitLab).
    pub number: u64,
    /// The user who opened the pull request.
    pub author: String,
    /// The SHA of the head commit.
    pub head: String,
    /// Whether the source branch is in another repository.
    pub is_fork: bool,
    /// Whether the pull request was closed without being merged.
    pub is_rejected: bool,
}

/// A comment on a pull request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// The comment's ID in the REST API.
    pub id: u64,
    /// The comment's GraphQL node ID. `None` on GitLab.
    pub node: Option<String>,
    /// The user who posted the comment.
    pub author: String,
    /// Whether the last edit was made by someone other than the author. Always false on GitLab.
    pub is_edited_by_another: bool,
    /// The comment's Markdown text.
    pub body: String,
    /// When the comment was created.
    pub created_at: Timestamp,
    /// When the comment was last changed.
    pub updated_at: Timestamp,
    /// Whether the comment is minimized. Always false on GitLab.
    pub is_hidden: bool,
    /// A link to the comment, if known.
    pub url: Option<String>,
}

/// A review of a pull request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Review {
    /// The reviewer's username.
    pub by: String,
    /// Whether the reviewer is an app, an access token or a service account.
    pub is_bot: bool,
    /// The reviewer's decision.
    pub verdict: Verdict,
    /// The commit that was reviewed; `None` if unknown.
    pub of: Option<String>,
    /// When the review was submitted; `None` if unknown.
    pub at: Option<Timestamp>,
}

/// The outcome of a review.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The reviewer approved the pull request.
    Approved,
    /// The reviewer requested changes.
    ChangesRequested,
    /// The review was dismissed.
    Withdrawn,
}
