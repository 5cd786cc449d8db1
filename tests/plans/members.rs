//! Tests of plans that add, remove, restart and upgrade members, and of what `status` reports about
//! members.

pub mod attention;
pub mod bootstrapping;
pub mod budgets;
mod clients;
mod damaged;
mod evictions;
pub mod evidence;
pub mod growth;
pub mod in_pods;
pub mod leaving;
pub mod leftovers;
pub mod lost;
pub mod maintaining;
pub mod manual_edits;
pub mod membership;
mod path;
mod provisioners;
pub mod resized;
pub mod restarting;
mod restarts;
mod retries;
pub mod reverted_template;
pub mod room;
pub mod scheduling;
mod shared_nodes;
pub mod slowness;
pub mod stopping;
pub mod upgrading;
