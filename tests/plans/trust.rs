//! Certificates, TLS modes, and the users of etcd.

pub mod access;
pub mod accounts;
pub mod auth_consent;
pub mod bindings;
pub mod certificates;
pub mod existing;
pub mod lifetimes;
pub mod modes;
pub mod open_ports;
mod recovery;
mod revocation;
mod revocation_consent;
pub mod rotation;
pub mod watches;
