//! Provisions etcd clusters on Kubernetes from a TOML stack file.
//!
//! The API of this library serves the binary and its tests, and changes freely. Only the documented command line and
//! what the tool stores stay compatible.
//!
//! Each module uses only those above it here, and `tests/layers.rs` enforces that. The first six
//! are pure: they read no file, no clock and no network.
//!
//! ```text
//! value     quantities, versions, members, objects    shared by all
//! stack     text -> Stack                             reports all errors at once
//! desired   &Stack -> Desired                         objects, certificate requests
//! world     observed state, steps and safety rules    shared by planner and executor
//! plan      desired, observed, intent, now -> Plan    cannot fail
//! report    what a run did, what `status` shows       plain data
//! clients   Kubernetes, etcd, certificates, files     every read has a limit
//! backup    snapshots, change log, buckets and PVCs   saves, verifies, streams, finds
//! engine    a handle on one Kubernetes cluster        plans and applies; never prints or prompts
//! output    &Plan -> file, terminal, JSON, Markdown, HTML
//! review    comments and reviews on GitHub and GitLab
//! cli       arguments, prompts, exit codes            the only module that prints
//! ```
//!
//! "Words in the code" in `.github/CONTRIBUTING.md` explains the terms that are specific to this project, such as
//! *install*, *mark* and *proof*.

pub mod backup;
pub mod cli;
pub mod clients;
pub mod desired;
pub mod engine;
pub mod output;
pub mod plan;
#[cfg(test)]
mod quickstart;
pub mod report;
pub mod review;
pub mod stack;
pub mod value;
pub mod world;
