//! Where the members' data is, and which data a cluster continues with.
//!
//! - `restore`, `move_in` and `keys` bring other data in: a snapshot, an etcd that runs elsewhere, or single keys.
//! - `served`, `missing_keys`, `way_back`, `vanished` and `lost_in_pods` say which writes a plan would leave out,
//!   and how to get them back.
//! - `data_place`, `reconcile`, `folders` and `unused` say what is on the volumes, and where.
//! - `misdirected` and `nothing_to_start` block plans while the members point at the wrong data directory.
//! - `snapshot`, `backup_test`, `backup_claim` and `encryption` say what a plan does and checks about backups.

pub mod backup_claim;
pub mod backup_test;
pub mod data_place;
pub mod encryption;
pub mod folders;
pub mod keys;
pub mod lost_in_pods;
pub mod misdirected;
pub mod missing_keys;
pub mod move_in;
pub mod nothing_to_start;
pub mod reconcile;
pub mod restore;
pub mod served;
pub mod snapshot;
pub mod unused;
pub mod vanished;
pub mod way_back;
