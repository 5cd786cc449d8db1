//! Shared helpers for tests on a real Kubernetes cluster.

pub mod amid;
pub mod argo_cd;
pub mod audit;
pub mod changing;
pub mod cleaning;
pub mod codes;
pub mod database;
pub mod ext4;
pub mod flux;
pub mod identities;
pub mod killing;
pub mod kubernetes;
pub mod link;
pub mod load;
pub mod nodes;
pub mod own_cluster;
pub mod policies;
pub mod production;
pub mod s3;
pub mod script;
pub mod second;
pub mod snapshots;
pub mod terminal;
pub mod typing;
