//! Tests the binary against in-process mocks of GitHub and GitLab. The mocks listen on 127.0.0.1, keep
//! state, and reject the requests that the real services are documented to reject.
//!
//! ```text
//! server           the HTTP server, with fault injection
//! github, gitlab   the mock APIs, with links to the documentation they follow
//! world            saved plans, and helpers that run the binary as a CI job
//! comments         creating and updating comments on GitHub
//! failed_requests  server errors, rate limits and invalid tokens
//! following        updating a comment during an apply
//! approvals        approvals on GitHub
//! queues           merge queues, which merge several pull requests in one push
//! merge_requests   comments and approvals on GitLab
//! ```

mod approvals;
mod comments;
mod failed_requests;
mod following;
mod github;
mod gitlab;
mod merge_requests;
mod queues;
mod server;
mod world;

#[path = "../drafts/blank.rs"]
mod blank;
#[path = "../drafts/file.rs"]
mod drafts;
