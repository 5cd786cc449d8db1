//! Tests backups, restores, `--move-in`, `destroy` and `release`.

pub mod abandoning;
pub mod continuous;
pub mod disagreeing;
pub mod disaster_recovery;
pub mod encrypted;
pub mod ending;
pub mod failing_bucket;
pub mod late;
mod missing_backups;
pub mod months;
pub mod moving_in;
pub mod recovered_access;
pub mod restoring;
pub mod retained;
pub mod retention;
pub mod runners;
pub mod scheduled;
pub mod stores;
pub mod transfers;
pub mod undoing;
pub mod unseen;
pub mod vanished;
