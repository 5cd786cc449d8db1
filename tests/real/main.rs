//! Tests the tool on a real Kubernetes cluster with real etcd (rings 2 and 3 in `.github/CONTRIBUTING.md`).
//!
//! `tests/cluster/enter` gives access to the cluster. `make test` runs the tests listed in the table in
//! `.github/promises.md`, and `tests/parts` defines which part runs each of the others.

#![expect(clippy::print_stdout, reason = "numbers that a reader of the log wants")]

mod applications;
mod commands;
mod data;
mod disks;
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
#[path = "../bucket/process.rs"]
mod process;
mod provisioner;
#[path = "../forge/server.rs"]
#[expect(dead_code, reason = "the tests of comments use the rest")]
mod server;
mod trust;
#[path = "../schema/valid.rs"]
mod valid;

#[path = "../drafts/file.rs"]
mod drafts;
