//! Tests which requests the tool sends to the API server, and which RBAC permissions they need.

pub mod audit;
pub mod least;
pub mod roles;
