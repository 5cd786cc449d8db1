//! The implementations of the subcommands.

pub mod apply;
pub mod approved;
pub mod backup;
pub mod backups;
pub mod changes;
pub mod check;
pub mod comment;
pub mod connect;
pub mod drift;
pub mod drill;
pub mod guard;
pub mod history;
pub mod image;
pub mod init;
pub mod plan;
pub mod probe;
pub mod scheduled;
pub mod show;
pub mod status;
pub mod unlock;
pub mod usage;
