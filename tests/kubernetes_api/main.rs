//! Tests `clients::kubernetes` against a real API server, because a mock cannot reproduce its merging,
//! defaulting and admission.
//!
//! `tests/cluster/enter` provides the cluster, and `make test-all` runs the whole suite. Tests that use the
//! mock server in `loopback` need no cluster.

mod admission;
mod adopting;
mod asking;
mod ca;
mod checking;
#[path = "../real/harness/cleaning.rs"]
mod cleaning;
mod connecting;
mod counting;
mod defaults;
mod deleting;
#[path = "../expected/file.rs"]
mod expected;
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
