//! Errors from the GitHub and GitLab APIs, with help texts for the user.

use thiserror::Error;

/// Why an API request failed.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum Error {
    /// Nothing was sent, because the URL is invalid or the connection or TLS handshake failed.
    #[error("cannot reach {server}: {reason}")]
    Unreachable {
        /// The server's host name, or the whole URL if no client could be created for it.
        server: String,
        /// The underlying connection error.
        reason: String,
    },
    /// The connection broke or timed out before the response arrived. The server may have processed the request.
    #[error("{server} did not answer: {reason}")]
    Lost {
        /// The server's host name.
        server: String,
        /// The underlying connection error.
        reason: String,
    },
    /// The server rejected the token (HTTP 401).
    #[error("{server} does not accept the token: {message}")]
    Unauthorized {
        /// The server's host name.
        server: String,
        /// The server's error message.
        message: String,
    },
    /// The token lacks a permission (HTTP 403).
    #[error("the token is not allowed to {what}: {message}")]
    Forbidden {
        /// The operation that failed, such as "edit the comment".
        what: &'static str,
        /// The server's error message.
        message: String,
        /// The missing permission.
        right: &'static str,
    },
    /// The resource does not exist, or the token has no access to it (HTTP 404).
    #[error("cannot {what}: {url} does not exist, or the token has no access to it")]
    NotFound {
        /// The operation that failed, such as "edit the comment".
        what: &'static str,
        /// The requested URL or, for GraphQL, the server's error message.
        url: String,
    },
    /// The comment is too long.
    #[error("the comment is too long: {0}")]
    TooLong(String),
    /// The server asked us to wait, but the retries or the time allowed by `--patience` ran out.
    #[error(
        "{server} is rate-limiting requests for another {seconds} s, but --patience has only {left} s left"
    )]
    Limited {
        /// The server's host name.
        server: String,
        /// The number of seconds until the rate limit resets.
        seconds: u64,
        /// The number of seconds of `--patience` that remain.
        left: u64,
    },
    /// The server reported an internal error (HTTP 5xx).
    #[error("{server} failed: {message}")]
    Server {
        /// The server's host name.
        server: String,
        /// The server's error message.
        message: String,
    },
    /// The server rejected or redirected the request, and no other variant applies.
    #[error("cannot {what}: {message}")]
    Refused {
        /// The operation that failed, such as "edit the comment".
        what: &'static str,
        /// The server's error message.
        message: String,
    },
    /// The response is too large or does not have the documented format.
    #[error("unexpected response from {server}: {reason}")]
    Unexpected {
        /// The server's host name.
        server: String,
        /// What is wrong with the response.
        reason: String,
    },
}

impl Error {
    /// Returns true if the server may have processed the request despite the error.
    pub fn is_lost(&self) -> bool {
        matches!(self, Error::Lost { .. } | Error::Server { .. })
    }

    /// Returns advice on fixing the error, if there is any.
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
                "try again: retrying does not create a duplicate comment".to_owned()
            }
            Error::Refused { .. } | Error::Unexpected { .. } => return None,
        })
    }
}
