//! What must hold, defined once: a plan checks it for the members as they will be by
//! then, and the run for the members as they are.

pub mod claims;
pub mod health;
pub(crate) mod leftovers;
pub mod memory;
pub(crate) mod outage;
pub mod restorer;
pub(crate) mod snapshots;
pub(crate) mod stop_hooks;
