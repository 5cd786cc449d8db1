//! What the tests on a real Kubernetes share.

pub mod changing;
pub mod identities;
pub mod kubernetes;
pub mod link;
pub mod load;
pub mod own_cluster;
pub mod s3;
pub mod terminal;
pub mod typing;
