//! The pods that work beside the members: backups, drills, restores and defragmentation.

pub mod backup;
pub mod drill;
pub mod maintenance;
pub mod restore;
pub mod schedule;
