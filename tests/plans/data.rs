//! Tests of plans that restore, recover, move or delete a stack's data.

mod backup_keys;
mod data_dir_prefix;
mod destination;
pub mod ending;
pub mod kept;
pub mod keys;
pub mod moving;
mod named_data_dir;
pub mod pod_progress;
mod rebuilding;
pub mod recovering;
pub mod remains;
pub mod restoring;
pub mod restoring_versions;
mod retention;
mod served;
pub mod staging;
mod stored_backups;
pub mod too_early;
pub mod vanished;
