//! Reproduces incidents from public bug reports while clients write.
//!
//! A simulated on-call engineer runs the commands that the tool suggests. The test log lists those commands
//! and the number of acknowledged writes that were lost.

mod broken_links;
mod clients;
mod damage;
mod deletions;
mod full_disks;
mod idle;
mod obstacles;
pub mod on_call;
mod own_cost;
mod peers;
mod refusals;
mod restarts;
mod restored;
mod stalls;
mod two_faults;
mod unforeseen;
mod wrong_volumes;
