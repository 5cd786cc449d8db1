//! Plans on pull requests: what a comment says, and how it reaches GitHub or GitLab.

pub mod comment;
pub mod forge;
