//! Plans changes to certificates, CAs, and etcd's users and roles.

pub mod access;
pub mod after_restore;
pub mod applications;
pub mod arriving_users;
pub mod bindings;
pub mod certificates;
pub mod due_leaves;
pub mod due_renewals;
pub mod loaded_cas;
pub mod lost_ca;
pub mod mismatch;
pub mod recovery;
pub mod revocation;
pub mod rotation;
