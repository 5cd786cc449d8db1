//! The tool on a real Kubernetes with real etcd: rings 2 and 3.
//!
//! `tests/cluster/enter` gives the cluster; `make test` runs the tests that `docs/promises.md` names,
//! and `make test-all` all of them.

#![expect(clippy::print_stdout, reason = "numbers that a reader of the log wants")]

mod access;
mod admission;
mod adopting;
mod advice;
mod approved;
mod argo_cd;
mod audit;
mod autoscaler;
mod changing;
mod chaos;
mod chart_values;
mod clusters;
mod credentials;
mod dying_server;
mod earlier;
mod ending;
mod engine;
mod examples;
mod existing;
mod fleets;
mod foreign;
#[path = "../forge/github.rs"]
#[expect(dead_code, reason = "the tests of comments use the rest")]
mod github;
mod guard;
mod healed;
mod histories;
mod identities;
mod in_pods;
mod incidents;
mod interrupted;
mod kills;
mod kubernetes;
mod least;
mod link;
mod load;
mod locks;
mod looking;
mod maintenance;
mod membership;
mod memory;
mod monitoring;
mod old_clusters;
mod outside;
mod owners;
mod passwords;
mod platforms;
mod put_back;
mod recordings;
mod refusals;
mod remade;
mod restoring;
mod roles;
mod root_volumes;
mod s3;
mod scheduled;
#[path = "../forge/server.rs"]
#[expect(dead_code, reason = "the tests of comments use the rest")]
mod server;
mod several;
mod synced;
mod terminal;
mod tls;
mod transfers;
mod typing;
mod upgrading;
#[path = "../schema/valid.rs"]
mod valid;
