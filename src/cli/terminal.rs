//! Terminal input and output: printing, progress, confirmation prompts and signals.

pub mod commands;
pub mod consent;
pub mod events;
pub mod output;
pub mod parent;
pub mod progress;
pub mod signal;
pub mod transfers;
