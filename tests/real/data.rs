//! Backups, restores, and the end of a stack.

pub mod ending;
pub mod restoring;
pub mod scheduled;
pub mod transfers;
