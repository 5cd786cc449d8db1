//! What must hold, defined once: a plan checks it for the members as they will be by
//! then, and the run for the members as they are.

pub(crate) mod admission;
pub(crate) mod causes;
pub(crate) mod certificates;
pub mod claims;
pub(crate) mod finalizers;
pub mod health;
pub(crate) mod leftovers;
pub(crate) mod links;
pub mod memory;
pub(crate) mod outage;
pub(crate) mod placement;
pub mod restorer;
pub(crate) mod room;
pub(crate) mod snapshots;
pub(crate) mod source;
pub(crate) mod stop_hooks;
pub(crate) mod stopping;
pub(crate) mod way_back;
