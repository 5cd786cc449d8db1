//! Ring 2: `clients::kubernetes` on a real API server, because its merging, defaulting and
//! admission cannot be imitated.
//!
//! `tests/cluster/enter` provides the cluster; `make test-all` runs all of this. The tests
//! that use `loopback` need none.

mod admission;
mod adopting;
mod asking;
mod authority;
mod checking;
#[path = "../real/harness/cleaning.rs"]
mod cleaning;
mod connecting;
mod defaults;
mod deleting;
mod foreign;
mod large;
mod left_out;
mod loopback;
mod oidc;
#[path = "../real/harness/own_cluster.rs"]
mod own_cluster;
mod protecting;
mod records;
mod releasing;
mod remaking;
mod renewing;
mod secrets;
mod space;
mod taking;
mod writing;
