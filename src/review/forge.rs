//! API clients for pull request comments and reviews. A "forge" is a GitHub or GitLab server, which may be
//! self-hosted.
//!
//! ```text
//! http     sends HTTP requests, with retries and rate limits; the only user of `reqwest` here
//! error    error messages and help texts
//! github   the GitHub client: REST, plus GraphQL for what REST lacks
//! gitlab   the GitLab client: REST only
//! push     finds the pull request that changed a file when several were merged in one push
//! ```
//!
//! The token is sent in one header and nowhere else. If we post a comment and the response is lost, we check
//! whether the comment exists before posting it again.

use crate::review::comment::{Note, Request, Review, same};

mod error;
mod github;
mod gitlab;
mod http;
mod push;

pub use error::Error;
pub use github::GitHub;
pub use gitlab::GitLab;
use http::{MAX_ATTEMPTS, backoff};
pub use http::{RetryBudget, Sent, Token};
pub(crate) use push::Push;

/// A client for one pull request or merge request.
#[derive(Debug)]
pub enum Forge {
    /// A GitHub pull request.
    GitHub(GitHub),
    /// A GitLab merge request.
    GitLab(GitLab),
}

impl Forge {
    /// Returns the name of the user that the token belongs to.
    pub async fn me(&self) -> Result<String, Error> {
        match self {
            Forge::GitHub(forge) => forge.fetch_token_user().await,
            Forge::GitLab(forge) => forge.fetch_token_user().await,
        }
    }

    /// Returns the comments by the user `me` that begin with a marker.
    pub async fn notes(&self, me: &str) -> Result<Vec<Note>, Error> {
        match self {
            Forge::GitHub(forge) => forge.fetch_own_comments(me).await,
            Forge::GitLab(forge) => forge.fetch_own_comments(me).await,
        }
    }

    /// Posts a comment. If the outcome is unknown, looks for a comment with the same text before retrying.
    ///
    /// # Errors
    ///
    /// Fails if the comment was not created, or if the outcome is still unknown.
    pub async fn create(&self, me: &str, body: &str) -> Result<Note, Error> {
        let mut tries = 1;
        loop {
            let made = match self {
                Forge::GitHub(forge) => forge.create(body).await,
                Forge::GitLab(forge) => forge.create(body).await,
            };
            match made {
                Err(error) if error.is_lost() && tries < MAX_ATTEMPTS => {
                    tokio::time::sleep(backoff(tries)).await;
                    let notes = self.notes(me).await?;
                    let made = notes.into_iter().find(|note| same(&note.body, body));
                    if let Some(note) = made {
                        return Ok(note);
                    }
                    tries += 1;
                }
                made => return made,
            }
        }
    }

    /// Replaces the text of a comment.
    ///
    /// # Errors
    ///
    /// Fails if the comment was not updated, or if the outcome is unknown.
    pub async fn update(&self, id: u64, body: &str) -> Result<Note, Error> {
        match self {
            Forge::GitHub(forge) => forge.update(id, body).await,
            Forge::GitLab(forge) => forge.update(id, body).await,
        }
    }

    /// Hides a comment as outdated. GitLab cannot hide comments, so there the text is replaced instead.
    pub async fn hide(&self, note: &Note) -> Result<(), Error> {
        match self {
            Forge::GitHub(forge) => forge.hide(note).await,
            Forge::GitLab(forge) => forge.hide(note).await,
        }
    }

    /// Fetches the pull request's author, head commit and state.
    pub async fn request(&self) -> Result<Request, Error> {
        match self {
            Forge::GitHub(forge) => forge.fetch_pull_request().await,
            Forge::GitLab(forge) => forge.fetch_merge_request().await,
        }
    }

    /// Returns the reviews by users with write access to the repository. Each user's reviews are sorted
    /// oldest first.
    ///
    /// # Errors
    ///
    /// Fails if the reviews or the reviewers' permissions cannot be read.
    pub async fn reviews(&self) -> Result<Vec<Review>, Error> {
        match self {
            Forge::GitHub(forge) => forge.reviews().await,
            Forge::GitLab(forge) => forge.reviews().await,
        }
    }

    /// Returns the number of the merged pull request that `commit` came from. `None` unless exactly one matches.
    pub async fn merged(&self, commit: &str) -> Result<Option<u64>, Error> {
        match self {
            Forge::GitHub(forge) => forge.find_merged_pull_request(commit, None).await,
            Forge::GitLab(forge) => forge.find_merge_request_of_commit(commit).await,
        }
    }

    /// Points the client at another pull request in the same repository.
    pub fn at(&mut self, number: u64) {
        match self {
            Forge::GitHub(forge) => forge.number = number,
            Forge::GitLab(forge) => forge.number = number,
        }
    }

    /// Returns the HTTP request that would create a comment, without sending it. The token is not included.
    pub fn would_create(&self, body: &str) -> Sent {
        match self {
            Forge::GitHub(forge) => forge.new_comment_request(body),
            Forge::GitLab(forge) => forge.new_comment_request(body),
        }
    }
}
