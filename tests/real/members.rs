//! Tests adding, removing, restarting and upgrading members.

pub mod clusters;
pub mod earlier;
pub mod evictions;
pub mod in_pods;
pub mod maintenance;
pub mod membership;
pub mod memory;
pub mod reverted_template;
pub mod reverting;
pub mod rolling_back;
pub mod upgrading;
