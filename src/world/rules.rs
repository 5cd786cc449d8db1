//! The safety rules shared by the planner and the executor. The planner checks a rule against the state that it
//! predicts for each step, and the executor checks it again against the actual state.
//!
//! These modules work only on data that has already been read, and perform no I/O.

pub(crate) mod admission;
pub(crate) mod backup_choice;
pub(crate) mod causes;
pub(crate) mod certificates;
pub mod damage;
pub(crate) mod finalizers;
pub mod health;
pub(crate) mod leftovers;
pub(crate) mod locality;
pub mod memory;
pub(crate) mod outage;
pub(crate) mod peer_connections;
pub(crate) mod placement;
pub(crate) mod policies;
pub mod pvcs;
pub(crate) mod restarts;
pub mod restorer;
pub(crate) mod room;
pub(crate) mod snapshots;
pub(crate) mod source;
pub(crate) mod space;
pub(crate) mod starting;
pub(crate) mod stop_hooks;
pub(crate) mod stopping;
