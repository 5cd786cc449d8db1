//! What can go wrong with a forge, in words for people.

use thiserror::Error;

/// Why a request failed.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum Error {
    /// There is no connection, or no trusted one: nothing was sent.
    #[error("cannot reach {server}: {reason}")]
    Unreachable {
        /// Its host.
        server: String,
        /// The error of the connection.
        reason: String,
    },
    /// The connection broke before the response: whether the request was processed is
    /// unknown.
    #[error("{server} did not answer: {reason}")]
    Lost {
        /// Its host.
        server: String,
        /// The error of the connection.
        reason: String,
    },
    /// 401.
    #[error("{server} does not accept the token: {message}")]
    Unauthorized {
        /// Its host.
        server: String,
        /// The message of the server.
        message: String,
    },
    /// 403, because of a missing permission.
    #[error("the token is not allowed to {what}: {message}")]
    Forbidden {
        /// What was attempted.
        what: &'static str,
        /// The message of the server.
        message: String,
        /// The missing permission.
        right: &'static str,
    },
    /// 404: it does not exist, or the token has no access to it.
    #[error("cannot {what}: {url} does not exist, or the token has no access to it")]
    NotFound {
        /// What was attempted.
        what: &'static str,
        /// What was requested.
        url: String,
    },
    /// The comment is too long.
    #[error("the comment is too long: {0}")]
    TooLong(String),
    /// Too many requests, and the wait is longer than allowed.
    #[error("{server} accepts no more requests for {seconds} s, but --patience has only {left} s left")]
    Limited {
        /// Its host.
        server: String,
        /// How long the limit lasts.
        seconds: u64,
        /// How much longer this tool may wait.
        left: u64,
    },
    /// 5xx, after all retries.
    #[error("{server} failed: {message}")]
    Server {
        /// Its host.
        server: String,
        /// The message of the server.
        message: String,
    },
    /// Any other error.
    #[error("cannot {what}: {message}")]
    Refused {
        /// What was attempted.
        what: &'static str,
        /// The message of the server.
        message: String,
    },
    /// A response that does not have the documented form.
    #[error("unexpected response from {server}: {reason}")]
    Unexpected {
        /// Its host.
        server: String,
        /// Where.
        reason: String,
    },
}

impl Error {
    /// Whether the request may have been processed anyway.
    pub fn is_lost(&self) -> bool {
        matches!(self, Error::Lost { .. } | Error::Server { .. })
    }

    /// What a person can do about it.
    pub fn help(&self) -> Option<String> {
        Some(match self {
            Error::Unreachable { .. } => {
                "check the URL (GITHUB_API_URL, CI_API_V4_URL) and the proxy (HTTPS_PROXY, NO_PROXY)"
                    .to_owned()
            }
            Error::Unauthorized { .. } => "set GITHUB_TOKEN or GITLAB_TOKEN to a valid token".to_owned(),
            Error::Forbidden { right, .. } => format!("give the token {right}"),
            Error::NotFound { .. } => {
                "check --repository and --number, and the permissions of the token".to_owned()
            }
            Error::TooLong(_) => "comment on fewer stacks at once".to_owned(),
            Error::Limited { .. } => "try again later, or wait longer with --patience".to_owned(),
            Error::Server { .. } | Error::Lost { .. } => {
                "try again: this never creates a second comment".to_owned()
            }
            Error::Refused { .. } | Error::Unexpected { .. } => return None,
        })
    }
}
