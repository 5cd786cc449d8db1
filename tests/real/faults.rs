//! Tests runs that are killed or disrupted by external faults.

pub mod chaos;
pub mod dying_server;
pub mod interrupted;
pub mod kills;
pub mod lost_locks;
