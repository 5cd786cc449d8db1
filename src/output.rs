//! Plans and reports as files and as text.

pub mod plan_file;
pub mod render;
