//! Saves plans to files, and renders plans and reports as text.

pub mod plan_file;
pub mod render;
