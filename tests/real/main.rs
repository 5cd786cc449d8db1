//! The tool on a real Kubernetes with real etcd: rings 2 and 3.
//!
//! `tests/cluster/enter` gives the cluster; `make test` runs those in the table of `.github/promises.md`,
//! and `tests/parts` says which part runs each of the others.

#![expect(clippy::print_stdout, reason = "numbers that a reader of the log wants")]

mod applications;
mod commands;
mod data;
mod faults;
#[path = "../forge/github.rs"]
mod github;
mod guard;
mod harness;
mod incidents;
mod members;
mod objects;
mod ownership;
mod permissions;
mod platform;
#[path = "../bucket/port.rs"]
mod port;
#[path = "../forge/server.rs"]
#[expect(dead_code, reason = "the tests of comments use the rest")]
mod server;
mod trust;
#[path = "../schema/valid.rs"]
mod valid;
