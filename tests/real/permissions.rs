//! What the tool asks of the API server, and what it needs for that.

pub mod audit;
pub mod least;
pub mod roles;
