//! Posts plans as comments on GitHub and GitLab pull requests, and checks which plans were approved there.

pub mod comment;
pub mod forge;
