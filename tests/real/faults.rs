//! Runs that are killed or disturbed.

pub mod chaos;
pub mod dying_server;
pub mod interrupted;
pub mod kills;
