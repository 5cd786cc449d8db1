//! Where the members' data is, and which data a cluster continues with.

pub mod backup_claim;
pub mod backup_test;
pub mod data_place;
pub mod encryption;
pub mod folders;
pub mod keys;
pub mod lost_in_pods;
pub mod move_in;
pub mod restore;
pub mod served;
pub mod snapshot;
pub mod unused;
pub mod vanished;
pub mod way_back;
