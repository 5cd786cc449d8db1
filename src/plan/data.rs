//! Works out where the members' data is, and which data the cluster has after a plan.
//!
//! - `restore`, `move_in` and `keys` load data from a snapshot or an external etcd, or restore individual keys.
//! - `served`, `missing_keys`, `backup_choice`, `vanished` and `lost_in_pods` find the writes that a plan would lose,
//!   and explain how to recover them.
//! - `data_place`, `reconcile`, `data_dirs` and `unused_pvc` work out what the members' volumes contain.
//! - `misdirected` and `nothing_to_start` block plans while the members point at the wrong data directory.
//! - `snapshot`, `backup_test`, `backup_pvc`, `encryption` and `retention` plan snapshots and check the backup
//!   settings.

pub mod backup_choice;
pub mod backup_pvc;
pub mod backup_test;
pub mod data_dirs;
pub mod data_place;
pub mod encryption;
pub mod keys;
pub mod lost_in_pods;
pub mod misdirected;
pub mod missing_keys;
pub mod move_in;
pub mod nothing_to_start;
pub mod reconcile;
pub mod released_volumes;
pub mod restore;
pub mod retention;
pub mod served;
pub mod snapshot;
pub mod unused_pvc;
pub mod vanished;
