//! What is printed, what is asked, and the signals that a terminal sends.

pub mod commands;
pub mod consent;
pub mod events;
pub mod output;
pub mod parent;
pub mod progress;
pub mod signal;
pub mod transfers;
