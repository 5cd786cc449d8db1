//! The files that commands read and write.

pub mod applied;
pub mod destination;
pub mod directories;
mod lifetime;
pub mod plan_file;
pub mod recording;
pub mod release;
pub mod snapshots;
pub mod stacks;
