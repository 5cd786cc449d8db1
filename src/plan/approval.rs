//! Binds an approval to a plan, and recognizes the plan that resumes an interrupted run.

pub mod approved;
pub mod basis;
pub mod digest;
mod requirement;
pub mod resolve;
mod reverted;
pub mod same_action;
